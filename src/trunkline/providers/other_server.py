"""Another name server, which is asked with a client subnet for each line."""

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

TIMEOUT = 3.0
"""Seconds until a question is asked again."""

ATTEMPTS = 3


@dataclass(frozen=True, slots=True)
class OtherAnswer:
    """The data of all records, or the response code if there are none. `by_client` says that the server has looked at
    the client subnet."""

    data: tuple[str, ...]
    by_client: bool = False


class OtherServer:
    """Asks at most `rate` questions a second, from any number of threads. `given` is a name or address, with an
    optional port."""

    def __init__(self, given: str, rate: int) -> None:
        self.name = given
        self._address, self._port = _find(given)
        self._interval = 1 / rate
        self._next = 0.0
        self._lock = threading.Lock()

    def ask(self, name: str, type: str, client: str) -> OtherAnswer:
        """The answer for a client; "no answer" as data if there is none."""
        for _ in range(ATTEMPTS):
            self._wait()
            try:
                query = client_query(name, type, client)
                response, _ = dns.query.udp_with_fallback(query, self._address, TIMEOUT, self._port)
            except (dns.exception.DNSException, OSError):
                continue
            found = read_response(name, response)
            return OtherAnswer(
                tuple(one.removeprefix("CNAME ").rstrip(".") for one in found.answer) or (found.rcode,),
                found.scope is not None,
            )
        return OtherAnswer(("no answer",))

    def _wait(self) -> None:
        """Until it is the turn of the next question."""
        with self._lock:
            now = time.monotonic()
            self._next = max(now, self._next + self._interval)
            delay = self._next - now
        time.sleep(delay)


def _find(given: str) -> tuple[str, int]:
    """The address and port of a server; a usage error if its name cannot be found."""
    host, colon, port = given.rpartition(":")
    if not (colon and port.isdecimal()) or (":" in host and not host.startswith("[")):
        host = given
        port = "53"
    try:
        found = socket.getaddrinfo(without_brackets(host), int(port), type=socket.SOCK_DGRAM)
    except OSError as error:
        raise typer.BadParameter(f"{given!r} cannot be found: {error.strerror or error}", param_hint="--with") from None
    return str(found[0][4][0]), int(port)
