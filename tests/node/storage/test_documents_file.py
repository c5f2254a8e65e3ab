"""The file with all documents that a node uses without its store."""

import asyncio
from collections.abc import AsyncIterator
from contextlib import asynccontextmanager
from pathlib import Path

import pytest

from tests.support.waiting import wait_until
from trunkline.node.problems import Problems
from trunkline.node.storage.documents_file import DocumentsFile
from trunkline.node.storage.journal import Journal
from trunkline.store.contract import Edit, Revision
from trunkline.store.sqlite.store import SqliteStore

pytestmark = pytest.mark.anyio


@asynccontextmanager
async def following(file: DocumentsFile, store: SqliteStore) -> AsyncIterator[None]:
    task = asyncio.create_task(file.follow(store))
    yield
    task.cancel()
    await asyncio.wait({task})


async def saved(path: Path, revision: Revision) -> None:
    await wait_until(lambda: (Journal(path).last() or 0) >= revision)


async def test_the_file_has_the_changes_of_large_documents_in_few_bytes(tmp_path: Path) -> None:
    path = tmp_path / "documents"
    store = SqliteStore.open(tmp_path / "store")
    file = DocumentsFile(path, Problems())
    records = [{"data": ["192.0.2.1"], "name": f"h{number}"} for number in range(8000)]
    async with following(file, store):
        for number in range(6):
            records[number * 1000 : number * 1000 + 1] = [{"data": ["192.0.2.2", "移动"], "name": "new"}] * number
            edits = [Edit("zone", "z", {"name": "z", "records": records}), Edit("pool", "p", {"n": number})]
            revision = await store.write(edits, by="ann", why="", at=1.0)
            await saved(path, revision)
            if number == 0:
                first = path.stat().st_size
        assert first < path.stat().st_size < first + 5000
        assert file.read() == await store.read()
        await saved(path, await store.write([Edit("zone", "z", None)], by="ann", why="", at=1.0))
        assert file.read() == await store.read()
    await store.close()
