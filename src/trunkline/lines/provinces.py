"""Derives the provinces of networks from a database of cities, and from the IPv6 plan of China Mobile.

Where such a database does not know the location of a network, it gives the city of the carrier's headquarters. These
cities say nothing about the province, so their networks are skipped.
"""

from bisect import bisect_right
from collections.abc import Iterable, Iterator
from itertools import chain, pairwise

from trunkline.lines.catalogue import province_code, read_rows
from trunkline.lines.layer import Facts, Row, merge_adjacent
from trunkline.lines.table import LineTable
from trunkline.lines.western_us import US_PARTS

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

MOBILE_BLOCKS = range(0x2409_8000, 0x2409_9000)
"""The /32 blocks of China Mobile. In 2409:8SPP::/32, S is a service, and PP is the code of a province."""

MOBILE_CODES = range(0x80)
"""Blocks with a higher PP serve the whole country."""

BLOCK_HOST_BITS = 96


def rows_of_provinces(rows: Iterable[Row], table: LineTable) -> Iterator[Row]:
    """Rows that have only the province, for the networks of the carriers in `UNRELIABLE_CITIES`.

    Only IPv4 rows are used, because databases put nearly all of IPv6 in Beijing. `rows` must be in ascending order,
    with the city as evidence. `table` says which carrier a network belongs to.
    """
    return merge_adjacent(chain(_within_carriers(rows, table), rows_of_mobile_plan(table)))


def rows_of_mobile_plan(table: LineTable) -> Iterator[Row]:
    """Extends the provinces that `table` knows for some IPv6 blocks of China Mobile to all blocks with their codes.

    A province has consecutive codes, so it also gets those between two of its own. A code with two provinces gets none.
    """
    known = _provinces_by_code(table)
    for lower, higher in pairwise(sorted(known)):
        if known[lower] == known[higher]:
            known.update(dict.fromkeys(range(lower, higher), known[lower]))
    for block in MOBILE_BLOCKS:
        provinces = known.get(block & 0xFF, set())
        if len(provinces) == 1:
            yield 128, *_borders_of(block), Facts(province=min(provinces))


def _provinces_by_code(table: LineTable) -> dict[int, set[str]]:
    province_of_line = {f"cn_mobile_{province_code(row['iso'])}": row["iso"] for row in read_rows("provinces.csv")}
    v6 = table.client_classes.v6
    known: dict[int, set[str]] = {}
    for block in MOBILE_BLOCKS:
        code = block & 0xFF
        if code not in MOBILE_CODES:
            continue
        first, last = _borders_of(block)
        for number in v6.classes[v6.position(first) : v6.position(last) + 1]:
            for line in province_of_line.keys() & table.classes[number]:
                known.setdefault(code, set()).add(province_of_line[line])
    return known


def _borders_of(block: int) -> tuple[int, int]:
    return block << BLOCK_HOST_BITS, ((block + 1) << BLOCK_HOST_BITS) - 1


def _within_carriers(rows: Iterable[Row], table: LineTable) -> Iterator[Row]:
    """The parts of the IPv4 rows whose carrier is in `UNRELIABLE_CITIES`, unless their city is listed for it."""
    v4 = table.client_classes.v4
    carrier_of_class = [_listed_carrier(lines) for lines in table.classes]
    for bits, first, last, facts in rows:
        if bits != 32 or facts.province in ("", *US_PARTS):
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
