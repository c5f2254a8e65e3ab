"""Prepares the countries of a geolocation database for the layer `country`."""

from collections.abc import Iterable, Iterator
from functools import cache

from trunkline.lines.compose import COUNTRY, merge_layers
from trunkline.lines.layer import NO_CARRIER, OVERSEAS, Facts, Layer, Row, build_layer, merge_adjacent
from trunkline.lines.networks import parse_network

_, _GLOBAL_FIRST, _GLOBAL_LAST = parse_network("2000::/3")


def rows_of_countries(rows: Iterable[Row], asn: Layer, supernets: Layer) -> Iterator[Row]:
    """Rows that have only the country. `rows` must be in ascending order.

    The IPv4 networks and the supernets of mainland carriers are in China, whatever the database says. DB-IP puts some
    of them abroad, where their users would lose their province and get the servers for `oversea`.
    """
    located = build_layer(COUNTRY, merge_adjacent(_global_countries(rows)))
    networks = [*(row for row in asn.rows() if row[0] == 32), *supernets.rows()]
    of_carriers = (
        (bits, first, last, _facts_of("CN"))
        for bits, first, last, facts in networks
        if facts.carrier not in ("", NO_CARRIER, OVERSEAS)
    )
    return merge_layers((located, build_layer(COUNTRY, of_carriers))).rows()


def _global_countries(rows: Iterable[Row]) -> Iterator[Row]:
    """Leaves out IPv6 outside the global unicast block, for which DB-IP names a country too."""
    for bits, first, last, facts in rows:
        if bits == 128:
            first = max(first, _GLOBAL_FIRST)
            last = min(last, _GLOBAL_LAST)
        if first <= last:
            yield bits, first, last, _facts_of(facts.country)


@cache
def _facts_of(country: str) -> Facts:
    return Facts(country=country)
