"""Knows the workers of this node and of the agents that report to it, and reports lost ones."""

import time
from collections.abc import Callable, Mapping

from trunkline.checks.agent_protocol import WORKERS_INTERVAL, WorkerCount
from trunkline.node.loops.loop import Loop, Now, Outcome
from trunkline.node.problems import Finding
from trunkline.reasons.reason import Reason
from trunkline.results.problem_types import AGENT_WORKERS_LOST, WORKERS_LOST


class WorkerWatch(Loop):
    """`location` is the name of this node."""

    name = "workers"
    interval = 1.0

    def __init__(self, location: str, own_count: Callable[[], WorkerCount]) -> None:
        super().__init__()
        self.counts: Mapping[str, WorkerCount] = {}
        """By location. Any thread may read it."""
        self._location = location
        self._own_count = own_count
        self._reported: dict[str, tuple[WorkerCount, float]] = {}

    def note(self, agent: str, count: WorkerCount) -> None:
        self._reported[agent] = count, time.monotonic() + 4 * WORKERS_INTERVAL

    async def step(self, now: Now) -> Outcome:
        of_agents = {agent: count for agent, (count, expires) in self._reported.items() if now.monotonic < expires}
        own = {self._location: self._own_count()}
        self.counts = of_agents | own
        findings = []
        for problem_type, counts in (WORKERS_LOST, own), (AGENT_WORKERS_LOST, of_agents):
            if places := sorted(location for location, count in counts.items() if count.lost):
                findings.append(Finding(problem_type, Reason("workers_lost", places=tuple(places)), places))
        return Outcome(findings=findings)
