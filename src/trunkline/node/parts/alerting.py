"""The part of a node that sends alerts, and records events and incidents."""

import asyncio
import platform
import time
from collections.abc import Callable, Sequence

from trunkline.alerts.alert import Alert, Remaining
from trunkline.alerts.attempt import Send
from trunkline.alerts.delivery import Delivery
from trunkline.alerts.node_alerts import TeamNews
from trunkline.documents.contact_group import Event
from trunkline.node.alerting.incidents import IncidentRecord
from trunkline.node.alerting.reporter import Reporter
from trunkline.node.answers.state_file import STATE
from trunkline.node.loops.installation_id import key_scopes
from trunkline.node.pages.alerts import PageAlerts
from trunkline.node.parts.answers import Answers
from trunkline.node.parts.common import Common
from trunkline.node.parts.monitoring import Monitoring
from trunkline.node.parts.storage import Storage
from trunkline.node.parts.traffic import Traffic
from trunkline.node.parts.watches import Watches
from trunkline.node.problems import NodeProblem
from trunkline.node.status.alert_situation import live_situation
from trunkline.node.status.problem_list import ProblemLister, ProblemSources
from trunkline.node.status.remaining_problem import remaining_problems
from trunkline.node.storage.journal import last_written
from trunkline.node.traffic.series_recorder import SERIES
from trunkline.reasons.reason import UNNAMED
from trunkline.results.logs import DeliveryResult


class Alerting:
    """For `takes_over` and `is_restored`, see `Node`."""

    def __init__(
        self,
        common: Common,
        storage: Storage,
        monitoring: Monitoring,
        traffic: Traffic,
        answers: Answers,
        watches: Watches,
        send_alert: Send,
        problem_lister: ProblemLister,
        problem_sources: Callable[[], ProblemSources],
        *,
        takes_over: bool,
        is_restored: bool,
    ) -> None:
        self._watches = watches
        self._observers = common.observers
        self._problem_lister = problem_lister
        self._problem_sources = problem_sources
        self.send_alert = send_alert
        """Sends one alert to one contact."""
        self.delivery = Delivery(
            self._note_delivered,
            send=send_alert,
            attempted=watches.alert_watch.note,
            key_scopes=lambda: key_scopes(storage.config()),
            remaining_problems=self._remaining_problems,
        )
        """Sends alerts, and repeats failed attempts."""
        saved_files = common.snapshot_file, common.state_folder / STATE, common.state_folder / SERIES
        last_ran = None if is_restored else last_written(*saved_files)
        self.incidents = IncidentRecord(
            monitoring.checks.counted_reports,
            last_ran,
            lambda: traffic.queries.read().counts,
            takes_over=takes_over,
            lost_pages=lambda: watches.page_report.lost,
        )
        """Who had no service because of failures, and for how long."""
        situation = live_situation(
            answers.publisher, monitoring.checks, traffic.queries, watches.overload, watches.page_record.faults
        )
        self.reporter = Reporter(
            self.delivery,
            storage.config,
            common.problems,
            node=platform.node() if common.place == UNNAMED else common.place,
            is_unnamed=common.place == UNNAMED,
            situation=situation,
            is_sender=lambda: common.cluster().is_responsible(),
            console_url=common.network.console_url,
            incidents=self.incidents,
            is_restored=is_restored,
            on_alert=self.delivery.note_change,
            on_flapping=common.addresses_changed,
            observers=common.observers,
        )
        """Turns changes of health, answers and problems into alerts and log entries."""
        self.page_alerts = PageAlerts(watches.page_record, watches.page_report, self.incidents, self.reporter)
        """Sends the alerts about names whose pages fail."""

    def problem_changed(self, problem: NodeProblem, exists: bool) -> None:
        """Called when a problem of this node begins or ends."""
        self.reporter.node_problem(problem if exists else self._watches.page_report.as_ended(problem), exists)

    def alert_team(self, problem: NodeProblem, news: TeamNews) -> None:
        """Tells a team about a problem, or about its end."""
        has_ended = news.event is Event.NODE_RECOVERED
        self.reporter.alert_team(self._watches.page_report.as_ended(problem) if has_ended else problem, news)

    async def _remaining_problems(self, ends: Sequence[Alert]) -> Sequence[Remaining]:
        with self._observers.guard("alert_updates"):
            sources = self._problem_sources()
            severity_of_end = self.reporter.severity_of_end
            return await asyncio.to_thread(remaining_problems, ends, self._problem_lister, sources, severity_of_end)
        return ()

    async def _note_delivered(self, result: DeliveryResult) -> None:
        self.reporter.log.delivered(result, time.time())
