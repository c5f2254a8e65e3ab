"""Handover: a node releases its store to another process, continues to answer, and takes the store back."""

import asyncio
from pathlib import Path

import pytest

from tests.support import given
from tests.support.in_process_node import DOWN, NodeHarness, healthy, two_names
from tests.support.waiting import TIMEOUT, wait_until
from trunkline.errors import StoreUnreadable
from trunkline.node.answers import state_file
from trunkline.node.storage import store_session
from trunkline.store.document_codec import edit_of

pytestmark = pytest.mark.anyio


async def test_node_answers_without_the_store_and_then_follows_new_writes(tmp_path: Path) -> None:
    async with healthy(NodeHarness(tmp_path)) as harness:
        async with harness.node.storage.documents.released():
            assert harness.node.ready
            assert harness.query("one.example.com") == {"192.0.2.1"}
            with pytest.raises(StoreUnreadable, match="another process takes over the store"):
                _ = harness.node.store
            opened = harness.store.opened
            edit = edit_of(given.override("left", "down"))
            revision = await harness.store.write([edit], by="another", why="", at=0.0)
            assert harness.store.opened == opened
        assert await harness.node.answers.revisions.wait_for(revision)
        assert harness.query("one.example.com") == {"192.0.2.2"}


async def test_saved_snapshot_is_current_and_another_node_can_start_from_it(tmp_path: Path) -> None:
    async with healthy(NodeHarness(tmp_path)) as harness:
        harness.prober.set_result("192.0.2.1", DOWN)
        await wait_until(lambda: harness.query("one.example.com") == {"192.0.2.2"})
        async with harness.node.storage.documents.released():
            successor = NodeHarness(tmp_path, harness.store, takes_over=True)
            async with successor.running():
                await wait_until(lambda: successor.node.because.startswith("answering from revision"))
                assert successor.query("one.example.com") == {"192.0.2.2"}
                assert harness.query("one.example.com") == {"192.0.2.2"}


async def test_new_process_ends_on_errors_where_others_answer_from_the_snapshot(tmp_path: Path) -> None:
    async with healthy(NodeHarness(tmp_path)) as harness:
        async with harness.node.storage.documents.released():
            harness.store.broken = "the disk is gone"
            successor = NodeHarness(tmp_path, harness.store, takes_over=True)
            with pytest.raises(StoreUnreadable, match="the disk is gone"):
                await asyncio.wait_for(successor.node.run(), TIMEOUT)
            harness.store.broken = None
        await harness.put(given.override("left", "down"))
        await wait_until(lambda: harness.query("one.example.com") == {"192.0.2.2"})


async def test_handover_works_while_the_first_check_is_pending(tmp_path: Path) -> None:
    harness = NodeHarness(tmp_path)
    await harness.put(*two_names())
    async with harness.running():
        await wait_until(lambda: "waiting for the first round" in harness.node.because)
        async with harness.node.storage.documents.released():
            assert not harness.node.ready
        await wait_until(lambda: "waiting for the first round" in harness.node.because)


async def test_handover_works_after_a_store_failure(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(store_session, "RETRY_DELAY", 3600.0)
    async with healthy(NodeHarness(tmp_path)) as harness:
        harness.store.broken = "the disk is gone"
        await harness.store.write([edit_of(given.monitor("other"))], by="a test", why="", at=0.0)
        await wait_until(lambda: harness.node.problems.present)
        async with harness.node.storage.documents.released():
            assert harness.node.storage.documents.is_used_elsewhere


async def test_current_check_state_is_saved_for_the_new_process(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    """Even if nothing had to be saved for a long time."""
    monkeypatch.setattr(state_file, "MIN_DELAY", 0.01)
    async with healthy(NodeHarness(tmp_path)) as harness:
        health = tmp_path / "state.jsonl"
        state = harness.node.answers.restart_state.file
        await wait_until(health.exists)
        for _ in range(5):
            await wait_until(lambda: not state.due.is_set() and not state._one_at_a_time.locked())  # all is saved
            health.unlink()
            async with harness.node.storage.documents.released():
                assert health.exists()
