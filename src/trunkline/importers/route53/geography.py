"""Route 53's countries, continents and regions, and their lines."""

from __future__ import annotations

from collections.abc import Collection, Iterator
from functools import cache
from math import inf
from typing import NamedTuple

from trunkline.importers.places import CONTINENTS, continent_lines, line_of_country
from trunkline.lines.catalogue import read_rows
from trunkline.lines.distance import Point, angle_between

OTHER_CONTINENTS = {"CY": "EU", "TR": "EU", "TL": "OC"}
"""The countries that are in Asia for trunkline, each with the continent that Route 53 puts it in."""


class Area(NamedTuple):
    """The place of a geolocation record. Without a country and a continent it is the default."""

    country: str = ""
    continent: str = ""

    def lines(self) -> Iterator[str]:
        """The lines that separate the clients in this area from others; none if trunkline has no such line."""
        if self.country and (line := line_of_country(self.country)):
            yield line
        yield from continent_lines(self.continent)
        for country, continent in OTHER_CONTINENTS.items():
            if self.continent in (continent, "AS") and (line := line_of_country(country)):
                yield line


class Site(NamedTuple):
    """The place of a latency or geoproximity record. A positive `bias` attracts clients from farther away."""

    country: str = ""
    point: Point | None = None
    bias: int = 0

    def lines(self) -> Iterator[str]:
        """The lines whose clients may have another nearest site."""
        yield from Area(self.country).lines()
        for continent in CONTINENTS:
            yield from continent_lines(continent)

    def distance(self, client: Area) -> float:
        """How far away the site seems to a client.

        The distance is 0 in the site's own country. Otherwise it is measured from the centre of the client's continent.
        """
        centre = CENTRES.get(client.continent)
        if self.country and self.country == client.country:
            return 0
        if centre is None or self.point is None:
            return inf
        angle = angle_between(centre, self.point)
        if self.bias >= 0:
            return angle * (1 - self.bias / 100)
        return angle / (1 + self.bias / 100)


CENTRES = {
    "AF": Point(3, 20),
    "AS": Point(22, 100),
    "EU": Point(50, 11),
    "NA": Point(38, -90),
    "OC": Point(-32, 150),
    "SA": Point(-15, -57),
}
"""Roughly the centre of each continent's population."""

REGIONS = {
    "af-south-1": Site("ZA", Point(-34, 18)),
    "ap-east-1": Site("HK", Point(22, 114)),
    "ap-east-2": Site("TW", Point(25, 122)),
    "ap-northeast-1": Site("JP", Point(36, 140)),
    "ap-northeast-2": Site("KR", Point(38, 127)),
    "ap-northeast-3": Site("JP", Point(35, 136)),
    "ap-south-1": Site("IN", Point(19, 73)),
    "ap-south-2": Site("IN", Point(17, 78)),
    "ap-southeast-1": Site("SG", Point(1, 104)),
    "ap-southeast-2": Site("AU", Point(-34, 151)),
    "ap-southeast-3": Site("ID", Point(-6, 107)),
    "ap-southeast-4": Site("AU", Point(-38, 145)),
    "ap-southeast-5": Site("MY", Point(3, 102)),
    "ap-southeast-6": Site("NZ", Point(-37, 175)),
    "ap-southeast-7": Site("TH", Point(14, 101)),
    "ca-central-1": Site("CA", Point(46, -74)),
    "ca-west-1": Site("CA", Point(51, -114)),
    "cn-north-1": Site("CN", Point(40, 116)),
    "cn-northwest-1": Site("CN", Point(38, 105)),
    "eu-central-1": Site("DE", Point(50, 9)),
    "eu-central-2": Site("CH", Point(47, 9)),
    "eu-north-1": Site("SE", Point(59, 18)),
    "eu-south-1": Site("IT", Point(45, 9)),
    "eu-south-2": Site("ES", Point(42, -1)),
    "eu-west-1": Site("IE", Point(53, -6)),
    "eu-west-2": Site("GB", Point(52, 0)),
    "eu-west-3": Site("FR", Point(49, 2)),
    "eusc-de-east-1": Site("DE", Point(52, 13)),
    "il-central-1": Site("IL", Point(32, 35)),
    "me-central-1": Site("AE", Point(24, 54)),
    "me-south-1": Site("BH", Point(26, 51)),
    "mx-central-1": Site("MX", Point(21, -100)),
    "sa-east-1": Site("BR", Point(-24, -47)),
    "sa-west-1": Site("CL", Point(-33, -71)),
    "us-east-1": Site("US", Point(39, -77)),
    "us-east-2": Site("US", Point(40, -83)),
    "us-gov-east-1": Site("US", Point(40, -83)),
    "us-gov-west-1": Site("US", Point(46, -120)),
    "us-west-1": Site("US", Point(37, -122)),
    "us-west-2": Site("US", Point(46, -120)),
}


def site_of(region: str) -> Site:
    """The site of an AWS region, or of a local zone such as us-east-1-bue-1, which counts as its region."""
    parent_region = "-".join(region.split("-")[:3])
    return REGIONS.get(region) or REGIONS.get(parent_region, Site())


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
