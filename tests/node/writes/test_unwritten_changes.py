"""Changes that a node makes itself while its store refuses writes, and what users write before they are stored."""

from pathlib import Path

import pytest

from tests.support import given
from tests.support.in_process_node import NodeHarness, healthy
from tests.support.waiting import wait_until
from trunkline.documents.pool import Override
from trunkline.runtime import supervise
from trunkline.store.contract import Contents
from trunkline.store.document_codec import edit_of

pytestmark = pytest.mark.anyio

LEFT = (Override.kind, "left")


@pytest.fixture(autouse=True)
def short_pauses(quick_store_checks: None, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(supervise, "WRITE_RETRY_DELAY", 0.3)


async def wait_until_stored(harness: NodeHarness) -> None:
    """Returns when the pending changes are in the store."""
    await wait_until(harness.store.read, lambda stored: any(document.key == "other" for document in stored.documents))


async def test_override_set_again_after_a_full_disk_stays(tmp_path: Path) -> None:
    async with healthy(NodeHarness(tmp_path)) as harness:
        await harness.put(given.override("left", "down"))
        harness.store.full = True
        await harness.node.storage.documents.change_without_store([given.monitor("other")], [LEFT])  # as at its expiry
        await wait_until(lambda: harness.node.problems.present)
        harness.store.full = False
        await harness.put(given.override("left", "drain"))
        await wait_until_stored(harness)
        assert (await harness.store.read(Override.kind)).documents
        assert harness.node.stored.overrides["left"].state == "drain"


async def test_override_stored_by_another_node_meanwhile_stays(tmp_path: Path) -> None:
    async with healthy(NodeHarness(tmp_path)) as harness:
        await harness.put(given.override("left", "down"))
        harness.store.broken = "another node has it"
        await harness.store.write([edit_of(given.monitor("third"))], by="a test", why="", at=0.0)  # wakes the watch
        await wait_until(lambda: harness.node.problems.present)
        await harness.node.storage.documents.change_without_store([given.monitor("other")], [LEFT])
        await harness.put(given.override("left", "drain"))
        harness.store.broken = None
        await wait_until(lambda: not harness.node.problems.present)
        await wait_until_stored(harness)
        assert (await harness.store.read(Override.kind)).documents
        assert harness.node.stored.overrides["left"].state == "drain"


async def test_end_of_an_override_that_the_full_disk_does_not_have_is_written_later(tmp_path: Path) -> None:
    """A node with a full disk follows the writes of others in memory."""
    async with healthy(NodeHarness(tmp_path)) as harness:
        await harness.put(given.override("left", "down"))
        read = harness.store.read
        late = await harness.store.read_at(harness.node.stored.revision - 1)

        async def read_late(*kinds: str) -> Contents:
            return late

        harness.store.full = True
        harness.store.read = read_late  # type: ignore[method-assign]
        await harness.node.storage.documents.change_without_store([given.monitor("other")], [LEFT])
        await wait_until(lambda: harness.node.problems.present)
        harness.store.full = False
        harness.store.read = read  # type: ignore[method-assign]
        await wait_until_stored(harness)
        assert not (await harness.store.read(Override.kind)).documents
