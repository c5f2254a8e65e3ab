"""Saves all that decides a node's answers in one file: its store and its line table."""

import hashlib
import os
import shutil
import sqlite3
from contextlib import closing, suppress
from dataclasses import dataclass
from datetime import date
from pathlib import Path
from tempfile import TemporaryDirectory
from typing import BinaryIO

from trunkline.errors import LineTableUnreadable, StoreUnreadable
from trunkline.line_tables.folder import EMBEDDED, Folder, InUse
from trunkline.line_tables.generation import pack_table, read_table, unpack_table
from trunkline.reasons.reason import Reason, reason_of
from trunkline.runtime.disk import give_to_owner_of, sync_tree
from trunkline.runtime.logs import log
from trunkline.runtime.member_file import read_member
from trunkline.store.contract import Revision
from trunkline.store.sqlite.backup import back_up, draft_of
from trunkline.store.sqlite.backup_extras import Origin, PackedLineTable, read_extras
from trunkline.store.sqlite.damage import connect_read_only
from trunkline.store.sqlite.errors import translate_errors
from trunkline.store.sqlite.history import last_revision

STORE = "store.sqlite"
LINES = "lines"

LAST_BACKUP = "last-backup"
"""An empty file in the state folder. Its modification time is that of the last complete backup."""

DAILY_FILES = "trunkline-[0-9][0-9][0-9][0-9]-[0-9][0-9]-[0-9][0-9].sqlite"


@dataclass(frozen=True, slots=True)
class SavedBackup:
    """The file of a backup, its revision, and a warning if it lacks the line table."""

    path: Path
    revision: Revision
    warning: Reason | None = None


def save_backup(state: Path, target: Path, *, replace: bool = False) -> SavedBackup:
    """Writes the backup of a state folder, whose node may be running. Raises StoreUnreadable or Conflict."""
    saved = _write_backup(state, target, replace=replace)
    _note_backup(state, saved)
    return saved


def send_backup(state: Path, stream: BinaryIO) -> SavedBackup:
    """Like `save_backup`, but into a stream. SQLite needs a temporary file for that. Also raises OSError."""
    with TemporaryDirectory() as folder:
        saved = _write_backup(state, Path(folder, STORE), replace=False)
        with saved.path.open("rb") as file:
            shutil.copyfileobj(file, stream)
        stream.flush()
    _note_backup(state, saved)
    return saved


def _write_backup(state: Path, target: Path, *, replace: bool) -> SavedBackup:
    """An unreadable line table does not prevent the backup, because the store cannot be imported again."""
    store = state / STORE
    try:
        line_table = pack_lines(state / LINES)
    except LineTableUnreadable as error:
        revision = back_up(store, target, replace=replace)
        return SavedBackup(target, revision, Reason("backup_lacks_lines", cause=reason_of(error)))
    revision = back_up(store, target, replace=replace, extras=(line_table, origin_of(state)))
    return SavedBackup(target, revision)


def _note_backup(state: Path, saved: SavedBackup) -> None:
    if not saved.warning:
        with suppress(OSError):  # a user who can only read the folder can still make backups
            _touch(state / LAST_BACKUP)


def save_daily_backup(state: Path, folder: Path, day: date, keep: int) -> SavedBackup:
    """Writes the backup of a day into a folder, and leaves `keep` such files in it. Raises StoreUnreadable.

    A day has one file, so that repeated runs cannot displace earlier days. Nothing is deleted if the backup fails.
    A node that has lost its state does not replace the day's file either: that file is set aside.
    """
    with translate_errors(folder):
        folder.mkdir(mode=0o700, parents=True, exist_ok=True)
    target = folder / f"trunkline-{day}.sqlite"
    saved_revision = _revision_in(target)
    if saved_revision > _revision_in(state / STORE) > 0:
        with translate_errors(folder):
            target.rename(folder / f"revision-{saved_revision}-of-{day}.sqlite")
    saved = save_backup(state, target, replace=True)
    others = sorted((path for path in folder.glob(DAILY_FILES) if path != saved.path), reverse=True)
    with translate_errors(folder):
        for path in others[keep - 1 :]:
            path.unlink()
    return saved


def _revision_in(store: Path) -> Revision:
    """The revision of a store or a backup; 0 if it cannot be read."""
    try:
        with closing(connect_read_only(store)) as connection:
            return last_revision(connection)
    except sqlite3.Error, OSError:
        return 0


def origin_of(state: Path) -> Origin:
    """What a state folder says about its node, as far as its files can be read."""
    token_hash = ""
    with suppress(OSError):
        token_hash = hashlib.sha256((state / "token").read_bytes().strip()).hexdigest()
    with suppress(StoreUnreadable):
        if member := read_member(state):
            options = {name: value for name, value in member.options.items() if name in ("https", "advertise")}
            return Origin(member.name, options, token_hash)
    return Origin(token_hash=token_hash)


def _touch(path: Path) -> None:
    os.close(os.open(path, os.O_WRONLY | os.O_CREAT | os.O_NOFOLLOW | os.O_NONBLOCK, 0o644))
    os.utime(path, follow_symlinks=False)
    give_to_owner_of(path.parent, path)


def pack_lines(path: Path) -> PackedLineTable:
    """The table in use in a folder of line tables, with its imported layers. Raises LineTableUnreadable."""
    folder = Folder(path)
    chosen_at = folder.in_use_since
    number = folder.in_use().current
    if number == EMBEDDED:
        return PackedLineTable(b"", chosen_at)
    try:
        archive = pack_table(folder.of(number))
    except OSError as error:
        raise LineTableUnreadable(reason_of(error)) from error
    read_table(folder.of(number))  # fails if a file is damaged, or if the node has deleted one meanwhile
    return PackedLineTable(archive, chosen_at)


def unpack_lines(table: PackedLineTable, path: Path) -> None:
    """Creates a folder of line tables with this one, completely or not at all. Raises LineTableUnreadable or OSError.

    The table keeps the time of its choice, so that it does not replace a later table at other nodes.
    """
    folder = Folder(draft_of(path))
    shutil.rmtree(folder.path, ignore_errors=True)
    number = folder.next_number() if table.archive else EMBEDDED
    if table.archive:
        unpack_table(table.archive, folder.of(number))
        read_table(folder.of(number))
    folder.save(InUse(current=number))
    folder.in_use_since = table.chosen_at
    sync_tree(folder.path)
    folder.path.rename(path)


def take_lines_of_backup(state: Path) -> None:
    """Unpacks the line table of a backup that was put into a folder without line tables as its store."""
    if (state / LINES).exists():
        return
    try:
        if table := read_extras(state / STORE):
            unpack_lines(table, state / LINES)
    except (StoreUnreadable, LineTableUnreadable, OSError) as error:
        log.error(f"the line table in {state / STORE} cannot be used, so the built-in one answers: {error}")
