"""Compares a file with the known facts, address by address."""

from __future__ import annotations

from collections import Counter, defaultdict
from collections.abc import Iterator, Mapping, Sequence
from ipaddress import summarize_address_range

from trunkline.lines.compose import merge_layers
from trunkline.lines.embedded import special
from trunkline.lines.layer import NO_CARRIER, OVERSEAS, Facts, Layer
from trunkline.lines.networks import to_address
from trunkline.lines.ranges import Ranges, networks_of_48_bits, pairwise_ranges
from trunkline.results.line_table import Difference, FieldAgreement, FileComparison

FIELDS = ("carrier", "country", "province")

MAX_DIFFERENCES = 20
"""Differences that are listed for each field and address family."""

Pair = tuple[str, str, str]
"""(field, our value, their value)"""


def compare_layer(ours: Sequence[Layer], theirs: Layer) -> FileComparison:
    """Compares a layer with the combination of ours (the lowest first), where it has values for public addresses.

    Carriers are only compared where one side has a carrier of the mainland. Most of the world has none, and would hide
    the differences. A source that assigns Hong Kong, Macao and Taiwan to CN differs here, because they have lines of
    their own.
    """
    known = merge_layers(ours)
    claimed = merge_layers((theirs, special()))
    fields: list[FieldAgreement] = []
    differences: list[Difference] = []
    for family, one, other in ((4, known.v4, claimed.v4), (6, known.v6, claimed.v6)):
        sizes, largest = _compared(one, other, known.facts, claimed.facts)
        fields += [_field(field, family, sizes) for field in FIELDS]
        differences += _differences(family, sizes, largest)
    return FileComparison(tuple(fields), tuple(differences))


def _compared(
    ours: Ranges, theirs: Ranges, our_facts: Sequence[Facts], their_facts: Sequence[Facts]
) -> tuple[Mapping[Pair, int], Mapping[Pair, tuple[int, int]]]:
    """The addresses of each pair of values, and the largest range among them: (number, last address)."""
    totals: defaultdict[tuple[int, int], int] = defaultdict(int)
    largest_ranges: dict[tuple[int, int], tuple[int, int]] = {}
    for first, size, our_class, their_class in pairwise_ranges(ours, theirs):
        if their_class:
            both = our_class, their_class
            totals[both] += size
            if both not in largest_ranges or size > largest_ranges[both][0]:
                largest_ranges[both] = size, first + size - 1
    sizes = Counter[Pair]()
    largest: dict[Pair, tuple[int, int]] = {}
    for (our_class, their_class), size in totals.items():
        for pair in _pairs(our_facts[our_class], their_facts[their_class]):
            sizes[pair] += size
            largest[pair] = max(largest.get(pair, (0, 0)), largest_ranges[our_class, their_class])
    return sizes, largest


def _pairs(ours: Facts, theirs: Facts) -> Iterator[Pair]:
    """The pairs of values to count for an address."""
    ours_is, theirs_is = (one.carrier not in ("", OVERSEAS, NO_CARRIER) for one in (ours, theirs))
    if theirs_is or (ours_is and theirs.carrier):
        yield "carrier", ours.carrier, theirs.carrier
    for field in ("country", "province"):
        if value := getattr(theirs, field):
            yield field, getattr(ours, field), value


def _field(field: str, family: int, sizes: Mapping[Pair, int]) -> FieldAgreement:
    counts = {"alike": 0, "otherwise": 0, "silent": 0}
    for (of, ours, theirs), size in sizes.items():
        if of == field:
            counts["alike" if ours == theirs else "otherwise" if ours else "silent"] += size
    return FieldAgreement(field, family, **{how: _amount(family, size) for how, size in counts.items()})


def _differences(
    family: int, sizes: Mapping[Pair, int], largest: Mapping[Pair, tuple[int, int]]
) -> Iterator[Difference]:
    shown: Counter[str] = Counter()
    for (field, ours, theirs), size in sorted(sizes.items(), key=lambda one: (-one[1], one[0])):
        if ours and ours != theirs and shown[field] < MAX_DIFFERENCES:
            shown[field] += 1
            network = _network(32 if family == 4 else 128, *largest[field, ours, theirs])
            yield Difference(field, family, ours, theirs, _amount(family, size), network)


def _network(bits: int, size: int, last: int) -> str:
    networks = summarize_address_range(to_address(bits, last + 1 - size), to_address(bits, last))
    return str(min(networks, key=lambda network: network.prefixlen))


def _amount(family: int, addresses: int) -> int:
    return addresses if family == 4 else networks_of_48_bits(addresses)
