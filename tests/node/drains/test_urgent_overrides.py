"""An override takes effect at once, whatever keeps the store or other writers busy, and is stored later."""

import asyncio
from pathlib import Path
from typing import Any

import pytest

from tests.support import given
from tests.support.changes import apply, delete, put
from tests.support.in_process_node import NodeHarness, healthy
from tests.support.waiting import wait_until
from trunkline.control.writes import submit
from trunkline.documents.pool import Override
from trunkline.errors import StoreUnreadable
from trunkline.store.document_codec import edit_of

pytestmark = pytest.mark.anyio


@pytest.fixture(autouse=True)
def impatient(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(submit, "URGENT_TIMEOUT", 0.01)


@pytest.mark.parametrize("cause", ["a long write", "a disk that hangs"])
async def test_override_does_not_wait(tmp_path: Path, cause: str) -> None:
    async with healthy(NodeHarness(tmp_path)) as harness:
        node = harness.node
        why = "a test"
        if cause == "a long write":
            await node.storage.writing.acquire()
        harness.store.hangs = cause == "a disk that hangs"
        result = await put(node, given.override("left", "down"), by=given.ANN, why=why)
        assert result.published
        assert "written to the store later" in str(result.warnings[0])
        assert harness.query("one.example.com") == {"192.0.2.2"}
        await delete(node, Override.kind, "left", by=given.ANN, why=why)
        assert harness.query("one.example.com") == {"192.0.2.1"}
        await apply(node, [given.override("left", "drain")], by=given.ANN, why=why)
        assert harness.query("one.example.com") == {"192.0.2.2"}

        harness.store.hangs = False
        if node.storage.writing.locked():
            node.storage.writing.release()
        await wait_until(lambda: not node.storage.documents.has_unwritten_changes)
        (stored,) = (await harness.store.read(Override.kind)).documents
        assert stored.body["state"] == "drain"


async def test_request_for_an_override_does_not_wait_for_a_store_that_hangs(tmp_path: Path) -> None:
    async with healthy(NodeHarness(tmp_path)) as harness:
        node = harness.node
        harness.store.hangs = True
        async with node.storage.writing, asyncio.timeout(60):
            await put(node, given.override("left", "down"))
        harness.store.hangs = False


async def test_only_the_write_of_an_override_is_given_up_and_not_its_publication(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    """Otherwise a stored override would be reported as not stored."""
    monkeypatch.setattr(submit, "URGENT_TIMEOUT", 60)
    async with healthy(NodeHarness(tmp_path)) as harness:
        wait = harness.node.answers.revisions.wait_for
        waiting: list[object] = []

        async def noted(revision: int, *, published: bool = True, **options: Any) -> bool:
            if published:
                waiting.append(asyncio.current_task())
            return await wait(revision, published=published, **options)

        monkeypatch.setattr(harness.node.answers.revisions, "wait_for", noted)
        await put(harness.node, given.override("left", "down"), by=given.ANN, why="")
        assert waiting == [asyncio.current_task()]


async def test_end_of_an_override_counts_though_the_store_gets_the_override_late(tmp_path: Path) -> None:
    """The request that was to write it had no response in time."""
    async with healthy(NodeHarness(tmp_path)) as harness:
        documents = harness.node.storage.documents
        override = given.override("left", "down")
        await documents.change_without_store([override], [])
        await documents.change_without_store([], [(Override.kind, "left")])
        await harness.store.write([edit_of(override)], by="ann", why="", at=1.0)
        await wait_until(lambda: not documents.has_unwritten_changes)
        assert await harness.node.answers.revisions.wait_for(await harness.store.revision())
        assert harness.query("one.example.com") == {"192.0.2.1"}
        assert not (await harness.store.read(Override.kind)).documents


async def test_override_is_reported_as_created_though_the_write_that_timed_out_had_stored_it(tmp_path, monkeypatch):
    monkeypatch.setattr(submit, "URGENT_TIMEOUT", 60)
    async with healthy(NodeHarness(tmp_path)) as harness:
        node = harness.node
        write = node.storage.documents.write

        async def write_without_response(*edits, **caller):
            await node.answers.revisions.wait_for(await write(*edits, **caller))
            raise StoreUnreadable("no response")

        monkeypatch.setattr(node.storage.documents, "write", write_without_response)
        result = await put(node, given.override("left", "down"))
        assert [(change.key, change.what) for change in result.documents] == [("left", "created")]


async def test_override_that_bypasses_a_long_write_reports_its_harm(tmp_path: Path) -> None:
    async with healthy(NodeHarness(tmp_path)) as harness, harness.node.storage.writing:
        result = await apply(harness.node, [given.override(name, "down") for name in ("left", "right")])
        assert result.harm
        assert "one.example.com/A" in result.harm.groups[0].examples


async def test_many_overrides_give_the_store_more_time(tmp_path, monkeypatch):
    monkeypatch.setattr(submit, "URGENT_TIMEOUT", 0)
    monkeypatch.setattr(submit, "SECONDS_PER_OBJECT", 30)
    async with healthy(NodeHarness(tmp_path)) as harness:
        result = await apply(harness.node, [given.override("left", "drain"), given.override("right", "up")])
        assert not any("written to the store later" in str(warning) for warning in result.warnings)
