"""The messages in which nodes exchange their query counts, and the agreed demand of spill-over.

A node says what it has, and gets only what is newer, including the counts of third nodes. Messages contain ages instead
of times, so the clocks of the nodes need not agree.
"""

import asyncio
import math
import operator
from collections.abc import Iterable, Mapping
from dataclasses import dataclass, field
from typing import Annotated

from pydantic import Field, TypeAdapter

from trunkline.health.demand import MAX_SALT, MIN_CEILING, MIN_LEARNED_CAPACITY, Counts, Demand, Lines, by_lines
from trunkline.health.given import Answers, Given
from trunkline.impact.load.counted import Counted
from trunkline.node.node import Node
from trunkline.node.traffic.agreed_demand import NOTHING_AGREED, AgreedDemand, Version
from trunkline.node.traffic.query_sum import MAX_READING_INTERVAL, Reading
from trunkline.runtime.threads import is_set_within

MIN_AGE_DIFFERENCE = 1.0
"""A reading counts as newer than the one that another node has only if it is more than this many seconds younger.

The margin is needed because the delay of a message makes ages inexact. It hides no reading, because a node takes a
reading at most every two seconds.
"""

Amount = Annotated[float, Field(ge=0, le=1e15, allow_inf_nan=False)]
Number = Annotated[int, Field(ge=0, le=10**15)]
Capacity = Annotated[float, Field(ge=MIN_LEARNED_CAPACITY, le=1e15, allow_inf_nan=False)]
Ceiling = Annotated[float, Field(ge=MIN_CEILING, le=1)]
Salt = Annotated[int, Field(ge=1, le=MAX_SALT)]


@dataclass(frozen=True, slots=True)
class QueriesByName:
    """The queries, or queries per second, on each of the `lines`, by the key of an access domain."""

    lines: Lines
    queries: Mapping[str, tuple[Amount, ...]]

    def __post_init__(self) -> None:
        if not self.lines:
            raise ValueError("queries are counted under at least one line")
        if any(len(numbers) != len(self.lines) for numbers in self.queries.values()):
            raise ValueError("each access domain needs one number for each line")


@dataclass(frozen=True, slots=True)
class SentDemand:
    """The demand from which spill-over computes its shares. A higher `version` replaces a lower one."""

    version: tuple[Number, Number]
    rates: tuple[QueriesByName, ...]
    capacities: Mapping[str, Capacity]
    ceilings: Mapping[str, Ceiling] = field(default_factory=dict)
    too_coarse: frozenset[str] = frozenset()
    salts: Annotated[Mapping[str, Salt], Field(exclude_if=operator.not_)] = field(default_factory=dict)


@dataclass(frozen=True, slots=True)
class SentAnswers:
    """The answers per second that a node has given in the last `seconds`, by access domain and address.

    With `is_restarted`, the access domains have recently got other addresses, weights or shares. With `is_current`, no
    answer is from before that change.
    """

    seconds: Amount
    is_current: bool
    is_restarted: bool
    rates: Mapping[str, Mapping[str, Amount]]


@dataclass(frozen=True, slots=True)
class SentReading:
    """The queries that a node has counted in a period that lasted `seconds` and ended `age` seconds ago.

    The node's next reading is due `interval` seconds after this one. `number` identifies the reading.
    """

    node: str
    number: int
    age: Amount
    interval: Annotated[float, Field(ge=0, le=MAX_READING_INTERVAL)]
    seconds: Amount
    left_out: Amount
    counts: tuple[QueriesByName, ...]
    answers: tuple[SentAnswers, ...] | None = None


@dataclass(frozen=True, slots=True)
class KnownDemand:
    """What a node has: the age in seconds of its reading of each node, and the version of its agreed demand."""

    ages: Mapping[str, Amount] = field(default_factory=dict)
    version: tuple[Number, Number] = NOTHING_AGREED.version


@dataclass(frozen=True, slots=True)
class DemandNews:
    """What another node lacks."""

    readings: tuple[SentReading, ...] = ()
    agreed: SentDemand | None = None


KNOWN_DEMAND = TypeAdapter(KnownDemand)
DEMAND_NEWS = TypeAdapter(DemandNews)


def known_demand(node: Node) -> KnownDemand:
    """Which readings and which agreed demand this node has."""
    now = node.traffic.queries.clock()
    ages = {name: now - reading.taken_at for name, reading in node.traffic.queries.readings.items()}
    return KnownDemand(ages, node.traffic.agreement.newest.version)


async def wait_for_news(node: Node, known: KnownDemand, known_at: float, within: float) -> bool:
    """Waits until `news_for` may have something. Returns False after `within` seconds."""
    next_news = node.traffic.demand_news.next_event()
    if node.traffic.agreement.newest.version > known.version or _newer_readings(node, known, known_at):
        return True
    return await is_set_within(next_news, within)


async def news_for(node: Node, known: KnownDemand, known_at: float) -> DemandNews:
    """The news for another node. `known` is what that node had at the monotonic time `known_at`."""
    return await compose_news(node, _newer_readings(node, known, known_at), known.version)


async def compose_news(node: Node, readings: Iterable[Reading], others_version: tuple[int, int]) -> DemandNews:
    """A message with these readings, and with the agreed demand if it is newer than the other node's."""
    agreed = node.traffic.agreement.newest

    def compose() -> DemandNews:
        sent_demand = _sent_demand(agreed) if agreed.version > others_version else None
        return DemandNews(
            tuple(_sent_reading(reading, node.traffic.queries.clock()) for reading in readings), sent_demand
        )

    return await asyncio.to_thread(compose)


def _sent_demand(agreed: AgreedDemand) -> SentDemand:
    demand = agreed.demand
    rates = _grouped(demand.rates)
    return SentDemand(agreed.version, rates, demand.capacities, demand.ceilings, demand.too_coarse, demand.salts)


def _grouped(counts: Counts) -> tuple[QueriesByName, ...]:
    return tuple(QueriesByName(lines, queries) for lines, queries in by_lines(counts).items())


def _ungrouped(groups: Iterable[QueriesByName]) -> Counts:
    return {(key, group.lines): queries for group in groups for key, queries in group.queries.items()}


def _newer_readings(node: Node, known: KnownDemand, known_at: float) -> list[Reading]:
    """The readings that another node lacks. A reading whose queries have left the window is not passed on."""
    now = node.traffic.queries.clock()
    newer = []
    for name, reading in node.traffic.queries.readings.items():
        known_reading_at = known_at - known.ages.get(name, math.inf)
        is_lacking = reading.taken_at > known_reading_at + MIN_AGE_DIFFERENCE
        if is_lacking and reading.weight(now):
            newer.append(reading)
    return newer


def _sent_reading(reading: Reading, now: float) -> SentReading:
    counted = reading.counted
    return SentReading(
        node=reading.node,
        number=reading.number,
        age=now - reading.taken_at,
        interval=reading.interval,
        seconds=counted.seconds,
        left_out=counted.left_out,
        counts=_grouped(counted.counts),
        answers=None if counted.answers is None else _sent_answers(counted.answers),
    )


def _sent_answers(answers: Answers) -> tuple[SentAnswers, ...]:
    groups: dict[tuple[float, bool, bool], dict[str, Mapping[str, float]]] = {}
    for key, given in answers.items():
        group = groups.setdefault((given.seconds, given.is_current, given.is_restarted), {})
        group[key] = {name: round(rate, 4) for name, rate in given.rates.items()}
    return tuple(SentAnswers(*period, rates) for period, rates in groups.items())


def _answers_of(groups: Iterable[SentAnswers], taken_at: float) -> Answers:
    return {
        key: Given(rates, taken_at - group.seconds, group.seconds, group.is_current, is_restarted=group.is_restarted)
        for group in groups
        for key, rates in group.rates.items()
    }


def take_news(node: Node, news: DemandNews) -> None:
    """Keeps the parts of a message that are newer than what this node has."""
    now = node.traffic.queries.clock()
    node.traffic.queries.take(_reading_of(reading, now) for reading in news.readings)
    if sent := news.agreed:
        demand = Demand(_ungrouped(sent.rates), sent.capacities, sent.ceilings, sent.too_coarse, sent.salts)
        node.traffic.agreement.take(AgreedDemand(Version(*sent.version), demand))


def _reading_of(sent: SentReading, now: float) -> Reading:
    taken_at = now - sent.age
    answers = None if sent.answers is None else _answers_of(sent.answers, taken_at)
    counted = Counted(sent.seconds, _ungrouped(sent.counts), sent.left_out, answers=answers)
    return Reading(sent.node, sent.number, taken_at, sent.interval, counted)
