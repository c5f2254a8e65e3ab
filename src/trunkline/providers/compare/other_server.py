"""Another name server, which is queried with a client subnet for each line."""

from __future__ import annotations

import socket
import threading
import time
from dataclasses import dataclass

import dns.exception
import dns.message
import dns.query
import typer

from trunkline.control.diagnostics.explain import client_query, read_response
from trunkline.documents.ip_text import without_brackets

QUERY_TIMEOUT = 3.0
"""Seconds until a query is repeated."""

ATTEMPTS = 3


@dataclass(frozen=True, slots=True)
class OtherAnswer:
    """An answer of the other server. `data` has the data of all records, or the response code if there are none.

    `by_client` says that the server used the client subnet.
    """

    data: tuple[str, ...]
    by_client: bool = False


class OtherServer:
    """Sends at most `rate` queries a second, from any number of threads. `server` is a name or address, with an
    optional port."""

    def __init__(self, server: str, rate: int) -> None:
        self.name = server
        self._address, self._port = _resolve(server)
        self._interval = 1 / rate
        self._next_turn = 0.0
        self._lock = threading.Lock()

    def ask(self, name: str, type: str, client: str) -> OtherAnswer:
        """The answer for a client; "no answer" as data if there is none."""
        for _ in range(ATTEMPTS):
            self._wait()
            try:
                query = client_query(name, type, client)
                response, _ = dns.query.udp_with_fallback(query, self._address, QUERY_TIMEOUT, self._port)
            except (dns.exception.DNSException, OSError):
                continue
            parsed = read_response(name, response)
            data = tuple(record.removeprefix("CNAME ").rstrip(".") for record in parsed.answer)
            return OtherAnswer(data or (parsed.rcode,), by_client=parsed.scope is not None)
        return OtherAnswer(("no answer",))

    def _wait(self) -> None:
        """Waits until the rate permits the next query."""
        with self._lock:
            now = time.monotonic()
            self._next_turn = max(now, self._next_turn + self._interval)
            delay = self._next_turn - now
        time.sleep(delay)


def _resolve(server: str) -> tuple[str, int]:
    """The address and port of a server; a usage error if its name cannot be found."""
    host, colon, port = server.rpartition(":")
    is_bare_ipv6 = ":" in host and not host.startswith("[")
    if not colon or not port.isdecimal() or is_bare_ipv6:
        host = server
        port = "53"
    try:
        results = socket.getaddrinfo(without_brackets(host), int(port), type=socket.SOCK_DGRAM)
    except OSError as error:
        raise typer.BadParameter(
            f"{server!r} cannot be found: {error.strerror or error}", param_hint="--with"
        ) from None
    *_, socket_address = results[0]
    return str(socket_address[0]), int(port)
