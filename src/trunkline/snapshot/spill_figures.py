"""The loads of a competition: those that its shares are meant to give, and those that are counted or stated."""

from collections import defaultdict
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass, replace
from functools import cached_property
from math import fsum, inf, sqrt
from typing import NamedTuple

from trunkline.documents.capacity import states_utilisation
from trunkline.health.demand import MIN_LEARNED_CAPACITY, Demand
from trunkline.health.given import Given
from trunkline.snapshot.competitions import Competition
from trunkline.snapshot.spill import SpillOver, SpillState, has_spill
from trunkline.snapshot.spill_corrections import NEARLY_FULL, OVERLOADED
from trunkline.steering.spill_choices import Choices, Claim, Portions, loads_of

MIN_UTILISATION = 0.2
"""A lower utilisation says little about the capacity, because an idle server has some load too."""

MIN_LEARNED_SHARE = 0.01
"""A learned capacity is at least this part of the queries of its competition. So a server that was busy for another
reason keeps a few clients, from which its capacity can be learned again."""

DEVIATIONS = 2
"""Counted answers prove an overload if they exceed the capacity by this many standard deviations of chance."""

MAX_SURGE = 1.2
"""If there are this many times as many answers as the agreed demand says, the demand has to catch up first."""


class CountedAnswers(NamedTuple):
    """The answers of several access domains, by address: how many there were per second, and how many in all."""

    rates: Mapping[str, float]
    counts: Mapping[str, float]

    @classmethod
    def of(cls, answers: Iterable[Given]) -> CountedAnswers:
        """Adds up the answers of access domains."""
        rates: defaultdict[str, float] = defaultdict(float)
        counts: defaultdict[str, float] = defaultdict(float)
        for given in answers:
            for name, rate in given.rates.items():
                rates[name] += rate
                counts[name] += rate * given.seconds
        return cls(dict(rates), dict(counts))


@dataclass(frozen=True)
class CompetitionLoads:
    """One competition with its `agreed` demand. `present` are the published choices of its competitors."""

    spill_over: SpillOver
    state: SpillState
    competition: Competition
    present: Sequence[Choices]
    agreed: Demand

    @cached_property
    def spills(self) -> bool:
        """Whether some clients are sent elsewhere now."""
        return any(map(has_spill, self.present))

    def choices_with(self, demand: Demand) -> list[Choices]:
        """The choices of the competitors for another demand."""
        return self.spill_over.divide(self.competition, self._usual, demand)

    def capacities(self, demand: Demand) -> dict[str, float]:
        """The configured or learned capacity of each address."""
        return self.competition.capacities(self.spill_over.config, demand)

    def intended(self, demand: Demand) -> Mapping[str, float]:
        """The queries per second that the present shares are meant to give each address."""
        return self._loads(self._published, demand)

    def intended_by(self, all_choices: Sequence[Choices], demand: Demand) -> Mapping[str, float]:
        """Like `intended`, for other choices of the competitors."""
        return self._loads(self._portions_with(all_choices), demand)

    def usual(self, demand: Demand) -> Mapping[str, float]:
        """The queries per second of each address without spill-over."""
        return self._loads(self._usual, demand)

    def learned(self, measured: Demand, utilisation: Mapping[str, float]) -> dict[str, float]:
        """The capacities that follow from the stated utilisation. An address without a usable figure keeps the capacity
        that was learned before."""
        config = self.spill_over.config
        names = [name for name in self.competition.addresses if states_utilisation(config.addresses[name], config)]
        learned = {name: self.agreed.capacities[name] for name in names if name in self.agreed.capacities}
        stating = [name for name in names if name in utilisation]
        if self.spills:
            resting = {name for name in stating if name in learned and NEARLY_FULL <= utilisation[name] <= OVERLOADED}
            stating = [name for name in stating if name not in resting]
        loads = self.intended(measured) if stating else {}
        floor = MIN_LEARNED_SHARE * fsum(loads.values())
        for name in stating if floor else ():
            load = loads.get(name, 0.0)
            used = utilisation[name]
            if 1 < used <= OVERLOADED:
                used = 1.0  # clients that left for so little would be called back, and leave again
            if used >= 1 or (used >= MIN_UTILISATION and load >= floor / 2):
                learned[name] = max(load / used, floor, 2 * MIN_LEARNED_CAPACITY)  # steps may round it down
            elif used < NEARLY_FULL and load < floor / 2 and learned.get(name, inf) <= 2 * floor:
                del learned[name]  # it is no longer busy, and has too few clients to learn from
            elif used < MIN_UTILISATION and name in learned:
                learned[name] = max(learned[name], load / MIN_UTILISATION)
        return learned

    def exceeds_capacity(self, answers: CountedAnswers) -> bool:
        """Whether any address has more answers than its `capacity`."""
        addresses = self.spill_over.config.addresses
        rates = answers.rates
        return any(rates.get(name, 0.0) > (addresses[name].capacity or inf) for name in self.competition.addresses)

    def counted(self, answers: CountedAnswers, measured: Demand) -> tuple[dict[str, float], dict[str, float]]:
        """Returns the counted utilisation of each address with a `capacity`, and that of the addresses whose overload
        may be a fault of the shares.

        Only the proportions of the answers are used, because the steps of the demand deal with their total.
        """
        total = fsum(answers.rates.values())
        demand = min(_total(self.agreed), _total(measured))
        used = {}
        overloaded = {}
        for name in self.competition.addresses if total else ():
            capacity = self.spill_over.config.addresses[name].capacity
            if not capacity:
                continue
            part = answers.rates.get(name, 0.0) / total
            used[name] = part * min(demand, total) / capacity
            if used[name] > OVERLOADED and total <= MAX_SURGE * demand and name in self._in_divided_classes:
                deviation = sqrt((1 - part) / answers.counts[name])
                if used[name] * (1 - DEVIATIONS * deviation) > 1:
                    overloaded[name] = used[name]
        return used, overloaded

    def excess(self, overloaded: Mapping[str, float], demand: Demand) -> dict[str, float]:
        """The utilisations in `overloaded` that better shares could lower, each divided by the unavoidable one.

        The unavoidable utilisation is above 1 if the servers are too small together, or if too few clients can move.
        """
        if not overloaded:
            return {}
        uncorrected = self.choices_with(replace(demand, ceilings={}))
        loads = self.intended_by(uncorrected, demand)
        capacities = self.capacities(demand)
        excess = {name: used / max(1.0, loads.get(name, 0.0) / capacities[name]) for name, used in overloaded.items()}
        return {name: factor for name, factor in excess.items() if factor > OVERLOADED}

    @cached_property
    def _usual(self) -> Sequence[Portions]:
        pairs = zip(self.competition.competitors, self.present, strict=True)
        return [self.state.portions_of(competitor.domain, choices) for competitor, choices in pairs]

    @cached_property
    def _published(self) -> Sequence[Portions]:
        return self._portions_with(self.present)

    def _portions_with(self, all_choices: Sequence[Choices]) -> Sequence[Portions]:
        pairs = zip(self._usual, all_choices, strict=True)
        return [Portions(usual.domain, choices) if has_spill(choices) else usual for usual, choices in pairs]

    @cached_property
    def _in_divided_classes(self) -> set[str]:
        """The addresses that share a class of clients with others. The queries of a whole class are known exactly."""
        names: set[str] = set()
        for portions in self._published:
            for shares in portions.shares(self.spill_over.config, self.spill_over.availability).values():
                names.update(share.address for share in shares if share.part < 1)
        return names

    def _loads(self, all_portions: Sequence[Portions], demand: Demand) -> Mapping[str, float]:
        spill_over = self.spill_over
        claims: list[Claim] = []
        for competitor, portions in zip(self.competition.competitors, all_portions, strict=True):
            claims.append(competitor.claim(portions, demand, spill_over.clients))
        return loads_of(claims, spill_over.config, spill_over.availability)


def _total(demand: Demand) -> float:
    return fsum(map(fsum, demand.rates.values()))
