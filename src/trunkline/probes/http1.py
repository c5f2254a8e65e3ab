"""HTTP/1.1 over a connection (RFC 9112), with compressed bodies (RFC 9110 section 8.4).

Some servers send gzip without being asked. Brotli and Zstandard are never requested.
"""

from __future__ import annotations

import asyncio
import zlib
from collections.abc import Callable
from functools import lru_cache
from time import monotonic

import h11

from trunkline.documents.monitors.http import DECODED
from trunkline.documents.monitors.requests import HttpReply, HttpRequest
from trunkline.probes.connection import Connection
from trunkline.probes.errors import BadReply, HungUp, Unfinished
from trunkline.probes.http1_message import Head, body_of, end_of_head, read_head, refuse_other_protocol
from trunkline.reasons.reason import Reason

LONGEST_HEAD = 300 * 1024
"""Maximum number of bytes before the body, including interim responses. It is the limit of curl."""

SWITCHES = 101
"""The status of a response after which the server speaks another protocol."""

Decode = Callable[[bytes, int], bytes]
"""Decodes the next part of a body, into at most the given number of bytes."""

_GZIP, _ZLIB, _RAW = 31, 15, -15
"""The formats as values of zlib's parameter wbits."""


async def exchange(connection: Connection, ask: HttpRequest, headers: list[tuple[str, str]], began: float) -> HttpReply:
    """The final response, with the first `ask.read` bytes of its decoded body, or fewer if they are enough. The latency
    is from `began` to the headers.

    Raises h11.LocalProtocolError if the request is invalid, BadReply if the response is. If this is cancelled after the
    headers have arrived, the cause of the CancelledError is Unfinished.
    """
    if ask.body or ask.method in ("POST", "PUT"):
        headers = [*headers, ("Content-Length", str(len(ask.body)))]
    connection.write(_head(ask.method, ask.target, tuple(headers)) + ask.body)
    reply = _Reply(ask.method, ask.read)
    try:
        while not reply.is_whole:
            reply.take(await connection.read())
            if reply.head and not reply.is_whole and ask.enough(reply.so_far(began)):
                break
    except asyncio.CancelledError as cancelled:
        raise cancelled from (Unfinished(reply.so_far(began)) if reply.head else None)
    return reply.so_far(began)


@lru_cache(4096)
def _head(method: str, target: str, headers: tuple[tuple[str, str], ...]) -> bytes:
    """The encoded request line and headers. Cached, because validating the headers is slow."""
    request = h11.Request(method=method, target=target, headers=list(headers))
    return h11.Connection(h11.CLIENT).send(request) or b""


class _Reply:
    """What has arrived of the response to a request with this method. `read` is the number of needed bytes of its body.

    `head` is that of the final response, None before it is complete.
    """

    def __init__(self, method: str, read: int) -> None:
        self.head: Head | None = None
        self._method = method
        self._read = read
        self._size = 0
        self._data = bytearray()
        self._content = bytearray()

    @property
    def is_whole(self) -> bool:
        """Whether everything that is needed has been received."""
        return self.head is not None and (len(self._content) >= self._read or self._body.is_whole)

    def so_far(self, began: float) -> HttpReply:
        """What has arrived. Call this only when the head is complete."""
        assert self.head
        return HttpReply(self.head.status, self._at - began, self.head.headers, bytes(self._content))

    def take(self, data: bytes) -> None:
        """Adds data; empty data means the end of the connection. Raises BadReply."""
        if not data:
            self._end()
        elif self.head:
            self._take_body(data)
        else:
            self._take_head(data)

    def _take_head(self, data: bytes) -> None:
        """Interim responses are ignored (RFC 9110 section 15.2)."""
        searched = len(self._data)
        self._data += data
        while end := end_of_head(self._data, searched):
            self._require_short_head(end)
            head = read_head(self._data[:end])
            del self._data[:end]
            self._size = self._size + end
            searched = 0
            if head.status == SWITCHES:
                raise BadReply(Reason("http_switches"))
            if head.status >= 200:
                self._begin_body(head)
                return
        refuse_other_protocol(self._data)
        self._require_short_head(len(self._data))

    def _require_short_head(self, more: int) -> None:
        if self._size + more > LONGEST_HEAD:
            raise BadReply(Reason("http_long_head", kib=LONGEST_HEAD // 1024))

    def _begin_body(self, head: Head) -> None:
        self.head = head
        self._at = monotonic()
        if self._read:
            self._body = body_of(head, self._method)
            self._decode = decoder(head.headers.get("content-encoding", ""))
            self._take_body(bytes(self._data))

    def _take_body(self, data: bytes) -> None:
        self._content += self._decode(self._body.take(data), self._read - len(self._content))

    def _end(self) -> None:
        """The server closed the connection. Some end the headers in this way, and curl accepts that too."""
        if not (self._size or self._data):
            raise HungUp(Reason("hung_up"))
        if not self.head and not self._read and b"\n" in self._data:
            self._take_head(b"\n\n")
        elif not self.head or self._body.needs_end:
            raise HungUp(Reason("http_cut_short"))
        else:
            self._body.is_whole = True


def decoder(encoding: str) -> Decode:
    """The decoder for a Content-Encoding. Bodies in unknown encodings are not changed."""
    coding = encoding.strip().lower()
    return _Inflate(coding).decode if coding in DECODED and coding not in ("", "identity") else _unchanged


def only_decoded(accepted: str) -> str:
    """The value of an Accept-Encoding header without the encodings that cannot be decoded here."""
    known = [one.strip() for one in accepted.split(",") if one.partition(";")[0].strip().lower() in DECODED]
    return ", ".join(known) or "identity"


def _unchanged(data: bytes, most: int) -> bytes:
    return data[:most]


class _Inflate:
    """Decodes gzip or deflate. The first bytes show the format, because some servers declare a wrong one."""

    def __init__(self, coding: str) -> None:
        self._coding = coding
        self._start = b""
        self._format = 0
        self._decode: Decode | None = None

    def decode(self, data: bytes, most: int) -> bytes:
        """See Decode."""
        if self._decode is None:
            data, self._start = self._start + data, self._start + data
            if len(data) < 2:
                return b""
            self._decode = self._begin(data)
        return self._decode(data, most)

    def _begin(self, data: bytes) -> Decode:
        """Selects the format. `deflate` means the zlib format, but many servers send raw deflate data."""
        formats = [_GZIP] if data.startswith(b"\x1f\x8b") else [_ZLIB, _RAW] if self._coding == "deflate" else []
        for self._format in formats:
            try:
                zlib.decompressobj(self._format).decompress(data, 1)
            except zlib.error:
                continue
            self._stream = zlib.decompressobj(self._format)
            return self._inflate
        return _unchanged

    def _inflate(self, data: bytes, most: int) -> bytes:
        """Decompresses data. It may have several gzip members (RFC 1952 section 2.2). Invalid data ends the body."""
        found = b""
        try:
            while data and len(found) < most:
                found += self._stream.decompress(data, most - len(found))
                if not self._stream.eof:
                    break
                data = self._stream.unused_data
                self._stream = zlib.decompressobj(self._format)
        except zlib.error:
            self._decode = lambda data, most: b""
        return found
