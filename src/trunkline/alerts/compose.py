"""Turns changes of status into alerts: what happened, what it means for clients, how severe it is, and who gets it."""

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
from trunkline.health.availability import Availability
from trunkline.health.by_line import main_lines
from trunkline.health.events import (
    MAX_LISTED_NAMES,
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
from trunkline.health.status import Health
from trunkline.lines.catalogue import DEFAULT, chain
from trunkline.reasons.reason import Reason
from trunkline.results.answers import Incident
from trunkline.results.traffic import Load
from trunkline.runtime.logs import log

NODE = "node"
"""The kind of the alerts that a node sends about itself."""

NOT_URGENT = frozenset({"certificate_ends", "clocks_differ", "locations_cut_off"})
"""The reasons of node problems that can wait until the morning."""

_temporary_numbers = count(-1, -1)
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
        """The result of `overloads`, computed once for all simultaneous alerts."""
        return self.overloads()

    @cached_property
    def effects(self) -> Mapping[str, Reason]:
        """What clients get instead, for each address that is not available."""
        return {incident.name: incident.effect_reason for incident in self.incidents() if incident.kind == "address"}


def alerts_for(changes: Iterable[StatusChange], situation: Situation, gate: Gate, now: float) -> list[Alert]:
    """The alerts for these changes, and for earlier changes that are now due.

    An internal error in one alert does not prevent the others.
    """
    ready = gate.ready(changes, situation.config, situation.availability, now)
    events = {change.subject: change.event for change in ready}
    users_of_pools = cache(partial(users_of, config=situation.config))  # many addresses of a pool may fail at once
    alerts = []
    for change in ready:
        try:
            users = users_of_pools(pools_of(change.subject, situation.config))
            alerts.append(_alert(change, users, events, situation, gate))
        except Exception:
            log.exception(f"internal error: cannot create the alert {change.event} for {' '.join(change.subject)}")
    return alerts


def node_alert(event: Event, node: str, key: str, problem: Reason, config: Config, at: float) -> Alert:
    """The alert about a problem of a node, or about its end."""
    severity = Severity.WARNING if problem.code in NOT_URGENT else Severity.CRITICAL
    groups = _subscribed_groups(node_recipients(event, config), event, severity, config)
    message = node_message(event, node, problem)
    return Alert.of(next(_temporary_numbers), at, event, NODE, key, message, groups, severity)


Events = Mapping[SubjectKey, Event]
"""Simultaneous events, by the kind and name of their subject."""


def _alert(change: StatusChange, users: Users, events: Events, situation: Situation, gate: Gate) -> Alert:
    config = situation.config
    event = change.event
    kind, key = change.subject
    impact = _impact(change, users, events, situation)
    window = config.settings.alerts.flapping_seconds
    is_critical = impact.without_server or (change.status.held and event in BAD)
    severity = Severity.CRITICAL if is_critical else Severity.WARNING
    decision = gate.decide(change, severity, window)
    announces_flapping = decision.is_flapping and not decision.not_sent
    message = alert_message(change, config, users, impact, window if announces_flapping else None)
    candidates = () if decision.not_sent else recipients(event, users, config)
    groups = _subscribed_groups(candidates, event, decision.severity, config)
    alert = Alert.of(next(_temporary_numbers), change.status.at, event, kind, key, message, groups, decision.severity)
    causes = _causing_addresses(change, events, config)
    return replace(alert, not_sent=decision.not_sent, follows=causes, is_flapping=decision.is_flapping)


def _causing_addresses(change: StatusChange, events: Events, config: Config) -> tuple[str, ...]:
    """The addresses of a pool that failed together with it, or recovered together with it."""
    is_problem = change.event in BAD
    changed = [name for name in _members(change, config) if ("address", name) in events]
    return tuple(name for name in changed if (events["address", name] in BAD) == is_problem)


def _members(change: StatusChange, config: Config) -> list[str]:
    """The addresses of a pool; none for an address."""
    kind, key = change.subject
    if kind != "pool" or key not in config.pools:
        return []
    return [ref.address for ref in config.pools[key].addresses]


def _addresses(change: StatusChange, config: Config) -> list[str]:
    """The addresses of a pool, or the address itself."""
    kind, key = change.subject
    return _members(change, config) if kind == "pool" else [key]


def _impact(change: StatusChange, users: Users, events: Events, situation: Situation) -> Impact:
    pools = situation.availability.pools
    kind, _ = change.subject
    is_problem = change.event in BAD
    differed_by_line = change.before is not None and bool(change.before.lines)
    if is_problem and is_degraded(kind, change.status):
        return Impact()
    if differed_by_line and not is_problem:
        return Impact(unconfirmed_lines=_unconfirmed_lines(change, situation))

    def lacks_server(settings: SteeringSettings) -> bool:
        """Whether no pool is available after this failure, or none was before this recovery."""
        available = [ref.pool for ref in settings.pools if ref.pool in pools and pools[ref.pool].anywhere.available]
        if is_problem:
            return not available
        return bool(available) and all(events.get(("pool", name)) is Event.ADDR_POOL_AVAILABLE for name in available)

    without_server = sum(
        domain_count for settings, domain_count in users.settings.items() if settings.enabled and lacks_server(settings)
    )
    if not is_problem:
        return Impact(without_server, None, ())
    addresses = _addresses(change, situation.config)
    effects = {situation.effects[name] for name in addresses if name in situation.effects}
    common_effect = effects.pop() if len(effects) == 1 else None
    return Impact(without_server, common_effect, _overloads(users, situation))


def _overloads(users: Users, situation: Situation) -> tuple[Reason, ...]:
    """The warnings for the addresses of these access domains that are above their capacity."""
    if not situation.overloaded:
        return ()
    pools = {ref.pool for settings in users.settings for ref in settings.pools}
    pools_of_address = situation.config.pools_of_address
    related = (load for load in situation.overloaded if not pools.isdisjoint(pools_of_address.get(load.name, ())))
    warnings = tuple(load.warning for load in related if load.warning)
    return warnings[:MAX_LISTED_NAMES]


def _unconfirmed_lines(change: StatusChange, situation: Situation) -> tuple[str, ...]:
    """The lines for which the subject counts as up again only because their locations no longer decide."""
    if change.before is None:
        return ()
    addresses = _addresses(change, situation.config)
    unconfirmed = []
    for code in main_lines(change.before.down_lines):
        lines = lines_in(code)
        is_down = change.status.status.on(chain(*lines)).health is Health.EXCEPTIONAL
        is_confirmed = any(situation.is_reached(address, line) for address in addresses for line in lines)
        if not (is_down or is_confirmed or code == DEFAULT):
            unconfirmed.append(code)
    return tuple(unconfirmed)


def _subscribed_groups(names: Sequence[str], event: Event, severity: Severity, config: Config) -> tuple[str, ...]:
    """The groups that have a channel for such an alert."""
    groups = (config.contact_groups[name] for name in names if name in config.contact_groups)
    return tuple(group.name for group in groups if any(channel.wants(event, severity) for channel in group.channels))
