"""The differences between two versions of a document, field by field, and as text: `ttl 60 → 30`.

Members of lists are identified by name: the weight of the pool North in an access domain is `pools.North.weight`.
Of a secret, only the fact that it changed is shown.
"""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass
from typing import Any

from pydantic import ValidationError
from pydantic_core import to_jsonable_python

from trunkline.documents.document import Document, Part
from trunkline.documents.kinds import KINDS
from trunkline.documents.reading.secret_values import HIDDEN
from trunkline.documents.reference import Share
from trunkline.documents.secrets import SECRET_FIELDS, hidden_field, is_secret_header
from trunkline.documents.zones.zone import RECORD_FIELDS, RecordSet, Zone, changed_records

NAMES = ("pool", "address", "monitor", "title")
"""Fields that identify members of lists. A member without any is identified by its position."""


@dataclass(frozen=True, slots=True)
class FieldChange:
    """`before` is None if the field or list member is new, `after` is None if it was removed."""

    field: str
    before: Any
    after: Any


def field_changes(before: Document, after: Document) -> tuple[FieldChange, ...]:
    """Every field that differs, in the order of the document's fields. In a zone each record set counts as a field."""
    return tuple(_part_changes("", before, after))


def body_changes(kind: str, before: Mapping[str, Any] | None, after: Mapping[str, Any] | None) -> list[FieldChange]:
    """The differences between two bodies as the API returns them. A body is None if the document does not exist.

    Bodies of another version that cannot be parsed are compared by their top-level fields.
    """
    if before and after and kind in KINDS:
        try:
            model = KINDS[kind]
            return list(field_changes(model.model_validate(before), model.model_validate(after)))
        except ValidationError:
            pass
    old = before or {}
    new = after or {}
    names = [name for name in {**old, **new} if old.get(name) != new.get(name)]
    return [FieldChange(name, hidden_field(name, old.get(name)), hidden_field(name, new.get(name))) for name in names]


MAX_LENGTH = 120
"""Characters shown of a value."""

MAX_ENTRIES = 6
"""Longer lists are not shown whole, only the entries that were added and removed."""


def difference_lines(differences: Iterable[FieldChange], fields: Iterable[str]) -> list[str]:
    """The changes of one document in a plan, one line per field. Without `differences` only the names of the fields."""
    return [change_text(change.field, change.before, change.after) for change in differences] or [*fields]


def change_text(field: str, before: Any, after: Any) -> str:
    """The change of one field in one line: + marks additions, - removals."""
    if before == after == HIDDEN:
        return f"{field} changed {HIDDEN}"
    if before is None and isinstance(after, Mapping | list):
        return f"+ {field}{_details(after)}"
    if after is None and isinstance(before, Mapping | list):
        return f"- {field}{_details(before)}"
    if isinstance(before, list) and isinstance(after, list) and max(len(before), len(after)) > MAX_ENTRIES:
        return f"{field} {_entries(before, after)}"
    return f"{field} {value_text(before)} → {value_text(after)}"


def value_text(value: Any) -> str:
    """A value as in a document, on one line and without YAML punctuation."""
    if isinstance(value, Mapping):
        text = ", ".join(f"{name} {value_text(inner)}" for name, inner in value.items())
    elif isinstance(value, list):
        text = ", ".join(map(value_text, value))
    elif isinstance(value, bool):
        text = str(value).lower()
    elif isinstance(value, float):
        text = f"{value:g}"
    else:
        text = "" if value is None else str(value).replace("\r", r"\r").replace("\n", r"\n")
    if len(text) > MAX_LENGTH:
        return f"{text[:MAX_LENGTH]}…"
    return text or "none"


def _details(value: Mapping[str, Any] | Sequence[Any]) -> str:
    return f" ({value_text(value)})" if value else ""


def _entries(before: Sequence[Any], after: Sequence[Any]) -> str:
    old = set(map(str, before))
    new = set(map(str, after))
    added = [entry for entry in after if str(entry) not in old]
    removed = [entry for entry in before if str(entry) not in new]
    parts = [f"{sign} {value_text(entries)}" for sign, entries in (("+", added), ("-", removed)) if entries]
    return "; ".join(parts) or "order changed"


def _part_changes(prefix: str, before: Part, after: Part) -> Iterator[FieldChange]:
    fields = {**type(before).model_fields, **type(after).model_fields}
    for name in [name for name, field in fields.items() if not field.exclude]:
        old = getattr(before, name, None)
        new = getattr(after, name, None)
        is_unused = not (old or new) and hasattr(before, name) != hasattr(after, name)  # a field of one protocol only
        if old == new or is_unused:
            continue
        if name in RECORD_FIELDS and isinstance(before, Zone) and isinstance(after, Zone):
            yield from _record_changes(before, after, name)
        elif name in SECRET_FIELDS:
            yield FieldChange(f"{prefix}{name}", HIDDEN if old else None, HIDDEN if new else None)
        else:
            yield from _value_changes(f"{prefix}{name}", old, new)


def _value_changes(field: str, old: Any, new: Any) -> Iterator[FieldChange]:
    if isinstance(old, Part) and isinstance(new, Part):
        yield from _part_changes(f"{field}.", old, new)
    elif isinstance(old, tuple) and isinstance(new, tuple) and isinstance((old or new)[0], Part):
        yield from _member_changes(field, old, new)
    elif isinstance(old, Mapping) and isinstance(new, Mapping):
        for name in {**old, **new}:
            if old.get(name) != new.get(name):
                yield FieldChange(f"{field}.{name}", _shown_header(name, old), _shown_header(name, new))
    else:
        name = field.rpartition(".")[2]
        before = hidden_field(name, to_jsonable_python(old))
        after = hidden_field(name, to_jsonable_python(new))
        yield FieldChange(field, before, after)


def _shown_header(name: str, headers: Mapping[str, str]) -> str | None:
    value = headers.get(name)
    return HIDDEN if value and is_secret_header(name) else value


def _member_changes(field: str, old: Sequence[Part], new: Sequence[Part]) -> Iterator[FieldChange]:
    """The changes in a list. Serials that only repeat the position are left out, unless the members that are in both
    lists have another order."""
    before = _by_name(old)
    after = _by_name(new)
    same_order = [name for name in before if name in after] == [name for name in after if name in before]
    ignores_serials = same_order and _are_numbered(old) and _are_numbered(new)
    for name in {**before, **after}:
        old_member = before.get(name)
        new_member = after.get(name)
        if old_member is None or new_member is None:
            yield FieldChange(f"{field}.{name}", _body(old_member, len(old)), _body(new_member, len(new)))
        elif ignores_serials:
            yield from _part_changes(f"{field}.{name}.", _without_serial(old_member), _without_serial(new_member))
        else:
            yield from _part_changes(f"{field}.{name}.", old_member, new_member)


def _by_name(members: Iterable[Part]) -> dict[str, Part]:
    """Members by name. A repeated name gets its position appended, as in "web 2"."""
    by_name: dict[str, Part] = {}
    for serial, member in enumerate(members, start=1):
        name = _name_of(member) or str(serial)
        if name in by_name:
            name = f"{name} {serial}"
        by_name[name] = member
    return by_name


def _name_of(member: Part) -> str | None:
    for field in NAMES:
        if name := getattr(member, field, None):
            return str(name)
    return None


def _are_numbered(members: Sequence[Part]) -> bool:
    return all(member.serial == serial for serial, member in enumerate(members, start=1) if isinstance(member, Share))


def _without_serial(member: Part) -> Part:
    return member.model_copy(update={"serial": 0}) if isinstance(member, Share) else member


def _body(member: Part | None, last: int) -> Any:
    """The fields of a member except its name, and except a serial that only puts it at the end."""
    if member is None:
        return None
    body = hidden_field("", member.model_dump(mode="json", exclude_defaults=True))
    return {name: value for name, value in body.items() if name not in NAMES and (name, value) != ("serial", last)}


def _record_changes(before: Zone, after: Zone, field: str) -> Iterator[FieldChange]:
    sides = getattr(before, field), getattr(after, field)
    removed, added = changed_records(*sides) if before.ttl == after.ttl else sides
    old = _record_sets(before, removed)
    new = _record_sets(after, added)
    for name in sorted(old.keys() | new.keys()):
        ttl, data = old.get(name, (None, None))
        new_ttl, new_data = new.get(name, (None, None))
        if data != new_data:
            yield FieldChange(name, data, new_data)
        if data and new_data and ttl != new_ttl:
            ttl_before = before.ttl if ttl is None else ttl
            ttl_after = after.ttl if new_ttl is None else new_ttl
            yield FieldChange(f"{name} ttl", ttl_before, ttl_after)


def _record_sets(zone: Zone, records: Iterable[RecordSet]) -> dict[str, tuple[int | None, list[str]]]:
    """TTL and data by name and type, such as "www.example.com A". The TTL is None if it is the zone's default, because
    a change of the default is shown in the field `ttl`."""
    sets: dict[str, tuple[int | None, list[str]]] = {}
    for record_set in records:
        name = f"{_absolute(record_set, zone)} {record_set.type.upper()}"
        ttl = None if record_set.ttl == zone.ttl else record_set.ttl
        _, data = sets.get(name, (None, []))
        sets[name] = ttl, sorted([*data, *record_set.data])
    return sets


def _absolute(record: RecordSet, zone: Zone) -> str:
    name = record.name.lower()
    if name == "@":
        return zone.name
    return name.removesuffix(".") if name.endswith(".") else f"{name}.{zone.name}"
