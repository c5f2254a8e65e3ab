"""Web servers that redirect HTTP to HTTPS, and the faults that they can have."""

import asyncio
import re
import socket
import ssl
from contextlib import suppress
from datetime import UTC, datetime
from functools import cache
from typing import NamedTuple

import trustme

from tests.previews.pages.network import PORTS, ip_of, version_of

NAMES = tuple(f"{label}.example.com" for label in ("www", "shop", "pay", "api", "blog"))
STATUS_OF_PATH = {"/": 200, "/health": 200, "/retired": 502}

CURVE = "prime256v1"
"""Handshakes take most of the time of a story, and the default curve can cost twice as much."""

AUTHORITY = trustme.CA()
_INTERMEDIATE = AUTHORITY.create_child_ca()

CERTIFICATE_FAULTS = ("wrong name", "expired", "no intermediate")
SLOW_FAULTS = ("502", "502", "503", "404", "404", "403", "closes")
"""These come from an application, which may take its time."""
FAULTS_OF_ONE_NAME = (*SLOW_FAULTS, "hangs", *CERTIFICATE_FAULTS, *CERTIFICATE_FAULTS)
FAULTS = ("off", "silent", *FAULTS_OF_ONE_NAME)


class Condition(NamedTuple):
    """A machine has the `fault`, and responds after `delay` seconds. Both may hold for only one name or IP version."""

    fault: str = ""
    only_name: str = ""
    delay: float = 0.0
    only_version: int = 0

    def __str__(self) -> str:
        parts = (
            self.fault or "works",
            self.only_name and f"for {self.only_name}",
            self.only_version and f"over IPv{self.only_version}",
            self.delay and f"in {self.delay:g} s",
        )
        return " ".join(filter(None, parts))

    def met_by(self, version: int, name: str | None = None) -> Condition:
        return self if self.only_name in ("", name) and self.only_version in (0, version) else Condition()


def page_of(name: str) -> bytes:
    return f"This is {name}.".encode()


class Machine:
    """`unknown_hosts` is the fault for names that are not the company's."""

    def __init__(self, ip: str, unknown_hosts: str) -> None:
        self.condition = Condition("off")
        self.tls = {version: self._tls_for(version) for version in (4, 6)}
        self._ip = ip
        self._unknown_hosts = unknown_hosts
        self._listeners: dict[int, list[asyncio.Server]] = {4: [], 6: []}

    async def change(self, condition: Condition) -> None:
        loop = asyncio.get_running_loop()
        self.condition = condition
        for version, listeners in self._listeners.items():
            if condition.met_by(version).fault == "off":
                while listeners:
                    listeners.pop().close()
                    loop.waiting_sockets -= 1
            elif not listeners:
                ip = ip_of(self._ip, version)
                for port in (*PORTS["http"], *PORTS["https"]):
                    listeners.append(await loop.create_server(lambda: _Connection(self), ip, port))
                    loop.waiting_sockets += 1

    def response_to(self, request: str, version: int, *, has_tls: bool) -> tuple[bytes, float | None]:
        """The response and its delay. It is empty if the machine only closes the connection, and None means never.

        As with nginx, a missing file and the redirect need no application.
        """
        method, target, _ = request.split(maxsplit=2)
        path = target.partition("?")[0]
        name = re.search(r"(?im)^host: *([^:\s]*)", request)[1]
        if not has_tls:
            return _head(301, 0, f"Location: https://{name}{target}"), 0
        condition = self.condition.met_by(version, name)
        fault = condition.fault if name in NAMES else self._unknown_hosts
        if fault in ("closes", "hangs"):
            return b"", condition.delay if fault == "closes" else None
        status = int(fault) if fault.isdigit() and path in STATUS_OF_PATH else STATUS_OF_PATH.get(path, 404)
        body = page_of(name) if status == 200 else b"Sorry."
        return _head(status, len(body)) + (b"" if method == "HEAD" else body), condition.delay

    def _tls_for(self, version: int) -> ssl.SSLContext:
        def choose_certificate(tls: ssl.SSLObject, name: str | None, _: ssl.SSLContext) -> None:
            tls.context = _context_with(self.condition.met_by(version, name).fault)

        context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        context.num_tickets = 0
        context.set_ecdh_curve(CURVE)
        context.sni_callback = choose_certificate
        return context


def _head(status: int, length: int, *headers: str) -> bytes:
    lines = f"HTTP/1.1 {status} ", f"Content-Length: {length}", "Connection: close", *headers
    return "\r\n".join(lines).encode() + b"\r\n\r\n"


@cache
def _context_with(fault: str) -> ssl.SSLContext:
    names = ("other.example.net",) if fault == "wrong name" else NAMES
    expiry = datetime(2020, 1, 1, tzinfo=UTC) if fault == "expired" else None
    certificate = _INTERMEDIATE.issue_cert(*names, not_after=expiry)
    if fault == "no intermediate":
        certificate = trustme.LeafCert(certificate.private_key_pem.bytes(), certificate.cert_chain_pems[0].bytes(), [])
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    certificate.configure_cert(context)
    return context


class _Connection(asyncio.Protocol):
    """Serves one request. It does its own TLS, because a silent machine must not even shake hands."""

    def __init__(self, machine: Machine) -> None:
        self._machine = machine
        self._loop = asyncio.get_running_loop()
        self._incoming = ssl.MemoryBIO()
        self._outgoing = ssl.MemoryBIO()
        self._tls: ssl.SSLObject | None = None
        self._request = b""
        self._is_waiting = False

    def connection_made(self, transport: asyncio.Transport) -> None:
        self._transport = transport
        ip, port, *_ = transport.get_extra_info("sockname")
        self._version = version_of(ip)
        if port in PORTS["https"]:
            self._tls = self._machine.tls[self._version].wrap_bio(self._incoming, self._outgoing, server_side=True)

    def connection_lost(self, error: Exception | None) -> None:
        self._set_waiting(False)

    def data_received(self, data: bytes) -> None:
        # A client sends its request only after an ACK, which the kernel would delay for 40 ms.
        self._transport.get_extra_info("socket").setsockopt(socket.IPPROTO_TCP, socket.TCP_QUICKACK, 1)
        if self._is_waiting or self._machine.condition.met_by(self._version).fault == "silent":
            self._set_waiting(True)
            return
        try:
            self._request += self._decrypt(data) if self._tls else data
        except ssl.SSLError:  # the client has refused the certificate
            self._transport.close()
            return
        if self._request.endswith(b"\r\n\r\n"):
            self._set_waiting(True)
            response, delay = self._machine.response_to(self._request.decode(), self._version, has_tls=bool(self._tls))
            if delay is not None:
                self._loop.call_later(delay, self._respond, response)

    def _decrypt(self, data: bytes) -> bytes:
        self._incoming.write(data)
        plain = b""
        with suppress(ssl.SSLWantReadError):
            while part := self._tls.read():
                plain += part
        self._transport.write(self._outgoing.read())
        return plain

    def _respond(self, response: bytes) -> None:
        self._set_waiting(False)
        if response and not self._transport.is_closing():
            if self._tls:
                self._tls.write(response)
                response = self._outgoing.read()
            self._transport.write(response)
        self._transport.close()

    def _set_waiting(self, is_waiting: bool) -> None:
        self._loop.waiting_sockets += 2 * (is_waiting - self._is_waiting)
        self._is_waiting = is_waiting
