"""The header of an ip2region database. The command line reads it too, to check files before it joins them.

It is little endian: u16 version, u16 policy, u32 build time, u32 offset of the first entry, u32 offset of the last
entry, u16 address family (4 or 6), … A file of version 2 is always IPv4.
"""

import struct
from typing import NamedTuple

from trunkline.reasons.reason import Reason

_HEADER = struct.Struct("<HHIIIHH")
HEADER_BYTES = _HEADER.size

_TEXTS_OFFSET = 256 + 256 * 256 * 8
"""Offset of the first text: it follows the header and the vector index."""

ENTRY_BY_FAMILY = {4: struct.Struct("<IIHI"), 6: struct.Struct("<16s16sHI")}


class XdbHeader(NamedTuple):
    """`family` is 4 or 6. The entries are from offset `begin` to just before `end`, where the database ends."""

    family: int
    built_at: int
    begin: int
    end: int


def read_xdb_header(head: bytes) -> XdbHeader:
    """The header at the start of these bytes; raises ValueError with the reason."""
    if len(head) < HEADER_BYTES:
        raise ValueError(Reason("xdb_header_incomplete"))
    version, _policy, built_at, first_offset, last_offset, family, _width = _HEADER.unpack_from(head)
    if version == 2:
        family = 4
    if version not in (2, 3) or family not in ENTRY_BY_FAMILY:
        raise ValueError(Reason("xdb_version_unknown"))
    entry_size = ENTRY_BY_FAMILY[family].size
    are_in_order = _TEXTS_OFFSET <= first_offset <= last_offset
    has_whole_entries = (last_offset - first_offset) % entry_size == 0
    if not (are_in_order and has_whole_entries):
        raise ValueError(Reason("xdb_header_offsets"))
    return XdbHeader(family, built_at, first_offset, last_offset + entry_size)
