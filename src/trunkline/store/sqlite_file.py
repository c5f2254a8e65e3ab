"""Opens the SQLite file of a store: creates it, locks it against other processes, checks and upgrades it.

Also copies it, while a node may use it.
"""

from __future__ import annotations

import fcntl
import os
import sqlite3
from collections.abc import Iterator
from contextlib import closing, contextmanager, suppress
from io import TextIOWrapper
from pathlib import Path

from trunkline.errors import Conflict, StoreInUse, StoreNotWritable, StoreUnreadable
from trunkline.reasons.reason import Reason
from trunkline.store.sqlite_damage import check_pages
from trunkline.store.sqlite_tables import INDEXES, TABLES, UPGRADES, VERSION

APPLICATION = 0x74726B6C
"""`PRAGMA application_id` of store files ("trkl"), which identifies them among other databases."""

LOCK_TIMEOUT = 1.0
"""Seconds that a statement waits while another program writes; all others wait behind it."""


def open_file(path: Path, *, create: bool = True) -> tuple[sqlite3.Connection, TextIOWrapper]:
    """A connection to the store at `path`, and the lock that excludes other processes until it is closed.

    A missing file is created, unless `create` is False: then there was a store, and a new one would hide the loss.

    The lock file is `path` with ".lock" added; it stays when the store is closed. Raises StoreUnreadable with the
    file's name, the cause and a remedy.
    """
    _check_path(path)
    lock = _lock(path)
    try:
        if not path.exists():
            if not create:
                raise _missing(path)
            _create(path)
        return _open_existing(path), lock
    except BaseException:
        lock.close()
        raise


def back_up(store: Path, target: Path, *, replace: bool = False) -> int:
    """Writes everything up to the last write to `target`, which only its owner can read. Returns the revision.

    `target` is complete or does not exist. Raises StoreUnreadable, or Conflict if there is such a file and `replace` is
    not given.
    """
    if not store.exists():
        raise StoreUnreadable(Reason("store_missing", path=str(store)))
    if target.exists() and not replace:
        raise Conflict(Reason("backup_exists", path=str(target)))
    draft = target.with_name(target.name + ".new")
    with translated(target):
        draft.unlink(missing_ok=True)
        draft.touch(mode=0o600, exist_ok=False)
    try:
        revision = _copy(store, draft)
        with translated(target), draft.open("rb") as file:
            os.fsync(file.fileno())
            draft.rename(target)
    finally:
        draft.unlink(missing_ok=True)
    return revision


def _copy(store: Path, draft: Path) -> int:
    with translated(store), closing(sqlite3.connect(draft, isolation_level=None)) as copy:
        with closing(sqlite3.connect(f"{store.absolute().as_uri()}?mode=ro", uri=True)) as source:
            source.backup(copy)
        copy.execute("PRAGMA journal_mode = DELETE")  # everything is in one file
        if damage := check_pages(copy):
            raise StoreUnreadable(Reason("store_damaged", path=str(store), error=damage))
        (revision,) = copy.execute("SELECT coalesce(max(revision), 0) FROM writes").fetchone()
    return int(revision)


def _check_path(path: Path) -> None:
    try:
        if path.is_dir():
            raise StoreUnreadable(Reason("store_is_directory", path=str(path)))
        if not path.parent.is_dir():
            raise StoreUnreadable(Reason("store_without_directory", path=str(path), folder=str(path.parent)))
    except OSError as error:
        raise _unreachable(path, error) from error


def _lock(path: Path) -> TextIOWrapper:
    try:
        lock = path.with_name(path.name + ".lock").open("a+", encoding="ascii")
    except OSError as error:
        raise _unreachable(path, error) from error
    try:
        fcntl.flock(lock, fcntl.LOCK_EX | fcntl.LOCK_NB)
    except OSError as error:
        lock.seek(0)
        owner = lock.read().strip() or "unknown"
        lock.close()
        raise StoreInUse(Reason("store_in_use", path=str(path), owner=owner)) from error
    with suppress(OSError):  # fails if the disk is full
        lock.truncate(0)
        os.write(lock.fileno(), str(os.getpid()).encode())
    return lock


def _create(path: Path) -> None:
    """Creates the file under another name and renames it when it is complete, so that an empty file is always a damaged
    store."""
    draft = path.with_name(path.name + ".new")
    with translated(path):
        for remains in (draft, path.with_name(path.name + "-wal"), path.with_name(path.name + "-shm")):
            remains.unlink(missing_ok=True)  # SQLite would apply the WAL file of a removed store to the new one
        with closing(sqlite3.connect(draft, isolation_level=None)) as connection:
            for statement in TABLES:
                connection.execute(statement)
            connection.execute(f"PRAGMA application_id = {APPLICATION}")
            connection.execute(f"PRAGMA user_version = {VERSION}")
        draft.rename(path)


def _open_existing(path: Path) -> sqlite3.Connection:
    with translated(path):
        if path.stat().st_size == 0:
            raise StoreUnreadable(Reason("store_cut_short", path=str(path)))
        path.open("r+b").close()  # SQLite would open a read-only file, and fail at the first write
        connection = sqlite3.connect(
            path.absolute().as_uri() + "?mode=rw",
            uri=True,
            isolation_level=None,
            check_same_thread=False,
            timeout=LOCK_TIMEOUT,
        )
        try:
            _check(path, connection)
        except BaseException:
            connection.close()
            raise
        return connection


def _check(path: Path, connection: sqlite3.Connection) -> None:
    _refuse_other_databases(path, connection)
    connection.execute("PRAGMA journal_mode = WAL")
    connection.execute("PRAGMA synchronous = FULL")
    if damage := check_pages(connection):
        raise StoreUnreadable(Reason("store_damaged", path=str(path), error=damage))
    _upgrade(connection)


def _upgrade(connection: sqlite3.Connection) -> None:
    """Upgrades in one transaction: if the process is killed, the file stays as it was."""
    (version,) = connection.execute("PRAGMA user_version").fetchone()
    if version != VERSION:
        with transaction(connection):
            for old in range(version, VERSION):
                for statement in UPGRADES[old]:
                    connection.execute(statement)
            connection.execute(f"PRAGMA user_version = {VERSION}")
    for statement in INDEXES:
        with suppress(sqlite3.OperationalError):  # such as a full disk, with which a node must start
            connection.execute(statement)


def _refuse_other_databases(path: Path, connection: sqlite3.Connection) -> None:
    (application,) = connection.execute("PRAGMA application_id").fetchone()
    (version,) = connection.execute("PRAGMA user_version").fetchone()
    if application != APPLICATION:
        raise StoreUnreadable(Reason("store_of_other_program", path=str(path)))
    if version != VERSION and version not in UPGRADES:
        raise StoreUnreadable(Reason("store_of_other_version", path=str(path), version=version, known=VERSION))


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
def translated(path: Path) -> Iterator[None]:
    """Raises errors of SQLite and of the file system as StoreUnreadable."""
    try:
        yield
    except sqlite3.Error as error:
        code = getattr(error, "sqlite_errorcode", 0)
        failure = StoreNotWritable if {code, code & 0xFF} & _ONLY_WRITES_FAIL else StoreUnreadable
        remedy = _REMEDIES.get(code & 0xFF)
        reason = Reason("file_failed", path=str(path), error=str(error), remedy=remedy and Reason(remedy))
        raise failure(reason) from error
    except OSError as error:
        raise _unreachable(path, error) from error


_ONLY_WRITES_FAIL = {sqlite3.SQLITE_FULL, sqlite3.SQLITE_READONLY, sqlite3.SQLITE_BUSY, sqlite3.SQLITE_IOERR_WRITE}

_REMEDIES = {  # codes of reasons
    sqlite3.SQLITE_NOTADB: "restore_or_name_other",
    sqlite3.SQLITE_CORRUPT: "restore_damaged",
    sqlite3.SQLITE_CANTOPEN: "let_user_write",
    sqlite3.SQLITE_READONLY: "let_user_write",
    sqlite3.SQLITE_FULL: "make_room",
    sqlite3.SQLITE_IOERR: "disk_fails",
    sqlite3.SQLITE_BUSY: "end_other_program",
}


class Identity:
    """Detects that the file was removed or replaced while the store is open."""

    def __init__(self, path: Path) -> None:
        self._path = path
        self._log = path.with_name(path.name + "-wal")
        self._file = _file_id(path)

    def check(self, *, written: bool = False) -> None:
        """Raises StoreUnreadable if the file is missing or another one; after a write also if its WAL file is
        missing."""
        if _file_id(self._path) != self._file or (written and _file_id(self._log) is None):
            raise _missing(self._path)


def _file_id(path: Path) -> tuple[int, int] | None:
    try:
        found = path.stat()
    except FileNotFoundError:
        return None
    return found.st_dev, found.st_ino


def _missing(path: Path) -> StoreUnreadable:
    return StoreUnreadable(Reason("store_removed", path=str(path), folder=str(path.parent)))


def _unreachable(path: Path, error: OSError) -> StoreUnreadable:
    remedy = Reason("let_user_write")
    return StoreUnreadable(Reason("file_failed", path=str(path), error=error.strerror or str(error), remedy=remedy))
