"""Limits the size and the time of what another program sends in response.

The timeouts of Requests, httpx and smtplib hold for each read, and these libraries read a response to its end. So a
program that never stops sending would keep a thread and fill the memory. The limits are therefore applied where all of
them read: at Python's sockets. A library that gets an error there closes its connection.
"""

import math
import socket
import ssl
import time
from collections.abc import Callable
from contextvars import ContextVar
from dataclasses import dataclass
from functools import cache
from typing import Any


class ResponseTooLarge(OSError):
    """Another program has sent more than its limit."""


@dataclass(frozen=True, slots=True)
class ReadLimit:
    """What one connection may deliver."""

    body_bytes: int
    """The size of a body after decompression. With headers and framing, a connection may deliver twice as much."""
    seconds: float
    """The time from the first read on."""
    slowest_rate: float = math.inf
    """Each time that so many bytes have arrived, the connection gets another second."""

    def call[**P, T](self, work: Callable[P, T], *args: P.args, **kwargs: P.kwargs) -> T:
        """Runs blocking work. A read beyond the limit raises ResponseTooLarge or TimeoutError in it."""
        _wrap_sockets()
        token = _METER.set(_Meter(self))
        try:
            return work(*args, **kwargs)
        finally:
            _METER.reset(token)


FROM_NODE = ReadLimit(body_bytes=1 << 30, seconds=120.0, slowest_rate=10_000)
"""For the responses of nodes. One of them has all documents, and must get through a slow link too."""


def present_limit() -> ReadLimit | None:
    """The limit under which the calling thread works."""
    meter = _METER.get()
    return meter.limit if meter else None


class _Meter:
    """Counts the bytes and the time of the connection that a thread reads from."""

    def __init__(self, limit: ReadLimit) -> None:
        self.limit = limit
        self._connection: socket.socket | None = None
        self._began = 0.0
        self._bytes = 0

    def read(self, read: Callable[..., bytes | int], connection: socket.socket, *args: Any, **kwargs: Any) -> Any:
        """Calls a method of a socket that returns data, or the number of bytes that it has put into a buffer."""
        if connection is not self._connection:
            self._connection = connection
            self._began = time.monotonic()
            self._bytes = 0
        if self._bytes > 2 * self.limit.body_bytes:
            raise ResponseTooLarge("the response is too large")
        seconds_left = self._began + self.limit.seconds + self._bytes / self.limit.slowest_rate - time.monotonic()
        if seconds_left <= 0:
            raise TimeoutError("timed out")
        usual_timeout = connection.gettimeout()
        must_hurry = usual_timeout is None or usual_timeout > seconds_left
        if must_hurry:
            connection.settimeout(seconds_left)
        try:
            received = read(connection, *args, **kwargs)
        finally:
            if must_hurry:
                connection.settimeout(usual_timeout)
        self._bytes += received if isinstance(received, int) else len(received)
        return received


_METER: ContextVar[_Meter | None] = ContextVar("meter", default=None)


_READS = (
    (socket.socket, "recv", socket.socket.recv),
    (socket.socket, "recv_into", socket.socket.recv_into),
    (ssl.SSLSocket, "read", ssl.SSLSocket.read),
)
"""The original methods. Two threads may wrap them at once, and no read may be counted twice."""


@cache
def _wrap_sockets() -> None:
    """Not done on import, so that the sockets of programs that use the Python client stay as they are."""
    for owner, name, read in _READS:
        setattr(owner, name, _metered(read))


def _metered(read: Callable[..., Any]) -> Callable[..., Any]:
    def metered_read(connection: socket.socket, *args: Any, **kwargs: Any) -> Any:
        meter = _METER.get()
        return meter.read(read, connection, *args, **kwargs) if meter else read(connection, *args, **kwargs)

    return metered_read
