"""The scheduler with real servers: no more simultaneous checks than allowed, and none for removed tasks."""

import asyncio
from collections.abc import AsyncIterator
from contextlib import asynccontextmanager

import pytest

from tests.support.in_process_node import DOWN, UP, web
from tests.support.waiting import TIMEOUT
from trunkline.checks import scheduler
from trunkline.checks.prober import NetworkProber
from trunkline.checks.scheduler import CheckScheduler
from trunkline.documents.monitors.monitor import Monitor
from trunkline.errors import CannotProbe
from trunkline.health.assignment import Assignment
from trunkline.health.observation import Observation, Report, Task
from trunkline.health.tally import Tally
from trunkline.results.checks import TaskState

pytestmark = pytest.mark.anyio

HERE = "127.0.0.1"


async def ignore(report: Report) -> None:
    pass


class SilentServer:
    """A server that accepts connections and sends nothing; it records when each one began and ended."""

    def __init__(self) -> None:
        self.connected = asyncio.Event()
        self.left = asyncio.Event()
        self.port = 0

    async def _hold(self, reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
        self.connected.set()
        await reader.read()  # the request, and then the end of the connection
        self.left.set()
        writer.close()

    @asynccontextmanager
    async def running(self) -> AsyncIterator[SilentServer]:
        async with await asyncio.start_server(self._hold, HERE, 0) as server:
            self.port = server.sockets[0].getsockname()[1]
            yield self


async def test_running_check_stops_at_its_removal() -> None:
    patient = Monitor.model_validate({"name": "web", "protocol": "http", "interval": 60, "timeout": 60})
    rounds = CheckScheduler(NetworkProber(), "here", ignore)
    async with SilentServer().running() as server, rounds.running():
        rounds.assign({Task("left", "web", server.port): Assignment(patient, HERE)})
        async with asyncio.timeout(TIMEOUT):
            await server.connected.wait()
        assert not server.left.is_set()
        rounds.assign({})
        async with asyncio.timeout(30):  # half the timeout of the check
            await server.left.wait()


async def test_simultaneous_checks_stay_within_the_limit() -> None:
    under_way = most = 0
    reported: asyncio.Queue[Report] = asyncio.Queue()

    class Counting:
        async def check(self, monitor: Monitor, endpoint: str, port: int | None, ip: str = "") -> Observation:
            nonlocal under_way, most
            under_way += 1
            most = max(most, under_way)
            for _ in range(100):
                await asyncio.sleep(0)
            under_way -= 1
            return UP

    rounds = CheckScheduler(Counting(), "here", reported.put, at_once=3)
    async with rounds.running(), asyncio.timeout(TIMEOUT):
        rounds.assign({Task(f"server-{number}", "web", 80): Assignment(web(), HERE) for number in range(30)})
        for _ in range(30):
            await reported.get()
    assert most == 3


async def test_each_report_says_how_late_its_check_started() -> None:
    lags: asyncio.Queue[float] = asyncio.Queue()

    class Quick:
        async def check(self, monitor: Monitor, endpoint: str, port: int | None, ip: str = "") -> Observation:
            return UP

    rounds = CheckScheduler(Quick(), "here", ignore, chance=lambda: 0.0, late=lambda task, late: lags.put_nowait(late))
    monitor = web().model_copy(update={"interval": 0.05})
    async with rounds.running(), asyncio.timeout(TIMEOUT):
        rounds.assign({Task("left", "web", 80): Assignment(monitor, HERE)})
        delays = [await lags.get() for _ in range(3)]
    assert all(lag >= 0 for lag in delays)


async def test_server_recovers_however_rarely_a_busy_node_checks_it(monkeypatch: pytest.MonkeyPatch) -> None:
    """A server's checks are 0.2 s apart, and the success count starts again after 0.04 s without one."""
    monkeypatch.setattr(scheduler, "OVERLOAD_DELAY", 0.0)
    reported: asyncio.Queue[Report] = asyncio.Queue()

    class Slow:
        async def check(self, monitor: Monitor, endpoint: str, port: int | None, ip: str = "") -> Observation:
            await asyncio.sleep(0.02)
            return UP

    monitor = web(recovery_count=2).model_copy(update={"interval": 0.01, "timeout": 0.01})
    tasks = {Task(f"server-{number}", "web", 80): Assignment(monitor, HERE) for number in range(10)}
    busy = CheckScheduler(Slow(), "here", reported.put, at_once=1)
    busy.load({(task, HERE): Tally(TaskState.ALERT) for task in tasks})
    async with busy.running(), asyncio.timeout(TIMEOUT):
        busy.assign(tasks)
        recovered = set[Task]()
        while recovered != tasks.keys():
            report = await reported.get()
            if report.state is TaskState.OK:
                recovered.add(report.task)


async def test_the_count_begins_again_after_checks_that_cannot_run() -> None:
    reported: asyncio.Queue[Report] = asyncio.Queue()
    results = iter([UP, DOWN, CannotProbe("no port"), CannotProbe("no port"), DOWN, DOWN, UP])

    class Scripted:
        async def check(self, monitor: Monitor, endpoint: str, port: int | None, ip: str = "") -> Observation:
            if isinstance(result := next(results, UP), CannotProbe):
                raise result
            return result

    monitor = web(evaluation_count=2).model_copy(update={"interval": 0.01, "timeout": TIMEOUT})
    checks = CheckScheduler(Scripted(), "here", reported.put)
    async with checks.running(), asyncio.timeout(TIMEOUT):
        checks.assign({Task("left", "web", 80): Assignment(monitor, HERE)})
        reports = [await reported.get() for _ in range(7)]
    ok = (TaskState.OK, False)
    down = (TaskState.ALERT, False)
    undecided = (TaskState.NO_DATA, False)
    unable = [(TaskState.OK, True)] * 2
    assert [(report.state, report.unable) for report in reports] == [ok, ok, *unable, undecided, down, ok]
    assert reports[2].detail == "cannot check: no port"


async def test_busy_node_confirms_a_failure_before_it_checks_other_servers_again() -> None:
    """Each check takes ten times the interval, so all are overdue."""
    begun: list[str] = []
    reported: asyncio.Queue[Report] = asyncio.Queue()

    class Slow:
        async def check(self, monitor: Monitor, endpoint: str, port: int | None, ip: str = "") -> Observation:
            begun.append(endpoint)
            await asyncio.sleep(0.01)
            return DOWN if endpoint == "127.0.0.5" and begun.count(endpoint) > 1 else UP

    monitor = web(evaluation_count=3).model_copy(update={"interval": 0.001, "timeout": TIMEOUT})
    tasks = {Task(f"server-{n}", "web", 80): Assignment(monitor, f"127.0.0.{n}") for n in range(1, 21)}
    busy = CheckScheduler(Slow(), "here", reported.put, at_once=1)
    async with busy.running(), asyncio.timeout(TIMEOUT):
        busy.assign(tasks)
        while (await reported.get()).state is not TaskState.ALERT:
            pass
    assert begun[-10:].count("127.0.0.5") >= 3
