"""Prints one table of how long operations take with 1,000, 10,000 ... access domains: medians of some runs.

With another installation of trunkline to compare with, both are measured in turn, and the ratio is shown too. It fails
if an answer is wrong; the figures depend on the machine and are only printed.
"""

from __future__ import annotations

import argparse
import os
import statistics
import sys
import tempfile
from collections import defaultdict
from collections.abc import Mapping, Sequence
from pathlib import Path

from node import TRUNKLINE, Node, web_server

from control_plane.measure import INDEPENDENT_PARTS, PARTS, Subject
from control_plane.workload import NAMES_PER_GROUP, write_workload

MIN_NAMES = 1000

Measurements = Mapping[tuple[str, int], Sequence[float]]
"""The measured values by name of the figure and number of access domains."""


def main() -> None:
    """Measures all sizes with each installation, and prints the table."""
    parser = argparse.ArgumentParser(prog="control_plane", description=__doc__)
    parser.add_argument("--names", type=int, default=10_000, help="the largest number of access domains, at least 500")
    parser.add_argument("--runs", type=int, default=3, help="runs of which the median counts")
    parser.add_argument("--only", default=",".join(PARTS), help="some of these parts, separated by commas: %(default)s")
    parser.add_argument("--compare", metavar="TRUNKLINE", help="the command of another installation")
    options = parser.parse_args()
    parts = options.only.split(",")
    if unknown := [part for part in parts if part not in PARTS]:
        parser.error(f"there is no part {unknown[0]}")
    sizes = [size for size in (MIN_NAMES * 10**power for power in range(4)) if size < options.names]
    sizes.append(max(options.names // NAMES_PER_GROUP, 5) * NAMES_PER_GROUP)
    commands: list[Sequence[str]] = [TRUNKLINE]
    if options.compare:
        commands.append([options.compare])
    measurements: list[defaultdict[tuple[str, int], list[float]]] = [defaultdict(list) for _ in commands]
    for run in range(options.runs):
        for names in sizes:
            for command, values in zip(commands, measurements, strict=True):
                print(f"run {run + 1} of {options.runs}: {names:,} with {' '.join(command)}", file=sys.stderr)
                _measure(command, names, parts, values)
    print(table(measurements, sizes))


def _measure(
    command: Sequence[str], names: int, parts: Sequence[str], values: defaultdict[tuple[str, int], list[float]]
) -> None:
    with tempfile.TemporaryDirectory() as folder, web_server() as (web, port):
        documents = Path(folder) / "documents"
        write_workload(documents, names, port)
        node = Node(Path(folder) / "state", command, _environment(command))
        subject = Subject(node, documents, names, web)
        with_node = [part for part in parts if part not in INDEPENDENT_PARTS]
        needed = {*parts, "apply"} if with_node else {*parts}
        try:
            if with_node:
                node.start()
                node.run("show")  # returns when the API responds: that time belongs to the start
            for part in PARTS:
                if part in needed:
                    for name, value in PARTS[part](subject):
                        values[name, names].append(value)
        finally:
            node.stop()


def _environment(command: Sequence[str]) -> Mapping[str, str]:
    """Another installation must not import the modules of this one."""
    return {name: value for name, value in os.environ.items() if command == TRUNKLINE or name != "PYTHONPATH"}


def table(measurements: Sequence[Measurements], sizes: Sequence[int]) -> str:
    """Medians as a Markdown table. With two installations, `x 0.5` means: half of what the other one needs."""
    rows = [["", *(f"{size:,} names" for size in sizes)], ["---", *("---:" for _ in sizes)]]
    for figure in dict.fromkeys(name for name, _ in measurements[0]):
        rows.append([figure, *(_cell(measurements, figure, size) for size in sizes)])
    widths = [max(len(row[column]) for row in rows) for column in range(len(sizes) + 1)]
    lines = []
    for row in rows:
        cells = [cell.ljust(width) for cell, width in zip(row, widths, strict=True)]
        lines.append(f"| {' | '.join(cells)} |")
    return "\n".join(lines)


def _cell(measurements: Sequence[Measurements], figure: str, size: int) -> str:
    medians = [statistics.median(values[figure, size]) for values in measurements]
    ratio = f" (x {medians[0] / medians[1]:.2f})" if len(medians) > 1 else ""
    decimals = 1 if medians[0] >= 10 else 2
    return f"{medians[0]:,.{decimals}f}{ratio}"


if __name__ == "__main__":
    main()
