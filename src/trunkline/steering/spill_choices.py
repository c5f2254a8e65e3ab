"""Changes the choices of access domains so that no address gets more queries than its capacity."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Mapping, Sequence, Set
from dataclasses import replace
from math import fsum
from typing import NamedTuple

from trunkline.documents.access_domain import AccessDomain
from trunkline.documents.capacity import wants_spill_over
from trunkline.documents.config import Config
from trunkline.health.availability import Availability
from trunkline.steering.choice import Choice, ChosenAddress, ChosenPool, Down, Draw, Spill, SpillShare
from trunkline.steering.choose import seen_by
from trunkline.steering.flatten import flatten, resolved_hosts, without_records
from trunkline.steering.shares import Share, shares
from trunkline.steering.spill import Clients, Division, divide_clients
from trunkline.steering.spill_order import SpillOrder, Tiers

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

    def prepare(self, config: Config, availability: Availability) -> None:
        """Computes the portions in advance, so that they are ready if the server of another name fails."""
        self.by_view(config.addresses.keys(), config, availability)

    def by_view(
        self, may_leave: Set[str], config: Config, availability: Availability
    ) -> Mapping[View, Sequence[_Portion]]:
        """The portions of each class of clients. Clients without spill-over or without a working server cannot move.
        Clients at their own address can move only if that address is in `may_leave`."""
        self.shares(config, availability)
        leaving = frozenset(address for address in self._addresses if address in may_leave)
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
            if not can_spill or choice.lacks_server:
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


class Claim(NamedTuple):
    """The clients of access domains with the same settings, and the queries per second from each class of them."""

    portions: Portions
    rates: Mapping[View, float]


def loads_of(claims: Sequence[Claim], config: Config, availability: Availability) -> dict[str, float]:
    """The queries per second of each address."""
    rates: defaultdict[str, list[float]] = defaultdict(list)
    for claim in claims:
        shares_by_view = claim.portions.shares(config, availability)
        for view, rate in claim.rates.items():
            for share in shares_by_view[view]:
                rates[share.address].append(rate * share.part)
    return {address: fsum(address_rates) for address, address_rates in rates.items()}


def spill_over(
    claims: Sequence[Claim], capacities: Mapping[str, float], config: Config, availability: Availability
) -> list[Choices]:
    """The choices for each of these claims, which compete for addresses. While everything fits, they are unchanged."""
    loads = loads_of(claims, config, availability)
    overloaded = {address for address, capacity in capacities.items() if loads.get(address, 0.0) > capacity}
    if not overloaded:
        return [claim.portions.choices for claim in claims]
    # Clients that fit on their own address move only to make room for clients that find no room. That is rare, and
    # listing their other addresses would take most of the time of a failover. So the first attempt does not move them.
    for may_leave in (overloaded, set(capacities)):
        portions_by_claim = [claim.portions.by_view(may_leave, config, availability) for claim in claims]
        division = divide_clients(_rates_of_clients(claims, portions_by_claim), capacities)
        if _all_found_room(division):
            break
    divided: list[Choices] = []
    for claim, portions in zip(claims, portions_by_claim, strict=True):
        usual = claim.portions.choices
        divided.append({view: _spilled(usual[view], portions[view], division, config) for view in portions})
    return divided


def _all_found_room(division: Division) -> bool:
    """Whether all clients that can move still have an address with room."""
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
    later = tuple([tuple([(target.address, target.weight) for target in tier]) for tier in tiers])
    clients = Clients(share.address, is_own, later)
    pool_of = {target.address: target.pool for tier in tiers for target in tier}
    return _Portion(share, clients, {share.address: share.pool, **pool_of})


def _rates_of_clients(
    claims: Sequence[Claim], portions_by_claim: Sequence[Mapping[View, Sequence[_Portion]]]
) -> dict[Clients, float]:
    """Adds up all portions with the same order of addresses."""
    rates: defaultdict[Clients, list[float]] = defaultdict(list)
    for claim, portions_by_view in zip(claims, portions_by_claim, strict=True):
        for view, portions in portions_by_view.items():
            for portion in portions:
                rates[portion.clients].append(claim.rates.get(view, 0.0) * portion.share.part)
    return {clients: fsum(portion_rates) for clients, portion_rates in rates.items()}


def _spilled(usual: Choice, portions: Sequence[_Portion], division: Division, config: Config) -> Choice:
    """The choice for one class of clients; `usual` if none of them moves."""
    staying = (division.parts[portion.clients].get(portion.share.address, 0.0) for portion in portions)
    if all(round(part * WHOLE) == WHOLE for part in staying):
        return usual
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
    return replace(usual, draw=Draw.STICKY, pools=pools, spill=Spill(usual, tuple(spill_shares)))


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
