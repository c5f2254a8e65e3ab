"""Turns changes into alerts and incidents. Sends the alerts at once, and passes everything on to the event log."""

import asyncio
import time
from collections import deque
from collections.abc import Callable, Iterable, Mapping, Sequence, Set
from dataclasses import replace
from functools import partial
from heapq import nsmallest
from typing import NamedTuple, cast

from trunkline.alerts.alert import Alert
from trunkline.alerts.channels import title_of
from trunkline.alerts.compose import alerts_for
from trunkline.alerts.ends import with_present_incidents, with_site_fault
from trunkline.alerts.gate import Gate
from trunkline.alerts.impacts import Situation, site_fault_of
from trunkline.alerts.kept import Addressed
from trunkline.alerts.node_alerts import TeamNews, node_alert, reminder_alert, team_alert
from trunkline.documents.access_domain import AccessDomain
from trunkline.documents.config import Config
from trunkline.documents.contact_group import BAD, Event, Severity
from trunkline.documents.pool import Address
from trunkline.health.events import MAX_LISTED_NAMES, AlertReasons, StatusChange, Subject, SubjectKey
from trunkline.impact.history.news import IncidentNews
from trunkline.node.alerting.alert_sender import (
    ALL_NODES,
    RESEND_WINDOW,
    AlertDelivery,
    AlertSender,
    logged_alerts,
    open_shared_alerts,
)
from trunkline.node.alerting.clocks import ClockWatch
from trunkline.node.alerting.entries import (
    PendingEvents,
    statuses_of,
)
from trunkline.node.alerting.incidents import ClockStep, IncidentRecord
from trunkline.node.alerting.log import EventLog
from trunkline.node.alerting.status_tracker import Statuses, StatusTracker, log_answers
from trunkline.node.answers.engine_update import EngineUpdate
from trunkline.node.problems import PRIMARY_GONE, NodeProblem, Problems
from trunkline.node.storage.store_session import HANDOVER
from trunkline.reasons.flapping import Flaps
from trunkline.results.logs import DeliveryResult
from trunkline.results.problem_types import CHECKS_OFTEN_FAIL, UNREACHABLE, WITHOUT_PAGE
from trunkline.runtime.logs import log
from trunkline.runtime.observers import Observers
from trunkline.runtime.supervise import uninterrupted
from trunkline.runtime.threads import MAX_OBJECTS_IN_LOOP, off_loop, operation, wait_for_operations
from trunkline.snapshot.state import EngineState
from trunkline.store.contract import INCIDENT, STATUS, LogEntry, Store

RETRY_DELAY = 5.0
"""Seconds until the next attempt to create the delayed alerts, after an error."""

PROBLEM_DELAY = 5.0
"""Seconds for which a problem must last before an alert is sent."""

MAX_WAIT_FOR_FAILOVER = 3.0
"""Seconds for which the alerts of a large failure wait until its last answers are published."""

FROM_BACKUP = "not sent, because it is from before a restore"

OVERTAKEN = "not sent, because it was no news when its message was due"


class _Publication(NamedTuple):
    """What the alerts and incidents of one moment are made from. `state` is None if the answers have not changed."""

    events: PendingEvents
    changes: Sequence[StatusChange]
    situation: Situation
    state: EngineState | None
    clock_step: ClockStep | None = None


class Reporter:
    """Turns changes of health, answers and problems into alerts and log entries. Only for the event loop's thread.

    `config` returns the newest documents. `node` is the name of this node in alerts. Errors while writing the logs are
    reported to `problems`. `situation` has the functions that find what is wrong now. If the store comes from a
    backup (`is_restored`), nothing that happened before the start is sent.
    """

    def __init__(
        self,
        delivery: AlertDelivery,
        config: Callable[[], Config],
        problems: Problems | None = None,
        *,
        node: str = "",
        is_unnamed: bool = False,
        problem_delay: float = PROBLEM_DELAY,
        situation: Situation | None = None,
        is_sender: Callable[[], bool] = lambda: True,
        console_url: str = "",
        incidents: IncidentRecord | None = None,
        is_restored: bool = False,
        on_alert: Callable[[Alert], None] = lambda alert: None,
        on_flapping: Callable[[Set[str]], None] = lambda names: None,
        observers: Observers | None = None,
    ) -> None:
        self._observers = observers or Observers()
        self._is_restored = is_restored
        self._incidents = incidents or IncidentRecord()
        self._config = config
        self._problems = problems or Problems()
        self.log = EventLog(self._problems, self._observers)
        self.clocks = ClockWatch(self._incidents, self.log, self._clock_stepped, self._observers)
        self._node = node
        self._shown_node: Callable[[], str] = lambda: "" if is_unnamed and len(config().nodes) <= 1 else node
        self._gate = Gate(self._observers)
        self._statuses = StatusTracker()
        self._alerts = AlertSender(
            delivery,
            config,
            is_sender,
            console_url,
            self._gate,
            self._as_of_now,
            on_alert,
            self._log_dropped,
            self._as_sent,
        )
        self._left_out: set[str] = set()
        """The codes of problems for which no alert was sent."""
        self._reported: dict[str, Alert] = {}
        """The last alert about each problem that lasts, by its code."""
        self.open_before_start: Sequence[Alert] | None = None
        """The alerts about shared problems that earlier processes have not ended; None until the log is read."""
        self._node_alerts = NodeAlerts(self._alert_of_node, problem_delay)
        self._without_alerts: deque[_Publication] = deque()
        """The publications whose alerts have not been created yet, oldest first."""
        self.flapping: Mapping[str, Flaps] = {}
        """The addresses that are flapping, by name. It is replaced as a whole, so any thread may read it."""
        self._on_flapping = on_flapping
        """Called with the addresses that have begun, continued or ceased to flap."""
        self._using_gate = asyncio.Lock()
        self._gate_timer: asyncio.TimerHandle | None = None
        self._situation = situation or Situation()
        self._creating_alerts: asyncio.Task[None] | None = None

    def take(self, update: EngineUpdate) -> None:
        """Called after each update of the engine: sends alerts and logs the changes."""
        statuses: Statuses = {}
        changes: list[StatusChange] = []
        with self._observers.guard("statuses"):
            statuses, changes = self._statuses.take(update)
        self._situation = replace(self._situation, config=update.config, availability=update.current, held=update.held)
        with self._observers.guard("answer_log"):
            log_answers(update.changes, update.left_out)
        if update.left_out:
            log.warning(f"too many answers changed at once: {update.left_out} of these changes are not in the log")
        self._queue(PendingEvents(update.at, statuses, switches=update.changes), changes, update.state)

    def locations_silent(self, last_contacts: Mapping[str, float], now: float) -> None:
        """Called regularly with the locations that send no reports, and when each was last heard."""
        if self.clocks.look():  # the times are from before the step
            return
        self.log.add_incidents(self._incidents.note_silent(last_contacts, now))
        often_failing = (problem for problem in self._problems.present if problem.type is CHECKS_OFTEN_FAIL)
        half_dead = [name for problem in often_failing for name in problem.objects.get(Address.kind, ())]
        self.log.add_incidents(self._incidents.note_half_dead(half_dead, now))
        self.log.add_incidents(self._incidents.note_planned(now))
        if self._incidents.is_due(now):
            self.record_incidents()

    def cover_absence(self, calm_since: float, seen_at: float) -> None:
        """Called with the time since which another node had seen all users served, at the time `seen_at`."""
        with self._observers.guard("absences"):
            self.log.add_incidents(self._incidents.cover_absence(calm_since, seen_at))

    @property
    def alerts(self) -> AlertSender:
        """Sends the alerts."""
        return self._alerts

    def severity_of_end(self, subject: SubjectKey, present: Severity) -> Severity | None:
        """How contacts will learn that a failure of this `present` severity is over; None if they will not."""
        if self._gate.holds_failure(*subject):
            return present
        told = self._gate.told_severity(subject)
        return present if told is Severity.CRITICAL else told

    def _as_of_now(self, end: Alert) -> Alert | None:
        with self._observers.guard("alert_updates"):
            present = self._statuses.as_of_now(end, time.time())
            if present is None or present.is_unchecked or not (present.is_end and present.kind in ("address", "pool")):
                return present
            if self._situation.is_suspected(present.access_domains):  # the end would be the last word on these names
                return None
            fault = site_fault_of((cast(Subject, present.kind), present.key), self._situation)
            return with_site_fault(present, fault) if fault else present
        return end

    def _as_sent(self, alerts: Sequence[Alert]) -> Sequence[Alert]:
        if any(alert.about_incident for alert in alerts):
            with self._observers.guard("alert_updates"):
                now = time.time()
                news = IncidentNews(self._incidents.tracker, now, self._incidents.naming())
                return with_present_incidents(alerts, news, self._config(), now)
        return alerts

    def _log_dropped(self, addressed: Addressed) -> None:
        """Without a result in the log, the next process would send the alert."""
        alert, groups = addressed
        for group in groups:
            channels = (channel for channel in group.channels if channel.wants(alert.event, alert.severity))
            for title in map(title_of, channels):
                result = DeliveryResult(alert.number, group.name, title, False, 0, OVERTAKEN, skipped=True)
                self.log.delivered(result, time.time())

    def node_problem(self, problem: NodeProblem, exists: bool) -> None:
        """Called when a problem of this node begins or ends. Sends an alert if the problem lasts."""
        self._node_alerts.take(problem, exists)

    def send(self, alerts: Sequence[Alert]) -> None:
        """Sends and logs alerts that another part has written."""
        if alerts:
            self._send(PendingEvents(time.time(), alerts=alerts))

    def record_incidents(self) -> None:
        """Lets the record of incidents take what has changed without a publication."""
        if not self._without_alerts:
            self._queue(PendingEvents(time.time()))

    def alert_team(self, problem: NodeProblem, news: TeamNews) -> None:
        """Sends the alert about a problem to a team, unless the team has no contact that needs it."""
        now = time.time()
        key = ALL_NODES if problem.type.shared else self._node
        alert = team_alert(news, self._shown_node(), key, problem.type, problem.reason, self._config(), now)
        if alert.groups:
            self._send(PendingEvents(now, alerts=[alert]))

    def remind(self, message: AlertReasons, *, is_well: bool, is_critical: bool) -> None:
        """Sends the weekly reminder, unless another node does."""
        now = time.time()
        event = Event.NODE_RECOVERED if is_well else Event.NODE_PROBLEM
        severity = Severity.CRITICAL if is_critical else Severity.WARNING
        alert = reminder_alert(event, ALL_NODES, message, severity, self._config(), now)
        self._send(PendingEvents(now, alerts=[alert]))

    async def keep(self, store: Store) -> None:
        """Writes the logs until cancelled. If the store refuses a write, tries again later.

        First sends the alerts that an earlier process missed or did not deliver. Raises StoreUnreadable only if the
        store cannot be read.
        """
        logged = statuses_of(await store.last_per_subject(STATUS))
        since = time.time() - RESEND_WINDOW
        alerts = await logged_alerts(store, since)
        if self._is_restored:
            await self._give_up(store, alerts, since)
            alerts = []
            since = time.time()
        if not self._statuses.knows_log:
            async with self._using_gate:
                with self._observers.guard("alerts"):
                    await asyncio.to_thread(self._gate.restore, alerts, logged, since, self._config())
        if not self._incidents.is_restored:
            await uninterrupted(self._restore_incidents(await store.last_per_subject(INCIDENT)))
        if self.open_before_start is None:
            self.open_before_start = () if self._is_restored else await open_shared_alerts(store)
            self._node_alerts.resume(alert.problem for alert in self.open_before_start if not alert.is_critical)
        await self._catch_up(logged)
        await self._alerts.resend(store, alerts, since)
        self._is_restored = False
        del alerts  # frees the list, because this method never returns
        await self.log.write(store, logged)

    async def _give_up(self, store: Store, alerts: Sequence[Alert], since: float) -> None:
        """Logs that the undelivered alerts of a backup are not sent, so that no later process sends them either."""
        for alert, groups in await self._alerts.undelivered(store, alerts, since):
            for group in groups:
                for title in map(title_of, group.channels):
                    self.log.delivered(
                        DeliveryResult(alert.number, group.name, title, False, 0, FROM_BACKUP), time.time()
                    )

    async def _restore_incidents(self, logged: Sequence[LogEntry]) -> None:
        await self._record_incidents(partial(self._incidents.restore, logged, self._config(), time.time()), len(logged))

    async def _record_incidents(self, work: Callable[[], Sequence[LogEntry]], size: int) -> None:
        """Changes the record of incidents. An internal error in it must not prevent alerts."""
        async with self._using_gate:
            with self._observers.guard("incidents"):
                self.log.add_incidents(await off_loop(work, size))

    def _clock_stepped(self, step: ClockStep, now: float) -> None:
        self._queue(PendingEvents(now), clock_step=step)

    def _queue(
        self,
        events: PendingEvents,
        changes: Sequence[StatusChange] = (),
        state: EngineState | None = None,
        clock_step: ClockStep | None = None,
    ) -> None:
        self.clocks.look()
        self._without_alerts.append(_Publication(events, changes, self._situation, state, clock_step))
        if self._creating_alerts is None or self._creating_alerts.done():
            self._creating_alerts = asyncio.create_task(self._create_alerts())

    async def _create_alerts(self) -> None:
        """Creates the alerts of each publication, in order. Uses a thread, because many addresses may fail at once."""
        while self._without_alerts and len(self._without_alerts[0].changes) <= MAX_OBJECTS_IN_LOOP:
            await self._create_next_alerts()
        if self._without_alerts:
            await wait_for_operations(MAX_WAIT_FOR_FAILOVER)
            with operation():  # the logs of a large failure wait, or its alerts would fall behind by seconds
                while self._without_alerts:
                    await self._create_next_alerts()

    async def _create_next_alerts(self) -> None:
        events, changes, situation, state, clock_step = self._without_alerts[0]
        size = len(situation.config.documents)
        if clock_step:
            await self._record_incidents(partial(self._incidents.shift, clock_step), size)
        record = partial(self._incidents.advance, state, situation.config, events.at)
        await self._record_incidents(record, size)
        alerts = await self._alerts_for(changes, situation, events.at)
        self._without_alerts.popleft()
        self._send(PendingEvents(events.at, events.statuses, alerts, events.switches))

    async def _alerts_for(self, changes: Sequence[StatusChange], situation: Situation, now: float) -> list[Alert]:
        """The alerts for these changes, and the delayed alerts that are due. Sets the timer for the next due alert."""
        async with self._using_gate:
            if not changes and (self._gate.is_empty or not situation.config.documents):
                return []
            alerts: list[Alert] = []
            due: float | None = time.time() + RETRY_DELAY
            with self._observers.guard("incident_news"):
                situation = replace(
                    situation, news=IncidentNews(self._incidents.tracker, now, self._incidents.naming())
                )
            if self._gate.holds_failures and not changes:  # a lost site with a server and a node is one message
                self._node_alerts.hasten(UNREACHABLE.code)
            with self._observers.guard("alerts"):
                alerts = await asyncio.to_thread(alerts_for, changes, situation, self._gate, now)
                self._note_flapping(self._gate.flapping_addresses)
                due = self._gate.next_due
            if self._gate_timer:
                self._gate_timer.cancel()
            if due is not None:
                self._gate_timer = asyncio.get_running_loop().call_later(due - time.time(), self._release_due_alerts)
            return alerts

    def _note_flapping(self, flapping: Mapping[str, Flaps]) -> None:
        if changed := {name for name, _ in flapping.items() ^ self.flapping.items()}:
            self.flapping = flapping
            self._on_flapping(changed)

    def _release_due_alerts(self) -> None:
        self._queue(PendingEvents(time.time()))

    def _send(self, events: PendingEvents) -> None:
        with self._observers.guard("alert_queue"):
            self._alerts.send(events.alerts)
        with self._observers.guard("log_queue"):
            self.log.add(replace(events, machines=self._machines_in(events)))

    def _machines_in(self, events: PendingEvents) -> Mapping[str, str]:
        """The titles of the addresses that have an alert or a new status."""
        names = {alert.key for alert in events.alerts if alert.kind == Address.kind}
        names.update(name for kind, name in events.statuses if kind == Address.kind)
        return self._situation.config.servers.table_of(names).alone if names else {}

    def _alert_of_node(self, event: Event, problem: NodeProblem, delay: float) -> None:
        with self._observers.guard("problem_texts"):
            self._send_problem(event, problem, delay)

    def _send_problem(self, event: Event, problem: NodeProblem, delay: float) -> None:
        config = self._config()
        now = time.time()
        same_code = (current for current in self._problems.present if current.code == problem.code)
        newest = next(same_code, problem)  # the reason may have changed while the alert was delayed
        if self._is_left_out(event, newest):
            return
        key = ALL_NODES if newest.type.shared else self._node
        reported = self._reported.pop(problem.code, None)
        was_critical = bool(reported and reported.is_critical)
        alert = node_alert(
            event, self._shown_node(), key, newest.type, newest.reason, config, now, was_critical=was_critical
        )
        domains = nsmallest(MAX_LISTED_NAMES, newest.objects.get(AccessDomain.kind, ()))
        alert = replace(alert, access_domains=domains)
        if event is Event.NODE_PROBLEM:
            self._reported[problem.code] = alert
        self._send(PendingEvents(now, alerts=[replace(alert, delay=delay)]))

    def _is_left_out(self, event: Event, problem: NodeProblem) -> bool:
        """Whether to leave out the alert for this event, because there is another alert about its cause, or because
        the primary is being reloaded.

        Problems whose alerts were left out are remembered, so that the alerts about their end are left out too.
        """
        is_about_primary = bool(problem.reason.codes & {*PRIMARY_GONE, HANDOVER.code})
        if event is Event.NODE_PROBLEM and (is_about_primary or self._adds_nothing(problem)):
            self._left_out.add(problem.code)
            return True
        is_left_out = problem.code in self._left_out
        self._left_out.discard(problem.code)
        return is_left_out

    def _adds_nothing(self, problem: NodeProblem) -> bool:
        """Operators know already that many checks of a flapping server fail. And no users stay on one that is down."""
        if problem.type is not CHECKS_OFTEN_FAIL or problem.code in self._reported:
            return False
        others = set(problem.objects.get(Address.kind, ())) - self.flapping.keys()
        statuses = map(self._situation.availability.addresses.get, others)
        return bool(problem.objects) and all(status and not status.anywhere.available for status in statuses)

    async def _catch_up(self, logged: Statuses) -> None:
        """Compares the current statuses with those in the log. Sends alerts for what changed while the node was not
        running, and logs the current statuses.

        The alerts are logged before the statuses. Otherwise the alerts would be lost if the process ended in between.
        """
        missed = self._statuses.missed(logged)
        if self._is_restored:  # a recovery may have come at any time since the backup
            missed = [change for change in missed if change.event in BAD]
        alerts = await self._alerts_for(missed, self._situation, time.time())
        outdated = {
            change.subject for change in missed if self._statuses.newest.get(change.subject) is not change.status
        }
        alerts = [alert for alert in alerts if (alert.kind, alert.key) not in outdated]
        self._statuses.log_was_read(logged)
        with self._observers.guard("alert_queue"):
            self._alerts.send(alerts)
        self.log.add_first(PendingEvents(time.time(), alerts=alerts))
        self._queue(PendingEvents(time.time(), dict(self._statuses.newest)))


class _DelayedProblem(NamedTuple):
    problem: NodeProblem
    since: float
    timer: asyncio.TimerHandle


class NodeAlerts:
    """Calls `alert` when a problem has lasted for `delay` seconds, and again when it has ended. Its last argument is
    the time for which the alert was delayed."""

    def __init__(self, alert: Callable[[Event, NodeProblem, float], None], delay: float) -> None:
        self._alert = alert
        self._delay = delay
        self._new: dict[str, _DelayedProblem] = {}
        self._alerted: set[str] = set()
        self._open_before_start: set[str] = set()

    def take(self, problem: NodeProblem, exists: bool) -> None:
        """Called when a problem begins or spreads, and when it ends."""
        code = problem.code
        if exists and not problem.type.has_alert:
            self._cancel(code)
            return
        if exists and problem.is_resumed and code not in self._alerted:
            self._alerted.add(code)
            return
        if exists:
            if code not in self._new:
                own_delay = problem.type.alert_delay
                delay = self._delay if own_delay is None else own_delay
                loop = asyncio.get_running_loop()
                timer = loop.call_later(delay, self._lasts, problem, delay)
                self._new[code] = _DelayedProblem(problem, loop.time(), timer)
            return
        self._cancel(code)
        if code in self._alerted or code in self._open_before_start:
            self._alerted.discard(code)
            self._open_before_start.discard(code)
            self._alert(Event.NODE_RECOVERED, problem, 0.0)

    def hasten(self, code: str) -> None:
        """Ends the delay of a problem now, if it has one."""
        if delayed := self._new.get(code):
            delayed.timer.cancel()
            self._lasts(delayed.problem, asyncio.get_running_loop().time() - delayed.since)

    def resume(self, problems: Iterable[str]) -> None:
        """Takes the warnings that an earlier process has sent. They get an end, even if they are critical now."""
        self._open_before_start = {warning.code for warning in WITHOUT_PAGE}.intersection(problems)

    def _cancel(self, code: str) -> None:
        if delayed := self._new.pop(code, None):
            delayed.timer.cancel()

    def _lasts(self, problem: NodeProblem, delay: float) -> None:
        del self._new[problem.code]
        self._alerted.add(problem.code)
        self._alert(Event.NODE_PROBLEM, problem, delay)
