"""Watches whether all locations check as promptly as the printed failover time assumes.

Unlike other watches, it does not wait for a failover or for spare CPU time: it is needed when the node has none.
So its steps must stay cheap.
"""

from collections.abc import Callable
from dataclasses import dataclass
from math import inf

from trunkline.checks.scheduler import TOLERATED_WAIT
from trunkline.health.health_state import HealthState
from trunkline.node.loops.check_problems import CLEAR_DELAY
from trunkline.node.loops.loop import Loop, Now, Outcome
from trunkline.node.problems import Finding
from trunkline.reasons.reason import Reason
from trunkline.results.problem_types import CHECKS_LATE

LATE_DELAY = 5.0
"""A location must be late for so many seconds more than it is on time. A start or a pause makes it briefly late."""

MAX_STEP = 2.0
"""The most seconds that one observation stands for, so that a single long pause is no problem."""


@dataclass(slots=True)
class _Pace:
    seen_at: float
    late_for: float = 0.0
    reported_at: float = -inf

    def note(self, is_late: bool, now: float) -> None:
        seconds = min(now - self.seen_at, MAX_STEP)
        self.seen_at = now
        self.late_for = min(self.late_for + seconds, LATE_DELAY) if is_late else max(self.late_for - seconds, 0.0)
        if self.late_for == LATE_DELAY:
            self.reported_at = now


class PaceWatch(Loop):
    """`location` is the name of this node, and `own_lateness` returns by how many seconds its checks are late."""

    name = "pace"
    interval = 1.0

    def __init__(self, health: HealthState, location: str, own_lateness: Callable[[], float]) -> None:
        super().__init__()
        self._health = health
        self._location = location
        self._own_lateness = own_lateness
        self._paces: dict[str, _Pace] = {}

    async def step(self, now: Now) -> Outcome:
        """Reports each location whose checks keep beginning late, and for CLEAR_DELAY afterwards."""
        lateness = {**self._health.take_lateness(), self._location: self._own_lateness()}
        for location, seconds in lateness.items():
            pace = self._paces.setdefault(location, _Pace(now.monotonic))
            pace.note(seconds > TOLERATED_WAIT, now.monotonic)
        late = sorted(name for name, pace in self._paces.items() if now.monotonic - pace.reported_at < CLEAR_DELAY)
        if not late:
            return Outcome()
        return Outcome(findings=[Finding(CHECKS_LATE, Reason("locations_late", places=tuple(late)), late)])
