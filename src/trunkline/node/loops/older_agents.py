"""Finds the agents of an earlier release that ignore `retry_interval`, and so lengthen the printed failover time."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Mapping

from trunkline.documents.config import Config
from trunkline.documents.monitors.monitor import Monitor
from trunkline.health.health_state import HealthState
from trunkline.health.observation import Report
from trunkline.node.loops.loop import WATCH_CPU_SHARE, Loop, Now, Outcome
from trunkline.runtime.threads import off_loop

RETRY_DELAY = 2.0
"""Seconds that a location has to report with a `retry_interval` that was just added to its monitor."""


class OlderAgents(Loop):
    """`location` is the name of this node."""

    name = "older_agents"
    interval = 1.0
    max_cpu_share = WATCH_CPU_SHARE

    def __init__(self, health: HealthState, config: Callable[[], Config], location: str) -> None:
        super().__init__()
        self.names: frozenset[str] = frozenset()
        """It stays the same object until the agents change."""
        self._health = health
        self._config = config
        self._location = location
        self._since: Mapping[str, float] = {}

    async def step(self, now: Now) -> Outcome:
        config = self._config()
        by_task = tuple(self._health.reports.values())
        reports = (report for by_location in by_task for report in by_location.values() if report.expires > now.wall)
        locations = await off_loop(lambda: _without_retry(reports, config.monitors), len(by_task))
        agents = locations.difference(config.nodes, [self._location])
        self._since = {agent: self._since.get(agent, now.monotonic) for agent in agents}
        lasting = frozenset(agent for agent, since in self._since.items() if now.monotonic - since >= RETRY_DELAY)
        if lasting != self.names:
            self.names = lasting
        return Outcome()


def _without_retry(reports: Iterable[Report], monitors: Mapping[str, Monitor]) -> set[str]:
    """The locations that run a monitor with a `retry_interval`, but never say that they use one."""
    asked_to_retry = set()
    retrying = set()
    for report in reports:
        monitor = monitors.get(report.task.monitor)
        if monitor and monitor.retry_interval is not None:
            asked_to_retry.add(report.place)
        if report.retries:
            retrying.add(report.place)
    return asked_to_retry - retrying
