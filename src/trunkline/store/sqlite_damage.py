"""Looks for damage in the file of an open store: its connection reads from memory what it has read once."""

from __future__ import annotations

import asyncio
import sqlite3
from contextlib import closing
from pathlib import Path
from time import monotonic

from trunkline.errors import StoreUnreadable
from trunkline.reasons.reason import Reason
from trunkline.runtime.threads import in_daemon_thread, yield_to_other_threads

MIN_INTERVAL = 10.0
"""Seconds from one search to the next."""

MAX_SHARE = 0.01
"""The part of the time that searches may take, as a large file is read from its begin to its end."""

_DAMAGE = (sqlite3.SQLITE_CORRUPT, sqlite3.SQLITE_NOTADB)


class DamageSearch:
    """Searches in a thread of its own, over and over. To be used from the event loop's thread."""

    def __init__(self, path: Path) -> None:
        self._path = path
        self._due = monotonic() + MIN_INTERVAL
        self._search: asyncio.Future[tuple[str, float]] | None = None

    def poll(self) -> None:
        """Begins a search when one is due. Raises StoreUnreadable if the last one found damage."""
        if self._search and self._search.done():
            (damage, took) = self._search.result()
            self._search = None
            self._due = monotonic() + max(MIN_INTERVAL, took / MAX_SHARE)
            if damage:
                raise StoreUnreadable(Reason("store_damaged", path=str(self._path), error=damage))
        if self._search is None and monotonic() >= self._due:
            self._search = in_daemon_thread(_timed_search, self._path)


def _timed_search(path: Path) -> tuple[str, float]:
    yield_to_other_threads()
    began = monotonic()
    return find_damage(path), monotonic() - began


def find_damage(path: Path) -> str:
    """What is wrong in the file, by SQLite; nothing if it is intact, or cannot be read now."""
    try:
        with closing(sqlite3.connect(path.absolute().as_uri() + "?mode=ro", uri=True)) as connection:
            return check_pages(connection)
    except sqlite3.Error as error:
        return str(error) if getattr(error, "sqlite_errorcode", 0) & 0xFF in _DAMAGE else ""


def check_pages(connection: sqlite3.Connection) -> str:
    """What is wrong in a database, on one line; nothing if it is intact."""
    (found,) = connection.execute("PRAGMA quick_check(1)").fetchone()
    return "" if found == "ok" else " ".join(found.split())
