"""The differences between two line tables: which addresses change lines."""

from collections import Counter, defaultdict
from collections.abc import Container, Mapping, Sequence
from dataclasses import dataclass, field

from trunkline.lines.catalogue import DEFAULT
from trunkline.lines.ranges import Labels, Ranges, differing_ranges, networks_of_48_bits
from trunkline.lines.table import LineTable

LinePair = tuple[Labels, Labels]
"""(lines before, lines after)"""


@dataclass(frozen=True, slots=True)
class LineChange:
    """A change of lines from `before` to `after`, and how many addresses it affects."""

    before: Labels
    after: Labels
    v4: int
    """The number of IPv4 addresses."""
    v6: int
    """The number of IPv6 /48 networks."""


@dataclass(frozen=True, slots=True)
class LineTotals:
    """How many IPv4 addresses and IPv6 /48 networks a line loses and gains."""

    lost_v4: int = 0
    lost_v6: int = 0
    gained_v4: int = 0
    gained_v6: int = 0


@dataclass(frozen=True, slots=True)
class LineTableDiff:
    """The addresses that get other lines in a new table, or the same lines in another order."""

    changes: tuple[LineChange, ...]
    """The changes, the largest first."""
    v4: int
    """The number of known IPv4 addresses: those that either table assigns to a line other than `default`."""
    v6: int
    """The number of known IPv6 /48 networks."""
    lines: Mapping[str, LineTotals] = field(default_factory=dict)
    """Set only by `limited_to`: the totals of each line in the full diff. To read the totals, call `by_line`."""
    old_sizes: Mapping[str, tuple[int, int]] = field(default_factory=dict, compare=False)
    """For each line, its number of IPv4 addresses and of IPv6 /48 networks in the old table."""

    def share(self) -> tuple[float, float]:
        """The share of the known addresses that change, from 0 to 1, for IPv4 and for IPv6."""
        moved_v4 = sum(change.v4 for change in self.changes)
        moved_v6 = sum(change.v6 for change in self.changes)
        return moved_v4 / max(self.v4, 1), moved_v6 / max(self.v6, 1)

    def by_line(self) -> Mapping[str, LineTotals]:
        """Losses and gains of each line that changes, the largest first."""
        if self.lines:
            return self.lines
        lost_v4: Counter[str] = Counter()
        lost_v6: Counter[str] = Counter()
        gained_v4: Counter[str] = Counter()
        gained_v6: Counter[str] = Counter()
        for change in self.changes:
            for line in set(change.before).difference(change.after):
                lost_v4[line] += change.v4
                lost_v6[line] += change.v6
            for line in set(change.after).difference(change.before):
                gained_v4[line] += change.v4
                gained_v6[line] += change.v6

        def largest_first(line: str) -> tuple[int, int, str]:
            moved_v4 = lost_v4[line] + gained_v4[line]
            moved_v6 = lost_v6[line] + gained_v6[line]
            return -moved_v4, -moved_v6, line

        lines = sorted(lost_v4.keys() | gained_v4.keys(), key=largest_first)
        return {line: LineTotals(lost_v4[line], lost_v6[line], gained_v4[line], gained_v6[line]) for line in lines}


def limited_to(diff: LineTableDiff, lines: Container[str]) -> LineTableDiff:
    """Drops all lines except `lines` from each change, and merges changes that become identical.

    `by_line` of the result still returns the totals of the full diff.
    """
    v4_sizes: Counter[LinePair] = Counter()
    v6_sizes: Counter[LinePair] = Counter()
    for change in diff.changes:
        before = tuple(line for line in change.before if line in lines)
        after = tuple(line for line in change.after if line in lines)
        v4_sizes[before, after] += change.v4
        v6_sizes[before, after] += change.v6
    pairs = v4_sizes.keys()  # both counters have the same keys
    changes = tuple(LineChange(*pair, v4_sizes[pair], v6_sizes[pair]) for pair in pairs)
    return LineTableDiff(changes, diff.v4, diff.v6, lines=diff.by_line())


def diff_tables(before: LineTable, after: LineTable) -> LineTableDiff:
    """Compares two tables; takes less than a second."""
    v4_sizes = _sizes_by_lines(before.client_classes.v4, after.client_classes.v4, before.classes, after.classes)
    v6_sizes = _sizes_by_lines(before.client_classes.v6, after.client_classes.v6, before.classes, after.classes)
    changes = []
    for pair in v4_sizes.keys() | v6_sizes.keys():
        old_lines, new_lines = pair
        if old_lines != new_lines:
            v6_networks = networks_of_48_bits(v6_sizes.get(pair, 0))
            changes.append(LineChange(old_lines, new_lines, v4_sizes.get(pair, 0), v6_networks))
    changes.sort(key=lambda change: (-change.v4, -change.v6, change.before, change.after))
    known_v4 = _count_known(v4_sizes)
    known_v6 = networks_of_48_bits(_count_known(v6_sizes))
    return LineTableDiff(tuple(changes), known_v4, known_v6, old_sizes=_old_sizes(v4_sizes, v6_sizes))


def _sizes_by_lines(
    before: Ranges, after: Ranges, classes_before: Sequence[Labels], classes_after: Sequence[Labels]
) -> Mapping[LinePair, int]:
    """The number of addresses for each pair of lines before and after.

    `classes_before` and `classes_after` have the lines for each class number in the two Ranges.
    """
    by_classes: defaultdict[tuple[int, int], int] = defaultdict(int)
    unvisited_sizes = before.sizes(len(classes_before))
    for _, size, old_class, new_class in differing_ranges(before, after):
        by_classes[old_class, new_class] += size
        unvisited_sizes[old_class] -= size
    # `differing_ranges` skips parts that are equal in both tables, so the addresses not visited keep their class.
    for client_class, size in enumerate(unvisited_sizes):
        if size:
            by_classes[client_class, client_class] += size
    by_lines: defaultdict[LinePair, int] = defaultdict(int)
    for (old_class, new_class), size in by_classes.items():
        by_lines[classes_before[old_class], classes_after[new_class]] += size
    return by_lines


def _count_known(sizes: Mapping[LinePair, int]) -> int:
    """The number of addresses that either table assigns to a line other than `default`."""
    unknown = ((DEFAULT,), (DEFAULT,))
    return sum(size for pair, size in sizes.items() if pair != unknown)


def _old_sizes(v4: Mapping[LinePair, int], v6: Mapping[LinePair, int]) -> Mapping[str, tuple[int, int]]:
    """The IPv4 addresses and IPv6 /48 networks of each line in the old table."""
    v4_sizes = _sum_by_old_line(v4)
    v6_sizes = _sum_by_old_line(v6)
    return {line: (v4_sizes[line], networks_of_48_bits(v6_sizes[line])) for line in [*v4_sizes, *v6_sizes]}


def _sum_by_old_line(sizes: Mapping[LinePair, int]) -> Counter[str]:
    totals: Counter[str] = Counter()
    for (old_lines, _), size in sizes.items():
        for line in old_lines:
            totals[line] += size
    return totals
