"""Runs the long checks that have no result for this commit, and prints the results of all."""

import argparse
import fnmatch
import json
import os
import re
import shlex
import subprocess
import sys
import time
from contextlib import suppress
from dataclasses import asdict, dataclass
from math import inf
from pathlib import Path

FOLDER = Path("build/qualification")
COLUMNS = "{:27}{:12}{:10}{:>7}  {}"
PASSED = "passed"

OMISSION = re.compile(r"\bNOT (TESTED|CHECKED|JUDGED|BUILT)\b|\b\d+ skipped\b.* in [\d.]+s")
"""How the checks and pytest say that they have left something out. Most of them succeed nevertheless."""

SHORTCUTS = (
    "SHORT",
    "BUILT",
    "NO_IMAGE",
    "ONLY_SLOW",
    "MARKERS",
    "SKIP_TRANSLATIONS",
    "WITHIN",
    "PROGRAM",
    "CHANGES",
    "OLD",
    "FROM",
    "IMAGE",
    "VARIANT",
)
"""Variables with which a part would check less, or something else."""


@dataclass(frozen=True)
class Result:
    verdict: str = "not run"
    commit: str = ""
    minutes: float = 0.0
    note: str = ""


def qualify(parts, arguments):
    """`parts` has the arguments for make by the name of each part. Returns the exit code."""
    options = _read_options(parts, arguments)
    chosen = [name for name in parts if any(fnmatch.fnmatch(name, pattern) for pattern in options.patterns)]
    commit = _commit()
    deadline = time.monotonic() + 60 * options.minutes
    with suppress(KeyboardInterrupt):
        for name in chosen:
            if time.monotonic() < deadline and (options.again or _result_of(name).commit != commit):
                _run(name, parts[name], commit)
    _print_table(parts)
    passed = sum((result.verdict, result.commit) == (PASSED, commit) for result in map(_result_of, chosen))
    print(f"{passed} of the {len(chosen)} chosen parts have passed on {commit}; the logs are in {FOLDER}")
    return 0 if passed == len(chosen) else 1


def _read_options(parts, arguments):
    parser = argparse.ArgumentParser(prog="make qualify", description=__doc__)
    parser.add_argument("patterns", nargs="*", default=["*"], help="names of parts, with * for any text")
    parser.add_argument("--again", action="store_true", help="also those that have a result")
    parser.add_argument("--minutes", type=float, default=inf, help="begin no part after this time")
    options = parser.parse_args(arguments)
    for pattern in options.patterns:
        if not fnmatch.filter(parts, pattern):
            sys.exit(f"there is no part {pattern}; choose from: {' '.join(parts)}")
    return options


def _commit():
    """It ends with a plus sign if the checkout differs from it."""
    name = subprocess.check_output(["git", "rev-parse", "--short=8", "HEAD"], text=True).strip()
    changes = subprocess.check_output(["git", "--no-optional-locks", "status", "--porcelain"])
    return f"{name}+" if changes else name


def _require_checkout_of(commit):
    if commit.endswith("+") or _commit() != commit:
        sys.exit("the checkout has changed, so a result would belong to no commit: commit or undo that, and run again")


def _run(name, arguments, commit):
    _require_checkout_of(commit)
    FOLDER.mkdir(parents=True, exist_ok=True)
    log = FOLDER / f"{name}.log"
    result_file = FOLDER / f"{name}.json"
    result_file.unlink(missing_ok=True)
    print(f"{name}: make {arguments} >{log}", flush=True)
    began = time.monotonic()
    exit_code = _make(arguments, log)
    _require_checkout_of(commit)
    verdict, note = _judge(exit_code, log.read_text(errors="replace"))
    result = Result(verdict, commit, (time.monotonic() - began) / 60, note)
    result_file.write_text(json.dumps(asdict(result)))
    print(f"{name}: {verdict}", flush=True)


def _make(arguments, log):
    dropped = ("MAKEFLAGS", "MAKELEVEL", "PYTHONPATH", *SHORTCUTS)
    environment = {name: value for name, value in os.environ.items() if name not in dropped}
    command = ["make", *shlex.split(arguments)]
    with log.open("w") as output:
        return subprocess.call(command, env=environment, stdin=subprocess.DEVNULL, stdout=output, stderr=output)


def _judge(exit_code, output):
    """The verdict, and the line that explains it. A failure is incomplete only if it ends by saying so."""
    lines = [line for line in output.splitlines() if line.strip() and not re.match(r"make(\[\d+\])?: ", line)]
    if exit_code:
        last_line = "".join(lines[-1:])
        return "INCOMPLETE" if OMISSION.match(last_line) else "FAILED", last_line
    omission = next(filter(OMISSION.search, lines), "")
    return "INCOMPLETE" if omission else PASSED, omission


def _result_of(name):
    with suppress(FileNotFoundError, json.JSONDecodeError):  # an interruption can leave an empty file
        return Result(**json.loads((FOLDER / f"{name}.json").read_text()))
    return Result()


def _print_table(parts):
    print("\n" + COLUMNS.format("part", "result", "commit", "minutes", "").rstrip())
    for name in parts:
        result = _result_of(name)
        minutes = f"{result.minutes:.1f}" if result.commit else ""
        print(COLUMNS.format(name, result.verdict, result.commit, minutes, result.note[:120]).rstrip())
