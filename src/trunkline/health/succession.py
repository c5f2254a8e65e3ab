"""Passes what is known about a flattened host on from IP address to IP address.

Health belongs to the host on a line. A CDN may replace its IP addresses faster than checks can judge them, so a new
one continues with the state of the healthiest that its line had. An IP address that fails while the host works is
remembered, and continues with its own state when it returns. Only a passed check brings a host back, so a failing IP
address that comes from another line to one that is down is down too.

Each location applies these rules to its checks, and each node to the reports of all locations.
"""

from collections import defaultdict
from collections.abc import Callable, Collection, Iterable, Mapping
from typing import NamedTuple

from trunkline.documents.line_names import lines_in
from trunkline.health.observation import Task
from trunkline.lines.catalogue import chain

MEMORY = 600.0
"""Seconds for which a failure is remembered after its IP address has left the host's answers."""


_Host = tuple[Task, bool]
"""A task without its IP address, and whether that is an IPv6 address: the two versions fail separately."""


class Trouble(NamedTuple):
    """How bad the state of an IP address is. A lower value is healthier."""

    down_at: int = 0
    """The number of locations that find it down."""
    unsteady_at: int = 0
    """The number of locations at which it often fails."""
    failures: int = 0
    is_open: bool = False
    """Whether a result is still to come."""


NO_TROUBLE = Trouble()


class Known[State](NamedTuple):
    """A task of an IP address, the lines that get this IP address, and the task's state."""

    task: Task
    lines: Collection[str]
    state: State


type _ByLine[State] = Mapping[tuple[_Host, str], Known[State]]


class Succession[State]:
    """Finds the predecessors of new IP addresses. The times of all calls must be from one clock, in seconds."""

    def __init__(self, trouble_of: Callable[[State], Trouble]) -> None:
        self._trouble_of = trouble_of
        self._failed_ips: dict[_Host, dict[str, tuple[float, Known[State]]]] = {}
        """The failing IP addresses that have left each host, with the time at which they left."""
        self._vacant_lines: dict[tuple[_Host, str], tuple[float, Known[State]]] = {}
        """The last state of the lines that were failing when they lost all their IP addresses, with that time."""
        self._born_down: set[Task] = set()
        """The present tasks that have taken over "down" from another IP address."""
        self._next_cleaning = 0.0

    def follow(
        self, former: Collection[Known[State]], present: Mapping[Task, Collection[str]], now: float
    ) -> dict[Task, Known[State]]:
        """Replaces the `former` tasks with the `present` ones, which are given with their lines.

        Returns the predecessor of each task that has one. It has the same task if an IP address has returned.
        """
        self._forget_old(now)
        best_by_line = self._best_by_line(former)
        predecessors = {}
        for task in present.keys() - {known.task for known in former}:
            if predecessor := self._predecessor(task, present[task], best_by_line, now):
                predecessors[task] = predecessor
        for known in former:
            new_lines = set(present.get(known.task, ())).difference(known.lines)
            if new_lines and self._trouble(known).failures:
                best = self._best_on(known.task, new_lines, best_by_line, now)
                if best and self._trouble(best).down_at > self._trouble(known).down_at:
                    predecessors[known.task] = best
        self._note_departures([known for known in former if known.task not in present], now)
        self._note_vacancies(best_by_line, present, now)
        for task, predecessor in predecessors.items():
            if predecessor.task != task and self._trouble(predecessor).down_at:
                self._born_down.add(task)
        return predecessors

    def remembered(self) -> list[State]:
        """The states of IP addresses that have left, which others may still take over."""
        of_ips = (entry for failed in self._failed_ips.values() for entry in failed.values())
        return [known.state for _, known in (*of_ips, *self._vacant_lines.values())]

    def _trouble(self, known: Known[State]) -> Trouble:
        return self._trouble_of(known.state)

    def _rank(self, known: Known[State]) -> tuple[Trouble, str]:
        return self._trouble(known), known.task.ip

    def _best_by_line(self, former: Iterable[Known[State]]) -> _ByLine[State]:
        healthiest_last = sorted(former, key=self._rank, reverse=True)
        return {(_host_of(known.task), line): known for known in healthiest_last for line in known.lines}

    def _predecessor(
        self, task: Task, lines: Iterable[str], best_by_line: _ByLine[State], now: float
    ) -> Known[State] | None:
        own_past = _if_recent(self._failed_ips.get(_host_of(task), {}).pop(task.ip, None), now)
        best = self._best_on(task, lines, best_by_line, now)
        if best and own_past and not self._trouble(best).down_at:
            return max(best, own_past, key=self._trouble)
        return best or own_past

    def _best_on(
        self, task: Task, lines: Iterable[str], best_by_line: _ByLine[State], now: float
    ) -> Known[State] | None:
        """The healthiest state of these lines. It brings no other line back while its own checks fail."""
        last_states = (self._last_on(_host_of(task), line, best_by_line, now) for line in lines)
        ranked = sorted(filter(None, last_states), key=self._rank)
        if not ranked:
            return None
        best = ranked[0]
        worst = ranked[-1]
        fails_alike = self._trouble(best).down_at < self._trouble(worst).down_at <= self._trouble(best).failures
        return worst if fails_alike else best

    def _last_on(self, host: _Host, line: str, best_by_line: _ByLine[State], now: float) -> Known[State] | None:
        """The state of a host on a line. A line without IP addresses of its own had those of a wider line."""
        for code in (line, *chain(*lines_in(line))):
            if known := best_by_line.get((host, code)) or _if_recent(self._vacant_lines.get((host, code)), now):
                return known
        return None

    def _note_departures(self, departed: Collection[Known[State]], now: float) -> None:
        """Remembers the failing IP addresses.

        If one was down from its first moment to its last, the host has failed, not its IP addresses. They are then
        forgotten, or each would take its line down again when it returns after the repair.
        """
        lines_down: dict[_Host, set[str]] = defaultdict(set)
        for known in departed:
            host = _host_of(known.task)
            trouble = self._trouble(known)
            if trouble != NO_TROUBLE:
                self._failed_ips.setdefault(host, {})[known.task.ip] = now, known
            if trouble.down_at and known.task in self._born_down:
                lines_down[host].update(known.lines)
            self._born_down.discard(known.task)
        for host, lines in lines_down.items():
            failed = self._failed_ips[host]
            self._failed_ips[host] = {ip: entry for ip, entry in failed.items() if lines.isdisjoint(entry[1].lines)}

    def _note_vacancies(
        self, best_by_line: _ByLine[State], present: Mapping[Task, Collection[str]], now: float
    ) -> None:
        """Remembers the lines that fail for themselves. One that fails like the wider line, whose IP addresses it gets
        now, also recovers with it."""
        occupied = {(_host_of(task), line) for task, lines in present.items() for line in lines}
        for key in occupied:
            self._vacant_lines.pop(key, None)
        continued = occupied & best_by_line.keys()
        for host, line in best_by_line.keys() - occupied:
            last = best_by_line[host, line]
            wider = next(
                (best_by_line[host, code] for code in chain(*lines_in(line)) if (host, code) in continued), None
            )
            if self._trouble(last) > (self._trouble(wider) if wider else NO_TROUBLE):
                self._vacant_lines[host, line] = now, last

    def _forget_old(self, now: float) -> None:
        if now < self._next_cleaning:
            return
        self._next_cleaning = now + MEMORY
        self._vacant_lines = {key: entry for key, entry in self._vacant_lines.items() if _if_recent(entry, now)}
        for host, failed in tuple(self._failed_ips.items()):
            self._failed_ips[host] = {ip: entry for ip, entry in failed.items() if _if_recent(entry, now)}
            if not self._failed_ips[host]:
                del self._failed_ips[host]


def _host_of(task: Task) -> _Host:
    return task._replace(ip=""), ":" in task.ip


def _if_recent[State](entry: tuple[float, Known[State]] | None, now: float) -> Known[State] | None:
    if entry is None:
        return None
    left_at, known = entry
    return known if now - left_at < MEMORY else None
