"""Compares two threads with one, without and with sockets."""

from __future__ import annotations

import json
import subprocess
from dataclasses import dataclass
from pathlib import Path
from statistics import median

from compare.load import Blast, Load, blast
from compare.workload import Files, Workload, write_questions

from scale.serving import Serving
from scale.snapshot_file import write_snapshot

ENGINE = Path(__file__).parents[2] / "engine"
THREADS = ENGINE / "target" / "release" / "examples" / "threads"
"""The compiled `engine/examples/threads.rs`."""

ROUNDS = 7
SECONDS = 1.0
FLOWS = 16
"""Client sockets: the kernel distributes them over the threads (SO_REUSEPORT, socket(7))."""

OUTSTANDING = 1024
"""Unanswered queries: enough for full batches in both threads."""


@dataclass(frozen=True, slots=True)
class Threads:
    """The results of each round."""

    one_thread: list[float]
    """Queries per CPU second of one thread."""
    two_threads: list[float]
    """Queries per CPU second of two threads with the same snapshot."""
    apart: list[float]
    """Queries per CPU second of two threads with separate snapshots."""
    by_one: list[Blast]
    """Windows of load over sockets for a process with one thread."""
    by_two: list[Blast]
    """Windows of load over sockets for a process with two threads."""

    @property
    def shared(self) -> float:
        """The speedup of two threads without sockets."""
        return _times(self.two_threads, self.one_thread)

    @property
    def nothing_shared(self) -> float:
        """The speedup of two threads with separate snapshots: the most that the machine allows."""
        return _times(self.apart, self.one_thread)

    @property
    def over_sockets(self) -> float:
        """The possible speedup of two threads over sockets: twice the CPU time of a query with one thread, divided by
        that with two."""
        return 2 * _times(_cpu_of(self.by_one), _cpu_of(self.by_two))


def cpu(windows: list[Blast]) -> float:
    """The median CPU time of a query in microseconds."""
    return 1e6 * median(_cpu_of(windows))


def _cpu_of(windows: list[Blast]) -> list[float]:
    return [window.cpu / window.answered for window in windows]


def _times(values: list[float], baselines: list[float]) -> float:
    """The median of the rounds' ratios: other load on the machine varies less within a round than between rounds."""
    return median(value / baseline for value, baseline in zip(values, baselines, strict=True))


def compare_threads(names: int, folder: Path) -> Threads:
    """Measures one thread and two."""
    workload = Workload.of(names)
    file = folder / f"{names}.snapshot"
    write_snapshot(workload, file)
    files = write_questions(workload, "ecs", folder)
    rates = json.loads(subprocess.check_output([THREADS, file, files.queries, str(ROUNDS)]))
    return Threads(rates["one"], rates["two"], rates["apart"], *_over_sockets(workload, file, files))


def _over_sockets(workload: Workload, file: Path, files: Files) -> tuple[list[Blast], list[Blast]]:
    load = Load(SECONDS, outstanding=OUTSTANDING, flows=FLOWS)
    by_one = []
    by_two = []
    with Serving(workload, file) as one_thread, Serving(workload, file, threads=2) as two_threads:
        for _ in range(ROUNDS):
            by_one.append(blast(one_thread.port, files, load, [one_thread.pid]))
            by_two.append(blast(two_threads.port, files, load, [two_threads.pid]))
    return by_one, by_two
