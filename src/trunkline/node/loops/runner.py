"""Runs the loops: decides when each takes a step, writes and reports its outcome, and handles its errors."""

import asyncio
import time
from collections import Counter
from collections.abc import Awaitable, Callable

from trunkline.documents.field_problem import internal_error
from trunkline.errors import EntryUnreadable, StoreNotWritable, StoreUnreadable, TrunklineError
from trunkline.node.cluster import Cluster
from trunkline.node.loops.loop import WATCH_CPU_SHARE, DerivedChange, Loop, Now, Outcome, Trigger
from trunkline.node.problems import Problems
from trunkline.reasons.reason import Reason, reason_of, several
from trunkline.results.problem_types import LOOP_FAILING
from trunkline.runtime import supervise
from trunkline.runtime.deadline import deadline
from trunkline.runtime.logs import log
from trunkline.runtime.threads import is_set_within, wait_for_operations

CLOCK_CHECK_INTERVAL = 5.0
"""Maximum seconds between two steps of a loop that waits for a certain time, because the clock may be adjusted."""

MAX_WATCH_DELAY = 7.0
"""Maximum seconds for which the search for problems waits for urgent work, such as a large failover."""

MAX_CPU_PAUSE = 30.0
"""Maximum seconds that a loop pauses to stay within its share of a core."""

FAILURES_UNTIL_PROBLEM = 3
"""Steps of a loop that must fail in a row before the node reports a problem."""


class StepTimeout(TrunklineError):
    """A step, or the write of its change, has exceeded the timeout of its loop."""


class LoopRunner:
    """Runs each loop in a task of its own, so that a slow or failing loop delays no other.

    `write` returns False for a change that conflicts with another write. `clock` returns seconds since the epoch.
    """

    def __init__(
        self,
        write: Callable[[DerivedChange], Awaitable[bool]],
        problems: Problems,
        cluster: Callable[[], Cluster],
        clock: Callable[[], float] = time.time,
    ) -> None:
        self._cluster = cluster
        self._write = write
        self._problems = problems
        self._clock = clock
        self._loops: list[Loop] = []
        self._failures_in_a_row: Counter[str] = Counter()
        self._failing: dict[str, Reason] = {}

    def add(self, *loops: Loop) -> None:
        """Adds loops. Call it before `run`."""
        self._loops.extend(loops)

    def wake(self, trigger: Trigger) -> None:
        """Lets the loops that have this trigger take a step."""
        for loop in self._loops:
            if trigger in loop.triggers:
                loop.due.set()

    async def run(self, *, with_store: bool = False) -> None:
        """Runs loops until cancelled.

        If `with_store` is True, runs the loops that need the store, and raises StoreUnreadable when the store can no
        longer be read. Otherwise runs the loops that do not need the store.
        """
        try:
            async with asyncio.TaskGroup() as group:
                for loop in self._loops:
                    if loop.needs_store == with_store:
                        group.create_task(self._repeat(loop))
        except ExceptionGroup as errors:
            raise errors.exceptions[0] from None

    async def step(self, loop: Loop, now: Now) -> float | None:
        """Takes one step, and reports and writes its outcome. Returns the seconds until the next step, if any."""
        outcome = await self._outcome_of(loop, now)
        self._problems.replace(loop.name, outcome.findings)
        delays = [] if loop.interval is None else [loop.interval * loop.slowdown]
        if outcome.due_in is not None:
            delays.append(min(outcome.due_in, CLOCK_CHECK_INTERVAL))
        if outcome.change and not await self._write(outcome.change):
            # A conflict. Usually the other node's write arrives before this delay ends, and triggers a step itself.
            delays.append(supervise.WRITE_RETRY_DELAY)
        elif outcome.on_written:
            outcome.on_written()
        return min(delays, default=None)

    async def _outcome_of(self, loop: Loop, now: Now) -> Outcome:
        if loop.on_one_node and not self._cluster().is_responsible():
            loop.stand_by()
            return Outcome()
        return await loop.step(now)

    async def _repeat(self, loop: Loop) -> None:
        while True:
            if loop.max_cpu_share == WATCH_CPU_SHARE:
                await wait_for_operations(MAX_WATCH_DELAY)
            loop.due.clear()
            try:
                delay = await self._timed_step(loop)
            except Exception as error:
                await asyncio.sleep(self._retry_delay(loop, error))
            else:
                self._note_success(loop)
                await is_set_within(loop.due, delay)

    async def _timed_step(self, loop: Loop) -> float | None:
        """Takes a step within the loop's timeout. Returns the delay until the next step; a costly step lengthens it."""
        now = Now(self._clock(), time.monotonic(), self._cluster().earliest_clock())
        cpu_before = time.process_time()
        async with deadline(loop.timeout, lambda: StepTimeout(Reason("loop_timeout", seconds=round(loop.timeout)))):
            delay = await self.step(loop, now)
        if delay is None or loop.max_cpu_share is None:
            return delay
        # The CPU time of the process includes other threads, so the elapsed time is an upper limit for this step.
        cpu_used = min(time.monotonic() - now.monotonic, time.process_time() - cpu_before)
        pause = min(cpu_used / loop.max_cpu_share, MAX_CPU_PAUSE)
        return max(delay, pause)

    def _retry_delay(self, loop: Loop, error: Exception) -> float:
        """Seconds until a failed step is repeated. Raises the error if the store has to be opened again."""
        if isinstance(error, EntryUnreadable) or not isinstance(error, StoreUnreadable):
            self._note_failure(loop, error)
            return supervise.RESTART_DELAY
        if loop.needs_store and not isinstance(error, StoreNotWritable):
            raise error
        return supervise.WRITE_RETRY_DELAY  # not logged here: the store session reports failures of the store

    def _note_failure(self, loop: Loop, error: Exception) -> None:
        message = f"the background task {loop.name} failed, and is retried in {supervise.RESTART_DELAY:g} s"
        if isinstance(error, TrunklineError):
            log.error(f"{message}: {error}")
            cause = reason_of(error)
        else:
            log.error(f"internal error: {message}", exc_info=error)
            cause = internal_error(error)
        self._failures_in_a_row[loop.name] += 1
        if self._failures_in_a_row[loop.name] >= FAILURES_UNTIL_PROBLEM:
            self._failing[loop.name] = Reason(LOOP_FAILING.code, name=loop.name, cause=cause)
            self._report_failing()

    def _note_success(self, loop: Loop) -> None:
        del self._failures_in_a_row[loop.name]  # a Counter ignores a missing key
        if self._failing.pop(loop.name, None):
            self._report_failing()

    def _report_failing(self) -> None:
        if self._failing:
            self._problems.note_about(LOOP_FAILING, self._failing.keys(), several(list(self._failing.values())))
        else:
            self._problems.clear(LOOP_FAILING)
