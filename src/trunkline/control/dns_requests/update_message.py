"""Reads dynamic updates. Malformed ones are refused before anything is executed (RFC 2136 sections 3.2 and 3.4.1)."""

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


class _RecordHeader(NamedTuple):
    """The fields between the name and the data of a record."""

    type: int
    rdclass: int
    ttl: int
    length: int


def read_update(message: bytes) -> UpdateMessage:
    """Parses and checks an update. Raises UpdateRefused, or an error of dnspython if the message cannot be parsed."""
    question = question_of(message)
    zone_class = question[-2:]  # a question ends with the class
    if zone_class != RdataClass.IN.to_bytes(2):
        raise UpdateRefused(Rcode.NOTAUTH, "the zone is not of class IN")
    # The records are checked in wire format, because dnspython does not keep the TTL of records without data.
    parser = dns.wire.Parser(message, HEADER + len(question))
    prerequisite_count, update_count = struct.unpack_from("!HH", message, 6)  # PRCOUNT and UPCOUNT in the header
    is_valid = all(_is_prerequisite(header) for header in _record_headers(parser, prerequisite_count))
    is_valid = is_valid and all(_is_update(header) for header in _record_headers(parser, update_count))
    if not is_valid:
        raise UpdateRefused(Rcode.FORMERR, "a record has a type, class, TTL or data that updates cannot have")
    update = dns.message.from_wire(message, keyring=False)
    assert isinstance(update, UpdateMessage)
    return update


def _record_headers(parser: dns.wire.Parser, count: int) -> Iterator[_RecordHeader]:
    for _ in range(count):
        parser.get_name(decompress=True)
        header = _RecordHeader(*parser.get_struct("!HHIH"))
        parser.get_bytes(header.length)
        yield header


def _is_prerequisite(header: _RecordHeader) -> bool:
    """Whether a record is valid in the prerequisite section (RFC 2136 section 2.4)."""
    return header.ttl == 0 and (header.rdclass == RdataClass.IN or _is_without_data(header))


def _is_update(header: _RecordHeader) -> bool:
    """Whether a record is valid in the update section (RFC 2136 section 2.5)."""
    is_data_type = header.type != RdataType.NONE and not dns.rdatatype.is_metatype(RdataType.make(header.type))
    match header.rdclass:
        case RdataClass.IN:  # adds a record
            return is_data_type
        case RdataClass.NONE:  # deletes a record
            return is_data_type and header.ttl == 0
    # Class ANY deletes a record set, or with the type ANY all records of a name.
    return header.ttl == 0 and _is_without_data(header) and (is_data_type or header.type == RdataType.ANY)


def _is_without_data(header: _RecordHeader) -> bool:
    return header.rdclass in (RdataClass.ANY, RdataClass.NONE) and header.length == 0
