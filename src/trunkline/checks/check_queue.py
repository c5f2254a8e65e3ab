"""When the checks of a task begin, and which one begins first if several are due."""

from collections.abc import Iterator
from dataclasses import dataclass
from enum import StrEnum
from heapq import heappop, heappush
from itertools import count
from math import ceil, inf
from zlib import crc32

from trunkline.documents.failover_time import JITTER
from trunkline.health.observation import Task

TICKS_PER_SECOND = 50
"""Checks start only at this many instants per second, so that several can start each time the process wakes up."""


@dataclass(frozen=True, slots=True)
class Tick:
    """When a check is due according to its interval, and when it begins (monotonic clock)."""

    due: float
    begins: float

    def next(self, gap: float, interval: float, now: float, chance: float) -> Tick:
        """The tick of the next check, which is due `gap` seconds after this check.

        `chance` is a random number from 0 to 1 that determines the jitter.

        The time that a check takes does not delay the next check. If the next check is overdue by a whole `interval`,
        the missed checks are skipped.
        """
        due = self.due + gap
        if now >= due + interval:
            due = now
        max_jitter = max(0.0, gap * JITTER - 1 / TICKS_PER_SECOND)  # leaves room for rounding up
        jitter = max_jitter * chance
        begins = ceil((due + jitter) * TICKS_PER_SECOND) / TICKS_PER_SECOND
        return Tick(due, begins)

    def no_later_than(self, latest: float) -> Tick:
        """This tick, or a tick at `latest` if that is earlier. The following checks then count from `latest`."""
        return self if self.begins <= latest else Tick(latest, latest)


def phase(task: Task, location: str) -> float:
    """The time between the first and the second check of a task, as a fraction of the interval: above 0, at most 1.

    It spreads tasks that are assigned together over the interval, and is always the same for a task and location.
    """
    checksum = crc32(f"{location} {task}".encode())
    return (checksum + 1) / 2**32  # a CRC-32 is less than 2**32


NEW_TASK_PERIOD = 4
"""While both repeated checks and first checks of new tasks are due, one start in this many goes to a first check."""

NEW_TASK_PERIOD_IF_LATE = 20
"""Replaces NEW_TASK_PERIOD while repeated checks begin late. A late repeated check delays the detection of a failure,
whereas a new server counts as up even before its first check."""

LATE_SECONDS = 0.02
"""A check that has been due for longer than this is late."""


class Turn(StrEnum):
    """The priority of a check among those that are due."""

    CONFIRMS = "confirms a failure: before all others"
    REPEATS = "repeats a check"
    NEW = "first check of a task that was added to others"


class CheckQueue[T]:
    """Checks that are not due yet or wait for their turn. All times are from one monotonic clock.

    A turn is a priority; see `Turn`. Without priorities, an overloaded process would check all other servers before it
    confirms a failure. And thousands of new servers, all due at once, would delay the checks of the servers in use.
    """

    def __init__(self) -> None:
        self._waiting: dict[Turn, list[tuple[float, int, T]]] = {turn: [] for turn in Turn}
        self._numbers = count()
        self._repeated = 0  # repeated checks since the last first check of a new task
        self.holds_new = False
        """While this is True, checks with the turn NEW are not started."""

    def put(self, check: T, due: float, turn: Turn) -> None:
        """Adds a check. Checks with the same turn are taken in the order of `due`."""
        heappush(self._waiting[turn], (due, next(self._numbers), check))

    def take(self, now: float) -> T | None:
        """Removes and returns the next check that is due; None if there is none."""
        due_turns = [turn for turn in self._ready_turns() if self._first_due(turn) <= now]
        if not due_turns:
            return None
        turn = due_turns[0]
        if due_turns == [Turn.REPEATS, Turn.NEW]:
            self._repeated += 1
            is_late = now - self._first_due(Turn.REPEATS) > LATE_SECONDS
            period = NEW_TASK_PERIOD_IF_LATE if is_late else NEW_TASK_PERIOD
            if self._repeated >= period:
                turn = Turn.NEW
                self._repeated = 0
        _, _, check = heappop(self._waiting[turn])
        return check

    @property
    def next_due(self) -> float:
        """When the next check is due; infinity if none waits."""
        return min(map(self._first_due, self._ready_turns()), default=inf)

    @property
    def next_repetition_due(self) -> float:
        """When the next check is due that is not the first of a new task; infinity if none waits."""
        return min(self._first_due(Turn.CONFIRMS), self._first_due(Turn.REPEATS))

    def _first_due(self, turn: Turn) -> float:
        if not self._waiting[turn]:
            return inf
        due, _, _ = self._waiting[turn][0]
        return due

    def _ready_turns(self) -> Iterator[Turn]:
        """The turns that have checks and are not held back, the most urgent first."""
        for turn, queue in self._waiting.items():
            is_held = self.holds_new and turn is Turn.NEW
            if queue and not is_held:
                yield turn
