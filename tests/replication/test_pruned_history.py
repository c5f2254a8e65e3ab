"""A node keeps or saves the writes that only it has, also if the history no longer shows the last promotion."""

import math
import shutil
from collections.abc import Callable
from pathlib import Path
from typing import Any

import pytest
import yaml

from tests.replication.replicated_stores import ACCOUNT, Connections, pools, promotion, write
from tests.support.waiting import wait_until
from trunkline.documents.token import Token
from trunkline.errors import StoreNotWritable
from trunkline.node.storage.unwritten_file import UNWRITTEN, read_unwritten
from trunkline.replication.promote import OtherNodes
from trunkline.replication.replicated_store import ReplicatedStore
from trunkline.replication.unreplicated import save_writes, saved_writes
from trunkline.store.contract import Edit, StoredChange, Write
from trunkline.store.document_codec import edit_of

pytestmark = pytest.mark.anyio

Join = Callable[..., Any]


async def prune(*stores: ReplicatedStore) -> None:
    """Leaves only the last write in the history."""
    for store in stores:
        await store.prune_history(math.inf)
        assert len(await store.history(limit=10)) == 1


def saved_text(store: ReplicatedStore) -> str:
    return "".join(path.read_text() for path in saved_writes(store.local.path.parent))


def saved_pools(store: ReplicatedStore) -> list[int]:
    sections = yaml.safe_load(saved_text(store)) or {}
    return sorted(int(body["name"]) for body in sections.get("pools", ()))


async def until_same(store: ReplicatedStore, primary: ReplicatedStore) -> None:
    async def is_same() -> bool:
        return await store.read() == await primary.read()

    await wait_until(is_same)


@pytest.fixture
async def restored(join: Join, tmp_path: Path) -> tuple[ReplicatedStore, ReplicatedStore]:
    """Long after its promotion, the primary ns1 has a backup with pool 1. The replica ns2 has pools 2 and 3 too."""
    first = await join("ns1")
    await first.roles.promote(promotion("ns1"))
    await write(first, 1)
    await prune(first)
    await first.close()
    backup = shutil.copy(first.local.path, tmp_path / "backup")
    first = await join("ns1")
    second = await join("ns2", "ns1")
    await write(first, 2, 3)
    await until_same(second, first)
    await first.close()
    for path in first.local.path.parent.iterdir():
        path.unlink()
    shutil.copy(backup, first.local.path)
    return await join("ns1"), second


async def test_a_restored_primary_refuses_writes_and_its_promotion_takes_the_newer_ones(
    restored: tuple[ReplicatedStore, ReplicatedStore],
) -> None:
    first, second = restored
    others = {"ns2": first.roles.node_at("ns2")}
    await first.roles.compare(others)
    with pytest.raises(StoreNotWritable, match="old backup"):
        await write(first, 4)
    await OtherNodes(first.roles, others).take_writes(promotion("ns1", 2))
    await first.roles.promote(promotion("ns1", 2))
    await until_same(second, first)
    assert (await pools(second), saved_text(second)) == ([1, 2, 3], "")


async def test_a_replica_that_copies_everything_again_saves_what_the_primary_has_lost(
    restored: tuple[ReplicatedStore, ReplicatedStore],
) -> None:
    first, second = restored
    await write(first, 4, 5)  # before it has reached the replica
    await second.copy_again()
    assert (await pools(second), saved_pools(second)) == ([1, 4, 5], [2, 3])
    assert "ann, a test: pool 2" in saved_text(second)


@pytest.mark.slow_cases
@pytest.mark.parametrize("later", [(), (7, 8, 9, 10)], ids=["ahead", "behind"])
@pytest.mark.parametrize("pruned", [("ns1",), ("ns2",), ("ns1", "ns2")], ids=" and ".join)
async def test_a_former_primary_that_returns_much_later_saves_its_own_writes(
    join: Join, connections: Connections, pruned: tuple[str, ...], later: tuple[int, ...]
) -> None:
    first = await join("ns1")
    token = Token(name="leaked", hash="0" * 64, created=1.0)
    await first.write([edit_of(token)], **ACCOUNT)
    await write(first, 1, 2)
    second = await join("ns2", "ns1")
    connections.cut("ns1", "ns2")
    await first.write([Edit("pool", "2", None)], **ACCOUNT)
    await first.write([Edit("token", "leaked", None)], **ACCOUNT)
    await write(first, 3, 4)
    await second.roles.promote(promotion("ns2"))
    await write(second, 6, *later)
    await prune(*(connections.running[name] for name in pruned))
    connections.repair()
    await first.roles.learn(promotion("ns2"))
    await until_same(first, second)
    assert saved_pools(first) == [3, 4]
    assert "pool 2 deleted" in saved_text(first)
    assert [change.token for change in read_unwritten(first.local.path.with_name(UNWRITTEN))] == [token]


async def test_a_replica_that_was_only_away_saves_nothing(join: Join, connections: Connections) -> None:
    first = await join("ns1")
    await write(first, 1, 2, 3)
    second = await join("ns2", "ns1")
    connections.cut("ns1", "ns2")
    await first.write([Edit("pool", "1", None), Edit("pool", "2", {"name": "2", "remark": "newer"})], **ACCOUNT)
    await write(first, 4)
    await prune(first)
    connections.repair()
    await until_same(second, first)
    assert (await pools(second), saved_text(second)) == ([2, 3, 4], "")


def test_a_second_attempt_saves_the_same_writes_no_second_time(tmp_path):
    writes = [Write(7, 0.0, "local", "", (StoredChange("pool", "P", None, {"name": "P"}),))]
    for _ in range(2):
        save_writes(tmp_path, writes, "ns1")
    assert list(saved_writes(tmp_path).values()) == [1]
