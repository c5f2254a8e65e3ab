"""What differs by line: which locations are on a line, and which of several values applies to a client."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Mapping, Sequence
from typing import TypeVar

from trunkline.documents.config import Config
from trunkline.lines.catalogue import DEFAULT, Category, ancestors, chain, find_line

T = TypeVar("T")

ByLine = tuple[tuple[str, T], ...]
"""Lines, each with its value."""


def lines_of_location(name: str, config: Config) -> tuple[str, ...]:
    """The lines that a location is on, without `default`: those in its document, or else those of its address."""
    declared, found = config.location_documents.get(name), config.found_lines.get(name)
    return chain(*declared.lines)[:-1] if declared and declared.lines else found.lines if found else ()


def locations_by_line(names: Iterable[str], config: Config) -> ByLine[frozenset[str]]:
    """The lines of these locations, without `default`, each with those that are on it."""
    found: dict[str, set[str]] = {}
    for name in names:
        for line in lines_of_location(name, config):
            found.setdefault(line, set()).add(name)
    return tuple((line, frozenset(places)) for line, places in sorted(found.items()))


def category_of(line: str) -> Category:
    """Whether the line is a carrier, a region or something else."""
    found = find_line(line)
    return found.category if found else Category.CUSTOM


def main_lines(lines: Sequence[str]) -> tuple[str, ...]:
    """The lines to name in a summary. Regions and `default` are left out if there are others, which take precedence."""
    last = max(min(map(category_of, lines)), Category.ISP)
    return tuple(line for line in lines if category_of(line) <= last)


def for_client(values: ByLine[T], lines: Sequence[str], otherwise: T) -> T:
    """The value of the first of a client's lines that has one. Every client is on `default`."""
    found = dict(values)
    return next((found[line] for line in (*lines, DEFAULT) if line in found), otherwise)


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
