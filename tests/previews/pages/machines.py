"""Web servers with TLS on loopback addresses, and the faults that they can have."""

from __future__ import annotations

import asyncio
import re
import socket
import ssl
from contextlib import suppress
from datetime import UTC, datetime
from functools import cache
from typing import NamedTuple

import trustme

NAMES = tuple(f"{label}.example.com" for label in ("www", "shop", "pay", "api", "blog"))
IPS = tuple(f"127.0.1.{number}" for number in range(1, 9))
STATUS_OF_PATH = {"/": 200, "/health": 200, "/retired": 502}

CURVE = "prime256v1"
"""Handshakes take most of the time of a story, and the default curve can cost twice as much."""

AUTHORITY = trustme.CA()
_INTERMEDIATE = AUTHORITY.create_child_ca()

CERTIFICATE_FAULTS = ("wrong name", "expired", "no intermediate")
FAULTS = ("off", "silent", "404", "404", "closes", "502", "502", *CERTIFICATE_FAULTS)
FAULTS_OF_ONE_NAME = ("502", "502", "404", "closes", *CERTIFICATE_FAULTS)


class Condition(NamedTuple):
    """A machine has the `fault` for one name, or else for all. It responds after `delay` seconds."""

    fault: str = ""
    only_name: str = ""
    delay: float = 0.0

    def __str__(self) -> str:
        parts = self.fault or "works", self.only_name and f"for {self.only_name}", self.delay and f"in {self.delay:g} s"
        return " ".join(filter(None, parts))

    def fault_for(self, name: str | None) -> str:
        return self.fault if self.only_name in ("", name) else ""


def page_of(name: str) -> bytes:
    return f"This is {name}.".encode()


class Machine:
    """`unknown_hosts` is the fault for names that are not the company's."""

    def __init__(self, ip: str, ports: tuple[int, ...], unknown_hosts: str) -> None:
        self.condition = Condition("off")
        self.tls = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        self.tls.num_tickets = 0
        self.tls.set_ecdh_curve(CURVE)
        self.tls.sni_callback = self._choose_certificate
        self._ip = ip
        self._ports = ports
        self._unknown_hosts = unknown_hosts
        self._listeners: list[asyncio.Server] = []

    async def change(self, condition: Condition) -> None:
        loop = asyncio.get_running_loop()
        self.condition = condition
        if condition.fault == "off":
            while self._listeners:
                self._listeners.pop().close()
                loop.waiting_sockets -= 1
        elif not self._listeners:
            for port in self._ports:
                self._listeners.append(await loop.create_server(lambda: _Connection(self), self._ip, port))
                loop.waiting_sockets += 1

    def response_to(self, request: str) -> bytes:
        """Empty if the machine only closes the connection. As with nginx, a missing file needs no application."""
        method, path, _ = request.split(maxsplit=2)
        name = re.search(r"(?im)^host: *([^:\s]*)", request)[1]
        fault = self.condition.fault_for(name) if name in NAMES else self._unknown_hosts
        if fault == "closes":
            return b""
        status = int(fault) if fault.isdigit() and path in STATUS_OF_PATH else STATUS_OF_PATH.get(path, 404)
        body = page_of(name) if status == 200 else b"Sorry."
        head = f"HTTP/1.1 {status} \r\nContent-Length: {len(body)}\r\nConnection: close\r\n\r\n"
        return head.encode() + (b"" if method == "HEAD" else body)

    def _choose_certificate(self, tls: ssl.SSLObject, name: str | None, _: ssl.SSLContext) -> None:
        tls.context = _context_with(self.condition.fault_for(name))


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
        self._tls = machine.tls.wrap_bio(self._incoming, self._outgoing, server_side=True)
        self._request = b""
        self._is_waiting = False

    def connection_made(self, transport: asyncio.Transport) -> None:
        self._transport = transport

    def connection_lost(self, error: Exception | None) -> None:
        self._set_waiting(False)

    def data_received(self, data: bytes) -> None:
        # A client sends its request only after an ACK, which the kernel would delay for 40 ms.
        self._transport.get_extra_info("socket").setsockopt(socket.IPPROTO_TCP, socket.TCP_QUICKACK, 1)
        condition = self._machine.condition
        if self._is_waiting or condition.fault == "silent":
            self._set_waiting(True)
            return
        self._incoming.write(data)
        try:
            with suppress(ssl.SSLWantReadError):
                while part := self._tls.read():
                    self._request += part
        except ssl.SSLError:  # the client has refused the certificate
            self._transport.close()
            return
        self._transport.write(self._outgoing.read())
        if self._request.endswith(b"\r\n\r\n"):
            self._set_waiting(True)
            self._loop.call_later(condition.delay, self._respond)

    def _respond(self) -> None:
        self._set_waiting(False)
        response = self._machine.response_to(self._request.decode())
        if response and not self._transport.is_closing():
            self._tls.write(response)
            self._transport.write(self._outgoing.read())
        self._transport.close()

    def _set_waiting(self, is_waiting: bool) -> None:
        self._loop.waiting_sockets += 2 * (is_waiting - self._is_waiting)
        self._is_waiting = is_waiting
