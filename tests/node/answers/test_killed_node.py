"""After a node was killed, the health state that it recorded is used at the next start."""

import shutil
from pathlib import Path
from typing import Any

import pytest

from tests.support import given
from tests.support.changes import apply
from tests.support.in_process_node import DOWN, NodeHarness, ScriptedProber, answered, healthy, two_names
from tests.support.waiting import TIMEOUT, wait_until
from trunkline.engine import Engine
from trunkline.health.observation import Report, Task
from trunkline.health.tally import Tally
from trunkline.node.answers.saved_state import SavedState
from trunkline.node.answers.state_file import STATE, SnapshotFile, StateFile, load_state, save
from trunkline.node.monitoring.health_checks import HealthChecks
from trunkline.node.storage.journal import Journal
from trunkline.reasons.reason import text
from trunkline.results.checks import TaskState
from trunkline.serve.process import serve_saved_snapshot
from trunkline.snapshot.snapshot import Snapshot

pytestmark = pytest.mark.anyio


@pytest.fixture(autouse=True)
def awaited_records(monkeypatch: pytest.MonkeyPatch) -> None:
    """A change is on disk when `record` returns, however slow the machine is."""
    monkeypatch.setattr("trunkline.node.answers.state_file.RECORD_TIMEOUT", TIMEOUT)


async def test_save_during_a_failover_does_not_undo_it(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    """With many names there is a delay between recording a change and answering by it."""
    killed = tmp_path / "killed"
    record = StateFile.record

    async def record_and_save(self: StateFile, *change: Any) -> None:
        await record(self, *change)
        self.due.set()
        await self.flush()
        shutil.copytree(tmp_path / "state", killed, dirs_exist_ok=True)

    (tmp_path / "state").mkdir()
    async with healthy(NodeHarness(tmp_path / "state")) as harness:
        await wait_until(harness.saved.with_name("state.jsonl").exists)
        monkeypatch.setattr(StateFile, "record", record_and_save)
        harness.prober.set_result("192.0.2.1", DOWN)
        await wait_until(lambda: harness.query("one.example.com") == {"192.0.2.2"})
    state, is_current = load_state(Journal(killed / STATE))
    assert state
    engine = Engine()
    engine.publish_bytes((killed / "snapshot.bin").read_bytes())
    assert not is_current or answered(engine, "one.example.com") == {"192.0.2.2"}


@pytest.fixture
async def killed_after_writes(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Path:
    """The folder of a node that was killed after it had acknowledged three writes, and before its next save."""
    monkeypatch.setattr("trunkline.node.answers.state_file.MIN_DELAY", 3600.0)
    monkeypatch.setattr("trunkline.node.answers.state_file.MAX_CHANGES_SHARE", 10)  # the line table is tiny
    folder = tmp_path / "state"
    folder.mkdir()
    async with healthy(NodeHarness(folder)) as harness:
        await wait_until(lambda: load_state(Journal(folder / STATE))[0])
        await apply(harness.node, [given.domain("one.example.com", ["Right"], policy="sequence")])
        await apply(harness.node, [given.zone("example.net", given.records("www", "A", "203.0.113.1"))])
        await apply(harness.node, [given.zone("example.net", given.records("www", "A", "203.0.113.2"))])
        await wait_until(lambda: Journal(folder / "documents.jsonl").last() == harness.node.stored.revision)
        return shutil.copytree(folder, tmp_path / "killed", ignore=shutil.ignore_patterns("*.new"))


async def test_the_first_answers_have_all_acknowledged_writes(killed_after_writes: Path) -> None:
    engine = Engine()
    assert serve_saved_snapshot(engine, killed_after_writes)
    engine.stop()
    assert answered(engine, "one.example.com") == {"192.0.2.2"}
    assert answered(engine, "www.example.net") == {"203.0.113.2"}


@pytest.mark.parametrize("name", ["snapshot.bin", STATE])
@pytest.mark.parametrize("filling", [b"", b"\xff"])
async def test_a_torn_change_does_not_bring_back_an_earlier_answer(
    killed_after_writes: Path, name: str, filling: bytes
) -> None:
    """After a power failure, either file may lack its end."""
    path = killed_after_writes / name
    whole = path.read_bytes()
    revision = Journal(killed_after_writes / "documents.jsonl").last()
    for lost in range(1, 150):
        path.write_bytes(whole[:-lost] + filling * lost)
        assert not serve_saved_snapshot(Engine(), killed_after_writes)
        file = StateFile(killed_after_writes / "snapshot.bin", pytest.fail)
        file.load(Engine())
        assert not (file.state and file.is_current and file.state.revision == revision)


async def test_changes_recorded_after_taking_over_the_folder_are_used(tmp_path: Path) -> None:
    """Both processes write to the same files."""
    snapshot = Snapshot(given.carriers().client_classes)
    about = (Task("left", "web", 80), "192.0.2.1")

    def node() -> StateFile:
        file = StateFile(tmp_path / "snapshot.bin", lambda: (snapshot, SavedState(1, {})))
        file.load(Engine())
        return file

    first = node()
    second = node()
    for state in (TaskState.ALERT, TaskState.OK):
        await first.record(snapshot, SavedState(1, {about: Tally(state)}), {"left"})
    first.due.set()
    await first.flush()
    await second.record(snapshot, SavedState(1, {about: Tally(TaskState.ALERT)}), {"left"})
    found, _ = load_state(Journal(tmp_path / STATE))
    assert found
    assert found.tallies[about].state is TaskState.ALERT


def saved_state(folder: Path) -> Path:
    """The path of a saved state."""
    journal = Journal(folder / STATE)
    save(
        SnapshotFile(folder / "snapshot.bin"),
        journal,
        lambda: (Snapshot(given.carriers().client_classes), SavedState(1, {})),
    )
    return journal.path


def test_snapshot_with_damaged_health_changes_is_not_answered_immediately(tmp_path: Path) -> None:
    path = saved_state(tmp_path)
    path.write_bytes(path.read_bytes() + b"\0\0\n")
    state, is_current = load_state(Journal(path))
    assert state
    assert not is_current


class NotIterable(dict[Task, Any]):
    """Raises an error when it is iterated over."""

    values = items = keys = __iter__ = None  # type: ignore[assignment]


async def test_change_of_one_address_does_not_iterate_over_all_checks() -> None:
    """With 100,000 addresses that blocked the event loop for a third of a second at each failover."""
    checks = HealthChecks(ScriptedProber(), "here", lambda: None)
    task = Task("left", "web", 80)
    async with checks.scheduler.running():
        checks.assign(given.config(two_names()))
        report = Report(task, "there", TaskState.OK, text(""), 0.0, 0.0)
        checks.health.reports = NotIterable({task: {"there": report}})
        assert checks.state_of({"left"}) == ({}, (report,))
