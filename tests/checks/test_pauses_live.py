"""Pauses of the checking process never count against a server, and do not hide a server that hangs."""

import asyncio
import signal
import sys
from collections import defaultdict
from collections.abc import AsyncIterator
from contextlib import asynccontextmanager
from pathlib import Path

import pytest

from tests.checks.web_servers import responding, serve
from tests.support.waiting import TIMEOUT, wait_until

pytestmark = pytest.mark.anyio

PAUSE = 1.8
"""Seconds for which the process is stopped."""
RUNNING = 0.4
"""Seconds for which the process runs between two pauses. It stops itself: otherwise its checks would rightly fail
whenever a busy machine delays the test, which has the servers."""

CYCLES = 8
SERVERS = 50

PROGRAM = """
import asyncio, signal, sys, threading, time
import uvloop
from trunkline.documents.monitors.monitor import Monitor
from trunkline.health.observation import Task
from trunkline.health.assignment import Assignment
from trunkline.checks.prober import NetworkProber
from trunkline.checks.scheduler import CheckScheduler

def stop_repeatedly():
    while True:
        time.sleep(float(sys.argv[4]))
        signal.raise_signal(signal.SIGSTOP)

async def main(healthy, mortal, servers):
    web = {"name": "web", "protocol": "http", "interval": 1, "timeout": 1, "evaluation_count": 1}
    monitor = Monitor.model_validate(web)
    async def print_report(report):
        print(report.task.address, report.state, flush=True)
    scheduler = CheckScheduler(NetworkProber(), "here", print_report)
    async with scheduler.running():
        scheduler.assign({
            Task(f"server-{n}" if n else "mortal", "web", healthy if n else mortal): Assignment(monitor, "127.0.0.1")
            for n in range(servers + 1)
        })
        threading.Thread(target=stop_repeatedly, daemon=True).start()
        await asyncio.Event().wait()

uvloop.run(main(*map(int, sys.argv[1:4])))
"""


async def slowly(request: bytes, writer: asyncio.StreamWriter) -> None:
    """Responds slowly, so that many checks are running when the process is stopped."""
    await asyncio.sleep(0.1)
    await responding("200 OK", b"ok")(request, writer)


@asynccontextmanager
async def checking(*ports: int) -> AsyncIterator[asyncio.subprocess.Process]:
    command = (sys.executable, "-c", PROGRAM, *map(str, ports), str(SERVERS), str(RUNNING))
    process = await asyncio.create_subprocess_exec(*command, stdout=asyncio.subprocess.PIPE)
    try:
        yield process
    finally:
        process.send_signal(signal.SIGCONT)
        process.kill()
        await process.wait()


@pytest.mark.slow
async def test_repeatedly_stopped_process_reports_only_the_hanging_server_as_down() -> None:
    states = defaultdict[str, set[str]](set)

    async def listen(process: asyncio.subprocess.Process) -> None:
        assert process.stdout
        async for line in process.stdout:
            address, state = line.decode().split()
            states[address].add(state)

    async def run_until_server_hangs(request: bytes, writer: asyncio.StreamWriter) -> None:
        if "ok" in states["mortal"]:
            await asyncio.sleep(3600)
        await slowly(request, writer)

    async with serve(slowly) as healthy, serve(run_until_server_hangs) as mortal, checking(healthy, mortal) as process:
        listening = asyncio.create_task(listen(process))
        status = Path(f"/proc/{process.pid}/status")
        cycles = 0
        async with asyncio.timeout(TIMEOUT):
            while cycles < CYCLES or len(states) <= SERVERS or "alert" not in states["mortal"]:
                await wait_until(status.read_text, lambda text: "(stopped)" in text)
                await asyncio.sleep(PAUSE)
                process.send_signal(signal.SIGCONT)
                cycles += 1
        listening.cancel()
    assert states.pop("mortal") == {"ok", "alert"}
    assert {address for address, seen in states.items() if "alert" in seen} == set()
