"""Route 53's countries, continents and regions, and their lines."""

from collections.abc import Collection, Iterator, Mapping
from functools import cache, lru_cache
from typing import NamedTuple

from trunkline.documents.line_names import is_state
from trunkline.documents.sites import Centre, find_site, population_centres
from trunkline.importers.places import CONTINENTS, continent_lines, line_of_country
from trunkline.lines.catalogue import read_rows
from trunkline.lines.distance import Point, angle_between
from trunkline.steering.site_orders import Order, orders_of_centres, with_wider_lines

AWS_SITES = {
    "ap-southeast-3": "Jakarta",
    "ap-southeast-5": "Kuala Lumpur",
    "ap-southeast-6": "Auckland",
    "eu-west-1": "Dublin",
    "eusc-de-east": "Berlin",
    "me-central-1": "Dubai",
    "sa-west-1": "Santiago",
    "us-gov-east": "Ohio",
    "us-gov-west": "Oregon",
}
"""The regions that are unknown or ambiguous as sites, by the first three parts of their codes."""

MIN_POPULATION = 1_000_000
"""Where distances become lines, a smaller country gets the answer of its continent. That keeps the lists short."""

OTHER_CONTINENTS = {"CY": "EU", "TR": "EU", "TL": "OC"}
"""The countries that are in Asia for trunkline, each with the continent that Route 53 puts it in."""


class Area(NamedTuple):
    """The place of a geolocation record. Without a country and a continent it is the default."""

    country: str = ""
    continent: str = ""
    part: str = ""
    """The line of a state, or of the western US."""

    def lines(self) -> Iterator[str]:
        """The lines that separate the clients in this area from others; none if trunkline has no such line."""
        if self.country and (line := line_of_country(self.country)):
            yield line
        if self.part:
            yield self.part
        yield from continent_lines(self.continent)
        for country, continent in OTHER_CONTINENTS.items():
            if self.continent in (continent, "AS") and (line := line_of_country(country)):
                yield line


class Site(NamedTuple):
    """The place of a latency or geoproximity record. Only that of a latency record has a `name`, as a pool's site."""

    point: Point
    name: str = ""
    bias: int = 0

    def distance(self, clients: Centre) -> float:
        """How far away it seems in geoproximity routing. A positive `bias` attracts clients from farther away."""
        angle = angle_between(Point(clients.latitude, clients.longitude), self.point)
        if self.bias >= 0:
            return angle * (1 - self.bias / 100)
        return angle / (1 + self.bias / 100)


def site_of(region: str) -> Site | None:
    """The site of an AWS region, if it is known. A local zone such as us-east-1-bue-1 counts as its region."""
    code = "-".join(region.split("-")[:3])
    try:
        site = find_site(AWS_SITES.get(code, code))
    except ValueError:
        return None
    return Site(Point(site.latitude, site.longitude), site.name.partition(",")[0])


@lru_cache(256)
def orders_of(sites: tuple[Site, ...]) -> Mapping[str, Order]:
    """The order of the sites for each continent, and for the countries that have another."""
    centres = population_centres()
    orders = dict(orders_of_centres(tuple(site.name for site in sites if site.name)))
    if sites and not orders:
        for line, centre in centres.items():
            distances = [site.distance(centre) for site in sites]
            orders[line] = tuple(sorted(range(len(sites)), key=distances.__getitem__))
    lines = [line for line in orders if centres[line].population >= MIN_POPULATION and not line.startswith("cn_")]
    return with_wider_lines({line: orders[line] for line in lines if not is_state(line)})


def area_of(lines: Collection[str]) -> Area:
    """Where Route 53 sees a client on these lines."""
    countries = [_countries_by_line()[line] for line in lines if line in _countries_by_line()]
    continents = [code for code, own_lines in CONTINENTS.items() if any(line in lines for line in own_lines)]
    country = countries[0] if countries else ""
    continent = continents[0] if continents else ""
    return Area(country, OTHER_CONTINENTS.get(country, continent))


@cache
def _countries_by_line() -> dict[str | None, str]:
    countries = ["CN", *(row["iso"] for row in read_rows("continents.csv"))]
    return {line_of_country(country): country for country in countries}
