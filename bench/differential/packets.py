"""Parses responses into values that can be compared: names are complete and in lower case, record sets are sets.

It has its own parser, because a run parses millions of messages. Each is parsed to its last byte; any error raises
MalformedMessage.
"""

from dataclasses import dataclass
from typing import NamedTuple

OPT = 41
NAMES_IN_DATA = {
    2: (0, 1),
    5: (0, 1),
    6: (0, 2),
    12: (0, 1),
    15: (2, 1),
    17: (0, 2),
    18: (2, 1),
    33: (6, 1),
    39: (0, 1),
}
"""For each type with names in its data: the number of bytes before the names, and the number of names."""


class Records(NamedTuple):
    """A record set."""

    owner: bytes
    """The name in wire format and lower case."""
    type: int
    class_: int
    ttl: int
    data: frozenset[bytes]
    """The data of each record, with all names uncompressed."""


class MalformedMessage(Exception):
    """The message is not valid."""


@dataclass(frozen=True, slots=True)
class Opt:
    """The OPT record (RFC 6891): UDP payload size, version, flags (DO is 0x8000), and the options in order of code."""

    payload: int
    version: int
    flags: int
    options: tuple[tuple[int, bytes], ...]


@dataclass(frozen=True, slots=True)
class Response:
    """A response without its ID. `flags` has the opcode and all flag bits; the answer keeps the order of its sets."""

    code: int
    flags: int
    question: bytes
    answer: tuple[Records, ...]
    authority: frozenset[Records]
    additional: frozenset[Records]
    opt: Opt | None
    duplicates: bool = False
    """Whether a section has the same record twice."""

    @property
    def authoritative(self) -> bool:
        return bool(self.flags & 0x0400)

    @property
    def truncated(self) -> bool:
        return bool(self.flags & 0x0200)


def read(message: bytes) -> Response:
    """Parses a whole message; raises MalformedMessage."""
    try:
        return _read(message)
    except IndexError as error:
        raise MalformedMessage("the message is truncated") from error


def _read(message: bytes) -> Response:
    names_by_offset: dict[int, bytes] = {}
    flags, questions, *counts = (_number(message, at) for at in range(2, 12, 2))
    at = 12
    for _ in range(questions):
        at = _name(message, at, names_by_offset)[1] + 4
    question = message[12:at]
    sections: list[list[Records]] = []
    opt: Opt | None = None
    extended_code = 0
    duplicates = False
    for count in counts:
        sets: dict[tuple[bytes, int, int, int], list[bytes]] = {}
        for _ in range(count):
            owner, at = _name(message, at, names_by_offset)
            type_ = _number(message, at)
            class_ = _number(message, at + 2)
            length = _number(message, at + 8)
            start = at + 10
            end = at + 10 + length
            if type_ == OPT:
                if opt or owner != b"\0" or len(sections) < 2:
                    raise MalformedMessage("unexpected OPT record")
                extended_code = message[at + 4]
                opt = Opt(class_, message[at + 5], _number(message, at + 6), _options(message[start:end]))
            else:
                key = (owner, type_, class_, int.from_bytes(message[at + 4 : at + 8]))
                sets.setdefault(key, []).append(_data(message, type_, start, end, names_by_offset))
            at = end
        sections.append([Records(*key, frozenset(data)) for key, data in sets.items()])
        duplicates |= any(len(data) != len(set(data)) for data in sets.values())
    if at != len(message):
        raise MalformedMessage("data after the last record")
    answer, authority, additional = sections
    code = extended_code << 4 | flags & 0x0F
    return Response(
        code, flags & 0xFFF0, question, tuple(answer), frozenset(authority), frozenset(additional), opt, duplicates
    )


def _number(message: bytes, at: int) -> int:
    return message[at] << 8 | message[at + 1]


def _name(message: bytes, at: int, names_by_offset: dict[int, bytes]) -> tuple[bytes, int]:
    """The name at this offset, complete and in lower case, and the offset after it."""
    first = message[at]
    if first == 0:
        return b"\0", at + 1
    if first < 64:
        rest, end = _name(message, at + 1 + first, names_by_offset)
        whole = message[at : at + 1 + first].lower() + rest
        if len(whole) > 255:
            raise MalformedMessage("name too long")
        names_by_offset[at] = whole
        return whole, end
    target = _number(message, at) & 0x3FFF
    if first < 192 or target >= at:
        raise MalformedMessage("invalid compression pointer")
    if target not in names_by_offset:
        _name(message, target, names_by_offset)
    return names_by_offset.get(target, b"\0"), at + 2


def _data(message: bytes, type_: int, start: int, end: int, names_by_offset: dict[int, bytes]) -> bytes:
    if type_ not in NAMES_IN_DATA:
        return message[start:end]
    before, names = NAMES_IN_DATA[type_]
    data = message[start : start + before]
    at = start + before
    for _ in range(names):
        name, at = _name(message, at, names_by_offset)
        data += name
    if at > end:
        raise MalformedMessage("record data ends inside a name")
    return data + message[at:end]


def _options(data: bytes) -> tuple[tuple[int, bytes], ...]:
    options = []
    at = 0
    while at < len(data):
        end = at + 4 + _number(data, at + 2)
        if end > len(data):
            raise MalformedMessage("truncated EDNS option")
        options.append((_number(data, at), data[at + 4 : end]))
        at = end
    return tuple(sorted(options))
