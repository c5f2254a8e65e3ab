"""Three carriers with a server and a location each, and their users, on a simulated clock.

Checks, verdicts, answers, incidents and alerts are those of a node. The log is a dictionary.
"""

import heapq
import json
from collections import defaultdict
from dataclasses import replace
from functools import cache
from random import Random
from unittest.mock import patch

from tests.support import given
from tests.support.sites import CARRIER_POOLS
from trunkline.alerts.compose import Situation, alerts_for
from trunkline.alerts.gate import Gate
from trunkline.alerts.limits import TextLimit
from trunkline.alerts.text import message_of_all
from trunkline.control.incidents import list_incidents
from trunkline.documents.contact_group import Channel, ContactGroup
from trunkline.documents.failover_time import JITTER, lasts
from trunkline.documents.monitors.monitor import Location
from trunkline.documents.settings import Settings
from trunkline.health.address_status import tasks_of
from trunkline.health.assignment import expected_of
from trunkline.health.health_state import HealthState
from trunkline.health.observation import Observation, Report
from trunkline.health.tally import Rules, Tally
from trunkline.impact.history.news import IncidentNews
from trunkline.node.engine_update import EngineUpdate
from trunkline.node.events.incidents import IncidentRecord
from trunkline.node.events.status_tracker import StatusTracker
from trunkline.reasons.reason import text
from trunkline.snapshot.advance import advance, advance_health
from trunkline.snapshot.state import EngineState
from trunkline.snapshot.views import view_of

CARRIERS = ("mobile", "telecom", "unicom")
NAME = "www.example.com"
START = 1_800_000_000.0
TTL = 10
USERS_PER_CARRIER = 3

line_table = cache(given.carriers)


def carrier_config(*further, **settings):
    return given.config(
        given.zone(),
        given.monitor(port=80, interval=5, timeout=2, evaluation_count=2, places=CARRIERS),
        [Location(name=carrier, lines=(carrier,)) for carrier in CARRIERS],
        given.addresses(*CARRIERS, monitors=["web"]),
        [given.pool(name, [name]) for name in CARRIERS],
        given.domain(NAME, CARRIER_POOLS, policy="source_nearest", ttl=TTL),
        ContactGroup(name="ops", channels=(Channel(url="json://127.0.0.1/"),)),
        Settings.model_validate({"by_line": True, "alert_groups": ["ops"], **settings}),
        *further,
    )


class SimulatedSite:
    """`broken` has pairs of a server and a carrier that cannot reach it. `failed` has the times of failed requests."""

    def __init__(self, config=None, seed=1):
        self.config = config or carrier_config()
        self.now = START
        self.broken = set()
        self.failed = defaultdict(list)
        self.messages = []
        self.log = {}
        self.gate = Gate()
        self.health = HealthState()
        self.health.expect(expected_of(self.config, "node"), self.now)
        self.state = advance(EngineState.empty(line_table()), config=self.config).state
        self._chance = Random(seed)
        self._statuses = StatusTracker()
        self._statuses.log_was_read({})
        self._tallies = defaultdict(Tally)
        self._cached = {}
        tasks = [task for address in self.config.addresses.values() for task in tasks_of(address, self.config)]
        self._due = [self._first("_check", task, carrier) for task in tasks for carrier in CARRIERS]
        self._due += [self._first("_visit", user, carrier) for user in range(USERS_PER_CARRIER) for carrier in CARRIERS]
        heapq.heapify(self._due)
        self.start()
        self.run(15)

    def start(self, last_ran=None, reads_log_first=True):
        """Begins a new process, with the log of the earlier ones."""
        with patch("time.time", lambda: self.now):
            self.record = IncidentRecord(self._reports_on, last_ran)
        if not reads_log_first:
            self._publish()
        self._write(self.record.restore(list(self.log.values()), self.config, self.now))
        self._publish()

    def stop_servers(self, *servers):
        self.broken |= {(server, carrier) for server in servers for carrier in CARRIERS}

    def set_clock_back(self, seconds):
        self.now -= seconds
        self._due = [(planned - seconds, *action) for planned, *action in self._due]
        self._cached = {}
        self.health = HealthState()
        self.health.expect(expected_of(self.config, "node"), self.now)

    def apply(self, *documents):
        self.config = self.config.changed(documents, (), self.config.revision + 1)
        self.state = advance(self.state, config=self.config, verdicts=self.health.verdicts).state
        self._publish()

    def run(self, seconds):
        end = self.now + seconds
        while self._due[0][0] < end:
            planned, action, *arguments = heapq.heappop(self._due)
            self.now = max(self.now, planned)
            pause = getattr(self, action)(*arguments)
            heapq.heappush(self._due, (self.now + pause, action, *arguments))
            if (self.gate.next_due or end) < self.now:
                self._send(())
        self.now = end

    def incidents(self):
        """Oldest first."""
        with patch("time.time", lambda: self.now):
            return list_incidents(self.record, name=None, since=None, until=None, limit=1000)[::-1]

    @property
    def titles(self):
        return [message.title.removeprefix("trunkline: ") for message in self.messages]

    def _first(self, action, *arguments):
        return self.now + self._chance.uniform(0, TTL), action, *arguments

    def _check(self, task, location):
        monitor = self.config.monitors[task.monitor]
        is_up = (task.address, location) not in self.broken
        observation = Observation(is_up, text("connected" if is_up else "refused"))
        tally = self._tallies[task, location].add(observation, Rules(monitor.evaluation_count), self.now)
        self._tallies[task, location] = tally
        expires = self.now + lasts(monitor)
        report = Report(task, location, tally.state, tally.reason, tally.since, expires, checked=self.now)
        if changed := self.health.add_reports([report], self.now):
            times = {"now": self.now, "monotonic": self.now}
            self.state = advance_health(self.state, self.health.verdicts, changed, **times).state
            self._publish()
        return monitor.interval * (1 + self._chance.uniform(0, JITTER / 2))

    def _visit(self, user, carrier):
        expires, servers = self._cached.get((user, carrier), (0, ()))
        if expires <= self.now:
            choices = self.state.compiled.choices[f"{NAME}/A"]
            choice = choices[view_of((carrier, "default"), frozenset().union(*choices))]
            servers = [address.name for pool in choice.pools for address in pool.addresses]
            self._cached[user, carrier] = self.now + TTL, servers
        if all((server, carrier) in self.broken for server in servers):
            self.failed[carrier].append(self.now)
        return 1.0

    def _reports_on(self, address, config):
        tasks = tasks_of(config.addresses[address], config)
        return [report for task in tasks for report, counts in self.health.reports_on(task, self.now) if counts]

    def _publish(self):
        self._write(self.record.advance(self.state, self.config, self.now))
        held = self.state.held.statuses if self.state.held else ()
        update = EngineUpdate(self.now, self.config, self.state.current, held, (), (), self.config.documents)
        _, changes = self._statuses.take(update)
        self._send(changes)

    def _send(self, changes):
        situation = Situation(self.config, self.state.current, news=IncidentNews(self.record.tracker, self.now))
        if alerts := [alert for alert in alerts_for(changes, situation, self.gate, self.now) if alert.groups]:
            self.messages.append(message_of_all(alerts, TextLimit(250, 32_768)))

    def _write(self, entries):
        for entry in entries:
            self.log[entry.kind, entry.key] = replace(entry, body=json.loads(json.dumps(entry.body)))


def everywhere(*servers):
    return {(server, carrier) for server in servers for carrier in CARRIERS}


def hurt_carriers(incident):
    lines = {timeline.line for timeline in incident.timelines}
    return set(CARRIERS) if "any" in lines else lines - {"default"}


def outage(site, broken, seconds=76):
    site.broken = set(broken)
    site.run(seconds)
    site.broken = set()
    site.run(30)
