"""Serves a saved snapshot with the engine alone: `python -m scale.server FILE PORT THREADS`.

It prints a line of JSON when it is ready, and one for each command on its input: `memory`, or `changes NAMES COUNT
REST`. It ends with its input.
"""

from __future__ import annotations

import json
import sys
import time
from collections.abc import Sequence
from functools import cache
from pathlib import Path

from compare.change import changes
from compare.publish import change_of_first
from compare.servers.server import CHANGED_ADDRESS, ORIGINAL_ADDRESS, ChangeMethod
from compare.workload import Workload

from trunkline.engine import Engine
from trunkline.snapshot.snapshot import Change


def main(file: Path, port: int, threads: int) -> None:
    """Serves the file and executes commands."""
    before = resident()
    began = time.monotonic()
    spent = time.process_time()
    engine = Engine()
    engine.publish_bytes(file.read_bytes())
    engine.bind([("127.0.0.1", port)], threads=threads)
    engine.start()
    _print_json({"began": began, "spent": time.process_time() - spent, "before": before, "after": resident()})
    for line in sys.stdin:
        match line.split():
            case ["memory"]:
                _print_json({"resident": resident()})
            case ["changes", names, count, rest]:
                _print_json(_changed(engine, int(names), port, int(count), float(rest)))
    engine.stop()


def resident() -> int:
    """Resident memory of this process in bytes."""
    lines = Path("/proc/self/status").read_text().splitlines()
    return next(int(line.split()[1]) * 1024 for line in lines if line.startswith("VmRSS:"))


@cache
def _prepared(names: int) -> tuple[Workload, Change, Change]:
    """The workload, and the changes to publish; cached, because they take seconds to create."""
    workload = Workload.of(names)
    return workload, change_of_first(workload, ORIGINAL_ADDRESS), change_of_first(workload, CHANGED_ADDRESS)


def _changed(engine: Engine, names: int, port: int, count: int, rest: float) -> dict[str, Sequence[float]]:
    """Seconds until each change was answered, and the CPU time for publishing it."""
    workload, before, after = _prepared(names)
    spent: list[float] = []

    def publish(changed: bool) -> None:
        began = time.thread_time()
        engine.publish(after if changed else before)
        spent.append(time.thread_time() - began)

    method = ChangeMethod("published", publish, rest=rest)
    return {"seconds": changes(workload, port, [method], count)[method.name], "spent": spent}


def _print_json(report: object) -> None:
    print(json.dumps(report), flush=True)


if __name__ == "__main__":
    main(Path(sys.argv[1]), int(sys.argv[2]), int(sys.argv[3]))
