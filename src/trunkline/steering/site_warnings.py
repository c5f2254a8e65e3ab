"""Warns if the policy `proximity` cannot use the sites of an access domain as its operator expects."""

from collections.abc import Iterable, Iterator, Sequence
from functools import cache, lru_cache, partial
from itertools import product

from trunkline.documents.access_domain import AccessDomain, SharedSettings
from trunkline.documents.config import Config, Key
from trunkline.documents.line_names import is_state
from trunkline.documents.line_summary import ASIA, summarise_lines
from trunkline.documents.pool import Pool
from trunkline.documents.sites import WESTERN_US, Site, find_site, known_cities, known_sites, population_centres
from trunkline.errors import Problem
from trunkline.lines.catalogue import DEFAULT, LARGE_CARRIERS, chain, country_line
from trunkline.lines.distance import EARTH_RADIUS_KM, Point, angle_between, kilometres
from trunkline.lines.states import advice_to_divide
from trunkline.lines.unmatched import Unmatched
from trunkline.reasons.reason import Reason
from trunkline.steering.candidates import best_line, canonical_lines
from trunkline.steering.nearer_states import nearer_states
from trunkline.steering.site_orders import Sites, orders_of_centres, pools_at_sites, sites_of

NEAR_KM = 1000
TIMES_NEARER = 3
"""Other coordinates are suggested if only they are within NEAR_KM of a known site, and this many times nearer."""

SAME_CITY_KM = 100

NEIGHBOURS_OF_CHINA = ("HK", "MO", "TW", "JP", "KR", "MN", "VN")

STATES_LIKE_COUNTRIES = "AL AR AZ CA CO DE GA ID IL IN KY LA MA MD ME MN MO MS MT NC NE PA SC SD TN VA"
"""The abbreviations of US states that are also codes of countries."""


def warn_of_sites(config: Config, unmatched: Unmatched, changed: Iterable[Key] | None = None) -> list[Problem]:
    """Each warning once, however many names have these sites. With `changed`, only for the names that it concerns."""
    of_sites = cache(partial(_warnings_of_sites, unmatched))
    warnings: dict[Reason, Problem] = {}
    for domain in _distinct_domains(config, changed):
        pools = [pool for pool in pools_at_sites(domain, config) if pool.enabled]
        if not pools:
            continue
        lines_of = {ref.pool: canonical_lines(ref.lines) - {DEFAULT} for ref in domain.pools}
        reasons = [*of_sites(sites_of(pools), tuple(lines_of[pool.name] for pool in pools))]
        if any(DEFAULT in ref.lines and ref.pool != pools[0].name for ref in domain.pools):
            reasons.append(Reason("default_line_ignored", name=pools[0].name))
        for reason in reasons:
            warnings.setdefault(reason, Problem(f"{domain.kind} {domain.key}", "pools", reason))
    return list(warnings.values())


def _distinct_domains(config: Config, changed: Iterable[Key] | None) -> Iterable[AccessDomain]:
    keys: Iterable[str] = config.access_domains
    if changed is not None:
        lists = [(kind, key) for kind, key in changed if kind in (AccessDomain.kind, Pool.kind)]
        keys = config.dependent_names(lists).get(AccessDomain.kind, ())
    domains: dict[SharedSettings, AccessDomain] = {}
    for domain in filter(None, map(config.access_domains.get, keys)):
        domains.setdefault(domain.settings, domain)
    return domains.values()


def _warnings_of_sites(unmatched: Unmatched, names: Sites, lines: tuple[frozenset[str], ...]) -> Sequence[Reason]:
    """`lines` are those of each site's pool. A site with lines gets users even if it is nearest to nobody."""
    sites = list(map(find_site, names))
    orders = orders_of_centres(names)
    nearest = {line: sites[order[0]] for line, order in orders.items() if not (line in unmatched and is_state(line))}
    with_lines = {site for site, own in zip(sites, lines, strict=True) if own}
    named = frozenset[str]().union(*lines)
    reasons = [*_gaps_of_table(unmatched, nearest), *_detours_around_china(sites, nearest, named)]
    nearer = nearer_states(names, named, unmatched)
    if gain := nearer.reason:
        reasons.append(gain.with_remedy(advice_to_divide(nearer.countries)))
    for site in dict.fromkeys(sites):
        if meant := _corrected_coordinates(site):
            reasons.append(Reason("coordinates_far_from_country", site=site.name, other=meant))
            continue
        if site in with_lines or site in nearer.sites.values():
            continue
        outranking = [best_line(named, chain(line)) for line, other in nearest.items() if other == site]
        if not outranking:
            reasons.append(Reason("site_gets_nobody", site=site.name))
        elif all(outranking):
            reasons.append(Reason("site_outranked", site=site.name, line=outranking[0]))
        elif site not in (other for line, other in nearest.items() if _country_of(line) == site.country):
            reasons.append(Reason("site_only_for_abroad", site=site.name))
    return reasons


@lru_cache(256)
def _corrected_coordinates(site: Site) -> str | None:
    """For a site far from its country: the same with its numbers swapped or negated, or in the country at its point."""
    given = Point(site.latitude, site.longitude)
    given_distance = _distance_from_sites(given, site.country)
    if given_distance <= NEAR_KM:
        return None
    pairs = product((site.latitude, -site.latitude), (site.longitude, -site.longitude))
    points = [point for first, second in pairs for point in (Point(first, second), Point(second, first))]
    variants = [(point, site.country) for point in points if abs(point.latitude) <= 90]
    variants += [(given, city.country) for city in known_cities() if _distance(given, city) <= SAME_CITY_KM]
    if site.country in STATES_LIKE_COUNTRIES.split():
        variants.append((given, "US"))
    distance, best, country = min((_distance_from_sites(*variant), *variant) for variant in variants)
    if distance > min(NEAR_KM, given_distance / TIMES_NEARER):
        return None
    return f"{best.latitude:g},{best.longitude:g},{country}"


def _distance_from_sites(point: Point, country: str) -> float:
    return min((_distance(point, site) for site in known_sites() if site.country == country), default=0)


def _distance(point: Point, site: Site) -> float:
    return EARTH_RADIUS_KM * angle_between(point, Point(site.latitude, site.longitude))


def _gaps_of_table(unmatched: Unmatched, nearest: dict[str, Site]) -> Iterator[Reason]:
    """The parts of countries that should get a site of their own, but that the line table does not know."""
    of_us = nearest[country_line("US")]
    if WESTERN_US in unmatched and nearest[WESTERN_US] != of_us:
        yield Reason("table_without_western_us", site=of_us.name).with_remedy(Reason("rebuild_for_western_us"))
    china = country_line("CN")
    provinces = [line for line in nearest if _country_of(line) == "CN" and line != china]
    if len({nearest[line] for line in provinces if nearest[line].country == "CN"}) < 2:
        return
    carriers = []
    for carrier in LARGE_CARRIERS:
        unknown = [line for line in provinces if line.replace("region", carrier) in unmatched]
        if 2 * len(unknown) > len(provinces):
            carriers.append(carrier)
    if carriers:
        reason = Reason("table_without_provinces", lines=tuple(carriers), site=nearest[china].name)
        yield reason.with_remedy(Reason("fetch_provinces"))


def _detours_around_china(sites: Sequence[Site], nearest: dict[str, Site], named: frozenset[str]) -> Iterator[Reason]:
    """The neighbours that are sent to another continent, because sites in mainland China come last for them."""
    in_mainland = [site for site in sites if site.country == "CN"]
    lines = []
    for line in map(country_line, NEIGHBOURS_OF_CHINA):
        is_in_asia = nearest[line] in in_mainland or ASIA in chain(country_line(nearest[line].country))
        if in_mainland and not is_in_asia and named.isdisjoint(chain(line)):
            lines.append(line)
    if lines:
        site = min(in_mainland, key=partial(kilometres, population_centres()[lines[0]]))
        yield Reason("neighbours_sent_far", regions=summarise_lines(lines), site=site.name, given=", ".join(lines))


def _country_of(line: str) -> str:
    return population_centres()[line].country
