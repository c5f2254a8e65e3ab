"""For all tests: Hypothesis draws the same examples in every run, without a time limit; the slowest files go first."""

from __future__ import annotations

import logging
import sys
import threading
from collections.abc import Iterator

import pytest
from hypothesis import settings

from tests.support.forked_worker import fork_workers
from tests.support.normal_priority import keep_priority

keep_priority()
fork_workers()
settings.register_profile("trunkline", deadline=None, derandomize=True)
settings.load_profile("trunkline")

SLOWEST = (
    "console",
    "guides",
    "stories",
    "secondaries",
    "bench",
    "cli",
    "api",
    "replication",
    "line_tables",
    "node",
    "imports",
)
"""Folders whose files take longest, in the order in which they are begun: one left for the end would be waited for."""


def pytest_collection_modifyitems(items: list[pytest.Item]) -> None:
    """Their files go first; see `--no-loadscope-reorder` in the Makefile."""
    order = {folder: index for index, folder in enumerate(SLOWEST)}
    items.sort(key=lambda item: order.get(item.path.parent.name, len(SLOWEST)))


@pytest.fixture(autouse=True)
def restored_hooks() -> Iterator[None]:
    """`set_up_logs` replaces the hooks by which pytest notices errors in threads and finalizers."""
    hooks = logging.lastResort, threading.excepthook, sys.unraisablehook
    yield
    logging.lastResort, threading.excepthook, sys.unraisablehook = hooks
