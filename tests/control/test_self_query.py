"""A node tests its own answers by zones that it should already serve."""

import asyncio
import itertools
import socket
from collections.abc import AsyncIterator, Collection
from contextlib import asynccontextmanager
from pathlib import Path
from typing import Any

import dns.flags
import dns.message
import dns.rcode
import pytest

from tests.support import given
from tests.support.in_process_node import NodeHarness
from trunkline.control.diagnostics import probe
from trunkline.control.diagnostics.probe import query_self
from trunkline.documents.zones.zone import Zone
from trunkline.errors import NotReady

pytestmark = pytest.mark.anyio

WAITING = Zone(name="a.example", primaries=("127.0.0.1:9",))


class _Port(asyncio.DatagramProtocol):
    """The DNS port of a node, which refuses some zones."""

    def __init__(self, harness: NodeHarness, refused: Collection[str]) -> None:
        self.harness = harness
        self.refused = refused

    def connection_made(self, transport: Any) -> None:
        self.transport = transport

    def datagram_received(self, data: bytes, sender: Any) -> None:
        query = dns.message.from_wire(data)
        if query.question[0].name.to_text() in self.refused:
            response = dns.message.make_response(query)
            response.set_rcode(dns.rcode.REFUSED)
            self.transport.sendto(response.to_wire(), sender)
        elif answer := self.harness.engine.answer(data, sender[0], tcp=False):
            self.transport.sendto(answer, sender)


@asynccontextmanager
async def listening(folder: Path, *zones: Zone, refused: Collection[str] = ()) -> AsyncIterator[NodeHarness]:
    port = socket.socket(type=socket.SOCK_DGRAM)
    port.bind(("127.0.0.1", 0))
    harness = NodeHarness(folder, dns=(port.getsockname(),))
    await harness.put(*zones, given.address("a"))
    async with harness.running():
        await harness.first_checks()
        make = asyncio.get_running_loop().create_datagram_endpoint
        transport, _ = await make(lambda: _Port(harness, refused), sock=port)
        yield harness
        transport.close()


async def test_secondary_zone_before_its_first_transfer_does_not_count(tmp_path: Path) -> None:
    async with listening(tmp_path, WAITING, given.zone("b.example")) as harness:
        assert await query_self(harness.node.network, harness.node.answers.publisher) == "b.example SOA"


@pytest.mark.parametrize("zones", [(), (WAITING,)])
async def test_node_without_a_zone_to_serve_only_has_to_respond(tmp_path: Path, zones: tuple[Zone, ...]) -> None:
    async with listening(tmp_path, *zones) as harness:
        assert await query_self(harness.node.network, harness.node.answers.publisher) == ". SOA"


async def test_zone_that_is_deleted_meanwhile_does_not_count(tmp_path: Path) -> None:
    async with listening(tmp_path, given.zone("a.example"), given.zone("b.example"), refused=["a.example."]) as harness:
        assert await query_self(harness.node.network, harness.node.answers.publisher) == "b.example SOA"


async def test_node_fails_if_it_answers_no_zone(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(probe, "SELF_QUERY_TIMEOUT", 60)
    monkeypatch.setattr(probe, "monotonic", itertools.count(step=25).__next__)  # the third response is the last
    names = ["a.example", "b.example"]
    async with listening(tmp_path, *map(given.zone, names), refused=[f"{name}." for name in names]) as harness:
        with pytest.raises(NotReady, match="answers REFUSED for the zone"):
            await query_self(harness.node.network, harness.node.answers.publisher)


async def test_node_fails_if_its_port_is_silent(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(probe, "SELF_QUERY_TIMEOUT", 0.2)
    async with listening(tmp_path, given.zone("a.example")) as harness:
        harness.engine.answer = lambda *_, **__: None  # type: ignore[method-assign]
        with pytest.raises(NotReady, match="does not answer"):
            await query_self(harness.node.network, harness.node.answers.publisher)
