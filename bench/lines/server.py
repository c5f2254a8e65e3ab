"""A process that publishes line tables while its engine answers: `python -m lines.server`.

It prints a line of JSON when it is ready. For each line of its input it publishes the other one of two tables and
prints another line. It ends with its input.
"""

from __future__ import annotations

import ctypes
import json
import sys
import time
from pathlib import Path

import uvloop

from lines.workload import config, size_of, tables
from trunkline.engine import Engine
from trunkline.node.publisher import Publisher
from trunkline.runtime.memory import tune_gc
from trunkline.snapshot.snapshot import Change


async def serve() -> None:
    """Runs the engine and publishes tables, with the same settings as a node."""
    tune_gc()
    before, after = tables()
    bare = resident()
    engine = Engine()
    engine.publish(Change(before.client_classes))
    table = resident() - bare
    publisher = Publisher(engine, before)
    await publisher.publish_documents(config(), {}, replace_all=True)
    ((_, port),) = engine.bind([("127.0.0.1", 0)])
    engine.start()
    others = OtherThreads()
    ranges = len(before.client_classes.v4.classes) + len(before.client_classes.v6.classes)
    _print_json(
        {
            "port": port,
            "ranges": ranges,
            "python": size_of(before.client_classes),
            "engine": table,
            "resident": resident(),
        }
    )
    for _ in sys.stdin:
        before, after = after, before
        began = time.monotonic()
        spent = others.spent()
        await publisher.publish_table(before)
        _print_json({"seconds": time.monotonic() - began, "spent": others.spent() - spent})
    _print_json({"resident": resident()})
    engine.stop()


class OtherThreads:
    """All threads of this process except those that answer queries."""

    def __init__(self) -> None:
        tasks = Path("/proc/self/task").iterdir()
        self._answering = [task for task in tasks if (task / "comm").read_text().startswith("dns-")]

    def spent(self) -> float:
        """CPU seconds that they have used."""
        answering = sum(int((task / "schedstat").read_text().split()[0]) for task in self._answering)
        return time.process_time() - answering / 1e9


def resident() -> int:
    """Resident memory of this process in bytes, after free memory was returned to the system."""
    ctypes.CDLL(None).malloc_trim(0)
    lines = Path("/proc/self/status").read_text().splitlines()
    return next(int(line.split()[1]) * 1024 for line in lines if line.startswith("VmRSS:"))


def _print_json(what: object) -> None:
    print(json.dumps(what), flush=True)


if __name__ == "__main__":
    uvloop.run(serve())
