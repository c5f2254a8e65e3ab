"""Address ranges that cover all of IPv4 or IPv6, each with its class: a number that stands for its lines or facts."""

from __future__ import annotations

from array import array
from bisect import bisect_left, bisect_right, insort
from collections.abc import Iterable, Iterator, Sequence
from dataclasses import dataclass
from itertools import chain, islice
from operator import sub

Labels = tuple[str, ...]


@dataclass(frozen=True, slots=True)
class Interval:
    """The addresses from `first` to `last` have these labels."""

    first: int
    last: int
    labels: Labels


def flatten(ranges: Iterable[tuple[int, int, str]]) -> list[Interval]:
    """Converts ranges (first, last, label), which may overlap, to disjoint intervals in ascending order.

    An interval has the labels of all ranges that cover it: that of the narrowest range first, then in alphabetical
    order. Neighbours with equal labels are joined. Addresses in no range are in no interval.
    """
    events = []
    for first, last, label in set(ranges):
        events += [(first, True, (last - first, label)), (last + 1, False, (last - first, label))]
    found: list[Interval] = []
    active: list[tuple[int, str]] = []
    since = 0
    for address, opens, one_range in sorted(events):
        if active and address > since:
            labels = tuple(dict.fromkeys(label for _, label in active))
            if found and found[-1].last + 1 == since and found[-1].labels == labels:
                since = found.pop().first
            found.append(Interval(since, address - 1, labels))
        since = address
        if opens:
            insort(active, one_range)
        else:
            del active[bisect_left(active, one_range)]
    return found


WORDS = {32: 1, 128: 2}
"""Words per address, by its bits."""

LOW = (1 << 64) - 1
"""Bit mask of the lower half of an IPv6 address."""


@dataclass(frozen=True, slots=True)
class Ranges:
    """Sorted ranges without gaps: the first address of each, beginning with zero, and its class.

    `bits` is 32 (starts: one unsigned 32-bit word each) or 128 (two unsigned 64-bit words each: high, low).
    Addresses are integers. Positions are indexes of ranges, not of words. Classes are 16-bit words in a line table and
    32-bit words in a layer.
    """

    bits: int
    starts: array[int]
    classes: array[int]

    def __len__(self) -> int:
        return len(self.classes)

    def first(self, position: int) -> int:
        """The first address of a range."""
        if self.bits == 32:
            return self.starts[position]
        return self.starts[2 * position] << 64 | self.starts[2 * position + 1]

    def last(self, position: int) -> int:
        """The last address of a range."""
        return (self.first(position + 1) if position + 1 < len(self) else 1 << self.bits) - 1

    def numbers(self) -> Sequence[int]:
        """The first addresses of all ranges."""
        if self.bits == 32:
            return self.starts
        return [high << 64 | low for high, low in zip(self.starts[0::2], self.starts[1::2], strict=True)]

    def ends(self, after_all: int | None = None) -> Iterator[int]:
        """The address after each range; for the last range it is `after_all`, which is needed for a part of the
        ranges."""
        firsts: Iterator[int] = iter(self.starts)
        if self.bits == 128:
            firsts = (high << 64 | low for high, low in zip(firsts, firsts, strict=True))
        return chain(islice(firsts, 1, None), (1 << self.bits if after_all is None else after_all,))

    def lengths(self) -> Iterator[int]:
        """The number of addresses in each range."""
        firsts = self.numbers()
        return map(sub, chain(firsts[1:], (1 << self.bits,)), firsts)

    def sizes(self, classes: int) -> list[int]:
        """The number of addresses in each class; `classes` is the number of classes."""
        sizes = [0] * classes
        for client_class, size in zip(self.classes, self.lengths(), strict=True):
            sizes[client_class] += size
        return sizes

    def position(self, address: int) -> int:
        """The position of the range that contains an address."""
        return bisect_right(range(len(self)), address, key=self.first) - 1

    def part(self, position: int, until: int) -> Ranges:
        """The ranges from `position` to `until` - 1."""
        width = WORDS[self.bits]
        return Ranges(self.bits, self.starts[position * width : until * width], self.classes[position:until])

    def cut(self, borders: Iterable[int]) -> Ranges:
        """Splits ranges so that one begins at each of `borders`, which are ascending addresses."""
        width = WORDS[self.bits]
        starts = array(self.starts.typecode)
        classes = array(self.classes.typecode)
        copied = 0
        for border in borders:
            position = self.position(border)
            if self.first(position) == border:
                continue
            starts += self.starts[copied * width : (position + 1) * width]
            classes += self.classes[copied : position + 1]
            starts.extend((border,) if width == 1 else (border >> 64, border & LOW))
            classes.append(self.classes[position])
            copied = position + 1
        starts += self.starts[copied * width :]
        classes += self.classes[copied:]
        return Ranges(self.bits, starts, classes)


def ranges_of(bits: int, firsts: Iterable[int], classes: array[int]) -> Ranges:
    """Ranges from their first addresses and classes."""
    if bits == 32:
        return Ranges(bits, array("I", firsts), classes)
    return Ranges(bits, array("Q", chain.from_iterable((first >> 64, first & LOW) for first in firsts)), classes)


@dataclass(frozen=True, slots=True)
class ClientClasses:
    """All addresses with their classes, 0 … `classes` - 1, as the engine searches them.

    `private` is the class of private addresses that match only `default`. They do not show where a client is, so the
    engine ignores such a client subnet, and uses the address of the resolver.
    """

    classes: int
    v4: Ranges
    v6: Ranges
    private: int | None = None

    @property
    def halves(self) -> tuple[Ranges, Ranges]:
        """IPv4, then IPv6."""
        return self.v4, self.v6


ComparedRange = tuple[int, int, int, int]
"""(first address, number of addresses, class in the first division, class in the second)."""


CHUNK = 512
"""Ranges that are compared at once, to skip equal parts quickly."""


def pairwise_ranges(one: Ranges, other: Ranges) -> Iterator[ComparedRange]:
    """All addresses in ascending order, divided wherever one of the two divisions begins a range."""
    return _pieces(one, other, 0, 1 << one.bits)


def differing_ranges(one: Ranges, other: Ranges, chunk: int = CHUNK) -> Iterator[ComparedRange]:
    """The same without equal chunks. If one division was derived from the other, that skips nearly all ranges."""
    for at in range(0, len(one), chunk):
        ours = one.part(at, at + chunk)
        first = ours.first(0)
        after = one.last(at + len(ours) - 1) + 1
        theirs = other.part(other.position(first), other.position(after - 1) + 1)
        if ours != theirs:
            yield from _pieces(ours, theirs, first, after)


def _pieces(one: Ranges, other: Ranges, at: int, after_all: int) -> Iterator[ComparedRange]:
    ones, others = (zip(half.ends(after_all), half.classes, strict=True) for half in (one, other))
    one_end, one_class = next(ones)
    other_end, other_class = next(others)
    while at < after_all:
        end = one_end if one_end < other_end else other_end
        yield at, end - at, one_class, other_class
        at = end
        if one_end == end:
            one_end, one_class = next(ones, (after_all, 0))
        if other_end == end:
            other_end, other_class = next(others, (after_all, 0))


def networks_of_48_bits(addresses: int) -> int:
    """The number of IPv6 /48 networks, the usual size for one site, that this many addresses fill."""
    return addresses >> 80
