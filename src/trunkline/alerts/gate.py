"""Decides which changes of status are sent: not those of planned work, and not each one of a flapping server.

It has no clock: times are arguments, in seconds since the epoch.
"""

from __future__ import annotations

import math
from collections.abc import Iterable, Iterator, Mapping
from dataclasses import dataclass, replace

from trunkline.alerts.text import Alert
from trunkline.documents.config import Config
from trunkline.documents.contact_group import BAD, Event, Severity
from trunkline.documents.failover_time import detection_time
from trunkline.health.availability import Availability, Health
from trunkline.health.events import StatusChange, StatusRecord, SubjectKey, alert_event, in_maintenance, is_degraded
from trunkline.reasons.reason import Reason

_RECOVERIES = {"address": Event.ADDR_RESUME, "pool": Event.ADDR_POOL_AVAILABLE}


@dataclass(frozen=True, slots=True)
class Decision:
    """`not_sent` says why an alert is only logged. `is_flapping`: those that follow are too, until it is stable."""

    severity: Severity
    not_sent: Reason | None = None
    is_flapping: bool = False


@dataclass(slots=True)
class _Sent:
    """What was last sent about a subject. `severity` is the worst since it failed, None after its recovery."""

    severity: Severity | None = None
    recovered: float = -math.inf
    is_flapping: bool = False

    def note(self, is_problem: bool, severity: Severity, at: float) -> Severity:
        """Called for an alert that is sent. Returns the worst severity since the failure."""
        worst = Severity.CRITICAL if Severity.CRITICAL in (severity, self.severity) else severity
        self.severity, self.recovered = (worst, self.recovered) if is_problem else (None, at)
        return worst


class Gate:
    """Pass all changes through `ready`, and what it returns to `decide`. Call `ready` also at the time `next_due`,
    and after changes of documents unless it `is_empty`."""

    def __init__(self) -> None:
        self._sent: dict[SubjectKey, _Sent] = {}
        self._degraded: dict[SubjectKey, tuple[float, StatusChange]] = {}
        self._flapping: dict[SubjectKey, tuple[float, StatusChange]] = {}
        """Both have the last change of a subject, and when it is due unless another one follows."""
        self._short_failures: dict[SubjectKey, float] = {}
        """When the last failure on some lines ended that was too short for an alert."""

    @property
    def is_empty(self) -> bool:
        """Whether it remembers nothing."""
        return not (self._sent or self._degraded)

    @property
    def next_due(self) -> float | None:
        """When `ready` has more to return; None if nothing waits."""
        return min((due for due, _ in (*self._degraded.values(), *self._flapping.values())), default=None)

    def ready(
        self, changes: Iterable[StatusChange], config: Config, availability: Availability, now: float
    ) -> list[StatusChange]:
        """The changes to make alerts of now.

        The monitors of a server do not notice a failure or recovery at the same time. So it counts as degraded only
        when all have had the time for it. Nor do locations, so the same applies to one that is down for some lines.
        """
        self._forget_disabled(config)
        found = []
        for change in changes:
            if waiting := self._degraded.pop(change.subject, None):
                before = waiting[1].before
                event = alert_event(change.subject[0], before, change.status)
                if event is None:
                    found += self._short_failure(waiting[1], change, config.settings.alerts.flapping_seconds)
                    continue
                change = replace(change, event=event, before=before)
            if change.status.lines:
                self._degraded[change.subject] = now + _detection_time(change.subject, config), change
                continue
            degraded = is_degraded(change.subject[0], change.status)
            if not (degraded and change.event in BAD):
                found.append(change)
            if degraded:
                later = replace(change, event=Event.ADDR_ALERT, before=replace(change.status, health=Health.OK))
                self._degraded[change.subject] = now + _detection_time(change.subject, config), later
        changed = {one.subject for one in found}
        return [*found, *(one for one in self._due(config, availability, now) if one.subject not in changed)]

    def _short_failure(self, failure: StatusChange, recovery: StatusChange, window: float) -> list[StatusChange]:
        """The changes to report for a failure that ended while its alert waited.

        On some lines it has changed answers. A single one is only in the event log, but the next within `window`
        seconds shows that the subject is flapping.
        """
        if not failure.status.lines or failure.event not in BAD:
            return []
        if not window:
            return [failure, recovery]
        now = recovery.status.at
        sent = self._sent.get(failure.subject, _Sent())
        last_recovery = max(sent.recovered, self._short_failures.get(failure.subject, -math.inf))
        self._short_failures[failure.subject] = now
        if not sent.is_flapping and now - last_recovery >= window:
            return []
        return [replace(failure, status=replace(failure.status, at=now), recovery=recovery)]

    def _forget_disabled(self, config: Config) -> None:
        """Their statuses change without events, so what is known of them would no longer be true."""
        for known in (self._sent, self._degraded, self._flapping, self._short_failures):
            for subject in [one for one in known if not getattr(config.documents.get(one), "enabled", False)]:
                del known[subject]

    def _due(self, config: Config, availability: Availability, now: float) -> Iterator[StatusChange]:
        """One change for each subject; a degraded state is newer than the last change of flapping. A drain may have
        begun while they waited."""
        stable, degraded = (
            {subject: waiting.pop(subject)[1] for subject, (due, _) in [*waiting.items()] if due <= now}
            for waiting in (self._flapping, self._degraded)
        )
        for subject, change in (stable | degraded).items():
            status = replace(change.status, at=now, planned=in_maintenance(*subject, config, availability))
            yield replace(change, status=status, is_stable=subject in stable)

    def decide(self, change: StatusChange, severity: Severity, window: float) -> Decision:
        """A recovery has the severity of its failure, so that it reaches the same channels. A subject flaps if it fails
        within `window` seconds after a recovery, and until it has not changed for as long."""
        sent = self._sent.setdefault(change.subject, _Sent())
        at = change.status.at
        is_problem = change.event in BAD
        is_critical = severity is Severity.CRITICAL
        if change.is_stable or not window:
            self._flapping.pop(change.subject, None)
            sent.is_flapping = False
            sent.recovered = -math.inf
        if change.is_planned and not is_critical and (is_problem or sent.severity is None):
            self._flapping.pop(change.subject, None)
            sent.is_flapping = False
            return Decision(severity, Reason("unsent_in_maintenance"))
        was_flapping = sent.is_flapping
        is_new = is_problem and sent.severity is None and not _remains_degraded(change, sent.recovered)
        sent.is_flapping |= (is_new and at - sent.recovered < window) or change.recovery is not None
        if sent.is_flapping:
            self._flapping[change.subject] = at + window, change.recovery or change
        is_worse = is_problem and is_critical and sent.severity is not Severity.CRITICAL
        if was_flapping and not is_worse:
            return Decision(severity, Reason("unsent_while_flapping"), is_flapping=True)
        worst = sent.note(is_problem, severity, -math.inf if change.is_planned else at)
        return Decision(severity, is_flapping=sent.is_flapping) if is_problem else Decision(worst)

    def restore(
        self, alerts: Iterable[Alert], statuses: Mapping[SubjectKey, StatusRecord], since: float, config: Config
    ) -> None:
        """Continues where an earlier process ended: with its alerts since that time, oldest first, and its last
        statuses. What this process knows already stays."""
        of_subject: dict[tuple[str, str], list[Alert]] = {}
        for alert in alerts:
            of_subject.setdefault((alert.kind, alert.key), []).append(alert)
        for subject, status in statuses.items():
            logged = of_subject.get(subject, ())
            sent = _Sent()
            may_wait = bool(status.lines) or is_degraded(subject[0], status)
            if subject in self._sent or subject in self._degraded or not (logged or may_wait):
                continue
            for alert in logged:
                self._sent[subject] = sent
                sent.is_flapping = alert.is_flapping
                if not alert.not_sent:
                    sent.note(alert.event in BAD, alert.severity, alert.at)
            well = replace(status, health=Health.OK, available=True, lines=())
            problem = alert_event(subject[0], well, status)
            last = logged[-1].at if logged else since
            if sent.is_flapping:
                change = StatusChange(problem or _RECOVERIES[subject[0]], subject, status)
                self._flapping[subject] = last + config.settings.alerts.flapping_seconds, change
            elif problem and may_wait and not sent.severity and last <= status.at:
                change = StatusChange(problem, subject, status, well)
                self._degraded[subject] = status.at + _detection_time(subject, config), change


def _remains_degraded(change: StatusChange, since: float) -> bool:
    return is_degraded(change.subject[0], change.status) and change.before is not None and change.before.at == since


def _detection_time(subject: SubjectKey, config: Config) -> float:
    """Seconds in which all monitors of an address, or of those in a pool, notice a failure."""
    kind, key = subject
    names = [ref.address for ref in config.pools[key].addresses] if kind == "pool" and key in config.pools else [key]
    addresses = (config.addresses[name] for name in names if name in config.addresses)
    monitors = (config.monitors[ref.monitor] for address in addresses for ref in address.monitors)
    return max((detection_time(one.interval, one.timeout, one.evaluation_count) for one in monitors), default=0.0)
