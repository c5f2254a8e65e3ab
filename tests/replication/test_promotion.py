"""A promoted node goes on where the old primary ended, and no write disappears unnoticed."""

import asyncio
from collections.abc import Callable
from pathlib import Path
from typing import Any

import pytest
import yaml

from tests.replication.replicated_stores import ACCOUNT, Connections, pools, promotion, write
from tests.support import store_primary
from tests.support.memory_store import MemoryStore
from tests.support.store_primary import StorePrimary, problem
from tests.support.waiting import wait_until
from trunkline.documents.node_documents import STEP, Promotion, SerialSkip
from trunkline.errors import Conflict, StoreNotWritable, StoreReplaced, StoreUnreadable, Unauthorized
from trunkline.replication import history, roles
from trunkline.replication.replicated_store import ReplicatedStore
from trunkline.replication.unreplicated import saved_writes
from trunkline.store.contract import Edit, IdempotencyKey, Store

pytestmark = pytest.mark.anyio


async def learned(store: ReplicatedStore, last: Promotion) -> None:
    """Returns when the store has that promotion."""
    async with asyncio.timeout(20):
        while store.roles.promotion != last:
            await store.roles.moved.wait()


async def test_planned_switch_keeps_every_write_and_lasts_over_a_restart(join: Callable[..., Any]) -> None:
    first = await join("ns1")
    second = await join("ns2", "ns1")
    third = await join("ns3", "ns1")
    writing = [asyncio.create_task(write(first, number)) for number in range(20)]
    await first.roles.hand_over(promotion("ns2"), promotion("ns1", 2))
    await asyncio.gather(*writing)
    await learned(third, promotion("ns2"))
    await write(first, 20)
    await write(second, 21)
    for store in (first, second, third):
        await store.catch_up()
        assert await pools(store) == [*range(22)]
    second = await join("ns2", "ns1")
    first = await join("ns1")
    await write(first, 22)
    assert await pools(second) == [*range(23)]
    assert saved_writes(first.local.path.parent) == {}


@pytest.mark.parametrize("moment", ["before the last write", "before the question", "before the answer"])
async def test_one_node_is_the_primary_when_the_connection_breaks_during_a_switch(
    join: Callable[..., Any], connections: Connections, monkeypatch: pytest.MonkeyPatch, moment: str
) -> None:
    monkeypatch.setattr(roles, "HANDOVER_TIMEOUT", 0.5)
    first = await join("ns1")
    second = await join("ns2", "ns1")
    third = await join("ns3", "ns1")
    await write(first, 1)
    await second.catch_up()

    was_cut = asyncio.Event()
    wait_for_successor = first.roles._wait_for_successor

    def cut(*arguments: object) -> None:
        connections.cut("ns1", "ns2")
        was_cut.set()

    async def wait_after_the_cut(wanted: Promotion) -> bool:
        """The short timeout must not end before the moment has come."""
        await wait_until(was_cut.is_set)
        return await wait_for_successor(wanted)

    monkeypatch.setattr(first.roles, "_wait_for_successor", wait_after_the_cut)
    connections.before["take_over"] = cut if moment == "before the question" else lambda *_: None
    connections.after["take_over"] = cut if moment == "before the answer" else lambda *_: None
    if moment == "before the last write":
        cut()
    with pytest.raises(Conflict, match="ns2") as refusal:
        await first.roles.hand_over(promotion("ns2"), promotion("ns1", 2))
    assert not second.roles.is_primary
    if moment == "before the answer":
        assert "as soon as it reaches ns1" in str(refusal.value)
        connections.repair()
        await wait_until(lambda: second.roles.is_primary)
    else:
        assert "ns1 is still the primary" in str(refusal.value)
        await write(first, 2)
        connections.repair()
        await wait_until(lambda: second.roles.promotion == promotion("ns1", 2))
    for store in (first, second, third):
        await third.roles.learn(first.roles.promotion)
        await write(store, 3)
        await store.catch_up()
        assert store.roles.is_primary == (store.roles.promotion.node == store.roles.node)
    assert [store.roles.is_primary for store in (first, second, third)].count(True) == 1


async def test_old_primary_takes_over_the_new_documents_and_saves_its_own(join: Callable[..., Any]) -> None:
    first = await join("ns1")
    await write(first, 1)
    second = await join("ns2", "ns1")
    await second.close()
    await write(first, 2, 3)
    await first.close()
    second = await join("ns2", "ns1")
    await second.roles.promote(promotion("ns2"))
    await write(second, 4)

    first = await join("ns1")
    watching = asyncio.ensure_future(anext(first.watch(await first.revision())))
    await first.roles.learn(promotion("ns2"))
    assert await pools(first) == [1, 4]
    with pytest.raises(StoreReplaced):
        await watching
    ((file, count),) = saved_writes(first.local.path.parent).items()
    assert file.stat().st_mode & 0o077 == 0  # it may contain passwords
    assert count == 2
    assert yaml.safe_load(file.read_text()) == {"pools": [{"name": "2"}, {"name": "3"}]}
    assert "ann, a test: pool 2" in file.read_text()


async def test_only_a_promotion_without_the_old_primary_skips_serials(join: Callable[..., Any]) -> None:
    first = await join("ns1")
    second = await join("ns2", "ns1")
    third = await join("ns3", "ns1")
    await first.roles.promote(promotion("ns2"))
    await learned(second, promotion("ns2"))
    assert await skipped(second) == {"term": 1}
    await third.roles.promote(promotion("ns3", term=2))
    assert await skipped(third) == {"term": 2, "skipped": STEP}


async def skipped(store: Store) -> dict[str, Any]:
    (document,) = (await store.read(SerialSkip.kind)).documents
    return {**document.body}


async def test_old_primary_refuses_writes_if_nobody_knows_where_the_new_one_is(join: Callable[..., Any]) -> None:
    first = await join("ns1")
    await write(first, 1)
    await first.roles.learn(promotion("ns2", url=""))
    for store in (first, await join("ns1")):
        with pytest.raises(StoreNotWritable, match=r"ns2 is the primary now.*--follow"):
            await write(store, 2)


class Stranger(StorePrimary):
    """A primary that does not know the token of its replica."""

    def __init__(self, store: Store, shown: int | None) -> None:
        super().__init__(store)
        self._shown = shown

    async def writes(self, after: int, digest: str) -> Any:
        raise Unauthorized("this token is not known to the node")

    async def public_revision(self) -> int | None:
        return self._shown


@pytest.mark.parametrize(
    ("shown", "remedy"),
    [(1, "promote --force"), (3, "token create"), (None, "token create")],
    ids=["a new store", "a revoked token", "an unknown revision"],
)
async def test_replica_distinguishes_a_lost_store_from_a_revoked_token(
    tmp_path: Path, shown: int | None, remedy: str
) -> None:
    """With a new token it would follow an empty store."""
    store = MemoryStore()
    await write(store, 1, 2, 3)
    replica = await store_primary.join(tmp_path / "store", "ns2", "ns1", lambda url: Stranger(store, shown))
    assert remedy in await problem(replica)
    assert await pools(replica) == [1, 2, 3]
    await replica.close()


async def test_new_replica_has_the_whole_history(join: Callable[..., Any], monkeypatch: pytest.MonkeyPatch) -> None:
    """If it replaces a lost primary, nothing else is left of it."""
    monkeypatch.setattr(history, "MAX_CHANGES", 2)
    primary = await join("a")
    await write(primary, 1, 2, 3)
    await primary.write([Edit("pool", str(number), None) for number in (1, 2, 3)], **ACCOUNT)
    await write(primary, 4)
    replica = await join("b", follow="a")
    await wait_until(replica.first_revision, lambda revision: revision <= 1)
    assert await replica.history() == await primary.history()
    for revision in range(6):
        assert await replica.read_at(revision) == await primary.read_at(revision)


async def test_request_that_is_sent_again_after_a_promotion_is_not_executed_again(join: Callable[..., Any]) -> None:
    """A second execution would replace what was written since."""
    first = await join("ns1")
    second = await join("ns2", "ns1")
    late = IdempotencyKey("late", "z")
    used = [IdempotencyKey(name, name) for name in ("a", "same as before", "b")]
    for token, body in zip(used, ({"n": 1}, {"n": 1}, {"n": 2}), strict=True):
        revision = await first.write([Edit("pool", "a", body)], **ACCOUNT, idempotency_key=token)
    await second.catch_up()
    await first.write([Edit("pool", "a", {"n": 2})], **ACCOUNT, idempotency_key=late)
    third = await join("ns3", "ns1")  # it copies all documents, not each write
    await first.roles.hand_over(promotion("ns2"), promotion("ns1", 2))
    for store in (second, third):
        if store is third:
            await store.roles.promote(promotion("ns3", 3))
        for token in (*used, late):
            assert await store.written_with(token)
            assert await store.write([Edit("pool", "a", {"n": 1})], **ACCOUNT, idempotency_key=token) <= revision
        assert (await store.read("pool")).documents[0].body == {"n": 2}
        with pytest.raises(Conflict, match="another request"):
            await store.written_with(IdempotencyKey("a", "other"))


async def test_replica_that_learns_of_a_second_promotion_saves_no_writes_as_its_own(join: Callable[..., Any]) -> None:
    """The replica shares the write of the first promotion with all nodes."""
    first = await join("ns1")
    second = await join("ns2", "ns1")
    third = await join("ns3", "ns1")
    await write(first, 1)
    await first.roles.hand_over(promotion("ns2"), promotion("ns1", 2))
    await write(second, 2)
    await third.catch_up()
    await first.catch_up()
    await first.roles.promote(promotion("ns1", 3))
    for store in (second, third):
        await store.roles.learn(promotion("ns1", 3))
        assert saved_writes(store.local.path.parent) == {}
        assert await pools(store) == [1, 2]


async def test_write_does_not_wait_forever_after_a_failed_promotion(
    join: Callable[..., Any], monkeypatch: pytest.MonkeyPatch
) -> None:
    async def fail() -> None:
        raise StoreUnreadable("the disk is damaged")

    store = await join("a")
    monkeypatch.setattr(store, "start", fail)
    with pytest.raises(StoreUnreadable):
        await store.roles.promote(promotion("a"))
    async with asyncio.timeout(10):
        await write(store, 1)
