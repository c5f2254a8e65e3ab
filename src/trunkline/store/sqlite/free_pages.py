"""SQLite keeps the pages of deleted rows in its file. This module measures them, and returns them to the disk."""

import shutil
import sqlite3
from pathlib import Path

from trunkline.runtime.logs import log

MIN_RELEASED_BYTES = 1_000_000
"""Less is not worth rewriting a file."""

MAX_SHARE_ON_FULL_DISK = 0.1
"""The unused share from which a file is rewritten if the disk has less than three times its size free."""


def used_bytes(connection: sqlite3.Connection) -> int:
    """The size of the file without its free pages."""
    (pages,) = connection.execute("PRAGMA page_count").fetchone()
    (free_pages,) = connection.execute("PRAGMA freelist_count").fetchone()
    (page_size,) = connection.execute("PRAGMA page_size").fetchone()
    return int((pages - free_pages) * page_size)


def release_free_pages(connection: sqlite3.Connection, path: Path, max_share: float) -> None:
    """Rewrites the file if more than this share of it is unused. If that fails, the file stays as it is."""
    connection.execute("PRAGMA wal_checkpoint(PASSIVE)")  # or the file may lack the newest pages
    size = path.stat().st_size
    used = used_bytes(connection)
    free = shutil.disk_usage(path).free
    has_room = free > 2 * used  # for a temporary copy and the journal
    if free < 3 * size:
        max_share = min(max_share, MAX_SHARE_ON_FULL_DISK)
    if size - used < max(MIN_RELEASED_BYTES, max_share * size) or not has_room:
        return
    try:
        connection.execute("VACUUM")
        connection.execute("PRAGMA wal_checkpoint(TRUNCATE)")
    except sqlite3.OperationalError as error:
        log.warning(f"{path} keeps its unused space for later writes, because it cannot be rewritten: {error}")
