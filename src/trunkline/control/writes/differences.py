"""The differences between two versions of the configuration: changed fields, and for zones also changed record sets."""

from collections.abc import Iterable, Iterator, Mapping
from dataclasses import replace
from functools import lru_cache

from dns.name import Name
from dns.rdatatype import RdataType

from trunkline.control.roles import readers
from trunkline.documents.access_domain import AccessDomain
from trunkline.documents.config import Config, Key, differences
from trunkline.documents.containers.index import in_order
from trunkline.documents.document import Document
from trunkline.documents.editing.differences import field_changes
from trunkline.documents.failover_time import monitor_failover, slow_failover_hint
from trunkline.documents.field_change import FieldChange
from trunkline.documents.kind_names import SECTION_OF
from trunkline.documents.monitors.monitor import Monitor
from trunkline.documents.pool import Pool
from trunkline.documents.reading.secrecy import HIDDEN
from trunkline.documents.role import Role
from trunkline.documents.sites import how_understood
from trunkline.documents.values.dns_name import to_text
from trunkline.documents.zones.zone import RECORD_FIELDS, Zone, changed_names
from trunkline.reasons.reason import Reason
from trunkline.results.documents import ChangeKind, DocumentChange
from trunkline.store.contract import Write
from trunkline.store.document_codec import body_of, document_of

MAX_DIFFERENCES = 1000
"""The maximum number of differences that are listed for one object. A zone may have a hundred thousand records."""

MAX_NAMED_SETS = 20
"""The maximum number of changed record sets of one zone that are listed by name. The others are only counted."""


def document_changes(before: Config, after: Config) -> tuple[DocumentChange, ...]:
    """What happens to each document between two configs, in order of kind and key; unchanged ones are left out."""
    changes = _changes_of_keys(differences(before, after), before.documents, after.documents)
    return tuple(_with_failover_hints(changes, after))


def _with_failover_hints(changes: Iterable[DocumentChange], config: Config) -> Iterator[DocumentChange]:
    """Gives each new access domain with a slow failover a timing that says how to make it quicker."""
    hints: dict[object, Reason | None] = {}  # 100,000 access domains may share their pools
    for change in changes:
        is_new_domain = change.kind == AccessDomain.kind and change.what is ChangeKind.CREATED
        hint = None
        if is_new_domain and (domain := config.access_domains[change.key]).enabled:
            settings = domain.ttl, *(reference.pool for reference in domain.pools)
            if settings not in hints:
                hints[settings] = slow_failover_hint(domain, config)
            hint = hints[settings]
        yield replace(change, timing=hint) if hint else change


def written_changes(write: Write) -> tuple[DocumentChange, ...]:
    """What one write of the store did to each object. Raises StoreUnreadable if this release cannot read an object."""
    before: dict[Key, Document] = {}
    after: dict[Key, Document] = {}
    for change in write.changes:
        if change.kind not in SECTION_OF:
            continue
        if change.before is not None:
            before[change.kind, change.key] = document_of(change.kind, change.key, change.before)
        if change.after is not None:
            after[change.kind, change.key] = document_of(change.kind, change.key, change.after)
    return _changes_of_keys(before.keys() | after.keys(), before, after)


def _changes_of_keys(
    keys: Iterable[Key], before: Mapping[Key, Document], after: Mapping[Key, Document]
) -> tuple[DocumentChange, ...]:
    changes = []
    for key in in_order(keys):
        kind, _ = key
        if kind in SECTION_OF and (change := _change(key, before.get(key), after.get(key))):
            changes.append(change)
    return tuple(changes)


def _change(key: Key, before: Document | None, after: Document | None) -> DocumentChange | None:
    """What happens to one object; None if it stays as it is."""
    kind, name = key
    if before is None and after is not None:
        return DocumentChange(kind, name, ChangeKind.CREATED, timing=_timing(after))
    if before is None or before == after:
        return None
    if after is None:
        return DocumentChange(kind, name, ChangeKind.DELETED)
    fields = changed_fields(before, after)
    timing = _timing(after)
    changed_timing = timing if timing != _timing(before) else None
    if changed_timing and changed_timing is not _DISABLED and type(before) is AccessDomain and before.enabled:
        changed_timing = _ttl_note("caches_follow", before.ttl)  # caches keep their answers for the old TTL
    field_differences = _differences(before, after, fields)
    return DocumentChange(kind, name, ChangeKind.CHANGED, fields, field_differences, timing=changed_timing)


def _timing(document: Document | None) -> Reason | None:
    """A note on the timing of an object.

    For a monitor or an enabled access domain, the note says how the object affects the failover time. For a disabled
    access domain, it says that the access domain is disabled. For a signed zone, it gives the next step. For a
    pool, it says how its site was understood.
    """
    if type(document) is AccessDomain:
        return _ttl_note("caches_follow_later", document.ttl) if document.enabled else _DISABLED
    if type(document) is Zone:
        return Reason("zone_signed", name=document.name) if document.dnssec else None
    if type(document) is Pool and document.site:
        return how_understood(document.site)
    if isinstance(document, Monitor):
        return monitor_failover(document)
    return None


@lru_cache
def _ttl_note(code: str, ttl: int) -> Reason:
    """The note on how soon caches follow a change. It is cached, because 100,000 access domains may share a TTL."""
    return Reason(code, ttl=ttl)


_DISABLED = Reason("not_enabled")


def _differences(before: Document, after: Document, fields: Iterable[str]) -> tuple[FieldChange, ...]:
    """The old and new values of the fields. Viewers may read plans, so the values of admin-only kinds are hidden."""
    if Role.VIEWER not in readers(before.kind):
        return tuple(FieldChange(field, HIDDEN, HIDDEN) for field in fields)
    return field_changes(before, after)[:MAX_DIFFERENCES]


def changed_fields(before: Document, after: Document) -> tuple[str, ...]:
    """The names of the top-level fields that differ. For a zone, changed record sets are listed too.

    A record set looks like "+ mail.example.com A", with + for new, ~ for changed and - for deleted. If only the order
    of the records differs, the field `records` is listed instead.
    """
    if not (isinstance(before, Zone) and isinstance(after, Zone)):
        old = body_of(before)
        new = body_of(after)
        return tuple(sorted(field for field in old.keys() | new.keys() if old.get(field) != new.get(field)))
    fields = sorted(field for field in Zone.model_fields if getattr(before, field) != getattr(after, field))
    if not any(field in RECORD_FIELDS for field in fields):
        return tuple(fields)
    changed_sets = list(_changed_sets(before, after))
    if not changed_sets:
        return tuple(fields)
    named_sets = changed_sets[:MAX_NAMED_SETS]
    if len(changed_sets) > MAX_NAMED_SETS:
        named_sets.append(f"… and {len(changed_sets) - MAX_NAMED_SETS:,} more")
    other_fields = [field for field in fields if field not in RECORD_FIELDS]
    return (*other_fields, *named_sets)


def _changed_sets(before: Zone, after: Zone) -> Iterator[str]:
    names = changed_names(before, after)
    old = _record_sets(before, names)
    new = _record_sets(after, names)
    changed_keys = [key for key in old.keys() | new.keys() if old.get(key) != new.get(key)]
    for key in sorted(changed_keys):
        name, record_type = key
        if key not in old:
            sign = "+"
        elif key not in new:
            sign = "-"
        else:
            sign = "~"
        yield f"{sign} {to_text(name)} {record_type.name}"


def _record_sets(zone: Zone, names: Iterable[Name]) -> dict[tuple[Name, RdataType], object]:
    """The TTL and data of each record set at these names. The zone's default TTL is given as None, because a change of
    the default is listed as the field `ttl`."""
    record_sets: dict[tuple[Name, RdataType], object] = {}
    for name in names:
        for record_type, record_set in zone.contents.sets.get(name, {}).items():
            own_ttl = None if record_set.ttl == zone.ttl else record_set.ttl
            record_sets[name, record_type] = own_ttl, record_set.rdatas
    return record_sets
