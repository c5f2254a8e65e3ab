"""Changes the choices of access domains so that no address gets more queries than its capacity."""

from collections import defaultdict
from collections.abc import Iterable, Mapping, Sequence, Set
from dataclasses import replace
from itertools import chain
from math import fsum
from typing import NamedTuple

from trunkline.documents.access_domain import AccessDomain
from trunkline.documents.capacity import states_utilisation, wants_spill_over
from trunkline.documents.config import Config
from trunkline.health.availability import Availability
from trunkline.steering.choice import NO_PAGE_AMONG_UP, Choice, ChosenAddress, ChosenPool, Down, Draw, Spill, SpillShare
from trunkline.steering.choose import seen_by
from trunkline.steering.flatten import flatten, resolved_hosts, without_records
from trunkline.steering.shares import Share, shares
from trunkline.steering.spill import Clients, Division, Tier, divide_clients
from trunkline.steering.spill_order import SpillOrder, Target, Tiers

View = tuple[str, ...]
"""The lines of a class of clients, the most specific first."""

Choices = Mapping[View, Choice]


WHOLE = 1000
"""Shares are whole numbers that add up to about this."""


class _Portion(NamedTuple):
    """The clients of one class that get the same address without spill-over."""

    share: Share
    clients: Clients
    pool_of: Mapping[str, str]
    """The pool through which they get each address."""


class Portions:
    """Splits the clients of an access domain by the address that `choices` gives them, and lists their other addresses.

    With many names that takes most of the time of a failover, so the results are kept. An object is therefore valid
    only until the access domain is compiled again. That happens at any change of its pools, its addresses or their
    health.
    """

    def __init__(self, domain: AccessDomain, choices: Choices) -> None:
        self.domain = domain
        self.choices = choices
        self._by_leaving: dict[frozenset[str], Mapping[View, Sequence[_Portion]]] = {}
        self._shares: Mapping[View, Sequence[Share]] | None = None
        self._addresses: frozenset[str] = frozenset()

    def shares(self, config: Config, availability: Availability) -> Mapping[View, Sequence[Share]]:
        """How each class of clients is divided among addresses, after flattening."""
        if self._shares is None:
            choices = self.choices
            if hosts := resolved_hosts(self.domain, config, availability):
                choices = {view: flatten(choice, hosts, view, availability) for view, choice in choices.items()}
            by_view = {view: shares(choice) for view, choice in choices.items()}
            self._addresses = frozenset(share.address for view_shares in by_view.values() for share in view_shares)
            self._shares = by_view
        return self._shares

    def leaving(self, may_leave: Set[str], config: Config, availability: Availability) -> frozenset[str]:
        """The addresses in `may_leave` that have some of these clients."""
        self.shares(config, availability)
        return frozenset(filter(may_leave.__contains__, self._addresses))

    def by_view(
        self, may_leave: Set[str], config: Config, availability: Availability
    ) -> Mapping[View, Sequence[_Portion]]:
        """The portions of each class of clients. Clients without spill-over or without a working server cannot move.
        Clients at their own address can move only if that address is in `may_leave`."""
        leaving = self.leaving(may_leave, config, availability)
        if leaving not in self._by_leaving:
            self._by_leaving[leaving] = self._split(leaving, config, availability)
        return self._by_leaving[leaving]

    def _split(self, leaving: Set[str], config: Config, availability: Availability) -> dict[View, list[_Portion]]:
        if prepared := self._by_leaving.get(self._addresses):
            return {view: [_held(portion, leaving) for portion in prepared[view]] for view in prepared}
        order = SpillOrder(self.domain, config)
        can_spill = wants_spill_over(self.domain, config)
        hosts = resolved_hosts(self.domain, config, availability)
        seen_by_down: dict[Down | None, Availability] = {}

        def portion_of(share: Share, view: View) -> _Portion:
            choice = self.choices[view]
            if not can_spill or choice.lacks_server or NO_PAGE_AMONG_UP in choice.steps:
                return _fixed(share)
            is_own = order.is_own(view, share.pool, share.address)
            if is_own and share.address not in leaving:
                return _fixed(share)
            if choice.down is None or choice.down not in seen_by_down:
                seen_by_down[choice.down] = seen_by(view, self.domain, config, availability)
            tiers = order.after(view, share.pool, share.address, seen_by_down[choice.down])
            if hosts:
                tiers = _without(tiers, without_records(hosts, view, availability))
            return _movable(share, tiers, is_own=is_own)

        by_view = self.shares(config, availability)
        return {view: [portion_of(share, view) for share in by_view[view]] for view in by_view}


class Claim:
    """The clients of access domains that choose alike, and the queries per second from each class of them. Results are
    kept, as in `Portions`."""

    def __init__(self, portions: Portions, rates: Mapping[View, float]) -> None:
        self.portions = portions
        self.rates = rates
        self._loads: Sequence[tuple[str, float]] | None = None
        self._by_leaving: dict[frozenset[str], Mapping[Clients, float]] = {}

    def prepare(self, config: Config, availability: Availability) -> None:
        """Computes the results in advance, so that they are ready if the server of another name fails."""
        self.loads(config, availability)
        self.by_clients(config.addresses.keys(), config, availability)
        self.by_clients(frozenset(), config, availability)

    def loads(self, config: Config, availability: Availability) -> Sequence[tuple[str, float]]:
        """The address and the queries per second of each share of each class of clients."""
        if self._loads is None:
            shares_of = self.portions.shares(config, availability)
            rates = self.rates.items()
            self._loads = [(share.address, rate * share.part) for view, rate in rates for share in shares_of[view]]
        return self._loads

    def by_clients(self, may_leave: Set[str], config: Config, availability: Availability) -> Mapping[Clients, float]:
        """The queries per second of the portions with the same order of addresses; see `Portions.by_view`."""
        leaving = self.portions.leaving(may_leave, config, availability)
        if leaving not in self._by_leaving:
            by_view = self.portions.by_view(leaving, config, availability)
            self._by_leaving[leaving] = _summed(
                (portion.clients, self.rates.get(view, 0.0) * portion.share.part)
                for view, portions in by_view.items()
                for portion in portions
            )
        return self._by_leaving[leaving]


def loads_of(claims: Sequence[Claim], config: Config, availability: Availability) -> dict[str, float]:
    """The queries per second of each address."""
    return _summed(chain.from_iterable([claim.loads(config, availability) for claim in claims]))


def spill_over(
    claims: Sequence[Claim],
    capacities: Mapping[str, float],
    ceilings: Mapping[str, float],
    config: Config,
    availability: Availability,
) -> list[Choices]:
    """The choices for each of these claims, which compete for addresses. While everything fits, they are unchanged.

    An address with a ceiling gets at most that part of all queries.
    """
    loads = loads_of(claims, config, availability)
    limits = dict(capacities)
    if capped := capacities.keys() & ceilings.keys():
        total = fsum(loads.values())
        own_loads = _undivided_own_loads(claims, capped, config, availability)
        for address in capped if total else ():
            is_learned = states_utilisation(config.addresses[address], config)  # such a capacity proves no fit
            fitting_own = 0.0 if is_learned or own_loads[address] > capacities[address] else own_loads[address]
            limits[address] = min(capacities[address], max(ceilings[address] * total, fitting_own))
    overloaded = {address for address, limit in limits.items() if loads.get(address, 0.0) > limit}
    if not overloaded:
        return [claim.portions.choices for claim in claims]
    # Clients that fit on their own address move only to make room for clients that find no room. That is rare, and
    # listing their other addresses would take most of the time of a failover. So the first attempt does not move them.
    for may_leave in (overloaded, set(capacities)):
        rates_by_claim = [claim.by_clients(may_leave, config, availability) for claim in claims]
        division = divide_clients(_summed(chain.from_iterable([rates.items() for rates in rates_by_claim])), limits)
        if _is_final(division, may_leave):
            break
    moving = _moving(division)
    divided: list[Choices] = []
    for claim, rates in zip(claims, rates_by_claim, strict=True):
        by_view = {} if moving.isdisjoint(rates) else claim.portions.by_view(may_leave, config, availability)
        spilled = {
            view: _spilled(claim.portions.choices[view], portions, division, config)
            for view, portions in by_view.items()
            if any(portion.clients in moving for portion in portions)
        }
        divided.append({**claim.portions.choices, **spilled} if spilled else claim.portions.choices)
    return divided


def _undivided_own_loads(
    claims: Sequence[Claim], addresses: Set[str], config: Config, availability: Availability
) -> dict[str, float]:
    """The queries per second from the classes of clients that have one of these addresses as their only own one.

    No large resolver can distort the figure of a whole class, so a ceiling does not move these clients while they fit.
    """
    rates: dict[str, list[float]] = {address: [] for address in addresses}
    for claim in claims:
        for view, portions in claim.portions.by_view(addresses, config, availability).items():
            if len(portions) == 1 and portions[0].clients.is_own and portions[0].share.address in addresses:
                rates[portions[0].share.address].append(claim.rates.get(view, 0.0))
    return {address: fsum(address_rates) for address, address_rates in rates.items()}


def with_shares_of(example: Choices, usual: Choices, pool_names: Mapping[str, str]) -> Choices:
    """The `usual` choices of an access domain, with the shares of another one whose pools have equal contents.
    `pool_names` has its pool for each pool in `example`."""
    choices = dict(usual)
    for view, choice in example.items():
        if choice.spill:
            pools = tuple([ChosenPool(pool_names[pool.name], *pool[1:]) for pool in choice.pools])
            spill_shares = tuple([SpillShare(pool_names[share.pool], *share[1:]) for share in choice.spill.shares])
            choices[view] = _with_spill(usual[view], pools, spill_shares)
    return choices


def _moving(division: Division) -> set[Clients]:
    """The clients of which at least a thousandth, after rounding, leave their first address."""
    staying = {clients: parts.get(clients.first, 0.0) for clients, parts in division.parts.items()}
    return {clients for clients, part in staying.items() if round(part * WHOLE) < WHOLE}


def _is_final(division: Division, may_leave: Set[str]) -> bool:
    """Whether it would not help to let more clients leave their own address: those of all full addresses could leave,
    or all clients that can move still have an address with room."""
    if division.full <= may_leave:
        return True
    return not any(division.full.issuperset(clients.addresses) for clients in division.parts if clients.later)


def _held(portion: _Portion, leaving: Set[str]) -> _Portion:
    """If the portion is at its own address, and that address is not in `leaving`, returns a portion that cannot move.
    Otherwise returns the portion unchanged."""
    stays = portion.clients.is_own and portion.share.address not in leaving
    return _fixed(portion.share) if stays else portion


def _without(tiers: Tiers, addresses: Set[str]) -> Tiers:
    remaining = ([target for target in tier if target.address not in addresses] for tier in tiers)
    return [tier for tier in remaining if tier]


def _fixed(share: Share) -> _Portion:
    return _Portion(share, Clients(share.address, is_own=True), {share.address: share.pool})


def _movable(share: Share, tiers: Tiers, *, is_own: bool) -> _Portion:
    clients = Clients(share.address, is_own, tuple(map(_weighted, tiers)))
    pool_of = {target.address: target.pool for tier in tiers for target in tier}
    return _Portion(share, clients, {share.address: share.pool, **pool_of})


def _weighted(tier: Sequence[Target]) -> Tier:
    """The weight of a single address has no effect. It is left out, so that more clients have the same order."""
    return tuple([(target.address, target.weight if len(tier) > 1 else 1.0) for target in tier])


def _summed[K](rates: Iterable[tuple[K, float]]) -> dict[K, float]:
    """Adds up the rates with the same key. The result does not depend on their order, so all nodes round alike."""
    by_key: defaultdict[K, list[float]] = defaultdict(list)
    for key, rate in rates:
        by_key[key].append(rate)
    return {key: fsum(key_rates) for key, key_rates in by_key.items()}


def _spilled(usual: Choice, portions: Sequence[_Portion], division: Division, config: Config) -> Choice:
    """The choice for a class of clients of which some move."""
    parts: defaultdict[tuple[str, str], float] = defaultdict(float)
    for share, _, _ in portions:
        parts[share.pool, share.address] = 0.0  # the usual addresses come first, even if all their clients leave
    for share, clients, pool_of in portions:
        for address, part in division.parts[clients].items():
            parts[pool_of[address], address] += share.part * part
    usual_addresses = {portion.share.address for portion in portions}
    spill_shares = []
    for (pool, address), part in parts.items():
        per_mille = round(part * WHOLE)
        if per_mille or address in usual_addresses:
            spill_shares.append(SpillShare(pool, address, per_mille, is_full=address in division.full))
    pools = _sticky_pools(spill_shares, config)
    if not pools:  # more than 2,000 addresses, each with too small a share
        return usual
    return _with_spill(usual, pools, tuple(spill_shares))


def _with_spill(usual: Choice, pools: tuple[ChosenPool, ...], spill_shares: tuple[SpillShare, ...]) -> Choice:
    return replace(usual, draw=Draw.STICKY, pools=pools, spill=Spill(usual, spill_shares))


def _sticky_pools(spill_shares: Sequence[SpillShare], config: Config) -> tuple[ChosenPool, ...]:
    """Pools from which each client network draws one address, in proportion to the shares."""
    addresses_by_pool: defaultdict[str, list[ChosenAddress]] = defaultdict(list)
    for share in spill_shares:
        if share.per_mille:
            addresses_by_pool[share.pool].append(ChosenAddress.of(config.addresses[share.address], share.per_mille))
    pools = []
    for name, addresses in addresses_by_pool.items():
        weight = sum(address.weight for address in addresses)
        pools.append(ChosenPool(name, weight, Draw.STICKY, tuple(addresses), steps=()))
    return tuple(pools)
