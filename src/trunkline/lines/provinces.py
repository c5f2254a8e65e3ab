"""Derives the provinces of networks from a database of cities.

Where such a database does not know the location of a network, it gives the city of the carrier's headquarters. These
cities say nothing about the province, so their networks are skipped.
"""

from __future__ import annotations

from bisect import bisect_right
from collections.abc import Iterable, Iterator

from trunkline.lines.layer import Facts, Row, merge_adjacent
from trunkline.lines.table import LineTable

PROVINCE = "province"
"""The name of the layer."""

UNRELIABLE_CITIES = {
    "telecom": ("Beijing", "Chaowai", "Haidian", "Liuxiang", "Shangli", "Hechi"),
    "unicom": ("Jinrongjie", "Beijing", "Shanghai", "Yangpu", "Xiabancheng", "Baoji"),
    "mobile": ("Guangzhou", "Jinrongjie", "Haidian", "Beijing"),
}
"""For each carrier, the cities that say nothing about the province, such as the seat of its headquarters.

The lists come from a comparison of DB-IP with ip2region in December 2026. Most addresses in these cities are really in
another province, while 97 to 99 % of the addresses in other cities have the right province."""


def rows_of_provinces(rows: Iterable[Row], table: LineTable) -> Iterator[Row]:
    """Rows that have only the province, for the networks of the carriers in `UNRELIABLE_CITIES`.

    Only IPv4 is included, because databases put nearly all of IPv6 in Beijing. `rows` must be in ascending order, with
    the city as evidence. `table` says which carrier a network belongs to.
    """
    return merge_adjacent(_within_carriers(rows, table))


def _within_carriers(rows: Iterable[Row], table: LineTable) -> Iterator[Row]:
    """The parts of the IPv4 rows whose carrier is in `UNRELIABLE_CITIES`, unless their city is listed for it."""
    v4 = table.client_classes.v4
    carrier_of_class = [_listed_carrier(lines) for lines in table.classes]
    for bits, first, last, facts in rows:
        if bits != 32 or not facts.province:
            continue
        city, _, _district = facts.evidence.partition(" (")
        position = bisect_right(v4.starts, first) - 1
        while first <= last:
            part_last = min(last, v4.last(position))
            carrier = carrier_of_class[v4.classes[position]]
            if carrier and city not in UNRELIABLE_CITIES[carrier]:
                yield 32, first, part_last, Facts(province=facts.province)
            first = part_last + 1
            position += 1


def _listed_carrier(lines: Iterable[str]) -> str:
    return next((line for line in lines if line in UNRELIABLE_CITIES), "")
