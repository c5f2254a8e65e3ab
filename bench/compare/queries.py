"""Sends one or many queries to a server on this machine, and parses the responses."""

import socket
import struct
import time
from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from ipaddress import IPv4Address

import dns.edns
import dns.exception
import dns.message
import dns.rcode
import dns.rdatatype

from compare.workload import Question

LOCALHOST = "127.0.0.1"
WINDOW_SIZE = 32
MAX_ATTEMPTS = 3
TIMEOUT = 0.5


@dataclass(frozen=True, slots=True)
class Reply:
    """The response code, the addresses, and the scope of the client subnet option (None if there is no option)."""

    code: str
    addresses: tuple[IPv4Address, ...]
    scope: int | None

    @property
    def only(self) -> IPv4Address | None:
        """The address, if the response is NOERROR with exactly one."""
        return self.addresses[0] if self.code == "NOERROR" and len(self.addresses) == 1 else None


def ask(port: int, question: Question, timeout: float = TIMEOUT, host: str = LOCALHOST) -> Reply | None:
    """Sends one query from a new socket; None if there is no response within `timeout` seconds."""
    with _socket(timeout) as client:
        _send(client, (host, port), question, 0)
        for _, reply in _replies(client, time.monotonic() + timeout):
            return reply
    return None


def ask_all(port: int, questions: Sequence[Question], host: str = LOCALHOST) -> list[Reply | None]:
    """Sends all queries, a window at a time; None for those without a response after three tries."""
    replies: list[Reply | None] = [None] * len(questions)
    with _socket(TIMEOUT) as client:
        for first in range(0, len(questions), WINDOW_SIZE):
            window = range(first, min(first + WINDOW_SIZE, len(questions)))
            for _ in range(MAX_ATTEMPTS):
                missing = [number for number in window if replies[number] is None]
                if not missing:
                    break
                for number in missing:
                    _send(client, (host, port), questions[number], number)
                _collect(client, replies, window)
    return replies


def _collect(client: socket.socket, replies: list[Reply | None], window: range) -> None:
    numbers = {number & 0xFFFF: number for number in window}
    for message_id, reply in _replies(client, time.monotonic() + TIMEOUT):
        if message_id in numbers:
            replies[numbers[message_id]] = reply
        if all(replies[number] is not None for number in window):
            return


def _replies(client: socket.socket, deadline: float) -> Iterator[tuple[int, Reply]]:
    while time.monotonic() < deadline:
        try:
            message = client.recv(4096)
        except OSError:  # no response, or the port is closed
            return
        yield struct.unpack(">H", message[:2])[0], read(message)


def read(message: bytes) -> Reply:
    """Parses a response; the code is MALFORMED if that fails."""
    try:
        response = dns.message.from_wire(message)
    except dns.exception.DNSException:
        return Reply("MALFORMED", (), None)
    answers = [rrset for rrset in response.answer if rrset.rdtype == dns.rdatatype.A]
    scopes = [option.scopelen for option in response.options if isinstance(option, dns.edns.ECSOption)]
    addresses = tuple(IPv4Address(rdata.address) for rrset in answers for rdata in rrset)
    return Reply(dns.rcode.to_text(response.rcode()), addresses, scopes[0] if scopes else None)


def free_port() -> int:
    """A port that is free for UDP and TCP at this moment."""
    while True:
        with (
            socket.socket(socket.AF_INET, socket.SOCK_STREAM) as stream,
            socket.socket(socket.AF_INET, socket.SOCK_DGRAM) as datagrams,
        ):
            stream.bind((LOCALHOST, 0))
            port: int = stream.getsockname()[1]
            try:
                datagrams.bind((LOCALHOST, port))
            except OSError:
                continue
            return port


def _socket(timeout: float) -> socket.socket:
    """An unconnected socket, because queries are sent from different addresses."""
    client = socket.socket(socket.AF_INET, socket.SOCK_DGRAM)
    client.settimeout(timeout)
    client.bind(("0.0.0.0", 0))
    return client


def _send(client: socket.socket, server: tuple[str, int], question: Question, message_id: int) -> None:
    message = struct.pack(">H", message_id & 0xFFFF) + question.message[2:]
    if question.source is None:
        client.sendto(message, server)
        return
    packet_info = struct.pack("=I4s4s", 0, question.source.packed, bytes(4))
    client.sendmsg([message], [(socket.IPPROTO_IP, socket.IP_PKTINFO, packet_info)], 0, server)
