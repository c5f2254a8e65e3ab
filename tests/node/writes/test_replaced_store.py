"""A replica's documents are replaced by those of a new primary. They may have the same revision as the old ones."""

import asyncio
from pathlib import Path

import pytest

from tests.support import given
from tests.support.waiting import wait_until
from trunkline.node.cluster import Alone
from trunkline.node.problems import Problems
from trunkline.node.storage.documents_file import DocumentsFile
from trunkline.node.storage.store_session import StoreSession
from trunkline.node.storage.unwritten_file import UnwrittenFile
from trunkline.store.document_codec import edit_of
from trunkline.store.sqlite.store import SqliteStore

pytestmark = pytest.mark.anyio


class Follower:
    """Calls `on_first_documents` while the node is still busy with the first documents that it has read."""

    needs_store = True
    tasks = ()

    def __init__(self):
        self.on_first_documents = None

    async def documents_changed(self):
        action, self.on_first_documents = self.on_first_documents, None
        if action:
            await action()

    async def store_opened(self, store):
        pass

    async def before_close(self):
        pass


async def store_with(folder: Path, monitor: str) -> SqliteStore:
    store = SqliteStore.open(folder / f"{monitor}.sqlite")
    await store.write([edit_of(given.monitor(monitor))], by="ann", why="", at=0.0)
    return store


@pytest.mark.parametrize("moment", ["while the node starts", "cancelled by a promotion"])
async def test_the_node_uses_the_new_documents(tmp_path: Path, moment: str) -> None:
    primary = await store_with(tmp_path, "new")
    contents = await primary.read()
    (last_write,) = await primary.history()
    await primary.close()
    store = await store_with(tmp_path, "old")

    async def open_store():
        return store

    problems = Problems()
    saved = DocumentsFile(tmp_path / "documents.jsonl", problems)
    follower = Follower()
    session = StoreSession(
        open_store, saved, UnwrittenFile(tmp_path / "revocations.json"), problems, lambda: follower, Alone
    )
    if moment == "while the node starts":
        follower.on_first_documents = lambda: store.replace(contents, last_write)
    running = asyncio.create_task(session.run())
    try:
        if moment == "cancelled by a promotion":
            await wait_until(lambda: not session.has_failed)
            replacing = asyncio.create_task(store.replace(contents, last_write))
            await asyncio.sleep(0)
            replacing.cancel()
        await wait_until(lambda: set(session.config.monitors) == {"new"})
    finally:
        running.cancel()
        await asyncio.wait({running})
