"""Which non-preemptive lists for A and AAAA of a name move together."""

from collections.abc import Iterator, Sequence
from typing import NamedTuple

from trunkline.documents.access_domain import AccessDomain
from trunkline.documents.active_members import (
    Owner,
    addresses_of_member,
    can_serve,
    is_manual,
    is_non_preemptive,
    member_names,
)
from trunkline.documents.config import Config
from trunkline.documents.pool import Address, Pool

_OTHER_TYPE = {"A": "AAAA", "AAAA": "A"}


class Machine(NamedTuple):
    """A server as the owner of an address knows it: by its label if it `is_named`, or else by its endpoint."""

    name: str
    is_named: bool


def _machine_of(address: Address, config: Config) -> Machine:
    label = config.servers.own_label_of(address)
    return Machine(label or address.endpoint, is_named=bool(label))


def keeps_active(owner: Owner) -> bool:
    return owner.enabled and is_non_preemptive(owner)


def other_version(domain: AccessDomain, config: Config) -> AccessDomain | None:
    """The enabled access domain of the same name for the other IP version."""
    other = config.access_domains.get(f"{domain.name}/{_OTHER_TYPE.get(domain.type)}")
    return other if other and other.enabled else None


def twins_of(owner: Owner, config: Config, *, of_one_team: bool = False) -> Iterator[Owner]:
    """The non-preemptive lists with which the same names answer for the other IP version. The twin of a pool is at the
    same position in its access domain. With `of_one_team`, both lists and the name must have the same team, or none."""
    team = config.team_of(owner)

    def counts(other: Owner) -> bool:
        return other.enabled and (not of_one_team or config.team_of(other) == team)

    keys = config.domains_of_pool.get(owner.name, ()) if isinstance(owner, Pool) else [owner.key]
    twins: dict[str, Owner] = {}
    for domain in map(config.access_domains.__getitem__, keys):
        other = other_version(domain, config)
        if other and counts(domain):
            pairs = zip(domain.pools, other.pools, strict=False)
            pools = {theirs.pool: config.pools[theirs.pool] for ours, theirs in pairs if ours.pool == owner.name}
            twins |= pools if isinstance(owner, Pool) else {other.key: other}
    return filter(keeps_active, filter(counts, twins.values()))


def moving_with(owner: Owner, config: Config) -> Sequence[Owner]:
    """The list, and all that are tied to it. A pool can have another twin in each name that uses it."""
    lists = [owner]
    seen = {owner.key}
    for known in lists:
        for twin in twins_of(known, config, of_one_team=True):
            if twin.key not in seen and have_same_servers(owner, twin, config):
                lists.append(twin)
            seen.add(twin.key)
    return lists


def have_same_servers(owner: Owner, twin: Owner, config: Config) -> bool:
    """With manual_failback, disabled members count too, so that disabling an address does not part two lists."""
    if is_manual(owner) or is_manual(twin):
        ours, theirs = (set(listed_servers(each, config)) for each in (owner, twin))
    else:
        ours, theirs = (set(servers_by_member(each, config).values()) for each in (owner, twin))
    is_named = any(server.is_named for servers in ours for server in servers)
    return is_named and ours == theirs


def listed_servers(owner: Owner, config: Config) -> list[frozenset[Machine]]:
    """The servers of each member, also of a disabled one."""
    members = (addresses_of_member(member, owner, config) for member in member_names(owner))
    return [frozenset(_machine_of(config.addresses[name], config) for name in names) for names in members]


def servers_by_member(owner: Owner, config: Config) -> dict[str, frozenset[Machine]]:
    """The enabled members in their order, each with its servers."""
    if isinstance(owner, Pool):
        addresses = (config.addresses[name] for _, name in sorted((ref.serial, ref.address) for ref in owner.addresses))
        return {address.name: frozenset({_machine_of(address, config)}) for address in addresses if address.enabled}
    pools = (config.pools[name] for _, name in sorted((ref.serial, ref.pool) for ref in owner.pools))
    usable = (pool for pool in pools if can_serve(pool, config))
    return {pool.name: frozenset().union(*servers_by_member(pool, config).values()) for pool in usable}
