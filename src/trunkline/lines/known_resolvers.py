"""Resolvers whose carrier is publicly known, for testing line tables."""

from collections.abc import Sequence
from csv import DictReader
from csv import Error as CsvError
from dataclasses import dataclass, replace
from functools import cache
from importlib.resources import files

from trunkline.errors import DocumentError, Problem
from trunkline.lines.catalogue import DEFAULT, Category, Line, canonical, find_line, province_code, read_rows
from trunkline.lines.embedded import supernets
from trunkline.lines.layer import Layer, build_layer
from trunkline.lines.networks import parse_address
from trunkline.lines.table import LineTable
from trunkline.reasons.reason import Reason, reason_of


@dataclass(frozen=True, slots=True)
class KnownResolver:
    """A resolver whose line is known."""

    address: str
    line: str
    """The line that the address must match. Empty means that it must match no carrier line."""
    name: str


@dataclass(frozen=True, slots=True)
class Result:
    """The lines that a table gives a known resolver, whether they are as expected, and the reason for that verdict."""

    resolver: KnownResolver
    lines: tuple[str, ...]
    right: bool
    reason: Reason


@cache
def known_resolvers() -> tuple[KnownResolver, ...]:
    """The resolvers in the package, mostly of carriers in mainland China."""
    name = "known_resolvers.csv"
    text = files(__package__).joinpath("data", name).read_text(encoding="utf-8")
    return read_resolvers(text, name)


def read_resolvers(text: str, file_name: str) -> tuple[KnownResolver, ...]:
    """Reads resolvers from a CSV file with the columns `address`, `line` and optionally `name`.

    `file_name` is used in error messages. Raises DocumentError, which lists all invalid rows. A file without rows is
    an error too.
    """
    resolvers = []
    problems = []
    for number, row in _rows(text, file_name):
        address, line, name = ((row.get(column) or "").strip() for column in ("address", "line", "name"))
        try:
            resolvers.append(KnownResolver(str(parse_address(address)), canonical(line), name))
        except ValueError as error:
            problems.append(Problem(f"{file_name}:{number}", "address", reason_of(error)))
    if problems:
        raise DocumentError(problems)
    return tuple(resolvers)


def check_resolvers(table: LineTable, resolvers: Sequence[KnownResolver]) -> tuple[Result, ...]:
    """The result for each resolver, in the same order."""
    return tuple(_result(resolver, table.find(resolver.address).lines) for resolver in resolvers)


def newly_wrong(current: LineTable, new: LineTable) -> list[Result]:
    """The known resolvers whose carrier or province is right in the current table, and wrong in the new one."""
    pairs = zip(check_resolvers(current, known_resolvers()), check_resolvers(new, known_resolvers()), strict=True)
    results = {after.resolver: after for before, after in pairs if before.right and not after.right}
    for result in _in_other_provinces(current, new):
        results.setdefault(result.resolver, result)
    return list(results.values())


def _in_other_provinces(current: LineTable, new: LineTable) -> list[Result]:
    """The known resolvers that have their province in the current table, and another one in the new table."""
    region_lines = {_region_line(row["iso"]) for row in read_rows("provinces.csv")}
    results = []
    for resolver, province in _placed_rightly(current).items():
        expected = _region_line(province)
        lines = new.find(resolver.address).lines
        for other in region_lines.intersection(lines) - {expected}:
            reason = Reason("on_other_line", carrier=other, line=expected)
            results.append(Result(resolver, lines, right=False, reason=reason))
    return results


def misplaced_by(layer: Layer, current: LineTable) -> list[KnownResolver]:
    """The known resolvers that have their province in the current table, and another one in this layer."""
    return [
        resolver
        for resolver, province in _placed_rightly(current).items()
        if layer.find(parse_address(resolver.address)).facts.province not in ("", province)
    ]


def without_provinces_at(layer: Layer, resolvers: Sequence[KnownResolver]) -> Layer:
    """The layer without the provinces of the ranges that contain these resolvers."""
    ranges = [layer.find(parse_address(resolver.address)) for resolver in resolvers]
    starts = {(entry.first.max_prefixlen, int(entry.first)) for entry in ranges}
    rows = (
        (bits, first, last, replace(facts, province="") if (bits, first) in starts else facts)
        for bits, first, last, facts in layer.rows()
    )
    return build_layer(layer.name, rows, layer.source)


def _placed_rightly(table: LineTable) -> dict[KnownResolver, str]:
    """The province of each known resolver for which the table agrees with the curated supernets."""
    provinces = {}
    for resolver in known_resolvers():
        province = supernets().find(parse_address(resolver.address)).facts.province
        if province and _region_line(province) in table.find(resolver.address).lines:
            provinces[resolver] = province
    return provinces


def _region_line(province: str) -> str:
    return f"cn_region_{province_code(province)}"


def _rows(text: str, file_name: str) -> list[tuple[int, dict[str, str | None]]]:
    """Each row of a CSV text, with its line number in the file."""
    text_lines = text.removeprefix("\ufeff").splitlines()
    header = text_lines[0] if text_lines else ""
    # Spreadsheets use the separator of their locale.
    separator = next((character for character in ",;\t" if character in header), ",")
    rows = DictReader(text_lines, delimiter=separator)
    try:
        has_columns = {"address", "line"}.issubset(rows.fieldnames or ())
        numbered_rows = [(rows.line_num, row) for row in rows]
    except CsvError as error:
        reason = Reason("not_csv", error=str(error))
        raise DocumentError([Problem(f"{file_name}:{rows.line_num + 1}", "", reason)]) from None
    if not has_columns:
        raise DocumentError([Problem(f"{file_name}:1", "", Reason("columns_missing"))])
    if not numbered_rows:
        raise DocumentError([Problem(file_name, "", Reason("no_resolvers"))])
    return numbered_rows


def _carrier_line(lines: Sequence[str]) -> str:
    """The narrowest carrier line among these lines; empty if there is none."""
    for code in lines:
        line = find_line(code)
        if line and line.category is Category.ISP:
            return code
    return ""


def _other_line(lines: Sequence[str], wanted: Line) -> Reason:
    """Names the narrowest line that an address has in the category of the wanted one, such as its state."""
    alike = (line for line in map(find_line, lines) if line and line.category is wanted.category)
    found = next(alike, None)
    return Reason("on_other_line", carrier=found.code if found else DEFAULT, line=wanted.code)


def _result(resolver: KnownResolver, lines: tuple[str, ...]) -> Result:
    expected = resolver.line
    carrier = _carrier_line(lines)
    if expected in lines:
        return Result(resolver, lines, right=True, reason=Reason("on_line", line=expected))
    wanted = find_line(expected) if expected else None
    if wanted and wanted.category is not Category.ISP:
        return Result(resolver, lines, right=False, reason=_other_line(lines, wanted))
    if not carrier:
        is_right = not expected  # an empty line means that the resolver should be on no carrier line
        return Result(resolver, lines, right=is_right, reason=Reason("on_no_carrier", line=expected or None))
    if not expected:
        return Result(resolver, lines, right=False, reason=Reason("on_line", line=carrier))
    return Result(resolver, lines, right=False, reason=Reason("on_other_line", carrier=carrier, line=expected))
