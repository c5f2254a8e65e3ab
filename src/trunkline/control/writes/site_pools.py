"""The pools of an access domain by their sites, and the warnings about servers that lack an IP version."""

from collections.abc import Iterable, Iterator

from trunkline.documents.access_domain import AccessDomain
from trunkline.documents.config import Config, Key
from trunkline.documents.ip_versions import has_uneven_ipv6
from trunkline.documents.pool import Pool
from trunkline.documents.sites import Site, find_site
from trunkline.errors import Problem
from trunkline.reasons.reason import Reason
from trunkline.steering.site_orders import pools_at_sites


def pools_by_site(domain: AccessDomain, config: Config) -> dict[Site, list[Pool]]:
    """The enabled pools with addresses at each site, in the order of the list. Empty if the policy ignores sites."""
    by_site: dict[Site, list[Pool]] = {}
    for pool in pools_at_sites(domain, config):
        if pool.site and pool.enabled and pool.addresses:
            by_site.setdefault(find_site(pool.site), []).append(pool)
    return by_site


def disabled_pool_of(site: Site, domain: AccessDomain, config: Config) -> Pool | None:
    """A disabled pool at the site, unless another pool serves there."""
    if site in pools_by_site(domain, config):
        return None
    disabled = (pool for pool in pools_at_sites(domain, config) if not pool.enabled)
    return next((pool for pool in disabled if pool.site and find_site(pool.site) == site), None)


def warn_of_servers_with_one_version(config: Config, changed_keys: Iterable[Key]) -> Iterator[Problem]:
    """Clients choose an IP version without regard to the policy. Of the names with the same settings, one is named."""
    places: dict[Reason, str] = {}
    for ipv4, ipv6 in _names_with_both_versions(config, changed_keys):
        if has_uneven_ipv6(ipv4, ipv6, config.pools, config.addresses):
            yield Problem(f"{ipv6.kind} {ipv6.key}", "pools", Reason("uneven_ipv6"))
        own_sites = pools_by_site(ipv4, config)
        missing = tuple(site.description for site in pools_by_site(ipv6, config) if site not in own_sites)
        if own_sites and missing:
            places.setdefault(Reason("sites_lack_ipv4", names=missing), f"{ipv4.kind} {ipv4.key}")
    yield from (Problem(place, "pools", reason) for reason, place in places.items())


def _names_with_both_versions(config: Config, changed: Iterable[Key]) -> Iterable[tuple[AccessDomain, AccessDomain]]:
    """A and AAAA of the affected names, once for all names with the same settings."""
    lists = [key for key in changed if key[0] in (Pool.kind, AccessDomain.kind)]
    pairs: dict[object, tuple[AccessDomain, AccessDomain]] = {}
    for key in config.dependent_names(lists).get(AccessDomain.kind, ()):
        name = key.rpartition("/")[0]
        ipv4 = config.access_domains.get(f"{name}/A")
        ipv6 = config.access_domains.get(f"{name}/AAAA")
        if ipv4 and ipv6 and (ipv6.enabled or not ipv4.enabled):
            pairs.setdefault((ipv4.settings, ipv6.settings), (ipv4, ipv6))
    return pairs.values()
