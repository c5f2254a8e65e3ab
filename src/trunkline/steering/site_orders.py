"""Implements the policy `proximity`: orders the pools of an access domain by their distance from each line.

The orders follow from the sites alone. So nothing is stored, and all names with the same sites share them.
"""

from collections import Counter
from collections.abc import Mapping, Sequence
from functools import lru_cache
from operator import attrgetter

from trunkline.documents.access_domain import SteeringSettings
from trunkline.documents.config import Config
from trunkline.documents.pool import Pool
from trunkline.documents.sites import Centre, Site, find_site, population_centres
from trunkline.lines.catalogue import ancestors
from trunkline.lines.distance import kilometres
from trunkline.policies import find_policy

Sites = tuple[str, ...]
"""The sites of a list's pools, as operators wrote them."""

Order = tuple[int, ...]
"""Positions in `Sites`, the nearest first."""

_Distance = tuple[bool, bool, int]
"""Whether a site is abroad, whether the way enters mainland China, and its kilometres."""

_LIST_ORDER = attrgetter("serial", "pool")


def pools_at_sites(domain: SteeringSettings, config: Config) -> list[Pool]:
    """The pools of an access domain, ordered by serial and name. Empty if its policy does not use sites."""
    if not find_policy(domain.policy).by_distance:
        return []
    pools = [config.pools[ref.pool] for ref in sorted(domain.pools, key=_LIST_ORDER)]
    return [pool for pool in pools if pool.site]


def sites_of(pools: Sequence[Pool]) -> Sites:
    """The sites of `pools_at_sites`."""
    return tuple([pool.site for pool in pools if pool.site])


@lru_cache(256)
def orders_by_line(sites: Sites) -> Mapping[str, Order]:
    """The orders of the continents and mainland China, and of each line whose order differs from the next wider one.

    Clients who are only known to be abroad get the sites as listed, but those in mainland China last.
    """
    orders = with_wider_lines(orders_of_centres(sites))
    in_mainland = [find_site(site).country == "CN" for site in sites]
    if in_mainland != sorted(in_mainland):
        orders["oversea"] = tuple(sorted(range(len(sites)), key=in_mainland.__getitem__))
    return orders


def with_wider_lines(of_centres: Mapping[str, Order]) -> dict[str, Order]:
    """Gives each continent and area of China the order of most of its people, and omits the lines that agree."""
    orders = dict(of_centres)
    people_by_order: dict[str, Counter[Order]] = {}
    for line, order in orders.items():
        parent, *wider = ancestors(line)
        if wider and parent not in orders:
            people_by_order.setdefault(parent, Counter())[order] += population_centres()[line].population
    for line, people in people_by_order.items():
        orders[line] = max(people, key=people.__getitem__)
    return {line: order for line, order in orders.items() if order != orders.get(ancestors(line)[0])}


def orders_of_centres(sites: Sites) -> Mapping[str, Order]:
    """The order for each line that has a population centre. Of equally distant sites, the earlier comes first."""
    if not sites:
        return {}
    positions = range(len(sites))
    distances_by_line = zip(population_centres(), zip(*map(_distances, sites), strict=True), strict=True)
    return {line: tuple(sorted(positions, key=distances.__getitem__)) for line, distances in distances_by_line}


@lru_cache(256)
def order_from(site: str, sites: Sites) -> Order:
    """The order for clients who are at a site."""
    distances = [_distance(find_site(site), find_site(other)) for other in sites]
    return tuple(sorted(range(len(sites)), key=distances.__getitem__))


@lru_cache(256)
def _distances(name: str) -> Sequence[_Distance]:
    """The distance of a site from each population centre."""
    site = find_site(name)
    return [_distance(centre, site) for centre in population_centres().values()]


def _distance(clients: Centre | Site, site: Site) -> _Distance:
    """Ways into mainland China are far slower than their length suggests."""
    is_abroad = clients.country != site.country
    return is_abroad, is_abroad and site.country == "CN", kilometres(clients, site)
