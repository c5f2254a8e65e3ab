"""Refuses the lists with manual_failback that would give clients two databases at once."""

from collections.abc import Collection, Iterator

from trunkline.documents.access_domain import AccessDomain
from trunkline.documents.active_members import Owner, is_manual, lists_of
from trunkline.documents.config import Config, Key
from trunkline.documents.monitors.monitor import Monitor
from trunkline.documents.pool import Address, Pool
from trunkline.documents.twin_lists import moving_with, other_version
from trunkline.documents.validation.databases import database_ports
from trunkline.errors import Problem
from trunkline.policies import find_policy, policies_with
from trunkline.reasons.reason import Reason

_KINDS = (Monitor.kind, Address.kind, Pool.kind, AccessDomain.kind)


def second_writers(before: Config, after: Config, changed_keys: Collection[Key]) -> list[Problem]:
    """The problems that a change adds. `after` is valid."""
    keys = after.dependents(key for key in changed_keys if key[0] in _KINDS)
    problems = list(dict.fromkeys(_problems_of(keys, after)))
    known = set(_problems_of(keys, before)) if problems else set()
    return [problem for problem in problems if problem not in known]


def _problems_of(keys: Collection[Key], config: Config) -> Iterator[Problem]:
    owners = (config.documents.get(key) for key in sorted(keys))
    for owner in owners:
        if isinstance(owner, Owner):
            yield from (Problem(f"{owner.kind} {owner.key}", "sequence_mode", why) for why in _reasons(owner, config))


def _reasons(owner: Owner, config: Config) -> Iterator[Reason]:
    if owner.sequence_mode == "manual_failback" and not is_manual(owner):
        yield Reason("sequence_mode_ignored", policy=owner.policy, policies=policies_with("keeps_active"))
    if isinstance(owner, Pool):
        return
    for pool in config.pools_of([owner]) if is_manual(owner) else ():
        if _shares_clients(pool, config) and any(database_ports(pool, config)):
            yield Reason("pool_has_two_databases", pool=pool.name)
    other = other_version(owner, config) if owner.enabled else None
    if other and not (_is_followed(owner, other, config) and _is_followed(other, owner, config)):
        yield Reason("versions_would_part")


def _is_followed(domain: AccessDomain, other: AccessDomain, config: Config) -> bool:
    """Whether each of its lists with manual_failback moves together with such a list of the `other` IP version."""
    for owner in filter(is_manual, lists_of(domain, config)):
        theirs = list(filter(is_manual, lists_of(other, config)))
        if owner.enabled and not any(twin in theirs for twin in moving_with(owner, config)):
            return False
    return True


def _shares_clients(pool: Pool, config: Config) -> bool:
    """Whether it answers with several machines."""
    addresses = (config.addresses[ref.address] for ref in pool.addresses)
    machines = {config.servers.own_label_of(address) or address.endpoint for address in addresses if address.enabled}
    return len(machines) > 1 and not find_policy(pool.policy).keeps_active
