"""Moves the demand that spill-over uses towards the measured demand, slowly enough for the caches of resolvers.

A resolver keeps an answer for a TTL, so new shares show their effect only after that time. Shares that followed every
measurement would swing. A failure is not slowed down: it changes the shares at once, with the same demand.
"""

from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass, replace
from math import exp, fsum, inf
from typing import NamedTuple

from trunkline.documents.config import Config
from trunkline.health.availability import Availability
from trunkline.health.demand import NO_DEMAND, Demand, Lines, Rates
from trunkline.health.given import Answers, Given
from trunkline.snapshot.competitions import Competition, Competitions
from trunkline.snapshot.compile import Compiled, Compiler, steered_key
from trunkline.snapshot.large_networks import Sampled
from trunkline.snapshot.spill import SpillOver, has_spill
from trunkline.snapshot.spill_corrections import OVERLOADED, Correction, Corrector, Figures
from trunkline.snapshot.spill_figures import CompetitionLoads, CountedAnswers
from trunkline.snapshot.spill_salts import with_best_salt
from trunkline.steering.choice import Choice
from trunkline.steering.shares import shares
from trunkline.steering.spill_choices import Choices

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

MAX_COUNTED_SECONDS = 50.0
"""Answers are counted for a TTL after new shares, so that every resolver has asked, but for at most this long."""

MAX_COUNT_DELAY = 20.0
"""Seconds for which a step that is due waits for the counted answers. It would otherwise restart their count."""

RATE_DIGITS = 3
"""Rates are rounded to this many decimal places, which keeps the messages between nodes short."""


class Measured(NamedTuple):
    """What all nodes have counted, and what servers state."""

    rates: Rates
    utilisation: Mapping[str, float] = {}
    """By address."""
    answers: Answers = frozendict()
    sampled: Callable[[], Sampled] = dict
    """Returns the queries that the deciding node has sampled. It is called only when shares are corrected."""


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
    changed_at: float = -inf
    """The time at which the shares were last seen to change."""
    corrector: Corrector = Corrector()

    def followed_by(self, latest: _Observation, ttl: int, delay: float) -> _Observation:
        """Returns `latest`, with the times and the moving average carried on from this earlier observation."""
        has_changed = _largest_move(self.choices, latest.choices) > 0
        seconds = min(SMOOTHING_TTLS * ttl, MAX_SMOOTHING_SECONDS)
        weight = 1 - exp((self.at - latest.at) / seconds)
        return latest._replace(
            shares_since=latest.at if has_changed else self.shares_since,
            waiting_since=latest.at if has_changed and self.is_settled(delay) else self.waiting_since,
            average=_between(self.average, latest.average, weight),
            changed_at=latest.at if has_changed else self.changed_at,
            corrector=self.corrector,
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
        self, compiler: Compiler, compiled: Compiled, availability: Availability, measured: Measured, now: float
    ) -> Demand | None:
        """The demand to publish in place of `compiled.demand`; None if it stays the same. `now` is a monotonic time."""
        agreed = compiled.demand
        self._competitions = compiled.spill.competitions if agreed else self._competitions
        if not self.is_needed(compiled.config):
            return NO_DEMAND if agreed else None
        spill_over = SpillOver(compiled.config, availability, compiler.clients)
        measured_demand = Demand(measured.rates)
        former_observations = self._observations
        self._observations = {}
        demands = []
        for competition in self._competitions.all:
            present = [compiled.choices.get(competitor.domain.key, {}) for competitor in competition.competitors]
            ttl = competition.longest_ttl(compiled.config)
            delay = ttl + competition.longest_check_interval(compiled.config)
            observation = _Observation(now, present, now, now, _part_for(competition, measured_demand))
            if former := former_observations.get(competition.addresses[0]):
                observation = former.followed_by(observation, ttl, delay)
            observation = observation._replace(average=_under_present_lines(observation.average, compiled))
            loads = CompetitionLoads(spill_over, compiled.spill, competition, present, _part_for(competition, agreed))
            corrector, demand = _Step(loads, observation, measured, ttl, delay).decide()
            self._observations[competition.addresses[0]] = observation._replace(corrector=corrector)
            demands.append(demand)
        joined = _joined(demands)
        return None if _figures_of(joined) == _figures_of(agreed) else joined


@dataclass(frozen=True)
class _Step:
    """One step for one competition. `delay` is the seconds that new shares need to show their effect."""

    loads: CompetitionLoads
    observation: _Observation
    measured: Measured
    ttl: int
    delay: float

    def decide(self) -> Correction:
        """The next demand. An overload that the shares cause is corrected first; otherwise the demand is followed."""
        observation = self.observation
        corrector = observation.corrector
        agreed = self.loads.agreed
        answers = self._answers()
        are_counted = self._are_current(answers)
        is_settled = observation.is_settled(self.delay if are_counted else self.delay + MAX_COUNT_DELAY)
        if self.loads.spills and not is_settled:
            return Correction(corrector, agreed)
        # New capacities would move a resolver that fits nowhere to another server.
        stated = self.measured.utilisation if is_settled and not agreed.too_coarse else {}
        learned = self.loads.learned(observation.average, stated)
        target = replace(agreed, rates=observation.average.rates, capacities=learned)
        counted = CountedAnswers.of(answers if are_counted else ())
        is_due = is_settled and observation.at - corrector.acted_at >= self.delay
        if not (is_due and self._may_need_correction(counted)):
            return Correction(replace(corrector, overloaded_since={}), self._towards(target, is_settled=is_settled))
        figures = self._figures(target, counted)
        corrector = corrector.observed(figures)
        if correction := corrector.after_overload(agreed, learned, figures):
            return self._with_best_salt(correction)
        demand = self._towards(target, is_settled=True)
        moves_clients = demand is not agreed and _largest_move(self.loads.present, self.loads.choices_with(demand))
        if moves_clients or not figures.total:
            return Correction(corrector, demand)
        return corrector.without_overload(demand, figures)

    def _with_best_salt(self, correction: Correction) -> Correction:
        trials = correction.corrector.trials
        if not trials:  # the search has ended
            return correction
        demand = with_best_salt(correction.demand, self.loads, trials, self.measured.sampled())
        return correction._replace(demand=demand)

    def _answers(self) -> list[Given]:
        answers = self.measured.answers
        keys = (key for competitor in self.loads.competition.competitors for key in competitor.keys)
        return [answers[key] for key in keys if key in answers]

    def _are_current(self, answers: Sequence[Given]) -> bool:
        seconds = min(self.ttl, MAX_COUNTED_SECONDS)
        return all(given.is_current and given.seconds >= seconds for given in answers)

    def _may_need_correction(self, answers: CountedAnswers) -> bool:
        """A quick test, because `_figures` is slow with many names."""
        loads = self.loads
        utilisation = self.measured.utilisation
        states_overload = any(utilisation.get(name, 0.0) > OVERLOADED for name in loads.competition.addresses)
        is_corrected = bool(loads.agreed.ceilings or loads.agreed.too_coarse)
        return is_corrected or states_overload or loads.exceeds_capacity(answers)

    def _figures(self, target: Demand, answers: CountedAnswers) -> Figures:
        loads = self.loads
        utilisation = self.measured.utilisation
        stated = {name: utilisation[name] for name in loads.competition.addresses if name in utilisation}
        counted, counted_overloads = loads.counted(answers, target)
        intended = loads.intended(loads.agreed)
        intended_total = fsum(intended.values())
        parts = {name: load / intended_total for name, load in intended.items() if load}
        stated_overloads = {name: used for name, used in stated.items() if used > OVERLOADED and name in parts}
        excess = loads.excess(counted_overloads, loads.agreed)
        for name, factor in loads.excess(stated_overloads, target).items():
            excess[name] = max(factor, excess.get(name, 0.0))
        usual = loads.usual(target)
        return Figures(
            now=self.observation.at,
            step_seconds=self.delay,
            changed_at=self.observation.changed_at,
            total=fsum(usual.values()),
            usual=usual,
            parts=parts,
            capacities=loads.capacities(target),
            used={name: max(counted.get(name, 0.0), stated.get(name, 0.0)) for name in {*counted, *stated}},
            stated=stated.keys(),
            excess={name: factor for name, factor in excess.items() if name in parts},
        )

    def _towards(self, target: Demand, *, is_settled: bool) -> Demand:
        """The demand after a small step. `is_settled` says whether the figures show the effect of the shares."""
        will_spill = any(map(has_spill, self.loads.choices_with(target)))
        if not (will_spill or self.loads.spills):
            return target
        if not is_settled or (will_spill and not self._is_off(target)):
            return self.loads.agreed
        return self._longest_step(target)

    def _is_off(self, target: Demand) -> bool:
        """Whether some address is fuller or emptier than the figures in use say, by more than the dead band."""
        assumed = self._utilisation(self.loads.agreed)
        real = self._utilisation(target)
        for name in real:
            is_full = max(real[name], assumed[name]) > 1 - DEAD_BAND
            if abs(real[name] - assumed[name]) > (DEAD_BAND if is_full else WIDE_DEAD_BAND):
                return True
        return False

    def _utilisation(self, demand: Demand) -> dict[str, float]:
        loads = self.loads.intended(demand)
        capacities = self.loads.capacities(demand)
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
            if self._is_small(_between(self.loads.agreed, target, length)):
                permitted = length
            else:
                too_long = length
        return _between(self.loads.agreed, target, permitted or too_long)

    def _is_small(self, demand: Demand) -> bool:
        return _largest_move(self.loads.present, self.loads.choices_with(demand)) <= MAX_STEP


def _part_for(competition: Competition, demand: Demand) -> Demand:
    """The figures that concern a competition."""
    rates = {}
    for competitor in competition.competitors:
        for key in competitor.keys:
            for lines in demand.lines_by_key.get(key, ()):
                rates[key, lines] = tuple(demand.rates[key, lines])
    capacities = {name: demand.capacities[name] for name in competition.addresses if name in demand.capacities}
    ceilings = {name: demand.ceilings[name] for name in competition.addresses if name in demand.ceilings}
    salts = {name: demand.salts[name] for name in competition.addresses if name in demand.salts}
    return Demand(rates, capacities, ceilings, demand.too_coarse.intersection(competition.addresses), salts)


def _joined(demands: Sequence[Demand]) -> Demand:
    """The demand of all competitions."""
    rates: dict[tuple[str, Lines], Sequence[float]] = {}
    capacities: dict[str, float] = {}
    ceilings: dict[str, float] = {}
    too_coarse: set[str] = set()
    salts: dict[str, int] = {}
    for demand in demands:
        rates |= {name: _rounded(line_rates) for name, line_rates in demand.rates.items()}
        capacities |= demand.capacities
        ceilings |= demand.ceilings
        too_coarse |= demand.too_coarse
        salts |= demand.salts
    return Demand(rates, capacities, ceilings, frozenset(too_coarse), salts)


def _figures_of(demand: Demand) -> tuple[object, ...]:
    return demand.rates, demand.capacities, demand.ceilings, demand.too_coarse, demand.salts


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
        mixed_rates = tuple(
            map(mixed, start.rates.get((key, lines), zeros), end.rates.get((key, lines), zeros), strict=False)
        )
        if (key, lines) in end.rates or round(max(mixed_rates), RATE_DIGITS):
            rates[key, lines] = mixed_rates
    # Inverse capacities are mixed, because an unknown capacity is infinite.
    capacities = {}
    for name in start.capacities.keys() | end.capacities.keys():
        inverse = mixed(1 / start.capacities.get(name, inf), 1 / end.capacities.get(name, inf))
        capacities[name] = 1 / inverse
    return replace(end, rates=rates, capacities=capacities)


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
    if old.takes_salt and new.takes_salt and old.pools[0].salt != new.pools[0].salt:
        return 1.0
    old_parts = {(share.pool, share.address): share.part for share in shares(old)}
    gains = (share.part - old_parts.get((share.pool, share.address), 0.0) for share in shares(new))
    return fsum(gain for gain in gains if gain > 0)
