"""Two thousand addresses, each checked every two seconds, during large operations: how late do checks begin?

Also counts the DNS responses in that time, if there is a load generator. The benchmark prints figures and does not
fail: they depend on the machine.
"""

from __future__ import annotations

import argparse
import json
import os
import statistics
import subprocess
import sys
import tempfile
import threading
import time
from collections.abc import Callable, Iterator, Sequence
from contextlib import contextmanager
from pathlib import Path

from control_plane.workload import SHARING, write_workload
from dns_client import encode
from documents import CLIENTS, name_of
from late_checks_node import MEASURED, RECORD
from node import Node, print_row, wait_for, web_server

from trunkline.results.status import AddressStatus

ADDRESSES = 2000
INTERVAL = 2.0
IDLE = 15.0
"""Seconds that are measured without any operation, for comparison."""

RATE = 10_000
"""DNS queries per second."""

COMMAND = (sys.executable, str(Path(__file__).with_name("late_checks_node.py")))


def main() -> None:
    """Prints a line for each operation."""
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--names", type=int, default=10_000, help="number of access domains, a multiple of 100")
    parser.add_argument("--load", metavar="FILE", help="the load generator, bench/load/target/release/load")
    options = parser.parse_args()
    with tempfile.TemporaryDirectory() as scratch, web_server() as (_, port):
        folder = Path(scratch)
        late = folder / "late"
        node = Node(folder / "state", COMMAND, {**os.environ, "LATE_CHECKS": str(late)})
        write_workload(folder / "documents", options.names // SHARING * SHARING, port)
        (folder / "checked.json").write_text(json.dumps(checked_addresses(port)))
        try:
            node.start()
            node.run("apply", str(folder / "checked.json"))
            wait_for(lambda: all(row.tasks[0].state == "ok" for row in node.statuses(AddressStatus)), "first round")
            time.sleep(3 * INTERVAL)
            with _dns_load(node, folder, options.load) as answers:
                moments = list(_measure(node, folder))
        finally:
            node.stop()  # this also writes the rest of the delays
        _print(moments, list(RECORD.iter_unpack(late.read_bytes())), answers)


Moment = tuple[str, float, float]
"""An operation, and when it began and ended (monotonic clock)."""


def _measure(node: Node, folder: Path) -> Iterator[Moment]:
    operations: dict[str, Callable[[], object]] = {
        "nothing": lambda: time.sleep(IDLE),
        "apply": lambda: node.run("apply", str(folder / "documents")),
        "plan": lambda: node.run("plan", str(folder / "documents")),
        "export": lambda: node.run("export"),
        "restart": lambda: _restart(node),
    }
    for name, operation in operations.items():
        began = time.monotonic()
        operation()
        yield name, began, time.monotonic()


def _restart(node: Node) -> None:
    node.stop()
    node.launch()
    node.read_ports()
    time.sleep(IDLE)


def _print(
    moments: Sequence[Moment], checks: Sequence[tuple[float, ...]], answers: Sequence[tuple[float, int]]
) -> None:
    for name, began, ended in moments:
        late = [1000 * seconds for at, seconds in checks if began <= at < ended]
        parts = statistics.quantiles(late, n=100)
        figures = f"p50 {parts[49]:.0f} ms, p99 {parts[98]:.0f} ms, at most {max(late):.0f} ms; {ended - began:.0f} s"
        print_row(f"delay of checks during {name}", figures)
        counts = [count for at, count in answers if began + 1 < at < ended]
        if counts and name != "restart":
            print_row("", f"{statistics.mean(counts):,.0f} DNS responses a second, at least {min(counts):,}")


@contextmanager
def _dns_load(node: Node, folder: Path, load: str | None) -> Iterator[list[tuple[float, int]]]:
    """Sends queries for the time of the context. Yields when each second of them ended, and its responses."""
    answers: list[tuple[float, int]] = []
    if load is None:
        yield answers
        return
    messages = [encode(0, name_of(number), client) for number in range(1000) for client in CLIENTS.values()]
    queries = folder / "queries"
    queries.write_bytes(b"".join(len(one).to_bytes(2, "big") + one for one in messages))
    command = [load, "blast", "--to", f"127.0.0.1:{node.dns}", "--queries", str(queries), "--rate", str(RATE)]
    with subprocess.Popen([*command, "--seconds", "1", "--stretches", "3600"], stdout=subprocess.PIPE) as running:

        def read() -> None:
            assert running.stdout
            for line in running.stdout:
                answers.append((time.monotonic(), json.loads(line)["answered"]))

        reader = threading.Thread(target=read)
        reader.start()
        try:
            yield answers
        finally:
            running.kill()
            reader.join()


def checked_addresses(port: int) -> dict[str, list[dict[str, object]]]:
    """The addresses that are checked often, as documents for `apply`."""
    monitor: dict[str, object] = {
        "name": MEASURED,
        "protocol": "http",
        "port": port,
        "interval": INTERVAL,
        "timeout": INTERVAL,
    }
    addresses: list[dict[str, object]] = [
        {"name": f"a{number}", "endpoint": f"127.30.{number // 250}.{1 + number % 250}", "monitors": [MEASURED]}
        for number in range(ADDRESSES)
    ]
    limits = {"references_per_monitor": 65535, "references_per_pool": 100}
    return {"settings": [{"limits": limits}], "monitors": [monitor], "addresses": addresses}


if __name__ == "__main__":
    main()
