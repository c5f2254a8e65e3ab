"""The draft of a zone: the stored zone, the user's changes, and the mapping of errors to the rows of the table."""

import re
from collections.abc import Hashable, Iterable, Mapping
from dataclasses import asdict, dataclass, replace
from typing import Any

from trunkline.client import Json
from trunkline.documents.editing.merge import merge
from trunkline.documents.field_change import FieldChange
from trunkline.documents.zones.move import Move
from trunkline.documents.zones.record_data import quoted_strings
from trunkline.documents.zones.zone import RecordSet, Zone
from trunkline.errors import DocumentError, Problem

SWITCHED_ON = "yes"
"""The value of the fields `dnssec` and `watch_delegation` if they are on. Otherwise they are empty."""

_RECORD_FIELD = re.compile(r"records\.(?P<index>\d+)(?:\.(?P<field>\w+))?")

_TEXT_TYPES = ("TXT", "SPF")

_QUOTED_STRINGS = re.compile(r'\(?\s*(?:"(?:[^"\\]|\\.)*"\s*)+\)?')


def _as_stored(typed: str) -> str:
    """A text that is wholly in quotes has the notation of zone files. Any other is served as it is typed."""
    if _QUOTED_STRINGS.fullmatch(typed) or not re.search(r'["\\]', typed):
        return typed
    return '"' + re.sub(r'["\\]', r"\\\g<0>", typed) + '"'


def _as_shown(stored: str) -> str:
    """The opposite of `_as_stored`. What a file has written otherwise is shown in quotes, as it is served."""
    unquoted = re.sub(r'\\(["\\])', r"\1", stored[1:-1])
    if _as_stored(unquoted) == stored and unquoted == unquoted.strip():
        return unquoted
    return stored if _as_stored(stored) == stored else quoted_strings(stored)


@dataclass(frozen=True, slots=True)
class RecordInput:
    """A record set as the text in its input fields. It is not validated, so that invalid input is not lost.

    `ttl` is in seconds, empty for the zone's default; `data` has one record per line.
    """

    name: str = ""
    type: str = "A"
    ttl: str = ""
    data: str = ""

    @classmethod
    def of(cls, record: RecordSet, zone: str) -> RecordInput:
        """The inputs for a record set of a document. Names inside the zone become relative."""
        ttl = "" if record.ttl is None else str(record.ttl)
        values = map(_as_shown, record.data) if record.type.upper() in _TEXT_TYPES else record.data
        return cls(relative(record.name, zone), record.type.upper(), ttl, "\n".join(values))

    def record(self) -> dict[str, Any]:
        """The record set for a document. A TTL that is not a number stays text, and the node reports the error."""
        lines = [line.strip() for line in self.data.split("\n") if line.strip()]
        if self.type.strip().upper() in _TEXT_TYPES:
            lines = list(map(_as_stored, lines))
        ttl = {"ttl": as_number(self.ttl)} if self.ttl.strip() else {}
        return {"name": self.name.strip() or "@", "type": self.type.strip().upper(), **ttl, "data": lines}


@dataclass(frozen=True, slots=True)
class RecordRow:
    """A row of the table. `before` is the node's record set, None for a new row. `after` is the record set in the
    draft, None for a deleted row."""

    number: int
    before: RecordInput | None
    after: RecordInput | None

    @property
    def shown(self) -> RecordInput:
        """The content to show. A deleted row shows what it had before."""
        return self.after or self.before or RecordInput()

    @property
    def mark(self) -> str:
        """`new`, `changed`, `deleted` or an empty string."""
        if self.after is None:
            return "deleted"
        if self.before is None:
            return "new"
        return "changed" if self.before != self.after else ""


@dataclass(frozen=True, slots=True)
class ZoneDraft:
    """A zone while it is edited.

    `zone` is the node's version at `revision`. `fields` has the text of each input for the zone's own settings, such as
    `ttl`. `rows` has the record sets.
    """

    zone: Zone
    revision: int
    fields: Mapping[str, str]
    rows: tuple[RecordRow, ...]

    @classmethod
    def of(cls, zone: Zone, revision: int) -> ZoneDraft:
        """A draft without changes."""
        records = [RecordInput.of(record, zone.name) for record in zone.records]
        rows = tuple(RecordRow(number, before=record, after=record) for number, record in enumerate(records))
        return cls(zone, revision, _fields_of(zone), rows)

    @property
    def name(self) -> str:
        """The name of the zone, without a final dot."""
        return self.zone.name

    @property
    def changes(self) -> int:
        """Number of changed rows and fields."""
        changed_rows = [row for row in self.rows if row.mark]
        return len(self._changed_fields()) + len(changed_rows)

    def _changed_fields(self) -> dict[str, list[str]]:
        """Field of the zone → the node's text and the draft's text, where they differ."""
        originals = _fields_of(self.zone)
        return {field: [originals[field], text] for field, text in self.fields.items() if text != originals[field]}

    def _next_number(self) -> int:
        return max((row.number for row in self.rows), default=-1) + 1

    def row(self, number: int) -> RecordRow:
        """The row with that number. Numbers never change."""
        return next(row for row in self.rows if row.number == number)

    def has(self, number: int) -> bool:
        """Whether the row exists."""
        return any(row.number == number for row in self.rows)

    def with_row(self, number: int, typed: RecordInput | None) -> ZoneDraft:
        """This draft with a changed row; None deletes the row. A new row that is deleted disappears."""
        rows = (replace(row, after=typed) if row.number == number else row for row in self.rows)
        return replace(self, rows=tuple(row for row in rows if row.before or row.after))

    def row_of_same_set(self, typed: RecordInput, number: int | None = None) -> RecordRow | None:
        """The row, other than `number`, that has the name and type of `typed`."""
        others = (row for row in self.rows if row.number != number and row.shown != RecordInput())
        same = [row for row in others if self._key(row.shown) == self._key(typed)]
        return min(same, key=lambda row: row.after is None, default=None)

    def with_saved_row(self, number: int, typed: RecordInput) -> tuple[ZoneDraft, int]:
        """This draft with the input of a row, and the number of the row that then has it. If another row has the same
        name and type, the values join that record set."""
        other = self.row_of_same_set(typed, number)
        if other is None:
            return self.with_row(number, typed), number
        if other.after:
            values = dict.fromkeys([*other.after.record()["data"], *typed.record()["data"]])
            typed = replace(other.after, ttl=typed.ttl.strip() or other.after.ttl, data="\n".join(values))
        return self.with_row(number, None).with_row(other.number, typed), other.number

    def _key(self, typed: RecordInput) -> tuple[str, str]:
        """What identifies a record set."""
        return absolute(typed.name.strip(), self.name), typed.type.strip().upper()

    def with_row_reset(self, number: int) -> ZoneDraft:
        """This draft with the node's version of the row. A new row disappears."""
        return self.with_row(number, self.row(number).before)

    def with_new_row(self, typed: RecordInput) -> tuple[ZoneDraft, int]:
        """This draft with a new first row, and the number of that row."""
        number = self._next_number()
        new_row = RecordRow(number, before=None, after=typed)
        return replace(self, rows=(new_row, *self.rows)), number

    def with_related_rows(self, number: int) -> ZoneDraft:
        """This draft with only the rows that could conflict with row `number`: rows of the same name, and NS rows.

        Checking a whole zone of many thousand records after each edit would take too long.
        """
        name = absolute(self.row(number).shown.name, self.name)
        rows = (row for row in self.rows if row.shown.type == "NS" or absolute(row.shown.name, self.name) == name)
        return replace(self, rows=tuple(rows))

    def with_imported(self, zone: Zone, *, is_whole: bool) -> ZoneDraft:
        """This draft with the record sets of `zone` replacing the record sets of the same name and type.

        With `is_whole`, all other record sets are deleted. A row whose records are the same in another notation keeps
        its text, and a changed row keeps its position.
        """
        imported = [RecordInput.of(record, self.name) for record in zone.records]
        imported_keys = {self._key(record) for record in imported}
        imported_values = _parsed_values(zone)
        row_by_value = {value: number for number, value in _parsed_values(self.zone).items()}
        unchanged_rows = set()
        changed_records = {}
        for index, record in enumerate(imported):
            value = imported_values.get(index)
            if value in row_by_value:
                unchanged_rows.add(row_by_value[value])
            else:
                changed_records[self._key(record)] = record
        rows: list[RecordRow] = []
        for row in self.rows:
            if row.before and row.number in unchanged_rows:
                rows.append(replace(row, after=row.before))
            elif not is_whole and self._key(row.shown) not in imported_keys:
                rows.append(row)
            elif row.before:
                if_not_imported = None if is_whole else row.before  # None deletes the row
                rows.append(replace(row, after=changed_records.pop(self._key(row.before), if_not_imported)))
        new_records = enumerate(changed_records.values(), start=self._next_number())
        new_rows = [RecordRow(number, before=None, after=record) for number, record in new_records]
        return replace(self, rows=(*new_rows, *rows))

    def to_json(self) -> Json | None:
        """The changes as JSON, for `with_saved_changes`; None if there are none. Empty new rows are left out."""
        fields = self._changed_fields()
        rows = []
        for row in self.rows:
            is_empty = row.before is None and row.after == RecordInput()
            if row.mark and not is_empty:
                rows.append([asdict(record) if record else None for record in (row.before, row.after)])
        return {"fields": fields, "rows": rows} if fields or rows else None

    def with_saved_changes(self, saved: Json | None) -> tuple[ZoneDraft, tuple[FieldChange, ...]]:
        """Merges the changes that `to_json` saved into this draft, which has none. Returns the new draft and the
        conflicts, in which the draft has the saved values."""
        if not saved:
            return self, ()
        base, mine = ([RecordInput(**row[side]) for row in saved["rows"] if row[side]] for side in (0, 1))
        keys = {self._key(record) for record in (*base, *mine)}
        theirs = [row.shown for row in self.rows if self._key(row.shown) in keys]
        merged = merge(*map(self._zone_with, (base, mine, theirs)))
        assert isinstance(merged.mine, Zone)
        records = (RecordInput.of(record, self.name) for record in merged.mine.records)
        unplaced = {self._key(record): record for record in records}
        rows = [
            replace(row, after=unplaced.pop(self._key(row.shown), None)) if self._key(row.shown) in keys else row
            for row in self.rows
        ]
        new_rows = [RecordRow(number, None, new) for number, new in enumerate(unplaced.values(), self._next_number())]
        conflicts = list(merged.conflicts)
        fields = dict(self.fields)
        for field, (original, typed) in saved["fields"].items():  # they are texts, which need not be valid
            if fields[field] not in (original, typed):
                conflicts.append(FieldChange(field, fields[field], typed))
            fields[field] = typed
        return replace(self, fields=fields, rows=(*new_rows, *rows)), tuple(conflicts)

    def _zone_with(self, records: Iterable[RecordInput]) -> Zone:
        return Zone(name=self.name, ttl=self.zone.ttl, records=tuple(RecordSet(**each.record()) for each in records))

    @property
    def move(self) -> Move | None:
        """The zone's move to or from another provider. `fields` has it as JSON, validated by the move's dialog."""
        return Move.model_validate_json(self.fields["move"]) if self.fields["move"] else None

    def with_move(self, move: Move | None) -> ZoneDraft:
        """The draft with this move, or without a move. A move requires DNSSEC, so it also turns signing on."""
        dnssec = SWITCHED_ON if move else self.fields["dnssec"]
        return replace(self, fields={**self.fields, "move": _move_text(move), "dnssec": dnssec})

    def document(self) -> dict[str, Any]:
        """The changed zone as a document. Fields that have no inputs stay as they are."""
        inputs: dict[str, Any] = {field: as_number(text) for field, text in self.fields.items() if text.strip()}
        records = [row.after.record() for row in self.rows if row.after]
        other_values = {"remark": self.fields["remark"], "dnssec": self.fields["dnssec"] == SWITCHED_ON}
        other_values["watch_delegation"] = self.fields["watch_delegation"] == SWITCHED_ON
        move = self.move.model_dump(mode="json") if self.move else None
        servers = {field: read_servers(self.fields[field]) for field in ("primaries", "secondaries")}
        replaced_fields = {*self.fields, "records"}
        if not any(servers.values()):
            replaced_fields.add("tsig")  # a key without servers is not valid
        untouched = self.zone.model_dump(mode="json", exclude=replaced_fields)
        # `inputs` has all non-empty inputs, with digits read as numbers. The later entries replace the inputs that need
        # another conversion.
        return {**untouched, **inputs, **other_values, **servers, "move": move, "records": records}

    def locate(self, problem: Problem) -> tuple[int, str] | None:
        """Row number and field of a problem in `document()`; None for problems of the zone itself."""
        match = _RECORD_FIELD.match(problem.field)
        if not match:
            return None
        row_numbers = [row.number for row in self.rows if row.after]
        index = int(match["index"])
        if index >= len(row_numbers):
            return None
        return row_numbers[index], match["field"] or "name"

    def row_problems(self, number: int, error: DocumentError) -> list[Problem]:
        """The problems of one row. Their fields are the names of the row's inputs, such as `ttl`."""
        problems = []
        for problem in error.problems:
            row_number, field = self.locate(problem) or (None, "")
            if row_number == number:
                problems.append(replace(problem, field=field))
        return problems

    def with_row_names(self, error: DocumentError) -> DocumentError:
        """The error with the name and type of each record set in place of its position."""
        return DocumentError([self._with_row_name(problem) for problem in error.problems])

    def _with_row_name(self, problem: Problem) -> Problem:
        source = self.locate(problem)
        if source is None:
            return problem
        number, field = source
        record = self.row(number).shown
        return replace(problem, place=f"{record.name} {record.type}", field=field)


def _parsed_values(zone: Zone) -> dict[int, Hashable]:
    """The parsed name, type, TTL and data of each record set, by its index.

    Equal sets have equal values, even if they are written differently. Invalid sets are left out.
    """
    values: dict[int, Hashable] = {}
    for name, sets_by_type in zone.own_contents.sets.items():
        for type_, record_set in sets_by_type.items():
            index = int(record_set.field.removeprefix("records."))
            values[index] = (name, type_, record_set.ttl, frozenset(record_set.rdatas))
    return values


def as_number(text: str) -> int | str:
    """Converts a text of digits to a number. Any other text is returned without the spaces around it."""
    text = text.strip()
    return int(text) if text.isascii() and text.isdigit() else text


def relative(name: str, zone: str) -> str:
    """`www.example.com.` is `www` in example.com, and the zone itself is `@`. Other names do not change."""
    lowered = name.lower()
    origin = f"{zone.lower()}."
    if lowered == origin:
        return "@"
    return name[: -len(f".{origin}")] if lowered.endswith(f".{origin}") else name


def absolute(name: str, zone: str) -> str:
    """`www` in example.com is www.example.com, in lower case and without a final dot."""
    if name in ("", "@"):
        return zone.lower()
    return name.lower().removesuffix(".") if name.endswith(".") else f"{name}.{zone}".lower()


def _fields_of(zone: Zone) -> dict[str, str]:
    texts = {"ttl": str(zone.ttl), "min_ttl": str(zone.min_ttl), "remark": zone.remark}
    servers = {"primaries": ", ".join(zone.primaries), "secondaries": ", ".join(zone.secondaries)}
    texts["parent_server"] = zone.parent_server or ""
    switches = {
        "dnssec": SWITCHED_ON if zone.dnssec else "",
        "watch_delegation": SWITCHED_ON if zone.watch_delegation else "",
    }
    return {**texts, **switches, "move": _move_text(zone.move), **servers}


def _move_text(move: Move | None) -> str:
    return move.model_dump_json() if move else ""


def read_servers(text: str) -> list[str]:
    """The addresses in a text with commas or spaces between them."""
    text = text.strip(" ,，、")
    return re.split(r"[\s,，、]+", text) if text else []
