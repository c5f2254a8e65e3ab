"""When the checks of a task begin, and which one begins first if several are due."""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import dataclass
from enum import Enum
from heapq import heappop, heappush
from itertools import count
from math import ceil, inf
from typing import Generic, TypeVar
from zlib import crc32

from trunkline.documents.failover_time import JITTER
from trunkline.health.observation import Task

TICKS = 50
"""Checks begin only at this many times per second, so that several can start each time the process wakes up."""


@dataclass(frozen=True, slots=True)
class Tick:
    """When a check is due according to its interval, and when it begins (monotonic clock)."""

    due: float
    begins: float

    def next(self, gap: float, interval: float, now: float, chance: float) -> Tick:
        """The next check, `gap` seconds later. `chance` is a random number from 0 to 1 for the delay.

        The time that a check takes does not delay the next one. After a pause of a whole interval, missed checks are
        skipped.
        """
        due = self.due + gap
        if now >= due + interval:
            due = now
        return Tick(due, ceil((due + gap * JITTER * chance) * TICKS) / TICKS)


def phase(task: Task, place: str) -> float:
    """The time between the first and the second check of a task, as a part of the interval: above 0, at most 1.

    It spreads tasks that are assigned together over the interval, and is always the same for a task and location.
    """
    return (crc32(f"{place} {task}".encode()) + 1) / 2**32


T = TypeVar("T")

NEW_SHARE, NEW_SHARE_IF_LATE = 4, 20
"""While checks of both kinds are due, one in so many is of a new task. The second number applies while the repeated
ones begin late: a failure is noticed later then, and a new server counts as up anyway."""

LATE = 0.02
"""Seconds."""


class Turn(Enum):
    """The place of a check among those that are due."""

    CONFIRMS = "confirms a failure: before all others"
    REPEATS = "repeats a check"
    NEW = "first check of a task that was added to others"


class CheckQueue(Generic[T]):
    """Checks that are not due yet or wait for their turn. All times are from one monotonic clock.

    Without turns, an overloaded process would check all other servers before it confirms a failure. And thousands of
    new servers, all due at once, would delay the checks of those that are in use.
    """

    def __init__(self) -> None:
        self._waiting: dict[Turn, list[tuple[float, int, T]]] = {turn: [] for turn in Turn}
        self._numbers = count()
        self._repeated = 0  # checks that repeat, since the last one of a new task
        self.holds_new = False
        """Whether new tasks have to wait."""

    def put(self, check: T, due: float, turn: Turn) -> None:
        """Adds a check. Among those with the same turn the order is that of `due`."""
        heappush(self._waiting[turn], (due, next(self._numbers), check))

    def take(self, now: float) -> T | None:
        """Removes and returns the next check that is due; None if there is none."""
        due = [turn for turn, queue in self._queues() if queue[0][0] <= now]
        if not due:
            return None
        turn = due[0]
        if due == [Turn.REPEATS, Turn.NEW]:
            self._repeated += 1
            is_late = now - self._waiting[Turn.REPEATS][0][0] > LATE
            if self._repeated >= (NEW_SHARE_IF_LATE if is_late else NEW_SHARE):
                turn = Turn.NEW
                self._repeated = 0
        return heappop(self._waiting[turn])[2]

    @property
    def next_due(self) -> float:
        """When the next check is due; infinity if none waits."""
        return min((queue[0][0] for _, queue in self._queues()), default=inf)

    def _queues(self) -> Iterator[tuple[Turn, list[tuple[float, int, T]]]]:
        for turn, queue in self._waiting.items():
            if queue and not (turn is Turn.NEW and self.holds_new):
                yield turn, queue
