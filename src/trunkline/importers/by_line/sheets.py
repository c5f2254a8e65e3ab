"""Reads CSV and xlsx files as rows of text."""

from __future__ import annotations

import csv
import io
import warnings
import zipfile
from collections.abc import Iterable, Iterator
from typing import NamedTuple

from trunkline.errors import DocumentError
from trunkline.importers.export import ExportFile, refused

MAX_UNPACKED_BYTES = 64 << 20
"""The largest size of an xlsx file after unpacking. 20,000 records with five columns take less than 6 MiB."""

MAX_CELLS = 3_000_000
"""The most cells in an xlsx file. Empty cells within a row count too, although they take no room in the file."""

DELIMITERS = "\t,;|"
LINES_THAT_SHOW_THE_DELIMITER = 50
MIN_COLUMNS = 3

ZIP_SIGNATURE = b"PK\x03\x04"
OLD_EXCEL_SIGNATURE = b"\xd0\xcf\x11\xe0"
"""The first bytes of .xls files, and of xlsx files with a password."""

SAVE_AGAIN = "open it in a spreadsheet program, and save it as xlsx or CSV"


class Sheet(NamedTuple):
    """The rows that are not empty, by their numbers. A CSV file is one sheet without a title."""

    title: str
    rows: dict[int, list[str]]


def is_table(file: ExportFile) -> bool:
    """Whether the file is a workbook, or a text other than JSON."""
    if file.data.startswith((ZIP_SIGNATURE, OLD_EXCEL_SIGNATURE)):
        return True
    first_character = file.text.lstrip()[:1]
    return first_character not in ("{", "[", "")


def read_sheets(file: ExportFile) -> list[Sheet]:
    """All sheets of a file. Raises DocumentError if it is damaged, too large or in an old format."""
    if file.data.startswith(OLD_EXCEL_SIGNATURE):
        raise refused(file, "it is in the old format .xls, or has a password", f"{SAVE_AGAIN} without a password")
    if file.data.startswith(ZIP_SIGNATURE):
        return _read_workbook(file)
    return [Sheet("", _numbered(_read_csv(file)))]


def _read_csv(file: ExportFile) -> list[list[str]]:
    lines = io.StringIO(file.text).readlines()
    first_lines = lines[:LINES_THAT_SHOW_THE_DELIMITER]
    delimiter = max(DELIMITERS, key=lambda delimiter: _count_rows(first_lines, delimiter))
    reader = csv.reader(lines, delimiter=delimiter, strict=True, skipinitialspace=True)
    try:
        return list(reader)
    except csv.Error as error:
        if delimiter == "\t":
            # DNSPod does not escape the quotes of TXT values.
            return [line.split(delimiter) for line in lines]
        cause = f"line {reader.line_num} is not valid CSV: {error}"
        raise refused(file, cause, "correct its quotes, or export the records as xlsx") from None


def _count_rows(lines: Iterable[str], delimiter: str) -> int:
    """The number of lines that this delimiter splits into enough columns for a record."""
    return sum(len(line.split(delimiter)) >= MIN_COLUMNS for line in lines)


def _read_workbook(file: ExportFile) -> list[Sheet]:
    try:
        _check_archive(file)
        with warnings.catch_warnings(action="ignore"):  # about styles and extensions, which records do not need
            return list(_worksheets(file))
    except DocumentError:
        raise
    except Exception as error:  # openpyxl passes on whatever its parsers raise
        raise refused(file, f"not a readable xlsx file: {error}", SAVE_AGAIN) from None


def _check_archive(file: ExportFile) -> None:
    """Refuses ZIP files that are not xlsx, and workbooks that are too large.

    The stated sizes can be trusted, because `zipfile` never reads beyond them.
    """
    with zipfile.ZipFile(io.BytesIO(file.data)) as archive:
        members = archive.infolist()
    if not any(member.filename == "[Content_Types].xml" for member in members):
        raise refused(file, "it is a ZIP archive, but not an xlsx file", "unpack it, and give the xlsx or CSV files")
    if sum(member.file_size for member in members) > MAX_UNPACKED_BYTES:
        raise refused(file, f"it has more than {MAX_UNPACKED_BYTES >> 20} MiB after unpacking", "save it as CSV")


def _worksheets(file: ExportFile) -> Iterator[Sheet]:
    import openpyxl  # it loads slowly, and only xlsx files need it

    workbook = openpyxl.load_workbook(io.BytesIO(file.data), read_only=True, data_only=True, keep_links=False)
    cell_count = 0
    for worksheet in workbook.worksheets:
        worksheet.reset_dimensions()  # some programs state too few rows
        rows = []
        for values in worksheet.iter_rows(values_only=True):
            cell_count += len(values) or 1
            if cell_count > MAX_CELLS:
                raise refused(file, f"it has more than {MAX_CELLS:,} cells", "save it as CSV")
            rows.append([_cell_text(value) for value in values])
        yield Sheet(worksheet.title, _numbered(rows))


def _cell_text(value: object) -> str:
    if isinstance(value, float) and value.is_integer():
        return str(int(value))
    return "" if value is None else str(value)


def _numbered(rows: Iterable[list[str]]) -> dict[int, list[str]]:
    stripped_rows = ([cell.strip() for cell in row] for row in rows)
    return {number: row for number, row in enumerate(stripped_rows, start=1) if any(row)}
