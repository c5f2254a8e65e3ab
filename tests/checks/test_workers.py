"""Workers give the results that their parent would get, and their loss costs no check."""

import asyncio
import os
import signal
import subprocess
from collections.abc import AsyncIterator
from dataclasses import fields

import pytest

from tests.checks.databases import PASSWORD, monitor_of
from tests.support.waiting import wait_until
from trunkline.checks.demand import Demand
from trunkline.checks.prober import NetworkProber, Outcome
from trunkline.checks.scheduler import CheckScheduler
from trunkline.checks.workers import child, pool, worker
from trunkline.checks.workers.channel import MAX_WAITING, packed, unpacked
from trunkline.documents.monitors.http import HttpMonitor
from trunkline.documents.monitors.requests import CheckCost, Login
from trunkline.errors import CannotProbe
from trunkline.health.observation import Observation
from trunkline.health.outlook import Outlook
from trunkline.reasons.reason import Reason

pytestmark = pytest.mark.anyio

WEB = HttpMonitor(
    name="web", protocol="http", header_env={"X-Process": "TRUNKLINE_HEADER_PROCESS"}, interval=30, timeout=10
)


class Stage:
    """A running pool, and a server that counts the requests of workers."""

    def __init__(self) -> None:
        self.demand = Demand(cores=0.2)
        self.pool = pool.WorkerPool(self.demand)
        self.processes: list[subprocess.Popen[bytes]] = []
        self.from_workers = 0
        self.port = 0

    async def respond(self, reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
        request = await reader.read(4096)
        self.from_workers += b"worker" in request
        writer.write(b"HTTP/1.1 200 OK\r\nContent-Length: 0\r\n\r\n")
        writer.close()

    async def check(self, monitor: HttpMonitor = WEB) -> Observation:
        return await NetworkProber().using(self.pool.check).check(monitor, "127.0.0.1", self.port)


@pytest.fixture
async def stage(monkeypatch: pytest.MonkeyPatch) -> AsyncIterator[Stage]:
    stage = Stage()
    start = subprocess.Popen

    def start_marked(command, **options):
        stage.processes.append(start(command, env=os.environ | {"TRUNKLINE_HEADER_PROCESS": "worker"}, **options))
        return stage.processes[-1]

    monkeypatch.setenv("TRUNKLINE_HEADER_PROCESS", "parent")
    monkeypatch.setattr(subprocess, "Popen", start_marked)
    monkeypatch.setattr(pool, "spare_cores", lambda: 1)
    monkeypatch.setattr(pool, "REVIEW_INTERVAL", 0.01)
    async with await asyncio.start_server(stage.respond, "127.0.0.1", backlog=1000) as server:
        stage.port = server.sockets[0].getsockname()[1]
        running = asyncio.create_task(stage.pool.run())
        yield stage
        running.cancel()
        await asyncio.wait([running])
    assert all(process.wait(30) is not None for process in stage.processes)


def test_packing_keeps_all_fields_of_an_outcome() -> None:
    seen = Observation(
        True,
        Reason("no_answer", seconds=1),
        0.1,
        "5",
        cost=CheckCost(1, 2, 3, True),
        is_empty=True,
        seen_outlook=Outlook.LATE,
        is_client_error=True,
        is_standby=True,
        login=Login.REFUSED,
        is_rate_limited=True,
    )
    unset = [field.name for field in fields(seen) if getattr(seen, field.name) == field.default]
    assert unset == ["has_references", "certificate"], (
        "the parent adds the first, and only its own requests need the second"
    )
    outcome = Outcome(seen, True, 1.0, 2.0)
    assert repr(unpacked(packed(outcome))) == repr(outcome)


async def test_the_wait_of_a_check_in_a_worker_makes_its_location_late(monkeypatch: pytest.MonkeyPatch) -> None:
    clock = iter([10.0, 10.6])
    monkeypatch.setattr(child, "monotonic", lambda: next(clock))
    checks = CheckScheduler(NetworkProber(), "here", asyncio.Queue().put)
    in_parent = worker.Worker()
    checks.workers._workers.append(in_parent)
    in_worker = child.Child()
    monkeypatch.setattr(in_worker._channel, "send", in_parent._take)
    await in_worker._answer(1, [])
    in_worker._beat()
    assert checks.lateness == pytest.approx(0.6)
    in_worker._beat()
    assert checks.lateness == 0


@pytest.mark.parametrize(("lacks_cpu", "sent"), [(False, 20), (True, 4)])
async def test_checks_pile_up_neither_in_a_worker_nor_after_it_while_cpu_time_is_short(
    stage: Stage, lacks_cpu: bool, sent: int, monkeypatch: pytest.MonkeyPatch
) -> None:
    stage.demand.cores = 0
    stalled = worker.Worker()
    stalled.is_ready = True
    monkeypatch.setattr(stalled._channel, "send", lambda message: None)
    workers = pool.WorkerPool(stage.demand)
    workers._workers.append(stalled)
    workers.lacks_cpu = lacks_cpu
    prober = NetworkProber().using(workers.check)
    checks = asyncio.gather(*(prober.check(WEB, "127.0.0.1", stage.port) for _ in range(20)))
    await asyncio.sleep(0)
    assert len(stalled.running) == sent

    stalled._avoid()
    backlog = []
    for _ in range(sent):
        await asyncio.sleep(0)
        backlog.append(workers.has_backlog)
    assert all(backlog)
    assert all(observation.ok for observation in await checks)
    assert not workers.has_backlog


@pytest.mark.slow
async def test_a_worker_checks_like_its_parent_and_retires(stage: Stage, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(worker, "BEATS_UNTIL_AVOIDED", 80)
    in_place = await NetworkProber().check(WEB, "127.0.0.1", stage.port)
    await wait_until(lambda: stage.pool.loads)
    in_worker = await stage.check()
    assert (in_worker.ok, in_worker.reason.code, in_worker.cost) == (True, "http_ok", in_place.cost)
    assert stage.from_workers == 1
    with pytest.raises(CannotProbe, match="TRUNKLINE_HEADER_UNSET"):
        await stage.check(HttpMonitor(name="web", protocol="http", header_env={"X-Process": "TRUNKLINE_HEADER_UNSET"}))
    await asyncio.gather(*(stage.check() for _ in range(MAX_WAITING + 10)))
    assert stage.from_workers <= 1 + MAX_WAITING

    monkeypatch.setattr(pool, "CALM_SECONDS", 0)
    stage.demand.cores = 0.01
    await wait_until(lambda: stage.processes[0].returncode is not None)


@pytest.mark.slow
async def test_a_refused_login_in_a_worker_pauses_the_checks_of_its_parent(stage: Stage) -> None:
    logins = []

    async def refuse(reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
        logins.append(await reader.read(4096))
        in_worker.append(any(running.running for running in stage.pool._workers))
        writer.write(b"-WRONGPASS invalid username-password pair\r\n")
        writer.close()

    in_worker: list[bool] = []
    await wait_until(lambda: stage.pool.loads)
    prober = NetworkProber().using(stage.pool.check)
    async with await asyncio.start_server(refuse, "127.0.0.1") as server:
        for _ in range(2):
            with pytest.raises(CannotProbe, match="WRONGPASS"):
                await prober.check(monitor_of("redis"), "127.0.0.1", server.sockets[0].getsockname()[1])
    assert in_worker == [True]
    assert PASSWORD.encode() in logins[0]


@pytest.mark.slow
async def test_checks_pass_while_a_worker_is_stopped_killed_or_of_another_version(
    stage: Stage, monkeypatch: pytest.MonkeyPatch
) -> None:
    await wait_until(lambda: stage.pool.loads)
    (first,) = stage.processes
    first.send_signal(signal.SIGSTOP)
    assert (await stage.check()).ok
    assert (stage.from_workers, stage.pool.loads) == (0, [])
    first.send_signal(signal.SIGCONT)
    await wait_until(lambda: stage.pool.loads)

    monkeypatch.setattr(worker, "__version__", "0.0.1")
    first.kill()
    assert (await stage.check()).ok
    await wait_until(lambda: stage.pool.lost == 2)
    assert [process.returncode for process in stage.processes] == [-signal.SIGKILL, pool.OTHER_VERSION]
    assert (await stage.check()).ok
