"""The stores of a primary and its replicas in one process, with connections that can be cut."""

import asyncio
from collections.abc import Callable
from functools import partial
from pathlib import Path
from typing import Any

from tests.support import store_primary
from tests.support.store_primary import StorePrimary
from trunkline.documents.node_documents import Promotion
from trunkline.errors import Unreachable
from trunkline.replication.replicated_store import ReplicatedStore
from trunkline.store.contract import Edit, Store

ACCOUNT: dict[str, Any] = {"by": "ann", "why": "a test", "at": 1.0}


class Connections:
    """Between the stores in `running`, by name. A node's URL is its name."""

    def __init__(self) -> None:
        self.running: dict[str, ReplicatedStore] = {}
        self.before: dict[str, Callable[..., None]] = {}
        """Called with the two nodes before a request of that method is sent."""
        self.after: dict[str, Callable[..., None]] = {}
        """Called before its answer is."""
        self._cut: dict[frozenset[str], asyncio.Event] = {}

    def cut(self, source: str, other: str) -> None:
        """Disconnects two nodes from each other; requests under way fail."""
        self._event(source, other).set()

    def repair(self) -> None:
        """All reach each other, and `before` and `after` do nothing."""
        for collection in (self._cut, self.before, self.after):
            collection.clear()

    def _event(self, source: str, other: str) -> asyncio.Event:
        return self._cut.setdefault(frozenset((source, other)), asyncio.Event())

    async def call(self, source: str, other: str, method: str, *arguments: Any, **options: Any) -> Any:
        """What the other node returns."""
        cut = self._event(source, other)
        self.before.get(method, _nothing)(source, other)
        if cut.is_set() or other not in self.running:
            raise Unreachable(f"no node answers at {other}")
        answer = asyncio.ensure_future(getattr(StorePrimary(self.running[other]), method)(*arguments, **options))
        broken = asyncio.ensure_future(cut.wait())
        try:
            await asyncio.wait({answer, broken}, return_when=asyncio.FIRST_COMPLETED)
            self.after.get(method, _nothing)(source, other)
            if cut.is_set():
                raise Unreachable(f"no node answers at {other}")
            return answer.result()
        finally:
            answer.cancel()
            broken.cancel()


def _nothing(*_: object) -> None:
    """Nothing happens."""


class Line:
    """The other node, as one of them reaches it."""

    def __init__(self, connections: Connections, source: str, other: str) -> None:
        self.name = other
        self._call = partial(connections.call, source, other)

    async def refusal(self) -> None:
        """This connection has no reason to refuse a replica."""

    async def close(self) -> None:
        """Leaves the store open, because the node that owns it closes it."""

    def __getattr__(self, method: str) -> Callable[..., Any]:
        return partial(self._call, method)


async def join(connections: Connections, folder: Path, name: str, follow: str = "") -> ReplicatedStore:
    """Starts a node's store, or starts it again."""
    if name in connections.running:
        await connections.running[name].close()
    (folder / name).mkdir(exist_ok=True)
    connect: Any = partial(Line, connections, name)
    store = await store_primary.join(folder / name / "store", name, follow, connect)
    connections.running[name] = store
    return store


async def write(store: Store, *numbers: int) -> None:
    for number in numbers:
        await store.write([Edit("pool", str(number), {"name": str(number)})], **ACCOUNT)


async def pools(store: Store) -> list[int]:
    return sorted(int(document.key) for document in (await store.read("pool")).documents)


def promotion(node: str, term: int = 1, url: str | None = None) -> Promotion:
    return Promotion(node=node, url=node if url is None else url, term=term, at=float(term))
