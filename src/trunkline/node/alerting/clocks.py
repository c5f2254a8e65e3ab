"""Notices that the clock was set or the process was paused, so that the times of incidents stay true."""

import asyncio
import time
from collections.abc import Callable

from trunkline.node.alerting.incidents import MIN_GAP, ClockStep, IncidentRecord
from trunkline.node.alerting.log import EventLog
from trunkline.runtime.clock_steps import ClockSteps
from trunkline.runtime.logs import log
from trunkline.runtime.observers import Observers

WATCH_INTERVAL = 1.0
"""Seconds between two looks at the clocks."""

WAKING_TIME = 1.0
"""Seconds after a pause in which the process reads what has arrived during it."""


class ClockWatch:
    """Calls `on_step` with each step of the clock, and the time after it."""

    def __init__(
        self,
        incidents: IncidentRecord,
        event_log: EventLog,
        on_step: Callable[[ClockStep, float], None],
        observers: Observers,
    ) -> None:
        self._incidents = incidents
        self._observers = observers
        self._log = event_log
        self._on_step = on_step
        self._clock_steps = ClockSteps()
        self._last_awake: float | None = None
        """When the clocks were last looked at, on the monotonic one. None unless `run` runs."""
        self._waking_until = 0.0

    def expiry_time(self, now: float) -> float | None:
        """See IncidentRecord.expiry_time. The clock may have been set since the last look at it. Called hourly."""
        self.look()
        self._log.add_incidents(self._incidents.note_running(time.time()))
        return self._incidents.expiry_time(now)

    async def run(self) -> None:
        """Notices when the clock is set, or the process was paused. Runs until cancelled."""
        self._last_awake = time.monotonic()
        try:
            while True:
                await asyncio.sleep(WATCH_INTERVAL)
                self.look()
        finally:
            self._last_awake = None

    def is_waking(self) -> bool:
        """Whether a pause of this process has only just ended."""
        self.look()
        return time.monotonic() < self._waking_until

    def look(self) -> bool:
        """Returns whether the clock has been set."""
        with self._observers.guard("clocks"):
            return self._look()
        return False

    def _look(self) -> bool:
        now = time.time()
        if seconds := self._clock_steps.take():
            step, entries = self._incidents.note_clock_step(seconds, now)
            self._log.add_incidents(entries)
            self._on_step(step, now)
        if self._last_awake is not None:
            pause = time.monotonic() - self._last_awake
            self._last_awake += pause
            if pause >= MIN_GAP:
                self._waking_until = self._last_awake + WAKING_TIME
                log.warning(f"this process was paused for {pause:.0f} s, so failures in that time are unknown")
                self._log.add_incidents(self._incidents.note_pause(now - pause, now))
        return bool(seconds)
