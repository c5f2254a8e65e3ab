"""What differs by line: which locations are on a line, and which of several values applies to a client."""

from __future__ import annotations

from collections.abc import Callable, Collection, Iterable, Mapping, Sequence
from typing import TypeVar

from trunkline.documents.config import Config
from trunkline.documents.line_names import combine, lines_in
from trunkline.lines.catalogue import DEFAULT, Category, ancestors, chain, find_line

T = TypeVar("T")

ByLine = tuple[tuple[str, T], ...]
"""Lines, each with its value. A combination such as `telecom+cn_region_xinan` has that for the clients on both."""


def lines_of_location(name: str, config: Config) -> tuple[str, ...]:
    """The lines that a location is on, without `default`: those in its document, or else those of its address."""
    declared = config.location_documents.get(name)
    found = config.found_lines.get(name)
    return chain(*declared.lines)[:-1] if declared and declared.lines else found.lines if found else ()


def locations_by_line(names: Iterable[str], config: Config) -> ByLine[frozenset[str]]:
    """The lines of these locations, without `default`, each with those that are on it."""
    found: dict[str, set[str]] = {}
    for name in names:
        for line in lines_of_location(name, config):
            found.setdefault(line, set()).add(name)
    return tuple((line, frozenset(places)) for line, places in sorted(found.items()))


def category_of(line: str) -> Category:
    """Whether the line is a carrier, a region or something else. Of a combination, the first line counts."""
    found = find_line(lines_in(line)[0])
    return found.category if found else Category.CUSTOM


def main_lines(lines: Sequence[str]) -> tuple[str, ...]:
    """The lines to name in a summary. Regions and `default` are left out if there are others, which take precedence."""
    last = max(min(map(category_of, lines), default=Category.ISP), Category.ISP)
    return tuple(line for line in lines if category_of(line) <= last)


def for_client(values: ByLine[T], lines: Sequence[str], otherwise: T) -> T:
    """The value of the first of a client's lines that has one, or of its combination with a later one. Every client is
    on `default`."""
    by_code = dict(values)
    code = next((line for line in (*lines, DEFAULT) if line in by_code), None)
    if code is None:
        return otherwise
    for line in lines:
        if (narrower := combine([code, line])) in by_code:
            code = narrower
    return by_code[code]


def for_all_clients(
    parts: Sequence[ByLine[object]],
    value_on: Callable[[Sequence[str]], T],
    key: Callable[[T], object],
    within: tuple[str, ...] = (),
) -> ByLine[T]:
    """A value that follows from several parts, for each line on which its `key` differs; `default` is the last one.

    `value_on` returns it for a client on some lines. A part without a value for the client's carrier may have one for
    its region, so a line is followed by its combinations with those of later categories. `within` are the lines so far.
    """
    everybody = ((DEFAULT, value_on(chain(*within))),)
    tables: dict[str, ByLine[T]] = {DEFAULT: everybody}
    for line in {line for part in parts for code, _ in part for line in lines_in(code)} - {DEFAULT}:
        if not within or category_of(line) > category_of(within[-1]):
            undecided = [part for part in parts if not _is_decided(part, chain(line)[:-1])]
            tables[line] = for_all_clients(undecided, value_on, key, (*within, line))
    kept = without_repeats(tables, lambda table: [(code, key(value)) for code, value in table])
    rows = tuple(
        (line if code == DEFAULT else combine([line, code]), value) for line, table in kept for code, value in table
    )
    return rows if any(key(value) != key(everybody[0][1]) for _, value in rows) else everybody


def _is_decided(part: ByLine[object], lines: Collection[str]) -> bool:
    """Whether all clients on these lines have the same value, whatever lines of later categories they are on."""
    codes = [code for code, _ in part if lines_in(code)[0] in lines]
    return bool(codes) and all(code in lines for code in codes)


def without_repeats(values: Mapping[str, T], key: Callable[[T], object]) -> ByLine[T]:
    """Leaves out the lines whose value has the same `key` as that of the next wider line. The others are in order of
    precedence, `default` last.

    Directly below `default` only regions are left out: without a carrier, the region of a client would count instead.
    """

    def is_repeat(line: str) -> bool:
        wider = next((one for one in ancestors(line) if one in values), DEFAULT)
        is_next = wider != DEFAULT or category_of(line) is Category.REGION
        return is_next and wider in values and key(values[wider]) == key(values[line])

    kept = sorted((line for line in values if not is_repeat(line)), key=lambda line: (category_of(line), line))
    return tuple((line, values[line]) for line in kept)
