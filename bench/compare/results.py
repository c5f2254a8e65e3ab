"""The results of a comparison, and the file that stores them."""

from __future__ import annotations

import os
import platform
from dataclasses import dataclass, field
from datetime import UTC, datetime
from importlib.metadata import version
from pathlib import Path

from pydantic import TypeAdapter

from compare.correctness import Correctness
from compare.load import Blast
from compare.servers.debian import version_of

RESULTS_FILE = Path(__file__).parent.parent / "results.json"


@dataclass(frozen=True)
class Figures:
    """The results of one server. By query type: correctness, a window of load for each round, instructions per query.

    `start_up`, `prepared_in` (0: it reads files) and `changes` are in seconds, `peak` in MiB.
    """

    server: str
    names: int
    start_up: float
    prepared_in: float
    peak: float
    truth: dict[str, Correctness]
    rounds: dict[str, list[Blast]]
    changes: dict[str, list[float]]
    instructions: dict[str, float] = field(default_factory=dict)


@dataclass(frozen=True)
class Results:
    """The results of one run; `left_out` has the reason for each missing measurement."""

    names: int
    networks: int
    rounds: int
    seconds: float
    date: str
    machine: str
    versions: dict[str, str]
    servers: list[Figures]
    left_out: dict[str, str] = field(default_factory=dict)


_RESULTS_BY_SIZE = TypeAdapter(dict[int, Results])


def load_results(path: Path = RESULTS_FILE) -> dict[int, Results]:
    """The saved results by number of names; empty if there are none."""
    return _RESULTS_BY_SIZE.validate_json(path.read_bytes()) if path.exists() else {}


def save_results(results: Results, path: Path = RESULTS_FILE) -> None:
    """Saves results; they replace older ones with the same number of names."""
    results_by_size = {**load_results(path), results.names: results}
    path.write_bytes(_RESULTS_BY_SIZE.dump_json(dict(sorted(results_by_size.items())), indent=1) + b"\n")


def today() -> str:
    """The date in UTC."""
    return datetime.now(UTC).date().isoformat()


def machine() -> str:
    """Processor, cores, memory, kernel."""
    memory = os.sysconf("SC_PAGE_SIZE") * os.sysconf("SC_PHYS_PAGES") / 2**30
    kernel = f"{platform.system()} {platform.release().partition('-')[0]}"
    return f"{_processor()}, {os.cpu_count()} cores, {memory:.0f} GiB; {kernel}"


def versions() -> dict[str, str]:
    """Versions of the servers and tools; other servers are Debian's packages."""
    peers = {name: version_of(name) for name in ("gdnsd", "knot", "valgrind")}
    installed_peers = {name: peer_version for name, peer_version in peers.items() if peer_version}
    return {"trunkline": version("trunkline"), "Python": platform.python_version(), **installed_peers}


def _processor() -> str:
    lines = Path("/proc/cpuinfo").read_text().splitlines()
    return next((line.split(": ")[1] for line in lines if line.startswith("model name")), platform.machine())
