"""A continuous stream of DNS queries over one socket, with the number of lost queries and all answers."""

import socket
import threading
import time
from contextlib import suppress

import dns.edns
import dns.message

from tests.support.processes import Node, addresses_of
from tests.support.waiting import TIMEOUT, eventually

AT_ONCE = 50
"""Limit of pending queries: far fewer than the smallest receive buffer holds."""

PAUSE = 0.0003
"""Minimum seconds between two queries: some thousand a second on an idle machine."""

MAX_QUERIES = 500_000
"""Maximum number of queries, so that it always ends."""

IDS = 1 << 16

LOSS_TIMEOUT = 10.0
"""Seconds without any answer after which pending queries count as lost."""


class Stream:
    """Queries a name continuously, with `client` as client subnet if there is one; counts the queries `sent` and
    `answered`. A lost query stays in the list of pending ones, so every loss is detected, however long ago it was."""

    def __init__(self, node: Node, name: str, *, client: str = "") -> None:
        self.sent = 0
        self.answered = 0
        self._where = (node.host, node.dns)
        subnet = [dns.edns.ECSOption(client, 32)] if client else None
        self._query = bytearray(dns.message.make_query(name, "A", options=subnet).to_wire())
        self._pending: set[int] = set()
        self._responses: set[bytes] = set()
        self._stop = threading.Event()
        self._sender = threading.Thread(target=self._send)
        self._receiver = threading.Thread(target=self._receive)

    def __enter__(self) -> Stream:
        self._socket = socket.socket(type=socket.SOCK_DGRAM)
        self._socket.connect(self._where)
        self._socket.settimeout(0.1)
        self._sender.start()
        self._receiver.start()
        eventually(lambda: self.answered > 100)
        return self

    def __exit__(self, *_: object) -> None:
        self._stop.set()
        self._sender.join(TIMEOUT)
        self._receiver.join(TIMEOUT)
        self._socket.close()

    @property
    def lost(self) -> int:
        """Queries that were never answered, available at the end."""
        return self.sent - self.answered

    @property
    def answers(self) -> list[set[str]]:
        """Each set of addresses that was answered at any time."""
        return [addresses_of(dns.message.from_wire(b"\0\0" + response)) for response in self._responses]

    def _send(self) -> None:
        while self.sent < MAX_QUERIES and not self._stop.wait(PAUSE):
            if self.sent - self.answered < AT_ONCE:
                number = self.sent % IDS
                self._pending.add(number)
                self._query[:2] = number.to_bytes(2, "big")
                self.sent += 1
                self._socket.send(self._query)

    def _receive(self) -> None:
        """Ends after the sender, which may send one more query after the end was requested."""
        received = time.monotonic()
        while self._sender.is_alive() or (self._pending and time.monotonic() - received < LOSS_TIMEOUT):
            with suppress(TimeoutError):
                response = self._socket.recv(4096)
                received = time.monotonic()
                self._pending.remove(int.from_bytes(response[:2], "big"))  # fails on a second answer
                self._responses.add(response[2:])
                self.answered += 1
