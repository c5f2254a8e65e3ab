"""Reads HTTP/1.1 responses as curl and browsers do: status line, headers, and how the body is divided (RFC 9112).

Many servers send headers that a strict parser refuses. This parser refuses only responses that are ambiguous.
"""

import re
from collections.abc import Iterable, Mapping
from typing import NamedTuple

from trunkline.checks.errors import BadReply
from trunkline.reasons.reason import Reason

_STATUS_LINE = re.compile(r"HTTP/(?:1\.[01]|2(?:\.0)?) +([1-9][0-9]{2})(?![0-9])", re.IGNORECASE)

_LENGTH = re.compile(r"\s*\+?([0-9]+)")

_BLANK_LINE = re.compile(rb"\n\r{0,2}\n")

_BLANK_LINE_SIZE = 4
"""Maximum number of bytes that _BLANK_LINE matches."""

_FOLDED = (" ", "\t")
"""A line that begins with one of these continues the previous line (RFC 9112 section 5.2)."""

_FRAMING_HEADERS = ("content-length", "transfer-encoding")
"""Headers that frame the body. If they are repeated, all their values count (RFC 9110 section 5.3)."""

MAX_QUOTED_LENGTH = 50
"""Maximum number of characters of a response that a reason quotes."""

TLS_RECORDS = (b"\x15\x03", b"\x16\x03")
"""The first bytes of a TLS alert and of a TLS handshake (RFC 8446 section 5.1)."""

_SIZE_LINE = re.compile(rb"(?:\r?\n)?([0-9A-Fa-f]{1,16})[ \t]*(?:;[^\n]*)?\r*\n")
"""The line that begins a chunk. It matches the line end of the previous chunk, the size in hexadecimal digits, and any
chunk extensions."""

MAX_SIZE_LINE_BYTES = 16_384
"""Maximum number of bytes of the line with the size of a chunk, including its extensions."""

STATUSES_WITHOUT_BODY = (204, 304)


class Head(NamedTuple):
    """The status and headers of a response.

    The names of `headers` are in lower case. If a header is repeated, its last value counts. `length` is the size of
    the body; None if the body is `chunked`, or ends with the connection.
    """

    status: int
    headers: Mapping[str, str]
    length: int | None
    chunked: bool


def end_of_head(data: bytes | bytearray, start: int) -> int:
    """Where the body begins; 0 if the head is not complete. The data before `start` has been searched already."""
    blank_line = _BLANK_LINE.search(data, max(0, start - _BLANK_LINE_SIZE))
    return blank_line.end() if blank_line else 0


def refuse_other_protocol(data: bytes | bytearray) -> None:
    """Raises BadReply if the first bytes of a response are not HTTP. The response need not be complete, because servers
    of other protocols may send a greeting and wait."""
    if data.startswith(TLS_RECORDS):
        raise BadReply(Reason("port_speaks_tls"))
    if not b"HTTP/".startswith(data[:5].upper()):
        raise BadReply(Reason("not_http_start"))


def read_head(data: bytes | bytearray) -> Head:
    """Parses the status line and the headers; raises BadReply if they are invalid or ambiguous."""
    status_line, *lines = data.decode("latin-1").split("\n")
    match = _STATUS_LINE.match(status_line)
    if not match:
        refuse_other_protocol(data)
        raise BadReply(Reason("not_http_start"))
    status = int(match[1])
    headers = _headers(lines)
    if "chunked" in headers.get("transfer-encoding", "").lower():
        return Head(status, headers, None, chunked=True)
    return Head(status, headers, _length(headers.get("content-length")), chunked=False)


def _headers(lines: Iterable[str]) -> dict[str, str]:
    headers: dict[str, str] = {}
    name = ""
    for line in lines:
        raw_name, colon, value = line.partition(":")
        if line.startswith(_FOLDED):
            if name:
                headers[name] = f"{headers[name]} {line.strip()}"
        elif colon:
            name = raw_name.strip().lower()
            value = value.strip()
            if name in headers and name in _FRAMING_HEADERS:
                value = f"{headers[name]}, {value}"
            headers[name] = value
        elif line.strip():
            raise _not_http("header_without_colon", repr(line.strip()[:MAX_QUOTED_LENGTH]))
    return headers


def _length(written: str | None) -> int | None:
    """The value of Content-Length, which may be repeated (RFC 9110 section 8.6)."""
    if written is None:
        return None
    if written.isdecimal():
        return int(written)
    lengths = set()
    for value in written.split(","):
        match = _LENGTH.match(value)
        if not match:
            raise _not_http("invalid_length", repr(written[:MAX_QUOTED_LENGTH]))
        lengths.add(int(match[1]))
    if len(lengths) > 1:
        raise _not_http("different_lengths", written[:MAX_QUOTED_LENGTH])
    return lengths.pop()


def body_of(head: Head, method: str) -> _Sized | _Chunked:
    """A reader for the body of a response. `method` is the HTTP method of the request.

    The reader's `take` is given the next data from the server, and returns the part that belongs to the body. `take`
    raises BadReply if the framing is invalid. `is_whole` says that the body has ended.
    `has_framing` is true if a length or a last chunk ends the body, so that an earlier close leaves it incomplete.
    """
    if method == "HEAD" or head.status in STATUSES_WITHOUT_BODY:
        return _Sized(0)
    return _Chunked() if head.chunked else _Sized(head.length)


class _Sized:
    """A body of `length` bytes. If `length` is None, the body ends with the connection."""

    def __init__(self, length: int | None) -> None:
        self._left = length
        self.is_whole = length == 0
        self.has_framing = length is not None

    def take(self, data: bytes) -> bytes:
        if self._left is None:
            return data
        part = data[: self._left]
        self._left -= len(part)
        self.is_whole = not self._left
        return part


class _Chunked:
    """A body in chunks, each preceded by its size. Trailers after the last chunk are not read."""

    def __init__(self) -> None:
        self._rest = b""  # the beginning of an incomplete size line
        self._left = 0  # the bytes that are left of the current chunk
        self.is_whole = False
        self.has_framing = True

    def take(self, data: bytes) -> bytes:
        data = self._rest + data
        position = 0
        parts: list[bytes] = []
        while position < len(data) and not self.is_whole:
            if not self._left:
                size_line = _SIZE_LINE.match(data, position)
                if not size_line:
                    if not parts:  # if there is content, return it first: it may be enough to judge the response
                        _require_size_line(data[position:])
                    break
                self._left = int(size_line[1], 16)
                position = size_line.end()
                self.is_whole = self._left == 0
            part = data[position : position + self._left]
            parts.append(part)
            self._left -= len(part)
            position += len(part)
        self._rest = data[position:]
        return b"".join(parts)


def _require_size_line(data: bytes) -> None:
    """Raises BadReply if the data cannot be the beginning of a size line."""
    line = data.lstrip(b"\r\n")
    if b"\n" in line or len(data) > MAX_SIZE_LINE_BYTES:
        quoted = repr(line.rstrip()[:MAX_QUOTED_LENGTH]).removeprefix("b")
        raise _not_http("invalid_chunk_size", quoted)


def _not_http(code: str, excerpt: str) -> BadReply:
    return BadReply(Reason("not_http", error=Reason(code, given=excerpt)))
