"""Reduces the client classes of a line table to the lines that an access domain uses."""

from collections.abc import Hashable, Iterable, Mapping, Sequence
from dataclasses import dataclass, field
from itertools import count

from trunkline.lines.table import LineTable
from trunkline.snapshot.snapshot import Plan
from trunkline.steering.client_groups import LineUse

View = tuple[str, ...]
"""The configured lines of a client, best first. A choice depends on nothing else."""


def view_of(lines: Iterable[str], configured: frozenset[str]) -> View:
    """The view of a client that is on these lines."""
    return tuple(filter(configured.__contains__, lines))


def values_for[T](views: tuple[View, ...], by_view: Mapping[View, T]) -> Sequence[T | None]:
    """The value for each of these views, which may have further lines than those of `by_view`."""
    if not by_view:
        return [None] * len(views)
    if tuple(by_view) == views:
        return list(by_view.values())
    lines = frozenset[str]().union(*by_view)
    return [by_view.get(view_of(view, lines)) for view in views]


def views_by_objects(views: Iterable[View], *columns: Iterable[object]) -> Mapping[int, Sequence[View]]:
    """Groups the views that have the same object in each column. The key is the position of a group's first view."""
    groups: dict[int, list[View]] = {}
    for first, view in zip(first_alike(*columns), views, strict=True):
        groups.setdefault(first, []).append(view)
    return groups


def first_alike(*columns: Iterable[object]) -> tuple[int, ...]:
    """For each row, the position of the first row that has the same objects in all columns."""
    positions: dict[tuple[int, ...], int] = {}
    identities = zip(*[map(id, column) for column in columns], strict=True)
    return tuple(map(positions.setdefault, identities, count()))


@dataclass(frozen=True, eq=False)
class Grouping:
    """The parts of a plan that do not depend on health; see `Plan`. Equal groupings are the same object."""

    group_of_class: tuple[int, ...]
    line_of_class: tuple[int, ...]
    lines: tuple[str, ...]


@dataclass(frozen=True)
class Views:
    """The distinct views of a table for one set of configured lines, and the index of each class's view."""

    distinct: tuple[View, ...]
    of_class: tuple[int, ...]
    _plans: dict[tuple[tuple[int, ...], Grouping], Plan] = field(default_factory=dict, repr=False)
    _groupings: dict[tuple[tuple[int, ...], tuple[str, ...]], Grouping] = field(default_factory=dict, repr=False)

    @classmethod
    def of(cls, table: LineTable, configured: frozenset[str]) -> Views:
        """Removes all lines that are not configured from each class. Classes with the same result share a view."""
        return cls(table.classes, tuple(range(len(table.classes)))).under(configured)

    def under(self, subset: frozenset[str]) -> Views:
        """The views for a subset of the configured lines. Faster than `of`, as there are fewer views than classes."""
        numbers: dict[View, int] = {}
        # For each present view, the index of the smaller view that it becomes.
        of_view = [numbers.setdefault(view_of(view, subset), len(numbers)) for view in self.distinct]
        return Views(tuple(numbers), self._by_class(of_view))

    def grouping(self, use: LineUse) -> Grouping:
        """For each class: its group, and the line that its queries are counted under. Call this only on the views that
        were made for `use.lines`."""
        group_of_view = _numbered(map(use.group_of, self.distinct))
        line_of_view = tuple(map(use.counted_under, self.distinct))
        key = group_of_view, line_of_view
        if key not in self._groupings:
            line_of_class = self._by_class(_numbered(line_of_view))
            lines = tuple(dict.fromkeys(line_of_view))
            self._groupings[key] = Grouping(self._by_class(group_of_view), line_of_class, lines)
        return self._groupings[key]

    def plan(self, answer_of_view: Sequence[int], grouping: Grouping) -> Plan:
        """The plan with the answer of each class. Equal plans are the same object."""
        key = tuple(answer_of_view), grouping
        if key not in self._plans:
            answers = self._by_class(answer_of_view)
            answer_group_pairs = set(zip(answers, grouping.group_of_class, strict=True))
            do_groups_share_answers = len(answer_group_pairs) > len(set(answers))
            groups = grouping.group_of_class if do_groups_share_answers else ()
            self._plans[key] = Plan(answers, grouping.line_of_class, grouping.lines, groups)
        return self._plans[key]

    def _by_class(self, of_view: Sequence[int]) -> tuple[int, ...]:
        return tuple([of_view[view] for view in self.of_class])


def _numbered(values: Iterable[Hashable]) -> tuple[int, ...]:
    """A number for each value, from 0 in the order of first occurrence."""
    numbers: dict[Hashable, int] = {}
    return tuple([numbers.setdefault(value, len(numbers)) for value in values])
