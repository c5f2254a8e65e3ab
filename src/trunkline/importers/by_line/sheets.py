"""Reads CSV and xlsx files as rows of text."""

import csv
import io
import re
import warnings
import zipfile
from collections.abc import Iterable, Iterator, Sequence
from itertools import islice
from typing import NamedTuple

lazy import openpyxl

from trunkline.documents.reading.filled_lines import filled_lines
from trunkline.errors import DocumentError
from trunkline.importers.by_line.sheet_limits import MAX_CSV_CELLS, MAX_ROWS, SMALLER_FILE, check_rows, check_workbook
from trunkline.importers.export import ExportFile, refused

DELIMITERS = "\t,;|"
LINES_THAT_SHOW_THE_DELIMITER = 50
MIN_COLUMNS = 3

_CONTENT = re.compile(rf"[^\s{DELIMITERS}]")
"""Matches a character that an empty row does not have."""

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
    return [Sheet("", _read_csv(file))]


def _read_csv(file: ExportFile) -> dict[int, list[str]]:
    def lines() -> Iterator[str]:
        return (line for _, line in filled_lines(file.text, _CONTENT))

    first_lines = list(islice(lines(), LINES_THAT_SHOW_THE_DELIMITER))
    delimiter = max(DELIMITERS, key=lambda delimiter: _count_rows(first_lines, delimiter))
    check_rows(file, (line.count(delimiter) + 1 for line in lines()), MAX_CSV_CELLS)
    rows = _CsvRows(file.text, delimiter)
    try:
        return _filled(rows)
    except csv.Error as error:
        if delimiter == "\t":
            # DNSPod does not escape the quotes of TXT values.
            return _filled((number, line.split(delimiter)) for number, line in filled_lines(file.text, _CONTENT))
        cause = f"line {rows.line_number} is not valid CSV: {error}"
        raise refused(file, cause, "correct its quotes, or export the records as xlsx") from None


class _CsvRows:
    """The numbers and cells of the rows in a text. Empty rows are passed over; empty lines within quotes are kept."""

    def __init__(self, text: str, delimiter: str) -> None:
        self._text = text
        self._position = 0
        self._reader = csv.reader(self._lines(), delimiter=delimiter, strict=True, skipinitialspace=True)
        self._empty_count = 0

    @property
    def line_number(self) -> int:
        """The number of the line that was read last."""
        return self._reader.line_num + self._empty_count

    def __iter__(self) -> Iterator[tuple[int, list[str]]]:
        row_count = 0
        while character := _CONTENT.search(self._text, self._position):
            start = self._text.rfind("\n", 0, character.start()) + 1
            self._empty_count += self._text.count("\n", self._position, start)
            self._position = start
            row_count += 1
            yield row_count + self._empty_count, next(self._reader)

    def _lines(self) -> Iterator[str]:
        while self._position < len(self._text):
            start = self._position
            self._position = self._text.find("\n", start) + 1 or len(self._text)
            yield self._text[start : self._position]


def _count_rows(lines: Iterable[str], delimiter: str) -> int:
    """The number of lines that this delimiter splits into enough columns for a record."""
    return sum(line.count(delimiter) + 1 >= MIN_COLUMNS for line in lines)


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
    """Refuses ZIP files that are not xlsx, and workbooks that are too large."""
    with zipfile.ZipFile(io.BytesIO(file.data)) as archive:
        if "[Content_Types].xml" not in archive.namelist():
            remedy = "unpack it, and give the xlsx or CSV files"
            raise refused(file, "it is a ZIP archive, but not an xlsx file", remedy)
        check_workbook(file, archive)


def _worksheets(file: ExportFile) -> Iterator[Sheet]:
    workbook = openpyxl.load_workbook(io.BytesIO(file.data), read_only=True, data_only=True, keep_links=False)
    for worksheet in workbook.worksheets:
        worksheet.reset_dimensions()  # some programs state too few rows
        yield Sheet(worksheet.title, _filled(_worksheet_rows(file, worksheet.iter_rows(values_only=True))))


def _worksheet_rows(file: ExportFile, rows: Iterable[Sequence[object]]) -> Iterator[tuple[int, list[str]]]:
    """The numbers and cells of the rows. They include those that the file omits because they are empty."""
    for number, values in enumerate(rows, start=1):
        if number > MAX_ROWS:
            raise refused(file, f"it has more than {MAX_ROWS:,} rows", SMALLER_FILE)
        if values:
            yield number, [_cell_text(value) for value in values]


def _cell_text(value: object) -> str:
    if isinstance(value, float) and value.is_integer():
        return str(int(value))
    return "" if value is None else str(value)


def _filled(rows: Iterable[tuple[int, list[str]]]) -> dict[int, list[str]]:
    stripped_rows = ((number, [cell.strip() for cell in row]) for number, row in rows)
    return {number: row for number, row in stripped_rows if any(row)}
