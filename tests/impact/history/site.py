"""Three carriers with a server and a location each. A test says what is broken, and the locations report that.

The log is a dictionary. Checks, users and alerts are in `tests/simulation`.
"""

import json
from dataclasses import replace
from functools import cache
from itertools import count, permutations
from unittest.mock import patch

from tests.support import given
from tests.support.sites import CARRIER_POOLS
from trunkline.control.incidents import list_incidents
from trunkline.documents.monitors.monitor import Location
from trunkline.documents.settings import Settings
from trunkline.health.address_status import tasks_of
from trunkline.health.assignment import expected_of
from trunkline.health.health_state import HealthState
from trunkline.health.observation import Report
from trunkline.impact.history.availability import availability_of
from trunkline.impact.history.news import IncidentNews
from trunkline.node.alerting.incidents import IncidentRecord
from trunkline.reasons.reason import text
from trunkline.results.checks import TaskState
from trunkline.snapshot.advance import advance, advance_health
from trunkline.snapshot.state import EngineState
from trunkline.snapshot.step import Inputs

CARRIERS = ("mobile", "telecom", "unicom")
ORDERS = list(permutations(CARRIERS))
NAME = "www.example.com"
START = 1_800_000_000.0
TTL = 10

FAILURE_DELAYS = (6, 7, 8)
RECOVERY_DELAYS = (1, 2, 3)
"""Seconds after which the first, second and third location report a change."""

line_table = cache(given.carriers)


def carrier_config(*further, **settings):
    return given.config(
        given.zone(),
        given.monitor(port=80, interval=5, timeout=2, evaluation_count=2, places=CARRIERS),
        [Location(name=carrier, lines=(carrier,)) for carrier in CARRIERS],
        given.addresses(*CARRIERS, monitors=["web"]),
        [given.pool(name, [name]) for name in CARRIERS],
        given.domain(NAME, CARRIER_POOLS, policy="source_nearest", ttl=TTL),
        Settings.model_validate({"by_line": True, **settings}),
        *further,
    )


class Site:
    """`broken` has pairs of a server and a carrier that cannot reach it. The locations report in this `order`."""

    def __init__(self, config=None, order=CARRIERS):
        self.config = config or carrier_config()
        self.now = START
        self.broken = set()
        self.failure = text("refused")
        self.queries = {}
        self.log = {}
        self.state = advance(EngineState.empty(line_table()), Inputs(config=self.config)).state
        self._order = order
        self._reports = {}
        self._verdicts = {}
        self._numbers = count(1)
        self.start()
        self.run(15)

    def start(self, last_ran=None, reads_log_first=True):
        """Begins a new process, with the log of the earlier ones."""
        with patch("time.time", lambda: self.now):
            self.record = IncidentRecord(self._reports_on, last_ran, lambda: self.queries)
        if not reads_log_first:
            self._publish()
        self.write(self.record.restore(list(self.log.values()), self.config, self.now))
        self._publish()

    def stop_servers(self, *servers):
        self.broken |= everywhere(*servers)

    def shift_times(self, seconds):
        self.now += seconds
        self._reports = {key: report.shifted(seconds) for key, report in self._reports.items()}

    def set_clock(self, seconds):
        self.shift_times(seconds)
        step, entries = self.record.note_clock_step(seconds, self.now)
        self.record.shift(step)
        self.write([*entries, *self.record.advance(None, self.config, self.now)])

    def apply(self, *documents):
        self.config = self.config.changed(documents, (), self.config.revision + 1)
        self.state = advance(self.state, Inputs(config=self.config, verdicts=self._verdicts)).state
        self._publish()

    def run(self, seconds):
        began = self.now
        for delays, state in ((RECOVERY_DELAYS, TaskState.OK), (FAILURE_DELAYS, TaskState.ALERT)):
            for location, delay in zip(self._order, delays, strict=True):
                self.now = began + delay
                for server in self.config.addresses:
                    if ((server, location) in self.broken) == (state is TaskState.ALERT):
                        self._report(server, location, state)
        self.now = began + seconds

    def repeat_checks(self, seconds):
        """After these seconds, each failed check fails once more. That changes no status."""
        self.now += seconds
        for key in self.broken:
            report = self._reports[key]
            steadiness = report.steadiness.after_failure(report.reason, self.now)
            self._reports[key] = replace(report, checked=self.now, steadiness=steadiness)
        if self.record.is_due(self.now):
            self.write(self.record.advance(None, self.config, self.now))

    def incidents(self):
        """Oldest first."""
        with patch("time.time", lambda: self.now):
            return list_incidents(self.record, name=None, since=None, until=None, limit=1000)[::-1]

    def availability(self, name=NAME, lines=(), since=START, until=None):
        """By line."""
        incidents = self.record.tracker.incidents.all()
        unknown = self.record.unknown_times(self.now, addresses=())
        found = availability_of(name, lines, incidents, unknown, (since, until or self.now), self.now)
        return {line.line: line for line in found.lines}

    @property
    def news(self):
        return IncidentNews(self.record.tracker, self.now, self.record.naming())

    def write(self, entries):
        for entry in entries:
            body = json.loads(json.dumps(entry.body))
            self.log[entry.kind, entry.key] = replace(entry, body=body, number=next(self._numbers))

    def _report(self, server, location, state):
        known = self._reports.get((server, location))
        if known and known.state is state:
            return
        (task,) = tasks_of(self.config.addresses[server], self.config)
        reason = text("connected") if state is TaskState.OK else self.failure
        self._reports[server, location] = Report(task, location, state, reason, since=self.now, expires=0.0)
        health = HealthState()
        health.expect(expected_of(self.config, "node", [server]), self.now)
        reports = self._reports_on(server, self.config)
        health.add_reports([replace(one, checked=self.now, expires=self.now + 15) for one in reports], self.now)
        self._verdicts = self._verdicts | health.verdicts
        self.state = advance_health(self.state, self._verdicts, [server], now=self.now, monotonic=self.now).state
        self._publish()

    def _reports_on(self, address, config):
        return [report for (server, _), report in self._reports.items() if server == address]

    def _publish(self):
        self.write(self.record.advance(self.state, self.config, self.now))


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
