"""How far clients are from a site, along the usual routes of cables.

All nodes must compute the same distances, also those of different builds. A change of these rules moves users.
"""

from functools import cache
from itertools import pairwise
from math import acos, cos, radians, sin
from typing import NamedTuple

from trunkline.documents.sites import Centre, Site
from trunkline.lines.catalogue import ancestors, country_line


class Point(NamedTuple):
    """Degrees north and east."""

    latitude: float
    longitude: float


EARTH_RADIUS_KM = 6371

FRANKFURT = Point(50.1, 8.7)
MARSEILLE = Point(43.3, 5.4)
MIAMI = Point(25.8, -80.2)
SINGAPORE = Point(1.3, 103.9)

NORTH_OF_SOUTH_AMERICA = "CO VE EC GY SR GF"
BEHIND_FRANKFURT = "RU TR CY IL PS JO LB SY IQ IR AF AM AZ GE KZ KG TJ TM UZ"
EAST_OF_SINGAPORE = "CN HK MO TW JP KR KP MN PH VN LA KH TH"


class Cables(NamedTuple):
    """How a country is connected. Its traffic passes `hub`, unless the other country has the same hub."""

    hub: Point | None
    is_in_europe: bool
    is_east_of_singapore: bool

    def hub_towards(self, other: Cables) -> Point | None:
        """The hub on the way to another country; None if the way is direct."""
        is_direct = self.hub == other.hub or (self.hub == FRANKFURT and other.is_in_europe)
        return None if is_direct else self.hub

    def goes_east_through_singapore(self, other: Cables) -> bool:
        """Whether the way leads from or through Europe to East Asia."""
        return other.is_east_of_singapore and (self.is_in_europe or self.hub in (FRANKFURT, MARSEILLE))


def kilometres(clients: Centre | Site, site: Site) -> int:
    """The length of the way. It is rounded, so that the last digits of a machine's arithmetic decide nothing."""
    near = _cables_of(clients.country)
    far = _cables_of(site.country)
    passes_singapore = near.goes_east_through_singapore(far) or far.goes_east_through_singapore(near)
    way = (
        Point(clients.latitude, clients.longitude),
        near.hub_towards(far),
        SINGAPORE if passes_singapore else None,
        far.hub_towards(near),
        Point(site.latitude, site.longitude),
    )
    return round(EARTH_RADIUS_KM * sum(angle_between(start, end) for start, end in pairwise(filter(None, way))))


def angle_between(start: Point, end: Point) -> float:
    """The distance on a sphere with the radius 1."""
    start_latitude = radians(start.latitude)
    end_latitude = radians(end.latitude)
    across = cos(start_latitude) * cos(end_latitude) * cos(radians(end.longitude - start.longitude))
    cosine = sin(start_latitude) * sin(end_latitude) + across
    return acos(max(-1, min(1, cosine)))  # rounding can put it just outside of this range


@cache
def _cables_of(country: str) -> Cables:
    continent = ancestors(country_line(country))[0]
    hub = None
    if continent == "os_africa":
        hub = MARSEILLE
    elif continent == "os_samerica" and country not in NORTH_OF_SOUTH_AMERICA.split():
        hub = MIAMI
    elif country in BEHIND_FRANKFURT.split():
        hub = FRANKFURT
    return Cables(hub, continent == "os_euro", country in EAST_OF_SINGAPORE.split())
