"""The active members of sequences that do not return to an earlier member when it recovers."""

from collections.abc import Hashable, Sequence

from trunkline.documents.access_domain import AccessDomain, SteeringSettings
from trunkline.documents.config import Config
from trunkline.documents.node_documents import ActiveMember, list_name
from trunkline.documents.pool import Address, Pool
from trunkline.documents.reference import AddressReference, PoolReference
from trunkline.policies import find_policy

Owner = AccessDomain | Pool
"""The object that contains a list: an access domain lists pools, a pool lists addresses."""


def is_non_preemptive(owner: SteeringSettings | Pool) -> bool:
    """Whether the active member stays active when an earlier one in the list recovers."""
    return owner.sequence_mode != "preemptive" and find_policy(owner.policy).keeps_active


def is_manual(owner: SteeringSettings | Pool) -> bool:
    """Whether only an operator moves the list to an earlier member."""
    return owner.sequence_mode == "manual_failback" and find_policy(owner.policy).keeps_active


def has_non_preemptive_list(domain: SteeringSettings, config: Config) -> bool:
    """Whether the access domain or one of its pools does not return to a server that it has left."""
    return is_non_preemptive(domain) or any(is_non_preemptive(config.pools[ref.pool]) for ref in domain.pools)


def has_manual_list(domain: SteeringSettings, config: Config) -> bool:
    """Whether the access domain or one of its pools has the mode manual_failback."""
    return is_manual(domain) or any(is_manual(config.pools[ref.pool]) for ref in domain.pools)


def lists_of(domain: AccessDomain, config: Config) -> list[Owner]:
    """The non-preemptive ones among an access domain and its pools."""
    owners: list[Owner] = [domain, *(config.pools[ref.pool] for ref in domain.pools)]
    return list(filter(is_non_preemptive, owners))


def member_names(owner: SteeringSettings | Pool) -> tuple[str, ...]:
    """The addresses of a pool, or the pools of an access domain, in their order."""
    if isinstance(owner, Pool):
        return tuple(name for _, name in sorted((ref.serial, ref.address) for ref in owner.addresses))
    return tuple(name for _, name in sorted((ref.serial, ref.pool) for ref in owner.pools))


def active_member(owner: Owner, config: Config) -> str | None:
    """The stored active member of the owner's list. None if none is stored, or if the list always returns to its first
    available member.

    A node that has missed a rename may have chosen a member by its former name. The position then counts.
    """
    active = config.active_members.get(list_name(owner.kind, owner.key)) if is_non_preemptive(owner) else None
    if active is None:
        return None
    if active.position is None or active.member in (names := member_names(owner)):
        return active.member
    return names[min(active.position, len(names) - 1)] if names else None


def active_position(owner: Owner, config: Config) -> int:
    """The number of members before the active one."""
    active = active_member(owner, config)
    names = member_names(owner) if active else ()
    return names.index(active) if active in names else 0


def left_members(owner: SteeringSettings | Pool, config: Config) -> Sequence[str]:
    """The members that get no users until an operator fails back, whatever their health is."""
    if not is_manual(owner):
        return ()
    if not isinstance(owner, Owner):  # names with the same settings move together
        keys = (key for ref in owner.pools[:1] for key in config.domains_of_pool.get(ref.pool, ()))
        domains = (domain for domain in map(config.access_domains.__getitem__, keys) if domain.settings is owner)
        return next((left_members(domain, config) for domain in domains), ())
    return member_names(owner)[: active_position(owner, config)]


def remaining_pools(domain: SteeringSettings, config: Config) -> Sequence[PoolReference]:
    """The pools of an access domain, without its `left_members`."""
    left = left_members(domain, config)
    return [ref for ref in domain.pools if ref.pool not in left] if left else domain.pools


def remaining_addresses(pool: Pool, config: Config) -> Sequence[AddressReference]:
    """The addresses of a pool, without its `left_members`."""
    left = left_members(pool, config)
    return [ref for ref in pool.addresses if ref.address not in left] if left else pool.addresses


def can_serve(pool: Pool, config: Config) -> bool:
    """Whether the pool has anything to answer with, if health is ignored."""
    return pool.enabled and any(config.addresses[ref.address].enabled for ref in remaining_addresses(pool, config))


def needs_writes(owner: Owner, config: Config) -> bool:
    """Whether each enabled address of the list passes its checks only while its server accepts writes."""
    names = (name for member in member_names(owner) for name in addresses_of_member(member, owner, config))
    addresses = (address for address in map(config.addresses.__getitem__, names) if address.enabled)
    return all(any(config.monitors[ref.monitor].needs_writes for ref in address.monitors) for address in addresses)


def with_details(active: ActiveMember, config: Config, **details: object) -> ActiveMember:
    """Sets fields beside the member and its progress, unless a node could not read them and would stop following."""
    return active.model_copy(update=details) if config.is_readable(active.kind, "is_ordered") else active


def with_cause(
    active: ActiveMember, owner: Owner, config: Config, *, is_ordered: bool | None, since: float | None = None
) -> ActiveMember:
    """Notes how the list has come to this member. The first member needs no cause."""
    if active.member == member_names(owner)[0]:
        return active
    return with_details(active, config, is_ordered=is_ordered, since=since)


def stored_member(owner: Owner, config: Config) -> ActiveMember | None:
    """The object that has the active member of the owner's list."""
    return config.active_members.get(list_name(owner.kind, owner.key))


def is_unconfirmed(owner: Owner, config: Config) -> bool:
    """Whether the list is on a standby that neither an operator nor the database itself has vouched for."""
    active = stored_member(owner, config)
    is_on_standby = owner.enabled and active_position(owner, config) > 0
    return bool(is_on_standby and active and not active.is_ordered and not needs_writes(owner, config))


def moved_to(member: str, owner: Owner, former: ActiveMember | None) -> ActiveMember:
    """The object that makes a member the active one, in place of the `former` object."""
    name = list_name(owner.kind, owner.key)
    if not is_manual(owner):
        return ActiveMember(name=name, member=member)
    position = member_names(owner).index(member)
    if former is None or former.position is None:
        return ActiveMember(name=name, member=member, position=position)
    is_return = position < former.position or (position == former.position and member != former.member)
    return ActiveMember(name=name, member=member, position=position, returns=former.returns + is_return)


def lists_on_standby(config: Config) -> dict[str, Owner]:
    """By the key of each enabled access domain that has one: a list whose active member is not the first."""
    lists: dict[str, Owner] = {}
    for name in sorted(config.active_members):  # access domains come before pools
        kind, _, key = name.partition(" ")
        owner = config.documents.get((kind, key))
        if isinstance(owner, Owner) and owner.enabled and active_position(owner, config):
            keys = config.domains_of_pool.get(key, ()) if isinstance(owner, Pool) else [key]
            lists |= {key: owner for key in keys if config.access_domains[key].enabled and key not in lists}
    return lists


def addresses_of_member(member: str, owner: Owner, config: Config) -> tuple[str, ...]:
    """The address itself, or all addresses of a pool."""
    return (member,) if isinstance(owner, Pool) else member_names(config.pools[member])


def service_of(owner: Owner, config: Config) -> Hashable:
    """Equal for lists of one team whose members have the same endpoints and checked ports, in the same order."""

    def checked(address: Address) -> tuple[str, frozenset[int | None]]:
        return address.endpoint, frozenset(config.monitors[ref.monitor].port_for(ref.port) for ref in address.monitors)

    members = (addresses_of_member(member, owner, config) for member in member_names(owner))
    checks = tuple(frozenset(checked(config.addresses[name]) for name in names) for names in members)
    return config.team_of(owner), checks


def manual_lists_by_service(config: Config) -> dict[Hashable, list[Owner]]:
    """The lists with manual_failback, also disabled ones. Those of one service must have the same active member."""
    lists: dict[Hashable, list[Owner]] = {}
    for kind, _, key in (name.partition(" ") for name in config.active_members):
        owner = config.documents.get((kind, key))
        if isinstance(owner, Owner) and is_manual(owner):
            lists.setdefault(service_of(owner, config), []).append(owner)
    return lists
