"""How the HTTP server of a node stops."""

import asyncio
import socket

import pytest
from fastapi import FastAPI

from tests.support.waiting import TIMEOUT
from trunkline.serve.http import HttpServer, HttpSockets

pytestmark = pytest.mark.anyio


async def test_a_stopping_server_leaves_new_connections_to_the_process_that_shares_its_socket() -> None:
    with socket.create_server(("127.0.0.1", 0)) as listening:
        server = HttpServer(FastAPI(), HttpSockets(listening), asyncio.Event())
        shared = listening.dup()  # as the new process of a hot upgrade inherits it
        serving = asyncio.create_task(server.serve([listening]))
        while not server.started:  # noqa: ASYNC110  # uvicorn has no event for it
            await asyncio.sleep(0)
        server.stop()
        with socket.create_connection(shared.getsockname(), timeout=TIMEOUT) as client:
            client.sendall(b"GET / HTTP/1.1\r\nHost: node\r\n\r\n")
            await serving
            shared.settimeout(TIMEOUT)
            taken, _ = shared.accept()
            with taken:
                assert taken.recv(100).startswith(b"GET / ")
        shared.close()


async def test_a_request_that_outlasts_the_stop_is_logged_without_a_traceback(caplog: pytest.LogCaptureFixture) -> None:
    app = FastAPI()
    has_begun = asyncio.Event()

    @app.get("/")
    async def hang() -> None:
        has_begun.set()
        await asyncio.Event().wait()

    with socket.create_server(("127.0.0.1", 0)) as listening:
        server = HttpServer(app, HttpSockets(listening), asyncio.Event())
        server.config.timeout_graceful_shutdown = 0
        serving = asyncio.create_task(server.serve([listening]))
        with socket.create_connection(listening.getsockname(), timeout=TIMEOUT) as client:
            client.sendall(b"GET / HTTP/1.1\r\nHost: node\r\n\r\n")
            await has_begun.wait()
            requests = set(server.server_state.tasks)
            server.stop()
            await serving
            await asyncio.wait(requests)
    assert "Cancel 1 running task" in caplog.text
    assert "Traceback" not in caplog.text
