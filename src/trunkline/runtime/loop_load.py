"""Measures how busy the event loop is while nothing special happens. Checks, reports and failovers share that loop."""

import time
from collections import deque
from itertools import pairwise
from pathlib import Path
from typing import NamedTuple

KEPT_PERIODS = 15

MAX_WAIT_PER_WORK = 1.0
"""The most waiting that counts for each second of work. A light load thus stays light on a crowded machine."""


class ThreadTimes(NamedTuple):
    """The seconds for which a thread has worked, and has waited for a free core, until the monotonic time `at`."""

    at: float
    worked: float
    waited: float


def thread_times() -> ThreadTimes:
    """The times of the calling thread."""
    try:
        _, nanoseconds, *_ = Path("/proc/thread-self/schedstat").read_text().split()
        waited = int(nanoseconds) / 1e9
    except OSError, ValueError:  # not every kernel counts it
        waited = 0.0
    return ThreadTimes(time.monotonic(), time.thread_time(), waited)


class LoopLoad:
    """The load in the periods between the last calls of `note`."""

    def __init__(self) -> None:
        self._times: deque[ThreadTimes] = deque(maxlen=KEPT_PERIODS + 1)

    def note(self, times: ThreadTimes) -> None:
        self._times.append(times)

    @property
    def usual(self) -> float:
        """The busy share of the time that three of four periods reach, so that a start or a large write does not count.
        It is 0 until there are enough periods."""
        if len(self._times) <= KEPT_PERIODS:
            return 0.0
        shares = sorted(busy_share(before, after) for before, after in pairwise(self._times))
        return round(shares[len(shares) // 4], 2)


def busy_share(before: ThreadTimes, after: ThreadTimes) -> float:
    worked = after.worked - before.worked
    waited = min(after.waited - before.waited, MAX_WAIT_PER_WORK * worked)
    return (worked + waited) / (after.at - before.at)
