"""Layers. A layer has what one data source says about all IP addresses: their carrier, province and other "facts"."""

from array import array
from collections.abc import Collection, Iterable, Iterator, Sequence
from dataclasses import asdict, dataclass, field, fields, replace
from heapq import heappop, heappush
from typing import Any

from trunkline.errors import LayerRefused
from trunkline.lines.networks import IPAddress, to_address
from trunkline.lines.ranges import LOW_64_BITS, Ranges
from trunkline.reasons.reason import Reason

NO_CARRIER = "-"
"""The value of `Facts.carrier` for a network that is known to belong to no carrier."""

OVERSEAS = "oversea"
"""The value of `Facts.carrier` for networks that a Chinese carrier runs abroad. They match no carrier line."""


@dataclass(frozen=True, slots=True)
class Facts:
    """What is known about a network, from one source or combined from several. An empty field is unknown."""

    carrier: str = ""
    """The widest line of a carrier (telecom, edu …), OVERSEAS or NO_CARRIER."""
    province: str = ""
    """An ISO 3166-2:CN code without "CN-", a state such as "US-TX", or one of `western_us.US_PARTS`."""
    country: str = ""
    """An ISO 3166-1 code. HK, MO and TW are separate from CN."""
    cloud: str = ""
    """The code of a cloud vendor's line."""
    search: str = ""
    """The code of a search engine's line."""
    evidence: str = ""
    """Text from the source that is shown to operators, such as "AS4134 Chinanet"."""
    asn: str = ""
    """The AS number in digits. Only custom lines use it."""


NO_FACTS = Facts()

LINE_FIELDS = tuple(field.name for field in fields(Facts) if field.name not in ("evidence", "asn"))
"""The fields of Facts that determine built-in lines. When layers are combined, each field is decided separately."""


Row = tuple[int, int, int, Facts]
"""(32 or 128 bits, first address, last address, facts)."""

MAX_DISTINCT_FACTS = 1 << 18
"""The maximum number of distinct Facts values in one layer."""


@dataclass(frozen=True, slots=True)
class Source:
    """Where the data of a layer comes from."""

    format: str = ""
    file: str = ""
    sha256: str = ""
    """The hash of the file."""
    date: str = ""
    """The date of the data, or else of the import, as YYYY-MM-DD."""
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
    """The facts from one source, as ranges that cover all IPv4 and IPv6 addresses.

    The class of each range is an index into `facts`. Index 0 is NO_FACTS.
    """

    name: str
    facts: tuple[Facts, ...]
    v4: Ranges
    v6: Ranges
    source: Source = field(default_factory=Source)

    @property
    def halves(self) -> tuple[Ranges, Ranges]:
        """The IPv4 ranges and the IPv6 ranges."""
        return self.v4, self.v6

    def rows(self) -> Iterator[Row]:
        """The ranges that have facts, in ascending order."""
        for ranges in self.halves:
            for first, end, index in zip(ranges.numbers(), ranges.ends(), ranges.classes, strict=True):
                if index:
                    yield ranges.bits, first, end - 1, self.facts[index]

    def find(self, address: IPAddress) -> LayerRange:
        """The range that contains an address, with its facts: NO_FACTS if the source lacks the address."""
        ranges = self.v4 if address.version == 4 else self.v6
        position = ranges.position(int(address))
        first = to_address(ranges.bits, ranges.first(position))
        last = to_address(ranges.bits, ranges.last(position))
        return LayerRange(self.facts[ranges.classes[position]], first, last)


def build_layer(name: str, rows: Iterable[Row], source: Source | None = None) -> Layer:
    """Builds a layer from rows in any order.

    Where rows overlap, the narrowest row wins. Of equally narrow rows, the last one wins.

    Rows in ascending order are processed fastest. A row needs 12 bytes of memory for IPv4 and 36 for IPv6 while the
    layer is built, and more if rows are not in order. Raises LayerRefused for more than MAX_DISTINCT_FACTS different
    facts.
    """
    class_by_facts: dict[Facts, int] = {NO_FACTS: 0}
    rows_by_bits = {32: _Rows(32), 128: _Rows(128)}
    for bits, first, last, facts in rows:
        row_class = class_by_facts.get(facts)
        if row_class is None:
            row_class = class_by_facts.setdefault(facts, len(class_by_facts))
            if row_class == MAX_DISTINCT_FACTS:
                raise LayerRefused(Reason("too_many_facts", name=name, count=MAX_DISTINCT_FACTS))
        rows_by_bits[bits].add(first, last, row_class)
    v4 = rows_by_bits[32].ranges()
    v6 = rows_by_bits[128].ranges()
    return Layer(name, tuple(class_by_facts), v4, v6, source or Source())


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
    """The layer with only these fields of its facts.

    `evidence` is kept too, and `asn` is kept if `carrier` is kept. Facts that are left without a value in any of
    LINE_FIELDS become NO_FACTS.
    """
    kept_fields = {*only, "evidence"}
    if "carrier" in only:
        kept_fields.add("asn")
    reduced_facts = []
    for facts in layer.facts:
        reduced = Facts(**{name: getattr(facts, name) for name in Facts.__slots__ if name in kept_fields})
        determines_lines = any(getattr(reduced, name) for name in LINE_FIELDS)
        reduced_facts.append(reduced if determines_lines else NO_FACTS)
    return replace(layer, facts=tuple(reduced_facts))


class _Rows:
    """The rows of one address family, stored in columns to save memory."""

    def __init__(self, bits: int) -> None:
        self.bits = bits
        self.firsts = _Addresses(bits)
        self.lasts = _Addresses(bits)
        self.classes = array("I")
        self.ascending = True
        """Whether each row begins after the end of the previous row."""
        self._after_previous_row = 0

    def add(self, first: int, last: int, row_class: int) -> None:
        self.firsts.append(first)
        self.lasts.append(last)
        self.classes.append(row_class)
        self.ascending = self.ascending and first >= self._after_previous_row
        self._after_previous_row = last + 1

    def ranges(self) -> Ranges:
        firsts = Ranges(self.bits, self.firsts.words, self.classes).numbers()
        lasts = Ranges(self.bits, self.lasts.words, self.classes).numbers()
        ranges = zip(firsts, lasts, self.classes, strict=True) if self.ascending else self._narrowest(firsts, lasts)
        return _fill_gaps(self.bits, ranges)

    def _narrowest(self, firsts: Sequence[int], lasts: Sequence[int]) -> Iterator[tuple[int, int, int]]:
        """Disjoint ranges (first, last, class) in ascending order. Each has the class of its narrowest row."""
        # A heap of (width, -row index) of the rows that have begun. Its top is the narrowest row; of equally narrow
        # rows it is the last, because the index is negated.
        covering: list[tuple[int, int]] = []

        def divide(first: int, after: int) -> Iterator[tuple[int, int, int]]:
            """The ranges that rows cover from `first` to `after` - 1. No row may begin between these addresses."""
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
    """Ranges that cover all addresses, from ascending ranges (first, last, class) that may have gaps.

    Gaps get class 0. Adjacent ranges with the same class are joined.
    """
    starts = _Addresses(bits)
    classes = array("I")
    first_uncovered = 0
    previous_class = -1
    for first, last, range_class in ranges:
        if first > first_uncovered and previous_class != 0:
            starts.append(first_uncovered)
            classes.append(0)
            previous_class = 0
        if range_class != previous_class:
            starts.append(first)
            classes.append(range_class)
            previous_class = range_class
        first_uncovered = last + 1
    if first_uncovered < 1 << bits and previous_class != 0:
        starts.append(first_uncovered)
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
