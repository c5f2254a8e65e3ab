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
from trunkline.snapshot.views import View
from trunkline.steering.choice import Choice, ChosenPool, Draw

Lines = tuple[str, ...]
"""All lines that the queries of an access domain were counted under: each under the best one that its client is on.
Some may be combinations of lines."""

Counts = Mapping[tuple[str, Lines], Sequence[int]]
"""By the key of an access domain and its lines: the queries on each of these."""


class Share(NamedTuple):
    """The part of the answers that begin with an address from a pool."""

    pool: str
    address: str
    part: float


@dataclass(frozen=True, slots=True)
class Divided:
    """Queries by the name of the address and of the pool. See `Loads.estimated`."""

    addresses: Mapping[str, float]
    pools: Mapping[str, float]
    estimated: float


def divide(counts: Counts, compiled: Compiled, table: LineTable) -> Divided:
    """Where these queries go. They may have been counted with other lines than `compiled` uses."""
    addresses = defaultdict[str, float](float)
    pools = defaultdict[str, float](float)
    estimated = 0.0
    clients = _Clients(table)
    for choices, lines, queries in _by_choices(counts, compiled):
        classes = clients.classes(lines, frozenset(choices))
        for line, count in zip(lines, queries, strict=True):
            if not count:
                continue
            found, is_exact = clients.shares(choices, classes.get(line) or classes[DEFAULT])
            estimated += 0 if is_exact and line in classes else count
            for pool, address, part in found:
                addresses[address] += count * part
                pools[pool] += count * part
    return Divided(dict(addresses), dict(pools), estimated)


def shares(choice: Choice) -> tuple[Share, ...]:
    """How often each address comes first. Records that are given for the case that all is down have no share."""
    pools = choice.pools if choice.draw is Draw.WEIGHT else _each_endpoint_once(choice.pools)
    return tuple(
        Share(pool.name, address.name, of_pool * of_address)
        for pool, of_pool in zip(pools, _parts(choice.draw, [one.weight for one in pools]), strict=True)
        for address, of_address in zip(
            pool.addresses, _parts(pool.draw, [one.weight for one in pool.addresses]), strict=True
        )
        if address.name
    )


def _parts(draw: Draw, weights: Sequence[int]) -> list[float]:
    total = sum(weights)
    return [weight / total if draw is Draw.WEIGHT else 1 / len(weights) for weight in weights]


def _each_endpoint_once(pools: Sequence[ChosenPool]) -> Sequence[ChosenPool]:
    """Without the addresses that earlier pools always return, as in `answer_of`."""
    if len(pools) == 1:
        return pools
    seen: set[str] = set()
    found = []
    for pool in pools:
        if pool.draw is Draw.WEIGHT and len(pool.addresses) > 1:
            found.append(pool)
        elif rest := tuple(one for one in pool.addresses if one.endpoint not in seen):
            found.append(ChosenPool(pool.name, pool.weight, Draw.ROTATE, rest, ()))
            seen.update(one.endpoint for one in rest)
    return found


def _by_choices(counts: Counts, compiled: Compiled) -> Iterable[tuple[Choices, Lines, list[int]]]:
    """The sums of all access domains that share their choices."""
    alike: dict[tuple[int, Lines], tuple[Choices, list[Sequence[int]]]] = {}
    for (key, lines), queries in counts.items():
        if choices := compiled.choices.get(key):
            alike.setdefault((id(choices), lines), (choices, []))[1].append(queries)
    return ((choices, lines, [*map(sum, zip(*rows, strict=True))]) for (_, lines), (choices, rows) in alike.items())


def _counter_finder(counters: Lines) -> Callable[[Sequence[str]], str]:
    """A function from the lines of a client to the counter of its queries: the one with its most specific lines."""
    lines_of = {counter: frozenset(lines_in(counter)) for counter in counters}
    used = frozenset[str]().union(*lines_of.values())

    @cache
    def best_counter(client_lines: tuple[str, ...]) -> str:
        matching = (counter for counter, lines in lines_of.items() if lines.issubset(client_lines))
        return max(matching, key=lambda counter: [line in lines_of[counter] for line in client_lines], default=DEFAULT)

    return lambda client_lines: best_counter(tuple(filter(used.__contains__, client_lines)))


ClassesByView = dict[View, list[int]]


@dataclass(frozen=True)
class _Clients:
    """Finds the clients behind the number of a line."""

    table: LineTable
    _known: dict[tuple[Lines, frozenset[View]], dict[str, ClassesByView]] = field(default_factory=dict)

    def classes(self, lines: Lines, views: frozenset[View]) -> Mapping[str, ClassesByView]:
        """For each of these lines the client classes that are counted under it, by the view that they have."""
        if (lines, views) not in self._known:
            found = self._known[lines, views] = {DEFAULT: {}}
            counter_of = _counter_finder(lines)
            used = frozenset[str]().union(*views)
            for number, labels in enumerate(self.table.classes):
                line = counter_of(labels)
                view = tuple(filter(used.__contains__, labels))
                if view in views:
                    found.setdefault(line, {}).setdefault(view, []).append(number)
        return self._known[lines, views]

    def shares(self, choices: Choices, classes: ClassesByView) -> tuple[Iterable[Share], bool]:
        """The shares for these clients together, and whether they are the same for all of them."""
        distinct = {id(choices[view]): choices[view] for view in classes}
        of_choice = {identity: shares(choice) for identity, choice in distinct.items()}
        if len({*of_choice.values()}) <= 1:
            return next(iter(of_choice.values()), ()), True
        sizes = dict.fromkeys(distinct, 0)
        for view, numbers in classes.items():
            sizes[id(choices[view])] += sum(map(self.table.class_sizes.__getitem__, numbers)) or 1
        total = sum(sizes.values())
        found = [one._replace(part=one.part * size / total) for key, size in sizes.items() for one in of_choice[key]]
        return found, False
