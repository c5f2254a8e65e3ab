"""Applies spill-over while answers are compiled, to the competitions that a change touches."""

from collections.abc import Callable, Collection, Mapping, Sequence, Set
from dataclasses import dataclass, field, replace
from typing import NamedTuple

from trunkline.documents.access_domain import AccessDomain
from trunkline.documents.config import Config
from trunkline.documents.field_problem import internal_error
from trunkline.health.availability import Availability
from trunkline.health.demand import NO_DEMAND, Demand
from trunkline.reasons.reason import Reason
from trunkline.snapshot.competitions import Competition, Competitions, Competitor, Variant
from trunkline.snapshot.counted_clients import CountedClients
from trunkline.steering.candidates import AnswerKey, answer_key
from trunkline.steering.spill_choices import Choices, Claim, Portions, spill_over, with_shares_of
from trunkline.steering.sticky import salted


@dataclass(frozen=True)
class SpillState:
    """The inputs from which a compilation's shares were computed, and the access domains in which clients spill."""

    demand: Demand = NO_DEMAND
    competitions: Competitions = field(default_factory=Competitions)
    spilling: frozenset[str] = frozenset()
    """The keys of the access domains that send some clients elsewhere."""
    failures: Mapping[str, Reason] = frozendict()
    """Internal errors, by the key of a competition's first access domain. Such a competition has no spill-over."""
    clients: CountedClients | None = field(default=None, compare=False)
    """Relates the demand to classes of clients; None without a demand."""
    claims: Mapping[str, Claim] = field(default_factory=dict, compare=False)
    """The clients of each competitor without spill-over and their queries, by the key of its first access domain."""

    def portions_of(self, domain: AccessDomain, choices: Choices) -> Portions:
        """The clients of an access domain, as they are divided without spill-over. `choices` must be the access
        domain's choices in the compilation that this state belongs to."""
        claim = self.claims.get(domain.key)
        return claim.portions if claim else Portions(domain, without_spill(choices))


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
        return self.divide_claims(competition, claims, demand)

    def divide_claims(self, competition: Competition, claims: Sequence[Claim], demand: Demand) -> list[Choices]:
        """Like `divide`, with the claim of each competitor."""
        capacities = competition.capacities(self.config, demand)
        divided = spill_over(claims, capacities, demand.ceilings, self.config, self.availability)
        salt = competition.salt(demand)
        return [_with_salt(choices, salt) for choices in divided] if salt else divided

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
        return _Update(self, before, former_choices, demand, set(keys), choose).run()


class _Update:
    """One call of `SpillOver.update`. A failover waits for it, so it does as little as it can for each competitor whose
    choices and shares stay the same."""

    def __init__(
        self,
        spill_over: SpillOver,
        before: SpillState,
        former_choices: Mapping[str, Choices],
        demand: Demand,
        keys: Set[str],
        choose: Callable[[AccessDomain], Choices],
    ) -> None:
        self._spill_over = spill_over
        self._before = before
        self._former_choices = former_choices
        self._demand = demand
        self._keys = keys
        self._choose = choose
        self._competitions = before.competitions.of(spill_over.config)
        self._keeps_others = self._competitions is before.competitions and demand is before.demand
        self._spilling = set(before.spilling) if self._keeps_others else set()
        self._failures = dict(before.failures) if self._keeps_others else {}
        self._claims = dict(before.claims) if self._keeps_others else {}
        self._choices: dict[AnswerKey, Choices] = {}
        self._changed: set[str] = set()

    def run(self) -> SpillChange:
        """Divides the clients of the competitions that the change touches."""
        competitions = self._competitions
        for competition in competitions.with_any(self._keys) if self._keeps_others else competitions.all:
            first_key = competition.competitors[0].domain.key
            self._failures.pop(first_key, None)
            try:
                self._divide(competition)
            except Exception as error:  # failover must work nevertheless
                self._failures[first_key] = internal_error(error)
                for competitor in competition.competitors:
                    self._forget(competitor)
        changed = self._changed | (self._before.spilling - self._spilling)
        clients = self._spill_over.clients
        state = SpillState(self._demand, competitions, frozenset(self._spilling), self._failures, clients, self._claims)
        return SpillChange(state, self._choices, frozenset(changed))

    def _divide(self, competition: Competition) -> None:
        claims = [self._claim(competitor) for competitor in competition.competitors]
        divided = self._spill_over.divide_claims(competition, claims, self._demand)
        for competitor, claim, choices in zip(competition.competitors, claims, divided, strict=True):
            if choices is not claim.portions.choices and has_spill(choices):
                self._spilling.update(competitor.keys)
                self._pass_on(competitor, choices)
                continue
            key = competitor.keys[0]
            if key in self._spilling:
                self._spilling.difference_update(competitor.keys)
            if key in self._keys:
                self._choices[answer_key(competitor.domain, self._spill_over.config)] = choices

    def _claim(self, competitor: Competitor) -> Claim:
        key = competitor.keys[0]
        if key in self._claims and key not in self._keys:
            return self._claims[key]
        domain = competitor.domain
        former = None if key in self._keys else self._former_choices.get(key)
        portions = self._before.portions_of(domain, former) if former else Portions(domain, self._choose(domain))
        self._claims[key] = competitor.claim(portions, self._demand, self._spill_over.clients)
        return self._claims[key]

    def _pass_on(self, competitor: Competitor, choices: Choices) -> None:
        """Gives all variants of a competitor the shares in `choices`, which are those of the first."""
        config = self._spill_over.config
        first = competitor.variants[0]
        has_same_shares = first.keys[0] not in self._keys and choices == self._former_choices.get(first.keys[0])
        for variant in competitor.variants:
            if has_same_shares and self._keys.isdisjoint(variant.keys):
                continue
            own_choices = choices
            if variant is not first:
                pool_names = dict(zip(first.pools, variant.pools, strict=True))
                own_choices = with_shares_of(choices, self._usual(variant), pool_names)
            self._choices[answer_key(variant.domain, config)] = own_choices
            self._changed.update(_with_other_choices(variant.keys, self._former_choices, own_choices))

    def _usual(self, variant: Variant) -> Choices:
        key = variant.keys[0]
        former = None if key in self._keys else self._former_choices.get(key)
        return without_spill(former) if former else self._choose(variant.domain)

    def _forget(self, competitor: Competitor) -> None:
        self._spilling.difference_update(competitor.keys)
        self._claims.pop(competitor.keys[0], None)
        for variant in competitor.variants:
            self._choices.pop(answer_key(variant.domain, self._spill_over.config), None)


def has_spill(choices: Choices) -> bool:
    """Whether some clients are sent elsewhere."""
    return any(choice.spill for choice in choices.values())


def without_spill(choices: Choices) -> Choices:
    """Returns the choices as they would be without spill-over."""
    return {view: choice.usual for view, choice in choices.items()} if has_spill(choices) else choices


def _with_salt(choices: Choices, salt: int) -> Choices:
    changed = {
        view: replace(choice, pools=salted(choice.pools, salt)) for view, choice in choices.items() if choice.takes_salt
    }
    return {**choices, **changed} if changed else choices


def _with_other_choices(keys: Sequence[str], former_choices: Mapping[str, Choices], choices: Choices) -> list[str]:
    """The keys whose former choices differ from `choices`. Most keys share one `Choices` object, so each object is
    compared only once."""
    former_by_key = {key: former_choices.get(key) for key in keys}
    distinct = {id(former): former for former in former_by_key.values()}
    different = {identity for identity, former in distinct.items() if former != choices}
    return [key for key, former in former_by_key.items() if id(former) in different]
