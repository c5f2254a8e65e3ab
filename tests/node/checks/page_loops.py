"""The loops of one process that watch pages and alert of them, on a clock that a test advances."""

import asyncio

from trunkline.alerts.alert import still_true
from trunkline.alerts.node_alerts import node_alert
from trunkline.documents.contact_group import Event
from trunkline.node.alerting.alert_sender import ALL_NODES
from trunkline.node.alerting.incidents import IncidentRecord
from trunkline.node.alerting.reporter import NodeAlerts
from trunkline.node.loops.loop import Now
from trunkline.node.pages.alerts import PageAlerts
from trunkline.node.pages.ask import PageRequests
from trunkline.node.pages.read_checks import PassedCheckWatch
from trunkline.node.pages.record import PageRecord
from trunkline.node.pages.report import PageReport
from trunkline.node.problems import Problems


class PageLoops:
    """It stands in for the Reporter. `log` has the alerts of earlier processes, and gets those of this one."""

    def __init__(self, prober, health, published, file, cluster, log):
        self._log = log
        self._published = published
        self._now = 0.0
        self.open_before_start = [alert for alert in still_true(log) if alert.event is Event.NODE_PROBLEM]
        self._warnings = NodeAlerts(self._warn, 0.0)
        self._warnings.resume(alert.problem for alert in self.open_before_start if not alert.is_critical)
        self.problems = Problems(self._note_problem)
        self.record = PageRecord("here", published, file, lambda: True)
        self.requests = PageRequests(prober, health, self.record, cluster)
        self.report = PageReport(self.record)
        self.incidents = IncidentRecord(lost_pages=lambda: self.report.lost)
        self._watches = self.requests, PassedCheckWatch(health, self.record), self.report
        self._alerts = PageAlerts(self.record, self.report, self.incidents, self)

    async def step(self, now):
        self._now = now
        for loop in self._watches:
            outcome = await loop.step(Now(now, now))
            self.problems.replace(loop.name, outcome.findings)
        self.record_incidents()
        await self._alerts.step(Now(now, now))
        await asyncio.gather(*self.requests.running.values(), return_exceptions=True)
        for _ in range(2):  # the timers of warnings fire
            await asyncio.sleep(0)

    def record_incidents(self):
        state = self._published()
        self.incidents.advance(state, state.config, self._now)

    def send(self, alerts):
        self._log += alerts

    def _note_problem(self, problem, exists):
        self._warnings.take(problem if exists else self.report.as_ended(problem), exists)

    def _warn(self, event, problem, delay):
        config = self._published().config
        self.send([node_alert(event, "here", ALL_NODES, problem.type, problem.reason, config, self._now)])


class CheckReading:
    """Reads the checks that pass, and returns the problems that they show."""

    def __init__(self, health, record, on_change=lambda keys: None):
        self._watch = PassedCheckWatch(health, record)
        self._report = PageReport(record, on_change)

    async def step(self, now):
        await self._watch.step(now)
        return await self._report.step(now)
