"""Two nodes that write to the same documents at the same time: `near` is always faster than `far`."""

import asyncio
from collections.abc import AsyncIterator, Awaitable, Callable
from contextlib import AsyncExitStack, asynccontextmanager
from functools import partial
from pathlib import Path
from typing import Any
from uuid import uuid4

from tests.support import given
from tests.support.in_process_node import UP, NodeHarness, two_names
from tests.support.store_primary import StorePrimary, follow, join_etcd
from trunkline.node.node import Node
from trunkline.replication.etcd.client import EtcdClient
from trunkline.replication.etcd.log import EtcdLog
from trunkline.replication.history import write_for_other
from trunkline.replication.mesh import make_offered_writes
from trunkline.replication.replicated_store import ReplicatedStore
from trunkline.replication.source import WriteRequest
from trunkline.store.contract import Recheck, Store
from trunkline.store.document_codec import edit_of

UNUSED = given.pool("Unused", ["left"])
Change = Callable[[Node], Awaitable[Any]]


class Writers:
    """What is in `first` is written at `near` after `far` has checked its next write, and before that is made."""

    near: Node
    far: Node

    def __init__(self) -> None:
        self.first: list[Change] = []

    async def write_first(self) -> None:
        due = self.first
        self.first = []
        for change in due:
            await change(self.near)

    async def agree(self) -> None:
        """Returns when both have the same documents."""
        revision = max(self.near.stored.revision, self.far.stored.revision)
        for node in (self.near, self.far):
            assert await node.answers.revisions.wait_for(revision, published=False)
        assert self.near.stored.documents == self.far.stored.documents


class OpenedBy:
    """A store for a NodeHarness."""

    def __init__(self, open_store: Callable[[], Awaitable[Store]]) -> None:
        self.open = open_store


class PrimaryInProcess(StorePrimary):
    """Executes writes as the API of a primary does."""

    def __init__(self, harness: NodeHarness, writers: Writers) -> None:
        super().__init__(harness.store)
        self.node = harness.node
        self.writers = writers

    async def write(self, request: WriteRequest, recheck: Recheck | None = None) -> int:
        await self.writers.write_first()
        return await write_for_other(self.node, request)


@asynccontextmanager
async def with_primary(folder: Path) -> AsyncIterator[Writers]:
    """`near` is the primary, `far` its replica. They begin with `two_names` and a pool that nobody uses."""
    writers = Writers()
    near = _harness(folder / "near", None)
    await near.put(*two_names(), UNUSED)
    primary = PrimaryInProcess(near, writers)
    far = _harness(folder / "far", lambda: follow(folder / "far" / "copy", primary))
    async with _running(writers, near, far):
        yield writers


@asynccontextmanager
async def over_etcd(folder: Path, url: str) -> AsyncIterator[Writers]:
    """Both are equal. Whatever is in `first` is written while a write of `far` is on its way to etcd."""
    writers = Writers()
    prefix = f"/{uuid4()}"

    async def join(name: str) -> ReplicatedStore:
        log = EtcdLog(EtcdClient([url]), prefix)
        if name == "far":
            log.append = partial(_append_late, writers, log.append)  # type: ignore[method-assign]
        return await join_etcd(folder / name / "copy", log)

    near, far = (_harness(folder / name, partial(join, name)) for name in ("near", "far"))
    store = await join("near")
    await store.write([*map(edit_of, (*two_names(), UNUSED))], by="a test", why="", at=0.0)
    await store.close()
    async with _running(writers, near, far):
        helping = asyncio.create_task(make_offered_writes(near.node))
        yield writers
        helping.cancel()
        await asyncio.wait({helping})


async def _append_late(writers: Writers, append: Callable[..., Awaitable[Any]], *asked: Any) -> Any:
    await writers.write_first()
    return await append(*asked)


def _harness(folder: Path, open_store: Callable[[], Awaitable[Store]] | None) -> NodeHarness:
    folder.mkdir()
    store: Any = OpenedBy(open_store) if open_store else None
    harness = NodeHarness(folder, store, place=folder.name)
    for endpoint in ("192.0.2.1", "192.0.2.2"):
        harness.prober.set_result(endpoint, UP)
    return harness


@asynccontextmanager
async def _running(writers: Writers, near: NodeHarness, far: NodeHarness) -> AsyncIterator[None]:
    writers.near = near.node
    writers.far = far.node
    async with AsyncExitStack() as stack:
        for node in (near, far):
            await stack.enter_async_context(node.running())
            await node.first_checks()
        yield
