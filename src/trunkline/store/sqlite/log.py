"""The logs in a SQLite store: add, search and delete entries. Everything runs in the store's thread.

Entries of GROUPED_LOGS are written in groups (see groups.py). Each entry of another log is a row of the table
`entries`. A grouped log can have rows in `entries` too, if the store was converted from an older format.
"""

import math
import sqlite3
from collections.abc import Iterator, Sequence
from heapq import merge
from itertools import groupby, islice, starmap
from operator import attrgetter

from trunkline.store.contract import STATUS, LogEntry
from trunkline.store.json_object import decode, encode
from trunkline.store.log_search import Expiry, LogQuery, fold, search_text_of_body
from trunkline.store.sqlite import groups as sqlite_groups
from trunkline.store.sqlite.groups import GROUPED_LOGS
from trunkline.store.sqlite.tables import all_of, insert, without_unset

MAX_NUMBER = 2**63 - 1
"""The largest integer of SQLite."""

_ROW_SIZES = """
SELECT number, NULL,
    length(CAST(body AS BLOB)) + length(CAST(words AS BLOB)) + 3 * length(log) + 2 * length(kind || key) + 70
FROM entries WHERE number < :before
UNION ALL
SELECT number, contents, 3 * length(log) + 70 FROM entry_groups WHERE number < :before
ORDER BY number DESC LIMIT :limit
"""
"""The query for the sizes of entries and groups, newest first.

Its columns are the entry number, the id of the contents (NULL for a single entry), and the approximate bytes of the row
with its indexes. The length of a column is counted once for the table and once for each index that has the column.
70 bytes are added for the numeric columns and SQLite's overhead."""

_CONTENTS_SIZE = """
SELECT coalesce(sum(length(members) + length(CAST(words AS BLOB)) + length(kinds) + 2 * length(log || digest) + 70), 0)
FROM group_contents WHERE id = ?
"""
"""The query for the approximate bytes of a group's contents, counted as in _ROW_SIZES."""


def record(connection: sqlite3.Connection, entries: Sequence[LogEntry]) -> tuple[int, ...]:
    """See Store.record. Must be called inside a transaction. Raises ValueError or TypeError if a body is not JSON."""
    (last_number,) = connection.execute("SELECT last_number FROM entry_counter").fetchone()
    first_number = last_number + 1
    next_number = first_number
    for (log, _), simultaneous in groupby(entries, key=attrgetter("log", "at")):
        batch = list(simultaneous)
        if log in GROUPED_LOGS:
            sqlite_groups.record(connection, next_number, batch)
        else:
            _record_rows(connection, next_number, batch)
        next_number += len(batch)
    connection.execute("UPDATE entry_counter SET last_number = ?", (next_number - 1,))
    return tuple(range(first_number, next_number))


def read_log(connection: sqlite3.Connection, query: LogQuery, limit: int) -> tuple[LogEntry, ...]:
    """The last matching entries, newest first."""
    limit = max(limit, 0)
    entries = _matching_rows(connection, query, limit)
    if query.log in GROUPED_LOGS:
        grouped = sqlite_groups.read_log(connection, query)
        entries = merge(entries, grouped, key=attrgetter("number"), reverse=True)
    return tuple(islice(entries, limit))


def last_per_subject(connection: sqlite3.Connection, log: str, until: float | None) -> tuple[LogEntry, ...]:
    """See Store.last_per_subject."""
    if until is None:
        until = math.inf
    last_numbers = "SELECT max(number) FROM entries WHERE log = ? AND at <= ? GROUP BY key, kind"
    candidates = list(_select(connection, f"WHERE number IN ({last_numbers})", (log, until)))
    if log in GROUPED_LOGS:
        candidates += sqlite_groups.latest_entries(connection, log, until)
    candidates.sort(key=attrgetter("number"))
    last_entries = {(entry.kind, entry.key): entry for entry in candidates}
    return tuple(last_entries[subject] for subject in sorted(last_entries))


def first_number(connection: sqlite3.Connection, log: str, since: float, until: float) -> int | None:
    """The number of the first entry whose time is in this period; None if there is none."""
    numbers = []
    for table in ("entries", "entry_groups"):
        query = f"SELECT number FROM {table} WHERE log = ? AND at BETWEEN ? AND ? ORDER BY number LIMIT 1"
        numbers += [number for (number,) in connection.execute(query, (log, since, until))]
    return min(numbers, default=None)


def prune(connection: sqlite3.Connection, log: str, expiry: Expiry, after: int, limit: int) -> int | None:
    """Deletes up to `limit` expired entries with numbers above `after`, except entries in groups.

    In the log STATUS, each subject keeps its last expired entry. Must be called inside a transaction. Returns the value
    of `after` for the next call, or None if nothing is left.
    """
    query = f"""SELECT number, key, kind FROM entries WHERE log = ? AND {expiry.condition} AND number > ?
    ORDER BY number LIMIT ?"""
    rows = connection.execute(query, (log, expiry.value, after, limit)).fetchall()
    expired = {number for number, _, _ in rows}
    continue_after = max(expired) if len(expired) == limit else None
    if log == STATUS:
        last_numbers = {(key, kind): number for number, key, kind in rows}
        for (key, kind), number in last_numbers.items():
            if _is_last_expired_status(connection, key, kind, number, expiry):
                expired.remove(number)
    connection.executemany("DELETE FROM entries WHERE number = ?", [(number,) for number in expired])
    return continue_after


class LogSize:
    """Adds up the sizes of the entries of all logs, in steps and newest first, until the sum exceeds `max_bytes`."""

    def __init__(self, max_bytes: int) -> None:
        self.oldest_within_limit = MAX_NUMBER
        """The number of the oldest entry that was counted without exceeding the limit."""
        self._remaining_bytes = max_bytes
        self._counted_contents: set[int] = set()

    @property
    def exceeds_limit(self) -> bool:
        """Whether the entries counted so far take more than `max_bytes`."""
        return self._remaining_bytes < 0

    def count_next(self, connection: sqlite3.Connection, limit: int) -> bool:
        """Counts up to `limit` more rows. Returns whether the counting has to continue."""
        rows = connection.execute(_ROW_SIZES, {"before": self.oldest_within_limit, "limit": limit}).fetchall()
        for number, contents_id, row_size in rows:
            self._remaining_bytes -= row_size
            if contents_id is not None and contents_id not in self._counted_contents:
                self._counted_contents.add(contents_id)
                (contents_size,) = connection.execute(_CONTENTS_SIZE, (contents_id,)).fetchone()
                self._remaining_bytes -= contents_size
            if self.exceeds_limit:
                return False
            self.oldest_within_limit = number
        return bool(rows)


def _record_rows(connection: sqlite3.Connection, first_number: int, entries: Sequence[LogEntry]) -> None:
    """A body that several entries share is encoded once."""
    bodies = {id(entry.body): entry.body for entry in entries}
    encoded = {identity: (encode(body), search_text_of_body(body)) for identity, body in bodies.items()}

    def row_of(number: int, entry: LogEntry) -> tuple[object, ...]:
        body, words = encoded[id(entry.body)]
        return number, entry.log, entry.at, entry.kind, entry.key, body, fold(entry.key) + words

    insert(connection, "entries", starmap(row_of, enumerate(entries, first_number)))


def _matching_rows(connection: sqlite3.Connection, query: LogQuery, limit: int) -> Iterator[LogEntry]:
    conditions = without_unset(
        {
            "log = ?": query.log,
            "kind = ?": query.kind,
            "key = ?": query.key,
            "at >= ?": query.since,
            "at <= ?": query.until,
            "number < ?": query.before,
            "instr(words, ?)": None if query.contains is None else fold(query.contains),
        }
    )
    # A + keeps SQLite from using the index on `number`, so it looks up the key in an index and then sorts the matches.
    order = "number" if query.key is None else "+number"
    clauses = f"WHERE {all_of(conditions)} ORDER BY {order} DESC LIMIT ?"
    return _select(connection, clauses, (*conditions.values(), limit))


def _is_last_expired_status(connection: sqlite3.Connection, key: str, kind: str, number: int, expiry: Expiry) -> bool:
    """Whether the entry with that number is the newest expired entry of its subject in the log STATUS."""
    # A + keeps SQLite from using an index on the column that follows it, so it uses the index on the subject.
    query = f"""SELECT 1 FROM entries WHERE log = ? AND key = ? AND kind = ? AND +number > ? AND +{expiry.condition}
    LIMIT 1"""
    return connection.execute(query, (STATUS, key, kind, number, expiry.value)).fetchone() is None


def _select(connection: sqlite3.Connection, clauses: str, values: Sequence[object]) -> Iterator[LogEntry]:
    rows = connection.execute(f"SELECT log, at, kind, key, body, number FROM entries {clauses}", values)
    for log, at, kind, key, text, number in rows:
        body = decode(text, f"entry {number} of the {log} log")
        yield LogEntry(log, at, kind, key, body, number)
