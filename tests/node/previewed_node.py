"""A node on which any of the features that shape answers can be switched on, and whose failures a test decides."""

import time
from collections.abc import AsyncIterator, Collection, Iterable
from contextlib import asynccontextmanager
from pathlib import Path

from tests.support import given
from tests.support.in_process_node import NodeHarness
from tests.support.sites import CARRIER_POOLS, Sites
from tests.support.waiting import wait_until
from trunkline.documents.document import Document
from trunkline.documents.monitors.monitor import Location
from trunkline.documents.node_documents import ClusterNode
from trunkline.documents.settings import Settings
from trunkline.health.address_status import tasks_of
from trunkline.health.demand import Demand
from trunkline.health.observation import Report
from trunkline.node.cluster import Alone
from trunkline.reasons.reason import Reason, text
from trunkline.results.checks import TaskState
from trunkline.store.document_codec import edit_of

FEATURES = ("brake", "spill_over", "flattening", "by_line", "stalled_rollout")

CARRIERS = ("mobile", "telecom", "unicom")
"""Each carrier has a location, a server and a pool with its name."""

SERVERS = (*CARRIERS, "spare")
CDN = "shop.cdn.example.net"
NEW_SERVER = "192.0.2.99"
"""The address of the server that the held revision adds to the pool `unicom`."""


class StuckFirstNode:
    """A first node of the rollout that answers correctly only after `recover`."""

    is_stuck = True

    def unreachable(self, at):
        return frozenset()

    def missed(self, revision):
        return frozenset()

    async def announce(self, revision):
        pass

    def choose(self, waiting):
        return Reason("first_node_unreachable", node="first") if self.is_stuck else waiting[-1]


def documents(features: Collection[str], per_cent: int) -> list[Document]:
    servers = [
        given.address(name, f"192.0.2.{number}", capacity=160, monitors=["web"])
        for number, name in enumerate(SERVERS, start=1)
    ]
    if "flattening" in features:
        servers[1] = given.address("telecom", CDN, flatten=True, capacity=160, monitors=["web"])
    brake = {"per_cent": per_cent if "brake" in features else None, "window": 86_400}
    return [
        given.zone(),
        given.monitor(places=CARRIERS),
        *(Location(name=carrier, lines=(carrier,)) for carrier in CARRIERS),
        *servers,
        *(given.pool(name, [name]) for name in SERVERS),
        given.pool("both", ["mobile", "spare"], judgement="all_ok"),
        given.domain("www.example.com", CARRIER_POOLS, policy="source_nearest", ttl=3600),
        given.domain("standby.example.com", ["telecom", "spare"], policy="sequence", ttl=3600),
        given.domain("single.example.com", ["unicom"], ttl=3600),
        given.domain("strict.example.com", ["both"], ttl=3600),
        Settings.model_validate(
            {"by_line": "by_line" in features, "spill_over": "spill_over" in features, "brake": brake}
        ),
    ]


class PreviewedNode(NodeHarness):
    def __init__(self, folder: Path) -> None:
        super().__init__(folder)
        self.first_node = StuckFirstNode()
        cluster = Alone()
        cluster.first_nodes = self.first_node
        self.node.join(cluster)
        self.resolver.set(CDN, "198.51.100.1", "198.51.100.2", ttl=3600)

    async def report(self, names: Iterable[str], state: TaskState, locations: Iterable[str] = CARRIERS) -> None:
        """These locations report on all tasks of these addresses at the same moment."""
        published = self.node.published
        config = published.config
        resolutions = published.current.resolutions
        tasks = [task for name in names for task in tasks_of(config.addresses[name], config, resolutions)]
        now = time.time()
        self.node.monitoring.checks.take(
            Report(task, location, state, text("seen"), now, now + 3600) for task in tasks for location in locations
        )
        await self.settled()

    async def settled(self) -> None:
        node = self.node
        await wait_until(
            lambda: (
                node.answers.publishing.idle.is_set()
                and not node.monitoring.checks.changed
                and node.answering is node.allowed
            )
        )

    def settings_with(self, **fields) -> Settings:
        return Settings.model_validate(self.node.stored.settings.model_dump() | fields)

    async def hold_rollout(self) -> None:
        """Stores a revision with a further server, which this node may not use yet."""
        self.first_node.is_stuck = False
        nodes = (ClusterNode(name=name, joined=0) for name in ("first", "here"))
        await self.put(*nodes)
        await self.store_and_wait(self.settings_with(rollout={"first": ["first"]}))
        self.first_node.is_stuck = True
        await self.store_and_wait(given.address("new", NEW_SERVER), given.pool("unicom", ["unicom", "new"]))
        assert self.node.storage.staged.waits

    async def store_and_wait(self, *documents: Document) -> None:
        await self.node.write([edit_of(document) for document in documents], "a test")
        await self.settled()

    async def finish_rollout(self) -> None:
        self.first_node.is_stuck = False
        self.node.review_documents()
        await self.settled()


@asynccontextmanager
async def previewed(folder: Path, *features: str, per_cent: int = 1) -> AsyncIterator[PreviewedNode]:
    """A running node with these features, whose servers are all up."""
    harness = PreviewedNode(folder)
    node = harness.node
    await harness.put(*documents(features, per_cent))
    async with harness.running():
        await harness.first_checks()
        await harness.report(SERVERS, TaskState.OK)
        if "spill_over" in features:
            rates = {"www.example.com/A": dict.fromkeys(CARRIERS, 100)}
            demand = Demand(Sites(node.answering, node.published.compiler).rates(rates))
            node.traffic.agreement.decide(demand)
            await wait_until(lambda: node.published.compiled.demand is demand)
        if "stalled_rollout" in features:
            await harness.hold_rollout()
        yield harness
