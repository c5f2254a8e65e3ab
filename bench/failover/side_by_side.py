"""Runs `make outages` for trunkline, gdnsd and PowerDNS at the same time, so that a slow minute hits all of them.

It measures, and does not judge: `make outages` itself fails on a broken promise. Other options are passed on to it.
"""

import argparse
import os
import shlex
import subprocess
import sys
from contextlib import ExitStack
from pathlib import Path
from tempfile import TemporaryDirectory

from compare.servers.debian import install
from support.figures import FILE_VARIABLE, Figures, record, recorded

SERVERS = ("trunkline", "gdnsd", "powerdns")

PACKAGES = ("gdnsd", "curl", "pdns-server", "pdns-backend-bind")
"""They are installed first, because two runs cannot use apt at the same time."""


def main() -> None:
    """Records the runs that were measured for all servers, and fails if there is none."""
    parser = argparse.ArgumentParser(description=__doc__, allow_abbrev=False)
    parser.add_argument("--alone", action="store_true", help="only trunkline")
    options, other_options = parser.parse_known_args()
    servers = SERVERS[:1] if options.alone else SERVERS
    install(PACKAGES)
    with TemporaryDirectory() as folder:
        with ExitStack() as running:
            for server in servers:
                running.enter_context(_start(server, other_options, Path(folder)))
        for server in servers:
            print(f"\n== {server}\n{Path(folder, f'{server}.log').read_text()}")
        runs = shared_runs({server: recorded(Path(folder, f"{server}.json")) for server in servers})
    if not runs:
        sys.exit("no run was measured for all name servers")
    for subject, values in runs.items():
        record(subject, **values)


def shared_runs(figures: dict[str, Figures]) -> Figures:
    """The runs that all servers have, as in `gdnsd off 30 1`: a server with more runs would have a worse worst one."""
    shared = set.intersection(*map(set, figures.values()))
    return {f"{server} {run}": runs[run] for server, runs in figures.items() for run in sorted(shared)}


def _start(server: str, options: list[str], folder: Path) -> subprocess.Popen[bytes]:
    program = "" if server == "trunkline" else server
    all_options = shlex.join(["--only-service", "--repeat-slow-runs", *options])
    command = ["make", "--no-print-directory", "outages", f"PROGRAM={program}", f"OPTIONS={all_options}"]
    environment = os.environ | {FILE_VARIABLE: str(folder / f"{server}.json")}
    with (folder / f"{server}.log").open("w") as log:
        return subprocess.Popen(command, env=environment, stdout=log, stderr=log)


if __name__ == "__main__":
    main()
