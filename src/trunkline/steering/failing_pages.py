"""For a name with `fail_over_alone`, an address on which its page fails is down, unless all candidates fail the page.

Nodes store only where a page fails. What follows from that is decided here, so previews agree with the answers.
"""

from collections.abc import Container, Hashable, Iterator, Mapping, Sequence, Set
from dataclasses import replace
from typing import NamedTuple

from trunkline.documents.access_domain import AccessDomain
from trunkline.documents.active_members import has_non_preemptive_list
from trunkline.documents.config import Config
from trunkline.documents.node_documents import LeftAddress
from trunkline.health.availability import Availability, pool_status
from trunkline.health.outlook import Outlook
from trunkline.health.status import Health, Status
from trunkline.health.tally import NOT_CHECKED
from trunkline.reasons.reason import Reason, several

LEFT = Status(Health.EXCEPTIONAL, False, Reason("name_has_left"))
"""The status, for one name, of an address that passes its checks."""

UNKNOWN = Status(Health.OK, True, NOT_CHECKED)
"""For the addresses of the A record, if a trial of failures has only those of the AAAA record."""

Failures = Mapping[str, Set[str]]
"""By public name: the addresses on which its page fails."""


class OwnView(NamedTuple):
    """The failures that an access domain avoids, and the availability from which it answers."""

    avoided: Failures
    availability: Availability


def may_move_alone(domain: AccessDomain, config: Config) -> bool:
    """With a non-preemptive list, one name would write to the standby's database, and the others to the primary's."""
    return domain.fail_over_alone and not has_non_preemptive_list(domain, config)


def stored_failures(domain: AccessDomain, config: Config) -> Sequence[tuple[str, LeftAddress]]:
    """The stored failures of an access domain, each with the name of its address. An operator who forces an address up,
    or manages it by hand, overrules them."""
    return [
        (address, left) for address, left in all_stored_failures(domain, config) if not _is_overruled(address, config)
    ]


def all_stored_failures(domain: AccessDomain, config: Config) -> Iterator[tuple[str, LeftAddress]]:
    """Like `stored_failures`, with those that an operator overrules."""
    stored = config.left_addresses.get(domain.key) if domain.fail_over_alone else None
    if stored and stored.addresses and may_move_alone(domain, config):
        for address in config.addresses_of([domain]):
            yield from ((address.name, left) for left in stored.addresses if left.endpoint == address.endpoint)


def failing_addresses(domain: AccessDomain, config: Config) -> set[str]:
    """The addresses of an access domain on which a page fails, unless the brake keeps the users there."""
    return {address for address, left in stored_failures(domain, config) if left.held_by is None}


def failure_key(domain: AccessDomain, config: Config) -> Hashable:
    """A value that is equal for access domains with equal settings, if their stored failures have the same effect."""
    if not (domain.key in config.left_addresses and failing_addresses(domain, config)):
        return ()
    failures = _failures(domain, config)
    address_sets = frozenset(map(frozenset, failures.values()))
    return address_sets, frozenset(_without_page(domain, failures)), last_resort_of(domain, config).settings


def following_ipv4(keys: Container[str], config: Config) -> Iterator[str]:
    """The AAAA access domains whose answers may change with those of the A access domains among these keys."""
    for key in config.left_addresses:
        name, _, record_type = key.rpartition("/")
        if record_type == "AAAA" and f"{name}/A" in keys:
            yield key


def candidates(domain: AccessDomain, config: Config, real: Availability) -> Set[str]:
    """The addresses that the users of an access domain could get."""
    return _candidates(domain, config, real, _failures(domain, config))


def for_name(domain: AccessDomain, config: Config, real: Availability) -> Availability:
    """The availability of an access domain's own addresses and pools, in its answers."""
    return own_view(domain, config, real).availability if domain.key in config.left_addresses else real


def own_view(domain: AccessDomain, config: Config, real: Availability) -> OwnView:
    """Applies the stored failures. A page that fails on all candidates says nothing about which of them is better."""
    unchanged = OwnView({}, real)
    if not failing_addresses(domain, config):
        return unchanged
    failures = _failures(domain, config)
    usable = _candidates(domain, config, real, failures)
    avoided = {name: failing for name, failing in failures.items() if not usable <= failing}
    worse = set[str]().union(*avoided.values())
    if usable <= worse:
        return unchanged
    addresses = {address.name: real.addresses[address.name] for address in config.addresses_of([domain])}
    addresses |= {name: _as_left(addresses[name]) for name in worse & failing_addresses(domain, config)}
    up = {name for name in usable if real.addresses.get(name, UNKNOWN).anywhere.available}
    better = usable - worse
    own_up = up.intersection(addresses)
    if own_up and own_up <= worse and last_resort_of(domain, config) is not domain:  # IPv6 keeps servers as IPv4 does
        addresses |= {name: addresses[name].passing(Outlook.ERROR) for name in better.intersection(addresses)}
    pools = {pool.name: pool_status(pool, config, addresses) for pool in config.pools_of([domain])}
    has_pool = any(status.anywhere.available for status in pools.values())
    has_fallback = any(name not in addresses or name not in up for name in better)
    if not (has_pool or has_fallback):  # the judgement of each pool needs the failing addresses
        return unchanged
    return OwnView(avoided, replace(real, addresses=addresses, pools=pools))


def _is_overruled(address: str, config: Config) -> bool:
    override = config.overrides.get(address)
    return config.addresses[address].mode != "auto" or (override is not None and override.state == "up")


def last_resort_of(domain: AccessDomain, config: Config) -> AccessDomain:
    """The access domain that answers if this one has no server. An empty AAAA answer sends users to the A record."""
    if domain.type != "AAAA" or domain.all_down != "empty":
        return domain
    ipv4 = config.access_domains.get(f"{domain.name}/A")
    return ipv4 if ipv4 and ipv4.enabled else domain


def _failures(domain: AccessDomain, config: Config) -> Failures:
    """With the overruled ones: such an address keeps its users, but is no replacement that is better."""
    failures: dict[str, set[str]] = {}
    for compared in (domain, last_resort_of(domain, config)):
        for address, left in all_stored_failures(compared, config):
            if left.held_by is None:
                failures.setdefault(left.name, set()).add(address)
    return failures


def _without_page(domain: AccessDomain, failures: Failures) -> set[str]:
    """The addresses on which all public names fail."""
    first, *others = (failures.get(name, set()) for name in domain.public_names or (domain.name,))
    return set(first).intersection(*others)


def _candidates(domain: AccessDomain, config: Config, real: Availability, failures: Failures) -> set[str]:
    """The addresses that are up. If they serve nothing, `all_down: responding` adds those that respond.

    For AAAA it is enough that those with IPv6 serve nothing, because a server's two checks do not fail together.
    """
    last_resort = last_resort_of(domain, config)
    own_up = {name for name, status in _statuses([domain], config, real) if status.anywhere.available}
    up = own_up.union(name for name, status in _statuses([last_resort], config, real) if status.anywhere.available)
    if last_resort.all_down != "responding" or not (own_up or up) <= _without_page(domain, failures):
        return up
    statuses = _statuses([domain, last_resort], config, real)
    return up | {name for name, status in statuses if status.responding and status.responding.anywhere.available}


def _statuses(domains: Sequence[AccessDomain], config: Config, real: Availability) -> Iterator[tuple[str, Status]]:
    pools = (pool for pool in config.pools_of(domains) if pool.enabled)
    return ((ref.address, real.addresses.get(ref.address, UNKNOWN)) for pool in pools for ref in pool.addresses)


def _as_left(status: Status) -> Status:
    """An address that is down keeps its reason, but no longer counts as responding."""
    if status.anywhere.available or status.tolerated:
        return LEFT
    if status.responding:
        return Status(Health.EXCEPTIONAL, False, several([status.reason, LEFT.reason]))
    return status
