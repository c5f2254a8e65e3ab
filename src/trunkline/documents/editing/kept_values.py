"""Copies single values from one version of a document to another. Fields are named as in `differences`.

An entry of a list of plain values is named like `www.example.com A = 192.0.2.1`.
"""

import hashlib
import json
from collections.abc import Collection, Mapping, Sequence
from typing import Any

from pydantic_core import to_jsonable_python

from trunkline.documents.document import Document, Part
from trunkline.documents.editing.differences import (
    MAX_LENGTH,
    by_name,
    record_set_name,
    serials_equal_positions,
    value_text,
)
from trunkline.documents.kinds import KINDS
from trunkline.documents.reading.read import read_document
from trunkline.documents.reference import Share
from trunkline.documents.zones.secondary_zone import with_records
from trunkline.documents.zones.zone import RecordSet, Zone


def with_values_of(stored: Document, new: Document, fields: Collection[str]) -> Document:
    """The new document, with what the stored one has in these fields. Raises DocumentError if they do not fit."""
    if type(stored) is not type(new):  # the fields of a monitor belong to its protocol
        return stored
    kept: Document = _part("", stored, new, fields)
    if isinstance(stored, Zone) and isinstance(kept, Zone):
        return with_records(kept, _record_sets(stored, kept, fields))
    read_document(KINDS[kept.kind], kept.model_dump(mode="json"), lambda path: f"{kept.kind} {kept.key}")
    return kept


def entry_fields(path: str, entry: object) -> tuple[str, ...]:
    """The names of an entry of a list: its text, and if that is cut off, also the text with a digest. Only the last
    name tells two long entries with the same beginning apart."""
    text = value_text(entry)
    field = f"{path} = {text}"
    return (field, f"{field} {digest_of(entry)}") if len(text) > MAX_LENGTH else (field,)


def digest_of(value: object) -> str:
    """What stands for a value of a difference. All secrets are alike, because the differences hide them."""
    return hashlib.sha256(json.dumps(value, sort_keys=True).encode()).hexdigest()[:16]


def _value(path: str, stored: Any, new: Any, fields: Collection[str]) -> Any:
    if path in fields:
        return stored
    if not any(field.startswith((f"{path}.", f"{path} = ")) for field in fields):
        return new
    if isinstance(stored, Part) and type(stored) is type(new):
        return _part(f"{path}.", stored, new, fields)
    if isinstance(stored, Mapping) and isinstance(new, Mapping):
        return _entries(path, stored, new, fields)
    if not (isinstance(stored, tuple) and isinstance(new, tuple)):
        return stored
    if any(isinstance(member, Part) for member in (*stored, *new)):
        return _members(path, stored, new, fields)
    return _plain_list(path, stored, new, fields)


def _part[P: Part](prefix: str, stored: P, new: P, fields: Collection[str]) -> P:
    values = {name: _value(prefix + name, getattr(stored, name), value, fields) for name, value in new}
    changed = {name: value for name, value in values.items() if value is not getattr(new, name)}
    return new.model_copy(update=changed) if changed else new


def _entries(path: str, stored: Mapping[str, Any], new: Mapping[str, Any], fields: Collection[str]) -> dict[str, Any]:
    values = {name: _value(f"{path}.{name}", stored.get(name), new.get(name), fields) for name in {**new, **stored}}
    return {name: value for name, value in values.items() if value is not None}


def _members(path: str, stored: Sequence[Part], new: Sequence[Part], fields: Collection[str]) -> tuple[Part, ...]:
    """If serials only give the order, a kept member returns to its place, and all are numbered again."""
    members = list(_entries(path, by_name(stored), by_name(new), fields).values())
    is_ranked = all(isinstance(member, Share) for member in members)
    if not (is_ranked and serials_equal_positions(stored) and serials_equal_positions(new)):
        return tuple(members)
    members.sort(key=lambda member: (getattr(member, "serial", 0), member in new))
    return tuple(member.model_copy(update={"serial": serial}) for serial, member in enumerate(members, start=1))


def _plain_list[T](path: str, stored: Sequence[T], new: Sequence[T], fields: Collection[str]) -> tuple[T, ...]:
    def is_kept(entry: T) -> bool:
        return any(field in fields for field in entry_fields(path, to_jsonable_python(entry)))

    return *(entry for entry in new if not is_kept(entry)), *filter(is_kept, stored)


def _record_sets(stored: Zone, new: Zone, fields: Collection[str]) -> list[RecordSet]:
    """The field of a set is its name and type, such as `www.example.com A`. Its TTL has ` ttl` after that."""
    names = {" ".join(field.split(" ")[:2]) for field in fields}
    record_sets = [one for one in new.records if record_set_name(one, new.name) not in names]
    for name in sorted(names):
        old, sent = ([one for one in zone.records if record_set_name(one, zone.name) == name] for zone in (stored, new))
        if not sent:
            record_sets += old
            continue
        data = _value(name, tuple(*one.data for one in old), tuple(*one.data for one in sent), fields)
        ttl = old[0].ttl if old and f"{name} ttl" in fields else sent[0].ttl
        record_sets += [sent[0].model_copy(update={"data": data, "ttl": ttl})] if data else []
    return record_sets
