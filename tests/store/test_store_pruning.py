"""Pruning works in small steps, so that other operations need not wait."""

import asyncio
from collections.abc import AsyncIterator
from pathlib import Path

import pytest

from trunkline.store.contract import ALERT, DELIVERY, STATUS, Edit, LogEntry
from trunkline.store.sqlite import store as sqlite
from trunkline.store.sqlite.store import SqliteStore

pytestmark = pytest.mark.anyio


@pytest.fixture
async def store(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> AsyncIterator[SqliteStore]:
    monkeypatch.setattr(sqlite, "MAX_PRUNED_ROWS", 3)
    store = SqliteStore.open(tmp_path / "store.sqlite")
    yield store
    await store.close()


@pytest.mark.parametrize(("log", "left"), [(ALERT, {20, 21}), (STATUS, {18, 19, 20, 21})])
async def test_a_log_is_pruned_in_steps(store: SqliteStore, log: str, left: set[float]) -> None:
    await store.record([LogEntry(log, at, "address", f"a{at % 2}", {}) for at in range(22)])
    await store.prune(log, 20)
    assert {entry.at for entry in await store.read_log(log)} == left


async def test_what_was_logged_while_the_clock_was_wrong_neither_expires_early_nor_keeps_others(store) -> None:
    ahead, expired, kept, behind = 1e12, 10, 30, 5
    await store.record([LogEntry(DELIVERY, at, "address", "a", {}) for at in (ahead, expired, kept, behind)])
    await store.prune(DELIVERY, 20)
    assert {entry.at for entry in await store.read_log(DELIVERY)} == {ahead, kept, behind}


async def test_history_is_pruned_in_steps_even_with_a_large_write(store: SqliteStore) -> None:
    for at in range(12):
        edits = [Edit("pool", f"p{number}", {"at": at}) for number in range(5 if at == 4 else 2)]
        await store.write(edits, by="", why="", at=float(at))
    await store.prune_history(10.0)
    assert await store.first_revision() == 10
    assert [document.body["at"] for document in (await store.read_at(10)).documents] == [9, 9, 4, 4, 4]


async def test_other_operations_run_between_the_steps(store: SqliteStore) -> None:
    await store.record([LogEntry(DELIVERY, at, "address", "a", {}) for at in range(100)])
    forgetting = asyncio.create_task(store.prune(DELIVERY, 1e9))
    await asyncio.sleep(0)
    await store.read_log(DELIVERY)  # the first step only finds where to stop
    await asyncio.sleep(0)
    assert 0 < len(await store.read_log(DELIVERY)) < 100
    await forgetting
    assert await store.read_log(DELIVERY) == ()
