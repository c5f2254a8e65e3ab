"""Ten thousand generated networks of three carriers, and the expected line and scope for each client."""

import random
from bisect import bisect_left, bisect_right, insort
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass
from functools import cached_property
from ipaddress import IPv4Address, IPv4Network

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
MAX_PREFIX_LENGTH = 24
NESTED_ONE_IN = 10
"""One network in so many is inside another carrier's network."""
HALVES_ONE_IN = 50
"""One network in so many is one of two halves that cover another carrier's network completely."""
LOOPBACK_ONE_IN = 20
"""One network in so many is in LOOPBACK."""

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
"""Client subnets in these networks are ignored, so no answer for other clients may be cached for them."""

IGNORED = -1
"""Stands for the line of a private network that belongs to no carrier."""


@dataclass(frozen=True)
class Networks:
    """The carrier of each block; the longest block that contains an address decides."""

    carriers: Mapping[Block, int]

    def line_of(self, client: int) -> int:
        """The number of the client's line."""
        line = self._lines[bisect_right(self._starts, client) - 1]
        return 0 if line == IGNORED else line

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
        return sorted((start, length) for start, length in self.carriers if first <= start <= last)

    def is_covered(self, block: Block) -> bool:
        """Whether both halves of a block are blocks too, so that it decides for no client."""
        start, length = block
        second_half = start + (1 << (BITS - length - 1))
        return (start, length + 1) in self.carriers and (second_half, length + 1) in self.carriers

    def of(self, carrier: int) -> Iterator[str]:
        """A carrier's networks in CIDR notation, in order."""
        return (cidr(block) for block, owner in sorted(self.carriers.items()) if owner == carrier)

    @cached_property
    def _segments(self) -> Sequence[tuple[int, int]]:
        """The first address and line of each range; neighbouring ranges have different lines."""
        borders = {0}
        for block in (*self.carriers, *PRIVATE):
            first, last = ends(block)
            borders |= {first, last + 1}
        borders.discard(1 << BITS)
        segments = []
        previous_line = None
        for border in sorted(borders):
            line = self._line_at(border)
            if line != previous_line:
                segments.append((border, line))
            previous_line = line
        return segments

    @cached_property
    def _starts(self) -> Sequence[int]:
        return [start for start, _ in self._segments]

    @cached_property
    def _lines(self) -> Sequence[int]:
        return [line for _, line in self._segments]

    def _line_at(self, client: int) -> int:
        for length in range(BITS, -1, -1):
            block = (start_of(client, length), length)
            if block in self.carriers:
                return self.carriers[block]
            if block in PRIVATE:
                return IGNORED
        return 0


def make_networks(count: int, rng: random.Random) -> Networks:
    """Generates `count` blocks from /12 to /24. A tenth of them are inside a block of another carrier, some in pairs
    that cover it completely; a twentieth are loopback networks."""
    carriers: dict[Block, int] = {}
    taken: list[Block] = []
    nested = count // NESTED_ONE_IN
    on_loopback = count // LOOPBACK_ONE_IN
    outer = count - nested - on_loopback
    for between, lengths, share in (
        (PUBLIC[0], LENGTHS, outer // 2),
        (PUBLIC[1], LENGTHS, outer - outer // 2),
        (LOOPBACK, LOOPBACK_LENGTHS, on_loopback),
    ):
        for block in _apart(between, lengths, share, taken, rng):
            carriers[block] = rng.choices(CARRIERS, SHARES)[0]
    _nest(carriers, nested, count // HALVES_ONE_IN, rng)
    return Networks(carriers)


def _apart(
    between: tuple[str, str], lengths: Mapping[int, int], count: int, taken: list[Block], rng: random.Random
) -> Iterator[Block]:
    """Blocks that overlap nothing in `taken`, which grows."""
    first, last = bounds(between)
    while count:
        length = rng.choices([*lengths], [*lengths.values()])[0]
        block = (start_of(rng.randint(first, last), length), length)
        block_first, block_last = ends(block)
        if first <= block_first and block_last <= last and not _overlaps(block, taken):
            insort(taken, block)
            yield block
            count -= 1


def _overlaps(block: Block, taken: Sequence[Block]) -> bool:
    index = bisect_left(taken, block)
    first, last = ends(block)
    neighbours = [ends(neighbour) for neighbour in taken[max(index - 1, 0) : index + 1]]
    return any(other_first <= last and first <= other_last for other_first, other_last in neighbours)


def _nest(carriers: dict[Block, int], count: int, halves: int, rng: random.Random) -> None:
    """Adds `count` blocks, each inside a block of another carrier; `halves` of them are pairs that cover one."""
    outer = sorted(carriers)
    halved = rng.sample([block for block in outer if block[1] < MAX_PREFIX_LENGTH], halves // 2)
    for start, length in halved:
        other = _another(carriers[start, length], rng)
        second_half = start + (1 << (BITS - length - 1))
        carriers[second_half, length + 1] = other
        carriers[start, length + 1] = other
    roomy = [block for block in outer if block[1] <= MAX_PREFIX_LENGTH - 3 and block not in halved]
    left = count - 2 * len(halved)
    while left:
        outside = rng.choice(roomy)
        length = rng.randint(outside[1] + 1, MAX_PREFIX_LENGTH)
        block = (start_of(rng.randint(*ends(outside)), length), length)
        if block not in carriers:
            carriers[block] = _another(carriers[outside], rng)
            left -= 1


def _another(carrier: int, rng: random.Random) -> int:
    return rng.choice([other for other in CARRIERS if other != carrier])


def start_of(address: int, length: int) -> int:
    """The first address of the prefix of `length` bits that contains this address."""
    return address >> (BITS - length) << (BITS - length)


def ends(block: Block) -> tuple[int, int]:
    """The first and the last address of a block."""
    first, length = block
    return first, first + (1 << (BITS - length)) - 1


def bounds(between: tuple[str, str]) -> tuple[int, int]:
    """Two addresses as numbers."""
    return int(IPv4Address(between[0])), int(IPv4Address(between[1]))


def cidr(block: Block) -> str:
    """A block in CIDR notation."""
    return str(IPv4Network(block))
