"""Sites with servers, nodes and agents on a simulated clock. Tallies and verdicts are the product's own."""

from __future__ import annotations

import heapq
from dataclasses import dataclass
from itertools import count
from math import inf
from random import Random

from trunkline.checks.scheduler import rules_of
from trunkline.documents.config import Config
from trunkline.documents.failover_time import JITTER, lasts
from trunkline.health.assignment import expected_of
from trunkline.health.health_state import HealthState
from trunkline.health.observation import Observation, Report
from trunkline.health.tally import Tally
from trunkline.reasons.reason import text
from trunkline.results.checks import TaskState

MAX_DELIVERY = 0.05


@dataclass(frozen=True)
class Outage:
    """From `begins` to `ends`, the `lost` servers and locations reach only each other, or nothing if powered off."""

    lost: frozenset[str]
    begins: float
    ends: float
    is_powered_off: bool

    def connects(self, one: str, other: str, now: float) -> bool:
        if not self.begins <= now < self.ends:
            return True
        if self.is_powered_off:
            return self.lost.isdisjoint((one, other))
        return (one in self.lost) == (other in self.lost)


class Sites:
    """Every location checks every server. None notices that it is cut off, like those of earlier releases."""

    def __init__(self, config: Config, nodes: list[str], outage: Outage, seed: int) -> None:
        (self._monitor,) = config.monitors.values()
        self._outage = outage
        self._random = Random(seed)
        self._events = []
        self._order = count()
        self._tallies = {}
        self._latest = {}
        self._responding = {location: set() for location in config.locations}
        self.now = 1000.0
        self.health = {node: HealthState(node) for node in nodes}
        for node, health in self.health.items():
            health.expect(expected_of(config, node), self.now)
        for location in sorted(config.locations):
            for task in expected_of(config, location):
                self._at(self.now + self._random.uniform(0, self._monitor.interval), self._begin, location, task)
        self._at(outage.ends, self._send_all_again)

    def run(self, until: float):
        """Yields after each event, and at each moment at which a node reviews its verdicts."""
        while self.now < until:
            review_at = min(health.review_at for health in self.health.values())
            if review_at < self._events[0][0]:
                self.now = max(self.now, review_at)
                for health in self.health.values():
                    health.review(self.now)
            else:
                self.now, _, action, arguments = heapq.heappop(self._events)
                action(*arguments)
            yield self.now

    def _at(self, time, action, *arguments):
        heapq.heappush(self._events, (time, next(self._order), action, arguments))

    def _begin(self, location, task):
        if not self._outage.connects(location, location, self.now):
            self._at(self._outage.ends, self._begin, location, task)
            return
        is_reached = self._outage.connects(location, task.address, self.now)
        duration = 0.0 if is_reached else self._random.choice([0.0, self._monitor.timeout, self._monitor.timeout])
        self._at(self.now + duration, self._end, location, task, is_reached, self.now)

    def _end(self, location, task, is_reached, began):
        monitor = self._monitor
        responding = self._responding[location]
        (responding.add if is_reached else responding.discard)(task)
        observation = Observation(is_reached, text("responds" if is_reached else "silent"))
        tally = self._tallies.get((location, task), Tally()).add(observation, rules_of(monitor), self.now)
        self._tallies[location, task] = tally
        fields = task, location, tally.state, tally.reason, tally.since, self.now + lasts(monitor)
        self._latest[location, task] = Report(*fields, checked=self.now)
        self._send(self._latest[location, task])
        if location in self.health:
            self._receive(location, Report(*fields, checked=self.now, is_isolated=not responding))
        is_unconfirmed = not is_reached and tally.state is not TaskState.ALERT
        retry_at = self.now + monitor.retry_interval if is_unconfirmed and monitor.retry_interval else inf
        jitter = 0 if is_unconfirmed else self._random.choice([0, JITTER])
        self._at(min(retry_at, began + (1 + jitter) * monitor.interval), self._begin, location, task)

    def _send(self, report):
        for node in self.health:
            if node != report.place and self._outage.connects(report.place, node, self.now):
                self._at(self.now + MAX_DELIVERY, self._receive, node, report)

    def _send_all_again(self):
        for report in self._latest.values():
            self._send(report)

    def _receive(self, node, report):
        self.health[node].add_reports([report], self.now)
