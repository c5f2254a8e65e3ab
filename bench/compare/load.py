"""Runs the load generator of `bench/load`."""

from __future__ import annotations

import json
import subprocess
from collections.abc import Iterable
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from compare.queries import HERE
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
    """Parameters of a window: duration, queries a second (None: as many as are answered), the generator's core, whether
    answers are checked, unanswered queries at once, sockets, the server's address, and further options."""

    seconds: float
    warm_up: float = 0.4
    rate: int | None = None
    core: int | None = None
    check_answers: bool = True
    outstanding: int = OUTSTANDING
    flows: int = 1
    host: str = HERE
    options: tuple[str, ...] = ()


def blast(port: int, files: Files, load: Load, pids: Iterable[int] = ()) -> Blast:
    """Sends the queries repeatedly, checks every 16th answer, and measures the CPU time of the processes."""
    command = [LOAD, "blast", "--to", f"{load.host}:{port}", "--seconds", load.seconds, "--warm-up", load.warm_up]
    command += ["--queries", files.queries, "--outstanding", load.outstanding, "--flows", load.flows, *load.options]
    command += ["--expected", files.expected, "--check-every", CHECK_EVERY] if load.check_answers else []
    command += ["--sources", files.sources] if files.sources else []
    command += ["--pids", ",".join(map(str, pids))] if pids else []
    command += [] if load.core is None else ["--cpu", load.core]
    command += [] if load.rate is None else ["--rate", load.rate]
    done = subprocess.run([*map(str, command)], capture_output=True, text=True)
    if done.returncode:
        raise RuntimeError(f"load blast failed: {done.stderr.strip()}")
    return _read(json.loads(done.stdout))


def _read(output: Any) -> Blast:
    seconds, user, kernel = (sum(one[part] for one in output["cpu"]) for part in ("seconds", "user", "system"))
    counts = {count: output[count] for count in ("seconds", "sent", "answered", "lost", "wrong", "checked")}
    return Blast(**counts, cpu=seconds, user=user, kernel=kernel, p99=output["p99_us"])
