"""A node in this process, with its store, loops, API and DNS port. Only the results of its checks are made up."""

import asyncio
import socket
import time
from collections.abc import AsyncIterator, Callable
from contextlib import asynccontextmanager
from ipaddress import ip_network
from itertools import count
from pathlib import Path
from types import SimpleNamespace

import httpx

from tests.previews.company import Json
from tests.previews.resolver import Resolver
from tests.previews.scene import Scene
from tests.support.in_process_node import DOWN, UP, NodeHarness
from tests.support.waiting import TIMEOUT, wait_until
from trunkline.api.app import create_app
from trunkline.control.tokens import _token
from trunkline.documents.role import Role
from trunkline.health.observation import Observation, Report
from trunkline.lines.table import LineTable
from trunkline.node.loops.loop import Loop, Now
from trunkline.node.node import Node
from trunkline.results.checks import TaskState
from trunkline.runtime.destinations import Destinations
from trunkline.serve.assembly import create_parts
from trunkline.store.document_codec import edit_of
from trunkline.store.sqlite.store import SqliteStore

NOWHERE = Destinations(denied=(ip_network("0.0.0.0/0"), ip_network("::/0")))
"""So the node cannot ask the registrar for DS records either."""

SECTIONS = ("zones", "monitors", "addresses", "pools", "access_domains")


class Stage:
    """The node's own checks never end. `report_checks` stands in for them, so that none comes between a preview and its
    write, and nobody waits for an interval."""

    def __init__(self, harness: NodeHarness, client: httpx.AsyncClient, resolver: Resolver) -> None:
        self.dead: frozenset[str] = frozenset()
        self._node = harness.node
        self._client = client
        self._resolver = resolver
        self._sequence = count(1)
        self._is_busy: dict[Loop, bool] = {}
        self._step = self._node.loops.step
        self._node.loops.step = self._watched_step
        self._node.prober = self

    async def check(self, monitor: object, endpoint: str, port: int | None, ip: str = "") -> Observation:
        """A preview tries a server."""
        return DOWN if endpoint in self.dead else UP

    async def send(self, route: str, body: Json | None = None, **parameters: object) -> httpx.Response:
        method, path = route.split()
        url = httpx.URL(f"/v1{path}").copy_merge_params(parameters)
        by_hand = {"Trunkline-By-Hand": "true"}  # one operator makes all changes, and no pipeline
        return await self._client.request(method, url, json=body, headers=by_hand)

    def report_checks(self) -> bool:
        """Gives the node a result of each check. Returns whether any was news to it."""
        now = time.time()
        reports = []
        for task, endpoint in self._node.monitoring.checks.scheduler.endpoints.items():
            state, result = (TaskState.ALERT, DOWN) if endpoint in self.dead else (TaskState.OK, UP)
            fields = task, self._node.place, state, result.reason
            reports.append(Report(*fields, since=now, expires=now + 3600, checked=now, sequence=next(self._sequence)))
        self._node.monitoring.checks.take(reports)
        return bool(self._node.monitoring.checks.changed)

    async def settled_scene(self) -> Scene:
        await wait_until(self._is_settled)
        stored = self._node.stored
        documents = {
            section: [document.model_dump(mode="json") for _, document in sorted(getattr(stored, section).items())]
            for section in SECTIONS
        }
        overrides = {name: str(override.state) for name, override in sorted(stored.overrides.items())}
        answers = self._resolver.answers(weighted_ips(documents))
        active = {name: document.member for name, document in sorted(stored.active_members.items())}
        return Scene(documents, overrides, self.dead, answers, self._resolver.signed_zones(), active)

    async def _watched_step(self, loop: Loop, now: Now) -> float | None:
        self._is_busy[loop] = True
        delay = await self._step(loop, now)
        self._is_busy[loop] = False
        return delay

    def _is_settled(self) -> bool:
        """Whether all is published, and no loop has anything left to react to."""
        node = self._node
        if any(is_busy or loop.due.is_set() for loop, is_busy in self._is_busy.items() if loop.triggers):
            return False
        return (
            node.answers.publishing.idle.is_set()
            and not node.monitoring.checks.changed
            and node.answering is node.stored
        )


def weighted_ips(documents: Json) -> set[str]:
    domains = [domain for domain in documents["access_domains"] if domain["policy"] == "weight"]
    pool_names = {member["pool"] for domain in domains for member in domain["pools"]}
    pools = [pool for pool in documents["pools"] if pool["policy"] == "weight" or pool["name"] in pool_names]
    names = {member["address"] for pool in pools for member in pool["addresses"]}
    return {address["endpoint"] for address in documents["addresses"] if address["name"] in names}


@asynccontextmanager
async def running_stage[S](
    folder: Path,
    make_stage: Callable[[NodeHarness, httpx.AsyncClient, Resolver], S] = Stage,
    make_node: Callable[..., Node] = Node,
    destinations: Destinations = NOWHERE,
    table: Callable[[], LineTable] | None = None,
) -> AsyncIterator[S]:
    async def open_store() -> SqliteStore:
        store = await asyncio.to_thread(SqliteStore.open, folder / "store.sqlite")
        await store.write([edit_of(_token("admin", "admin", None, Role.ADMIN, None, ()))], by="a test", why="", at=0.0)
        return store

    store = SimpleNamespace(open=open_store)
    harness = NodeHarness(folder, store, listens=True, node_type=make_node, table=table, destinations=destinations)
    # Previews state the full TTL. A doubt would come and go between two scenes, and hide or fake a change of it.
    harness.node.monitoring.health.doubts.note = lambda report, now: None
    transport = httpx.ASGITransport(create_app(create_parts(harness.node)))
    client = httpx.AsyncClient(transport=transport, base_url="http://127.0.0.1")
    client.headers["Authorization"] = "Bearer admin"
    with socket.socket(type=socket.SOCK_DGRAM) as connection:
        connection.settimeout(TIMEOUT)
        connection.connect(harness.node.network.asked_at)
        stage = make_stage(harness, client, Resolver(connection, harness.engine))
        try:
            async with harness.running(), client:
                await harness.first_checks()
                yield stage
        finally:
            harness.engine.stop()
