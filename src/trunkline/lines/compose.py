"""Combines layers to a line table, which has the lines (carrier, region, cloud …) of each IP address.

A layer has the facts of one source about networks, such as their carrier and province. For each field of the facts, the
highest layer that has a value decides:

    special     private, local and reserved addresses: no facts
    imported    files of the operator, the newest on top
    supernets   address blocks of carriers: used where lower layers have no carrier or province
    asn         the network that announces the address
    country     the country in which it is registered

Custom lines take precedence over all layers. They are added when the table is used (`LineTable.with_custom_lines`).
"""

from __future__ import annotations

from array import array
from bisect import bisect_left
from collections.abc import Callable, Sequence
from dataclasses import dataclass, replace
from functools import partial
from itertools import compress
from operator import is_, ne

from trunkline.errors import LayerRefused
from trunkline.lines.catalogue import WITH_AREAS, WITH_PROVINCES, chain, country_line, province_code
from trunkline.lines.layer import LINE_FIELDS, NO_CARRIER, NO_FACTS, OVERSEAS, Facts, Layer, LayerRange
from trunkline.lines.networks import IPAddress
from trunkline.lines.ranges import ClientClasses, Labels, Ranges, ranges_of
from trunkline.lines.splice import CLASS_LIMIT
from trunkline.lines.table import LineTable

SPECIAL = "special"
SUPERNETS = "supernets"
ASN = "asn"
COUNTRY = "country"

FactRanges = tuple[Sequence[int], "array[int]"]
"""The ranges of one address family: first addresses, and an index into a list of facts for each."""


@dataclass(frozen=True, slots=True)
class BaseTable:
    """The lowest layers, already combined, so that others can be added on top.

    `halves` has the IPv4 ranges and the IPv6 ranges. `facts` has the facts that these ranges refer to.
    """

    layers: tuple[Layer, ...]
    halves: tuple[FactRanges, FactRanges]
    facts: tuple[Facts, ...]

    @classmethod
    def of(cls, layers: Sequence[Layer], below: BaseTable | None = None) -> BaseTable:
        """Combines these layers, the lowest first, on top of `below`."""
        below = below or EMPTY
        fact_indexes = {facts: index for index, facts in enumerate(below.facts)}
        below_v4, below_v6 = below.halves
        v4 = _overlay_all(layers, 0, below_v4, fact_indexes)
        v6 = _overlay_all(layers, 1, below_v6, fact_indexes)
        return cls((*below.layers, *layers), (v4, v6), tuple(fact_indexes))

    def is_below(self, layers: Sequence[Layer]) -> bool:
        """Whether these layers begin with the layers of this base."""
        return len(layers) >= len(self.layers) and all(map(is_, self.layers, layers))


EMPTY = BaseTable((), (([0], array("I", (0,))), ([0], array("I", (0,)))), (NO_FACTS,))
"""A base without layers."""


@dataclass(frozen=True, slots=True)
class LayerMatch:
    """The facts of one layer for an address, and the fields for which this layer decides."""

    layer: str
    entry: LayerRange
    fields: tuple[str, ...]


def combine_facts(name: str, above: Facts, below: Facts) -> Facts:
    """The facts of an address: the facts `above`, from the layer `name`, on top of the facts from lower layers."""
    if name == SPECIAL:
        return below if above == NO_FACTS else NO_FACTS
    if name == SUPERNETS:
        return _add_supernet(above, below)
    fields = {field: getattr(above, field) or getattr(below, field) for field in LINE_FIELDS}
    return Facts(**fields)


def compose(layers: Sequence[Layer], version: str, base: BaseTable = EMPTY) -> LineTable:
    """The line table of these layers, the lowest first. `base` saves time if it already combines the lowest layers.

    Networks with the same lines form a class. Raises LayerRefused for more than CLASS_LIMIT classes.
    """
    below = base if base.is_below(layers) else EMPTY
    combined = BaseTable.of(layers[len(below.layers) :], below)
    class_by_lines: dict[Labels, int] = {}
    class_of_facts: list[int] = []
    for facts in combined.facts:
        client_class = class_by_lines.setdefault(matching_lines(facts), len(class_by_lines))
        class_of_facts.append(client_class)
    if len(class_by_lines) > CLASS_LIMIT:
        too_many = f"more than {CLASS_LIMIT:,} combinations of lines"
        raise LayerRefused("the line table", too_many, "import fewer files")
    halves = []
    for bits, (starts, fact_indexes) in zip((32, 128), combined.halves, strict=True):
        classes = array("H", map(class_of_facts.__getitem__, fact_indexes))
        halves.append(_joined(bits, starts, classes))
    v4, v6 = halves
    client_classes = ClientClasses(len(class_by_lines), v4, v6)
    sources = {layer.name: layer.source for layer in layers}
    return LineTable(client_classes, tuple(class_by_lines), version, sources, read_layers=partial(tuple, layers))


def merge_layers(layers: Sequence[Layer]) -> Layer:
    """Combines these layers, the lowest first, into one layer without `evidence`."""
    combined = BaseTable.of(layers)
    v4, v6 = combined.halves
    return Layer("", combined.facts, ranges_of(32, *v4), ranges_of(128, *v6))


def explain_layers(layers: Sequence[Layer], address: IPAddress) -> tuple[tuple[LayerMatch, ...], Facts]:
    """The layers that have facts about an address, the highest first, and the combined facts."""
    entries = [(layer.name, layer.find(address)) for layer in layers]
    combined = NO_FACTS
    decided_by = dict.fromkeys(LINE_FIELDS, "")
    for name, entry in entries:
        below = combined
        combined = combine_facts(name, entry.facts, below)
        for field in LINE_FIELDS:
            value = getattr(combined, field)
            changes = value != getattr(below, field)
            confirms = value == getattr(entry.facts, field) and name != SUPERNETS
            if changes or confirms:
                decided_by[field] = name
    filled = [field for field in LINE_FIELDS if getattr(combined, field)]
    matches = []
    for name, entry in reversed(entries):
        if entry.facts != NO_FACTS:
            decided = tuple(field for field in filled if decided_by[field] == name)
            matches.append(LayerMatch(name, entry, decided))
    return tuple(matches), combined


def _add_supernet(supernet: Facts, below: Facts) -> Facts:
    """Adds the facts of a supernet. Registry data has AU where APNIC knows no country; the supernet corrects that."""
    if not supernet.carrier:
        return below
    carrier = supernet.carrier if below.carrier in ("", NO_CARRIER) else below.carrier
    country = "CN" if below.country in ("", "AU") else below.country
    province = below.province
    if not province and carrier == supernet.carrier:
        province = supernet.province
    return Facts(carrier, province, country, below.cloud, below.search)


def _overlay_all(layers: Sequence[Layer], half: int, below: FactRanges, fact_indexes: dict[Facts, int]) -> FactRanges:
    """Puts layers on top of `below`, for IPv4 (`half` 0) or IPv6 (1). Adds new combinations to `fact_indexes`."""
    result = below
    facts = [*fact_indexes]
    for layer in layers:

        def combined(above: int, below: int, layer: Layer = layer) -> int:
            combined_facts = combine_facts(layer.name, layer.facts[above], facts[below])
            number = fact_indexes.setdefault(combined_facts, len(fact_indexes))
            if number == len(facts):
                facts.append(combined_facts)
            return number

        result = _overlay(_without_asns(layer, half), result, combined)
    return result


def _overlay(above: Ranges, below: FactRanges, combined: Callable[[int, int], int]) -> FactRanges:
    """Divides the address space wherever a range of `above` or `below` begins. `combined` returns the index of the
    facts for each part. Where `above` has no facts, the ranges of `below` are copied in one step."""
    below_starts, below_classes = below
    if len(below_classes) == 1:
        numbers = {number: combined(number, below_classes[0]) for number in sorted(set(above.classes))}
        return above.numbers(), array("I", map(numbers.__getitem__, above.classes))
    starts: list[int] = []
    classes = array("I")
    renumbered_by_above_class: dict[int, dict[int, int]] = {}
    above_starts = above.numbers()
    begin = 0  # the lower range in which the current upper range begins
    below_count = len(below_classes)
    for index, first in enumerate(above_starts):
        after = above_starts[index + 1] if index + 1 < len(above_starts) else 1 << above.bits
        end = bisect_left(below_starts, after, begin, below_count)
        above_class = above.classes[index]
        part = below_classes[begin:end]
        if above_class:
            renumbered = renumbered_by_above_class.setdefault(above_class, {})
            distinct = part if len(part) < 4 else set(part)  # a set only pays for longer parts
            for below_class in distinct:
                if below_class not in renumbered:
                    renumbered[below_class] = combined(above_class, below_class)
            part = array("I", map(renumbered.__getitem__, part))
        starts.append(first)
        starts += below_starts[begin + 1 : end]
        classes += part
        both_end_here = end < below_count and below_starts[end] == after
        begin = end if both_end_here else end - 1
    return starts, classes


def _without_asns(layer: Layer, half: int) -> Ranges:
    """Joins networks that differ only in their AS number, because built-in lines do not depend on it."""
    distinct: dict[Facts, int] = {}
    indexes = [distinct.setdefault(replace(facts, asn=""), index) for index, facts in enumerate(layer.facts)]
    ranges = layer.halves[half]
    if len(distinct) == len(indexes):
        return ranges
    return _joined(ranges.bits, ranges.numbers(), array("I", map(indexes.__getitem__, ranges.classes)))


def _joined(bits: int, starts: Sequence[int], classes: array[int]) -> Ranges:
    """The ranges, with equal neighbours joined."""
    differs_from_previous = [True, *map(ne, classes[1:], classes)]
    joined_starts = compress(starts, differs_from_previous)
    joined_classes = array(classes.typecode, compress(classes, differs_from_previous))
    return ranges_of(bits, joined_starts, joined_classes)


def matching_lines(facts: Facts) -> Labels:
    """All matching lines in order of precedence: search engines, cloud vendors, carriers, regions.

    - A carrier line stands for the carrier's network in mainland China, where traffic between carriers is slow.
    - Networks that Chinese carriers run abroad (China Telecom Global, China Mobile Hong Kong …) match no carrier line.
      They match the region of their country, or `oversea` if the country is unknown or given as mainland China.
    - Addresses of a mainland network that are used abroad match the carrier line, but no province.
    - Hong Kong, Macao and Taiwan are under `os_asia`.
    - An unknown country matches no region.
    """
    province = province_code(facts.province) if facts.province and facts.country == "CN" else ""
    narrowest = (facts.search, facts.cloud, _carrier_line(facts.carrier, province), _region_line(facts, province))
    return chain(*filter(None, narrowest))


def _carrier_line(line: str, province: str) -> str:
    if line in ("", NO_CARRIER, OVERSEAS):
        return ""
    if province and line in (*WITH_AREAS, *WITH_PROVINCES):
        return f"cn_{line}_{province}"
    return line


def _region_line(facts: Facts, province: str) -> str:
    if facts.carrier == OVERSEAS and facts.country in ("", "CN"):
        return OVERSEAS
    if province:
        return f"cn_region_{province}"
    return country_line(facts.country) if facts.country else ""
