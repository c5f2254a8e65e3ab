"""Requests that monitors send, and their replies.

The package `checks` sends a request without knowing the monitor. The request's `judge` evaluates the reply without I/O.
"""

from collections.abc import Callable, Mapping
from dataclasses import dataclass, field
from enum import Enum, auto
from typing import NamedTuple

from trunkline.reasons.reason import Reason


class Login(Enum):
    """How a login has failed. A server may punish a client that repeats it."""

    REFUSED = auto()
    UNANSWERED = auto()


@dataclass(frozen=True, slots=True)
class CheckResult:
    """Whether a check succeeded, and why."""

    ok: bool
    reason: Reason
    load: str | None = None
    """The value of the monitor's `load_header`; empty if the response lacks it, None if it was not read."""
    says_nothing: bool = False
    """Whether a rate limit or a firewall has responded in place of the server. The check then has no result."""
    is_standby: bool = False
    """Whether the server is well, but must get no clients because it accepts no writes."""
    login: Login | None = None


@dataclass(frozen=True, slots=True)
class Request[Reply]:
    """The base class of requests. Each has one type of reply, with a `latency` in seconds if one was measured."""

    judge: Callable[[Reply], CheckResult]


@dataclass(frozen=True, slots=True)
class PingReply:
    """The result of the ICMP echo requests of one check."""

    round_trips: tuple[float, ...]
    """The round-trip time in seconds of each packet that came back."""
    error: Reason | None = None
    """Why other packets did not come back, if that is known."""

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


class SeenCertificate(NamedTuple):
    """The certificate of the checked server."""

    seconds_left: float
    lifetime: float = 0.0
    """The seconds for which it was issued."""
    date: str | None = None
    """The day on which it expires in UTC, such as 2030-01-31."""
    refusal: Reason | None = None
    """Why browsers refuse it, apart from its expiry."""
    chain_size: int = 0
    expires: float | None = None
    """In seconds since the epoch."""
    identity: int = 0
    """Equal for equal chains, within one process."""


@dataclass(frozen=True, slots=True)
class TcpReply:
    """An accepted TCP connection, and the data that came over it."""

    latency: float
    """The seconds until the first data arrived; if there was no data, until the connection was open."""
    data: bytes = b""
    is_late: bool = False
    """Whether the timeout expired while the reply was being read."""
    certificate: SeenCertificate | None = None


@dataclass(frozen=True, slots=True)
class TcpRequest(Request[TcpReply]):
    """A TCP connection, and what is sent and read over it."""

    send: bytes = field(default=b"", repr=False)
    """What is sent as soon as the connection is open. It may have a password."""
    read: int = 0
    """The maximum number of bytes to read."""
    enough: Callable[[bytes], bool] = lambda data: False
    """Returns whether the data so far decides the check, so that reading can stop."""
    quit: bytes = b""
    """What is sent after reading, unless the timeout has expired."""
    tls: TlsOptions | None = None
    pattern_size: int = 0
    """The size of the compiled patterns that `enough` and `judge` search for."""


class SqlError(NamedTuple):
    """An error that a database has sent. `code` is PostgreSQL's SQLSTATE, or MySQL's number."""

    code: str
    message: str


@dataclass(frozen=True, slots=True)
class SqlReply:
    """The result of a login and a query, which took `latency` seconds."""

    latency: float
    has_row: bool = False
    error: SqlError | None = None
    broken_login: Reason | None = None
    """Why the server has greeted but sent no reply to the login, as after a timeout or a refused certificate."""


@dataclass(frozen=True, slots=True)
class SqlRequest(Request[SqlReply]):
    """A login to a database, and one query."""

    user: str
    password: str = field(repr=False)
    database: str
    query: str
    tls: TlsOptions | None


class PostgresRequest(SqlRequest):
    """In the protocol of PostgreSQL."""


class MysqlRequest(SqlRequest):
    """In the protocol of MySQL."""


@dataclass(frozen=True, slots=True)
class UdpReply:
    """The first datagram of the reply; `payload` is None if there was neither a reply nor an error in time."""

    payload: bytes | None
    latency: float | None


@dataclass(frozen=True, slots=True)
class UdpRequest(Request[UdpReply]):
    """One UDP datagram. If it `needs_reply` and gets none, it is sent once more within the timeout."""

    payload: bytes
    needs_reply: bool = False


class CheckCost(NamedTuple):
    """The requests of one HTTP check, and an estimate of the bytes that the server sends for them. `body` of these
    bytes are pages, and `is_compressed` is about the last page."""

    requests: int
    size: int
    body: int = 0
    is_compressed: bool = False

    def plus(self, later: CheckCost) -> CheckCost:
        """The cost of these requests and the later ones."""
        requests = self.requests + later.requests
        return CheckCost(requests, self.size + later.size, self.body + later.body, later.is_compressed)


NO_COST = CheckCost(0, 0)


@dataclass(frozen=True, slots=True)
class HttpReply:
    """The response to an HTTP request.

    headers, trailers  with names in lower case
    body               the beginning of the body, up to the `read` bytes of the request
    is_late            whether the timeout expired before the end of the body
    lacks_body         whether no byte of an announced body has arrived
    head               the raw status line and headers, including the final empty line; empty with HTTP/2
    other_host         where a redirect to another host leads, if the request follows no redirects
    """

    status: int
    latency: float
    headers: Mapping[str, str] = frozendict()
    body: bytes = b""
    trailers: Mapping[str, str] = frozendict()
    certificate: SeenCertificate | None = None
    is_late: bool = False
    head: bytes = b""
    lacks_body: bool = False
    cost: CheckCost = field(default=NO_COST, compare=False)
    other_host: str | None = None


@dataclass(frozen=True, slots=True)
class HttpRequest(Request[HttpReply]):
    """One HTTP request that follows up to `redirects` redirects.

    header_env    further headers, each with the name of the environment variable that has its value
    host          the Host header, and by default the name in the TLS handshake; None: the endpoint
    read          the number of body bytes to read
    awaited       the number of body bytes to wait for if none are read
    compressed    asks for gzip, unless `headers` has Accept-Encoding or Range
    same_host     follows no redirect to another host, but returns that response
    enough        returns whether the reply so far decides the check, so that reading can stop
    http2         uses HTTP/2 without an upgrade from HTTP/1.1 (RFC 9113 section 3.3)
    pattern_size  the size of the patterns that `judge` searches for
    """

    target: str
    method: str = "GET"
    host: str | None = None
    headers: Mapping[str, str] = frozendict()
    header_env: Mapping[str, str] = frozendict()
    body: bytes = b""
    read: int = 0
    enough: Callable[[HttpReply], bool] = lambda reply: False
    redirects: int = 0
    tls: TlsOptions | None = None
    http2: bool = False
    pattern_size: int = 0
    awaited: int = 0
    same_host: bool = False
    compressed: bool = False


def round_milliseconds(seconds: float) -> float:
    """Milliseconds, rounded for display: 0.0012 is 1.2, 0.25 is 250."""
    value = seconds * 1000
    return round(value, 1) if value < 10 else round(value)
