"""The file format of layers and tables. Imported files are mapped into memory; the embedded files are compressed.

A file consists of:
1. the line "trunkline flat 3"
2. a header, which is one line of JSON: {"kind", "order": byte order, "v4": number of ranges, "v6": likewise, …}
3. four columns: the first addresses of the IPv4 ranges (32 bits each), their classes, the first addresses of the IPv6
   ranges (two 64-bit words each, the high word first), and their classes
4. the CRC-32 of all preceding bytes, in little-endian byte order

Classes are 32-bit words in a layer, 16-bit words in a table.

A compressed file has its columns in byte planes (the lowest bytes of all entries, then the second bytes …), because
that compresses best. Layers are compressed with xz. The table uses zlib, because a node reads it at every start: xz
would make it smaller, but three times as slow to read.
"""

import json
import lzma
import re
import sys
import zlib
from array import array
from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from contextlib import contextmanager
from typing import Any, NamedTuple, cast

from trunkline.errors import LineTableUnreadable
from trunkline.lines.layer import NO_FACTS, Facts, Layer, source_from_json, source_to_json
from trunkline.lines.ranges import ClientClasses, Ranges
from trunkline.lines.table import LineTable
from trunkline.reasons.reason import Reason, reason_of

MAGIC = b"trunkline flat 3\n"

_HEADER_LINE = re.compile(rb".*\n")

CRC_BYTES = 4
"""The length of the checksum."""

CLASS_TYPECODES = {"layer": "I", "table": "H"}
"""For each kind of file, the `array` type code of its class numbers."""

Header = Mapping[str, Any]


class _Column(NamedTuple):
    """A column in a file: its `array` type code, its bytes per range, and the offsets at which it begins and ends."""

    typecode: str
    entry_size: int
    begin: int
    end: int


def layer_to_bytes(layer: Layer) -> list[bytes]:
    """The content of a layer's file, in parts."""
    rows = [[getattr(facts, name) for name in Facts.__slots__] for facts in layer.facts]
    header = {"name": layer.name, "source": source_to_json(layer.source), "facts": rows}
    return _encode("layer", header, layer.v4, layer.v6)


def table_to_bytes(table: LineTable) -> list[bytes]:
    """The content of a table's file, in parts."""
    header = {"version": table.version, "classes": table.classes}
    return _encode("table", header, table.client_classes.v4, table.client_classes.v6)


def layer_from_bytes(content: bytes | memoryview) -> Layer:
    """Reads a layer. Its ranges are views of `content`, which must not change. Raises LineTableUnreadable."""
    with _reading():
        header, columns = _parse(content, "layer")
        facts = tuple(Facts(*map(sys.intern, row)) for row in header["facts"])
        if facts[0] != NO_FACTS:
            raise ValueError(Reason("table_first_entry"))
        v4, v6 = _halves(columns)
        return Layer(str(header["name"]), facts, v4, v6, source_from_json(header["source"]))


def table_from_bytes(content: bytes | memoryview) -> LineTable:
    """Reads a table. Its ranges are copies, so `content` may be freed. Raises LineTableUnreadable."""
    with _reading():
        header, columns = _parse(content, "table")
        classes = tuple(tuple(map(str, lines)) for lines in header["classes"])
        v4, v6 = _halves(map(_copied, columns))
        return LineTable(ClientClasses(len(classes), v4, v6), classes, str(header["version"]))


def pack_layer(layer: Layer) -> bytes:
    """The compressed file of a layer. Equal layers always give equal bytes."""
    return lzma.compress(_with_planes(layer_to_bytes(layer), "layer"), preset=6 | lzma.PRESET_EXTREME)


def pack_table(table: LineTable) -> bytes:
    """The compressed file of a table, without its layers. Equal tables always give equal bytes."""
    return zlib.compress(_with_planes(table_to_bytes(table), "table"), level=9)


def unpack_layer(packed: bytes) -> Layer:
    """Reads the compressed file of a layer. Raises LineTableUnreadable for damaged and other files."""
    return layer_from_bytes(_without_planes(packed, lzma.decompress))


def unpack_table(packed: bytes) -> LineTable:
    """Reads the compressed file of a table. Raises LineTableUnreadable for damaged and other files."""
    return table_from_bytes(_without_planes(packed, zlib.decompress))


def _with_planes(parts: Sequence[bytes], kind: str) -> bytes:
    """The content of a file, with each column rearranged into byte planes."""
    *header, v4_starts, v4_classes, v6_starts, v6_classes, crc = parts
    columns = (v4_starts, v4_classes, v6_starts, v6_classes)
    planes: list[bytes] = []
    for column, (typecode, _, words_per_range) in zip(columns, _column_types(kind), strict=True):
        entry_size = array(typecode).itemsize * words_per_range
        planes.extend(column[plane::entry_size] for plane in range(entry_size))
    return b"".join([*header, *planes, crc])


def _without_planes(packed: bytes, decompress: Callable[[bytes], bytes]) -> memoryview:
    """Decompresses a file, and restores its columns from their byte planes."""
    with _reading():
        planes = memoryview(decompress(packed))
        header, offset = _read_header(planes)
        content = bytearray(planes)
        for _, entry_size, begin, end in _columns(header, offset):
            count = (end - begin) // entry_size
            for plane in range(entry_size):
                plane_begin = begin + plane * count
                content[begin + plane : end : entry_size] = planes[plane_begin : plane_begin + count]
    return memoryview(content)


def _columns(header: Header, offset: int) -> Iterator[_Column]:
    """The columns of a file, the first of which begins at `offset`."""
    for typecode, family, words_per_range in _column_types(header["kind"]):
        entry_size = array(typecode).itemsize * words_per_range
        end = offset + int(header[family]) * entry_size
        yield _Column(typecode, entry_size, offset, end)
        offset = end


def _column_types(kind: str) -> tuple[tuple[str, str, int], ...]:
    """For each of the four columns: its `array` type code, its address family, and its words per range."""
    class_typecode = CLASS_TYPECODES[kind]
    return ("I", "v4", 1), (class_typecode, "v4", 1), ("Q", "v6", 2), (class_typecode, "v6", 1)


def _encode(kind: str, header: Header, v4: Ranges, v6: Ranges) -> list[bytes]:
    columns = [column.tobytes() for half in (v4, v6) for column in (half.starts, half.classes)]
    common_fields = {"kind": kind, "order": sys.byteorder, "v4": len(v4), "v6": len(v6)}
    header_line = json.dumps({**common_fields, **header}, ensure_ascii=False).encode()
    parts = [MAGIC, header_line, b"\n", *columns]
    crc = 0
    for part in parts:
        crc = zlib.crc32(part, crc)
    return [*parts, crc.to_bytes(CRC_BYTES, "little")]


def _parse(content: bytes | memoryview, kind: str) -> tuple[Header, Sequence[memoryview]]:
    """The header and the four columns of a file. The checksum is verified, so the values are not validated."""
    view = _verify_checksum(memoryview(content))
    header, offset = _read_header(view)
    if header["kind"] != kind:
        raise ValueError(Reason("table_other_type"))
    layout = list(_columns(header, offset))
    if layout[-1].end != len(view) or not header["v4"] or not header["v6"]:
        raise ValueError(Reason("table_wrong_length"))
    columns = [view[column.begin : column.end].cast(cast(Any, column.typecode)) for column in layout]
    if header["order"] != sys.byteorder:
        return header, [_swapped(column) for column in columns]
    return header, columns


def _halves(columns: Iterable[Any]) -> tuple[Ranges, Ranges]:
    """The IPv4 and the IPv6 ranges from the four columns, which may be arrays or read-only memory views."""
    v4_starts, v4_classes, v6_starts, v6_classes = columns
    return Ranges(32, v4_starts, v4_classes), Ranges(128, v6_starts, v6_classes)


def _copied(column: memoryview) -> array[int]:
    numbers = array(column.format)
    numbers.frombytes(column.cast("B"))
    return numbers


def _swapped(column: memoryview) -> memoryview:
    """Converts a column that a machine with the other byte order wrote."""
    numbers = _copied(column)
    numbers.byteswap()
    return memoryview(numbers)


def _verify_checksum(view: memoryview) -> memoryview:
    """The content without the checksum; raises ValueError if it is wrong."""
    if view[: len(MAGIC)] != MAGIC:
        raise ValueError(Reason("table_unknown_format"))
    if zlib.crc32(view[:-CRC_BYTES]) != int.from_bytes(view[-CRC_BYTES:], "little"):
        raise ValueError(Reason("table_wrong_checksum"))
    return view[:-CRC_BYTES]


def _read_header(view: memoryview) -> tuple[Header, int]:
    """The header, and the offset of the data after it."""
    line = _HEADER_LINE.match(view, len(MAGIC))
    if not line:
        raise ValueError(Reason("table_ends_early"))
    return json.loads(line[0]), line.end()


@contextmanager
def _reading() -> Iterator[None]:
    """Converts the errors that a damaged file causes in the block to LineTableUnreadable."""
    try:
        yield
    except (lzma.LZMAError, zlib.error, LookupError, TypeError, ValueError, AttributeError) as error:
        raise LineTableUnreadable(Reason("table_file_damaged", cause=reason_of(error))) from error
