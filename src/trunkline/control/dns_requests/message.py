"""Reads the header and question of a DNS message. Parsing whole messages with dnspython takes ten times as long, and
most messages of a flood can be refused by their start alone."""

import struct

import dns.exception
import dns.name
from dns.opcode import Opcode
from dns.rcode import Rcode
from dns.rdatatype import RdataType

from trunkline.documents.values.dns_name import to_text
from trunkline.snapshot.snapshot import RequestKinds

HEADER = 12
"""The length of the header, after which the question begins."""

_TYPE_AND_CLASS_SIZE = 4
"""Bytes that follow the name in a question."""

# Bits in the third byte of the header.
_RESPONSE = 0x80
_OPCODE = 0x78
_RECURSION_DESIRED = 0x01

_BY_OPCODE: dict[int, RequestKinds] = {Opcode.NOTIFY: RequestKinds.NOTIFY, Opcode.UPDATE: RequestKinds.UPDATE}


def kind_of(message: bytes) -> RequestKinds:
    """The kind of request; NONE for everything that the engine answers."""
    if len(message) < HEADER or message[2] & _RESPONSE:
        return RequestKinds.NONE
    opcode = (message[2] & _OPCODE) >> 3  # the three lowest bits of that byte are flags
    if opcode != Opcode.QUERY:
        return _BY_OPCODE.get(opcode, RequestKinds.NONE)
    question = question_of(message)
    type_ = int.from_bytes(question[-4:-2]) if question else 0  # a question ends with type and class, two bytes each
    return RequestKinds.TRANSFER if type_ in (RdataType.AXFR, RdataType.IXFR) else RequestKinds.NONE


def rcode_of(message: bytes) -> int:
    """The response code in the header."""
    return message[3] & 0x0F


def question_of(message: bytes) -> bytes:
    """The question of a message, in wire format. Empty unless the message has exactly one question, and that question
    is well-formed. In an UPDATE, the question holds the name of the zone."""
    try:
        _, name_length = dns.name.from_wire(message, HEADER)
    except dns.exception.DNSException:
        return b""
    question_length = name_length + _TYPE_AND_CLASS_SIZE
    question = message[HEADER : HEADER + question_length]
    is_complete = len(question) == question_length
    is_only_question = message[4:6] == b"\0\1"  # QDCOUNT is 1
    return question if is_complete and is_only_question else b""


def after_name(message: bytes, offset: int) -> int:
    """The offset of the first byte after the name that begins at `offset`. Raises IndexError if the name is cut off."""
    while length := message[offset]:
        if length >= 0xC0:  # a pointer to the rest of the name
            return offset + 2
        offset += length + 1
    return offset + 1


def zone_of(message: bytes) -> str | None:
    """The name in the question, spelled as zone names are in documents; None if the question is malformed."""
    if not question_of(message):
        return None
    name, _ = dns.name.from_wire(message, HEADER)
    return to_text(name)


def error_response(message: bytes, rcode: Rcode, opt: bytes = b"") -> bytes:
    """A response to `message` that has no records, except for the OPT record `opt`. `message` must have a complete
    header."""
    question = question_of(message)
    copied_flags = message[2] & (_OPCODE | _RECURSION_DESIRED)
    flags = bytes([_RESPONSE | copied_flags, rcode])
    question_count = 1 if question else 0
    additional_count = 1 if opt else 0
    counts = struct.pack("!HHHH", question_count, 0, 0, additional_count)  # no answer and authority records
    message_id = message[:2]
    return message_id + flags + counts + question + opt
