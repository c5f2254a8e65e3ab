"""Requests that monitors send, and their replies.

The package `probes` sends requests without knowing protocols. `judge` evaluates the reply without I/O.
"""

from __future__ import annotations

from collections.abc import Callable, Mapping
from dataclasses import dataclass, field
from typing import Generic, TypeVar

from trunkline.reasons.reason import Reason

Reply = TypeVar("Reply")


@dataclass(frozen=True, slots=True)
class CheckResult:
    """Whether a check succeeded, and why."""

    ok: bool
    reason: Reason


@dataclass(frozen=True, slots=True)
class Request(Generic[Reply]):
    """The base class. Each request has one type of reply, with a `latency` in seconds if one was measured."""

    judge: Callable[[Reply], CheckResult]


@dataclass(frozen=True, slots=True)
class PingReply:
    """`round_trips` in seconds, one for each packet that came back; `error` may say why others did not."""

    round_trips: tuple[float, ...]
    error: Reason | None = None

    @property
    def latency(self) -> float | None:
        """The average round-trip time."""
        return sum(self.round_trips) / len(self.round_trips) if self.round_trips else None


@dataclass(frozen=True, slots=True)
class PingRequest(Request[PingReply]):
    """ICMP echo requests."""

    packets: int


@dataclass(frozen=True, slots=True)
class TlsOptions:
    """The settings of a TLS connection. Certificates and the key are in PEM.

    sni             sends the server name
    verify          refuses a certificate that is not trusted or is for another name
    read_expiry     reads when the server's certificate expires
    name            the server name; None: the host of the request
    ca_certificate  the trusted authorities; None: those of the system
    """

    sni: bool = True
    verify: bool = False
    read_expiry: bool = False
    name: str | None = None
    ca_certificate: str | None = None
    client_certificate: str | None = None
    client_key: str | None = field(default=None, repr=False)


@dataclass(frozen=True, slots=True)
class TcpReply:
    """An accepted TCP connection, and the `data` that came over it. `is_late`: the timeout ended the reading.

    The latency is the time until the first data, or without any, until the connection was open.
    """

    latency: float
    data: bytes = b""
    is_late: bool = False


@dataclass(frozen=True, slots=True)
class TcpRequest(Request[TcpReply]):
    """A TCP connection.

    send          is sent as soon as the connection is open
    read          the maximum number of bytes to read
    enough        whether the data so far are enough, so that the rest need not be waited for
    quit          is sent after the reading, unless the timeout has come
    pattern_size  the size of the patterns that `enough` and `judge` search for
    """

    send: bytes = b""
    read: int = 0
    enough: Callable[[bytes], bool] = lambda data: False
    quit: bytes = b""
    tls: TlsOptions | None = None
    pattern_size: int = 0


@dataclass(frozen=True, slots=True)
class UdpReply:
    """The first datagram of the reply; `payload` is None if there was neither a reply nor an error in time."""

    payload: bytes | None
    latency: float | None


@dataclass(frozen=True, slots=True)
class UdpRequest(Request[UdpReply]):
    """One UDP datagram."""

    payload: bytes


@dataclass(frozen=True, slots=True)
class HttpReply:
    """The response to an HTTP request.

    headers, trailers  with names in lower case
    body               as many bytes as were requested
    certificate_left   the seconds until the server's certificate expires
    is_late            the timeout came before the end of the body
    head               the status line and the headers as they arrived, with the empty line; not with HTTP/2
    """

    status: int
    latency: float
    headers: Mapping[str, str] = field(default_factory=dict)
    body: bytes = b""
    trailers: Mapping[str, str] = field(default_factory=dict)
    certificate_left: float | None = None
    is_late: bool = False
    head: bytes = b""


@dataclass(frozen=True, slots=True)
class HttpRequest(Request[HttpReply]):
    """One HTTP request that follows up to `redirects` redirects.

    header_env    further headers, each with the name of the environment variable that has its value
    host          the Host header, and by default the name in the TLS handshake; None: the endpoint
    read          the number of body bytes to read
    enough        whether the reply so far is enough, so that the rest need not be waited for
    http2         uses HTTP/2 without an upgrade from HTTP/1.1 (RFC 9113 section 3.3)
    pattern_size  the size of the patterns that `judge` searches for
    """

    target: str
    method: str = "GET"
    host: str | None = None
    headers: Mapping[str, str] = field(default_factory=dict)
    header_env: Mapping[str, str] = field(default_factory=dict)
    body: bytes = b""
    read: int = 0
    enough: Callable[[HttpReply], bool] = lambda reply: False
    redirects: int = 0
    tls: TlsOptions | None = None
    http2: bool = False
    pattern_size: int = 0


def round_milliseconds(seconds: float) -> float:
    """Milliseconds, rounded for display: 0.0012 is 1.2, 0.25 is 250."""
    value = seconds * 1000
    return round(value, 1) if value < 10 else round(value)
