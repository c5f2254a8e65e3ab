"""A running node with four servers, and clients that query it over UDP."""

import socket
import time
from collections import Counter
from collections.abc import AsyncIterator, Mapping
from contextlib import asynccontextmanager
from pathlib import Path

import dns.message
import dns.query

from tests.support import given
from tests.support.in_process_node import UP, NodeHarness, web
from trunkline.control.diagnostics.engine_query import client_query
from trunkline.control.traffic import present_loads
from trunkline.documents.document import Document
from trunkline.results.traffic import Load, Loads

UNICOM = "10.3.0.1"
ABROAD = "198.51.100.1"
ADDRESSES = given.addresses(*"abcd", monitors=["web"])
NAMES = {address.endpoint: address.name for address in ADDRESSES}
GTM = "gtm.example.com"

BY_CARRIER = [
    given.pool("Mobile", ["a"]),
    given.pool("Telecom", ["b"]),
    given.pool("Global", ["c", "d"], policy="round_robin"),
    given.domain(
        GTM,
        [{"pool": pool, "lines": [pool.lower()]} for pool in ("Mobile", "Telecom")]
        + [{"pool": "Global", "lines": ["default"]}],
        policy="source_nearest",
    ),
]


class Clients:
    """Sends queries over UDP. The node's meter gets its times from here: they are ahead of the real clock."""

    def __init__(self, harness: NodeHarness, server: tuple[str, int]) -> None:
        self.harness = harness
        self.node = harness.node
        self.server = server
        self._now = round(time.monotonic()) + 1000  # with a fraction, a minute could be rounded to less than 60 s
        self.wait(0)
        self.wait(60)

    def wait(self, seconds: float) -> None:
        self._now += seconds
        self.node.traffic.recorder.meter.sample(self._now)

    def minute(self, rates: Mapping[str, int], name: str = GTM) -> dict[str, float]:
        """A minute with so many queries per second from each client. Returns how often each address came first."""
        responses = Counter[bytes]()
        with socket.socket(type=socket.SOCK_DGRAM) as sender:
            sender.settimeout(30)
            for client, rate in rates.items():
                query = client_query(name, "A", client).to_wire()
                for _ in range(60 * rate):
                    sender.sendto(query, self.server)
                    responses[sender.recv(1500)] += 1
        self.wait(60)
        first = Counter[str]()
        for response, times in responses.items():
            first[NAMES[str(dns.message.from_wire(response).answer[0][0])]] += times
        return {name: times / 60 for name, times in first.items()}

    def send(self, name: str) -> None:
        """Sends one query, and waits for its response."""
        dns.query.udp(dns.message.make_query(name, "A"), self.server[0], port=self.server[1], timeout=30)

    def loads(self, addresses: str = "", *pools: str) -> Loads:
        return present_loads(self.node.traffic.queries, self.node.published, [*addresses], pools)


@asynccontextmanager
async def serving(folder: Path, *documents: Document) -> AsyncIterator[Clients]:
    harness = NodeHarness(folder)
    (server,) = harness.engine.bind([("127.0.0.1", 0)])
    for endpoint in NAMES:
        harness.prober.set_result(endpoint, UP)
    await harness.put(
        *{
            (document.kind, document.key): document for document in (web(), given.zone(), *ADDRESSES, *documents)
        }.values()
    )
    try:
        async with harness.running():
            await harness.first_checks()
            yield Clients(harness, server)
    finally:
        harness.engine.stop()


def rates(loads: tuple[Load, ...]) -> dict[str, float]:
    return {load.name: load.rate for load in loads}
