"""Signatures of requests and their responses (TSIG, RFC 8945).

A request is verified before its records are parsed, and without dnspython, which takes ten times as long: so forged
ones cost little.

Every response to a signed query is signed (RFC 8945 section 5.3). Secondary servers compare serials with such queries,
and some resolvers sign all that they send to a server. They accept no other responses.
"""

from __future__ import annotations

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
from trunkline.documents.dns_name import text_to_wire
from trunkline.documents.zones.primaries import TsigKey
from trunkline.documents.zones.zone import Zone
from trunkline.node.node import Node

_ANY_CLASS_NO_TTL = b"\0\xff\0\0\0\0"

_RECORD = struct.Struct("!H6sH")
"""Type, class with TTL, and length, between the name and the data of the record."""

_TIME, _SIZE, _END = struct.Struct("!6sH"), struct.Struct("!H"), struct.Struct("!HHH")
"""Time and fudge; the length of the MAC, which follows; original ID, error and the length of the other data."""

_OPT = b"\0" + int(RdataType.OPT).to_bytes(2)

_EXTENDED_CODE = 5
"""The offset of the upper bits of the response code in an OPT record."""


class NotAccepted(Exception):
    """A request with an invalid signature, or that is no DNS message. The argument is the code of the error, such as
    BADKEY; `response` is the message that says so to the client."""

    def __init__(self, code: Rcode, response: bytes) -> None:
        super().__init__(dns.rcode.to_text(code, tsig=True))
        self.response = response


class _Tsig(NamedTuple):
    """A TSIG record. Names are in wire format and lower case, as in the digest. `time` is in seconds since 1970."""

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
        return _TIME.pack(self.time.to_bytes(6), self.fudge)

    @property
    def variables(self) -> bytes:
        """What the digest has after the message."""
        end = struct.pack("!HH", self.error, len(self.other)) + self.other
        return self.name + _ANY_CLASS_NO_TTL + self.algorithm + self.timers + end

    def added_to(self, message: bytes) -> bytes:
        """The message with this record."""
        mac = _SIZE.pack(len(self.mac)) + self.mac
        end = _END.pack(int.from_bytes(message[:2]), self.error, len(self.other)) + self.other
        data = self.algorithm + self.timers + mac + end
        head = self.name + _RECORD.pack(RdataType.TSIG, _ANY_CLASS_NO_TTL, len(data))
        return _with_count(message, 1) + head + data


class Signature:
    """A valid signature of a request. Its responses are signed with the same key. `size` is that of the TSIG record in
    bytes, the same in both."""

    def __init__(self, key: TsigKey, request: _Tsig, size: int, clock: Callable[[], float] = time.time) -> None:
        self.key = key
        self.size = size
        self._tsig = request._replace(error=0, other=b"")
        self._clock = clock
        self._is_first = True

    def sign(self, response: bytes) -> bytes:
        """The response with its signature. Call this for each message of a response, in order."""
        tsig = self._tsig._replace(time=int(self._clock()))
        variables = tsig.variables if self._is_first else tsig.timers
        mac = _digest(self.key, _SIZE.pack(len(tsig.mac)), tsig.mac, response, variables)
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
    """The signature of a request, None if it has none. Raises NotAccepted, with the OPT record `opt` in the response.

    Afterwards `dns.message.from_wire(request, keyring=False)` parses the request. Several keys may have the same name.
    """
    try:
        start = last_record(request)
        tsig = None if start is None else _read(request, start)
    except (DNSException, IndexError, struct.error, ValueError):
        raise NotAccepted(Rcode.FORMERR, error_response(request, Rcode.FORMERR)) from None
    if start is None or tsig is None:
        return None
    refusal = tsig._replace(mac=b"", other=b"")
    answer = error_response(request, Rcode.NOTAUTH, opt)
    named = [one for one in keys if _names_of(one) == (tsig.name, tsig.algorithm)]
    if not named:
        raise NotAccepted(Rcode.BADKEY, refusal._replace(error=Rcode.BADKEY).added_to(answer))
    signed = _SIZE.pack(tsig.original_id) + _with_count(request[:start], -1)[2:]
    key = next((one for one in named if hmac.compare_digest(_digest(one, signed, tsig.variables), tsig.mac)), None)
    if key is None:
        raise NotAccepted(Rcode.BADSIG, refusal._replace(error=Rcode.BADSIG).added_to(answer))
    if abs(tsig.time - (now := int(clock()))) > tsig.fudge:
        # Signed at the time of the client, so that it can verify this.
        late = refusal._replace(error=Rcode.BADTIME, other=now.to_bytes(6))
        mac = _digest(key, _SIZE.pack(len(tsig.mac)), tsig.mac, answer, late.variables)
        raise NotAccepted(Rcode.BADTIME, late._replace(mac=mac).added_to(answer))
    return Signature(key, tsig, len(request) - start, clock)


def _read(message: bytes, start: int) -> _Tsig | None:
    """The record there; None if it is no signature."""
    at = after_name(message, start)
    type_, _, size = _RECORD.unpack_from(message, at)
    if type_ != RdataType.TSIG:
        return None
    algorithm = at + _RECORD.size
    timers = after_name(message, algorithm)
    signed_at, fudge = _TIME.unpack_from(message, timers)
    mac = timers + _TIME.size + _SIZE.size
    end = mac + _SIZE.unpack_from(message, mac - _SIZE.size)[0]
    original_id, error, length = _END.unpack_from(message, end)
    other = message[end + _END.size :]
    if not len(other) == length == size - (end + _END.size - algorithm):
        raise ValueError
    names = _name(message, start), _name(message, algorithm)
    return _Tsig(*names, int.from_bytes(signed_at), fudge, message[mac:end], original_id, error, other)


def last_record(message: bytes) -> int | None:
    """Where the last record of the additional section begins, None if that is empty."""
    questions, *records = struct.unpack_from("!HHHH", message, 4)
    at = HEADER
    for _ in range(questions):
        at = after_name(message, at) + 4
    if not records[-1]:
        return None
    for _ in range(sum(records) - 1):
        fields = after_name(message, at)
        at = fields + 10 + int.from_bytes(message[fields + 8 : fields + 10])
    return at


def _name(message: bytes, at: int) -> bytes:
    end = at
    while length := message[end]:
        if length >= 0xC0:
            return dns.name.from_wire(message, at)[0].to_digestable()
        end += length + 1
    return message[at : end + 1].lower()


@lru_cache(1024)
def _names_of(key: TsigKey) -> tuple[bytes, bytes]:
    """Those of the key and its algorithm, as in `_Tsig`."""
    return text_to_wire(key.name), key_of(key).algorithm.to_digestable()


def _digest(key: TsigKey, *parts: bytes) -> bytes:
    return hmac.digest(b64decode(key.secret), b"".join(parts), key.algorithm.removeprefix("hmac-"))


def _with_count(message: bytes, more: int) -> bytes:
    """The message with another number of additional records."""
    count = int.from_bytes(message[10:HEADER]) + more
    return message[:10] + count.to_bytes(2) + message[HEADER:]


class Keys:
    """Those of all zones of a node. A client signs queries for each zone with the same key, so any of them is valid for
    every query; what it permits is another question."""

    def __init__(self, node: Node) -> None:
        self._node = node
        self._zones: Mapping[str, Zone] = {}
        self._known: Sequence[TsigKey] = ()

    @property
    def known(self) -> Sequence[TsigKey]:
        """All keys."""
        if (zones := self._node.config.zones) is not self._zones:
            keys = (key for zone in zones.values() for key in (zone.tsig, *(one.key for one in zone.updates)) if key)
            self._zones = zones
            self._known = tuple(dict.fromkeys(keys))
        return self._known

    def sign(self, query: bytes, response: bytes) -> bytes:
        """The response with a signature if the query has one, or an error if that is invalid."""
        try:
            signature = verify(query, self.known, opt=_opt_of(response))
        except NotAccepted as refused:
            return refused.response
        return signature.sign(response) if signature else response


def _opt_of(response: bytes) -> bytes:
    """The OPT record, which is the last one if there is any, for a response with another code."""
    start = last_record(response)
    opt = b"" if start is None else response[start:]
    return opt[:_EXTENDED_CODE] + b"\0" + opt[_EXTENDED_CODE + 1 :] if opt.startswith(_OPT) else b""
