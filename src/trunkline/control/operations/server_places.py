"""Finds the pools that a new server joins, and the access domains that get a new pool for it."""

from collections.abc import Collection, Container, Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, field

from trunkline.control.lookup import domains_using, line_code, pools_using
from trunkline.control.operations.servers import refusal
from trunkline.control.operations.standby_pools import own_addresses, pool_of_standbys
from trunkline.control.writes.site_pools import disabled_pool_of, pools_by_site
from trunkline.documents.access_domain import AccessDomain
from trunkline.documents.config import Config
from trunkline.documents.editing.server_requests import AddServer
from trunkline.documents.pool import Pool
from trunkline.documents.sites import find_site
from trunkline.documents.values.endpoint import endpoint_type
from trunkline.impact.typed_names import typed_name
from trunkline.lines.catalogue import canonical
from trunkline.policies import find_policy
from trunkline.reasons.reason import Reason


@dataclass
class Places:
    """Where a new server goes."""

    beside: set[str]
    """The addresses that the request names."""
    endpoints: Mapping[str, str]
    """Its endpoints, by the type of pool."""
    lines: tuple[str, ...]
    """The lines of its new pools."""
    models: set[str] = field(default_factory=set)
    """The addresses whose pools it joins."""
    new_pools: dict[str, tuple[Pool, str]] = field(default_factory=dict)
    """For each access domain that gets a new pool: the pool and the address to imitate."""
    only_pools: set[str] | None = None
    """With a site or lines: their pools. The models may also be in others, which the server does not join."""
    warnings: list[Reason] = field(default_factory=list)

    def pools_to_join(self, config: Config) -> list[Pool]:
        """The existing pools that get the server."""
        pools = (pool for pool in pools_using(self.models, config) if pool.type in self.endpoints)
        return [pool for pool in pools if self.only_pools is None or pool.name in self.only_pools]


def find_places(request: AddServer, beside: set[str], config: Config, teams: Collection[str]) -> Places:
    """`beside` are the addresses that the request names. Raises DocumentError if the server has no place."""
    pools: Sequence[Pool] = pools_using(beside, config)
    domains = domains_using((pool.name for pool in pools), config)
    if request.site:
        domains = _with_all_types(domains, config) if beside else _domains_with_sites(config, teams)
        pools = config.pools_of(domains)
    endpoints = _by_type(request.endpoints, pools)
    places = Places(beside, endpoints, lines=tuple(dict.fromkeys(line_code(config, line) for line in request.lines)))
    own_types = {config.addresses[name].type for name in beside if config.addresses[name].server == request.name}
    for missing in sorted({pool.type for pool in pools} - {*endpoints, *own_types, "domain"}):
        places.warnings.append(Reason("server_lacks_version", name=request.name, version=missing))
    if request.site or request.lines:
        suitable = {pool.name for pool in pools if pool.type in endpoints and pool.addresses}
        users = [domain for domain in domains if suitable.intersection(domain.settings.pool_names)]
        _place_in(users, places, request, config)
    else:
        places.models = beside
    return places


def _place_in(domains: Sequence[AccessDomain], places: Places, request: AddServer, config: Config) -> None:
    """Each access domain gets the server at its site, before the standbys of its lines, or else in a new pool."""
    left: dict[str, Reason] = {}
    places.only_pools = set()
    for domain in domains:
        vacant = None if find_policy(domain.policy).by_distance else pool_of_standbys(places.lines, domain, config)
        if vacant and vacant.type in places.endpoints:
            places.only_pools.add(vacant.name)
            places.models.update(ref.address for ref in vacant.addresses)
        elif cause := next(_obstacles(domain, request, places.lines, config), None):
            left[domain.key] = cause
        elif at_site := [pool for pool in _pools_at_site(domain, request, config) if pool.type in places.endpoints]:
            named = (pool for pool in at_site if places.beside & own_addresses(pool, domain, config))
            pool = next(named, at_site[0])
            places.only_pools.add(pool.name)
            places.models.update(own_addresses(pool, domain, config))
        else:
            pools = [pool for pool in config.pools_of([domain]) if pool.type in places.endpoints]
            places.new_pools[domain.key] = best_model(pools, places.beside, config)
    if len(left) == len(domains):
        raise refusal(next(iter(left.values()), Reason("no_pool_suits", endpoint=request.endpoints[0])))
    if places.new_pools and (request.share or request.weight):
        raise refusal(Reason("site_takes_no_share", name=request.name))
    reached = {domain.key for domain in domains_using(places.only_pools, config)}
    places.warnings += [cause for key, cause in left.items() if key not in reached]


def _pools_at_site(domain: AccessDomain, request: AddServer, config: Config) -> Sequence[Pool]:
    """A server for certain lines joins none of them, because it needs a pool of its own."""
    if request.lines or not request.site:
        return ()
    return pools_by_site(domain, config).get(find_site(request.site), ())


def best_model(pools: Iterable[Pool], beside: Container[str], config: Config) -> tuple[Pool, str]:
    """The first member of the pools that the request names, or else the first whose checks decide about it."""
    members = [(pool, config.addresses[ref.address]) for pool in pools for ref in pool.addresses]
    named = [(pool, address) for pool, address in members if address.name in beside]
    checked = [(pool, address) for pool, address in members if address.mode == "auto" and address.monitors]
    pool, address = (named or checked or members)[0]
    return pool, address.name


def _obstacles(domain: AccessDomain, request: AddServer, lines: Sequence[str], config: Config) -> Iterator[Reason]:
    name = typed_name(domain.name, config)
    policy = find_policy(domain.policy)
    if policy.by_distance:
        if not request.site:
            yield Reason("name_needs_site", name=name)
        elif pool := disabled_pool_of(find_site(request.site), domain, config):
            yield Reason("site_is_disabled", domain=domain.key, name=pool.name)
    elif not lines:
        yield Reason("name_has_no_sites", name=name, policy=domain.policy)
    elif not policy.by_line:
        yield Reason("name_has_no_lines", name=name, policy=domain.policy)
    served = {canonical(line) for ref in domain.pools for line in ref.lines}
    yield from (Reason("line_has_pool", name=name, line=line) for line in lines if canonical(line) in served)


def _with_all_types(domains: Iterable[AccessDomain], config: Config) -> list[AccessDomain]:
    names = dict.fromkeys(domain.name for domain in domains)
    return [domain for name in names for domain in config.domains_named(name)]


def _domains_with_sites(config: Config, teams: Collection[str]) -> list[AccessDomain]:
    """Those of the teams, if any are given. Raises DocumentError unless all their names have the same servers, because
    the new one need not run the application of another."""
    with_sites = (domain for domain in config.access_domains.values() if find_policy(domain.policy).by_distance)
    domains = [domain for domain in with_sites if domain.pools and (not teams or config.team_of(domain) in teams)]
    if not domains:
        raise refusal(Reason("no_name_has_sites"))
    domains.sort(key=lambda domain: domain.key)
    names_by_servers: dict[object, str] = {}
    for name in {domain.settings: domain.name for domain in domains}.values():
        addresses = config.addresses_of(config.domains_named(name))
        servers = frozenset(config.servers.of(address.name) for address in addresses)
        names_by_servers.setdefault(servers, typed_name(name, config))
    first, *others = names_by_servers.values()
    if others:
        raise refusal(Reason("site_of_which_names", name=first, other=others[0]))
    return domains


def _by_type(endpoints: Sequence[str], pools: Sequence[Pool]) -> dict[str, str]:
    by_type: dict[str, str] = {}
    for endpoint in endpoints:
        type_ = endpoint_type(endpoint)
        if type_ in by_type or not any(pool.type == type_ for pool in pools):
            raise refusal(Reason("no_pool_suits", endpoint=endpoint))
        by_type[type_] = endpoint
    return by_type
