"""Names failed servers by their site: "Frankfurt is down: its users get Virginia and Singapore"."""

from collections.abc import Collection, Iterable, Iterator, Mapping, Sequence

from trunkline.documents.config import Config
from trunkline.documents.servers import Title
from trunkline.documents.sites import Site, find_site
from trunkline.health.status import Health, Status
from trunkline.impact.problems.effects import MAX_IN_SENTENCE, replacements_in
from trunkline.reasons.reason import Reason

_PLURALS = ("names_and_last", "servers_at_site")


def is_dead(status: Status | None) -> bool:
    """Whether an address is down for all lines, and not only unsteady."""
    return status is not None and status.health is Health.EXCEPTIONAL and not (status.is_split or status.unsteady)


def site_of(address: str, config: Config) -> Site | None:
    return config.sites.site_of.get(config.servers.of(address))


def lost_sites(addresses: Iterable[str], statuses: Mapping[str, Status], config: Config) -> Iterator[list[str]]:
    """For each site of these addresses at which everything is dead: all its addresses."""
    for site in filter(None, _by_site(addresses, config)):
        members = addresses_at(site, config)
        if members and all(is_dead(statuses.get(name)) for name in members):
            yield members


def as_sites(addresses: Collection[str], config: Config) -> Reason | None:
    """Such as "Frankfurt and sg-1", or "130 servers in Frankfurt"; None if no site would be named."""
    sites = []
    whole_count = 0
    others: list[Title] = []
    for site, failed in _by_site(addresses, config).items():
        count = _whole_servers(failed, config) if site else 0
        if site and count and set(failed).issuperset(addresses_at(site, config)):
            sites.append(_name_of(site))
            whole_count += 1
        elif site and count > 1:
            sites.append(Reason("servers_at_site", count=count, name=_name_of(site)))
        else:
            others += config.servers.titles(failed)
    if sites and others and len(config.servers.grouped(addresses)) == len(sites) + len(others):
        return _listed(config.servers.titles(sorted(addresses)))  # as short, and no mix of sites and servers
    if len(sites) > MAX_IN_SENTENCE and not others and whole_count == len(config.sites.servers):
        return Reason("all_sites", count=len(sites))
    return _listed([*sorted(sites, key=str), *others]) if sites else None


def site_failure(dead: Collection[str], effects: Collection[Reason], config: Config) -> Reason | None:
    """What is down, and where its users are according to these `effects`; None unless it is a whole server of a site,
    or more."""
    sites = _by_site(dead, config)
    subject = as_sites(dead, config)
    if subject is None and None not in sites and _whole_servers(dead, config):
        subject = _listed(config.servers.titles(dead))
    if subject is None:
        return None
    return _sentence("site_is_down", "sites_are_down", subject, servers=_destinations(effects, sites, config))


def site_recovery(addresses: Collection[str], config: Config) -> Reason | None:
    """Such as "Frankfurt is up again"."""
    subject = as_sites(addresses, config)
    return _sentence("site_is_up", "sites_are_up", subject) if subject else None


def _sentence(singular: str, plural: str, subject: Reason, servers: Reason | None = None) -> Reason:
    is_single = len(dict(subject.parameters).get("names", ())) == 1 and subject.codes.isdisjoint(_PLURALS)
    return Reason(singular if is_single else plural, name=subject, servers=servers)


def _destinations(effects: Collection[Reason], failed: Collection[Site | None], config: Config) -> Reason | None:
    replacements = dict.fromkeys(name for effect in effects for name in replacements_in(effect))
    titles: list[Title] = []
    for site, addresses in _by_site(replacements, config).items():
        if site is None or (site in failed and len(config.servers.names(addresses)) == 1):
            titles += config.servers.names(addresses)
        else:
            titles.append(Reason("others_at_site", name=_name_of(site)) if site in failed else _name_of(site))
    is_incomplete = any("more" in dict(effect.parameters) for effect in effects)
    if titles and (is_incomplete or len(titles) > MAX_IN_SENTENCE):
        return Reason("names_and_others", names=tuple(titles[: MAX_IN_SENTENCE - 1]))
    return _listed(titles) if titles else None


def _listed(titles: Sequence[Title]) -> Reason:
    if 1 < len(titles) <= MAX_IN_SENTENCE:
        return Reason("names_and_last", names=tuple(titles[:-1]), last=titles[-1])
    return Reason("first_names", names=tuple(titles[:MAX_IN_SENTENCE]), more=len(titles[MAX_IN_SENTENCE:]) or None)


def _name_of(site: Site) -> Reason:
    """Without its country, unless that would be another site or none."""
    city, _, _ = site.name.partition(", ")
    try:
        return Reason("site", site=city) if find_site(city) == site else site.description
    except ValueError:
        return site.description


def _by_site(addresses: Iterable[str], config: Config) -> dict[Site | None, list[str]]:
    groups: dict[Site | None, list[str]] = {}
    for name in addresses:
        groups.setdefault(site_of(name, config), []).append(name)
    return groups


def addresses_at(site: Site, config: Config) -> list[str]:
    servers = *config.sites.servers[site], *config.sites.shared[site]
    return [*server.types for server in servers]


def _whole_servers(addresses: Iterable[str], config: Config) -> int:
    groups = config.servers.grouped(addresses).items()
    return sum(bool(server.types) and server.types.keys() <= set(names) for server, names in groups)
