"""Line tables whose layers all describe the same network."""

from trunkline.lines.compose import compose
from trunkline.lines.layer import Facts, build_layer
from trunkline.lines.networks import parse_network
from trunkline.lines.table import LineTable


def table_of(*facts_of_layers: Facts) -> LineTable:
    network = parse_network("11.0.0.0/8")
    return compose([build_layer("layer", [(*network, facts)]) for facts in facts_of_layers], "")


def best_line(*facts_of_layers: Facts) -> str:
    return table_of(*facts_of_layers).find("11.0.0.1").lines[0]
