"""Counts the addresses of each line, and the addresses that match no line except `default`."""

from collections import Counter
from collections.abc import Container, Mapping, Sequence
from dataclasses import dataclass
from functools import cache

from trunkline.lines.catalogue import DEFAULT
from trunkline.lines.networks import SPECIAL_V4, SPECIAL_V6, parse_network
from trunkline.lines.ranges import Labels, Ranges, flatten, networks_of_48_bits
from trunkline.lines.table import LineTable

NOT_GLOBAL_V6 = ("::/3", "4000::/2", "8000::/1")
"""All IPv6 addresses outside 2000::/3, the block of global unicast addresses (RFC 4291 section 2.4)."""


@dataclass(frozen=True, slots=True)
class AddressCount:
    """How many addresses match a line, including those that also match a narrower line."""

    v4: int = 0
    """The number of IPv4 addresses."""
    v6: int = 0
    """The number of IPv6 /48 networks."""
    v4_prefixes: int = 0
    """The number of CIDR prefixes that the line's IPv4 ranges in the table amount to."""
    v6_prefixes: int = 0
    """The number of CIDR prefixes that the line's IPv6 ranges in the table amount to."""


@dataclass(frozen=True, slots=True)
class Coverage:
    """The coverage of each line, the number of public addresses, and how many of these match only `default`.

    `v4` and `unknown_v4` count addresses, `v6` and `unknown_v6` count /48 networks. Public addresses are those that are
    not special-purpose. In IPv6 only 2000::/3 is public, and most of it is not assigned yet.
    """

    lines: Mapping[str, AddressCount]
    v4: int
    v6: int
    unknown_v4: int
    unknown_v6: int

    def of(self, line: str) -> AddressCount:
        """The coverage of a line; zero if the table does not have it."""
        return self.lines.get(line, AddressCount())


def coverage(table: LineTable) -> Coverage:
    """The coverage of all lines except `default`. This takes 0.4 s for a table of 646,000 ranges."""
    v4, v6 = (_FamilyCounts(half, table.classes) for half in table.client_classes.halves)
    lines = {}
    for line in sorted((v4.sizes | v6.sizes).keys() - {DEFAULT}):
        v6_networks = networks_of_48_bits(v6.sizes[line])
        lines[line] = AddressCount(v4.sizes[line], v6_networks, v4.prefixes[line], v6.prefixes[line])
    return Coverage(
        lines,
        v4=v4.public,
        v6=networks_of_48_bits(v6.public),
        unknown_v4=v4.unknown,
        unknown_v6=networks_of_48_bits(v6.unknown),
    )


class _FamilyCounts:
    """Counts for one address family: the addresses and prefixes of each line, and the public and unknown addresses."""

    def __init__(self, ranges: Ranges, classes: Sequence[Labels]) -> None:
        size_by_class = [0] * len(classes)
        prefixes_by_class = [0] * len(classes)
        first = 0
        for next_first, client_class in zip(ranges.ends(), ranges.classes, strict=True):
            size_by_class[client_class] += next_first - first
            prefixes_by_class[client_class] += _count_prefixes(first, next_first)
            first = next_first
        self.sizes: Counter[str] = Counter()
        self.prefixes: Counter[str] = Counter()
        for lines, size, prefix_count in zip(classes, size_by_class, prefixes_by_class, strict=True):
            if size:
                self.sizes.update(dict.fromkeys(lines, size))
                self.prefixes.update(dict.fromkeys(lines, prefix_count))
        unknown_classes = {number for number, lines in enumerate(classes) if lines == (DEFAULT,)}
        not_public = _not_public(ranges.bits)
        self.public = (1 << ranges.bits) - sum(last + 1 - first for first, last in not_public)
        unknown_not_public = sum(_count_addresses(ranges, first, last, unknown_classes) for first, last in not_public)
        self.unknown = sum(size_by_class[number] for number in unknown_classes) - unknown_not_public


def _count_prefixes(first: int, after: int) -> int:
    """The number of CIDR prefixes that cover exactly the addresses from `first` to `after` - 1.

    The range is split at `middle`, the address in it that is a multiple of the largest power of two. Each of the two
    parts needs one prefix for each set bit of its length.
    """
    low_bits = (first ^ after).bit_length() - 1  # the bits below the highest bit in which the two ends differ
    middle = after >> low_bits << low_bits
    return (middle - first).bit_count() + (after - middle).bit_count()


@cache
def _not_public(bits: int) -> tuple[tuple[int, int], ...]:
    """The first and last address of each range that is not public. The ranges do not overlap."""
    networks = SPECIAL_V4 if bits == 32 else (*SPECIAL_V6, *NOT_GLOBAL_V6)
    intervals = flatten((first, last, "") for _, first, last in map(parse_network, networks))
    return tuple((interval.first, interval.last) for interval in intervals)


def _count_addresses(ranges: Ranges, first: int, last: int, classes: Container[int]) -> int:
    """The number of addresses from `first` to `last` that have one of these classes."""
    count = 0
    for position in range(ranges.position(first), ranges.position(last) + 1):
        if ranges.classes[position] in classes:
            overlap_first = max(ranges.first(position), first)
            overlap_last = min(ranges.last(position), last)
            count += overlap_last + 1 - overlap_first
    return count
