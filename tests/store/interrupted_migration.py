"""interrupted_migration.py STORE FAULT: converts copies of the store, with a fault that comes later each time.

Each attempt runs in a process of its own and in a folder attempt-N next to the store, until one succeeds.
"""

import itertools
import os
import resource
import shutil
import signal
import sqlite3
import sys
from pathlib import Path
from typing import Any

from trunkline.errors import StoreUnreadable
from trunkline.store.sqlite.file import open_file


def kill(connection: sqlite3.Connection, attempt: int) -> None:
    """Sends SIGKILL before a statement."""
    statements = itertools.count()

    def before_statement(_: str) -> None:
        if next(statements) == attempt:
            os.kill(os.getpid(), signal.SIGKILL)

    connection.set_trace_callback(before_statement)


def limit_file_size(_: sqlite3.Connection, attempt: int) -> None:
    """Makes the operating system refuse writes, first those of the copy."""
    size = (attempt + 1) * 200_000
    resource.setrlimit(resource.RLIMIT_FSIZE, (size, size))


def fill_disk(connection: sqlite3.Connection, attempt: int) -> None:
    """Makes SQLite report a full disk during the transaction."""
    (pages,) = connection.execute("PRAGMA page_count").fetchone()
    connection.execute(f"PRAGMA max_page_count = {pages + 5 * attempt}")


FAULTS = {"kill": kill, "file size": limit_file_size, "full": fill_disk}


def convert(path: Path, fault: str, attempt: int) -> int:
    """Opens the store with the fault on its connection. Returns the exit code."""
    connect = sqlite3.connect

    def connect_with_fault(database: Any, **options: Any) -> sqlite3.Connection:
        connection: sqlite3.Connection = connect(database, **options)
        if str(database).endswith("mode=rw"):
            connection.execute("PRAGMA cache_size = 1")  # so that uncommitted pages get into the WAL file
            FAULTS[fault](connection, attempt)
        return connection

    sqlite3.connect = connect_with_fault  # type: ignore[assignment]
    try:
        open_file(path)
    except StoreUnreadable as error:
        path.with_name("error").write_text(str(error))
        return 1
    return 0


def main(store: Path, fault: str) -> None:
    for attempt in range(200):
        folder = store.with_name(f"attempt-{attempt}")
        folder.mkdir()
        shutil.copy(store, folder)
        if os.fork() == 0:
            os._exit(convert(folder / store.name, fault, attempt))
        _, status = os.wait()
        if status == 0:
            return
    sys.exit("no attempt succeeded")


if __name__ == "__main__":
    main(Path(sys.argv[1]), sys.argv[2])
