"""An old backup at the primary replaces nothing newer before an operator decides."""

import shutil
from collections.abc import Callable
from pathlib import Path
from typing import Any

import pytest

from tests.replication.replicated_stores import ACCOUNT, Connections, pools, promotion, write
from trunkline.documents.node_documents import ClusterNode
from trunkline.errors import StoreNotWritable
from trunkline.replication import roles
from trunkline.replication.promote import OtherNodes
from trunkline.replication.replicated_store import ReplicatedStore
from trunkline.replication.unreplicated import saved_writes
from trunkline.store.document_codec import edit_of

pytestmark = pytest.mark.anyio


@pytest.fixture(params=[False, True], ids=["before any promotion", "after one"])
async def restored(request: pytest.FixtureRequest, join: Callable[..., Any], tmp_path: Path) -> Any:
    """The primary ns1 with the backup that was made after its first write, and the replica ns2, which has three."""
    first = await join("ns1")
    await write(first, 1)
    await first.close()
    backup = tmp_path / "backup"
    shutil.copy(first.local.path, backup)
    first = await join("ns1")
    second = await join("ns2", "ns1")
    if request.param:
        await first.roles.hand_over(promotion("ns2"), None)
        await second.roles.hand_over(promotion("ns1", 2), None)
    await write(first, 2, 3)
    await second.catch_up()
    await first.close()
    put_back(backup, first.local.path)
    return await join("ns1"), second


def put_back(backup: Path, store: Path) -> None:
    for path in store.parent.iterdir():
        path.unlink()
    shutil.copy(backup, store)


async def test_primary_with_an_old_backup_refuses_writes_until_an_operator_decides(
    restored: tuple[ReplicatedStore, ReplicatedStore], connections: Connections
) -> None:
    first, second = restored
    others = {"ns2": first.roles.node_at("ns2")}
    await first.roles.compare(others)
    with pytest.raises(
        StoreNotWritable, match=r"ns2 has revision.*`trunkline nodes promote`.*`trunkline nodes promote --force`"
    ):
        await write(first, 4)
    with pytest.raises(StoreNotWritable, match="old backup"):
        await first.check()
    assert await pools(first) == [1]

    connections.cut("ns1", "ns2")
    await first.roles.compare(others)
    with pytest.raises(StoreNotWritable):
        await write(first, 4)
    await write_after_promotion(first, second, connections)


async def write_after_promotion(first: ReplicatedStore, second: ReplicatedStore, connections: Connections) -> None:
    """`trunkline nodes promote` takes the newer documents."""
    connections.repair()
    nodes = OtherNodes(first.roles, {"ns2": first.roles.node_at("ns2")})
    last = await nodes.newest_promotion()
    wanted = promotion("ns1", last.term + 1 if last else 1)
    await nodes.take_writes(wanted)
    await first.roles.promote(wanted)
    await first.roles.compare({"ns2": first.roles.node_at("ns2")})
    await write(first, 4)
    await second.catch_up()
    assert await pools(first) == await pools(second) == [1, 2, 3, 4]


async def test_writes_that_a_restored_node_makes_by_itself_wait_for_the_other_nodes(
    join: Callable[..., Any], monkeypatch: pytest.MonkeyPatch
) -> None:
    """Such as the serials of its zones: they would differ from the writes of the others."""
    first = await join("ns1")
    second = await join("ns2")
    nodes = [ClusterNode(name=name, url=url, joined=1.0) for name, url in (("ns1", ""), ("ns2", "ns2"))]
    for store in (first, second):
        await store.write(list(map(edit_of, nodes)), **ACCOUNT)
    await write(second, 2)
    monkeypatch.setattr(roles, "CONFIRMATION_DELAY", 0.0)
    first = await join("ns1")
    with pytest.raises(StoreNotWritable, match="old backup"):
        await write(first, 3)


@pytest.mark.slow_cases
@pytest.mark.parametrize("own", [(), (5,), (5, 6, 7)], ids=["no write", "one write", "as many writes"])
async def test_forced_promotion_keeps_the_backup_everywhere(
    restored: tuple[ReplicatedStore, ReplicatedStore], own: tuple[int, ...]
) -> None:
    """The backup is kept even if the restored node took writes before anybody noticed."""
    first, second = restored
    await write(first, *own)
    others = {"ns2": first.roles.node_at("ns2")}
    await first.roles.compare(others)
    last = await OtherNodes(first.roles, others, force=True).newest_promotion()
    await first.roles.promote(promotion("ns1", last.term + 1 if last else 1))
    await first.roles.compare(others)  # ns2 does not know yet that it gives up its writes
    await write(first, 4)
    assert first.roles.promotion
    await second.roles.learn(first.roles.promotion)
    await second.catch_up()
    assert await pools(first) == await pools(second) == sorted([1, 4, *own])
    assert sum(saved_writes(second.local.path.parent).values()) == 2


async def test_a_promotion_just_after_the_search_for_one_saves_only_real_writes(restored, monkeypatch) -> None:
    first, second = restored
    give_up_own_writes = roles.give_up_own_writes

    async def too_early(store, primary):
        monkeypatch.setattr(roles, "give_up_own_writes", give_up_own_writes)
        await first.roles.promote(promotion("ns1", 3))
        return False

    async with second.not_following():
        await write(first, 5)
        monkeypatch.setattr(roles, "give_up_own_writes", too_early)
        await second.roles.copy_next()
    assert await pools(second) == [1, 5]
    assert sum(saved_writes(second.local.path.parent).values()) == 2
