"""An http or https check: does the web server return the expected page?"""

import asyncio
import signal
import socket
import ssl
import struct
import sys
import time
from collections.abc import AsyncIterator
from contextlib import suppress
from typing import Any

import pytest

from tests.checks.web_servers import Answer, responding, serve
from tests.support import given
from tests.support.waiting import TIMEOUT
from trunkline.checks.prober import NetworkProber
from trunkline.documents.monitors.monitor import Monitor
from trunkline.health.observation import Observation

pytestmark = [pytest.mark.anyio, pytest.mark.usefixtures("harmless_pauses")]

PROBER = NetworkProber()


def web(**fields: Any) -> Monitor:
    return given.as_stored(Monitor, {"name": "web", "protocol": "http", "timeout": 30, **fields})


async def check(answer: Answer, at: str = "127.0.0.1", tls: ssl.SSLContext | None = None, **fields: Any) -> Observation:
    """The result for a server with this response."""
    async with serve(answer, at, tls) as port:
        return await PROBER.check(web(**({"protocol": "https"} if tls else {}), **fields), at, port)


STATUSES = [
    ("200 OK", 500, True), ("302 Found", 400, True), ("404 Not Found", 500, True), ("499 Odd", 500, True),
    ("399 Odd", 400, True), ("400 Bad", 400, False), ("404 Not Found", 400, False), ("500 Oh", 500, False),
    ("503 Busy", 400, False), ("599 Odd", 500, False),
]  # fmt: skip


@pytest.mark.parametrize(("status", "threshold", "ok"), STATUSES)
async def test_status_at_or_above_the_threshold_fails(status: str, threshold: int, ok: bool) -> None:
    seen = await check(responding(status), status_threshold=threshold)
    assert seen.ok is ok
    good = f"HTTP {status[:3]} in "
    bad = f"HTTP {status[:3]} (expected below {threshold})"
    assert seen.detail.startswith(good if ok else bad)


@pytest.mark.parametrize("host", ["127.0.0.1", "::1"])
@pytest.mark.parametrize("secure", [False, True])
async def test_ipv4_and_ipv6_http_and_https_are_checked(host: str, secure: bool, tls: ssl.SSLContext) -> None:
    began = time.monotonic()  # the event loop's clock has only milliseconds
    seen = await check(responding("200 OK"), host, tls if secure else None)
    assert seen.ok
    assert seen.latency is not None
    assert 0 < seen.latency <= time.monotonic() - began


REQUEST = {
    "the address itself": ({}, "GET / HTTP/1.1", "127.0.0.1:{port}"),
    "a host": ({"host": "www.example.com"}, "GET / HTTP/1.1", "www.example.com"),
    "a host with a port": ({"host": "www.example.com:8080"}, "GET / HTTP/1.1", "www.example.com:8080"),
    "a path": (
        {"path": "/health?deep=1&q=%E7%A7%BB"},
        "GET /health?deep=1&q=%E7%A7%BB HTTP/1.1",
        "127.0.0.1:{port}",
    ),
}


@pytest.mark.parametrize(("fields", "line", "host"), REQUEST.values(), ids=REQUEST)
async def test_request_has_the_host_and_path_of_the_monitor(fields: dict[str, Any], line: str, host: str) -> None:
    heads: list[bytes] = []

    async def answer(head: bytes, writer: asyncio.StreamWriter) -> None:
        heads.append(head)
        await responding("200 OK")(head, writer)

    async with serve(answer) as port:
        assert (await PROBER.check(web(**fields), "127.0.0.1", port)).ok
    lines = heads[0].decode().split("\r\n")
    assert lines[0] == line
    assert f"Host: {host.format(port=port)}" in lines


@pytest.mark.parametrize(
    ("fields", "name"),
    [({"host": "www.example.com"}, "www.example.com"), ({"host": "www.example.com", "sni": False}, None), ({}, None)],
)
async def test_handshake_names_the_host_unless_disabled(
    fields: dict[str, Any], name: str | None, tls: ssl.SSLContext
) -> None:
    names: list[str | None] = []
    tls.sni_callback = lambda connection, name, context: names.append(name)
    assert (await check(responding("200 OK"), tls=tls, **fields)).ok
    assert names == [name]


async def test_proxy_environment_variables_are_ignored(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setenv("HTTP_PROXY", "http://127.0.0.1:9")
    monkeypatch.setenv("ALL_PROXY", "http://127.0.0.1:9")
    assert (await check(responding("200 OK"))).ok


def redirecting(hops: int, location: str = "/{n}") -> Answer:
    """Redirects this many times, then returns 503."""

    async def answer(head: bytes, writer: asyncio.StreamWriter) -> None:
        n = int(head.split()[1].decode().strip("/") or 0) + 1
        where = "Location: " + location.format(n=n)
        await (responding("302 Found", b"", where) if n <= hops else responding("503 Busy"))(head, writer)

    return answer


REDIRECTS = [
    (1, False, "HTTP 302 in"), (1, True, "HTTP 503 (expected below 500)"), (5, True, "HTTP 503 (expected below 500)"),
    (6, True, "more than 5 redirects"),
]  # fmt: skip


@pytest.mark.parametrize(("hops", "follow", "message"), REDIRECTS)
async def test_at_most_five_redirects_are_followed_and_the_last_response_is_judged(
    hops: int, follow: bool, message: str
) -> None:
    seen = await check(redirecting(hops), follow_redirects=follow)
    assert seen.detail.startswith(message)
    assert seen.ok is (not follow)


async def test_redirect_to_the_monitored_host_keeps_the_address(tls: ssl.SSLContext) -> None:
    async with serve(responding("200 OK", b"found"), tls=tls) as secure:
        there = f"Location: https://www.example.com:{secure}/"
        seen = await check(
            responding("301 Moved", b"", there), follow_redirects=True, host="www.example.com", body_text="found"
        )
    assert (seen.ok, seen.detail[:8]) == (True, "HTTP 200")


async def test_redirect_to_another_host_is_followed_there() -> None:
    async with serve(responding("404 Gone")) as elsewhere:
        answer = responding("301 Moved", b"", f"Location: http://localhost:{elsewhere}/")
        seen = await check(answer, follow_redirects=True, host="www.example.com", status_threshold=400)
    assert seen.detail == "HTTP 404 (expected below 400)"


@pytest.mark.parametrize(("host", "detail"), [("WWW.example.com", "HTTP 502"), ("localhost", "HTTP 301")])
async def test_same_host_only_follows_no_redirect_to_another_host(host: str, detail: str, tls: ssl.SSLContext) -> None:
    async with serve(responding("502 Bad Gateway"), tls=tls) as secure:
        answer = responding("301 Moved", b"", f"Location: https://{host}:{secure}/")
        seen = await check(answer, follow_redirects=True, same_host_only=True, host="www.example.com")
    assert seen.detail.startswith(detail)


@pytest.mark.parametrize(
    ("body", "ok", "detail"), [(b"", False, "HTTP 200, but the body did not begin"), (b"x", True, "HTTP 200 in")]
)
async def test_body_must_begin_but_need_not_end_in_time(body: bytes, ok: bool, detail: str) -> None:
    async def answer(head: bytes, writer: asyncio.StreamWriter) -> None:
        writer.write(b"HTTP/1.1 200 OK\r\nContent-Length: 30000\r\n\r\n" + body)
        await asyncio.Event().wait()

    seen = await check(answer, timeout=0.3)
    assert seen.ok is ok
    assert seen.detail.startswith(detail)


async def test_reset_ends_a_body_without_a_length() -> None:
    async def answer(head: bytes, writer: asyncio.StreamWriter) -> None:
        writer.get_extra_info("socket").setsockopt(socket.SOL_SOCKET, socket.SO_LINGER, struct.pack("ii", 1, 0))
        writer.write(b"HTTP/1.0 200 OK\r\n\r\nwell")

    assert (await check(answer)).ok


BODIES = {
    "there": ("联通 ok".encode(), "联通", True),
    "not there": (b"nothing", "联通", False),
    "in the charset of old pages": ("<meta charset=gbk> 联通".encode("gbk"), "联通", True),
    "the last within the limit": (b"x" * (65536 - 2) + b"ok", "ok", True),
    "cut by the limit": (b"x" * (65536 - 1) + b"ok", "ok", False),
    "beyond the limit": (b"x" * 200_000 + b"ok", "ok", False),
}


@pytest.mark.parametrize(("body", "text", "ok"), BODIES.values(), ids=BODIES)
async def test_text_must_be_in_the_first_64_kib(body: bytes, text: str, ok: bool) -> None:
    seen = await check(responding("200 OK", body), body_text=text)
    assert seen.ok is ok
    assert seen.detail.startswith(
        "HTTP 200 in" if ok else f"HTTP 200, but the text '{text}' is not in the first 64 KiB"
    )


async def test_endless_body_is_read_only_as_far_as_it_is_searched() -> None:
    async def answer(head: bytes, writer: asyncio.StreamWriter) -> None:
        writer.write(b"HTTP/1.1 200 OK\r\n\r\n")
        while True:
            writer.write(b"x" * 4096)
            await writer.drain()

    assert "first 64 KiB" in (await check(answer, body_text="ok")).detail


async def silent(head: bytes, writer: asyncio.StreamWriter) -> None:
    await asyncio.Event().wait()


async def send_slowly(head: bytes, writer: asyncio.StreamWriter) -> None:
    writer.write(b"HTTP/1.1 200 OK\r\nContent-Length: 1000\r\n\r\n")
    while True:
        writer.write(b"x")
        await asyncio.sleep(0.02)


@pytest.mark.parametrize(
    ("answer", "detail"),
    [
        (silent, "no answer within 0.2 s"),
        (send_slowly, "HTTP 200, but the text 'ok' is not in the part of the page that arrived within 0.2 s"),
    ],
)
async def test_response_that_never_ends_fails_at_the_timeout(answer: Answer, detail: str) -> None:
    clock = asyncio.get_running_loop().time
    began = clock()
    async with asyncio.timeout(10):  # half the time that the slow response needs
        seen = await check(answer, timeout=0.2, body_text="ok")
    assert (seen.ok, seen.detail) == (False, detail)
    assert clock() - began >= 0.19  # event loops may round to milliseconds


async def close_connection(head: bytes, writer: asyncio.StreamWriter) -> None:
    """Sends nothing, and closes."""


async def send_garbage(head: bytes, writer: asyncio.StreamWriter) -> None:
    writer.write(b"SSH-2.0-OpenSSH_9.2\r\n\r\n")


async def send_half_a_response(head: bytes, writer: asyncio.StreamWriter) -> None:
    writer.write(b"HTTP/1.1 200 OK\r\nContent-Length: 100\r\n\r\nhalf")


async def send_endless_header(head: bytes, writer: asyncio.StreamWriter) -> None:
    writer.write(b"HTTP/1.1 200 OK\r\nServer: ")
    while True:
        writer.write(b"x" * 65536)
        await writer.drain()


async def resets(head: bytes, writer: asyncio.StreamWriter) -> None:
    line = writer.get_extra_info("socket")
    line.setsockopt(socket.SOL_SOCKET, socket.SO_LINGER, struct.pack("ii", 1, 0))
    writer.transport.abort()


NO_HTTP = {
    "the server closed the connection without a response": close_connection,
    "invalid or incomplete HTTP response: invalid status line": send_garbage,
    "invalid or incomplete HTTP response: peer closed connection": send_half_a_response,
    "invalid or incomplete HTTP response: the headers are longer than 300 KiB": send_endless_header,
    "the connection was reset": resets,
}


@pytest.mark.parametrize(("message", "answer"), NO_HTTP.items(), ids=[answer.__name__ for answer in NO_HTTP.values()])
async def test_invalid_http_fails_with_a_clear_message(message: str, answer: Answer) -> None:
    seen = await check(answer, body_text="ok")
    assert not seen.ok
    assert seen.detail.startswith(message)


async def test_https_to_a_plain_http_server_fails_in_the_handshake() -> None:
    async def respond_to_anything(reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
        await reader.read(100)
        writer.write(b"HTTP/1.1 400 Bad Request\r\n\r\n")
        writer.close()

    async with await asyncio.start_server(respond_to_anything, "127.0.0.1", 0) as server:
        seen = await PROBER.check(web(protocol="https"), "127.0.0.1", server.sockets[0].getsockname()[1])
    assert (seen.ok, seen.detail) == (False, "this port does not speak TLS")


async def test_check_leaves_no_connection_and_no_task() -> None:
    hung_up = asyncio.Event()

    async def accept(reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
        await reader.readuntil(b"\r\n\r\n")
        writer.write(b"HTTP/1.1 200 OK\r\nConnection: keep-alive\r\nContent-Length: 9\r\n\r\n")
        await reader.read()
        hung_up.set()
        writer.close()

    async with await asyncio.start_server(accept, "127.0.0.1", 0) as server:
        before = asyncio.all_tasks()
        await PROBER.check(web(timeout=1), "127.0.0.1", server.sockets[0].getsockname()[1])
        await asyncio.wait_for(hung_up.wait(), TIMEOUT)
        assert asyncio.all_tasks() <= before


SERVER = """
import http.server
server = http.server.HTTPServer(("127.0.0.1", 0), http.server.SimpleHTTPRequestHandler)
print(server.server_port, flush=True)
server.serve_forever()
"""


@pytest.fixture
async def process() -> AsyncIterator[asyncio.subprocess.Process]:
    """A web server as a separate process; its first line of output is its port."""
    pipe = asyncio.subprocess.PIPE
    nowhere = asyncio.subprocess.DEVNULL
    process = await asyncio.create_subprocess_exec(sys.executable, "-c", SERVER, stdout=pipe, stderr=nowhere)
    yield process
    with suppress(ProcessLookupError):
        process.kill()
    await process.wait()


async def timed(port: int, within: float) -> tuple[str, float]:
    """The result of a check with this timeout in seconds, and its duration."""
    clock = asyncio.get_running_loop().time
    began = clock()
    seen = await PROBER.check(web(timeout=within), "127.0.0.1", port)
    return seen.detail, clock() - began


async def test_stopped_server_takes_the_whole_timeout_and_killed_one_fails_immediately(
    process: asyncio.subprocess.Process,
) -> None:
    assert process.stdout is not None
    port = int(await process.stdout.readline())
    assert (await timed(port, 60))[0].startswith("HTTP 200")
    process.send_signal(signal.SIGSTOP)
    detail, took = await timed(port, 0.3)
    assert (detail, took >= 0.29) == ("no answer within 0.3 s", True)
    process.kill()
    await process.wait()
    detail, took = await timed(port, 60)
    assert (detail, took < 60) == ("refused", True)
