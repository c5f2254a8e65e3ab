"""The lists that a policy chooses from: the pools of an access domain, or the addresses of a pool.

The policy `sequence` answers with the first available member, which is called the active member. With
`sequence_mode: non_preemptive`, the active member is stored, and stays active when an earlier member recovers. With
`manual_failback`, the earlier members are not even in the list.
"""

from collections.abc import Container, Hashable, Iterable, Mapping, Sequence
from functools import lru_cache
from operator import attrgetter
from typing import Literal

from trunkline.documents.access_domain import AccessDomain, SharedSettings
from trunkline.documents.active_members import Owner, active_member, can_serve, remaining_addresses, remaining_pools
from trunkline.documents.config import Config
from trunkline.documents.node_documents import LineOrder, list_name
from trunkline.documents.pool import Pool
from trunkline.documents.reference import Share
from trunkline.health.availability import Availability
from trunkline.health.status import Status
from trunkline.lines.catalogue import DEFAULT, ancestors, canonical
from trunkline.policies import find_policy
from trunkline.policies.policy import Member, Members, Picked, PolicyInput
from trunkline.reasons.reason import Reason
from trunkline.steering.failing_pages import failure_key
from trunkline.steering.site_orders import Order, order_from, orders_by_line, pools_at_sites, sites_of

AnswerKey = tuple[SharedSettings, str | None, tuple[str, ...] | None, tuple[LineOrder, ...], Hashable]
"""Settings of access domains with the stored state that their answers depend on; see `answer_key`."""

BestLines = tuple[str | None, str | None]
"""Of a client's lines, the most specific one that a member is on, and the most specific one that has an order."""

_LIST_ORDER = attrgetter("serial", "name")


def pool_members(domain: AccessDomain, config: Config, statuses: Mapping[str, Status]) -> list[Member]:
    """The enabled pools of an access domain that have an enabled address, ordered by serial and name."""
    refs = remaining_pools(domain, config)
    return _members("pool", (ref for ref in refs if can_serve(config.pools[ref.pool], config)), statuses)


def address_members(pool: Pool, config: Config, statuses: Mapping[str, Status]) -> list[Member]:
    """The enabled addresses of a pool, ordered by serial and name."""
    refs = remaining_addresses(pool, config)
    return _members("address", (ref for ref in refs if config.addresses[ref.address].enabled), statuses)


def available_members(owner: Owner, config: Config, availability: Availability) -> list[str]:
    """The names of the available members of a list, in their order."""
    if isinstance(owner, Pool):
        members = address_members(owner, config, availability.in_pool(owner).addresses)
    else:
        members = pool_members(owner, config, availability.pools)
    return [member.name for member in members if member.available]


class CandidateList:
    """The pools of an access domain, or the addresses of a pool, to choose from.

    Two kinds of lines make a difference to the choice: those of the members, and those that have an order, by measured
    time or by distance.
    """

    def __init__(self, owner: Owner, members: Members, config: Config) -> None:
        self._members = members
        self._policy = find_policy(owner.policy)
        self._active = active_member(owner, config)
        self._sticky = owner.sticky
        self._by_time = {order.line: order for order in ranking_of(owner, config)}
        self._sited_pools = pools_at_sites(owner, config) if type(owner) is AccessDomain else []
        self._by_distance = orders_by_line(sites_of(self._sited_pools)) if self._sited_pools else {}
        self._origins = self._by_distance or self._by_time.keys() - {DEFAULT}
        self._picks: dict[tuple[BestLines, bool], Picked] = {}
        self._member_lines: set[str] = set()
        if self._policy.uses_lines:
            for member in members:
                self._member_lines |= member.lines
        self.has_lines = bool(self._member_lines or self._origins)

    def best(self, lines: Sequence[str]) -> BestLines:
        """Those of the client's lines that count."""
        origin = best_line(self._origins, lines) if self._origins else None
        return best_line(self._member_lines, lines), origin

    def pick(self, lines: BestLines, *, parent_lines: bool) -> Picked:
        """Chooses members for clients with these best lines. With `parent_lines`, members on wider lines are used if
        the client's line has no available member."""
        picked = self._picks.get((lines, parent_lines))
        if picked is None:
            picked = self._policy.pick(self._members, self._input(lines, parent_lines))
            self._picks[lines, parent_lines] = picked
        return picked

    def successive_picks(self, lines: BestLines, *, parent_lines: bool) -> Sequence[Picked]:
        """What `pick` chooses, then what it would choose without those members, and so on. Call it only if all members
        are available."""
        return _successive_picks(self._policy.name, tuple(self._members), self._input(lines, parent_lines))

    def _input(self, lines: BestLines, parent_lines: bool) -> PolicyInput:
        _, origin = lines
        if order := self._by_time.get(origin or DEFAULT):
            return _policy_input(lines, parent_lines, order.active, order.members, sticky=False)
        nearest_first = [self._sited_pools[position].name for position in self._order_of_sites(lines)]
        return _policy_input(lines, parent_lines, self._active, tuple(nearest_first), self._sticky)

    def _order_of_sites(self, lines: BestLines) -> Order:
        """Clients without a country, as in an office, count as being at the site of their line's first pool."""
        line, origin = lines
        if origin:
            return self._by_distance[origin]
        if not self._sited_pools or line in (None, DEFAULT):
            return ()
        on_line = {member.name for member in self._members if line in member.lines}
        site = next((pool.site for pool in self._sited_pools if pool.name in on_line), None)
        return order_from(site, sites_of(self._sited_pools)) if site else ()


def best_line(deciding: Container[str], client_lines: Sequence[str]) -> str | None:
    """The most specific of the client's lines that is among `deciding`."""
    for line in client_lines:
        if line in deciding:
            return line
    return None


@lru_cache(4096)
def _policy_input(
    lines: BestLines, parent_lines: bool, active: str | None, order: tuple[str, ...], sticky: bool
) -> PolicyInput:
    """The input of a policy for a line. It is cached, because most lists have the same input."""
    line, origin = lines
    wider = ancestors(line) if line and parent_lines else ()
    return PolicyInput(line, active, wider, order, sticky, origin)


@lru_cache(4096)
def _successive_picks(policy: str, members: tuple[Member, ...], context: PolicyInput) -> Sequence[Picked]:
    """See `CandidateList.successive_picks`. Cached, because every failover needs it, and health does not change it."""
    pick = find_policy(policy).pick
    picks = []
    remaining = {member.name: member for member in members}
    while remaining:
        picked = pick([*remaining.values()], context)
        picks.append(picked._replace(steps=()))
        for member in picked.members:
            del remaining[member.name]
    return picks


def ranking_of(owner: Owner, config: Config) -> tuple[LineOrder, ...]:
    """The stored order of the owner's list for each line. Empty if no order is stored, or if the policy uses none."""
    ranking = config.rankings.get(list_name(owner.kind, owner.key)) if config.rankings else None
    return ranking.orders if ranking and find_policy(owner.policy).by_time else ()


def answer_key(domain: AccessDomain, config: Config) -> AnswerKey:
    """Everything that the answers of an access domain depend on, apart from pools and health. Access domains with equal
    keys have equal answers."""
    remembered = config.last_good.get(domain.key) if domain.all_down == "last_good" else None
    return (
        domain.settings,
        active_member(domain, config),
        remembered.addresses if remembered else None,
        ranking_of(domain, config),
        outside_key(domain, config),
    )


def outside_key(domain: AccessDomain, config: Config) -> Hashable:
    """What decides the answers besides the access domain's own lists: failing pages, and the answers for IPv4."""
    followed = config.followed_ipv4(domain)
    failures = failure_key(domain, config)
    return (failures, answer_key(followed.domain, config)) if followed else failures


def why_not(
    share: Share, status: Status, policy: str, served: str | None, chosen: tuple[str, ...], *, first: bool = False
) -> Reason:
    """Why a pool or an address was not chosen.

    `chosen` are the names that were chosen instead, and `served` is their line, if a line decided. `first` says that
    this pool or address comes before the chosen ones in the list.
    """
    if not status.available:
        return status.reason
    if find_policy(policy).by_time:
        return Reason("not_faster", names=chosen)
    if served and served not in map(canonical, share.lines):
        if not share.lines:
            return Reason("no_lines", line=served)
        return Reason("other_lines", lines=tuple(share.lines), line=served)
    if find_policy(policy).by_distance:
        return Reason("not_nearer", names=chosen)
    if first:
        return Reason("others_active", names=chosen)
    return Reason("comes_after", names=chosen, serial=share.serial)


def _members(kind: Literal["pool", "address"], refs: Iterable[Share], statuses: Mapping[str, Status]) -> list[Member]:
    members = []
    for ref in refs:
        name = getattr(ref, kind)
        status = statuses[name]
        down = None if status.available else status.reason
        members.append(Member(name, ref.serial, ref.weight, canonical_lines(ref.lines), down, kind))
    members.sort(key=_LIST_ORDER)
    return members


@lru_cache(4096)
def canonical_lines(lines: tuple[str, ...]) -> frozenset[str]:
    """The codes of these lines, with aliases resolved."""
    return frozenset(map(canonical, lines))
