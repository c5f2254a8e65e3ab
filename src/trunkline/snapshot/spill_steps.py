"""Moves the demand that spill-over uses towards the measured demand, slowly enough for the caches of resolvers.

A resolver keeps an answer for a TTL, so new shares show their effect only after that time. Shares that followed every
measurement would swing. A failure is not slowed down: it changes the shares at once, with the same demand.
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from functools import cached_property
from math import exp, fsum, inf
from typing import NamedTuple

from trunkline.documents.capacity import states_utilisation
from trunkline.documents.config import Config
from trunkline.health.availability import Availability
from trunkline.health.demand import MIN_LEARNED_CAPACITY, NO_DEMAND, Demand, Lines, Rates
from trunkline.snapshot.competitions import Competition, Competitions
from trunkline.snapshot.compile import Compiled, Compiler, steered_key
from trunkline.snapshot.spill import SpillOver, SpillState, has_spill
from trunkline.steering.choice import Choice
from trunkline.steering.shares import shares
from trunkline.steering.spill_choices import Choices, Portions, loads_of

MAX_STEP = 0.1
"""The largest part of a class of clients that one step moves."""

DEAD_BAND = 0.03
"""Shares stay while the figures for a full address are off by less than this part of its capacity."""

WIDE_DEAD_BAND = 0.1
"""Like DEAD_BAND, for an address with room. Its figures matter only at the next failure."""

SMOOTHING_TTLS = 2
MAX_SMOOTHING_SECONDS = 120.0
"""Queries fluctuate, so rates are averaged over this many TTLs, but not over more than this many seconds."""

MAX_WAITS = 3
"""A step waits until the shares have stayed the same for a TTL, but for at most this many TTLs. Otherwise a flapping
server or frequent new names would stop all steps."""

BISECTIONS = 6
"""How often the length of a step is halved in the search for the longest permitted one."""

MIN_UTILISATION = 0.2
"""A lower utilisation says little about the capacity, because an idle server has some load too."""

NEARLY_FULL = 0.9
"""During a spill, a utilisation between this and 1 changes nothing. Some resolvers keep answers for several TTLs, so a
server may not yet get all the clients that were assigned to it."""

MIN_LEARNED_SHARE = 0.01
"""A learned capacity is at least this part of the queries of its competition. So a server that was busy for another
reason keeps a few clients, from which its capacity can be learned again."""

RATE_DIGITS = 3
"""Rates are rounded to this many decimal places, which keeps the messages between nodes short."""


class _Observation(NamedTuple):
    """A competition at the time `at`."""

    at: float
    choices: Sequence[Choices]
    """The published choices of its competitors."""
    shares_since: float
    """The time at which the shares of these choices were first seen."""
    waiting_since: float
    """The time at which the shares first changed after they had settled."""
    average: Demand
    """A moving average of the measured rates."""

    def followed_by(self, latest: _Observation, ttl: int, delay: float) -> _Observation:
        """Returns `latest`, with the times and the moving average carried on from this earlier observation."""
        has_changed = _largest_move(self.choices, latest.choices) > 0
        seconds = min(SMOOTHING_TTLS * ttl, MAX_SMOOTHING_SECONDS)
        weight = 1 - exp((self.at - latest.at) / seconds)
        return latest._replace(
            shares_since=latest.at if has_changed else self.shares_since,
            waiting_since=latest.at if has_changed and self.is_settled(delay) else self.waiting_since,
            average=_between(self.average, latest.average, weight),
        )

    def is_settled(self, delay: float) -> bool:
        """Whether a step is permitted now. `delay` is the seconds that new shares need to show their effect."""
        return self.at - self.shares_since >= delay or self.at - self.waiting_since >= MAX_WAITS * delay


class Pacer:
    """Decides the next demand. A node keeps a single Pacer, because it remembers when the shares last changed."""

    def __init__(self) -> None:
        self._competitions = Competitions()
        self._observations: dict[str, _Observation] = {}
        """By the first address of each competition."""

    def is_needed(self, config: Config) -> bool:
        """Whether any access domain has spill-over and an address that can be full."""
        self._competitions = self._competitions.of(config)
        return bool(self._competitions.all)

    def next_demand(
        self,
        compiler: Compiler,
        compiled: Compiled,
        availability: Availability,
        measured: Rates,
        utilisation: Mapping[str, float],
        now: float,
    ) -> Demand | None:
        """The demand to publish in place of `compiled.demand`; None if the demand stays the same.

        `measured` are the queries of all nodes, `utilisation` is what servers state, and `now` is a monotonic time.
        """
        agreed = compiled.demand
        self._competitions = compiled.spill.competitions if agreed else self._competitions
        if not self.is_needed(compiled.config):
            return NO_DEMAND if agreed else None
        spill_over = SpillOver(compiled.config, availability, compiler.clients)
        measured_demand = Demand(measured)
        former_observations = self._observations
        self._observations = {}
        rates: dict[tuple[str, Lines], Sequence[float]] = {}
        capacities: dict[str, float] = {}
        for competition in self._competitions.all:
            present = [compiled.choices.get(competitor.domain.key, {}) for competitor in competition.competitors]
            ttl = competition.longest_ttl(compiled.config)
            delay = ttl + competition.longest_check_interval(compiled.config)
            observation = _Observation(now, present, now, now, _part_for(competition, measured_demand))
            if former := former_observations.get(competition.addresses[0]):
                observation = former.followed_by(observation, ttl, delay)
            observation = observation._replace(average=_under_present_lines(observation.average, compiled))
            self._observations[competition.addresses[0]] = observation
            step = _Step(spill_over, compiled.spill, competition, present, _part_for(competition, agreed))
            demand = step.towards(observation.average, utilisation, is_settled=observation.is_settled(delay))
            rates |= {name: _rounded(line_rates) for name, line_rates in demand.rates.items()}
            capacities |= demand.capacities
        if rates == agreed.rates and capacities == agreed.capacities:
            return None
        return Demand(rates, capacities)


@dataclass(frozen=True)
class _Step:
    """One step for one competition. `present` are the published choices of its competitors."""

    spill_over: SpillOver
    state: SpillState
    competition: Competition
    present: Sequence[Choices]
    agreed: Demand

    def towards(self, measured: Demand, utilisation: Mapping[str, float], *, is_settled: bool) -> Demand:
        """The next demand. `is_settled` says whether the figures already show the effect of the present shares."""
        if self._spills and not is_settled:
            return self.agreed
        learned = self._learned(measured, utilisation if is_settled else {})
        target = Demand(measured.rates, learned)
        will_spill = any(map(has_spill, self._choices_with(target)))
        if not (will_spill or self._spills):
            return target
        if not is_settled or (will_spill and not self._is_off(target)):
            return self.agreed
        return self._longest_step(target)

    @cached_property
    def _spills(self) -> bool:
        return any(map(has_spill, self.present))

    @cached_property
    def _usual(self) -> Sequence[Portions]:
        pairs = zip(self.competition.competitors, self.present, strict=True)
        return [self.state.portions_of(competitor.domain, choices) for competitor, choices in pairs]

    @cached_property
    def _published(self) -> Sequence[Portions]:
        pairs = zip(self._usual, self.present, strict=True)
        return [Portions(usual.domain, choices) if has_spill(choices) else usual for usual, choices in pairs]

    def _choices_with(self, demand: Demand) -> list[Choices]:
        return self.spill_over.divide(self.competition, self._usual, demand)

    def _loads(self, demand: Demand) -> Mapping[str, float]:
        """The queries per second of each address, with the present shares."""
        pairs = zip(self.competition.competitors, self._published, strict=True)
        claims = [competitor.claim(clients, demand, self.spill_over.clients) for competitor, clients in pairs]
        return loads_of(claims, self.spill_over.config, self.spill_over.availability)

    def _learned(self, measured: Demand, utilisation: Mapping[str, float]) -> dict[str, float]:
        """The capacities that follow from the stated utilisation. An address without a usable figure keeps the capacity
        that was learned before."""
        config = self.spill_over.config
        names = [name for name in self.competition.addresses if states_utilisation(config.addresses[name], config)]
        learned = {name: self.agreed.capacities[name] for name in names if name in self.agreed.capacities}
        stating = [name for name in names if name in utilisation]
        if self._spills:
            stating = [name for name in stating if not (name in learned and NEARLY_FULL <= utilisation[name] < 1)]
        loads = self._loads(measured) if stating else {}
        floor = MIN_LEARNED_SHARE * fsum(loads.values())
        for name in stating if floor else ():
            load = loads.get(name, 0.0)
            used = utilisation[name]
            if used >= 1 or (used >= MIN_UTILISATION and load >= floor / 2):
                learned[name] = max(load / used, floor, 2 * MIN_LEARNED_CAPACITY)  # steps may round it down
            elif used < NEARLY_FULL and load < floor / 2 and learned.get(name, inf) <= 2 * floor:
                del learned[name]  # it is no longer busy, and has too few clients to learn from
            elif used < MIN_UTILISATION and name in learned:
                learned[name] = max(learned[name], load / MIN_UTILISATION)
        return learned

    def _is_off(self, target: Demand) -> bool:
        """Whether some address is fuller or emptier than the figures in use say, by more than the dead band."""
        assumed = self._utilisation(self.agreed)
        real = self._utilisation(target)
        for name in real:
            is_full = max(real[name], assumed[name]) > 1 - DEAD_BAND
            if abs(real[name] - assumed[name]) > (DEAD_BAND if is_full else WIDE_DEAD_BAND):
                return True
        return False

    def _utilisation(self, demand: Demand) -> dict[str, float]:
        loads = self._loads(demand)
        capacities = self.competition.capacities(self.spill_over.config, demand)
        return {name: loads.get(name, 0.0) / capacity for name, capacity in capacities.items()}

    def _longest_step(self, target: Demand) -> Demand:
        """The demand closest to `target` that moves at most MAX_STEP of any class of clients. If even the shortest step
        moves more, as it can for a class with very few queries, that step is taken."""
        if self._is_small(target):
            return target
        permitted = 0.0
        too_long = 1.0
        for _ in range(BISECTIONS):
            length = (permitted + too_long) / 2
            if self._is_small(_between(self.agreed, target, length)):
                permitted = length
            else:
                too_long = length
        return _between(self.agreed, target, permitted or too_long)

    def _is_small(self, demand: Demand) -> bool:
        return _largest_move(self.present, self._choices_with(demand)) <= MAX_STEP


def _part_for(competition: Competition, demand: Demand) -> Demand:
    """The figures that concern a competition."""
    rates = {}
    for competitor in competition.competitors:
        for key in competitor.keys:
            for lines in demand.lines_by_key.get(key, ()):
                rates[key, lines] = tuple(demand.rates[key, lines])
    capacities = {name: demand.capacities[name] for name in competition.addresses if name in demand.capacities}
    return Demand(rates, capacities)


def _under_present_lines(demand: Demand, compiled: Compiled) -> Demand:
    """The demand with all queries moved to the lines under which each access domain is counted now.

    Before a change, an access domain may have been counted under other lines. Those older queries are divided among the
    present lines in the same proportion as the newer queries. That is a far better guess than the size of networks.
    """
    rates = dict(demand.rates)
    for key, all_lines in demand.lines_by_key.items():
        entry = compiled.snapshot.steered.get(steered_key(key)) if len(all_lines) > 1 else None
        present = demand.rates.get((key, entry.plan.lines), ()) if entry else ()
        if entry and any(present):
            total = fsum(rate for lines in all_lines for rate in rates.pop((key, lines)))
            rates[key, entry.plan.lines] = tuple([rate * total / fsum(present) for rate in present])
    return Demand(rates)


def _between(start: Demand, end: Demand, length: float) -> Demand:
    """Interpolates between two demands. A `length` of 0 gives `start`, and 1 gives `end`. If the demands have
    capacities, `length` must lie between these two."""

    def mixed(first: float, last: float) -> float:
        return first * (1 - length) + last * length

    rates = {}
    for key, lines in start.rates.keys() | end.rates.keys():
        zeros = (0.0,) * len(lines)
        mixed_rates = tuple(map(mixed, start.rates.get((key, lines), zeros), end.rates.get((key, lines), zeros)))
        if (key, lines) in end.rates or round(max(mixed_rates), RATE_DIGITS):
            rates[key, lines] = mixed_rates
    # Inverse capacities are mixed, because an unknown capacity is infinite.
    capacities = {}
    for name in start.capacities.keys() | end.capacities.keys():
        inverse = mixed(1 / start.capacities.get(name, inf), 1 / end.capacities.get(name, inf))
        capacities[name] = 1 / inverse
    return Demand(rates, capacities)


def _rounded(rates: Sequence[float]) -> Sequence[float]:
    return tuple([round(rate, RATE_DIGITS) for rate in rates])


def _largest_move(before: Sequence[Choices], after: Sequence[Choices]) -> float:
    """The largest part of a class of clients that gets another address; 1 if the classes themselves differ."""
    if len(before) != len(after):
        return 1.0
    largest = 0.0
    for old, new in zip(before, after, strict=True):
        if old.keys() != new.keys():
            return 1.0
        moves = (_moved_part(old[view], new[view]) for view in new if old[view] is not new[view])
        largest = max(largest, max(moves, default=0.0))
    return largest


def _moved_part(old: Choice, new: Choice) -> float:
    old_parts = {(share.pool, share.address): share.part for share in shares(old)}
    gains = (share.part - old_parts.get((share.pool, share.address), 0.0) for share in shares(new))
    return fsum(gain for gain in gains if gain > 0)
