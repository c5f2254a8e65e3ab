"""Notices when the time of day is set, so that the times of earlier checks can follow it."""

import time

MIN_CLOCK_STEP = 0.5
"""A jump of the clock counts only if it is larger than this many seconds."""


class ClockSteps:
    """Compares the time of day with the monotonic clock."""

    def __init__(self) -> None:
        self._offset = time.time() - time.monotonic()

    def take(self) -> float:
        """The seconds by which the clock has jumped since the last call; 0 if it has not."""
        step = time.time() - time.monotonic() - self._offset
        if abs(step) <= MIN_CLOCK_STEP:
            return 0.0
        self._offset += step
        return step
