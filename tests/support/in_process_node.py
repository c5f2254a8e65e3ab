"""A node's loops in one process: no sockets, a store in memory, and a prober with scripted results."""

import asyncio
import threading
from collections import defaultdict
from collections.abc import AsyncIterator, Callable
from contextlib import asynccontextmanager, suppress
from pathlib import Path
from typing import Any

import dns.message

from tests.support import given
from tests.support.memory_store import MemoryStore
from tests.support.waiting import TIMEOUT, wait_until
from trunkline.checks.host_query import HostResponse, LookupFailed, Question
from trunkline.control.diagnostics.engine_query import client_query, read_response
from trunkline.documents.document import Document
from trunkline.documents.monitors.monitor import Monitor
from trunkline.engine import Engine
from trunkline.errors import CannotProbe, StoreNotWritable, StoreUnreadable
from trunkline.health.observation import Observation
from trunkline.line_tables.tables import LineTables
from trunkline.lines.table import LineTable
from trunkline.node.cluster import Alone
from trunkline.node.network import Network
from trunkline.node.node import Node
from trunkline.reasons.reason import text
from trunkline.runtime.destinations import DEFAULT
from trunkline.snapshot.snapshot import SnapshotChange
from trunkline.store.contract import Contents, Edit, Store, Write
from trunkline.store.document_codec import edit_of

UP = Observation(True, text("connected"))
DOWN = Observation(False, text("refused"))


MOBILE = "10.1.0.1"
TELECOM = "10.2.0.1"


class ScriptedProber:
    """Returns the result that a test set for the endpoint; until one is set, the check hangs."""

    def __init__(self) -> None:
        self.checks: list[tuple[str, Monitor]] = []
        self._known: defaultdict[str, asyncio.Event] = defaultdict(asyncio.Event)
        self._results: dict[str, Observation | CannotProbe] = {}

    def set_result(self, endpoint: str, result: Observation | CannotProbe) -> None:
        self._results[endpoint] = result
        self._known[endpoint].set()

    def hangs(self, endpoint: str) -> bool:
        return not self._known[endpoint].is_set()

    def hang(self, endpoint: str) -> None:
        """The next checks hang."""
        self._known[endpoint].clear()

    async def check(self, monitor: Monitor, endpoint: str, port: int | None, ip: str = "") -> Observation:
        endpoint = ip or endpoint
        self.checks.append((endpoint, monitor))
        await self._known[endpoint].wait()
        result = self._results[endpoint]
        if isinstance(result, CannotProbe):
            raise result
        return result


class PromptProber:
    """The same results for the trial of a change, which would wait for seconds where a check hangs."""

    def __init__(self, scripted: ScriptedProber) -> None:
        self._scripted = scripted

    async def check(self, monitor: Monitor, endpoint: str, port: int | None, ip: str = "") -> Observation:
        if self._scripted.hangs(ip or endpoint):
            raise CannotProbe(text("the test has set no result"))
        return await self._scripted.check(monitor, endpoint, port, ip)


class ScriptedResolver:
    """Returns the response that a test set for a host and line, or else for the host; until one is set, it hangs."""

    def __init__(self) -> None:
        self.questions: list[Question] = []
        self.drops_subnets = False
        self._responses: dict[tuple[str, str, str], HostResponse | LookupFailed] = {}

    def set(self, name: str, *ips: str, type_: str = "A", line: str = "", **fields: Any) -> None:
        self._responses[name, type_, line] = HostResponse(ips, **fields)

    def fail(self, name: str) -> None:
        """All lookups of the name fail."""
        self._responses = {key: response for key, response in self._responses.items() if key[0] != name}
        self._responses |= {(name, type_, ""): LookupFailed(text("SERVFAIL")) for type_ in ("A", "AAAA")}

    async def resolve(self, question: Question) -> HostResponse:
        self.questions.append(question)
        own_key = (*question.host, "")
        await wait_until(lambda: own_key in self._responses)
        response = self._responses.get((*question.host, question.line))
        if response is None:
            response = self._responses[own_key]
            if isinstance(response, HostResponse):
                response = response._replace(ignores_subnet=True, lacks_subnet=self.drops_subnets)
        if isinstance(response, LookupFailed):
            raise response
        return response


class SpiedEngine(Engine):
    """Records what was published and in which thread, and whether the engine was started."""

    def __init__(self) -> None:
        super().__init__()
        self.published: list[tuple[SnapshotChange, bool]] = []
        self.publishers: list[threading.Thread] = []
        self.started = False

    def publish(self, change: SnapshotChange, *, whole: bool = False) -> None:
        self.published.append((change, whole))
        self.publishers.append(threading.current_thread())
        super().publish(change, whole=whole)

    def start(self) -> None:
        self.started = True
        super().start()


class FragileStore(MemoryStore):
    """A store that fails or hangs on demand, and that stays open when a node closes it."""

    broken: str | None = None
    full = False
    hangs = False
    opened = 0

    async def open(self) -> Store:
        self.opened += 1
        return self

    async def read(self, *kinds: str) -> Contents:
        self.refuse_if_broken()
        return await super().read(*kinds)

    async def watch(self, after: int) -> AsyncIterator[Write]:
        async for written in super().watch(after):
            self.refuse_if_broken()
            yield written

    async def write(self, *edits: Any, **account: Any) -> int:
        await self.wait_while_it_hangs()
        if self.full:
            raise StoreNotWritable("the disk is full")
        return await super().write(*edits, **account)

    async def check(self) -> None:
        await self.wait_while_it_hangs()
        self.refuse_if_broken()
        if self.full:
            raise StoreNotWritable("the disk is full")

    async def close(self) -> None:
        """The next node that opens it finds what was written."""

    async def wait_while_it_hangs(self) -> None:
        await wait_until(lambda: not self.hangs)

    def refuse_if_broken(self) -> None:
        if self.broken:
            raise StoreUnreadable(self.broken)


class StandingBy(Alone):
    """A cluster in which another node is responsible."""

    def is_responsible(self) -> bool:
        return False


class NodeWithoutLoops(Node):
    """A node that writes no documents by itself, so that every revision is the test's."""

    def _all_loops(self) -> tuple[()]:
        return ()


class NodeHarness:
    """A node with its engine, prober and store. Pass `store` to reuse the store of an earlier node.

    `network` has fields of the node's `Network`. A node that `listens` has a DNS port of its own.
    """

    def __init__(
        self,
        folder: Path,
        store: FragileStore | None = None,
        *,
        takes_over: bool = False,
        place: str = "here",
        listens: bool = False,
        node_type: type[Node] = Node,
        table: Callable[[], LineTable] | None = None,
        **network: Any,
    ) -> None:
        self.store = store or FragileStore()
        self.engine = SpiedEngine()
        if listens:
            network["dns"] = tuple(self.engine.bind([("127.0.0.1", 0)]))
        self.prober = ScriptedProber()
        self.resolver = ScriptedResolver()
        self.saved = folder / "snapshot.bin"
        self.line_tables = LineTables(folder / "lines", table or given.carriers)
        self.node = node_type(
            self.store.open,
            self.engine,
            self.line_tables,
            self.prober,
            self.saved,
            Network(**{"destinations": DEFAULT, "resolvers": (("127.0.0.1", 9),)} | network),
            place,
            takes_over=takes_over,
            resolve=self.resolver.resolve,
        )
        self.node.prober = PromptProber(self.prober)

    async def put(self, *documents: Document) -> None:
        await self._write([edit_of(document) for document in documents])

    async def delete(self, *documents: Document) -> None:
        await self._write([Edit(document.kind, document.key, None) for document in documents])

    async def _write(self, edits: list[Edit]) -> None:
        revision = await self.store.write(edits, by="a test", why="", at=0.0)
        if self.node.ready and not self.node.stale:
            assert await self.node.answers.revisions.wait_for(revision, within=TIMEOUT)

    def query(self, name: str, client: str = "192.0.2.53") -> set[str]:
        """The engine's answer, as a set of texts."""
        return answered(self.engine, name, client)

    def query_saved(self, name: str) -> set[str]:
        """The answer of another engine that loads the snapshot file."""
        engine = Engine()
        engine.publish_bytes(self.saved.read_bytes())
        return answered(engine, name)

    async def first_checks(self) -> None:
        await wait_until(lambda: self.node.ready and not self.node.stale)

    @asynccontextmanager
    async def running(self) -> AsyncIterator[NodeHarness]:
        """The node's loops, ended with the block."""
        running = asyncio.create_task(self.node.run())
        try:
            yield self
        finally:
            running.cancel()
            with suppress(asyncio.CancelledError):
                await running

    def restarted(self) -> NodeHarness:
        """A new node with the store and the state folder of this one."""
        return NodeHarness(self.saved.parent, self.store, resolvers=self.node.network.resolvers)


def web(**fields: Any) -> Monitor:
    """One failure is enough, so that no test waits for a second check."""
    return given.monitor("web", port=80, **{"interval": 1, "timeout": 1, "evaluation_count": 1} | fields)


def two_names(**fields: Any) -> list[Document]:
    """one.example.com is served by `left` (192.0.2.1), two.example.com by `right` (192.0.2.2); both are monitored."""
    left, right = given.addresses("left", "right", monitors=["web"])
    return [
        web(**fields),
        given.zone("example.com", given.records("one", "A", "203.0.113.9"), given.records("two", "A", "203.0.113.9")),
        left,
        right,
        given.pool("Left", ["left"]),
        given.pool("Right", ["right"]),
        given.domain("one.example.com", ["Left", "Right"], policy="sequence"),
        given.domain("two.example.com", ["Right"], policy="sequence"),
    ]


def steered_names(change: SnapshotChange) -> set[bytes]:
    return {name for name, _ in change.steered}


@asynccontextmanager
async def healthy(harness: NodeHarness) -> AsyncIterator[NodeHarness]:
    """A running node where both addresses of `two_names` are up and published."""
    for endpoint in ("192.0.2.1", "192.0.2.2"):
        harness.prober.set_result(endpoint, UP)
    await harness.put(*two_names())
    async with harness.running():
        await harness.first_checks()
        yield harness


def answered(engine: Engine, name: str, client: str = "192.0.2.53") -> set[str]:
    """An engine's answer, as a set of texts."""
    response = engine.answer(client_query(name, "A", client).to_wire(), client, tcp=True)
    assert response is not None
    return set(read_response(name, dns.message.from_wire(response)).answer)
