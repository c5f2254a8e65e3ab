"""The rate of queries to another server."""

import threading
import time
from concurrent.futures import CancelledError

MIN_RATE = 10
"""Trouble does not lower the rate below this many queries a second."""

AFTER_TROUBLE = 0.9
AFTER_ANSWER = 1.02
"""The factors by which the rate changes. If a server has a rate limit, it ends up answering five of six queries."""


class Pace:
    """Lets threads send at most `max_rate` queries a second, and fewer while the server has trouble."""

    def __init__(self, max_rate: int) -> None:
        self.rate = float(max_rate)
        self._max_rate = max_rate
        self._next_turn = 0.0
        self._lock = threading.Lock()
        self._cancelled = threading.Event()

    def wait_for_turn(self) -> None:
        """Waits until the next query may be sent."""
        with self._lock:
            now = time.monotonic()
            self._next_turn = max(now, self._next_turn + 1 / self.rate)
            delay = self._next_turn - now
        self.pause(delay)

    def pause(self, seconds: float) -> None:
        """Waits for this time. Raises CancelledError as soon as `cancel` has been called."""
        if self._cancelled.wait(seconds):
            raise CancelledError

    def cancel(self) -> None:
        """Ends all present and future waiting."""
        self._cancelled.set()

    def slow_down(self) -> None:
        """Lowers the rate after a query without a usable response."""
        self.rate = max(self.rate * AFTER_TROUBLE, min(MIN_RATE, self._max_rate))

    def speed_up(self) -> None:
        """Raises the rate after an answer."""
        self.rate = min(self.rate * AFTER_ANSWER, self._max_rate)
