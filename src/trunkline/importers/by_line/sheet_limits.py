"""Refuses CSV and xlsx files that are too large before they are parsed, which would take minutes and gigabytes."""

import re
import zipfile
from collections.abc import Iterable, Iterator

from trunkline.importers.export import ExportFile, refused

MAX_UNPACKED_BYTES = 64 << 20
"""The largest size of an xlsx file after unpacking. 20,000 records with five columns take less than 6 MiB."""

MAX_COLUMNS = 16_384
"""The most cells in a row, as in Excel."""

MAX_ROWS = 1 << 20
"""The most rows in a file, as in a sheet of Excel. The empty rows of a CSV file do not count."""

MAX_CSV_CELLS = 16_000_000
MAX_XLSX_CELLS = 3_000_000
"""The most cells in a file. Empty cells within a row count too, although they take no room in an xlsx file."""

SMALLER_FILE = "delete the rows and columns without records, or import one zone at a time"

_TAG = re.compile(rb"<(?:[\w.-]{1,40}:)?(c|row|si)[\s/>]")
"""Matches the start of a cell, a row or a shared text."""
_COLUMN = re.compile(rb"""[^<>]{0,200}?\sr=["']([A-Za-z]{1,3})""")
"""Matches a cell's tag up to the letters of its column."""


def check_rows(file: ExportFile, widths: Iterable[int], max_cells: int) -> None:
    """Raises DocumentError as soon as the rows with these numbers of cells exceed a limit."""
    cell_count = 0
    for row_count, width in enumerate(widths, start=1):
        cell_count += width
        if width > MAX_COLUMNS:
            raise refused(file, f"it has a row with more than {MAX_COLUMNS:,} cells", SMALLER_FILE)
        if row_count > MAX_ROWS:
            raise refused(file, f"it has more than {MAX_ROWS:,} rows", SMALLER_FILE)
        if cell_count > max_cells:
            raise refused(file, f"it has more than {max_cells:,} cells", SMALLER_FILE)


def check_workbook(file: ExportFile, archive: zipfile.ZipFile) -> None:
    """Raises DocumentError if a workbook exceeds a limit.

    The stated sizes can be trusted, because `zipfile` never reads beyond them.
    """
    members = archive.infolist()
    if sum(member.file_size for member in members) > MAX_UNPACKED_BYTES:
        raise refused(file, f"it has more than {MAX_UNPACKED_BYTES >> 20} MiB after unpacking", "save it as CSV")
    widths = (width for member in members for width in _row_widths(file, archive.read(member)))
    check_rows(file, widths, MAX_XLSX_CELLS)


def _row_widths(file: ExportFile, content: bytes) -> Iterator[int]:
    """The number of cells in each row of a part of a workbook. It ends with a row that has too many."""
    xml = content.replace(b"\0", b"")  # so that tags in UTF-16 are found too
    if b"<!ENTITY" in xml:
        raise ValueError("it defines XML entities, which hide its size")
    cell_count = text_count = last_cell = 0
    is_in_row = False
    for tag in _TAG.finditer(xml):
        name = tag[1]
        if name == b"c":
            cell_count += 1
            last_cell = tag.start()
            if cell_count > MAX_COLUMNS:
                break
        elif name == b"si":
            text_count += 1
            if text_count > MAX_XLSX_CELLS:
                raise refused(file, f"it has more than {MAX_XLSX_CELLS:,} texts", SMALLER_FILE)
        else:
            if is_in_row:
                yield cell_count and max(cell_count, _column_at(xml, last_cell))
            is_in_row = True
            cell_count = 0
    if is_in_row:
        yield cell_count and max(cell_count, _column_at(xml, last_cell))


def _column_at(xml: bytes, position: int) -> int:
    """The number of the column that the cell at this position names, such as 27 for AA; 0 if it names none."""
    column = _COLUMN.match(xml, position + 1)
    number = 0
    for letter in column[1].upper() if column else b"":
        number = number * 26 + letter - ord("A") + 1
    return number
