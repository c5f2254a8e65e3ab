"""What a change does to the records that zones answer with."""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterable, Iterator, Mapping
from heapq import nsmallest
from typing import NamedTuple

from dns.name import Name
from dns.rdatatype import RdataType

from trunkline.documents.dns_name import to_text
from trunkline.documents.zones.records import NamedSets, ParsedRecordSet
from trunkline.documents.zones.zone import Zone, changed_names
from trunkline.results.documents import ChangeKind, DocumentChange, RecordChange, ZoneChange
from trunkline.snapshot.compile import Compiled

MAX_LISTED = 1000
"""Record sets that are listed, of all zones together."""

_HARMFUL_FIRST = {ChangeKind.DELETED: 0, ChangeKind.CHANGED: 1, ChangeKind.CREATED: 2}


class _Difference(NamedTuple):
    name: Name
    type: RdataType
    old: ParsedRecordSet | None
    new: ParsedRecordSet | None

    @property
    def what(self) -> ChangeKind:
        return ChangeKind.CREATED if not self.old else ChangeKind.CHANGED if self.new else ChangeKind.DELETED


def zone_changes(
    before: Mapping[str, Zone], changes: Iterable[DocumentChange], sides: tuple[Compiled, Compiled]
) -> tuple[ZoneChange, ...]:
    """The zones among the changes whose answers differ. `sides` are the answers now and after the change."""
    found: list[ZoneChange] = []
    room = MAX_LISTED
    for name in (one.key for one in changes if one.kind == Zone.kind):
        old = before.get(name)
        new = sides[1].config.zones.get(name)
        differences = [*_differences(old, new)]
        dnssec = new.dnssec if new and new.dnssec != bool(old and old.dnssec) else None
        transferred = bool(new and new.primaries and new.primaries != (old.primaries if old else ()))
        if differences or transferred or dnssec is not None:
            counts = Counter(one.what for one in differences)
            listed = tuple(_record_change(one, sides) for one in nsmallest(room, differences, key=_order))
            room -= len(listed)
            deleted, changed, added = (counts[what] for what in _HARMFUL_FIRST)
            total = sum(map(len, _sets(new).values())) if dnssec is not None else None
            found.append(ZoneChange(name, deleted, added, changed, listed, dnssec, total, transferred))
    return tuple(found)


def _sets(zone: Zone | None) -> NamedSets:
    return zone.contents.sets if zone else {}


def _differences(before: Zone | None, after: Zone | None) -> Iterator[_Difference]:
    """Notation does not count, but the TTL does, also if it is the zone's default."""
    old = _sets(before)
    new = _sets(after)
    for name in changed_names(before, after) if before and after else old or new:
        types = old.get(name, {})
        new_types = new.get(name, {})
        for type_ in types.keys() | new_types.keys():
            one = types.get(type_)
            other = new_types.get(type_)
            if not (one and other and (one.ttl, one.rdatas) == (other.ttl, other.rdatas)):
                yield _Difference(name, type_, one, other)


def _order(one: _Difference) -> tuple[int, tuple[bytes, ...], int]:
    return _HARMFUL_FIRST[one.what], one.name.labels[::-1], one.type


def _record_change(one: _Difference, sides: tuple[Compiled, Compiled]) -> RecordChange:
    name = to_text(one.name)
    type_ = one.type.name
    before, after = (tuple(rdata.to_text() for rdata in side.rdatas) if side else () for side in (one.old, one.new))
    ttl, new_ttl = (side.ttl if side else None for side in (one.old, one.new))
    is_steered = all(side.choices.get(f"{name}/{type_}") or side.choices.get(f"{name}/CNAME") for side in sides)
    return RecordChange(name, type_, one.what, before, after, ttl, new_ttl, is_steered)
