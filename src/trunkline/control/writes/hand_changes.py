"""Keeps a file from undoing in silence what a command or the console has changed.

A write by hand stores a `HandChange` with the values that it replaces. A file that would restore one of them loses a
setting. Once a file has been applied to an object, the object is the file's again, and its former values are forgotten.
"""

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
from trunkline.documents.editing.differences import field_changes, record_set_name
from trunkline.documents.editing.kept_values import digest_of, entry_fields, with_values_of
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

    @cache
    def renewed_lists(name: str) -> set[str]:
        return _renewed_lists(new_values(name), [note.former.get(name, {}) for note in before.hand_changes.values()])

    for note in sorted(before.hand_changes.values(), key=attrgetter("at"), reverse=True):
        names = sorted(note.former.keys() & changed.keys())
        restored = {name: _restored(note.former[name], new_values(name), renewed_lists(name)) for name in names}
        if undone := {changed[name]: fields for name, fields in restored.items() if fields}:
            yield note, undone


def _renewed_lists(new: Values, formers: Iterable[Mapping[str, str]]) -> set[str]:
    """The lists to which a file adds entries, none of which was removed by hand."""
    added = {field for field, value in new.items() if value == "yes" and field != _list_of(field)}
    returned = (field for former in formers for field, value in former.items() if value == "yes" and field in added)
    return set(map(_list_of, added)).difference(map(_list_of, returned))


def _restored(former: Mapping[str, str], new: Values, renewed_lists: set[str]) -> list[str]:
    """The fields that get their former values. A new entry may take the place of one that has replaced another, as a
    third value may in any field."""
    replaced_again = renewed_lists.intersection(former)
    same = dict(former.items() & new.items())
    return sorted(field for field, value in same.items() if value != "no" or _list_of(field) not in replaced_again)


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

    kept = {" ".join(key): {*fields, *map(_list_of, fields)} for key, fields in draft.kept.items()}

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


def _list_of(field: str) -> str:
    """The list that an entry belongs to. Any other field is returned as it is."""
    return field.partition(" = ")[0]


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
            values |= {f"{change.field}.{name}": digest_of(change.after[name]) for name in fields}
        elif all(isinstance(side, list | None) for side in (change.before, change.after)):
            values |= of_list(change)
        else:
            values[change.field] = digest_of(change.after)
    return values


def _former_list(change: FieldChange) -> Values:
    """Each entry counts by itself, so it is protected also if a file changes the other entries. The list as a whole
    is noted too, unless it has only grown or only shrunk."""
    entries = _changed_entries(change, lambda entry: entry_fields(change.field, entry)[-1])
    whole = {change.field: digest_of(change.after)}
    if len(entries) > MAX_SINGLE_ENTRIES:
        return whole
    is_one_way = len(set(entries.values())) == 1
    return entries if change.before and change.after and is_one_way else entries | whole


def _new_list(change: FieldChange) -> Values:
    by_text = _changed_entries(change, lambda entry: entry_fields(change.field, entry)[0])
    exact = _changed_entries(change, lambda entry: entry_fields(change.field, entry)[-1])
    return by_text | exact | {change.field: digest_of(change.after)}


def _changed_entries(change: FieldChange, field_of: Callable[[object], str]) -> Values:
    old, new = (set(map(field_of, entries or ())) for entries in (change.before, change.after))
    return {field: "yes" if field in new else "no" for field in old ^ new}


def _version(key: Key, config: Config) -> Document | None:
    """Settings that are not stored have their defaults."""
    return config.settings if key[0] == Settings.kind else config.documents.get(key)


def _describe(code: str, note: HandChange, undone: Mapping[Key, list[str]]) -> Reason:
    (kind, name), fields = next(iter(undone.items()))
    whole_lists = set(fields).intersection(_list_of(field) for field in fields if field != _list_of(field))
    fields = [field for field in fields if field not in whole_lists]  # their entries say more
    return Reason(
        code,
        document=Reason("document", kind=kind, name=name),
        fields=tuple(filter(None, fields[:MAX_NAMED_FIELDS])) or None,
        more=len(undone) - 1 or None,
        by=note.by,
        at=note.at,
        why=note.why or None,
    )
