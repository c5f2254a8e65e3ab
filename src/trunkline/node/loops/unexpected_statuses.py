"""Reports HTTP checks that pass with a status that nobody asked for; see `health.unexpected_status`."""

from __future__ import annotations

from collections.abc import Callable, Mapping, Sequence, Set

from trunkline.documents.config import Config
from trunkline.documents.pool import Address
from trunkline.health.health_state import HealthState
from trunkline.health.observation import Task
from trunkline.health.unexpected_status import UnexpectedStatus, find_unexpected, has_just_failed, warning_of
from trunkline.node.loops.loop import WATCH_CPU_SHARE, Loop, Now, Outcome
from trunkline.node.problems import Finding
from trunkline.results.problem_types import UNEXPECTED_STATUS
from trunkline.runtime.threads import off_loop


class UnexpectedStatusWatch(Loop):
    """`on_change` is called with the addresses whose warning has begun, changed or ended."""

    name = "unexpected_statuses"
    interval = 1.0
    max_cpu_share = WATCH_CPU_SHARE

    def __init__(
        self, health: HealthState, config: Callable[[], Config], on_change: Callable[[Set[str]], None]
    ) -> None:
        super().__init__()
        self._health = health
        self._config = config
        self._on_change = on_change
        self._unexpected: Mapping[Task, Sequence[UnexpectedStatus]] = {}
        self._reported: Mapping[Task, Sequence[UnexpectedStatus]] = {}

    async def step(self, now: Now) -> Outcome:
        """Reads the latest reports. One failed check does not end the problem, which would cause a second alert."""
        health = self._health
        config = self._config()
        tasks = tuple(health.reports)
        unexpected = await off_loop(lambda: find_unexpected(tasks, health, config, now.wall), len(tasks))
        before = self._unexpected
        changed = [task for task in unexpected.keys() | before.keys() if unexpected.get(task) != before.get(task)]
        if changed:
            self._on_change({task.address for task in changed})
        ended = self._reported.keys() - unexpected.keys()
        unknown = [task for task in ended if has_just_failed(task, health, now.wall)]
        self._unexpected = unexpected
        self._reported = unexpected | {task: self._reported[task] for task in unknown}
        warning = warning_of(self._reported)
        addresses = {task.address for task in self._reported}
        objects = {Address.kind: addresses}
        return Outcome(findings=[Finding(UNEXPECTED_STATUS, warning, addresses, objects=objects)] if warning else ())
