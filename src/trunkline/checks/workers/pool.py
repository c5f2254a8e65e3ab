"""Starts and retires workers, and gives them checks.

Schedules, tallies, references and the addresses of names stay in the parent. So any worker can make any check, and the
parent itself makes those for which no worker has room, and those of a lost worker.
"""

import asyncio
import pickle
from math import ceil, inf
from time import monotonic

from trunkline.checks.agent_protocol import WorkerCount
from trunkline.checks.demand import Demand
from trunkline.checks.prober import Outcome, check_address, timed_check, wait_for_turn
from trunkline.checks.start_rate import STARTED_WITHOUT_CPU
from trunkline.checks.target import Target
from trunkline.checks.workers.channel import MAX_WAITING, OTHER_VERSION
from trunkline.checks.workers.worker import Worker
from trunkline.documents.monitors.monitor import Monitor
from trunkline.runtime.logs import log
from trunkline.runtime.resource_limits import spare_cores, spare_memory

MIN_CORES = 0.1
"""Checks that need less than this part of a core are not worth the memory of a worker."""

CORES_PER_WORKER = 0.5
"""The other half is for the retries after a large failure."""

WORKER_MEMORY = 96 << 20
"""The bytes that must be free for each new worker."""

REVIEW_INTERVAL = 0.5

CALM_SECONDS = 60.0
"""For so long a needless worker stays, and a loss is reported after its repair."""

FIRST_RESTART_DELAY = 2.0
MAX_RESTART_DELAY = 600.0


class WorkerPool:
    """Has as many workers as the `demand` needs, while `run` runs."""

    def __init__(self, demand: Demand) -> None:
        self.lost = 0
        """The number of recently lost workers."""
        self.lacks_cpu = False
        """While it is set, only few checks wait in a worker: it would give back the others, in no order of urgency."""
        self._demand = demand
        self._workers: list[Worker] = []
        self._settings: dict[str, tuple[Monitor, bytes]] = {}
        self._turn = asyncio.Lock()
        self._given_back = 0
        self._all_needed_at = -inf
        self._next_start = -inf
        self._restart_delay = FIRST_RESTART_DELAY

    @property
    def loads(self) -> list[float]:
        """The busy share of each worker that responds."""
        return [worker.beat.load for worker in self._workers if worker.is_ready]

    @property
    def lateness(self) -> float:
        """The longest wait of checks that have reached a worker."""
        return max([worker.beat.lateness for worker in self._workers if worker.is_ready], default=0.0)

    @property
    def has_backlog(self) -> bool:
        """Whether checks that workers have given back wait for their turn. The lock is open between two of them."""
        return self._given_back > 0

    def count(self) -> WorkerCount:
        return WorkerCount(running=len(self.loads), lost=self.lost)

    def forget(self, monitor: str) -> None:
        """Frees what is kept for a monitor that may have been deleted."""
        self._settings.pop(monitor, None)

    async def check(self, monitor: Monitor, target: Target, seconds: float) -> Outcome:
        """Like `check_address`. All targets of a monitor must have the same destinations."""
        max_waiting = STARTED_WITHOUT_CPU if self.lacks_cpu else MAX_WAITING
        with_room = [worker for worker in self._workers if worker.has_room(max_waiting)]
        if not with_room:
            return await check_address(monitor, target, seconds)
        known, settings = self._settings.get(monitor.name, (None, b""))
        if known is not monitor:
            settings = pickle.dumps((monitor, target.destinations))
            self._settings[monitor.name] = monitor, settings
        worker = min(with_room, key=lambda worker: len(worker.running))
        if outcome := await worker.check(settings, target, seconds):
            return outcome
        self._given_back += 1
        try:
            await wait_for_turn(self._turn)
        finally:
            self._given_back -= 1
        return await timed_check(monitor, target, seconds)

    async def run(self) -> None:
        """Runs until cancelled, and then ends all workers."""
        async with asyncio.TaskGroup() as group:
            while True:
                self._review(group, monotonic())
                await asyncio.sleep(REVIEW_INTERVAL)

    def _review(self, group: asyncio.TaskGroup, now: float) -> None:
        """The estimate starts workers before the load arrives. Measured load adds more, but never the first."""
        cores = max(self._demand.cores, sum(self.loads))
        needed = ceil(cores / CORES_PER_WORKER) if self._demand.cores >= MIN_CORES else 0
        if needed >= len(self._workers):
            self._all_needed_at = now
        elif now - self._all_needed_at >= CALM_SECONDS:
            self._workers[-1].is_retiring = True
        if not needed or now - self._next_start >= CALM_SECONDS:
            self.lost = 0
            self._restart_delay = FIRST_RESTART_DELAY
        is_settled = all(worker.is_ready for worker in self._workers)  # a starting one has yet to take its memory
        if needed > len(self._workers) and is_settled and now >= self._next_start:
            missing = min(needed, spare_cores()) - len(self._workers)
            for _ in range(min(missing, spare_memory() // WORKER_MEMORY)):
                worker = Worker()
                self._workers.append(worker)
                group.create_task(self._keep(worker))

    async def _keep(self, worker: Worker) -> None:
        log.info("starting a worker for health checks")
        try:
            code = await worker.run()
        except (OSError, RuntimeError) as error:  # RuntimeError: no thread can be started
            self._note_loss(f"cannot start: {error}", self._restart_delay)
        else:
            if code == OTHER_VERSION:
                self._note_loss("cannot start until a reload or restart, because another version was installed", inf)
            elif not worker.is_retiring:
                self._note_loss(f"has ended or stopped responding (exit code {code})", self._restart_delay)
        finally:
            self._workers.remove(worker)

    def _note_loss(self, what: str, delay: float) -> None:
        log.warning(f"a worker for health checks {what}; all checks continue")
        self.lost += 1
        self._next_start = max(self._next_start, monotonic() + delay)
        self._restart_delay = min(2 * self._restart_delay, MAX_RESTART_DELAY)
