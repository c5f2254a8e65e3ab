"""The one definition of which servers make up a site.

A server is at the site of its pools. If it is in pools of several sites, it stands by for the others, and is at the
site whose users get it first.
"""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterable, Mapping, Sequence
from enum import IntEnum
from operator import attrgetter

from trunkline.documents.access_domain import AccessDomain
from trunkline.documents.pool import Pool
from trunkline.documents.servers import Server, Servers
from trunkline.documents.sites import Site, find_site
from trunkline.policies import find_policy


class _Role(IntEnum):
    """What a server does for a site. The lowest role tells where it is."""

    FIRST = 0
    NEXT = 1
    """It follows in a sequence, before any server that is the first of another site."""
    STANDBY = 2
    UNUSED = 3


class ServerSites:
    """The sites of one configuration."""

    def __init__(self, pools: Mapping[str, Pool], domains: Iterable[AccessDomain], servers: Servers) -> None:
        site_of_pool = {name: find_site(pool.site) for name, pool in pools.items() if pool.site}
        self.servers: dict[Site, list[Server]] = {site: [] for site in sorted(set(site_of_pool.values()))}
        """The servers of each site that a pool names. Both are ordered by name."""
        self.shared: dict[Site, list[Server]] = {site: [] for site in self.servers}
        """The servers that have the same role for another site, and may be there."""
        self.site_of: dict[Server, Site] = {}
        roles = _roles_of_pools(site_of_pool, domains) if site_of_pool else {}
        candidates = _candidates([(pools[name], site, roles[name]) for name, site in site_of_pool.items()], servers)
        with_own_server = {sites[0] for sites in candidates.values() if len(sites) == 1}
        for server in sorted(candidates, key=attrgetter("name")):
            sites = [site for site in candidates[server] if site not in with_own_server] or candidates[server]
            if len(sites) == 1:
                self.site_of[server] = sites[0]
            for site in candidates[server]:
                (self.servers if sites == [site] else self.shared)[site].append(server)


def _roles_of_pools(site_of_pool: Mapping[str, Site], domains: Iterable[AccessDomain]) -> dict[str, _Role]:
    roles = dict.fromkeys(site_of_pool, _Role.UNUSED)
    for settings in {domain.settings for domain in domains}:
        seen = set()
        for ref in sorted(settings.pools, key=attrgetter("serial", "pool")):
            if site := site_of_pool.get(ref.pool):
                roles[ref.pool] = min(roles[ref.pool], _Role.STANDBY if site in seen else _Role.FIRST)
                seen.add(site)
    return roles


def _candidates(pools: Sequence[tuple[Pool, Site, _Role]], servers: Servers) -> dict[Server, list[Site]]:
    """For each server, the sites for which it has its lowest role."""
    sites: defaultdict[Server, defaultdict[_Role, set[Site]]] = defaultdict(lambda: defaultdict(set))
    sequences = []
    for pool, site, role in pools:
        members = [servers.of(ref.address) for ref in sorted(pool.addresses, key=attrgetter("serial"))]
        if role is _Role.FIRST and find_policy(pool.policy).keeps_active:
            sequences.append((site, members[1:]))
            members = members[:1]
        for server in members:
            sites[server][role].add(site)
    for site, followers in sequences:
        role = _Role.NEXT
        for server in followers:
            if site not in sites[server].get(_Role.FIRST, {site}):
                role = _Role.STANDBY
            sites[server][role].add(site)
    return {server: sorted(by_role[min(by_role)]) for server, by_role in sites.items()}
