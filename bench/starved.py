"""Two thousand addresses, each checked over HTTP every two seconds, by a node that gets a tenth of a core.

No healthy server may be reported as down. Each server that hangs must be, within three times the time that a node with
enough CPU needs. The exit code is 1 if a limit is exceeded. Other load on the core distorts the results.
`make measure BENCH=starved OPTIONS=SECONDS` sets how long the healthy servers are watched before the first one hangs.
"""

from __future__ import annotations

import asyncio
import os
import random
import signal
import subprocess
import sys
import tempfile
import threading
import time
from collections.abc import Iterator, Sequence
from contextlib import ExitStack, contextmanager
from pathlib import Path
from statistics import median

import uvloop
from probing_node import ADDRESSES, INTERVAL, checked_addresses, running_node, running_servers, two_cores

from trunkline.documents.document import Document
from trunkline.documents.pool import Address
from trunkline.probes.local_cause import raise_descriptor_limit
from trunkline.results.checks import TaskState
from trunkline.runtime.logs import set_up_logs
from trunkline.runtime.memory import tune_gc

SHARE = 0.1
"""The node's share of a core."""

CYCLE = 0.1
"""The period in seconds over which the share is limited."""

HANGING_SERVERS = 5
"""Number of servers that hang, one after the other, at random times within the interval."""

MAX_DETECTION_SECONDS = 3 * (2 * INTERVAL + INTERVAL)
"""Seconds within which a hanging server must be reported as down: three times two intervals and a timeout."""

WAIT_TIMEOUT = 60.0
"""Seconds after which the benchmark stops waiting for a hanging server to be reported."""

MAX_PAUSE = 12.0
"""Maximum seconds until the next server hangs: about as long as it takes to check all addresses."""

_CPU = Path("/sys/fs/cgroup/cpu"), Path("/sys/fs/cgroup")
"""Where control groups can be created: version 1, version 2."""


def main() -> None:
    """Runs the node in its own process, and reads which servers it reports as down."""
    watched = float(sys.argv[1]) if len(sys.argv) > 1 else 30.0
    ours, theirs = two_cores()
    with ExitStack() as running:
        healthy, *others = [running.enter_context(running_servers(theirs)) for _ in range(1 + HANGING_SERVERS)]
        ports = [str(port) for port, _ in (healthy, *others)]
        node = running.enter_context(
            subprocess.Popen([sys.executable, __file__, "node", str(ours), *ports], stdout=subprocess.PIPE, text=True)
        )
        running.callback(node.kill)
        reports = Reports(node)
        reports.wait_for_ready()
        with starved(node.pid) as method:
            print(f"the node gets {SHARE:.0%} of a core, by {method}", flush=True)
            stayed_up = watch(reports, watched)
            hangs_detected = let_hang(reports, [server for _, server in others])
    sys.exit(0 if stayed_up and hangs_detected else 1)


class Reports:
    """What the node prints: after `ready`, twice a second, the number of checks, by how many seconds the latest began
    too late, and the addresses that are down."""

    def __init__(self, node: subprocess.Popen[str]) -> None:
        assert node.stdout
        self._lines = node.stdout
        self.checks = 0
        self.latest = 0.0
        self.down: frozenset[str] = frozenset()

    def wait_for_ready(self) -> None:
        """Returns after the first round."""
        if self._lines.readline() != "ready\n":
            raise SystemExit("the node did not start")

    def read(self) -> None:
        """Waits for the next line."""
        checks, latest, *down = self._lines.readline().split()
        self.checks = int(checks)
        self.latest = max(self.latest, float(latest))
        self.down = frozenset(down)


def watch(reports: Reports, seconds: float) -> bool:
    """Whether all servers stay up for that many seconds."""
    reports.read()
    began = time.monotonic()
    first = reports.checks
    wrong: set[str] = set()
    while time.monotonic() < began + seconds:
        reports.read()
        wrong |= reports.down
    rate = (reports.checks - first) / (time.monotonic() - began)
    print(f"{rate:,.0f} checks a second, where {ADDRESSES / INTERVAL:,.0f} were due")
    print(f"the latest check began {reports.latest:.1f} s after it was due")
    return _report_wrong(wrong)


def let_hang(reports: Reports, servers: Sequence[subprocess.Popen[str]]) -> bool:
    """Whether each hanging server is reported as down in time, and no other server."""
    took: list[float] = []
    hanging: set[str] = set()
    wrong: set[str] = set()
    for number, server in enumerate(servers):
        time.sleep(random.uniform(0, MAX_PAUSE))
        server.send_signal(signal.SIGSTOP)  # connections are still accepted, and nothing is answered
        began = time.monotonic()
        hanging.add(_hanging(number))
        while not hanging <= reports.down and time.monotonic() < began + WAIT_TIMEOUT:
            reports.read()
            wrong |= reports.down - hanging
        took.append(time.monotonic() - began)
    times = ", ".join(f"{seconds:.1f}" for seconds in took)
    summary = f"median {median(took):.1f} s, limit {MAX_DETECTION_SECONDS:.0f} s"
    print(f"hanging servers were reported as down after {times} s: {summary}")
    return _report_wrong(wrong) and max(took) <= MAX_DETECTION_SECONDS


def _report_wrong(wrong: set[str]) -> bool:
    example = f", such as {min(wrong)}" if wrong else ""
    print(f"healthy servers reported as down: {len(wrong)} of {ADDRESSES:,}{example}")
    return not wrong


@contextmanager
def starved(process: int) -> Iterator[str]:
    """Limits a process to its share of a core; yields the method."""
    for root in _CPU:
        group = root / f"starved-{process}"
        try:
            group.mkdir()
        except OSError:
            continue
        try:
            _limit(group)
            (group / "cgroup.procs").write_text(str(process))
        except OSError:
            group.rmdir()
            continue
        yield "a control group"
        (root / "cgroup.procs").write_text(str(process))
        group.rmdir()
        return
    with _stopped_periodically(process):
        yield "SIGSTOP"


def _limit(group: Path) -> None:
    period = int(CYCLE * 1e6)
    quota = int(CYCLE * SHARE * 1e6)
    if (group / "cpu.max").exists():
        (group / "cpu.max").write_text(f"{quota} {period}")
    else:
        (group / "cpu.cfs_period_us").write_text(str(period))
        (group / "cpu.cfs_quota_us").write_text(str(quota))


@contextmanager
def _stopped_periodically(process: int) -> Iterator[None]:
    stopped = threading.Event()

    def cycle() -> None:
        while not stopped.wait(CYCLE * SHARE):
            os.kill(process, signal.SIGSTOP)
            stopped.wait(CYCLE * (1 - SHARE))
            os.kill(process, signal.SIGCONT)

    thread = threading.Thread(target=cycle)
    thread.start()
    try:
        yield
    finally:
        stopped.set()
        thread.join()


async def run_node(folder: Path, port: int, hanging: Sequence[int]) -> None:
    """Runs the limited node, and prints the lines that Reports reads until it is killed."""
    async with running_node(folder, documents(port, hanging)) as node:
        tune_gc()  # as `trunkline serve` does
        delays: list[float] = []
        checks = 0
        node.checks.scheduler.late = lambda task, seconds: delays.append(seconds)
        print("ready", flush=True)
        while True:
            await asyncio.sleep(0.5)
            verdicts = node.health.verdicts.items()
            down = {task.address for task, verdict in verdicts if verdict.state is TaskState.ALERT}
            checks += len(delays)
            print(checks, max(delays, default=0.0), *down, flush=True)
            delays.clear()


def documents(port: int, hanging: Sequence[int]) -> Iterator[Document]:
    """All addresses, and those whose servers will hang, each with its own port."""
    yield from checked_addresses(port)
    for number, hanging_port in enumerate(hanging):
        monitors = [{"monitor": "web", "port": hanging_port}]
        yield Address.model_validate(
            {"name": _hanging(number), "endpoint": f"127.20.99.{1 + number}", "monitors": monitors}
        )


def _hanging(number: int) -> str:
    return f"hanging-{number}"


if __name__ == "__main__":
    if sys.argv[1:2] == ["node"]:
        core, first, *more = map(int, sys.argv[2:])
        os.sched_setaffinity(0, {core})
        raise_descriptor_limit()
        set_up_logs("text")  # on standard error
        with tempfile.TemporaryDirectory() as scratch:
            uvloop.run(run_node(Path(scratch), first, more))
    else:
        main()
