"""The file format of layers and tables. Imported ones are mapped into memory, the embedded ones are compressed.

b"trunkline flat 3\\n"
header: a line of JSON: {"kind", "order": byte order, "v4": ranges, "v6": ranges, …}
v4 starts (32 bit) · v4 classes · v6 starts (twice 64 bit, high then low) · v6 classes
CRC-32 of all that, 32 bit, low byte first

Classes are 32-bit words in a layer, 16-bit words in a table.

A compressed file has its columns in byte planes (the lowest bytes of all entries, then the second ones …), because that
compresses best. Every start of a node reads the table, but not the layers: so the table is not in xz, which would make
it smaller, and reading it three times as slow.
"""

from __future__ import annotations

import json
import lzma
import re
import sys
import zlib
from array import array
from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from contextlib import contextmanager
from functools import reduce
from typing import Any, cast

from trunkline.errors import LineTableUnreadable
from trunkline.lines.layer import NO_FACTS, Facts, Layer, source_from_json, source_to_json
from trunkline.lines.ranges import ClientClasses, Ranges
from trunkline.lines.table import LineTable

MAGIC = b"trunkline flat 3\n"

_LINE = re.compile(rb".*\n")

CRC = 4
"""Bytes of the checksum."""

CLASSES = {"layer": "I", "table": "H"}
"""Array type of the classes."""

Words = Mapping[str, Any]


def layer_to_bytes(layer: Layer) -> list[bytes]:
    """The content of a layer's file, in parts."""
    facts = [[getattr(one, name) for name in Facts.__slots__] for one in layer.facts]
    words = {"name": layer.name, "source": source_to_json(layer.source), "facts": facts}
    return _encode("layer", words, layer.v4, layer.v6)


def table_to_bytes(table: LineTable) -> list[bytes]:
    """The content of a table's file, in parts."""
    return _encode("table", {"version": table.version, "classes": table.classes}, *table.client_classes.halves)


def layer_from_bytes(content: bytes | memoryview) -> Layer:
    """Reads a layer. Its ranges are views of `content`, which must not change. Raises LineTableUnreadable."""
    with _reading():
        words, columns = _parse(content, "layer")
        facts = tuple(Facts(*map(sys.intern, one)) for one in words["facts"])
        if facts[0] != NO_FACTS:
            raise ValueError("the first entry is not empty")
        return Layer(str(words["name"]), facts, *_halves(columns), source_from_json(words["source"]))


def table_from_bytes(content: bytes | memoryview) -> LineTable:
    """Reads a table and copies it. Raises LineTableUnreadable."""
    with _reading():
        words, columns = _parse(content, "table")
        classes = tuple(tuple(map(str, lines)) for lines in words["classes"])
        return LineTable(ClientClasses(len(classes), *_halves(map(_copied, columns))), classes, str(words["version"]))


def pack_layer(layer: Layer) -> bytes:
    """A compressed file. The same layer always gives the same bytes."""
    return lzma.compress(_with_planes(layer_to_bytes(layer), "layer"), preset=6 | lzma.PRESET_EXTREME)


def pack_table(table: LineTable) -> bytes:
    """The same for a table, without its layers."""
    return zlib.compress(_with_planes(table_to_bytes(table), "table"), level=9)


def unpack_layer(packed: bytes) -> Layer:
    """Raises LineTableUnreadable for damaged and other files."""
    return layer_from_bytes(_without_planes(packed, lzma.decompress))


def unpack_table(packed: bytes) -> LineTable:
    """Raises LineTableUnreadable for damaged and other files."""
    return table_from_bytes(_without_planes(packed, zlib.decompress))


def _with_planes(parts: Sequence[bytes], kind: str) -> bytes:
    *header, v4_starts, v4_classes, v6_starts, v6_classes, crc = parts
    sizes = (array(typecode).itemsize * width for typecode, _, width in _shape(kind))
    columns = zip((v4_starts, v4_classes, v6_starts, v6_classes), sizes, strict=True)
    return b"".join([*header, *(column[plane::size] for column, size in columns for plane in range(size)), crc])


def _without_planes(packed: bytes, decompress: Callable[[bytes], bytes]) -> memoryview:
    with _reading():
        planes = memoryview(decompress(packed))
        words, at = _header(planes)
        content = bytearray(planes)
        for _, size, begin, end in _columns(words, at):
            count = (end - begin) // size
            for plane in range(size):
                content[begin + plane : end : size] = planes[begin + plane * count :][:count]
    return memoryview(content)


def _columns(words: Words, at: int) -> Iterator[tuple[str, int, int, int]]:
    """Array type, bytes per range, first and last position of each column; `at` is where the first one begins."""
    for typecode, half, width in _shape(words["kind"]):
        size = array(typecode).itemsize * width
        end = at + int(words[half]) * size
        yield typecode, size, at, end
        at = end


def _shape(kind: str) -> tuple[tuple[str, str, int], ...]:
    """For each column: array type, address family, words per range."""
    classes = CLASSES[kind]
    return ("I", "v4", 1), (classes, "v4", 1), ("Q", "v6", 2), (classes, "v6", 1)


def _encode(kind: str, words: Words, v4: Ranges, v6: Ranges) -> list[bytes]:
    columns = [column.tobytes() for half in (v4, v6) for column in (half.starts, half.classes)]
    sizes = {"kind": kind, "order": sys.byteorder, "v4": len(v4), "v6": len(v6)}
    header = json.dumps({**sizes, **words}, ensure_ascii=False).encode()
    parts = [MAGIC, header, b"\n", *columns]
    return [*parts, reduce(lambda crc, part: zlib.crc32(part, crc), parts, 0).to_bytes(CRC, "little")]


def _parse(content: bytes | memoryview, kind: str) -> tuple[Words, Sequence[memoryview]]:
    """The header and the numbers of each column. They are trusted, because the checksum matches."""
    view = _verify_checksum(memoryview(content))
    words, at = _header(view)
    if words["kind"] != kind:
        raise ValueError("it has another type")
    shapes = [*_columns(words, at)]
    if shapes[-1][-1] != len(view) or not words["v4"] or not words["v6"]:
        raise ValueError("it is too short or too long")
    columns = [view[at:end].cast(cast(Any, typecode)) for typecode, _, at, end in shapes]
    return words, columns if words["order"] == sys.byteorder else [*map(_swapped, columns)]


def _halves(columns: Iterable[Any]) -> tuple[Ranges, Ranges]:
    """The ranges in four columns: arrays, or views that are only read."""
    v4_starts, v4_classes, v6_starts, v6_classes = columns
    return Ranges(32, v4_starts, v4_classes), Ranges(128, v6_starts, v6_classes)


def _copied(column: memoryview) -> array[int]:
    numbers = array(column.format)
    numbers.frombytes(column.cast("B"))
    return numbers


def _swapped(column: memoryview) -> memoryview:
    """The column of a machine with the other byte order."""
    numbers = _copied(column)
    numbers.byteswap()
    return memoryview(numbers)


def _verify_checksum(view: memoryview) -> memoryview:
    """The content without the checksum; raises ValueError if it is wrong."""
    if view[: len(MAGIC)] != MAGIC:
        raise ValueError("unknown format or version")
    if zlib.crc32(view[:-CRC]) != int.from_bytes(view[-CRC:], "little"):
        raise ValueError("its checksum is wrong")
    return view[:-CRC]


def _header(view: memoryview) -> tuple[Words, int]:
    """The header, and the offset of the data after it."""
    found = _LINE.match(view, len(MAGIC))
    if not found:
        raise ValueError("it ends too early")
    return json.loads(found[0]), found.end()


@contextmanager
def _reading() -> Iterator[None]:
    try:
        yield
    except (lzma.LZMAError, zlib.error, LookupError, TypeError, ValueError, AttributeError) as error:
        raise LineTableUnreadable(f"not a line table file, or a damaged one: {error}") from error
