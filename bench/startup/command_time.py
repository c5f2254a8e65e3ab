"""The CPU time of commands and of a Tab, each as a ratio to that of another build. Fails above the permitted ratio.

Both builds take turns against one node with the tutorial, and have their byte code cached. On a busy machine, use
`--instructions`: that count does not depend on the load.
"""

import argparse
import os
import re
import shutil
import statistics
import subprocess
import sys
import tempfile
from collections.abc import Callable, Mapping, Sequence
from pathlib import Path
from typing import NamedTuple

from support.node import Node

TUTORIAL = Path(__file__).resolve().parents[2] / "examples" / "carrier-failover" / "gtm.yaml"
MAX_RATIO = 1.25
"""Compared with commit c759be3f: see decision 20."""


class Case(NamedTuple):
    """What a user types, and a word of the right output. With `shell`, the user then presses Tab instead of Enter."""

    typed: str
    expected: str
    shell: str = ""

    @property
    def title(self) -> str:
        """The name of the case in the table."""
        return f"Tab in {self.shell}: {self.typed}" if self.shell else self.typed


CASES = (
    Case("status", "revision"),
    Case("sta", "status", "bash"),
    Case("sta", "status", "zsh"),
    Case("status --w", "--watch", "bash"),
    Case("drain --r", "--reason", "zsh"),
    Case("apply --p", "--prune", "bash"),
    Case("drain server-m", "server-mobile", "bash"),
    Case("show pool M", "Mobile", "bash"),
    Case("show pool M", "Mobile", "fish"),
    Case("show addresses", "server-mobile"),
    Case("explain gtm.example.com --from 192.0.2.1", "answer"),
    Case("log health", "HEALTH"),
)


def main() -> None:
    """Prints a line for each case."""
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--old", help="…/bin/trunkline of the other build; without it, there are no ratios")
    parser.add_argument("--rounds", type=int, default=7)
    parser.add_argument("--instructions", action="store_true", help="count them once, instead of measuring CPU time")
    options = parser.parse_args()
    programs = [str(Path(sys.executable).with_name("trunkline")), *([options.old] if options.old else [])]
    too_slow = []
    with tempfile.TemporaryDirectory() as folder:
        node = Node(Path(folder) / "state")
        node.options = ("--resolver", "127.0.0.1:9")
        try:
            node.start()
            node.run("apply", str(TUTORIAL))
            unit = "million instructions" if options.instructions else "median CPU time, ms"
            print(f"{unit:44}{'this':>6}{'old':>6}{'ratio':>7}")
            for case in CASES:
                environment = _environment(case, node.state)
                _times(programs, case, environment)  # writes the byte code
                if options.instructions:
                    rounds = [_instructions(programs, case, environment)]
                else:
                    rounds = [_times(programs, case, environment) for _ in range(options.rounds)]
                medians = "".join(f"{statistics.median(costs):6.0f}" for costs in zip(*rounds, strict=True))
                ratio = statistics.median(new / old for new, old in rounds) if options.old else 0.0
                print(f"{case.title:44}{medians}" + (f"{ratio:7.2f}" if ratio else ""), flush=True)
                if ratio > MAX_RATIO:
                    too_slow.append(case.title)
        finally:
            node.stop()
    if too_slow:
        sys.exit(f"more than {MAX_RATIO} of the old cost: {', '.join(too_slow)}")


def count_instructions(run: Callable[[Sequence[str]], object]) -> float:
    """The millions of instructions of a process. `run` must put its argument before the process's command, and wait
    until the process has ended."""
    if not shutil.which("valgrind"):
        sys.exit("--instructions needs valgrind: apt-get install valgrind")
    with tempfile.NamedTemporaryFile("r") as log:
        only_counts = ["--tool=cachegrind", "--cache-sim=no", "--cachegrind-out-file=/dev/null"]
        run(["valgrind", *only_counts, "--trace-children=yes", f"--log-file={log.name}"])
        (count,) = re.findall(r"I +refs: +([\d,]+)", log.read())
    return int(count.replace(",", "")) / 1e6


def _times(programs: Sequence[str], case: Case, environment: Mapping[str, str]) -> list[float]:
    """The CPU milliseconds of each program."""
    return [_cpu_time([program], case, environment) * 1000 for program in programs]


def _instructions(programs: Sequence[str], case: Case, environment: Mapping[str, str]) -> list[float]:
    """The millions of instructions of each program."""

    def count(program: str) -> float:
        return count_instructions(lambda valgrind: _cpu_time([*valgrind, program], case, environment))

    return [count(program) for program in programs]


def _environment(case: Case, state: Path) -> dict[str, str]:
    environment = {name: value for name, value in os.environ.items() if not name.startswith(("PYTHON", "TRUNKLINE"))}
    environment["TRUNKLINE_STATE"] = str(state)
    if case.shell:
        line = f"trunkline {case.typed}"
        environment |= {
            "_TRUNKLINE_COMPLETE": f"complete_{case.shell}",
            "_TYPER_COMPLETE_ARGS": line,
            "_TYPER_COMPLETE_FISH_ACTION": "get-args",
            "COMP_WORDS": line,
            "COMP_CWORD": str(line.count(" ")),
        }
    return environment


def _cpu_time(command: Sequence[str], case: Case, environment: Mapping[str, str]) -> float:
    """Runs a case once, and returns its user and system seconds. Exits if its output is wrong."""
    arguments = [] if case.shell else case.typed.split()
    with subprocess.Popen([*command, *arguments], env=environment, stdout=subprocess.PIPE, text=True) as process:
        assert process.stdout
        output = process.stdout.read()
        _, _, usage = os.wait4(process.pid, 0)
    if case.expected not in output:
        sys.exit(f"{command[-1]}, {case.title}: {case.expected!r} is missing in {output!r}")
    return usage.ru_utime + usage.ru_stime


if __name__ == "__main__":
    main()
