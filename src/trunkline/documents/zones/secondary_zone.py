"""Records that do not come from configuration files, but from primary servers, dynamic updates or zone files.

When a zone's document is applied again, the stored records of these kinds are kept, so the file need not contain them.
If the document does contain such records, they are used only if none are stored. That lets a backup restore them.
"""

from bisect import bisect
from collections.abc import Iterable, Mapping, Sequence

import dns.name
import dns.rdatatype
from dns.rdatatype import RdataType

from trunkline.documents.config import Config
from trunkline.documents.containers.copy_on_write import with_changes
from trunkline.documents.document import Document
from trunkline.documents.field_problem import FieldProblem, FieldProblems
from trunkline.documents.zones.alias import ALIAS, type_from_text
from trunkline.documents.zones.dynamic_updates import permission_problems
from trunkline.documents.zones.move_rules import move_problems
from trunkline.documents.zones.records import Contents, NamedSets, with_changed_names
from trunkline.documents.zones.zone import RecordSet, Zone, changed_records
from trunkline.errors import Problem
from trunkline.reasons.reason import Reason

CONFLICTING_TYPES = frozenset({RdataType.CNAME, RdataType.DNAME, RdataType.NS, ALIAS})
"""Types of records that can conflict with access domains, or make a loop."""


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
    """Whether a zone's document omits `records` although it has no primaries: its records come from a zone file."""
    return "records" not in zone.model_fields_set and not zone.primaries


def _listed_twice(field: str, noun: str, servers: Sequence[str]) -> FieldProblems:
    for index, server in enumerate(servers):
        if server in servers[:index]:
            yield FieldProblem(f"{field}.{index}", Reason("listed_twice", noun=noun, name=server))


def can_affect_others(before: Zone | None, after: Zone) -> bool:
    """Whether a change of a zone can conflict with other documents, which then have to be checked. Most dynamic updates
    cause no conflict, so they need no check of many thousands of access domains."""
    other_fields = Zone.model_fields.keys() - {"dynamic_records"}
    if before is None or any(getattr(before, name) != getattr(after, name) for name in other_fields):
        return True
    _, added = changed_records(before.dynamic_records, after.dynamic_records)
    types = {record_set.type for record_set in added}
    return not CONFLICTING_TYPES.isdisjoint(map(type_from_text, types))


def with_records(zone: Zone, records: Sequence[RecordSet], field: str = "records") -> Zone:
    """The zone with other records in this field."""
    return zone.model_copy(update={field: tuple(records)})


def with_stored_records(documents: Iterable[Document], stored: Config) -> list[Document]:
    """The documents, in which each zone has its stored records from primary servers, dynamic updates or zone files."""
    return [_with_stored_records(document, stored) if type(document) is Zone else document for document in documents]


def unused_records(documents: Iterable[Document], stored: Config) -> tuple[Problem, ...]:
    """A warning for each field of a zone whose records are ignored, because the stored records are kept instead."""
    warnings = []
    for zone in documents:
        if type(zone) is not Zone:
            continue
        for field in _records_to_keep(zone, stored):
            if getattr(zone, field):
                warnings.append(Problem(f"{zone.kind} {zone.key}", field, _why_unused(zone, field)))
    return tuple(warnings)


def _why_unused(zone: Zone, field: str) -> Reason:
    if field == "records":
        return Reason("records_of_primaries", primaries=zone.primaries)
    return Reason("dynamic_records_stay")


def _with_stored_records(zone: Zone, stored: Config) -> Zone:
    for field, records in _records_to_keep(zone, stored).items():
        zone = with_records(zone, records, field)
    return zone.with_known_records(stored.zones.get(zone.name))


def _records_to_keep(zone: Zone, stored: Config) -> Mapping[str, Sequence[RecordSet]]:
    """The stored records that an apply keeps, by field. A field is left out if the document has the same records."""
    stored_zone = stored.zones.get(zone.name)
    if stored_zone is None:
        return {}
    stored_records = {"dynamic_records": () if zone.primaries else stored_zone.dynamic_records}
    are_records_external = bool(zone.primaries) or (has_only_settings(zone) and not stored_zone.primaries)
    if are_records_external and stored_zone.records:
        stored_records["records"] = stored_zone.records
    return {field: records for field, records in stored_records.items() if records != getattr(zone, field)}


def with_dynamic_sets(zone: Zone, changed: NamedSets) -> Zone:
    """The zone after a change of its dynamic records. `changed` has all dynamic sets of each changed name."""
    before = zone.dynamic_contents
    put = {name: types for name, types in changed.items() if types}
    sets = with_changes(before.sets, put, removed=changed.keys() - put.keys())
    dynamic = Contents(before.origin, sets, before.problems)
    after = zone.model_copy(update={"dynamic_records": _records_after(zone, changed)})
    static = zone.own_contents
    contents = zone.contents
    after.__dict__.update(own_contents=static, dynamic_contents=dynamic)  # fills the cached properties
    if not contents.problems:
        after.__dict__["contents"] = with_changed_names(contents, static, dynamic, changed)
    return after


def _records_after(zone: Zone, changed: NamedSets) -> tuple[RecordSet, ...]:
    """The dynamic records after a change, in canonical order, so that equal records always give the same document."""
    origin = zone.dynamic_contents.origin
    current_sets = zone.dynamic_contents.sets
    # Old sets are found by name, not by identity: they may have been parsed for another zone object with equal records.
    replaced_names: set[str] = set()
    for name in changed:
        old_sets = current_sets.get(name, {}).values()
        replaced_names.update(record_set.source.name for record_set in old_sets if record_set.source)
    records = [record_set for record_set in zone.dynamic_records if record_set.name not in replaced_names]

    def canonical_order(record: RecordSet) -> tuple[dns.name.Name, RdataType]:
        return dns.name.from_text(record.name, origin).canonicalize(), type_from_text(record.type)

    new_sources = [record_set.source for types in changed.values() for record_set in types.values()]
    for source in new_sources:
        assert isinstance(source, RecordSet)
        position = bisect(records, canonical_order(source), key=canonical_order)
        records.insert(position, source)
    return tuple(records)
