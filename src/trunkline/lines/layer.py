"""Layers: the facts of one source about all addresses."""

from __future__ import annotations

from array import array
from collections.abc import Collection, Iterable, Iterator, Sequence
from dataclasses import asdict, dataclass, field, fields, replace
from heapq import heappop, heappush
from typing import Any

from trunkline.errors import LayerRefused
from trunkline.lines.networks import IPAddress, to_address
from trunkline.lines.ranges import LOW_64_BITS, Ranges

NO_CARRIER = "-"
"""The carrier of a known network that belongs to no carrier."""

OVERSEAS = "oversea"
"""The carrier of networks that a Chinese carrier runs outside the mainland. They are on no carrier line."""


@dataclass(frozen=True, slots=True)
class Facts:
    """Facts from one source, or combined from several. An empty field is unknown.

    carrier        a level 1 carrier line (telecom, edu …), OVERSEAS or NO_CARRIER
    province       an ISO 3166-2:CN code without "CN-"
    country        an ISO 3166-1 code; HK, MO and TW are separate
    cloud, search  the code of a line in that category
    evidence       text from the source for display, such as "AS4134 Chinanet"
    asn            the AS number in digits, which only custom lines use
    """

    carrier: str = ""
    province: str = ""
    country: str = ""
    cloud: str = ""
    search: str = ""
    evidence: str = ""
    asn: str = ""


NO_FACTS = Facts()

LINE_FIELDS = tuple(field.name for field in fields(Facts) if field.name not in ("evidence", "asn"))
"""The fields that determine built-in lines. Each is combined separately."""


Row = tuple[int, int, int, Facts]
"""(32 or 128 bits, first address, last address, facts)."""

MAX_DISTINCT_FACTS = 1 << 18
"""Limit for different facts in one layer."""


@dataclass(frozen=True, slots=True)
class Source:
    """The source of a layer: format, file name and SHA-256, date of the data or of the import (YYYY-MM-DD), licence and
    attribution."""

    format: str = ""
    file: str = ""
    sha256: str = ""
    date: str = ""
    licence: str = ""
    attribution: tuple[str, ...] = ()


@dataclass(frozen=True, slots=True)
class LayerRange:
    """The facts of a layer for the addresses from `first` to `last`."""

    facts: Facts
    first: IPAddress
    last: IPAddress


@dataclass(frozen=True)
class Layer:
    """Ranges of both address families without gaps. Their classes are indexes into `facts`, where index 0 is
    NO_FACTS."""

    name: str
    facts: tuple[Facts, ...]
    v4: Ranges
    v6: Ranges
    source: Source = field(default_factory=Source)

    @property
    def halves(self) -> tuple[Ranges, Ranges]:
        """IPv4, then IPv6."""
        return self.v4, self.v6

    def find(self, address: IPAddress) -> LayerRange:
        """The facts for an address; NO_FACTS if there are none."""
        half = self.v4 if address.version == 4 else self.v6
        position = half.position(int(address))
        first = to_address(half.bits, half.first(position))
        last = to_address(half.bits, half.last(position))
        return LayerRange(self.facts[half.classes[position]], first, last)


def build_layer(name: str, rows: Iterable[Row], source: Source | None = None) -> Layer:
    """Builds a layer from rows in any order. Where rows overlap, the narrowest counts; if equally narrow, the last.

    Rows in ascending order are processed fastest. A row needs 12 bytes of memory for IPv4 and 36 for IPv6 while the
    layer is built, and more if rows are not in order. Raises LayerRefused for more than MAX_DISTINCT_FACTS different
    facts.
    """
    numbers: dict[Facts, int] = {NO_FACTS: 0}
    rows_by_bits = {32: _Rows(32), 128: _Rows(128)}
    for bits, first, last, facts in rows:
        number = numbers.get(facts)
        if number is None:
            number = numbers.setdefault(facts, len(numbers))
            if number == MAX_DISTINCT_FACTS:
                too_many = f"more than {MAX_DISTINCT_FACTS:,} different facts"
                raise LayerRefused(f"layer {name}", too_many, "import less of it")
        rows_by_bits[bits].add(first, last, number)
    v4 = rows_by_bits[32].ranges()
    v6 = rows_by_bits[128].ranges()
    return Layer(name, tuple(numbers), v4, v6, source or Source())


def merge_adjacent(rows: Iterable[Row]) -> Iterator[Row]:
    """Joins adjacent rows with equal facts, and removes rows without facts. Rows must be disjoint and ascending."""
    return (row for row in _join_neighbours(rows) if _has_facts(row))


def _has_facts(row: Row) -> bool:
    _, _, _, facts = row
    return facts != NO_FACTS


def _join_neighbours(rows: Iterable[Row]) -> Iterator[Row]:
    pending: Row | None = None
    for row in rows:
        if pending:
            bits, first, last, facts = row
            pending_bits, pending_first, pending_last, pending_facts = pending
            is_adjacent = pending_last + 1 == first and pending_bits == bits
            if is_adjacent and (pending_facts is facts or pending_facts == facts):  # `is` saves time
                pending = bits, pending_first, last, facts
                continue
            yield pending
        pending = row
    if pending:
        yield pending


def keep_fields(layer: Layer, only: Collection[str]) -> Layer:
    """The layer with only these fields. `evidence` stays where other facts remain, and AS numbers stay with
    carriers."""
    names = {*only, "evidence"}
    if "carrier" in only:
        names.add("asn")
    reduced_facts = []
    for facts in layer.facts:
        reduced = Facts(**{name: getattr(facts, name) for name in Facts.__slots__ if name in names})
        determines_lines = any(getattr(reduced, name) for name in LINE_FIELDS)
        reduced_facts.append(reduced if determines_lines else NO_FACTS)
    return replace(layer, facts=tuple(reduced_facts))


class _Rows:
    """The rows of one address family, in columns; `ascending` if each row begins after the end of the previous one."""

    def __init__(self, bits: int) -> None:
        self.bits = bits
        self.firsts = _Addresses(bits)
        self.lasts = _Addresses(bits)
        self.classes = array("I")
        self.ascending = True
        self._after = 0

    def add(self, first: int, last: int, number: int) -> None:
        self.firsts.append(first)
        self.lasts.append(last)
        self.classes.append(number)
        self.ascending = self.ascending and first >= self._after
        self._after = last + 1

    def ranges(self) -> Ranges:
        firsts = Ranges(self.bits, self.firsts.words, self.classes).numbers()
        lasts = Ranges(self.bits, self.lasts.words, self.classes).numbers()
        ranges = zip(firsts, lasts, self.classes, strict=True) if self.ascending else self._narrowest(firsts, lasts)
        return _fill_gaps(self.bits, ranges)

    def _narrowest(self, firsts: Sequence[int], lasts: Sequence[int]) -> Iterator[tuple[int, int, int]]:
        """Disjoint ranges (first, last, class) in ascending order, each with the narrowest row that covers it."""
        covering: list[tuple[int, int]] = []  # a heap of (width, -row): the narrowest on top, or the last of equal ones

        def divide(first: int, after: int) -> Iterator[tuple[int, int, int]]:
            """The covered ranges from `first` to `after` - 1. No row begins in between."""
            while covering and first < after:
                _, negated_row = covering[0]
                narrowest = -negated_row
                if lasts[narrowest] < first:
                    heappop(covering)
                    continue
                last = min(lasts[narrowest], after - 1)
                yield first, last, self.classes[narrowest]
                first = last + 1

        previous_first = 0
        for row in sorted(range(len(firsts)), key=firsts.__getitem__):
            yield from divide(previous_first, firsts[row])
            previous_first = firsts[row]
            heappush(covering, (lasts[row] - firsts[row], -row))
        yield from divide(previous_first, 1 << self.bits)


def _fill_gaps(bits: int, ranges: Iterable[tuple[int, int, int]]) -> Ranges:
    """Ranges without gaps from ascending ones (first, last, class). Gaps get class 0; equal neighbours are joined."""
    starts = _Addresses(bits)
    classes = array("I")
    after = 0
    previous_class = -1
    for first, last, number in ranges:
        if first > after and previous_class != 0:
            starts.append(after)
            classes.append(0)
            previous_class = 0
        if number != previous_class:
            starts.append(first)
            classes.append(number)
            previous_class = number
        after = last + 1
    if after < 1 << bits and previous_class != 0:
        starts.append(after)
        classes.append(0)
    return Ranges(bits, starts.words, classes)


class _Addresses:
    """A compact list of addresses of one family."""

    def __init__(self, bits: int) -> None:
        self.words = array("I" if bits == 32 else "Q")
        self.append = self.words.append if bits == 32 else self._append_two_words

    def _append_two_words(self, number: int) -> None:
        self.words.append(number >> 64)
        self.words.append(number & LOW_64_BITS)


def source_to_json(source: Source) -> dict[str, Any]:
    """The fields of a source that are not empty."""
    return {name: value for name, value in asdict(source).items() if value}


def source_from_json(data: dict[str, Any]) -> Source:
    """Reads what `source_to_json` returned. Raises TypeError for unknown fields."""
    texts = {name: str(value) for name, value in data.items() if name != "attribution"}
    return Source(**texts, attribution=tuple(map(str, data.get("attribution", ()))))
