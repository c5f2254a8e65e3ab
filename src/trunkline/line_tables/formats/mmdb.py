"""MaxMind DB files, *.mmdb, of any vendor. The table lists the fields that are used, and products that have them:

    autonomous_system_number  isp     GeoLite2-ASN, GeoIP2-ISP, DB-IP, ip-location-db
    asn                               IPinfo Lite
    country.iso_code  subdivisions    GeoLite2 and GeoIP2 Country, City; DB-IP
    country_code  state1              ip-location-db; IPinfo Lite

Other fields are ignored. The library maxminddb decodes the data records, but iterating with it is slow. So this module
walks the search tree itself (https://maxmind.github.io/MaxMind-DB/).

A node of the tree has two numbers, which the specification also calls records: one for addresses whose next bit is 0,
and one for addresses whose next bit is 1. What such a number means depends on how it compares with the node count:

    lower     it is the index of another node
    equal     there are no data for these addresses
    higher    it points to a data record
"""

from collections.abc import Callable, Iterator, Mapping
from contextlib import closing
from dataclasses import dataclass, replace
from functools import lru_cache
from mmap import ACCESS_READ, mmap
from pathlib import Path
from typing import Any

import maxminddb
from maxminddb.decoder import Decoder
from maxminddb.errors import InvalidDatabaseError

from trunkline.errors import LayerRefused
from trunkline.line_tables.formats.format import MAX_ROWS, Format, ImportOptions, Progress
from trunkline.line_tables.formats.names import network_facts, place_codes
from trunkline.line_tables.formats.text import printable
from trunkline.lines.layer import NO_FACTS, Facts, Row, merge_adjacent
from trunkline.lines.states import state_code
from trunkline.reasons.reason import Reason, reason_of, text

_METADATA_MARK = b"\xab\xcd\xefMaxMind.com"
"""Marks the beginning of the metadata, near the end of the file."""

_MAX_RECORDS = 1_000_000
"""Maximum number of records in a file."""

_MAX_VALUES = 1_000
"""Maximum number of values in a record."""


def read_mmdb(path: Path, options: ImportOptions, progress: Progress) -> Iterator[Row]:
    """The networks about which the file says something. Adjacent networks with equal facts are joined."""
    try:
        with path.open("rb") as file, mmap(file.fileno(), 0, access=ACCESS_READ) as content:
            tree = _tree(path, content)
            records = _Records(tree, cities=options.cities)
            rows = ((bits, first, last, records.facts(offset)) for bits, first, last, offset in leaves(tree, progress))
            yield from merge_adjacent(rows)
            if records.unused_fields:
                raise ValueError(Reason("mmdb_without_facts", fields=str(records.unused_fields)))
            progress(len(content), len(content))
    except (InvalidDatabaseError, ValueError) as error:
        cause = reason_of(error)
        if cause.code == "text":  # the library's messages have the node's own path of the file
            cause = text(str(error).replace(str(path), path.name))
        raise LayerRefused(path.name, Reason("mmdb_damaged", cause=cause)) from error


def looks_like_mmdb(head: bytes, tail: bytes) -> bool:
    """Whether the end of the file has metadata."""
    return _METADATA_MARK in tail


def _tree(path: Path, content: mmap) -> Tree:
    try:
        with closing(maxminddb.open_database(path, maxminddb.MODE_MMAP)) as reader:
            metadata = reader.metadata()
            bits = {4: 32, 6: 128}.get(metadata.ip_version, 0)
            return Tree(content, bits, metadata.node_count, metadata.record_size)
    except (TypeError, LookupError, OverflowError) as error:
        raise ValueError(Reason("mmdb_metadata_invalid")) from error


class _Records:
    """The data records of a file. Each is decoded once, even if many networks refer to it.

    Until a record with usable fields is decoded, `unused_fields` lists the field names of the last decoded record.
    After that, `unused_fields` stays empty. The names are shown in the error for a file without usable fields.
    """

    def __init__(self, tree: Tree, *, cities: bool) -> None:
        self._cities = cities
        self._begin = tree.size + SEPARATOR
        self._decoder = Decoder(tree.content, self._begin)
        self._facts: dict[int, Facts] = {}
        self._has_facts = False
        self.unused_fields = ""

    def facts(self, offset: int) -> Facts:
        """The facts in the record at this offset."""
        facts = self._facts.get(offset)
        if facts is None:
            if offset < self._begin or len(self._facts) == _MAX_RECORDS:
                raise ValueError(Reason("mmdb_record_offsets"))
            facts = self._facts[offset] = self._read(offset)
        return facts

    def _read(self, offset: int) -> Facts:
        try:
            record, _ = self._decoder.decode(offset)
        except TypeError as error:
            raise ValueError(Reason("mmdb_record_invalid")) from error
        if not isinstance(record, dict) or _count_values(record) > _MAX_VALUES:
            raise ValueError(Reason("mmdb_record_fields"))
        facts = facts_of_record(record)
        if self._cities and facts.province and facts.country == "CN":
            city = _get(record, "city", "names", "en")
            facts = replace(facts, evidence=_text(city))
        elif self._cities and (state := state_code(facts.country, _region_of(record))):
            facts = replace(facts, evidence=state)
        self._has_facts = self._has_facts or facts != NO_FACTS
        self.unused_fields = "" if self._has_facts else printable(", ".join(map(str, record)))
        return facts


def facts_of_record(record: Mapping[str, Any]) -> Facts:
    """The facts in the known fields of a record; raises ValueError for an invalid AS number."""
    asn = record.get("autonomous_system_number", record.get("asn"))
    country = record.get("country_code") or _get(record, "country", "iso_code") or record.get("country")
    return _facts(_text(asn), _text(record.get("isp")), _text(country), _region_of(record))


def _region_of(record: Mapping[str, Any]) -> str:
    """The code or name of the province or state."""
    subdivisions = record.get("subdivisions")
    region = subdivisions[0] if isinstance(subdivisions, list) and subdivisions else record
    return _text(_get(region, "iso_code") or _get(region, "names", "en") or _get(region, "state1"))


@lru_cache(maxsize=1 << 16)
def _facts(asn: str, owner: str, country: str, province: str) -> Facts:
    country_iso, province_iso = place_codes(country, province)
    facts = network_facts(asn, owner, country_iso) or NO_FACTS
    return replace(facts, province=province_iso) if province_iso else facts


def _get(value: Any, *path: str) -> Any:
    """The value at a path of field names in nested records; None if there is none."""
    for name in path:
        if not isinstance(value, dict):
            return None
        value = value.get(name)
    return value


def _text(value: Any) -> str:
    return str(value) if isinstance(value, (str, int)) else ""


def _count_values(record: Any) -> int:
    """The number of values, including nested ones."""
    values = [record]
    for value in values:  # the list grows in the loop
        if isinstance(value, dict):
            values.extend(value.values())
        elif isinstance(value, list):
            values.extend(value)
    return len(values)


def mmdb_built_at(path: Path) -> float:
    """The build time in the metadata."""
    with closing(maxminddb.open_database(path, maxminddb.MODE_MMAP)) as reader:
        return float(reader.metadata().build_epoch)


SEPARATOR = 16
"""The number of zero bytes between the tree and the data records."""

_MAX_NODES = 4 * MAX_ROWS
_PROGRESS_STEP = 1 << 16

_IPV4_ALIASES = {(0xFFFF << 32, 32), (0x2002 << 112, 112), (0x2001_0000 << 96, 96), (0x64_FF9B << 96, 32)}
"""IPv6 networks, as (first address, host bits), in which some files repeat all of IPv4: ::ffff:0:0/96, 2002::/16,
2001::/32 and 64:ff9b::/96."""


@dataclass(frozen=True, slots=True)
class Tree:
    """The search tree at the beginning of `content`.

    `bits` is the width of an address: 32 or 128. `nodes` is the node count. `record_size` is 24, 28 or 32 bits.
    """

    content: mmap | bytes
    bits: int
    nodes: int
    record_size: int

    def __post_init__(self) -> None:
        is_supported = (
            self.bits in (32, 128) and self.record_size in _SPLIT_BY_RECORD_SIZE and 0 < self.nodes <= _MAX_NODES
        )
        if not is_supported:
            raise ValueError(Reason("mmdb_tree_unsupported"))
        if self.size + SEPARATOR > len(self.content):
            raise ValueError(Reason("import_incomplete"))

    @property
    def size(self) -> int:
        """The size of the tree in bytes."""
        return self.nodes * self.record_size // 4  # a node has 2 records, and a byte has 8 bits


def leaves(tree: Tree, progress: Progress) -> Iterator[tuple[int, int, int, int]]:
    """Each network that has data, as (32 or 128 bits, first address, last address, offset of its data record).

    The networks of each address family are in ascending order.

    In an IPv6 tree the network ::/96 has the data of IPv4. Raises ValueError for a tree with loops.
    """
    content = tree.content
    node_count = tree.nodes
    node_size = tree.record_size // 4  # in bytes: a node has 2 records, and a byte has 8 bits
    split = _SPLIT_BY_RECORD_SIZE[tree.record_size]
    record_to_offset = tree.size - node_count  # add this to a record that points to data, to get the file offset
    visited = 0
    pending = [(0, 0, tree.bits)]  # a stack of (record, first address, number of host bits)
    while pending:
        record, first, host_bits = pending.pop()
        if (first, host_bits) in _IPV4_ALIASES:
            continue
        if record < node_count:
            visited += 1
            if visited > node_count or not host_bits:
                raise ValueError(Reason("mmdb_tree_loops"))
            if visited % _PROGRESS_STEP == 0:
                progress(visited * node_size, len(content))
            offset = record * node_size
            host_bits -= 1
            left, right = split(int.from_bytes(content[offset : offset + node_size], "big"))
            if right != node_count:
                pending.append((right, first | (1 << host_bits), host_bits))
            if left != node_count:
                pending.append((left, first, host_bits))
        else:
            is_ipv4 = host_bits <= 32 and first >> 32 == 0
            bits = 32 if is_ipv4 else tree.bits
            last = first + (1 << host_bits) - 1
            yield bits, first, last, record + record_to_offset


_SPLIT_BY_RECORD_SIZE: Mapping[int, Callable[[int], tuple[int, int]]] = {
    24: lambda node: (node >> 24, node & 0xFF_FFFF),
    28: lambda node: (node >> 32 | (node >> 4 & 0xF00_0000), node & 0xFFF_FFFF),
    32: lambda node: (node >> 32, node & 0xFFFF_FFFF),
}
"""For each record size, the function that splits a node into its two records. With 28 bits, the node's middle byte has
the highest four bits of each record."""


FORMAT = Format("mmdb", "MaxMind, DB-IP, IPinfo or ip-location-db, *.mmdb", looks_like_mmdb, read_mmdb, mmdb_built_at)
