"""Several nodes in one process, with DNS ports of their own: they share a store, and exchange their status."""

import asyncio
import time
from collections.abc import AsyncIterator, Sequence
from contextlib import AsyncExitStack, asynccontextmanager
from pathlib import Path

from tests.support import given
from tests.support.in_process_node import UP, FragileStore, NodeHarness, steered_names
from tests.support.waiting import wait_until
from trunkline.documents.document import Document
from trunkline.documents.node_documents import ClusterNode
from trunkline.documents.settings import Settings
from trunkline.node.cluster import Alone
from trunkline.replication.cluster import KnownNodes
from trunkline.replication.drain_watch import DrainWatch
from trunkline.replication.exchange import read_shared_table, take_shared_table
from trunkline.replication.members import Members
from trunkline.replication.rollout import Rollout
from trunkline.results.nodes import NodeRole
from trunkline.runtime.supervise import restart_on_error
from trunkline.snapshot.snapshot import SnapshotChange
from trunkline.store.contract import Edit
from trunkline.store.document_codec import edit_of

SERVERS = ("192.0.2.1", "192.0.2.2")


class Member(NodeHarness):
    """A node of several. One that `is_silent` sends no messages."""

    def __init__(self, folder: Path, store: FragileStore, name: str) -> None:
        folder.mkdir(exist_ok=True)
        super().__init__(folder, store, place=name, listens=True)
        self.members = Members(self.node)
        self.members.role = NodeRole.EQUAL
        self.rollout = Rollout(self.node, self.members)
        self.node.join(KnownNodes(self.members, self.rollout, DrainWatch(self.members), Alone().meet_others))
        self.is_silent = False
        for endpoint in SERVERS:
            self.prober.set_result(endpoint, UP)

    def refuse(self, name: bytes) -> None:
        """From now on the engine does not take a snapshot with this name."""
        publish = self.engine.publish

        def refusing(change: SnapshotChange, *, whole: bool = False) -> None:
            if any(name in one for one in steered_names(change)):
                raise MemoryError("the snapshot exceeds a limit")
            publish(change, whole=whole)

        self.engine.publish = refusing  # type: ignore[method-assign]

    @asynccontextmanager
    async def taking_part(self) -> AsyncIterator[Member]:
        async with self.running():
            checks = asyncio.create_task(restart_on_error(self.rollout.run, "rollout"))
            try:
                yield self
            finally:
                checks.cancel()
                await asyncio.wait({checks})


class Cluster:
    """Three nodes, ns1 to ns3."""

    def __init__(self, folder: Path) -> None:
        self.folder = folder
        self.store = FragileStore()
        self.nodes = [self.new(f"ns{number}") for number in (1, 2, 3)]

    def new(self, name: str) -> Member:
        """The node of that name, for the first time or after its end."""
        return Member(self.folder / name, self.store, name)

    async def write(self, *documents: Document, gone: Sequence[Document] = ()) -> int:
        deleted = [Edit(document.kind, document.key, None) for document in gone]
        return await self.store.write([*map(edit_of, documents), *deleted], by="a test", why="", at=time.time())

    @asynccontextmanager
    async def running(self, *documents: Document) -> AsyncIterator[Sequence[Member]]:
        """All nodes answer by these documents."""
        joined = [ClusterNode(name=node.node.place, joined=float(at)) for at, node in enumerate(self.nodes, 1)]
        revision = await self.write(*joined, *documents)
        async with AsyncExitStack() as stack:
            talking = asyncio.create_task(self._talk())
            stack.callback(talking.cancel)
            for node in self.nodes:
                await stack.enter_async_context(node.taking_part())
            await wait_until(lambda: all(node.node.answers.revisions.answers_by(revision) for node in self.nodes))
            yield self.nodes

    async def _talk(self) -> None:
        while True:
            for node in self.nodes:
                message = node.members.this()
                for other in self.nodes if not node.is_silent else ():
                    other.members.note(message)
                    node.members.note_sent(message.revision)
                    if message.table_since > other.line_tables.chosen_since:
                        await take_shared_table(other.node, *await read_shared_table(node.node), message.name)
            await asyncio.sleep(0.01)


def first(*names: str, wait: float = 30.0) -> Document:
    """Settings by which these nodes apply new documents before the others."""
    return Settings.model_validate({"rollout": {"first": names, "wait": wait}})


def domain(name: str, *pools: str) -> Document:
    return given.domain(name, list(pools), policy="sequence")
