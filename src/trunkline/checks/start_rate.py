"""How many checks begin in one iteration of the event loop.

Checks should wait in the queue, where the confirmation of a failure goes first and lateness is measured. Once they have
begun, they wait for each other in no order, and their servers seem to be slow.
"""

from collections.abc import Callable

SECONDS_PER_EXTRA_START = 0.0005
"""Each iteration of the event loop starts one check, plus one more for each period of this length that the iteration
took. This keeps checks on time while other threads compute, which makes an iteration take milliseconds."""

MAX_STARTED = 64
"""The maximum number of checks that are started in one iteration of the event loop, here or in each worker."""

STARTED_WITHOUT_CPU = 4
"""The same for a process that lacks CPU time. Checks cost less in a small group than one by one."""

SECONDS_PER_REVIEW = 0.5
"""The CPU time is read whenever checks have waited for so long in all. Linux renews a quota every 0.1 s by default."""


class StartRate:
    """Catches up after a long iteration, unless the process has lately got less than half of a core while checks were
    due: more checks would then only make the next iteration longer."""

    def __init__(self, cpu_time: Callable[[], float]) -> None:
        self._cpu_time = cpu_time
        self._cpu_at_review = cpu_time()
        self._waited = 0.0
        self.lacks_cpu = False

    def after_iteration(self, seconds: float, *, workers: int, has_backlog: bool) -> int:
        """How many checks may begin, after the first has been due for these `seconds`.

        `has_backlog` says whether checks that have left the queue are still waiting.
        """
        self._waited += seconds
        if self._waited >= SECONDS_PER_REVIEW:
            cpu = self._cpu_time()
            self.lacks_cpu = cpu - self._cpu_at_review < self._waited / 2
            self._cpu_at_review = cpu
            self._waited = 0.0
        if self.lacks_cpu:
            return 0 if has_backlog else STARTED_WITHOUT_CPU
        extra_starts = int(seconds / SECONDS_PER_EXTRA_START)
        return min(1 + extra_starts, MAX_STARTED * max(1, workers))
