"""Collects the lines of the audit log."""

from collections.abc import Iterator
from contextlib import contextmanager
from typing import Any

from structlog.testing import capture_logs


@contextmanager
def audit_lines() -> Iterator[list[Any]]:
    """The list is filled when the block ends. Changes that the node makes by itself are left out."""
    lines: list[Any] = []
    with capture_logs() as captured:
        yield lines
    lines += [line for line in captured if "outcome" in line and line.get("user") != "trunkline"]


@contextmanager
def other_lines() -> Iterator[list[Any]]:
    """Like `audit_lines`, for all lines that do not belong to the audit log."""
    lines: list[Any] = []
    with capture_logs() as captured:
        yield lines
    lines += [line for line in captured if "outcome" not in line]
