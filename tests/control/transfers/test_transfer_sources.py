"""NOTIFY, SOA queries and transfers leave from the addresses that other name servers know, or else from any other."""

import asyncio
import errno
import socket
from collections.abc import AsyncIterator, Sequence
from contextlib import asynccontextmanager
from pathlib import Path
from typing import cast

import dns.flags
import dns.message
import dns.rrset
import pytest
import typer
from dns.rcode import Rcode

from tests.support import given
from tests.support.changes import apply
from tests.support.dns_clients import announcements_of
from tests.support.in_process_node import NodeHarness
from tests.support.waiting import wait_until
from trunkline.checks.target import Target
from trunkline.control.dns_client import DnsClient
from trunkline.control.transfers.follow import SecondaryZones
from trunkline.control.transfers.sources import Sources, known_addresses
from trunkline.documents.zones.zone import Zone
from trunkline.results.problem_types import TRANSFER_FAILS
from trunkline.runtime.destinations import DEFAULT
from trunkline.serve.options import read_sources

pytestmark = pytest.mark.anyio

SYSTEM = "127.0.0.1"
"""The address that the system selects towards 127.0.0.1."""
NODE = "127.0.0.5"
OTHER = "127.0.0.6"
"""NODE and OTHER are two addresses of the node."""

NOT_HERE = "192.0.2.77"
SOA = "ns1.example.net. admin.example.net. 7 3600 600 86400 300"


class NameServer(asyncio.DatagramProtocol):
    """Another name server, which accepts messages from one address only. `queries` has where each came from."""

    def __init__(self, accepted: str) -> None:
        self.accepted = accepted
        self.queries: list[tuple[str, str]] = []
        self.lost = 0

    def response(self, wire: bytes, client: str) -> bytes:
        query = dns.message.from_wire(wire)
        (question,) = query.question
        kind = query.opcode().name if query.opcode() else question.rdtype.name
        self.queries.append((kind, client))
        response = dns.message.make_response(query)
        if client != self.accepted:
            response.set_rcode(Rcode.REFUSED)
            return response.to_wire()
        response.flags |= dns.flags.AA
        soa = dns.rrset.from_text(question.name, 300, "IN", "SOA", SOA)
        records = dns.rrset.from_text(question.name, 300, "IN", "NS", "ns1.example.net.")
        response.answer = [soa, records, soa] if kind == "AXFR" else [soa]
        return response.to_wire()

    def connection_made(self, transport: asyncio.BaseTransport) -> None:
        self.transport = cast(asyncio.DatagramTransport, transport)

    def datagram_received(self, data: bytes, addr: tuple[str, int]) -> None:
        response = self.response(data, addr[0])
        if addr[0] == self.accepted and self.lost:
            self.lost -= 1
        else:
            self.transport.sendto(response, addr)

    async def connected(self, reader: asyncio.StreamReader, writer: asyncio.StreamWriter) -> None:
        response = self.response(
            await reader.readexactly(int.from_bytes(await reader.readexactly(2))), writer.get_extra_info("peername")[0]
        )
        writer.write(len(response).to_bytes(2) + response)
        writer.close()


@asynccontextmanager
async def name_server(accepted: str) -> AsyncIterator[tuple[NameServer, str]]:
    server = NameServer(accepted)
    tcp = await asyncio.start_server(server.connected, SYSTEM, 0)
    port = tcp.sockets[0].getsockname()[1]
    udp, _ = await asyncio.get_running_loop().create_datagram_endpoint(lambda: server, (SYSTEM, port))
    async with tcp:
        yield server, f"{SYSTEM}:{port}"
    udp.close()


CASES: Sequence[tuple[Sequence[str], str, Sequence[str | None]]] = [
    ([], SYSTEM, [None]),
    ([NODE], SYSTEM, [NODE, None]),
    ([NODE, OTHER], SYSTEM, [NODE, OTHER, None]),
    ([NODE, SYSTEM], SYSTEM, [SYSTEM, NODE]),
    ([NODE, "::1"], SYSTEM, [NODE, None]),
    ([NODE, "::1"], "::1", ["::1"]),
    ([NOT_HERE], SYSTEM, [None]),
    ([NODE], "192.0.2.53", [None]),
    (["::1"], "2001:db8::53", [None]),
]


@pytest.mark.parametrize(("addresses", "server", "expected"), CASES)
def test_only_addresses_that_can_reach_the_server_are_tried(
    addresses: Sequence[str], server: str, expected: Sequence[str | None]
) -> None:
    assert Sources(addresses, DEFAULT).towards(server) == expected


def test_a_kernel_without_ipv6_does_not_stop_transfers_over_ipv4(monkeypatch: pytest.MonkeyPatch) -> None:
    def refuse(*_: object) -> None:
        raise OSError(errno.EAFNOSUPPORT, "Address family not supported by protocol")

    monkeypatch.setattr(socket, "socket", refuse)
    assert Sources([NODE], DEFAULT).towards("2001:db8::1") == [None]


def test_the_address_that_was_accepted_is_tried_first() -> None:
    sources = Sources([NODE, OTHER], DEFAULT)
    sources.accepted(Target(SYSTEM, 53, source=None))
    assert sources.towards(SYSTEM) == [None, NODE, OTHER]
    assert sources.towards("127.0.0.2")[-1] is None


def test_options_replace_the_dns_addresses_of_their_family() -> None:
    listening = [("0.0.0.0", 53), (NODE, 53), (NODE, 5353), ("::", 53), ("::1", 53)]
    assert known_addresses([], listening) == (NODE, "::1")
    assert known_addresses([OTHER], listening) == (OTHER, "::1")
    assert read_sources([OTHER, "0:0::1"]) == (OTHER, "::1")
    for text in ("ns1.example.com", "192.0.2.1:53", "0.0.0.0", "::"):
        with pytest.raises(typer.BadParameter):
            read_sources([text])


@pytest.mark.parametrize("accepted", [NODE, OTHER, SYSTEM])
async def test_every_message_comes_from_an_address_that_the_server_accepts(tmp_path: Path, accepted: str) -> None:
    harness = NodeHarness(tmp_path, source_addresses=(NODE, OTHER))
    async with name_server(accepted) as (server, address), harness.running():
        await harness.first_checks()
        announcing = asyncio.create_task(announcements_of(harness.node).run())
        zones = [given.zone(secondaries=[address]), Zone(name="example.net", primaries=(address,))]
        await apply(harness.node, zones, by=given.ANN, why="")
        following = SecondaryZones(harness.node, DnsClient(harness.node.network), clock=lambda: 1000.0)
        now = harness.node.problems
        await following.refresh()
        await wait_until(lambda: ("NOTIFY", accepted) in server.queries)
        announcing.cancel()
        assert [problem.message for problem in now.present if problem.type is TRANSFER_FAILS] == []
        tried = [NODE, OTHER, SYSTEM]
        expected = tried[: tried.index(accepted) + 1]
        for kind in ("NOTIFY", "SOA"):
            assert [client for query_type, client in server.queries if query_type == kind] == expected
        assert [client for query_type, client in server.queries if query_type == "AXFR"] == [accepted]


async def test_a_lost_message_is_repeated_although_other_addresses_are_refused(tmp_path: Path) -> None:
    harness = NodeHarness(tmp_path, source_addresses=(NODE,))
    async with name_server(NODE) as (server, address), harness.running():
        server.lost = 1
        await harness.first_checks()
        announcements = announcements_of(harness.node, delays=lambda: iter([0.01] * 100))
        announcing = asyncio.create_task(announcements.run())
        zone = given.zone(secondaries=[address])
        await apply(harness.node, [zone], by=given.ANN, why="")
        await wait_until(lambda: len(server.queries) == 3)
        await wait_until(lambda: not announcements.failures(zone))
        assert [client for _, client in server.queries] == [NODE, SYSTEM, NODE]
        announcing.cancel()


async def test_a_refusal_names_the_address(tmp_path: Path) -> None:
    harness = NodeHarness(tmp_path, source_addresses=(NODE,))
    async with name_server("127.0.0.9") as (_, address), harness.running():
        await harness.first_checks()
        await apply(harness.node, [Zone(name="example.net", primaries=(address,))], by=given.ANN, why="")
        await SecondaryZones(harness.node, DnsClient(harness.node.network)).refresh()
        (problem,) = (problem.message for problem in harness.node.problems.present if problem.type is TRANSFER_FAILS)
        assert f"{address}, queried from {NODE}: response code REFUSED" in problem
        assert problem.count(address) == 1
