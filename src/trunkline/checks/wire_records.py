"""Splits a DNS message into its records (RFC 1035 section 4.1), without parsing their data.

dnspython takes several times as long, and a node with 1,000 flattened names reads 30,000 responses a minute.
"""

import struct
from typing import NamedTuple

import dns.exception
import dns.name
from dns.rdataclass import RdataClass

MAX_NAME_BYTES = 255

_HEADER = struct.Struct(">2xHHHHH")  # the ID is skipped; flags, and the number of entries in each of four sections
_QUESTION_TAIL = struct.Struct(">HH")  # type, class
_RECORD_TAIL = struct.Struct(">HHIH")  # type, class, TTL, length of the data

_MAX_LABEL_BYTES = 63
_POINTER = 0xC0  # a length byte of at least this value begins a compression pointer


class WireQuestion(NamedTuple):
    """A question. Its `name` is in wire format, in lower case and without compression."""

    name: bytes
    type: int
    class_: int


class WireRecord(NamedTuple):
    """A record. Its `name` has the same form as in WireQuestion. `offset` is where its data begins in the message."""

    name: bytes
    type: int
    class_: int
    ttl: int
    data: bytes
    offset: int

    def has_type(self, type_: int) -> bool:
        """Whether this is a record of that type, in the class IN."""
        return self.type == type_ and self.class_ == RdataClass.IN


class WireMessage(NamedTuple):
    """The flags and the sections of a message."""

    flags: int
    questions: list[WireQuestion]
    answer: list[WireRecord]
    authority: list[WireRecord]
    additional: list[WireRecord]


def split_message(wire: bytes) -> WireMessage:
    """Splits a message into its flags and sections. Raises dnspython's FormError if the message is invalid."""
    try:
        flags, question_count, *record_counts = _HEADER.unpack_from(wire)
        offset = _HEADER.size
        questions = []
        for _ in range(question_count):
            name, offset = read_name(wire, offset)
            questions.append(WireQuestion(name, *_QUESTION_TAIL.unpack_from(wire, offset)))
            offset += _QUESTION_TAIL.size
        sections: list[list[WireRecord]] = [[], [], []]
        for section, count in zip(sections, record_counts, strict=True):
            for _ in range(count):
                record, offset = _read_record(wire, offset)
                section.append(record)
    except struct.error:
        raise dns.exception.FormError from None
    if offset != len(wire):
        raise dns.exception.FormError
    return WireMessage(flags, questions, *sections)


def read_name(wire: bytes, offset: int) -> tuple[bytes, int]:
    """The name at an offset, in lower case and without compression, and the offset that follows it."""
    name = b""
    end = None  # the offset after the first pointer, which is where the name ends in the message
    pointer_limit = offset  # each pointer must lead further back than the previous one, so there are no loops
    while offset < len(wire) and len(name) < MAX_NAME_BYTES:
        length = wire[offset]
        if length == 0:
            return name.lower() + b"\0", end or offset + 1
        if length <= _MAX_LABEL_BYTES:
            name += wire[offset : offset + 1 + length]
            offset += 1 + length
            continue
        if length < _POINTER:
            raise dns.name.BadLabelType
        end = end or offset + 2
        offset = int.from_bytes(wire[offset : offset + 2]) & 0x3FFF
        if offset >= pointer_limit:
            raise dns.name.BadPointer
        pointer_limit = offset
    raise dns.exception.FormError


def _read_record(wire: bytes, offset: int) -> tuple[WireRecord, int]:
    """The record at an offset, and the offset that follows it."""
    name, offset = read_name(wire, offset)
    type_, class_, ttl, length = _RECORD_TAIL.unpack_from(wire, offset)
    start = offset + _RECORD_TAIL.size
    end = start + length
    return WireRecord(name, type_, class_, ttl, wire[start:end], start), end
