"""The time that a slow event loop needs for its side of a check does not count against the server."""

import asyncio
import ssl

import pytest

from tests.checks.web_servers import responding, serve
from tests.support.virtual_loop import VirtualLoop
from trunkline.checks.prober import NetworkProber
from trunkline.documents.monitors.monitor import Monitor
from trunkline.health.observation import Observation

pytestmark = pytest.mark.anyio


async def redirect_until_page(head: bytes, writer: asyncio.StreamWriter) -> None:
    """The path is the number of redirects that remain."""
    remaining = int(head.split()[1][1:])
    answer = responding("302 Found", b"", f"Location: /{remaining - 1}") if remaining else responding("200 OK")
    await answer(head, writer)


async def hang(head: bytes, writer: asyncio.StreamWriter) -> None:
    await asyncio.Event().wait()


async def let_server_respond() -> None:
    for _ in range(20):
        await asyncio.sleep(0)


async def check_slowly(port: int, iteration_seconds: float, redirects: int = 0) -> Observation:
    """Checks on a loop with a simulated clock. In each of its iterations, the server does all that it can."""
    fields = {"protocol": "https", "timeout": 2, "path": f"/{redirects}", "follow_redirects": True}
    monitor = Monitor.model_validate({"name": "web", **fields})
    server_loop = asyncio.get_running_loop()
    loop = VirtualLoop()

    def compute() -> None:
        asyncio.run_coroutine_threadsafe(let_server_respond(), server_loop).result()
        loop.pause(iteration_seconds)
        loop.call_soon(compute)

    def check() -> Observation:
        with asyncio.Runner(loop_factory=lambda: loop) as runner:
            loop.call_soon(compute)
            return runner.run(NetworkProber().check(monitor, "127.0.0.1", port))

    return await asyncio.to_thread(check)


@pytest.mark.parametrize("redirects", [2, 5])
@pytest.mark.parametrize("iteration_seconds", [0.09, 0.2, 0.35, 3.0])
async def test_a_server_that_responds_at_once_is_up(
    iteration_seconds: float, redirects: int, tls: ssl.SSLContext
) -> None:
    async with serve(redirect_until_page, tls=tls) as port:
        observation = await check_slowly(port, iteration_seconds, redirects)
    assert observation.ok, observation.detail


async def test_a_server_that_hangs_after_connecting_still_fails(tls: ssl.SSLContext) -> None:
    async with serve(hang, tls=tls) as port:
        assert not (await check_slowly(port, iteration_seconds=0.35)).ok
