"""Measures what dnstap adds to a query, and whether messages are lost at the full rate of one core.

The engine runs alone with the workload of `make bench`. Its writer thread shares its core and is counted; the receiver,
`fstrm_capture`, is not. Engines with and without dnstap take turns, and each round gives one ratio.
"""

from __future__ import annotations

import argparse
import mmap
import os
import shutil
import sys
import tempfile
import time
from collections.abc import Iterator, Mapping
from contextlib import ExitStack, contextmanager
from pathlib import Path
from statistics import median

from compare import serve_snapshot
from compare.load import Blast, Load, blast
from compare.process import Process, cores
from compare.servers.server import Server
from compare.servers.trunkline import Trunkline
from compare.single_queries import count_instructions
from compare.workload import Files, Workload, write_questions
from support.figures import record

MAX_RATIO = 1.15
NAMES = 1_000
COUNTED_QUERIES = 20_000
OFF = "off"
CONTROL_FRAMES = (42, 12)
"""The lengths of START and STOP, between which a file has its data frames."""


class TappedEngine(Server):
    """The engine with one thread. `options` are further arguments of `serve_snapshot`."""

    name = "trunkline"

    def __init__(self, node: Trunkline, folder: Path, *options: str) -> None:
        super().__init__(node.workload, folder)
        self._arguments = [str(node.snapshot), str(self.port), *options]

    def command(self) -> list[str]:
        """`serve_snapshot.py`."""
        return [sys.executable, serve_snapshot.__file__, *self._arguments]


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--rounds", type=int, default=15, help="rounds of half a second for each destination")
    parser.add_argument("--only", choices=["time", "instructions"], help="leave out the other measurement")
    options = parser.parse_args()
    if not (shutil.which("valgrind") and shutil.which("fstrm_capture")):
        sys.exit("this benchmark needs valgrind and fstrm_capture: apt-get install valgrind fstrm-bin")
    misses = []
    with tempfile.TemporaryDirectory() as name:
        folder = Path(name)
        node = Trunkline(Workload.of(NAMES), folder / "node")
        try:
            node.prepare()
        finally:
            node.stop()
        if options.only != "instructions":
            misses += measure_time(node, folder / "time", options.rounds)
        if options.only != "time":
            misses += measure_instructions(node, folder / "instructions")
    if misses:
        sys.exit("; ".join(misses))


@contextmanager
def destinations(folder: Path) -> Iterator[dict[str, list[str]]]:
    """The arguments of `serve_snapshot` for each kind of destination. The messages end up in `KIND.dnstap`."""
    folder.mkdir()
    socket = folder / "socket"
    command = ["fstrm_capture", "-t", "protobuf:dnstap.Dnstap", "-u", str(socket), "-w", f"{folder}/unix.dnstap"]
    # With two cores the receiver shares that of the engine, because it would slow down the load generator.
    _, load_core = cores()
    receiver_core = max(os.sched_getaffinity(0) - {load_core}, default=load_core)
    receiver = Process.start(command, folder / "receiver.log", receiver_core)
    try:
        while receiver.running and not socket.exists():
            time.sleep(0.01)
        yield {OFF: [], "unix": [f"unix:{socket}"], "file": [f"file:{folder}/file.dnstap"]}
    finally:
        receiver.end()


def measure_time(node: Trunkline, folder: Path, rounds: int) -> list[str]:
    """Prints the CPU time of a query at full load, and the numbers of messages. Returns the missed targets."""
    engine_core, _ = cores()
    with destinations(folder) as arguments, ExitStack() as stack:
        engines = {kind: TappedEngine(node, folder / kind, *options) for kind, options in arguments.items()}
        for engine in engines.values():
            stack.callback(engine.stop)
            engine.start(engine_core)
        windows = _run_rounds(engines, write_questions(node.workload, "ecs", folder), rounds)
    costs = {kind: [window.cpu / window.answered * 1e6 for window in windows[kind]] for kind in engines}
    misses = []
    print("dnstap   answers/s  CPU µs  ratio         range   answered       read   lost")
    for kind, engine in engines.items():
        rate = median(window.answered / window.seconds for window in windows[kind])
        row = f"{kind:8}{rate:10,.0f}{median(costs[kind]):8.2f}"
        if kind != OFF:
            ratios = [cost / plain_cost for cost, plain_cost in zip(costs[kind], costs[OFF], strict=True)]
            answered, written, lost = map(int, engine.log_end().split()[-3:])
            read = count_frames(folder / f"{kind}.dnstap")
            row += f"{median(ratios):7.2f}  ({min(ratios):.2f}..{max(ratios):.2f}){answered:11,}{read:11,}{lost:7,}"
            record(kind, ratio=median(ratios), min_ratio=min(ratios), max_ratio=max(ratios), lost=lost)
            if not answered == written == read:
                misses.append(f"{kind}: messages are lost")
            if median(ratios) > MAX_RATIO:
                misses.append(f"{kind}: a query takes more than {MAX_RATIO} times the CPU time")
        if any(window.wrong for window in windows[kind]):
            misses.append(f"{kind}: answers are wrong")
        print(row, flush=True)
    return misses


def _run_rounds(engines: Mapping[str, TappedEngine], files: Files, rounds: int) -> dict[str, list[Blast]]:
    _, load_core = cores()
    # The warm-up is longer than a pause of the writer, so a window has as much work left over as it leaves.
    load = Load(seconds=0.5, warm_up=0.1, core=load_core)
    windows: dict[str, list[Blast]] = {kind: [] for kind in engines}
    for _ in range(rounds):
        for kind, engine in engines.items():
            windows[kind].append(blast(engine.port, files, load, engine.pids))
    return windows


def count_frames(path: Path) -> int:
    """The number of data frames in a file."""
    offset, stop_length = CONTROL_FRAMES
    count = 0
    with path.open("rb") as file, mmap.mmap(file.fileno(), 0, prot=mmap.PROT_READ) as data:
        while offset < len(data) - stop_length:
            offset += 4 + int.from_bytes(data[offset : offset + 4])
            count += 1
    return count


def measure_instructions(node: Trunkline, folder: Path) -> list[str]:
    """Prints the user-mode instructions of a query that is answered singly. Returns the missed targets."""
    queries = [question.message for question in node.workload.questions("ecs", COUNTED_QUERIES)]
    costs = {}
    print(f"{'dnstap':8}{'instructions':>13}{'ratio':>7}")
    with destinations(folder) as arguments:
        for kind, options in arguments.items():
            idle = count_instructions(node.snapshot, [], *options)
            costs[kind] = (count_instructions(node.snapshot, queries, *options) - idle) / len(queries)
            print(f"{kind:8}{costs[kind]:13.0f}{costs[kind] / costs[OFF]:7.2f}", flush=True)
    too_costly = [kind for kind, cost in costs.items() if cost > MAX_RATIO * costs[OFF]]
    return [f"{kind}: a query takes more than {MAX_RATIO} times the instructions" for kind in too_costly]


if __name__ == "__main__":
    main()
