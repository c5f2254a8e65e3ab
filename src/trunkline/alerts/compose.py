"""Turns changes of status into alerts: what happened, what it means for clients, how severe it is, and who gets it."""

from __future__ import annotations

from collections.abc import Callable, Collection, Iterable, Iterator, Mapping, Sequence, Set
from dataclasses import dataclass, field, replace
from functools import cache, cached_property, partial
from heapq import nsmallest
from itertools import count

from trunkline.alerts.ends import withdrawal_message
from trunkline.alerts.gate import Gate, Withdrawal
from trunkline.alerts.recipients import DNS_NAME, node_recipients, recipients
from trunkline.alerts.servers import ServerPart
from trunkline.alerts.text import REMINDER, AffectedUsers, Alert, IncidentTitle
from trunkline.documents.access_domain import SteeringSettings
from trunkline.documents.config import Config, Key
from trunkline.documents.contact_group import BAD, Event, Severity
from trunkline.documents.line_names import lines_in
from trunkline.documents.servers import Server, Servers
from trunkline.health.availability import Availability, missed_pools
from trunkline.health.by_line import main_lines
from trunkline.health.events import (
    MAX_LISTED_NAMES,
    AlertReasons,
    Impact,
    StatusChange,
    SubjectKey,
    Users,
    alert_message,
    is_degraded,
    node_message,
    pools_of,
    users_of,
)
from trunkline.health.status import Health
from trunkline.health.utilisation import Overload
from trunkline.impact.history.news import IncidentNews, UserNews
from trunkline.impact.history.parts import Parts, Readers
from trunkline.impact.load.moved_load import MovedLoad
from trunkline.impact.problems.checked_pages import only_checked
from trunkline.impact.problems.faults import Faults
from trunkline.lines.catalogue import DEFAULT, chain
from trunkline.reasons.reason import Reason, reasons_among
from trunkline.results.problem_types import LOCATIONS_SILENT, UNREACHABLE, ProblemType

NODE = "node"
"""The kind of the alerts that a node sends about itself."""

_temporary_numbers = count(-1, -1)
"""Temporary numbers for alerts that are not in the log yet. They are negative, unlike numbers in the log."""


@dataclass(frozen=True)
class Situation:
    """The state of the node after the changes, from which the texts of alerts are made.

    The functions may be slow. They are called in a thread, and only if an alert needs them.
    """

    config: Config = field(default_factory=Config)
    availability: Availability = field(default_factory=Availability)
    held: Collection[str] = ()
    """The failed addresses that the brake keeps in answers."""
    effects: Callable[[Collection[str]], Mapping[str, Reason]] = lambda addresses: {}
    """For each of the given addresses that fails, returns what clients get instead."""
    overloads: Callable[[], Sequence[Overload]] = tuple
    """Returns the loads of the addresses that are above their capacity."""
    is_reached: Callable[[str, str], bool] = lambda address, line: True
    """Whether a location on that line has a current, successful check result for that address."""
    is_in_doubt: Callable[[str], bool] = lambda address: False
    """Whether the last check of that address has failed somewhere, although it still counts as up."""
    fails_elsewhere: Callable[[str], bool] = lambda address: False
    """Whether some checks of that address fail at the locations that still find it up."""
    site_fault: Callable[[str], Reason | None] = lambda address: None
    """The 4xx status or the refused certificate with which the checks of that address pass."""
    moved_load: Callable[[Collection[str]], MovedLoad] = lambda failed: MovedLoad()
    """Returns the loads with and without the failure of these addresses."""
    critical_addresses: Callable[[], Set[str]] = frozenset
    """Returns the addresses whose failure is critical in the list of problems."""
    news: IncidentNews | None = None
    """Says which users are affected, and for how long they were."""

    @cached_property
    def overloaded(self) -> Sequence[Overload]:
        """The result of `overloads`, computed once for all simultaneous alerts."""
        return self.overloads()

    def incident_of(self, address: str) -> str:
        """The ID of the incident of the newest failure of an address; empty if there is none."""
        return self.news.incident_id(address) if self.news else ""


def alerts_for(changes: Iterable[StatusChange], situation: Situation, gate: Gate, now: float) -> list[Alert]:
    """The alerts for these changes, and for earlier changes that the `gate` has delayed until now.

    An internal error in one alert does not prevent the others.
    """
    alerts = [_withdrawal_alert(ended, situation.config, now) for ended in gate.withdraw(situation.config)]
    ready_changes = gate.ready(
        changes, situation.config, situation.availability, now, situation.incident_of, situation.is_in_doubt
    )
    ready_changes = [_with_brake(change, situation) if change.stays_down else change for change in ready_changes]
    impacts = _Impacts(ready_changes, situation)
    # The "users" of pools are the access domains that refer to them. Cached, because many addresses of a pool may fail
    # at once.
    users_of_pools = cache(partial(users_of, config=situation.config))
    for change in ready_changes:
        with gate.observers.guard("alert_texts"):
            users = users_of_pools(pools_of(change.subject, situation.config))
            alerts.append(_alert(change, users, impacts, situation.config, gate))
    gate.look_for_deaths(situation.availability, now)
    return alerts


def _withdrawal_alert(withdrawal: Withdrawal, config: Config, now: float) -> Alert:
    """Ends an alert, for the contacts that its subject had before it was disabled or deleted."""
    event, subject, severity, former_config, users = withdrawal
    kind, key = subject
    groups = _subscribed_groups(recipients(event, subject, users, former_config), event, severity, config)
    message = withdrawal_message(kind, key, exists=subject in config.documents)
    return Alert.of(next(_temporary_numbers), now, event, kind, key, message, groups, severity)


def _with_brake(death: StatusChange, situation: Situation) -> StatusChange:
    """The brake may have been released since the last alert about this address."""
    _, name = death.subject
    return replace(death, status=replace(death.status, held=name in situation.held))


def node_alert(
    event: Event,
    node: str,
    key: str,
    problem_type: ProblemType,
    reason: Reason,
    config: Config,
    at: float,
    *,
    was_critical: bool = False,
) -> Alert:
    """The alert that a problem of a node has begun or ended. `was_critical` is about the last alert of this problem."""
    severity = Severity.CRITICAL if was_critical else _severity_of(problem_type, reason)
    groups = _subscribed_groups(node_recipients(event, config), event, severity, config)
    message = node_message(event, node, problem_type, reason)
    lost_nodes = dict(reason.parameters).get("nodes", ()) if problem_type is UNREACHABLE else ()
    if event is Event.NODE_RECOVERED and lost_nodes and config.nodes.keys().isdisjoint(lost_nodes):
        message = AlertReasons(Reason("lost_node_removed_title", nodes=lost_nodes), Reason("lost_node_removed"))
    alert = Alert.of(next(_temporary_numbers), at, event, NODE, key, message, groups, severity)
    return replace(alert, problem=_problem_id(problem_type, reason))


def reminder_alert(
    event: Event, key: str, message: AlertReasons, severity: Severity, config: Config, at: float
) -> Alert:
    """The weekly reminder, for the contacts that get the problems of nodes."""
    groups = _subscribed_groups(node_recipients(event, config), event, severity, config)
    alert = Alert.of(next(_temporary_numbers), at, event, NODE, key, message, groups, severity)
    return replace(alert, problem=REMINDER)


@dataclass(frozen=True)
class TeamNews:
    """That a problem has reached these objects, which a team owns or uses, or has left them."""

    event: Event
    team: str
    objects: Collection[Key]
    groups: Collection[str]
    continues: bool = False
    """For a recovery: whether others still have the problem."""


def team_alert(
    news: TeamNews, node: str, key: str, problem_type: ProblemType, reason: Reason, config: Config, at: float
) -> Alert:
    """The alert about a problem for one team. Its groups are those that `node_alert` does not reach."""
    event = news.event
    severity = Severity(problem_type.kind.severity)
    own_groups = sorted(set(news.groups).difference(node_recipients(event, config)))
    groups = _subscribed_groups(own_groups, event, severity, config)
    titles = tuple(_title_of(object_key) for object_key in nsmallest(MAX_LISTED_NAMES, news.objects))
    concerned = Reason("concerns_team", team=news.team, names=titles, more=len(news.objects) - len(titles) or None)
    if news.continues and reason.code == "closed_unrepaired":
        of_others = Reason("continues_for_others", cause=dict(reason.parameters)["cause"])
        message = replace(node_message(event, node, problem_type, reason), body=of_others)
    elif news.continues:
        message = AlertReasons(Reason("over_for_team", team=news.team), Reason("continues_for_others", cause=reason))
    else:
        message = node_message(event, node, problem_type, reason)
    message = replace(message, body=Reason("message", sentences=(concerned, message.body)))
    alert = Alert.of(next(_temporary_numbers), at, event, NODE, key, message, groups, severity)
    return replace(alert, problem=f"{_problem_id(problem_type, reason)}/{news.team}")


def _severity_of(problem_type: ProblemType, reason: Reason) -> Severity:
    """A silent location wakes nobody as long as others would notice a dead server."""
    if reason.code != LOCATIONS_SILENT.code:
        return Severity(problem_type.kind.severity)
    unnoticed = dict(reason.parameters).get("effect")
    is_unchecked = unnoticed is not None and "lines" not in dict(unnoticed.parameters)
    return Severity.CRITICAL if is_unchecked else Severity.WARNING


def _problem_id(problem_type: ProblemType, reason: Reason) -> str:
    """Each zone has its own problems of the delegation."""
    zone = dict(reason.parameters).get("zone") if problem_type.code.startswith("delegation_") else None
    return f"{problem_type.code}/{zone}" if zone else problem_type.code


def _title_of(key: Key) -> Reason:
    kind, name = key
    return Reason("dns_name", name=name) if kind == DNS_NAME else Reason("document", kind=kind, name=name)


Events = Set[tuple[SubjectKey, Event]]
"""Simultaneous events, each with its subject. A subject has two if its failure was short."""


def _alert(change: StatusChange, users: Users, impacts: _Impacts, config: Config, gate: Gate) -> Alert:
    event = change.event
    kind, key = change.subject
    impact = impacts.of(change, users)
    flapping_window = config.settings.alerts.flapping_seconds
    is_held_failure = change.status.held and event in BAD  # the brake keeps answers from reacting to it
    is_critical = impact.without_server or is_held_failure or impacts.reaches_users(change)
    severity = Severity.CRITICAL if is_critical else Severity.WARNING
    is_leftover = _is_leftover(change, users, config)
    muted_change = replace(change, status=replace(change.status, planned=True)) if is_leftover else change
    decision = gate.decide(muted_change, severity, flapping_window)
    announces_flapping = decision.is_flapping and not (decision.not_sent or change.stays_down)
    message = alert_message(change, config, users, impact, flapping_window if announces_flapping else None)
    news = impacts.news(change)
    if impacts.fails_on_other_lines(change):
        message = _as_partial_failure(message, key)
    if doubtful := impacts.doubtful_replacements(change):
        doubt = Reason("replacement_in_doubt", names=doubtful)
        message = replace(message, body=Reason("message", sentences=(doubt, message.body)))
    is_outage = event in BAD and kind == "address" and impact.without_server
    if is_outage and (note := only_checked({key: change.status.reason}, config)):
        sentences = message.body, Reason("note_on_outage", note=note)
        message = replace(message, body=Reason("message", sentences=sentences))
    if news and event in BAD and news.incident.revision and news.incident.cause_reason:
        cause = Reason("cause_is", cause=news.incident.cause_reason)
        message = replace(message, body=Reason("message", sentences=(message.body, cause)))
    if news and (event in BAD or not (change.is_unchecked or impact.unconfirmed_lines or impact.site_fault)):
        message = _users_first(message, news, change)
    if change.is_drill:
        message = replace(message, title=Reason("in_drill", title=message.title))
    recipient_groups = () if decision.not_sent else recipients(event, change.subject, users, config)
    groups = _subscribed_groups(recipient_groups, event, decision.severity, config)
    alert = Alert.of(next(_temporary_numbers), change.status.at, event, kind, key, message, groups, decision.severity)
    causes = _causing_addresses(change, impacts.events, config)
    incident = impacts.incident_title(change, [key] if kind == "address" else causes, news)
    not_sent = decision.not_sent
    if not_sent and change.is_planned and not config.silences.keys().isdisjoint(_addresses(change, config)):
        not_sent = Reason("unsent_while_silenced")
    elif not_sent and is_leftover:
        not_sent = Reason("effect_unused")
    return replace(
        alert,
        not_sent=not_sent,
        caused_by_addresses=causes,
        is_flapping=decision.is_flapping,
        is_death=decision.is_death,
        users=AffectedUsers.of(news.incident) if news else None,
        incident=incident,
        parts=impacts.server_parts(change, users, impact),
        change=change,
        endpoints=impacts.failing_endpoints(change),
    )


def _is_leftover(change: StatusChange, users: Users, config: Config) -> bool:
    """Whether the subject is what a deleted name has left. As in maintenance, its failure is only logged."""
    addresses = [] if users.settings else _addresses(change, config)
    return bool(addresses) and all(map(config.servers.is_leftover, addresses))


def _as_partial_failure(message: AlertReasons, address: str) -> AlertReasons:
    """The first location to find a half-dead server down is so by chance. Its line is not the cause."""
    title = Reason("address_fails_often", address=address) if message.title.code == "fails_for" else message.title
    return AlertReasons(title, Reason("message", sentences=(Reason("fails_on_other_lines"), message.body)))


def _users_first(message: AlertReasons, news: UserNews, change: StatusChange) -> AlertReasons:
    """The message with the users in its title. A recovery also begins with what they have been through.

    At the end of flapping the recovery is minutes old, so a title about users would read like a second outage.
    """
    is_problem = change.event in BAD
    title = message.title if change.is_stable and not is_problem else _title_with_users(message.title, news)
    if is_problem:
        return AlertReasons(title, message.body)
    return AlertReasons(title, Reason("message", sentences=(news.incident.summary_reason, message.body)))


def _title_with_users(title: Reason, news: UserNews) -> Reason:
    if news.headline:
        fault = dict(title.parameters)["title"] if title.code == "without_server" else title
        return Reason("users_first", headline=news.headline, title=fault)
    if news.lasted and title.code in ("address_passes", "pool_back"):
        return Reason("recovered_after", title=title, length=news.lasted)
    return title


def _causing_addresses(change: StatusChange, events: Events, config: Config) -> tuple[str, ...]:
    """For the change of a pool: the pool's addresses that failed together with it, or recovered together with it."""
    event = Event.ADDR_ALERT if change.event in BAD else Event.ADDR_RESUME
    return tuple(name for name in _members(change, config) if (("address", name), event) in events)


def _members(change: StatusChange, config: Config) -> list[str]:
    """The names of the addresses in the pool that has changed; empty if the change is about an address."""
    kind, key = change.subject
    if kind != "pool" or key not in config.pools:
        return []
    return [ref.address for ref in config.pools[key].addresses]


def _addresses(change: StatusChange, config: Config) -> list[str]:
    """The names of the addresses that a change is about: the members of a pool, or the one changed address."""
    kind, key = change.subject
    return _members(change, config) if kind == "pool" else [key]


class _Impacts:
    """Determines what simultaneous changes mean for clients.

    Thousands of changes may concern the same access domains, so results that the changes share are computed once.
    """

    def __init__(self, changes: Sequence[StatusChange], situation: Situation) -> None:
        self.events: Events = {(change.subject, change.event) for change in changes}
        self._changes = changes
        self._situation = situation
        self._missed_pools = cache(self._find_missed_pools)
        self._parts = Parts(situation.config)
        self._news_for = cache(self._find_news_for)
        self._titles = cache(self._find_title)
        self._is_in_doubt = cache(situation.is_in_doubt)
        self._is_server_down = cache(self._are_all_down)

    def of(self, change: StatusChange, users: Users) -> Impact:
        """What a change means for the clients of the access domains in `users`."""
        situation = self._situation
        kind, _ = change.subject
        is_problem = change.event in BAD
        differed_by_line = change.before is not None and bool(change.before.lines)
        if is_problem and is_degraded(kind, change.status):
            return Impact()
        if not is_problem and (site_fault := site_fault_of(change.subject, situation)):
            return Impact(site_fault=site_fault)
        if differed_by_line and not is_problem:
            return Impact(unconfirmed_lines=_unconfirmed_lines(change, situation))
        pools = frozenset(pools_of(change.subject, situation.config))
        missing = [
            settings
            for settings in users.settings
            if settings.enabled and not pools.isdisjoint(self._missed_pools(settings, is_problem))
        ]
        ipv6_count = sum(users.settings[settings] for settings in missing if settings.type == "AAAA")
        other_count = sum(users.settings[settings] for settings in missing) - ipv6_count
        names_without_server = max(ipv6_count, other_count)  # a pool of domain names can serve both types of a name
        if not is_problem:
            return Impact(names_without_server, None, ())
        effects = {self._effects[name] for name in _addresses(change, situation.config) if name in self._effects}
        common_effect = effects.pop() if len(effects) == 1 else None
        loads = (*self._moved(change, users), *_overloads(users, situation))
        return Impact(names_without_server, common_effect, loads)

    def server_parts(self, change: StatusChange, users: Users, impact: Impact) -> tuple[ServerPart, ...]:
        """What the alert adds to the paragraph of its server; empty unless that has a name or several addresses."""
        config = self._situation.config
        kind, name = change.subject
        server = config.servers.of(name) if kind == "address" else None
        if server is None or not (server.is_named or len(server.types) > 1):
            return ()
        effect = _with_servers(impact.effect, config.servers) if impact.effect else None
        rates = (self._loads.usual.get(name, 0.0), self._loads.now.get(name, 0.0)) if impact.loads else (0.0, 0.0)
        warnings = _overloads(users, self._situation) if impact.loads else ()
        if doubtful := self.doubtful_replacements(change):
            warnings += (Reason("replacement_in_doubt", names=tuple(config.servers.names(doubtful))),)
        endpoint = config.addresses[name].endpoint
        is_down = change.event in BAD and self._is_server_down(server)
        impacts = effect, warnings, impact.without_server, *rates
        return (ServerPart(server, name, endpoint, users.first, *impacts, self._faults, is_down),)

    def failing_endpoints(self, change: StatusChange) -> frozenset[str]:
        """The endpoint of an address, or those of the unavailable addresses of a pool."""
        kind, name = change.subject
        names = [name] if kind == "address" else self._failed_addresses(change)
        addresses = filter(None, map(self._situation.config.addresses.get, names))
        return frozenset(address.endpoint for address in addresses)

    @cached_property
    def _faults(self) -> Faults:
        return Faults.at(self._situation.config, self._situation.availability)

    def _are_all_down(self, server: Server) -> bool:
        statuses = map(self._situation.availability.addresses.get, server.types)
        are_down = (status and status.health is Health.EXCEPTIONAL and not status.is_split for status in statuses)
        return bool(server.types) and all(are_down)

    def news(self, change: StatusChange) -> UserNews | None:
        """Which users a failure affects, or what a recovery has ended for them."""
        news = self._news_for(self._parts.readers_of([change.subject]))
        if news is None:
            return None
        addresses = _addresses(change, self._situation.config)
        if change.event in BAD:
            return news.of_failure(addresses, is_in_doubt=self._is_incident_in_doubt)
        return news.of_recovery(addresses, since=change.before.at if change.before else 0.0)

    def incident_title(self, change: StatusChange, addresses: Sequence[str], news: UserNews | None) -> IncidentTitle:
        """The incident of an alert about these addresses."""
        if news is None:
            return IncidentTitle(self._situation.incident_of(addresses[0]) if addresses else "")
        incident = news.incident
        if change.event not in BAD:
            return IncidentTitle(incident.id, news.headline)
        title = self._titles(incident.id, self._parts.readers_of([change.subject]))
        return title if title.headline else title._replace(headline=news.headline)

    def _find_news_for(self, readers: Readers) -> IncidentNews | None:
        news = self._situation.news
        return news.limited_to(partial(self._parts.part_of, readers=readers)) if news else None

    def _find_title(self, id: str, readers: Readers) -> IncidentTitle:
        news = self._news_for(readers)
        part = news.find(id) if news else None
        incident = self._situation.news.find(id) if self._situation.news else None
        if not (news and part and incident):
            return IncidentTitle(id)
        headline = news.headline_of(id, is_in_doubt=self._is_incident_in_doubt(id))
        whole = None if part is incident else self._titles(id, self._parts.readers_of_incident(incident))
        return IncidentTitle(id, headline, part.cause(self._situation.config).reason, readers, whole)

    def doubtful_replacements(self, change: StatusChange) -> tuple[str, ...]:
        """The servers that clients get in place of a failed address, and whose last check has failed too."""
        kind, name = change.subject
        return self._doubtful.get(name, ()) if kind == "address" and change.event in BAD else ()

    def fails_on_other_lines(self, change: StatusChange) -> bool:
        """Whether an address is down for only some lines, although checks on others fail too."""
        kind, name = change.subject
        is_down_for_some = kind == "address" and change.event in BAD and bool(change.status.down_lines)
        return is_down_for_some and self._situation.fails_elsewhere(name)

    def _is_incident_in_doubt(self, incident: str) -> bool:
        return incident in self._incidents_in_doubt

    @cached_property
    def _incidents_in_doubt(self) -> Set[str]:
        return set(map(self._situation.incident_of, self._doubtful))

    @cached_property
    def _doubtful(self) -> Mapping[str, tuple[str, ...]]:
        doubtful = {}
        for name, effect in self._effects.items():
            replacements = dict.fromkeys(server for server in _servers_in(effect) if server not in self._effects)
            if servers := tuple(filter(self._is_in_doubt, replacements)):
                doubtful[name] = servers
        return doubtful

    def reaches_users(self, change: StatusChange) -> bool:
        """Whether users still get a server although it has failed.

        This concerns a server that stays in use: it has failed only in part or only for some lines, or it is forced up.

        A complete failure is judged by `Impact.without_server`, so that its alert does not wait for the whole list of
        problems.
        """
        stays_in_use = change.status.available or bool(change.status.lines)
        if change.event not in BAD or not stays_in_use:
            return False
        return not self._critical_addresses.isdisjoint(_addresses(change, self._situation.config))

    @cached_property
    def _critical_addresses(self) -> Set[str]:
        return self._situation.critical_addresses()

    def _moved(self, change: StatusChange, users: Users) -> tuple[Reason, ...]:
        """The sentence that says what became of the queries of the failed addresses; empty if they had no queries."""
        failed = [name for name in self._failed_addresses(change) if name in self._loads.usual]
        if not failed:
            return ()
        pools = self._situation.config.pools
        used_pools = {pool for settings in users.settings for pool in settings.pool_names if pool in pools}
        replacements = {ref.address for pool in used_pools for ref in pools[pool].addresses}
        reason = self._loads.reason(failed, replacements)
        return (reason,) if reason else ()

    @cached_property
    def _loads(self) -> MovedLoad:
        failures = (change for change in self._changes if change.event in BAD)
        return self._situation.moved_load({name for change in failures for name in self._failed_addresses(change)})

    def _failed_addresses(self, change: StatusChange) -> list[str]:
        """The addresses of a change that are unavailable, either on all lines or on some lines."""
        statuses = self._situation.availability.addresses
        names = [name for name in _addresses(change, self._situation.config) if name in statuses]
        return [name for name in names if statuses[name].is_split or not statuses[name].available]

    @cached_property
    def _effects(self) -> Mapping[str, Reason]:
        """For the addresses that the failures are about: what clients get in place of each address."""
        failures = (change for change in self._changes if change.event in BAD)
        names = {name for change in failures for name in _addresses(change, self._situation.config)}
        return self._situation.effects(names)

    def _find_missed_pools(self, settings: SteeringSettings, is_problem: bool) -> frozenset[str]:
        """The pools whose unavailability makes clients get the fallback.

        With `is_problem`, these are the pools that are missed now. For a recovery, they are the pools that were missed
        until now.
        """
        config = self._situation.config
        statuses = self._situation.availability.pools
        names = [ref.pool for ref in settings.pools if ref.pool in statuses]
        available = {name for name in names if statuses[name].anywhere.available}
        if is_problem:
            return missed_pools(settings, config, {name for name in names if statuses[name].has_service})
        recovered = {name for name in available if (("pool", name), Event.ADDR_POOL_AVAILABLE) in self.events}
        if not recovered:
            return frozenset()
        missed_before = missed_pools(settings, config, available - recovered)
        return missed_before if recovered == available else missed_before & recovered


def _servers_in(effect: Reason) -> Iterator[str]:
    """The servers that clients get according to an effect of `impact.problems.object_problems`."""
    for change in reasons_among([dict(effect.parameters).get("changes")]):
        for server in dict(change.parameters).get("after", ()):
            yield dict(server.parameters)["name"] if isinstance(server, Reason) else server


def _with_servers(effect: Reason, servers: Servers) -> Reason:
    """An effect of `impact.problems.object_problems` in which clients get servers in place of addresses."""
    changes = []
    for change in reasons_among([dict(effect.parameters).get("changes")]):
        parameters = dict(change.parameters)
        after = (servers.of(title).name if isinstance(title, str) else title for title in parameters["after"])
        changes.append(Reason(change.code, **parameters | {"after": tuple(dict.fromkeys(after))}))
    return Reason(effect.code, **dict(effect.parameters) | {"changes": tuple(changes) or None})


def _overloads(users: Users, situation: Situation) -> tuple[Reason, ...]:
    """The warnings for the addresses of these access domains that are above their capacity."""
    if not situation.overloaded:
        return ()
    used_pools = {ref.pool for settings in users.settings for ref in settings.pools}
    warnings = []
    for load in situation.overloaded:
        pools = situation.config.pools_of_address.get(load.name, ())
        if load.warning and any(pool in used_pools for pool in pools):
            warnings.append(load.warning)
    return tuple(warnings[:MAX_LISTED_NAMES])


def site_fault_of(subject: SubjectKey, situation: Situation) -> Reason | None:
    """Why a recovery is none for users. A pool has recovered if one of its available addresses has."""
    kind, key = subject
    pool = situation.config.pools.get(key) if kind == "pool" else None
    statuses = situation.availability.addresses
    fault = None
    for address in [reference.address for reference in pool.addresses] if pool else [key]:
        if kind == "address" or (address in statuses and statuses[address].anywhere.available):
            fault = situation.site_fault(address)
            if fault is None:
                break
    return fault


def _unconfirmed_lines(change: StatusChange, situation: Situation) -> tuple[str, ...]:
    """The lines on which the subject counts as up again, although no location on these lines has reached the subject.

    That happens when the locations that reported the failure no longer count, for example because they went silent.
    """
    if change.before is None:
        return ()
    addresses = _addresses(change, situation.config)
    unconfirmed_lines = []
    for code in main_lines(change.before.down_lines):
        lines = lines_in(code)
        is_down = change.status.status.on(chain(*lines)).health is Health.EXCEPTIONAL
        is_confirmed = any(situation.is_reached(address, line) for address in addresses for line in lines)
        if not (is_down or is_confirmed or code == DEFAULT):
            unconfirmed_lines.append(code)
    return tuple(unconfirmed_lines)


def _subscribed_groups(names: Sequence[str], event: Event, severity: Severity, config: Config) -> tuple[str, ...]:
    """The names of the groups among `names` that have a channel which wants this event with this severity."""
    groups = (config.contact_groups[name] for name in names if name in config.contact_groups)
    return tuple(group.name for group in groups if any(channel.wants(event, severity) for channel in group.channels))
