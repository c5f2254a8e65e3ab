"""The tree of the lines that are regions: continents, countries and states, and China's areas and provinces.

Among the lines of a name, a wider line stands only for the clients that are on no narrower one. If Japan has a line of
its own, `os_asia` is the rest of Asia. `covered_regions` removes that dependence on the other lines.
"""

from collections.abc import Collection, Container, Iterable, Iterator, Mapping, Sequence
from functools import cache, lru_cache
from typing import NamedTuple

from trunkline.documents.line_names import is_state, parents_of_lines
from trunkline.documents.sites import CHINA, population_centres

WORLD = "default"
OVERSEAS = "oversea"

MIN_OVERSEAS_REGIONS = 4
MIN_REGIONS = 10

Covered = frozenset[str]
"""Regions, each without its subregions: `os_asia` is only the clients in Asia whose country is unknown."""


class Territory(NamedTuple):
    """A region, except for some regions within it."""

    line: str
    excluded: tuple[str, ...]

    @property
    def covered(self) -> Covered:
        """The regions that it consists of."""
        return _covered_by(self)


@cache
def subregions() -> Mapping[str, Sequence[str]]:
    """Every region with the next narrower ones. Wider regions come first."""
    children: dict[str, list[str]] = {WORLD: []}
    for line, parent in parents_of_lines().items():
        if line in (CHINA, OVERSEAS) or (parent in children and parent != WORLD):
            children[parent].append(line)
            children[line] = []
    return children


@cache
def within(region: str) -> Covered:
    """The region and all narrower ones."""
    return frozenset([region]).union(*map(within, subregions().get(region, ())))


def has_many_regions(lines: Iterable[str]) -> bool:
    """Whether these lines of a name need a summary. Carriers, with the regions of their locations, do not."""
    distinct = set(lines)
    if len(distinct) < MIN_OVERSEAS_REGIONS:
        return False
    abroad = (distinct & within(OVERSEAS)) - {OVERSEAS}
    return len(abroad) >= MIN_OVERSEAS_REGIONS or (len(distinct) >= MIN_REGIONS and distinct <= within(WORLD))


def covered_regions(lines: Collection[str], among: Container[str]) -> Covered:
    """The regions whose clients are on these lines. `among` has the other lines of the name, or all of them."""
    covered = set(within(WORLD).intersection(lines))
    for region, children in subregions().items():
        if region in covered:
            covered.update(child for child in children if child not in among)
    return frozenset(covered)


@lru_cache(256)
def territories(covered: Covered) -> tuple[Territory, ...]:
    """The same clients in a short form. Continents and mainland China are never part of a wider territory."""
    found = []
    remaining = set(covered)
    unlocated = covered & {WORLD, OVERSEAS}
    for region in subregions():
        if region in remaining:
            territory = Territory(region, tuple(_gaps(region, unlocated if region in unlocated else covered)))
            found.append(territory)
            remaining -= territory.covered
    return tuple(found)


def population_of(covered: Iterable[str]) -> int:
    """How many people live there. They are counted in the narrowest regions, such as provinces and states."""
    people = _people_of_narrowest()
    return sum(people[region] for region in covered if region in people)


@cache
def _people_of_narrowest() -> Mapping[str, int]:
    return {line: centre.population for line, centre in population_centres().items() if not subregions()[line]}


@cache
def states_below(region: str) -> Covered:
    """The states whose next wider line is this region. For the US, they are those outside its west."""
    return frozenset(filter(is_state, subregions()[region]))


@cache
def population_within(line: str) -> int:
    """How many people live in a region. 0 for other lines, and for `default`, which is for unknown regions."""
    return 0 if line == WORLD else population_of(within(line))


def _gaps(region: str, covered: Covered) -> Iterator[str]:
    for child in subregions()[region]:
        yield from _gaps(child, covered) if child in covered else [child]


@lru_cache(1024)
def _covered_by(territory: Territory) -> Covered:
    return within(territory.line).difference(*map(within, territory.excluded))
