"""Users who resolve the name and fetch a page twice a second. They know nothing of the nodes.

A user who prefers IPv6 uses IPv4 only if the name has no IPv6 address. Most browsers would also try it after a failure.
"""

import asyncio
import re
import socket
import ssl
import time
from contextlib import closing, suppress
from dataclasses import dataclass, replace
from ipaddress import ip_address
from threading import Event, Thread

import dns.message
from network import NAME, USERS

from tests.outages.cdn import server_at
from tests.outages.world import OTHER_DOMAIN, SHOP, wait_until

USERS_PER_CARRIER = 6
"""Each has a resolver of their own, because all users of one resolver get a new answer at the same moment."""

PERIOD = 0.5
LOOKUP_TIMEOUT = 5
LOOKUP_ATTEMPTS = 2
"""As in the C library. While a name server is silent, Unbound leaves a few queries without a response."""

FETCH_TIMEOUT = 2
FETCH_TIMEOUT_WITH_LOSS = 8
"""TCP needs this long to get through to a working server while packets are lost."""

FIRST_PORT = 5301

RECORDS = {
    "A": re.compile(rb"\x00\x01\x00\x01.{4}\x00\x04(.{4})", re.DOTALL),
    "AAAA": re.compile(rb"\x00\x1c\x00\x01.{4}\x00\x10(.{16})", re.DOTALL),
}
"""Type, class, TTL, length and address. Searching is much faster than parsing."""

PREFERS_IPV6 = {NAME: True, OTHER_DOMAIN: False, "tenant.example.com": True}
"""The visited names on shared pools. The last is answered by the wildcard."""

REQUESTS = {name: f"GET / HTTP/1.0\r\nHost: {name}\r\n\r\n".encode() for name in (*PREFERS_IPV6, SHOP)}


@dataclass(frozen=True)
class Habit:
    name: str = NAME
    prefers_ipv6: bool = False
    uses_https: bool = False


HABITS = [Habit(name, PREFERS_IPV6[shared], uses_https=True) for shared in PREFERS_IPV6 for name in (shared, SHOP)]
"""The habits of the six users of each carrier, unless the world is plain."""


@dataclass
class Request:
    """`servers` are those in the answer. `is_served` is None until it has ended. `delay` is how late it began."""

    start: float
    delay: float = 0.0
    lookup_seconds: float = 0.0
    servers: tuple[str, ...] = ()
    is_ipv6: bool = False
    is_served: bool | None = None


class User:
    def __init__(self, carrier, habit, port, first_request, fetch_timeout, tls):
        self._tls = tls
        self.carrier = carrier
        self.habit = habit
        record_types = ("AAAA", "A") if habit.prefers_ipv6 else ("A",)
        self._queries = {kind: dns.message.make_query(habit.name, kind).to_wire() for kind in record_types}
        self.requests = []
        self._port = port
        self._fetch_timeout = fetch_timeout
        self._first_request = first_request

    @property
    def server(self):
        """The first server of the user's last answer."""
        return next((request.servers[0] for request in reversed(self.requests) if request.servers), None)

    def between(self, start, end=float("inf")):
        """The requests that began in that time, and have ended."""
        return [request for request in self.requests if start <= request.start < end and request.is_served is not None]

    def is_at_home(self, since):
        """Whether the last request was served by the server of the user's own carrier, in the preferred version."""
        at_home = True, (self.carrier,), self.habit.prefers_ipv6
        return any((last.is_served, last.servers, last.is_ipv6) == at_home for last in self.between(since)[-1:])

    async def browse(self, stopped):
        """A request does not wait for the one before it."""
        due = self._first_request
        async with asyncio.TaskGroup() as visits:
            while not stopped.is_set():
                await asyncio.sleep(due - time.monotonic())
                now = time.monotonic()
                self.requests.append(Request(now, now - due))
                visits.create_task(self._visit(self.requests[-1]))
                due += PERIOD

    async def _visit(self, request):
        """Tries the servers of an answer in their order, as browsers do."""
        addresses = ()
        for _ in range(LOOKUP_ATTEMPTS):
            with suppress(OSError):
                async with asyncio.timeout(LOOKUP_TIMEOUT):
                    addresses = await self._resolve()
                break
        request.lookup_seconds = time.monotonic() - request.start
        request.servers = tuple(dict.fromkeys(map(server_at, addresses)))
        request.is_ipv6 = any(":" in address for address in addresses)
        for address in addresses:
            with suppress(OSError):
                async with asyncio.timeout(self._fetch_timeout):
                    request.is_served = await _fetch(address, self.habit, self._tls)
                return
        request.is_served = False

    async def _resolve(self):
        for record_type, query in self._queries.items():
            response = await _exchange(socket.SOCK_DGRAM, ("127.0.0.1", self._port), query)
            if records := RECORDS[record_type].findall(response):
                return [str(ip_address(data)) for data in records]
        return []


async def _fetch(address, habit, tls):
    response = b"" if habit.uses_https else await _exchange(socket.SOCK_STREAM, (address, 80), REQUESTS[habit.name])
    if habit.uses_https or response.startswith(b"HTTP/1.1 301"):
        response = await _fetch_over_https(address, habit.name, tls)
    return response.startswith(b"HTTP/1.1 200")


async def _fetch_over_https(address, name, tls):
    try:
        reader, writer = await asyncio.open_connection(address, 443, ssl=tls, server_hostname=name)
    except ssl.SSLCertVerificationError:
        return b""  # a browser shows its warning, and tries no other address
    with closing(writer):
        writer.write(REQUESTS[name])
        return await reader.readline()


async def _exchange(kind, destination, message):
    loop = asyncio.get_running_loop()
    with socket.socket(type=kind) as connection:
        connection.setblocking(False)
        await loop.sock_connect(connection, destination)
        await loop.sock_sendall(connection, message)
        return await loop.sock_recv(connection, 1500)


def _is_listening(port):
    with socket.socket() as connection:
        return connection.connect_ex(("127.0.0.1", port)) == 0


async def _browse_all(users, stopped):
    await asyncio.gather(*(user.browse(stopped) for user in users))


def start_users(world, stack, ttl, chance):
    """The users of all carriers, with new resolvers: an old one would avoid a node that an earlier row has stopped.

    Their first requests are spread evenly over the life of an answer, so their caches have all ages.
    """
    stopped = Event()
    spacing = (ttl + 1) / USERS_PER_CARRIER
    ports = range(FIRST_PORT, FIRST_PORT + USERS_PER_CARRIER)
    for carrier in USERS:
        for port in ports:
            resolver = world.resolver(carrier, port)
            resolver.start()
            stack.callback(resolver.stop)
    for carrier in USERS:
        host = world.hosts[f"users-{carrier}"]
        host.run(lambda: wait_until(lambda: all(map(_is_listening, ports)), "the resolvers"))
    stack.callback(stopped.set)
    fetch_timeout = FETCH_TIMEOUT_WITH_LOSS if world.has_loss else FETCH_TIMEOUT
    habits = [Habit()] * USERS_PER_CARRIER if world.is_plain else HABITS
    if OTHER_DOMAIN not in world.names:
        habits = [replace(habit, name=NAME) if habit.name == OTHER_DOMAIN else habit for habit in habits]
    everyone = []
    for carrier in USERS:
        first = time.monotonic() + PERIOD + chance.uniform(0, spacing)
        users = [
            User(carrier, habits[index], port, first + index * spacing, fetch_timeout, world.browser_tls)
            for index, port in enumerate(ports)
        ]
        browsing = _browse_all(users, stopped)
        world.hosts[f"users-{carrier}"].run(
            lambda work=browsing: Thread(target=asyncio.run, args=(work,), daemon=True).start()
        )
        everyone += users
    return everyone
