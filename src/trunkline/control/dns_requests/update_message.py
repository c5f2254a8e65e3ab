"""Reads dynamic updates. Malformed ones are refused before anything is executed (RFC 2136 sections 3.2 and 3.4.1)."""

from __future__ import annotations

import struct
from collections.abc import Iterator
from typing import NamedTuple

import dns.message
import dns.rdatatype
import dns.wire
from dns.rcode import Rcode
from dns.rdataclass import RdataClass
from dns.rdatatype import RdataType
from dns.update import UpdateMessage

from trunkline.control.dns_requests.message import HEADER, question_of
from trunkline.errors import TrunklineError
from trunkline.reasons.reason import text


class UpdateRefused(TrunklineError):
    """A refused update, which changes nothing. The message is for the operator: clients only get the response code."""

    def __init__(self, rcode: Rcode, message: str, remedy: str = "") -> None:
        super().__init__(text(message, remedy))
        self.rcode = rcode


class _Head(NamedTuple):
    """The fields between the name and the data of a record."""

    type: int
    rdclass: int
    ttl: int
    length: int


def read_update(message: bytes) -> UpdateMessage:
    """Raises UpdateRefused, or dnspython's errors for a message that cannot be parsed."""
    question = question_of(message)
    zone_class = question[-2:]
    if zone_class != RdataClass.IN.to_bytes(2):
        raise UpdateRefused(Rcode.NOTAUTH, "the zone is not of class IN")
    # The records are checked in wire format, because dnspython does not keep the TTL of records without data.
    parser = dns.wire.Parser(message, HEADER + len(question))
    prerequisite_count, update_count = struct.unpack_from("!HH", message, 6)  # PRCOUNT and UPCOUNT in the header
    is_valid = all(_is_prerequisite(head) for head in _heads(parser, prerequisite_count))
    is_valid = is_valid and all(_is_update(head) for head in _heads(parser, update_count))
    if not is_valid:
        raise UpdateRefused(Rcode.FORMERR, "a record has a type, class, TTL or data that updates cannot have")
    update = dns.message.from_wire(message, keyring=False)
    assert isinstance(update, UpdateMessage)
    return update


def _heads(parser: dns.wire.Parser, count: int) -> Iterator[_Head]:
    for _ in range(count):
        parser.get_name(decompress=True)
        head = _Head(*parser.get_struct("!HHIH"))
        parser.get_bytes(head.length)
        yield head


def _is_prerequisite(head: _Head) -> bool:
    return head.ttl == 0 and (head.rdclass == RdataClass.IN or _is_without_data(head))


def _is_update(head: _Head) -> bool:
    is_record = head.type != RdataType.NONE and not dns.rdatatype.is_metatype(RdataType.make(head.type))
    match head.rdclass:
        case RdataClass.IN:
            return is_record
        case RdataClass.NONE:
            return is_record and head.ttl == 0
    return head.ttl == 0 and _is_without_data(head) and (is_record or head.type == RdataType.ANY)


def _is_without_data(head: _Head) -> bool:
    return head.rdclass in (RdataClass.ANY, RdataClass.NONE) and head.length == 0
