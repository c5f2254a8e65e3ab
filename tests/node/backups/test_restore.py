"""A restore is complete or does not happen, keeps what it replaces, and says what a backup lacks."""

import asyncio
import os
import sqlite3
from collections.abc import Callable
from contextlib import closing
from datetime import date
from itertools import count
from pathlib import Path

import pytest

from tests.support import given
from trunkline.errors import LineTableUnreadable, StoreInUse, StoreUnreadable
from trunkline.line_tables.folder import Folder, InUse
from trunkline.node.answers.state_file import is_backup
from trunkline.node.backups.backup import LAST_BACKUP, save_backup, save_daily_backup, take_lines_of_backup
from trunkline.node.backups.restore import finish_restore, restore
from trunkline.store.contract import TABLE, LogEntry
from trunkline.store.document_codec import edit_of
from trunkline.store.sqlite.backup import back_up
from trunkline.store.sqlite.file import lock_store
from trunkline.store.sqlite.store import SqliteStore

KEPT = ("token", "member.json", "member-token", "authority.pem", "notes.txt")
DERIVED = ("snapshot.bin", "state.jsonl", "documents.jsonl")
SAVED = (["saved"], 1000.0)
PRESENT = (["present"], 2000.0)


async def write_store(state: Path, monitor: str) -> None:
    store = SqliteStore.open(state / "store.sqlite")
    await store.write([edit_of(given.monitor(monitor))], by="ann", why="", at=0.0)
    await store.record([LogEntry(TABLE, 0.0, "line_table", "import crawlers", {"version": "crawlers 1970-01-01"})])
    await store.close()


def state_folder(state: Path, content: tuple[list[str], float]) -> Path:
    """A folder in which a node has run. `content` has its monitor, and the time at which its line table was chosen."""
    (monitor,), chosen_at = content
    lines = Folder(state / "lines")
    lines.save(InUse())
    lines.in_use_since = chosen_at
    asyncio.run(write_store(state, monitor))
    for name in (*KEPT, *DERIVED):
        (state / name).write_text(name)
    return state


def content_of(state: Path) -> tuple[list[str], float]:
    with closing(sqlite3.connect(state / "store.sqlite")) as connection:
        monitors = [key for (key,) in connection.execute("SELECT key FROM documents")]
    return monitors, Folder(state / "lines").in_use_since


@pytest.fixture
def backup(tmp_path: Path) -> Path:
    save_backup(state_folder(tmp_path / "origin", SAVED), tmp_path / "backup")
    return tmp_path / "backup"


@pytest.fixture
def state(tmp_path: Path) -> Path:
    return state_folder(tmp_path / "state", PRESENT)


def test_a_restore_keeps_all_files_and_can_be_undone(backup: Path, state: Path) -> None:
    former = restore(backup, state).former
    assert former == state / "before-restore-1"
    assert content_of(state) == SAVED
    assert is_backup(state / "store.sqlite")  # so the node raises the serials of its zones
    assert [(state / name).read_text() for name in KEPT] == list(KEPT)
    assert [(former / name).read_text() for name in DERIVED] == list(DERIVED)
    assert restore(former / "store.sqlite", state, former / "lines").former == state / "before-restore-2"
    assert content_of(state) == PRESENT


class Killed(BaseException):
    """Stands for the end of the process."""


@pytest.mark.slow
def test_a_restore_that_ends_at_any_step_leaves_one_whole_state(backup: Path, tmp_path: Path) -> None:
    rename = Path.rename
    outcomes = []
    for last_step in count():
        state = state_folder(tmp_path / str(last_step), PRESENT)
        steps = iter(range(last_step))

        def rename_until_killed(path: Path, target: Path, steps=steps) -> Path:
            if next(steps, None) is None:
                raise Killed
            return rename(path, target)

        with pytest.MonkeyPatch.context() as patch:
            patch.setattr(Path, "rename", rename_until_killed)
            try:
                restore(backup, state)
                break
            except Killed:
                pass
        finish_restore(state)
        outcomes.append(content_of(state))
        is_restored = outcomes[-1] == SAVED
        assert is_backup(state / "store.sqlite") == is_restored
        assert content_of(state / "before-restore-1" if is_restored else state) == PRESENT
        assert not (state / "restoring").exists()
    assert outcomes == [PRESENT] * 3 + [SAVED] * 8


@pytest.mark.parametrize(
    ("damage", "message"),
    [
        (lambda content: b"", "is not a backup"),
        (lambda content: b"zones: []", "is not a backup"),
        (lambda content: content[: len(content) // 2], "is damaged"),
        (lambda content: content.replace(b'"saved"', b'"Saved"'), "checksum"),
        (lambda content: content[:60] + (9).to_bytes(4) + content[64:], "backup has tables of version 9"),
    ],
)
def test_a_damaged_file_is_refused(backup: Path, state: Path, damage: Callable[[bytes], bytes], message: str) -> None:
    backup.write_bytes(damage(backup.read_bytes()))
    before = sorted(state.iterdir())
    with pytest.raises(StoreUnreadable, match=message):
        restore(backup, state)
    assert (sorted(state.iterdir()), content_of(state)) == (before, PRESENT)


def test_a_store_in_use_and_a_wrong_folder_of_lines_are_refused(backup: Path, state: Path) -> None:
    with lock_store(state / "store.sqlite"), pytest.raises(StoreInUse):
        restore(backup, state)
    with pytest.raises(LineTableUnreadable, match="has no line tables"):
        restore(backup, state, lines=state)
    assert content_of(state) == PRESENT


def test_an_earlier_backup_is_restored_with_a_warning_about_its_lines(state: Path, tmp_path: Path) -> None:
    earlier = tmp_path / "earlier"
    back_up(state_folder(tmp_path / "origin", SAVED) / "store.sqlite", earlier)
    warning = str(restore(earlier, tmp_path / "empty").warning)
    assert "imported lines are missing" in warning
    assert "import crawlers" in warning
    assert "keeps its own" in str(restore(earlier, state).warning)
    assert content_of(state) == (["saved"], 2000.0)


def test_a_backup_is_a_store_whose_line_table_counts_until_it_is_written_to(backup: Path, tmp_path: Path) -> None:
    state = tmp_path / "by hand"
    state.mkdir()
    backup.rename(state / "store.sqlite")
    take_lines_of_backup(state)
    assert content_of(state) == SAVED
    asyncio.run(write_store(state, "later"))
    assert restore(state / "store.sqlite", tmp_path / "other").warning


def test_only_a_complete_backup_is_noted_in_the_folder(state: Path, tmp_path: Path) -> None:
    Folder(state / "lines").save(InUse(current=7))
    assert "lacks the line table" in str(save_backup(state, tmp_path / "first").warning)
    assert not (state / LAST_BACKUP).exists()
    Folder(state / "lines").save(InUse())
    (state / LAST_BACKUP).touch()
    os.utime(state / LAST_BACKUP, (1, 1))
    assert save_backup(state, tmp_path / "second").warning is None
    assert (state / LAST_BACKUP).stat().st_mtime > 1


def test_daily_backups_are_bounded_and_only_a_good_one_displaces_another(state: Path, tmp_path: Path) -> None:
    folder = tmp_path / "daily"
    save_daily_backup(state, folder, date(2030, 1, 1), keep=2)
    (folder / "trunkline-before-upgrade.sqlite").touch()
    for day in (2, 3, 3):
        save_daily_backup(state, folder, date(2030, 1, day), keep=2)
    with pytest.raises(StoreUnreadable):
        save_daily_backup(tmp_path / "no node", folder, date(2030, 1, 4), keep=1)
    names = sorted(path.stem.removeprefix("trunkline-") for path in folder.iterdir())
    assert names == ["2030-01-02", "2030-01-03", "before-upgrade"]
    assert save_daily_backup(state, folder, date(1970, 1, 1), keep=1).path.exists()  # the clock is wrong


def test_a_node_that_lost_its_state_does_not_replace_the_backup_of_the_day(state: Path, tmp_path: Path) -> None:
    folder = tmp_path / "daily"
    first = save_daily_backup(state, folder, date(2030, 1, 1), keep=2)
    with closing(sqlite3.connect(first.path)) as connection, connection:  # as if the node had been further
        connection.execute("UPDATE writes SET revision = 1000 WHERE revision = ?", (first.revision,))
    save_daily_backup(state, folder, date(2030, 1, 1), keep=2)
    assert {path.stem for path in folder.iterdir()} == {"revision-1000-of-2030-01-01", "trunkline-2030-01-01"}


@pytest.mark.needs_root
def test_root_leaves_files_to_the_owner_of_the_folder(backup: Path, tmp_path: Path) -> None:
    state = tmp_path / "service"
    state.mkdir()
    os.chown(state, 4321, 4322)
    restore(backup, state)
    restore(backup, state)
    save_backup(state, tmp_path / "next")
    assert {(path.stat().st_uid, path.stat().st_gid) for path in state.rglob("*")} == {(4321, 4322)}
