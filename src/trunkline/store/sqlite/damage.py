"""Looks for damage in the file of an open store.

The store's own connection caches pages, so it would not notice that they were damaged on the disk.
"""

import asyncio
import sqlite3
from contextlib import closing
from pathlib import Path
from time import monotonic

from trunkline.errors import StoreUnreadable
from trunkline.reasons.reason import Reason
from trunkline.runtime.threads import in_daemon_thread
from trunkline.store.sqlite.errors import primary_code

MIN_INTERVAL = 10.0
"""The minimum number of seconds between two searches for damage."""

MAX_SHARE_OF_TIME = 0.01
"""The largest share of the time that is spent on searches. Each search reads the whole file."""

_DAMAGE_CODES = (sqlite3.SQLITE_CORRUPT, sqlite3.SQLITE_NOTADB)


class DamageSearch:
    """Searches the file for damage periodically, in a separate thread. Call its methods from the event loop."""

    def __init__(self, path: Path) -> None:
        self._path = path
        self._next_search_at = monotonic() + MIN_INTERVAL
        self._search: asyncio.Future[tuple[str, float]] | None = None

    def poll(self) -> None:
        """Begins a search when one is due. Raises StoreUnreadable if the last search found damage."""
        if self._search and self._search.done():
            damage, duration = self._search.result()
            self._search = None
            self._next_search_at = monotonic() + max(MIN_INTERVAL, duration / MAX_SHARE_OF_TIME)
            if damage:
                raise StoreUnreadable(Reason("store_damaged", path=str(self._path), error=damage))
        if self._search is None and monotonic() >= self._next_search_at:
            self._search = in_daemon_thread(_timed_search, self._path)


def find_damage(path: Path) -> str:
    """SQLite's description of the damage in a file; empty if the file is intact, or cannot be read now."""
    try:
        with closing(connect_read_only(path)) as connection:
            return check_pages(connection)
    except sqlite3.Error as error:
        return str(error) if primary_code(error) in _DAMAGE_CODES else ""


def check_pages(connection: sqlite3.Connection) -> str:
    """SQLite's description of the first damage that it finds, on one line; empty if the database is intact."""
    (result,) = connection.execute("PRAGMA quick_check(1)").fetchone()
    return "" if result == "ok" else " ".join(result.split())


def connect_read_only(path: Path) -> sqlite3.Connection:
    """A connection that neither creates nor changes the file."""
    return sqlite3.connect(f"{path.absolute().as_uri()}?mode=ro", uri=True)


def _timed_search(path: Path) -> tuple[str, float]:
    """Returns the damage, and the seconds that the search took."""
    started_at = monotonic()
    damage = find_damage(path)
    return damage, monotonic() - started_at
