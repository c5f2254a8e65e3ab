"""A node in this process that answers DNS over real sockets, also what Python answers."""

import asyncio
import socket
from collections.abc import AsyncIterator
from contextlib import asynccontextmanager, suppress
from pathlib import Path

import dns.asyncquery
import dns.message
from dns.rcode import Rcode

from tests.support.in_process_node import NodeHarness
from tests.support.waiting import TIMEOUT
from trunkline.control.dns_requests.dispatch import Dispatch
from trunkline.control.dns_requests.receive import DnsRequests
from trunkline.documents.document import Document


class Served:
    """A node with a DNS port. `notified` has the zones that NOTIFY was accepted for."""

    def __init__(self, harness: NodeHarness, port: int) -> None:
        self.node = harness.node
        self.port = port
        self.notified: list[str] = []
        node = harness.node
        self.requests = DnsRequests(node.engine, node.storage.documents, Dispatch(node, self.notified.append))

    async def ask(self, query: dns.message.Message, transport: str, to: str = "127.0.0.1") -> Rcode:
        send = dns.asyncquery.udp if transport == "udp" else dns.asyncquery.tcp
        response = await send(query, to, TIMEOUT, self.port)
        assert query.is_response(response)
        return response.rcode()

    async def exchange(self, wire: bytes, transport: str) -> bytes:
        """The response to any message."""
        loop = asyncio.get_running_loop()
        address = ("127.0.0.1", self.port)
        async with asyncio.timeout(TIMEOUT):
            if transport == "tcp":
                reader, writer = await asyncio.open_connection(*address)
                writer.write(len(wire).to_bytes(2) + wire)
                response = await reader.readexactly(int.from_bytes(await reader.readexactly(2)))
                writer.close()
                return response
            with socket.socket(type=socket.SOCK_DGRAM) as udp:
                udp.setblocking(False)
                udp.connect(address)
                await loop.sock_sendall(udp, wire)
                return await loop.sock_recv(udp, 65_535)

    def counted(self, transport: str, code: str) -> int:
        return self.node.engine.counters().by_transport[transport, code]


@asynccontextmanager
async def served(folder: Path, *documents: Document, host: str = "127.0.0.1") -> AsyncIterator[Served]:
    harness = NodeHarness(folder)
    [(_, port)] = harness.engine.bind([(host, 0)])
    harness.engine.start()
    async with harness.running():
        await harness.first_checks()
        await harness.put(*documents)
        server = Served(harness, port)
        running = asyncio.create_task(server.requests.run())
        yield server
        running.cancel()
        with suppress(asyncio.CancelledError):
            await running
    harness.engine.stop()
