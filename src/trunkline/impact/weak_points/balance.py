"""Finds the addresses that stay overloaded when spill-over has moved all clients that it can.

For that it only matters which addresses clients can get, not in which order. So thousands of names become a few sets of
addresses, and a failure changes only some of them. The result is that of `steering.spill`, which takes far longer
because it also decides who goes where.
"""

from collections import deque
from collections.abc import Collection, Container, Iterable, Mapping
from itertools import pairwise
from math import fsum

Reach = tuple[str, ...]
"""The addresses that some clients can get, in the order of their names."""

TOLERANCE = 1e-6
"""Less than this part of a capacity is a rounding error."""

NEGLIGIBLE_QUERIES = 1e-9


class Balance:
    """Queries on addresses with these capacities, which have the same unit. Any other address is never full."""

    def __init__(self, capacities: Mapping[str, float]) -> None:
        self._capacities = capacities
        self._loads = dict.fromkeys(capacities, 0.0)
        self._queries: dict[str, dict[Reach, float]] = {name: {} for name in capacities}
        """The queries that each address has now, by the addresses that could take them."""
        self._suspects: dict[str, None] = {}
        """The addresses that may be above their capacity."""

    def add(self, gains: Mapping[Reach, float]) -> None:
        """Adds these queries, and removes those with a negative number."""
        limited = [(reach, gain) for reach, gain in gains.items() if all(map(self._capacities.__contains__, reach))]
        for reach, gain in limited:
            for name in reach if gain < 0 else ():
                removed = min(-gain, self._queries[name].get(reach, 0.0))
                self._change(name, reach, -removed)
                gain += removed
        for reach, gain in limited:
            if gain > 0:
                emptiest = min(reach, key=self._used)
                self._change(emptiest, reach, gain)
                self._suspects[emptiest] = None

    def overloads(self) -> dict[str, float]:
        """The queries of the addresses that cannot stay within their capacity. Addresses that can take over each
        other's clients are overloaded equally."""
        crowded = self._relieve(self._suspects, self._capacities, 1.0)
        self._suspects = dict.fromkeys(crowded)
        unbalanced = [crowded] if crowded else []
        while unbalanced:
            names = unbalanced.pop()
            average = fsum(map(self._loads.__getitem__, names)) / fsum(map(self._capacities.__getitem__, names))
            fuller = self._relieve(names, names, average)
            if 0 < len(fuller) < len(names):
                unbalanced += [fuller, dict.fromkeys(name for name in names if name not in fuller)]
        return {name: self._loads[name] for name in crowded}

    def overloads_with(self, gains: Mapping[Reach, float]) -> dict[str, float]:
        """The `overloads` if these queries were added."""
        self.add(gains)
        overloads = self.overloads()
        self.add({reach: -gain for reach, gain in gains.items()})
        return overloads

    def _relieve(self, names: Iterable[str], allowed: Container[str], level: float) -> Collection[str]:
        """Moves queries among the `allowed` addresses until none of `names` is above this part of its capacity.
        Returns the addresses for which that fails, with the full ones to which their clients could go."""
        crowded: dict[str, None] = {}
        for name in names:
            while name not in crowded and self._used(name) > level + TOLERANCE:
                sources, end = self._search(name, allowed, crowded, level)
                if end is None:
                    crowded |= dict.fromkeys(sources)
                    continue
                chain = [end]
                while chain[-1] != name:
                    chain.append(sources[chain[-1]])
                self._move_along(chain[::-1], level)
        return crowded

    def _search(
        self, start: str, allowed: Container[str], crowded: Container[str], level: float
    ) -> tuple[dict[str, str], str | None]:
        """Searches for the shortest chain of moves to an address with room. Returns the address from which each
        visited one was reached, and the end of the chain; None if there is none."""
        sources = {start: start}
        unvisited = deque([start])
        while unvisited:
            source = unvisited.popleft()
            for reach in self._queries[source]:
                for target in reach:
                    if target in sources or target in crowded or target not in allowed:
                        continue
                    sources[target] = source
                    if self._used(target) < level - TOLERANCE:
                        return sources, target
                    unvisited.append(target)
        return sources, None

    def _move_along(self, chain: list[str], level: float) -> None:
        """Moves as many queries as possible from each address of the chain to the next."""
        moves = []
        for source, target in pairwise(chain):
            movable = {reach: queries for reach, queries in self._queries[source].items() if target in reach}
            moves.append((source, target, movable))
        excess = self._loads[chain[0]] - level * self._capacities[chain[0]]
        room = level * self._capacities[chain[-1]] - self._loads[chain[-1]]
        amount = min(excess, room, *(sum(movable.values()) for _, _, movable in moves))
        for source, target, movable in moves:
            remaining = amount
            for reach, queries in movable.items():
                moved = min(queries, remaining)
                self._change(source, reach, -moved)
                self._change(target, reach, moved)
                remaining -= moved
                if remaining <= 0:
                    break

    def _used(self, name: str) -> float:
        return self._loads[name] / self._capacities[name]

    def _change(self, name: str, reach: Reach, gain: float) -> None:
        by_reach = self._queries[name]
        queries = by_reach.pop(reach, 0.0) + gain
        if queries > NEGLIGIBLE_QUERIES:
            by_reach[reach] = queries
        self._loads[name] += gain
