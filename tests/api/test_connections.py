"""Idle HTTP connections are closed, also to accept new ones."""

import asyncio
import time
from collections.abc import AsyncIterator
from typing import Any

import pytest
import uvicorn
from uvicorn.server import ServerState

from tests.support.waiting import TIMEOUT, wait_until
from trunkline.serve import http as connections
from trunkline.serve.http import Connection

pytestmark = pytest.mark.anyio

HEAD = b"GET / HTTP/1.1\r\nHost: node\r\n"
QUICK_REQUEST = b"GET /quick HTTP/1.1\r\nHost: node\r\n\r\n"
LARGE = 50_000_000
"""Bytes of a response that does not fit into the buffers of the sockets."""


IDLE_TIMEOUT = 3600
"""So long that it passes only when a test moves the clock."""


class MovableLoop(asyncio.SelectorEventLoop):
    skipped = 0

    def time(self) -> float:
        return time.monotonic() + self.skipped


@pytest.fixture
def anyio_backend() -> object:
    return "asyncio", {"loop_factory": MovableLoop}


async def pass_idle_timeouts(count: int) -> None:
    for _ in range(count):
        asyncio.get_running_loop().skipped += IDLE_TIMEOUT
        await asyncio.sleep(0.001)  # ends after all timers that are due


async def answer(scope: Any, receive: Any, send: Any) -> None:
    """Takes three times as long as idle connections are kept here, but for /quick and /large."""
    body = b"x" * LARGE if scope["path"] == "/large" else b"ok"
    await asyncio.sleep(3 * IDLE_TIMEOUT if scope["path"] == "/" else 0)
    await send({"type": "http.response.start", "status": 200, "headers": [(b"content-length", b"%d" % len(body))]})
    await send({"type": "http.response.body", "body": body})


async def wait_for_requests(state: ServerState, count: int) -> None:
    """Waits until the server works on so many requests."""
    await wait_until(lambda: len(state.tasks) == count)
    await asyncio.sleep(0)  # the last one begins


async def finish_requests(state: ServerState, count: int) -> None:
    await wait_for_requests(state, count)
    await pass_idle_timeouts(3)
    await wait_for_requests(state, 0)


@pytest.fixture
def state() -> ServerState:
    """The server's state, which lists its open connections."""
    return ServerState()


@pytest.fixture
async def port(monkeypatch: pytest.MonkeyPatch, state: ServerState) -> AsyncIterator[int]:
    monkeypatch.setattr(connections, "IDLE_TIMEOUT", IDLE_TIMEOUT)
    monkeypatch.setattr(connections, "MAX_CONNECTIONS", 3)
    config = uvicorn.Config(answer, port=0, http=Connection, lifespan="off", log_level="error")
    config.timeout_keep_alive = 100 * IDLE_TIMEOUT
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
async def test_an_unfinished_request_is_closed(port: int, state: ServerState, data: bytes) -> None:
    reader, writer = await connect(port, data)
    await wait_until(lambda: [connection.conn.trailing_data[0] for connection in state.connections] == [data])
    await pass_idle_timeouts(1)
    assert await asyncio.wait_for(reader.read(), TIMEOUT) == b""
    writer.close()


async def test_a_slow_response_is_delivered(port: int, state: ServerState) -> None:
    reader, writer = await connect(port, HEAD + b"\r\n")
    await finish_requests(state, 1)
    assert (await asyncio.wait_for(reader.readuntil(b"ok"), TIMEOUT)).startswith(b"HTTP/1.1 200")
    writer.close()


async def test_a_connection_can_be_reused(port: int, state: ServerState) -> None:
    reader, writer = await connect(port, b"")
    for _ in range(3):
        writer.write(HEAD + b"\r\n")
        await finish_requests(state, 1)
        assert (await asyncio.wait_for(reader.readuntil(b"ok"), TIMEOUT)).startswith(b"HTTP/1.1 200")
    await pass_idle_timeouts(2)
    assert await asyncio.wait_for(reader.read(), TIMEOUT) == b""
    writer.close()


async def test_a_request_for_a_websocket_gets_a_normal_response(port: int, state: ServerState) -> None:
    reader, writer = await connect(port, HEAD + b"Connection: Upgrade\r\nUpgrade: websocket\r\n\r\n")
    await finish_requests(state, 1)
    assert (await asyncio.wait_for(reader.readuntil(b"ok"), TIMEOUT)).startswith(b"HTTP/1.1 200")
    writer.close()


async def request(reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
    """A request that has its response at once."""
    writer.write(QUICK_REQUEST)
    assert (await asyncio.wait_for(reader.readuntil(b"ok"), TIMEOUT)).startswith(b"HTTP/1.1 200")


async def test_above_the_limit_the_longest_idle_connection_is_closed(port: int) -> None:
    first, second, third = [await connect(port, b"") for _ in range(3)]
    for connection in (second, first, third):
        await request(*connection)
    await request(*await connect(port, b""))
    assert await asyncio.wait_for(second[0].read(), TIMEOUT) == b""
    for connection in (first, third):
        await request(*connection)


async def test_a_request_without_a_response_is_not_idle(port: int, state: ServerState) -> None:
    waiting = [await connect(port, HEAD + b"\r\n") for _ in range(2)]
    await wait_for_requests(state, 2)
    idle = await connect(port, b"")
    await request(*idle)
    await request(*await connect(port, b""))
    assert await asyncio.wait_for(idle[0].read(), TIMEOUT) == b""
    await finish_requests(state, 2)
    for reader, _ in waiting:
        assert (await asyncio.wait_for(reader.readuntil(b"ok"), TIMEOUT)).startswith(b"HTTP/1.1 200")


async def test_many_connections_at_once_are_reduced_to_the_limit(port: int, state: ServerState) -> None:
    clients = [await connect(port, QUICK_REQUEST) for _ in range(20)]
    answers = await asyncio.gather(*(reader.readuntil(b"ok") for reader, _ in clients), return_exceptions=True)
    answered = [answer for answer in answers if isinstance(answer, bytes) and answer.endswith(b"ok")]
    assert len(answered) >= 3
    await wait_until(lambda: len(state.connections) <= 3)
    await request(*await connect(port, b""))


async def test_a_client_that_does_not_read_the_response_is_disconnected(port: int, state: ServerState) -> None:
    reader, writer = await connect(port, QUICK_REQUEST.replace(b"quick", b"large"))
    await wait_until(lambda: state.total_requests)
    await pass_idle_timeouts(50)  # during the first ones, the buffers of the sockets still fill
    assert not state.connections
    with pytest.raises((ConnectionError, asyncio.IncompleteReadError)):
        await asyncio.wait_for(reader.readexactly(LARGE), TIMEOUT)
    writer.close()


async def test_without_idle_connections_the_new_one_is_closed(port: int, state: ServerState) -> None:
    waiting = [await connect(port, HEAD + b"\r\n") for _ in range(3)]
    await wait_for_requests(state, 3)
    with pytest.raises((ConnectionError, asyncio.IncompleteReadError)):
        await asyncio.wait_for((await connect(port, HEAD + b"\r\n"))[0].readuntil(b"ok"), TIMEOUT)
    await finish_requests(state, 3)
    for reader, writer in waiting:
        assert (await asyncio.wait_for(reader.readuntil(b"ok"), TIMEOUT)).startswith(b"HTTP/1.1 200")
        writer.close()
