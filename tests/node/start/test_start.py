"""Start of a node: it answers when health is known, or immediately if there is a saved snapshot."""

import asyncio
import time
from pathlib import Path

import pytest

from tests.support import given
from tests.support.in_process_node import DOWN, MOBILE, UP, FragileStore, NodeHarness, healthy, two_names
from tests.support.line_table import table
from tests.support.waiting import TIMEOUT, wait_until
from trunkline.checks.time_limit import MIN_PARTS
from trunkline.control.line_table.jobs import roll_back_table
from trunkline.errors import CannotProbe, NotReady, StoreUnreadable
from trunkline.health.address_status import tasks_of
from trunkline.health.observation import Report
from trunkline.line_tables.folder import Folder, InUse
from trunkline.line_tables.generation import write_generation
from trunkline.node.answers import publish_loop
from trunkline.node.storage import store_session
from trunkline.reasons.reason import text
from trunkline.results.checks import TaskState
from trunkline.results.line_table import TableInfo
from trunkline.store.contract import Edit, Store

pytestmark = pytest.mark.anyio


async def test_no_answers_before_every_address_was_checked(tmp_path: Path) -> None:
    harness = NodeHarness(tmp_path)
    await harness.put(*two_names())
    async with harness.running():
        harness.prober.set_result("192.0.2.1", UP)
        await wait_until(lambda: "first round of 1 health tasks, such as web on right port 80" in harness.node.because)
        assert not harness.node.ready
        assert not harness.engine.started
        assert harness.engine.published == []
        with pytest.raises(NotReady, match="waiting for the first round"):
            _ = harness.node.published
        harness.prober.set_result("192.0.2.2", DOWN)
        await harness.first_checks()
        assert harness.engine.started
        assert harness.query("one.example.com") == {"192.0.2.1"}


async def test_address_that_fails_its_first_check_is_never_answered(tmp_path: Path) -> None:
    harness = NodeHarness(tmp_path)
    await harness.put(*two_names())
    harness.prober.set_result("192.0.2.1", DOWN)
    harness.prober.set_result("192.0.2.2", UP)
    async with harness.running():
        await harness.first_checks()
        assert len(harness.engine.published) == 1
        assert harness.query("one.example.com") == {"192.0.2.2"}


async def test_a_new_node_waits_for_the_checks_that_only_another_location_runs(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(publish_loop, "FIRST_REPORT_TIMEOUT", 10 * TIMEOUT)
    harness = NodeHarness(tmp_path)
    await harness.put(*two_names(places=["there"]))
    async with harness.running():
        await wait_until(lambda: "first round of 2 health tasks" in harness.node.because)
        assert not harness.engine.started
        config = harness.node.stored
        now = time.time()
        harness.node.monitoring.checks.take(
            Report(task, "there", state, text("seen"), now, now + 600)
            for name, state in (("left", TaskState.ALERT), ("right", TaskState.OK))
            for task in tasks_of(config.addresses[name], config)
        )
        await harness.first_checks()
        assert len(harness.engine.published) == 1
        assert harness.query("one.example.com") == {"192.0.2.2"}


async def test_a_new_node_answers_although_the_other_location_never_reports(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(publish_loop, "FIRST_REPORT_TIMEOUT", 0.05)
    harness = NodeHarness(tmp_path)
    await harness.put(*two_names(places=["there"]))
    async with harness.running():
        await harness.first_checks()
        assert harness.query("one.example.com") == {"192.0.2.1"}


async def test_uncheckable_address_does_not_delay_the_start_and_is_not_down(tmp_path: Path) -> None:
    harness = NodeHarness(tmp_path)
    await harness.put(*two_names())
    for endpoint in ("192.0.2.1", "192.0.2.2"):
        harness.prober.set_result(endpoint, CannotProbe("no raw sockets here"))
    async with harness.running():
        await harness.first_checks()
        assert harness.query("one.example.com") == {"192.0.2.1"}


async def test_first_start_waits_for_a_slow_store(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(store_session, "OPEN_TIMEOUT", 0.01)
    may_open = asyncio.Event()

    class SlowStore(FragileStore):
        async def open(self) -> Store:
            await may_open.wait()
            return self

    harness = NodeHarness(tmp_path, SlowStore())

    def failure() -> str:
        with pytest.raises(StoreUnreadable) as raised:
            _ = harness.node.store
        return str(raised.value)

    async with harness.running():
        await wait_until(lambda: "has not opened yet" in failure())
        assert not harness.node.ready
        may_open.set()
        await harness.first_checks()


async def test_pause_of_the_process_does_not_count_as_waiting_for_the_store(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    """The node would begin with the saved documents, which may be older than those that it last answered from."""
    monkeypatch.setattr(store_session, "OPEN_TIMEOUT", 0.01)
    causes: list[str] = []

    class PausedStore(FragileStore):
        async def open(self) -> Store:
            time.sleep(0.02)  # noqa: ASYNC251  # the pause
            for _ in range(MIN_PARTS // 2):  # a part of the time limit needs at least one iteration
                await asyncio.sleep(0)
            causes.append(harness.node.storage.documents.cause_of_delay().code)
            return self

    harness = NodeHarness(tmp_path, PausedStore())
    async with harness.running():
        await harness.first_checks()
    assert causes == ["store_not_open"]


async def test_address_added_later_is_answered_before_its_first_check(tmp_path: Path) -> None:
    async with healthy(NodeHarness(tmp_path)) as harness:
        new = given.address("new", "192.0.2.3", monitors=["web"])
        await harness.put(new, given.pool("Right", ["new", "right"], policy="sequence"))
        assert harness.query("two.example.com") == {"192.0.2.3"}
        harness.prober.set_result("192.0.2.3", DOWN)
        await wait_until(lambda: harness.query("two.example.com") == {"192.0.2.2"})


async def test_deleting_a_pending_address_does_not_block_the_start(tmp_path: Path) -> None:
    harness = NodeHarness(tmp_path)
    await harness.put(*two_names())
    harness.prober.set_result("192.0.2.1", UP)
    async with harness.running():
        await wait_until(lambda: "such as web on right" in harness.node.because)
        await harness.put(given.address("right", "192.0.2.2"))
        await harness.first_checks()
        assert harness.query("two.example.com") == {"192.0.2.2"}


async def test_saved_snapshot_answers_until_the_first_checks_are_complete(tmp_path: Path) -> None:
    async with healthy(NodeHarness(tmp_path)) as harness:
        await wait_until(harness.saved.exists)
    again = harness.restarted()
    async with again.running():
        await wait_until(lambda: again.node.ready)
        assert again.node.stale
        assert again.node.because.startswith("answering ")
        assert again.query("one.example.com") == {"192.0.2.1"}
        again.prober.set_result("192.0.2.1", DOWN)
        again.prober.set_result("192.0.2.2", UP)
        await again.first_checks()
        assert again.query("one.example.com") == {"192.0.2.2"}
        assert again.node.because.startswith("answering from revision ")


async def test_damaged_snapshot_is_ignored(tmp_path: Path) -> None:
    (tmp_path / "snapshot.bin").write_bytes(b"TKLN, but not a snapshot")
    async with healthy(NodeHarness(tmp_path)) as harness:
        assert harness.query("one.example.com") == {"192.0.2.1"}


async def test_after_an_upgrade_with_an_unreadable_snapshot_the_saved_health_is_used(
    tmp_path: Path,
) -> None:
    async with healthy(NodeHarness(tmp_path)) as harness:
        await wait_until(harness.saved.with_name("state.jsonl").exists)
    older = bytearray(harness.saved.read_bytes())
    older[4] = 1
    harness.saved.write_bytes(older)
    again = harness.restarted()
    async with again.running():
        await wait_until(lambda: again.node.ready)
        assert again.query("one.example.com") == {"192.0.2.1"}
        assert "the last known health" in again.node.because


async def test_without_store_and_snapshot_the_node_reports_the_problem(tmp_path: Path) -> None:
    harness = NodeHarness(tmp_path)
    harness.store.broken = "the disk is gone"
    with pytest.raises(StoreUnreadable, match="the disk is gone"):
        await asyncio.wait_for(harness.node.run(), TIMEOUT)


async def test_document_unreadable_for_this_version_ends_the_start_with_an_error(tmp_path: Path) -> None:
    harness = NodeHarness(tmp_path)
    edit = Edit("pool", "Odd", {"name": "Odd", "shape": "round"})
    await harness.store.write([edit], by="a newer version", why="", at=0.0)
    with pytest.raises(StoreUnreadable, match="a pool Odd that this version cannot read"):
        await asyncio.wait_for(harness.node.run(), TIMEOUT)


async def test_documents_written_after_the_last_snapshot_are_used_immediately(tmp_path: Path) -> None:
    """An acknowledged write is not undone while the first checks run (here they never finish)."""
    async with healthy(NodeHarness(tmp_path)) as harness:
        await wait_until(harness.saved.with_name("state.jsonl").exists)
        old = harness.saved.read_bytes(), harness.saved.with_name("state.jsonl").read_bytes()
        await harness.put(given.override("left", "down"))
        assert harness.query("one.example.com") == {"192.0.2.2"}
    harness.saved.write_bytes(old[0])
    harness.saved.with_name("state.jsonl").write_bytes(old[1])
    again = harness.restarted()
    async with again.running():
        await wait_until(lambda: again.node.ready)
        assert again.query("one.example.com") == {"192.0.2.2"}
        assert again.node.stale
        assert "the last known health" in again.node.because


async def test_line_table_changed_after_the_last_snapshot_is_used_from_the_first_query(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    """An acknowledged change of the line table is not undone either."""
    folder = Folder(tmp_path / "lines")
    first = table({"10.1.0.0/16": ["telecom"]}, version="first")
    folder.save(InUse(1, 0))
    write_generation(folder.of(1), TableInfo("import", "a test", "", 0.0, "", "first", ()), first, (), None)
    by_line = [{"pool": "Left", "lines": ["mobile"]}, {"pool": "Right", "lines": ["default"]}]
    async with healthy(NodeHarness(tmp_path)) as harness:
        await harness.put(given.domain("one.example.com", by_line, policy="source_nearest"))
        assert harness.query("one.example.com", MOBILE) == {"192.0.2.2"}
    old = harness.saved.read_bytes(), harness.saved.with_name("state.jsonl").read_bytes()
    harness = harness.restarted()
    async with harness.running():
        await wait_until(lambda: harness.node.answers.publishing.published)
        await roll_back_table(harness.node, by="a test", why="")
    harness.saved.write_bytes(old[0])
    harness.saved.with_name("state.jsonl").write_bytes(old[1])
    again = harness.restarted()
    answered: list[set[str]] = []
    monkeypatch.setattr(again.engine, "start", lambda: answered.append(again.query("one.example.com", MOBILE)))
    async with again.running():
        await wait_until(lambda: answered)
    assert answered[0] == {"192.0.2.1"}


async def test_address_stays_down_after_a_restart_until_a_check_succeeds(tmp_path: Path) -> None:
    async with healthy(NodeHarness(tmp_path)) as harness:
        harness.prober.set_result("192.0.2.1", DOWN)
        await wait_until(lambda: harness.query("one.example.com") == {"192.0.2.2"})
        health = harness.saved.with_name("state.jsonl")
        await wait_until(lambda: health.exists() and "refused" in health.read_text())
    again = harness.restarted()
    async with again.running():
        await wait_until(lambda: again.node.ready and again.node.answers.publisher.compiled.choices)
        assert again.query("one.example.com") == {"192.0.2.2"}
        again.prober.set_result("192.0.2.1", UP)
        again.prober.set_result("192.0.2.2", UP)
        await again.first_checks()
        assert again.query("one.example.com") == {"192.0.2.1"}


async def test_without_saved_health_the_snapshot_answers_until_the_first_checks_are_complete(
    tmp_path: Path,
) -> None:
    async with healthy(NodeHarness(tmp_path)) as harness:
        await wait_until(harness.saved.exists)
    harness.saved.with_name("state.jsonl").write_text("not json")
    again = harness.restarted()
    async with again.running():
        await wait_until(lambda: again.node.ready)
        assert again.query("one.example.com") == {"192.0.2.1"}
        assert "answering from the snapshot" in again.node.because


async def test_node_without_documents_saves_that_there_are_none(tmp_path: Path) -> None:
    """A missing file was reported as a disk that cannot be written."""
    harness = NodeHarness(tmp_path)
    async with harness.running():
        await wait_until((tmp_path / "documents.jsonl").exists)
        assert not harness.node.problems.present
