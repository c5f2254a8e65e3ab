"""The draft of a zone: its current content, the changes, and the rows that errors belong to."""

from __future__ import annotations

import re
from collections.abc import Hashable, Mapping
from dataclasses import asdict, dataclass, replace
from typing import Any

from trunkline.client import Json
from trunkline.documents.zones.zone import RecordSet, Zone
from trunkline.errors import DocumentError, Problem

SIGNED = "yes"
"""The field `dnssec` of a zone that is to be signed; otherwise it is empty."""

_ROW = re.compile(r"records\.(\d+)(?:\.(\w+))?")


@dataclass(frozen=True, slots=True)
class RecordInput:
    """A record set as text, as it is in the inputs: invalid input is not lost.

    `ttl` is in seconds, empty for the zone's default; `data` has one record per line.
    """

    name: str = ""
    type: str = "A"
    ttl: str = ""
    data: str = ""

    @classmethod
    def of(cls, record: RecordSet, zone: str) -> RecordInput:
        """From a record set of a document. Names inside the zone become relative."""
        ttl = "" if record.ttl is None else str(record.ttl)
        return cls(relative(record.name, zone), record.type.upper(), ttl, "\n".join(record.data))

    def record(self) -> dict[str, Any]:
        """The record set for a document. A TTL that is not a number stays text, and the node reports the error."""
        lines = [line.strip() for line in self.data.split("\n") if line.strip()]
        ttl = {"ttl": as_number(self.ttl)} if self.ttl.strip() else {}
        return {"name": self.name.strip() or "@", "type": self.type.strip().upper(), **ttl, "data": lines}


@dataclass(frozen=True, slots=True)
class RecordRow:
    """A row of the table: the node's record set (`was`, None for a new one) and the changed one (`now`, None if
    deleted)."""

    number: int
    was: RecordInput | None
    now: RecordInput | None

    @property
    def shown(self) -> RecordInput:
        """The content to show, also of deleted rows."""
        return self.now or self.was or RecordInput()

    @property
    def mark(self) -> str:
        """`new`, `changed`, `deleted` or an empty string."""
        if self.now is None:
            return "deleted"
        return "new" if self.was is None else "changed" if self.was != self.now else ""


@dataclass(frozen=True, slots=True)
class ZoneDraft:
    """`zone` is the node's at `revision`; `fields` are the inputs for the zone itself."""

    zone: Zone
    revision: int
    fields: Mapping[str, str]
    rows: tuple[RecordRow, ...]

    @classmethod
    def of(cls, zone: Zone, revision: int) -> ZoneDraft:
        """A draft without changes."""
        found = [RecordInput.of(record, zone.name) for record in zone.records]
        rows = tuple(RecordRow(number, one, one) for number, one in enumerate(found))
        return cls(zone, revision, _fields_of(zone), rows)

    @property
    def name(self) -> str:
        """The name of the zone, without a final dot."""
        return self.zone.name

    @property
    def changes(self) -> int:
        """Number of changed rows and fields."""
        fields = sum(one != self.fields[field] for field, one in _fields_of(self.zone).items())
        return fields + sum(bool(row.mark) for row in self.rows)

    def row(self, number: int) -> RecordRow:
        """The row with that number. Numbers never change."""
        return next(row for row in self.rows if row.number == number)

    def has(self, number: int) -> bool:
        """Whether the row exists."""
        return any(row.number == number for row in self.rows)

    def with_row(self, number: int, typed: RecordInput | None) -> ZoneDraft:
        """With a changed row; None deletes it. A new row that is deleted disappears."""
        rows = (replace(row, now=typed) if row.number == number else row for row in self.rows)
        return replace(self, rows=tuple(row for row in rows if row.was or row.now))

    def with_row_reset(self, number: int) -> ZoneDraft:
        """With the node's version of the row. A new row disappears."""
        return self.with_row(number, self.row(number).was)

    def with_new_row(self, typed: RecordInput) -> tuple[ZoneDraft, int]:
        """With a new first row, and the number of that row."""
        number = 1 + max((row.number for row in self.rows), default=-1)
        return replace(self, rows=(RecordRow(number, None, typed), *self.rows)), number

    def with_related_rows(self, number: int) -> ZoneDraft:
        """With only those rows that the row could conflict with: those of its name, and all name servers. Checking a
        zone of many thousand records after each row would take too long."""
        name = absolute(self.row(number).shown.name, self.name)
        rows = (row for row in self.rows if row.shown.type == "NS" or absolute(row.shown.name, self.name) == name)
        return replace(self, rows=tuple(rows))

    def with_imported(self, zone: Zone, *, is_whole: bool) -> ZoneDraft:
        """With the record sets of `zone` in place of those with the same name and type. If it `is_whole`, all others
        are deleted. Rows with the same meaning keep their text, and changed ones their position."""

        def key(typed: RecordInput) -> tuple[str, str]:
            return absolute(typed.name.strip(), self.name), typed.type.strip().upper()

        meanings = _meanings(zone)
        has = {meaning: index for index, meaning in _meanings(self.zone).items()}
        unchanged = {has[meaning] for meaning in meanings.values() if meaning in has}
        imported = [RecordInput.of(record, self.name) for record in zone.records]
        changed = {key(one): one for index, one in enumerate(imported) if meanings.get(index) not in has}
        replaced = {*map(key, imported)}
        rows: list[RecordRow] = []
        for row in self.rows:
            if row.was and row.number in unchanged:
                rows.append(replace(row, now=row.was))
            elif not is_whole and key(row.shown) not in replaced:
                rows.append(row)
            elif row.was:
                rows.append(replace(row, now=changed.pop(key(row.was), None if is_whole else row.was)))
        end = 1 + max((row.number for row in self.rows), default=-1)
        new = [RecordRow(end + index, None, one) for index, one in enumerate(changed.values())]
        return replace(self, rows=(*new, *rows))

    def to_json(self) -> Json | None:
        """The changes as JSON, for `with_saved_changes`; None if there are none."""
        was = _fields_of(self.zone)
        fields = {field: [was[field], one] for field, one in self.fields.items() if one != was[field]}
        rows = [[row.was and asdict(row.was), row.now and asdict(row.now)] for row in self.rows if row.mark]
        rows = [row for row in rows if row != [None, asdict(RecordInput())]]  # new rows without content
        return {"fields": fields, "rows": rows} if fields or rows else None

    def with_saved_changes(self, saved: Json | None) -> tuple[ZoneDraft, tuple[str, ...]]:
        """With saved changes on the current zone; and the record sets and fields that others changed since."""
        draft = self
        conflicts: list[str] = []
        saved = saved or {"rows": [], "fields": {}}
        for was, now in saved["rows"]:
            before, after = (one and RecordInput(**one) for one in (was, now))
            draft, is_conflict = draft._with_saved_row(before, after)
            conflicts += [f"{(before or after).name} {(before or after).type}"] if is_conflict else []
        changed = saved["fields"].items()
        conflicts += [field for field, (was, now) in changed if self.fields[field] not in (was, now)]
        return replace(draft, fields={**self.fields, **{field: now for field, (_, now) in changed}}), tuple(conflicts)

    def _with_saved_row(self, before: RecordInput | None, after: RecordInput | None) -> tuple[ZoneDraft, bool]:
        """With one saved row, and whether the node's version of it has changed since."""
        key = _key(before or after or RecordInput())
        found = next((row for row in self.rows if row.was and _key(row.was) == key), None)
        current = found.was if found else None
        if current == after:
            return self, False
        draft = self.with_row(found.number, after) if found else self.with_new_row(after)[0] if after else self
        return draft, current != before

    def document(self) -> dict[str, Any]:
        """The changed zone as a document. Fields that have no inputs stay as they are."""
        values: dict[str, Any] = {field: as_number(text) for field, text in self.fields.items() if text.strip()}
        records = [row.now.record() for row in self.rows if row.now]
        texts = {"remark": self.fields["remark"], "dnssec": self.fields["dnssec"] == SIGNED}
        servers = {field: read_servers(self.fields[field]) for field in ("primaries", "secondaries")}
        without = {*self.fields, "records"} if any(servers.values()) else {*self.fields, "records", "tsig"}
        return {**self.zone.model_dump(mode="json", exclude=without), **values, **texts, **servers, "records": records}

    def locate(self, problem: Problem) -> tuple[int, str] | None:
        """Row number and field of a problem in `document()`; None for problems of the zone itself."""
        if not (found := _ROW.match(problem.field)):
            return None
        staying = [row.number for row in self.rows if row.now]
        at = int(found[1])
        return (staying[at], found[2] or "name") if at < len(staying) else None

    def row_problems(self, number: int, error: DocumentError) -> list[Problem]:
        """The problems of a row, with the names of its inputs."""
        placed = [(self.locate(problem), problem) for problem in error.problems]
        return [replace(problem, field=at[1]) for at, problem in placed if at and at[0] == number]

    def with_row_names(self, error: DocumentError) -> DocumentError:
        """The same problems, with name and type of the record set in place of its position."""
        return DocumentError([self._with_row_name(problem) for problem in error.problems])

    def _with_row_name(self, problem: Problem) -> Problem:
        if not (at := self.locate(problem)):
            return problem
        shown = self.row(at[0]).shown
        return replace(problem, place=f"{shown.name} {shown.type}", field=at[1])


def _meanings(zone: Zone) -> dict[int, Hashable]:
    """Index of a record set → its meaning, independent of its notation. Invalid ones are left out."""
    sets = ((name, type_, one) for name, types in zone.contents.sets.items() for type_, one in types.items())
    return {
        int(one.field.rpartition(".")[2]): (name, type_, one.ttl, frozenset(one.rdatas)) for name, type_, one in sets
    }


def as_number(text: str) -> int | str:
    """7200 for `7200`; other texts stay as they are."""
    return int(text) if text.strip().isascii() and text.strip().isdigit() else text.strip()


def relative(name: str, zone: str) -> str:
    """`www.example.com.` is `www` in example.com, and the zone itself is `@`. Other names do not change."""
    lowered = name.lower()
    tail = f"{zone.lower()}."
    if lowered == tail:
        return "@"
    return name[: -len(tail) - 1] if lowered.endswith(f".{tail}") else name


def absolute(name: str, zone: str) -> str:
    """`www` in example.com is www.example.com, in lower case and without a final dot."""
    if name in ("", "@"):
        return zone.lower()
    return name.lower().removesuffix(".") if name.endswith(".") else f"{name}.{zone}".lower()


def _fields_of(zone: Zone) -> dict[str, str]:
    texts = {"ttl": str(zone.ttl), "min_ttl": str(zone.min_ttl), "remark": zone.remark}
    servers = {"primaries": ", ".join(zone.primaries), "secondaries": ", ".join(zone.secondaries)}
    return {**texts, "dnssec": SIGNED if zone.dnssec else "", **servers}


def read_servers(text: str) -> list[str]:
    """The addresses in a text with commas or spaces between them."""
    return re.split(r"[\s,，、]+", text.strip(" ,，、")) if text.strip(" ,，、") else []


def _key(typed: RecordInput) -> tuple[str, str]:
    return typed.name.lower(), typed.type
