"""The differences between two versions of a document, field by field, and as text: `ttl 60 → 30`.

Members of lists are identified by name: the weight of the pool North in an access domain is `pools.North.weight`.
If a secret changes, the difference says so, but shows neither value.
"""

import json
from collections.abc import Iterable, Iterator, Mapping, Sequence
from datetime import UTC
from itertools import takewhile
from typing import Any

from pydantic import ValidationError
from pydantic_core import to_jsonable_python

from trunkline.documents.document import Document, Part
from trunkline.documents.field_change import FieldChange
from trunkline.documents.kinds import KINDS
from trunkline.documents.reading.secrecy import HIDDEN
from trunkline.documents.reference import Share
from trunkline.documents.secrets import is_secret_field, redact_field
from trunkline.documents.zones.zone import RECORD_FIELDS, RecordSet, Zone, changed_records
from trunkline.reasons.times import date_of

NAME_FIELDS = ("group", "pool", "address", "monitor", "title")
"""Fields that identify the members of lists. A member that has none of these fields is identified by its position."""


def field_changes(before: Document, after: Document) -> tuple[FieldChange, ...]:
    """Every field that differs, in the order of the document's fields. In a zone each record set counts as a field."""
    return tuple(_part_changes("", before, after))


def body_changes(kind: str, before: Mapping[str, Any] | None, after: Mapping[str, Any] | None) -> list[FieldChange]:
    """The differences between two bodies as the API returns them. A body is None if the document does not exist.

    If a body cannot be parsed because another release wrote it, only the top-level fields are compared.
    """
    if before and after and kind in KINDS:
        try:
            model = KINDS[kind]
            versions = [model.model_validate(model.with_former_defaults(body)) for body in (before, after)]
            return list(field_changes(*versions))
        except ValidationError:
            pass
    old = before or {}
    new = after or {}
    changed_names = [name for name in {**old, **new} if old.get(name) != new.get(name)]
    return [
        FieldChange(name, before=redact_field(name, old.get(name)), after=redact_field(name, new.get(name)))
        for name in changed_names
    ]


TIME_FIELDS = ("since", "expires")
"""Fields with seconds since the epoch."""

MAX_LENGTH = 120
"""Values are cut off after this many characters."""

CONTEXT_LENGTH = 20
"""How many characters are shown before the first difference of two long values."""

MAX_ENTRIES = 6
"""If a list is longer than this, only the entries that were added and removed are shown."""


def difference_lines(differences: Iterable[FieldChange], fields: Iterable[str]) -> list[str]:
    """The changes of one document in a plan, as one line of text per field. If `differences` is empty, the result is
    just the field names in `fields`."""
    lines = [change_text(change.field, change.before, change.after) for change in differences]
    return lines or list(fields)


def change_text(field: str, before: Any, after: Any) -> str:
    """The change of one field in one line: + marks additions, - removals."""
    if before == after and HIDDEN in str(before):
        return f"{field} changed {HIDDEN}"
    if before is None and isinstance(after, Mapping | list):
        return f"+ {field}{_in_parentheses(after)}"
    if after is None and isinstance(before, Mapping | list):
        return f"- {field}{_in_parentheses(before)}"
    if isinstance(before, list) and isinstance(after, list) and max(len(before), len(after)) > MAX_ENTRIES:
        return f"{field} {_added_and_removed_text(before, after)}"
    old, new = value_texts(with_date(field, before), with_date(field, after))
    return f"{field} {old} → {new}"


def value_texts(before: Any, after: Any) -> tuple[str, str]:
    """The `value_text` of two values. If different values would look alike, both are written exactly, as in JSON, and
    long ones begin near their first difference."""
    plain = value_text(before), value_text(after)
    old_words, new_words = ("".join(filter(str.isprintable, text)).split() for text in plain)
    if before == after or old_words != new_words:
        return plain
    old, new = (json.dumps(value, default=str) for value in (before, after))
    if max(len(old), len(new)) <= MAX_LENGTH:
        return old, new
    common_length = sum(1 for _ in takewhile(bool, map(str.__eq__, old, new, strict=False)))
    start = max(common_length - CONTEXT_LENGTH, 0)
    ellipsis = "…" if start else ""
    return value_text(ellipsis + old[start:]), value_text(ellipsis + new[start:])


def with_date(field: str, value: Any) -> Any:
    """The value of a field, as a date if it is a time."""
    if field.rpartition(".")[2] in TIME_FIELDS and value and isinstance(value, int | float):
        return f"{date_of(value, UTC):%Y-%m-%d %H:%M:%S} UTC"
    return value


def _field_text(field: str, value: Any) -> str:
    return value_text(with_date(field, value))


def new_value_text(change: FieldChange) -> str:
    """A change that many objects share, without the old value: `TTL → 30`, or a member that was added or removed."""
    if isinstance(change.before, Mapping) or isinstance(change.after, Mapping):
        return change_text(change.field, change.before, change.after)
    field = "TTL" if change.field == "ttl" else change.field
    return f"{field} → {_field_text(field, change.after)}"


def value_text(value: Any) -> str:
    """A value as one line of plain text, without the brackets and quotes of YAML."""
    if isinstance(value, Mapping):
        text = ", ".join(f"{name} {_field_text(name, inner)}" for name, inner in value.items())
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


def _in_parentheses(value: Mapping[str, Any] | Sequence[Any]) -> str:
    return f" ({value_text(value)})" if value else ""


def _added_and_removed_text(before: Sequence[Any], after: Sequence[Any]) -> str:
    old = set(map(str, before))
    new = set(map(str, after))
    added = [entry for entry in after if str(entry) not in old]
    removed = [entry for entry in before if str(entry) not in new]
    sides = zip("+-", (added, removed), value_texts(added, removed), strict=True)
    parts = [f"{sign} {text}" for sign, entries, text in sides if entries]
    return "; ".join(parts) or "order changed"


def _part_changes(prefix: str, before: Part, after: Part) -> Iterator[FieldChange]:
    fields = {**type(before).model_fields, **type(after).model_fields}
    serialized_names = [name for name, field in fields.items() if not field.exclude]
    for name in serialized_names:
        old = getattr(before, name, None)
        new = getattr(after, name, None)
        is_unused = not (old or new) and hasattr(before, name) != hasattr(after, name)  # a field of one protocol only
        if old == new or is_unused:
            continue
        if name in RECORD_FIELDS and isinstance(before, Zone) and isinstance(after, Zone):
            yield from _record_changes(before, after, name)
        elif is_secret_field(name):
            yield FieldChange(f"{prefix}{name}", HIDDEN if old else None, HIDDEN if new else None)
        else:
            yield from _value_changes(f"{prefix}{name}", old, new)


def _value_changes(field: str, old: Any, new: Any) -> Iterator[FieldChange]:
    name = field.rpartition(".")[2]
    if isinstance(old, Part) and isinstance(new, Part):
        yield from _part_changes(f"{field}.", old, new)
    elif isinstance(old, tuple) and isinstance(new, tuple) and isinstance((old or new)[0], Part):
        yield from _member_changes(field, old, new)
    elif isinstance(old, Mapping) and isinstance(new, Mapping):
        shown_old = redact_field(name, old)
        shown_new = redact_field(name, new)
        for key in {**old, **new}:
            if old.get(key) != new.get(key):
                yield FieldChange(f"{field}.{key}", shown_old.get(key), shown_new.get(key))
    else:
        before = redact_field(name, to_jsonable_python(old))
        after = redact_field(name, to_jsonable_python(new))
        yield FieldChange(field, before, after)


def _member_changes(field: str, old: Sequence[Part], new: Sequence[Part]) -> Iterator[FieldChange]:
    """The changes in a list of members.

    Inserting or removing a member renumbers the members after it. Such changes of serials are not reported, provided
    that each serial equals its member's position, and that the members in both lists have kept their order.
    """
    before = by_name(old)
    after = by_name(new)
    same_order = [name for name in before if name in after] == [name for name in after if name in before]
    ignores_serials = same_order and serials_equal_positions(old) and serials_equal_positions(new)
    for name in {**before, **after}:
        old_member = before.get(name)
        new_member = after.get(name)
        if old_member is None or new_member is None:
            old_fields = _shown_fields(old_member, list_length=len(old))
            new_fields = _shown_fields(new_member, list_length=len(new))
            yield FieldChange(f"{field}.{name}", old_fields, new_fields)
        elif ignores_serials:
            yield from _part_changes(f"{field}.{name}.", without_serial(old_member), without_serial(new_member))
        else:
            yield from _part_changes(f"{field}.{name}.", old_member, new_member)


def by_name(members: Iterable[Part]) -> dict[str, Part]:
    """Members by name. A repeated name gets its position appended, as in "web 2"."""
    named: dict[str, Part] = {}
    for position, member in enumerate(members, start=1):
        name = member_name(member) or str(position)
        if name in named:
            name = f"{name} {position}"
        named[name] = member
    return named


def member_name(member: Part) -> str | None:
    """The name that identifies a member in its list, if it has one."""
    for field in NAME_FIELDS:
        if name := getattr(member, field, None):
            return str(name)
    return None


def serials_equal_positions(members: Sequence[Part]) -> bool:
    """Whether the serials say no more than the order of the list."""
    return all(
        member.serial == position for position, member in enumerate(members, start=1) if isinstance(member, Share)
    )


def without_serial(member: Part) -> Part:
    """The member, for a comparison in which its place does not count."""
    return member.model_copy(update={"serial": 0}) if isinstance(member, Share) else member


def _shown_fields(member: Part | None, list_length: int) -> Any:
    """The fields of an added or removed member, without its name. The serial is left out if it equals the length of
    the list, because it then only says that the member is the last."""
    if member is None:
        return None
    body = redact_field(name="", value=member.model_dump(mode="json", exclude_defaults=True))
    if body.get("serial") == list_length:
        del body["serial"]
    return {name: value for name, value in body.items() if name not in NAME_FIELDS}


def _record_changes(before: Zone, after: Zone, field: str) -> Iterator[FieldChange]:
    old_records = getattr(before, field)
    new_records = getattr(after, field)
    if before.ttl == after.ttl:  # otherwise every record set has to be compared
        old_records, new_records = changed_records(old_records, new_records)
    old = _record_sets(before, old_records)
    new = _record_sets(after, new_records)
    for name in sorted(old.keys() | new.keys()):
        old_ttl, old_data = old.get(name, (None, None))
        new_ttl, new_data = new.get(name, (None, None))
        if old_data != new_data:
            yield FieldChange(name, old_data, new_data)
        if old_data and new_data and old_ttl != new_ttl:
            ttl_before = before.ttl if old_ttl is None else old_ttl
            ttl_after = after.ttl if new_ttl is None else new_ttl
            yield FieldChange(f"{name} ttl", ttl_before, ttl_after)


def _record_sets(zone: Zone, records: Iterable[RecordSet]) -> dict[str, tuple[int | None, list[str]]]:
    """TTL and data by name and type, such as "www.example.com A". The TTL is None if it is the zone's default, because
    a change of the default is shown in the field `ttl`."""
    sets: dict[str, tuple[int | None, list[str]]] = {}
    for record_set in records:
        name = record_set_name(record_set, zone.name)
        ttl = None if record_set.ttl == zone.ttl else record_set.ttl
        _, data = sets.get(name, (None, []))
        sets[name] = ttl, sorted([*data, *record_set.data])
    return sets


def record_set_name(record_set: RecordSet, zone: str) -> str:
    """What identifies a record set in its zone, such as "www.example.com A"."""
    return f"{_absolute(record_set, zone)} {record_set.type.upper()}"


def _absolute(record: RecordSet, zone: str) -> str:
    name = record.name.lower()
    if name == "@":
        return zone
    return name.removesuffix(".") if name.endswith(".") else f"{name}.{zone}"
