"""After a node was killed, the health state that it recorded is used at the next start."""

import shutil
from pathlib import Path
from typing import Any

import pytest

from tests.support import given
from tests.support.in_process_node import DOWN, NodeHarness, ScriptedProber, answered, healthy, two_names
from tests.support.waiting import TIMEOUT, wait_until
from trunkline.engine import Engine
from trunkline.health.observation import Report, Task
from trunkline.health.tally import Tally
from trunkline.node.answers.saved_state import SavedState
from trunkline.node.answers.state_file import STATE, HealthChange, SnapshotFile, StateFile, load_state, save
from trunkline.node.monitoring.health_checks import HealthChecks
from trunkline.node.storage.journal import Journal
from trunkline.reasons.reason import text
from trunkline.results.checks import TaskState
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


async def test_changes_recorded_after_taking_over_the_folder_are_used(tmp_path: Path) -> None:
    """Both processes write to the same files."""
    snapshot = Snapshot(given.carriers().client_classes)
    about = (Task("left", "web", 80), "192.0.2.1")
    change = HealthChange({"left"}, snapshot, snapshot)

    def node() -> StateFile:
        file = StateFile(tmp_path / "snapshot.bin", lambda: (snapshot, SavedState(1, {})))
        file.load(Engine())
        return file

    first = node()
    second = node()
    for state in (TaskState.ALERT, TaskState.OK):
        await first.record(change, {about: Tally(state)}, ())
    first.due.set()
    await first.flush()
    await second.record(change, {about: Tally(TaskState.ALERT)}, ())
    found, _ = load_state(Journal(tmp_path / STATE))
    assert found
    assert found.tallies[about].state is TaskState.ALERT


def saved_state(folder: Path) -> Path:
    """The path of a saved state."""
    journal = Journal(folder / STATE)
    save(SnapshotFile(folder / "snapshot.bin"), journal, Snapshot(given.carriers().client_classes), SavedState(1, {}))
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
