"""Says in a few words who is on many lines: "mainland China, Australia and most of Asia", the most populous first.

All results are reasons, so each reader gets them in their language.
"""

from collections import defaultdict
from collections.abc import Callable, Collection, Hashable, Iterable, Iterator, Mapping, Sequence
from functools import cache, lru_cache
from typing import NamedTuple

from trunkline.documents.line_names import is_state, name_of_line
from trunkline.documents.regions import (
    OVERSEAS,
    WORLD,
    Covered,
    covered_regions,
    has_many_regions,
    population_of,
    states_below,
    subregions,
    within,
)
from trunkline.documents.sites import CHINA, WESTERN_US
from trunkline.reasons.reason import Reason

NEGLIGIBLE = 0.001
"""Parts with less than this share of the people of the largest part are only counted."""

MAX_NAMED = 4
"""The number of regions that a summary names. The others are counted."""

MIN_BESIDE_PROVINCES = 2

MOST = 0.75
"""The share of a region's population that is called most of it. For Asia, whose line lacks mainland China, this is
more than half also with China."""

MAX_IN_PLACE_OF_MOST = 2
"""So few parts of a region are named even if they are most of it: "Australia", not "most of Oceania"."""

ASIA = "os_asia"
UNITED_STATES = "os_namerica_us"

_NAMES_IN_SENTENCES = {
    CHINA: "mainland China",
    OVERSEAS: "the world outside mainland China",
    UNITED_STATES: "the US",
    "os_asia_ae": "the United Arab Emirates",
    "os_asia_hk": "Hong Kong (China)",
    "os_asia_kr": "the Republic of Korea",
    "os_asia_mo": "Macao (China)",
    "os_asia_ph": "the Philippines",
    "os_asia_tw": "Taiwan (China)",
    "os_euro_gb": "the UK",
    "os_euro_nl": "the Netherlands",
    WESTERN_US: "the western US",
}

ClientLines = tuple[str, ...]
"""Those of a client's lines that matter to a name."""


class Origin(NamedTuple):
    """A client's carrier, cloud or custom line, which is empty if it does not matter, and its narrowest region."""

    network: str
    region: str


class _Part(NamedTuple):
    words: Reason
    covered: Covered


def summarise_lines(lines: Collection[str], among: Collection[str] = ()) -> Reason:
    """Who is on these lines. `among` are all lines of the name, because a wider line stands only for the clients that
    are on no narrower one. There must be at least one line."""
    networks = [_network(line) for line in sorted(lines) if line not in subregions()]
    return _listed(covered_regions(lines, among), networks)


@lru_cache(1024)
def summarise_regions(covered: Covered) -> Reason:
    """Who is in these regions."""
    return _listed(covered, [])


def summarise_clients(clients: Iterable[ClientLines], among: Iterable[ClientLines]) -> Reason | None:
    """Who these clients of a name are, `among` all its clients. None if the name's lines need no summary."""
    return _summarise_clients(frozenset(clients), frozenset(among))


def merge_regions[T](
    rows: Sequence[T], line_of: Callable[[T], str], content_of: Callable[[T], Hashable]
) -> list[tuple[T, Reason | None]]:
    """Merges the rows of regions with the same content, if a name has many. `rows` are those of all its lines.

    A merged row has a summary, and the most populous comes first.
    """
    lines = [WORLD if line == "any" else line for line in map(line_of, rows)]
    if not has_many_regions(lines):
        return [(row, None) for row in rows]
    merged: list[tuple[T, Reason | None]] = []
    groups: dict[Hashable, tuple[T, set[str]]] = {}
    for row, line in zip(rows, lines, strict=True):
        if line in subregions():
            _, lines_of_group = groups.setdefault(content_of(row), (row, set()))
            lines_of_group.add(line)
        else:
            merged.append((row, None))
    among = set(lines)
    covering = [(row, covered_regions(lines_of_group, among)) for row, lines_of_group in groups.values()]
    covering.sort(key=lambda pair: -population_of(pair[1]))
    return merged + [(row, summarise_regions(covered)) for row, covered in covering]


def population_of_clients(clients: Iterable[ClientLines], among: Iterable[ClientLines]) -> int:
    """How many people live in the regions of these clients."""
    regions = {origin_of(client).region for client in clients}
    return population_of(covered_regions(regions, frozenset().union(*among)))


@lru_cache(4096)
def origin_of(client: ClientLines) -> Origin:
    """The network and the region among a client's lines."""
    network = next((line for line in client if line not in subregions()), "")
    regions = (line for line in client if line in subregions())
    return Origin(network, min(regions, key=lambda region: len(within(region)), default=WORLD))


def region_in_chinese(name: str) -> str:
    """Translates the parameter `region` of a summary."""
    return _chinese_names().get(name, name)


@lru_cache(256)
def _summarise_clients(clients: frozenset[ClientLines], among: frozenset[ClientLines]) -> Reason | None:
    lines: frozenset[str] = frozenset().union(*among)
    if not (clients and has_many_regions(lines)):
        return None
    included = _regions_by_network(clients)
    excluded = _regions_by_network(among - clients)
    unanimous = set().union(*included.values()).difference(*excluded.values())
    regions = included[""] | unanimous

    def part_of(network: str, part: set[str], *, is_all: bool) -> Reason:
        where = None if is_all else summarise_lines(part, lines)
        return _network(network, where)

    additions = []
    exceptions = []
    for network in sorted({*included, *excluded} - {""}):
        if added := included[network] - regions:
            additions.append(part_of(network, added, is_all=not excluded[network]))
        if missing := excluded[network] & regions:
            exceptions.append(part_of(network, missing, is_all=not included[network]))
    summary = _listed(covered_regions(regions, lines), additions)
    return Reason("regions_except", regions=summary, networks=tuple(exceptions)) if exceptions else summary


def _regions_by_network(clients: Iterable[ClientLines]) -> defaultdict[str, set[str]]:
    regions: defaultdict[str, set[str]] = defaultdict(set)
    for network, region in map(origin_of, clients):
        regions[network].add(region)
    return regions


def _network(line: str, regions: Reason | None = None) -> Reason:
    return Reason("network_in", line=line, regions=regions)


def _listed(covered: Covered, networks: Sequence[Reason]) -> Reason:
    parts = sorted(_parts(WORLD, covered), key=lambda part: -population_of(part.covered))
    if not (parts or networks):
        parts = [_unlocated(region) for region in sorted(covered)]
    named = _to_name(parts)
    named.sort(key=lambda part: part.words.code == "most_of_region")  # or "most of" would seem to cover what follows
    words = [*networks, *(part.words for part in named)]
    if others := [part for part in parts if part not in named]:
        count = sum(_size(part.covered) or 1 for part in others)
        return Reason("regions_and_more", regions=tuple(words), count=count)
    *first, last = words
    return Reason("regions_and", regions=tuple(first), last=last) if first else last


def _to_name(parts: Sequence[_Part]) -> list[_Part]:
    """Provinces come first, or continents would always hide whom a site in China is there for."""
    provinces = [part for part in parts if part.covered < within(CHINA) and population_of(part.covered)]
    others = [part for part in parts if part not in provinces]
    room = max(MAX_NAMED - len(provinces), MIN_BESIDE_PROVINCES)
    largest = max((population_of(part.covered) for part in others), default=0)
    notable = [part for part in others if not 0 < population_of(part.covered) < NEGLIGIBLE * largest]
    named = [*provinces[:MAX_NAMED], *notable[:room]]
    return named if len(parts) - len(named) > 1 else [*provinces, *others]


def _parts(region: str, covered: Covered) -> Iterator[_Part]:
    """The parts of a region to name. The few clients with a continent but no country are not worth one."""
    inside = within(region) & covered
    if not inside:
        return
    if _is_whole(region, covered) and (region != WORLD or region in covered):
        yield _Part(_whole(region, covered), inside)
        return
    if states_below(region):
        yield from _parts_of_country(region, inside)
        return
    parts = [part for child in subregions()[region] for part in _parts(child, covered)]
    if len(parts) > MAX_IN_PLACE_OF_MOST and _is_most(region, covered):
        yield _Part(Reason("most_of_region", region=_name(region)), inside)
        return
    yield from parts
    if region in covered and region in (WORLD, CHINA):
        yield _unlocated(region)


def _parts_of_country(country: str, inside: Covered) -> Iterator[_Part]:
    """Names at most two states of a country that is not whole."""
    if _is_most(country, inside):
        yield _Part(Reason("most_of_region", region=_name(country)), inside)
        return
    halves = {UNITED_STATES: Reason("us_outside_west"), WESTERN_US: Reason("region", region=_name(WESTERN_US))}
    for half, words in halves.items():
        if states_below(half) <= inside:
            yield _Part(words, states_below(half) | {half})
            inside -= states_below(half)
    states = sorted(filter(is_state, inside), key=lambda state: (-population_of([state]), state))
    named = [_Part(_whole(state, inside), frozenset([state])) for state in states[:MAX_IN_PLACE_OF_MOST]]
    if len(states) == len(named):
        yield from named
    else:
        largest = tuple(part.words for part in named)
        yield _Part(Reason("parts_of_country", region=_name(country), regions=largest), frozenset(states))


def _is_whole(region: str, covered: Covered) -> bool:
    missing = within(region) - covered
    return not missing or (population_of(missing) == 0 and population_of(within(region)) > 0)


def _is_most(region: str, covered: Covered) -> bool:
    """Most of the world must not lack a continent."""
    if region in (WORLD, OVERSEAS):
        return region == OVERSEAS and all(_is_most(child, covered) for child in subregions()[region])
    return population_of(within(region) & covered) >= MOST * population_of(within(region))


def _whole(region: str, covered: Covered) -> Reason:
    if region == WORLD:
        return Reason("all_regions")
    if region == ASIA and not _is_whole(CHINA, covered):
        return Reason("asia_outside_mainland")
    return Reason("region", region=_name(region))


def _unlocated(region: str) -> _Part:
    """The clients of a region that are in none of its subregions."""
    words = Reason("unknown_regions") if region == WORLD else Reason("unknown_parts_of", region=_name(region))
    return _Part(words, frozenset([region]))


def _size(covered: Covered) -> int:
    """The number of countries and provinces."""
    return sum(1 for region in covered if not is_state(region) and all(map(is_state, subregions()[region])))


def _name(region: str) -> str:
    return _NAMES_IN_SENTENCES.get(region) or name_of_line(region)


@cache
def _chinese_names() -> Mapping[str, str]:
    return {_name(region): name_of_line(region, in_chinese=True) for region in subregions()}
