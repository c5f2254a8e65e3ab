"""How often a flapping server has changed its status. `alerts.gate` decides which servers are flapping."""

import math
from typing import NamedTuple

from trunkline.reasons.reason import Reason


class Flaps(NamedTuple):
    """A series of changes, with the times of the first and the last in seconds since the epoch."""

    changes: int
    first: float
    last: float

    def and_another(self, at: float) -> Flaps:
        """The series with one more change."""
        return Flaps(self.changes + 1, self.first, at)

    @property
    def reason(self) -> Reason:
        """The series in words, such as "12 changes in 5 min"."""
        minutes = max(1, math.ceil((self.last - self.first) / 60))
        return Reason("flaps", count=self.changes, minutes=minutes)
