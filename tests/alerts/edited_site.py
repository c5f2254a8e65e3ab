"""A site whose documents are edited while a machine is dead: from checks to incidents and messages, without a clock."""

from functools import cache, partial
from unittest.mock import patch

from tests.support import given
from trunkline.alerts.compose import alerts_for
from trunkline.alerts.gate import Gate
from trunkline.alerts.grouping import Grouping
from trunkline.alerts.impacts import Situation
from trunkline.alerts.kept import Addressed
from trunkline.alerts.limits import TextLimit
from trunkline.alerts.text import message_of_all
from trunkline.documents.contact_group import Channel, ContactGroup
from trunkline.documents.monitors.monitor import Location
from trunkline.documents.settings import Settings
from trunkline.health.assignment import expected_of
from trunkline.health.health_state import HealthState
from trunkline.health.observation import Observation, Report
from trunkline.health.tally import Rules, Tally
from trunkline.impact.history.news import IncidentNews
from trunkline.impact.problems.object_problems import find_effects
from trunkline.node.alerting.incidents import IncidentRecord
from trunkline.node.alerting.status_tracker import StatusTracker
from trunkline.node.answers.engine_update import EngineUpdate
from trunkline.node.status.problem_list import ProblemLister, ProblemSources
from trunkline.reasons.reason import Reason, text
from trunkline.snapshot.advance import advance, advance_health
from trunkline.snapshot.state import EngineState
from trunkline.snapshot.step import Inputs

LOCATIONS = ("mobile", "telecom", "unicom")
INTERVAL = 5
OPS = ContactGroup(name="ops", channels=(Channel(url="json://127.0.0.1/all"),))

line_table = cache(given.carriers)


def monitor(name, port):
    return given.monitor(name, port=port, interval=INTERVAL, timeout=2, evaluation_count=2, places=LOCATIONS)


class EditedSite:
    """`dead` has the endpoints that fail their checks, and `messages` what the contacts have got."""

    def __init__(self, documents, *, by_line=False, table=None):
        self.now = 1_800_000_000.0
        self.dead = set()
        self.failure = text("no answer")
        self.blind_locations = set()
        """All checks fail at these."""
        self.language = "en"
        self.messages = []
        self.gate = Gate()
        locations = [Location(name=name, lines=(name,)) for name in LOCATIONS]
        self.config = given.config(given.zone(), OPS, locations, Settings(alert_groups=("ops",), by_line=by_line))
        self._fixed = set(self.config.documents)
        self._state = EngineState.empty(table or line_table())
        self._health = HealthState()
        self._tallies = {}
        self._statuses = StatusTracker()
        self._statuses.log_was_read({})
        self._grouping = Grouping(self.gate, lambda end: self._statuses.as_of_now(end, self.now))
        with patch("time.time", lambda: self.now):
            self._record = IncidentRecord(self._reports_on)
        self._record.restore([], self.config, self.now)
        self.apply(documents)
        self.run(30)

    def apply(self, documents):
        """Replaces the monitors, addresses, pools and names."""
        by_key = {(document.kind, document.key): document for document in documents}
        written = [document for key, document in by_key.items() if self.config.documents.get(key) != document]
        deleted = set(self.config.documents) - self._fixed - by_key.keys()
        self.config = self.config.changed(written, sorted(deleted), self.config.revision + 1)
        removed, _ = self._health.expect(expected_of(self.config, "node"), self.now)
        self._tallies = {key: tally for key, tally in self._tallies.items() if key[0] not in removed}
        self._publish(advance(self._state, Inputs(config=self.config, verdicts=dict(self._health.verdicts))))

    def run(self, seconds):
        for _ in range(seconds):
            self.now += 1
            turn = int(self.now) % INTERVAL
            reports = [
                self._check(task, place) for place in LOCATIONS[turn : turn + 1] for task in self._health.expected
            ]
            if changed := self._health.add_reports(reports, self.now):
                verdicts = dict(self._health.verdicts)
                self._publish(advance_health(self._state, verdicts, changed, now=self.now, monotonic=self.now))
            elif any(due and due <= self.now for due in (self.gate.next_due, self._grouping.next_due)):
                self._send(())

    def incidents(self):
        with patch("time.time", lambda: self.now):
            return list(filter(None, map(self._record.describe, self._record.tracker.incidents.all())))

    def failures(self):
        return [failure for incident in self._record.tracker.incidents.all() for failure in incident.failures]

    def problems(self, flapping=None):
        sources = ProblemSources(
            self._state, self.config, None, (), (), flapping or {}, open_incidents=self._record.open
        )
        return ProblemLister().list(sources)

    def open_alerts(self):
        """The IDs that a program behind a webhook has open."""
        states = {alert["id"]: alert["state"] for message in self.messages for alert in message.alerts}
        return {id for id, state in states.items() if state == "failing"}

    def _check(self, task, place):
        inherited = self._health.reports.get(task, {}).get(place)
        first = Tally(inherited.state, since=inherited.since) if inherited else Tally()
        works = self.config.addresses[task.address].endpoint not in self.dead and place not in self.blind_locations
        observation = Observation(works, Reason("http_ok", status=200, milliseconds=1) if works else self.failure)
        tally = self._tallies.get((task, place), first).add(observation, Rules(2), self.now)
        self._tallies[task, place] = tally
        return Report(task, place, tally.state, tally.reason, tally.since, self.now + 15, checked=self.now)

    def _reports_on(self, address, config):
        of_tasks = (reports for task, reports in self._health.reports.items() if task.address == address)
        return [report for reports in of_tasks for report in reports.values()]

    def _publish(self, step):
        self._state = step.state
        update = EngineUpdate(self.now, self.config, step.state.current, (), (), step.keys, step.reevaluated)
        _, changes = self._statuses.take(update)
        self._record.advance(step.state, self.config, self.now)
        self._send(changes)

    def _send(self, changes):
        situation = Situation(
            self.config,
            self._state.current,
            effects=partial(find_effects, self._state.compiled, self._state.availability),
            news=IncidentNews(self._record.tracker, self.now, self._record.naming()),
        )
        for alert in alerts_for(changes, situation, self.gate, self.now):
            if alert.groups:
                self._grouping.add(Addressed(alert, [OPS]), self.now)
            else:
                self._grouping.note_unsent(alert, self.now)
        if due := self._grouping.take_due(self.now, self.config.settings.alerts.flapping_seconds):
            self.messages.append(message_of_all([alert for alert, _ in due], TextLimit(250, 32_768), self.language))
