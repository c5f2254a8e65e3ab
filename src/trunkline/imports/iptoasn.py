"""Tables of iptoasn.com, separated by tabs: first address, last address, AS number, country, name."""

from __future__ import annotations

from functools import lru_cache

from trunkline.imports.names import country_code, network_facts
from trunkline.imports.text import parse_range, text_format
from trunkline.lines.layer import Facts, Row


def _row(text: str) -> Row | None:
    """Parses a row; None if its AS number is 0, which means that the network is not announced. Rows need no order."""
    bits, first, last, rest = _parts(text)
    facts = _facts(rest)
    return (bits, first, last, facts) if facts else None


def _parts(text: str) -> tuple[int, int, int, str]:
    """(bits, first, last, the rest of the row)."""
    first, _, after_first = text.partition("\t")
    last, _, rest = after_first.partition("\t")
    if rest.count("\t") < 2:
        raise ValueError("this row does not have five fields separated by tabs")
    return *parse_range(first, last), rest


@lru_cache(maxsize=1 << 18)
def _facts(rest: str) -> Facts | None:
    asn, country, _name = rest.split("\t", 2)
    is_announced = asn.strip("0 ") != ""
    return network_facts(asn, "", country_code(country)) if is_announced else None


FORMAT = text_format("iptoasn", "iptoasn.com, ip2asn-*.tsv", _row, _parts)
