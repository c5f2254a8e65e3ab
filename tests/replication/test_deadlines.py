"""Every request to the store ends and names what it waited for, and no loop repeats a step that achieves nothing."""

import asyncio
import shutil
import threading
from collections.abc import AsyncIterator, Awaitable, Callable
from pathlib import Path
from typing import Any

import pytest

from tests.replication.replicated_stores import pools, write
from tests.support.etcd_process import running_etcd
from tests.support.memory_store import MemoryStore
from tests.support.ports import free_port
from tests.support.store_primary import StorePrimary, follow, join_etcd, problem
from tests.support.waiting import wait_until
from trunkline.errors import Conflict, StoreNotWritable, WriteTimeout
from trunkline.replication import replicated_store
from trunkline.replication.etcd.client import EtcdClient, EtcdWatch
from trunkline.replication.etcd.log import EtcdLog
from trunkline.replication.etcd.transaction import Range
from trunkline.replication.replicated_store import ReplicatedStore
from trunkline.replication.source import Writes
from trunkline.store.contract import IdempotencyKey

pytestmark = pytest.mark.anyio

NEVER = 60.0
"""Seconds after which something counts as not happening at all."""

REQUESTS: dict[str, Callable[[ReplicatedStore], Awaitable[object]]] = {
    "write": lambda store: write(store, 2),
    "catch up": lambda store: store.catch_up(),
    "look up a client token": lambda store: store.written_with(IdempotencyKey.of("key", b"")),
}


async def hang(*_: object) -> Any:
    await asyncio.Event().wait()


async def join(path: Path, url: str) -> ReplicatedStore:
    return await join_etcd(path, EtcdLog(EtcdClient([url]), "/trunkline"))


@pytest.fixture
async def replica(tmp_path: Path) -> AsyncIterator[Any]:
    primary = MemoryStore()
    await write(primary, 1)
    store = await follow(tmp_path / "copy", StorePrimary(primary))
    yield store
    await store.close()


@pytest.fixture
def impatient(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(replicated_store, "WRITE_TIMEOUT", 0.01)


@pytest.mark.usefixtures("impatient")
@pytest.mark.parametrize("request_name", REQUESTS)
async def test_request_to_a_primary_that_hangs_ends_and_names_the_primary(replica: Any, request_name: str) -> None:
    replica.source.write = replica.source.revision = replica.source.written_with = hang
    with pytest.raises(WriteTimeout, match="the primary does not respond in time"):
        await REQUESTS[request_name](replica)


@pytest.mark.usefixtures("impatient")
async def test_write_during_a_promotion_that_hangs_ends(replica: ReplicatedStore) -> None:
    replica.writable.clear()
    with pytest.raises(WriteTimeout, match="still deciding which one is the primary"):
        await write(replica, 2)


@pytest.mark.usefixtures("impatient")
async def test_write_to_a_disk_that_hangs_ends_and_names_the_disk(replica: ReplicatedStore) -> None:
    async with replica.not_following():
        replica.follow(None)
    disk_works = threading.Event()
    stalled = asyncio.create_task(replica.local._run(disk_works.wait))
    try:
        await wait_until(lambda: replica.local.is_stalled)
        with pytest.raises(WriteTimeout, match="the disk or by another program"):
            await write(replica, 2)
    finally:
        disk_works.set()
        await stalled


async def test_promotion_gives_up_on_a_node_that_does_not_send_its_newer_writes(replica: ReplicatedStore) -> None:
    class Withholding(StorePrimary):
        async def writes(self, after: int, digest: str) -> Writes:
            return Writes(())

    ahead = MemoryStore()
    await write(ahead, 1, 2)
    with pytest.raises(Conflict, match="sends neither these writes nor"):
        await replica.local_copy.take_writes(Withholding(ahead))


@pytest.mark.slow
@pytest.mark.parametrize("loss", ["emptied", "restored"])
@pytest.mark.parametrize("next_request", ["write", "check"])
async def test_etcd_that_lost_writes_is_refused_with_the_remedy(tmp_path: Path, loss: str, next_request: str) -> None:
    port = free_port()
    data = tmp_path / "etcd"
    backup = tmp_path / "backup"
    with running_etcd(data, port) as url:
        writer = await join(tmp_path / "store", url)
        await write(writer, 1)
        if loss == "restored":
            shutil.copytree(data, backup)
        await write(writer, 2, 3)
        await writer.close()
        store = await join(tmp_path / "store", url)
    with running_etcd(backup, port):  # the event loop has not run meanwhile, so the store has noticed nothing
        if next_request == "check":
            assert "trunkline nodes move-store" in await problem(store)
        for _ in range(2):
            with pytest.raises(StoreNotWritable, match="trunkline nodes move-store"):
                await write(store, 4)
        assert await pools(store) == [1, 2, 3]
        await store.close()


@pytest.mark.slow
async def test_watch_forgets_the_revisions_of_an_etcd_that_lost_its_data(tmp_path: Path) -> None:
    """Otherwise each wait would end at once, and the node would poll etcd without a pause."""
    port = free_port()
    with running_etcd(tmp_path / "first", port) as url:
        client = EtcdClient([url])
        watch = EtcdWatch(client, "/key")
        for value in (b"1", b"2", b"3"):
            await client.put("/key", value)
        await watch.wait((await client.get("/key")).changed, NEVER)
    with running_etcd(tmp_path / "second", port):
        await client.put("/key", b"1")
        waiting = asyncio.create_task(watch.wait((await client.get("/key")).changed + 1, NEVER))
        await client.get("/key")
        assert not waiting.done()
        await client.put("/key", b"2")
        await waiting
        await watch.close()
        await client.close()


@pytest.mark.slow
async def test_writes_that_were_deleted_in_etcd_are_a_problem(tmp_path: Path) -> None:
    with running_etcd(tmp_path / "etcd") as url:
        behind = await join(tmp_path / "behind", url)
        await write(behind, 1)
        await behind.close()
        ahead = await join(tmp_path / "ahead", url)
        await write(ahead, 2, 3)
        await ahead.close()
        operator = EtcdClient([url])
        await operator.delete(Range(f"/trunkline/writes/{2:016d}"))
        await operator.close()
        behind = await join(tmp_path / "behind", url)
        assert "sends neither these writes nor a newer configuration" in await problem(behind)
        await behind.close()
