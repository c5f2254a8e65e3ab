"""Keeps a file from undoing in silence what a command or the console has changed.

A write by hand stores a `HandChange` with the values that it replaces. A file that would restore one of them loses a
setting. Once a file has been applied to an object, the object is the file's again, and its former values are forgotten.
"""

import hashlib
import json
import re
import time
from collections.abc import Callable, Iterable, Iterator, Mapping
from dataclasses import replace
from functools import cache
from heapq import nsmallest
from operator import attrgetter
from uuid import uuid4

from trunkline.control.change import ConfigChange, Draft
from trunkline.documents.config import Config, Key
from trunkline.documents.document import Document
from trunkline.documents.editing.differences import field_changes, record_set_name, value_text
from trunkline.documents.editing.kept_values import with_values_of
from trunkline.documents.field_change import FieldChange
from trunkline.documents.node_documents import HandChange
from trunkline.documents.settings import Settings
from trunkline.documents.staged import is_staged
from trunkline.documents.zones.zone import Zone
from trunkline.errors import Problem
from trunkline.impact.changes.safeguards import Safeguard, Safeguards
from trunkline.reasons.reason import Reason

MAX_HAND_CHANGES = 1000
"""Older ones are forgotten, or they would pile up where nobody uses files."""

MAX_NAMED_FIELDS = 5

MAX_SINGLE_ENTRIES = 100
"""A list that gains or loses more entries is noted as one value."""

EXISTS = ""
"""The field that stands for the creation or the deletion of an object."""

Values = dict[str, str]
"""Digests of values, by field, member or record set."""


def noted_by_hand(before: Config, after: Config, keys: Iterable[Key], by: str, why: str) -> HandChange | None:
    """What to store with a write by hand; None if it changes nothing that belongs in a file."""
    former = {" ".join(key): _changed_values(key, after, before, _former_list) for key in keys if is_staged(key[0])}
    if not any(former.values()):
        return None
    former = {name: values for name, values in former.items() if values}
    return HandChange(name=uuid4().hex, by=by, at=time.time(), why=why, former=former)


def following_rename(config: Config, draft: Draft) -> list[HandChange]:
    """The earlier changes that concern a renamed object, now also under its new name. They keep the old name too,
    because the rename may be undone."""
    if not (draft.is_renaming and draft.put):
        return []
    kind = draft.put[0].kind
    new = draft.put[0].key
    old = next(name for deleted_kind, name in draft.deleted if deleted_kind == kind)
    reference = re.compile(rf"(?<=[. ]){re.escape(old)}(?=[. ]|$)")

    def with_new_references(values: Mapping[str, str]) -> Values:
        return {reference.sub(lambda match: new, field): value for field, value in values.items()} | dict(values)

    updated = []
    for note in config.hand_changes.values():
        former = dict(note.former)
        former |= {name: with_new_references(former[name]) for name in former if name.split()[0] != Zone.kind}
        if f"{kind} {old}" in former:
            former[f"{kind} {new}"] = former[f"{kind} {old}"]
        if former != note.former:
            updated.append(note.model_copy(update={"former": former}))
    return updated


def oldest_beyond_limit(config: Config) -> list[Key]:
    """What to delete, so that there is room for one more."""
    surplus = len(config.hand_changes) + 1 - MAX_HAND_CHANGES
    return [(note.kind, note.name) for note in nsmallest(surplus, config.hand_changes.values(), key=attrgetter("at"))]


def undone_by_file(before: Config, after: Config, keys: Iterable[Key]) -> Safeguards:
    """The changes by hand whose former values a file restores."""
    return {
        Safeguard("no_order", f"{note.name} {undone}", is_by_hand=True): _describe("hand_change_undone", note, undone)
        for note, undone in _undone(before, after, keys)
    }


def _undone(before: Config, after: Config, keys: Iterable[Key]) -> Iterator[tuple[HandChange, dict[Key, list[str]]]]:
    """Each such change, the newest first, with the fields of each object."""
    changed = {" ".join(key): key for key in keys} if before.hand_changes else {}

    @cache
    def new_values(name: str) -> Values:
        return _changed_values(changed[name], before, after, _new_list)

    for note in sorted(before.hand_changes.values(), key=attrgetter("at"), reverse=True):
        names = sorted(note.former.keys() & changed.keys())
        restored = {name: sorted(dict(note.former[name].items() & new_values(name).items())) for name in names}
        if undone := {changed[name]: fields for name, fields in restored.items() if fields}:
            yield note, undone


def keeping_hand_changes(change: ConfigChange) -> ConfigChange:
    """The change of a file, without what would undo changes by hand. A warning names each of those."""

    def derive(present: Config) -> Draft:
        draft = change.derive(present)
        put = {(document.kind, document.key): document for document in draft.put}
        after = present.changed(draft.put, draft.deleted, present.revision)
        keys = [key for key in (*put, *draft.deleted) if present.documents.get(key) != after.documents.get(key)]
        undone = list(_undone(present, after, keys))
        kept: dict[Key, set[str]] = {}
        for key, fields in (*fields_by_key.items() for _, fields_by_key in undone):
            kept.setdefault(key, set()).update(fields)
        deleted = set(draft.deleted)
        for key, names in kept.items():
            stored = _version(key, present)
            new = _version(key, after)
            put.pop(key, None)
            deleted.discard(key)
            if stored and new:
                put[key] = with_values_of(stored, new, names)
        warnings = (Problem("", "", _describe("hand_change_kept", *entry)) for entry in undone)
        remaining = [key for key in draft.deleted if key in deleted]
        return replace(draft, put=[*put.values()], deleted=remaining, warnings=(*draft.warnings, *warnings), kept=kept)

    return replace(change, derive=derive, overwrites=False)


def adopted_by_file(before: Config, draft: Draft, *, is_everything: bool) -> tuple[list[HandChange], list[Key]]:
    """What to write and to delete, so that the objects of a file are the file's again. With `is_everything`, the file
    also speaks for the objects that it lacks."""
    if not before.hand_changes:
        return [], []
    names = {f"{document.kind} {document.key}" for document in draft.put} | set(map(" ".join, draft.deleted))
    sent_zones = (document for document in draft.as_sent if isinstance(document, Zone))
    parts = {} if draft.has_whole_zones else {f"{zone.kind} {zone.name}": _sets_of(zone) for zone in sent_zones}

    kept = {" ".join(key): fields for key, fields in draft.kept.items()}

    def remaining(name: str, values: Mapping[str, str]) -> Mapping[str, str]:
        return {**unmentioned(name, values), **{field: values[field] for field in values.keys() & kept.get(name, ())}}

    def unmentioned(name: str, values: Mapping[str, str]) -> Mapping[str, str]:
        if name in parts:  # the other records are those of other teams
            return {field: value for field, value in values.items() if _set_of(field) not in parts[name]}
        return {} if is_everything or name in names else values

    put = []
    deleted = []
    for note in before.hand_changes.values():
        former = {name: remaining(name, values) for name, values in note.former.items()}
        former = {name: values for name, values in former.items() if values}
        if not former:
            deleted.append((note.kind, note.name))
        elif former != note.former:
            put.append(note.model_copy(update={"former": former}))
    return put, deleted


def _sets_of(zone: Zone) -> set[str]:
    return {record_set_name(record_set, zone.name) for record_set in zone.records}


def _set_of(field: str) -> str:
    """The name and the type, without what follows them for a TTL or a single record."""
    return " ".join(field.split(" ")[:2])


def _changed_values(key: Key, start: Config, end: Config, of_list: Callable[[FieldChange], Values]) -> Values:
    """The values that the object has in `end`, and not in `start`."""
    old, new = (_version(key, config) for config in (start, end))
    if old is None or new is None:
        return {EXISTS: "no" if new is None else "yes"}
    values = {}
    for change in field_changes(old, new):
        if isinstance(change.after, Mapping):  # a member returns, whatever its weight and its place
            values[change.field] = "yes"
            fields = (name for name in change.after if name != "serial")
            values |= {f"{change.field}.{name}": _digest(change.after[name]) for name in fields}
        elif all(isinstance(side, list | None) for side in (change.before, change.after)):
            values |= of_list(change)
        else:
            values[change.field] = _digest(change.after)
    return values


def _former_list(change: FieldChange) -> Values:
    """Entries that were only added, or only removed, count one by one. So a record that has joined a set is
    protected also if the file changes the other records of that set."""
    entries = _changed_entries(change)
    is_one_way = len(set(entries.values())) == 1
    if change.before and change.after and is_one_way and len(entries) <= MAX_SINGLE_ENTRIES:
        return entries
    return {change.field: _digest(change.after)}


def _new_list(change: FieldChange) -> Values:
    return _changed_entries(change) | {change.field: _digest(change.after)}


def _changed_entries(change: FieldChange) -> Values:
    old, new = (set(map(value_text, entries or ())) for entries in (change.before, change.after))
    return {f"{change.field} = {entry}": "yes" if entry in new else "no" for entry in old ^ new}


def _version(key: Key, config: Config) -> Document | None:
    """Settings that are not stored have their defaults."""
    return config.settings if key[0] == Settings.kind else config.documents.get(key)


def _digest(value: object) -> str:
    """All secrets are alike, because the differences hide them."""
    return hashlib.sha256(json.dumps(value, sort_keys=True).encode()).hexdigest()[:16]


def _describe(code: str, note: HandChange, undone: Mapping[Key, list[str]]) -> Reason:
    (kind, name), fields = next(iter(undone.items()))
    return Reason(
        code,
        document=Reason("document", kind=kind, name=name),
        fields=tuple(filter(None, fields[:MAX_NAMED_FIELDS])) or None,
        more=len(undone) - 1 or None,
        by=note.by,
        at=note.at,
        why=note.why or None,
    )
