"""Adds the custom lines of a configuration to a line table, by network or by AS number."""

from collections.abc import Collection, Iterable, Mapping, Sequence
from dataclasses import replace
from itertools import compress

from trunkline.documents.line_names import is_state
from trunkline.lines.layer import Layer
from trunkline.lines.splice import LineRange
from trunkline.lines.table import LineTable
lazy from trunkline.documents.line import CustomLine

AddressRange = tuple[int, int, int]
"""(32 or 128 bits, first address, last address)."""


def apply_custom_lines(table: LineTable, lines: Iterable[CustomLine]) -> LineTable:
    """The table with operators' custom lines, which take precedence over built-in lines.

    A custom line by network takes precedence over one by AS number, whatever the prefix length. One with the code of
    a state replaces that state. Raises DocumentError like `LineTable.with_custom_lines`.
    """
    lines = list(lines)
    if replaced_states := {line.name for line in lines if is_state(line.name)}:
        classes = (tuple(code for code in codes if code not in replaced_states) for codes in table.classes)
        table = replace(table, classes=tuple(classes))
    asns = {*line.asns for line in lines}
    if asns:  # reading the layers takes time and memory, and only AS numbers need them
        networks = networks_of(table.layers, asns)
        ranges: list[LineRange] = []
        for line in lines:
            for asn in line.asns:
                ranges.extend((*network, line.name) for network in networks.get(asn, ()))
        table = table.with_line_ranges(ranges)
    return table.with_custom_lines({line.name: line.networks for line in lines})


def networks_of(layers: Sequence[Layer], asns: Collection[int]) -> Mapping[int, list[AddressRange]]:
    """The address ranges of these autonomous systems, from the highest layer that has AS numbers.

    `layers` are ordered from the lowest to the highest. The result omits AS numbers that have no known networks.
    """
    networks: dict[int, list[AddressRange]] = {}
    layer = top_layer_with_asns(layers) if asns else None
    if layer is None:
        return networks
    asn_by_text = {str(asn): asn for asn in asns}
    asn_by_class = {
        index: asn_by_text[facts.asn] for index, facts in enumerate(layer.facts) if facts.asn in asn_by_text
    }
    for ranges in layer.halves:
        is_wanted = map(asn_by_class.__contains__, ranges.classes)
        for position in compress(range(len(ranges)), is_wanted):
            asn = asn_by_class[ranges.classes[position]]
            networks.setdefault(asn, []).append((ranges.bits, ranges.first(position), ranges.last(position)))
    return networks


def unknown_asns(layers: Sequence[Layer], line: CustomLine) -> list[int]:
    """The AS numbers of the line that have no known networks."""
    networks = networks_of(layers, line.asns)
    return [asn for asn in line.asns if asn not in networks]


def top_layer_with_asns(layers: Sequence[Layer]) -> Layer | None:
    """The highest layer that has AS numbers. `layers` are ordered from the lowest to the highest."""
    for layer in reversed(layers):
        if any(facts.asn for facts in layer.facts):
            return layer
    return None
