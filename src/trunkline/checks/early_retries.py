"""Begins the retries of a check while that check still waits for its response.

A silent server is then found down after one timeout and the pauses, instead of one timeout for each failure. Results
still count in the order in which their checks began. So a late success counts as one, and its retries are ignored.

These checks begin so close together that one short burst of lost packets can fail them all. So a last check begins just
before the verdict, and counts instead of the deciding one if it has passed by then.
"""

import asyncio
from collections import deque
from collections.abc import Awaitable, Callable
from math import inf
from typing import NamedTuple

from trunkline.documents.monitors.database import DatabaseMonitor
from trunkline.documents.monitors.monitor import Monitor

UNUSUAL_FACTOR = 3
"""A check gets a retry only after so many times the duration of the last pass. Otherwise a slow server that works would
get several requests in each interval."""

MIN_LAST_CHECK_TIME = 0.15
"""Seconds that the last check has at least, before the deciding one times out."""


class Attempt[Result](NamedTuple):
    """A check, and the monotonic time at which it began."""

    began: float
    result: Awaitable[Result]
    is_early: bool = False


class EarlyRetries[Result]:
    """The retries of one task that have begun, and have not been counted yet."""

    __slots__ = ("_begun", "_timer", "_usual_seconds")

    def __init__(self) -> None:
        self._begun: deque[tuple[float, asyncio.Task[Result]]] | None = None
        self._timer: asyncio.TimerHandle | None = None
        self._usual_seconds = inf

    def take(self) -> Attempt[Result] | None:
        """Removes and returns the oldest."""
        return Attempt(*self._begun.popleft(), is_early=True) if self._begun else None

    def plan(
        self, monitor: Monitor, began: float, wanted: int, begin: Callable[[], asyncio.Task[Result] | None]
    ) -> None:
        """Begins up to `wanted` retries beside the check that began at that time, until `stop`. `begin` returns None if
        this process has no room for one. A database gets none, because it counts logins."""
        if not monitor.retry_pause or isinstance(monitor, DatabaseMonitor):
            return
        loop = asyncio.get_running_loop()
        begun = self._begun or ()
        pause = max(monitor.retry_pause, UNUSUAL_FACTOR * self._usual_seconds)
        if pause >= monitor.timeout or len(begun) >= wanted:
            return

        def retry() -> None:
            if any(task.done() for _, task in begun) or (task := begin()) is None:
                return
            self._begun = deque([*begun, (loop.time(), task)])
            self.plan(monitor, began, wanted, begin)

        last_began = begun[-1][0] if begun else began
        self._timer = loop.call_at(last_began + pause, retry)

    def plan_last(self, monitor: Monitor, began: float, begin: Callable[[], asyncio.Task[Result] | None]) -> None:
        """Begins one more check, shortly before the deciding retry, which began at that time, times out."""
        loop = asyncio.get_running_loop()
        needed_seconds = max(MIN_LAST_CHECK_TIME, UNUSUAL_FACTOR * self._usual_seconds)

        def begin_last() -> None:
            if task := begin():
                self._begun = deque([(loop.time(), task)])

        self._timer = loop.call_at(began + monitor.timeout - needed_seconds, begin_last)

    def results(self) -> list[Result]:
        """The results of those that have ended."""
        return [task.result() for _, task in self._begun or () if task.done() and not task.cancelled()]

    def stop(self) -> None:
        """Begins no more, because the check has ended."""
        if self._timer:
            self._timer.cancel()
        self._timer = None

    def note_pass(self, seconds: float) -> None:
        """Notes how long a check has taken that passed."""
        self._usual_seconds = seconds

    def forget(self) -> None:
        """Ignores those that have begun. They end by themselves: a server may log a broken connection as an error."""
        self._begun = None
