"""Shares the limit of simultaneous checks, so that slow checks leave room for the others.

Checks that are likely to take equally long form a lane. The fewer slots are free, the fewer a lane may hold, so no lane
takes the last ones. Lanes that may be slow also have a common limit, however many monitors there are, and take turns
within it. Hanging servers then delay only each other.

Checks that confirm a slow failure have spare slots beyond the limit. When a data centre falls silent, each of its
servers needs several timeouts in a row, and these would wait for the first failed checks of the others.
"""

from collections import Counter, deque
from collections.abc import Iterator
from enum import StrEnum
from math import inf
from typing import NamedTuple

SLOTS_PER_FREE_SLOT = 15
"""A lane may hold this many slots for each slot that is free: 480 of 512 if it is alone."""

SLOW_SLOTS_PER_FREE_SLOT = 31
"""All checks whose pace is not USUAL may together hold this many slots for each free slot: 496 of 512."""

SLOTS_PER_FREE_SLOT_IF_DOWN = 3
"""All hanging servers that are down may together hold this many slots for each free slot: 384 of 512. No failover
waits for them."""

LANE_SLOTS_PER_FREE_SLOT_IF_DOWN = 2
"""One lane of them may hold this many: 342 of 512. Otherwise the repaired servers of other monitors would wait for its
timeouts, and their reports would expire."""

SPARE_SLOTS_PER_SLOT = 2
"""The spare slots, as a multiple of the limit: enough for the second and the third failed check of each server."""

DESCRIPTORS_PER_SLOT = 4
"""There are only as many spare slots as leave each slot this many file descriptors. A check may need two of them."""

BYTES_PER_SLOT = 128 << 10
"""The memory of a check that hangs in the TLS handshake."""


class Pace(StrEnum):
    """What the last check of a task suggests about the next one. Held checks resume in this order."""

    USUAL = "the check passed, or failed quickly"
    HANGING = "the check failed slowly, and the server still counts as up"
    UNKNOWN = "there was no check yet"
    HANGING_AND_DOWN = "the check failed slowly, and the server is down"


class Lane(NamedTuple):
    """The tasks of one monitor that have the same pace."""

    monitor: str
    pace: Pace


def affordable_slots(descriptors: int, memory: int) -> int:
    """The most slots that have all their spare slots, with so many file descriptors and bytes."""
    return min(descriptors // DESCRIPTORS_PER_SLOT, memory // BYTES_PER_SLOT) // (1 + SPARE_SLOTS_PER_SLOT)


def spare_slots(count: int, descriptors: int) -> int:
    """The number of spare slots beside `count` slots, in a process that may have so many file descriptors."""
    affordable = descriptors // DESCRIPTORS_PER_SLOT - count
    return max(0, min(SPARE_SLOTS_PER_SLOT * count, affordable))


class CheckSlots[T]:
    """Counts the running checks, and holds those that are due while their lane is full.

    Checks with the pace HANGING use the `spare` slots first.
    """

    def __init__(self, count: int, spare: int = 0) -> None:
        self.count = count
        self.free = count
        self._spare = spare
        self._running: Counter[Lane] = Counter()
        self._running_by_pace: Counter[Pace] = Counter()
        self._held: dict[Pace, dict[Lane, deque[tuple[float, T]]]] = {pace: {} for pace in Pace}

    def grow(self, count: int, descriptors: int) -> None:
        """Raises the number of slots to `count`, with the spare slots that belong to it."""
        self.count = count
        self._spare = spare_slots(count, descriptors)
        in_spare = min(self._spare, self._running_by_pace[Pace.HANGING])
        self.free = count - self._running.total() + in_spare

    def has_room(self, lane: Lane) -> bool:
        """Whether another check of the lane may begin."""
        if self._gets_spare(lane.pace):
            return True
        per_free_slot = LANE_SLOTS_PER_FREE_SLOT_IF_DOWN if lane.pace is Pace.HANGING_AND_DOWN else SLOTS_PER_FREE_SLOT
        return self._pace_has_room(lane.pace) and self._running[lane] < per_free_slot * self.free

    def _gets_spare(self, pace: Pace) -> bool:
        return pace is Pace.HANGING and self._running_by_pace[pace] < self._spare

    def _pace_has_room(self, pace: Pace) -> bool:
        running = self._running_by_pace
        if self._gets_spare(pace):
            return True
        if pace is Pace.USUAL:
            return self.free > 0
        if pace is Pace.HANGING_AND_DOWN and running[pace] >= SLOTS_PER_FREE_SLOT_IF_DOWN * self.free:
            return False
        return self.count - self.free - running[Pace.USUAL] < SLOW_SLOTS_PER_FREE_SLOT * self.free

    def occupy(self, lane: Lane) -> None:
        """Notes that a check begins."""
        if not self._gets_spare(lane.pace):
            self.free -= 1
        self._running[lane] += 1
        self._running_by_pace[lane.pace] += 1

    def release(self, lane: Lane) -> None:
        """Notes that a check has ended."""
        self._running[lane] -= 1
        self._running_by_pace[lane.pace] -= 1
        if not self._gets_spare(lane.pace):
            self.free += 1
        if not self._running[lane]:
            del self._running[lane]

    def hold(self, check: T, lane: Lane, now: float) -> None:
        """Keeps a check until its lane has room."""
        self._held[lane.pace].setdefault(lane, deque()).append((now, check))

    def _resumable_lanes(self) -> Iterator[Lane]:
        for pace, lanes in self._held.items():
            if lanes and self._pace_has_room(pace):
                yield from filter(self.has_room, lanes)

    @property
    def can_resume(self) -> bool:
        """Whether a held check may begin."""
        return any(self._held.values()) and any(self._resumable_lanes())

    def resume(self) -> T | None:
        """Removes and returns a held check that may begin; None if there is none."""
        lane = next(self._resumable_lanes(), None)
        if lane is None:
            return None
        lanes = self._held[lane.pace]
        checks = lanes.pop(lane)
        _, check = checks.popleft()
        if checks:
            lanes[lane] = checks  # behind the other lanes
        return check

    @property
    def held_since(self) -> float:
        """Since when the oldest held check waits that a failover may need; infinity if there is none."""
        if not any(self._held.values()):
            return inf
        urgent = (lanes for pace, lanes in self._held.items() if pace is not Pace.HANGING_AND_DOWN)
        oldest_of_lanes = (checks[0] for lanes in urgent for checks in lanes.values())
        return min((since for since, _ in oldest_of_lanes), default=inf)
