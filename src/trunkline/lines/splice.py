"""Splices the networks of custom lines into the ranges of a line table.

Custom lines take precedence over built-in lines. Among custom lines, the longest prefix comes first, and equally long
prefixes are ordered by the code of their line.
"""

from array import array
from collections.abc import Iterable, Mapping, Sequence

from trunkline.documents.line_names import is_state
from trunkline.errors import DocumentError, Problem
from trunkline.lines.catalogue import US_WEST, find_line
from trunkline.lines.networks import parse_network
from trunkline.lines.ranges import Labels, Ranges, flatten
from trunkline.reasons.reason import Reason, reason_of

LineRange = tuple[int, int, int, str]
"""(32 or 128 bits, first address, last address, code of the custom line)."""

CLASS_LIMIT = 1 << 16
"""The most classes of clients that a table can have, because class numbers are 16-bit words."""


class ClassNumbers:
    """Numbers the classes of a line table while custom lines are added. Each new combination of lines is a class."""

    def __init__(self, classes: Sequence[Labels]) -> None:
        self.classes = list(classes)
        self._numbers: dict[tuple[Labels, int], int] = {}

    def above(self, custom_lines: Labels, below: int) -> int:
        """The number of the class that has `custom_lines`, followed by the lines of the class `below`."""
        number = self._numbers.setdefault((custom_lines, below), len(self.classes))
        if number == len(self.classes):
            lower_lines = [line for line in self.classes[below] if line not in custom_lines]
            self.classes.append((*custom_lines, *lower_lines))
        return number


def line_ranges(networks_by_line: Mapping[str, Sequence[str]]) -> list[LineRange]:
    """The address ranges of custom lines (code → CIDR prefixes of either family).

    Raises DocumentError for an invalid prefix, and for the code of a built-in line.
    """
    ranges: list[LineRange] = []
    problems: list[Problem] = []
    for code, cidrs in networks_by_line.items():
        if find_line(code) and code != US_WEST and not is_state(code):  # custom lines had these codes first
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
    """Adds custom lines to the ranges.

    The time that this takes depends on the number of custom networks, and not on the number of ranges.
    """
    intervals = flatten((first, last, code) for bits, first, last, code in lines if bits == ranges.bits)
    borders = sorted({interval.first for interval in intervals} | {interval.last + 1 for interval in intervals})
    result = ranges.cut(border for border in borders if border < 1 << ranges.bits)
    for interval in intervals:
        positions = slice(result.position(interval.first), result.position(interval.last) + 1)
        old_classes = result.classes[positions]
        new_class_by_old = {
            old_class: numbers.above(interval.labels, old_class) for old_class in sorted(set(old_classes))
        }
        if len(numbers.classes) > CLASS_LIMIT:
            reason = Reason("lines_overlap", limit=CLASS_LIMIT)
            raise DocumentError([Problem("line " + ", ".join(interval.labels), "", reason)])
        result.classes[positions] = array("H", map(new_class_by_old.__getitem__, old_classes))
    return result
