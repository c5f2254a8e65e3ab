"""Problems of the checking machine never count against a server."""

import asyncio
import errno
import socket
from collections.abc import Iterator
from contextlib import ExitStack

import pytest

from tests.checks.network_namespaces import run_in_network_namespace
from tests.checks.web_servers import serve
from trunkline.checks import transports
from trunkline.checks.prober import NetworkProber
from trunkline.checks.time_limit import TimeLimit
from trunkline.documents.monitors.monitor import Monitor
from trunkline.errors import CannotProbe
from trunkline.health.observation import Observation

pytestmark = [pytest.mark.anyio, pytest.mark.usefixtures("harmless_pauses")]


def monitor(protocol: str = "tcp", timeout: float = 0.2) -> Monitor:
    return Monitor.model_validate({"name": "web", "protocol": protocol, "timeout": timeout})


async def close_connection(request: bytes, writer: asyncio.StreamWriter) -> None:
    writer.transport.abort()


async def test_closed_connection_counts_unless_this_process_was_paused(
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    async with serve(close_connection) as port:
        assert not (await NetworkProber().check(monitor("http", 5), "127.0.0.1", port)).ok
        monkeypatch.setattr(TimeLimit, "paused", True)
        with pytest.raises(CannotProbe, match="this process was paused during the check"):
            await NetworkProber().check(monitor("http", 5), "127.0.0.1", port)


async def test_refused_connection_counts_even_if_this_process_was_paused(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(TimeLimit, "paused", True)
    assert (await NetworkProber().check(monitor("http", 5), "127.0.0.1", 9)).detail == "refused"


@pytest.mark.parametrize("number", [errno.ENETUNREACH, errno.EHOSTUNREACH, errno.EACCES])
async def test_icmp_errors_from_routers_count_against_the_server(number: int, monkeypatch: pytest.MonkeyPatch) -> None:
    async def fail(*_: object) -> None:
        raise OSError(number, "")

    monkeypatch.setattr(transports, "connect", fail)
    assert not (await NetworkProber().check(monitor(), "127.0.0.1", 9)).ok


async def test_server_that_stopped_responding_is_down_though_its_name_has_disappeared_too(
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    """The DNS servers of a data centre often fail together with everything else in it."""
    answers = [[(socket.AF_INET, socket.SOCK_STREAM, 6, "", ("127.0.0.1", 0))]]

    async def fail(*_: object) -> None:
        raise TimeoutError

    monkeypatch.setattr(transports, "connect", fail)
    monkeypatch.setattr(socket, "getaddrinfo", lambda *_: answers.pop())
    assert not (await NetworkProber().check(monitor(), "www.example.com", 80)).ok


CHECK = """
import asyncio
from trunkline.documents.monitors.monitor import Monitor
from trunkline.checks.prober import NetworkProber
from trunkline.errors import CannotProbe
for protocol, more in (("tcp", {}), ("http", {}), ("udp", {"expect": "x"}), ("ping", {})):
    monitor = Monitor.model_validate({"name": "web", "protocol": protocol, "timeout": 5, **more})
    try:
        print("checked", asyncio.run(NetworkProber().check(monitor, "198.51.100.9", 80)))
    except CannotProbe as refused:
        print("cannot", refused)
"""


@pytest.mark.needs_root
def test_missing_route_does_not_count_against_the_server() -> None:
    result = run_in_network_namespace("true", CHECK, raw=True)
    assert result.count("cannot this machine has no route to 198.51.100.9") == 4, result


@pytest.mark.needs_root
def test_host_not_found_on_the_local_network_is_down() -> None:
    prepare = "ip link add left type veth peer name right && ip link set left up && ip link set right up"
    result = run_in_network_namespace(f"{prepare} && ip addr add 198.51.100.1/24 dev left", CHECK, raw=True)
    assert result.count("checked Observation(ok=False") == 4, result


@pytest.mark.needs_root
def test_local_firewall_does_not_count_against_the_server() -> None:
    prepare = "ip route add prohibit 198.51.100.0/24"
    result = run_in_network_namespace(prepare, CHECK, raw=True)
    assert result.count("cannot this machine") == 4, result


@pytest.fixture
def unresponsive_port() -> Iterator[int]:
    """A port that does not respond: its backlog is full."""
    with ExitStack() as stack:
        listener = stack.enter_context(socket.create_server(("127.0.0.1", 0), backlog=0))
        port: int = listener.getsockname()[1]
        stack.enter_context(socket.create_connection(("127.0.0.1", port)))
        yield port


async def check(port: int, *references: int) -> Observation:
    prober = NetworkProber(("127.0.0.1", reference) for reference in references)
    return await prober.check(monitor(), "127.0.0.1", port)


async def test_timeout_counts_if_a_reference_responds_or_refuses(unresponsive_port: int) -> None:
    for references in ((), (9,), (unresponsive_port, 9)):
        assert (await check(unresponsive_port, *references)).detail == "no answer within 0.2 s"


async def test_timeout_does_not_count_if_all_references_time_out_too(unresponsive_port: int) -> None:
    with pytest.raises(
        CannotProbe, match=f"the reference address 127.0.0.1:{unresponsive_port} does not respond either"
    ):
        await check(unresponsive_port, unresponsive_port)


async def test_refused_connection_counts_although_all_references_time_out(unresponsive_port: int) -> None:
    assert (await check(9, unresponsive_port)).detail == "refused"
