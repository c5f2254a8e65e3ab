"""Measures start, memory, changes and latency for a number of names."""

from __future__ import annotations

from dataclasses import dataclass, replace
from pathlib import Path

from compare.load import Blast, Load, blast
from compare.process import cores
from compare.workload import Workload, write_questions

from scale.serving import Serving, Start
from scale.snapshot_file import write_snapshot

CHANGES = 20
ROUNDS = 5
RATE = 20_000
"""Queries a second for latencies: a fraction of what one thread can answer."""

CHANGE_INTERVAL = 0.04
"""Seconds between two changes under load."""

WINDOW_SECONDS = 1.0


@dataclass(frozen=True, slots=True)
class Cost:
    """The results for one number of names."""

    names: int
    file: int
    """The size of the snapshot file in bytes."""
    start: Start
    after_queries: int
    """Resident bytes after queries for thousands of names."""
    changes: list[float]
    """Seconds until each change was answered."""
    spent: list[float]
    """CPU seconds for publishing each change."""
    calm: list[Blast]
    """Windows of load without changes."""
    changing: list[Blast]
    """Windows of load with changes."""

    @property
    def memory(self) -> float:
        """Bytes for each name."""
        return (self.start.after - self.start.before) / self.names


def cost_of(names: int, folder: Path) -> Cost:
    """Measures a new process; only its snapshot file remains."""
    workload = Workload.of(names)
    file = folder / f"{names}.snapshot"
    write_snapshot(workload, file)
    files = write_questions(workload, "ecs", folder)
    server_core, load_core = cores()
    calm: list[Blast] = []
    changing: list[Blast] = []
    with Serving(workload, file, core=server_core) as serving:
        blast(serving.port, files, Load(WINDOW_SECONDS, core=load_core))
        serving.send("memory")
        after_queries = serving.receive()["resident"]
        serving.send("changes", names, CHANGES, 0)
        changes = serving.receive()
        load = Load(WINDOW_SECONDS, warm_up=0.05, rate=RATE, core=load_core)
        for _ in range(ROUNDS):
            calm.append(blast(serving.port, files, load))
            serving.send("changes", names, CHANGES, CHANGE_INTERVAL)
            changing.append(blast(serving.port, files, replace(load, check_answers=False)))  # two answers are correct
            serving.receive()
    return Cost(
        names, file.stat().st_size, serving.start, after_queries, changes["seconds"], changes["spent"], calm, changing
    )
