"""The tables of a SQLite store, the upgrades from every released version, and statements for many rows.

Python lets other threads run at each step of SQLite, and then has to wait for them. While a node checks servers, a
statement for each row would take five times as long.
"""

from __future__ import annotations

import sqlite3
from collections.abc import Iterable, Iterator, Mapping, Sequence
from itertools import chain, islice

VERSION = 2
"""`PRAGMA user_version`: the version of these tables."""

_DOCUMENTS = (
    """CREATE TABLE documents (
        kind TEXT NOT NULL, key TEXT NOT NULL, body TEXT NOT NULL, revision INTEGER NOT NULL, PRIMARY KEY (kind, key)
    )""",
    """CREATE TABLE writes (
        revision INTEGER PRIMARY KEY, at REAL NOT NULL, by TEXT NOT NULL, why TEXT NOT NULL
    )""",
    """CREATE TABLE changes (
        revision INTEGER NOT NULL REFERENCES writes, place INTEGER NOT NULL, kind TEXT NOT NULL, key TEXT NOT NULL,
        before TEXT, after TEXT, PRIMARY KEY (revision, place)
    ) WITHOUT ROWID""",
    "CREATE INDEX changes_by_key ON changes (key, kind, revision)",
    "CREATE INDEX changes_by_kind ON changes (kind, revision)",
)

_LOGS_AND_TOKENS = (
    "CREATE INDEX writes_by_time ON writes (at)",
    "CREATE INDEX writes_by_writer ON writes (by)",
    """CREATE TABLE client_tokens (
        value TEXT PRIMARY KEY, digest TEXT NOT NULL, revision INTEGER NOT NULL, made INTEGER NOT NULL,
        at REAL NOT NULL, by TEXT NOT NULL, why TEXT NOT NULL
    ) WITHOUT ROWID""",
    "CREATE INDEX client_tokens_by_time ON client_tokens (at)",
    # AUTOINCREMENT: no number is given twice, even if the newest entries are forgotten.
    """CREATE TABLE entries (
        number INTEGER PRIMARY KEY AUTOINCREMENT, log TEXT NOT NULL, at REAL NOT NULL,
        kind TEXT NOT NULL, key TEXT NOT NULL, body TEXT NOT NULL, words TEXT NOT NULL
    )""",
    "CREATE INDEX entries_by_log ON entries (log, number, at)",
    "CREATE INDEX entries_by_subject ON entries (log, key, kind, at)",
)

TABLES: Iterable[str] = (*_DOCUMENTS, *_LOGS_AND_TOKENS)
"""Creates all tables in an empty file."""

INDEXES: Iterable[str] = (
    "CREATE INDEX IF NOT EXISTS client_tokens_by_revision ON client_tokens (revision)",  # for copies of the store
)
"""Added to files of the same version. Without them everything works, only slower, so older releases ignore them."""

UPGRADES: Mapping[int, Iterable[str]] = {1: _LOGS_AND_TOKENS}
"""The statements that upgrade tables of that version to the next."""

MAX_VALUES = 999
"""Every version of SQLite allows so many variables in a statement."""

_WANTED = """(VALUES {}) AS wanted CROSS JOIN documents
ON documents.kind = wanted.column1 AND documents.key = wanted.column2"""


def insert(connection: sqlite3.Connection, into: str, rows: Iterable[Sequence[object]], or_else: str = "") -> None:
    """Adds rows of equal length. `into` is what the statement has before the values, such as "INSERT INTO changes", and
    `or_else` what it has after them."""
    for values, found in _parts(rows):
        connection.execute(f"{into} VALUES {values} {or_else}", found)


def find_documents(
    connection: sqlite3.Connection, keys: Iterable[tuple[str, str]]
) -> Iterator[tuple[str, str, str, int]]:
    """Kind, key, body and revision of those of these documents that exist."""
    for values, found in _parts(keys):
        query = f"SELECT documents.kind, documents.key, body, revision FROM {_WANTED.format(values)}"
        yield from connection.execute(query, found)


def delete_documents(connection: sqlite3.Connection, keys: Iterable[tuple[str, str]]) -> None:
    """Deletes the documents with these kinds and keys."""
    for values, found in _parts(keys):
        rows = f"SELECT documents.rowid FROM {_WANTED.format(values)}"
        connection.execute(f"DELETE FROM documents WHERE rowid IN ({rows})", found)


def _parts(rows: Iterable[Sequence[object]]) -> Iterator[tuple[str, list[object]]]:
    """Variables for some rows, such as "(?, ?), (?, ?)", and their values."""
    rows = iter(rows)
    for first in rows:
        row = f"({', '.join('?' * len(first))})"
        part = [first, *islice(rows, MAX_VALUES // len(first) - 1)]
        yield ", ".join([row] * len(part)), [*chain.from_iterable(part)]
