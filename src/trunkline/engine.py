"""The Python interface of the Rust engine, which answers DNS queries from snapshots.

No other module imports the compiled engine. Its serving threads never run Python.

A steered name is one whose answer depends on the client: an enabled access domain. All other names have fixed records
in their zone.
"""

from collections import Counter
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, replace
from ipaddress import IPv4Network, IPv6Network
from itertools import chain
from threading import Lock
from typing import NamedTuple

from trunkline import _engine
from trunkline.documents.line_names import lines_in
from trunkline.snapshot.format import encode, split_frames
from trunkline.snapshot.snapshot import ServerOptions, SnapshotChange

TRANSPORTS = ("udp", "tcp")

CODES = {
    0: "NOERROR",
    1: "FORMERR",
    2: "SERVFAIL",
    3: "NXDOMAIN",
    4: "NOTIMP",
    5: "REFUSED",
    6: "YXDOMAIN",
    7: "YXRRSET",
    8: "NXRRSET",
    9: "NOTAUTH",
    10: "NOTZONE",
    16: "BADVERS",
    23: "BADCOOKIE",
}
"""The name of each DNS response code."""


@dataclass(frozen=True, slots=True)
class Counters:
    """Counters of queries and responses over sockets. Only `connections_open` can decrease."""

    by_transport: Mapping[tuple[str, str], int]
    """Responses by transport ("udp", "tcp") and response code ("NOERROR", "NXDOMAIN" …)."""
    silence: Mapping[str, int]
    """By transport: the messages that got no response because they were too short, or were responses themselves."""
    truncated: int
    """Truncated responses: the client retries over TCP."""
    steered: int
    """Responses with steered records."""
    failed: int
    """Messages lost to an internal error; anything but 0 is a bug."""
    limited_dropped: int
    """Queries over UDP that were dropped by the rate limit."""
    limited_slipped: int
    """Responses that were truncated by the rate limit."""
    shed: int
    """Responses that an overloaded queue of AF_XDP dropped. It drops only error responses, and responses for names that
    no zone lists."""
    socket_shed: int
    """Responses that an overloaded UDP socket dropped. It drops only error responses, and responses for names that no
    zone lists."""
    socket_overflowed: int
    """Datagrams that the kernel dropped at a UDP socket, usually because its buffer was full."""
    connections_open: int
    """Open TCP connections."""
    connections_taken: int
    """Accepted TCP connections."""
    connections_displaced: int
    """TCP connections that were closed to make room for others."""
    connections_overdue: int
    """TCP connections that were closed by a timeout."""
    samples_lost: int
    """Queries that are missing in the query log, because too many were waiting to be logged."""
    requests_lost: int
    """Requests for Python that were dropped, because too many were waiting."""

    @property
    def responses(self) -> Mapping[str, int]:
        """Responses by response code."""
        return {code: sum(self.by_transport[transport, code] for transport in TRANSPORTS) for code in CODES.values()}

    @property
    def queries(self) -> Mapping[str, int]:
        """The number of received messages by transport, except those that were lost to an internal error."""
        queries = dict(self.silence)
        for (transport, _), count in self.by_transport.items():
            queries[transport] += count
        queries["udp"] += self.limited_dropped + self.shed + self.socket_shed
        return queries

    @property
    def dropped(self) -> int:
        """Messages that were not answered."""
        return sum(self.silence.values())


class NameCount(NamedTuple):
    """The number of queries for a steered name (in wire format) and type."""

    name: bytes
    type: int
    times: int


class NameCounts(NamedTuple):
    """The new queries and answers for a steered name (in wire format) and type."""

    name: bytes
    type: int
    lines: tuple[str, ...]
    """The lines, or combinations of lines, that the queries are counted under."""
    queries: Sequence[int]
    """The number of queries on each of the `lines`."""
    answers: Sequence[tuple[bytes, int]]
    """The data of each record that came first in an answer, and the number of these answers."""


class Sample(NamedTuple):
    """A query for the query log, and its result."""

    at: float
    """The time of the response in seconds since 1970."""
    client: str
    """The address that sent the query."""
    subnet: str | None
    """The client subnet (RFC 7871) in CIDR notation."""
    transport: str
    question: tuple[bytes, int] | None
    """The name in wire format and lower case, and the type; None if they cannot be read."""
    code: int
    steered: bool
    """The response has steered records."""
    line: str | None
    """The line that selected the answer, if the name is steered."""
    answers: int
    """The number of records in the answer section."""
    size: int
    """The length of the response in bytes; 0 if a rate limit dropped it."""


Request = _engine.Request
"""A UDP message that the engine passes to Python, such as a NOTIFY, with the IP address and port of its client.
`respond` sends the response without waiting, and raises OSError if that is impossible.

For a signed query, `answer` is the engine's response, which Python has to sign. Otherwise it is empty."""


class ConnectionRequest(NamedTuple):
    """A TCP connection on which a request for Python arrived. From then on, Python serves the connection."""

    descriptor: int
    """The open file descriptor, which the receiver closes."""
    client: str
    """The IP address of the client."""
    port: int
    """The port of the client."""
    transport: str
    """The client's transport: "tcp", or "udp" if a proxy forwards its datagrams over the connection."""
    received: bytes
    """The bytes that were received but not answered: the two-byte length, the request, and perhaps further data."""


class Sockets(NamedTuple):
    """The file descriptors of an address: one UDP socket per thread, and the listening TCP socket."""

    host: str
    port: int
    udp: Sequence[int]
    tcp: int


class ProxyDrops(NamedTuple):
    """The datagrams and connections that were dropped at the proxy addresses for one cause."""

    cause: str
    """One of "untrusted", "no_header" and "bad_header"."""
    times: int
    sender: str | None
    """The IP address that one of the recently dropped messages came from."""


class DnstapDestination(NamedTuple):
    """Where dnstap messages go."""

    kind: str
    """One of "unix", "tcp" and "file"."""
    target: str
    """A path, or for "tcp" an IP address and a port such as [::1]:6000."""

    def __str__(self) -> str:
        return f"{self.kind}:{self.target}"


class DnstapStatus(NamedTuple):
    """The numbers of dnstap messages, and whether their destination takes them."""

    destination: DnstapDestination
    written: int
    """Messages that were passed to the socket or file."""
    lost: int
    """Messages for which the queue had no room, or that were still waiting after `stop`."""
    waiting: int
    error: int
    """The `errno` that prevents writing, or 0. ETIMEDOUT means that the receiver does not read, and EPROTO that the
    receiver or the file is not for dnstap."""


class XdpSockets(NamedTuple):
    """The file descriptors of the filter and of each queue of an interface that is served through AF_XDP."""

    interface: str
    number: int
    """The interface's index."""
    layout: int
    """The version of the data layout behind the descriptors. Another release of the engine may use another one."""
    is_native: bool
    filter: Sequence[int]
    queues: Sequence[Sequence[int]]

    @property
    def descriptors(self) -> tuple[int, ...]:
        """The descriptors of the filter and of all queues."""
        return tuple(chain(self.filter, *self.queues))


class XdpDestination(NamedTuple):
    """A destination whose queries AF_XDP takes: Ethernet address, VLAN id (0 for none), IP address and port."""

    hardware: bytes
    vlan: int
    host: str
    port: int


class XdpState(NamedTuple):
    """How an interface is served through AF_XDP."""

    interface: str
    is_native: bool
    is_zero_copy: bool
    queues: int
    """The number of queues whose queries this process gets now. If it is 0, all queries go to the ordinary sockets."""
    queries: int
    """Received messages. `Counters` includes them too, as UDP messages."""
    damaged: int
    """Frames with a wrong length or checksum."""
    overflowed: int
    """Frames that were dropped because too many were waiting."""

    @property
    def mode(self) -> str:
        """From the fastest to the slowest: "zero-copy", "native" or "generic"."""
        if self.is_zero_copy:
            return "zero-copy"
        return "native" if self.is_native else "generic"


class Engine:
    """Answers from the last published snapshot. Before the first one, every query is refused."""

    def __init__(self) -> None:
        self._native = _engine.Engine()
        self._excluded: Counter[tuple[str, str]] = Counter()
        """What to subtract from the engine's counts, by transport and code.

        This is the number of responses to this node's own queries, minus the responses that Python sent.
        """
        self._reported: dict[tuple[str, str], int] = {}
        """By transport and code: the last count that `counters` returned."""
        self.default_sampling = 0
        """One of this many queries is sampled while the snapshot has no query log; 0 for none."""
        self._server_options: ServerOptions | None = None
        self._publishing = Lock()
        self._dnstap_destination: DnstapDestination | None = None

    def publish(self, change: SnapshotChange, *, whole: bool = False) -> None:
        """Apply a change to the current snapshot, or with `whole` to an empty snapshot, and publish the result.

        If this raises `SnapshotUnreadable`, nothing changes. Each query is answered from a single snapshot.
        """
        if change.server_options is None:
            self._native.publish(encode(change), whole)
            return
        with self._publishing:
            options = self._with_sampling(change.server_options)
            self._native.publish(encode(replace(change, server_options=options)), whole)
            self._server_options = change.server_options

    def sample_by_default(self, one_in: int) -> None:
        """Sets `default_sampling`. It has no effect on a saved snapshot until `publish` has sent server options."""
        with self._publishing:
            self.default_sampling = one_in
            if self._server_options:
                change = SnapshotChange(server_options=self._with_sampling(self._server_options))
                self._native.publish(encode(change), False)

    def _with_sampling(self, options: ServerOptions) -> ServerOptions:
        return replace(options, query_log=options.query_log or self.default_sampling)

    def publish_bytes(self, encoded: bytes) -> None:
        """Publish a saved snapshot with the changes that are appended to it.

        Raises `SnapshotUnreadable` if it is invalid. An incomplete change at the end is ignored.
        """
        for number, change in enumerate(split_frames(encoded)):
            is_whole = number == 0  # the first frame is the snapshot, and the others are changes to it
            self._native.publish(change, is_whole)

    def answer(self, message: bytes, client: str, *, tcp: bool = False) -> bytes | None:
        """The response to `message` from the IP address `client`; None if it must not be answered.

        Like any query, this advances the rotation of round robin answers. It is not included in the counters.
        """
        return self._native.answer(message, client, tcp)

    def bind(
        self, listen: Sequence[tuple[str, int]], *, threads: int = 1, proxied: bool = False
    ) -> list[tuple[str, int]]:
        """Bind UDP and TCP at each (IP address, port), all or none, and return the addresses.

        Port 0 chooses a free port. `threads` is the number of UDP threads for each address. Raises `AddressInUse` if
        another process uses an address, and `OSError` for other failures; both say what to do.

        With `proxied`, the addresses are for proxies: each datagram and each connection must begin with a PROXY header,
        and come from a network that was passed to `trust_proxies`.
        """
        return self._native.bind(listen, threads, proxied)

    def adopt(self, sockets: Sequence[Sockets], *, proxied: bool = False) -> None:
        """Take over sockets that another process bound. The caller closes its own descriptors.

        Waiting queries are answered after `start`. Raises `OSError` if a descriptor is not open.
        """
        self._native.adopt(sockets, proxied)

    def sockets(self, *, proxied: bool = False) -> list[Sockets]:
        """The sockets of the ordinary or of the proxy addresses, in the order in which they were bound or adopted.

        `stop` closes them.
        """
        return [Sockets(*fields) for fields in self._native.sockets(proxied)]

    def trust_proxies(self, networks: Sequence[IPv4Network | IPv6Network]) -> None:
        """Accept PROXY headers from these networks, and from no others. Call it before `start`."""
        self._native.trust_proxies([(str(network.network_address), network.prefixlen) for network in networks])

    def proxy_drops(self) -> list[ProxyDrops]:
        """What was dropped at the proxy addresses since `trust_proxies`, for each cause."""
        return [ProxyDrops(*fields) for fields in self._native.proxy_drops()]

    def enable_dnstap(self, destination: DnstapDestination, identity: str) -> None:
        """Log every response with dnstap, under the server name `identity`. Call it before `start`.

        The destination is opened after `start`, and again after each failure. `stop` waits up to two seconds for the
        destination to take the remaining messages.
        """
        self._native.enable_dnstap(destination.kind, destination.target, identity)
        self._dnstap_destination = destination

    def dnstap_status(self) -> DnstapStatus | None:
        """The current state of dnstap; None if it is off."""
        numbers = self._native.dnstap_status()
        if self._dnstap_destination is None or numbers is None:
            return None
        return DnstapStatus(self._dnstap_destination, *numbers)

    def log_response(self, message: bytes, response: bytes, client: str, port: int, transport: str) -> None:
        """Log a response that Python sends, if dnstap is on. `message` is the query or request that it answers."""
        self._native.log_response(message, response, client, port, transport == "tcp")

    def attach_xdp(
        self, name: str, index: int, queues: int, *, native: bool = True, zero_copy: bool = True
    ) -> str | None:
        """Prepare to answer through AF_XDP on an interface, with a thread for each queue. Call it before `start`.

        Native mode and zero copy are used if they are permitted and the driver supports them. If the driver refused
        native mode, its error is returned. This needs privileges. Raises an `OSError` that says which step failed.
        """
        return self._native.attach_xdp(name, index, queues, native, zero_copy)

    def adopt_xdp(self, sockets: XdpSockets) -> None:
        """Take over an interface from another process. This needs no privileges. Raises `OSError` if it fails.

        The caller closes its own descriptors before `start`. The queues are read once the other process has stopped.
        """
        self._native.adopt_xdp(sockets)

    def select_xdp(self, name: str, destinations: Sequence[XdpDestination], mtu: int) -> None:
        """Take only the queries to these destinations from an interface. At most 4,096 destinations are used.

        Each destination must be covered by a bound address, because responses that exceed the MTU are sent through the
        ordinary socket of that address.
        """
        self._native.select_xdp(name, destinations, mtu)

    def xdp_sockets(self) -> list[XdpSockets]:
        """The descriptors of all attached or adopted interfaces. `stop` closes them."""
        return [XdpSockets(*fields) for fields in self._native.xdp_sockets()]

    def xdp_states(self) -> list[XdpState]:
        """The current state of all attached or adopted interfaces."""
        return [XdpState(*fields) for fields in self._native.xdp_states()]

    def start(self) -> None:
        """Start answering. Until then nothing is read from the sockets."""
        self._native.start()

    def stop(self) -> None:
        """Answer waiting queries, stop the threads and close the sockets. Can be called repeatedly."""
        self._native.stop()

    def exclude(self, transport: str, code: str) -> None:
        """Subtract one response from the counters, because this node itself sent the query."""
        self._excluded[transport, code] += 1

    def include(self, transport: str, code: int) -> None:
        """Count a response that Python has sent."""
        if code in CODES:
            self._excluded[transport, CODES[code]] -= 1

    def requests_descriptor(self) -> int:
        """A file descriptor that is readable while requests wait for Python.

        `ServerOptions.requests` says which kinds of requests go to Python.

        It stays open as long as the engine exists.
        """
        return self._native.requests_descriptor()

    def take_requests(self) -> tuple[list[Request], list[ConnectionRequest]]:
        """Take the requests for Python since the last call: the UDP requests, and the TCP connections.

        At most 64 UDP requests, 64 connections and 64 signed queries can wait. Further requests are lost, and counted
        in `requests_lost`.
        """
        datagrams, connections = self._native.take_requests()
        return datagrams, [ConnectionRequest(*fields) for fields in connections]

    def _corrected_count(self, key: tuple[str, str], count: int) -> int:
        """The engine's count, corrected for `exclude` and `include`.

        The result never decreases, because Prometheus would take that for a restart.
        """
        self._reported[key] = max(count - self._excluded[key], self._reported.get(key, 0))
        return self._reported[key]

    def counters(self) -> Counters:
        """The current sums over all threads."""
        other_counters, udp_by_code, tcp_by_code = self._native.counters()
        silence = {transport: other_counters.pop(f"silence_{transport}") for transport in TRANSPORTS}
        by_transport = {}
        for transport, counts in zip(TRANSPORTS, (udp_by_code, tcp_by_code), strict=True):
            for code, name in CODES.items():
                by_transport[transport, name] = self._corrected_count((transport, name), counts[code])
        return Counters(by_transport, silence, **other_counters)

    def take_samples(self) -> list[Sample]:
        """Take the queries that were sampled for the query log since the last call.

        At most 1024 samples can wait. Further samples are lost, and counted in `samples_lost`.
        """
        samples = []
        for fields in self._native.take_samples():
            sample = Sample(*fields)
            if sample.line:  # the engine may name a combination of lines, of which the first is logged
                sample = sample._replace(line=lines_in(sample.line)[0])
            samples.append(sample)
        return samples

    def queries_by_line(self) -> Mapping[str, int]:
        """The number of queries for steered names by line."""
        sums: dict[str, int] = {}
        for counter, queries in self._native.queries_by_line().items():
            line = lines_in(counter)[0]  # a counter for a combination of lines counts for the first of them
            sums[line] = sums.get(line, 0) + queries
        return sums

    def take_counts(self, max_count: int) -> tuple[list[NameCounts], int]:
        """What was counted since the last call for the `max_count` most requested steered names, and the number of
        queries for all other names. A name has several entries if it has changed meanwhile.

        A query whose response was dropped or truncated is not counted.
        """
        names, other_queries = self._native.take_counts(max_count)
        counts = [
            NameCounts(name, type_, tuple(lines), queries, answers) for name, type_, lines, queries, answers in names
        ]
        return counts, other_queries

    def top_names(self, max_count: int) -> tuple[list[NameCount], int]:
        """The `max_count` most requested steered names, and the number of queries for all other names."""
        names, other_queries = self._native.top_names(max_count)
        return [NameCount(*fields) for fields in names], other_queries
