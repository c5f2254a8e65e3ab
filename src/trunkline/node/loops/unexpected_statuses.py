"""Reports HTTP checks that pass with a status that nobody asked for; see `health.status_faults`."""

from __future__ import annotations

import asyncio
import time
from collections.abc import Callable, Set
from pathlib import Path

from trunkline.documents.config import Config
from trunkline.documents.monitors.http import WebMonitor
from trunkline.documents.pool import Address
from trunkline.health.health_state import HealthState
from trunkline.health.observation import Report
from trunkline.health.web.status_faults import StatusFaults
from trunkline.health.web.symptoms import Baselines
from trunkline.health.web.unexpected_status import reports_of_up, warning_of
from trunkline.impact.problems.passed_faults import fault_in_passes
from trunkline.node.disk.status_faults_file import read_status_faults, write_status_faults
from trunkline.node.loops.loop import WATCH_CPU_SHARE, Loop, Now, Outcome, watch_slowdown
from trunkline.node.problems import Finding, NodeProblem
from trunkline.results.problem_types import FAILED_SITE_PASSES, UNEXPECTED_STATUS
from trunkline.runtime.threads import off_loop


class UnexpectedStatusWatch(Loop):
    """`on_change` is called with the addresses whose warning has begun, changed or ended."""

    name = "unexpected_statuses"
    interval = 1.0
    max_cpu_share = WATCH_CPU_SHARE

    def __init__(
        self,
        health: HealthState,
        config: Callable[[], Config],
        on_change: Callable[[Set[str]], None],
        file: Path | None = None,
        may_save: Callable[[], bool] = lambda: True,
    ) -> None:
        super().__init__()
        self.faults = StatusFaults()
        self._health = health
        self._config = config
        self._on_change = on_change
        self._file = file
        self._may_save = may_save
        self._is_restored = False

    def is_repaired(self, problem: NodeProblem, baselines: Baselines) -> bool:
        """False if the problem is a failed site, and one of its addresses gives no good response."""
        if problem.type is not FAILED_SITE_PASSES:
            return True
        config = self._config()
        reports: dict[str, list[Report]] = {name: [] for name in problem.objects.get(Address.kind, ())}
        for task in self._health.reports:
            if task.address in reports and isinstance(config.monitors.get(task.monitor), WebMonitor):
                reports[task.address] += reports_of_up(task, self._health, time.time())
        return all(passes and not fault_in_passes(passes, config, baselines) for passes in reports.values())

    async def step(self, now: Now) -> Outcome:
        """Reads the latest reports. With the first configuration, it continues from the saved faults."""
        config = self._config()
        if self._file and config.addresses and not self._is_restored:
            self.faults.present = await asyncio.to_thread(read_status_faults, self._file)
            self._is_restored = True
        before = self.faults.present
        tasks = tuple(self._health.reports)
        self.slowdown = watch_slowdown(len(tasks))
        await off_loop(lambda: self.faults.update(tasks, self._health, config, now.wall), len(tasks))
        present = self.faults.present
        if changed := [task for task in {*present, *before} if present.get(task) != before.get(task)]:
            self._on_change({task.address for task in changed})
            if self._file and self._may_save():
                await asyncio.to_thread(write_status_faults, self._file, present)
        warning = warning_of(present)
        if warning is None:
            return Outcome()
        has_failure = any(found.is_failure for statuses in present.values() for found in statuses)
        problem_type = FAILED_SITE_PASSES if has_failure else UNEXPECTED_STATUS
        addresses = {task.address for task in present}
        return Outcome(findings=[Finding(problem_type, warning, addresses, objects={Address.kind: addresses})])
