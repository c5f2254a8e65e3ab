"""Starts lookups at a limited rate, so that they overwhelm neither the resolver nor this process."""

import asyncio
import time
from collections.abc import Callable, Coroutine
from itertools import count
from typing import Any

MAX_LOOKUPS_PER_SECOND = 500

BURST_SECONDS = 0.2
"""After a pause, the lookups of this many seconds may start at once."""

SLOW_JOB = 0.5
"""Seconds after which a job is slow. Hosts whose name servers are dead must not delay the other hosts."""


class RateLimit:
    """Spreads lookups over time. Times are in seconds on a clock that is never adjusted."""

    def __init__(self) -> None:
        self._used_until = float("-inf")

    def reserve(self, lookups: int, now: float) -> float:
        """Counts these lookups, and returns the seconds for which they have to wait."""
        start = max(self._used_until, now - BURST_SECONDS)
        self._used_until = start + lookups / MAX_LOOKUPS_PER_SECOND
        return max(0.0, start - now)


class LookupQueue[Job]:
    """Runs the jobs that are due. `size_of` gives the number of lookups in a job; a job with none is skipped.

    At most `max_running` jobs wait for responses at the same time. Slow jobs do not count.
    """

    def __init__(
        self, run_job: Callable[[Job], Coroutine[Any, Any, None]], size_of: Callable[[Job], int], max_running: int
    ) -> None:
        self._run_job = run_job
        self._size_of = size_of
        self._max_running = max_running
        self._limit = RateLimit()
        self._due: asyncio.PriorityQueue[tuple[bool, float, int, Job]] = asyncio.PriorityQueue()
        self._numbers = count()
        self._last_delay = 0.0

    @property
    def delay(self) -> float:
        """Seconds for which repeated jobs now wait after they are due."""
        return 0.0 if self._due.empty() else self._last_delay

    def put(self, job: Job, is_repeat: bool = True) -> None:
        """Adds a job that is due. Jobs that run for the first time come before repeated ones."""
        self._due.put_nowait((is_repeat, time.monotonic(), next(self._numbers), job))

    async def run(self) -> None:
        """Runs until cancelled."""
        async with asyncio.TaskGroup() as group:
            for _ in range(self._max_running):
                group.create_task(self._start_jobs(group))

    async def _start_jobs(self, group: asyncio.TaskGroup) -> None:
        """Starts one job after the other, each when the previous one has ended or is slow."""
        while True:
            is_repeat, due_since, _, job = await self._due.get()
            size = self._size_of(job)
            if not size:
                continue
            now = time.monotonic()
            if is_repeat:
                self._last_delay = now - due_since
            if wait := self._limit.reserve(size, now):
                await asyncio.sleep(wait)
            await asyncio.wait({group.create_task(self._run_job(job))}, timeout=SLOW_JOB)
