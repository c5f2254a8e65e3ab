"""CSV files of ip-location-db and DB-IP. A row has a first address, a last address, and an AS number or a region.

There are these kinds of rows:

    asn        first, last, AS number, name
    country    first, last, country
    city       first, last, country, province, …                                         (ip-location-db)
               first, last, continent, country, province, city, latitude, longitude      (DB-IP)

The kind of a row is detected from its fields.
"""

import csv
from functools import lru_cache

from trunkline.line_tables.formats.names import network_facts, place_codes
from trunkline.line_tables.formats.text import parse_numbers, parse_range, text_format
from trunkline.lines.layer import Facts, Row
from trunkline.reasons.reason import Reason

_DB_IP_CITY_FIELDS = 6
"""The number of fields that follow the two addresses in the city database of DB-IP."""


def _row(text: str) -> Row | None:
    """Parses a row. Its addresses may be text, or integers as in the files with "-num" in their name."""
    first, _, after_first = text.partition(",")
    last, _, after_addresses = after_first.partition(",")
    if not after_addresses:
        raise ValueError(Reason("import_too_few_fields"))
    first = first.strip('" ')
    last = last.strip('" ')
    address_range = parse_numbers(first, last) if first.isdecimal() else parse_range(first, last)
    facts = _facts(after_addresses)
    return (*address_range, facts) if facts else None


@lru_cache(maxsize=1 << 18)
def _facts(after_addresses: str) -> Facts | None:
    fields = _fields(after_addresses)
    if fields[0].strip().removeprefix("AS").isdecimal():
        return network_facts(fields[0], "", "")
    if len(fields) == _DB_IP_CITY_FIELDS:
        fields = fields[1:]  # drops the continent
    province_name = fields[1] if len(fields) > 1 else ""
    country, province = place_codes(fields[0], province_name)
    return Facts(country=country, province=province) if country else None


def _fields(after_addresses: str) -> list[str]:
    if '"' not in after_addresses:
        return after_addresses.split(",")
    try:
        return next(csv.reader([after_addresses]))
    except csv.Error as error:
        raise ValueError(str(error)) from error


FORMAT = text_format("csv", "ip-location-db or DB-IP, *.csv", read_row=_row, is_row=_row)
