"""Responses that arrive while the checking process is paused count."""

import asyncio
import ssl
import time

import pytest

from tests.checks.web_servers import serve
from trunkline.checks.prober import NetworkProber
from trunkline.documents.monitors.monitor import Monitor
from trunkline.errors import CannotProbe

pytestmark = pytest.mark.anyio

TIMEOUT = 0.5
PAUSE = 0.7


def pause() -> None:
    """The servers share the event loop with the check, so a busy machine cannot delay them alone."""
    time.sleep(PAUSE)


async def respond_and_pause(head: bytes, writer: asyncio.StreamWriter) -> None:
    writer.write(b"HTTP/1.0 200 OK\r\n\r\n")
    pause()


class EchoAndPause(asyncio.DatagramProtocol):
    def connection_made(self, transport: asyncio.DatagramTransport) -> None:
        self.transport = transport

    def datagram_received(self, data: bytes, sender: tuple[str, int]) -> None:
        self.transport.sendto(data, sender)
        self.transport.close()
        pause()


async def is_up(protocol: str, port: int | None, **fields: object) -> bool:
    monitor = Monitor.model_validate({"name": "web", "protocol": protocol, "timeout": TIMEOUT, **fields})
    return (await NetworkProber().check(monitor, "127.0.0.1", port)).ok


@pytest.mark.parametrize("protocol", ["http", "https"])
async def test_web_server_that_responds_during_a_pause_is_up(protocol: str, tls: ssl.SSLContext) -> None:
    async with serve(respond_and_pause, tls=tls if protocol == "https" else None) as port:
        assert await is_up(protocol, port)


async def test_datagram_received_during_a_pause_counts() -> None:
    transport, _ = await asyncio.get_running_loop().create_datagram_endpoint(EchoAndPause, ("127.0.0.1", 0))
    assert await is_up("udp", transport.get_extra_info("sockname")[1], send="x", expect="x")


@pytest.mark.needs_root
async def test_ping_replies_received_during_a_pause_count() -> None:
    asyncio.get_running_loop().call_later(0.01, pause)
    try:
        assert await is_up("ping", None, packets=2, loss_rate=1)
    except CannotProbe as refused:
        pytest.skip(str(refused))
