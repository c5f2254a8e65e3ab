"""Copies of documents in other nodes: old data never replaces new data, and a late node gets everything."""

import asyncio
from collections.abc import AsyncIterator, Callable
from pathlib import Path
from typing import Any
from uuid import uuid4

import pytest

from tests.support.etcd_process import running_etcd
from tests.support.memory_store import MemoryStore
from tests.support.store_primary import StorePrimary, follow, join_etcd, problem
from tests.support.waiting import wait_until
from trunkline.errors import BadRequest, StoreNotWritable
from trunkline.replication import replicated_store
from trunkline.replication.etcd import checkpoints as etcd_checkpoints
from trunkline.replication.etcd.client import EtcdClient
from trunkline.replication.etcd.log import EtcdLog
from trunkline.replication.etcd.url import EtcdUrl, move_store
from trunkline.replication.history import copy_of
from trunkline.replication.replicated_store import ReplicatedStore
from trunkline.replication.source import WriteRequest
from trunkline.store.contract import Edit, Recheck, Store

pytestmark = pytest.mark.anyio

ACCOUNT: dict[str, Any] = {"by": "ann", "why": "a test"}


@pytest.fixture(autouse=True)
def impatient(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(replicated_store, "RETRY_DELAY", 0.01)


async def write(store: Store, *numbers: int, at: float = 1.0) -> None:
    for number in numbers:
        await store.write([Edit("pool", "a", {"n": number})], at=at, **ACCOUNT)


async def body(store: Store) -> Any:
    return [document.body for document in (await store.read()).documents]


async def holds(store: Store, bodies: list[Any]) -> None:
    """Returns when the store has these documents; fails after a while."""
    await wait_until(lambda: body(store), lambda stored: stored == bodies)


@pytest.mark.parametrize("numbers", [(1,), (8, 9, 10)], ids=["older", "as many revisions, other content"])
async def test_a_primary_that_was_restored_is_not_followed(tmp_path: Path, numbers: tuple[int, ...]) -> None:
    first = MemoryStore()
    restored = MemoryStore()
    await write(first, 1, 2, 3)
    replica = await follow(tmp_path / "copy", StorePrimary(first))
    await replica.close()
    await write(restored, *numbers, at=2.0)
    replica = await follow(tmp_path / "copy", StorePrimary(restored))
    assert "remove everything in its state folder but `token`" in await problem(replica)
    assert await body(replica) == [{"n": 3}]
    await replica.close()


async def test_a_replica_that_was_away_for_longer_than_the_history_lasts_copies_all(tmp_path: Path) -> None:
    primary = MemoryStore()
    await write(primary, 1)
    await (await follow(tmp_path / "copy", StorePrimary(primary))).close()
    await write(primary, 2, 3, 4, at=5.0)
    await primary.prune_history(before=6.0)
    replica = await follow(tmp_path / "copy", StorePrimary(primary))
    await holds(replica, [{"n": 4}])
    assert await replica.revision() == 4
    await replica.close()


async def test_copy_follows_its_source_while_the_disk_is_full(tmp_path: Path) -> None:
    """A node that kept the former documents would answer with servers that were taken out."""
    primary = MemoryStore()
    await write(primary, 1)
    replica = await follow(tmp_path / "copy", StorePrimary(primary))

    async def limit(pages: int) -> None:
        await replica.local._run(
            lambda: replica.local._connection.execute(f"PRAGMA max_page_count = {pages}").fetchall()
        )

    await limit(1)  # SQLite raises it to the current size of the file
    large = ["x" * 100_000, "y" * 100_000]
    for text in large:
        await primary.write([Edit("pool", "a", {"text": text})], at=1.0, **ACCOUNT)
    watch = replica.watch(1)
    async with asyncio.timeout(20):
        followed = [(await anext(watch)).changes[0].after for _ in large]
    assert followed == [{"text": text} for text in large]
    assert "disk is full" in await problem(replica)
    with pytest.raises(StoreNotWritable, match=r"^this node cannot write to its own disk: .*disk is full"):
        await write(replica, 5)
    await limit(1_000_000)
    await replica.check()
    assert await body(replica) == [{"text": large[-1]}]
    await write(replica, 5)
    await holds(replica, [{"n": 5}])
    await replica.close()


async def test_copy_goes_on_after_the_request_that_added_a_write_was_cancelled(tmp_path: Path) -> None:
    """As that of a client that does not wait. The write is in the file all the same."""
    primary = MemoryStore()
    same = MemoryStore()
    await write(primary, 1)
    await write(same, 1, 2)
    replica = await follow(tmp_path / "copy", StorePrimary(primary))
    await replica.local.copy_write((await same.history(limit=1))[0], ())
    await write(primary, 2, 3)
    await holds(replica, [{"n": 3}])
    await replica.close()


async def test_write_that_is_refused_does_not_delay_the_next_one(tmp_path: Path) -> None:
    class Strict(StorePrimary):
        async def write(self, request: WriteRequest, recheck: Recheck | None = None) -> int:
            if request.edits[0].body == {"n": 2}:
                raise BadRequest("this is not a valid write of a replica")
            return await super().write(request)

    primary = MemoryStore()
    await write(primary, 1)
    replica = await follow(tmp_path / "copy", Strict(primary))
    with pytest.raises(StoreNotWritable, match="not a valid write"):
        await write(replica, 2)
    await write(replica, 3)
    assert await body(replica) == [{"n": 3}]
    await replica.close()


@pytest.fixture
async def join(tmp_path: Path) -> AsyncIterator[Callable[[str], Any]]:
    """Opens a node's store over one etcd."""
    with running_etcd(tmp_path / "etcd") as url:
        prefix = f"/{uuid4()}"
        opened: list[ReplicatedStore] = []

        async def open_store(name: str) -> ReplicatedStore:
            opened.append(await join_etcd(tmp_path / name, EtcdLog(EtcdClient([url]), prefix)))
            return opened[-1]

        yield open_store
        for store in opened:
            await store.close()


@pytest.mark.slow_cases
@pytest.mark.parametrize(
    "limits",
    [
        {"etcd.source.CHECKPOINT_AFTER": 5, "etcd.checkpoints.RETAINED_WRITES": 2},
        {"etcd.checkpoints.MAX_DATABASE_BYTES": 1},
    ],
    ids=["many writes", "large writes"],
)
async def test_a_node_joins_by_a_checkpoint_after_old_writes_are_deleted(
    join: Callable[[str], Any], monkeypatch: pytest.MonkeyPatch, limits: dict[str, int]
) -> None:
    for name, limit in limits.items():
        monkeypatch.setattr(f"trunkline.replication.{name}", limit)
    first = await join("first")
    await write(first, *range(8))
    await first.prune_history(before=0.0)
    await write(first, 8)
    second = await join("second")
    assert await body(second) == [{"n": 8}]
    assert await second.revision() == 9


@pytest.mark.slow
async def test_a_write_larger_than_etcd_takes_at_once_is_whole_at_every_node(join: Callable[[str], Any]) -> None:
    first = await join("first")
    second = await join("second")
    large = {"text": "x" * 3_000_000}
    await first.write([Edit("pool", "a", large), Edit("pool", "b", {})], at=1.0, **ACCOUNT)
    await holds(second, [large, {}])


@pytest.mark.slow
async def test_parts_that_a_failed_node_has_left_in_etcd_are_deleted(
    join: Callable[[str], Any], monkeypatch: pytest.MonkeyPatch
) -> None:
    """Not those of a large write, or of all documents."""
    monkeypatch.setattr(etcd_checkpoints, "ORPHANED_AFTER", 0.0)
    first = await join("first")
    large = {"text": "x" * 1_500_000}
    await write(first, 1)
    await first.source.shared.checkpoints.save(await copy_of(first))
    await first.write([Edit("pool", "b", large)], at=1.0, **ACCOUNT)
    log = first.source.shared
    lost = await log._values.put_parts(b"x")
    for count in (3, 2):
        await log.checkpoints.delete_orphaned_parts()
        assert len(await log._values.all_parts()) == count
    assert not await log._values.parts(**lost)
    assert await body(await join("second")) == [{"n": 1}, large]


@pytest.mark.slow
async def test_no_write_is_lost_when_etcd_was_made_anew(tmp_path: Path) -> None:
    """The remedy in the message: the documents of one node are moved, and all others go on with what they have."""
    with running_etcd(tmp_path / "etcd") as url:

        async def start(name: str, prefix: str) -> ReplicatedStore:
            return await join_etcd(tmp_path / name, EtcdLog(EtcdClient([url]), f"/{prefix}"))

        first = await start("first", "lost")
        second = await start("second", "lost")
        await write(first, 1, 2)
        await holds(second, [{"n": 2}])
        await second.close()
        await write(first, 3)
        await first.close()

        first = await start("first", "empty")
        assert "move-store" in await problem(first)
        await first.close()
        await asyncio.to_thread(
            move_store, tmp_path / "first", EtcdUrl.parse(f"{url.replace('http', 'etcd')}/moved"), dry_run=False
        )
        first = await start("first", "moved")
        second = await start("second", "moved")
        await write(first, 4)
        await holds(second, [{"n": 4}])
        for store in (first, second):
            await store.close()
