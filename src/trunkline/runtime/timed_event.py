"""An event that can be set after a delay."""

import asyncio
from math import inf


class TimedEvent(asyncio.Event):
    """Of several delays, the one that ends first counts. `clear` cancels them all."""

    def __init__(self) -> None:
        super().__init__()
        self._timer: asyncio.TimerHandle | None = None
        self._set_at = inf

    def set_within(self, seconds: float) -> None:
        """Sets the event after these seconds, unless something sets it sooner."""
        if seconds <= 0:
            self.set()
            return
        loop = asyncio.get_running_loop()
        at = loop.time() + seconds
        if at < self._set_at:
            self._cancel_timer()
            self._timer = loop.call_at(at, self.set)
            self._set_at = at

    def clear(self) -> None:
        self._cancel_timer()
        super().clear()

    def _cancel_timer(self) -> None:
        if self._timer:
            self._timer.cancel()
        self._timer = None
        self._set_at = inf
