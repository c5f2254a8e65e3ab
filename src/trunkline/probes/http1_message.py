"""Reads HTTP/1.1 responses as curl and browsers do: status line, headers, and how the body is divided (RFC 9112).

Many servers send headers that a strict parser refuses. Only what is ambiguous is an error here.
"""

from __future__ import annotations

import re
from collections.abc import Iterable, Mapping
from typing import NamedTuple

from trunkline.probes.errors import BadReply
from trunkline.reasons.reason import Reason

_STATUS_LINE = re.compile(r"HTTP/(?:1\.[01]|2(?:\.0)?) +([1-9][0-9]{2})(?![0-9])", re.IGNORECASE)

_LENGTH = re.compile(r"\s*\+?([0-9]+)")

_BLANK_LINE = re.compile(rb"\n\r{0,2}\n")

_BLANK_LINE_SIZE = 4

_FOLDED = (" ", "\t")
"""Lines that begin so continue the one before them (RFC 9112 section 5.2)."""

_LISTS = ("content-length", "transfer-encoding")
"""Headers that frame the body. If they are repeated, all their values count (RFC 9110 section 5.3)."""

MAX_SHOWN = 50
"""Maximum number of characters of a response that a reason quotes."""

TLS_RECORDS = (b"\x15\x03", b"\x16\x03")
"""An alert, and a handshake (RFC 8446 section 5.1)."""

_SIZE_LINE = re.compile(rb"(?:\r?\n)?([0-9A-Fa-f]{1,16})[ \t]*(?:;[^\n]*)?\r*\n")
"""The size of a chunk in hexadecimal digits, and extensions. The line end after the chunk before it comes first."""

LONGEST_SIZE_LINE = 16_384
"""Maximum number of bytes of the line with the size of a chunk, including its extensions."""

NO_BODY = (204, 304)


class Head(NamedTuple):
    """The names of `headers` are in lower case; of several with the same name the last one counts.

    `length` is that of the body; None if the body is `chunked`, or ends with the connection.
    """

    status: int
    headers: Mapping[str, str]
    length: int | None
    chunked: bool


def end_of_head(data: bytes | bytearray, start: int) -> int:
    """Where the body begins; 0 if the head is not complete. The data before `start` was searched before."""
    found = _BLANK_LINE.search(data, max(0, start - _BLANK_LINE_SIZE))
    return found.end() if found else 0


def refuse_other_protocol(data: bytes | bytearray) -> None:
    """Raises BadReply if a response that begins so is not HTTP. It need not be complete, because servers of other
    protocols may send a greeting and wait."""
    if data.startswith(TLS_RECORDS):
        raise BadReply(Reason("port_speaks_tls"))
    if not b"HTTP/".startswith(data[:5].upper()):
        raise BadReply(Reason("not_http_start"))


def read_head(data: bytes | bytearray) -> Head:
    """Raises BadReply if the head is invalid or ambiguous."""
    status_line, *lines = data.decode("latin-1").split("\n")
    found = _STATUS_LINE.match(status_line)
    if not found:
        refuse_other_protocol(data)
        raise BadReply(Reason("not_http_start"))
    status = int(found[1])
    headers = _headers(lines)
    if "chunked" in headers.get("transfer-encoding", "").lower():
        return Head(status, headers, None, chunked=True)
    return Head(status, headers, _length(headers.get("content-length")), chunked=False)


def _headers(lines: Iterable[str]) -> dict[str, str]:
    headers: dict[str, str] = {}
    name = ""
    for line in lines:
        before, colon, value = line.partition(":")
        if colon and before[:1] not in _FOLDED:
            name = before.strip().lower()
            value = value.strip()
            headers[name] = f"{headers[name]}, {value}" if name in headers and name in _LISTS else value
        elif line[:1] in _FOLDED:
            if name:
                headers[name] = f"{headers[name]} {line.strip()}"
        elif line.strip():
            raise _not_http("header_without_colon", repr(line.strip()[:MAX_SHOWN]))
    return headers


def _length(written: str | None) -> int | None:
    """The value of Content-Length, which may be repeated (RFC 9110 section 8.6)."""
    if written is None:
        return None
    if written.isdecimal():
        return int(written)
    found = [_LENGTH.match(one) for one in written.split(",")]
    lengths = {int(one[1]) for one in found if one}
    if None in found:
        raise _not_http("invalid_length", repr(written[:MAX_SHOWN]))
    if len(lengths) > 1:
        raise _not_http("different_lengths", written[:MAX_SHOWN])
    return lengths.pop()


def body_of(head: Head, method: str) -> _Sized | _Chunked:
    """The body of a response to a request with that method.

    `take` returns its part of the next data from the server, and raises BadReply if the framing is invalid. `is_whole`:
    it has ended. `needs_end`: if the connection is closed before, it is cut short.
    """
    if method == "HEAD" or head.status in NO_BODY:
        return _Sized(0)
    return _Chunked() if head.chunked else _Sized(head.length)


class _Sized:
    """A body with a length, or one that ends with the connection (None)."""

    def __init__(self, length: int | None) -> None:
        self._left = length
        self.is_whole = length == 0
        self.needs_end = length is not None

    def take(self, data: bytes) -> bytes:
        if self._left is None:
            return data
        found = data[: self._left]
        self._left -= len(found)
        self.is_whole = not self._left
        return found


class _Chunked:
    """A body in chunks, each with its size. What follows the last one is not read."""

    def __init__(self) -> None:
        self._rest, self._left = b"", 0
        """The beginning of a line with a size; the bytes that are left of the present chunk."""
        self.is_whole = False
        self.needs_end = True

    def take(self, data: bytes) -> bytes:
        data = self._rest + data
        at = 0
        found: list[bytes] = []
        while at < len(data) and not self.is_whole:
            if not self._left:
                if not (line := _SIZE_LINE.match(data, at)):
                    if not found:  # otherwise what has arrived is judged first
                        _require_size_line(data[at:])
                    break
                self._left = int(line[1], 16)
                at = line.end()
                self.is_whole = not self._left
            found.append(data[at : at + self._left])
            self._left -= len(found[-1])
            at += len(found[-1])
        self._rest = data[at:]
        return b"".join(found)


def _require_size_line(data: bytes) -> None:
    """Raises BadReply if no such line can begin so."""
    line = data.lstrip(b"\r\n")
    if b"\n" in line or len(data) > LONGEST_SIZE_LINE:
        raise _not_http("invalid_chunk_size", repr(line.rstrip()[:MAX_SHOWN])[1:])


def _not_http(code: str, given: str) -> BadReply:
    return BadReply(Reason("not_http", error=Reason(code, given=given)))
