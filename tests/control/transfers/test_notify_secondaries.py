"""Secondary servers get NOTIFY after each change of the serial, until they respond."""

import asyncio
from collections.abc import AsyncIterator
from contextlib import asynccontextmanager
from pathlib import Path
from typing import Any, cast

import dns.flags
import dns.message
import pytest
from dns.opcode import Opcode
from dns.rcode import Rcode

from tests.support import given
from tests.support.changes import apply
from tests.support.dns_clients import announcements_of
from tests.support.in_process_node import NodeHarness
from tests.support.waiting import wait_until
from trunkline.control.dns_requests.tsig import key_of
from trunkline.control.transfers.announce import Announcements
from trunkline.documents.document import Document
from trunkline.documents.zones.primaries import TsigKey
from trunkline.runtime.destinations import Destinations, read_networks

pytestmark = [pytest.mark.anyio, pytest.mark.usefixtures("harmless_pauses")]

KEY = TsigKey(name="transfer", secret="bm90IGEgc2VjcmV0LCBqdXN0IGEgdGVzdA==")


class Secondary(asyncio.DatagramProtocol):
    """Another name server. It responds with `rcode`, or not at all."""

    def __init__(self) -> None:
        self.received: asyncio.Queue[dns.message.Message] = asyncio.Queue()
        self.rcode: Rcode | None = Rcode.NOERROR

    def connection_made(self, transport: asyncio.BaseTransport) -> None:
        self.transport = cast(asyncio.DatagramTransport, transport)
        self.address = "127.0.0.1:{}".format(transport.get_extra_info("sockname")[1])

    def datagram_received(self, data: bytes, addr: tuple[str, int]) -> None:
        message = dns.message.from_wire(data, keyring=key_of(KEY))
        self.received.put_nowait(message)
        if self.rcode is not None:
            response = dns.message.make_response(dns.message.from_wire(data, keyring=False))
            response.set_rcode(self.rcode)
            self.transport.sendto(response.to_wire(), addr)

    async def next_serial(self) -> int:
        message = await asyncio.wait_for(self.received.get(), 60)
        assert (message.opcode(), message.flags & dns.flags.AA) == (Opcode.NOTIFY, dns.flags.AA)
        assert message.question[0].to_text() == "example.com. IN SOA"
        return int(message.answer[0][0].serial)


@asynccontextmanager
async def announcing(folder: Path, **network: Any) -> AsyncIterator[tuple[NodeHarness, Secondary, Announcements]]:
    transport, secondary = await asyncio.get_running_loop().create_datagram_endpoint(
        Secondary, local_addr=("127.0.0.1", 0)
    )
    async with NodeHarness(folder, **network).running() as harness:
        await harness.first_checks()
        announcements = announcements_of(harness.node, delays=lambda: iter([0.01] * 1000))
        running = asyncio.create_task(announcements.run())
        try:
            yield harness, secondary, announcements
        finally:
            running.cancel()
            transport.close()


def failures(harness: NodeHarness, announcements: Announcements) -> dict[str, str]:
    return {
        server: str(reason)
        for server, reason in announcements.failures(harness.node.stored.zones["example.com"]).items()
    }


async def write(harness: NodeHarness, *documents: Document) -> int:
    return (await apply(harness.node, documents, by=given.ANN, why="")).revision


async def test_each_new_serial_is_announced(tmp_path: Path) -> None:
    async with announcing(tmp_path) as (harness, secondary, found):
        zone = given.zone(secondaries=[secondary.address], tsig=KEY)
        first = await write(harness, zone, given.address("server"), given.address("other", "192.0.2.2"))
        assert await secondary.next_serial() == first
        await write(harness, given.pool("Servers", ["server"]), given.zone("example.net"))
        steered = await write(harness, given.domain("gtm.example.com", ["Servers"]))
        assert await secondary.next_serial() == steered
        changed = await write(harness, given.address("server", "192.0.2.9"))
        assert await secondary.next_serial() == changed
        assert failures(harness, found) == {}


@pytest.mark.slow
async def test_a_server_is_notified_until_it_confirms(tmp_path: Path) -> None:
    async with announcing(tmp_path) as (harness, secondary, found):
        secondary.rcode = None
        serial = await write(harness, given.zone(secondaries=[secondary.address]))
        for _ in range(2):
            assert await secondary.next_serial() == serial
        assert str(failures(harness, found)[secondary.address]) == "no answer within 1 s"
        secondary.rcode = Rcode.REFUSED
        await wait_until(lambda: "REFUSED" in str(failures(harness, found)))
        secondary.rcode = Rcode.NOERROR  # its operator has corrected the key
        await wait_until(lambda: not failures(harness, found))


async def test_nothing_is_sent_to_denied_destinations(tmp_path: Path) -> None:
    destinations = Destinations(denied=read_networks("loopback"))
    async with announcing(tmp_path, destinations=destinations) as (harness, secondary, found):
        await write(harness, given.zone(secondaries=[secondary.address]))
        await wait_until(lambda: "127.0.0.0/8" in str(failures(harness, found)))
        assert secondary.received.empty()
