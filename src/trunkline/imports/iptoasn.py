"""Tables of iptoasn.com, separated by tabs: first address, last address, AS number, country, name."""

from __future__ import annotations

from collections.abc import Iterator
from functools import lru_cache
from pathlib import Path

from trunkline.imports.format import Format, ImportOptions, Progress, Row
from trunkline.imports.names import country_code, network_facts
from trunkline.imports.text import first_line, parse_range, read_lines
from trunkline.lines.layer import Facts


def read_iptoasn(path: Path, options: ImportOptions, progress: Progress) -> Iterator[Row]:
    """Rows can be in any order. AS number 0 means that nobody announces the network; such rows are skipped."""
    return read_lines(path, progress, _row)


def looks_like_iptoasn(head: bytes, tail: bytes) -> bool:
    """Whether the first line is a valid row."""
    try:
        return bool(_parts(first_line(head)))
    except ValueError:
        return False


def _row(text: str) -> Row | None:
    if not text.strip():
        return None
    bits, first, last, rest = _parts(text)
    facts = _facts(rest)
    return (bits, first, last, facts) if facts else None


def _parts(text: str) -> tuple[int, int, int, str]:
    """(bits, first, last, the rest of the row)."""
    first, _, more = text.partition("\t")
    last, _, rest = more.partition("\t")
    if rest.count("\t") < 2:
        raise ValueError("this row does not have five fields separated by tabs")
    return *parse_range(first, last), rest


@lru_cache(maxsize=1 << 18)
def _facts(rest: str) -> Facts | None:
    asn, country, _name = rest.split("\t", 2)
    return network_facts(asn, "", country_code(country)) if asn.strip("0 ") else None


FORMAT = Format("iptoasn", "iptoasn.com, ip2asn-*.tsv", looks_like_iptoasn, read_iptoasn)
