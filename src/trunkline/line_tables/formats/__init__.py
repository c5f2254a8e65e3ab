"""Reads databases of IP addresses, such as GeoLite2 and ip2region.

The result is a sequence of rows. Each has a range of addresses and its "facts": carrier, province, country and so on.

    format       the definition of a file format
    list_syntax  finds the networks in the lists of other programs
    names        finds carriers, cloud vendors, countries and provinces by name, code or AS number
    text         the parts that the text formats have in common

The other modules are the formats: cidr, ip2region, ip_location_db, iptoasn and mmdb.

To add a format, add a module with a FORMAT. The rows of a file become a layer (`lines/layer.py`), and layers are
combined into a line table.
"""

from collections.abc import Iterator, Mapping
from functools import cache
from importlib import import_module
from pathlib import Path
from pkgutil import iter_modules

from trunkline.documents.reading.decode import is_packed
from trunkline.errors import LayerRefused
from trunkline.line_tables.formats.format import MAX_ROWS, Format, ImportOptions, Progress
from trunkline.line_tables.formats.text import sample
from trunkline.lines.layer import Row
from trunkline.reasons.reason import Reason


@cache
def formats() -> Mapping[str, Format]:
    """All formats by name, in alphabetical order."""
    modules = (import_module(f"{__name__}.{module.name}") for module in iter_modules(__path__))
    by_name = {module.FORMAT.name: module.FORMAT for module in modules if hasattr(module, "FORMAT")}
    return frozendict(sorted(by_name.items()))


def sniff(path: Path) -> Format:
    """Detects the format of a file; raises LayerRefused with a list of formats if it is unknown."""
    head, tail = sample(path)
    for format in formats().values():
        if format.looks_like(head, tail):
            return format
    if not head:
        raise LayerRefused(path.name, Reason("import_empty"))
    if not tail or is_packed(head):  # `sample` returns no tail for gzip files
        raise LayerRefused(path.name, Reason("import_packed"))
    known_formats = "; ".join(f"{format.name}: {format.title}" for format in formats().values())
    raise LayerRefused(path.name, Reason("import_format_unknown", formats=known_formats))


def open_rows(path: Path, format: Format, options: ImportOptions, progress: Progress) -> Iterator[Row]:
    """The rows of a file, in their order. Rows that say nothing about their network are omitted.

    Raises LayerRefused if the file is damaged, has another format, has more than MAX_ROWS rows, or has no usable rows.
    The error may come after some rows were yielded.
    """
    row_count = 0
    try:
        for row_count, row in enumerate(format.read(path, options, progress), start=1):
            if row_count > MAX_ROWS:
                raise LayerRefused(path.name, Reason("import_too_many_rows", count=MAX_ROWS))
            yield row
    except OSError as error:
        raise LayerRefused(path.name, Reason("import_unreadable", error=error.strerror or str(error))) from error
    if not row_count:
        raise LayerRefused(path.name, Reason("import_without_facts"))
