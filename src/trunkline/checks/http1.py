"""HTTP/1.1 over a connection (RFC 9112), with compressed bodies (RFC 9110 section 8.4).

Some servers send gzip without being asked. Brotli and Zstandard are never requested.
"""

import asyncio
import zlib
from collections.abc import Callable
from functools import lru_cache
from time import monotonic

import h11

from trunkline.checks.connection import Connection
from trunkline.checks.errors import BadReply, BrokenBody, HungUp, Unfinished
from trunkline.checks.http1_message import Head, body_of, end_of_head, read_head, refuse_other_protocol
from trunkline.documents.monitors.http import DECODED
from trunkline.documents.monitors.requests import CheckCost, HttpReply, HttpRequest
from trunkline.reasons.reason import Reason

MAX_HEAD_BYTES = 300 * 1024
"""Maximum number of bytes before the body, including interim responses. It is the limit of curl."""

SWITCHING_PROTOCOLS = 101
"""The status of a response after which the server speaks another protocol."""

TCP_BYTES = 250
"""About what a server sends to open and close a connection, with the headers of its first packets."""

UNREAD_BYTES = 20_000
"""About how much more of a long body is under way when a check closes the connection."""

Decode = Callable[[bytes, int], bytes]
"""Decodes the next part of a body, into at most the given number of bytes."""

# The formats of compressed data, as values of zlib's parameter wbits.
_GZIP = 31
_ZLIB = 15
_RAW = -15

_GZIP_MAGIC = b"\x1f\x8b"
"""The first bytes of gzip data (RFC 1952 section 2.3.1)."""


async def exchange(
    connection: Connection, request: HttpRequest, headers: list[tuple[str, str]], began: float
) -> HttpReply:
    """The final response, with the first `request.read` bytes of its decoded body.

    If none are to be read, it waits for `request.awaited` bytes. Reading stops earlier if `request.enough` accepts what
    has arrived. The latency is from `began` to the headers.

    Raises h11.LocalProtocolError if the request is invalid, and BadReply or BrokenBody if the response is. If the call
    is cancelled after the headers have arrived, the CancelledError has an Unfinished exception as its cause.
    """
    if request.body or request.method in ("POST", "PUT"):
        headers = [*headers, ("Content-Length", str(len(request.body)))]
    connection.write(_encode_head(request.method, request.target, tuple(headers)) + request.body)
    reply = _Reply(request.method, request.read, request.awaited)
    try:
        while not reply.is_whole:
            reply.take(await _read(connection, reply))
            if reply.head and not reply.is_whole and request.enough(reply.so_far(began)):
                break
    except asyncio.CancelledError as cancelled:
        cause = Unfinished(reply.so_far(began)) if reply.head else None
        raise cancelled from cause
    except (BadReply, OSError) as error:
        if reply.head:
            raise BrokenBody from error
        raise
    return reply.so_far(began)


async def _read(connection: Connection, reply: _Reply) -> bytes:
    try:
        return await connection.read()
    except OSError:
        if reply.may_end_abruptly:
            return b""
        raise


@lru_cache(4096)
def _encode_head(method: str, target: str, headers: tuple[tuple[str, str], ...]) -> bytes:
    """The encoded request line and headers. Cached, because validating the headers is slow."""
    request = h11.Request(method=method, target=target, headers=list(headers))
    return h11.Connection(h11.CLIENT).send(request) or b""


class _Reply:
    """The part of a response that has arrived. `method` is the request's; `read` is how many body bytes are needed,
    and `awaited` how many have to arrive.

    `head` is the head of the final response; None until it is complete.
    """

    def __init__(self, method: str, read: int, awaited: int) -> None:
        self.head: Head | None = None
        self._head_bytes = b""
        self._method = method
        self._needed = read
        self._awaited = awaited
        self._body_size = 0
        self._parsed_size = 0
        self._data = bytearray()
        self._content = bytearray()

    @property
    def is_whole(self) -> bool:
        """Whether the head has arrived, and either the whole body or as much of it as is needed."""
        has_enough = len(self._content) >= self._needed if self._needed else self._body_size >= self._awaited
        return self.head is not None and (has_enough or self._body.is_whole)

    @property
    def may_end_abruptly(self) -> bool:
        """Whether a reset counts as the end of the body. Simple servers close without reading the request, which resets
        the connection."""
        return self.head is not None and not (self._needed or self._body.has_framing)

    def so_far(self, began: float) -> HttpReply:
        """The part of the response that has arrived. Call this only when the head is complete."""
        assert self.head
        latency = self._head_received_at - began
        status, headers, *_ = self.head
        lacks_body = not (self._body_size or self._body.is_whole)
        sent = self._body_size + self._unread_size(self.head)
        cost = CheckCost(1, TCP_BYTES + self._parsed_size + sent, sent, "content-encoding" in headers)
        content = bytes(self._content)
        return HttpReply(status, latency, headers, content, head=self._head_bytes, lacks_body=lacks_body, cost=cost)

    def _unread_size(self, head: Head) -> int:
        """What the server still sends if the check ends now. A body of unknown length is taken to be half read."""
        if self._body.is_whole:
            return 0
        rest = self._body_size if head.chunked or head.length is None else head.length - self._body_size
        return min(rest, max(UNREAD_BYTES, self._body_size))  # TCP doubles its rate with each round trip

    def take(self, data: bytes) -> None:
        """Adds data; empty data means the end of the connection. Raises BadReply."""
        if not data:
            self._end()
        elif self.head:
            self._take_body(data)
        else:
            self._take_head(data)

    def _take_head(self, data: bytes) -> None:
        """Adds data to the head. Interim responses (1xx) are skipped (RFC 9110 section 15.2)."""
        searched_size = len(self._data)
        self._data += data
        while end := end_of_head(self._data, searched_size):
            self._require_short_head(end)
            self._head_bytes = bytes(self._data[:end])
            head = read_head(self._head_bytes)
            del self._data[:end]
            self._parsed_size += end
            searched_size = 0
            if head.status == SWITCHING_PROTOCOLS:
                raise BadReply(Reason("http_switches"))
            if head.status >= 200:
                self._begin_body(head)
                return
        refuse_other_protocol(self._data)
        self._require_short_head(len(self._data))

    def _require_short_head(self, unparsed_size: int) -> None:
        if self._parsed_size + unparsed_size > MAX_HEAD_BYTES:
            raise BadReply(Reason("http_long_head", kib=MAX_HEAD_BYTES // 1024))

    def _begin_body(self, head: Head) -> None:
        self.head = head
        self._head_received_at = monotonic()
        self._body = body_of(head, self._method)
        self._decode = decoder(head.headers.get("content-encoding", "")) if self._needed else _unchanged
        if self._needed or self._awaited:
            self._take_body(bytes(self._data))

    def _take_body(self, data: bytes) -> None:
        encoded = self._body.take(data)
        self._body_size += len(encoded)
        missing = self._needed - len(self._content)
        self._content += self._decode(encoded, missing)

    def _end(self) -> None:
        """Handles the end of the connection.

        Some servers close the connection without sending the blank line after the headers. That is accepted if no body
        is needed; curl accepts it too.
        """
        if not (self._parsed_size or self._data):
            raise HungUp(Reason("hung_up"))
        if not self.head and not self._needed and b"\n" in self._data:
            self._take_head(b"\n\n")
            self._awaited = 0
        elif not self.head or self._body.has_framing:
            raise HungUp(Reason("http_cut_short"))
        else:
            self._body.is_whole = True


def decoder(encoding: str) -> Decode:
    """The decoder for a Content-Encoding. Bodies in unknown encodings are not changed."""
    coding = encoding.strip().lower()
    if coding in DECODED and coding not in ("", "identity"):
        return _Inflate(coding).decode
    return _unchanged


def only_decoded(accepted: str) -> str:
    """The value of an Accept-Encoding header without the encodings that this module cannot decode."""
    supported = []
    for entry in accepted.split(","):
        coding, _, _weight = entry.partition(";")
        if coding.strip().lower() in DECODED:
            supported.append(entry.strip())
    return ", ".join(supported) or "identity"


def _unchanged(data: bytes, max_size: int) -> bytes:
    return data[:max_size]


class _Inflate:
    """Decodes gzip or deflate. The format is detected from the first bytes, because some servers declare it wrongly."""

    def __init__(self, coding: str) -> None:
        self._coding = coding
        self._start = b""
        self._format = 0
        self._decode: Decode | None = None

    def decode(self, data: bytes, max_size: int) -> bytes:
        """Decodes the next part of the body, into at most `max_size` bytes."""
        if self._decode is None:
            self._start += data
            data = self._start
            if len(data) < len(_GZIP_MAGIC):
                return b""
            self._decode = self._begin(data)
        return self._decode(data, max_size)

    def _begin(self, data: bytes) -> Decode:
        """Selects the format. `deflate` means the zlib format, but many servers send raw deflate data."""
        if data.startswith(_GZIP_MAGIC):
            candidates = [_GZIP]
        elif self._coding == "deflate":
            candidates = [_ZLIB, _RAW]
        else:
            return _unchanged
        for candidate in candidates:
            try:
                zlib.decompressobj(candidate).decompress(data, 1)
            except zlib.error:
                continue
            self._format = candidate
            self._stream = zlib.decompressobj(candidate)
            return self._inflate
        return _unchanged

    def _inflate(self, data: bytes, max_size: int) -> bytes:
        """Decompresses data. It may have several gzip members (RFC 1952 section 2.2). Invalid data ends the body."""
        content = b""
        try:
            while data and len(content) < max_size:
                content += self._stream.decompress(data, max_size - len(content))
                if not self._stream.eof:
                    break
                data = self._stream.unused_data
                self._stream = zlib.decompressobj(self._format)
        except zlib.error:
            self._decode = lambda data, max_size: b""
        return content
