"""Finds cycles in a graph of names, such as CNAME loops, in time that is linear in the size of the graph."""

from collections.abc import Callable, Iterable


class Cycles:
    """The strongly connected components of a graph (Tarjan's algorithm).

    `successors` returns the names that a name points to directly. It is called at most once for each name, and only
    for the names that `leads_back` has to visit.
    """

    def __init__(self, successors: Callable[[str], Iterable[str]]) -> None:
        self._successors = successors
        self._number: dict[str, int] = {}
        """For each visited name, its position in the order of the visits."""
        self._component: dict[str, int] = {}
        """For each finished name, the number of the first name of its component."""

    def leads_back(self, successor: str, name: str) -> bool:
        """Whether a path leads from `successor`, which `name` points to, back to `name`."""
        if successor not in self._component:
            self._search(successor)
        return self._component.get(name) == self._component[successor]

    def _search(self, start: str) -> None:
        """Depth first, without recursion: a chain can be longer than Python's stack."""
        self._number[start] = len(self._number)
        lowest = {start: self._number[start]}  # for each name, the lowest number of an unfinished name that it reaches
        unfinished = [start]
        path = [(start, iter(self._successors(start)))]
        while path:
            name, successors = path[-1]
            successor = next(successors, None)
            if successor is None:
                path.pop()
                if lowest[name] == self._number[name]:  # `name` is the first of its component, which is now complete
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
