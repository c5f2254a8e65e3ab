"""Queries with a client subnet, encoded and decoded here: dnspython would take most of the time."""

import socket
import struct
from collections.abc import Iterator, Sequence
from dataclasses import dataclass
from functools import cache

from trunkline.documents.values.dns_name import text_to_wire
from trunkline.engine import Engine
from trunkline.lines.networks import to_address

AT_ONCE = 50
"""Queries at once; the receive buffer of any socket is large enough for them."""

FAMILY = {32: 1, 128: 2}


@dataclass(frozen=True, slots=True)
class Question:
    """A query of a client whose address has so many bits. `source` is the source prefix length; 0: the option is empty;
    None: there is no option. In both cases the address is the sender's."""

    name: str
    bits: int
    address: int
    source: int | None

    def message(self, id: int) -> bytes:
        question = _question(self.name)
        if self.source is None:
            return struct.pack(">6H", id, 0, 1, 0, 0, 0) + question
        octets = self.address.to_bytes(self.bits // 8, "big")[: (self.source + 7) // 8]
        option = struct.pack(">HHHBB", 8, 4 + len(octets), FAMILY[self.bits], self.source, 0) + octets
        opt = struct.pack(">BHHIH", 0, 41, 1232, 0, len(option)) + option
        return struct.pack(">6H", id, 0, 1, 0, 0, 1) + question + opt


@dataclass(frozen=True, slots=True)
class Reply:
    """The data of the answers, the scope, and the returned family, prefix and address."""

    answers: tuple[bytes, ...]
    scope: int | None = None
    back: tuple[int, int, int] | None = None


def query_over_udp(port: int, questions: Sequence[Question]) -> Iterator[Reply]:
    """The replies in the order of the queries, which come from the loopback address."""
    with socket.socket(socket.AF_INET, socket.SOCK_DGRAM) as client:
        client.settimeout(10)
        client.connect(("127.0.0.1", port))
        for first in range(0, len(questions), AT_ONCE):
            batch = questions[first : first + AT_ONCE]
            for id, question in enumerate(batch):
                client.send(question.message(id))
            messages = {message[1]: message for message in (client.recv(1232) for _ in batch)}
            for id, question in enumerate(batch):
                yield read(messages[id], question)


def query_directly(engine: Engine, question: Question) -> Reply:
    """The reply without a socket. Every second IPv4 address is an IPv4-mapped one, as on sockets of both families."""
    sender = str(to_address(question.bits, question.address))
    if question.bits == 32 and question.address % 2:
        sender = f"::ffff:{sender}"
    message = engine.answer(question.message(7), sender)
    assert message is not None
    return read(message, question)


def read(message: bytes, question: Question) -> Reply:
    """Reads a response that has only addresses of the queried name, and an OPT record with only the subnet."""
    _, flags, questions, answers, authority, additional = struct.unpack_from(">6H", message)
    assert (flags & 0xFA0F, questions, authority) == (0x8000, 1, 0), message
    at = 12 + len(_question(question.name))
    replies = []
    for _ in range(answers):
        assert struct.unpack_from(">HHHIH", message, at) == (0xC00C, 1, 1, 60, 4), message
        replies.append(message[at + 12 : at + 16])
        at += 16
    if not additional:
        return Reply(tuple(replies))
    assert message[at : at + 3] == b"\0\0\x29", message
    code, length, family, source, scope = struct.unpack_from(">HHHBB", message, at + 11)
    address = message[at + 19 : at + 15 + length]
    bits = {1: 32, 2: 128}[family]
    assert (code, at + 15 + length) == (8, len(message)), message
    return Reply(tuple(replies), scope, (bits, source, int.from_bytes(address.ljust(bits // 8, b"\0"), "big")))


@cache
def _question(name: str) -> bytes:
    return text_to_wire(name) + b"\0\1\0\1"
