"""Well-behaved clients, each with its own address and a low, steady query rate, which record how they are answered."""

import asyncio
import socket
import time
from collections.abc import Coroutine
from dataclasses import dataclass, field

from support.dns_client import decode, encode

UDP_CLIENTS = 50
TCP_CLIENTS = 20
"""Each client is in its own /24."""

UDP_PAUSE = 0.1
TCP_PAUSE = 0.2
"""Seconds between two queries of a client."""

MAX_LATENCY = 0.1
TIMEOUT = 1.0


@dataclass
class QueryStats:
    """The number of queries, and the latency in seconds of each correct answer."""

    sent: int = 0
    waits: list[float] = field(default_factory=list)

    @property
    def late(self) -> int:
        """The number of correct answers that took longer than MAX_LATENCY."""
        return sum(1 for wait in self.waits if wait > MAX_LATENCY)

    def __str__(self) -> str:
        return f"{len(self.waits):,} of {self.sent:,}, {self.late} late"


@dataclass(frozen=True)
class Clients:
    """All clients. They query one name, over UDP and over TCP with a new connection for each query.

    Their own addresses begin with `prefix`."""

    port: int
    name: str
    answer: str
    host: str = "127.0.0.1"
    prefix: str = "127.20"
    udp: QueryStats = field(default_factory=QueryStats)
    tcp: QueryStats = field(default_factory=QueryStats)

    async def run_for(self, seconds: float) -> None:
        """Sends queries for that many seconds."""
        end = time.monotonic() + seconds
        # A full socket drops everything for some milliseconds. Clients in step would all get the same result.
        delays = [UDP_PAUSE * number / UDP_CLIENTS for number in range(UDP_CLIENTS)]
        clients = [self._query_udp(f"{self.prefix}.{number}.1", delay, end) for number, delay in enumerate(delays)]
        clients += [self._query_tcp(f"{self.prefix}.{UDP_CLIENTS + number}.1", end) for number in range(TCP_CLIENTS)]
        await asyncio.gather(*clients)

    async def _query_udp(self, source: str, delay: float, end: float) -> None:
        await asyncio.sleep(delay)
        loop = asyncio.get_running_loop()
        with socket.socket(type=socket.SOCK_DGRAM) as client:
            client.setblocking(False)
            client.bind((source, 0))
            client.connect((self.host, self.port))
            number = 0
            while time.monotonic() < end:
                number = (number + 1) & 0xFFFF
                client.send(encode(number, self.name, source))
                await _record(self.udp, self._receive(loop, client, number))
                await asyncio.sleep(UDP_PAUSE)

    async def _receive(self, loop: asyncio.AbstractEventLoop, client: socket.socket, number: int) -> bool:
        while True:
            response_number, address = decode(await loop.sock_recv(client, 4096))
            if response_number == number:
                return address == self.answer

    async def _query_tcp(self, source: str, end: float) -> None:
        while time.monotonic() < end:
            await _record(self.tcp, self._exchange(source))
            await asyncio.sleep(TCP_PAUSE)

    async def _exchange(self, source: str) -> bool:
        reader, writer = await asyncio.open_connection(self.host, self.port, local_addr=(source, 0))
        try:
            query = encode(1, self.name, source)
            writer.write(len(query).to_bytes(2, "big") + query)
            length = int.from_bytes(await reader.readexactly(2), "big")
            return decode(await reader.readexactly(length)) == (1, self.answer)
        finally:
            writer.close()


async def _record(stats: QueryStats, answered: Coroutine[None, None, bool]) -> None:
    """Counts the query, and its latency if it was answered correctly and in time."""
    stats.sent += 1
    began = time.monotonic()
    try:
        if await asyncio.wait_for(answered, TIMEOUT):
            stats.waits.append(time.monotonic() - began)
    except TimeoutError, OSError, asyncio.IncompleteReadError:
        pass  # counted as a query without an answer
