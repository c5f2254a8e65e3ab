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


class TickingLoop(VirtualLoop):
    """No two readings of the clock are equal, and it does not jump while a socket is ready."""

    def time(self) -> float:
        self.now += 1e-7
        return self.now

    def _run_once(self) -> None:
        if self._selector.select(0):  # type: ignore[attr-defined]
            self.call_soon(lambda: None)
        super()._run_once()


SIMULATED_CLOCK = ("asyncio", {"loop_factory": TickingLoop})
"""A value for the fixture `anyio_backend`."""


def loop_time() -> float:
    """Replaces `time.monotonic` in code that is to follow the simulated clock."""
    return asyncio.get_running_loop().time()
