"""A udp check: does the service reply as expected, or at least not refuse?"""

import asyncio
import socket
from collections.abc import Iterator
from typing import Any

import pytest

from trunkline.checks.prober import NetworkProber
from trunkline.documents.monitors.udp import UdpMonitor
from trunkline.errors import CannotProbe
from trunkline.health.observation import Observation

pytestmark = [pytest.mark.anyio, pytest.mark.usefixtures("harmless_pauses")]


@pytest.fixture
def anyio_backend() -> str:
    """Plain asyncio: the servers of these tests need features that uvloop lacks."""
    return "asyncio"


def udp(**fields: Any) -> UdpMonitor:
    return UdpMonitor.model_validate({"name": "game", "protocol": "udp", "timeout": 0.3, **fields})


@pytest.fixture(params=["127.0.0.1", "::1"])
def silent_socket(request: pytest.FixtureRequest) -> Iterator[socket.socket]:
    """A socket that sends nothing by itself."""
    family = socket.AF_INET6 if ":" in request.param else socket.AF_INET
    with socket.socket(family, socket.SOCK_DGRAM) as silent_socket:
        silent_socket.bind((request.param, 0))
        silent_socket.setblocking(False)
        yield silent_socket


async def check(silent_socket: socket.socket, **fields: Any) -> Observation:
    host, port = silent_socket.getsockname()[:2]
    return await NetworkProber().check(udp(**fields), host, port)


async def echo(silent_socket: socket.socket) -> None:
    loop = asyncio.get_running_loop()
    payload, whence = await loop.sock_recvfrom(silent_socket, 4096)
    await loop.sock_sendto(silent_socket, payload, whence)


ECHOED = [
    ("ping", "", True), ("ping", "ping", True), ("ping", "pi", True), ("ping", "pong", False), ("ping", "pings", False),
    ("hex: 00 ff 7a", "hex: 00FF", True), ("hex: 7a", "z", True), ("PING\r\n", "hex: 50494e470d0a", True),
    ("", "x", False), ("移动", "移", True),
]  # fmt: skip


@pytest.mark.parametrize(("send", "expect", "ok"), ECHOED)
async def test_reply_must_start_with_the_expected_data(
    silent_socket: socket.socket, send: str, expect: str, ok: bool
) -> None:
    answering = asyncio.create_task(echo(silent_socket))
    seen = await check(silent_socket, send=send, expect=expect, timeout=30)
    await answering
    assert seen.ok is ok
    assert seen.detail.startswith("answered in " if ok else "the reply of ")
    assert seen.latency is not None


@pytest.mark.parametrize(
    ("expect", "ok", "detail"),
    [
        ("", True, "no answer within 0.3 s, and the port is not reported as closed"),
        ("x", False, "no answer within 0.3 s"),
    ],
)
async def test_no_reply_passes_only_if_none_is_expected(
    silent_socket: socket.socket, expect: str, ok: bool, detail: str
) -> None:
    seen = await check(silent_socket, send="x", expect=expect)
    assert (seen.ok, seen.detail, seen.latency) == (ok, detail, None)


@pytest.mark.parametrize("expect", ["", "x"])
async def test_closed_port_fails_immediately(silent_socket: socket.socket, expect: str) -> None:
    host, port = silent_socket.getsockname()[:2]
    silent_socket.connect((host, 9))  # it receives only from that port now, and nobody else can take its own
    seen = await NetworkProber().check(udp(send="x", expect=expect, timeout=5), host, port)
    assert (seen.ok, seen.detail) == (False, "refused")


async def test_unresolvable_name_is_down_even_if_no_reply_is_expected() -> None:
    seen = await NetworkProber().check(udp(timeout=30), "no such name", 9)
    assert not seen.ok
    assert seen.detail.startswith("its name cannot be resolved: ")


async def test_without_a_port_there_is_no_result() -> None:
    with pytest.raises(CannotProbe, match="no port is set"):
        await NetworkProber().check(udp(), "127.0.0.1", None)
