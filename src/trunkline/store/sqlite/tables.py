"""The tables of a SQLite store, and statements for many rows.

Each time that Python calls SQLite, it releases the GIL and then has to wait to get it back. Therefore one statement
handles many rows: while a node is busy with health checks, a statement for each row would take five times as long.
"""

import sqlite3
from collections.abc import Iterable, Iterator, Mapping, Sequence
from itertools import chain, islice
from typing import NamedTuple

FORMAT = 3
"""The format version of these tables, which is stored as `PRAGMA user_version`. See migration.py for older formats."""

DOCUMENT_TABLES = (
    """CREATE TABLE documents (
        kind TEXT NOT NULL, key TEXT NOT NULL, body TEXT, revision INTEGER NOT NULL, parts TEXT, PRIMARY KEY (kind, key)
    )""",
    "CREATE TABLE document_parts (id INTEGER PRIMARY KEY, text TEXT NOT NULL)",
)
"""A document has its JSON text in `body`. A large document has the ids of its parts in `parts`, as a JSON array."""

HISTORY_TABLES = (
    """CREATE TABLE writes (
        revision INTEGER PRIMARY KEY, at REAL NOT NULL, by TEXT NOT NULL, why TEXT NOT NULL
    )""",
    "CREATE INDEX writes_by_time ON writes (at)",
    "CREATE INDEX writes_by_writer ON writes (by)",
    """CREATE TABLE changes (
        revision INTEGER NOT NULL REFERENCES writes, place INTEGER NOT NULL, kind TEXT NOT NULL, key TEXT NOT NULL,
        before TEXT, after TEXT, diff TEXT, PRIMARY KEY (revision, place)
    ) WITHOUT ROWID""",
    "CREATE INDEX changes_by_key ON changes (key, kind, revision)",
    "CREATE INDEX changes_by_kind ON changes (kind, revision)",
)
"""A change has the texts `before` and `after`, or a `diff`. Beside some diffs, `after` has the text compressed with
zlib. The `place` of a change is its index within the write."""

IDEMPOTENCY_TABLES = (
    """CREATE TABLE client_tokens (
        value TEXT PRIMARY KEY, digest TEXT NOT NULL, revision INTEGER NOT NULL, made INTEGER NOT NULL,
        at REAL NOT NULL, by TEXT NOT NULL, why TEXT NOT NULL
    ) WITHOUT ROWID""",
    "CREATE INDEX client_tokens_by_time ON client_tokens (at)",
    "CREATE INDEX client_tokens_by_revision ON client_tokens (revision)",
)
"""The idempotency keys that were used, which the API calls client tokens."""

ENTRY_TABLES = (
    """CREATE TABLE entries (
        number INTEGER PRIMARY KEY, log TEXT NOT NULL, at REAL NOT NULL,
        kind TEXT NOT NULL, key TEXT NOT NULL, body TEXT NOT NULL, words TEXT NOT NULL
    )""",
    "CREATE INDEX entries_by_log ON entries (log, number, at)",
    "CREATE INDEX entries_by_subject ON entries (log, key, kind, at)",
)
"""Log entries that are not in groups, one in each row. `words` is the text that searches look at."""

GROUP_TABLES = (
    """CREATE TABLE entry_groups (
        number INTEGER PRIMARY KEY, log TEXT NOT NULL, at REAL NOT NULL,
        contents INTEGER NOT NULL REFERENCES group_contents
    )""",
    "CREATE INDEX entry_groups_by_log ON entry_groups (log, number, at)",
    "CREATE INDEX entry_groups_by_contents ON entry_groups (log, contents, at)",
    """CREATE TABLE group_contents (
        id INTEGER PRIMARY KEY, log TEXT NOT NULL, digest TEXT NOT NULL,
        kinds TEXT NOT NULL, words TEXT NOT NULL, members BLOB NOT NULL
    )""",
    "CREATE INDEX group_contents_by_digest ON group_contents (log, digest)",
)
"""Log entries in groups: see groups.py."""

COUNTER_TABLES = (
    "CREATE TABLE entry_counter (last_number INTEGER NOT NULL)",
    "INSERT INTO entry_counter VALUES (0)",
)
"""One row with the number of the last log entry, so that no number is used again after entries were deleted."""

TABLES = (*DOCUMENT_TABLES, *HISTORY_TABLES, *IDEMPOTENCY_TABLES, *ENTRY_TABLES, *GROUP_TABLES, *COUNTER_TABLES)
"""The statements that create all tables in an empty file."""

MAX_VALUES = 999
"""Every version of SQLite allows this many variables in a statement."""

_DOCUMENTS_WITH_KEYS = """(VALUES {}) AS wanted CROSS JOIN documents
ON documents.kind = wanted.column1 AND documents.key = wanted.column2"""
"""A FROM clause that selects the documents with given kinds and keys. `{}` stands for the placeholders of a _Batch."""

Conditions = Mapping[str, object]
"""SQL conditions with one variable each, such as "at >= ?", and the values of these variables."""


class _Batch(NamedTuple):
    """The rows for one statement: placeholders such as "(?, ?), (?, ?)", and their values."""

    placeholders: str
    values: list[object]


def insert(connection: sqlite3.Connection, table: str, rows: Iterable[Sequence[object]], on_conflict: str = "") -> None:
    """Adds rows, each with a value for every column. `on_conflict` is an ON CONFLICT clause."""
    for batch in _batches(rows):
        connection.execute(f"INSERT INTO {table} VALUES {batch.placeholders} {on_conflict}", batch.values)


def find_documents(
    connection: sqlite3.Connection, keys: Iterable[tuple[str, str]]
) -> Iterator[tuple[str, str, str, int, str | None]]:
    """The rows of the documents with these kinds and keys. Documents that do not exist are left out."""
    for batch in _batches(keys):
        query = f"SELECT documents.* FROM {_DOCUMENTS_WITH_KEYS.format(batch.placeholders)}"
        yield from connection.execute(query, batch.values)


def delete_documents(connection: sqlite3.Connection, keys: Iterable[tuple[str, str]]) -> None:
    """Deletes the rows of the documents with these kinds and keys."""
    for batch in _batches(keys):
        row_ids = f"SELECT documents.rowid FROM {_DOCUMENTS_WITH_KEYS.format(batch.placeholders)}"
        connection.execute(f"DELETE FROM documents WHERE rowid IN ({row_ids})", batch.values)


def without_unset(conditions: Conditions) -> dict[str, object]:
    """The conditions whose value is not None."""
    return {condition: value for condition, value in conditions.items() if value is not None}


def all_of(conditions: Iterable[str]) -> str:
    """An SQL expression that is true if all conditions are."""
    return " AND ".join(conditions) or "1"


def _batches(rows: Iterable[Sequence[object]]) -> Iterator[_Batch]:
    """Splits rows into batches of at most MAX_VALUES values."""
    remaining = iter(rows)
    for first_row in remaining:
        columns = len(first_row)
        batch = [first_row, *islice(remaining, MAX_VALUES // columns - 1)]
        row_placeholders = f"({', '.join('?' * columns)})"
        yield _Batch(", ".join([row_placeholders] * len(batch)), list(chain.from_iterable(batch)))
