"""Applies spill-over while answers are compiled, to the competitions that a change touches."""

from __future__ import annotations

from collections.abc import Callable, Collection, Mapping, Sequence
from dataclasses import dataclass, field
from typing import NamedTuple

from trunkline.documents.access_domain import AccessDomain
from trunkline.documents.config import Config
from trunkline.documents.field_problem import internal_error
from trunkline.health.availability import Availability
from trunkline.health.demand import NO_DEMAND, Demand
from trunkline.reasons.reason import Reason
from trunkline.snapshot.competitions import Competition, Competitions
from trunkline.snapshot.counted_clients import CountedClients
from trunkline.steering.candidates import AnswerKey, answer_key
from trunkline.steering.spill_choices import Choices, Portions, spill_over


@dataclass(frozen=True)
class SpillState:
    """The inputs from which a compilation's shares were computed, and the access domains in which clients spill."""

    demand: Demand = NO_DEMAND
    competitions: Competitions = field(default_factory=Competitions)
    spilling: frozenset[str] = frozenset()
    """The keys of the access domains that send some clients elsewhere."""
    failures: Mapping[str, Reason] = field(default_factory=dict)
    """Internal errors, by the key of a competition's first access domain. Such a competition has no spill-over."""
    clients: CountedClients | None = field(default=None, compare=False)
    """Relates the demand to classes of clients; None without a demand."""
    portions: Mapping[str, Portions] = field(default_factory=dict, compare=False)
    """The clients of each competitor without spill-over, by the key of its first access domain."""

    def portions_of(self, domain: AccessDomain, choices: Choices) -> Portions:
        """The clients of an access domain, as they are divided without spill-over. `choices` must be the access
        domain's choices in the compilation that this state belongs to."""
        return self.portions.get(domain.key) or Portions(domain, without_spill(choices))


class SpillChange(NamedTuple):
    """The new state, the choices that were made on the way, and the access domains whose shares have changed."""

    state: SpillState
    choices: Mapping[AnswerKey, Choices]
    keys: frozenset[str]


@dataclass(frozen=True)
class SpillOver:
    """Computes shares for one configuration and availability."""

    config: Config
    availability: Availability
    clients: CountedClients

    def divide(self, competition: Competition, usual: Sequence[Portions], demand: Demand) -> list[Choices]:
        """The choices of each competitor. `usual` has their clients without spill-over."""
        pairs = zip(competition.competitors, usual, strict=True)
        claims = [competitor.claim(portions, demand, self.clients) for competitor, portions in pairs]
        return spill_over(claims, competition.capacities(self.config, demand), self.config, self.availability)

    def update(
        self,
        before: SpillState,
        former_choices: Mapping[str, Choices],
        demand: Demand,
        keys: Collection[str],
        choose: Callable[[AccessDomain], Choices],
    ) -> SpillChange:
        """The shares after a change of the demand, or of the access domains with these `keys`. `choose` returns the
        choices of an access domain without spill-over."""
        if not demand:
            return SpillChange(SpillState(demand), {}, before.spilling)
        keys = set(keys)
        competitions = before.competitions.of(self.config)
        keeps_others = competitions is before.competitions and demand is before.demand
        spilling = set(before.spilling) if keeps_others else set()
        failures = dict(before.failures) if keeps_others else {}
        portions = dict(before.portions) if keeps_others else {}
        choices_by_answers: dict[AnswerKey, Choices] = {}
        changed: set[str] = set()

        def usual_portions(domain: AccessDomain) -> Portions:
            former = former_choices.get(domain.key)
            if former and domain.key not in keys:
                return before.portions_of(domain, former)
            return Portions(domain, choose(domain))

        for competition in competitions.all:
            competitors = competition.competitors
            if keeps_others and all(keys.isdisjoint(competitor.keys) for competitor in competitors):
                continue
            for competitor in competitors:
                spilling.difference_update(competitor.keys)
                portions.pop(competitor.domain.key, None)
            first_key = competitors[0].domain.key
            failures.pop(first_key, None)
            try:
                usual = [usual_portions(competitor.domain) for competitor in competitors]
                divided = self.divide(competition, usual, demand)
            except Exception as error:  # failover must work nevertheless
                failures[first_key] = internal_error(error)
                continue
            portions |= {clients.domain.key: clients for clients in usual}
            for competitor, choices in zip(competitors, divided, strict=True):
                spills = has_spill(choices)
                if spills or competitor.domain.key in keys:
                    choices_by_answers[answer_key(competitor.domain, self.config)] = choices
                if spills:
                    spilling.update(competitor.keys)
                    changed.update(_with_other_choices(competitor.keys, former_choices, choices))
        changed |= before.spilling - spilling
        state = SpillState(demand, competitions, frozenset(spilling), failures, self.clients, portions)
        return SpillChange(state, choices_by_answers, frozenset(changed))


def has_spill(choices: Choices) -> bool:
    """Whether some clients are sent elsewhere."""
    return any(choice.spill for choice in choices.values())


def without_spill(choices: Choices) -> Choices:
    """Returns the choices as they would be without spill-over."""
    return {view: choice.usual for view, choice in choices.items()} if has_spill(choices) else choices


def _with_other_choices(keys: Sequence[str], former_choices: Mapping[str, Choices], choices: Choices) -> list[str]:
    """The keys whose former choices differ from `choices`. Most keys share one `Choices` object, so each object is
    compared only once."""
    former_by_key = {key: former_choices.get(key) for key in keys}
    distinct = {id(former): former for former in former_by_key.values()}
    different = {identity for identity, former in distinct.items() if former != choices}
    return [key for key, former in former_by_key.items() if id(former) in different]
