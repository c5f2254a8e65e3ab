"""`pytest --cpu-time folder`: prints the CPU time of each folder, file or test, with that of the processes it started.

On a busy machine this says more than the duration, which is printed beside it.
What a shared fixture costs counts for the first test that uses it.
"""

import os
from collections import Counter
from collections.abc import Callable, Generator, Iterator
from pathlib import Path

import pytest

GROUPS: dict[str, Callable[[str], str]] = {
    "folder": lambda test_id: "/".join(test_id.partition("::")[0].split("/")[:2]),
    "file": lambda test_id: test_id.partition("::")[0],
    "test": lambda test_id: test_id.partition("[")[0],
}
"""For each value of the option, the row of the table that a test belongs to."""

START = "(start and collection)"

MAX_ROWS = 200
"""The cheaper rows of a table are added up in one."""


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
        self._durations: Counter[str] = Counter()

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
        self._durations[self._row_of(report.nodeid)] += report.duration

    def pytest_terminal_summary(self, terminalreporter: pytest.TerminalReporter) -> None:
        """Prints the chosen rows, and then their sums by folder."""
        for row_of in dict.fromkeys([self._row_of, GROUPS["folder"]]):
            terminalreporter.section("CPU time and duration")
            for line in _table(_summed(self._seconds, row_of), _summed(self._durations, row_of)):
                terminalreporter.write_line(line)

    def _newly_used(self) -> float:
        """The sum falls when a browser ends, because nothing waits for its last processes. That counts as no time."""
        before = self._counted
        self._counted = cpu_seconds(os.getpid())
        return max(self._counted - before, 0.0)


def _summed(seconds: Counter[str], row_of: Callable[[str], str]) -> Counter[str]:
    sums: Counter[str] = Counter()
    for row, value in seconds.items():
        sums[row_of(row)] += value
    return sums


def _table(seconds: Counter[str], durations: Counter[str]) -> Iterator[str]:
    def line(name: str, rows: list[str]) -> str:
        return f"{sum(seconds[row] for row in rows):8.1f} s {sum(durations[row] for row in rows):8.1f} s  {name}"

    rows = [row for row, _ in seconds.most_common()]
    for row in rows[:MAX_ROWS]:
        yield line(row, [row])
    if cheap_rows := rows[MAX_ROWS:]:
        yield line(f"({len(cheap_rows)} others)", cheap_rows)
    yield line("total", rows)
