"""Stores log entries of the same time in one row, so that a change of many names costs little.

In the table `entries` a group of the log "switch" is a row of the log "switch group". Its `number` is that of its first
entry, the others follow. Its `key` is the number of the row with the contents, which equal groups share. Contents are
rows of the log "switch contents" with negative numbers, a digest as `key`, compressed JSON as `body`, and each kind and
text once in `kind` and `words`. An older release ignores these rows and writes its own.
"""

from __future__ import annotations

import json
import sqlite3
import zlib
from collections.abc import Iterator, Sequence
from functools import lru_cache
from hashlib import blake2b
from typing import Any, NamedTuple

from trunkline.errors import EntryUnreadable
from trunkline.store.contract import ALERT, MOMENT, SWITCH, LogEntry
from trunkline.store.json_object import decode, encode

GROUPED = frozenset({SWITCH, ALERT, MOMENT})
"""Logs in which one change makes many entries that are much alike, or a large one that is often repeated."""

MAX_MEMBERS = 1000
"""Entries in a group: reading one reads them all."""

_MAX_SORTED = 5000
"""Up to so many groups are sorted by number; more are searched in that order until enough are found."""

BETWEEN = "\x1e"
"""ASCII's record separator between texts, so that a match never spans two of them."""


class Member(NamedTuple):
    """An entry of a group, with its body as JSON text; time and number come from the group."""

    kind: str
    key: str
    text: str


class LogQuery(NamedTuple):
    """The conditions of Store.read_log."""

    log: str
    kind: str | None = None
    key: str | None = None
    since: float | None = None
    until: float | None = None
    contains: str | None = None
    before: int | None = None


class Expiry(NamedTuple):
    """Which entries are too old: `condition` is "at < ?" or "number < ?"."""

    condition: str
    value: float


def record(connection: sqlite3.Connection, first: int, entries: Sequence[LogEntry]) -> None:
    """Writes entries of one log and one time, numbered from `first` on; inside a transaction."""
    for start in range(0, len(entries), MAX_MEMBERS):
        members = entries[start : start + MAX_MEMBERS]
        log = members[0].log
        at = members[0].at
        row = first + start, f"{log} group", at, str(_contents(connection, members))
        connection.execute("INSERT INTO entries VALUES (?, ?, ?, '', ?, '', '')", row)


def _contents(connection: sqlite3.Connection, entries: Sequence[LogEntry]) -> int:
    """The number of the row with these entries, which is created if it is missing."""
    log = f"{entries[0].log} contents"
    text = json.dumps([(one.kind, one.key, encode(one.body)) for one in entries], ensure_ascii=False).encode()
    digest = blake2b(text, digest_size=16).hexdigest()
    found = connection.execute("SELECT number FROM entries WHERE log = ? AND key = ?", (log, digest)).fetchone()
    if found:
        return int(found[0])
    (lowest,) = connection.execute("SELECT min(number) FROM entries").fetchone()
    number = min(0, lowest or 0) - 1
    texts = dict.fromkeys(part for one in entries for part in search_text(one).split(BETWEEN))
    kinds = BETWEEN.join(sorted({one.kind for one in entries}))
    row = number, log, kinds, digest, zlib.compress(text), BETWEEN.join(texts)
    connection.execute("INSERT INTO entries VALUES (?, ?, 0, ?, ?, ?, ?)", row)
    return number


def read_log(connection: sqlite3.Connection, wanted: LogQuery) -> Iterator[LogEntry]:
    """The matching entries in groups, newest first, read lazily."""
    search = fold(wanted.contains or "")

    @lru_cache(1000)
    def matching(contents: str) -> list[tuple[int, Member]]:
        members = enumerate(_members(connection, contents))
        return [(index, one) for index, one in members if _matches(one, wanted, search)][::-1]

    for first, at, contents in _groups(connection, wanted):
        for index, one in matching(contents):
            if wanted.before is None or first + index < wanted.before:
                yield _entry(wanted.log, at, first + index, one)


def _matches(member: Member, wanted: LogQuery, search: str) -> bool:
    if wanted.kind not in (None, member.kind) or wanted.key not in (None, member.key):
        return False
    return not search or search in search_text(
        LogEntry("", 0, member.kind, member.key, decode(member.text, "an entry"))
    )


_WITH_CONTENTS = """key IN (
    SELECT CAST(number AS TEXT) FROM entries WHERE log = ? AND instr(kind, ?) AND instr(words, ?) AND instr(words, ?)
)"""
"""Groups whose contents include a kind and two texts."""


def _groups(connection: sqlite3.Connection, wanted: LogQuery) -> Iterator[tuple[int, float, str]]:
    """Number, time and contents of each group that may have matching entries, newest first."""
    conditions = {"at >= ?": wanted.since, "at <= ?": wanted.until, "number < ?": wanted.before}
    asked = {condition: value for condition, value in conditions.items() if value is not None}
    where = ["log = ?", *asked]
    values = [f"{wanted.log} group", *asked.values()]
    order = "number"
    texts = wanted.kind or "", fold(wanted.key or ""), fold(wanted.contains or "")
    if any(texts):
        search = f"{wanted.log} contents", *texts
        some = f"SELECT 1 FROM entries WHERE log = ? AND {_WITH_CONTENTS} LIMIT {_MAX_SORTED + 1}"
        (count,) = connection.execute(f"SELECT count(*) FROM ({some})", (values[0], *search)).fetchone()
        # A + keeps SQLite from using an index on what follows.
        among, order = (_WITH_CONTENTS, "+number") if count <= _MAX_SORTED else (f"+{_WITH_CONTENTS}", "number")
        where = [*where, among]
        values = [*values, *search]
    query = f"SELECT number, at, key FROM entries WHERE {' AND '.join(where)} ORDER BY {order} DESC"
    yield from connection.execute(query, values)


def last_per_subject(connection: sqlite3.Connection, log: str, until: float) -> Iterator[LogEntry]:
    """Entries that include the last one of each subject up to that time."""
    query = "SELECT max(number), at, key FROM entries WHERE log = ? AND at <= ? GROUP BY key"
    for first, at, contents in connection.execute(query, (f"{log} group", until)).fetchall():
        for index, one in enumerate(_members(connection, contents)):
            yield _entry(log, at, first + index, one)


def _members(connection: sqlite3.Connection, contents: str) -> list[Member]:
    row = connection.execute("SELECT body FROM entries WHERE number = ?", (int(contents),)).fetchone()
    try:
        return [Member(*one) for one in json.loads(zlib.decompress(row[0]))]
    except (TypeError, ValueError, zlib.error) as error:
        raise EntryUnreadable(f"entries of a log cannot be read: {error} (restore the store from a backup)") from error


def _entry(log: str, at: float, number: int, member: Member) -> LogEntry:
    return LogEntry(log, at, member.kind, member.key, decode(member.text, f"entry {number} of the {log} log"), number)


def prune(connection: sqlite3.Connection, log: str, old: Expiry, after: int, most: int) -> int | None:
    """Deletes the next few expired groups numbered above `after`, and contents that no other group uses.

    Inside a transaction. Returns where to continue, None at the end.
    """
    group = f"{log} group"
    query = f"SELECT number, key FROM entries WHERE log = ? AND {old.condition} AND number > ? ORDER BY number LIMIT ?"
    found = connection.execute(query, (group, old.value, after, most)).fetchall()
    connection.executemany("DELETE FROM entries WHERE number = ?", ((number,) for number, _ in found))
    connection.executemany(
        "DELETE FROM entries WHERE number = ? AND NOT EXISTS (SELECT 1 FROM entries WHERE log = ? AND key = ?)",
        ((int(contents), group, contents) for contents in {contents for _, contents in found}),
    )
    return found[-1][0] if len(found) == most else None


def search_text(entry: LogEntry) -> str:
    """The key and all texts of the body, folded. A search text, folded too, matches if it is contained."""
    return fold(BETWEEN.join([entry.key, *_texts(entry.body)]))


def fold(text: str) -> str:
    """Texts that differ only in case become equal."""
    return text.casefold()


def _texts(value: Any) -> Iterator[str]:
    if isinstance(value, str):
        yield value
    elif isinstance(value, dict):
        for part in value.values():
            yield from _texts(part)
    elif isinstance(value, list | tuple):
        for part in value:
            yield from _texts(part)
