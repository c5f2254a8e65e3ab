"""The order in which the clients of an access domain get its addresses when earlier ones are full.

A full address is treated like a failed address: its clients go where they would go after a failure. So this order is
defined for every policy.
"""

from collections.abc import Iterable, Iterator, Mapping, Sequence
from functools import cached_property
from itertools import takewhile, zip_longest
from typing import NamedTuple

from trunkline.documents.access_domain import AccessDomain
from trunkline.documents.config import Config
from trunkline.health.availability import Availability, stays_on_lines
from trunkline.policies.policy import Member, Picked
from trunkline.policies.rule import Rule
from trunkline.steering.candidates import CandidateList, address_members, pool_members
from trunkline.steering.fallback import ASSUMED_UP


class Target(NamedTuple):
    """An address in a pool, and its weight among the addresses that are equally good."""

    pool: str
    address: str
    weight: float


Tiers = list[list[Target]]
"""Sets of equally good addresses, the best first."""


class SpillOrder:
    """The orders for the clients of one access domain. In all methods, `lines` are the lines of a client, the most
    specific first."""

    def __init__(self, domain: AccessDomain, config: Config) -> None:
        self._domain = domain
        self._config = config

    def is_own(self, lines: Sequence[str], pool: str, address: str) -> bool:
        """Whether the client gets this address while all addresses are up."""
        first_pools = self._first_pick(self._pools, lines).members
        if all(member.name != pool for member in first_pools):
            return False
        first_addresses = self._first_pick(self._addresses[pool], lines).members
        return any(member.name == address for member in first_addresses)

    def after(self, lines: Sequence[str], pool: str, address: str, seen: Availability) -> Tiers:
        """Where a client goes after `address`: first to the other addresses of the same pool, then to other pools. Each
        address appears once, and only if it is available in `seen`."""
        tiers = self._in_pool(pool, 1.0, lines, seen)
        for picked in self._pool_picks(lines):
            members = [member for member in picked.members if member.name != pool and seen.pools[member.name].available]
            in_pools = [self._in_pool(member.name, _weight(member, picked), lines, seen) for member in members]
            for same_rank in zip_longest(*in_pools, fillvalue=()):
                tiers.append([target for tier in same_rank for target in tier])
        return [*_without_repeats(tiers, {address})]

    def _pool_picks(self, lines: Sequence[str]) -> Iterable[Picked]:
        picks = self._picks(self._pools, lines)
        if stays_on_lines(self._domain):
            return takewhile(lambda picked: picked.rule != Rule.FIRST_AVAILABLE, picks)
        return picks

    def _in_pool(self, pool: str, pool_weight: float, lines: Sequence[str], seen: Availability) -> Tiers:
        tiers = []
        for picked in self._picks(self._addresses[pool], lines):
            members = [member for member in picked.members if seen.addresses[member.name].available]
            weights = {member.name: _weight(member, picked) for member in members}
            total = sum(weights.values())
            if weights:
                tiers.append([Target(pool, name, pool_weight * weight / total) for name, weight in weights.items()])
        return tiers

    def _first_pick(self, candidates: CandidateList, lines: Sequence[str]) -> Picked:
        return candidates.pick(candidates.best(lines), parent_lines=self._domain.parent_lines)

    def _picks(self, candidates: CandidateList, lines: Sequence[str]) -> Sequence[Picked]:
        return candidates.successive_picks(candidates.best(lines), parent_lines=self._domain.parent_lines)

    @cached_property
    def _pools(self) -> CandidateList:
        all_up = dict.fromkeys(self._domain.settings.pool_names, ASSUMED_UP)
        return CandidateList(self._domain, pool_members(self._domain, self._config, all_up), self._config)

    @cached_property
    def _addresses(self) -> Mapping[str, CandidateList]:
        """The addresses of each pool."""
        lists = {}
        for name in self._domain.settings.pool_names:
            pool = self._config.pools[name]
            all_up = {ref.address: ASSUMED_UP for ref in pool.addresses}
            lists[name] = CandidateList(pool, address_members(pool, self._config, all_up), self._config)
        return lists


def _weight(member: Member, picked: Picked) -> int:
    return member.weight if picked.draw.is_weighted else 1


def _without_repeats(tiers: Tiers, earlier: set[str]) -> Iterator[list[Target]]:
    """The tiers with each address only where it first appears, because pools may share addresses."""
    for tier in tiers:
        new_targets = []
        for target in tier:
            if target.address not in earlier:
                earlier.add(target.address)
                new_targets.append(target)
        if new_targets:
            yield new_targets
