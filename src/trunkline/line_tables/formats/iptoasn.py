"""Tables of iptoasn.com. The fields are separated by tabs: first address, last address, AS number, country, name."""

from functools import lru_cache

from trunkline.line_tables.formats.names import country_code, network_facts
from trunkline.line_tables.formats.text import parse_range, text_format
from trunkline.lines.layer import Facts, Row
from trunkline.reasons.reason import Reason


def _row(text: str) -> Row | None:
    """Parses a row. Returns None if its AS number is 0, which means that the network is not announced."""
    bits, first, last, after_addresses = _parts(text)
    facts = _facts(after_addresses)
    return (bits, first, last, facts) if facts else None


def _parts(text: str) -> tuple[int, int, int, str]:
    """Splits a row into (32 or 128 bits, first address, last address, the text after the addresses)."""
    first, _, after_first = text.partition("\t")
    last, _, after_addresses = after_first.partition("\t")
    if after_addresses.count("\t") < 2:
        raise ValueError(Reason("import_not_five_fields"))
    return *parse_range(first, last), after_addresses


@lru_cache(maxsize=1 << 18)
def _facts(after_addresses: str) -> Facts | None:
    asn, country, _name = after_addresses.split("\t", 2)
    is_announced = asn.strip("0 ") != ""
    return network_facts(asn, owner="", country=country_code(country)) if is_announced else None


FORMAT = text_format("iptoasn", "iptoasn.com, ip2asn-*.tsv", read_row=_row, is_row=_parts)
