"""Finds carriers and cloud vendors by AS number or the owner's name, and countries and provinces by code or name."""

import re
from collections.abc import Mapping, Sequence
from dataclasses import replace
from functools import cache, lru_cache

from trunkline.lines.catalogue import Category, catalogue, read_rows, states
from trunkline.lines.embedded import listed_networks
from trunkline.lines.layer import NO_CARRIER, NO_FACTS, Facts
from trunkline.lines.states import state_code
from trunkline.reasons.reason import Reason

_PACKAGE = "trunkline.line_tables.formats"
_CHINA = {"iso": "CN", "name": "China", "zh": "中国"}


def network_facts(asn: str, owner: str, country: str) -> Facts | None:
    """The facts for an AS number, an owner's name and a country.

    `asn` is a text such as "4134" or "AS4134". It is "" or "0" if the network has no AS number.

    The curated list of AS numbers takes precedence over the owner's name (`owner_facts`). If a network has an AS
    number, but neither source names a carrier, its carrier is NO_CARRIER.

    Returns None if there are no facts. Raises ValueError for an invalid AS number.
    """
    number = _parse_asn(asn)
    curated_facts = listed_networks().get(number)
    facts = curated_facts or owner_facts(owner, country)
    if number and not facts.carrier:
        facts = replace(facts, carrier=NO_CARRIER)
    facts = replace(facts, country=country, asn=number)
    return facts if facts != NO_FACTS else None


@lru_cache(maxsize=1 << 16)
def owner_facts(owner: str, country: str) -> Facts:
    """The carrier or cloud vendor that has this owner name. Outside mainland China the result is always NO_FACTS.

    Names are not matched abroad, because foreign carriers with similar names would match too, such as CMPak,
    CenturyLink and 中华电信. Also, nine tenths of the networks abroad that ip2region assigns to Alibaba
    belong to other owners.
    """
    if country != "CN":
        return NO_FACTS
    line = next((line for line, pattern in _patterns() if pattern.search(owner)), "")
    if not line:
        return NO_FACTS
    is_cloud = catalogue()[line].category is Category.CLOUD
    return Facts(cloud=line, evidence=owner) if is_cloud else Facts(carrier=line, evidence=owner)


def _parse_asn(asn: str) -> str:
    """The digits of an AS number; empty if the text is empty or 0. Raises ValueError if it is not an AS number."""
    number = asn.strip().upper().removeprefix("AS").lstrip("0")
    if not number:
        return ""
    is_digits = number.isascii() and number.isdecimal() and len(number) <= 10
    if not is_digits or int(number) >= 1 << 32:  # AS numbers have 32 bits, so at most 10 digits
        raise ValueError(Reason("import_not_as_number"))
    return number


@cache
def _patterns() -> Sequence[tuple[str, re.Pattern[str]]]:
    """Pairs of a line and a pattern for the names of its owners. The first pattern that matches decides."""
    return [(row["line"], re.compile(row["pattern"], re.IGNORECASE)) for row in read_rows("owners.csv", _PACKAGE)]


SEPARATE_REGIONS = ("HK", "MO", "TW")
"""Regions that some databases treat as provinces of China. In the catalogue, each has its own line, as countries do."""

_SUFFIX = re.compile(
    r"(省|市|(壮族|回族|维吾尔)?自治区|特别行政区"
    r"|,? (province|sheng|shi|municipality|special administrative region"
    r"|(zhuang|hui|uygh?ur)? ?autonomous region|(zhuangzu|huizu|uygur)? ?zizhiqu))$",
    re.IGNORECASE,
)
"""Suffixes of province names, such as 省 and municipality."""


def region_codes(country: str, province: str) -> tuple[str, str]:
    """(country, province) as codes, each "" if unknown: ("中国", "广东省") → ("CN", "GD").

    Hong Kong, Macao and Taiwan are returned as countries. Provinces of countries other than China are ignored.
    """
    code = country_code(country)
    if code != "CN":
        return code, ""
    region = province_code(province)
    if region in SEPARATE_REGIONS:
        return region, ""
    return code, region


def place_codes(country: str, region: str) -> tuple[str, str]:
    """Like `region_codes`, but a state of the US gives its part of the country: ("US", "Utah") → ("US", "US-West")."""
    if country_code(country) == "US":
        state = states().get(state_code("US", region))
        return "US", state.part if state else ""
    return region_codes(country, region)


def country_code(text: str) -> str:
    """The ISO 3166-1 code of a country, given by code or name; "" if unknown."""
    return _codes("country").get(text.strip().casefold(), "")


def province_code(text: str) -> str:
    """The ISO 3166-2:CN code of a province, given by code or name, with or without 省 or 自治区; "" if unknown."""
    name = text.strip().casefold()
    codes = _codes("province")
    return codes.get(name) or codes.get(_SUFFIX.sub("", name), "")


@cache
def _codes(kind: str) -> Mapping[str, str]:
    """Maps every spelling of a country or province, in lower case, to its code. `kind` is "country" or "province"."""
    rows = [*read_rows("provinces.csv")] if kind == "province" else [_CHINA, *read_rows("continents.csv")]
    codes = {row[column].casefold(): row["iso"] for row in rows for column in ("iso", "name", "zh")}
    for row in read_rows("places.csv", _PACKAGE):
        if row["kind"] == kind:
            codes[row["text"].casefold()] = row["iso"]
    return codes
