"""Responses that arrive while the checking process is paused count, for every protocol."""

from __future__ import annotations

import asyncio
import socket
import ssl
import time
from collections.abc import Iterator
from contextlib import suppress
from http.server import BaseHTTPRequestHandler, HTTPServer
from threading import Thread

import pytest

from trunkline.checks.prober import NetworkProber
from trunkline.documents.monitors.monitor import Monitor
from trunkline.errors import CannotProbe

pytestmark = pytest.mark.anyio

TIMEOUT = 0.2
PAUSE = 0.7
SERVICE_TIME = 0.05
"""Seconds; the server responds after the pause has started and long before it ends."""


class Handler(BaseHTTPRequestHandler):
    def do_GET(self) -> None:
        time.sleep(SERVICE_TIME)
        self.send_response(200)
        self.end_headers()

    def log_message(self, *_: object) -> None:
        """Logs nothing."""


@pytest.fixture
def web(request: pytest.FixtureRequest, tls: ssl.SSLContext) -> Iterator[int]:
    """A web server in a thread, which keeps running while the event loop is blocked."""
    with HTTPServer(("127.0.0.1", 0), Handler) as server:
        if request.param == "https":
            server.socket = tls.wrap_socket(server.socket, server_side=True)
        Thread(target=server.serve_forever, args=(0.01,), daemon=True).start()
        yield server.server_port
        server.shutdown()


@pytest.fixture
def echo() -> Iterator[int]:
    with socket.socket(type=socket.SOCK_DGRAM) as udp:
        udp.bind(("127.0.0.1", 0))

        def answer() -> None:
            with suppress(OSError):
                data, sender = udp.recvfrom(100)
                time.sleep(SERVICE_TIME)
                udp.sendto(data, sender)

        Thread(target=answer, daemon=True).start()
        yield udp.getsockname()[1]


async def check_with_pause(protocol: str, port: int | None, **fields: object) -> bool:
    """Whether the server is up although the process is paused as soon as the check is running."""
    monitor = Monitor.model_validate({"name": "web", "protocol": protocol, "timeout": TIMEOUT, **fields})
    asyncio.get_running_loop().call_later(0.01, time.sleep, PAUSE)
    return (await NetworkProber().check(monitor, "127.0.0.1", port)).ok


@pytest.mark.parametrize(("web", "protocol"), [("http", "http"), ("http", "tcp"), ("https", "https")], indirect=["web"])
async def test_web_server_that_responds_during_a_pause_is_up(web: int, protocol: str) -> None:
    assert await check_with_pause(protocol, web)


async def test_datagram_received_during_a_pause_counts(echo: int) -> None:
    assert await check_with_pause("udp", echo, send="x", expect="x")


@pytest.mark.needs_root
async def test_ping_replies_received_during_a_pause_count() -> None:
    try:
        assert await check_with_pause("ping", None, packets=2, loss_rate=1)
    except CannotProbe as refused:
        pytest.skip(str(refused))
