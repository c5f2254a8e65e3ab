"""Ten thousand generated networks of three carriers, and the expected line and scope for each client."""

from __future__ import annotations

import random
from bisect import bisect_left, bisect_right, insort
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass
from functools import cached_property
from ipaddress import IPv4Address, IPv4Network
from itertools import pairwise

LINES = ("default", "ct", "cu", "cm")
"""Lines by number; clients outside the carriers' networks are on the first one."""

CARRIERS = (1, 2, 3)
SHARES = (40, 30, 30)

PUBLIC = (("11.0.0.0", "99.255.255.255"), ("128.0.0.0", "168.255.255.255"))
"""Without private networks: trunkline ignores client subnets in those."""

LOOPBACK = ("127.64.0.0", "127.127.255.255")
"""Addresses of clients that send no client subnet: one machine has all of them."""

LENGTHS = dict(zip(range(12, 25), (1, 2, 5, 8, 14, 10, 10, 12, 12, 8, 12, 6, 30), strict=True))
"""The weight of each prefix length among public networks; most are /24 and /16, as in routing tables."""

LOOPBACK_LENGTHS = {18: 1, 20: 1, 22: 1, 24: 2}
LONGEST = 24
NESTED, HALVES, ON_LOOPBACK = 10, 50, 20
"""One network in 10 is inside another carrier's network, one in 50 is half of a network that two such cover completely,
and one in 20 is on LOOPBACK."""

BITS = 32
Block = tuple[int, int]
"""First address and prefix length."""


PRIVATE: tuple[Block, ...] = tuple(
    (int(IPv4Address(first)), length)
    for first, length in (
        ("10.0.0.0", 8),
        ("100.64.0.0", 10),
        ("127.0.0.0", 8),
        ("169.254.0.0", 16),
        ("172.16.0.0", 12),
        ("192.168.0.0", 16),
    )
)
"""Client subnets in these are ignored, so no answer for others may be cached for them."""

IGNORED = -1
"""In place of the line of a private network that is no carrier's."""


@dataclass(frozen=True)
class Networks:
    """The carrier of each block; the longest block that contains an address decides."""

    carriers: Mapping[Block, int]

    def line_of(self, client: int) -> int:
        """The number of the client's line."""
        return max(self._lines[bisect_right(self._starts, client) - 1], 0)

    def safe(self, client: int, scope: int) -> bool:
        """Whether all addresses in the client's prefix of `scope` bits are on one line (RFC 7871 section 7.2.1)."""
        first, last = ends((start_of(client, scope), scope))
        return bisect_right(self._starts, first) == bisect_right(self._starts, last)

    def shortest_scope(self, client: int) -> int:
        """The shortest safe scope: with it, caches can use an answer for the most clients."""
        return bisect_left(range(BITS), True, key=lambda scope: self.safe(client, scope))

    def within(self, between: tuple[str, str]) -> list[Block]:
        """The blocks that start between two addresses, in order."""
        first, last = bounds(between)
        return sorted(block for block in self.carriers if first <= block[0] <= last)

    def of(self, carrier: int) -> Iterator[str]:
        """A carrier's networks in CIDR notation, in order."""
        return (cidr(block) for block, whose in sorted(self.carriers.items()) if whose == carrier)

    @cached_property
    def _segments(self) -> Sequence[tuple[int, int]]:
        """The first address and line of each range; neighbouring ranges have different lines."""
        blocks = (*self.carriers, *PRIVATE)
        borders = sorted({0, *(edge for block in blocks for edge in (block[0], ends(block)[1] + 1))})
        lines = [(border, self._line_at(border)) for border in borders if border < 1 << BITS]
        return [lines[0], *(after for before, after in pairwise(lines) if before[1] != after[1])]

    @cached_property
    def _starts(self) -> Sequence[int]:
        return [start for start, _ in self._segments]

    @cached_property
    def _lines(self) -> Sequence[int]:
        return [line for _, line in self._segments]

    def _line_at(self, client: int) -> int:
        blocks = ((start_of(client, length), length) for length in range(BITS, -1, -1))
        return next(
            (self.carriers.get(block, IGNORED) for block in blocks if block in self.carriers or block in PRIVATE), 0
        )


def make_networks(count: int, rng: random.Random) -> Networks:
    """Generates `count` blocks from /12 to /24. A tenth of them are inside a block of another carrier, some in pairs
    that cover it completely; a twentieth are loopback networks."""
    carriers: dict[Block, int] = {}
    taken: list[Block] = []
    nested = count // NESTED
    on_loopback = count // ON_LOOPBACK
    outer = count - nested - on_loopback
    for between, lengths, share in (
        (PUBLIC[0], LENGTHS, outer // 2),
        (PUBLIC[1], LENGTHS, outer - outer // 2),
        (LOOPBACK, LOOPBACK_LENGTHS, on_loopback),
    ):
        for block in _apart(between, lengths, share, taken, rng):
            carriers[block] = rng.choices(CARRIERS, SHARES)[0]
    _nest(carriers, nested, count // HALVES, rng)
    return Networks(carriers)


def _apart(
    between: tuple[str, str], lengths: Mapping[int, int], count: int, taken: list[Block], rng: random.Random
) -> Iterator[Block]:
    """Blocks that overlap nothing in `taken`, which grows."""
    first, last = bounds(between)
    while count:
        length = rng.choices([*lengths], [*lengths.values()])[0]
        block = (start_of(rng.randint(first, last), length), length)
        if first <= block[0] and ends(block)[1] <= last and not _overlaps(block, taken):
            insort(taken, block)
            yield block
            count -= 1


def _overlaps(block: Block, taken: Sequence[Block]) -> bool:
    index = bisect_left(taken, block)
    before = taken[max(index - 1, 0) : index]
    after = taken[index : index + 1]
    return any(ends(one)[1] >= block[0] for one in before) or any(one[0] <= ends(block)[1] for one in after)


def _nest(carriers: dict[Block, int], count: int, halves: int, rng: random.Random) -> None:
    """Adds `count` blocks, each inside a block of another carrier; `halves` of them are pairs that cover one."""
    outer = sorted(carriers)
    halved = rng.sample([block for block in outer if block[1] < LONGEST], halves // 2)
    for start, length in halved:
        other = _another(carriers[start, length], rng)
        carriers[start, length + 1] = carriers[start + (1 << (BITS - length - 1)), length + 1] = other
    roomy = [block for block in outer if block[1] <= LONGEST - 3 and block not in halved]
    left = count - 2 * len(halved)
    while left:
        outside = rng.choice(roomy)
        length = rng.randint(outside[1] + 1, LONGEST)
        block = (start_of(rng.randint(*ends(outside)), length), length)
        if block not in carriers:
            carriers[block] = _another(carriers[outside], rng)
            left -= 1


def _another(carrier: int, rng: random.Random) -> int:
    return rng.choice([one for one in CARRIERS if one != carrier])


def start_of(address: int, length: int) -> int:
    """The first address of the prefix of `length` bits that contains this address."""
    return address >> (BITS - length) << (BITS - length)


def ends(block: Block) -> tuple[int, int]:
    """The first and the last address of a block."""
    return block[0], block[0] + (1 << (BITS - block[1])) - 1


def bounds(between: tuple[str, str]) -> tuple[int, int]:
    """Two addresses as numbers."""
    return int(IPv4Address(between[0])), int(IPv4Address(between[1]))


def cidr(block: Block) -> str:
    """A block in CIDR notation."""
    return str(IPv4Network(block))
