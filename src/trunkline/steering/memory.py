"""Determines the state that all nodes share as objects: active members, and the last available addresses.

An active member is the pool or address that a list with the policy `sequence` currently answers with. It is stored if
it should stay active when an earlier member recovers.
"""

from __future__ import annotations

from collections.abc import Collection, Iterable, Iterator, Mapping

from trunkline.documents.access_domain import AccessDomain
from trunkline.documents.config import Config, Key
from trunkline.documents.document import Document
from trunkline.documents.node_documents import ActiveMember, LastGood, list_name
from trunkline.documents.pool import Pool
from trunkline.health.availability import Availability, is_non_preemptive
from trunkline.policies.policy import Member
from trunkline.steering.candidates import Owner, address_members, pool_members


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
    held_pools = {pool for key in held for pool in config.access_domains[key].settings.pool_names}
    wanted_documents: dict[Key, Document] = {}
    for owner, members in _lists(domains, config, availability):
        if isinstance(owner, Pool) and owner.name in held_pools:
            continue
        if active := _next_active(owner, members, config):
            wanted_documents[active.kind, active.key] = active
    for domain in domains:
        if domain.all_down != "last_good":
            continue
        if addresses := _available_addresses(domain, config, availability):
            last_good = LastGood(name=domain.key, addresses=addresses)
            wanted_documents[last_good.kind, last_good.key] = last_good
    put = [document for key, document in wanted_documents.items() if document != config.documents.get(key)]
    deleted = [key for key in _obsolete(config) if key not in wanted_documents] if tidy else []
    return put, deleted


def active_addresses(config: Config) -> set[str]:
    """The names of the addresses that are active members, or are in a pool that is one."""
    names = set()
    for name, active in config.active_members.items():
        if name.startswith(f"{Pool.kind} "):
            names.add(active.member)
        elif pool := config.pools.get(active.member):
            names.update(ref.address for ref in pool.addresses)
    return names


def _lists(
    domains: Collection[AccessDomain], config: Config, availability: Availability
) -> Iterator[tuple[Owner, list[Member]]]:
    """The lists of these access domains and their pools that need a stored active member, each with its members."""
    distinct_settings = dict.fromkeys(domain.settings for domain in domains)
    used_pools = dict.fromkeys(ref.pool for settings in distinct_settings for ref in settings.pools)
    for domain in domains:
        if is_non_preemptive(domain):
            yield domain, pool_members(domain, config, availability.anywhere.pools)
    for pool in (config.pools[name] for name in used_pools):
        if pool.enabled and is_non_preemptive(pool):
            yield pool, _addresses_of(pool, config, availability)


def _addresses_of(pool: Pool, config: Config, availability: Availability) -> list[Member]:
    """The members of a pool, with their status for the pool's IP version."""
    return address_members(pool, config, availability.in_pool(pool).anywhere.addresses)


def _next_active(owner: Owner, members: Iterable[Member], config: Config) -> ActiveMember | None:
    """The current active member if it is still available, otherwise the first available one. None if there is none."""
    available = [member.name for member in members if member.available]
    if not available:
        return None
    name = list_name(owner.kind, owner.key)
    current = config.active_members.get(name)
    return current if current and current.member in available else ActiveMember(name=name, member=available[0])


def _available_addresses(domain: AccessDomain, config: Config, availability: Availability) -> tuple[str, ...]:
    """The names of all available addresses in the enabled pools of an access domain; empty if no pool is available."""
    pools = pool_members(domain, config, availability.anywhere.pools)
    if not any(pool.available for pool in pools):
        return ()
    lists = (_addresses_of(config.pools[pool.name], config, availability) for pool in pools)
    return tuple(sorted({member.name for members in lists for member in members if member.available}))


def _obsolete(config: Config) -> Iterator[Key]:
    """The keys of the stored objects to delete. An object is obsolete if its access domain or pool is deleted, disabled
    or no longer needs it. An active member is also obsolete if it was removed from its list."""
    owners: Mapping[str, Mapping[str, Owner]] = {AccessDomain.kind: config.access_domains, Pool.kind: config.pools}
    for name, active in config.active_members.items():
        kind, _, key = name.partition(" ")
        owner = owners.get(kind, {}).get(key)
        if (
            owner is None
            or not owner.enabled
            or not is_non_preemptive(owner)
            or active.member not in _member_names(owner)
        ):
            yield active.kind, active.key
    for key, last_good in config.last_good.items():
        domain = config.access_domains.get(key)
        if domain is None or not domain.enabled or domain.all_down != "last_good":
            yield last_good.kind, last_good.key


def _member_names(owner: Owner) -> list[str]:
    if isinstance(owner, Pool):
        return [ref.address for ref in owner.addresses]
    return [ref.pool for ref in owner.pools]
