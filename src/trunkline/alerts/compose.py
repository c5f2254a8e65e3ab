"""Makes alerts of changes of status: what happened, what it means for clients, how severe it is, and who gets it."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Mapping, Sequence
from dataclasses import dataclass, field, replace
from functools import cache, cached_property, partial
from itertools import count

from trunkline.alerts.gate import Gate
from trunkline.alerts.text import Alert
from trunkline.documents.access_domain import SteeringSettings
from trunkline.documents.config import Config
from trunkline.documents.contact_group import BAD, Event, Severity
from trunkline.documents.line_names import lines_in
from trunkline.health.availability import Availability, Health
from trunkline.health.by_line import main_lines
from trunkline.health.events import (
    MAX_NAMED,
    Impact,
    StatusChange,
    SubjectKey,
    Users,
    alert_message,
    is_degraded,
    node_message,
    node_recipients,
    pools_of,
    recipients,
    users_of,
)
from trunkline.lines.catalogue import DEFAULT, chain
from trunkline.reasons.reason import Reason
from trunkline.results.answers import Incident
from trunkline.results.traffic import Load
from trunkline.runtime.logs import log

NODE = "node"
"""The kind of alerts about a node itself. Each node sends its own."""

NOT_URGENT = frozenset({"certificate_ends", "clocks_differ", "locations_cut_off"})
"""The reasons of node problems that can wait until the morning."""

_numbers = count(-1, -1)
"""Temporary numbers for alerts that are not in the log yet. They are negative, unlike numbers in the log."""


@dataclass(frozen=True)
class Situation:
    """The documents and the availability after the changes, and functions that are called in a thread.

    incidents   what the console's Home shows
    overloads   the addresses above their capacity
    is_reached  whether a location on a line has a current, successful result for an address
    """

    config: Config = field(default_factory=Config)
    availability: Availability = field(default_factory=Availability)
    incidents: Callable[[], Iterable[Incident]] = tuple
    overloads: Callable[[], Sequence[Load]] = tuple
    is_reached: Callable[[str, str], bool] = lambda address, line: True

    @cached_property
    def overloaded(self) -> Sequence[Load]:
        """The result of `overloads`, for all alerts of one moment."""
        return self.overloads()

    @cached_property
    def effects(self) -> Mapping[str, Reason]:
        """What clients get, by the address that is not available."""
        return {one.name: one.effect_reason for one in self.incidents() if one.kind == "address"}


def alerts_for(changes: Iterable[StatusChange], situation: Situation, gate: Gate, now: float) -> list[Alert]:
    """The alerts for these changes, and for earlier ones that are due. If an internal error prevents one, the others
    are still returned."""
    ready = gate.ready(changes, situation.config, situation.availability, now)
    events = {one.subject: one.event for one in ready}
    users = cache(partial(users_of, config=situation.config))  # many addresses of a pool may fail at once
    found = []
    for change in ready:
        try:
            found.append(_alert(change, users(pools_of(change.subject, situation.config)), events, situation, gate))
        except Exception:
            log.exception(f"internal error: no alert can be made of {change.event} of {' '.join(change.subject)}")
    return found


def node_alert(event: Event, node: str, key: str, problem: Reason, config: Config, at: float) -> Alert:
    """The alert about a problem of a node, or about its end."""
    severity = Severity.WARNING if problem.code in NOT_URGENT else Severity.CRITICAL
    groups = _wanting(node_recipients(event, config), event, severity, config)
    return Alert.of(next(_numbers), at, event, NODE, key, node_message(event, node, problem), groups, severity)


Events = Mapping[SubjectKey, Event]
"""The events of one moment, by kind and name."""


def _alert(change: StatusChange, users: Users, events: Events, situation: Situation, gate: Gate) -> Alert:
    config = situation.config
    event = change.event
    (kind, key) = change.subject
    impact = _impact(change, users, events, situation)
    window = config.settings.alerts.flapping_seconds
    is_critical = impact.without_server or (change.status.held and event in BAD)
    decision = gate.decide(change, Severity.CRITICAL if is_critical else Severity.WARNING, window)
    message = alert_message(
        change, config, users, impact, window if decision.is_flapping and not decision.not_sent else None
    )
    groups = () if decision.not_sent else recipients(event, users, config)
    wanting = _wanting(groups, event, decision.severity, config)
    alert = Alert.of(next(_numbers), change.status.at, event, kind, key, message, wanting, decision.severity)
    causes = [name for name in _members(change, config) if ("address", name) in events]
    alike = tuple(name for name in causes if (events["address", name] in BAD) == (event in BAD))
    return replace(alert, not_sent=decision.not_sent, follows=alike, is_flapping=decision.is_flapping)


def _members(change: StatusChange, config: Config) -> list[str]:
    """The addresses of a pool; none for an address."""
    kind, key = change.subject
    return [ref.address for ref in config.pools[key].addresses] if kind == "pool" and key in config.pools else []


def _impact(change: StatusChange, users: Users, events: Events, situation: Situation) -> Impact:
    config = situation.config
    pools = situation.availability.pools
    (kind, key) = change.subject
    is_problem = change.event in BAD
    was_split = change.before is not None and bool(change.before.lines)
    if is_problem and is_degraded(kind, change.status):
        return Impact()
    if was_split and not is_problem:
        return Impact(unconfirmed_lines=_unconfirmed_lines(change, situation))

    def lacks_server(settings: SteeringSettings) -> bool:
        """After a failure, or before a recovery."""
        up = [ref.pool for ref in settings.pools if ref.pool in pools and pools[ref.pool].anywhere.available]
        if is_problem:
            return not up
        return bool(up) and all(events.get(("pool", name)) is Event.ADDR_POOL_AVAILABLE for name in up)

    without_server = sum(domains for one, domains in users.settings.items() if one.enabled and lacks_server(one))
    addresses = (_members(change, config) if kind == "pool" else [key]) if is_problem else []
    effects = [situation.effects[name] for name in addresses if name in situation.effects]
    overloads = _overloads(users, situation) if is_problem else ()
    return Impact(without_server, effects[0] if len(set(effects)) == 1 else None, overloads)


def _overloads(users: Users, situation: Situation) -> tuple[Reason, ...]:
    """The warnings for the addresses of these access domains that are above their capacity."""
    if not situation.overloaded:
        return ()
    pools = {ref.pool for settings in users.settings for ref in settings.pools}
    pools_of_address = situation.config.pools_of_address
    related = (load for load in situation.overloaded if not pools.isdisjoint(pools_of_address.get(load.name, ())))
    return tuple(load.warning for load in related if load.warning)[:MAX_NAMED]


def _unconfirmed_lines(change: StatusChange, situation: Situation) -> tuple[str, ...]:
    """The lines for which the subject counts as up again only because their locations no longer decide."""
    if change.before is None:
        return ()
    kind, key = change.subject
    addresses = _members(change, situation.config) if kind == "pool" else [key]
    unconfirmed = []
    for code in main_lines(change.before.down_lines):
        lines = lines_in(code)
        is_down = change.status.status.on(chain(*lines)).health is Health.EXCEPTIONAL
        is_confirmed = any(situation.is_reached(address, line) for address in addresses for line in lines)
        if not (is_down or is_confirmed or code == DEFAULT):
            unconfirmed.append(code)
    return tuple(unconfirmed)


def _wanting(groups: Sequence[str], event: Event, severity: Severity, config: Config) -> tuple[str, ...]:
    """The groups that have a channel for such an alert."""
    known = (config.contact_groups[name] for name in groups if name in config.contact_groups)
    return tuple(group.name for group in known if any(one.wants(event, severity) for one in group.channels))
