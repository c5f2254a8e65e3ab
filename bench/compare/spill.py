"""`python -m compare.spill`: the cost of a query and the time of a failover, with and without spill-over."""

from __future__ import annotations

import argparse
import asyncio
import shutil
import signal
import sys
import tempfile
from collections.abc import Mapping
from contextlib import ExitStack
from pathlib import Path

from compare.load import LOAD, Load, blast
from compare.networks import CARRIERS, LINES
from compare.process import cores
from compare.queries import ask_all
from compare.run import Scale
from compare.servers.server import NotServing, Server
from compare.servers.spill import SpillEngine, SpillNode
from compare.single_queries import count_instructions
from compare.spill_failover import measure_failover
from compare.spill_results import QueryFigures, SpillResults
from compare.workload import Files, Workload, write_questions
from trunkline.lines.embedded import with_provinces
from trunkline.lines.table import LineTable, separate_private

QUERY_TYPE = "ecs"

SAMPLE = 2_000
"""The number of queries that show how many clients are moved."""

COUNTED_QUERIES = 20_000
"""The number of queries whose instructions are counted."""

TURNS = 20
"""The servers take this many turns in each round, so that other work on the machine affects them alike."""

Servers = Mapping[tuple[str, str], Server]
"""By the kind of process and the case."""


def main() -> None:
    """Runs the measurements, and prints their tables."""
    arguments = _arguments()
    if not LOAD.exists():
        sys.exit("the load generator is missing: run `cargo build --release` in bench/load")
    count = shutil.which("valgrind") is not None
    if not count:
        print("The count of instructions is left out: it needs valgrind.")
    signal.signal(signal.SIGTERM, lambda number, frame: sys.exit(128 + number))  # so that the servers end too
    scale = Scale(arguments.names, arguments.rounds, arguments.seconds, sample=SAMPLE)
    table = separate_private(with_provinces())
    with tempfile.TemporaryDirectory(prefix="spill-") as folder:
        try:
            results = measure_spill_over(scale, arguments.failover_names, table, Path(folder), count=count)
        except NotServing as error:
            sys.exit(str(error))
    print(f"\n{results.conditions}")
    for table in results.tables:
        print(f"\n{table.title}\n\n{table}")
    results.record()


def _arguments() -> argparse.Namespace:
    parser = argparse.ArgumentParser(prog="compare.spill", description=__doc__)
    parser.add_argument("--names", type=int, default=1_000, help="names that are queried, each with its own pool")
    parser.add_argument("--failover-names", type=int, default=10_000, help="names that share the failing server")
    parser.add_argument("--rounds", type=int, default=5, help="how often every case is measured")
    parser.add_argument("--seconds", type=float, default=2.0, help="how long every case is measured in a round")
    return parser.parse_args()


def measure_spill_over(
    scale: Scale, failover_names: int, table: LineTable, folder: Path, *, count: bool
) -> SpillResults:
    """Measures queries and then failovers. With `count` it also counts instructions."""
    workload = Workload.of(scale.names, scale.networks)
    servers = _servers(workload, table, folder)
    files = write_questions(workload, QUERY_TYPE, folder, scale.questions)
    queries = _measure_queries(servers, files, scale)
    for figures in queries:
        server = servers[figures.process, figures.case]
        if count and isinstance(server, SpillEngine):
            figures.instructions = _instructions_per_query(server)
    failovers = [asyncio.run(measure_failover(names, scale.rounds, table)) for names in (1, failover_names)]
    rounds = f"{scale.rounds} rounds of {scale.seconds:g} s"
    conditions = f"{scale.names:,} names, queries with client subnets; {rounds}; median (min..max)"
    return SpillResults(conditions, queries, failovers)


def _servers(workload: Workload, table: LineTable, folder: Path) -> Servers:
    off = SpillNode(workload, folder / "node-off", spill_over=False)
    on = SpillNode(workload, folder / "node-on", spill_over=True)
    return {
        ("engine", "off"): SpillEngine(off, folder / "off", table),
        ("engine", "on, everything fits"): SpillEngine(on, folder / "fits", table),
        ("engine", "on, one of three carriers spills"): SpillEngine(on, folder / "one", table, [LINES[CARRIERS[0]]]),
        ("engine", "on, all lines spill"): SpillEngine(on, folder / "all", table, LINES),
        ("node", "off"): off,
        ("node", "on, everything fits"): on,
    }


def _measure_queries(servers: Servers, files: Files, scale: Scale) -> list[QueryFigures]:
    """Starts the servers, and measures them in turn. All are stopped at the end."""
    server_core, load_core = cores()
    seconds = scale.seconds / TURNS
    load = Load(seconds, warm_up=seconds / 10, core=load_core, check_answers=False)
    with ExitStack() as stack:
        for server in servers.values():
            stack.callback(server.stop)
            server.prepare()
            server.start(server_core)
            server.settle()
        rows = [QueryFigures(*key, _share_moved(server, scale.sample)) for key, server in servers.items()]
        for _ in range(scale.rounds):
            turns = [
                [blast(server.port, files, load, server.pids) for server in servers.values()] for _ in range(TURNS)
            ]
            for row, windows in zip(rows, zip(*turns, strict=True), strict=True):
                answered = sum(window.answered for window in windows)
                row.cpu.append(sum(window.cpu for window in windows) / max(answered, 1))
    return rows


def _instructions_per_query(engine: SpillEngine) -> float:
    queries = [question.message for question in engine.workload.questions(QUERY_TYPE, COUNTED_QUERIES)]
    idle = count_instructions(engine.snapshot, [])
    return (count_instructions(engine.snapshot, queries) - idle) / len(queries)


def _share_moved(server: Server, sample: int) -> float:
    """The share of queries that get another address than that of their line."""
    questions = server.workload.questions(QUERY_TYPE, sample)
    addresses = [reply and reply.only for reply in ask_all(server.port, questions)]
    if None in addresses:
        raise NotServing(f"{addresses.count(None)} of {sample} queries did not get one address")
    usual_addresses = map(server.workload.answer, questions)
    return sum(address != usual for address, usual in zip(addresses, usual_addresses, strict=True)) / sample


if __name__ == "__main__":
    main()
