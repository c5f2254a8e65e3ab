"""Copies a store file of any format. A node may be using the file meanwhile."""

import os
import sqlite3
from contextlib import closing
from pathlib import Path

from trunkline.errors import Conflict, StoreUnreadable
from trunkline.reasons.reason import Reason
from trunkline.store.contract import Revision
from trunkline.store.sqlite.backup_extras import Origin, PackedLineTable, add_extras
from trunkline.store.sqlite.damage import check_pages, connect_read_only
from trunkline.store.sqlite.errors import translate_errors
from trunkline.store.sqlite.free_pages import release_free_pages
from trunkline.store.sqlite.history import last_revision


def back_up(
    store: Path, target: Path, *, replace: bool = False, extras: tuple[PackedLineTable, Origin] | None = None
) -> Revision:
    """Copies the store, including its last write, to the file `target`. Returns the revision of the copy.

    The new file is readable only by its owner. A failure never leaves an incomplete `target`. Raises StoreUnreadable,
    or Conflict if `target` exists and `replace` is False.
    """
    if not store.exists():
        raise StoreUnreadable(Reason("store_missing", path=str(store)))
    if target.exists() and not replace:
        raise Conflict(Reason("backup_exists", path=str(target)))
    draft = draft_of(target)
    with translate_errors(target):
        draft.unlink(missing_ok=True)
        draft.touch(mode=0o600, exist_ok=False)
    try:
        revision = _copy(store, draft, extras)
        with translate_errors(target), draft.open("rb") as file:
            os.fsync(file.fileno())
            draft.rename(target)
    finally:
        draft.unlink(missing_ok=True)
        draft.with_name(f"{draft.name}-journal").unlink(missing_ok=True)  # SQLite leaves it if the disk is full
    return revision


def draft_of(path: Path) -> Path:
    """The name that a file has until it is complete."""
    return path.with_name(path.name + ".new")


def _copy(store: Path, draft: Path, extras: tuple[PackedLineTable, Origin] | None) -> Revision:
    with translate_errors(store), closing(sqlite3.connect(draft, isolation_level=None)) as copy:
        with closing(connect_read_only(store)) as original:
            original.backup(copy)
        copy.execute("PRAGMA journal_mode = DELETE")  # the copy must be a single file, without a WAL file
        if damage := check_pages(copy):
            raise StoreUnreadable(Reason("store_damaged", path=str(store), error=damage))
        release_free_pages(copy, draft, max_share=0.0)
        if extras:
            with translate_errors(draft):
                add_extras(copy, *extras)
        return last_revision(copy)
