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
    """The combined lowest layers, to add others on top. `halves` has the ranges of IPv4 and IPv6, `facts` what they
    refer to."""

    layers: tuple[Layer, ...]
    halves: tuple[FactRanges, FactRanges]
    facts: tuple[Facts, ...]

    @classmethod
    def of(cls, layers: Sequence[Layer], below: BaseTable | None = None) -> BaseTable:
        """Combines these layers, the lowest first, on top of `below`."""
        below = below or EMPTY
        known = {facts: index for index, facts in enumerate(below.facts)}
        v4, v6 = (_overlay_all(layers, half, below.halves[half], known) for half in (0, 1))
        return cls((*below.layers, *layers), (v4, v6), tuple(known))

    def is_below(self, layers: Sequence[Layer]) -> bool:
        """Whether these layers begin with the layers of this base."""
        return len(layers) >= len(self.layers) and all(map(is_, self.layers, layers))


EMPTY = BaseTable((), (([0], array("I", (0,))), ([0], array("I", (0,)))), (NO_FACTS,))
"""A base without layers."""


@dataclass(frozen=True, slots=True)
class LayerMatch:
    """The facts of one layer for an address, and the fields for which this layer decides."""

    layer: str
    found: LayerRange
    fields: tuple[str, ...]


def combine_facts(name: str, above: Facts, below: Facts) -> Facts:
    """The facts of an address: those of the layer `name` on top of the facts from lower layers."""
    if name == SPECIAL:
        return below if above == NO_FACTS else NO_FACTS
    if name == SUPERNETS:
        return _add_supernet(above, below)
    fields = {field: getattr(above, field) or getattr(below, field) for field in LINE_FIELDS}
    return Facts(**fields)


def compose(layers: Sequence[Layer], version: str, base: BaseTable = EMPTY) -> LineTable:
    """The line table of these layers, the lowest first. `base` saves time if it has the lowest of them.

    Networks with the same lines form a class. Raises LayerRefused for more than CLASS_LIMIT classes.
    """
    below = base if base.is_below(layers) else EMPTY
    combined = BaseTable.of(layers[len(below.layers) :], below)
    numbers: dict[Labels, int] = {}
    classes_of = [numbers.setdefault(matching_lines(facts), len(numbers)) for facts in combined.facts]
    if len(numbers) > CLASS_LIMIT:
        too_many = f"more than {CLASS_LIMIT:,} combinations of lines"
        raise LayerRefused("the line table", too_many, "import fewer files")
    v4, v6 = (
        _joined(bits, starts, array("H", map(classes_of.__getitem__, classes)))
        for bits, (starts, classes) in zip((32, 128), combined.halves, strict=True)
    )
    sources = {layer.name: layer.source for layer in layers}
    return LineTable(ClientClasses(len(numbers), v4, v6), tuple(numbers), version, sources, partial(tuple, layers))


def merge_layers(layers: Sequence[Layer]) -> Layer:
    """Combines these layers, the lowest first, into one layer without `evidence`."""
    combined = BaseTable.of(layers)
    v4, v6 = (ranges_of(bits, *half) for bits, half in zip((32, 128), combined.halves, strict=True))
    return Layer("", combined.facts, v4, v6)


def explain_layers(layers: Sequence[Layer], address: IPAddress) -> tuple[tuple[LayerMatch, ...], Facts]:
    """The layers that have facts about an address, the highest first, and the combined facts."""
    found = [(layer.name, layer.find(address)) for layer in layers]
    known = NO_FACTS
    decided_by = dict.fromkeys(LINE_FIELDS, "")
    for name, statement in found:
        before = known
        known = combine_facts(name, statement.facts, known)
        for field in LINE_FIELDS:
            value = getattr(statement.facts, field)
            now = getattr(known, field)
            if now != getattr(before, field) or (value == now and name != SUPERNETS):
                decided_by[field] = name
    filled = [field for field in LINE_FIELDS if getattr(known, field)]
    matches = (
        LayerMatch(name, statement, tuple(field for field in filled if decided_by[field] == name))
        for name, statement in reversed(found)
        if statement.facts != NO_FACTS
    )
    return tuple(matches), known


def _add_supernet(supernet: Facts, below: Facts) -> Facts:
    """Adds facts of a supernet. Registry data has AU where APNIC knows no country: there the supernet is right."""
    if not supernet.carrier:
        return below
    carrier = supernet.carrier if below.carrier in ("", NO_CARRIER) else below.carrier
    country = "CN" if below.country in ("", "AU") else below.country
    province = below.province or (supernet.province if carrier == supernet.carrier else "")
    return Facts(carrier, province, country, below.cloud, below.search)


def _overlay_all(layers: Sequence[Layer], half: int, below: FactRanges, known: dict[Facts, int]) -> FactRanges:
    """Puts layers on top of `below`, for IPv4 (`half` 0) or IPv6 (1). Adds new combinations of facts to `known`."""
    result = below
    facts = [*known]
    for layer in layers:

        def combined(above: int, below: int, layer: Layer = layer) -> int:
            combined_facts = combine_facts(layer.name, layer.facts[above], facts[below])
            number = known.setdefault(combined_facts, len(known))
            if number == len(facts):
                facts.append(combined_facts)
            return number

        result = _overlay(_without_asns(layer, half), result, combined)
    return result


def _overlay(above: Ranges, below: FactRanges, combined: Callable[[int, int], int]) -> FactRanges:
    """Divides the address space wherever a range of `above` or `below` begins; `combined` gives the index of the facts
    of each part. Parts without facts above are copied in one step."""
    below_starts, below_classes = below
    if len(below_classes) == 1:
        numbers = {number: combined(number, below_classes[0]) for number in sorted(set(above.classes))}
        return above.numbers(), array("I", map(numbers.__getitem__, above.classes))
    starts: list[int] = []
    classes = array("I")
    results: dict[int, dict[int, int]] = {}
    above_starts = above.numbers()
    at = 0
    end = len(below_classes)
    for index, first in enumerate(above_starts):
        after = above_starts[index + 1] if index + 1 < len(above_starts) else 1 << above.bits
        until = bisect_left(below_starts, after, at, end)
        top = above.classes[index]
        part = below_classes[at:until]
        if top:
            known = results.setdefault(top, {})
            for number in part if len(part) < 4 else set(part):
                if number not in known:
                    known[number] = combined(top, number)
            part = array("I", map(known.__getitem__, part))
        starts.append(first)
        starts += below_starts[at + 1 : until]
        classes += part
        at = until if until < end and below_starts[until] == after else until - 1
    return starts, classes


def _without_asns(layer: Layer, half: int) -> Ranges:
    """Joins networks that differ only in their AS number, because system lines do not depend on it."""
    distinct: dict[Facts, int] = {}
    indexes = [distinct.setdefault(replace(facts, asn=""), index) for index, facts in enumerate(layer.facts)]
    ranges = layer.halves[half]
    if len(distinct) == len(indexes):
        return ranges
    return _joined(ranges.bits, ranges.numbers(), array("I", map(indexes.__getitem__, ranges.classes)))


def _joined(bits: int, starts: Sequence[int], classes: array[int]) -> Ranges:
    """The ranges, with equal neighbours joined."""
    begins = [True, *map(ne, classes[1:], classes)]
    return ranges_of(bits, compress(starts, begins), array(classes.typecode, compress(classes, begins)))


def matching_lines(facts: Facts) -> Labels:
    """All matching lines in order of precedence: search engines, cloud vendors, carriers, regions.

    A carrier line stands for the carrier's network in mainland China, because that is where traffic between carriers is
    slow. Networks that Chinese carriers run abroad (China Telecom Global, China Mobile Hong Kong …) match no carrier
    line, but the region of their country, or `oversea` if the country is unknown or given as mainland China. Addresses
    of a mainland network that are used abroad match the carrier line, but no province. Hong Kong, Macao and Taiwan are
    under `os_asia`. An unknown country matches no region.
    """
    province = province_code(facts.province) if facts.province and facts.country == "CN" else ""
    narrowest = (facts.search, facts.cloud, _carrier_line(facts.carrier, province), _region_line(facts, province))
    return chain(*filter(None, narrowest))


def _carrier_line(line: str, province: str) -> str:
    if line in ("", NO_CARRIER, OVERSEAS):
        return ""
    divided = province and line in (*WITH_AREAS, *WITH_PROVINCES)
    return f"cn_{line}_{province}" if divided else line


def _region_line(facts: Facts, province: str) -> str:
    if facts.carrier == OVERSEAS and facts.country in ("", "CN"):
        return OVERSEAS
    if province:
        return f"cn_region_{province}"
    return country_line(facts.country) if facts.country else ""
