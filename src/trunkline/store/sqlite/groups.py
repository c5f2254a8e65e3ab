"""Stores log entries that have the same time as one group, so that a change of many names takes little space.

A row of `entry_groups` has the time of a group and the number of its first entry; the other entries are numbered
consecutively. The entries themselves are in a row of `group_contents`. Groups with equal entries share that row. Its
column `members` has the entries as compressed JSON. The columns `kinds` and `words` are for searches: they list each
kind and each string of the entries once.
"""

import json
import sqlite3
import zlib
from collections.abc import Iterator, Sequence
from functools import lru_cache
from hashlib import blake2b
from typing import NamedTuple

from trunkline.errors import EntryUnreadable
from trunkline.reasons.reason import Reason
from trunkline.store.contract import ALERT, MOMENT, SWITCH, LogEntry
from trunkline.store.json_object import decode, encode, quoted
from trunkline.store.log_search import SEPARATOR, Expiry, LogQuery, fold, search_text
from trunkline.store.sqlite.tables import all_of, without_unset

GROUPED_LOGS = frozenset({SWITCH, ALERT, MOMENT})
"""Logs in which one change makes many similar entries, or a large entry that is often repeated."""

MAX_MEMBERS = 1000
"""The most entries in a group. It is limited because reading one entry means reading its whole group."""

MAX_SORTED_GROUPS = 5000
"""If at most this many groups match, a search looks them up in an index and sorts them. If more groups match, it is
faster to scan all groups from the newest backwards."""

MAX_CACHED_CONTENTS = 1000
"""The number of rows of `group_contents` for which a search keeps the matching entries in memory."""

_HAS_MATCHING_CONTENTS = """contents IN (
    SELECT id FROM group_contents WHERE log = ? AND instr(kinds, ?) AND instr(words, ?) AND instr(words, ?)
)"""
"""The condition for groups that may match a search. Its variables are the log, kind, key and search text."""


class _Member(NamedTuple):
    """An entry of a group, with its body as JSON text. Its time and number come from the group."""

    kind: str
    key: str
    text: str


def record(connection: sqlite3.Connection, first_number: int, entries: Sequence[LogEntry]) -> None:
    """Writes entries that have the same log and time. Must be called inside a transaction."""
    log = entries[0].log
    at = entries[0].at
    for offset in range(0, len(entries), MAX_MEMBERS):
        contents_id = _store_contents(connection, log, entries[offset : offset + MAX_MEMBERS])
        row = (first_number + offset, log, at, contents_id)
        connection.execute("INSERT INTO entry_groups VALUES (?, ?, ?, ?)", row)


def read_log(connection: sqlite3.Connection, query: LogQuery) -> Iterator[LogEntry]:
    """The matching entries in groups, newest first, read lazily."""

    @lru_cache(MAX_CACHED_CONTENTS)
    def matching_members(contents_id: int) -> list[tuple[int, _Member]]:
        members = enumerate(_read_members(connection, contents_id))
        return [(index, member) for index, member in members if _matches(member, query)]

    for first_number, at, contents_id in _candidate_groups(connection, query):
        for index, member in reversed(matching_members(contents_id)):
            number = first_number + index
            if query.before is None or number < query.before:
                yield _entry(query.log, at, number, member)


def latest_entries(connection: sqlite3.Connection, log: str, until: float) -> Iterator[LogEntry]:
    """The candidates for the last entry of each subject, up to the time `until`.

    If several groups have equal contents, only the entries of the newest group are returned.
    """
    query = "SELECT max(number), at, contents FROM entry_groups WHERE log = ? AND at <= ? GROUP BY contents"
    for first_number, at, contents_id in connection.execute(query, (log, until)).fetchall():
        for number, member in enumerate(_read_members(connection, contents_id), first_number):
            yield _entry(log, at, number, member)


def prune(connection: sqlite3.Connection, log: str, expiry: Expiry, after: int, limit: int) -> int | None:
    """Deletes up to `limit` expired groups with numbers above `after`, and contents that no other group uses.

    Must be called inside a transaction. Returns the value of `after` for the next call, or None if nothing is left.
    """
    query = f"""SELECT number, contents FROM entry_groups WHERE log = ? AND {expiry.condition} AND number > ?
    ORDER BY number LIMIT ?"""
    contents_by_number = dict(connection.execute(query, (log, expiry.value, after, limit)))
    connection.executemany("DELETE FROM entry_groups WHERE number = ?", [(number,) for number in contents_by_number])
    delete_if_unused = """DELETE FROM group_contents WHERE id = :id
    AND NOT EXISTS (SELECT 1 FROM entry_groups WHERE log = :log AND contents = :id)"""
    contents_ids = set(contents_by_number.values())
    connection.executemany(delete_if_unused, [{"id": contents_id, "log": log} for contents_id in contents_ids])
    return max(contents_by_number) if len(contents_by_number) == limit else None


def _store_contents(connection: sqlite3.Connection, log: str, entries: Sequence[LogEntry]) -> int:
    """Returns the id of the row of `group_contents` that has these entries. Adds the row if it is missing."""
    by_body = {id(entry.body): entry for entry in entries}  # many entries may share one body
    encoded = {identity: quoted(encode(entry.body)) for identity, entry in by_body.items()}
    members = [f"[{quoted(entry.kind)}, {quoted(entry.key)}, {encoded[id(entry.body)]}]" for entry in entries]
    members_json = f"[{', '.join(members)}]".encode()
    digest = blake2b(members_json, digest_size=16).hexdigest()
    row = connection.execute("SELECT id FROM group_contents WHERE log = ? AND digest = ?", (log, digest)).fetchone()
    if row:
        (contents_id,) = row
        return int(contents_id)
    kinds = sorted({entry.kind for entry in entries})
    all_texts = [fold(entry.key) for entry in entries]
    all_texts += (text for entry in by_body.values() for text in search_text(entry).split(SEPARATOR))
    words = dict.fromkeys(all_texts)  # each text once, in the original order
    values = (log, digest, SEPARATOR.join(kinds), SEPARATOR.join(words), zlib.compress(members_json))
    statement = "INSERT INTO group_contents (log, digest, kinds, words, members) VALUES (?, ?, ?, ?, ?)"
    contents_id = connection.execute(statement, values).lastrowid
    assert contents_id is not None
    return contents_id


def _read_members(connection: sqlite3.Connection, contents_id: int) -> list[_Member]:
    row = connection.execute("SELECT members FROM group_contents WHERE id = ?", (contents_id,)).fetchone()
    try:
        (compressed,) = row
        return [_Member(*fields) for fields in json.loads(zlib.decompress(compressed))]
    except (TypeError, ValueError, zlib.error) as error:
        raise EntryUnreadable(Reason("log_entries_unreadable", error=str(error))) from error


def _matches(member: _Member, query: LogQuery) -> bool:
    if query.kind not in (None, member.kind) or query.key not in (None, member.key):
        return False
    if not query.contains:
        return True
    entry = LogEntry(query.log, at=0, kind=member.kind, key=member.key, body=decode(member.text, "an entry"))
    return fold(query.contains) in search_text(entry)


def _candidate_groups(connection: sqlite3.Connection, query: LogQuery) -> Iterator[tuple[int, float, int]]:
    """The number, time and contents id of each group that may have matching entries, newest first."""
    filters = without_unset(
        {"log = ?": query.log, "at >= ?": query.since, "at <= ?": query.until, "number < ?": query.before}
    )
    conditions = list(filters)
    values = list(filters.values())
    order = "number"
    if query.kind or query.key or query.contains:
        contents_values = [query.log, query.kind or "", fold(query.key or ""), fold(query.contains or "")]
        values += contents_values
        # A + keeps SQLite from using an index on the column that follows it.
        if _has_many_groups(connection, query.log, contents_values):
            conditions.append(f"+{_HAS_MATCHING_CONTENTS}")
        else:
            conditions.append(_HAS_MATCHING_CONTENTS)
            order = "+number"
    statement = f"SELECT number, at, contents FROM entry_groups WHERE {all_of(conditions)} ORDER BY {order} DESC"
    yield from connection.execute(statement, values)


def _has_many_groups(connection: sqlite3.Connection, log: str, contents_values: Sequence[str]) -> bool:
    """Whether more than MAX_SORTED_GROUPS groups have matching contents."""
    query = f"SELECT 1 FROM entry_groups WHERE log = ? AND {_HAS_MATCHING_CONTENTS} LIMIT 1 OFFSET ?"
    return connection.execute(query, (log, *contents_values, MAX_SORTED_GROUPS)).fetchone() is not None


def _entry(log: str, at: float, number: int, member: _Member) -> LogEntry:
    body = decode(member.text, f"entry {number} of the {log} log")
    return LogEntry(log, at, member.kind, member.key, body, number)
