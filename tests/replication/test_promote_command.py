"""What `trunkline promote` does at a node, by whom it can reach."""

from __future__ import annotations

import asyncio
import time
from collections.abc import Callable
from types import SimpleNamespace
from typing import Any

import pytest

from tests.replication.replicated_stores import Connections, pools, promotion, write
from trunkline.cli.nodes import _render_promoted
from trunkline.documents.config import Config
from trunkline.documents.node_documents import ClusterNode
from trunkline.errors import Conflict, Unreachable
from trunkline.replication.members import Members
from trunkline.replication.promote import promote
from trunkline.replication.replicated_store import ReplicatedStore
from trunkline.results.nodes import Member, NodeRole, Promoted

pytestmark = pytest.mark.anyio

NODES = [ClusterNode(name=name, url=name, joined=1.0) for name in ("ns1", "ns2", "ns3")]


class Command:
    """`trunkline promote` at the node of a store."""

    def __init__(self, store: ReplicatedStore) -> None:
        async def wait_for_revision(revision: int, *, published: bool) -> None:
            """Only the store counts here."""

        config = Config().changed(NODES, [], 1)
        node = {"place": store.roles.node, "config": config, "store": store, "writing": asyncio.Lock()}
        self.node: Any = SimpleNamespace(**node, revisions=SimpleNamespace(wait_for=wait_for_revision))
        self.members = Members(self.node)
        self.members.url = store.roles.node
        self.members.present = self.members.others  # type: ignore[method-assign,assignment]

    async def run(self, name: str = "", *, force: bool = False) -> Promoted:
        return await promote(self.node, self.members, name or self.node.place, force=force)


async def test_node_that_cannot_be_asked_for_its_writes_is_not_ignored(
    join: Callable[..., Any], connections: Connections
) -> None:
    first = await join("ns1")
    second = await join("ns2", "ns1")
    _ = await join("ns3", "ns1")
    await write(first, 1)
    await second.catch_up()
    connections.cut("ns1", "ns2")
    connections.cut("ns2", "ns3")
    with pytest.raises(Conflict, match=r"ns3 cannot be reached.*--force"):
        await Command(second).run()
    done = await Command(second).run(force=True)
    assert (done.replaced, done.silent) == ("ns1", ("ns3",))


async def test_node_that_was_there_a_moment_ago_with_more_writes_is_not_ignored(
    join: Callable[..., Any], connections: Connections
) -> None:
    first = await join("ns1")
    second = await join("ns2", "ns1")
    third = await join("ns3", "ns1")
    await write(first, 1)
    await second.catch_up()
    connections.cut("ns1", "ns2")
    connections.cut("ns2", "ns3")
    command = Command(second)
    command.members.note(Member("ns3", NodeRole.REPLICA, "", 99, 99, time.time(), reachable=True))
    with pytest.raises(Conflict, match=r"ns3 cannot be reached.*--force"):
        await command.run()
    assert third.roles.promotion is None  # nobody follows a node that is not the primary
    assert (await command.run(force=True)).name == "ns2"


async def test_replica_of_a_replica_replaces_the_lost_primary(
    join: Callable[..., Any], connections: Connections, monkeypatch: pytest.MonkeyPatch
) -> None:
    """As after a promotion that ended half-way: the node that all follow is not the primary."""
    first = await join("ns1")
    second = await join("ns2", "ns1")
    third = await join("ns3", "ns1")
    await write(first, 1)
    await third.catch_up()
    connections.cut("ns1", "ns2")
    connections.cut("ns1", "ns3")
    await third.roles.learn(promotion("ns2"))

    async def hand_over(name: str) -> int:
        raise Unreachable("no node answers at ns1")

    monkeypatch.setattr(second, "hand_over_to", hand_over, raising=False)
    await Command(third).run(force=True)
    assert third.roles.is_primary
    await second.roles.learn(third.roles.promotion)
    await write(second, 2)
    assert await pools(third) == [1, 2]


async def test_primary_with_an_old_backup_waits_for_the_nodes_with_newer_documents(
    join: Callable[..., Any], connections: Connections
) -> None:
    first = await join("ns1")
    await write(first, 1)
    second = await join("ns2")
    await write(second, 1, 2)
    await first.roles.compare({"ns2": first.roles.node_at("ns2")})
    command = Command(first)
    command.members.note(Member("ns2", NodeRole.REPLICA, "", 2, 2, time.time(), reachable=True, promotable=True))
    with pytest.raises(Conflict, match="run `trunkline promote` at ns1 first"):
        await command.run("ns2")
    connections.cut("ns1", "ns2")
    with pytest.raises(Conflict, match="no node with revision 2 can be reached"):
        await Command(first).run()
    assert (await Command(first).run(force=True)).name == "ns1"
    await write(first, 3)


async def test_node_that_does_not_know_where_the_primary_is_says_so(join: Callable[..., Any]) -> None:
    first = await join("ns1")
    await first.roles.learn(promotion("ns2", url=""))
    with pytest.raises(Conflict, match=r"ns2 is the primary now.*--follow"):
        await Command(first).run("ns3")


def test_command_says_in_whole_sentences_what_a_promotion_without_the_primary_lacks() -> None:
    lines = [str(line) for line in _render_promoted(Promoted("ns2", 5, replaced="http://ns1", silent=("ns3",)))]
    assert lines[1].endswith("only that node has; when it is back, it saves them in a file and reports that.")
    assert lines[2] == "ns3 could not be reached either; the same applies to them."
