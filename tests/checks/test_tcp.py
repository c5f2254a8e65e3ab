"""A tcp check: does the server accept the connection?"""

import socket
from collections.abc import Iterator

import pytest

from trunkline.checks.prober import NetworkProber
from trunkline.documents.monitors.requests import round_milliseconds
from trunkline.documents.monitors.tcp import TcpMonitor

pytestmark = pytest.mark.anyio

WEB = TcpMonitor(name="web", protocol="tcp", timeout=30)
PROBER = NetworkProber()


@pytest.fixture(params=["127.0.0.1", "::1"])
def listener(request: pytest.FixtureRequest) -> Iterator[socket.socket]:
    family = socket.AF_INET6 if ":" in request.param else socket.AF_INET
    with socket.create_server((request.param, 0), family=family, backlog=0) as listener:
        yield listener


async def test_open_port_is_up_with_its_connect_time(listener: socket.socket) -> None:
    host, port = listener.getsockname()[:2]
    seen = await PROBER.check(WEB, host, port)
    assert seen.ok
    assert seen.latency is not None
    assert 0 < seen.latency < WEB.timeout
    assert seen.detail == f"connected in {round_milliseconds(seen.latency):g} ms"


async def test_closed_port_fails_immediately(listener: socket.socket) -> None:
    with socket.socket(listener.family) as deaf:  # it holds the port, so that nobody else starts to listen there
        deaf.bind((listener.getsockname()[0], 0))
        seen = await PROBER.check(WEB, *deaf.getsockname()[:2])
    assert (seen.ok, seen.detail, seen.latency) == (False, "refused", None)


async def test_full_backlog_fails_at_the_timeout(listener: socket.socket) -> None:
    host, port = listener.getsockname()[:2]
    with socket.create_connection((host, port)):
        seen = await PROBER.check(WEB.model_copy(update={"timeout": 0.3}), host, port)
    assert (seen.ok, seen.detail) == (False, "no answer within 0.3 s")


async def test_port_of_the_monitor_is_used_if_the_address_has_none(listener: socket.socket) -> None:
    host, port = listener.getsockname()[:2]
    assert (await PROBER.check(WEB.model_copy(update={"port": port}), host, None)).ok


async def test_domain_name_is_resolved() -> None:
    only_v4 = WEB.model_copy(update={"ip_version": "IPv4"})
    with socket.create_server(("127.0.0.1", 0)) as listener:
        assert (await PROBER.check(only_v4, "localhost", listener.getsockname()[1])).ok


async def test_nonexistent_name_is_down_with_a_clear_message() -> None:
    seen = await PROBER.check(WEB, "no such name", 80)
    assert not seen.ok
    assert seen.detail.startswith("its name cannot be resolved: ")
