"""Makes messages of the alerts that share a cause: one when it begins, one if it gets worse, and one when it ends.

A site has a server and a node, and loses its power. The first message says that the server is down, and that the node
cannot be reached. That the node sends no reports either adds nothing, so that alert is kept. The second message has it,
with the three recoveries.

This module has no clock: `now` is in seconds of a monotonic clock.
"""

import math
from collections.abc import Callable, Iterable, Sequence
from dataclasses import dataclass, field, replace
from itertools import count

from trunkline.alerts.alert import Alert
from trunkline.alerts.deaths import where_dead
from trunkline.alerts.gate import MAX_WAIT, Gate
from trunkline.alerts.kept import Addressed, Kept
from trunkline.documents.contact_group import BAD, ContactGroup, Severity
from trunkline.health.events import alert_event
from trunkline.reasons.durations import DAY
from trunkline.results import problem_types

SYMPTOMS = frozenset(
    problem_type.code
    for problem_type in (
        problem_types.NETWORK_DOWN,
        problem_types.RESOLVER_DOWN,
        problem_types.CANNOT_CHECK,
        problem_types.HOSTS_UNRESOLVED,
        problem_types.LOCATIONS_SILENT,
        problem_types.LOCATIONS_CUT_OFF,
        problem_types.LOCATIONS_DISAGREE,
        problem_types.AGENTS_WITH_ONE_NODE,
        problem_types.UNREACHABLE,
        problem_types.URL_FAILS,
        problem_types.OWN_URL_FAILS,
        problem_types.DIFFERS,
        problem_types.LAGS,
        problem_types.DEMAND_INCOMPLETE,
    )
)
"""The node problems that a lost machine or link causes, often several at once."""

CONSEQUENCES = frozenset(
    problem_type.code
    for problem_type in (
        problem_types.BRAKE,
        problem_types.OVERLOAD,
        problem_types.SPILLING,
        problem_types.CHECKS_OFTEN_FAIL,
    )
)
"""The node problems that failing servers cause. Each one that is neither this nor a symptom is a cause of its own."""

CONSEQUENCE_SPREAD = 180.0
"""Seconds after a failure in which a consequence belongs to it. Caches must expire before the load is measured."""

CONSEQUENCE_WAIT = MAX_WAIT + 1
"""Seconds for which a consequence waits for the alerts of its servers."""

SYMPTOM_SPREAD = 60.0
"""Seconds between the beginnings of a symptom and of another failure, up to which they have one cause."""

END_WAIT = 30.0
"""Seconds for which servers must stay up before the end is sent, unless `flapping_seconds` is shorter."""

PARTIAL_END_WAIT = 60.0
"""Seconds for which recoveries wait for the others of their cause."""

RETRY_WAIT = 1.0
"""Seconds until an end is considered again, if one of its servers has failed anew."""

LONGEST_KEEP = 300.0
"""Seconds after which a kept failure gets a message of its own, if it lasts."""

MAX_KEPT = 100_000
"""The maximum number of alerts that wait for the next message about one cause."""

_cause_numbers = count(1)


@dataclass(eq=False)
class _Cause:
    """What contacts know about one cause, and what they have yet to learn."""

    number: int = field(default_factory=lambda: next(_cause_numbers))
    has_servers: bool = False
    server_names: set[str] = field(default_factory=set)
    """The names of its servers that have several addresses."""
    last_failure: float = -math.inf
    """When the newest failure began, in seconds since the epoch."""
    last_change: float = -math.inf
    last_server_change: float = -math.inf
    failing: set[str] = field(default_factory=set)
    """The IDs of the alerts that have not been resolved."""
    symptoms: dict[str, set[str]] = field(default_factory=dict)
    """The titles of the symptoms so far, by ID."""
    flapping: set[str] = field(default_factory=set)
    """The IDs of the objects whose last alert says that they are flapping."""
    told: dict[str, Alert] = field(default_factory=dict)
    """The last failure of each object that has needed a message, by ID, until its recovery is sent."""
    messages: int = 0
    quiet_until: float = -math.inf
    """After the second message, only what is new or critical needs another before this time."""
    told_of_symptom: set[tuple[str, Severity]] = field(default_factory=set)
    """The contact groups that have been sent a symptom, each with its severity."""
    kept: Kept = field(default_factory=Kept)
    news: dict[str, float] = field(default_factory=dict)
    """The kept failures that need a message, by ID, each with the time at which it is due."""
    overdue_at: dict[str, float] = field(default_factory=dict)
    """The other kept failures that last, by ID, each with the time at which it has waited long enough."""
    recoveries: dict[str, Alert] = field(default_factory=dict)
    """The kept recoveries that still hold, by ID."""
    machines: dict[str, dict[str, Alert]] = field(default_factory=dict)
    """Those of `told` that are about addresses, by endpoint and ID."""
    renamed: dict[str, float] = field(default_factory=dict)
    """The kept failures that only give a known one another ID, each with the time at which it is due."""


class Grouping:
    """Pass all alerts to `add`. Then call `take_due`, and call it again at the time `next_due`.

    The `gate` knows of the failures that have no alert yet. `as_of_now` returns an end as it is true now, or None
    while it is not known to be true.
    """

    def __init__(self, gate: Gate, as_of_now: Callable[[Alert], Alert | None] = lambda end: end) -> None:
        self._gate = gate
        self._as_of_now = as_of_now
        self._doubted: dict[str, Addressed] = {}
        """The ends that were not known to be true when their message was due, by ID."""
        self._dropped: list[Addressed] = []
        self._causes: list[_Cause] = []
        self._by_incident: dict[str, _Cause] = {}
        self._by_id: dict[str, _Cause] = {}
        self._withdrawn: dict[str, Sequence[ContactGroup]] = {}
        """Who waits for the end of a failure whose recovery stopped being true before it was sent, by ID."""
        self.next_due: float | None = None

    @property
    def oldest_kept(self) -> float:
        """The time of the oldest alert that waits, in seconds since the epoch; infinite if there is none."""
        return min((next(iter(cause.kept)).alert.at for cause in self._causes if cause.kept), default=math.inf)

    def is_failing(self, alert: Alert) -> bool:
        """Whether a failure with the ID of this alert was added, and its end was not."""
        cause = self._by_id.get(alert.id)
        return cause is not None and alert.id in cause.failing

    def add(self, addressed: Addressed, now: float) -> None:
        """Keeps an alert until its message is due."""
        alert = addressed.alert
        if alert.follows_edit and self._cancel_end(alert):
            self._dropped.append(addressed)
            return
        if alert.event not in BAD and self._cancel_renamed(alert, now) and alert.is_withdrawal:
            self._dropped.append(addressed)
            return
        self._drop_doubted(alert.id)
        cause = self._cause_of(alert)
        self._move(alert.id, cause)
        self._withdrawn.pop(alert.id, None)
        cause.last_change = now
        if not alert.problem:
            cause.last_server_change = now
        if alert.event in BAD:
            _note_failure(cause, addressed, now, self._wait_for_servers(alert))
        else:
            alert = replace(alert, endpoints=cause.told.get(alert.id, alert).endpoints)
            _note_recovery(cause, alert, now)
        cause.kept.add(Addressed(alert, addressed.groups))

    def take_dropped(self) -> list[Addressed]:
        """Removes and returns the alerts that are never sent, because later ones have made them needless."""
        dropped = self._dropped
        self._dropped = []
        return dropped

    def _cancel_end(self, failure: Alert) -> bool:
        """Returns whether the last message about this object is still true. An end that waits is then dropped."""
        cause = self._by_id.get(failure.id)
        told = cause.told.get(failure.id) if cause else None
        if not (cause and told and _covers(told, failure)):
            return False
        self._dropped += _take_ends(cause, {failure.id})
        self._drop_doubted(failure.id)
        return True

    def _cancel_renamed(self, end: Alert, now: float) -> bool:
        """Returns whether contacts have never heard of this ID. Its failure is then dropped."""
        cause = self._by_id.get(end.id)
        if cause is None or not end.is_end or end.id not in cause.renamed:
            return False
        self._dropped += cause.kept.take_all(end.id)
        _forget_failure(cause, end.id)
        cause.last_server_change = now
        return True

    def _drop_doubted(self, id: str) -> None:
        if id in self._doubted:
            self._dropped.append(self._doubted.pop(id))

    def note_unsent(self, alert: Alert, now: float) -> bool:
        """Follows an alert that this node does not send, such as that of a silenced server. A failure withdraws the
        recovery that waits, and the next recovery takes its place. Returns whether anything has changed."""
        if alert.event not in BAD:
            groups = self._withdrawn.get(alert.id)
            if groups:
                self.add(Addressed(alert, groups), now)
            return bool(groups)
        cause = self._by_id.get(alert.id)
        if cause is None or alert.id not in cause.recoveries:
            return False
        self._withdrawn[alert.id] = next((groups for _, groups in _take_ends(cause, {alert.id})), ())
        return True

    def take_due(self, now: float, flapping_seconds: float) -> list[Addressed]:
        """Removes and returns the alerts of the messages that are due."""
        for end, groups in list(self._doubted.values()):
            if present := self._as_of_now(end):
                del self._doubted[end.id]
                self.add(Addressed(present if present.is_withdrawal else end, groups), now)
        due_alerts = []
        due_times = []
        for cause in self._causes:
            due = self._due_time(cause, now, flapping_seconds)
            if due <= now and self._set_doubted_aside(cause):
                due = self._due_time(cause, now, flapping_seconds)
            if due <= now:
                due_alerts += [Addressed(self._as_sent(alert, cause), groups) for alert, groups in cause.kept]
                _note_message(cause, quiet_until=now + flapping_seconds)
            elif due < math.inf:
                due_times.append(due)
            cause.kept.limit_to(MAX_KEPT)
        if self._doubted:
            due_times.append(now + RETRY_WAIT)
        self.next_due = min(due_times, default=None)
        self._forget(now)
        return due_alerts

    def _set_doubted_aside(self, cause: _Cause) -> bool:
        """Takes the ends that may be untrue out of the next message. Returns whether there were any."""
        doubted = {id for id, end in cause.recoveries.items() if self._is_outdated(end)}
        self._doubted |= {addressed.alert.id: addressed for addressed in _take_ends(cause, doubted)}
        return bool(doubted)

    def _is_outdated(self, end: Alert) -> bool:
        """A recovery that has become a withdrawal must wait like one."""
        present = self._as_of_now(end)
        return present is None or (present.is_withdrawal and not end.is_withdrawal)

    def _as_sent(self, alert: Alert, cause: _Cause) -> Alert:
        present = self._as_of_now(alert) if cause.recoveries.get(alert.id) is alert else None
        return replace(present or alert, cause=cause.number)

    def _wait_for_servers(self, alert: Alert) -> float:
        """The brake is reported before the gate has seen the failures that it holds."""
        if _code_of(alert) == problem_types.BRAKE.code:
            return CONSEQUENCE_WAIT
        if not self._gate.holds_failures:
            return 0.0
        if _is_consequence(alert):
            return CONSEQUENCE_WAIT
        return MAX_WAIT if _is_symptom(alert) else 0.0

    def _due_time(self, cause: _Cause, now: float, flapping_seconds: float) -> float:
        due = min([*cause.news.values(), *cause.overdue_at.values()], default=math.inf)
        if cause.renamed:  # in the midst of edits, the message would soon be outdated
            due = min(due, max(min(cause.renamed.values()), cause.last_server_change + PARTIAL_END_WAIT))
        awaits_first_message = cause.has_servers and cause.news and not cause.messages
        if cause.recoveries and not awaits_first_message:
            last_change = cause.last_server_change if _has_server_recovered(cause) else cause.last_change
            end = last_change + _end_wait(cause, flapping_seconds)
            is_doubtful = end <= now and any(map(self._has_failed_again, cause.recoveries.values()))
            due = min(due, now + RETRY_WAIT if is_doubtful else end)
        return due

    def _has_failed_again(self, recovery: Alert) -> bool:
        may_be_renamed = recovery.is_withdrawal and self._gate.holds_failures
        return may_be_renamed or self._gate.holds_failure(recovery.kind, recovery.key)

    def _cause_of(self, alert: Alert) -> _Cause:
        known = self._by_id.get(alert.id)
        if alert.event not in BAD:
            cause = known or self._by_incident.get(alert.incident_id)
        elif _is_symptom(alert):
            has_returned = known and alert.title in known.symptoms.get(alert.id, ()) and alert.id not in known.failing
            cause = known if has_returned else _nearest(self._causes, alert)
        elif _is_consequence(alert):
            cause = self._failure_before(alert) or known
        elif alert.problem:
            cause = known
        else:
            cause = self._of_dead_machine(alert) or self._by_incident.get(alert.incident_id) or known
            cause = cause or self._of_same_server(alert) or self._symptoms_before(alert)
        if cause is None:
            cause = _Cause()
            self._causes.append(cause)
        if not alert.problem:
            cause.has_servers = True
            cause.server_names.update(part.server.name for part in alert.parts)
            self._by_incident[alert.incident_id] = cause
        return cause

    def _failure_before(self, alert: Alert) -> _Cause | None:
        """The cause of a consequence. If the alerts of its servers still wait, another consequence may have come."""
        reported = _nearest((cause for cause in self._causes if cause.has_servers), alert, CONSEQUENCE_SPREAD)
        return reported or _nearest((cause for cause in self._causes if cause.news), alert)

    def _of_dead_machine(self, alert: Alert) -> _Cause | None:
        causes = self._causes if alert.follows_edit else ()
        return next((cause for cause in causes if any(map(cause.machines.get, alert.endpoints))), None)

    def _of_same_server(self, alert: Alert) -> _Cause | None:
        """The addresses of a server can be in several incidents, as when its drain ends before its checks pass."""
        names = {part.server.name for part in alert.parts}
        return _nearest((cause for cause in self._causes if not names.isdisjoint(cause.server_names)), alert)

    def _symptoms_before(self, alert: Alert) -> _Cause | None:
        return _nearest((cause for cause in self._causes if not cause.has_servers), alert)

    def _move(self, id: str, cause: _Cause) -> None:
        """Keeps the alerts of one subject in order. Otherwise an old recovery could follow a new failure."""
        former = self._by_id.get(id, cause)
        self._by_id[id] = cause
        if former is cause:
            return
        _forget_failure(former, id)
        cause.kept.add(*former.kept.take_all(id))

    def _forget(self, now: float) -> None:
        """A failure that lasts is forgotten too, because a server that is deleted never recovers."""
        over = {
            cause for cause in self._causes if not cause.kept and (not cause.failing or now - cause.last_change > DAY)
        }
        if over:
            self._causes = [cause for cause in self._causes if cause not in over]
            self._by_incident = {id: cause for id, cause in self._by_incident.items() if cause not in over}
            self._by_id = {id: cause for id, cause in self._by_id.items() if cause not in over}


def _take_ends(cause: _Cause, ids: set[str]) -> list[Addressed]:
    """Removes and returns the ends that wait for these IDs, whose failures then last."""
    cause.failing |= ids
    ends = []
    for id in sorted(ids):
        if cause.recoveries.pop(id, None):
            ends += cause.kept.take_last(id)
    return ends


def _forget_failure(cause: _Cause, id: str) -> None:
    cause.failing.discard(id)
    _forget_told(cause, id)
    for by_id in (cause.news, cause.overdue_at, cause.recoveries, cause.renamed):
        by_id.pop(id, None)


def _note_told(cause: _Cause, alert: Alert) -> None:
    _forget_told(cause, alert.id)
    cause.told[alert.id] = alert
    for endpoint in alert.endpoints if alert.kind == "address" else ():
        cause.machines.setdefault(endpoint, {})[alert.id] = alert


def _forget_told(cause: _Cause, id: str) -> None:
    told = cause.told.pop(id, None)
    for endpoint in told.endpoints if told else ():
        cause.machines.get(endpoint, {}).pop(id, None)


def _note_message(cause: _Cause, quiet_until: float) -> None:
    if any(map(_is_symptom, cause.recoveries.values())):
        cause.told_of_symptom = set()
    for id in cause.recoveries:
        _forget_told(cause, id)
    cause.messages += 1
    if cause.messages > 1 and cause.has_servers:
        cause.quiet_until = quiet_until
    cause.kept = Kept()
    cause.news = {}
    cause.overdue_at = {}
    cause.recoveries = {}
    cause.renamed = {}


def _note_failure(cause: _Cause, addressed: Addressed, now: float, wait: float) -> None:
    alert = addressed.alert
    cause.failing.add(alert.id)
    end = cause.recoveries.pop(alert.id, None)
    if alert.follows_edit and alert.id not in cause.told and _knows_machines(cause, alert):
        _note_told(cause, alert)
        cause.renamed[alert.id] = now + LONGEST_KEEP
        return
    if end and end.is_withdrawal:
        _forget_told(cause, alert.id)
    if _is_symptom(alert):
        is_news = _note_symptom(cause, addressed)
    else:
        is_news = bool(alert.problem) or not _repeats_failure(cause, alert, now)
    if is_news:
        cause.news[alert.id] = max(now + wait, cause.quiet_until) if _is_mild_consequence(alert) else now + wait
        _note_told(cause, alert)
    elif _has_told_of_users(cause, alert):
        cause.overdue_at.pop(alert.id, None)
    elif not _has_stayed_out(cause, alert):
        cause.overdue_at.setdefault(alert.id, now + LONGEST_KEEP)
    if _is_symptom(alert) or not alert.problem or (_is_consequence(alert) and not cause.has_servers):
        cause.last_failure = alert.at - alert.delay
    if alert.is_flapping:
        cause.flapping.add(alert.id)
    else:
        cause.flapping.discard(alert.id)


def _note_symptom(cause: _Cause, addressed: Addressed) -> bool:
    """Returns whether it needs a message. The first does, the first critical one, and one that has spread, such as to a
    second node."""
    alert = addressed.alert
    has_spread = alert.id in cause.symptoms and alert.title not in cause.symptoms[alert.id]
    is_watched = alert.id in cause.told or _code_of(alert) == problem_types.UNREACHABLE.code
    cause.symptoms.setdefault(alert.id, set()).add(alert.title)
    told = {(group.name, severity) for group in addressed.groups for severity in (alert.severity, Severity.WARNING)}
    is_first = not told <= cause.told_of_symptom
    cause.told_of_symptom |= told
    return is_first or (has_spread and is_watched) or _is_first_loss(cause, alert)


def _is_first_loss(cause: _Cause, alert: Alert) -> bool:
    """Whether a machine is lost, and contacts know only that locations disagree."""
    is_loss = _code_of(alert) in (problem_types.LOCATIONS_SILENT.code, problem_types.UNREACHABLE.code)
    return is_loss and set(map(_code_of, cause.told.values())) == {problem_types.LOCATIONS_DISAGREE.code}


def _repeats_failure(cause: _Cause, alert: Alert, now: float) -> bool:
    """Whether contacts know that this object fails, and need not hear it again.

    Locations find a half-dead server down one after the other. In the end it stops flapping, and stays out.
    """
    told = cause.told.get(alert.id)
    if told is None or told.incident_id != alert.incident_id or _harm(alert) > _harm(told) or alert.is_death:
        return False
    return _has_stayed_out(cause, alert) or now < cause.quiet_until


def _knows_machines(cause: _Cause, alert: Alert) -> bool:
    """Whether the contacts of this failure have heard as much about its machines, under any name."""
    of_machines = (cause.machines.get(endpoint, {}).values() for endpoint in alert.endpoints)
    return bool(alert.endpoints) and all(any(_covers(told, alert) for told in failures) for failures in of_machines)


def _covers(told: Alert, alert: Alert) -> bool:
    """Whether a failure is no worse than one that was told, and has no further contacts."""
    if not (told.change and alert.change) or told.is_flapping or alert.is_critical > told.is_critical:
        return False
    kind, _ = alert.change.subject
    before = told.change.status
    status = alert.change.status
    is_worse = alert_event(kind, before, status) in BAD or where_dead(status) > where_dead(before)
    is_other_machine = kind == "address" and alert.endpoints != told.endpoints
    return not (is_worse or is_other_machine) and set(alert.groups) <= set(told.groups)


def _is_still_failing(cause: _Cause, end: Alert) -> bool:
    """Whether an object is withdrawn, while the failure of its machine goes on under another ID."""
    endpoints = end.endpoints if end.is_withdrawal else ()
    return any(not cause.failing.isdisjoint(cause.machines.get(endpoint, ())) for endpoint in endpoints)


def _has_told_of_users(cause: _Cause, alert: Alert) -> bool:
    """Whether the last message about this server has already said what the alert says about users."""
    told = cause.told.get(alert.id)
    if not (told and told.incident and alert.incident and alert.incident.headline):
        return False
    return alert.incident.headline == told.incident.headline


def _has_stayed_out(cause: _Cause, alert: Alert) -> bool:
    return alert.id in cause.flapping and not alert.is_flapping


def _harm(alert: Alert) -> tuple[bool, bool]:
    return alert.is_critical, alert.users is not None


def _note_recovery(cause: _Cause, alert: Alert, now: float) -> None:
    """A failure that is over before its message waits for the others of its incident, as it would if it lasted.

    If contacts know the cause already, it waits for the end: a half-dead server is up for a moment again and again.
    """
    cause.failing.discard(alert.id)
    cause.flapping.discard(alert.id)
    cause.overdue_at.pop(alert.id, None)
    cause.recoveries[alert.id] = alert
    if _is_consequence(alert) and cause.has_servers:
        cause.news.pop(alert.id, None)
    if alert.problem or alert.id not in cause.news:
        return
    if cause.messages:
        del cause.news[alert.id]
        _forget_told(cause, alert.id)
    else:
        lasted = max(0.0, alert.at - cause.last_failure)
        cause.news[alert.id] = now + MAX_WAIT - lasted


def _end_wait(cause: _Cause, flapping_seconds: float) -> float:
    """The seconds without a change after which recoveries are sent. A link that comes and goes is one failure."""
    awaits_servers = cause.has_servers and cause.failing
    if awaits_servers and all(map(_is_mild_consequence, cause.recoveries.values())):
        return DAY
    if (cause.symptoms or awaits_servers) and not _has_server_recovered(cause):
        return max(PARTIAL_END_WAIT if cause.failing else END_WAIT, flapping_seconds)
    if all(_is_still_failing(cause, end) for end in cause.recoveries.values()):
        return LONGEST_KEEP
    if cause.failing:
        return PARTIAL_END_WAIT
    return min(END_WAIT, flapping_seconds) if cause.has_servers else 0.0


def _has_server_recovered(cause: _Cause) -> bool:
    return any(not recovery.problem for recovery in cause.recoveries.values())


def _nearest(causes: Iterable[_Cause], alert: Alert, spread: float = SYMPTOM_SPREAD) -> _Cause | None:
    """The cause whose newest failure began at about the same time as that of this alert."""

    def distance(cause: _Cause) -> float:
        return abs(alert.at - alert.delay - cause.last_failure)

    return min((cause for cause in causes if distance(cause) <= spread), key=distance, default=None)


def _is_symptom(alert: Alert) -> bool:
    return _code_of(alert) in SYMPTOMS


def _is_consequence(alert: Alert) -> bool:
    return _code_of(alert) in CONSEQUENCES


def _is_mild_consequence(alert: Alert) -> bool:
    return _is_consequence(alert) and alert.severity is Severity.WARNING


def _code_of(alert: Alert) -> str:
    code, _, _ = alert.problem.partition("/")
    return code
