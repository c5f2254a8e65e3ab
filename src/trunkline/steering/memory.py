"""Determines the state that all nodes share as objects: active members, and the last available addresses.

An active member is the pool or address that a list with the policy `sequence` currently answers with. It is stored if
it should stay active when an earlier member recovers. The lists for A and AAAA of a name move together if their members
are the same servers, and if they have one owner: nothing that a team writes may move the users of another.
"""

from collections.abc import Collection, Hashable, Iterable, Iterator, Mapping, Sequence
from functools import cache
from itertools import pairwise

from trunkline.documents.access_domain import AccessDomain
from trunkline.documents.active_members import (
    Owner,
    active_member,
    active_position,
    addresses_of_member,
    is_manual,
    left_members,
    manual_lists_by_service,
    member_names,
    moved_to,
    service_of,
    stored_member,
    with_cause,
)
from trunkline.documents.config import Config, Key
from trunkline.documents.document import Document
from trunkline.documents.node_documents import ActiveMember, LastGood, list_name
from trunkline.documents.pool import Pool
from trunkline.documents.twin_lists import (
    Machine,
    have_same_servers,
    keeps_active,
    listed_servers,
    moving_with,
    other_version,
    servers_by_member,
    twins_of,
)
from trunkline.health.address_status import is_set_by_operator
from trunkline.health.availability import Availability
from trunkline.policies.policy import Member
from trunkline.steering.candidates import address_members, available_members, pool_members

_Users = dict[tuple[str, str | None], AccessDomain]
"""One access domain for each active member and team."""


def documents_to_store(
    config: Config, availability: Availability, keys: Iterable[str], *, tidy: bool = True, held: Collection[str] = ()
) -> tuple[list[Document], list[Key]]:
    """Returns the objects to write and the keys of the objects to delete. The objects are the active members and the
    last good addresses of the access domains in `keys`.

    With `tidy`, the result includes the keys of all stored objects that are no longer needed, even if they belong to
    other access domains. Objects only become needless through a change of the configuration.

    A member counts as available if it is available on any line, because a fault on one line must not move the clients
    on other lines. Nothing is stored for the access domains that the brake has `held`, nor for their pools.
    """
    existing = (config.access_domains[key] for key in keys if key in config.access_domains)
    domains = [domain for domain in existing if domain.enabled and domain.key not in held]
    held_pools = {*config.access_domains[key].settings.pool_names for key in held}
    wanted_documents: dict[Key, Document] = {}

    def is_free(owner: Owner) -> bool:
        return owner.key not in (held_pools if isinstance(owner, Pool) else held)

    decided: dict[Hashable, Mapping[str, str]] = {}
    ordered: dict[Hashable, bool] = {}
    free_lists = list(filter(is_free, _lists(domains, config)))
    for owner in free_lists:
        if (ActiveMember.kind, list_name(owner.kind, owner.key)) in wanted_documents:  # it has moved with another
            continue
        situation, stem = _situation_of(owner, config, held)
        if situation not in decided:
            lists = sorted(filter(is_free, moving_with(owner, config)), key=lambda owner: owner.key)
            members = _next_for_all(lists, config, availability) or _next_active(owner, config, availability)
            decided[situation] = {key.removeprefix(stem): member for key, member in members.items()}
        for ending, member in decided[situation].items():
            moving = config.pools[ending] if isinstance(owner, Pool) else config.access_domains[stem + ending]
            active = config.active_members.get(list_name(moving.kind, moving.key))
            if active is None or active_member(moving, config) != member:
                if situation not in ordered:
                    tied = moving_with(owner, config)
                    ordered[situation] = any(_is_taken_out(twin, config, availability) for twin in tied)
                active = with_cause(moved_to(member, moving, active), moving, config, is_ordered=ordered[situation])
            wanted_documents[active.kind, active.name] = active
    _move_partners(filter(is_manual, free_lists), wanted_documents, config)
    for domain in domains:
        if domain.all_down != "last_good":
            continue
        if addresses := _available_addresses(domain, config, availability):
            last_good = LastGood(name=domain.key, addresses=addresses)
            stored = config.last_good.get(domain.key)
            wanted_documents[last_good.kind, last_good.key] = stored if stored and stored == last_good else last_good
    put = [document for key, document in wanted_documents.items() if document is not config.documents.get(key)]
    deleted = [key for key in _obsolete(config) if key not in wanted_documents] if tidy else []
    return put, deleted


def _is_taken_out(owner: Owner, config: Config, availability: Availability) -> bool:
    """Whether operators, and no failed checks, keep clients from the active member of a list."""
    names = member_names(owner)
    if not names:
        return False
    member = names[active_position(owner, config)]
    if isinstance(owner, AccessDomain) and not config.pools[member].enabled:
        return True
    addresses = addresses_of_member(member, owner, config)
    out = [config.addresses[name] for name in addresses if not availability.addresses[name].anywhere.available]
    return bool(out) and all(is_set_by_operator(address, config) for address in out)


def _move_partners(lists: Iterable[Owner], wanted: dict[Key, Document], config: Config) -> None:
    """Lets the lists for the other IP version, and those for the same service, follow each of these `lists` to its
    standby, whatever their own checks say. Otherwise some clients would write to the former primary."""
    by_service = cache(lambda: manual_lists_by_service(config))
    followed: set[Hashable] = set()

    def position_of(owner: Owner) -> int:
        active = wanted.get((ActiveMember.kind, list_name(owner.kind, owner.key)))
        if isinstance(active, ActiveMember) and active.member in member_names(owner):
            return member_names(owner).index(active.member)
        return active_position(owner, config)

    def move(partner: Owner, position: int, leader: Owner) -> None:
        if position > position_of(partner):
            name = list_name(partner.kind, partner.key)
            active = moved_to(member_names(partner)[position], partner, stored_member(partner, config))
            leading = wanted.get((ActiveMember.kind, list_name(leader.kind, leader.key)))
            is_ordered = leading.is_ordered if isinstance(leading, ActiveMember) else None
            wanted[ActiveMember.kind, name] = with_cause(active, partner, config, is_ordered=is_ordered)

    for owner in lists:
        position = position_of(owner)
        if not position:
            continue
        for twin in filter(is_manual, moving_with(owner, config)[1:]):
            move(twin, listed_servers(twin, config).index(listed_servers(owner, config)[position]), owner)
        service = service_of(owner, config)
        if (service, position) not in followed:  # thousands of names may share it
            followed.add((service, position))
            for peer in by_service().get(service, ()):
                move(peer, position, owner)


def _situation_of(owner: Owner, config: Config, held: Collection[str]) -> tuple[Hashable, str]:
    """All that decides the next member of a list, so that thousands of names with the same pools need one decision.
    Also returns the beginning that the keys of their lists do not have in common."""
    if isinstance(owner, Pool):
        return owner.name, ""
    situation: Hashable = owner.type, owner.settings, active_member(owner, config)
    twin = other_version(owner, config)
    if twin and twin.key not in held and config.team_of(twin) == config.team_of(owner):
        situation = situation, twin.settings, active_member(twin, config)
    return situation, owner.name


def active_by_pools(config: Config) -> dict[tuple[str, ...], _Users]:
    """The access domains of each non-preemptive list of pools."""
    by_pools: dict[tuple[str, ...], _Users] = {}
    for name, active in sorted(config.active_members.items()):
        domain = config.access_domains.get(name.partition(" ")[2])
        if domain and keeps_active(domain) and active.member in member_names(domain):
            by_pools.setdefault(member_names(domain), {}).setdefault((active.member, config.team_of(domain)), domain)
    return by_pools


def active_addresses(config: Config) -> set[str]:
    """The names of the addresses that are active members, or are in a pool that is one."""
    names = set()
    for name, active in config.active_members.items():
        if name.startswith(f"{Pool.kind} "):
            names.add(active.member)
        elif pool := config.pools.get(active.member):
            names.update(ref.address for ref in pool.addresses)
    return names


def lists_apart(config: Config) -> list[tuple[Owner, Owner]]:
    """The lists whose active members differ, although they are for A and AAAA of one name, or have the same pools.
    Unless names of servers pair them, positions count."""
    keys = (name.partition(" ") for name in sorted(config.active_members))
    owners = (config.documents.get((kind, key)) for kind, _, key in keys)
    pairs = ((owner, twin) for owner in owners if isinstance(owner, Owner) for twin in twins_of(owner, config))
    apart = [(owner, twin) for owner, twin in pairs if owner.key < twin.key and _are_apart(owner, twin, config)]
    for users in active_by_pools(config).values():
        by_member = {member: domain for (member, _), domain in users.items()}
        apart += pairwise(by_member.values())
    return apart


def untied_pools(domain: AccessDomain, config: Config) -> Iterator[tuple[Pool, Owner]]:
    """The pools of an access domain, each with a twin that would move together with it if both had one owner."""
    for pool in filter(keeps_active, config.pools_of([domain])):
        tied = moving_with(pool, config)
        twins = (twin for twin in twins_of(pool, config) if twin not in tied)
        yield from ((pool, twin) for twin in twins if have_same_servers(pool, twin, config))


def lists_with_other_servers(domain: AccessDomain, config: Config) -> Iterator[tuple[Owner, Owner]]:
    """The lists of an access domain, each with a twin that would move together with it if both had the same servers."""
    for owner in _lists([domain], config):
        is_named = any(server.is_named for servers in servers_by_member(owner, config).values() for server in servers)
        twins = twins_of(owner, config) if is_named else ()
        yield from ((owner, twin) for twin in twins if not have_same_servers(owner, twin, config))


def _are_apart(owner: Owner, twin: Owner, config: Config) -> bool:
    ours = servers_by_member(owner, config)
    theirs = servers_by_member(twin, config)
    active = active_member(owner, config) or ""
    other = active_member(twin, config) or ""
    if active not in ours or other not in theirs:
        return False
    are_paired = any(own & of_twin for own in ours.values() for of_twin in theirs.values())
    if are_paired and all(server.is_named for server in ours[active] | theirs[other]):
        return ours[active].isdisjoint(theirs[other])
    return list(ours).index(active) != list(theirs).index(other)


def _lists(domains: Collection[AccessDomain], config: Config) -> Iterator[Owner]:
    """The lists of these access domains and their pools that need a stored active member."""
    distinct_settings = dict.fromkeys(domain.settings for domain in domains)
    used_pools = dict.fromkeys(ref.pool for settings in distinct_settings for ref in settings.pools)
    return filter(keeps_active, (*domains, *(config.pools[name] for name in used_pools)))


def _next_for_all(lists: Sequence[Owner], config: Config, availability: Availability) -> dict[str, str]:
    """The members with servers that are available in all of several lists, by the keys of the lists; empty if there
    are none. If the active members differ, the later one stays, because a failover has led to it."""
    if len(lists) < 2:
        return {}
    available = []
    active = set()
    for owner in lists:
        servers = servers_by_member(owner, config)
        current = active_member(owner, config) or ""
        members: dict[frozenset[Machine], str] = {}
        for name in available_members(owner, config, availability.anywhere):
            if name == current or servers[name] not in members:
                members[servers[name]] = name
        available.append(members)
        active.add(servers.get(current))
    shared = [servers for servers in available[0] if all(servers in members for members in available)]
    if not shared:
        return {}
    chosen = next((servers for servers in reversed(shared) if servers in active), shared[0])
    return {owner.key: members[chosen] for owner, members in zip(lists, available, strict=True)}


def _addresses_of(pool: Pool, config: Config, availability: Availability) -> list[Member]:
    """The members of a pool, with their status for the pool's IP version."""
    return address_members(pool, config, availability.in_pool(pool).anywhere.addresses)


def _next_active(owner: Owner, config: Config, availability: Availability) -> dict[str, str]:
    """The current active member if it is still available, otherwise the first available one. If there is none, only
    manual_failback has a result: the member that clients get meanwhile."""
    members = available_members(owner, config, availability.anywhere)
    if not members and is_manual(owner):
        members = [name for name in servers_by_member(owner, config) if name not in left_members(owner, config)]
    current = active_member(owner, config) or ""
    return {owner.key: current if current in members else members[0]} if members else {}


def _available_addresses(domain: AccessDomain, config: Config, availability: Availability) -> tuple[str, ...]:
    """The names of all available addresses in the enabled pools of an access domain; empty if no pool is available."""
    pools = pool_members(domain, config, availability.anywhere.pools)
    if not any(pool.available for pool in pools):
        return ()
    lists = (_addresses_of(config.pools[pool.name], config, availability) for pool in pools)
    return tuple(sorted({member.name for members in lists for member in members if member.available}))


def _obsolete(config: Config) -> Iterator[Key]:
    """The keys of the stored objects to delete, because their access domain or pool no longer needs them.

    An active member outlasts a time in which its list is disabled. With manual_failback, a standby even outlasts the
    deletion of its list, so that an undo does not lead to the former primary.
    """
    for name, active in config.active_members.items():
        kind, _, key = name.partition(" ")
        owner = config.documents.get((kind, key))
        if isinstance(owner, Owner):
            is_needed = active_member(owner, config) in member_names(owner)
        else:
            is_needed = bool(active.position)
        if not is_needed:
            yield active.kind, active.key
    for key, last_good in config.last_good.items():
        domain = config.access_domains.get(key)
        if domain is None or not domain.enabled or domain.all_down != "last_good":
            yield last_good.kind, last_good.key
