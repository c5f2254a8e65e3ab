"""CSV files of ip-location-db and DB-IP: first address, last address, and an AS number or a region.

    asn        first, last, AS number, name
    country    first, last, country
    city       first, last, country, province, …                                         (ip-location-db)
               first, last, continent, country, province, city, latitude, longitude      (DB-IP)

The kind of a row is detected from its fields.
"""

from __future__ import annotations

import csv
from functools import lru_cache

from trunkline.imports.names import network_facts, region_codes
from trunkline.imports.text import parse_numbers, parse_range, text_format
from trunkline.lines.layer import Facts, Row

_DB_IP_CITY_FIELDS = 6
"""Fields after the addresses in the city database of DB-IP."""


def _row(text: str) -> Row | None:
    """Parses a row. Its addresses can be text or integers (files named -num)."""
    first, _, after_first = text.partition(",")
    last, _, rest = after_first.partition(",")
    if not rest:
        raise ValueError("this row has fewer than three fields")
    first = first.strip('" ')
    last = last.strip('" ')
    address_range = parse_numbers(first, last) if first.isdecimal() else parse_range(first, last)
    facts = _facts(rest)
    return (*address_range, facts) if facts else None


@lru_cache(maxsize=1 << 18)
def _facts(rest: str) -> Facts | None:
    fields = _fields(rest)
    if fields[0].strip().removeprefix("AS").isdecimal():
        return network_facts(fields[0], "", "")
    if len(fields) == _DB_IP_CITY_FIELDS:
        fields = fields[1:]
    province_name = fields[1] if len(fields) > 1 else ""
    country, province = region_codes(fields[0], province_name)
    return Facts(country=country, province=province) if country else None


def _fields(rest: str) -> list[str]:
    if '"' not in rest:
        return rest.split(",")
    try:
        return next(csv.reader([rest]))
    except csv.Error as error:
        raise ValueError(str(error)) from error


FORMAT = text_format("csv", "ip-location-db or DB-IP, *.csv", _row, _row)
