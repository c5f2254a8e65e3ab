"""Finds the clients whose queries the engine counts under each line."""

from collections.abc import Callable, Iterable, Mapping, Sequence
from functools import cache, lru_cache

from trunkline.documents.line_names import lines_in
from trunkline.health.demand import Lines
from trunkline.lines.catalogue import DEFAULT
from trunkline.lines.table import LineTable
from trunkline.snapshot.views import View, view_of
from trunkline.steering.choice import Choice
from trunkline.steering.shares import Share, shares

ClassesByView = dict[View, list[int]]


MAX_CACHED = 1024
"""Results are cached for this many combinations of lines, which come and go with health by line."""


class CountedClients:
    """Finds the clients whose queries are counted under a line."""

    def __init__(self, table: LineTable) -> None:
        self.table = table
        self.classes = lru_cache(MAX_CACHED)(self._classes)
        self.view_parts = lru_cache(MAX_CACHED)(self._view_parts)

    def _classes(self, lines: Lines, views: frozenset[View]) -> Mapping[str, ClassesByView]:
        """Maps each of these lines to the client classes that are counted under it. The classes are grouped by view."""
        classes: dict[str, ClassesByView] = {DEFAULT: {}}
        counter_of = _counter_finder(lines)
        used = frozenset(line for view in views for line in view)
        for number, labels in enumerate(self.table.classes):
            view = view_of(labels, used)
            if view in views:
                by_view = classes.setdefault(counter_of(labels), {})
                by_view.setdefault(view, []).append(number)
        return classes

    def _view_parts(self, lines: Lines, views: frozenset[View]) -> Sequence[Mapping[View, float]]:
        """For each of these lines, the part of its queries that comes from each view. A view's part is estimated from
        the size of the view's networks."""
        classes = self.classes(lines, views)
        parts = []
        for line in lines:
            line_classes = classes.get(line) or classes[DEFAULT]
            sizes = {view: self._size(numbers) for view, numbers in line_classes.items()}
            total = sum(sizes.values())
            parts.append({view: size / total for view, size in sizes.items()})
        return parts

    def _size(self, class_numbers: Iterable[int]) -> int:
        return max(sum(self.table.class_sizes[number] for number in class_numbers), 1)

    def divide(
        self, choices: Mapping[View, Choice], lines: Lines, queries: Sequence[float]
    ) -> Mapping[tuple[str, str], float]:
        """How these choices divide the queries on these lines, by pool and address."""
        classes = self.classes(lines, frozenset(choices))
        divided: dict[tuple[str, str], float] = {}
        for line, count in zip(lines, queries, strict=True):
            if count:
                line_shares, _ = self.shares(choices, classes.get(line) or classes[DEFAULT])
                for pool, address, part in line_shares:
                    divided[pool, address] = divided.get((pool, address), 0.0) + count * part
        return divided

    def shares(self, choices: Mapping[View, Choice], classes: ClassesByView) -> tuple[Iterable[Share], bool]:
        """The combined shares of these clients, and whether the result is exact. It is exact if all clients have the
        same shares. Otherwise the shares of each class are weighted by the size of its address space."""
        distinct = {id(choices[view]): choices[view] for view in classes}
        shares_by_choice = {identity: shares(choice) for identity, choice in distinct.items()}
        if len(set(shares_by_choice.values())) <= 1:
            return next(iter(shares_by_choice.values()), ()), True
        sizes = dict.fromkeys(distinct, 0)
        for view, numbers in classes.items():
            sizes[id(choices[view])] += self._size(numbers)
        total = sum(sizes.values())
        weighted = []
        for identity, size in sizes.items():
            weighted += [share._replace(part=share.part * size / total) for share in shares_by_choice[identity]]
        return weighted, False


def _counter_finder(counters: Lines) -> Callable[[Sequence[str]], str]:
    """Returns a function that is given the lines of a client, and finds the counter for that client's queries. Among
    the counters whose lines the client is on, the counter with the most specific lines wins."""
    lines_of = {counter: frozenset(lines_in(counter)) for counter in counters}
    counters_by_line: dict[str, list[str]] = {}
    for counter, lines in lines_of.items():
        for line in lines:
            counters_by_line.setdefault(line, []).append(counter)
    used = frozenset(counters_by_line)

    @cache
    def best_counter(client_lines: tuple[str, ...]) -> str:
        candidates = (counter for line in client_lines for counter in counters_by_line[line])
        matching = (counter for counter in candidates if lines_of[counter].issubset(client_lines))
        return max(matching, key=lambda counter: [line in lines_of[counter] for line in client_lines], default=DEFAULT)

    return lambda client_lines: best_counter(view_of(client_lines, used))
