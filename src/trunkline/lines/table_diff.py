"""The differences between two line tables: which addresses change lines."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Container, Mapping, Sequence
from dataclasses import dataclass, field

from trunkline.lines.catalogue import DEFAULT
from trunkline.lines.ranges import Labels, Ranges, differing_ranges, networks_of_48_bits
from trunkline.lines.table import LineTable

LinePair = tuple[Labels, Labels]
"""(lines before, lines after)"""


@dataclass(frozen=True, slots=True)
class LineChange:
    """Addresses whose lines change from `before` to `after`: `v4` addresses and `v6` /48 networks."""

    before: Labels
    after: Labels
    v4: int
    v6: int


@dataclass(frozen=True, slots=True)
class LineTotals:
    """The IPv4 addresses and IPv6 /48 networks that a line loses and gains."""

    lost_v4: int = 0
    lost_v6: int = 0
    gained_v4: int = 0
    gained_v6: int = 0


@dataclass(frozen=True, slots=True)
class LineTableDiff:
    """All addresses whose lines change, or the order of their lines; the largest changes first.

    `v4` addresses and `v6` /48 networks are known, which means that one of the tables has more than `default` for them.
    `lines` has the result of `by_line`, if it was computed before changes were combined. `had` has the addresses of
    each line in the old table, in the same units.
    """

    changes: tuple[LineChange, ...]
    v4: int
    v6: int
    lines: Mapping[str, LineTotals] = field(default_factory=dict)
    had: Mapping[str, tuple[int, int]] = field(default_factory=dict, compare=False)

    def share(self) -> tuple[float, float]:
        """The share of known addresses that change, from 0 to 1: IPv4, IPv6."""
        moved_v4 = sum(change.v4 for change in self.changes)
        moved_v6 = sum(change.v6 for change in self.changes)
        return moved_v4 / max(self.v4, 1), moved_v6 / max(self.v6, 1)

    def by_line(self) -> Mapping[str, LineTotals]:
        """Losses and gains of each line that changes, the largest first."""
        if self.lines:
            return self.lines
        totals: defaultdict[str, list[int]] = defaultdict(lambda: [0, 0, 0, 0])
        for change in self.changes:
            for lines, others, at in ((change.before, change.after, 0), (change.after, change.before, 2)):
                for line in lines:
                    if line not in others:
                        totals[line][at] += change.v4
                        totals[line][at + 1] += change.v6
        largest = sorted(totals.items(), key=lambda one: (-sum(one[1][0::2]), -sum(one[1][1::2]), one[0]))
        return {line: LineTotals(*amounts) for line, amounts in largest}


def limited_to(diff: LineTableDiff, lines: Container[str]) -> LineTableDiff:
    """Combines changes that differ only in other lines than these. The totals of each line stay the same."""
    found: defaultdict[LinePair, list[int]] = defaultdict(lambda: [0, 0])
    for change in diff.changes:
        before, after = (tuple(filter(lines.__contains__, labels)) for labels in (change.before, change.after))
        found[before, after][0] += change.v4
        found[before, after][1] += change.v6
    changes = tuple(LineChange(*lines, *sizes) for lines, sizes in found.items())
    return LineTableDiff(changes, diff.v4, diff.v6, diff.by_line())


def diff_tables(before: LineTable, after: LineTable) -> LineTableDiff:
    """Compares two tables; takes less than a second."""
    pairs = zip(before.client_classes.halves, after.client_classes.halves, strict=True)
    v4, v6 = (_by_lines(*pair, before.classes, after.classes) for pair in pairs)
    changed = (
        LineChange(*lines, v4.get(lines, 0), networks_of_48_bits(v6.get(lines, 0)))
        for lines in v4.keys() | v6.keys()
        if lines[0] != lines[1]
    )
    largest = sorted(changed, key=lambda change: (-change.v4, -change.v6, change.before, change.after))
    return LineTableDiff(tuple(largest), _known(v4), networks_of_48_bits(_known(v6)), had=_had(v4, v6))


def _by_lines(
    before: Ranges, after: Ranges, classes_before: Sequence[Labels], classes_after: Sequence[Labels]
) -> Mapping[LinePair, int]:
    """The number of addresses for each pair of lines before and after."""
    sizes: defaultdict[int, int] = defaultdict(int)
    unchanged = before.sizes(len(classes_before))
    for _, size, was, now in differing_ranges(before, after):
        sizes[was << 16 | now] += size
        unchanged[was] -= size
    for number, size in enumerate(unchanged):
        if size:
            sizes[number << 16 | number] += size
    found: defaultdict[LinePair, int] = defaultdict(int)
    for pair, size in sizes.items():
        found[classes_before[pair >> 16], classes_after[pair & 0xFFFF]] += size
    return found


def _known(amounts: Mapping[LinePair, int]) -> int:
    return sum(size for lines, size in amounts.items() if lines != ((DEFAULT,), (DEFAULT,)))


def _had(v4: Mapping[LinePair, int], v6: Mapping[LinePair, int]) -> Mapping[str, tuple[int, int]]:
    found: defaultdict[str, list[int]] = defaultdict(lambda: [0, 0])
    for family, amounts in enumerate((v4, v6)):
        for (before, _), size in amounts.items():
            for line in before:
                found[line][family] += size
    return {line: (addresses, networks_of_48_bits(more)) for line, (addresses, more) in found.items()}
