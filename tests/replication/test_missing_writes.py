"""A node that replaces a lost primary first takes the writes that the others have."""

from collections.abc import Callable
from typing import Any

import pytest

from tests.replication.replicated_stores import Connections, pools, promotion, write
from trunkline.errors import Conflict, Unauthorized
from trunkline.replication.promote import OtherNodes
from trunkline.replication.replicated_store import ReplicatedStore
from trunkline.replication.unreplicated import saved_writes

pytestmark = pytest.mark.anyio


async def replace_primary(store: ReplicatedStore, name: str, *others: str, force: bool = False) -> set[str]:
    """Promotes the node as `trunkline nodes promote` does; returns who could not be reached."""
    nodes = OtherNodes(store.roles, {name: store.roles.node_at(name) for name in others}, force=force)
    last = await nodes.newest_promotion()
    wanted = promotion(name, last.term + 1 if last else 1)
    await nodes.take_writes(wanted)
    await store.roles.promote(wanted)
    return nodes.silent


@pytest.fixture
async def lagging(join: Callable[..., Any], connections: Connections) -> tuple[ReplicatedStore, ...]:
    """ns2 lacks what ns3 and ns4 have of the primary ns1, which is gone."""
    first = await join("ns1")
    second, third, fourth = [await join(name, "ns1") for name in ("ns2", "ns3", "ns4")]
    await write(first, 1)
    for replica in (second, third, fourth):
        await replica.catch_up()
    connections.cut("ns1", "ns2")
    await write(first, 2)
    await fourth.catch_up()
    connections.cut("ns1", "ns4")
    await write(first, 3, 4)
    await third.catch_up()
    connections.cut("ns1", "ns3")
    return second, third, fourth


async def test_promoted_node_takes_the_writes_that_others_have(
    lagging: tuple[ReplicatedStore, ...], connections: Connections
) -> None:
    second, third, fourth = lagging
    assert await pools(second) == [1]
    assert await replace_primary(second, "ns2", "ns1", "ns3", "ns4") == {"ns1"}
    await write(second, 5)
    for replica in (second, third, fourth):
        await replica.catch_up()
        assert await pools(replica) == [1, 2, 3, 4, 5]
        assert not saved_writes(replica.local.path.parent)


async def test_others_get_no_more_writes_from_a_primary_that_only_they_reach(
    join: Callable[..., Any], connections: Connections
) -> None:
    first = await join("ns1")
    second = await join("ns2", "ns1")
    third = await join("ns3", "ns1")
    await write(first, 1)
    await second.catch_up()
    connections.cut("ns1", "ns2")
    others = OtherNodes(second.roles, {"ns3": second.roles.node_at("ns3")})
    await others.newest_promotion()
    await others.take_writes(promotion("ns2"))
    await write(first, 2)  # nobody gets this one
    await second.roles.promote(promotion("ns2"))
    await third.catch_up()
    assert await pools(third) == [1]
    assert not saved_writes(third.local.path.parent)


@pytest.mark.parametrize("force", [False, True])
@pytest.mark.parametrize("numbers", [(8,), (8, 9, 10)], ids=["as many writes", "more writes"])
async def test_other_history_is_not_replaced_without_force(
    join: Callable[..., Any], connections: Connections, numbers: tuple[int, ...], force: bool
) -> None:
    first = await join("ns1")
    third = await join("ns3")
    await write(first, 1, 2)
    await write(third, 1, *numbers)
    second = await join("ns2", "ns1")
    connections.cut("ns1", "ns2")
    if force:
        await replace_primary(second, "ns2", "ns3", force=True)
    else:
        with pytest.raises(Conflict, match=r"ns3.*differs from.*--force"):
            await replace_primary(second, "ns2", "ns3")
        assert third.roles.promotion is None
    assert await pools(second) == [1, 2]


async def test_node_that_refuses_to_give_its_writes_is_not_ignored(
    lagging: tuple[ReplicatedStore, ...], monkeypatch: pytest.MonkeyPatch
) -> None:
    second = lagging[0]

    async def refuse() -> int:
        raise Unauthorized("this token is not known to the node")

    monkeypatch.setattr(lagging[1], "revision", refuse)
    with pytest.raises(Conflict, match=r"ns3.*token.*--force"):
        await replace_primary(second, "ns2", "ns3", "ns4")
