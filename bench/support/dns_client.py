"""Sends many queries over one UDP socket. It builds messages itself, so as to need less CPU than the server."""

import socket
import struct
from collections.abc import Iterable, Mapping
from ipaddress import ip_address
from types import TracebackType
from typing import Self

MAX_OUTSTANDING = 64
"""Queries that may be unanswered at once."""

TIMEOUT = 5.0

RECURSION_DESIRED = 0x0100
"""The flag that queries to a resolver need."""

Question = tuple[str, str]
"""A name, and the client's IPv4 address for the client subnet option (RFC 7871)."""


def encode(number: int, name: str, client: str, flags: int = 0) -> bytes:
    """A query of type A with a client subnet of 32 bits."""
    labels = b"".join(bytes([len(label)]) + label.encode() for label in name.split("."))
    option = struct.pack("!HHHBB", 8, 8, 1, 32, 0) + ip_address(client).packed
    opt = struct.pack("!BHHIH", 0, 41, 1232, 0, len(option)) + option
    return struct.pack("!6H", number, flags, 1, 0, 0, 1) + labels + struct.pack("!BHH", 0, 1, 1) + opt


def decode(response: bytes) -> tuple[int, str]:
    """The ID of a response and its first address, "" if it has none."""
    number, flags, _, answers = struct.unpack_from("!4H", response)
    if flags & 0x000F or not answers:
        return number, ""
    at = response.index(b"\0", 12) + 5  # past the question
    type_, length = struct.unpack_from("!2xH6xH", response, at)
    if (type_, length) != (1, 4):
        return number, ""
    return number, socket.inet_ntoa(response[at + 12 : at + 16])


class DnsClient:
    """A UDP socket that is connected to a local DNS port. Its queries have these `flags`."""

    def __init__(self, port: int, flags: int = 0) -> None:
        self._flags = flags
        self._socket = socket.socket(type=socket.SOCK_DGRAM)
        self._socket.connect(("127.0.0.1", port))
        self._socket.settimeout(TIMEOUT)

    def __enter__(self) -> Self:
        return self

    def __exit__(self, kind: type[BaseException] | None, error: BaseException | None, at: TracebackType | None) -> None:
        self._socket.close()

    def query(self, question: Question, timeout: float = TIMEOUT) -> str:
        """The address in the response; "" if it has none, or if there is no response within `timeout` seconds."""
        self._socket.settimeout(timeout)
        self._socket.send(encode(1, *question, self._flags))
        try:
            return decode(self._socket.recv(4096))[1]
        except TimeoutError:
            return ""
        finally:
            self._socket.settimeout(TIMEOUT)

    def query_all(self, questions: Iterable[Question]) -> Mapping[Question, str]:
        """The address for each question; raises TimeoutError if a response is missing."""
        addresses: dict[Question, str] = {}
        under_way: dict[int, Question] = {}
        for number, question in enumerate(questions):
            if len(under_way) == MAX_OUTSTANDING:
                self._take(under_way, addresses)
            under_way[number & 0xFFFF] = question
            self._socket.send(encode(number & 0xFFFF, *question, self._flags))
        while under_way:
            self._take(under_way, addresses)
        return addresses

    def _take(self, under_way: dict[int, Question], addresses: dict[Question, str]) -> None:
        number, address = decode(self._socket.recv(4096))
        addresses[under_way.pop(number)] = address
