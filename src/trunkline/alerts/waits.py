"""The times for which the gate holds changes back, in seconds since the epoch."""

import math
from dataclasses import dataclass
from typing import NamedTuple

from trunkline.health.events import (
    StatusChange,
)

MAX_SERVER_WAIT = 30.0
"""If a round of checks takes at most this many seconds, the first failure also waits for the rest of its server."""


@dataclass(slots=True, eq=False)
class Wait:
    """A time for which changes are held back. The failures of one incident share one."""

    since: float
    due: float
    is_first: bool = True
    """False if the beginning of the incident has been reported."""
    round_ends: float = -math.inf
    """When every location has checked the incident's servers once since its first failure."""
    has_outage: bool = False
    """Whether the incident has left a name without a working server."""
    latest: float = math.inf
    """Further failures do not prolong the wait beyond this time."""

    def may_be_prolonged(self, now: float) -> bool:
        """Whether this first wait has ended before a short round of checks."""
        is_round_short = self.round_ends <= self.since + MAX_SERVER_WAIT
        return self.is_first and is_round_short and self.due <= now < min(self.round_ends, self.latest)

    def is_over(self, now: float) -> bool:
        """A clock that is set back must not prolong the wait."""
        return not self.since - 1 <= now < self.due


class Delayed(NamedTuple):
    """The last change of a subject. It becomes an alert after the wait, unless another change comes first."""

    wait: Wait
    change: StatusChange
