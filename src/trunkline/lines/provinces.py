"""Provinces from a database of cities, without the cities that say nothing about the province.

Such databases have the seat of the carrier where they do not know better.
"""

from __future__ import annotations

from bisect import bisect_right
from collections import Counter
from collections.abc import Iterable, Iterator, Mapping

from trunkline.lines.catalogue import catalogue
from trunkline.lines.layer import Facts, Row, merge_adjacent
from trunkline.lines.table import LineTable

PROVINCE = "province"
"""The name of the layer."""

SEATS = {
    "telecom": ("Beijing", "Chaowai", "Haidian", "Liuxiang", "Shangli", "Hechi"),
    "unicom": ("Jinrongjie", "Beijing", "Shanghai", "Yangpu", "Xiabancheng", "Baoji"),
    "mobile": ("Guangzhou", "Jinrongjie", "Haidian", "Beijing"),
}
"""Cities by carrier. Found by a comparison of DB-IP with ip2region in December 2026: of the addresses in these cities,
most are in another province; of the others, 97 to 99 % are in the right one."""


def known_shares(matched: Mapping[str, int]) -> Mapping[str, float]:
    """For each line within a carrier, such as Telecom in Guangdong: of which part of the carrier's IPv4 addresses (0 to
    1) the province is known. `matched` has the size of each line."""
    sizes: Counter[str] = Counter()
    inside = {line.code: line.code.split("_")[1] for line in catalogue().values() if line.code.startswith("cn_")}
    areas = {line.parent for line in catalogue().values()}
    for code, carrier in inside.items():
        sizes[carrier] += 0 if code in areas else matched.get(code, 0)
    return {code: sizes[carrier] / matched[carrier] for code, carrier in inside.items() if matched.get(carrier)}


def rows_of_provinces(rows: Iterable[Row], table: LineTable) -> Iterator[Row]:
    """The provinces of the carriers in `SEATS`, for IPv4: IPv6 databases have nearly everything in Beijing.

    `rows` are in ascending order, with the city as evidence. `table` says which carrier a network belongs to.
    """
    return merge_adjacent(_within_carriers(rows, table))


def _within_carriers(rows: Iterable[Row], table: LineTable) -> Iterator[Row]:
    v4 = table.client_classes.v4
    carriers = [next((line for line in lines if line in SEATS), "") for lines in table.classes]
    for bits, first, end, facts in rows:
        if bits != 32 or not facts.province:
            continue
        position = bisect_right(v4.starts, first) - 1
        while first <= end:
            until = min(end, v4.last(position))
            carrier = carriers[v4.classes[position]]
            if carrier and facts.evidence.partition(" (")[0] not in SEATS[carrier]:
                yield 32, first, until, Facts(province=facts.province)
            first = until + 1
            position = position + 1
