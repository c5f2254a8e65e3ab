"""Reduces the client classes of a line table to the lines that an access domain uses."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass, field
from functools import cached_property

from trunkline.lines.catalogue import DEFAULT
from trunkline.lines.table import LineTable
from trunkline.snapshot.snapshot import Plan

View = tuple[str, ...]
"""The configured lines of a client, best first. A choice depends on nothing else."""


@dataclass(frozen=True)
class Views:
    """The distinct views of a table for one set of configured lines, and the index of each class's view."""

    distinct: tuple[View, ...]
    of_class: tuple[int, ...]
    _plans: dict[tuple[int, ...], Plan] = field(default_factory=dict, repr=False)

    @classmethod
    def of(cls, table: LineTable, configured: frozenset[str]) -> Views:
        """Removes all lines that are not configured from each class. Classes with the same result share a view."""
        return cls(table.classes, tuple(range(len(table.classes)))).under(configured)

    def under(self, fewer: frozenset[str]) -> Views:
        """The views for a subset of the configured lines. Faster than `of`, as there are fewer views than classes."""
        numbers: dict[View, int] = {}
        of_view = [numbers.setdefault(tuple(filter(fewer.__contains__, view)), len(numbers)) for view in self.distinct]
        return Views(tuple(numbers), tuple([of_view[view] for view in self.of_class]))

    def plan(self, answer_of_view: Sequence[int]) -> Plan:
        """The plan with the answer of each class. Equal plans are the same object."""
        wanted = tuple(answer_of_view)
        if wanted not in self._plans:
            line_of_class, lines = self.counted
            self._plans[wanted] = Plan(tuple(wanted[view] for view in self.of_class), line_of_class, lines)
        return self._plans[wanted]

    @cached_property
    def counted(self) -> tuple[tuple[int, ...], tuple[str, ...]]:
        """The index of the line that each class is counted under (the best of its view), and these lines."""
        numbers: dict[str, int] = {}
        best = [numbers.setdefault(view[0] if view else DEFAULT, len(numbers)) for view in self.distinct]
        return tuple(best[view] for view in self.of_class), tuple(numbers)
