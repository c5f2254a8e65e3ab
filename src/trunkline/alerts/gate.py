"""Decides which changes of status become alerts, and when: the failures of one incident together, none for planned
work, and only some for a flapping server.

The *subject* of a change is the address or pool whose status has changed.

This module has no clock: times are arguments, in seconds since the epoch.
"""

import math
from collections import Counter
from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, replace
from functools import cache, partial
from typing import NamedTuple, cast

from trunkline.alerts.alert import Alert
from trunkline.alerts.changes import (
    addresses_of,
    calm_since,
    is_failure,
    monitors_of,
    outlasts_maintenance,
    remains_degraded,
    was_delayed,
    with_maintenance,
)
from trunkline.alerts.deaths import Dead, Deaths, where_dead, with_status
from trunkline.alerts.waits import Delayed, Wait
from trunkline.documents.config import Config
from trunkline.documents.contact_group import BAD, Event, Severity
from trunkline.documents.failover_time import detection_time, monitor_detection_time
from trunkline.documents.monitors.monitor import Monitor
from trunkline.documents.servers import Server
from trunkline.health.availability import Availability
from trunkline.health.events import (
    StatusChange,
    StatusRecord,
    Subject,
    SubjectKey,
    Users,
    alert_event,
    is_degraded,
    pools_of,
    users_of,
)
from trunkline.health.status import Health
from trunkline.reasons.flapping import Flaps
from trunkline.reasons.reason import Reason
from trunkline.runtime.observers import Observers

MAX_WAIT = 8.0
"""Seconds for which the first failure of an incident waits for other servers. The message is then out within 10 s."""

SERVER_WAIT_STEP = 1.0
"""Seconds after which the rest of that server is looked at again."""

MAX_LATER_WAIT = 60.0
"""Seconds for which failures wait at most if the beginning of their incident has just been reported."""

MAX_IN_FIRST_MESSAGE = 500
"""If more objects fail together, the others follow in a second message. Writing their alerts takes seconds."""

IncidentOf = Callable[[str], str]
"""Returns the ID of the incident of a failed address; empty if it has none."""

_RECOVERIES = {"address": Event.ADDR_RESUME, "pool": Event.ADDR_POOL_AVAILABLE}


@dataclass(frozen=True, slots=True)
class Decision:
    """How an alert is treated."""

    severity: Severity
    not_sent: Reason | None = None
    """Why the alert is only logged; None if it is sent."""
    is_flapping: bool = False
    """Whether the subject is flapping. Its later alerts are then only logged until it is stable."""
    is_death: bool = False
    """Whether the subject is dead, and earlier alerts have said less."""


class Withdrawal(NamedTuple):
    """The end of an alert whose subject is disabled or deleted, with the configuration and its users until then."""

    event: Event
    subject: SubjectKey
    severity: Severity
    config: Config
    users: Users


@dataclass(slots=True)
class _Sent:
    """The state of a subject according to the alerts that were sent."""

    severity: Severity | None = None
    """The worst severity since the subject failed; None if it has recovered."""
    recovered: float = -math.inf
    """The time of its last recovery."""
    is_flapping: bool = False
    is_logged: bool = True
    """False if its failure is older than the log that was read, so that the severity is unknown."""
    has_new_check: bool = False
    """Whether its check was changed during the failure. The check may then have been wrong, and not the server."""

    def note(self, is_problem: bool, severity: Severity, at: float) -> Severity:
        """Records an alert that is sent. Returns the worst severity since the failure."""
        worst = Severity.CRITICAL if Severity.CRITICAL in (severity, self.severity) else severity
        if is_problem:
            self.severity = worst
        else:
            self.severity = None
            self.recovered = -math.inf if self.has_new_check else at
            self.has_new_check = False
        return worst


class Gate:
    """Delays and suppresses alerts.

    Call `withdraw`, pass all changes to `ready`, pass each change that it returns to `decide`, and then call
    `look_for_deaths`. Even without new changes, do so at the time `next_due` and, unless `is_empty` is true, after each
    publication.
    """

    def __init__(self, observers: Observers | None = None) -> None:
        self.observers = observers or Observers()
        """Guards the work on each alert, here and after the gate."""
        self._sent: dict[SubjectKey, _Sent] = {}
        self._delayed: dict[SubjectKey, Delayed] = {}
        """The changes that wait until other checks have had time to notice them."""
        self._waits: dict[str, Wait] = {}
        """The latest wait of each recent incident, and of each recent end of maintenance."""
        self._flapping: dict[SubjectKey, Delayed] = {}
        """The last change of each flapping subject. It is sent when the subject has become stable."""
        self._deaths = Deaths()
        self._flaps: dict[SubjectKey, Flaps] = {}
        """Each subject's latest series of changes. A series ends after a whole flapping window without a change."""
        self._last_events: dict[SubjectKey, Event] = {}
        self._config: Config | None = None
        self.holds_failures = False
        """Whether any failure waits. Any thread may read it."""
        self.oldest_failure = math.inf
        """The time of the oldest failure that waits. Any thread may read it."""

    @property
    def flapping_addresses(self) -> dict[str, Flaps]:
        """The addresses that are flapping, by name."""
        subjects = self._flapping.keys() & self._flaps.keys()
        return {name: self._flaps[kind, name] for kind, name in subjects if kind == "address"}

    @property
    def is_empty(self) -> bool:
        """Whether the gate remembers nothing."""
        return not (self._sent or self._delayed or self._deaths.watched)

    @property
    def next_due(self) -> float | None:
        """The time at which the next delayed change is due, so that `ready` returns it; None if no change is
        delayed."""
        delayed_changes = [*self._delayed.values(), *self._flapping.values()]
        due = min([self._deaths.next_due, *(delayed.wait.due for delayed in delayed_changes)])
        return due if due < math.inf else None

    def holds_failure(self, kind: str, name: str) -> bool:
        """Whether this address or pool has failed, and its alert still waits. Any thread may ask."""
        delayed = self._delayed.get((cast(Subject, kind), name))
        return delayed is not None and is_failure(delayed.change)

    def told_severity(self, subject: SubjectKey) -> Severity | None:
        """The severity that the end of a subject's alert will have; None if none is open. Any thread may ask."""
        sent = self._sent.get(subject)
        return sent.severity if sent else None

    def ready(
        self,
        changes: Iterable[StatusChange],
        config: Config,
        availability: Availability,
        now: float,
        incident_of: IncidentOf = lambda address: "",
        is_in_doubt: Callable[[str], bool] = lambda address: False,
    ) -> list[StatusChange]:
        """The changes that become alerts now.

        Locations and monitors do not notice a failure or a recovery at the same time. If three servers die together,
        one is down for China Mobile first, and its users are moved to another that is just as dead. So a failure waits
        for the others of its incident, and a server that is degraded or up again for only some lines waits for its
        other checks.
        """
        self._waits = {incident: wait for incident, wait in self._waits.items() if _is_recent(wait, now)}
        if not config.settings.alerts.flapping_seconds:  # the detection of flapping is off
            for delayed in self._flapping.values():
                delayed.wait.due = now
            for sent in self._sent.values():
                sent.recovered = -math.inf
        with self.observers.guard("alert_waits"):
            self._wait_for_servers(config, now, is_in_doubt)
        ready_changes = []
        for change in changes:
            with self.observers.guard("alert_delays"):
                if not change.is_planned:
                    self._count(change.subject, change.event, change.status.at, config)
                ready_changes += self._take(change, config, now, incident_of)
                self._hasten_first_outage(change, config, availability, now)
        self._hasten_deaths(availability, now)
        ready_subjects = {change.subject for change in ready_changes}
        due_changes = list(self._due(config, availability, now, incident_of))
        self.holds_failures = not all(wait.is_over(now) for wait in self._waits.values())
        held_times = (change.status.at for _, change in self._delayed.values() if change.event in BAD)
        self.oldest_failure = min(held_times, default=math.inf)
        ready_changes += [change for change in due_changes if change.subject not in ready_subjects]
        self.look_for_deaths(availability, now, ready_changes)
        return ready_changes + [with_maintenance(death, config, availability) for death in self._deaths.take_due(now)]

    def look_for_deaths(self, availability: Availability, now: float, undecided: Iterable[StatusChange] = ()) -> None:
        """Compares the present statuses with what was told."""
        changing = self._delayed.keys() | {change.subject for change in undecided}
        self._deaths.compare(availability.addresses, changing, now)

    def _hasten_deaths(self, availability: Availability, now: float) -> None:
        """A server that dies while the alert about its unsteadiness waits is reported as dead, and soon."""
        for kind, name in self._delayed.keys() & self._deaths.watched.keys():
            wait, change = self._delayed[kind, name]
            present = availability.addresses[name]
            if is_failure(change) and max(where_dead(change.status), Dead.ON_SOME_LINES) < where_dead(present):
                self._delayed[kind, name] = Delayed(wait, with_status(change, present))
                wait.due = min(wait.due, now + MAX_WAIT)

    def _wait_for_servers(self, config: Config, now: float, is_in_doubt: Callable[[str], bool]) -> None:
        """Prolongs a first wait that is over, while more of its servers' checks are about to fail. The checks of a
        server are spread over their interval, and half of them would read like broken applications."""
        ending = {wait for wait in self._waits.values() if wait.may_be_prolonged(now)}
        if not ending:
            return
        failed = (name for kind, name in self._delayed if kind == "address" and self.holds_failure(kind, name))
        for server, names in config.servers.grouped(failed).items():
            waits = ending.intersection(self._delayed["address", name].wait for name in names)
            if waits and self._is_undecided(server, names, is_in_doubt):
                for wait in waits:
                    wait.due = min(now + SERVER_WAIT_STEP, wait.round_ends, wait.latest)

    def _is_undecided(self, server: Server, failed: Sequence[str], is_in_doubt: Callable[[str], bool]) -> bool:
        """Whether the failed addresses differ in their lines, or another is likely to follow: its last check has
        failed, or several with its endpoint are down."""
        if len({self._delayed["address", name].change.status.down_lines for name in failed}) > 1:
            return True
        waiting = set(failed)
        failures_at = Counter(address.endpoint for address in server.addresses if address.name in waiting)
        for address in server.addresses:
            sent = self._sent.get(("address", address.name))
            is_known = address.name in waiting or (sent and sent.severity)
            may_fail = address.monitors and address.name in server.types and not is_known
            if may_fail and (failures_at[address.endpoint] > 1 or is_in_doubt(address.name)):
                return True
        return False

    def _take(self, change: StatusChange, config: Config, now: float, incident_of: IncidentOf) -> list[StatusChange]:
        """Delays a change, or returns it. A failure that ends while it waits is returned with its end."""
        kind, _ = change.subject
        short_failure = []
        if delayed := self._delayed.pop(change.subject, None):
            # The delayed change was never reported, so the event is derived from the status before that change.
            before = delayed.change.before
            event = alert_event(kind, before, change.status)
            has_ended = change.event not in BAD and not (event and change.status.lines)
            if has_ended and outlasts_maintenance(delayed.change):  # the checks have only lagged behind the work
                change = replace(change, before=before)
            elif has_ended and is_failure(delayed.change):
                short_failure = [delayed.change]
            elif event:
                change = replace(change, event=event, before=before)
            else:  # the subject is back in that status
                return []
        if kind == "address" and outlasts_maintenance(change):
            self._await_next_checks(change, delayed, now)
            return []
        if is_failure(change) and self._is_known_as_half_dead(change):
            wait = delayed.wait if delayed else Wait(now, now + MAX_LATER_WAIT, is_first=False)
            self._delayed[change.subject] = Delayed(wait, change)
            return []
        if is_failure(change):
            return [] if self._hold_failure(change, config, now, incident_of) else [change]
        if change.status.lines and not short_failure:
            self._delay(change, now, config)
            return []
        if is_degraded(kind, change.status):  # also after a partial recovery, which is reported first
            healthy_status = replace(change.status, health=Health.OK)
            self._delay(replace(change, event=Event.ADDR_ALERT, before=healthy_status), now, config)
        return [] if change.event in BAD else [*short_failure, change]

    def _await_next_checks(self, change: StatusChange, earlier: Delayed | None, now: float) -> None:
        """Gives a failure a whole wait of its own after maintenance, because the server may work already."""
        if earlier and outlasts_maintenance(earlier.change):
            wait = earlier.wait
        else:
            wait = self._waits.setdefault(f"maintenance until {now}", Wait(now, now + MAX_WAIT))
        self._delayed[change.subject] = Delayed(wait, change)

    def _is_known_as_half_dead(self, change: StatusChange) -> bool:
        """Whether a reported address is only unsteady for further lines. Each location finds that at its own time."""
        kind, _ = change.subject
        sent = self._sent.get(change.subject)
        before = change.before
        if kind != "address" or not (before and before.down_lines and sent and sent.severity) or sent.is_flapping:
            return False
        known_as_dead = {line for line, status in before.lines if where_dead(status)}
        down = ((line, status) for line, status in change.status.lines if status.health is Health.EXCEPTIONAL)
        if others := [status for line, status in down if line not in known_as_dead]:
            return all(status.unsteady for status in others)
        return change.status.reason.code == "unsteady"

    def _count(self, subject: SubjectKey, event: Event, at: float, config: Config) -> None:
        """Adds a change to the subject's series of changes, or begins a new series after a quiet time. Changes that
        cannot make it flap, such as those of a mistyped check, are followed by a new series too.

        Monitors and locations notice a change one after the other, so equal events in a row count once.
        """
        window = config.settings.alerts.flapping_seconds
        flaps = self._flaps.get(subject)
        sent = self._sent.get(subject, _Sent())
        is_calm = not (sent.severity or sent.is_flapping) and at - sent.recovered >= window
        if not flaps or at - flaps.last >= window or (is_calm and event in BAD):
            self._flaps[subject] = Flaps(1, at, at)
        elif event is self._last_events.get(subject):
            self._flaps[subject] = flaps._replace(last=at)
        else:
            self._flaps[subject] = flaps.and_another(at)
        self._last_events[subject] = event

    def _delay(self, change: StatusChange, since: float, config: Config) -> None:
        """Holds a change back until all monitors have had time to notice it."""
        monitors = monitors_of(change.subject, config)
        times = (detection_time(monitor.interval, monitor.timeout, monitor.evaluation_count) for monitor in monitors)
        self._delayed[change.subject] = Delayed(Wait(since, since + max(times, default=0.0)), change)

    def _hold_failure(self, change: StatusChange, config: Config, now: float, incident_of: IncidentOf) -> bool:
        """Lets a failure wait with the others of its incident. Returns False for a pool that an operator has taken
        out, because no check has more to say about that."""
        kind, name = change.subject
        if kind == "address":
            wait = self._wait_of(incident_of(name), monitors_of(change.subject, config), now)
        elif member := self._failed_member(change.subject, config):
            wait = self._delayed["address", member].wait
        else:
            return False
        self._delayed[change.subject] = Delayed(wait, change)
        if flapping := self._flapping.get(change.subject):  # it must not be called stable meanwhile
            flapping.wait.due = max(flapping.wait.due, now + 2 * MAX_LATER_WAIT)
        return True

    def _hasten_first_outage(
        self, change: StatusChange, config: Config, availability: Availability, now: float
    ) -> None:
        """That a name has no working server is told as quickly as the beginning of its incident."""
        kind, name = change.subject
        delayed = self._delayed.get(change.subject)
        if kind != "pool" or delayed is None or delayed.wait.has_outage or not is_failure(change):
            return
        all_settings = {config.access_domains[key].settings for key in config.domains_of_pool.get(name, ())}
        if any(not any(availability.pools[pool].available for pool in used.pool_names) for used in all_settings):
            delayed.wait.has_outage = True
            delayed.wait.latest = now + MAX_WAIT
            delayed.wait.due = min(delayed.wait.due, delayed.wait.latest)

    def _failed_member(self, pool: SubjectKey, config: Config) -> str | None:
        """The address of the pool whose failure waits for the shortest time."""
        waiting = (name for name in addresses_of(pool, config) if self.holds_failure("address", name))
        return min(waiting, key=lambda name: self._delayed["address", name].wait.due, default=None)

    def _wait_of(self, incident: str, monitors: list[Monitor], now: float) -> Wait:
        """The wait for a new failure in this incident.

        The first failure waits for the time that checks need to decide, but at most MAX_WAIT. With slow monitors,
        further failures follow after that. They wait until all locations have checked, and no more failures come.
        """
        seconds = min(MAX_WAIT, max(map(monitor_detection_time, monitors), default=0))
        wait = self._waits.get(incident)
        if wait is None:
            one_round = max((detection_time(monitor.interval, monitor.timeout, 1) for monitor in monitors), default=0)
            wait = Wait(now, now + seconds, round_ends=now + one_round)
        elif wait.is_over(now):
            wait = Wait(now, now, is_first=False, round_ends=wait.round_ends, has_outage=wait.has_outage)
        if not wait.is_first:
            wait.due = min(max(now + seconds, wait.round_ends), wait.since + MAX_LATER_WAIT, wait.latest)
        self._waits[incident] = wait
        return wait

    def withdraw(self, config: Config) -> list[Withdrawal]:
        """Forgets subjects that are disabled or deleted, because no event reports their recovery. Returns those whose
        failure was sent."""
        if config is self._config:
            return []
        former = self._config or config
        self._config = config
        failing = {subject: sent.severity for subject, sent in self._sent.items() if sent.severity}
        self._forget_disabled(config)
        if config.monitors is not former.monitors:
            for subject, sent in self._sent.items():
                if subject in former.documents and monitors_of(subject, config) != monitors_of(subject, former):
                    sent.has_new_check = subject in failing
                    sent.recovered = -math.inf
        users_of_pools = cache(partial(users_of, config=former))
        return [
            Withdrawal(_RECOVERIES[subject[0]], subject, severity, former, users_of_pools(pools_of(subject, former)))
            for subject, severity in failing.items()
            if subject not in self._sent
        ]

    def _forget_disabled(self, config: Config) -> None:
        watched = self._deaths.watched
        for by_subject in (self._sent, self._delayed, self._flapping, watched, self._flaps, self._last_events):
            for subject in list(by_subject):
                document = config.documents.get(subject)
                if not getattr(document, "enabled", False):
                    del by_subject[subject]

    def _due(
        self, config: Config, availability: Availability, now: float, incident_of: IncidentOf
    ) -> Iterator[StatusChange]:
        """The delayed changes that are due, one for each subject.

        A subject can be due twice: it has stopped flapping, and its delay as a degraded subject is over. The degraded
        state is then the newer one, and is used.
        """
        self._join_waits(now, incident_of)
        stable_changes = {subject: change for subject, (wait, change) in self._flapping.items() if wait.is_over(now)}
        for subject in stable_changes:
            del self._flapping[subject]
        for subject, change in (stable_changes | self._take_delayed(now)).items():
            is_stable = subject in stable_changes
            at = change.status.at if is_failure(change) and not is_stable else now
            due_change = replace(change, status=replace(change.status, at=at), is_stable=is_stable)
            yield with_maintenance(due_change, config, availability)

    def _take_delayed(self, now: float) -> dict[SubjectKey, StatusChange]:
        """Removes and returns the delayed changes that are due, but only as many as a first message may have."""
        counts: Counter[Wait] = Counter()
        due_changes = {}
        for subject, (wait, change) in self._delayed.items():
            if wait.is_over(now):
                counts[wait] += 1
                if counts[wait] <= MAX_IN_FIRST_MESSAGE or not wait.is_first:
                    due_changes[subject] = change
        for subject in due_changes:
            del self._delayed[subject]
        for wait, count in counts.items():
            if wait.is_first and count > MAX_IN_FIRST_MESSAGE:
                wait.since = now
                wait.due = now + MAX_WAIT
                wait.is_first = False
        return due_changes

    def _join_waits(self, now: float, incident_of: IncidentOf) -> None:
        """Ends the waits of failures that have turned out to belong to an incident whose wait is over."""
        if not any(wait.is_over(now) for wait in self._waits.values()):
            return
        waiting = [
            (incident_of(name), wait)
            for (kind, name), (wait, change) in self._delayed.items()
            if kind == "address" and is_failure(change)
        ]
        due_incidents = {incident for incident, wait in waiting if incident and wait.is_over(now)}
        for incident, wait in waiting:
            if incident in due_incidents and not wait.is_over(now):
                wait.due = now
                wait.is_first = True

    def decide(self, change: StatusChange, severity: Severity, window: float) -> Decision:
        """Decides whether a change is sent, and with which severity.

        A recovery has the severity of its failure, so that it reaches the same channels. A subject flaps if it fails
        within `window` seconds after a recovery, and is stable again after `window` seconds without a change.
        """
        sent = self._sent.setdefault(change.subject, _Sent())
        at = change.status.at
        is_problem = change.event in BAD
        if not is_problem and sent.is_logged:
            severity = sent.severity or Severity.WARNING
        is_critical = severity is Severity.CRITICAL
        if change.is_stable or not window:  # a window of 0 turns the detection of flapping off
            self._flapping.pop(change.subject, None)
            sent.is_flapping = False
            sent.recovered = -math.inf
        flapping = self._flapping.get(change.subject)
        if change.is_planned and not is_critical and flapping and flapping.change.event not in BAD:
            # The recovery before the work is still to be sent, but not while the work keeps the subject down.
            flapping.wait.due = math.inf if is_problem else calm_since(flapping.change) + window
            self._deaths.watched.pop(change.subject, None)
            return Decision(severity, Reason("unsent_in_maintenance"), is_flapping=True)
        if change.is_planned and not is_critical and (is_problem or sent.severity is None):
            self._flapping.pop(change.subject, None)
            sent.is_flapping = False
            self._deaths.watched.pop(change.subject, None)
            return Decision(severity, Reason("unsent_in_maintenance"))
        if change.stays_down:
            if flapping:
                self._flapping[change.subject] = Delayed(flapping.wait, replace(change, stays_down=False))
            self._deaths.note_sent(change, is_flapping=sent.is_flapping)
            return Decision(sent.note(is_problem, severity, at), is_flapping=sent.is_flapping, is_death=True)
        was_flapping = sent.is_flapping
        is_new_failure = is_problem and sent.severity is None and not remains_degraded(change, sent.recovered)
        is_relapse = is_new_failure and at - sent.recovered < window and not (change.is_drill or change.follows_edit)
        if is_relapse:
            sent.is_flapping = True
        if sent.is_flapping:
            self._flapping[change.subject] = Delayed(Wait(at, calm_since(change) + window), change)
        has_become_critical = is_problem and is_critical and sent.severity is not Severity.CRITICAL
        if was_flapping and not has_become_critical:
            self._deaths.note_flap(change)
            return Decision(severity, Reason("unsent_while_flapping"), is_flapping=True)
        is_by_operator = change.is_planned or change.is_drill or change.is_unchecked or change.is_moved
        recovered_at = -math.inf if is_by_operator or change.is_stable else at
        worst = sent.note(is_problem, severity, recovered_at)
        is_death = self._deaths.note_sent(change, is_flapping=sent.is_flapping)
        return Decision(severity, is_flapping=sent.is_flapping, is_death=is_death) if is_problem else Decision(worst)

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
            is_known = subject in self._sent or subject in self._delayed
            healthy_status = status.as_well
            problem_event = alert_event(kind, healthy_status, status)
            if is_known or not (logged_alerts or problem_event):
                continue
            sent = _Sent()
            for alert in logged_alerts:
                self._sent[subject] = sent
                is_stable = sent.is_flapping and not alert.is_flapping  # its recovery was a whole window earlier
                sent.is_flapping = alert.is_flapping
                self._count(subject, alert.event, alert.at, config)
                if not alert.not_sent:
                    recovered_at = -math.inf if is_stable or alert.is_unchecked else alert.at
                    sent.note(alert.event in BAD, alert.severity, recovered_at)
            is_old_failure = not logged_alerts and status.at < since and not status.planned
            if is_old_failure and subject in config.documents:
                self._sent[subject] = _Sent(Severity.WARNING, is_logged=False)
            last_alert_at = logged_alerts[-1].at if logged_alerts else since
            change = StatusChange(problem_event or _RECOVERIES[kind], subject, status, healthy_status)
            self._deaths.restore(change, logged_alerts, is_flapping=sent.is_flapping)
            if sent.is_flapping:
                wait = Wait(last_alert_at, last_alert_at + config.settings.alerts.flapping_seconds)
                self._flapping[subject] = Delayed(wait, replace(change, before=None))
            elif problem_event and was_delayed(change, logged_alerts, since):
                self._delay(change, status.at, config)
                if is_failure(change):
                    self._delayed[subject].wait.due = status.at
        self._config = None  # the log may have subjects that are disabled by now


def _is_recent(wait: Wait, now: float) -> bool:
    """Whether further failures may still follow that began with those of this wait."""
    return wait.since - 1 <= now < max(wait.round_ends, wait.due + MAX_WAIT)
