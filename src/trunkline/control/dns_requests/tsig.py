"""Signatures of requests and their responses (TSIG, RFC 8945).

This module does not use dnspython's TSIG, because that is too slow. Signatures are computed in the event loop, which
also runs the health checks, and any client can send forged signatures. Verifying a query and signing its response takes
60 µs here, 190 µs with the functions of `dns.tsig` and 1,000 µs with `dns.message` (dnspython 2.9, processor time in
the same run). At a thousand signed queries a second, that is 6 %, 19 % or all of the event loop's time. The requests
that this node itself sends are rare, so dnspython signs those.

Every response to a signed query is signed (RFC 8945 section 5.3). Secondary servers send signed queries to compare
serials, and some resolvers sign all their queries to a server. Neither accepts an unsigned response.
"""

import hmac
import struct
import time
from base64 import b64decode
from collections.abc import Callable, Iterable, Mapping, Sequence
from functools import lru_cache
from typing import NamedTuple

import dns.name
import dns.rcode
import dns.tsig
from dns.exception import DNSException
from dns.rcode import Rcode
from dns.rdatatype import RdataType

from trunkline.control.dns_requests.message import HEADER, after_name, error_response
from trunkline.documents.values.dns_name import text_to_wire
from trunkline.documents.zones.primaries import TsigKey
from trunkline.documents.zones.zone import Zone
from trunkline.node.storage.store_session import StoreSession

_ANY_CLASS_NO_TTL = b"\0\xff\0\0\0\0"

_RECORD = struct.Struct("!H6sH")
"""The three fields between the name and the data of a record: the type, then class and TTL as one field of six bytes,
then the length of the data."""

_TIMERS = struct.Struct("!6sH")
"""The time of the signature, and the fudge: the seconds by which the receiver's clock may differ."""

_UINT16 = struct.Struct("!H")

_TRAILER = struct.Struct("!HHH")
"""The fields of a TSIG record after the MAC: the original ID, the error, and the length of the field "other data"."""

_OPT = b"\0" + int(RdataType.OPT).to_bytes(2)
"""The start of an OPT record: the root name and the type."""

_ARCOUNT = 10
"""The offset of the number of additional records, which is the last field of the header."""

_EXTENDED_CODE = 5
"""The offset of the upper bits of the response code in an OPT record."""


class NotAccepted(Exception):
    """Raised for a request that has an invalid signature or is malformed. The exception's text is the name of the
    error, such as BADKEY. `response` is the DNS message that reports the error to the client."""

    def __init__(self, code: Rcode, response: bytes) -> None:
        super().__init__(dns.rcode.to_text(code, tsig=True))
        self.response = response


class _Tsig(NamedTuple):
    """A TSIG record. Names are in wire format and lower case, as the MAC needs them. `time` is seconds since 1970."""

    name: bytes
    algorithm: bytes
    time: int
    fudge: int
    mac: bytes = b""
    original_id: int = 0
    error: int = 0
    other: bytes = b""

    @property
    def timers(self) -> bytes:
        return _TIMERS.pack(self.time.to_bytes(6), self.fudge)

    @property
    def variables(self) -> bytes:
        """The fields that follow the message in the digest (RFC 8945 section 4.3.3)."""
        error_and_other = struct.pack("!HH", self.error, len(self.other)) + self.other
        return self.name + _ANY_CLASS_NO_TTL + self.algorithm + self.timers + error_and_other

    def added_to(self, message: bytes) -> bytes:
        """The message with this record appended to its additional section."""
        mac = _with_length(self.mac)
        message_id = int.from_bytes(message[:2])
        trailer = _TRAILER.pack(message_id, self.error, len(self.other)) + self.other
        data = self.algorithm + self.timers + mac + trailer
        head = self.name + _RECORD.pack(RdataType.TSIG, _ANY_CLASS_NO_TTL, len(data))
        return _add_to_count(message, 1) + head + data


class Signature:
    """The verified signature of a request. Its method `sign` signs the responses with the same key.

    `size` is the length of the TSIG record in bytes. That length is the same in request and response.
    """

    def __init__(self, key: TsigKey, request: _Tsig, size: int, clock: Callable[[], float] = time.time) -> None:
        self.key = key
        self.size = size
        self._tsig = request._replace(error=0, other=b"")
        self._clock = clock
        self._is_first = True

    def sign(self, response: bytes) -> bytes:
        """The response with its signature. Call this for each message of a response, in order."""
        tsig = self._tsig._replace(time=int(self._clock()))
        # Each MAC covers the previous MAC, the message, and fields of the TSIG record. After the first message, those
        # fields are only the timers (RFC 8945 section 5.3.1).
        variables = tsig.variables if self._is_first else tsig.timers
        mac = _digest(self.key, _with_length(tsig.mac), response, variables)
        self._tsig = tsig._replace(mac=mac)
        self._is_first = False
        return self._tsig.added_to(response)


def key_of(key: TsigKey) -> dns.tsig.Key:
    """The key in the form that dnspython needs."""
    algorithm = dns.tsig.HMAC_MD5 if key.algorithm == "hmac-md5" else dns.name.from_text(key.algorithm)
    return dns.tsig.Key(dns.name.from_text(key.name), key.secret, algorithm)


def verify(
    request: bytes, keys: Iterable[TsigKey], clock: Callable[[], float] = time.time, *, opt: bytes = b""
) -> Signature | None:
    """Verifies the signature of a request. Returns None if the request is not signed. Raises NotAccepted if the
    signature is invalid; the response in that exception then has the OPT record `opt`.

    Several `keys` may have the same name. To parse a verified request, use `dns.message.from_wire(request,
    keyring=False)`, which does not verify it again.
    """
    try:
        start = last_record(request)
        tsig = None if start is None else _read(request, start)
    except DNSException, IndexError, struct.error, ValueError:
        raise NotAccepted(Rcode.FORMERR, error_response(request, Rcode.FORMERR)) from None
    if start is None or tsig is None:
        return None
    unsigned_tsig = tsig._replace(mac=b"", other=b"")
    refusal = error_response(request, Rcode.NOTAUTH, opt)
    candidates = [key for key in keys if _names_of(key) == (tsig.name, tsig.algorithm)]
    if not candidates:
        raise NotAccepted(Rcode.BADKEY, unsigned_tsig._replace(error=Rcode.BADKEY).added_to(refusal))
    without_signature = _add_to_count(request[:start], -1)
    key = _signing_key(candidates, without_signature, tsig)
    if key is None:
        raise NotAccepted(Rcode.BADSIG, unsigned_tsig._replace(error=Rcode.BADSIG).added_to(refusal))
    now = int(clock())
    if abs(tsig.time - now) > tsig.fudge:
        # The response keeps the client's time, so that the client can verify it. This node's time goes in `other`.
        badtime_tsig = unsigned_tsig._replace(error=Rcode.BADTIME, other=now.to_bytes(6))
        mac = _digest(key, _with_length(tsig.mac), refusal, badtime_tsig.variables)
        raise NotAccepted(Rcode.BADTIME, badtime_tsig._replace(mac=mac).added_to(refusal))
    return Signature(key, tsig, size=len(request) - start, clock=clock)


def _signing_key(candidates: Iterable[TsigKey], message: bytes, tsig: _Tsig) -> TsigKey | None:
    """The key among the candidates that has signed a message, or None. `message` must be without its TSIG record."""
    as_signed = _UINT16.pack(tsig.original_id) + message[2:]  # the message with the ID that it had when it was signed
    for key in candidates:
        if hmac.compare_digest(_digest(key, as_signed, tsig.variables), tsig.mac):
            return key
    return None


def _read(message: bytes, start: int) -> _Tsig | None:
    """Parses the record at the offset `start`; None if it is not a TSIG record. Raises an error if it is malformed."""
    fields_at = after_name(message, start)
    type_, _, data_length = _RECORD.unpack_from(message, fields_at)
    if type_ != RdataType.TSIG:
        return None
    algorithm_at = fields_at + _RECORD.size
    timers_at = after_name(message, algorithm_at)
    signed_at, fudge = _TIMERS.unpack_from(message, timers_at)
    (mac_length,) = _UINT16.unpack_from(message, timers_at + _TIMERS.size)
    mac_at = timers_at + _TIMERS.size + _UINT16.size
    trailer_at = mac_at + mac_length
    original_id, error, other_length = _TRAILER.unpack_from(message, trailer_at)
    other = message[trailer_at + _TRAILER.size :]
    if len(other) != other_length or algorithm_at + data_length != len(message):
        raise ValueError  # the TSIG record must end exactly where the message ends
    name = _name(message, start)
    algorithm = _name(message, algorithm_at)
    mac = message[mac_at:trailer_at]
    return _Tsig(name, algorithm, int.from_bytes(signed_at), fudge, mac, original_id, error, other)


def last_record(message: bytes) -> int | None:
    """The offset of the last record of the additional section; None if that section is empty."""
    # The four counts follow the ID and the flags.
    questions, answers, authorities, additionals = struct.unpack_from("!HHHH", message, 4)
    offset = HEADER
    for _ in range(questions):
        offset = after_name(message, offset) + 4  # type and class
    if not additionals:
        return None
    for _ in range(answers + authorities + additionals - 1):
        data_at = after_name(message, offset) + _RECORD.size
        data_length = int.from_bytes(message[data_at - 2 : data_at])
        offset = data_at + data_length
    return offset


def _name(message: bytes, start: int) -> bytes:
    """The name at that offset, uncompressed and in lower case."""
    end = start
    while length := message[end]:
        if length >= 0xC0:  # a pointer to the rest of the name
            name, _ = dns.name.from_wire(message, start)
            return name.to_digestable()
        end += length + 1
    return message[start : end + 1].lower()


@lru_cache(1024)
def _names_of(key: TsigKey) -> tuple[bytes, bytes]:
    """The names of the key and of its algorithm, as in `_Tsig`."""
    return text_to_wire(key.name), key_of(key).algorithm.to_digestable()


def _digest(key: TsigKey, *parts: bytes) -> bytes:
    return hmac.digest(b64decode(key.secret), b"".join(parts), key.algorithm.removeprefix("hmac-"))


def _with_length(mac: bytes) -> bytes:
    return _UINT16.pack(len(mac)) + mac


def _add_to_count(message: bytes, difference: int) -> bytes:
    """The message with `difference` added to the number of additional records in its header."""
    count = int.from_bytes(message[_ARCOUNT:HEADER]) + difference
    return message[:_ARCOUNT] + count.to_bytes(2) + message[HEADER:]


class Keys:
    """The TSIG keys of all zones of a node. A client may sign its queries for all zones with the same key, so any of
    the keys is accepted for any query. What a key permits is checked elsewhere."""

    def __init__(self, documents: StoreSession) -> None:
        self._documents = documents
        self._zones: Mapping[str, Zone] = {}
        self._known: Sequence[TsigKey] = ()

    @property
    def known(self) -> Sequence[TsigKey]:
        """The keys of all zones. They are collected again only when the zones have changed."""
        zones = self._documents.config.zones
        if zones is not self._zones:
            self._zones = zones
            self._known = _keys_of(zones.values())
        return self._known

    def sign(self, query: bytes, response: bytes) -> bytes:
        """Signs the response if the query is signed. If the query's signature is invalid, returns an error response
        instead."""
        try:
            signature = verify(query, self.known, opt=_opt_of(response))
        except NotAccepted as refused:
            return refused.response
        return signature.sign(response) if signature else response


def _keys_of(zones: Iterable[Zone]) -> Sequence[TsigKey]:
    """The keys for transfers and updates, each once."""
    keys = []
    for zone in zones:
        if zone.tsig:
            keys.append(zone.tsig)
        keys += [permission.key for permission in zone.updates]
    return tuple(dict.fromkeys(keys))


def _opt_of(response: bytes) -> bytes:
    """The OPT record of a response, with the upper bits of the response code cleared; empty if there is none."""
    start = last_record(response)
    if start is None or not response.startswith(_OPT, start):
        return b""
    opt = response[start:]
    return opt[:_EXTENDED_CODE] + b"\0" + opt[_EXTENDED_CODE + 1 :]
