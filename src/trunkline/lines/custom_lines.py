"""Adds the custom lines of a configuration to a line table, by network or by AS number."""

from __future__ import annotations

from collections.abc import Collection, Iterable, Mapping, Sequence
from itertools import compress
from typing import TYPE_CHECKING

from trunkline.lines.layer import Layer
from trunkline.lines.splice import LineRange
from trunkline.lines.table import LineTable

if TYPE_CHECKING:  # keeps the import light: a node loads this module before its first answer
    from trunkline.documents.line import CustomLine

AddressRange = tuple[int, int, int]
"""(32 or 128 bits, first address, last address)."""


def apply_custom_lines(table: LineTable, lines: Iterable[CustomLine]) -> LineTable:
    """The table with operators' custom lines, which take precedence over built-in lines.

    A custom line by network takes precedence over one by AS number, whatever the prefix length. Raises DocumentError
    like `LineTable.with_custom_lines`.
    """
    lines = list(lines)
    asns = {asn for line in lines for asn in line.asns}
    if asns:  # only then are the layers read
        networks = networks_of(table.layers, asns)
        ranges: list[LineRange] = []
        for line in lines:
            for asn in line.asns:
                ranges.extend((*network, line.name) for network in networks.get(asn, ()))
        table = table.with_line_ranges(ranges)
    return table.with_custom_lines({line.name: line.networks for line in lines})


def networks_of(layers: Sequence[Layer], asns: Collection[int]) -> Mapping[int, list[AddressRange]]:
    """The address ranges of these autonomous systems, from the highest layer that has AS numbers.

    Layers are in ascending order. Systems without known networks are missing in the result.
    """
    networks: dict[int, list[AddressRange]] = {}
    layer = top_layer_with_asns(layers) if asns else None
    if layer is None:
        return networks
    wanted = {str(asn): asn for asn in asns}
    asn_by_class = {index: wanted[facts.asn] for index, facts in enumerate(layer.facts) if facts.asn in wanted}
    for half in layer.halves:
        is_wanted = map(asn_by_class.__contains__, half.classes)
        for position in compress(range(len(half)), is_wanted):
            asn = asn_by_class[half.classes[position]]
            networks.setdefault(asn, []).append((half.bits, half.first(position), half.last(position)))
    return networks


def unknown_asns(layers: Sequence[Layer], line: CustomLine) -> list[int]:
    """The AS numbers of the line that have no known networks."""
    known = networks_of(layers, line.asns)
    return [asn for asn in line.asns if asn not in known]


def top_layer_with_asns(layers: Sequence[Layer]) -> Layer | None:
    """The highest layer that has AS numbers; layers are in ascending order."""
    for layer in reversed(layers):
        if any(facts.asn for facts in layer.facts):
            return layer
    return None
