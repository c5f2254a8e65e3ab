"""Runs the load generator of `bench/load`."""

import json
import subprocess
from collections.abc import Iterable
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from compare.queries import LOCALHOST
from compare.workload import Files

LOAD = Path(__file__).parent.parent / "load" / "target" / "release" / "load"
OUTSTANDING = 192
CHECK_EVERY = 16


@dataclass(frozen=True, slots=True)
class Blast:
    """The results of one window: numbers of queries, duration and the server's CPU time in seconds.

    `user` and `kernel` are sampled at clock ticks, so only their ratio is meaningful. `p99` is the 99th percentile of
    latencies in microseconds.
    """

    seconds: float
    sent: int
    answered: int
    lost: int
    wrong: int
    checked: int
    cpu: float
    user: float
    kernel: float
    p99: float = 0.0


@dataclass(frozen=True, slots=True)
class Load:
    """The parameters of a window of load."""

    seconds: float
    warm_up: float = 0.4
    rate: int | None = None
    """Queries a second; None: as many as are answered."""
    core: int | None = None
    """The core that the load generator runs on."""
    check_answers: bool = True
    outstanding: int = OUTSTANDING
    """The number of queries that may be unanswered at once."""
    flows: int = 1
    """The number of sockets."""
    host: str = LOCALHOST
    """The server's address."""
    options: tuple[str, ...] = ()
    """Further options of the load generator."""


def blast(port: int, files: Files, load: Load, pids: Iterable[int] = ()) -> Blast:
    """Sends the queries repeatedly, checks every 16th answer, and measures the CPU time of the processes."""
    command = [LOAD, "blast", "--to", f"{load.host}:{port}", "--seconds", load.seconds, "--warm-up", load.warm_up]
    command += ["--queries", files.queries, "--outstanding", load.outstanding, "--flows", load.flows, *load.options]
    if load.check_answers:
        command += ["--expected", files.expected, "--check-every", CHECK_EVERY]
    if files.sources:
        command += ["--sources", files.sources]
    if pids:
        command += ["--pids", ",".join(map(str, pids))]
    if load.core is not None:
        command += ["--cpu", load.core]
    if load.rate is not None:
        command += ["--rate", load.rate]
    done = subprocess.run([*map(str, command)], capture_output=True, text=True)
    if done.returncode:
        raise RuntimeError(f"load blast failed: {done.stderr.strip()}")
    return _read(json.loads(done.stdout))


def _read(output: Any) -> Blast:
    seconds = sum(process["seconds"] for process in output["cpu"])
    user = sum(process["user"] for process in output["cpu"])
    kernel = sum(process["system"] for process in output["cpu"])
    counts = {count: output[count] for count in ("seconds", "sent", "answered", "lost", "wrong", "checked")}
    return Blast(**counts, cpu=seconds, user=user, kernel=kernel, p99=output["p99_us"])
