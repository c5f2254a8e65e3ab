"""A progress bar on standard error."""

import sys
from collections.abc import Iterator
from contextlib import AbstractContextManager, contextmanager

from rich.console import Console
from rich.progress import BarColumn, Progress, TaskProgressColumn, TextColumn

lazy from trunkline.client import line_table

SLOW_TEXT_LENGTH = 2_000_000
"""A text of this many characters takes about a second to read, so a progress bar is useful."""

SLOW_DOCUMENT_COUNT = 5000
"""A node takes about a second to process this many documents."""


@contextmanager
def progress_bar(step: str = "waiting", *, is_needed: bool = True) -> Iterator[line_table.Progress]:
    """Shows a progress bar, and yields a function that updates it. `step` is the first label of the bar.

    The bar is shown only on a terminal, and only if `is_needed`.
    """
    terminal = Console(stderr=True)
    if not (is_needed and terminal.is_terminal and sys.stdout.isatty()):
        yield lambda step, done, total: None
        return
    columns = TextColumn("{task.description}"), BarColumn(), TaskProgressColumn()
    with Progress(*columns, console=terminal, transient=True) as bar:
        task = bar.add_task(step, total=None)
        yield lambda step, done, total: bar.update(task, description=step, completed=done, total=total or None)


def waiting_for_node(documents: int) -> AbstractContextManager[object]:
    """Shows a progress bar while the node processes this number of documents, if the number is large."""
    return progress_bar(f"the node is processing {documents:,} objects", is_needed=documents >= SLOW_DOCUMENT_COUNT)
