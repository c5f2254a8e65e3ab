"""What simultaneous changes of status mean for clients, according to the state of the node."""

from collections.abc import Callable, Collection, Mapping, Sequence, Set
from dataclasses import dataclass, field
from functools import cache, cached_property, partial
from math import nextafter

from trunkline.alerts.alert import IncidentTitle
from trunkline.alerts.servers import ServerPart
from trunkline.documents.access_domain import SharedSettings, SteeringSettings
from trunkline.documents.active_members import remaining_pools
from trunkline.documents.config import Config
from trunkline.documents.contact_group import BAD, Event
from trunkline.documents.line_names import lines_in
from trunkline.documents.servers import Server
from trunkline.documents.sites import Site
from trunkline.health.availability import Availability, missed_pools
from trunkline.health.by_line import main_lines
from trunkline.health.events import (
    MAX_LISTED_NAMES,
    Impact,
    StatusChange,
    SubjectKey,
    Users,
    is_degraded,
    pools_of,
)
from trunkline.health.status import Health
from trunkline.health.utilisation import Overload
from trunkline.impact.history.incident import Incident
from trunkline.impact.history.news import IncidentNews, UserNews
from trunkline.impact.history.parts import Parts, Readers
from trunkline.impact.load.moved_load import MovedLoad
from trunkline.impact.problems.effects import replacements_in
from trunkline.impact.problems.faults import Faults
from trunkline.impact.problems.lost_sites import addresses_at, is_dead, lost_sites, site_failure, site_of
from trunkline.impact.problems.outages import has_only_idle_servers
from trunkline.lines.catalogue import DEFAULT, chain
from trunkline.reasons.reason import Reason

Events = Set[tuple[SubjectKey, Event]]
"""Simultaneous events, each with its subject. A subject has two if its failure was short."""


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
    is_suspected: Callable[[Collection[str]], bool] = lambda keys: False
    """Whether a page of these access domains has just failed. Only for the event loop's thread."""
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


def pool_members(change: StatusChange, config: Config) -> list[str]:
    """The names of the addresses in the pool that has changed; empty if the change is about an address."""
    kind, key = change.subject
    if kind != "pool" or key not in config.pools:
        return []
    return [ref.address for ref in config.pools[key].addresses]


def changed_addresses(change: StatusChange, config: Config) -> list[str]:
    """The names of the addresses that a change is about: the members of a pool, or the one changed address."""
    kind, key = change.subject
    return pool_members(change, config) if kind == "pool" else [key]


class Impacts:
    """Determines what simultaneous changes mean for clients.

    Thousands of changes may concern the same access domains, so results that the changes share are computed once.
    """

    def __init__(self, changes: Sequence[StatusChange], situation: Situation) -> None:
        self.events: Events = {(change.subject, change.event) for change in changes}
        self._changes = changes
        self._situation = situation
        self._missed_pools = cache(self._find_missed_pools)
        self._has_working_address = cache(self._find_working_address)
        self._parts = Parts(situation.config)
        self._news_for = cache(self._find_news_for)
        self._titles = cache(self._find_title)
        self._is_in_doubt = cache(situation.is_in_doubt)
        self._is_server_down = cache(self._are_all_down)
        self._returned = cache(self._find_returned)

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
        missing = [settings for settings in missing if settings not in self._served_while_drained]
        counts = {settings: users.settings[settings] - users.silenced.get(settings, 0) for settings in missing}
        ipv6_count = sum(count for settings, count in counts.items() if settings.type == "AAAA")
        other_count = sum(counts.values()) - ipv6_count
        names_without_server = max(ipv6_count, other_count)  # a pool of domain names can serve both types of a name
        if not is_problem:
            return Impact(names_without_server, None, ())
        effects = {self._effects[name] for name in changed_addresses(change, situation.config) if name in self._effects}
        common_effect = situation.config.servers.retitled(effects.pop()) if len(effects) == 1 else None
        loads = (*self._moved(change, users, has_server=not names_without_server), *_overloads(users, situation))
        can_be_drained = change.status.held and any(map(self._has_working_address, self._pools_of(users)))
        return Impact(names_without_server, common_effect, loads, can_be_drained=can_be_drained)

    @cached_property
    def _served_while_drained(self) -> Set[SharedSettings]:
        """The settings of the names whose users still get working servers, although all are drained."""
        config = self._situation.config
        pools = {pool for name in config.overrides for pool in config.pools_of_address.get(name, ())}
        domains = (config.access_domains[key] for pool in pools for key in config.domains_of_pool.get(pool, ()))
        examples = {domain.settings: domain for domain in domains}
        statuses = self._situation.availability.addresses
        return {settings for settings, domain in examples.items() if has_only_idle_servers(domain, config, statuses)}

    def _pools_of(self, users: Users) -> set[str]:
        pools = self._situation.config.pools
        return {pool for settings in users.settings for pool in settings.pool_names if pool in pools}

    def _find_working_address(self, name: str) -> bool:
        pool = self._situation.config.pools[name]
        statuses = self._situation.availability.addresses
        others = (statuses.get(ref.address) for ref in pool.addresses if ref.address not in self._situation.held)
        return pool.enabled and any(status and status.anywhere.available for status in others)

    def server_parts(self, change: StatusChange, users: Users, impact: Impact) -> tuple[ServerPart, ...]:
        """What the alert adds to the paragraph of its server, if that has a name, a site or several addresses."""
        config = self._situation.config
        kind, name = change.subject
        server = config.servers.of(name) if kind == "address" else None
        if server is None or not (server.is_named or len(server.types) > 1 or site_of(name, config)):
            return ()
        rates = (self._loads.usual.get(name, 0.0), self._loads.now.get(name, 0.0)) if impact.loads else (0.0, 0.0)
        warnings = _overloads(users, self._situation) if impact.loads else ()
        if doubtful := self.doubtful_replacements(change):
            warnings += (Reason("replacement_in_doubt", names=doubtful),)
        endpoint = config.addresses[name].endpoint
        is_down = change.event in BAD and self._is_server_down(server)
        impacts = impact.effect, warnings, impact.without_server, *rates
        returned = self._returned(site_of(name, config))
        return (ServerPart(server, name, endpoint, users.first, *impacts, self._faults, is_down, returned),)

    def _find_returned(self, site: Site | None) -> frozenset[str]:
        situation = self._situation
        addresses = addresses_at(site, situation.config) if site else []
        is_back = addresses and situation.news and situation.news.were_out_together(addresses)
        return frozenset(addresses if is_back and not any(map(situation.site_fault, addresses)) else ())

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
        addresses = changed_addresses(change, self._situation.config)
        if change.event in BAD:
            return news.of_failure(addresses, is_in_doubt=self._is_incident_in_doubt)
        # The former status may be as new as the recovery, if the results of several checks have arrived together.
        since = min(change.before.at, nextafter(change.status.at, 0.0)) if change.before else 0.0
        return news.of_recovery(addresses, since)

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
        cause = part.cause(self._situation.config).reason
        return IncidentTitle(id, headline, cause, readers, whole, self._site_failure(part, headline))

    def _site_failure(self, incident: Incident, headline: Reason | None) -> Reason | None:
        """The title for servers of sites. None if users have no working server, because that must come first."""
        config = self._situation.config
        if not (config.sites.site_of and headline and headline.code in ("users_are_moved", "users_lost_server")):
            return None
        statuses = self._situation.availability.addresses
        dead = {name for name in incident.servers if is_dead(statuses.get(name))}
        effects: dict[str, Reason] = {}
        if headline.code == "users_are_moved":  # a standby that fails last has no effect of its own
            effects |= {name: self._effects[name] for name in sorted(dead & self._effects.keys())}
            effects |= self._situation.effects(sorted(dead - effects.keys())[:MAX_LISTED_NAMES])
        return site_failure(sorted(dead.union(*lost_sites(dead, statuses, config))), effects.values(), config)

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
            replacements = dict.fromkeys(server for server in replacements_in(effect) if server not in self._effects)
            if servers := tuple(filter(self._is_in_doubt, replacements)):
                doubtful[name] = tuple(self._situation.config.servers.names(servers))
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
        return not self._critical_addresses.isdisjoint(changed_addresses(change, self._situation.config))

    @cached_property
    def _critical_addresses(self) -> Set[str]:
        return self._situation.critical_addresses()

    def _moved(self, change: StatusChange, users: Users, *, has_server: bool) -> tuple[Reason, ...]:
        """The sentence that says what became of the queries of the failed addresses; empty if they had no queries."""
        failed = [name for name in self._failed_addresses(change) if name in self._loads.usual]
        if not failed:
            return ()
        pools = self._situation.config.pools
        replacements = {ref.address for pool in self._pools_of(users) for ref in pools[pool].addresses}
        reason = self._loads.reason(failed, replacements, self._situation.config.servers, has_server=has_server)
        return (reason,) if reason else ()

    @cached_property
    def _loads(self) -> MovedLoad:
        failures = (change for change in self._changes if change.event in BAD)
        return self._situation.moved_load({name for change in failures for name in self._failed_addresses(change)})

    def _failed_addresses(self, change: StatusChange) -> list[str]:
        """The addresses of a change that are unavailable, either on all lines or on some lines."""
        statuses = self._situation.availability.addresses
        names = [name for name in changed_addresses(change, self._situation.config) if name in statuses]
        return [name for name in names if statuses[name].is_split or not statuses[name].available]

    @cached_property
    def _effects(self) -> Mapping[str, Reason]:
        """For the addresses that the failures are about: what clients get in place of each address."""
        failures = (change for change in self._changes if change.event in BAD)
        names = {name for change in failures for name in changed_addresses(change, self._situation.config)}
        return self._situation.effects(names)

    def _find_missed_pools(self, settings: SteeringSettings, is_problem: bool) -> frozenset[str]:
        """The pools whose unavailability makes clients get the fallback.

        With `is_problem`, these are the pools that are missed now. For a recovery, they are the pools that were missed
        until now.
        """
        config = self._situation.config
        statuses = self._situation.availability.pools
        names = [ref.pool for ref in remaining_pools(settings, config) if ref.pool in statuses]
        available = {name for name in names if statuses[name].anywhere.available}
        if is_problem:
            return missed_pools(settings, config, {name for name in names if statuses[name].has_service})
        recovered = {name for name in available if (("pool", name), Event.ADDR_POOL_AVAILABLE) in self.events}
        if not recovered:
            return frozenset()
        missed_before = missed_pools(settings, config, available - recovered)
        return missed_before if recovered == available else missed_before & recovered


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
    addresses = changed_addresses(change, situation.config)
    unconfirmed_lines = []
    for code in main_lines(change.before.down_lines):
        lines = lines_in(code)
        is_down = change.status.status.on(chain(*lines)).health is Health.EXCEPTIONAL
        is_confirmed = any(situation.is_reached(address, line) for address in addresses for line in lines)
        if not (is_down or is_confirmed or code == DEFAULT):
            unconfirmed_lines.append(code)
    return tuple(unconfirmed_lines)
