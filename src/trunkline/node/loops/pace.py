"""Watches whether all locations check as promptly as the printed failover time assumes; see `health.pace`."""

from __future__ import annotations

from collections.abc import Callable, Mapping
from math import inf

from trunkline.checks.scheduler import OVERLOAD_DELAY
from trunkline.documents.config import Config
from trunkline.health.health_state import HealthState
from trunkline.health.pace import find_paces
from trunkline.node.loops.check_problems import CLEAR_DELAY
from trunkline.node.loops.loop import WATCH_CPU_SHARE, Loop, Now, Outcome
from trunkline.node.problems import Finding
from trunkline.reasons.reason import Reason
from trunkline.results.problem_types import CHECKS_LATE
from trunkline.runtime.threads import off_loop

LATE_DELAY = 5.0
"""Seconds for which checks must be late before that is a problem. A start or a short pause makes them late too."""

RETRY_DELAY = 2.0
"""Seconds that a location has to report with a `retry_interval` that was just added to its monitor."""


class PaceWatch(Loop):
    """Reports locations whose checks begin late, and knows the agents that ignore `retry_interval`.

    `location` is the name of this node, and `own_lateness` returns by how many seconds its checks are late.
    """

    name = "pace"
    interval = 1.0
    max_cpu_share = WATCH_CPU_SHARE

    def __init__(
        self, health: HealthState, config: Callable[[], Config], location: str, own_lateness: Callable[[], float]
    ) -> None:
        super().__init__()
        self.older_agents: frozenset[str] = frozenset()
        """The agents that check without `retry_interval`. It stays the same object until they change."""
        self._health = health
        self._config = config
        self._location = location
        self._own_lateness = own_lateness
        self._late_since: Mapping[str, float] = {}
        self._without_retry_since: Mapping[str, float] = {}
        self._reported_at: dict[str, float] = {}

    async def step(self, now: Now) -> Outcome:
        """Reports the locations that have been late for LATE_DELAY, until they have been on time for CLEAR_DELAY."""
        config = self._config()
        by_task = tuple(self._health.reports.values())
        reports = (report for by_location in by_task for report in by_location.values())
        paces = await off_loop(lambda: find_paces(reports, config.monitors, now.wall), len(by_task))
        self._note_older_agents(paces.without_retry.difference(config.nodes, [self._location]), now.monotonic)
        lateness = {**paces.lateness, self._location: self._own_lateness()}
        late = self._lastingly_late(lateness, now.monotonic)
        if not late:
            return Outcome(findings=[])
        return Outcome(findings=[Finding(CHECKS_LATE, Reason("locations_late", places=tuple(late)), late)])

    def _note_older_agents(self, agents: frozenset[str], now: float) -> None:
        self._without_retry_since = {agent: self._without_retry_since.get(agent, now) for agent in agents}
        lasting = frozenset(agent for agent, since in self._without_retry_since.items() if now - since >= RETRY_DELAY)
        if lasting != self.older_agents:
            self.older_agents = lasting

    def _lastingly_late(self, lateness: Mapping[str, float], now: float) -> list[str]:
        late_now = [location for location, seconds in lateness.items() if seconds > OVERLOAD_DELAY]
        self._late_since = {location: self._late_since.get(location, now) for location in late_now}
        for location, since in self._late_since.items():
            if now - since >= LATE_DELAY:
                self._reported_at[location] = now
        return sorted(location for location in lateness if now - self._reported_at.get(location, -inf) < CLEAR_DELAY)
