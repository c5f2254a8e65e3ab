"""Refuses the lists with manual_failback that would give clients two databases at once."""

from __future__ import annotations

from collections.abc import Collection, Iterator

from trunkline.documents.access_domain import AccessDomain
from trunkline.documents.active_members import Owner, is_manual
from trunkline.documents.config import Config, Key
from trunkline.documents.monitors.known_ports import DATABASE_PORTS
from trunkline.documents.pool import Address, Pool
from trunkline.documents.validation.databases import checked_ports
from trunkline.errors import Problem
from trunkline.policies import find_policy, policies_with
from trunkline.reasons.reason import Reason
from trunkline.steering.memory import moving_with, twins_of


def second_writers(config: Config, changed_keys: Collection[Key]) -> Iterator[Problem]:
    """The problems of the lists that a change affects. `config` is valid, and has the change."""
    keys = (key for key in changed_keys if key[0] in (Address.kind, Pool.kind, AccessDomain.kind))
    owners = (config.documents.get(key) for key in config.dependents(keys))
    for owner in owners:
        if isinstance(owner, Owner) and owner.sequence_mode == "manual_failback":
            yield from (Problem(f"{owner.kind} {owner.key}", "sequence_mode", why) for why in _reasons(owner, config))


def _reasons(owner: Owner, config: Config) -> Iterator[Reason]:
    if not is_manual(owner):
        yield Reason("sequence_mode_ignored", policy=owner.policy, policies=policies_with("keeps_active"))
        return
    for pool in config.pools_of([owner]) if isinstance(owner, AccessDomain) else ():
        if _shares_clients(pool, config) and not DATABASE_PORTS.isdisjoint(checked_ports(pool, config)):
            yield Reason("pool_has_two_databases", pool=pool.name)
    tied = moving_with(owner, config)
    if owner.enabled and any(twin not in tied for twin in twins_of(owner, config)):
        yield Reason("versions_would_part")


def _shares_clients(pool: Pool, config: Config) -> bool:
    """Whether it answers with several machines."""
    addresses = (config.addresses[ref.address] for ref in pool.addresses)
    machines = {config.servers.own_label_of(address) or address.endpoint for address in addresses if address.enabled}
    return len(machines) > 1 and not find_policy(pool.policy).keeps_active
