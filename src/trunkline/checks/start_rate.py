"""How many checks begin in one iteration of the event loop.

Checks should wait in the queue, where the confirmation of a failure goes first and lateness is measured. Once they have
begun, they wait for each other in no order, and their servers seem to be slow.
"""

from __future__ import annotations

SECONDS_PER_EXTRA_START = 0.0005
"""Each iteration of the event loop starts one check, plus one more for each period of this length that the iteration
took. This keeps checks on time while other threads compute, which makes an iteration take milliseconds."""

MAX_STARTED = 64
"""The maximum number of checks that are started in one iteration of the event loop, here or in each worker."""

MAX_CPU_BALANCE = 0.25
"""The seconds of CPU time, used or missed, that are remembered. Linux renews a quota every 0.1 s by default."""


class StartRate:
    """Catches up after a long iteration, unless the process has lately got less than half of a core while checks were
    due: more checks would then only make the next iteration longer."""

    def __init__(self) -> None:
        self._cpu_balance = MAX_CPU_BALANCE

    def after_iteration(self, seconds: float, cpu_seconds: float, *, workers: int, has_backlog: bool) -> int:
        """How many checks may begin, after the first has been due for these `seconds`.

        `has_backlog` says whether checks that have left the queue are still waiting.
        """
        used = min(seconds, cpu_seconds)
        missed = seconds - used
        balance = self._cpu_balance + used - missed
        self._cpu_balance = max(-MAX_CPU_BALANCE, min(balance, MAX_CPU_BALANCE))
        if balance < 0:
            return 0 if has_backlog else 1
        extra_starts = int(seconds / SECONDS_PER_EXTRA_START)
        return min(1 + extra_starts, MAX_STARTED * max(1, workers))
