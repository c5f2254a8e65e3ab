"""`python -m scale`: measures a million access domains, and two threads, and compares the results with targets.

Each size is one zone with that many names, each with four addresses, and the 10,000 nested networks of `compare`. A new
process on the first core serves them from a snapshot file; the load generator runs on the last core.

- *ready*: from the start of reading the file to the first correct answer over UDP.
- *memory*: additional resident memory after publishing the file, for each name. With few names the table of networks
  dominates.
- *a change*: from `Engine.publish` of another address for one name to the first answer with it, median and maximum of
  20. The client runs on the same core.
- *late*: the 99th percentile of latencies at 20,000 queries a second, without and with changes in the same process.
  Medians of five windows.
- *two threads, no sockets*: queries per CPU second of two threads, divided by that of one. "apart" is the same with
  separate snapshots: the loss that the machine itself causes.
- *two threads, sockets*: the same over many sockets, from the CPU time of each query; the load generator shares the two
  cores.

Other load on the machine makes all results worse; ratios and CPU times suffer least.
"""

from __future__ import annotations

import argparse
import os
import sys
import tempfile
from collections.abc import Iterable, Iterator, Sequence
from pathlib import Path
from statistics import median

from compare.load import LOAD

from scale.names import Cost, cost_of
from scale.threads import THREADS, Threads, compare_threads, cpu

MAX_START_SECONDS = 5.0
MAX_BYTES_PER_NAME = 1024
MAX_CHANGE_SECONDS = 0.005
MIN_SPEEDUP_OF_TWO_THREADS = 1.8


def main() -> None:
    """Measures and prints the results; the exit code is 1 if a target is missed."""
    parser = argparse.ArgumentParser(prog="scale", description="measure many names, and two threads")
    parser.add_argument("--names", type=int, nargs="*", default=[1_000, 100_000, 1_000_000], help="numbers of names")
    parser.add_argument("--names-for-threads", type=int, default=100_000, help="number of names for two threads")
    arguments = parser.parse_args()
    if missing := [str(program) for program in (LOAD, THREADS) if not program.exists()]:
        sys.exit(f"not built yet: {', '.join(missing)}; `make measure BENCH=scale` builds it")
    print(f"{os.cpu_count()} cores, load average {os.getloadavg()[0]:.1f}", flush=True)
    with tempfile.TemporaryDirectory(prefix="scale-") as folder:
        missed = [*_print_lines(_lines(arguments.names, arguments.names_for_threads, Path(folder)))]
    sys.exit(bool(missed))


Line = tuple[str, bool]
"""A line of the results, and whether it meets the target."""


def _lines(sizes: Sequence[int], for_threads: int, folder: Path) -> Iterator[Line]:
    for names in sizes:
        yield from cost_lines(cost_of(names, folder), wanted=names == max(sizes))
    if for_threads:
        yield from thread_lines(compare_threads(for_threads, folder), for_threads)


def _print_lines(lines: Iterable[Line]) -> Iterator[str]:
    """Prints the lines; yields those that miss their target."""
    for line, fine in lines:
        print(line if fine else f"{line}  <- MISSED", flush=True)
        if not fine:
            yield line


def cost_lines(cost: Cost, *, wanted: bool) -> Iterator[Line]:
    """The results of one size; `wanted`: the targets apply to it."""
    start = cost.start
    changes = cost.changes
    windows = [*cost.calm, *cost.changing]
    calm = median(window.p99 for window in cost.calm)
    changing = median(window.p99 for window in cost.changing)
    after_queries = (cost.after_queries - start.before) / cost.names
    lost = sum(window.lost for window in windows)
    wrong = sum(window.wrong for window in cost.calm)
    yield f"\n{cost.names:,} names, {cost.file / 2**20:,.0f} MiB", True
    yield (
        f"  ready     {start.from_reading:.2f} s after it began to read, {start.spent:.2f} s of CPU time "
        f"({start.from_process:.2f} s after its start)",
        not wanted or start.from_reading < MAX_START_SECONDS,
    )
    yield (
        f"  memory    {cost.memory:,.0f} bytes a name, {after_queries:,.0f} after queries",
        not wanted or max(cost.memory, after_queries) < MAX_BYTES_PER_NAME,
    )
    yield (
        f"  a change  {_ms(median(changes))} ms, at most {_ms(max(changes))} ms of {len(changes)}; publishing takes "
        f"{_ms(median(cost.spent))} ms of CPU time",
        not wanted or max(changes) < MAX_CHANGE_SECONDS,
    )
    yield (
        f"  late      99 % within {calm:,.0f} µs, with changes {changing:,.0f} µs; {lost} lost, {wrong} wrong",
        not wrong,
    )


def thread_lines(threads: Threads, names: int) -> Iterator[Line]:
    """The results of one thread and two."""
    windows = [*threads.by_one, *threads.by_two]
    lost = sum(window.lost for window in windows)
    wrong = sum(window.wrong for window in windows)
    yield f"\ntwo threads, {names:,} names", True
    yield (
        f"  no sockets  {threads.shared:.2f} times one ({_thousands(threads.one_thread)} k per CPU second, two "
        f"{_thousands(threads.two_threads)} k); apart {threads.nothing_shared:.2f}",
        threads.shared >= MIN_SPEEDUP_OF_TWO_THREADS,
    )
    yield (
        f"  sockets     {threads.over_sockets:.2f} times one ({cpu(threads.by_one):.2f} µs a query, two "
        f"{cpu(threads.by_two):.2f} µs); {lost} lost, {wrong} wrong",
        threads.over_sockets >= MIN_SPEEDUP_OF_TWO_THREADS and not wrong,
    )


def _ms(seconds: float) -> str:
    return f"{1e3 * seconds:.2f}"


def _thousands(rates: Sequence[float]) -> str:
    return f"{median(rates) / 1e3:,.0f}"


if __name__ == "__main__":
    main()
