"""Passes the figures of a benchmark to `make performance`, which writes them into the manual."""

import json
import os
from pathlib import Path

FILE_VARIABLE = "BENCH_FIGURES"
"""The environment variable that names the file for the figures. Without it, a benchmark only prints them."""

Figures = dict[str, dict[str, int | float | str]]
"""Values by their subject, such as a server, and by their name."""


def record(subject: str, **values: float | str) -> None:
    """Adds values to the figures of this run."""
    if FILE_VARIABLE not in os.environ:
        return
    file = Path(os.environ[FILE_VARIABLE])
    figures = recorded(file)
    figures.setdefault(subject, {}).update(values)
    file.write_text(json.dumps(figures))


def recorded(file: Path) -> Figures:
    """The figures that a benchmark has recorded in the file."""
    return json.loads(file.read_text()) if file.exists() else {}
