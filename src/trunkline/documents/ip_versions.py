"""Compares the servers of a name for IPv4 and for IPv6.

Clients with both versions prefer IPv6. So if only some servers have it, those would get all such clients, whatever the
policy for IPv4 says. Addresses are one server here if their field `server` is the same.
"""

from collections.abc import Iterable, Mapping
from typing import NamedTuple

from trunkline.documents.access_domain import AccessDomain, SteeringSettings
from trunkline.documents.pool import Address, Pool
from trunkline.policies import find_policy

Pools = Mapping[str, Pool]
Addresses = Mapping[str, Address]


class FollowedIpv4(NamedTuple):
    """The access domain for A of a name. While it gives a client only addresses `without_ipv6`, AAAA is empty."""

    domain: AccessDomain
    without_ipv6: frozenset[str]


def without_ipv6(
    ipv4: SteeringSettings, ipv6: SteeringSettings, pools: Pools, addresses: Addresses
) -> frozenset[str] | None:
    """The addresses for IPv4 whose servers lack IPv6. None if that is unknown, because an address for IPv6 belongs to
    none of these servers."""
    ipv4_addresses = _addresses_of(_pools_of(ipv4, pools), addresses)
    with_ipv6 = set(map(_server_of, _addresses_of(_pools_of(ipv6, pools), addresses)))
    if not with_ipv6 <= set(map(_server_of, ipv4_addresses)):
        return None
    return frozenset(address.name for address in ipv4_addresses if with_ipv6 and _server_of(address) not in with_ipv6)


def has_uneven_ipv6(ipv4: SteeringSettings, ipv6: SteeringSettings, pools: Pools, addresses: Addresses) -> bool:
    """Whether fewer servers have IPv6 than IPv4, and empty answers for AAAA cannot make up for that."""
    ipv4_pools = _pools_of(ipv4, pools)
    lacking = without_ipv6(ipv4, ipv6, pools, addresses)
    if lacking is None:
        return _count_endpoints(_pools_of(ipv6, pools), addresses) in range(1, _count_endpoints(ipv4_pools, addresses))
    if not lacking or ipv6.all_down != "empty":
        return bool(lacking)
    groups = [[pool] for pool in ipv4_pools if _divides_clients(pool)]
    groups += [ipv4_pools] if _divides_clients(ipv4) and len(ipv4_pools) > 1 else []
    kinds = ({address.name in lacking for address in _addresses_of(group, addresses)} for group in groups)
    return {True, False} in kinds


def _divides_clients(owner: SteeringSettings | Pool) -> bool:
    """Whether the same client may get any of several members."""
    policy = find_policy(owner.policy)
    return policy.by_weight or policy.several


def _pools_of(domain: SteeringSettings, pools: Pools) -> list[Pool]:
    """The enabled pools with IP addresses. A CNAME record answers for both versions."""
    listed = (pools[reference.pool] for reference in domain.pools)
    return [pool for pool in listed if pool.enabled and pool.type != "domain"]


def _addresses_of(pools: Iterable[Pool], addresses: Addresses) -> list[Address]:
    members = (addresses[reference.address] for pool in pools for reference in pool.addresses)
    return [address for address in members if address.enabled]


def _server_of(address: Address) -> str:
    """A flattened host has one endpoint for both versions."""
    return address.server or address.endpoint


def _count_endpoints(pools: Iterable[Pool], addresses: Addresses) -> int:
    return len({address.endpoint for address in _addresses_of(pools, addresses)})
