"""What failing addresses change for clients, compared with the answers if they were up."""

from collections import defaultdict
from collections.abc import Collection, Iterable, Iterator, Sequence, Set
from dataclasses import dataclass, field
from functools import cached_property, lru_cache
from heapq import nsmallest
from itertools import chain
from typing import NamedTuple

from trunkline.documents.access_domain import AccessDomain
from trunkline.documents.config import Config
from trunkline.documents.line_summary import (
    population_of_clients,
    summarise_clients,
)
from trunkline.documents.node_documents import ActiveMember, Ranking
from trunkline.health.availability import Availability, missed_pools
from trunkline.health.status import Health, Status
from trunkline.impact.name_counts import names_of
from trunkline.lines.catalogue import DEFAULT, ancestors
from trunkline.reasons.reason import Reason, reasons_among
from trunkline.results.answers import AnswerEffect
from trunkline.results.shares import ClientShare
from trunkline.snapshot.compile import Choices, Compiled
from trunkline.snapshot.spill import SpillOver
from trunkline.snapshot.views import View, values_for, views_by_objects
from trunkline.steering.candidates import AnswerKey, answer_key
from trunkline.steering.choice import UNSTEADY_KEPT, Choice
from trunkline.steering.choose import choose_for_each
from trunkline.steering.spill_choices import Portions

MAX_EXAMPLES = 5
"""The maximum number of access domains that are listed for a problem."""

MAX_CHANGES = 10
"""The maximum number of changed answers that are listed for a problem."""

MAX_GROUPS = 1000
"""Access domains with the same settings form a group. At most this many groups are examined, the largest first, because
it takes about 0.4 ms to determine what a group's clients would get without the failure. In the remaining groups, all
access domains that use the address count as affected."""

MAX_IN_SENTENCE = 3
"""A sentence names at most this many changes, and for each change at most this many lines and addresses."""

ANY = "any"
"""Stands for all lines."""

UP = Status(Health.OK, True, Reason("all_addresses_available"))


class _Domains:
    """Counts access domains and their names. The keys are read only if a name can occur twice."""

    def __init__(self) -> None:
        self.domain_count = 0
        self._groups: list[Sequence[str]] = []
        self._types: set[str] = set()

    def add(self, keys: Sequence[str], types: Set[str]) -> None:
        """Adds further access domains, which have these record types."""
        self.domain_count += len(keys)
        self._groups.append(keys)
        self._types |= types

    @property
    def name_count(self) -> int:
        return len(names_of(chain.from_iterable(self._groups))) if len(self._types) > 1 else self.domain_count


def _types_of(keys: Iterable[str]) -> set[str]:
    return {key.rpartition("/")[2] for key in keys}


@dataclass
class Effect:
    """Adds up the effect of one cause; see ObjectProblem.

    `by_change` has the access domains with each change. Changes are known only for the `examined` ones: see MAX_GROUPS.
    """

    affected: _Domains = field(default_factory=_Domains)
    unavailable: _Domains = field(default_factory=_Domains)
    examined: _Domains = field(default_factory=_Domains)
    examples: Sequence[str] = ()
    by_change: defaultdict[_Change, _Domains] = field(default_factory=lambda: defaultdict(_Domains))
    is_used: bool = True

    @classmethod
    def on(cls, keys: Sequence[str], unavailable: Sequence[str]) -> Effect:
        """An effect on these access domains that changes no answer."""
        effect = cls(examples=nsmallest(MAX_EXAMPLES, keys))
        effect.affected.add(keys, _types_of(keys))
        effect.unavailable.add(unavailable, _types_of(unavailable))
        return effect

    def add(self, group: _Group, changes: Iterable[_Change], *, available: bool, examined: bool = True) -> None:
        """Counts a group of access domains that are affected."""
        self.affected.add(group.keys, group.types)
        if not available:
            self.unavailable.add(group.keys, group.types)
        if examined:
            self.examined.add(group.keys, group.types)
        self.examples = nsmallest(MAX_EXAMPLES, [*self.examples, *group.examples])
        for change in set(changes):
            self.by_change[change].add(group.keys, group.types)

    def _most_frequent(self, count: int) -> list[tuple[_Change, _Domains]]:
        return nsmallest(count, self.by_change.items(), key=lambda pair: (-pair[1].domain_count, pair[0].order))

    @property
    def changes(self) -> tuple[AnswerEffect, ...]:
        """The most frequent changes."""
        return tuple(
            AnswerEffect(change.lines, change.before, change.after, domains.domain_count, change.servers, change.shares)
            for change, domains in self._most_frequent(MAX_CHANGES)
        )

    @property
    def reason(self) -> Reason:
        """The effect as a sentence, with the most frequent changes. It counts names."""
        count = self.affected.name_count
        if not count:
            return Reason("effect_none" if self.is_used else "effect_unused")
        examined = self.examined.name_count
        frequent = self._most_frequent(MAX_IN_SENTENCE)
        changes = tuple(_change_reason(change, domains.name_count, examined) for change, domains in frequent) or None
        more = len(self.by_change) - len(frequent) or None
        unavailable = self.unavailable.name_count
        if unavailable == count:
            return Reason("effect_unavailable", count=count, changes=changes, more=more)
        return Reason("effect", count=count, unavailable=unavailable or None, changes=changes, more=more)


def _change_reason(change: _Change, count: int, affected: int) -> Reason:
    clients = "all" if change.lines == (ANY,) else "clients"
    when = "still" if change.before == change.after else "now"
    shares = tuple(share.reason for share in change.shares if share.percent)
    replacements = shares or change.servers or change.after
    after = replacements[:MAX_IN_SENTENCE]
    lines = change.lines[:MAX_IN_SENTENCE]
    more = len(replacements) - len(after) or None
    part = count if count < affected else None
    if change.regions:
        code = "regions_still_get" if when == "still" else "regions_now_get"
        return Reason(code, regions=change.regions, after=after, more=more, count=part)
    return Reason(
        f"{clients}_{when}_get",
        lines=None if clients == "all" else lines,
        other_lines=len(change.lines) - len(lines) or None,
        after=after,
        more=more,
        count=part,
    )


class _Change(NamedTuple):
    lines: tuple[str, ...]
    before: tuple[str, ...]
    after: tuple[str, ...]
    servers: tuple[str, ...]
    shares: tuple[ClientShare, ...]
    regions: Reason | None = None
    population: int = 0

    @property
    def order(self) -> tuple[object, ...]:
        return -self.population, self.lines, self.before, self.after, self.servers, self.shares

    def of_clients(self, views: Collection[View], choices: Choices) -> _Change:
        """The change with the lines of these clients."""
        if len(views) == len(choices):
            return self._replace(lines=(ANY,))
        lines, regions, population = _describe_clients(frozenset(views), frozenset(choices))
        return self._replace(lines=lines, regions=regions, population=population)


@lru_cache(256)
def _describe_clients(views: frozenset[View], among: frozenset[View]) -> tuple[tuple[str, ...], Reason | None, int]:
    """The lines of these clients. For a name with many regions, also their summary and their population."""
    lines = {view[0] if view else DEFAULT for view in views}
    if regions := summarise_clients(views, among):
        return tuple(sorted(lines)), regions, population_of_clients(views, among)
    return widest_lines(lines), None, 0


@dataclass(frozen=True)
class _Group:
    """Access domains with the same settings, and so with the same answers. `domain` is one of them."""

    domain: AccessDomain
    choices: Choices
    keys: list[str]

    @cached_property
    def is_held(self) -> bool:
        return any(choice.hold for choice in self.choices.values())

    @cached_property
    def types(self) -> set[str]:
        return _types_of(self.keys)

    @cached_property
    def examples(self) -> list[str]:
        return nsmallest(MAX_EXAMPLES, self.keys)


class EffectFinder:
    """Finds the effects of the addresses in `down`. Each of them is unavailable, or is served although its checks fail.

    `held` has the addresses in `down` that the brake keeps in the answers of some or all lines.
    """

    def __init__(
        self, compiled: Compiled, availability: Availability, down: Collection[str], held: Collection[str] = ()
    ) -> None:
        self._compiled = compiled
        self._config = compiled.config
        self._down = frozenset(down)
        self._held_by_brake = frozenset(held)
        self._availability = availability
        self._usual_by_competition: dict[str, Sequence[Choices]] = {}
        """The usual choices of all competitors, by the first address of their competition."""

    def effects(
        self, names: Collection[str], empty_pools: Collection[str] = ()
    ) -> tuple[dict[str, Effect], dict[str, Effect]]:
        """Returns the effects of the addresses `names`, and the effects of the `empty_pools`.

        The addresses must be in `down`. An empty pool has nothing to answer with.
        """
        config = self._config
        empty = frozenset(empty_pools)
        addresses = {name: Effect(is_used=self._is_used(name)) for name in names}
        pools = {name: Effect() for name in empty}
        affected_pools = {pool for name in names for pool in config.pools_of_address.get(name, ())}
        for number, group in enumerate(self._groups(affected_pools | empty)):
            pool_names = group.domain.settings.pool_names
            available_pools = {name for name in pool_names if self._availability.pools[name].has_service}
            missed = self._addresses_in(missed_pools(group.domain, config, available_pools))
            examined = number < MAX_GROUPS
            for name, changes in self._changes(group, missed, is_detailed=examined).items():
                if name in addresses:
                    addresses[name].add(group, changes, available=name not in missed, examined=examined)
            for name in empty.intersection(pool_names):
                pools[name].add(group, (), available=bool(available_pools))
        return addresses, pools

    def _addresses_in(self, pools: Iterable[str]) -> set[str]:
        return {ref.address for name in pools for ref in self._config.pools[name].addresses}

    def usual_choices(self, keys: Set[str]) -> dict[str, Choices]:
        """What the access domains in `keys` would answer if the addresses in `down` were up. Access domains that use
        none of these addresses are left out."""
        pools = {pool for name in self._down for pool in self._config.pools_of_address.get(name, ())}
        groups = [group for group in self._groups(pools) if not keys.isdisjoint(group.keys)]
        choices: dict[str, Choices] = {}
        for group in groups[:MAX_GROUPS]:
            choices |= dict.fromkeys(filter(keys.__contains__, group.keys), self._usual(group.domain))
        return choices

    def _usual(self, domain: AccessDomain) -> Choices:
        """What an access domain would answer if the addresses were up, with the shares of spill-over in that case."""
        spill = self._compiled.spill
        if spill.clients is None or spill.failures or domain.key not in spill.competitions.by_key:
            return self.usual_without_spill(domain)
        competition, position = spill.competitions.by_key[domain.key]
        first_address = competition.addresses[0]
        if first_address not in self._usual_by_competition:
            usual = [self._usual_portions(competitor.domain) for competitor in competition.competitors]
            spill_over = SpillOver(self._usual_config, self._usual_availability, spill.clients)
            self._usual_by_competition[first_address] = spill_over.divide(competition, usual, spill.demand)
        return self._usual_by_competition[first_address][position]

    def _usual_portions(self, domain: AccessDomain) -> Portions:
        return Portions(domain, self.usual_without_spill(domain))

    def usual_without_spill(self, domain: AccessDomain) -> Choices:
        """What an access domain would answer if the addresses were up, and no server were full."""
        views = self._compiled.choices.get(domain.key, {})
        return choose_for_each(domain, views, self._usual_config, self._usual_availability)

    def _is_used(self, address: str) -> bool:
        pools = self._config.pools_of_address.get(address, ())
        return any(pool in self._config.domains_of_pool for pool in pools)

    def _groups(self, pools: Iterable[str]) -> list[_Group]:
        """The enabled access domains that use these pools, the largest group first."""
        config = self._config
        choices = self._compiled.choices
        groups: dict[tuple[AnswerKey, int], _Group] = {}
        for keys in keys_by_choices(self._compiled, pools):
            domain = config.access_domains[keys[0]]
            settings = answer_key(domain, config), id(self._compiled.held.get(domain.key))
            group = groups.setdefault(settings, _Group(domain, choices[keys[0]], []))
            group.keys.extend(keys)
        return sorted(groups.values(), key=lambda group: -len(group.keys))

    def _changes(self, group: _Group, missed: set[str], *, is_detailed: bool) -> dict[str, list[_Change]]:
        """For each address that has an effect on this group: the changed answers of the clients that would get it.
        `missed` are the addresses that could serve the clients who get the fallback."""
        down_addresses = sorted(self._down & self._addresses_in(group.domain.settings.pool_names))
        if not (is_detailed and group.choices):
            return {name: [] for name in down_addresses}
        changes: dict[str, list[_Change]] = {name: [] for name in down_addresses if name in missed}
        for names, change in self._changes_with_causes(group):
            for name in names:
                changes.setdefault(name, []).append(change)
        return changes

    def _changes_with_causes(self, group: _Group) -> Iterator[tuple[set[str], _Change]]:
        """Each changed answer of a group, with the addresses that cause the change. These are the failing addresses
        that the clients would get if all addresses were up, and those that they get now."""
        usual = self._usual(group.domain)
        usual_choices = values_for(tuple(group.choices), usual)
        by_answers: dict[_Change, tuple[set[str], list[View]]] = {}
        for views in views_by_objects(group.choices, usual_choices, group.choices.values()).values():
            before = usual[views[0]]
            current = group.choices[views[0]]
            is_same = before.answers == current.answers and not current.lacks_server
            suspects = self._served if is_same else self._down
            names = set(_names(before)) & suspects
            if not group.is_held:
                names -= self._held_by_brake - self._served
            names |= (self._down if UNSTEADY_KEPT in current.steps else self._served).intersection(_names(current))
            if current.hold:
                names |= self._down.intersection(current.hold.servers, _names(current))
            if names:
                change = _Change((), before.answers, current.answers, _names(current), current.spill_shares)
                all_names, all_views = by_answers.setdefault(change, (set(), []))
                all_names.update(names)
                all_views.extend(views)
        for change, (names, views) in by_answers.items():
            yield names, change.of_clients(views, group.choices)

    @cached_property
    def _served(self) -> frozenset[str]:
        """The addresses that are still in answers although their checks fail."""
        statuses = self._availability.addresses
        return frozenset(name for name in self._down if statuses[name].available and not statuses[name].is_split)

    @cached_property
    def _usual_availability(self) -> Availability:
        return self._availability.with_statuses(self._config, dict.fromkeys(self._down, UP))

    @cached_property
    def _usual_config(self) -> Config:
        """The config as if nothing had failed. Stored active members are removed, and rankings have their fastest
        member active, because the standby of a failed address may have become active."""
        config = self._config
        active_members = [(ActiveMember.kind, name) for name in config.active_members]
        rankings = [_with_fastest_active(ranking) for ranking in config.rankings.values()]
        if not active_members and not rankings:
            return config
        return config.changed(rankings, active_members, config.revision)


def _with_fastest_active(ranking: Ranking) -> Ranking:
    orders = []
    for order in ranking.orders:
        fastest = order.members[0] if order.members else ""
        orders.append(order.model_copy(update={"active": fastest}))
    return ranking.model_copy(update={"orders": tuple(orders)})


def keys_by_choices(compiled: Compiled, pools: Iterable[str]) -> Iterable[list[str]]:
    """The keys of the enabled access domains that use these pools. Keys with the same `Choices` object are grouped."""
    domains_of_pool = compiled.config.domains_of_pool
    keys = dict.fromkeys(chain.from_iterable(domains_of_pool.get(pool, ()) for pool in sorted(pools)))
    groups: defaultdict[int, list[str]] = defaultdict(list)
    for key, choices in zip(keys, map(compiled.choices.get, keys), strict=True):
        if choices is not None:
            groups[id(choices)].append(key)
    return groups.values()


def _names(choice: Choice) -> tuple[str, ...]:
    """The names of the chosen addresses, without duplicates."""
    return tuple(dict.fromkeys(address.name for pool in choice.pools for address in pool.addresses if address.name))


def widest_lines(lines: Iterable[str]) -> tuple[str, ...]:
    """The lines that are not contained in another of these lines (other than `default`), with `default` last."""
    distinct = set(lines)
    possible_parents = distinct - {DEFAULT}
    widest = [line for line in distinct if possible_parents.isdisjoint(ancestors(line))]
    return tuple(sorted(widest, key=lambda line: (line == DEFAULT, line)))


def replacements_in(effect: Reason) -> Iterator[str]:
    """The names of the addresses that clients get according to an effect."""
    for change in reasons_among([dict(effect.parameters).get("changes")]):
        for title in dict(change.parameters).get("after", ()):
            yield dict(title.parameters)["name"] if isinstance(title, Reason) else title
