"""Address ranges that cover all of IPv4 or IPv6.

Each range has a "class": a number that stands for its lines in a line table, or for its facts in a layer.
"""

from array import array
from bisect import bisect_left, bisect_right, insort
from collections.abc import Iterable, Iterator, Sequence
from dataclasses import dataclass
from itertools import chain, compress, islice
from operator import ne, sub

Labels = tuple[str, ...]
"""The codes of lines, in order of precedence."""


@dataclass(frozen=True, slots=True)
class Interval:
    """The addresses from `first` to `last` have these labels."""

    first: int
    last: int
    labels: Labels


def flatten(ranges: Iterable[tuple[int, int, str]]) -> list[Interval]:
    """Converts ranges (first, last, label), which may overlap, to disjoint intervals in ascending order.

    An interval has the labels of all ranges that cover it, the narrowest range first; ties are in alphabetical order.
    Neighbours with equal labels are joined. Addresses in no range are in no interval.
    """
    events = []  # (address, True if a range begins there and False if it ends, the width and label of the range)
    for first, last, label in set(ranges):
        width_and_label = (last - first, label)
        events.append((first, True, width_and_label))
        events.append((last + 1, False, width_and_label))
    intervals: list[Interval] = []
    active: list[tuple[int, str]] = []  # the ranges that cover `start`, the narrowest first
    start = 0
    for address, begins, width_and_label in sorted(events):
        if active and address > start:
            labels = tuple(dict.fromkeys(label for _, label in active))
            previous = intervals[-1] if intervals else None
            if previous and previous.last + 1 == start and previous.labels == labels:
                start = intervals.pop().first
            intervals.append(Interval(start, address - 1, labels))
        start = address
        if begins:
            insort(active, width_and_label)
        else:
            del active[bisect_left(active, width_and_label)]
    return intervals


WORDS_PER_ADDRESS = {32: 1, 128: 2}
"""The number of array items that one address takes, for 32-bit and for 128-bit addresses."""

LOW_64_BITS = (1 << 64) - 1
"""Bit mask of the lower half of an IPv6 address."""


@dataclass(frozen=True, slots=True)
class Ranges:
    """Sorted ranges that cover one address family without gaps. Each range has a first address and a class.

    Addresses are integers. A "position" is the index of a range. For IPv6 it differs from the range's index in
    `starts`, because each address takes two words.
    """

    bits: int
    """The width of an address: 32 or 128."""
    starts: array[int]
    """The first address of each range, beginning with 0. An IPv4 address is one unsigned 32-bit word. An IPv6 address
    is two unsigned 64-bit words, the high word first."""
    classes: array[int]
    """The class of each range: a 16-bit word in a line table, a 32-bit word in a layer."""

    def __len__(self) -> int:
        return len(self.classes)

    def first(self, position: int) -> int:
        """The first address of a range."""
        if self.bits == 32:
            return self.starts[position]
        return self.starts[2 * position] << 64 | self.starts[2 * position + 1]

    def last(self, position: int) -> int:
        """The last address of a range."""
        if position + 1 < len(self):
            return self.first(position + 1) - 1
        return (1 << self.bits) - 1

    def numbers(self) -> Sequence[int]:
        """The first addresses of all ranges."""
        if self.bits == 32:
            return self.starts
        return [high << 64 | low for high, low in zip(self.starts[0::2], self.starts[1::2], strict=True)]

    def ends(self, after_all: int | None = None) -> Iterator[int]:
        """For each range, the address that follows it. For the last range this is `after_all`, by default 2 ** bits."""
        if after_all is None:
            after_all = 1 << self.bits
        firsts: Iterator[int] = iter(self.starts)
        if self.bits == 128:
            words = iter(self.starts)
            firsts = (high << 64 | low for high, low in zip(words, words, strict=True))  # two words at a time
        return chain(islice(firsts, 1, None), [after_all])

    def lengths(self) -> Iterator[int]:
        """The number of addresses in each range."""
        firsts = self.numbers()
        ends = chain(firsts[1:], [1 << self.bits])
        return map(sub, ends, firsts, strict=False)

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
        words_per_address = WORDS_PER_ADDRESS[self.bits]
        return Ranges(
            self.bits,
            self.starts[position * words_per_address : until * words_per_address],
            self.classes[position:until],
        )

    def cut(self, borders: Iterable[int]) -> Ranges:
        """A copy in which a range begins at each of the addresses `borders`, which must be in ascending order."""
        words_per_address = WORDS_PER_ADDRESS[self.bits]
        starts = array(self.starts.typecode)
        classes = array(self.classes.typecode)
        copied_ranges = 0
        for border in borders:
            position = self.position(border)
            if self.first(position) == border:
                continue
            starts += self.starts[copied_ranges * words_per_address : (position + 1) * words_per_address]
            classes += self.classes[copied_ranges : position + 1]
            starts.extend((border,) if words_per_address == 1 else (border >> 64, border & LOW_64_BITS))
            classes.append(self.classes[position])
            copied_ranges = position + 1
        starts += self.starts[copied_ranges * words_per_address :]
        classes += self.classes[copied_ranges:]
        return Ranges(self.bits, starts, classes)


def ranges_of(bits: int, firsts: Iterable[int], classes: array[int]) -> Ranges:
    """Ranges from their first addresses and classes."""
    if bits == 32:
        return Ranges(bits, array("I", firsts), classes)
    words = chain.from_iterable((first >> 64, first & LOW_64_BITS) for first in firsts)
    return Ranges(bits, array("Q", words), classes)


def join_equal_neighbours(bits: int, starts: Sequence[int], classes: array[int]) -> Ranges:
    """Ranges from their first addresses and classes. Adjacent ranges with the same class become one range."""
    differs_from_previous = [True, *map(ne, classes[1:], classes, strict=False)]
    joined_starts = compress(starts, differs_from_previous)
    joined_classes = array(classes.typecode, compress(classes, differs_from_previous))
    return ranges_of(bits, joined_starts, joined_classes)


@dataclass(frozen=True, slots=True)
class ClientClasses:
    """The class of every client address, in the form in which the engine searches it."""

    classes: int
    """The number of classes. They are numbered from 0."""
    v4: Ranges
    v6: Ranges
    private: int | None = None
    """The class of private addresses that match only `default`. They do not show where a client is, so the engine
    ignores a client subnet of this class, and uses the address of the resolver."""

    @property
    def halves(self) -> tuple[Ranges, Ranges]:
        """The IPv4 ranges and the IPv6 ranges."""
        return self.v4, self.v6


ComparedRange = tuple[int, int, int, int]
"""A range in a comparison of two Ranges: (first address, number of addresses, class in `ours`, class in `theirs`)."""


RANGES_PER_CHUNK = 512
"""The number of ranges that `differing_ranges` compares at once, to skip equal parts quickly."""


def pairwise_ranges(ours: Ranges, theirs: Ranges) -> Iterator[ComparedRange]:
    """All addresses in ascending order, split wherever a range of `ours` or of `theirs` begins."""
    return _pieces(ours, theirs, first=0, after_all=1 << ours.bits)


def differing_ranges(ours: Ranges, theirs: Ranges, chunk: int = RANGES_PER_CHUNK) -> Iterator[ComparedRange]:
    """Like `pairwise_ranges`, but skips each chunk of consecutive ranges that is equal on both sides.

    If one side was derived from the other, nearly all chunks are skipped.
    """
    for position in range(0, len(ours), chunk):
        our_part = ours.part(position, position + chunk)
        first = our_part.first(0)
        last = ours.last(position + len(our_part) - 1)
        their_part = theirs.part(theirs.position(first), theirs.position(last) + 1)
        if our_part != their_part:
            yield from _pieces(our_part, their_part, first, last + 1)


def _pieces(ours: Ranges, theirs: Ranges, first: int, after_all: int) -> Iterator[ComparedRange]:
    """The addresses from `first` to `after_all` - 1, split wherever a range of `ours` or of `theirs` ends."""
    our_ranges = zip(ours.ends(after_all), ours.classes, strict=True)
    their_ranges = zip(theirs.ends(after_all), theirs.classes, strict=True)
    our_end, our_class = next(our_ranges)
    their_end, their_class = next(their_ranges)
    while first < after_all:
        end = our_end if our_end < their_end else their_end  # faster than min()
        yield first, end - first, our_class, their_class
        first = end
        if our_end == end:
            our_end, our_class = next(our_ranges, (after_all, 0))
        if their_end == end:
            their_end, their_class = next(their_ranges, (after_all, 0))


def networks_of_48_bits(addresses: int) -> int:
    """Converts a number of IPv6 addresses to a number of /48 networks, the usual size for one site."""
    return addresses >> (128 - 48)
