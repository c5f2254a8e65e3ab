"""The size limit of logs: the oldest entries are deleted, but never the current status."""

from pathlib import Path

import pytest

from trunkline.store.contract import ALERT, DELIVERY, STATUS, SWITCH, TABLE, Edit, LogEntry, Store
from trunkline.store.sqlite.store import SqliteStore

pytestmark = pytest.mark.anyio

TEXT = "refused " * 25


async def fill(store: Store, start: int, count: int) -> None:
    for at in range(start, start + count):
        changes = [LogEntry(SWITCH, at, "access_domain", f"n{n}/A", {"because": f"{TEXT}{at}"}) for n in range(5)]
        await store.record([*changes, LogEntry(DELIVERY, at, "contact_group", "ops", {"detail": TEXT, "alert": at})])


@pytest.mark.slow_cases
async def test_the_last_status_of_each_subject_stays(store: Store) -> None:
    await store.record([LogEntry(TABLE, 0, "line_table", "import", {}), LogEntry(ALERT, 0, "address", "a", {})])
    await store.record([LogEntry(STATUS, at, "address", name, {"at": at}) for at in (0, 1) for name in "ab"])
    await fill(store, 2, 300)
    before = await store.read_log(DELIVERY, limit=1000)
    await store.limit_logs(60_000)
    left = await store.read_log(DELIVERY, limit=1000)
    assert 20 < len(left) < 280
    assert left == before[: len(left)]
    oldest = (await store.read_log(SWITCH, limit=2000))[-1].at
    assert abs(oldest - left[-1].at) <= 1
    assert [entry.body["at"] for entry in await store.read_log(STATUS)] == [1, 1]
    assert (len(await store.read_log(TABLE)), await store.read_log(ALERT)) == (1, ())
    await store.limit_logs(10**9)
    assert await store.read_log(DELIVERY, limit=1000) == left


async def test_large_documents_do_not_reduce_the_logs(tmp_path: Path) -> None:
    store = SqliteStore.open(tmp_path / "store.sqlite")
    await store.write([Edit("zone", "z", {"text": "x" * 500_000})], by="", why="", at=0)
    await fill(store, 0, 10)
    await store.limit_logs(60_000)
    assert len(await store.read_log(DELIVERY)) == 10
    await store.close()


@pytest.mark.slow
async def test_freed_space_is_reused(tmp_path: Path) -> None:
    store = SqliteStore.open(tmp_path / "store.sqlite")
    file = tmp_path / "store.sqlite"
    sizes = []
    for start in range(0, 1500, 300):
        await fill(store, start, 300)
        await store.limit_logs(100_000)
        await store.revision()
        sizes.append(file.stat().st_size)
    await store.close()
    assert file.stat().st_size < 1.3 * max(sizes[1], 400_000)
