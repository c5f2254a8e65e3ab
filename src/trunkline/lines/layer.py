"""Layers: the facts of one source about all addresses."""

from __future__ import annotations

from array import array
from collections.abc import Collection, Iterable, Iterator, Sequence
from dataclasses import asdict, dataclass, field, fields, replace
from heapq import heappop, heappush
from typing import Any

from trunkline.errors import LayerRefused
from trunkline.lines.networks import IPAddress, to_address
from trunkline.lines.ranges import LOW, Ranges

NO_CARRIER = "-"
"""The carrier of a known network that belongs to no carrier."""

OVERSEAS = "oversea"
"""The carrier of networks that a Chinese carrier runs outside the mainland. They are on no carrier line."""


@dataclass(frozen=True, slots=True)
class Facts:
    """Facts from one source, or combined from several. An empty field is unknown.

    `carrier` is a level 1 carrier line (telecom, edu …), OVERSEAS or NO_CARRIER; `province` an ISO 3166-2:CN code
    without "CN-"; `country` an ISO 3166-1 code, where HK, MO and TW are separate; `cloud` and `search` are codes of
    lines of those categories. `evidence` is text from the source for people, such as "AS4134 Chinanet". `asn` is the AS
    number in digits, which only custom lines use.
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
"""The fields that determine system lines. Each is combined separately."""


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
        first, last = (to_address(half.bits, number) for number in (half.first(position), half.last(position)))
        return LayerRange(self.facts[half.classes[position]], first, last)


def build_layer(name: str, rows: Iterable[Row], source: Source | None = None) -> Layer:
    """Builds a layer from rows in any order. Where rows overlap, the narrowest counts, or the last of equal ones.

    Rows in ascending order are processed fastest. A row needs 12 bytes of memory for IPv4 and 36 for IPv6 while the
    layer is built, and more if rows are not in order. Raises LayerRefused for more than MAX_DISTINCT_FACTS different
    facts.
    """
    numbers: dict[Facts, int] = {NO_FACTS: 0}
    gathered = {32: _Rows(32), 128: _Rows(128)}
    for bits, first, last, facts in rows:
        number = numbers.get(facts)
        if number is None:
            number = numbers.setdefault(facts, len(numbers))
            if number == MAX_DISTINCT_FACTS:
                too_many = f"more than {MAX_DISTINCT_FACTS:,} different facts"
                raise LayerRefused(f"layer {name}", too_many, "import less of it")
        gathered[bits].add(first, last, number)
    v4, v6 = (one.ranges() for one in gathered.values())
    return Layer(name, tuple(numbers), v4, v6, source or Source())


def merge_adjacent(rows: Iterable[Row]) -> Iterator[Row]:
    """Joins adjacent rows with equal facts, and removes rows without facts. Rows must be disjoint and ascending."""
    pending: Row | None = None
    for row in rows:
        bits, first, last, facts = row
        if pending and pending[2] + 1 == first and pending[0] == bits and (pending[3] is facts or pending[3] == facts):
            pending = bits, pending[1], last, facts
            continue
        if pending and pending[3] != NO_FACTS:
            yield pending
        pending = row
    if pending and pending[3] != NO_FACTS:
        yield pending


def keep_fields(layer: Layer, only: Collection[str]) -> Layer:
    """The layer with only these fields. `evidence` stays where other facts remain, and AS numbers stay with
    carriers."""
    kept = frozenset(only) | ({"evidence", "asn"} if "carrier" in only else {"evidence"})
    rests = (Facts(**{name: getattr(one, name) for name in Facts.__slots__ if name in kept}) for one in layer.facts)
    facts = (rest if any(getattr(rest, name) for name in LINE_FIELDS) else NO_FACTS for rest in rests)
    return replace(layer, facts=tuple(facts))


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
        firsts, lasts = (Ranges(self.bits, one.words, self.classes).numbers() for one in (self.firsts, self.lasts))
        ranges = zip(firsts, lasts, self.classes, strict=True) if self.ascending else self._narrowest(firsts, lasts)
        return _fill_gaps(self.bits, ranges)

    def _narrowest(self, firsts: Sequence[int], lasts: Sequence[int]) -> Iterator[tuple[int, int, int]]:
        """Disjoint ranges (first, last, class) in ascending order, each with the narrowest row that covers it."""
        covering: list[tuple[int, int]] = []
        at = 0
        for row in (*sorted(range(len(firsts)), key=firsts.__getitem__), -1):
            until = firsts[row] if row >= 0 else 1 << self.bits
            while covering and at < until:
                narrowest = -covering[0][1]
                if lasts[narrowest] < at:
                    heappop(covering)
                    continue
                last = min(lasts[narrowest], until - 1)
                yield at, last, self.classes[narrowest]
                at = last + 1
            at = until
            if row >= 0:
                heappush(covering, (lasts[row] - until, -row))


def _fill_gaps(bits: int, ranges: Iterable[tuple[int, int, int]]) -> Ranges:
    """Ranges without gaps from ascending ones (first, last, class). Gaps get class 0; equal neighbours are joined."""
    starts = _Addresses(bits)
    classes = array("I")
    after = 0
    before = -1
    for first, last, number in ranges:
        if first > after and before != 0:
            starts.append(after)
            classes.append(0)
            before = 0
        if number != before:
            starts.append(first)
            classes.append(number)
            before = number
        after = last + 1
    if after < 1 << bits and before != 0:
        starts.append(after)
        classes.append(0)
    return Ranges(bits, starts.words, classes)


class _Addresses:
    """A compact list of addresses of one family."""

    def __init__(self, bits: int) -> None:
        self.words = array("I" if bits == 32 else "Q")
        self.append = self.words.append if bits == 32 else self._append_both

    def _append_both(self, number: int) -> None:
        self.words.append(number >> 64)
        self.words.append(number & LOW)


def source_to_json(source: Source) -> dict[str, Any]:
    """The fields that are not empty."""
    return {name: value for name, value in asdict(source).items() if value}


def source_from_json(data: dict[str, Any]) -> Source:
    """Raises TypeError for unknown fields."""
    texts = {name: str(value) for name, value in data.items() if name != "attribution"}
    return Source(**texts, attribution=tuple(map(str, data.get("attribution", ()))))
