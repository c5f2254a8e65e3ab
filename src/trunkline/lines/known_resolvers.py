"""Resolvers whose carrier is publicly known, for testing line tables."""

from __future__ import annotations

from collections.abc import Sequence
from csv import DictReader
from csv import Error as CsvError
from dataclasses import dataclass
from functools import cache
from importlib.resources import files

from trunkline.errors import DocumentError, Problem
from trunkline.lines.catalogue import Category, canonical, find_line
from trunkline.lines.networks import parse_address
from trunkline.lines.table import LineTable
from trunkline.reasons.reason import Reason, reason_of


@dataclass(frozen=True, slots=True)
class KnownResolver:
    """An address, the line that it must match (empty: no carrier's network), and its name."""

    address: str
    line: str
    name: str


@dataclass(frozen=True, slots=True)
class Result:
    """The lines of a known resolver in a table, and whether they are right. `reason` is an explanation."""

    resolver: KnownResolver
    lines: tuple[str, ...]
    right: bool
    reason: Reason


@cache
def known_resolvers() -> tuple[KnownResolver, ...]:
    """The resolvers in the package, mostly of carriers in mainland China."""
    name = "known_resolvers.csv"
    return read_resolvers(files(__package__).joinpath("data", name).read_text(encoding="utf-8"), name)


def read_resolvers(text: str, location: str) -> tuple[KnownResolver, ...]:
    """Reads resolvers from a CSV file with the columns `address`, `line` and optionally `name`.

    `location` is the name of the file in error messages. Raises DocumentError with all invalid rows, and for a file
    without rows.
    """
    found = []
    problems = []
    for number, row in _rows(text, location):
        resolver = KnownResolver(*((row.get(field) or "").strip() for field in ("address", "line", "name")))
        try:
            address = str(parse_address(resolver.address))
            found.append(KnownResolver(address, canonical(resolver.line), resolver.name))
        except ValueError as error:
            problems.append(Problem(f"{location}:{number}", "address", reason_of(error)))
    if problems:
        raise DocumentError(problems)
    return tuple(found)


def check_resolvers(table: LineTable, resolvers: Sequence[KnownResolver]) -> tuple[Result, ...]:
    """The result for each resolver, in the same order."""
    return tuple(_result(resolver, table.find(resolver.address).lines) for resolver in resolvers)


def _rows(text: str, location: str) -> list[tuple[int, dict[str, str | None]]]:
    """Each row with its line number."""
    lines = text.removeprefix("\ufeff").splitlines()
    header = lines[0] if lines else ""
    separator = next((one for one in ",;\t" if one in header), ",")  # spreadsheets use the separator of their locale
    rows = DictReader(lines, delimiter=separator)
    try:
        named = {"address", "line"} <= {*(rows.fieldnames or ())}
        numbered = [(rows.line_num, row) for row in rows]
    except CsvError as error:
        reason = Reason("not_csv", error=str(error))
        raise DocumentError([Problem(f"{location}:{rows.line_num + 1}", "", reason)]) from None
    if not named:
        raise DocumentError([Problem(f"{location}:1", "", Reason("columns_missing"))])
    if not numbered:
        raise DocumentError([Problem(location, "", Reason("no_resolvers"))])
    return numbered


def _result(resolver: KnownResolver, lines: tuple[str, ...]) -> Result:
    carrier = next((code for code in lines if (line := find_line(code)) and line.category is Category.ISP), "")
    if resolver.line in lines:
        return Result(resolver, lines, True, Reason("on_line", line=resolver.line))
    if not carrier:
        return Result(resolver, lines, not resolver.line, Reason("on_no_carrier", line=resolver.line or None))
    if not resolver.line:
        return Result(resolver, lines, False, Reason("on_line", line=carrier))
    return Result(resolver, lines, False, Reason("on_other_line", carrier=carrier, line=resolver.line))
