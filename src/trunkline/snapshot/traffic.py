"""Divides queries among addresses and pools, as the engine does with the choices of a compilation.

A query counts for the address that comes first in its answer, because most clients connect to that one.
"""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Callable, Iterable, Mapping, Sequence
from dataclasses import dataclass, field
from functools import cache
from typing import NamedTuple

from trunkline.documents.line_names import lines_in
from trunkline.lines.catalogue import DEFAULT
from trunkline.lines.table import LineTable
from trunkline.snapshot.compile import Choices, Compiled
from trunkline.snapshot.views import View, view_of
from trunkline.steering.choice import Choice, ChosenAddress, ChosenPool, Draw

Lines = tuple[str, ...]
"""All lines that the queries of an access domain were counted under. A query is counted under the most specific of
these lines that its client is on. An entry may be a combination of lines."""

Counts = Mapping[tuple[str, Lines], Sequence[int]]
"""The number of queries on each line, by the key of an access domain and its lines."""


class Share(NamedTuple):
    """The part of the answers that begin with an address from a pool."""

    pool: str
    address: str
    part: float


@dataclass(frozen=True, slots=True)
class Divided:
    """Queries by the name of the address and of the pool. See `Loads` for `estimated` and `sticky`."""

    addresses: Mapping[str, float]
    pools: Mapping[str, float]
    estimated: float
    sticky: float = 0.0


def divide(counts: Counts, compiled: Compiled, table: LineTable) -> Divided:
    """How these queries are divided among addresses and pools by the answers in `compiled`. The queries may have been
    counted under other lines than `compiled` uses."""
    addresses: defaultdict[str, float] = defaultdict(float)
    pools: defaultdict[str, float] = defaultdict(float)
    estimated = 0.0
    sticky = 0.0
    clients = _Clients(table)
    for choices, lines, queries in _by_choices(counts, compiled):
        classes = clients.classes(lines, frozenset(choices))
        for line, count in zip(lines, queries, strict=True):
            if not count:
                continue
            line_classes = classes.get(line) or classes[DEFAULT]
            line_shares, is_exact = clients.shares(choices, line_classes)
            if any(choices[view].is_sticky for view in line_classes):
                sticky += count
            if not is_exact or line not in classes:
                estimated += count
            for pool, address, part in line_shares:
                addresses[address] += count * part
                pools[pool] += count * part
    return Divided(dict(addresses), dict(pools), estimated, sticky)


def queries_with_views(
    counts: Counts, compiled: Compiled, table: LineTable, views_by_key: Mapping[str, frozenset[View]]
) -> dict[str, int]:
    """The queries for each of these access domains from the clients with its views, or from all clients if it has no
    views. A line counts as a whole if any of its clients have such a view."""
    totals: defaultdict[str, int] = defaultdict(int)
    clients = _Clients(table)
    for (key, lines), queries in counts.items():
        views = views_by_key.get(key)
        choices = compiled.choices.get(key)
        if views is None or not choices:
            continue
        classes = clients.classes(lines, frozenset(choices)) if views else {}
        for line, count in zip(lines, queries, strict=True):
            if not views or not views.isdisjoint(classes.get(line) or classes[DEFAULT]):
                totals[key] += count
    return dict(totals)


def shares(choice: Choice) -> tuple[Share, ...]:
    """How often each address comes first in the answer. Records from `all_down_records` have no share."""
    pools = [_each_record_apart(pool) for pool in choice.pools]
    if not choice.draw.is_weighted:
        pools = _each_endpoint_once(pools)
    parts: defaultdict[tuple[str, str], float] = defaultdict(float)
    for pool, pool_part in zip(pools, _parts(choice.draw, pools), strict=True):
        for address, address_part in zip(pool.addresses, _parts(pool.draw, pool.addresses), strict=True):
            if address.name:
                parts[pool.name, address.name] += pool_part * address_part
    return tuple(Share(pool_name, address_name, part) for (pool_name, address_name), part in parts.items())


def _each_record_apart(pool: ChosenPool) -> ChosenPool:
    """The pool with a separate member for each IP address of its flattened addresses. A pool that selects a member by
    weight is returned unchanged."""
    is_drawn = pool.draw.is_weighted and len(pool.addresses) > 1
    if is_drawn or not any(address.records for address in pool.addresses):
        return pool
    by_endpoint: dict[str, ChosenAddress] = {}
    for address in pool.addresses:
        for endpoint in address.answered:
            by_endpoint.setdefault(endpoint, ChosenAddress(address.name, endpoint, address.weight))
    return pool._replace(draw=Draw.ROTATE, addresses=tuple(by_endpoint.values()))


def _parts(draw: Draw, members: Sequence[ChosenPool | ChosenAddress]) -> list[float]:
    """The part of the answers in which each member comes first."""
    weights = [member.weight if draw.is_weighted else 1 for member in members]
    total = sum(weights)
    return [weight / total for weight in weights]


def _each_endpoint_once(pools: list[ChosenPool]) -> list[ChosenPool]:
    """The pools without the addresses that earlier pools always return, as in `answer_of`."""
    if len(pools) == 1:
        return pools
    seen: set[str] = set()
    reduced_pools = []
    for pool in pools:
        if pool.draw.is_weighted and len(pool.addresses) > 1:
            reduced_pools.append(pool)
        elif new_addresses := tuple(address for address in pool.addresses if address.endpoint not in seen):
            reduced_pools.append(ChosenPool(pool.name, pool.weight, Draw.ROTATE, new_addresses, ()))
            seen.update(address.endpoint for address in new_addresses)
    return reduced_pools


def _by_choices(counts: Counts, compiled: Compiled) -> Iterable[tuple[Choices, Lines, list[int]]]:
    """The queries on each line, added up over all access domains that share their choices."""
    groups: dict[tuple[int, Lines], tuple[Choices, list[Sequence[int]]]] = {}
    for (key, lines), queries in counts.items():
        if choices := compiled.choices.get(key):
            _, rows = groups.setdefault((id(choices), lines), (choices, []))
            rows.append(queries)
    for (_, lines), (choices, rows) in groups.items():
        yield choices, lines, [sum(column) for column in zip(*rows, strict=True)]


def _counter_finder(counters: Lines) -> Callable[[Sequence[str]], str]:
    """Returns a function that is given the lines of a client, and finds the counter for that client's queries. Among
    the counters whose lines the client is on, the counter with the most specific lines wins."""
    lines_of = {counter: frozenset(lines_in(counter)) for counter in counters}
    used = frozenset(line for lines in lines_of.values() for line in lines)

    @cache
    def best_counter(client_lines: tuple[str, ...]) -> str:
        matching = (counter for counter, lines in lines_of.items() if lines.issubset(client_lines))
        return max(matching, key=lambda counter: [line in lines_of[counter] for line in client_lines], default=DEFAULT)

    return lambda client_lines: best_counter(view_of(client_lines, used))


ClassesByView = dict[View, list[int]]


@dataclass(frozen=True)
class _Clients:
    """Finds the clients whose queries are counted under a line."""

    table: LineTable
    _known: dict[tuple[Lines, frozenset[View]], dict[str, ClassesByView]] = field(default_factory=dict)

    def classes(self, lines: Lines, views: frozenset[View]) -> Mapping[str, ClassesByView]:
        """For each of these lines the client classes that are counted under it, by the view that they have."""
        if (lines, views) not in self._known:
            classes: dict[str, ClassesByView] = {DEFAULT: {}}
            counter_of = _counter_finder(lines)
            used = frozenset(line for view in views for line in view)
            for number, labels in enumerate(self.table.classes):
                view = view_of(labels, used)
                if view in views:
                    by_view = classes.setdefault(counter_of(labels), {})
                    by_view.setdefault(view, []).append(number)
            self._known[lines, views] = classes
        return self._known[lines, views]

    def shares(self, choices: Choices, classes: ClassesByView) -> tuple[Iterable[Share], bool]:
        """The combined shares of these clients, and whether the result is exact. It is exact if all clients have the
        same shares. Otherwise the shares of each class are weighted by the size of its address space."""
        distinct = {id(choices[view]): choices[view] for view in classes}
        shares_by_choice = {identity: shares(choice) for identity, choice in distinct.items()}
        if len(set(shares_by_choice.values())) <= 1:
            return next(iter(shares_by_choice.values()), ()), True
        sizes = dict.fromkeys(distinct, 0)
        for view, numbers in classes.items():
            size = sum(self.table.class_sizes[number] for number in numbers)
            sizes[id(choices[view])] += max(size, 1)
        total = sum(sizes.values())
        weighted = []
        for identity, size in sizes.items():
            weighted += [share._replace(part=share.part * size / total) for share in shares_by_choice[identity]]
        return weighted, False
