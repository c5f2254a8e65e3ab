"""Builds zones and steered names from text, and queries them over sockets with dnspython."""

import socket
import struct
from array import array
from collections import Counter
from collections.abc import Callable, Iterable, Mapping
from contextlib import AbstractContextManager
from dataclasses import dataclass
from ipaddress import ip_address, ip_network
from select import select

import dns.edns
import dns.flags
import dns.message
import dns.name
import dns.query
import dns.rdataset
import dns.rdatatype
import dns.zone

from tests.support.waiting import eventually
from trunkline.engine import Engine
from trunkline.lines.ranges import ClientClasses, Ranges
from trunkline.snapshot.snapshot import (
    Answer,
    Draw,
    Group,
    Plan,
    RecordSet,
    ServerOptions,
    SnapshotChange,
    Steered,
    ZoneRecords,
)

TIMEOUT = 5.0
"""Seconds to wait for a response of the engine."""


def wire(name: str) -> bytes:
    """A name in wire format, as the engine expects it."""
    return dns.name.from_text(name).to_wire().lower()


def zone(origin: str, text: str) -> ZoneRecords:
    """A zone from a master file."""
    parsed = dns.zone.from_text(text, origin, relativize=False, check_origin=False)
    names: dict[bytes, tuple[RecordSet, ...]] = {}
    for name, node in parsed.items():
        names[name.to_wire().lower()] = tuple(_record_set(rdataset) for rdataset in node.rdatasets)
    return ZoneRecords(wire(origin), names)


def _record_set(rdataset: dns.rdataset.Rdataset) -> RecordSet:
    return RecordSet(rdataset.rdtype, rdataset.ttl, tuple(rdata.to_wire() for rdata in rdataset))


def client_table(classes: Mapping[str, int]) -> ClientClasses:
    """A table of networks that do not overlap; all other addresses are in class 0."""
    starts: dict[int, dict[int, int]] = {4: {0: 0}, 6: {0: 0}}
    for text, class_ in sorted(classes.items(), key=lambda item: int(ip_network(item[0]).network_address)):
        network = ip_network(text)
        end = int(network.broadcast_address) + 1
        starts[network.version][int(network.network_address)] = class_
        if end < 1 << network.max_prefixlen:
            starts[network.version].setdefault(end, 0)
    return client_range_table(max(classes.values(), default=0) + 1, starts[4], starts[6])


def client_range_table(classes: int, v4: Mapping[int, int], v6: Mapping[int, int]) -> ClientClasses:
    """A table from the first address of each range and its class; IPv4 and IPv6 both start at zero."""
    v4_starts = sorted(v4)
    v6_starts = sorted(v6)
    halves = array("Q", [half for start in v6_starts for half in (start >> 64, start & 0xFFFF_FFFF_FFFF_FFFF)])
    return ClientClasses(
        classes,
        Ranges(32, array("I", v4_starts), array("H", [v4[start] for start in v4_starts])),
        Ranges(128, halves, array("H", [v6[start] for start in v6_starts])),
    )


def group(*members: str, draw: Draw = Draw.ALL, weights: tuple[int, ...] = (), cname: bool = False) -> Group:
    """Addresses of one pool, or (`cname`) domain names for address queries."""
    rdatas = tuple(wire(member) if cname else ip_address(member).packed for member in members)
    return Group(draw, rdatas, weights, cname)


def names(*members: str, draw: Draw = Draw.ALL, weights: tuple[int, ...] = ()) -> Group:
    """Domain names of one pool, for an access domain of type CNAME."""
    return Group(draw, tuple(map(wire, members)), weights)


def answer(*groups: Group, draw: Draw = Draw.ALL, weights: tuple[int, ...] = ()) -> Answer:
    """The answer for one client class."""
    return Answer(draw, groups, weights)


FAILURE = Answer(Draw.FAIL, ())
"""Clients with this answer get SERVFAIL."""


def steered(name: str, *answers: Answer, plan: tuple[int, ...], type: str = "A", ttl: int = 60) -> Steered:
    """A steered name; `plan` says which answer each client class gets."""
    return Steered(wire(name), int(dns.rdatatype.from_text(type)), ttl, Plan(plan), answers)


def change(
    table: ClientClasses | None,
    zones: Iterable[ZoneRecords],
    names: Iterable[Steered],
    server_options: ServerOptions | None = None,
) -> SnapshotChange:
    """A change that adds this table, these zones and these steered names."""
    put = {entry.key: entry for entry in names}
    return SnapshotChange(
        client_classes=table, zones={zone.origin: zone for zone in zones}, steered=put, server_options=server_options
    )


@dataclass(frozen=True)
class Host:
    """An engine that listens on an address."""

    engine: Engine
    address: tuple[str, int]
    clients: str = "127.0"
    """The first half of IPv4 addresses that queries can be sent from."""

    def ask(self, name: str, type: str = "A", *, subnet: str = "", tcp: bool = False, payload: int = 1232,
            edns: bool = True, options: Iterable[dns.edns.Option] = ()) -> dns.message.Message:  # fmt: skip
        """Sends a query and checks the response with dnspython's strict parser."""
        options = list(options)
        if subnet:
            options.insert(0, dns.edns.ECSOption.from_text(subnet))
        version = 0 if edns else -1
        query = dns.message.make_query(name, type, use_edns=version, payload=payload, options=options or None)
        return self.send(query, tcp=tcp)

    def send(self, query: dns.message.Message, *, tcp: bool = False) -> dns.message.Message:
        """Sends a message in wire format over a new socket."""
        host, port = self.address
        if tcp:
            return dns.query.tcp(query, host, TIMEOUT, port)
        return dns.query.udp(query, host, TIMEOUT, port)

    def exchange(self, message: bytes, *, wait: float = TIMEOUT) -> bytes | None:
        """Sends any bytes as a datagram; None if there is no response."""
        family = socket.AF_INET6 if ":" in self.address[0] else socket.AF_INET
        with socket.socket(family, socket.SOCK_DGRAM) as client:
            client.settimeout(wait)
            client.connect(self.address)
            client.send(message)
            try:
                return client.recv(65_535)
            except TimeoutError:
                return None

    def drops(self, message: bytes) -> bool:
        """Sends a datagram, and waits until the engine responds or counts it as dropped. Returns which it did."""
        dropped_before = self.engine.counters().dropped
        with socket.socket(type=socket.SOCK_DGRAM) as client:

            def has_response() -> bool:
                readable, _, _ = select([client], [], [], 0)
                return bool(readable)

            client.sendto(message, self.address)
            eventually(lambda: has_response() or self.engine.counters().dropped > dropped_before)
            return not has_response()

    def connect(self, client: str = "") -> socket.socket:
        """A TCP connection, optionally from a given source address."""
        return socket.create_connection(self.address, TIMEOUT, (client, 0) if client else None)


Serve = Callable[..., AbstractContextManager[Host]]
"""The fixture `serve`: it takes an engine, and perhaps the number of `threads`."""


def header(id: int = 7, flags: int = 0, counts: tuple[int, int, int, int] = (1, 0, 0, 0)) -> bytes:
    """A twelve-byte header for handmade messages."""
    return struct.pack(">HH4H", id, flags, *counts)


def texts(response: dns.message.Message) -> list[str]:
    """The answer section, one line per record set."""
    return [rrset.to_text().replace("\n", " | ") for rrset in response.answer]


def data(response: dns.message.Message, type: str = "A") -> list[str]:
    """The data of the answers of one type, in order."""
    wanted = dns.rdatatype.from_text(type)
    return [rdata.to_text() for rrset in response.answer if rrset.rdtype == wanted for rdata in rrset]


def counted(responses: Iterable[bytes]) -> Counter[tuple[str, ...]]:
    """How often each answer came, as the data of its records. Equal responses are parsed once, to save time."""
    counts: Counter[tuple[str, ...]] = Counter()
    for raw, times in Counter(responses).items():
        answer = dns.message.from_wire(raw).answer
        counts[tuple(rdata.to_text() for rrset in answer for rdata in rrset)] += times
    return counts


def scope(response: dns.message.Message) -> int | None:
    """The scope of the client subnet in the response; None without one."""
    scopes = [option.scopelen for option in response.options if isinstance(option, dns.edns.ECSOption)]
    return scopes[0] if scopes else None


def is_authoritative(response: dns.message.Message) -> bool:
    """Whether AA is set."""
    return bool(response.flags & dns.flags.AA)


def is_truncated(response: dns.message.Message) -> bool:
    """Whether TC is set."""
    return bool(response.flags & dns.flags.TC)


def options_of(response: dns.message.Message, code: dns.edns.OptionType) -> list[dns.edns.Option]:
    """The options of one type in a response."""
    return [option for option in response.options if option.otype == code]
