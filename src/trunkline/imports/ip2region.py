"""ip2region databases, *.xdb. A file has one address family. Each range has a text with country, province, owner …

    header          little endian: u16 version, u16 policy, u32 made at, u32 first entry, u32 last entry, u16 4 or 6 …
    vector index    256 × 256 × 8 bytes, for lookups; not used here
    texts           UTF-8
    entries         first, last (u32; 16 bytes big endian for IPv6), u16 length of the text, u32 where it is

Version 2 is IPv4; version 3 says in its header which family it is.

The texts have three layouts. `0` and empty fields are unknown. Files that users build themselves can have more fields
at the end.

    country|area|province|city|owner        until 2024
    country|province|city|owner             2025
    country|province|city|owner|code        since 2026; outside China in English, `code` is the country's
"""

from __future__ import annotations

import struct
from collections.abc import Iterator
from functools import lru_cache, partial
from mmap import ACCESS_READ, mmap
from pathlib import Path

from trunkline.errors import LayerRefused
from trunkline.imports.format import MAX_ROWS, Format, ImportOptions, Progress
from trunkline.imports.names import SEPARATE_REGIONS, country_code, owner_facts, region_codes
from trunkline.lines.layer import Facts, Row, merge_adjacent

_HEADER = struct.Struct("<HHIIIHH")
_TEXTS = 256 + 256 * 256 * 8
"""Offset of the first text."""

_ENTRIES = {32: struct.Struct("<IIHI"), 128: struct.Struct("<16s16sHI")}
_MAX_TEXT = 2048
"""Bytes of a text."""

_AT_ONCE = 1 << 15


def read_xdb(path: Path, options: ImportOptions, progress: Progress) -> Iterator[Row]:
    """The ranges with facts; equal neighbours are joined."""
    if not path.stat().st_size:
        raise LayerRefused(path.name, "it is empty")
    try:
        with path.open("rb") as file, mmap(file.fileno(), 0, access=ACCESS_READ) as content:
            yield from merge_adjacent(_rows(content, progress))
            progress(len(content), len(content))
    except ValueError as error:
        raise LayerRefused(path.name, f"it is damaged, or not an xdb file: {error}") from error


def looks_like_xdb(head: bytes, tail: bytes) -> bool:
    """Whether an uncompressed file begins with a valid header."""
    try:
        return bool(tail and _entries(head))
    except ValueError:
        return False


def _entries(content: mmap | bytes) -> tuple[int, int, int]:
    """(bits, offset of the first entry, end of the last entry) from the header."""
    if len(content) < _HEADER.size:
        raise ValueError("its header is incomplete")
    version, _policy, _made, first, last, family, _width = _HEADER.unpack_from(content)
    bits = {4: 32, 6: 128}.get(4 if version == 2 else family)
    if version not in (2, 3) or bits is None:
        raise ValueError("its version is unknown")
    size = _ENTRIES[bits].size
    if first < _TEXTS or last < first or (last - first) % size:
        raise ValueError("its header has invalid offsets")
    return bits, first, last + size


def _rows(content: mmap, progress: Progress) -> Iterator[Row]:
    bits, begin, end = _entries(content)
    if end > len(content):
        raise ValueError("it is incomplete")
    if (end - begin) // _ENTRIES[bits].size > MAX_ROWS:
        raise ValueError(f"more than {MAX_ROWS:,} rows")
    facts_at = lru_cache(maxsize=1 << 17)(partial(_facts_at, content))
    after = 0
    for first, last, length, offset in _ranges(content, bits, begin, end, progress):
        if not after <= first <= last:
            raise ValueError("its addresses are not in ascending order")
        after = last + 1
        yield bits, first, last, facts_at(offset, length)


def _ranges(content: mmap, bits: int, begin: int, end: int, progress: Progress) -> Iterator[tuple[int, int, int, int]]:
    """(first address, last address, length of the text, offset of the text) of each entry."""
    entry = _ENTRIES[bits]
    for at in range(begin, end, _AT_ONCE * entry.size):
        progress(at, len(content))
        part = content[at : min(end, at + _AT_ONCE * entry.size)]
        for first, last, length, offset in entry.iter_unpack(part):
            if bits == 32:
                yield first, last, length, offset
            else:
                yield int.from_bytes(first, "big"), int.from_bytes(last, "big"), length, offset


def _facts_at(content: mmap, offset: int, length: int) -> Facts:
    if length > _MAX_TEXT or offset + length > len(content):
        raise ValueError("it has an invalid text offset")
    return facts_of_region(content[offset : offset + length].decode())


def xdb_built_at(path: Path) -> float:
    """The time in the header."""
    with path.open("rb") as file:
        return float(_HEADER.unpack(file.read(_HEADER.size))[2])


FORMAT = Format("xdb", "ip2region, *.xdb", looks_like_xdb, read_xdb, xdb_built_at)


def facts_of_region(text: str) -> Facts:
    """The facts in a text: country, and in mainland China province and carrier or cloud vendor.

    `evidence` has only the fields that were used, so that there are few different facts.
    """
    return _facts(*_split(["" if field == "0" else field.strip() for field in text.split("|")]))


def _split(fields: list[str]) -> tuple[str, str, str, str]:
    """(country, country code, province, owner), each "" if unknown."""
    country, second, third, fourth, fifth = (*fields, "", "", "", "", "")[:5]
    if len(fields) < 5:
        return country, "", second, fourth
    code = _code(country, fifth)
    return (country, code, second, fourth) if code else (country, "", third, fifth)


def _code(country: str, last: str) -> str:
    """The last field if it is the country code. It can also be an owner with two letters, such as BT in Britain."""
    code = country_code(last) if len(last) == 2 and last.isascii() else ""
    named = country_code(country)
    return code if named in ("", code) or (named == "CN" and code in SEPARATE_REGIONS) else ""


@lru_cache(maxsize=1 << 16)
def _facts(country: str, code: str, province: str, owner: str) -> Facts:
    where, part = region_codes(code or country, province)
    whose = owner_facts(owner, where)
    used = (country, province if part or where in SEPARATE_REGIONS else "", whose.evidence)
    evidence = "|".join(word for word in used if word) if where else ""
    return Facts(whose.carrier, part, where, whose.cloud, evidence=evidence)
