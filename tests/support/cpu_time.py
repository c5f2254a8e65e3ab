"""`pytest --cpu-time folder`: prints the CPU time of each folder, file or test, with that of the processes it started.

On a busy machine this says more than the duration. What a shared fixture costs counts for the first test that uses it.
"""

from __future__ import annotations

import os
from collections import Counter
from collections.abc import Callable, Generator
from pathlib import Path

import pytest

GROUPS: dict[str, Callable[[str], str]] = {
    "folder": lambda test_id: "/".join(test_id.partition("::")[0].split("/")[:2]),
    "file": lambda test_id: test_id.partition("::")[0],
    "test": lambda test_id: test_id.partition("[")[0],
}
"""For each value of the option, the row of the table that a test belongs to."""

START = "(start and collection)"


def cpu_seconds(pid: int) -> float:
    """The CPU time of a process and all its descendants, whether they run or have ended."""
    process = Path(f"/proc/{pid}")
    try:
        fields = (process / "stat").read_text().rpartition(") ")[2].split()
    except OSError:  # it has just ended
        return 0.0
    ticks = sum(map(int, fields[11:15]))  # utime, stime, cutime and cstime of proc(5)
    return ticks / os.sysconf("SC_CLK_TCK") + sum(map(cpu_seconds, _children(process)))


def _children(process: Path) -> list[int]:
    children: list[int] = []
    for thread in process.glob("task/*"):
        try:
            children += map(int, (thread / "children").read_text().split())
        except OSError:  # it has just ended
            continue
    return children


class CpuTime:
    """The plugin. Processes that run tests add the time to their reports, and the main process prints the sums."""

    def __init__(self, group: str) -> None:
        self._row_of = GROUPS[group]
        self._counted = 0.0
        self._unreported: dict[str, float] = {}
        self._seconds: Counter[str] = Counter()

    def pytest_collection_finish(self) -> None:
        self._unreported[START] = self._newly_used()

    @pytest.hookimpl(wrapper=True)
    def pytest_runtest_teardown(self, item: pytest.Item, nextitem: pytest.Item | None) -> Generator[None]:
        """Measures only after the last test of a row, because that takes longer than many tests."""
        try:
            return (yield)
        finally:
            row = self._row_of(item.nodeid)
            if nextitem is None or self._row_of(nextitem.nodeid) != row:
                self._unreported[row] = self._newly_used()

    @pytest.hookimpl(wrapper=True)
    def pytest_runtest_makereport(self) -> Generator[None, pytest.TestReport, pytest.TestReport]:
        report = yield
        if self._unreported:
            report.cpu_seconds = self._unreported
            self._unreported = {}
        return report

    def pytest_runtest_logreport(self, report: pytest.TestReport) -> None:
        self._seconds.update(getattr(report, "cpu_seconds", {}))

    def pytest_terminal_summary(self, terminalreporter: pytest.TerminalReporter) -> None:
        terminalreporter.section("CPU time")
        for row, seconds in [*self._seconds.most_common(), ("total", self._seconds.total())]:
            terminalreporter.write_line(f"{seconds:8.2f} s  {row}")

    def _newly_used(self) -> float:
        before = self._counted
        self._counted = cpu_seconds(os.getpid())
        return self._counted - before
