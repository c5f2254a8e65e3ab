"""What `trunkline nodes promote` does at a node, by whom it can reach."""

import time
from collections.abc import AsyncIterator, Awaitable, Callable
from contextlib import AsyncExitStack
from pathlib import Path
from typing import Any

import pytest

from tests.replication.replicated_stores import ACCOUNT, Connections, pools, promotion, write
from tests.replication.two_writers import OpenedBy
from tests.support.audit_lines import audit_lines
from tests.support.in_process_node import NodeHarness, NodeWithoutLoops
from trunkline.cli.commands.nodes import _render_promoted
from trunkline.documents.node_documents import ClusterNode
from trunkline.errors import Conflict, Unreachable
from trunkline.node.node import Node
from trunkline.replication.members import Members
from trunkline.replication.promote import promote
from trunkline.replication.replicated_store import ReplicatedStore
from trunkline.results.nodes import Member, NodeRole, Promoted
from trunkline.store.document_codec import edit_of

pytestmark = pytest.mark.anyio

NODES = [ClusterNode(name=name, url=name, joined=1.0) for name in ("ns1", "ns2", "ns3")]


class Command:
    """`trunkline nodes promote` at a node."""

    def __init__(self, node: Node) -> None:
        self.node = node
        self.members = Members(node)
        self.members.url = node.place

    async def run(self, name: str = "", *, force: bool = False) -> Promoted:
        return await promote(self.node, self.members, name or self.node.place, force=force)


StartNode = Callable[[ReplicatedStore], Awaitable[Node]]


@pytest.fixture
async def start_node(connections: Connections, tmp_path: Path) -> AsyncIterator[StartNode]:
    """Starts the node of a store. It stops before the other stores close."""
    async with AsyncExitStack() as stack:

        async def start(store: ReplicatedStore) -> Node:
            async def open_store() -> ReplicatedStore:
                return store

            name = store.roles.node
            opener: Any = OpenedBy(open_store)
            harness = NodeHarness(tmp_path / name, opener, place=name, node_type=NodeWithoutLoops)
            await stack.enter_async_context(harness.running())
            await harness.first_checks()
            return harness.node

        yield start


async def start_primary(join: Callable[..., Any], name: str = "ns1") -> ReplicatedStore:
    """The store of a primary, whose first revision lists all nodes."""
    store: ReplicatedStore = await join(name)
    await store.write([edit_of(node) for node in NODES], **ACCOUNT)
    return store


async def test_node_that_cannot_be_asked_for_its_writes_is_not_ignored(
    join: Callable[..., Any], connections: Connections, start_node: StartNode
) -> None:
    first = await start_primary(join)
    second = await join("ns2", "ns1")
    _ = await join("ns3", "ns1")
    await write(first, 1)
    await second.catch_up()
    connections.cut("ns1", "ns2")
    connections.cut("ns2", "ns3")
    command = Command(await start_node(second))
    with pytest.raises(Conflict, match=r"ns3 cannot be reached.*--force"):
        await command.run()
    done = await command.run(force=True)
    assert (done.replaced, done.silent) == ("ns1", ("ns3",))


async def test_a_promotion_has_an_audit_line_with_its_revision(
    join: Callable[..., Any], connections: Connections, start_node: StartNode
) -> None:
    await start_primary(join)
    second = await join("ns2", "ns1")
    await second.catch_up()
    connections.cut("ns1", "ns2")
    command = Command(await start_node(second))
    with audit_lines() as lines:
        done = await command.run(force=True)
    [line] = lines
    assert (line["outcome"], line["user"], line["revision"]) == ("accepted", "ns2", done.revision)
    assert "promotion primary" in line["objects"]


async def test_node_that_was_there_a_moment_ago_with_more_writes_is_not_ignored(
    join: Callable[..., Any], connections: Connections, start_node: StartNode
) -> None:
    first = await start_primary(join)
    second = await join("ns2", "ns1")
    third = await join("ns3", "ns1")
    await write(first, 1)
    await second.catch_up()
    connections.cut("ns1", "ns2")
    connections.cut("ns2", "ns3")
    command = Command(await start_node(second))
    command.members.note(Member("ns3", NodeRole.REPLICA, "", 99, 99, time.time(), reachable=True))
    with pytest.raises(Conflict, match=r"ns3 cannot be reached.*--force"):
        await command.run()
    assert third.roles.promotion is None  # nobody follows a node that is not the primary
    assert (await command.run(force=True)).name == "ns2"


async def test_replica_of_a_replica_replaces_the_lost_primary(
    join: Callable[..., Any], connections: Connections, start_node: StartNode, monkeypatch: pytest.MonkeyPatch
) -> None:
    """As after a promotion that ended half-way: the node that all follow is not the primary."""
    first = await start_primary(join)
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
    await Command(await start_node(third)).run(force=True)
    assert third.roles.is_primary
    await second.roles.learn(third.roles.promotion)
    await write(second, 2)
    assert await pools(third) == [1, 2]


async def test_primary_with_an_old_backup_waits_for_the_nodes_with_newer_documents(
    join: Callable[..., Any], connections: Connections, start_node: StartNode
) -> None:
    first = await start_primary(join)
    await write(first, 1)
    second = await start_primary(join, "ns2")
    await write(second, 1, 2)
    await first.roles.compare({"ns2": first.roles.node_at("ns2")})
    node = await start_node(first)
    command = Command(node)
    command.members.note(Member("ns2", NodeRole.REPLICA, "", 3, 3, time.time(), reachable=True))
    with pytest.raises(Conflict, match="run `trunkline nodes promote` at ns1 first"):
        await command.run("ns2")
    connections.cut("ns1", "ns2")
    with pytest.raises(Conflict, match="no node with revision 3 can be reached"):
        await Command(node).run()
    assert (await Command(node).run(force=True)).name == "ns1"
    await write(first, 3)


async def test_node_that_does_not_know_where_the_primary_is_says_so(
    join: Callable[..., Any], start_node: StartNode
) -> None:
    first = await start_primary(join)
    await first.roles.learn(promotion("ns2", url=""))
    with pytest.raises(Conflict, match=r"ns2 is the primary now.*--follow"):
        await Command(await start_node(first)).run("ns3")


def test_command_says_in_whole_sentences_what_a_promotion_without_the_primary_lacks() -> None:
    lines = [str(line) for line in _render_promoted(Promoted("ns2", 5, replaced="http://ns1", silent=("ns3",)))]
    assert lines[1].endswith("only that node has; when it is back, it saves them in a file and reports that.")
    assert lines[2] == "ns3 could not be reached either; the same applies to them."
