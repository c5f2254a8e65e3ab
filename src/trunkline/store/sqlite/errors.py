"""Runs transactions, and translates errors of SQLite and of the file system into errors with a cause and a remedy."""

import os
import sqlite3
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

from trunkline.errors import StoreNotWritable, StoreUnreadable
from trunkline.reasons.reason import Reason

_WRITE_ERRORS = {sqlite3.SQLITE_FULL, sqlite3.SQLITE_READONLY, sqlite3.SQLITE_BUSY, sqlite3.SQLITE_IOERR_WRITE}
"""After these errors the store can still be read."""

_REMEDIES = {
    sqlite3.SQLITE_NOTADB: "restore_or_name_other",
    sqlite3.SQLITE_CORRUPT: "restore_damaged",
    sqlite3.SQLITE_CANTOPEN: "let_user_write",
    sqlite3.SQLITE_READONLY: "let_user_write",
    sqlite3.SQLITE_FULL: "make_room",
    sqlite3.SQLITE_IOERR: "disk_fails",
    sqlite3.SQLITE_BUSY: "end_other_program",
}
"""For each primary result code of SQLite, the code of the Reason that describes the remedy."""


@contextmanager
def transaction(connection: sqlite3.Connection) -> Iterator[None]:
    """Commits everything in the block, or nothing."""
    connection.execute("BEGIN IMMEDIATE")
    try:
        yield
        connection.execute("COMMIT")
    except BaseException:
        if connection.in_transaction:  # SQLite has rolled back by itself if the disk is full
            connection.execute("ROLLBACK")
        raise


@contextmanager
def translate_errors(path: Path) -> Iterator[None]:
    """Converts the errors of SQLite and of the file system that occur in the block to StoreUnreadable."""
    try:
        yield
    except sqlite3.Error as error:
        raise _sqlite_failure(path, error) from error
    except OSError as error:
        remedy = _remedy("let_user_write")
        reason = Reason("file_failed", path=str(path), error=error.strerror or str(error), remedy=remedy)
        raise StoreUnreadable(reason) from error


def _remedy(code: str) -> Reason:
    """Names the user by number, because a container's user has no name on the host."""
    return Reason(code, user=str(os.geteuid())) if code == "let_user_write" else Reason(code)


def primary_code(error: sqlite3.Error) -> int:
    """SQLite's primary result code, which is the low byte of the extended one."""
    return _extended_code(error) & 0xFF


def _extended_code(error: sqlite3.Error) -> int:
    """SQLite's extended result code; 0 if the error comes from Python's sqlite3 module and not from SQLite."""
    return getattr(error, "sqlite_errorcode", 0)


def _sqlite_failure(path: Path, error: sqlite3.Error) -> StoreUnreadable:
    code = primary_code(error)
    remedy = _remedy(_REMEDIES[code]) if code in _REMEDIES else None
    reason = Reason("file_failed", path=str(path), error=str(error), remedy=remedy)
    if code in _WRITE_ERRORS or _extended_code(error) in _WRITE_ERRORS:
        return StoreNotWritable(reason)
    return StoreUnreadable(reason)
