"""Sticky answers: which member of a list a client network gets, by weighted rendezvous hashing.

The engine makes this draw for each query; `engine/src/snapshot/sticky.rs` explains it. This module gives the members
their keys, and repeats the draw for explanations. Python and Rust both use only integers, and their results
must agree in every bit.
"""

from collections.abc import Iterable, Sequence
from functools import cache, lru_cache
from hashlib import blake2b
from ipaddress import IPv4Network, IPv6Network, ip_address, ip_network
from typing import Literal

from trunkline.documents.access_domain import AccessDomain
from trunkline.documents.config import Config
from trunkline.steering.choice import ChosenAddress, ChosenPool

Network = IPv4Network | IPv6Network
Kind = Literal["pool", "address"]

PREFIX_LENGTHS = {4: 24, 6: 48}
"""The length of a client network, by IP version."""

_64_BITS = 2**64 - 1
_SEGMENTS = 256
_FRACTION_BITS = 16
_LONGEST_TIME = 11 << _FRACTION_BITS
_SCALE_OF_WEIGHT_1 = 1 << 28


def is_sticky(domain: AccessDomain, config: Config) -> bool:
    """Whether the answers of an access domain can depend on the client's network, now or after a change of health."""
    pools = (config.pools[ref.pool] for ref in domain.pools)
    return domain.sticky or any(pool.sticky and pool.enabled for pool in pools)


@lru_cache(maxsize=16_384)
def member_key(kind: Kind, name: str, salt: int = 0) -> int:
    """An odd number of 64 bits that identifies a member in every list, on every node.

    The kind is part of it, so the draws among pools and among addresses are independent even if they have equal names.
    """
    text = f"{salt} {kind} {name}" if salt else f"{kind} {name}"
    digest = blake2b(text.encode(), digest_size=8).digest()
    return int.from_bytes(digest) | 1


def salted(pools: Iterable[ChosenPool], salt: int) -> tuple[ChosenPool, ...]:
    """The pools with this salt in all their members. Each salt gives all networks another draw."""
    return tuple(
        pool._replace(salt=salt, addresses=tuple(address._replace(salt=salt) for address in pool.addresses))
        for pool in pools
    )


def client_network(client: str) -> Network:
    """The /24 or /48 of an IP address."""
    address = ip_address(client)
    return ip_network((address.packed, PREFIX_LENGTHS[address.version]), strict=False)


def winner[Weighted: (ChosenPool, ChosenAddress)](
    network: Network, kind: Kind, members: Sequence[Weighted]
) -> Weighted:
    """The member that a network gets."""
    keys = [member_key(kind, member.name, member.salt) for member in members]
    weights = [member.weight for member in members]
    return members[winning_position(network, keys, weights)]


def winning_position(network: Network, keys: Sequence[int], weights: Sequence[int]) -> int:
    """The position of the member that a network gets, in a list whose members have these keys and weights."""
    prefix_bits = int(network.network_address) >> (network.max_prefixlen - network.prefixlen)
    length_marker = 1 << network.prefixlen  # keeps IPv4 and IPv6 networks with the same bits apart
    network_hash = _mix(length_marker | prefix_bits)

    def rank(position: int) -> tuple[int, int]:
        key = keys[position]
        member_hash = (network_hash * key) & _64_BITS
        scale = _SCALE_OF_WEIGHT_1 // weights[position]
        return _time(member_hash) * scale, key

    return min(range(len(keys)), key=rank)


def _mix(number: int) -> int:
    """The output function of SplitMix64."""
    number = (number ^ number >> 30) * 0xBF58_476D_1CE4_E5B9 & _64_BITS
    number = (number ^ number >> 27) * 0x94D0_49BB_1331_11EB & _64_BITS
    return number ^ number >> 31


def _time(member_hash: int) -> int:
    """The member's time in a race that the lowest time wins: about `-log2(1 - x)`, where x is the hash as a fraction
    of 1. The curve is divided into 256 segments, and approximated by a straight line within each."""
    segment = member_hash >> 56  # the highest 8 bits
    position = (member_hash >> 40) & 0xFFFF  # the next 16 bits: the position within the segment
    start = _time_at(segment)
    increase = _time_at(segment + 1) - start
    return (start << _FRACTION_BITS) + increase * position


@cache
def _time_at(segment: int) -> int:
    """The time at the start of a segment."""
    remaining = _SEGMENTS - segment
    return _log2(_SEGMENTS) - _log2(remaining) if remaining else _LONGEST_TIME


def _log2(number: int) -> int:
    """The binary logarithm with `_FRACTION_BITS` bits after the point. Each squaring gives one more bit."""
    logarithm = number.bit_length() - 1
    mantissa = number << (31 - logarithm)
    for _ in range(_FRACTION_BITS):
        mantissa = mantissa * mantissa >> 31
        bit = mantissa >> 32
        mantissa >>= bit
        logarithm = 2 * logarithm + bit
    return logarithm
