"""A retry begins while an unanswered check still waits. The clock is simulated."""

import asyncio
from collections.abc import Iterator
from itertools import chain, pairwise, repeat
from math import inf
from types import SimpleNamespace

import pytest

from tests.support.in_process_node import DOWN, UP, web
from tests.support.virtual_loop import SIMULATED_CLOCK, loop_time
from trunkline.checks import scheduler
from trunkline.checks.scheduler import CheckScheduler
from trunkline.documents.monitors.redis import RedisMonitor
from trunkline.health.assignment import Assignment
from trunkline.health.observation import Task
from trunkline.results.checks import TaskState

pytestmark = pytest.mark.anyio

TIMING = {"interval": 5, "timeout": 2, "evaluation_count": 3, "retry_interval": 0.5}
REDIS = RedisMonitor(name="cache", protocol="redis", **TIMING)
QUICK = 0.01
SILENT = inf


@pytest.fixture
def anyio_backend() -> object:
    return SIMULATED_CLOCK


class Server:
    """Responds to each request after the next of these seconds, and to all further ones as to the last."""

    def __init__(self, seconds):
        self._seconds: Iterator[float] = chain(seconds, repeat(seconds[-1]))
        self.requests = []
        self.reports = []

    async def check(self, monitor, endpoint, port, ip=""):
        self.requests.append(loop_time())
        seconds = next(self._seconds)
        await asyncio.sleep(min(seconds, monitor.timeout))
        return UP if seconds < monitor.timeout else DOWN

    async def note(self, report):
        self.reports.append((loop_time(), report))

    def after_second_request(self, times):
        return [round(at - self.requests[1], 1) for at in times]


async def checked(monkeypatch, monitor, seconds):
    monkeypatch.setattr(scheduler, "time", SimpleNamespace(monotonic=loop_time, time=loop_time, process_time=lambda: 0))
    server = Server(seconds)
    checks = CheckScheduler(server, "here", server.note, chance=lambda: 0.0)
    async with checks.running():
        checks.assign({Task("server", monitor.name, 80): Assignment(monitor, "192.0.2.1")})
        await asyncio.sleep(40)
    return server


@pytest.mark.parametrize(
    ("monitor", "usual_seconds", "requests", "down_after"),
    [
        pytest.param(web(**TIMING), QUICK, [0, 0.5, 1, 2.9], 3, id="one timeout and the pauses"),
        pytest.param(web(**TIMING), 0.5, [0, 1.5, 3, 3.5], 5, id="a slow server gets longer pauses"),
        pytest.param(web(**TIMING), 1, [0, 2, 4], 6, id="a very slow one gets one request at a time"),
        pytest.param(REDIS, QUICK, [0, 2, 4], 6, id="so does a database"),
        pytest.param(web(**TIMING | {"retry_interval": None}), QUICK, [0, 5, 10], 12, id="retries are switched off"),
    ],
)
async def test_a_silent_server_is_found_down(monkeypatch, monitor, usual_seconds, requests, down_after):
    server = await checked(monkeypatch, monitor, [usual_seconds, SILENT])
    found_down = next(at for at, report in server.reports if report.state is TaskState.ALERT)
    assert server.after_second_request(at for at in server.requests[1:] if at < found_down) == requests
    assert server.after_second_request([found_down]) == [down_after]


async def test_a_server_that_is_down_gets_one_request_in_each_interval(monkeypatch):
    server = await checked(monkeypatch, web(**TIMING, avoid_unsteady=False), [QUICK, SILENT])
    later = server.requests[5:]
    assert len(later) > 3
    assert {round(second - first) for first, second in pairwise(later)} == {5}


@pytest.mark.parametrize(
    ("seconds", "failures"),
    [
        pytest.param([1.9, SILENT, SILENT], 0, id="a late success counts, and its retries do not"),
        pytest.param([SILENT, 1.9, SILENT], 1, id="a late retry passes"),
        pytest.param([SILENT, SILENT, QUICK], 2, id="the last retry passes before the first check has failed"),
        pytest.param([SILENT, SILENT, SILENT], 2, id="a burst of loss ends just before the verdict"),
    ],
)
async def test_a_pass_keeps_the_server_up(monkeypatch, seconds, failures):
    server = await checked(monkeypatch, web(**TIMING), [QUICK, *seconds, QUICK])
    states = [report.state for _, report in server.reports]
    assert TaskState.ALERT not in states
    assert max(report.steadiness.failed_in_a_row for _, report in server.reports) == failures


async def test_a_server_that_stays_slow_gets_early_retries_only_once(monkeypatch):
    server = await checked(monkeypatch, web(**TIMING), [QUICK, 1.5])
    assert server.after_second_request(server.requests[1:6]) == [0, 0.5, 1, 5, 10]
