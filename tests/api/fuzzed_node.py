"""A node with its API on loopback, in a thread of this process, without health checks and alerts.

What is fuzzed makes up monitors and endpoints: a prober of its own sees to it that no check leaves this machine.
"""

import asyncio
import socket
import threading
from collections.abc import Iterator
from contextlib import contextmanager, suppress
from pathlib import Path

import uvicorn

from tests.support import given
from trunkline.api.app import create_app
from trunkline.control.internal_documents import create_internal_documents
from trunkline.documents.monitors.monitor import Monitor
from trunkline.engine import Engine
from trunkline.health.observation import Observation
from trunkline.line_tables.tables import LineTables
from trunkline.node.network import Network
from trunkline.node.node import Node
from trunkline.reasons.reason import text
from trunkline.runtime.destinations import DEFAULT
from trunkline.serve.assembly import create_parts
from trunkline.store.sqlite.store import SqliteStore

SECRET = "known to the tests alone"


class ContentProber:
    """Finds everything well without looking."""

    async def check(self, monitor: Monitor, endpoint: str, port: int | None, ip: str = "") -> Observation:
        return Observation(True, text("supposed to be well"))


@contextmanager
def fuzzed_node(folder: Path) -> Iterator[str]:
    """Runs a node during the block and yields its URL."""
    started = threading.Event()
    port: list[int] = []
    loop = asyncio.new_event_loop()
    ending = asyncio.Event()

    async def live() -> None:
        await _live(folder, port, started, ending)

    thread = threading.Thread(target=lambda: loop.run_until_complete(live()), name="fuzzed node")
    thread.start()
    try:
        assert started.wait(30), "the node did not start"
        yield f"http://127.0.0.1:{port[0]}"
    finally:
        loop.call_soon_threadsafe(ending.set)
        thread.join(30)
        loop.close()


async def _live(folder: Path, port: list[int], started: threading.Event, ending: asyncio.Event) -> None:
    async def open_store() -> SqliteStore:
        store = SqliteStore.open(folder / "store.sqlite")
        await create_internal_documents(store, SECRET)
        return store

    engine = Engine()
    line_tables = LineTables(folder / "lines", given.carriers)
    network = Network(DEFAULT, resolvers=(("127.0.0.1", 9),), dns=tuple(engine.bind([("127.0.0.1", 0)])))
    node = Node(open_store, engine, line_tables, ContentProber(), folder / "snapshot.bin", network)
    server = uvicorn.Server(uvicorn.Config(create_app(create_parts(node)), log_level="error", lifespan="off"))
    server.capture_signals = suppress  # type: ignore[method-assign,assignment]  # signals are the main thread's
    with socket.create_server(("127.0.0.1", 0)) as http:
        running = asyncio.create_task(node.run())
        serving = asyncio.create_task(server.serve([http]))
        assert await node.answers.revisions.wait_for(1)
        port.append(http.getsockname()[1])
        started.set()
        await ending.wait()
        server.should_exit = True
        await serving
    running.cancel()
    with suppress(asyncio.CancelledError):
        await running
    engine.stop()
