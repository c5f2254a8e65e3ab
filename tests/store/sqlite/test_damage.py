"""Damage in the file of an open store is found even if no query reads it."""

from pathlib import Path
from unittest.mock import Mock

import pytest

from tests.support import given
from tests.support.waiting import wait_until
from trunkline.errors import StoreUnreadable
from trunkline.store.document_codec import edit_of
from trunkline.store.sqlite import damage as sqlite_damage
from trunkline.store.sqlite.store import SqliteStore

pytestmark = pytest.mark.anyio


async def filled(path: Path) -> SqliteStore:
    """All is in the file itself, and nothing in its log."""
    store = SqliteStore.open(path)
    await store.write([edit_of(given.monitor(f"web-{n}")) for n in range(100)], by="a test", why="", at=0.0)
    await store.close()
    return SqliteStore.open(path)


def damage(path: Path) -> None:
    with path.open("r+b") as file:
        file.seek(4096)
        file.write(b"x" * (path.stat().st_size - 4096))


async def test_an_open_store_reports_damage_that_no_query_meets(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(sqlite_damage, "MIN_INTERVAL", 0.0)
    monkeypatch.setattr(sqlite_damage, "MAX_SHARE_OF_TIME", 1.0)
    path = tmp_path / "store.sqlite"
    store = await filled(path)
    find_damage = Mock(wraps=sqlite_damage.find_damage)
    monkeypatch.setattr(sqlite_damage, "find_damage", find_damage)
    await wait_until(store.check, lambda _: find_damage.call_count > 1)  # the first search has ended without damage
    damage(path)
    with pytest.raises(StoreUnreadable, match=r"is damaged: .*restore it from a backup"):
        await wait_until(store.check)  # which returns None until it raises
    await store.close()


async def test_a_file_that_cannot_be_opened_is_not_reported_as_damaged(tmp_path: Path) -> None:
    path = tmp_path / "store.sqlite"
    await (await filled(path)).close()
    assert sqlite_damage.find_damage(path) == sqlite_damage.find_damage(tmp_path / "missing") == ""
    damage(path)
    assert sqlite_damage.find_damage(path)
