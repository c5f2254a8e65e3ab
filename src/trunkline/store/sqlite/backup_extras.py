"""What a backup has beside the tables of the store: the line table, a checksum, and the node that made it.

They are in one more table, which nodes ignore. So a backup is still a store that earlier releases can open.
"""

import hashlib
import json
import sqlite3
from collections.abc import Mapping
from contextlib import closing
from dataclasses import asdict, dataclass
from pathlib import Path

from trunkline.errors import StoreUnreadable
from trunkline.reasons.reason import Reason
from trunkline.store.sqlite.damage import connect_read_only
from trunkline.store.sqlite.errors import transaction, translate_errors
from trunkline.store.sqlite.history import last_revision

_CREATE = "CREATE TABLE backup_extras (version TEXT, checksum TEXT, line_table BLOB, chosen_at REAL, origin TEXT)"
_DROP = "DROP TABLE IF EXISTS backup_extras"


@dataclass(frozen=True, slots=True)
class PackedLineTable:
    """A line table as an archive, which is empty for the embedded table, and the time at which it was chosen."""

    archive: bytes
    chosen_at: float


@dataclass(frozen=True, slots=True)
class Origin:
    """The node that a backup was made on: its saved name and HTTPS options, and the hash of its folder's token."""

    name: str = ""
    options: Mapping[str, str] = frozendict()
    token_hash: str = ""


def add_extras(connection: sqlite3.Connection, table: PackedLineTable, origin: Origin) -> None:
    """Adds the line table, the checksum and the origin to the copy of a store."""
    with transaction(connection):
        connection.execute(_DROP)
        connection.execute(_CREATE)
        row = _version(connection), _checksum(connection, table), table.archive, table.chosen_at
        connection.execute("INSERT INTO backup_extras VALUES (?, ?, ?, ?, ?)", (*row, json.dumps(asdict(origin))))


def read_extras(path: Path) -> PackedLineTable | None:
    """The line table in a backup. Raises StoreUnreadable, also if the checksum differs.

    Returns None if the file has none, or if a node has since used the file as its store, so that it may be outdated.
    """
    with translate_errors(path), closing(connect_read_only(path)) as connection:
        if not _has_table(connection, "backup_extras"):
            return None
        row = connection.execute("SELECT version, checksum, line_table, chosen_at FROM backup_extras").fetchone()
        if row is None or row[0] != _version(connection):
            return None
        _, checksum, archive, chosen_at = row
        table = PackedLineTable(archive, chosen_at)
        if not isinstance(archive, bytes) or checksum != _checksum(connection, table):
            raise StoreUnreadable(Reason("backup_checksum_differs"))
        return table


def read_origin(path: Path) -> Origin:
    """The origin of a backup; an empty one if the file states none. Raises StoreUnreadable."""
    with translate_errors(path), closing(connect_read_only(path)) as connection:
        try:
            (text,) = connection.execute("SELECT origin FROM backup_extras").fetchone()
            return Origin(**json.loads(text))
        except sqlite3.OperationalError, ValueError, TypeError:
            return Origin()


def remove_extras(path: Path) -> None:
    """Makes a backup a plain store. Raises StoreUnreadable."""
    with translate_errors(path), closing(sqlite3.connect(path, isolation_level=None)) as connection:
        connection.execute(_DROP)


def _version(connection: sqlite3.Connection) -> str:
    """The format and the revision of a store. One of them changes whenever its documents do."""
    (store_format,) = connection.execute("PRAGMA user_version").fetchone()
    return f"{store_format}/{last_revision(connection)}"


def _checksum(connection: sqlite3.Connection, table: PackedLineTable) -> str:
    """A digest of all that decides answers. SQLite checks the structure of its pages, but not the values in them."""
    digest = hashlib.sha256(table.archive)
    digest.update(repr(table.chosen_at).encode())
    for name in ("documents", "document_parts"):
        rows = connection.execute(f"SELECT * FROM {name} ORDER BY 1, 2") if _has_table(connection, name) else ()
        for row in rows:
            digest.update(ascii(row).encode())
    return digest.hexdigest()


def _has_table(connection: sqlite3.Connection, name: str) -> bool:
    return connection.execute("SELECT 1 FROM sqlite_master WHERE name = ?", (name,)).fetchone() is not None
