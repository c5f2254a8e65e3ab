"""Stores that follow another one in the same process, without a network between them, or etcd."""

from collections.abc import Callable
from dataclasses import fields
from pathlib import Path
from typing import Any

from tests.support.waiting import wait_until
from trunkline.documents.node_documents import Promotion
from trunkline.errors import StoreNotWritable, StoreUnreadable
from trunkline.replication.etcd.log import EtcdLog
from trunkline.replication.etcd.source import EtcdSource
from trunkline.replication.history import copy_of, earlier_writes, is_known, next_writes, promotions, used_tokens
from trunkline.replication.replicated_store import ReplicatedStore
from trunkline.replication.roles import NodeRoles
from trunkline.replication.source import Copy, SentWrite, WriteRequest, Writes
from trunkline.store.contract import Recheck, Store, Write
from trunkline.store.sqlite.store import SqliteStore


class StorePrimary:
    """A primary that replicas call directly, without a network."""

    name = "the primary"

    def __init__(self, store: Any) -> None:
        self.store = store
        self.written_with = store.written_with
        self.revision = store.revision

    async def refusal(self) -> None:
        """This primary has no reason to refuse a replica."""

    async def close(self) -> None:
        """Leaves the store open, because the node that owns it closes it."""

    async def write(self, request: WriteRequest, recheck: Recheck | None = None) -> int:
        arguments = {field.name: getattr(request, field.name) for field in fields(request)}
        del arguments["rechecked"], arguments["judged"]  # a store does not check documents
        arguments["idempotency_key"] = arguments.pop("token")
        return await self.store.write(**arguments)

    async def copy(self) -> Copy:
        return await copy_of(self.store)

    async def whole_writes(self, after: int, digest: str) -> Writes:
        return await self.writes(after, digest, diffs=False)

    async def writes(self, after: int, digest: str, *, diffs: bool = True) -> Writes:
        if not await is_known(self.store, after, digest):
            return Writes((), forgotten=True)
        async for _ in self.store.watch(after):
            writes = await next_writes(self.store, after, diffs=diffs)
            return Writes(writes, tokens=await used_tokens(self.store, after, writes))
        raise StoreUnreadable("closed")

    async def require_write(self, revision: int, digest: str) -> None:
        await is_known(self.store, revision, digest)

    async def earlier_writes(self, before: int, *, diffs: bool) -> tuple[SentWrite, ...]:
        return await earlier_writes(self.store, before, diffs=diffs)

    async def promotions(self) -> tuple[Write, ...]:
        return await promotions(self.store)

    async def exchange_promotion(self, promotion: Promotion | None) -> Promotion | None:
        roles = self.store.roles
        if promotion and promotion.node != roles.node and promotion.replaces(roles.promotion):
            await roles.learn(promotion)
        return roles.promotion

    async def promote(self, name: str) -> int:
        return await self.store.hand_over_to(name)

    async def take_over(self, promotion: Promotion) -> Promotion | None:
        self.store.roles.release(promotion)
        return self.store.roles.promotion


async def present_problem(store: Store) -> str:
    """Why the store does not accept writes now; empty if it takes them."""
    try:
        await store.check()
    except StoreNotWritable as error:
        return str(error)
    return ""


async def problem(store: Store) -> str:
    """Why the store cannot be followed, once that is known."""
    return await wait_until(lambda: present_problem(store))


async def follow(path: Path, source: Any) -> ReplicatedStore:
    """The store of a node that copies these documents."""
    store = ReplicatedStore(SqliteStore.open(path))
    store.follow(source)
    await store.start()
    return store


async def join(path: Path, name: str, primary: str, connect: Callable[[str], Any]) -> ReplicatedStore:
    """The store of a primary, or of a replica if it is given the URL of one."""
    store = ReplicatedStore(SqliteStore.open(path))
    store.roles = NodeRoles(store, name, primary, connect)
    await store.roles.start()
    return store


async def join_etcd(path: Path, log: EtcdLog) -> ReplicatedStore:
    """The store of a node that shares its documents through etcd."""
    store = ReplicatedStore(SqliteStore.open(path))
    await EtcdSource(log, store).start()
    return store
