"""The benchmark of many names: its snapshots are correct, and its results are complete."""

from __future__ import annotations

from pathlib import Path

import pytest
import scale.snapshot_file
from compare.load import Blast
from compare.publish import change_of_first
from compare.queries import read
from compare.servers.server import CHANGED_ADDRESS
from compare.workload import Workload
from scale.__main__ import cost_lines, thread_lines
from scale.names import CHANGES, cost_of
from scale.threads import Threads

from trunkline.engine import Engine


def test_a_snapshot_written_in_parts_answers_every_name_by_line(
    engine: Engine, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(scale.snapshot_file, "NAMES_PER_PART", 7)
    workload = Workload.of(names=30, networks=200)
    file = tmp_path / "snapshot"
    scale.snapshot_file.write_snapshot(workload, file)
    engine.publish_bytes(file.read_bytes())
    for question in workload.questions("ecs", 300):
        reply = engine.answer(question.message, "127.0.0.1")
        assert reply
        assert read(reply).only == workload.answer(question)
    engine.publish(change_of_first(workload, CHANGED_ADDRESS))
    changed = engine.answer(workload.from_line(1, 0).message, "127.0.0.1")
    assert changed
    assert read(changed).only == CHANGED_ADDRESS


def test_the_measured_process_answers_correctly(load: Path, tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr("scale.names.WINDOW_SECONDS", 0.2)
    monkeypatch.setattr("scale.names.CHANGE_INTERVAL", 0.001)
    monkeypatch.setattr("scale.names.ROUNDS", 1)
    cost = cost_of(20, tmp_path)
    assert (len(cost.changes), len(cost.calm), len(cost.changing)) == (CHANGES, 1, 1)
    assert cost.start.from_process > cost.start.from_reading > 0
    assert all(window.answered and window.checked and not window.wrong for window in cost.calm)
    assert min(cost.after_queries, cost.start.after) > cost.start.before
    lines = [line for line, _ in cost_lines(cost, wanted=False)]
    assert [line.split()[0] for line in lines[1:]] == ["ready", "memory", "a", "late"]


def test_two_threads_are_compared_with_one_in_each_round() -> None:
    def windows(*cpu: float) -> list[Blast]:
        return [Blast(1.0, 10, 10, 0, 0, 10, spent, spent, 0.0) for spent in cpu]

    threads = Threads([10.0, 20.0, 30.0], [19.0, 38.0, 57.0], [20.0, 40.0, 60.0], windows(1, 2, 3), windows(1.25, 2, 9))
    assert (threads.shared, threads.nothing_shared, threads.over_sockets) == (1.9, 2.0, 1.6)
    assert [fine for _, fine in thread_lines(threads, 1)] == [True, True, False]
