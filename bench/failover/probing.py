"""Two thousand addresses, each checked by HTTP every two seconds, by one node on one core: how late do checks begin?

It fails if checks were left out or an address was reported as down. The figures depend on the machine and are only
printed. The servers run on another core.
"""

import asyncio
import os
import resource
import statistics
import sys
import tempfile
import time
from pathlib import Path

import uvloop

from failover.probing_node import ADDRESSES, INTERVAL, checked_addresses, running_node, running_servers, two_cores
from trunkline.checks.local_cause import raise_descriptor_limit
from trunkline.node.node import Node
from trunkline.results.checks import TaskState

MEASURED_SECONDS = float(sys.argv[1]) if len(sys.argv) > 1 else 30.0
"""Duration of the measurement in seconds, after the first round of checks."""

SETTLE_SECONDS = 5 * INTERVAL
"""Seconds until the checks, which all start at once, are spread over the interval."""


def main() -> None:
    """Runs the node in this process and prints a line for each figure."""
    ours, theirs = two_cores()
    with tempfile.TemporaryDirectory() as folder, running_servers(theirs) as (port, _):
        os.sched_setaffinity(0, {ours})
        raise_descriptor_limit()
        uvloop.run(_measure(Path(folder), port))


async def _measure(folder: Path, port: int) -> None:
    began = time.perf_counter()
    async with running_node(folder, checked_addresses(port)) as node:
        print_row("first round of all", f"{time.perf_counter() - began:.2f} s")
        await asyncio.sleep(SETTLE_SECONDS)
        lags, worked, took = await _listen(node)
        _print(lags, worked, took)
        _refuse_wrong(node, len(lags), took)


async def _listen(node: Node) -> tuple[list[float], float, float]:
    """The delay of each check, the CPU time and the elapsed time, in seconds."""
    lags: list[float] = []
    node.monitoring.checks.scheduler.late = lambda task, seconds: lags.append(seconds)
    began = time.perf_counter()
    worked = time.process_time()
    await asyncio.sleep(MEASURED_SECONDS)
    node.monitoring.checks.scheduler.late = lambda task, seconds: None
    return lags, time.process_time() - worked, time.perf_counter() - began


def _refuse_wrong(node: Node, checks: int, took: float) -> None:
    """Ends the benchmark if checks were left out, or a server was reported as down."""
    wanted = ADDRESSES * took / INTERVAL
    if checks < 0.98 * wanted:
        raise SystemExit(f"{checks:,} checks in {took:.1f} s, where {wanted:,.0f} were due: it fell behind")
    verdicts = node.monitoring.health.verdicts
    down = [task for task, verdict in verdicts.items() if verdict.state is not TaskState.OK]
    if down or len(verdicts) != ADDRESSES:
        raise SystemExit(f"{len(down)} of {len(verdicts):,} addresses were reported as down, such as {down[:1]}")


def _print(lags: list[float], worked: float, took: float) -> None:
    percentiles = statistics.quantiles(lags, n=100)
    late = (
        f"p50 {percentiles[49] * 1000:.1f} ms, p99 {percentiles[98] * 1000:.1f} ms, at most {max(lags) * 1000:.0f} ms"
    )
    print_row("checks", f"{len(lags):,} in {took:.1f} s, {len(lags) / took:,.0f} a second")
    print_row("delay of a check", late)
    print_row("CPU of one core", f"{100 * worked / took:.0f} %, {worked / len(lags) * 1e6:.0f} µs a check")
    print_row("memory of the process at most", f"{resource.getrusage(resource.RUSAGE_SELF).ru_maxrss / 1024:.0f} MiB")


def print_row(title: str, figure: str) -> None:
    """Prints a row of the results."""
    print(f"{title:40} {figure}", flush=True)


if __name__ == "__main__":
    main()
