"""Combines layers into a line table, which has the lines (carrier, region, cloud …) of each IP address.

A layer has what one source says about networks: their "facts", such as carrier and province. For each field of the
facts, the highest layer that has a value decides. The layers are, from the highest to the lowest:

    special     private, local and reserved addresses: this layer removes all facts about them
    imported    files of the operator, the newest on top; below them, the provinces and states of the package
    supernets   address blocks of carriers: used where lower layers have no carrier or province
    asn         the network that announces the address
    western_us  the addresses in the western states of the US
    country     the country in which the address is used

Custom lines take precedence over all layers. They are added when the table is used (`LineTable.with_custom_lines`).
"""

from array import array
from bisect import bisect_left
from collections.abc import Callable, Sequence
from dataclasses import dataclass, replace
from functools import partial
from operator import is_

from trunkline.errors import LayerRefused
from trunkline.lines.catalogue import (
    CARRIERS_WITH_AREAS,
    CARRIERS_WITH_PROVINCES,
    US_WEST,
    chain,
    country_line,
    province_code,
    states,
)
from trunkline.lines.layer import LINE_FIELDS, NO_CARRIER, NO_FACTS, OVERSEAS, Facts, Layer, LayerRange
from trunkline.lines.networks import IPAddress
from trunkline.lines.ranges import ClientClasses, Labels, Ranges, join_equal_neighbours, ranges_of
from trunkline.lines.splice import CLASS_LIMIT
from trunkline.lines.table import LineTable
from trunkline.lines.western_us import US_PARTS, WEST
from trunkline.reasons.reason import Reason

SPECIAL = "special"
SUPERNETS = "supernets"
ASN = "asn"
COUNTRY = "country"

FactRanges = tuple[Sequence[int], "array[int]"]
"""The ranges of one address family, as two columns: the first address of each range, and the index of its facts."""


@dataclass(frozen=True, slots=True)
class BaseTable:
    """The lowest layers, already combined, so that other layers can be added on top without repeating that work."""

    layers: tuple[Layer, ...]
    halves: tuple[FactRanges, FactRanges]
    """The IPv4 ranges and the IPv6 ranges."""
    facts: tuple[Facts, ...]
    """The facts that the indexes in `halves` refer to."""

    @classmethod
    def of(cls, layers: Sequence[Layer], below: BaseTable | None = None) -> BaseTable:
        """Combines these layers, the lowest first, on top of `below`."""
        below = below or EMPTY
        fact_indexes = {facts: index for index, facts in enumerate(below.facts)}
        below_v4, below_v6 = below.halves
        v4 = _overlay_all(layers, half=0, below=below_v4, fact_indexes=fact_indexes)
        v6 = _overlay_all(layers, half=1, below=below_v6, fact_indexes=fact_indexes)
        return cls((*below.layers, *layers), (v4, v6), tuple(fact_indexes))

    def is_below(self, layers: Sequence[Layer]) -> bool:
        """Whether these layers begin with the layers of this base."""
        return len(layers) >= len(self.layers) and all(map(is_, self.layers, layers, strict=False))


EMPTY = BaseTable(layers=(), halves=(([0], array("I", (0,))), ([0], array("I", (0,)))), facts=(NO_FACTS,))
"""A base without layers. Each address family is one range that begins at address 0 and has the facts at index 0."""


@dataclass(frozen=True, slots=True)
class LayerMatch:
    """What one layer says about an address. `fields` are the fields whose final value comes from this layer."""

    layer: str
    entry: LayerRange
    fields: tuple[str, ...]


def combine_facts(name: str, above: Facts, below: Facts) -> Facts:
    """Combines the facts `above`, from the layer called `name`, with the facts `below`, from the lower layers."""
    if name == SPECIAL:
        return below if above == NO_FACTS else NO_FACTS
    if name == SUPERNETS:
        return _add_supernet(above, below)
    fields = {field: getattr(above, field) or getattr(below, field) for field in LINE_FIELDS}
    is_only_a_part = above.province in US_PARTS and above.evidence != US_WEST  # a list may name that line on purpose
    province = "" if is_only_a_part and below.province in states() else above.province
    fields["province"] = _combine_provinces(province, below.province, fields["country"])
    return Facts(**fields)


def _combine_provinces(above: str, below: str, country: str) -> str:
    """A state or a part of the US counts only in its country. A state remains unless `above` contradicts it."""
    prefix = f"{country}-"
    state = states().get(below)
    if state and state.country == country and (above == state.part or not above.startswith(prefix)):
        return below
    for province in filter(None, (above, below)):
        is_chinese = "-" not in province
        if is_chinese or province.startswith(prefix):
            return province
    return ""


def compose(layers: Sequence[Layer], version: str, base: BaseTable = EMPTY) -> LineTable:
    """The line table of these layers, the lowest first. `base` saves time if it already combines the lowest layers.

    Networks with the same lines get the same number, called their class. Raises LayerRefused if more than CLASS_LIMIT
    classes are needed.
    """
    below = base if base.is_below(layers) else EMPTY
    combined = BaseTable.of(layers[len(below.layers) :], below)
    class_by_lines: dict[Labels, int] = {}
    class_of_facts: list[int] = []
    for facts in combined.facts:
        client_class = class_by_lines.setdefault(matching_lines(facts), len(class_by_lines))
        class_of_facts.append(client_class)
    if len(class_by_lines) > CLASS_LIMIT:
        raise LayerRefused(Reason("too_many_line_combinations", count=CLASS_LIMIT))
    halves = []
    for bits, (starts, fact_indexes) in zip((32, 128), combined.halves, strict=True):
        classes = array("H", map(class_of_facts.__getitem__, fact_indexes))
        halves.append(join_equal_neighbours(bits, starts, classes))
    v4, v6 = halves
    client_classes = ClientClasses(len(class_by_lines), v4, v6)
    sources = {layer.name: layer.source for layer in layers}
    return LineTable(client_classes, tuple(class_by_lines), version, sources, read_layers=partial(tuple, layers))


def merge_layers(layers: Sequence[Layer]) -> Layer:
    """Combines these layers, the lowest first, into one layer without `evidence`."""
    combined = BaseTable.of(layers)
    v4, v6 = combined.halves
    return Layer(name="", facts=combined.facts, v4=ranges_of(32, *v4), v6=ranges_of(128, *v6))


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
            changes_value = value != getattr(below, field)
            confirms_value = value == getattr(entry.facts, field) and name != SUPERNETS
            if changes_value or confirms_value:
                decided_by[field] = name
    known_fields = [field for field in LINE_FIELDS if getattr(combined, field)]
    matches = []
    for name, entry in reversed(entries):
        if entry.facts != NO_FACTS:
            decided_fields = tuple(field for field in known_fields if decided_by[field] == name)
            matches.append(LayerMatch(name, entry, decided_fields))
    return tuple(matches), combined


def _add_supernet(supernet: Facts, below: Facts) -> Facts:
    """Adds the facts of a supernet where the lower layers have none.

    The country AU counts as unknown too, because APNIC's registry data has AU where it knows no country.
    """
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

        def combined_index(above_index: int, below_index: int, layer: Layer = layer) -> int:
            combined_facts = combine_facts(layer.name, layer.facts[above_index], facts[below_index])
            index = fact_indexes.setdefault(combined_facts, len(fact_indexes))
            if index == len(facts):
                facts.append(combined_facts)
            return index

        result = _overlay(_without_asns(layer, half), result, combined_index)
    return result


def _overlay(above: Ranges, below: FactRanges, combined_index: Callable[[int, int], int]) -> FactRanges:
    """Puts the ranges `above` on top of the ranges `below`. The result is split wherever a range of either begins.

    `combined_index` takes the index of the facts above and of the facts below, and returns the index of their
    combination. Where `above` has no facts, the ranges of `below` are copied in one step.
    """
    below_starts, below_classes = below
    if len(below_classes) == 1:  # `below` is a single range, so the result has the same boundaries as `above`
        new_index_by_old = {old: combined_index(old, below_classes[0]) for old in sorted(set(above.classes))}
        return above.numbers(), array("I", map(new_index_by_old.__getitem__, above.classes))
    starts: list[int] = []
    classes = array("I")
    renumbered_by_above_class: dict[int, dict[int, int]] = {}
    above_starts = above.numbers()
    begin = 0  # the lower range in which the current upper range begins
    below_count = len(below_classes)
    for index, first in enumerate(above_starts):
        next_first = above_starts[index + 1] if index + 1 < len(above_starts) else 1 << above.bits
        end = bisect_left(below_starts, next_first, begin, below_count)
        above_class = above.classes[index]
        part_classes = below_classes[begin:end]
        if above_class:
            renumbered = renumbered_by_above_class.setdefault(above_class, {})
            distinct = part_classes if len(part_classes) < 4 else set(part_classes)  # building a tiny set saves no time
            for below_class in distinct:
                if below_class not in renumbered:
                    renumbered[below_class] = combined_index(above_class, below_class)
            part_classes = array("I", map(renumbered.__getitem__, part_classes))
        starts.append(first)
        starts += below_starts[begin + 1 : end]
        classes += part_classes
        both_end_here = end < below_count and below_starts[end] == next_first
        begin = end if both_end_here else end - 1
    return starts, classes


def _without_asns(layer: Layer, half: int) -> Ranges:
    """Joins networks that differ only in their AS number, because built-in lines do not depend on it."""
    distinct: dict[Facts, int] = {}
    indexes = [distinct.setdefault(replace(facts, asn=""), index) for index, facts in enumerate(layer.facts)]
    ranges = layer.halves[half]
    if len(distinct) == len(indexes):
        return ranges
    return join_equal_neighbours(ranges.bits, ranges.numbers(), array("I", map(indexes.__getitem__, ranges.classes)))


def matching_lines(facts: Facts) -> Labels:
    """All matching lines in order of precedence: search engines, cloud vendors, carriers, regions.

    - A carrier line stands for the carrier's network in mainland China, because traffic between carriers is slow there.
    - Networks that Chinese carriers run abroad (China Telecom Global, China Mobile Hong Kong …) match no carrier line.
      They match the line of their country. If the source gives no country, or gives CN, they match `oversea`.
    - Addresses of a mainland network that are used abroad match the carrier line, but no province.
    - Hong Kong, Macao and Taiwan are under `os_asia`.
    - An unknown country matches no region.
    """
    province = province_code(facts.province) if facts.province and facts.country == "CN" else ""
    narrowest = (facts.search, facts.cloud, _carrier_line(facts.carrier, province), _region_line(facts, province))
    return chain(*filter(None, narrowest))


def _carrier_line(carrier: str, province: str) -> str:
    if carrier in ("", NO_CARRIER, OVERSEAS):
        return ""
    if province and carrier in (*CARRIERS_WITH_AREAS, *CARRIERS_WITH_PROVINCES):
        return f"cn_{carrier}_{province}"
    return carrier


def _region_line(facts: Facts, province: str) -> str:
    if facts.carrier == OVERSEAS and facts.country in ("", "CN"):
        return OVERSEAS
    if province:
        return f"cn_region_{province}"
    if state := states().get(facts.province):
        return state.line
    if facts.province == WEST:
        return US_WEST
    return country_line(facts.country) if facts.country else ""
