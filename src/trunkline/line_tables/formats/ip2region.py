"""ip2region databases, *.xdb. A file has one address family. Each range has a text: country, province, owner …

A file consists of:

    header          see `xdb_header.py`
    vector index    256 × 256 × 8 bytes, for lookups; not used here
    texts           UTF-8
    entries         first and last address (u32; 16 bytes big endian for IPv6), u16 text length, u32 text offset

The files for IPv4 and IPv6 may be joined, as by `cat`. Offsets then count from the start of each part.

The texts have three layouts. A field that is `0` or empty means "unknown". Files that users build themselves can have
more fields at the end.

    country|area|province|city|owner        until 2024
    country|province|city|owner             2025
    country|province|city|owner|code        since 2026; `code` is the country code, and names abroad are in English
"""

from collections.abc import Iterator
from dataclasses import replace
from functools import lru_cache, partial
from mmap import ACCESS_READ, mmap
from pathlib import Path

from trunkline.errors import LayerRefused
from trunkline.line_tables.formats.format import MAX_ROWS, Format, ImportOptions, Progress
from trunkline.line_tables.formats.names import SEPARATE_REGIONS, country_code, owner_facts, region_codes
from trunkline.line_tables.xdb_header import ENTRY_BY_FAMILY, HEADER_BYTES, XdbHeader, read_xdb_header
from trunkline.lines.layer import Facts, Row, merge_adjacent
from trunkline.reasons.reason import Reason, reason_of

_MAX_TEXT_BYTES = 2048
"""The maximum length of the text of a range."""

_ENTRIES_PER_READ = 1 << 15


def read_xdb(path: Path, options: ImportOptions, progress: Progress) -> Iterator[Row]:
    """The ranges about which the file says something. Adjacent ranges with equal facts are joined."""
    if not path.stat().st_size:
        raise LayerRefused(path.name, Reason("import_empty"))
    try:
        with path.open("rb") as file, mmap(file.fileno(), 0, access=ACCESS_READ) as content:
            yield from merge_adjacent(_without_ipv6_beijing(_rows(content, progress), options))
            progress(len(content), len(content))
    except ValueError as error:
        raise LayerRefused(path.name, Reason("xdb_damaged", cause=reason_of(error))) from error


def _without_ipv6_beijing(rows: Iterator[Row], options: ImportOptions) -> Iterator[Row]:
    """For IPv6, ip2region names Beijing where it does not know the province, as for most of China Telecom's users."""
    has_beijing = False
    for bits, first, last, facts in rows:
        if bits == 128 and facts.province == "BJ":
            facts = replace(facts, province="")
            has_beijing = True
        yield bits, first, last, facts
    if has_beijing:
        options.notices.append("Beijing is ignored for IPv6, because ip2region names it where it knows no province")


def looks_like_xdb(head: bytes, tail: bytes) -> bool:
    """Whether an uncompressed file begins with a valid header."""
    return bool(tail) and _has_header(head)


def _has_header(head: bytes) -> bool:
    try:
        read_xdb_header(head)
    except ValueError:
        return False
    return True


def _rows(content: mmap, progress: Progress) -> Iterator[Row]:
    parts = list(_parts(content))
    row_count = sum((header.end - header.begin) // ENTRY_BY_FAMILY[header.family].size for _, header in parts)
    if row_count > MAX_ROWS:
        raise ValueError(Reason("xdb_too_many_rows", count=MAX_ROWS))
    for start, header in parts:
        bits = 32 if header.family == 4 else 128
        facts_at = lru_cache(maxsize=1 << 17)(partial(_facts_at, content, start, header.end))
        lowest_allowed = 0
        for first, last, length, offset in _ranges(content, start, header, progress):
            if not lowest_allowed <= first <= last:
                raise ValueError(Reason("xdb_not_sorted"))
            lowest_allowed = last + 1
            yield bits, first, last, facts_at(offset, length)


def _parts(content: mmap) -> Iterator[tuple[int, XdbHeader]]:
    """The offset and the header of each database in the file. Other bytes after a database are ignored."""
    start = 0
    while start == 0 or _has_header(content[start : start + HEADER_BYTES]):
        header = read_xdb_header(content[start : start + HEADER_BYTES])
        if start + header.end > len(content):
            raise ValueError(Reason("import_incomplete"))
        yield start, header
        start += header.end


def _ranges(content: mmap, start: int, header: XdbHeader, progress: Progress) -> Iterator[tuple[int, int, int, int]]:
    """(first address, last address, length of the text, offset of the text) of each entry."""
    entry = ENTRY_BY_FAMILY[header.family]
    is_ipv4 = header.family == 4
    block_size = _ENTRIES_PER_READ * entry.size
    end = start + header.end
    for position in range(start + header.begin, end, block_size):
        progress(position, len(content))
        block = content[position : min(end, position + block_size)]
        for first, last, length, offset in entry.iter_unpack(block):
            if is_ipv4:
                yield first, last, length, offset
            else:
                yield int.from_bytes(first, "big"), int.from_bytes(last, "big"), length, offset


def _facts_at(content: mmap, start: int, size: int, offset: int, length: int) -> Facts:
    """The facts in a text of the database that begins at `start` and has `size` bytes."""
    if length > _MAX_TEXT_BYTES or offset + length > size:
        raise ValueError(Reason("xdb_text_offset"))
    position = start + offset
    return facts_of_region(content[position : position + length].decode())


def xdb_built_at(path: Path) -> float:
    """The time in the first header."""
    with path.open("rb") as file:
        return float(read_xdb_header(file.read(HEADER_BYTES)).built_at)


FORMAT = Format("xdb", "ip2region, *.xdb", looks_like_xdb, read_xdb, xdb_built_at)


def facts_of_region(text: str) -> Facts:
    """The facts in the text of a range: its country, and in mainland China its province and carrier or cloud vendor.

    `evidence` has only the fields that were used. Without the city, many ranges share the same Facts.
    """
    fields = ["" if field == "0" else field.strip() for field in text.split("|")]
    return _facts(*_named_fields(fields))


def _named_fields(fields: list[str]) -> tuple[str, str, str, str]:
    """The (country, country code, province, owner) in the fields of any of the three layouts, each "" if unknown."""
    padded = [*fields, "", "", "", ""]
    country, second, third, fourth, fifth = padded[:5]
    if len(fields) < 5:  # the layout of 2025
        return country, "", second, fourth
    if code := _country_code_in(country, fifth):  # the layout since 2026
        return country, code, second, fourth
    return country, "", third, fifth  # the layout until 2024


def _country_code_in(country: str, last_field: str) -> str:
    """The last field if it is the code of that country; otherwise "".

    Two letters alone are not enough, because in the oldest layout the last field is the owner, such as BT.
    """
    code = country_code(last_field) if len(last_field) == 2 and last_field.isascii() else ""
    code_of_name = country_code(country)
    is_separate_region = code_of_name == "CN" and code in SEPARATE_REGIONS
    return code if code_of_name in ("", code) or is_separate_region else ""


@lru_cache(maxsize=1 << 16)
def _facts(country: str, code: str, province: str, owner: str) -> Facts:
    country_iso, province_iso = region_codes(code or country, province)
    network = owner_facts(owner, country_iso)
    uses_province = province_iso or country_iso in SEPARATE_REGIONS
    used_fields = (country, province if uses_province else "", network.evidence)
    evidence = "|".join(filter(None, used_fields)) if country_iso else ""
    return Facts(network.carrier, province_iso, country_iso, network.cloud, evidence=evidence)
