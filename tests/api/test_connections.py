"""Idle HTTP connections are closed, also to accept new ones."""

from __future__ import annotations

import asyncio
from collections.abc import AsyncIterator
from typing import Any

import pytest
import uvicorn

from tests.support.waiting import TIMEOUT, wait_until
from trunkline.serve import http as connections
from trunkline.serve.http import Connection

pytestmark = pytest.mark.anyio

HEAD = b"GET / HTTP/1.1\r\nHost: node\r\n"
QUICK_REQUEST = b"GET /quick HTTP/1.1\r\nHost: node\r\n\r\n"
LARGE = 50_000_000
"""Bytes of a response that does not fit into the buffers of the sockets."""


async def answer(scope: Any, receive: Any, send: Any) -> None:
    """Takes three times as long as idle connections are kept here, but for /quick and /large."""
    body = b"x" * LARGE if scope["path"] == "/large" else b"ok"
    await asyncio.sleep(0.3 if scope["path"] == "/" else 0)
    await send({"type": "http.response.start", "status": 200, "headers": [(b"content-length", b"%d" % len(body))]})
    await send({"type": "http.response.body", "body": body})


@pytest.fixture
def state() -> uvicorn.server.ServerState:
    """The server's state, which lists its open connections."""
    return uvicorn.server.ServerState()


@pytest.fixture
async def port(monkeypatch: pytest.MonkeyPatch, state: uvicorn.server.ServerState) -> AsyncIterator[int]:
    monkeypatch.setattr(connections, "IDLE_TIMEOUT", 0.1)
    monkeypatch.setattr(connections, "MAX_CONNECTIONS", 3)
    config = uvicorn.Config(answer, port=0, http=Connection, lifespan="off", log_level="error")
    config.load()
    loop = asyncio.get_running_loop()
    server = await loop.create_server(lambda: Connection(config, state, {}), "127.0.0.1", 0)
    yield server.sockets[0].getsockname()[1]
    server.close()
    await server.wait_closed()


async def connect(port: int, data: bytes) -> tuple[asyncio.StreamReader, asyncio.StreamWriter]:
    reader, writer = await asyncio.open_connection("127.0.0.1", port)
    writer.write(data)
    return reader, writer


@pytest.mark.parametrize("data", [b"", HEAD])
async def test_an_unfinished_request_is_closed(port: int, data: bytes) -> None:
    reader, writer = await connect(port, data)
    assert await asyncio.wait_for(reader.read(), TIMEOUT) == b""
    writer.close()


async def test_a_slow_response_is_delivered(port: int) -> None:
    reader, writer = await connect(port, HEAD + b"\r\n")
    assert (await asyncio.wait_for(reader.readuntil(b"ok"), TIMEOUT)).startswith(b"HTTP/1.1 200")
    writer.close()


async def test_a_connection_can_be_reused(port: int) -> None:
    reader, writer = await connect(port, b"")
    for _ in range(3):
        writer.write(HEAD + b"\r\n")
        assert (await asyncio.wait_for(reader.readuntil(b"ok"), TIMEOUT)).startswith(b"HTTP/1.1 200")
    assert await asyncio.wait_for(reader.read(), TIMEOUT) == b""
    writer.close()


async def test_a_request_for_a_websocket_gets_a_normal_response(port: int, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(connections, "IDLE_TIMEOUT", 60)
    reader, writer = await connect(port, HEAD + b"Connection: Upgrade\r\nUpgrade: websocket\r\n\r\n")
    assert (await asyncio.wait_for(reader.readuntil(b"ok"), TIMEOUT)).startswith(b"HTTP/1.1 200")
    writer.close()


async def request(reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
    """A request that has its response at once."""
    writer.write(QUICK_REQUEST)
    assert (await asyncio.wait_for(reader.readuntil(b"ok"), TIMEOUT)).startswith(b"HTTP/1.1 200")


async def test_above_the_limit_the_longest_idle_connection_is_closed(
    port: int, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(connections, "IDLE_TIMEOUT", 60)
    first, second, third = [await connect(port, b"") for _ in range(3)]
    for connection in (second, first, third):
        await request(*connection)
    await request(*await connect(port, b""))
    assert await asyncio.wait_for(second[0].read(), TIMEOUT) == b""
    for connection in (first, third):
        await request(*connection)


async def test_a_request_without_a_response_is_not_idle(port: int, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(connections, "IDLE_TIMEOUT", 60)
    waiting = [await connect(port, HEAD + b"\r\n") for _ in range(2)]
    idle = await connect(port, b"")
    await request(*idle)
    await request(*await connect(port, b""))
    assert await asyncio.wait_for(idle[0].read(), TIMEOUT) == b""
    for reader, _ in waiting:
        assert (await asyncio.wait_for(reader.readuntil(b"ok"), TIMEOUT)).startswith(b"HTTP/1.1 200")


async def test_many_connections_at_once_are_reduced_to_the_limit(port: int) -> None:
    clients = [await connect(port, QUICK_REQUEST) for _ in range(20)]
    answers = await asyncio.gather(*(reader.read() for reader, _ in clients), return_exceptions=True)
    answered = [answer for answer in answers if isinstance(answer, bytes) and answer.endswith(b"ok")]
    assert len(answered) >= 3
    await request(*await connect(port, b""))


async def test_a_client_that_does_not_read_the_response_is_disconnected(
    port: int, state: uvicorn.server.ServerState
) -> None:
    reader, writer = await connect(port, QUICK_REQUEST.replace(b"quick", b"large"))
    await wait_until(lambda: state.connections)
    await wait_until(lambda: not state.connections)
    with pytest.raises((ConnectionError, asyncio.IncompleteReadError)):
        await asyncio.wait_for(reader.readexactly(LARGE), TIMEOUT)
    writer.close()


async def test_without_idle_connections_the_new_one_is_closed(port: int, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(connections, "IDLE_TIMEOUT", 60)
    waiting = [await connect(port, HEAD + b"\r\n") for _ in range(3)]
    with pytest.raises((ConnectionError, asyncio.IncompleteReadError)):
        await asyncio.wait_for((await connect(port, HEAD + b"\r\n"))[0].readuntil(b"ok"), TIMEOUT)
    for reader, writer in waiting:
        assert (await asyncio.wait_for(reader.readuntil(b"ok"), TIMEOUT)).startswith(b"HTTP/1.1 200")
        writer.close()
