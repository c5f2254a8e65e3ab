"""Records that do not come from documents, but from primary servers, dynamic updates or zone files.

Applying the document of a stored zone keeps these records, so that a file without them can be applied again. Such
records in the document are used only while none are stored, so that a backup can restore them.
"""

from __future__ import annotations

from bisect import bisect
from collections.abc import Iterable, Mapping, Sequence

import dns.name
import dns.rdatatype
from dns.rdatatype import RdataType

from trunkline.documents.config import Config
from trunkline.documents.copy_on_write import with_changes
from trunkline.documents.document import Document
from trunkline.documents.field_problem import FieldProblem, FieldProblems
from trunkline.documents.zones.dynamic_updates import permission_problems
from trunkline.documents.zones.move_rules import move_problems
from trunkline.documents.zones.records import Contents, NamedSets, with_changed_names
from trunkline.documents.zones.zone import RecordSet, Zone, changed_records
from trunkline.errors import Problem
from trunkline.reasons.reason import Reason

AFFECT_OTHERS = frozenset({RdataType.CNAME, RdataType.DNAME, RdataType.NS})
"""Types of records that can conflict with access domains."""


def zone_problems(zone: Zone) -> FieldProblems:
    """Every problem within a zone. A zone that awaits its first transfer needs no records."""
    if zone.tsig and not (zone.primaries or zone.secondaries):
        yield FieldProblem("tsig", Reason("tsig_without_primaries"))
    if zone.dnssec and zone.secondaries:
        yield FieldProblem("secondaries", Reason("copy_unsigned"))
    yield from move_problems(zone)
    yield from _listed_twice("primaries", "primary server", zone.primaries)
    yield from _listed_twice("secondaries", "secondary server", zone.secondaries)
    if zone.updates and zone.primaries:
        yield FieldProblem("updates", Reason("updates_with_primaries"))
    yield from permission_problems(zone.updates, zone.tsig, zone.name)
    if not zone.awaits_transfer:
        yield from zone.contents.problems


def has_only_settings(zone: Zone) -> bool:
    """Whether a document leaves the records of its zone out, because they are from a zone file."""
    return "records" not in zone.model_fields_set and not zone.primaries


def _listed_twice(field: str, noun: str, servers: Sequence[str]) -> FieldProblems:
    for index, server in enumerate(servers):
        if server in servers[:index]:
            yield FieldProblem(f"{field}.{index}", Reason("listed_twice", noun=noun, name=server))


def can_affect_others(before: Zone | None, after: Zone) -> bool:
    """Whether a change of a zone can conflict with other documents. Most records of dynamic updates cannot, and there
    may be many thousands of access domains."""
    others = Zone.model_fields.keys() - {"dynamic_records"}
    if before is None or any(getattr(before, name) != getattr(after, name) for name in others):
        return True
    _, added = changed_records(before.dynamic_records, after.dynamic_records)
    types = {record_set.type for record_set in added}
    return not AFFECT_OTHERS.isdisjoint(map(dns.rdatatype.from_text, types))


def with_records(zone: Zone, records: Sequence[RecordSet], field: str = "records") -> Zone:
    """The zone with other records in this field."""
    return zone.model_copy(update={field: tuple(records)})


def with_stored_records(documents: Iterable[Document], stored: Config) -> list[Document]:
    """The documents, in which each zone has its stored records from primary servers, dynamic updates or zone files."""
    return [_with_stored_records(document, stored) if type(document) is Zone else document for document in documents]


def unused_records(documents: Iterable[Document], stored: Config) -> tuple[Problem, ...]:
    """A warning for each field of a zone whose records are ignored, because other, stored records take their place."""
    return tuple(
        Problem(f"{zone.kind} {zone.key}", field, _why_unused(zone, field))
        for zone in documents
        if type(zone) is Zone
        for field in _other_records(zone, stored)
        if getattr(zone, field)
    )


def _why_unused(zone: Zone, field: str) -> Reason:
    if field == "records":
        return Reason("records_of_primaries", primaries=zone.primaries)
    return Reason("dynamic_records_stay")


def _with_stored_records(zone: Zone, stored: Config) -> Zone:
    for field, records in _other_records(zone, stored).items():
        zone = with_records(zone, records, field)
    return zone.with_known_records(stored.zones.get(zone.name))


def _other_records(zone: Zone, stored: Config) -> Mapping[str, Sequence[RecordSet]]:
    """The stored records that an apply keeps, by field. A field is left out if the document has the same records."""
    present = stored.zones.get(zone.name)
    if present is None:
        return {}
    stored_records = {"dynamic_records": () if zone.primaries else present.dynamic_records}
    are_records_external = bool(zone.primaries) or (has_only_settings(zone) and not present.primaries)
    if are_records_external and present.records:
        stored_records["records"] = present.records
    return {field: records for field, records in stored_records.items() if records != getattr(zone, field)}


def with_dynamic_sets(zone: Zone, changed: NamedSets) -> Zone:
    """The zone after a change of its dynamic records. `changed` has all dynamic sets of each changed name."""
    before = zone.dynamic_contents
    put = {name: types for name, types in changed.items() if types}
    dynamic = Contents(before.origin, with_changes(before.sets, put, changed.keys() - put.keys()), before.problems)
    after = zone.model_copy(update={"dynamic_records": _records_after(zone, changed)})
    static = zone.own_contents
    contents = zone.contents
    after.__dict__.update(own_contents=static, dynamic_contents=dynamic)
    if not contents.problems:
        after.__dict__["contents"] = with_changed_names(contents, static, dynamic, changed)
    return after


def _records_after(zone: Zone, changed: NamedSets) -> tuple[RecordSet, ...]:
    """The dynamic records after a change, in canonical order, so that equal records always give the same document."""
    origin = zone.dynamic_contents.origin
    present = zone.dynamic_contents.sets
    # By name, not by identity: the records may have been parsed for another zone that has equal ones.
    replaced = {
        record_set.source.name for name in changed for record_set in present.get(name, {}).values() if record_set.source
    }
    records = [record_set for record_set in zone.dynamic_records if record_set.name not in replaced]

    def canonical_order(record: RecordSet) -> tuple[dns.name.Name, RdataType]:
        return dns.name.from_text(record.name, origin).canonicalize(), dns.rdatatype.from_text(record.type)

    for source in (record_set.source for types in changed.values() for record_set in types.values()):
        assert isinstance(source, RecordSet)
        records.insert(bisect(records, canonical_order(source), key=canonical_order), source)
    return tuple(records)
