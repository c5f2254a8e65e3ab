"""Measures the resident memory of a node with and without the provinces in its line table: `make bench-lines`.

It fails if the provinces take too much.
"""

from __future__ import annotations

import sys
import tempfile
import time
from pathlib import Path

from node import Node, print_row

STARTS = ("first start", "restart")

IDLE = 3.0
"""Seconds between the start and the measurement, in which the node loads its remaining parts."""

MAX_ADDED = 5.0
"""Maximum MB for the provinces."""


def main() -> None:
    """Starts both nodes twice, and prints a row for each start."""
    with tempfile.TemporaryDirectory() as folder:
        new = Path(folder) / "new"
        upgraded = Path(folder) / "upgraded"
        (upgraded / "lines").mkdir(mode=0o700, parents=True)  # only a new installation begins with the provinces
        added = [_compare(start, upgraded, new) for start in STARTS]
        assert any(new.glob("lines/*/province.layer"))
        assert not any(upgraded.glob("lines/*/province.layer"))
    sys.exit(None if max(added) <= MAX_ADDED else f"the provinces take more than {MAX_ADDED:g} MB")


def _compare(start: str, upgraded: Path, new: Path) -> float:
    """Prints the memory of both nodes, and returns the difference in MB."""
    without = _resident(upgraded)
    with_provinces = _resident(new)
    added = with_provinces - without
    print_row(f"memory after the {start}", f"{with_provinces:.1f} MB, without provinces {without:.1f} ({added:+.1f})")
    return added


def _resident(state: Path) -> float:
    """The memory of an idle node, in MB."""
    node = Node(state)
    try:
        node.start()
        time.sleep(IDLE)
        return node.resident() * 2**20 / 1e6
    finally:
        node.stop()


if __name__ == "__main__":
    main()
