"""The results of the last checks of each task, in memory: for display, and for the policy `fastest`."""

from array import array
from collections.abc import Iterable, Iterator
from math import inf, isnan, nan
from operator import add
from statistics import median
from typing import NamedTuple

from trunkline.documents.config import Config
from trunkline.health.observation import Report, Task
from trunkline.results.checks import Check, TaskState

MAX_RECENT_CHECKS = 120
"""Number of checks that are kept per task and location. Ten thousand tasks take about 30 MB per location."""

SAME_CHECK_TOLERANCE = 0.05
"""Seconds. Two reports on one task whose times differ by no more than this are about the same check, sent twice."""

CHECKS_IN_MEDIAN = 9
"""The response time of a task is the median over this many recent checks."""

MAX_SECONDS_PER_CHECK = 300
"""For the uptime, the first check after a longer pause stands only for this much of it."""

_STATES = tuple(TaskState)


class CheckCounts(NamedTuple):
    """Sums over all checks of an address since this process started."""

    checked: int = 0
    """The milliseconds that the checks stand for: each for those since the one before, as some follow more quickly."""
    up: int = 0
    """The milliseconds of the checks after which the task was not down."""
    answered: int = 0
    """Checks with a response."""
    latency: float = 0.0
    """The latencies of all responses, in seconds."""

    def plus(self, other: tuple[int, int, int, float]) -> CheckCounts:
        """The sum of these counts and `other`, field by field."""
        return CheckCounts(*map(add, self, other, strict=False))


def is_taken_out(name: str, config: Config) -> bool:
    """Whether an address is drained or disabled. It is still checked, but may be stopped on purpose."""
    address = config.addresses.get(name)
    override = config.overrides.get(name)
    return bool((address and not address.enabled) or (override and override.state == "drain"))


class Recent:
    """The last checks of each task at each location."""

    def __init__(self) -> None:
        self._checks: dict[Task, dict[str, _Checks]] = {}
        self.config = Config()
        """The time in which it has an address drained or disabled does not count towards the uptime."""

    def note(self, report: Report) -> None:
        """Adds the check of a report, unless that check is already known or the report has no check."""
        checks = self._checks.get(report.task, {}).get(report.place)
        checked_at = report.checked
        if not checked_at:
            return
        is_known = checks and abs(checked_at - checks.at[-1]) <= SAME_CHECK_TOLERANCE
        if is_known:
            return
        if checks is None:
            checks = _Checks()
            self._checks.setdefault(report.task, {})[report.place] = checks
        is_out = is_taken_out(report.task.address, self.config)
        checks.add(checked_at, report.latency, report.state, failed=report.steadiness.last_failed, is_out=is_out)

    def forget(self, tasks: Iterable[Task]) -> None:
        """Removes the checks of deleted tasks."""
        for task in tasks:
            self._checks.pop(task, None)

    def has(self, task: Task, location: str) -> bool:
        """Whether a check of the task at that location is known. May be called in any thread."""
        return location in self._checks.get(task, {})

    def of(self, task: Task, last: int) -> dict[str, tuple[Check, ...]]:
        """The last checks of a task at each location, oldest first; at most `last` checks per location."""
        return {location: tuple(checks)[-last:] for location, checks in sorted(self._checks.get(task, {}).items())}

    def time(self, task: Task, location: str) -> float:
        """The median response time of the last checks, in seconds; infinite if none of them got a response. May be
        called in any thread."""
        checks = self._checks.get(task, {}).get(location)
        last_latencies = checks.latencies[-CHECKS_IN_MEDIAN:] if checks else ()
        measured = [latency for latency in last_latencies if not isnan(latency)]
        return median(measured) if measured else inf

    def counts(self) -> dict[str, CheckCounts]:
        """The sums over all checks of each address. May be called in any thread."""
        sums: dict[str, CheckCounts] = {}
        for task, by_location in tuple(self._checks.items()):
            for checks in tuple(by_location.values()):
                sums[task.address] = sums.get(task.address, CheckCounts()).plus(checks.counts)
        return sums


class _Checks:
    """The last checks of one task at one location, oldest first. Arrays save memory with ten thousand tasks."""

    __slots__ = ("at", "counts", "latencies", "states")

    def __init__(self) -> None:
        self.at = array("d")
        self.latencies = array("f")
        self.states = array("b")
        """Twice the position in _STATES, plus 1 if the check failed."""
        self.counts = 0, 0, 0, 0.0
        """The fields of CheckCounts. A plain tuple is quicker to make."""

    def add(self, at: float, latency: float | None, state: TaskState, *, failed: bool, is_out: bool) -> None:
        seconds = min(abs(at - self.at[-1]), MAX_SECONDS_PER_CHECK) if self.at else 1
        milliseconds = 0 if is_out else round(1000 * seconds)
        checked, up, answered, latencies = self.counts
        if state is not TaskState.ALERT:
            up += milliseconds
        if latency is not None:
            answered += 1
            latencies += latency
        self.counts = checked + milliseconds, up, answered, latencies
        if len(self.at) == MAX_RECENT_CHECKS:
            del self.at[0], self.latencies[0], self.states[0]
        self.at.append(at)
        self.latencies.append(nan if latency is None else latency)
        self.states.append(2 * _STATES.index(state) + failed)

    def __iter__(self) -> Iterator[Check]:
        for at, latency, state in zip(self.at, self.latencies, self.states, strict=True):
            yield Check(at, None if isnan(latency) else latency, _STATES[state // 2], failed=bool(state % 2))
