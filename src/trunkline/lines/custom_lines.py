"""Adds custom lines to a line table. They take precedence, the longest prefix first, then by code."""

from __future__ import annotations

from array import array
from collections.abc import Collection, Iterable, Mapping, Sequence
from itertools import compress
from typing import TYPE_CHECKING

from trunkline.errors import DocumentError, Problem
from trunkline.lines.catalogue import find_line
from trunkline.lines.layer import Layer
from trunkline.lines.networks import parse_network
from trunkline.lines.ranges import Labels, Ranges, flatten
from trunkline.reasons.reason import Reason, reason_of

if TYPE_CHECKING:  # a node needs the other functions before its first answer
    from trunkline.documents.line import CustomLine
    from trunkline.lines.table import LineTable

AddressRange = tuple[int, int, int]
"""(32 or 128 bits, first address, last address)."""


LineRange = tuple[int, int, int, str]
"""(32 or 128 bits, first address, last address, code of the custom line)."""

CLASS_LIMIT = 1 << 16


def apply_custom_lines(table: LineTable, lines: Iterable[CustomLine]) -> LineTable:
    """The table with operators' custom lines, which take precedence over system lines.

    A custom line by network takes precedence over one by AS number, whatever the prefix length. Raises DocumentError
    like `LineTable.with_custom_lines`.
    """
    lines = list(lines)
    if asns := {asn for line in lines for asn in line.asns}:  # only then are the layers read
        known = networks_of(table.layers, asns)
        ranges = [(*network, line.name) for line in lines for asn in line.asns for network in known.get(asn, ())]
        table = table.with_line_ranges(ranges)
    return table.with_custom_lines({line.name: line.networks for line in lines})


def networks_of(layers: Sequence[Layer], asns: Collection[int]) -> Mapping[int, list[AddressRange]]:
    """The address ranges of these autonomous systems, from the highest layer that has AS numbers.

    Layers are in ascending order. Systems without known networks are missing in the result.
    """
    found: dict[int, list[AddressRange]] = {}
    layer = top_layer_with_asns(layers) if asns else None
    if layer is None:
        return found
    wanted = {str(asn): asn for asn in asns}
    classes = {index: wanted[facts.asn] for index, facts in enumerate(layer.facts) if facts.asn in wanted}
    for half in layer.halves:
        for position in compress(range(len(half)), map(classes.__contains__, half.classes)):
            asn = classes[half.classes[position]]
            found.setdefault(asn, []).append((half.bits, half.first(position), half.last(position)))
    return found


def unknown_asns(layers: Sequence[Layer], line: CustomLine) -> list[int]:
    """The AS numbers of the line that have no known networks."""
    known = networks_of(layers, line.asns)
    return [asn for asn in line.asns if asn not in known]


def top_layer_with_asns(layers: Sequence[Layer]) -> Layer | None:
    """The highest layer that has AS numbers; layers are in ascending order."""
    return next((one for one in reversed(layers) if any(facts.asn for facts in one.facts)), None)


class ClassNumbers:
    """Numbers the classes of a line table while custom lines are added. Each new combination gets the next number."""

    def __init__(self, classes: Sequence[Labels]) -> None:
        self.classes = list(classes)
        self._numbers: dict[tuple[Labels, int], int] = {}

    def above(self, own: Labels, below: int) -> int:
        """The class with the lines `own` before those of the class `below`."""
        number = self._numbers.setdefault((own, below), len(self.classes))
        if number == len(self.classes):
            self.classes.append((*own, *(line for line in self.classes[below] if line not in own)))
        return number


def line_ranges(own: Mapping[str, Sequence[str]]) -> list[LineRange]:
    """The address ranges of custom lines (code → CIDR prefixes of either family).

    Raises DocumentError for an invalid prefix, and for the code of a system line.
    """
    ranges: list[LineRange] = []
    problems: list[Problem] = []
    for code, cidrs in own.items():
        if find_line(code):
            problems.append(Problem(f"line {code}", "", Reason("system_line", name=code)))
        for number, cidr in enumerate(cidrs):
            try:
                ranges.append((*parse_network(cidr), code))
            except ValueError as error:
                problems.append(Problem(f"line {code}", f"networks.{number}", reason_of(error)))
    if problems:
        raise DocumentError(problems)
    return ranges


def splice(ranges: Ranges, lines: Iterable[LineRange], numbers: ClassNumbers) -> Ranges:
    """Adds custom lines to the ranges. The time depends on the number of their networks, not of the ranges."""
    intervals = flatten((first, last, code) for bits, first, last, code in lines if bits == ranges.bits)
    borders = sorted({one.first for one in intervals} | {one.last + 1 for one in intervals})
    result = ranges.cut(border for border in borders if border < 1 << ranges.bits)
    for one in intervals:
        part = slice(result.position(one.first), result.position(one.last) + 1)
        below = result.classes[part]
        renumbered = {before: numbers.above(one.labels, before) for before in sorted(set(below))}
        if len(numbers.classes) > CLASS_LIMIT:
            reason = Reason("lines_overlap", limit=CLASS_LIMIT)
            raise DocumentError([Problem("line " + ", ".join(one.labels), "", reason)])
        result.classes[part] = array("H", map(renumbered.__getitem__, below))
    return result
