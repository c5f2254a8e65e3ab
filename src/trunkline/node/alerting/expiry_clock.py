"""The time by which logs and history expire. It follows no step of the clock, so a wrong clock deletes nothing."""

from trunkline.reasons.durations import DAY

TRUSTED_AFTER = 7 * DAY
"""Seconds for which a process must run without a large step of the clock until the time of day is believed again."""

LARGE_STEP = 60.0


class ExpiryClock:
    """Counts the time in which the node has run. A long stop looks just like a clock that is ahead at the start."""

    def __init__(self, started: float) -> None:
        self._started = started
        self._steady_since = started
        self._lead = 0.0
        """The seconds by which the time of day is ahead of this clock."""

    def resume(self, stopped_at: float) -> None:
        """Takes what this clock showed when the previous process stopped."""
        self._lead += self._started - stopped_at

    def note_step(self, step: float, now: float) -> None:
        """Notes that the time of day has jumped by `step` seconds, to `now`."""
        self._lead = self._lead_at(now - step) + step
        self._steady_since = now if abs(step) >= LARGE_STEP else self._steady_since + step

    def read(self, now: float) -> float:
        """What this clock shows at a time of day."""
        return now - self._lead_at(now)

    def _lead_at(self, now: float) -> float:
        return 0.0 if now - self._steady_since >= TRUSTED_AFTER else self._lead
