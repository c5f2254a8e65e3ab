"""The name server of a CDN on the loopback interface, whose answers depend on the client, and an Unbound before it.

Messages are read and written by hand, so that the server keeps up with thousands of lookups at once.
"""

import socket
import struct
import threading
from collections.abc import Callable, Iterator, Sequence
from contextlib import AbstractContextManager, contextmanager, suppress
from ipaddress import IPv4Address
from pathlib import Path

import dns.name
from dns.rdatatype import RdataType

from tests.support.unbound_process import Servers, Unbound, running_unbound

CDN_ZONE = "cdn.example.net"
LOCALHOST = "127.0.0.1"

PASS_SUBNETS_ON = ('module-config: "subnetcache validator iterator"', "client-subnet-always-forward: yes")
"""The settings that docs/host-names.md recommends for Unbound."""

LARGE_CACHES = ("msg-cache-size: 64m", "rrset-cache-size: 64m")
"""The settings with which Unbound keeps the responses for thousands of names."""

STOP_POLL_INTERVAL = 0.1

Records = Callable[[str, RdataType, IPv4Address], Sequence[bytes]]
"""Returns the data of the records for a name, a type and a client."""

_HEADER = struct.Struct(">2sHHHHH")
_RECORD = struct.Struct(">HHIH")
"""What follows the name of a record: type, class, TTL, and the length of the data."""

_AUTHORITATIVE_RESPONSE = 0x8400
_NAME_OF_QUESTION = b"\xc0\x0c"
_SUBNET_OPTION = 8
_IPV4_FAMILY = b"\0\1"
_UDP_SIZE = 1232
_ORIGIN = dns.name.from_text(CDN_ZONE).to_wire()


class Cdn:
    """Answers for all names in CDN_ZONE. The client is the query's IPv4 client subnet, or else its source address."""

    def __init__(self, records: Records, ttl: int) -> None:
        self.records = records
        self.ttl = ttl
        self.is_dead = False
        """While this is set, queries get no response."""
        self._socket = socket.socket(type=socket.SOCK_DGRAM)
        self._socket.bind((LOCALHOST, 0))
        self._socket.settimeout(STOP_POLL_INTERVAL)
        self.address: tuple[str, int] = self._socket.getsockname()
        self._stopped = threading.Event()

    @contextmanager
    def running(self) -> Iterator[Cdn]:
        """Answers in a thread during the block."""
        thread = threading.Thread(target=self._serve)
        with self._socket:
            thread.start()
            try:
                yield self
            finally:
                self._stopped.set()
                thread.join()

    def resolver(
        self,
        folder: Path,
        *settings: str,
        outgoing: str = LOCALHOST,
        stubs: Servers | None = None,
        trust_anchor: str = "",
    ) -> AbstractContextManager[Unbound]:
        """An Unbound that resolves the names of this CDN and of `stubs`; see `running_unbound`."""
        servers = {CDN_ZONE: self.address, **(stubs or {})}
        return running_unbound(folder, stubs=servers, settings=settings, outgoing=outgoing, trust_anchor=trust_anchor)

    def _serve(self) -> None:
        while not self._stopped.is_set():
            with suppress(TimeoutError):
                query, sender = self._socket.recvfrom(_UDP_SIZE)
                if not self.is_dead:
                    self._socket.sendto(self._response(query, IPv4Address(sender[0])), sender)

    def _response(self, query: bytes, source: IPv4Address) -> bytes:
        name, name_length = dns.name.from_wire(query, _HEADER.size)
        type_offset = _HEADER.size + name_length
        question_end = type_offset + 4
        type_ = RdataType.make(int.from_bytes(query[type_offset : type_offset + 2]))
        opt = query[question_end:]
        subnet = _subnet_in(opt[1 + _RECORD.size :])
        is_ipv4 = subnet.startswith(_IPV4_FAMILY)
        client = IPv4Address(subnet[4:].ljust(4, b"\0")) if is_ipv4 else source

        records = self.records(name.to_text(omit_final_dot=True).lower(), type_, client)
        answer = [_record(_NAME_OF_QUESTION, type_, self.ttl, data) for data in records]
        soa = _ORIGIN + _ORIGIN + struct.pack(">5I", 1, 3600, 600, 86400, self.ttl)
        authority = [] if answer else [_record(_ORIGIN, RdataType.SOA, self.ttl, soa)]
        additional = [_opt_record(subnet, has_scope=is_ipv4 and bool(answer))] if opt else []
        header = _HEADER.pack(query[:2], _AUTHORITATIVE_RESPONSE, 1, len(answer), len(authority), len(additional))
        return b"".join([header, query[_HEADER.size : question_end], *answer, *authority, *additional])


def _record(name: bytes, type_: RdataType, ttl: int, data: bytes) -> bytes:
    return name + _RECORD.pack(type_, 1, ttl, len(data)) + data


def _subnet_in(options: bytes) -> bytes:
    """The client subnet among EDNS options: family, prefix length, scope and address (RFC 7871 section 6); or empty."""
    while options:
        code, length = struct.unpack_from(">HH", options)
        if code == _SUBNET_OPTION:
            return options[4 : 4 + length]
        options = options[4 + length :]
    return b""


def _opt_record(subnet: bytes, *, has_scope: bool) -> bytes:
    """An OPT record that repeats the client subnet. Negative answers have the scope 0 (RFC 7871 section 7.4)."""
    option = b""
    if subnet:
        prefix_length = subnet[2]
        scope = prefix_length if has_scope else 0
        option = struct.pack(">HH", _SUBNET_OPTION, len(subnet)) + subnet[:3] + bytes([scope]) + subnet[4:]
    return b"\0" + _RECORD.pack(RdataType.OPT, _UDP_SIZE, 0, len(option)) + option
