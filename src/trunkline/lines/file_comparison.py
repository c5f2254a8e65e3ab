"""Compares a file of IP address data with the layers in use, address by address."""

from collections import Counter, defaultdict
from collections.abc import Iterator, Mapping, Sequence
from ipaddress import summarize_address_range
from typing import NamedTuple

from trunkline.lines.compose import merge_layers
from trunkline.lines.embedded import special
from trunkline.lines.layer import NO_CARRIER, OVERSEAS, Facts, Layer
from trunkline.lines.networks import to_address
from trunkline.lines.ranges import Ranges, networks_of_48_bits, pairwise_ranges
from trunkline.lines.western_us import US_PARTS
from trunkline.results.line_table import Difference, FieldAgreement, FileComparison

FIELDS = ("carrier", "country", "province")

MAX_DIFFERENCES = 20
"""The most differences that are listed for each field and address family."""


class _Pair(NamedTuple):
    """The two values of a field for an address: `ours` from the layers in use, and `theirs` from the file."""

    field: str
    ours: str
    theirs: str


class _Span(NamedTuple):
    """A range of addresses, given by its size and its last address. The size comes first, so `max` picks the larger."""

    size: int
    last: int


def compare_layer(ours: Sequence[Layer], theirs: Layer) -> FileComparison:
    """Compares the layer of a file (`theirs`) with the layers in use (`ours`, the lowest first).

    Only public addresses for which the file has a value are compared.

    Carriers are compared only where at least one side has a mainland carrier. Most addresses in the world have no such
    carrier, and counting them would hide the differences.

    A source that assigns Hong Kong, Macao and Taiwan to CN is reported as different, because these regions have lines
    of their own.
    """
    our_layer = merge_layers(ours)
    their_layer = merge_layers((theirs, special()))
    fields: list[FieldAgreement] = []
    differences: list[Difference] = []
    for family, our_ranges, their_ranges in ((4, our_layer.v4, their_layer.v4), (6, our_layer.v6, their_layer.v6)):
        sizes, largest = _count_pairs(our_ranges, their_ranges, our_layer.facts, their_layer.facts)
        fields += [_agreement(field, family, sizes) for field in FIELDS]
        differences += _differences(family, sizes, largest)
    return FileComparison(tuple(fields), tuple(differences))


def _count_pairs(
    ours: Ranges, theirs: Ranges, our_facts: Sequence[Facts], their_facts: Sequence[Facts]
) -> tuple[Mapping[_Pair, int], Mapping[_Pair, _Span]]:
    """For each pair of values: the number of its addresses, and its largest range."""
    totals: defaultdict[tuple[int, int], int] = defaultdict(int)
    largest_by_classes: dict[tuple[int, int], _Span] = {}
    for first, size, our_class, their_class in pairwise_ranges(ours, theirs):
        if their_class:  # class 0 means that the file has no facts about these addresses
            classes = our_class, their_class
            totals[classes] += size
            if classes not in largest_by_classes or size > largest_by_classes[classes].size:
                largest_by_classes[classes] = _Span(size, first + size - 1)
    sizes: Counter[_Pair] = Counter()
    largest: dict[_Pair, _Span] = {}
    for (our_class, their_class), size in totals.items():
        span = largest_by_classes[our_class, their_class]
        for pair in _pairs(our_facts[our_class], their_facts[their_class]):
            sizes[pair] += size
            largest[pair] = max(largest.get(pair, span), span)
    return sizes, largest


def _pairs(ours: Facts, theirs: Facts) -> Iterator[_Pair]:
    """The pairs of values to count for an address."""
    if theirs.carrier and (_has_mainland_carrier(ours) or _has_mainland_carrier(theirs)):
        yield _Pair("carrier", ours.carrier, theirs.carrier)
    if theirs.country:
        yield _Pair("country", ours.country, theirs.country)
    if theirs.province not in ("", *US_PARTS):
        yield _Pair("province", ours.province, theirs.province)


def _has_mainland_carrier(facts: Facts) -> bool:
    return facts.carrier not in ("", OVERSEAS, NO_CARRIER)


def _agreement(field: str, family: int, sizes: Mapping[_Pair, int]) -> FieldAgreement:
    equal = different = unknown = 0
    for pair, size in sizes.items():
        if pair.field != field:
            continue
        if pair.ours == pair.theirs:
            equal += size
        elif pair.ours:
            different += size
        else:
            unknown += size
    return FieldAgreement(
        field,
        family,
        alike=_amount(family, equal),
        otherwise=_amount(family, different),
        silent=_amount(family, unknown),
    )


def _differences(family: int, sizes: Mapping[_Pair, int], largest: Mapping[_Pair, _Span]) -> Iterator[Difference]:
    """The largest differences of each field, each with an example network."""
    bits = 32 if family == 4 else 128
    listed_by_field: Counter[str] = Counter()
    for pair in sorted(sizes, key=lambda pair: (-sizes[pair], pair)):
        differs = pair.ours not in ("", pair.theirs)
        if differs and listed_by_field[pair.field] < MAX_DIFFERENCES:
            listed_by_field[pair.field] += 1
            network = _widest_network(bits, largest[pair])
            yield Difference(pair.field, family, pair.ours, pair.theirs, _amount(family, sizes[pair]), network)


def _widest_network(bits: int, span: _Span) -> str:
    first = to_address(bits, span.last + 1 - span.size)
    last = to_address(bits, span.last)
    networks = summarize_address_range(first, last)
    return str(min(networks, key=lambda network: network.prefixlen))


def _amount(family: int, addresses: int) -> int:
    """A number of addresses in the unit of reports: addresses for IPv4, /48 networks for IPv6."""
    return addresses if family == 4 else networks_of_48_bits(addresses)
