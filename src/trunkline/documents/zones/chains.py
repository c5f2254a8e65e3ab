"""Follows chains of CNAME records to their ends. Each name is visited once, however many chains lead through it."""

from collections import deque
from collections.abc import Callable, Iterable, Mapping, Sequence, Set

from trunkline.reasons.reason import Reason

Step = Reason | Set[str] | None
"""What a lookup of one name finds. A set has the targets of the name's CNAME records. A Reason says why the name has no
address. None means that the name may have an address."""

MAX_NAMED = 16
"""The most names of a loop that are listed in its reason."""


class Chains:
    """The chains for one query type. `step` looks up a single name. `results` keeps what is found."""

    def __init__(self, step: Callable[[str], Step], results: dict[str, Reason | None] | None = None) -> None:
        self._step = step
        self._results = {} if results is None else results

    def why_no_address(self, name: str) -> Reason | None:
        """Why the chains from this name end without an address. None if any of them can lead to an address, or leads
        to a name that other servers answer for."""
        if name not in self._results:
            self._solve(name)
        return self._results[name]

    def _solve(self, start: str) -> None:
        """Determines the result of every name that `start` leads to.

        A name can have several chains that end differently. The best end counts: an end with an address is better than
        an end without an address, and both are better than a loop.
        """
        reached = [start]
        sources: dict[str, list[str]] = {start: []}
        first_targets: dict[str, str] = {}
        for name in reached:  # grows during the loop
            step = self._results[name] if name in self._results else self._step(name)
            if step is None or isinstance(step, Reason):
                self._results[name] = step
                continue
            first_targets[name] = min(step)
            for target in sorted(step):
                if target not in sources:
                    reached.append(target)
                sources.setdefault(target, []).append(name)
        ends = [name for name in reached if name in self._results]
        self._pass_back([name for name in ends if self._results[name] is None], sources)
        self._pass_back(ends, sources)
        for name in reached:
            if name not in self._results:
                self._solve_loop(name, first_targets)

    def _pass_back(self, ends: Iterable[str], sources: Mapping[str, Sequence[str]]) -> None:
        """Passes the results of these ends back along the chains. Each name that has no result yet gets the result of
        the closest end. `sources` has, for each name, the names that point to it."""
        waiting = deque(ends)
        while waiting:
            name = waiting.popleft()
            for source in sources[name]:
                if source not in self._results:
                    self._results[source] = self._results[name]
                    waiting.append(source)

    def _solve_loop(self, start: str, first_targets: Mapping[str, str]) -> None:
        """Finds the result for a name whose chains all end in loops. Names that lead into a loop get the reason of the
        name at which they enter it."""
        path: dict[str, int] = {}
        name = start
        while name not in path and name not in self._results:
            path[name] = len(path)
            name = first_targets[name]
        if name in path:  # the path has reached a new loop
            loop_start = path[name]
            for member in list(path)[loop_start:]:
                self._results[member] = _loop_reason(member, first_targets)
        for visited_name in path:
            self._results.setdefault(visited_name, self._results[name])


def _loop_reason(name: str, first_targets: Mapping[str, str]) -> Reason:
    through: list[str] = []
    target = first_targets[name]
    while target != name and len(through) < MAX_NAMED:
        through.append(target)
        target = first_targets[target]
    return Reason("cname_loop", name=name, through=tuple(through) or None)
