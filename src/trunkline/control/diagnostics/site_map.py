"""Who gets which site of an access domain, read from the choices that the engine answers from."""

import asyncio
from collections import defaultdict
from collections.abc import Collection, Iterator, Mapping, Sequence

from trunkline.control.diagnostics.engine_query import normalize_query
from trunkline.control.lookup import find_key
from trunkline.control.operations.standby_pools import own_addresses
from trunkline.control.present import present_without_queries
from trunkline.control.writes.site_pools import pools_by_site
from trunkline.documents.access_domain import AccessDomain
from trunkline.documents.config import Config
from trunkline.documents.line_summary import origin_of, summarise_clients, summarise_lines
from trunkline.documents.pool import Pool
from trunkline.documents.sites import Site, find_site
from trunkline.errors import DocumentError, NotFound, Problem
from trunkline.impact.present import Present
from trunkline.impact.problems.effects import EffectFinder
from trunkline.lines.catalogue import DEFAULT
from trunkline.lines.table import LineTable
from trunkline.node.node import Node
from trunkline.reasons.reason import Reason, reason_of
from trunkline.results.diagnostics import RegionSites, SiteMap, SiteUsers
from trunkline.snapshot.advance import advance, settle
from trunkline.snapshot.braking import brake_refusal
from trunkline.snapshot.step import Inputs, Step
from trunkline.snapshot.views import View, view_of
from trunkline.steering.choice import Choice
from trunkline.steering.nearer_states import nearer_states
from trunkline.steering.site_orders import pools_at_sites, sites_of

SiteNames = tuple[str, ...]


async def site_map(node: Node, name: str, type_: str, down: str = "") -> SiteMap:
    """The users of each site: now, or if the checks of the site `down` failed.

    Raises DocumentError, NotFound, or NotReady before the node answers.
    """
    name, type_ = normalize_query(name, type_)
    present = present_without_queries(node)
    config = present.state.config
    key = find_key(config, AccessDomain.kind, f"{name}/{type_}")
    if key not in config.access_domains:
        raise NotFound(Reason("not_found", kind="access domain", name=key))
    return await asyncio.to_thread(_site_map, present, config.access_domains[key], down)


class _Sites:
    """The sites of an access domain. An address that also stands by at another site counts for its own."""

    def __init__(self, domain: AccessDomain, config: Config) -> None:
        self.pools = pools_by_site(domain, config)
        self._servers = config.servers
        self._of_pool = {pool.name: site for site, pools in self.pools.items() for pool in pools}
        self.addresses = {site: own_addresses(pools[0], domain, config) for site, pools in self.pools.items()}
        for site, pools in self.pools.items():
            self.addresses[site] |= _members(pools).difference(*self.addresses.values())

    def unshared_addresses(self, site: Site) -> set[str]:
        """Those that fail and retire with the site. A server that also counts for another site may be located there,
        so it is left out, unless the site has no other."""
        others = (addresses for other, addresses in self.addresses.items() if other != site)
        elsewhere = {self._servers.of(name) for addresses in others for name in addresses}
        unshared = {name for name in self.addresses[site] if self._servers.of(name) not in elsewhere}
        return unshared or self.addresses[site]

    def addresses_at(self, text: str) -> set[str]:
        """Raises DocumentError if the text is no site, NotFound if the access domain does not have that site."""
        try:
            site = find_site(text)
        except ValueError as error:
            raise DocumentError([Problem("query", "down", reason_of(error))]) from None
        if site not in self.addresses:
            raise NotFound(Reason("not_found", kind="site", name=site.name))
        return self.unshared_addresses(site)

    def names_in(self, choice: Choice) -> SiteNames:
        """The sites whose addresses the answer can have."""
        sites: list[Site] = []
        for pool in choice.pools:
            listed_at = self._of_pool.get(pool.name)
            for address in pool.addresses:
                owners = [site for site, addresses in self.addresses.items() if address.name in addresses]
                sites += [listed_at] if listed_at and listed_at in owners else owners
        return tuple(dict.fromkeys(site.name for site in sites))


def _members(pools: Sequence[Pool]) -> set[str]:
    return {reference.address for pool in pools for reference in pool.addresses}


def _site_map(present: Present, domain: AccessDomain, down: str) -> SiteMap:
    state = present.state
    sites = _Sites(domain, state.config)
    before = state.compiled.choices.get(domain.key)
    if not (before and sites.pools):
        return SiteMap()
    failed = sites.addresses_at(down) if down else set()
    failure = _failure(present, failed) if down else None
    after = failure.state.compiled.choices[domain.key] if failure else before
    if failed and not any(state.availability.addresses[name].available for name in failed):  # its users have left
        before = EffectFinder(state.compiled, state.availability, failed).usual_without_spill(domain)
    lines = frozenset[str]().union(*before, *after)  # with health by line, a failure changes which lines matter
    view_by_client = {client: view_of(client, lines) for client in _clients(state.compiler.table)}
    views = set(view_by_client.values())
    choices = _choices_for(views, after)
    former = {view: sites.names_in(choice) for view, choice in _choices_for(views, before).items()}
    given = {view: sites.names_in(choice) for view, choice in choices.items()}
    rows = []
    for site, pools in sites.pools.items():
        users = [view for view in views if site.name in given[view]]
        gained = [view for view in users if site.name not in former[view]]
        pool_names = tuple(pool.name for pool in pools)
        servers = tuple(state.config.servers.names(sorted(sites.unshared_addresses(site))))
        rows.append(SiteUsers(site.name, pool_names, servers, _summary(users, views), _summary(gained, views)))
    enabled = [pool for pool in pools_at_sites(domain, state.config) if pool.enabled]
    named_lines = frozenset(line for ref in domain.pools for line in ref.lines) - {DEFAULT}
    nearer = nearer_states(sites_of(enabled), named_lines, state.compiler.table.unknown_states)
    return SiteMap(
        sites=tuple(rows),
        regions=tuple(_regions(view_by_client, given, former)),
        unserved=_summary([view for view in views if choices[view].lacks_server], views),
        brake=brake_refusal(failure, present.monotonic) if failure else None,
        nearer=nearer.reason,
        divide=nearer.countries,
    )


def _failure(present: Present, addresses: Collection[str]) -> Step:
    verdicts = dict(present.health.verdicts)
    for name in addresses:
        verdicts.update(present.checks.failed(name))
    return settle(advance(present.state, Inputs(verdicts=verdicts, changed=addresses), release=True))


def _clients(table: LineTable) -> list[View]:
    """The lines of each class that has addresses."""
    with_ipv6 = set(table.client_classes.v6.classes)
    return [lines for number, lines in enumerate(table.classes) if table.class_sizes[number] or number in with_ipv6]


def _choices_for(views: Collection[View], choices: Mapping[View, Choice]) -> dict[View, Choice]:
    deciding_lines = frozenset[str]().union(*choices)
    return {view: choices[view_of(view, deciding_lines)] for view in views}


def _summary(views: Collection[View], among: Collection[View]) -> Reason | None:
    if not views:
        return None
    narrowest_lines = {view[0] if view else DEFAULT for view in views}
    return summarise_clients(views, among) or summarise_lines(narrowest_lines, set[str]().union(*among))


def _regions(
    view_by_client: Mapping[View, View], given: Mapping[View, SiteNames], former: Mapping[View, SiteNames]
) -> Iterator[RegionSites]:
    by_region: defaultdict[str, defaultdict[str, set[View]]] = defaultdict(lambda: defaultdict(set))
    for client, view in view_by_client.items():
        by_region[origin_of(client).region][origin_of(view).network].add(view)
    for region, by_network in sorted(by_region.items()):
        rest = None
        for network, views in sorted(by_network.items()):
            sites = {site for view in views for site in given[view]}
            moved = any(set(given[view]) != set(former[view]) for view in views)
            if not network:
                rest = sites, moved
            if not network or (sites, moved) != rest:
                yield RegionSites(region, network, tuple(sorted(sites)), moved)
