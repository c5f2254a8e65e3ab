"""A location with a part of a core confirms failures first, and says that it is late. The clocks are simulated."""

import asyncio
from collections.abc import AsyncIterator
from contextlib import asynccontextmanager
from types import SimpleNamespace

import pytest

from tests.support.in_process_node import DOWN, UP, web
from tests.support.virtual_loop import SIMULATED_CLOCK, VirtualLoop, loop_time
from trunkline.checks import scheduler
from trunkline.checks.scheduler import CheckScheduler
from trunkline.checks.start_rate import MAX_STARTED, StartRate
from trunkline.documents.monitors.monitor import Monitor
from trunkline.health.assignment import Assignment
from trunkline.health.observation import Observation, Report, Task
from trunkline.results.checks import TaskState

pytestmark = pytest.mark.anyio

STEPS = 6
CPU_PER_STEP = 0.001


@pytest.fixture
def anyio_backend() -> object:
    return SIMULATED_CLOCK


class Machine:
    """Checks servers with this `share` of a core. Each port is a server."""

    def __init__(self, share: float, monkeypatch: pytest.MonkeyPatch) -> None:
        self.reports: list[Report] = []
        self.dead_port = 0
        self._share = share
        self._cpu = 0.0
        clocks = SimpleNamespace(monotonic=loop_time, time=loop_time, process_time=lambda: self._cpu)
        monkeypatch.setattr(scheduler, "time", clocks)

    async def check(self, monitor: Monitor, endpoint: str, port: int | None, ip: str = "") -> Observation:
        loop = asyncio.get_running_loop()
        assert isinstance(loop, VirtualLoop)
        for _ in range(STEPS):
            self._cpu += CPU_PER_STEP
            loop.pause(CPU_PER_STEP / self._share)
            await asyncio.sleep(0)
        return DOWN if port == self.dead_port else UP

    async def _note(self, report: Report) -> None:
        self.reports.append(report)

    @asynccontextmanager
    async def checking(self, servers: int) -> AsyncIterator[None]:
        """The context begins when the first checks are long over."""
        assignment = Assignment(web(interval=5, timeout=2, retry_interval=1, evaluation_count=3), "192.0.2.1")
        checks = CheckScheduler(self, "here", self._note, chance=lambda: 0.5)
        async with checks.running():
            checks.assign({Task(f"server-{port}", "web", port): assignment for port in range(1, servers + 1)})
            await asyncio.sleep(30)
            self.reports.clear()
            yield


@pytest.mark.parametrize(
    ("servers", "share", "is_late"), [(240, 0.2, True), (240, 0.05, True), (240, 0.4, False), (6, 0.05, False)]
)
async def test_reports_say_whether_the_checks_keep_their_interval(
    servers: int, share: float, is_late: bool, monkeypatch: pytest.MonkeyPatch
) -> None:
    machine = Machine(share, monkeypatch)
    async with machine.checking(servers):
        await asyncio.sleep(10)
    assert {report.late > 0 for report in machine.reports} == {is_late}


async def test_a_failure_is_confirmed_before_the_other_servers_are_checked(monkeypatch: pytest.MonkeyPatch) -> None:
    machine = Machine(0.1, monkeypatch)
    async with machine.checking(240):
        machine.dead_port = 7
        await asyncio.sleep(60)
    failures = [report for report in machine.reports if report.steadiness.last_failed]
    assert failures[2].state is TaskState.ALERT
    assert failures[2].checked - failures[0].checked < 5  # a round of all checks takes 14 s


@pytest.mark.parametrize(
    ("shares", "has_backlog", "starts"),
    [
        ([0.6] * 50, True, 2 * MAX_STARTED),
        ([1.0] * 4 + [0.0], False, 2 * MAX_STARTED),
        ([0.4] * 50, False, 4),
        ([0.4] * 50, True, 0),
        ([0.1] * 50 + [1.0] * 6, False, 2 * MAX_STARTED),
    ],
    ids=["busy", "one pause", "short of CPU time", "its workers too", "recovered"],
)
def test_only_a_process_with_cpu_time_catches_up_in_batches(
    shares: list[float], has_backlog: bool, starts: int
) -> None:
    cpu = 0.0
    rate = StartRate(lambda: cpu)
    for share in shares:
        cpu += 0.1 * share
        count = rate.after_iteration(0.1, workers=2, has_backlog=has_backlog)
    assert count == starts
