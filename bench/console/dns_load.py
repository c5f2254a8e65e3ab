"""Answers per second without and with many open pages, in interleaved rounds."""

from __future__ import annotations

import json
import signal
import statistics
import struct
import subprocess
import sys
import threading
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path

from dns_client import encode
from node import print_row

from console.documents import CANVAS, NAMES
from console.setup import Setup

RATE = 40_000
"""Queries a second that do not use all CPU time of the node."""

LOAD = Path(__file__).parent.parent / "load" / "target" / "release" / "load"
CLIENTS = ("202.96.128.86", "123.123.123.123", "221.130.33.52", "8.8.8.8")
FLOWS = 64
"""The number of client sockets."""
OUTSTANDING = 1024
"""How many queries may be unanswered: enough to keep all cores busy."""

CONSOLES = 20
CHANGE_INTERVAL = 1.0
"""Seconds between two changes of the server's health: every open page has updates all the time."""


def measure_dns(setup: Setup, folder: Path, *, rounds: int, seconds: float) -> None:
    """Measures at full load, where pages and clients compete for all cores, and at a fixed lower rate.

    The console is paused in every second window. Comparing neighbouring windows cancels slower changes of the machine's
    other load.
    """
    queries = folder / "queries"
    questions = [encode(0, f"n{n}.bench.example", client) for n in range(1, NAMES) for client in CLIENTS]
    queries.write_bytes(b"".join(struct.pack(">H", len(question)) + question for question in questions))
    with _open_pages(setup), _failing_server(setup):
        for title, rate in (("full load", None), (f"{RATE:,} queries a second", RATE)):
            alone: list[tuple[float, float]] = []
            with_pages: list[tuple[float, float]] = []
            order: list[bool] = []  # for each window: whether the console runs
            for number in range(rounds):
                order += (False, True) if number % 2 else (True, False)
            with _load_results(setup.node.dns, queries, seconds, len(order), rate) as stretches:
                for console_runs in order:
                    if console_runs:
                        with_pages.append(next(stretches))
                    else:
                        with _paused_console(setup):
                            alone.append(next(stretches))
            print_row(f"answers per second, {title}", _summary(alone))
            print_row(f"  with {CONSOLES} pages open", _summary(with_pages))
            ratios = [rate_with / rate_alone for (rate_with, _), (rate_alone, _) in zip(with_pages, alone, strict=True)]
            spread = "{0:.1%} to {2:.1%}".format(*statistics.quantiles(ratios, n=4))
            result = f"{statistics.median(ratios):.1%} in the median of {rounds} pairs (half of them {spread})"
            print_row("  relative to no open pages", result)


def _summary(rounds: list[tuple[float, float]]) -> str:
    rate, late = (statistics.median(column) for column in zip(*rounds, strict=True))
    return f"{rate:,.0f}; 99 of 100 within {late:,.0f} µs"


@contextmanager
def _paused_console(setup: Setup) -> Iterator[None]:
    """Stops the console's process, which then does nothing, as if no page were open."""
    setup.console.send_signal(signal.SIGSTOP)
    try:
        yield
    finally:
        setup.console.send_signal(signal.SIGCONT)


@contextmanager
def _open_pages(setup: Setup) -> Iterator[None]:
    """Keeps pages open, half on the home page, half on the failing server's canvas. Fails if they get no updates."""
    paths = [CANVAS if number % 2 else "/" for number in range(CONSOLES)]
    command = [
        sys.executable,
        "-m",
        "console.viewers",
        setup.url,
        (setup.node.state / "token").read_text().strip(),
        *paths,
    ]
    with subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True) as viewers:
        assert viewers.stdout
        assert viewers.stdin
        if viewers.stdout.readline() != "ready\n":
            raise SystemExit("the pages could not be opened")
        yield
        viewers.stdin.close()
        if int(viewers.stdout.readline()) < CONSOLES:
            raise SystemExit("the pages received no updates, so the measurement is invalid")


@contextmanager
def _failing_server(setup: Setup) -> Iterator[None]:
    """Lets a server fail and recover repeatedly."""
    stopped = threading.Event()

    def set_down() -> None:
        down = True
        while not stopped.wait(CHANGE_INTERVAL):
            setup.set_down(down=down)
            down = not down
        setup.set_down(down=False)

    thread = threading.Thread(target=set_down)
    thread.start()
    try:
        yield
    finally:
        stopped.set()
        thread.join()


@contextmanager
def _load_results(
    port: int, queries: Path, seconds: float, stretches: int, rate: int | None
) -> Iterator[Iterator[tuple[float, float]]]:
    """For each window, as it ends: answers per second, and the 99th percentile of latencies in microseconds."""
    command = [LOAD, "blast", "--to", f"127.0.0.1:{port}", "--seconds", seconds, "--queries", queries]
    command += ["--flows", FLOWS, "--outstanding", OUTSTANDING, "--stretches", stretches]
    if rate:
        command += ["--rate", rate]
    with subprocess.Popen([*map(str, command)], stdout=subprocess.PIPE, text=True) as load:
        assert load.stdout
        try:
            yield (
                (result["answered"] / result["seconds"], result["p99_us"]) for result in map(json.loads, load.stdout)
            )
            if load.wait():
                raise SystemExit("load blast failed")
        finally:
            load.kill()
