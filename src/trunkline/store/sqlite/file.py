"""Opens the SQLite file of a store: creates it, locks it against other processes, checks and converts it."""

import fcntl
import os
import sqlite3
from contextlib import closing, suppress
from io import TextIOWrapper
from pathlib import Path

from trunkline.errors import StoreInUse, StoreUnreadable
from trunkline.reasons.reason import Reason
from trunkline.store.migration import OLDER_FORMATS, format_of, migrate, migrate_until_closed
from trunkline.store.sqlite.backup import draft_of
from trunkline.store.sqlite.damage import check_pages
from trunkline.store.sqlite.errors import translate_errors
from trunkline.store.sqlite.tables import FORMAT, TABLES

APPLICATION_ID = 0x74726B6C
"""`PRAGMA application_id` of store files ("trkl"), which identifies them among other databases."""

LOCK_TIMEOUT = 1.0
"""Seconds that a statement waits while another program writes. All other operations of the store wait that long too."""


def open_file(path: Path, *, create: bool = True, read_only: bool = False) -> tuple[sqlite3.Connection, TextIOWrapper]:
    """Returns a connection to the store at `path`, and an open lock file. Closing that file releases the lock.

    By default, a missing file is created. Pass `create=False` if the store must already exist: a new, empty store would
    hide that the old store was lost.

    With `read_only`, writes fail and the file keeps its format. Otherwise a file of an older format is converted.

    The lock file is `path` with ".lock" added; it stays when the store is closed. Raises StoreUnreadable with the
    file's name, the cause and a remedy.
    """
    with translate_errors(path):
        _check_path(path)
        lock = lock_store(path)
        try:
            if not path.exists():
                if not create:
                    raise _removed_error(path)
                _create(path)
            return _open_existing(path, read_only), lock
        except BaseException:
            lock.close()
            raise


class FileIdentity:
    """Detects that the file was removed or replaced while the store is open."""

    def __init__(self, path: Path) -> None:
        self._path = path
        self._wal = _with_suffix(path, "-wal")
        self._file_id = _file_id(path)

    def check(self) -> None:
        """Raises StoreUnreadable if the file is missing or was replaced."""
        if _file_id(self._path) != self._file_id:
            raise _removed_error(self._path)

    def check_after_write(self) -> None:
        """Raises StoreUnreadable if the store file or its WAL file is gone. The WAL file holds the latest write."""
        self.check()
        if _file_id(self._wal) is None:
            raise _removed_error(self._path)


def _check_path(path: Path) -> None:
    if path.is_dir():
        raise StoreUnreadable(Reason("store_is_directory", path=str(path)))
    if not path.parent.is_dir():
        raise StoreUnreadable(Reason("store_without_directory", path=str(path), folder=str(path.parent)))


def lock_store(path: Path) -> TextIOWrapper:
    """Locks the lock file, and writes the id of this process into it. Raises StoreInUse or OSError."""
    lock = _with_suffix(path, ".lock").open("a+", encoding="ascii")
    try:
        fcntl.flock(lock, fcntl.LOCK_EX | fcntl.LOCK_NB)
    except OSError as error:
        lock.seek(0)
        owner = lock.read().strip() or "unknown"
        lock.close()
        raise StoreInUse(Reason("store_in_use", path=str(path), owner=owner)) from error
    with suppress(OSError):  # if the disk is full, the lock works without the process id
        lock.truncate(0)
        os.write(lock.fileno(), str(os.getpid()).encode())
    return lock


def _create(path: Path) -> None:
    """Creates the file under another name and then renames it.

    So a crash never leaves an empty file at `path`, and an empty file can always be reported as a damaged store.
    """
    draft = draft_of(path)
    for leftover in (draft, _with_suffix(path, "-wal"), _with_suffix(path, "-shm")):
        leftover.unlink(missing_ok=True)  # SQLite would apply the WAL file of a removed store to the new one
    with closing(sqlite3.connect(draft, isolation_level=None)) as connection:
        connection.execute("BEGIN")  # or each statement would wait for the disk
        for statement in TABLES:
            connection.execute(statement)
        connection.execute(f"PRAGMA application_id = {APPLICATION_ID}")
        connection.execute(f"PRAGMA user_version = {FORMAT}")
        connection.execute("COMMIT")
    draft.rename(path)


def _open_existing(path: Path, read_only: bool) -> sqlite3.Connection:
    if path.stat().st_size == 0:
        raise StoreUnreadable(Reason("store_cut_short", path=str(path)))
    path.open("r+b").close()  # fails now if the file is read-only; SQLite would fail only at the first write
    uri = f"{path.absolute().as_uri()}?mode=rw"
    connection = sqlite3.connect(uri, uri=True, isolation_level=None, check_same_thread=False, timeout=LOCK_TIMEOUT)
    try:
        _prepare(path, connection, read_only)
    except BaseException:
        connection.close()
        raise
    return connection


def _prepare(path: Path, connection: sqlite3.Connection, read_only: bool) -> None:
    _refuse_other_databases(path, connection)
    connection.execute("PRAGMA journal_mode = WAL")
    connection.execute("PRAGMA synchronous = FULL")
    if damage := check_pages(connection):
        raise StoreUnreadable(Reason("store_damaged", path=str(path), error=damage))
    if format_of(connection) != FORMAT:
        if read_only:
            migrate_until_closed(connection)
        else:
            migrate(connection, path)
    if read_only:
        connection.execute("PRAGMA query_only = ON")


def _refuse_other_databases(path: Path, connection: sqlite3.Connection) -> None:
    (application_id,) = connection.execute("PRAGMA application_id").fetchone()
    if application_id != APPLICATION_ID:
        raise StoreUnreadable(Reason("store_of_other_program", path=str(path)))
    version = format_of(connection)
    if version != FORMAT and version not in OLDER_FORMATS:
        raise StoreUnreadable(Reason("store_of_other_version", path=str(path), version=version, known=FORMAT))


def _with_suffix(path: Path, suffix: str) -> Path:
    return path.with_name(path.name + suffix)


def _file_id(path: Path) -> tuple[int, int] | None:
    """The device and the inode; None if the file is missing."""
    try:
        status = path.stat()
    except FileNotFoundError:
        return None
    return status.st_dev, status.st_ino


def _removed_error(path: Path) -> StoreUnreadable:
    return StoreUnreadable(Reason("store_removed", path=str(path), folder=str(path.parent)))
