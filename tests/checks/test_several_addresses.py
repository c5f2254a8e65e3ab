"""A domain name with several addresses is up if a client finds a server that works at one of them."""

import asyncio
import socket
import ssl
from collections.abc import AsyncIterator, Callable
from contextlib import AsyncExitStack, asynccontextmanager
from typing import Any

import pytest

from tests.checks.http2_frames import HELLO, REQUEST, RESPONSE
from tests.checks.lookup_threads import await_lookups
from tests.checks.network_namespaces import run_in_network_namespace
from tests.checks.web_servers import Answer, responding, serve
from tests.support import given
from trunkline.checks.prober import NetworkProber
from trunkline.checks.resolver import all_addresses
from trunkline.documents.monitors.monitor import Monitor
from trunkline.errors import CannotProbe
from trunkline.health.observation import Observation
from trunkline.runtime.destinations import Destinations, read_networks

pytestmark = pytest.mark.anyio

WORKS = "127.0.0.21"
DEAD = "127.0.0.22"
OTHER = "127.0.0.23"

Names = dict[str, list[str]]


@pytest.fixture
def anyio_backend(request: pytest.FixtureRequest) -> object:
    """The servers for datagrams need features that uvloop lacks."""
    uses_datagrams = getattr(request.node, "callspec", None) and request.node.callspec.params.get("protocol")
    return "asyncio" if uses_datagrams in ("dns", "udp") else ("asyncio", {"use_uvloop": True})


@pytest.fixture
def names(monkeypatch: pytest.MonkeyPatch) -> Names:
    """The addresses of each domain name."""
    known: Names = {}

    def lookup(host: str, port: Any, family: int = 0, type: int = 0, *rest: Any) -> list[Any]:
        return [
            (socket.AF_INET6 if ":" in one else socket.AF_INET, type, 0, "", (one, port or 0))
            for one in known.get(host, [host])
        ]

    monkeypatch.setattr(socket, "getaddrinfo", lookup)
    await_lookups(monkeypatch)
    return known


async def check(port: int, protocol: str = "http", **fields: Any) -> Observation:
    denied = Destinations(denied=read_networks("127.0.0.99"))
    monitor = given.as_stored(Monitor, {"name": "m", "protocol": protocol, "timeout": 2, **fields})
    return await NetworkProber(destinations=denied).check(monitor, "www.example.com", port)


@asynccontextmanager
async def refusing(port: int) -> AsyncIterator[None]:
    """Nothing listens at the first address."""
    with socket.socket() as tcp, socket.socket(type=socket.SOCK_DGRAM) as udp:
        tcp.bind((DEAD, port))
        udp.bind((DEAD, port))
        udp.connect((DEAD, 9))  # it receives only from there
        yield


@asynccontextmanager
async def dropping(port: int) -> AsyncIterator[None]:
    """Packets to the first address get no response."""
    with socket.create_server((DEAD, port), backlog=0), socket.socket(type=socket.SOCK_DGRAM) as udp:
        udp.bind((DEAD, port))
        with socket.create_connection((DEAD, port)):
            yield


@asynccontextmanager
async def hanging(port: int) -> AsyncIterator[None]:
    """The server at the first address accepts connections, and never responds."""
    with socket.create_server((DEAD, port)), socket.socket(type=socket.SOCK_DGRAM) as udp:
        udp.bind((DEAD, port))
        yield


@asynccontextmanager
async def echoing() -> AsyncIterator[int]:
    """Returns datagrams, as responses if they are DNS queries."""
    loop = asyncio.get_running_loop()
    with socket.socket(type=socket.SOCK_DGRAM) as udp:
        udp.bind((WORKS, 0))
        udp.setblocking(False)

        async def respond() -> None:
            while True:
                data, client = await loop.sock_recvfrom(udp, 4096)
                await loop.sock_sendto(udp, data[:2] + bytes([data[2] | 0x80]) + data[3:], client)

        async with asyncio.TaskGroup() as group:
            task = group.create_task(respond())
            yield udp.getsockname()[1]
            task.cancel()


@asynccontextmanager
async def calling() -> AsyncIterator[int]:
    """A gRPC server that is serving."""

    async def accept(reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
        await reader.readuntil(REQUEST)
        writer.write(HELLO + RESPONSE)

    async with await asyncio.start_server(accept, WORKS, 0) as server:
        yield server.sockets[0].getsockname()[1]


PROTOCOLS: dict[str, dict[str, Any]] = {
    "tcp": {}, "http": {}, "https": {}, "grpc": {}, "udp": {"send": "x\0\0", "expect": "x"},
    "dns": {"query_name": "example.com"},
}  # fmt: skip


@pytest.mark.parametrize("first", [refusing, dropping, hanging])
@pytest.mark.parametrize("protocol", PROTOCOLS)
async def test_server_at_the_second_address_is_found(
    names: Names, protocol: str, first: Callable[[int], Any], tls: ssl.SSLContext
) -> None:
    names["www.example.com"] = [DEAD, WORKS]
    servers = {
        "https": lambda: serve(responding("200 OK"), WORKS, tls),
        "grpc": calling, "udp": echoing, "dns": echoing,
    }  # fmt: skip
    async with AsyncExitStack() as stack:
        port = await stack.enter_async_context(servers.get(protocol, lambda: serve(responding("200 OK"), WORKS))())
        await stack.enter_async_context(first(port))
        seen = await check(port, protocol, **PROTOCOLS[protocol])
    assert seen.ok, seen.detail


async def test_server_with_ipv4_is_found_though_nothing_listens_at_its_ipv6_address(names: Names) -> None:
    names["www.example.com"] = ["::1", WORKS]
    async with serve(responding("200 OK"), WORKS) as port:
        seen = await check(port)
    assert seen.ok
    assert seen.detail.endswith("; ::1: refused")


async def test_failure_names_what_failed_at_each_address(names: Names) -> None:
    names["www.example.com"] = [DEAD, WORKS, OTHER]
    async with serve(responding("503 Busy"), WORKS) as port, refusing(port):
        seen = await check(port)
    assert (seen.ok, seen.detail) == (
        False,
        f"{DEAD}, {OTHER}: refused; {WORKS}: HTTP 503 (expected below 500)",
    )


async def test_denied_addresses_are_left_out(names: Names) -> None:
    names["www.example.com"] = ["127.0.0.99", WORKS]
    async with serve(responding("200 OK"), WORKS) as port:
        assert (await check(port)).ok
        names["www.example.com"] = ["127.0.0.99"]
        with pytest.raises(CannotProbe, match="may not connect to"):
            await check(port)


async def silent(head: bytes, writer: asyncio.StreamWriter) -> None:
    await asyncio.Event().wait()


@pytest.mark.parametrize("first", [refusing, dropping])
async def test_redirect_to_another_host_finds_its_second_address(names: Names, first: Callable[[int], Any]) -> None:
    names.update({"www.example.com": [WORKS], "www.example.org": [DEAD, WORKS]})
    async with serve(responding("200 OK", b"found"), WORKS) as port, first(port):
        answer = responding("302 Found", b"", f"Location: http://www.example.org:{port}/")
        async with serve(answer, WORKS) as redirecting:
            seen = await check(redirecting, follow_redirects=True, body_text="found")
    assert seen.ok, seen.detail


@pytest.mark.parametrize("answer", [silent, responding("200 OK")])
async def test_no_connection_or_task_is_left(names: Names, answer: Answer) -> None:
    names["www.example.com"] = [DEAD, WORKS]
    async with serve(answer, WORKS) as port, hanging(port):
        before = asyncio.all_tasks()
        await check(port, timeout=0.2)
        assert {task for task in asyncio.all_tasks() - before if "accept" not in repr(task)} == set()


def test_ip_versions_take_turns(names: Names) -> None:
    names["www.example.com"] = ["::1", "::2", "::3", "127.0.0.1", "::1", "127.0.0.2"]
    assert all_addresses("www.example.com", socket.AF_UNSPEC) == ("::1", "127.0.0.1", "::2", "127.0.0.2", "::3")


CHECK = """
import asyncio, socket
from trunkline.documents.monitors.monitor import Monitor
from trunkline.checks.prober import NetworkProber
addresses = ["2001:db8::9", "198.51.100.9", "198.51.100.1"]
socket.getaddrinfo = lambda *_: [(0, 0, 0, "", (address, 0)) for address in addresses]
def check(protocol):
    monitor = Monitor.model_validate({"name": "web", "protocol": protocol, "timeout": 5})
    return asyncio.run(NetworkProber().check(monitor, "www.example.com", 80))
with socket.create_server(("198.51.100.1", 80)):
    print(check("tcp").ok)
print(check("ping").ok)
print(check("tcp").detail)
"""


@pytest.mark.needs_root
def test_addresses_without_a_route_or_a_host_do_not_decide() -> None:
    prepare = "ip link add left type veth peer name right && ip link set left up && ip link set right up"
    result = run_in_network_namespace(f"{prepare} && ip addr add 198.51.100.1/24 dev left", CHECK, raw=True)
    *passed, failure = result.splitlines()
    assert passed == ["True", "True"], result
    assert "this machine has no route to 2001:db8::9" in failure
    assert "198.51.100.1: refused" in failure
