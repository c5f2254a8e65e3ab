"""A name with `fail_over_alone` counts the addresses that it has left as down, while all its clients have another."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import replace

from trunkline.documents.access_domain import AccessDomain
from trunkline.documents.config import Config
from trunkline.documents.node_documents import LeftAddress
from trunkline.health.availability import Availability, has_non_preemptive_list, pool_status
from trunkline.health.status import Health, Status
from trunkline.reasons.reason import Reason

LEFT = Status(Health.EXCEPTIONAL, False, Reason("name_has_left"))


def may_move_alone(domain: AccessDomain, config: Config) -> bool:
    """With a non-preemptive list, one name would write to the standby's database, and the others to the primary's."""
    return domain.fail_over_alone and not has_non_preemptive_list(domain, config)


def could_move_alone(domain: AccessDomain, config: Config) -> bool:
    """Whether only the field is missing."""
    return not (domain.fail_over_alone or has_non_preemptive_list(domain, config))


def falls_back_to_ipv4(domain: AccessDomain) -> bool:
    """Whether clients without an IPv6 server get an empty answer, and so use the servers of the name's A record."""
    return domain.type == "AAAA" and domain.all_down == "empty"


def stored_failures(domain: AccessDomain, config: Config) -> Sequence[tuple[str, LeftAddress]]:
    """The stored failures of an access domain, each with the name of its address. An operator who forces an address up,
    or manages it by hand, overrules them."""
    stored = config.left_addresses.get(domain.key) if domain.fail_over_alone else None
    if not (stored and stored.addresses and may_move_alone(domain, config)):
        return ()
    failures = []
    for address in config.addresses_of([domain]):
        override = config.overrides.get(address.name)
        if address.mode == "auto" and not (override and override.state == "up"):
            failures += [(address.name, left) for left in stored.addresses if left.endpoint == address.endpoint]
    return failures


def left_by(domain: AccessDomain, config: Config) -> tuple[str, ...]:
    """The names of the addresses that an access domain has left."""
    failures = stored_failures(domain, config)
    return tuple(sorted({name for name, left in failures if left.held_by is None})) if failures else ()


def for_name(domain: AccessDomain, config: Config, real: Availability) -> Availability:
    """The availability of an access domain's own addresses and pools, in its answers."""
    left = left_by(domain, config)
    if not left:
        return real
    addresses = {address.name: real.addresses[address.name] for address in config.addresses_of([domain])}
    addresses |= {name: LEFT for name in left if addresses[name].anywhere.available or addresses[name].tolerated}
    pools = {pool.name: pool_status(pool, config, addresses) for pool in config.pools_of([domain])}
    if not falls_back_to_ipv4(domain) and not any(status.is_available_everywhere for status in pools.values()):
        return real
    return replace(real, addresses=addresses, pools=pools)
