"""A node in this process that checks many addresses, and the servers that it checks in another."""

import asyncio
import os
import subprocess
import sys
import time
from collections.abc import AsyncIterator, Iterable, Iterator
from contextlib import asynccontextmanager, contextmanager
from pathlib import Path

from trunkline.checks.prober import NetworkProber
from trunkline.documents.document import Document
from trunkline.documents.monitors.monitor import Monitor
from trunkline.documents.pool import Address
from trunkline.engine import Engine
from trunkline.line_tables.tables import LineTables
from trunkline.node.network import Network
from trunkline.node.node import Node
from trunkline.runtime.destinations import DEFAULT
from trunkline.store.contract import Store
from trunkline.store.document_codec import edit_of
from trunkline.store.sqlite.store import SqliteStore

ADDRESSES = 2000
INTERVAL = 2.0
"""Seconds from one check of an address to the next."""


def checked_addresses(port: int) -> Iterator[Document]:
    """An HTTP monitor, and the addresses that it checks on that port."""
    web = {"name": "web", "protocol": "http", "port": port, "interval": INTERVAL, "timeout": INTERVAL}
    yield Monitor.model_validate(web)
    for number in range(ADDRESSES):
        endpoint = f"127.20.{number // 250}.{1 + number % 250}"
        yield Address.model_validate({"name": f"server-{number}", "endpoint": endpoint, "monitors": ["web"]})


@asynccontextmanager
async def running_node(folder: Path, documents: Iterable[Document]) -> AsyncIterator[Node]:
    """Runs a node, and yields it after the first round of checks."""
    store = SqliteStore.open(folder / "store.sqlite")

    async def open_store() -> Store:
        return store

    await store.write([edit_of(document) for document in documents], by="the bench", why="", at=time.time())
    line_tables = LineTables(folder / "lines")
    node = Node(open_store, Engine(), line_tables, NetworkProber(), folder / "snapshot.bin", Network(DEFAULT))
    running = asyncio.create_task(node.run())
    while not node.ready or node.stale:  # noqa: ASYNC110 - there is no event for it
        await asyncio.sleep(0.05)
    yield node
    running.cancel()
    await asyncio.wait([running])


def two_cores() -> tuple[int, int]:
    """A core for the node and another one for the servers."""
    cores = sorted(os.sched_getaffinity(0))
    if len(cores) < 2:
        raise SystemExit("this benchmark needs two cores: one for the node, one for the servers")
    return cores[-1], cores[0]


@contextmanager
def running_servers(core: int) -> Iterator[tuple[int, subprocess.Popen[str]]]:
    """Starts an HTTP server on every loopback address; yields its port and process."""
    command = [sys.executable, str(Path(__file__).with_name("probing_servers.py")), str(core)]
    with subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True) as servers:
        assert servers.stdout
        try:
            yield int(servers.stdout.readline()), servers
        finally:
            servers.kill()
