"""Runs each fault in its own namespaces, several at a time, and prints a table. Exit code 1 if trunkline failed."""

import argparse
import importlib
import json
import os
import pkgutil
import subprocess
import sys
import tempfile
import traceback
from collections.abc import Mapping, Sequence
from concurrent.futures import ThreadPoolExecutor
from dataclasses import asdict
from pathlib import Path
from time import monotonic

from tests import faults
from tests.faults.testbed.fault import Fault
from tests.faults.testbed.judge import Figures
from tests.faults.testbed.machine import UNSHARE, missing_namespaces, raise_priority, start_loopback
from tests.faults.testbed.testbed import Result, Testbed

LOGS = Path("build/faults")
"""Has a log of each run."""

TIMEOUT, SHORT_TIMEOUT = 900.0, 150.0
"""Maximum seconds for one fault."""


def main() -> None:
    """All faults, or the named ones."""
    options = _options()
    known = find()
    if unknown := set(options.faults) - known.keys():
        sys.exit(f"there is no fault {', '.join(sorted(unknown))}; there are {', '.join(known)}")
    if options.inside:
        _run_inside(options.inside, Path(options.folder), short=options.short)
        return
    began = monotonic()
    if missing := missing_namespaces():
        print(f"NOT TESTED: all faults: {missing}")
        return
    LOGS.mkdir(parents=True, exist_ok=True)
    wanted = [name for name in known if name in (options.faults or known)]
    with ThreadPoolExecutor(options.jobs) as pool:
        results = [*pool.map(lambda name: _run(name, known[name], short=options.short), wanted)]
    print(_table(results, known))
    print(f"{monotonic() - began:.0f} s; what happened in each run: {LOGS}/", flush=True)
    failed = [result for result in results if result.reasons and not known[result.name].known]
    if failed:  # repeated at the end, because CI services may keep only that
        sys.exit("\n".join(f"{result.name} FAILED: {_why(result, known[result.name])}" for result in failed))


def find() -> dict[str, Fault]:
    """Every module of this package that defines a fault, by name."""
    names = [module.name for module in pkgutil.iter_modules(faults.__path__) if not module.ispkg]
    modules = {name: importlib.import_module(f"tests.faults.{name}") for name in names if name != "__main__"}
    return {name: module.FAULT for name, module in modules.items() if hasattr(module, "FAULT")}


def _options() -> argparse.Namespace:
    parser = argparse.ArgumentParser(prog="python -m tests.faults", description=__doc__)
    parser.add_argument("faults", nargs="*", help="only these")
    parser.add_argument("--short", action="store_true", help="fewer rounds, for CI")
    parser.add_argument("--jobs", type=int, default=3 * (os.cpu_count() or 1), help="faults at the same time")
    parser.add_argument("--inside", help=argparse.SUPPRESS)
    parser.add_argument("--folder", help=argparse.SUPPRESS)
    return parser.parse_args()


def _run(name: str, fault: Fault, *, short: bool) -> Result:
    """Runs in a separate process; returns the result in one line."""
    result = Result(name)
    if missing := fault.missing():
        result.left_out = missing
    else:
        began = monotonic()
        result = _run_apart(name, short=short)
        result.seconds = monotonic() - began
    print(f"{name}: {_verdict(result, fault)} {_why(result, fault)}", flush=True)
    return result


def _run_apart(name: str, *, short: bool) -> Result:
    with tempfile.TemporaryDirectory(prefix="trunkline-fault-") as folder:
        command = [
            sys.executable,
            "-m",
            "tests.faults",
            "--inside",
            name,
            "--folder",
            folder,
            *(["--short"] if short else []),
        ]
        try:
            done = subprocess.run(
                [*UNSHARE, *command], capture_output=True, text=True, timeout=SHORT_TIMEOUT if short else TIMEOUT
            )
        except subprocess.TimeoutExpired as error:
            return Result(name, reasons=[f"it did not end within {error.timeout:g} s"])
        saved = Path(folder, "result.json")
        if not saved.exists():
            return Result(name, reasons=[f"the test bed failed: {done.stderr.strip()[-2000:]}"])
        found = json.loads(saved.read_text())
        return Result(**found | {"figures": Figures(**found["figures"])})


def _run_inside(name: str, folder: Path, *, short: bool) -> None:
    start_loopback()
    raise_priority()
    bed = Testbed(name, folder, short=short)
    try:
        find()[name].run(bed)
        result = bed.finish()
    except Exception:
        bed.fault(f"the test bed failed: {traceback.format_exc()}")
        result = Result(name, reasons=bed.reasons)
        bed.stop()
    bed.timeline.write(LOGS / f"{name}.log")
    (folder / "result.json").write_text(json.dumps(asdict(result)))
    os._exit(0)  # threads may still wait for a node that hung


def _why(result: Result, fault: Fault) -> str:
    reasons = [fault.known, *result.reasons] if result.reasons else [result.left_out]
    return "; ".join(filter(None, reasons))


COLUMNS = ("fault", "healthy out", "dead in", "answers", "wrong", "lost queries", "writes", "lost", "result")


def _table(results: Sequence[Result], known: Mapping[str, Fault]) -> str:
    """One row each: the longest time that a healthy server was out of service, and a failed one in the answers."""
    rows = [COLUMNS, *(_row(one, known[one.name]) for one in results)]
    widths = [max(len(row[column]) for row in rows) for column in range(len(COLUMNS))]
    lines = [
        "  ".join(cell.ljust(width) if not column else cell.rjust(width) for column, (cell, width) in enumerate(pairs))
        for pairs in (tuple(zip(row, widths, strict=True)) for row in rows)
    ]
    return "\n".join(["", *lines])


def _row(result: Result, fault: Fault) -> tuple[str, ...]:
    if result.left_out:
        return fault.title, *[""] * (len(COLUMNS) - 2), _verdict(result, fault)
    figures = result.figures
    return (
        fault.title,
        f"{figures.longest_outage:.1f} s",
        f"{figures.slowest_removal:.1f} s",
        str(figures.answers),
        str(figures.wrong),
        str(result.lost_queries),
        str(result.writes),
        str(result.lost_writes),
        _verdict(result, fault),
    )


def _verdict(result: Result, fault: Fault) -> str:
    if result.left_out:
        return "NOT TESTED"
    if result.reasons:
        return "FAILED, known" if fault.known else "FAILED"
    return "passed"


if __name__ == "__main__":
    main()
