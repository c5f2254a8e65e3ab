"""Backups are complete, private, and replace nothing by accident."""

from pathlib import Path

import pytest

from tests.support import given
from trunkline.errors import Conflict, StoreUnreadable
from trunkline.store.document_codec import edit_of
from trunkline.store.sqlite.backup import back_up
from trunkline.store.sqlite.store import SqliteStore

pytestmark = pytest.mark.anyio


async def write(store: SqliteStore, name: str) -> None:
    await store.write([edit_of(given.monitor(name))], by="ann", why="", at=0.0)


def copies(folder: Path) -> list[str]:
    return sorted(path.name for path in folder.glob("copy*"))


async def test_a_backup_of_an_open_store_has_every_write_until_then(tmp_path: Path) -> None:
    store = SqliteStore.open(tmp_path / "store.sqlite")
    copy = tmp_path / "copy.sqlite"
    await write(store, "first")
    assert back_up(tmp_path / "store.sqlite", copy) == 1
    await write(store, "second")
    await store.close()
    assert copy.stat().st_mode & 0o077 == 0
    assert copies(tmp_path) == ["copy.sqlite"]
    restored = SqliteStore.open(copy)
    assert [document.key for document in (await restored.read()).documents] == ["first"]
    await restored.close()


async def test_an_existing_file_is_replaced_only_if_that_is_requested(tmp_path: Path) -> None:
    await SqliteStore.open(tmp_path / "store.sqlite").close()
    copy = tmp_path / "copy.sqlite"
    (copy).write_text("precious")
    with pytest.raises(Conflict, match="--force"):
        back_up(tmp_path / "store.sqlite", copy)
    assert copy.read_text() == "precious"
    assert back_up(tmp_path / "store.sqlite", copy, replace=True) == 0


async def test_a_damaged_or_missing_store_replaces_no_backup(tmp_path: Path) -> None:
    copy = tmp_path / "copy.sqlite"
    (copy).write_text("precious")
    with pytest.raises(StoreUnreadable, match="--state"):
        back_up(tmp_path / "store.sqlite", copy, replace=True)
    path = tmp_path / "store.sqlite"
    store = SqliteStore.open(path)
    for number in range(50):
        await write(store, f"web-{number}")
    await store.close()
    with path.open("r+b") as file:
        file.seek(8192)
        file.write(b"x" * 8192)
    with pytest.raises(StoreUnreadable):
        back_up(path, copy, replace=True)
    assert copies(tmp_path) == ["copy.sqlite"]
    assert copy.read_text() == "precious"
