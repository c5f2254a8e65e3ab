"""Finds out which names lead to each other, in time that is linear in the size of the graph."""

from __future__ import annotations

from collections.abc import Callable, Iterable


class Cycles:
    """The strongly connected components of a graph (Tarjan's algorithm). The graph is read only as far as calls of
    `leads_back` need it, and each name once. `successors` returns the names that a name leads to directly."""

    def __init__(self, successors: Callable[[str], Iterable[str]]) -> None:
        self._successors = successors
        self._number: dict[str, int] = {}
        """The order in which names were reached."""
        self._component: dict[str, int] = {}
        """For each finished name, the number of the first name of its component."""

    def leads_back(self, successor: str, name: str) -> bool:
        """Whether there is a way back to a name from one of its successors."""
        if successor not in self._component:
            self._search(successor)
        return self._component.get(name) == self._component[successor]

    def _search(self, start: str) -> None:
        """Depth first, without recursion: a chain can be longer than Python's stack."""
        self._number[start] = len(self._number)
        lowest = {start: self._number[start]}  # for each name, the earliest unfinished name that it leads to
        unfinished = [start]
        path = [(start, iter(self._successors(start)))]
        while path:
            name, successors = path[-1]
            successor = next(successors, None)
            if successor is None:
                path.pop()
                if lowest[name] == self._number[name]:
                    while name not in self._component:
                        self._component[unfinished.pop()] = self._number[name]
                else:
                    predecessor = path[-1][0]
                    lowest[predecessor] = min(lowest[predecessor], lowest[name])
            elif successor not in self._number:
                lowest[successor] = self._number[successor] = len(self._number)
                unfinished.append(successor)
                path.append((successor, iter(self._successors(successor))))
            elif successor not in self._component:
                lowest[name] = min(lowest[name], self._number[successor])
