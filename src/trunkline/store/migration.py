"""Converts a state folder of an older format. No other module knows these formats.

Format 1 has only documents and their history. Format 2 adds logs and idempotency keys. Format 2 lacks the tables and
columns for some data, and uses these workarounds instead:

- The text of a large document is padded with line feeds.
- The difference of a large document is in the column `changes.before`, wrapped as the TSIG secret of a zone.
- A group of entries of the log "switch" is stored as one entry of the log "switch group". The `key` of that entry is
  the number of a second entry, in the log "switch contents". The second entry holds the group's members, and its number
  is negative.
- The files of charts list some kinds of series under the name "later".

The store is converted in one transaction, so a kill or a full disk leaves it in its old format.
"""

import math
import shutil
import sqlite3
import time
from collections.abc import Iterable, Mapping, Sequence
from contextlib import suppress
from pathlib import Path
from typing import Any

from trunkline.errors import StoreUnreadable
from trunkline.reasons.reason import Reason, reason_of
from trunkline.runtime.disk import sync_folder
from trunkline.runtime.logs import log
from trunkline.store.sqlite.backup import back_up, draft_of
from trunkline.store.sqlite.errors import transaction, translate_errors
from trunkline.store.sqlite.parts import write_parts
from trunkline.store.sqlite.tables import (
    COUNTER_TABLES,
    DOCUMENT_TABLES,
    ENTRY_TABLES,
    FORMAT,
    GROUP_TABLES,
    IDEMPOTENCY_TABLES,
    insert,
)
from trunkline.store.text_parts import cut, is_large

OLDER_FORMATS = (1, 2)
"""The formats that can be converted."""

FREE_SPACE_FACTOR = 2
"""The free disk space that a conversion needs, as a multiple of the store's size: for the backup and the WAL file."""

_MEGABYTE = 1_000_000

_MIN_PADDED_LENGTH = 200_000
"""In format 2, shorter texts have no padding."""

_DIFF_PREFIX = '{ "tsig":{"secret":'
_DIFF_SUFFIX = "}}"
"""In format 2, a difference is stored between this prefix and suffix. No real document begins with the prefix, because
documents have no space after their first brace."""


def format_of(connection: sqlite3.Connection) -> int:
    """The format of a store."""
    (version,) = connection.execute("PRAGMA user_version").fetchone()
    return int(version)


def migrate(connection: sqlite3.Connection, path: Path) -> None:
    """Converts the store, and keeps a copy in the old format next to it, such as store.sqlite.format-2.

    Raises StoreUnreadable if that fails. The store is unchanged then.
    """
    old_format = format_of(connection)
    backup = path.with_name(f"{path.name}.format-{old_format}")
    started_at = time.monotonic()
    try:
        with translate_errors(path):
            _copy_and_convert(connection, path, backup)
    except StoreUnreadable as error:
        reason = Reason("store_not_converted", version=old_format, known=FORMAT, cause=reason_of(error))
        raise StoreUnreadable(reason) from error
    with suppress(sqlite3.Error):  # the conversion is durable even if the WAL file stays large
        connection.execute("PRAGMA wal_checkpoint(TRUNCATE)")
    seconds = time.monotonic() - started_at
    log.info(f"converted {path} to format {FORMAT} in {seconds:.1f} s; {backup} is a backup for the previous release")


def migrate_until_closed(connection: sqlite3.Connection) -> None:
    """Converts the store in a transaction that is never committed: only this connection sees the new format."""
    connection.execute("BEGIN IMMEDIATE")
    _convert(connection)


def series_keys(header: Mapping[str, Any]) -> Mapping[str, Sequence[str]]:
    """The keys of the series in a chart file of any format, by kind of series.

    `header` is the header of the file. The keys of each kind are ordered by the number of their series.
    """
    return {**header["names"], **header.get("later", {})}


def _copy_and_convert(connection: sqlite3.Connection, path: Path, backup: Path) -> None:
    for leftover in (backup, draft_of(backup)):  # from an attempt that was killed
        leftover.unlink(missing_ok=True)
    _require_free_space(path)
    back_up(path, backup)
    try:
        sync_folder(path.parent)
        with transaction(connection):
            _convert(connection)
    except BaseException:
        if format_of(connection) != FORMAT:
            backup.unlink()  # the store is unchanged, and the backup may have filled the disk
        raise


def _require_free_space(path: Path) -> None:
    """Raises StoreUnreadable if the conversion might fill the disk.

    The node retries a failed conversion every few seconds, so without this check it would fill the disk repeatedly.
    """
    needed = FREE_SPACE_FACTOR * path.stat().st_size
    if shutil.disk_usage(path.parent).free < needed:
        raise StoreUnreadable(Reason("store_needs_space", path=str(path), needed=math.ceil(needed / _MEGABYTE)))


def _convert(connection: sqlite3.Connection) -> None:
    """Converts all tables. Must be called inside a transaction."""
    _execute_all(connection, (*GROUP_TABLES, *COUNTER_TABLES))
    if format_of(connection) == 1:
        _execute_all(connection, (*IDEMPOTENCY_TABLES, *ENTRY_TABLES))
        connection.execute("CREATE INDEX writes_by_time ON writes (at)")
        connection.execute("CREATE INDEX writes_by_writer ON writes (by)")
    else:
        connection.execute("CREATE INDEX IF NOT EXISTS client_tokens_by_revision ON client_tokens (revision)")
        _convert_logs(connection)
    _convert_documents(connection)
    _convert_changes(connection)
    connection.execute(f"PRAGMA user_version = {FORMAT}")


def _convert_documents(connection: sqlite3.Connection) -> None:
    """Removes the padding, and moves large texts to the table `document_parts`."""
    connection.execute("ALTER TABLE documents RENAME TO old_documents")
    _execute_all(connection, DOCUMENT_TABLES)
    may_be_padded = f"typeof(body) = 'text' AND length(body) >= {_MIN_PADDED_LENGTH}"
    old_rows = "SELECT kind, key, body, revision FROM old_documents"
    connection.execute(f"INSERT INTO documents (kind, key, body, revision) {old_rows} WHERE NOT ({may_be_padded})")
    for kind, key, padded, revision in connection.execute(f"{old_rows} WHERE {may_be_padded}"):
        text = padded.replace("\n", "")
        if is_large(text):
            parts = write_parts(connection, cut(text))
            insert(connection, "documents", [(kind, key, None, revision, parts.id_list)])
        else:
            insert(connection, "documents", [(kind, key, text, revision, None)])
    connection.execute("DROP TABLE old_documents")


def _convert_changes(connection: sqlite3.Connection) -> None:
    """Moves differences to the column `diff`, and removes the padding.

    Only string functions are used, because parsing the JSON of a damaged row would make the conversion fail.
    """
    connection.execute("ALTER TABLE changes ADD COLUMN diff TEXT")
    connection.execute(
        """UPDATE changes SET before = NULL, after = NULL,
            diff = substr(before, length(:prefix) + 1, length(before) - length(:prefix) - length(:suffix))
        WHERE substr(before, 1, length(:prefix)) = :prefix""",
        {"prefix": _DIFF_PREFIX, "suffix": _DIFF_SUFFIX},
    )
    for column in ("before", "after"):
        is_padded = f"length({column}) >= {_MIN_PADDED_LENGTH} AND instr({column}, char(10))"
        connection.execute(f"UPDATE changes SET {column} = replace({column}, char(10), '') WHERE {is_padded}")


def _convert_logs(connection: sqlite3.Connection) -> None:
    """Moves groups and their contents out of the table `entries`. Their entries keep their numbers."""
    statements = (
        """UPDATE entry_counter
        SET last_number = (SELECT coalesce(max(seq), 0) FROM sqlite_sequence WHERE name = 'entries')""",
        """INSERT INTO group_contents (id, log, digest, kinds, words, members)
        SELECT -number, replace(log, ' contents', ''), key, kind, words, body FROM entries WHERE number < 0""",
        """INSERT INTO entry_groups (number, log, at, contents)
        SELECT number, replace(log, ' group', ''), at, -CAST(key AS INTEGER) FROM entries WHERE log LIKE '% group'""",
        "DELETE FROM entries WHERE number < 0 OR log LIKE '% group'",
    )
    _execute_all(connection, statements)


def _execute_all(connection: sqlite3.Connection, statements: Iterable[str]) -> None:
    for statement in statements:
        connection.execute(statement)
