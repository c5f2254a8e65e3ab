"""A clock that stands still while anything works, and jumps to the next timer when everything waits.

So a node keeps its real intervals and timeouts, nobody waits for them, and a busy machine makes no check late.
"""

import asyncio
import selectors
import sys
import threading
import time
from itertools import count

from tests.support.waiting import TIMEOUT

TICK = 1e-6
"""Seconds that each reading adds, so that no two events have the same time."""

MIN_JUMP = 0.02
"""Timers that are closer together than so many seconds fire together."""

STALL_SECONDS = 5.0
"""No packet takes this long on loopback. A connection that is still quiet then needs a timer to end."""

POLL_INTERVAL = 0.002
HOUR = 3600


class Clock:
    def __init__(self) -> None:
        self._epoch = time.time() // HOUR * HOUR
        self._skipped = 0.0
        self._readings = count()

    def install(self) -> None:
        """Replaces the clocks of this process for good."""
        time.monotonic = self.now
        time.time = lambda: self._epoch + self.now()

    def now(self) -> float:
        return self._skipped + next(self._readings) * TICK

    def skip(self, seconds: float) -> None:
        self._skipped += seconds

    def skip_to_full_hour(self) -> None:
        self.skip(HOUR - self.now() % HOUR)


CLOCK = Clock()


class SkippingLoop(asyncio.SelectorEventLoop):
    """Moves the clock only if no thread works, and all open sockets are known to wait."""

    def __init__(self) -> None:
        self.waiting_sockets = 1
        """The loop's own socket, those that listen, and both ends of each connection that a server keeps waiting."""
        self._stalled_sockets = 0
        self._jobs: set[asyncio.Future] = set()
        self._sockets = selectors.DefaultSelector()
        self._select = self._sockets.select
        self._sockets.select = self._select_or_skip
        super().__init__(self._sockets)

    def run_in_executor(self, *arguments) -> asyncio.Future:
        job = super().run_in_executor(*arguments)
        self._jobs.add(job)
        job.add_done_callback(self._jobs.discard)
        return job

    def _select_or_skip(self, timeout: float | None) -> list:
        if not timeout:
            return self._select(timeout)
        deadline = time.perf_counter() + TIMEOUT
        while self._has_working_thread():
            if events := self._select(POLL_INTERVAL):
                return events
            assert time.perf_counter() < deadline, f"a thread never ends: {threading.enumerate()}"
        active_sockets = len(self._sockets.get_map()) - self.waiting_sockets
        if active_sockets not in (0, self._stalled_sockets):
            if events := self._select(STALL_SECONDS):
                return events
            sockets = [key.data for key in self._sockets.get_map().values() if "accept" not in str(key.data)]
            print(f"note: a connection has stalled, and the clock moves on: {sockets}", file=sys.stderr)
        self._stalled_sockets = active_sockets
        events = self._select(0)
        if not events:
            CLOCK.skip(max(timeout, MIN_JUMP))
        return events

    def _has_working_thread(self) -> bool:
        if self._jobs:
            return True
        return any(
            thread.name.startswith(("daemon ", "Thread-")) and not isinstance(thread, threading.Timer)
            for thread in threading.enumerate()
        )
