"""Runs the benchmarks of the page, and saves their figures together with the conditions."""

import os
import platform
import subprocess
import tempfile
from collections.abc import Mapping
from dataclasses import dataclass
from datetime import UTC, datetime
from pathlib import Path

from benchmarks import ROOT, run_benchmark
from compare.servers.debian import install, version_of
from pydantic import TypeAdapter
from support.figures import FILE_VARIABLE, Figures, recorded

from trunkline import __version__

RUNS_FILE = Path(__file__).with_name("figures.json")
"""It is committed, so that the text of the page can change without a new measurement."""


@dataclass(frozen=True, slots=True)
class Part:
    """A benchmark of `make measure`, and its options."""

    benchmark: str
    options: str = ""
    files: tuple[str, ...] = ()
    """The data that it needs, and that the repository lacks."""

    @property
    def command(self) -> str:
        """The command that repeats the measurement."""
        command = f"make measure BENCH={self.benchmark}"
        return f'{command} OPTIONS="{self.options}"' if self.options else command


MANY_ROUNDS = "--rounds 21 --seconds 1"
"""The speed of a virtual machine changes within seconds. With five rounds, two runs differed by a fifth."""

PACKAGES = {"gdnsd": "gdnsd", "knot": "knot", "powerdns": "pdns-server", "unbound": "unbound"}
"""The Debian package of each program whose version the page names."""

PINGS = "build/pings.csv"
CITIES = "build/dbip-city-lite.mmdb"


def _seeds(count: int) -> str:
    """No setting was tuned with these."""
    return "--seeds " + " ".join(str(seed) for seed in range(31, 31 + count))


PARTS = {
    "dead": Part("outages", f"--networks 4 --rows refuses off {_seeds(10)}"),
    "unsteady": Part("outages", f"--networks 4 --within 30s --rows path half-502 crash-loop deployment {_seeds(1)}"),
    "calm": Part("outages", f"--networks 3 --rows calm {_seeds(3)}"),
    "alone": Part("outages", f"--alone --networks 8 --within 30s --rows site-primary drain name-of-20 {_seeds(1)}"),
    "company": Part("company"),
    "limit": Part("site-outage", "--members 4 --names 500 700 900"),
    "limit_https": Part("site-outage", "--members 4 --protocol https --names 240 500"),
    "limit_agents": Part("site-outage", "--groups 2 --names 1400 2000"),
    "sizing": Part("sizing", "--names 10000"),
    "compare": Part("compare", f"--no-count {MANY_ROUNDS}"),
    "zone_file": Part("zone-file"),
    "history": Part("history"),
    "detours": Part("detours", f"{PINGS} --cities {CITIES}", files=(PINGS, CITIES)),
}
"""By the names that the templates use."""


@dataclass(frozen=True, slots=True)
class Run:
    """The figures of a part, and when, where and with which software they were measured."""

    command: str
    date: str
    machine: str
    versions: dict[str, str]
    figures: Figures

    @property
    def conditions(self) -> tuple[str, dict[str, str]]:
        """What all runs of the page must have in common."""
        return self.machine, self.versions


_RUNS = TypeAdapter(dict[str, Run])


def load_runs(path: Path = RUNS_FILE) -> dict[str, Run]:
    """The saved runs by the name of their part."""
    return _RUNS.validate_json(path.read_bytes()) if path.exists() else {}


def save_runs(runs: Mapping[str, Run], path: Path = RUNS_FILE) -> None:
    """Replaces the saved runs."""
    path.write_bytes(_RUNS.dump_json(dict(runs), indent=1) + b"\n")


def measure(part: Part) -> Run:
    """Runs a benchmark. Raises SystemExit if it fails."""
    with tempfile.TemporaryDirectory() as folder:
        file = Path(folder) / "figures.json"
        run_benchmark(part.benchmark, part.options.split(), {FILE_VARIABLE: str(file)})
        figures = recorded(file)
    return run_of(part.command, figures)


def run_of(command: str, figures: Figures) -> Run:
    """Figures that were measured just now, on this machine."""
    today = datetime.now(UTC).date().isoformat()
    return Run(command, today, machine(), _versions(), figures)


def machine() -> str:
    """The processor, the number of cores, the memory and the kernel."""
    cpu_info = Path("/proc/cpuinfo").read_text().splitlines()
    models = (line.partition(": ")[2] for line in cpu_info if line.startswith("model name"))
    processor = next(models, platform.machine())
    memory = os.sysconf("SC_PAGE_SIZE") * os.sysconf("SC_PHYS_PAGES") / 2**30
    kernel = platform.release().partition("-")[0]
    return f"{os.cpu_count()} cores of {processor}, {memory:.0f} GiB, Linux {kernel}"


def _versions() -> dict[str, str]:
    """The other name servers are Debian's packages. The commit is the last one that changed the product."""
    last_commit = ["git", "log", "-1", "--format=%h", "--abbrev=8", "--", "src", "engine"]
    install([*PACKAGES.values()])
    return {
        "trunkline": __version__,
        "commit": subprocess.check_output(last_commit, cwd=ROOT, text=True).strip(),
        "python": platform.python_version(),
        **{program: version_of(package).partition("-")[0] for program, package in PACKAGES.items()},
    }
