"""Converts between events and log entries of the store, and queues events until the store can be written.

The size of the queue is limited, but the newest statuses are never dropped."""

from collections import ChainMap, deque
from collections.abc import Hashable, Iterator, Mapping, Sequence
from dataclasses import asdict, dataclass, field, replace
from typing import Any, cast

from trunkline.alerts.alert import AffectedUsers, Alert
from trunkline.documents.access_domain import AccessDomain
from trunkline.documents.contact_group import ContactGroup, Event, Severity
from trunkline.health.events import AlertReasons, StatusRecord, Subject, SubjectKey
from trunkline.node.alerting.moments import moment_entry, shared_content
from trunkline.node.alerting.status_tracker import Statuses, not_logged
from trunkline.node.answers.saved_state import read_status, status_json
from trunkline.reasons.reason import read_reason
from trunkline.results.answers import AnswerChange
from trunkline.results.logs import DeliveryResult
from trunkline.store.contract import ALERT, DELIVERY, STATUS, SWITCH, LogEntry

MAX_WAITING_PUBLICATIONS = 1000
"""The maximum number of publications in the queue. Above it, the oldest publications are merged. A merge keeps the
alerts and the last status of each subject, but drops the changed answers of the earlier publication."""

MAX_ROWS = 100_000
"""The maximum number of log entries in the queue. Above it, the oldest publications are merged in the same way."""

MAX_ALERTS = 10_000
"""The maximum number of alerts that are kept when publications are merged. The oldest alerts are dropped."""

ROWS_AT_ONCE = 10_000
"""Maximum number of log entries that are written together, unless a single publication has more."""


@dataclass(frozen=True, slots=True)
class PendingEvents:
    """The events of one publication: new statuses, alerts, and changed answers (`switches`)."""

    at: float
    statuses: Statuses = field(default_factory=dict)
    alerts: Sequence[Alert] = ()
    switches: Sequence[AnswerChange] = ()
    machines: Mapping[str, str] = frozendict()
    """The titles of their addresses, where they differ from the names. Entries keep them beyond a removal."""

    @property
    def rows(self) -> int:
        """The maximum number of log entries for these events."""
        return len(self.statuses) + len(self.alerts) + len(self.switches)

    def joined(self, later: PendingEvents) -> PendingEvents:
        """Combines these events with `later` events. Of the changed answers, only those in `later` are kept."""
        alerts = (*self.alerts, *later.alerts)[-MAX_ALERTS:]
        return PendingEvents(
            later.at, self.statuses | later.statuses, alerts, later.switches, {**self.machines, **later.machines}
        )


class PendingQueue:
    """The waiting events, oldest first."""

    def __init__(self) -> None:
        self._waiting: deque[PendingEvents] = deque()

    def __bool__(self) -> bool:
        return bool(self._waiting)

    def append(self, events: PendingEvents) -> None:
        """Adds events at the end, unless they are empty."""
        if events.rows:
            self._waiting.append(events)
            self._shrink_to_limits()

    def put_back(self, events: Sequence[PendingEvents]) -> None:
        """Puts events back at the beginning."""
        self._waiting.extendleft(reversed(events))
        self._shrink_to_limits()

    def take(self) -> list[PendingEvents]:
        """Removes and returns the oldest publications: as many as fit into ROWS_AT_ONCE entries, but at least one."""
        taken: list[PendingEvents] = []
        rows = 0
        while self._waiting and (not taken or rows + self._waiting[0].rows <= ROWS_AT_ONCE):
            taken.append(self._waiting.popleft())
            rows += taken[-1].rows
        return taken

    def _shrink_to_limits(self) -> None:
        """Combines the oldest publications until the queue is within its limits."""
        waiting = self._waiting
        while self._is_too_large():
            oldest = waiting.popleft()
            waiting[0] = oldest.joined(waiting[0])

    def _is_too_large(self) -> bool:
        if len(self._waiting) > MAX_WAITING_PUBLICATIONS:
            return True
        return len(self._waiting) > 1 and sum(events.rows for events in self._waiting) > MAX_ROWS


def entries_of(publications: Sequence[PendingEvents], logged: Statuses) -> tuple[list[LogEntry], Statuses]:
    """Returns the log entries to write, alerts first, and the statuses that these entries record.

    `logged` has, for each subject, the last status that is already in the log.
    """
    entries = [_with_machine(alert_entry(alert), events) for events in publications for alert in events.alerts]
    written: Statuses = {}
    for events in publications:
        new_statuses = not_logged(events.statuses, ChainMap(written, logged))
        written |= new_statuses
        entries += (_with_machine(entry, events) for entry in _status_entries(new_statuses))
        entries += _switch_entries(events.at, events.switches)
        if events.switches:
            entries.append(moment_entry(events.at, events.switches))
    return entries, written


def _with_machine(entry: LogEntry, events: PendingEvents) -> LogEntry:
    machine = events.machines.get(entry.key) if entry.kind == "address" else None
    return replace(entry, body={**entry.body, "machine": machine}) if machine else entry


def statuses_of(entries: Sequence[LogEntry]) -> Statuses:
    """The statuses in these entries, by subject. The last entry of a subject counts."""
    return {(cast(Subject, entry.kind), entry.key): _status(entry) for entry in entries}


def _status(entry: LogEntry) -> StatusRecord:
    body = entry.body
    status = read_status(entry.body)
    return StatusRecord(
        health=status.health,
        available=status.available,
        enabled=body["enabled"],
        reason=status.reason,
        held=body.get("held", False),
        at=entry.at,
        planned=body.get("planned", False),
        lines=status.lines,
        responding=status.responding,
        by_outlook=status.by_outlook,
    )


def _status_entries(statuses: Statuses) -> Iterator[LogEntry]:
    """Subjects with the same status share one body, which the store then encodes once."""
    bodies: dict[Hashable, Mapping[str, Any]] = {}
    for subject, status in statuses.items():
        has_uncompared_fields = status.lines or status.responding or status.by_outlook
        content = id(status) if has_uncompared_fields else status
        body = bodies.get(content)
        if body is None:
            body = status_entry(subject, status).body
            bodies[content] = body
        yield LogEntry(STATUS, status.at, *subject, body)


def status_entry(subject: SubjectKey, status: StatusRecord) -> LogEntry:
    """The entry for a new status of an address or a pool."""
    body = {
        **status_json(status.status),
        "enabled": status.enabled,
        "because": status.because,
        "held": status.held,
        "planned": status.planned,
    }
    return LogEntry(STATUS, status.at, *subject, body)


def _switch_entries(at: float, changes: Sequence[AnswerChange]) -> Iterator[LogEntry]:
    """Names with the same change share one body, which the store then encodes once."""
    bodies: dict[Hashable, Mapping[str, Any]] = {}
    for change in changes:
        content = shared_content(change)
        if content not in bodies:
            bodies[content] = switch_entry(at, change).body
        yield LogEntry(SWITCH, at, AccessDomain.kind, change.access_domain, bodies[content])


def switch_entry(at: float, change: AnswerChange) -> LogEntry:
    """The entry for a changed answer on one line of an access domain."""
    body: dict[str, Any] = {
        "line": change.line,
        "before": list(change.before),
        "after": list(change.after),
        "because": change.because,
        "reason": change.reason.as_json(),
    }
    if change.regions:
        body["regions"] = change.regions.as_json()
    return LogEntry(SWITCH, at, AccessDomain.kind, change.access_domain, body)


def alert_entry(alert: Alert) -> LogEntry:
    """The entry for an alert."""
    body: dict[str, Any] = {
        "event": str(alert.event),
        "title": alert.title,
        "body": alert.body,
        "groups": list(alert.groups),
        "severity": str(alert.severity),
        "follows": list(alert.caused_by_addresses),
        "flapping": alert.is_flapping,
        "not_sent": alert.not_sent.as_json() if alert.not_sent else None,
    }
    if alert.problem:
        body["problem"] = alert.problem
    if alert.users:
        body |= alert.users._asdict()
    if alert.reasons:
        body |= {"title_reason": alert.reasons.title.as_json(), "reason": alert.reasons.body.as_json()}
    return LogEntry(ALERT, alert.at, alert.kind, alert.key, body)


def alert_of(entry: LogEntry) -> Alert:
    """The alert in a log entry, with its number in the log."""
    body = entry.body
    event = Event(body["event"])
    groups = tuple(body["groups"])
    alert = Alert(entry.number, entry.at, event, entry.kind, entry.key, body["title"], body["body"], groups)
    not_sent = body.get("not_sent")
    return replace(
        alert,
        reasons=_reasons_of(body) if groups else None,  # they are only needed to send the alert again
        severity=Severity(body.get("severity", "warning")),
        not_sent=read_reason(not_sent, not_sent["code"]) if not_sent else None,
        caused_by_addresses=tuple(body.get("follows", ())),
        is_flapping=body.get("flapping", False),
        problem=body.get("problem", ""),
        users=AffectedUsers(*(body[name] for name in AffectedUsers._fields)) if "incident" in body else None,
    )


def _reasons_of(body: Mapping[str, Any]) -> AlertReasons:
    """Title and body of a logged alert as data. An entry may have only the English texts."""
    title = read_reason(body.get("title_reason"), body["title"])
    return AlertReasons(title, read_reason(body.get("reason"), body["body"]))


def delivery_entry(at: float, outcome: DeliveryResult, alert: int) -> LogEntry:
    """The entry for the result of a delivery. `alert` is the number of the alert in the log."""
    return LogEntry(DELIVERY, at, ContactGroup.kind, outcome.group, asdict(replace(outcome, alert=alert)))
