"""Runs all checks, in namespaces of their own. Exit code 1 if one failed; then the logs of all nodes are kept."""

import argparse
import os
import shutil
import subprocess
import sys
import tempfile
from collections.abc import Callable
from pathlib import Path
from random import Random, randrange
from time import monotonic

from tests.faults.primary import checks
from tests.faults.primary.trio import Trio
from tests.faults.testbed.machine import UNSHARE, has, missing_namespaces, raise_priority, start_loopback

KEPT = Path("build/faults/primary")

TIMEOUT = 900.0
"""Seconds until the whole run is ended."""


def main() -> None:
    """See above."""
    parser = argparse.ArgumentParser(prog="python -m tests.faults.primary", description=__doc__)
    parser.add_argument("--seed", type=int, default=0, help="decides when the connection breaks")
    parser.add_argument("--inside", help=argparse.SUPPRESS)
    options = parser.parse_args()
    if options.inside:
        run(Path(options.inside), options.seed)
        return
    if missing := missing_namespaces() or has("ip", "bridge", "nsenter")():
        print(f"NOT TESTED: the failures of a primary: {missing}")
        return
    folder = Path(tempfile.mkdtemp(prefix="trunkline-primary-"))
    seed = options.seed or randrange(1, 1_000_000)
    command = [*UNSHARE, sys.executable, "-m", "tests.faults.primary", "--inside", str(folder), "--seed", str(seed)]
    print("A primary and two replicas:", flush=True)
    code = subprocess.run(command, timeout=TIMEOUT).returncode
    if code:
        shutil.rmtree(KEPT, ignore_errors=True)
        shutil.copytree(folder, KEPT)
        print(f"  logs: {KEPT}/; repeat it: make cluster-faults SEED={seed}")
    shutil.rmtree(folder, ignore_errors=True)
    sys.exit(code)


def run(folder: Path, seed: int) -> None:
    """Ends the process."""
    start_loopback()
    raise_priority()
    trio = Trio(folder)
    random = Random(seed)
    failed = False
    late: list[Callable[[], None]] = []
    try:
        trio.start()
        for name, check in (
            ("overrides last although a clock is wrong", lambda: late.append(checks.overrides_last(trio))),
            ("a switch while the connection breaks", lambda: checks.switch_while_the_connection_breaks(trio, random)),
            ("a request that is sent again after a switch", lambda: checks.repeated_request(trio)),
            ("a primary that was cut off returns", lambda: checks.primary_that_was_cut_off(trio)),
            ("a dead primary, and a replica that lacks writes", lambda: checks.dead_primary(trio)),
            ("the overrides end in time", lambda: late.pop()()),
            ("an old backup at the primary", lambda: checks.restored_backup(trio)),
            ("a first node that dies before a change", lambda: checks.first_node_dies_before_a_change(trio)),
            ("no node has hidden a dead server in its answers", lambda: checks.no_silent_failure(trio)),
        ):
            began = monotonic()
            trio.timeline.note("check", name)
            try:
                check()
                result = "ok"
            except (AssertionError, LookupError) as error:
                failed = True
                result = f"FAILED: {error}"
            print(f"{name}: {result} ({monotonic() - began:.0f} s)", flush=True)
    finally:
        trio.timeline.write(folder / "timeline.log")
    os._exit(failed)  # threads may still wait for a node


if __name__ == "__main__":
    main()
