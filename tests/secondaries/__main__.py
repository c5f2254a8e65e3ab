"""Makes random changes to zones at a node, while BIND, Knot DNS, NSD and PowerDNS copy them. Exit code 1 if one of them
has other records."""

import argparse
import shutil
import sys
from pathlib import Path
from random import randrange
from tempfile import TemporaryDirectory

from tests.secondaries.bed import run
from tests.support.secondary_programs import PROGRAMS

CHANGES = 300
FAILED_RUNS = Path("build/secondaries")
"""The logs and documents of each run that found a difference."""


def main() -> None:
    """Runs the comparison and returns the exit code."""
    parser = argparse.ArgumentParser(prog="python -m tests.secondaries", description=__doc__)
    parser.add_argument("--seed", type=int, default=0, help="repeats the changes of a run")
    parser.add_argument("--changes", type=int, default=CHANGES, help=f"their number; default: {CHANGES}")
    options = parser.parse_args()
    if missing := [name for name, program in PROGRAMS.items() if not program.path]:
        sys.exit(f"needs {', '.join(missing)}: `make tools` installs them")
    seed = options.seed or randrange(1, 1_000_000)
    print(f"seed {seed}", flush=True)
    with TemporaryDirectory(prefix="trunkline-secondaries-") as folder:
        report = run(seed, options.changes, Path(folder))
        if report.differences:
            saved_folder = FAILED_RUNS / str(seed)
            shutil.rmtree(saved_folder, ignore_errors=True)
            shutil.copytree(folder, saved_folder, ignore=shutil.ignore_patterns("*socket", "*.sock"))
            print(f"logs: {saved_folder}/; repeat it: make secondaries SEED={seed}")
    print(report)
    sys.exit(bool(report.differences))


if __name__ == "__main__":
    main()
