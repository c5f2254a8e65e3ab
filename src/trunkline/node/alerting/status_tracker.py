"""Tracks the status of each address and pool, and finds the changes that cause alerts. Works without a store.

Also writes a log message for each change of an address, a pool or an answer.
"""

from collections.abc import Collection, Iterator, Mapping, Sequence, Set
from dataclasses import replace
from functools import cache
from typing import NamedTuple, cast

from trunkline.alerts.alert import Alert
from trunkline.alerts.deaths import where_dead
from trunkline.alerts.ends import as_recovered, as_withdrawn, with_present_status
from trunkline.documents.config import Config
from trunkline.documents.contact_group import BAD
from trunkline.documents.containers.index import names_by_kind
from trunkline.documents.pool import Address, Pool
from trunkline.health.availability import Availability
from trunkline.health.dead_endpoints import DeadEndpoints
from trunkline.health.events import StatusChange, StatusRecord, Subject, SubjectKey, alert_event, in_maintenance
from trunkline.health.outlook import Outlook
from trunkline.health.status import Status
from trunkline.health.verdict import UNKNOWN
from trunkline.node.alerting.edits import Edits
from trunkline.node.answers.engine_update import EngineUpdate
from trunkline.reasons.check_results import CANNOT_CHECK
from trunkline.results.answers import AnswerChange
from trunkline.runtime.logs import log

MAX_LINES = 100
"""The maximum number of log lines of one kind for each update. Further changes are only counted."""

Statuses = dict[SubjectKey, StatusRecord]


class StatusTracker:
    """Compares each update of the engine with the previous update.

    Once after a start, it also compares the statuses with the log, to find what changed while the node was not running.
    """

    def __init__(self) -> None:
        self.newest: Statuses = {}
        self._availability = Availability()
        self._config = Config()
        self._held: frozenset[str] = frozenset()
        self._dead = DeadEndpoints(lambda name, config: config.addresses[name].enabled)
        self._awaited: Statuses = {}
        """The last failures of the subjects that count as up only because a check has had no result yet."""
        self._not_compared: set[SubjectKey] | None = set()
        """Subjects whose earlier status is only in the log; None after the log was read."""

    @property
    def knows_log(self) -> bool:
        """Whether `log_was_read` was called."""
        return self._not_compared is None

    def take(self, update: EngineUpdate) -> tuple[Statuses, list[StatusChange]]:
        """Returns the statuses that this update changed, and the changes that can cause alerts."""
        changed = changed_since(
            self._availability, self._held, update, _with_other_silence(self._config, update.config)
        )
        for subject in _pools_of_outages_after_silence(self._config, update):
            self.newest[subject] = replace(self.newest.get(subject, changed[subject]), planned=True)
        addresses = [name for kind, name in update.reevaluated if kind == Address.kind]
        self._dead.take(update.config, update.current.addresses, addresses, update.at)
        edits = Edits(self._config, update.config, update.current.addresses, self._dead)
        self._config = update.config
        self._availability = update.current
        self._held = frozenset(update.held)
        for kind, name in update.reevaluated:
            if (kind, name) not in update.config.documents:
                self.newest.pop((cast(Subject, kind), name), None)
                self._awaited.pop((cast(Subject, kind), name), None)
        _log_statuses(changed, self.newest, update.config)
        events = []
        decided = (subject for subject in self._awaited if subject not in changed and not edits.awaits_result(subject))
        confirmed = {subject: replace(self.newest[subject], at=update.at) for subject in decided}
        for subject, status in (changed | confirmed).items():
            if change := self._change(subject, status, edits):
                events.append(change)
        self.newest |= changed
        return changed, events

    def _change(self, subject: SubjectKey, status: StatusRecord, edits: Edits) -> StatusChange | None:
        last = self._awaited.pop(subject, None) or self.newest.get(subject)
        before = edits.status_before(subject, last, status)
        if self._not_compared is not None and (before is None or before.because == UNKNOWN.detail):
            self._not_compared.add(subject)
            return None
        kind, _ = subject
        event = alert_event(kind, before, status)
        if before and event and event not in BAD and edits.awaits_result(subject):
            self._awaited[subject] = before
            return None
        if event and self._not_compared:
            self._not_compared.discard(subject)
        return _marked(StatusChange(event, subject, status, before), edits) if event else None

    @property
    def _without_edit(self) -> Edits:
        return Edits(self._config, self._config, self._availability.addresses, self._dead)

    def as_of_now(self, end: Alert, now: float) -> Alert | None:
        """The end of an alert as it is true now. None if an edit has brought the failure back, or may have."""
        if end.kind not in (Address.kind, Pool.kind) or not self._config.documents:
            return end
        kind = cast(Subject, end.kind)
        subject = kind, end.key
        exists = subject in self._config.documents
        status = self.newest.get(subject)
        if not (exists and status and status.enabled):
            has_returned = any(self._dead.has_just_returned(endpoint, now) for endpoint in end.endpoints)
            return None if has_returned else as_withdrawn(end, exists=exists)
        edits = self._without_edit
        if edits.rests_on(subject, lambda name: self._dead.is_in_doubt(name, now)):
            return None
        if alert_event(kind, end.change.status if end.change else status.as_well, status) in BAD:
            return None if end.is_unchecked or edits.has_got_dead_machine(subject) else end
        endpoint = self._config.addresses[end.key].endpoint if kind == "address" else None
        is_moved = bool(endpoint and end.endpoints) and endpoint not in end.endpoints
        has_moved_since = end.change is not None and end.is_end and end.change.is_moved != is_moved
        if end.is_withdrawal or has_moved_since:
            is_unchecked = edits.is_unchecked_recovery(subject)
            recovery = StatusChange(end.event, subject, status, is_unchecked=is_unchecked, is_moved=is_moved)
            return as_recovered(end, recovery, self._config)
        return with_present_status(end, status)

    def missed(self, logged: Statuses) -> list[StatusChange]:
        """The changes that happened while the node was not running.

        For each subject that has not been compared with the log yet, its present status is compared with `logged`.
        """
        edits = self._without_edit
        changes = []
        for subject in sorted(self._not_compared or ()):
            status = self.newest.get(subject)
            if status is None:
                continue
            kind, _ = subject
            before = logged.get(subject)
            if event := alert_event(kind, before, status):
                changes.append(_marked(StatusChange(event, subject, status, before), edits))
        return changes

    def log_was_read(self, logged: Statuses) -> None:
        """Called with the last statuses in the log. The tracker does not need the log after this."""
        if self._not_compared is not None:
            self._not_compared = None
            self.newest = logged | self.newest


def _marked(change: StatusChange, edits: Edits) -> StatusChange:
    kind, name = change.subject
    if change.event in BAD:
        return replace(change, follows_edit=True) if edits.has_got_dead_machine(change.subject) else change
    if edits.is_unchecked_recovery(change.subject):
        return replace(change, is_unchecked=True)
    return replace(change, is_moved=True) if kind == "address" and name in edits.dead.moved else change


def _with_other_silence(before: Config, after: Config) -> Set[SubjectKey]:
    """The addresses and pools for which the silence of a name may have begun or ended."""
    names = before.silenced_names.keys() ^ after.silenced_names.keys()
    pools = after.pools_of(domain for name in names for domain in after.domains_named(name))
    addresses = before.silenced_by_names.keys() ^ after.silenced_by_names.keys()
    return {("pool", pool.name) for pool in pools} | {("address", name) for name in addresses}


def _pools_of_outages_after_silence(before: Config, update: EngineUpdate) -> Iterator[SubjectKey]:
    """A pool that other names share has caused only a warning during the silence."""
    config = update.config
    for name in before.silenced_names.keys() - config.silenced_names.keys():
        for pools in (domain.settings.pool_names for domain in config.domains_named(name) if domain.enabled):
            if not any(update.current.pools[pool].has_service for pool in pools):
                yield from (("pool", pool) for pool in pools)


def changed_since(
    before: Availability, held: Collection[str], update: EngineUpdate, others: Set[SubjectKey] = frozenset()
) -> Statuses:
    """The addresses and pools whose status differs from `before`, or that the brake has begun or ceased to hold, and
    the `others`.

    `held` are the addresses that the brake held before.
    """
    config = update.config
    current = update.current
    reevaluated = names_by_kind(update.reevaluated)
    other_addresses = set(held) ^ set(update.held) | {name for kind, name in others if kind == "address"}
    other_pools = {name for kind, name in others if kind == "pool"}
    records: dict[tuple[int, bool, bool, bool, bool], StatusRecord] = {}

    @cache
    def steers_by_responses(pool: str) -> bool:
        return any(config.access_domains[key].all_down == "responding" for key in config.domains_of_pool.get(pool, ()))

    def record_of(status: Status, enabled: bool, is_held: bool, planned: bool, may_steer: bool = False) -> StatusRecord:
        """Subjects with the same status object share one record, as the addresses of a large import do."""
        key = id(status), enabled, is_held, planned, may_steer
        if key not in records:
            records[key] = StatusRecord(
                health=status.health,
                available=status.available,
                enabled=enabled,
                reason=status.reason,
                held=is_held,
                at=update.at,
                planned=planned,
                lines=status.lines,
                responding=status.responding if may_steer else None,
                by_outlook=status.by_outlook if may_steer else (),
            )
        return records[key]

    changed: Statuses = {}
    for name in sorted(other_addresses.union(reevaluated.get(Address.kind, ()))):
        status = current.addresses.get(name)
        if status and (_differs(before.addresses.get(name), status) or name in other_addresses):
            planned = in_maintenance("address", name, config, current)
            is_enabled = config.addresses[name].enabled
            pools = config.pools_of_address.get(name, ()) if status.responding else ()
            may_steer = any(map(steers_by_responses, pools))
            changed["address", name] = record_of(status, is_enabled, name in update.held, planned, may_steer)
    for name in sorted(other_pools.union(reevaluated.get(Pool.kind, ()))):
        status = current.pools.get(name)
        if status and (_differs(before.pools.get(name), status) or name in other_pools):
            planned = in_maintenance("pool", name, config, current)
            changed["pool", name] = record_of(status, config.pools[name].enabled, is_held=False, planned=planned)
    return changed


def _differs(before: Status | None, now: Status) -> bool:
    return before is None or (before is not now and before != now)


def worth_logging(before: StatusRecord | None, now: StatusRecord) -> bool:
    """Whether to log a status. A new reason alone is not logged, because reasons change too often.

    But "not checked yet" must not stay the last entry, and the log must show when an address could not be checked, and
    when an unsteady one has died. Past answers of `all_down: responding` depend on when an outlook changed.
    """
    if before is None or replace(before, reason=now.reason) != now or before.down_lines != now.down_lines:
        return True
    if before.reason.codes.isdisjoint(CANNOT_CHECK) != now.reason.codes.isdisjoint(CANNOT_CHECK):
        return True
    if (before.responding or now.responding) and not _have_same_outlook(before.status, now.status):
        return True
    if "unsteady" in before.reason.codes and where_dead(before) < where_dead(now):
        return True
    return before.because == UNKNOWN.detail and now.because != UNKNOWN.detail


def _have_same_outlook(before: Status, now: Status) -> bool:
    return all(before.passing(outlook).steers_as(now.passing(outlook)) for outlook in Outlook)


def not_logged(statuses: Statuses, logged: Mapping[SubjectKey, StatusRecord]) -> Statuses:
    """The statuses to log. `logged` are the last statuses in the log."""
    return {subject: status for subject, status in statuses.items() if worth_logging(logged.get(subject), status)}


def _log_statuses(changed: Statuses, before: Mapping[SubjectKey, StatusRecord], config: Config) -> None:
    """Logs the addresses and pools that became available or unavailable, and new ones that are unavailable."""
    for kind, plural in (("address", "addresses"), ("pool", "pools")):
        flipped = []
        for subject, now in changed.items():
            subject_kind, name = subject
            if subject_kind == kind and _reach(now) != _reach(before.get(subject)):
                flipped.append((name, before.get(subject), now))
        for name, previous, now in flipped[:MAX_LINES]:
            endpoint = f" ({config.addresses[name].endpoint})" if kind == "address" else ""
            write = log.info if _reach(now) == _EVERYWHERE else log.warning
            write(f"{kind} {name}{endpoint} {_describe(previous, now)}")
        if unlisted := flipped[MAX_LINES:]:
            unavailable = [name for name, _, now in unlisted if not now.available]
            log.warning(
                f"{len(unlisted)} more {plural} changed their status: {len(unavailable)} of them are not available"
            )


def _describe(previous: StatusRecord | None, now: StatusRecord) -> str:
    """The new status, as the rest of a sentence about its subject."""
    if now.held:
        return f"is down, held by the brake: {now.because}"
    if now.status.is_split:
        return f"is {now.because}"
    if now.available:
        return f"is available again: {now.because}"
    if previous is None or previous.because == UNKNOWN.detail:
        return f"is not available: {now.because}"
    return f"is no longer available: {now.because}"


class _Reach(NamedTuple):
    """Whether an address or pool is available, and the lines on which it is not."""

    available: bool
    down_lines: tuple[str, ...] = ()


_EVERYWHERE = _Reach(available=True)
_NOWHERE = _Reach(available=False)


def _reach(status: StatusRecord | None) -> _Reach:
    """Where a subject with this status is available. A subject without a status is available everywhere."""
    if status is None:
        return _EVERYWHERE
    if status.lines and status.status.is_split:
        return _Reach(status.available, status.down_lines)
    return _EVERYWHERE if status.available else _NOWHERE


def log_answers(changes: Sequence[AnswerChange], others: int) -> None:
    """Logs each changed answer, with the line of the clients that get it.

    `others` is the number of further changes, which are missing from `changes` and are only counted.
    """
    merged = {(change.access_domain, id(change.regions or change)): change for change in changes}
    changes = list(merged.values())
    for change in changes[:MAX_LINES]:
        line = "all clients" if change.line == "any" else f"clients on {change.line}"
        if change.regions:
            line = f"clients in {change.regions}"
        now = f"now get {', '.join(change.after)}" if change.after else "are no longer steered"
        before = ", ".join(change.before) or "not steered"
        log.info(f"{change.access_domain}: {line} {now}, until now {before}: {change.because}")
    more = len(changes[MAX_LINES:]) + others
    if more:
        log.info(f"and {more} more answers changed")
