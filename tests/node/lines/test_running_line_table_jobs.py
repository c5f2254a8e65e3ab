"""Line table jobs on a running node: one at a time, any file name, and nothing left behind by a failed job."""

import asyncio
import threading
from collections.abc import Iterator
from datetime import date
from pathlib import Path

import pytest

from tests.support.in_process_node import NodeHarness, healthy
from tests.support.line_table import table
from tests.support.line_table_jobs import import_table, wait_for_end
from tests.support.small_line_table import small_table_in_jobs
from tests.support.waiting import TIMEOUT, wait_until
from trunkline.control.line_table.jobs import roll_back_table, start
from trunkline.control.line_table.status import table_status
from trunkline.control.status import node_status
from trunkline.errors import Conflict, LayerRefused, LineTableUnreadable, StoreUnreadable
from trunkline.line_tables.folder import InUse
from trunkline.line_tables.jobs import JobRequest

pytestmark = [pytest.mark.slow, pytest.mark.anyio]

SWAPPED_TABLE = table({"10.1.0.0/16": ["telecom"]}, version="swapped")


@pytest.fixture(scope="module", autouse=True)
def small_table() -> Iterator[None]:
    with small_table_in_jobs():
        yield


async def test_any_file_name_is_accepted(tmp_path: Path) -> None:
    async with healthy(NodeHarness(tmp_path)) as harness:
        for file in ("request.json", "stderr", "result.json", "..", "", "列" * 200):
            job = await wait_for_end(harness, await import_table(harness, file))
            assert (job.state, job.error) == ("done", None), file
            assert harness.node.table.find("8.8.8.8").lines[0] == "unicom"


async def test_confirmation_for_a_replaced_table_is_refused(tmp_path: Path) -> None:
    async with healthy(NodeHarness(tmp_path)) as harness:
        first = await wait_for_end(harness, await import_table(harness))
        with pytest.raises(Conflict, match="the line table has changed in the meantime"):
            await roll_back_table(harness.node, by="a test", why="", follows=first.request.follows)
        with pytest.raises(Conflict, match="the line table has changed in the meantime"):
            start(harness.node, JobRequest("remove", "mine", follows=first.request.follows))
        planned = await wait_for_end(harness, start(harness.node, JobRequest("diff", old="current", new="previous")))
        assert (await roll_back_table(harness.node, by="a test", why="", follows=planned.request.follows)).number == 0


async def test_next_job_can_start_only_after_the_previous_one_has_ended(tmp_path: Path) -> None:
    async with healthy(NodeHarness(tmp_path)) as harness:
        first = await import_table(harness)
        with pytest.raises(Conflict):
            start(harness.node, JobRequest("compose"))
        with pytest.raises(Conflict):
            await roll_back_table(harness.node, by="a test", why="")
        assert (await wait_for_end(harness, first)).state == "done"
        assert [*(tmp_path / "lines" / "incoming").iterdir()] == []
        assert (await wait_for_end(harness, start(harness.node, JobRequest("compose", force=True)))).state == "done"


async def test_two_simultaneous_rollbacks_make_one(tmp_path: Path) -> None:
    async with healthy(NodeHarness(tmp_path)) as harness:
        await wait_for_end(harness, await import_table(harness))
        both = (roll_back_table(harness.node, by="a test", why="") for _ in range(2))
        results = await asyncio.gather(*both, return_exceptions=True)
        assert [type(result) for result in results if isinstance(result, BaseException)] == [Conflict]
        assert harness.line_tables.previous == 1
        assert (tmp_path / "lines" / "1" / "table").exists()


async def test_rollback_to_a_damaged_table_is_refused_but_away_from_one_works(tmp_path: Path) -> None:
    async with healthy(NodeHarness(tmp_path)) as harness:
        for name in ("one", "two"):
            await wait_for_end(harness, await import_table(harness, name=name))
        damage(tmp_path / "lines" / "1" / "one.layer")
        with pytest.raises(LineTableUnreadable, match=r"previous line table is damaged, .*/1/one\.layer: .*checksum"):
            await roll_back_table(harness.node, by="a test", why="")
        assert (harness.line_tables.current.number, harness.line_tables.previous) == (2, 1)
        await wait_for_end(harness, await import_table(harness, name="three"))
        damage(tmp_path / "lines" / "3" / "table")
        job = await wait_for_end(harness, await import_table(harness))
        assert "`trunkline lines rollback` replaces a damaged table" in str(job.error)
        assert (await roll_back_table(harness.node, by="a test", why="")).number == 2
        assert (await wait_for_end(harness, await import_table(harness, name="four"))).state == "done"


async def test_importing_the_same_table_twice_keeps_the_rollback_target(tmp_path: Path) -> None:
    async with healthy(NodeHarness(tmp_path)) as harness:
        for _ in range(2):
            assert (await wait_for_end(harness, await import_table(harness))).state == "done"
        assert (harness.line_tables.current.number, harness.line_tables.previous) == (1, 0)
        assert (await roll_back_table(harness.node, by="a test", why="")).number == 0
        assert harness.node.table.find("8.8.8.8").lines[0] != "unicom"


def damage(path: Path) -> None:
    """Changes one byte in the middle; the file is replaced, because others may share it."""
    content = bytearray(path.read_bytes())
    content[len(content) // 2] ^= 1
    path.unlink()
    path.write_bytes(content)


async def test_table_that_cannot_be_recorded_is_not_used_and_leaves_no_files(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    def full(numbers: InUse) -> None:
        raise OSError(28, "No space left on device")

    async with healthy(NodeHarness(tmp_path)) as harness:
        await wait_for_end(harness, await import_table(harness))
        monkeypatch.setattr(harness.line_tables._folder, "use", full)
        job = await wait_for_end(harness, await import_table(harness, name="next"))
        assert (job.state, job.result) == ("failed", None)
        assert "cannot record which one is in use" in str(job.error)
        with pytest.raises(LayerRefused, match="cannot record which one is in use"):
            await roll_back_table(harness.node, by="a test", why="")
        assert harness.node.table.find("8.8.8.8").lines[0] == "unicom"
        assert (harness.line_tables.current.number, harness.line_tables.previous) == (1, 0)
        assert not (tmp_path / "lines" / "2").exists()


async def test_table_change_is_notified_after_layers_and_rollback_target_are_visible(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    async with healthy(NodeHarness(tmp_path)) as harness:
        node = harness.node
        folder = harness.line_tables._folder
        may_note = threading.Event()
        note = folder.use

        def slowly(numbers: InUse) -> None:
            may_note.wait(TIMEOUT)
            note(numbers)

        monkeypatch.setattr(folder, "use", slowly)
        under = await import_table(harness)
        await wait_until(lambda: "mine" in node.table.version)
        assert "mine" not in node_status(node).line_table
        may_note.set()
        while "mine" not in node_status(node).line_table:
            assert await node.change_feed.wait_for_change(node.change_feed.count, TIMEOUT)
        status_now = table_status(node.published, node.line_tables, date(2026, 1, 1))
        assert "mine" in [layer.name for layer in status_now.layers]
        assert status_now.previous
        await wait_for_end(harness, under)


async def test_without_a_store_no_table_is_published_and_writers_do_not_wait(tmp_path: Path) -> None:
    async with healthy(NodeHarness(tmp_path)) as harness:
        await wait_for_end(harness, await import_table(harness))
        async with harness.node.storage.documents.released():
            await wait_until(lambda: "another process" in harness.node.because)
            with pytest.raises(StoreUnreadable):
                await roll_back_table(harness.node, by="a test", why="")
            assert not harness.node.storage.writing.locked()
        assert harness.line_tables.current.number == 1


async def test_unwritable_state_folder_is_reported_to_the_importing_client(tmp_path: Path) -> None:
    async with healthy(NodeHarness(tmp_path)) as harness:
        (tmp_path / "lines").write_text("no folder")
        with pytest.raises(LayerRefused, match="the node cannot keep it"):
            await import_table(harness)


async def test_table_imported_during_a_store_failure_is_used_afterwards(tmp_path: Path) -> None:
    async with healthy(NodeHarness(tmp_path)) as harness:
        async with harness.node.storage.documents.released():
            await wait_until(lambda: "another process" in harness.node.because)
            under_way = asyncio.create_task(harness.node.answers.publishing.use_table(SWAPPED_TABLE))
            await asyncio.sleep(0)
            assert not under_way.done()
        await asyncio.wait_for(under_way, TIMEOUT)
        assert harness.node.table is SWAPPED_TABLE
