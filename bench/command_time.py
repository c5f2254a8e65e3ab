"""The CPU time of commands and of a Tab, each as a ratio to that of another build. Fails above the permitted ratio.

Both builds take turns against one node with the tutorial, and have their byte code cached.
"""

from __future__ import annotations

import argparse
import os
import statistics
import subprocess
import sys
import tempfile
from collections.abc import Mapping, Sequence
from pathlib import Path
from typing import NamedTuple

from node import Node

TUTORIAL = Path(__file__).resolve().parent.parent / "examples" / "carrier-failover" / "gtm.yaml"
MAX_RATIO = 0.5
"""For `status` and each Tab, compared with release dc02fc8c."""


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
    options = parser.parse_args()
    programs = [str(Path(sys.executable).with_name("trunkline")), *([options.old] if options.old else [])]
    too_slow = []
    with tempfile.TemporaryDirectory() as folder:
        node = Node(Path(folder) / "state")
        node.options = ("--resolver", "127.0.0.1:9")
        try:
            node.start()
            node.run("apply", str(TUTORIAL))
            print(f"{'median CPU time, ms':44}{'this':>6}{'old':>6}{'ratio':>7}")
            for case in CASES:
                rounds = _measure(programs, case, node.state, options.rounds)
                medians = "".join(f"{statistics.median(times) * 1000:6.0f}" for times in zip(*rounds, strict=True))
                ratio = statistics.median(new / old for new, old in rounds) if options.old else 0.0
                print(f"{case.title:44}{medians}" + (f"{ratio:7.2f}" if ratio else ""), flush=True)
                if ratio > MAX_RATIO and (case.shell or case.typed == "status"):
                    too_slow.append(case.title)
        finally:
            node.stop()
    if too_slow:
        sys.exit(f"more than {MAX_RATIO} of the old time: {', '.join(too_slow)}")


def _measure(programs: Sequence[str], case: Case, state: Path, rounds: int) -> list[list[float]]:
    """The CPU seconds of each program in each round. A first round, which writes the byte code, is left out."""
    environment = _environment(case, state)
    times = [[_cpu_time(program, case, environment) for program in programs] for _ in range(rounds + 1)]
    return times[1:]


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


def _cpu_time(program: str, case: Case, environment: Mapping[str, str]) -> float:
    """Runs a case once, and returns its user and system seconds. Exits if its output is wrong."""
    arguments = [] if case.shell else case.typed.split()
    with subprocess.Popen([program, *arguments], env=environment, stdout=subprocess.PIPE, text=True) as process:
        assert process.stdout
        output = process.stdout.read()
        _, _, usage = os.wait4(process.pid, 0)
    if case.expected not in output:
        sys.exit(f"{program}, {case.title}: {case.expected!r} is missing in {output!r}")
    return usage.ru_utime + usage.ru_stime


if __name__ == "__main__":
    main()
