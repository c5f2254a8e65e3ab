"""Measures the publication of a whole new line table under load: `make bench-lines`.

It fails if queries are lost or a table takes too much CPU time.
"""

from __future__ import annotations

import argparse
import json
import subprocess
import sys
import tempfile
import threading
import time
from pathlib import Path
from statistics import median
from typing import Any

from compare.process import cores
from dns_client import DnsClient

from lines.workload import DOMAINS, LINES, MOVING, endpoint, name_of, questions

HERE = Path(__file__).parent.parent
QUESTIONS = 20_000
REST = 0.5
"""Seconds between two tables."""

TIMEOUT = 30.0

MAX_SPENT = 0.1
"""Maximum CPU seconds for each table."""


def main() -> None:
    """Publishes one table after the other, with the server on one core and the load generator on another."""
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--load", type=Path, required=True, help="the load generator")
    parser.add_argument("--swaps", type=int, default=11)
    parser.add_argument("--rate", type=int, default=20_000, help="queries a second")
    options = parser.parse_args()
    server = subprocess.Popen(
        ["taskset", "--cpu-list", str(cores()[0]), sys.executable, "-m", "lines.server"],
        stdin=subprocess.PIPE, stdout=subprocess.PIPE, cwd=HERE, text=True, bufsize=1,
    )  # fmt: skip
    try:
        ready = _read_report(server)
        blast = _under_load(server, ready["port"], options)
    finally:
        output, _ = server.communicate()
    sys.exit(_report({**ready, "at_last": json.loads(output)["resident"]}, *blast))


def _under_load(server: subprocess.Popen[str], port: int, options: argparse.Namespace) -> tuple[Any, list[Any]]:
    with tempfile.TemporaryDirectory() as folder:
        queries = Path(folder) / "queries"
        queries.write_bytes(b"".join(questions(QUESTIONS)))
        seconds = options.swaps * (REST + 0.5)
        command = [options.load, "blast", "--to", f"127.0.0.1:{port}", "--queries", queries, "--seconds", seconds]
        command += ["--rate", options.rate, "--cpu", cores()[1]]
        load = subprocess.Popen([*map(str, command)], stdout=subprocess.PIPE, text=True)
        time.sleep(1)
        swaps = [_swap(server, port, number) for number in range(options.swaps)]
        output, _ = load.communicate()
        return json.loads(output), swaps


def _swap(server: subprocess.Popen[str], port: int, number: int) -> Any:
    """Publishes the other table. The result includes the seconds until a client in the moved network gets the new
    answer."""
    assert server.stdin
    time.sleep(REST)
    wanted = endpoint(LINES.index("telecom" if number % 2 else "unicom"))
    reports: list[Any] = []
    waiting = threading.Thread(target=lambda: reports.append(_read_report(server)))
    with DnsClient(port) as client:
        began = time.monotonic()
        server.stdin.write("\n")
        waiting.start()
        while client.query((name_of(number), MOVING)) != wanted:
            assert time.monotonic() < began + TIMEOUT, "no answers from the new table"
            time.sleep(0.001)
        answered = time.monotonic() - began
    waiting.join()
    return {**reports[0], "answered": answered}


def _report(ready: Any, blast: Any, swaps: list[Any]) -> str | None:
    """Prints the results; returns an error message if a limit is exceeded."""
    spent, answered = (median(swap[what] for swap in swaps) for what in ("spent", "answered"))
    longest = max(swap["spent"] for swap in swaps)
    mb = 1e6
    print(f"{len(swaps)} swaps of a table of {ready['ranges']:,} ranges under {DOMAINS:,} access domains")
    print(
        f"  queries         {blast['answered']:,} answered, {blast['lost']} lost, 99 % within {blast['p99_us']:.0f} us"
    )
    print(f"  CPU per table   {spent * 1e3:.0f} ms (median; {longest * 1e3:.0f} ms at most)")
    print(f"  new answers     after {answered * 1e3:.0f} ms (median)")
    print(f"  table size      {ready['engine'] / mb:.1f} MB in the engine, {ready['python'] / mb:.1f} MB in Python")
    print(f"  process memory  {ready['resident'] / mb:.0f} MB, {ready['at_last'] / mb:.0f} MB at the end")
    if blast["lost"] or blast["rcodes"].keys() != {"0"}:
        return f"queries were lost or refused: {blast['rcodes']}"
    return None if spent < MAX_SPENT else f"a table takes more than {MAX_SPENT * 1e3:.0f} ms"


def _read_report(server: subprocess.Popen[str]) -> Any:
    assert server.stdout
    return json.loads(server.stdout.readline())


if __name__ == "__main__":
    main()
