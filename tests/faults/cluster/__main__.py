"""Runs the test bed with one seed, or with one after the other until the time is over. Exit code 1 if a guarantee was
broken."""

import argparse
import json
import os
import shutil
import subprocess
import sys
import tempfile
from dataclasses import asdict
from pathlib import Path
from random import randrange
from time import monotonic

from tests.faults.cluster.bed import Bed, Report, Violation
from tests.faults.testbed.machine import UNSHARE, has, missing_namespaces, raise_priority, start_loopback

KEPT = Path("build/faults/cluster")
"""The logs of each run that found something, or of all."""

RUN = 300.0
"""Seconds after which another run begins, with the next seed."""

SHORT = 70.0
"""Seconds of failures in a short run, which takes two minutes altogether."""

AGREE_EVERY = 3
"""Rounds of failures after which all nodes must be alike."""

TIMEOUT = 300.0
"""Seconds that a run may take longer than its failures."""


def main() -> None:
    """See above."""
    options = _options()
    if options.inside:
        _run_inside(options.seed, options.seconds, Path(options.inside))
        return
    if missing := missing_namespaces() or has("etcd", "ip", "bridge", "nsenter", "curl")():
        print(f"NOT TESTED: the failures of several nodes: {missing}")
        return
    deadline = monotonic() + options.seconds
    seed = options.seed or randrange(1, 1_000_000)
    is_broken = False
    while (left := deadline - monotonic()) > 0:
        report = _run_apart(seed, min(left, RUN), keep=options.keep)
        print(_text(report), flush=True)
        is_broken |= bool(report.violations)
        seed += 1
    sys.exit(is_broken)


def _options() -> argparse.Namespace:
    parser = argparse.ArgumentParser(prog="python -m tests.faults.cluster", description=__doc__)
    parser.add_argument("--seconds", type=float, default=SHORT, help=f"of failures; default: {SHORT:g}")
    parser.add_argument("--seed", type=int, default=0, help="repeats the failures of one run")
    parser.add_argument("--keep", action="store_true", help="the logs, also if nothing is wrong")
    parser.add_argument("--inside", help=argparse.SUPPRESS)
    return parser.parse_args()


def _run_apart(seed: int, seconds: float, *, keep: bool) -> Report:
    """In namespaces of its own, which end with it."""
    folder = Path(tempfile.mkdtemp(prefix="trunkline-cluster-"))
    options = ["--inside", str(folder), "--seed", str(seed), "--seconds", str(seconds)]
    saved = folder / "report.json"
    try:
        done = subprocess.run(
            [*UNSHARE, sys.executable, "-m", "tests.faults.cluster", *options],
            capture_output=True,
            text=True,
            timeout=seconds + TIMEOUT,
        )
        problem = done.stderr.strip()[-2000:]
    except subprocess.TimeoutExpired:
        problem = "it does not end"
    if saved.exists():
        found = json.loads(saved.read_text())
        violations = [Violation(**one) for one in found.pop("violations")]
        report = Report(**found | {"violations": violations})
    else:
        report = Report(seed, violations=[Violation(0, f"the test bed failed: {problem}")])
    if report.violations or keep:
        kept = KEPT / str(seed)
        shutil.rmtree(kept, ignore_errors=True)
        shutil.copytree(folder, kept)
    shutil.rmtree(folder, ignore_errors=True)
    return report


def _run_inside(seed: int, seconds: float, folder: Path) -> None:
    start_loopback()
    raise_priority()
    bed = Bed(seed, folder)
    try:
        bed.start()
        until = monotonic() + seconds
        number = 0
        while monotonic() < until:
            bed.run_round()
            number += 1
            if number % AGREE_EVERY == 0:
                bed.expect_agreement()
        bed.expect_agreement()
        report = bed.finish()
        (folder / "report.json").write_text(json.dumps(asdict(report)))
    finally:
        bed.timeline.write(folder / "timeline.log")
        sys.stderr.flush()
    os._exit(0)  # threads may still wait for a node that hung


def _text(report: Report) -> str:
    """A line for the run, and one for each violation."""
    writes = ", ".join(f"{count} {what}" for what, count in report.writes.items())
    lines = [
        f"seed {report.seed}: {report.seconds:.0f} s, {report.failures} failures, {report.answers} answers, "
        f"{report.statuses} statuses beside dead answers, "
        f"writes: {writes or 'none'}; all alike after {report.slowest_agreement:.1f} s at most; "
        f"{report.excused:.0%} of the time excused"
    ]
    for one in sorted(report.violations, key=lambda one: one.at):
        lines.append(
            f"  seed {report.seed}, {one.at:.2f} s: {one.text}" + (f" (during: {one.during})" if one.during else "")
        )
    if report.violations:
        lines.append(f"  logs: {KEPT}/{report.seed}/; repeat it: make cluster-faults SEED={report.seed}")
    return "\n".join(lines)


if __name__ == "__main__":
    main()
