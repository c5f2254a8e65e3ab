"""Decides which changes of status are sent as alerts: none for planned work, and only some for a flapping server.

The *subject* of a change is the address or pool whose status has changed.

This module has no clock: times are arguments, in seconds since the epoch.
"""

from __future__ import annotations

import math
from collections.abc import Iterable, Iterator, Mapping
from dataclasses import dataclass, replace
from typing import NamedTuple

from trunkline.alerts.text import Alert
from trunkline.documents.config import Config
from trunkline.documents.contact_group import BAD, Event, Severity
from trunkline.documents.failover_time import detection_time
from trunkline.health.availability import Availability
from trunkline.health.events import StatusChange, StatusRecord, SubjectKey, alert_event, in_maintenance, is_degraded
from trunkline.health.status import Health
from trunkline.reasons.flapping import Flaps
from trunkline.reasons.reason import Reason

_RECOVERIES = {"address": Event.ADDR_RESUME, "pool": Event.ADDR_POOL_AVAILABLE}


@dataclass(frozen=True, slots=True)
class Decision:
    """How an alert is treated."""

    severity: Severity
    not_sent: Reason | None = None
    """Why the alert is only logged; None if it is sent."""
    is_flapping: bool = False
    """Whether the subject is flapping. Its later alerts are then only logged until it is stable."""


@dataclass(slots=True)
class _Sent:
    """The state of a subject according to the alerts that were sent."""

    severity: Severity | None = None
    """The worst severity since the subject failed; None if it has recovered."""
    recovered: float = -math.inf
    """The time of its last recovery."""
    is_flapping: bool = False

    def note(self, is_problem: bool, severity: Severity, at: float) -> Severity:
        """Records an alert that is sent. Returns the worst severity since the failure."""
        worst = Severity.CRITICAL if Severity.CRITICAL in (severity, self.severity) else severity
        if is_problem:
            self.severity = worst
        else:
            self.severity = None
            self.recovered = at
        return worst


class _Delayed(NamedTuple):
    """The last change of a subject, and the time at which it becomes an alert unless another change comes first."""

    due: float
    change: StatusChange


class Gate:
    """Delays and suppresses alerts.

    Pass all changes to `ready`, and pass each change that `ready` returns to `decide`. Even without new changes, call
    `ready` at the time `next_due`. Unless `is_empty` is true, also call `ready` after documents have changed.
    """

    def __init__(self) -> None:
        self._sent: dict[SubjectKey, _Sent] = {}
        self._degraded: dict[SubjectKey, _Delayed] = {}
        """Changes that wait because the subject is degraded, or down on only some lines. It may soon be down
        entirely."""
        self._flapping: dict[SubjectKey, _Delayed] = {}
        """The last change of each flapping subject. It is sent when the subject has become stable."""
        self._short_failures: dict[SubjectKey, float] = {}
        """When each subject last recovered from a failure on some lines that was too short for an alert."""
        self._flaps: dict[SubjectKey, Flaps] = {}
        """Each subject's latest series of changes. A series ends after a whole flapping window without a change."""
        self._last_events: dict[SubjectKey, Event] = {}

    @property
    def flapping_addresses(self) -> dict[str, Flaps]:
        """The addresses that are flapping, by name."""
        subjects = self._flapping.keys() & self._flaps.keys()
        return {name: self._flaps[kind, name] for kind, name in subjects if kind == "address"}

    @property
    def is_empty(self) -> bool:
        """Whether the gate remembers nothing."""
        return not (self._sent or self._degraded)

    @property
    def next_due(self) -> float | None:
        """The time at which the next delayed change is due, so that `ready` returns it; None if no change is
        delayed."""
        delayed_changes = [*self._degraded.values(), *self._flapping.values()]
        return min((delayed.due for delayed in delayed_changes), default=None)

    def ready(
        self, changes: Iterable[StatusChange], config: Config, availability: Availability, now: float
    ) -> list[StatusChange]:
        """The changes that become alerts now.

        The monitors of a server do not notice a failure or recovery at the same time, so the server looks degraded for
        a moment. It is therefore reported as degraded only after all monitors have had time to notice. Locations do not
        notice a failure at the same time either, so the alert for a server that is down on only some lines is delayed
        just as long.
        """
        self._forget_disabled(config)
        if not config.settings.alerts.flapping_seconds:  # the detection of flapping is off
            self._flapping = {subject: delayed._replace(due=now) for subject, delayed in self._flapping.items()}
            for sent in self._sent.values():
                sent.recovered = -math.inf
        ready_changes = []
        for change in changes:
            kind, _ = change.subject
            self._count(change.subject, change.event, change.status.at, config)
            if delayed := self._degraded.pop(change.subject, None):
                # The delayed change was never reported, so the event is derived from the status before that change.
                before = delayed.change.before
                event = alert_event(kind, before, change.status)
                if event is None:  # the subject is back in that status
                    ready_changes += self._short_failure(
                        delayed.change, change, config.settings.alerts.flapping_seconds
                    )
                    continue
                change = replace(change, event=event, before=before)
            if change.status.lines:  # the status differs between lines
                self._delay(change, now, config)
                continue
            is_now_degraded = is_degraded(kind, change.status)
            is_degradation = is_now_degraded and change.event in BAD
            if not is_degradation:
                ready_changes.append(change)
            if is_now_degraded:  # also after a partial recovery, which is reported first
                healthy_status = replace(change.status, health=Health.OK)
                self._delay(replace(change, event=Event.ADDR_ALERT, before=healthy_status), now, config)
        ready_subjects = {change.subject for change in ready_changes}
        due_changes = [
            change for change in self._due(config, availability, now) if change.subject not in ready_subjects
        ]
        return ready_changes + due_changes

    def _count(self, subject: SubjectKey, event: Event, at: float, config: Config) -> None:
        """Adds a change to the subject's series of changes, or begins a new series after a quiet time.

        Monitors and locations notice a change one after the other, so equal events in a row count once.
        """
        flaps = self._flaps.get(subject)
        if not flaps or at - flaps.last >= config.settings.alerts.flapping_seconds:
            self._flaps[subject] = Flaps(1, at, at)
        elif event is self._last_events.get(subject):
            self._flaps[subject] = flaps._replace(last=at)
        else:
            self._flaps[subject] = flaps.and_another(at)
        self._last_events[subject] = event

    def _delay(self, change: StatusChange, since: float, config: Config) -> None:
        """Holds a change back until all monitors have had time to notice it."""
        due = since + _detection_time(change.subject, config)
        self._degraded[change.subject] = _Delayed(due, change)

    def _short_failure(self, failure: StatusChange, recovery: StatusChange, window: float) -> list[StatusChange]:
        """The changes to report for a failure that ended while its alert was delayed.

        A subject that was only degraded is not reported. A failure on some lines matters more, because it has changed
        answers. If `window` is 0, every such failure is reported. Otherwise the first such failure appears only in the
        event log. A second one within `window` seconds shows that the subject is flapping, and is reported.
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
        status = replace(failure.status, at=now)
        return [replace(failure, status=status, recovery=recovery)]

    def _forget_disabled(self, config: Config) -> None:
        """Forgets subjects that are disabled or deleted. No event reports their recovery, so the gate would
        otherwise remember them forever."""
        memories = (self._sent, self._degraded, self._flapping, self._short_failures, self._flaps, self._last_events)
        for by_subject in memories:
            for subject in list(by_subject):
                document = config.documents.get(subject)
                if not getattr(document, "enabled", False):
                    del by_subject[subject]

    def _due(self, config: Config, availability: Availability, now: float) -> Iterator[StatusChange]:
        """The delayed changes that are due, one for each subject.

        A subject can be due twice: it has stopped flapping, and its delay as a degraded subject is over. The degraded
        state is then the newer one, and is used. `planned` is determined again, because a drain may have begun during
        the delay.
        """
        stable_changes = _take_due(self._flapping, now)
        degraded_changes = _take_due(self._degraded, now)
        for subject, change in (stable_changes | degraded_changes).items():
            status = replace(change.status, at=now, planned=in_maintenance(*subject, config, availability))
            yield replace(change, status=status, is_stable=subject in stable_changes)

    def decide(self, change: StatusChange, severity: Severity, window: float) -> Decision:
        """Decides whether a change is sent, and with which severity.

        A recovery has the severity of its failure, so that it reaches the same channels. A subject flaps if it fails
        within `window` seconds after a recovery, and is stable again after `window` seconds without a change.
        """
        sent = self._sent.setdefault(change.subject, _Sent())
        at = change.status.at
        is_problem = change.event in BAD
        is_critical = severity is Severity.CRITICAL
        if change.is_stable or not window:  # a window of 0 turns the detection of flapping off
            self._flapping.pop(change.subject, None)
            sent.is_flapping = False
            sent.recovered = -math.inf
        is_recovery_from_sent_failure = not is_problem and sent.severity is not None
        if change.is_planned and not is_critical and not is_recovery_from_sent_failure:
            self._flapping.pop(change.subject, None)
            sent.is_flapping = False
            return Decision(severity, Reason("unsent_in_maintenance"))
        was_flapping = sent.is_flapping
        is_new_failure = is_problem and sent.severity is None and not _remains_degraded(change, sent.recovered)
        is_relapse = is_new_failure and at - sent.recovered < window and not change.is_drill
        if is_relapse or change.recovery is not None:  # `_short_failure` sets `recovery` for a flapping subject
            sent.is_flapping = True
        if sent.is_flapping:
            self._flapping[change.subject] = _Delayed(at + window, change.recovery or change)
        has_become_critical = is_problem and is_critical and sent.severity is not Severity.CRITICAL
        if was_flapping and not has_become_critical:
            return Decision(severity, Reason("unsent_while_flapping"), is_flapping=True)
        counts_for_flapping = not (change.is_planned or change.is_drill or change.is_stable)
        recovered_at = at if counts_for_flapping else -math.inf
        worst_severity = sent.note(is_problem, severity, recovered_at)
        if is_problem:
            return Decision(severity, is_flapping=sent.is_flapping)
        return Decision(worst_severity)

    def restore(
        self, alerts: Iterable[Alert], statuses: Mapping[SubjectKey, StatusRecord], since: float, config: Config
    ) -> None:
        """Restores the state of the gate after a restart. Subjects that this process already knows are left as they
        are.

        `alerts` are the alerts that were logged after the time `since`, oldest first. `statuses` are the last statuses
        that the earlier process recorded.
        """
        alerts_by_subject: dict[tuple[str, str], list[Alert]] = {}
        for alert in alerts:
            alerts_by_subject.setdefault((alert.kind, alert.key), []).append(alert)
        for subject, status in statuses.items():
            kind, _ = subject
            logged_alerts = alerts_by_subject.get(subject, ())
            is_known = subject in self._sent or subject in self._degraded
            may_be_delayed = bool(status.lines) or is_degraded(kind, status)
            if is_known or not (logged_alerts or may_be_delayed):
                continue
            sent = _Sent()
            for alert in logged_alerts:
                self._sent[subject] = sent
                is_stable = sent.is_flapping and not alert.is_flapping  # its recovery was a whole window earlier
                sent.is_flapping = alert.is_flapping
                self._count(subject, alert.event, alert.at, config)
                if not alert.not_sent:
                    sent.note(alert.event in BAD, alert.severity, -math.inf if is_stable else alert.at)
            healthy_status = replace(status, health=Health.OK, available=True, lines=())
            problem_event = alert_event(kind, healthy_status, status)
            last_alert_at = logged_alerts[-1].at if logged_alerts else since
            if sent.is_flapping:
                change = StatusChange(problem_event or _RECOVERIES[kind], subject, status)
                self._flapping[subject] = _Delayed(last_alert_at + config.settings.alerts.flapping_seconds, change)
            elif problem_event and may_be_delayed and not sent.severity and last_alert_at <= status.at:
                # The problem was still being delayed when the earlier process ended.
                self._delay(StatusChange(problem_event, subject, status, healthy_status), status.at, config)


def _take_due(waiting: dict[SubjectKey, _Delayed], now: float) -> dict[SubjectKey, StatusChange]:
    """Removes and returns the changes that are due."""
    due_changes = {subject: delayed.change for subject, delayed in waiting.items() if delayed.due <= now}
    for subject in due_changes:
        del waiting[subject]
    return due_changes


def _remains_degraded(change: StatusChange, recovered_at: float) -> bool:
    """Whether the subject has been degraded ever since its recovery, so that this change is not a new failure."""
    kind, _ = change.subject
    return is_degraded(kind, change.status) and change.before is not None and change.before.at == recovered_at


def _detection_time(subject: SubjectKey, config: Config) -> float:
    """Seconds in which all monitors of an address, or of the addresses in a pool, notice a failure."""
    kind, key = subject
    is_pool = kind == "pool" and key in config.pools
    address_names = [ref.address for ref in config.pools[key].addresses] if is_pool else [key]
    addresses = (config.addresses[name] for name in address_names if name in config.addresses)
    monitors = (config.monitors[ref.monitor] for address in addresses for ref in address.monitors)
    times = (detection_time(monitor.interval, monitor.timeout, monitor.evaluation_count) for monitor in monitors)
    return max(times, default=0.0)
