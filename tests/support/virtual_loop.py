"""An event loop on a simulated clock."""

import asyncio


class VirtualLoop(asyncio.SelectorEventLoop):
    """Time advances from timer to timer, and jumps where a test pauses the process."""

    now = 0.0

    def time(self) -> float:
        return self.now

    def _run_once(self) -> None:
        timers = [timer.when() for timer in self._scheduled if not timer.cancelled()]  # type: ignore[attr-defined]
        if timers and not self._ready:  # type: ignore[attr-defined]
            self.now = max(self.now, min(timers))
        super()._run_once()  # type: ignore[misc]

    def pause(self, seconds: float) -> None:
        self.now += seconds
