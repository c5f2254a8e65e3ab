"""Reads databases of IP addresses, such as GeoLite2 and ip2region, into rows of facts.

    format                   the definition of a file format, and the common part of the binary ones
    cidr ip2region ip_location_db iptoasn mmdb    the formats, one file each

    names                    carriers, cloud vendors, countries and provinces by name, code or AS number
    text                     common parts of the text formats

To add a format, add a module with a FORMAT. The rows of a file become a layer (`lines/layer.py`), and layers are
combined to a line table.
"""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from functools import cache
from importlib import import_module
from pathlib import Path
from pkgutil import iter_modules
from types import MappingProxyType

from trunkline.documents.reading.decode import is_packed
from trunkline.errors import LayerRefused
from trunkline.imports.format import MAX_ROWS, Format, ImportOptions, Progress
from trunkline.imports.text import sample
from trunkline.lines.layer import Row


@cache
def formats() -> Mapping[str, Format]:
    """All formats by name, in alphabetical order."""
    modules = (import_module(f"{__name__}.{module.name}") for module in iter_modules(__path__))
    by_name = {module.FORMAT.name: module.FORMAT for module in modules if hasattr(module, "FORMAT")}
    return MappingProxyType(dict(sorted(by_name.items())))


def sniff(path: Path) -> Format:
    """Detects the format of a file; raises LayerRefused with a list of formats if it is unknown."""
    head, tail = sample(path)
    for format in formats().values():
        if format.looks_like(head, tail):
            return format
    if not head:
        raise LayerRefused(path.name, "it is empty")
    if not tail or is_packed(head):  # `sample` returns no tail for gzip files
        raise LayerRefused(path.name, "it is an archive or a compressed file", "unpack it and import the file in it")
    known = "; ".join(f"{format.name}: {format.title}" for format in formats().values())
    remedy = f"name its format (--format), or import one of these: {known}"
    raise LayerRefused(path.name, "its format is unknown", remedy)


def open_rows(path: Path, format: Format, options: ImportOptions, progress: Progress) -> Iterator[Row]:
    """The rows of a file that have facts, in their order.

    Raises LayerRefused for a damaged file, another format, more than MAX_ROWS rows, and a file without facts.
    Errors may occur after some rows were returned.
    """
    number = 0
    try:
        for number, row in enumerate(format.read(path, options, progress), start=1):
            if number > MAX_ROWS:
                raise LayerRefused(path.name, f"more than {MAX_ROWS:,} rows", "import a smaller file")
            yield row
    except OSError as error:
        raise LayerRefused(path.name, f"it cannot be read: {error.strerror or error}") from error
    if not number:
        raise LayerRefused(path.name, "it has no carriers or countries")
