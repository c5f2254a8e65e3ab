"""A progress bar on standard error."""

from __future__ import annotations

import sys
from collections.abc import Iterator
from contextlib import AbstractContextManager, contextmanager
from typing import TYPE_CHECKING

from rich.console import Console
from rich.progress import BarColumn, Progress, TaskProgressColumn, TextColumn

if TYPE_CHECKING:
    from trunkline.client import line_table

LARGE = 2_000_000
"""Characters of documents that take about a second, so that a progress bar is of use."""

MANY = 5000
"""Documents for which a node needs about as long."""


@contextmanager
def progress_bar(step: str = "waiting", *, is_needed: bool = True) -> Iterator[line_table.Progress]:
    """A function that updates the bar, which begins with `step`. It is hidden if output goes to a file or a pipe."""
    terminal = Console(stderr=True)
    if not (is_needed and terminal.is_terminal and sys.stdout.isatty()):
        yield lambda step, done, total: None
        return
    columns = TextColumn("{task.description}"), BarColumn(), TaskProgressColumn()
    with Progress(*columns, console=terminal, transient=True) as bar:
        task = bar.add_task(step, total=None)
        yield lambda step, done, total: bar.update(task, description=step, completed=done, total=total or None)


def waiting_for_node(documents: int) -> AbstractContextManager[object]:
    """Shows that the node works on these documents, if they are many."""
    return progress_bar(f"the node is processing {documents:,} objects", is_needed=documents >= MANY)
