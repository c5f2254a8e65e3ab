"""The one definition of which servers make up a site.

A server is at the site of its pools. If it is in pools of several sites, it stands by for the others, and is at the
site whose users get it first. A standby is at no site if it follows the server of another site, or also has users
in a pool without a site and without the first server of any site.
"""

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
    BEHIND_OTHERS = 3
    UNUSED = 4


class ServerSites:
    """The sites of one configuration."""

    def __init__(self, pools: Mapping[str, Pool], domains: Iterable[AccessDomain], servers: Servers) -> None:
        site_of_pool = {name: find_site(pool.site) for name, pool in pools.items() if pool.site}
        self.servers: dict[Site, list[Server]] = {site: [] for site in sorted(set(site_of_pool.values()))}
        """The servers of each site that a pool names. Both are ordered by name."""
        self.shared: dict[Site, list[Server]] = {site: [] for site in self.servers}
        """The servers of its pools that may be elsewhere."""
        self.site_of: dict[Server, Site] = {}
        roles = _roles_of_pools(site_of_pool, domains) if site_of_pool else {}
        lowest = _lowest_roles([(pools[name], site, roles[name]) for name, site in site_of_pool.items()], servers)
        with_own_server = {sites[0] for _, sites in lowest.values() if len(sites) == 1}
        elsewhere = {server for server, (role, _) in lowest.items() if role is _Role.BEHIND_OTHERS}
        for name in (roles.keys() & pools.keys()) - site_of_pool.keys():
            members = lowest.keys() & {servers.of(ref.address) for ref in pools[name].addresses}
            if all(lowest[server][0] not in (_Role.FIRST, _Role.UNUSED) for server in members):
                elsewhere |= members
        for server in sorted(lowest, key=attrgetter("name")):
            _, candidates = lowest[server]
            sites = [site for site in candidates if site not in with_own_server] or candidates
            if len(sites) == 1 and server not in elsewhere:
                self.site_of[server] = sites[0]
            for site in candidates:
                (self.servers if self.site_of.get(server) == site else self.shared)[site].append(server)


def _roles_of_pools(site_of_pool: Mapping[str, Site], domains: Iterable[AccessDomain]) -> dict[str, _Role]:
    roles = dict.fromkeys(site_of_pool, _Role.UNUSED)
    for settings in {domain.settings for domain in domains}:
        seen = set()
        for ref in sorted(settings.pools, key=attrgetter("serial", "pool")):
            roles.setdefault(ref.pool, _Role.FIRST)
            if site := site_of_pool.get(ref.pool):
                roles[ref.pool] = min(roles[ref.pool], _Role.STANDBY if site in seen else _Role.FIRST)
                seen.add(site)
    return roles


def _lowest_roles(
    pools: Sequence[tuple[Pool, Site, _Role]], servers: Servers
) -> dict[Server, tuple[_Role, list[Site]]]:
    """For each server, its lowest role and the sites for which it has that role."""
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
                role = _Role.BEHIND_OTHERS
            sites[server][role].add(site)
    return {server: (min(by_role), sorted(by_role[min(by_role)])) for server, by_role in sites.items()}
