"""What a change does to the records that zones answer with."""

from collections import Counter
from collections.abc import Iterable, Iterator, Mapping
from heapq import nsmallest
from typing import NamedTuple

from dns.name import Name
from dns.rdatatype import RdataType

from trunkline.documents.values.dns_name import to_text
from trunkline.documents.zones.records import NamedSets, ParsedRecordSet
from trunkline.documents.zones.zone import Zone, changed_names
from trunkline.results.documents import ChangeKind, DocumentChange, RecordChange, ZoneChange
from trunkline.snapshot.compile import Compiled

MAX_LISTED_SETS = 1000
"""The maximum number of record sets that are listed, for all zones together."""

_HARMFUL_FIRST = {ChangeKind.DELETED: 0, ChangeKind.CHANGED: 1, ChangeKind.CREATED: 2}
"""The order in which changed record sets are listed."""


class RecordDifference(NamedTuple):
    """A record set before and after a change; None where it does not exist."""

    name: Name
    type: RdataType
    old: ParsedRecordSet | None
    new: ParsedRecordSet | None

    @property
    def change_kind(self) -> ChangeKind:
        """Whether the set is created, changed or deleted."""
        if self.old is None:
            return ChangeKind.CREATED
        return ChangeKind.DELETED if self.new is None else ChangeKind.CHANGED


def zone_changes(
    old_zones: Mapping[str, Zone], changes: Iterable[DocumentChange], before: Compiled, after: Compiled
) -> tuple[ZoneChange, ...]:
    """How the records of each changed zone differ. Zones whose answers stay the same are left out.

    `before` and `after` are the compiled answers, which show where an access domain hides the zone's records.
    """
    results: list[ZoneChange] = []
    room_left = MAX_LISTED_SETS
    for name in (change.key for change in changes if change.kind == Zone.kind):
        old = old_zones.get(name)
        new = after.config.zones.get(name)
        differences = list(record_differences(old, new))
        dnssec = _switched_dnssec(old, new)
        is_transferred = _has_new_primaries(old, new)
        if not differences and not is_transferred and dnssec is None:
            continue
        most_harmful = nsmallest(room_left, differences, key=_order)
        room_left -= len(most_harmful)
        listed = tuple(_record_change(difference, before, after) for difference in most_harmful)
        counts = Counter(difference.change_kind for difference in differences)
        record_set_count = None if dnssec is None else sum(len(by_type) for by_type in _sets(new).values())
        zone_change = ZoneChange(
            zone=name,
            deleted=counts[ChangeKind.DELETED],
            added=counts[ChangeKind.CREATED],
            changed=counts[ChangeKind.CHANGED],
            records=listed,
            dnssec=dnssec,
            record_sets=record_set_count,
            transferred=is_transferred,
        )
        results.append(zone_change)
    return tuple(results)


def _switched_dnssec(old: Zone | None, new: Zone | None) -> bool | None:
    """True if signing begins, False if it ends, None if it stays as it is."""
    was_signed = old is not None and old.dnssec
    return None if new is None or new.dnssec == was_signed else new.dnssec


def _has_new_primaries(old: Zone | None, new: Zone | None) -> bool:
    if new is None or not new.primaries:
        return False
    return old is None or old.primaries != new.primaries


def _sets(zone: Zone | None, contents: str = "contents") -> NamedSets:
    return getattr(zone, contents).sets if zone else {}


def record_differences(
    old_zone: Zone | None, new_zone: Zone | None, contents: str = "contents", *, with_ttl: bool = True
) -> Iterator[RecordDifference]:
    """The record sets whose data or TTL differ, even if the TTL is the zone's default. Spelling is ignored.

    `contents` is the name of the `Zone` property to compare, such as `dynamic_contents`. For `with_ttl`, see
    `changed_names`.
    """
    old_sets = _sets(old_zone, contents)
    new_sets = _sets(new_zone, contents)
    names = changed_names(old_zone, new_zone, with_ttl=with_ttl) if old_zone and new_zone else [*old_sets, *new_sets]
    for name in names:
        old_by_type = old_sets.get(name, {})
        new_by_type = new_sets.get(name, {})
        for record_type in old_by_type.keys() | new_by_type.keys():
            old = old_by_type.get(record_type)
            new = new_by_type.get(record_type)
            if old is None or new is None or (old.ttl, old.rdatas) != (new.ttl, new.rdatas):
                yield RecordDifference(name, record_type, old, new)


def _order(difference: RecordDifference) -> tuple[int, tuple[bytes, ...], int]:
    labels_from_root = difference.name.labels[::-1]
    return _HARMFUL_FIRST[difference.change_kind], labels_from_root, difference.type


def _record_change(difference: RecordDifference, before: Compiled, after: Compiled) -> RecordChange:
    name = to_text(difference.name)
    record_type = difference.type.name
    old = difference.old
    new = difference.new
    sides = (compiled for compiled, record_set in ((before, old), (after, new)) if record_set)
    is_steered = all(_is_steered(compiled, name, record_type) for compiled in sides)
    return RecordChange(
        name=name,
        type=record_type,
        what=difference.change_kind,
        before=_texts(old),
        after=_texts(new),
        ttl_before=old.ttl if old else None,
        ttl_after=new.ttl if new else None,
        steered=is_steered,
    )


def _texts(record_set: ParsedRecordSet | None) -> tuple[str, ...]:
    return tuple(rdata.to_text() for rdata in record_set.rdatas) if record_set else ()


def _is_steered(compiled: Compiled, name: str, record_type: str) -> bool:
    """Whether an access domain answers in place of the zone's records."""
    return any(compiled.choices.get(f"{name}/{answered_type}") for answered_type in (record_type, "CNAME"))
