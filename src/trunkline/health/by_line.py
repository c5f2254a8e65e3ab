"""What differs by line: which locations are on a line, and which of several values applies to a client."""

from collections.abc import Callable, Collection, Iterable, Mapping, Sequence
from itertools import groupby

from trunkline.documents.config import Config
from trunkline.documents.line_names import combine, lines_in
from trunkline.lines.catalogue import DEFAULT, Category, ancestors, chain, find_line

type ByLine[T] = tuple[tuple[str, T], ...]
"""Pairs of a line and its value. The value of a combination, such as `telecom+cn_region_xinan`, applies to the clients
that are on both lines."""


def lines_of_location(name: str, config: Config) -> tuple[str, ...]:
    """The configured lines of a location, or else the lines detected from its IP address. `default` is left out."""
    location = config.location_documents.get(name)
    if location and location.lines:
        return _without_default(chain(*location.lines))
    detected = config.found_lines.get(name)
    return detected.lines if detected else ()


def locations_by_line(names: Iterable[str], config: Config) -> ByLine[frozenset[str]]:
    """The lines of these locations, without `default`, each with the locations that are on it."""
    names_by_line: dict[str, set[str]] = {}
    for name in names:
        for line in lines_of_location(name, config):
            names_by_line.setdefault(line, set()).add(name)
    return tuple((line, frozenset(names_on_line)) for line, names_on_line in sorted(names_by_line.items()))


def stand_ins(config: Config, *further_nodes: str) -> frozenset[str]:
    """The nodes that are on their lines only by their addresses. A single node has no object that says it is a node."""
    documents = config.location_documents
    nodes = {*config.nodes, *further_nodes, *(config.found_lines.keys() - documents.keys())}
    return frozenset(name for name in nodes if not (name in documents and documents[name].lines))


def deciding_locations(
    by_line: Mapping[str, frozenset[str]], nodes: frozenset[str], lines: Sequence[str], reporting: frozenset[str]
) -> frozenset[str]:
    """The `reporting` locations that represent a client on these lines. `nodes` are the `stand_ins`."""
    for _, of_category in groupby(lines, category_of):
        on_lines = [by_line.get(line, frozenset()) & reporting for line in of_category]
        for locations in (*(on_line - nodes for on_line in on_lines), *on_lines):
            if locations:
                return locations
    return reporting


def category_of(line: str) -> Category:
    """Whether the line is a carrier, a region or something else. A combination has the category of its first line."""
    published = find_line(lines_in(line)[0])
    return published.category if published else Category.CUSTOM


def main_lines(lines: Sequence[str]) -> tuple[str, ...]:
    """The lines to name in a summary. Regions and `default` are named only if no more specific line, such as a carrier,
    is among `lines`."""
    first_category = min(map(category_of, lines), default=Category.ISP)
    last_named_category = max(first_category, Category.ISP)
    return tuple(line for line in lines if category_of(line) <= last_named_category)


def for_client[T](values: ByLine[T], lines: Sequence[str], otherwise: T) -> T:
    """The value for a client on `lines`: the value of the first of these lines that is in `values`.

    A combination of that line with another line of the client takes precedence. Every client is also on `default`. If
    `values` has none of the client's lines, returns `otherwise`.
    """
    by_code = dict(values)
    code = next((line for line in (*lines, DEFAULT) if line in by_code), None)
    if code is None:
        return otherwise
    for line in lines:
        narrower = combine([code, line])
        if narrower in by_code:
            code = narrower
    return by_code[code]


def for_all_clients[T](
    parts: Sequence[ByLine[object]],
    value_on: Callable[[Sequence[str]], T],
    key: Callable[[T], object],
    within: tuple[str, ...] = (),
) -> ByLine[T]:
    """Computes a value from several `parts` that differ by line, such as the status of a pool from the statuses of its
    addresses. Returns the value for each line on which it differs, with `default` last.

    `value_on` computes the value for a client on the given lines. Two values count as equal if `key` gives the same
    result for both.

    A part without a value for the client's carrier may have a value for the client's region. So each line is also
    combined with lines of later categories, by recursion: `within` has the lines that are already in the combination.
    """
    default_value = value_on(chain(*within))
    only_default = ((DEFAULT, default_value),)
    tables: dict[str, ByLine[T]] = {DEFAULT: only_default}
    for line in _lines_named_in(parts):
        if not within or category_of(line) > category_of(within[-1]):
            undecided = [part for part in parts if not _is_decided(part, _without_default(chain(line)))]
            tables[line] = for_all_clients(undecided, value_on, key, (*within, line))
    rows = []
    for line, table in without_repeats(tables, lambda table: [(code, key(value)) for code, value in table]):
        for code, value in table:
            combination = line if code == DEFAULT else combine([line, code])
            rows.append((combination, value))
    is_uniform = all(key(value) == key(default_value) for _, value in rows)
    return only_default if is_uniform else tuple(rows)


def _lines_named_in(parts: Sequence[ByLine[object]]) -> set[str]:
    codes = {code for part in parts for code, _ in part}
    return {line for code in codes for line in lines_in(code)} - {DEFAULT}


def _without_default(lines: tuple[str, ...]) -> tuple[str, ...]:
    """A chain of lines without `default`, which is always last."""
    return lines[:-1]


def _is_decided(part: ByLine[object], lines: Collection[str]) -> bool:
    """Whether `part` has the same value for all clients on these lines, so that their other lines, such as their
    regions, make no difference."""
    codes = [code for code, _ in part if lines_in(code)[0] in lines]
    return bool(codes) and all(code in lines for code in codes)


def without_repeats[T](values: Mapping[str, T], key: Callable[[T], object]) -> ByLine[T]:
    """Leaves out each line whose value has the same `key` as the value of the next wider line. The remaining lines are
    in order of precedence, `default` last.

    A line that repeats the value of `default` is left out only if the line is a region. If a carrier were left out, its
    clients would get the value of their region instead.
    """

    def is_repeat(line: str) -> bool:
        wider = next((ancestor for ancestor in ancestors(line) if ancestor in values), DEFAULT)
        if wider == DEFAULT and category_of(line) is not Category.REGION:
            return False
        return wider in values and key(values[wider]) == key(values[line])

    distinct = [line for line in values if not is_repeat(line)]
    distinct.sort(key=lambda line: (category_of(line), line))
    return tuple((line, values[line]) for line in distinct)
