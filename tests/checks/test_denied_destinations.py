"""Checks connect only where the start options permit it. All addresses here are loopback addresses."""

import asyncio
import socket
from typing import Any

import pytest

from tests.checks.web_servers import responding, serve
from tests.support import given
from trunkline.checks.prober import NetworkProber
from trunkline.documents.monitors.monitor import Monitor
from trunkline.errors import CannotProbe
from trunkline.health.observation import Observation
from trunkline.runtime.destinations import Destinations, read_networks

pytestmark = pytest.mark.anyio

ALLOWED = "127.0.0.1"
DENIED = "127.0.0.2"

REASON = f"this process may not connect to {DENIED}: {DENIED}/32 is denied by its start options"

PROTOCOLS: dict[str, dict[str, Any]] = {
    "http": {},
    "https": {},
    "tcp": {},
    "udp": {},
    "ping": {},
    "dns": {"query_name": "example.com"},
    "grpc": {},
}


async def check(endpoint: str, port: int, protocol: str = "http", **fields: Any) -> Observation:
    prober = NetworkProber(destinations=Destinations(denied=read_networks(DENIED)))
    monitor = given.as_stored(Monitor, {"name": "m", "protocol": protocol, "timeout": 5, **fields})
    return await prober.check(monitor, endpoint, port)


@pytest.fixture
def addresses(monkeypatch: pytest.MonkeyPatch) -> list[str]:
    """The addresses that lookups of names return, one after the other."""
    received: list[str] = []

    def lookup(host: str, port: Any, family: int = 0, type: int = 0, *rest: Any) -> list[Any]:
        return [(socket.AF_INET, type, 0, "", (received.pop(0), port or 0))]

    monkeypatch.setattr(socket, "getaddrinfo", lookup)
    return received


@pytest.mark.parametrize("protocol", PROTOCOLS)
async def test_no_protocol_connects_to_a_denied_address(protocol: str) -> None:
    with pytest.raises(CannotProbe) as refused:
        await check(DENIED, 9, protocol, **PROTOCOLS[protocol])
    assert str(refused.value) == REASON


async def test_a_name_with_a_denied_address_is_not_checked(addresses: list[str]) -> None:
    addresses.append(DENIED)
    with pytest.raises(CannotProbe, match="may not connect"):
        await check("www.example.com", 9)


async def test_a_name_does_not_lead_the_check_of_a_team_to_the_loopback(addresses: list[str]) -> None:
    addresses.append(ALLOWED)
    async with serve(responding("200 OK")) as port:
        with pytest.raises(CannotProbe, match="the checks of a team may not connect"):
            await check("www.example.com", port, team="shop")


async def test_a_redirect_to_a_denied_address_is_not_followed() -> None:
    requests: list[bytes] = []

    async def answer(head: bytes, writer: asyncio.StreamWriter) -> None:
        requests.append(head)
        await responding("302 Found", b"", f"Location: http://{DENIED}:{port}/")(head, writer)

    async with serve(answer, "0.0.0.0") as port:
        with pytest.raises(CannotProbe, match="may not connect"):
            await check(ALLOWED, port, follow_redirects=True)
    assert len(requests) == 1


async def test_a_name_that_changes_its_address_meanwhile_gains_nothing(addresses: list[str]) -> None:
    """The check connects to the address that was permitted, without another lookup."""
    peers: list[str] = []

    async def answer(head: bytes, writer: asyncio.StreamWriter) -> None:
        peers.append(writer.get_extra_info("sockname")[0])
        await responding("200 OK")(head, writer)

    async with serve(answer, "0.0.0.0") as port:
        addresses += [ALLOWED, DENIED]
        assert (await check("www.example.com", port)).ok
    assert peers == [ALLOWED]
    assert addresses == [DENIED]
