"""Divides large countries into their states. In the facts of a network, a state is a province such as "US-TX"."""

from array import array
from collections import Counter
from collections.abc import Collection, Container, Iterable, Iterator, Mapping
from dataclasses import replace
from functools import cache, lru_cache
from itertools import groupby

from trunkline.documents.line_names import plain_name
from trunkline.lines.catalogue import read_rows, states
from trunkline.lines.layer import NO_FACTS, Facts, Layer, Row, merge_adjacent
from trunkline.lines.ranges import join_equal_neighbours
from trunkline.reasons.reason import Reason

STATES = "states"
"""The name of the layer."""

BLOCK_HOST_BITS = 128 - 40

MAX_RANGES_PER_STATE = 4
"""Where DB-IP knows nothing about an IPv6 /40, it alternates between states. A /40 with more ranges than this for each
of its states goes to its majority. Rounding all blocks would put many networks on the wrong coast."""


@lru_cache(4096)
def state_code(country: str, text: str) -> str:
    """The ISO 3166-2 code of a country's state, given by code or English name; "" if it has no line."""
    return _codes_by_name().get((country, _key(text)), "")


def undivided_countries(unmatched: Container[str]) -> set[str]:
    """The countries most of whose states have no addresses. A few may come from an operator's list of networks."""
    totals = Counter(state.country for state in states().values())
    unknown = Counter(state.country for state in states().values() if state.line in unmatched)
    return {country for country, count in unknown.items() if 2 * count > totals[country]}


def advice_to_divide(countries: Iterable[str]) -> Reason:
    """The remedy with the command for these countries."""
    return Reason("divide_countries", countries=tuple(dict.fromkeys(map(str.lower, countries))))


def countries_in(layer: Layer) -> set[str]:
    """The countries that a layer of states divides."""
    return {states()[facts.province].country for facts in layer.facts if facts.province in states()}


def limited_to_countries(layer: Layer, countries: Collection[str]) -> Layer:
    """A layer of states without those of other countries."""
    kept = (NO_FACTS, *(facts for facts in layer.facts[1:] if states()[facts.province].country in countries))
    new_indexes = [kept.index(facts) if facts in kept else 0 for facts in layer.facts]
    v4, v6 = (
        join_equal_neighbours(half.bits, half.numbers(), array("I", map(new_indexes.__getitem__, half.classes)))
        for half in layer.halves
    )
    return replace(layer, facts=kept, v4=v4, v6=v6)


def rows_of_states(rows: Iterable[Row]) -> Iterator[Row]:
    """Rows that have only the state. `rows` must be in ascending order, with the code of the state as evidence."""
    facts_of = {iso: Facts(province=iso) for iso in states()}
    located = ((bits, first, last, facts_of.get(facts.evidence, NO_FACTS)) for bits, first, last, facts in rows)
    for block, group in groupby(merge_adjacent(located), _block_of):
        block_rows = list(group)
        yield from block_rows if block is None else _without_alternation(block_rows)


def _block_of(row: Row) -> int | None:
    """The number of the IPv6 /40 that contains the whole row, if there is one."""
    bits, first, last, _ = row
    block = first >> BLOCK_HOST_BITS
    return block if bits == 128 and block == last >> BLOCK_HOST_BITS else None


def _without_alternation(rows: list[Row]) -> Iterator[Row]:
    """The rows of one /40. Each country has its own majority, because a state counts only in its country."""
    sizes: Counter[Facts] = Counter()
    for _, first, last, facts in rows:
        sizes[facts] += last + 1 - first
    alternates = len(rows) > MAX_RANGES_PER_STATE * len(sizes)
    majorities = {states()[facts.province].country: facts for facts, _ in reversed(sizes.most_common())}
    for bits, first, last, facts in rows:
        yield bits, first, last, majorities[states()[facts.province].country] if alternates else facts


@cache
def _codes_by_name() -> Mapping[tuple[str, str], str]:
    codes = {}
    for row in read_rows("states.csv"):
        country, _, code = row["iso"].partition("-")
        for name in filter(None, (code, row["name"], *row["other_names"].split(";"))):
            codes[country, _key(name)] = row["iso"]
    return codes


def _key(name: str) -> str:
    return "".join(filter(str.isalnum, plain_name(name))).casefold()
