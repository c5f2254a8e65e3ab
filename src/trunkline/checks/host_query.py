"""Asks a recursive resolver for the IP addresses of a host, optionally with a client subnet (RFC 7871).

The system's getaddrinfo() is of no use here: it can send no subnet, and returns no TTL.
"""

import re
import secrets
import socket
import struct
from collections.abc import Awaitable, Callable, Sequence
from functools import lru_cache
from itertools import cycle, islice
from pathlib import Path
from typing import NamedTuple

import dns.asyncquery
import dns.edns
import dns.exception
import dns.flags
import dns.message
import dns.name
import dns.rcode
from dns.rcode import Rcode
from dns.rdataclass import RdataClass
from dns.rdatatype import RdataType

from trunkline.checks.target import Target
from trunkline.checks.transports import exchange
from trunkline.checks.wire_records import WireMessage, WireQuestion, WireRecord, read_name, split_message
from trunkline.documents.host import Host
from trunkline.documents.values.dns_name import text_to_wire, to_text
from trunkline.documents.values.ip_text import is_address, join_host_port
from trunkline.errors import CannotProbe, TrunklineError
from trunkline.health.lookup import MAX_IPS
from trunkline.reasons.reason import Reason, reason_of, text

ATTEMPTS = 3

ATTEMPT_TIMEOUT = 1.5
"""Seconds that each attempt waits for a response."""

UDP_PAYLOAD_SIZE = 1232

MAX_MESSAGE_BYTES = 65_535

NEGATIVE_TTL = 60
"""The maximum TTL that is assumed for a response without IP addresses, so that a newly added record is soon found."""

DNS_PORT = 53

RESOLV_CONF = Path("/etc/resolv.conf")

LOCAL_RESOLVER = "127.0.0.1", DNS_PORT
"""The resolver of a machine whose /etc/resolv.conf names none, as resolv.conf(5) says."""

_QR_AND_OPCODE = 0xF800
"""The bits of a message's flags that hold QR and the opcode."""

_TRUNCATED = int(dns.flags.TC)  # arithmetic with the enum is slow

_rcode_of = lru_cache(64)(dns.rcode.from_flags)

_QUERY_HEADER = struct.pack(">5H", dns.flags.RD, 1, 0, 0, 1)  # the flags, one question, and one additional record
_OPT_HEAD = struct.Struct(">xHH4xH")  # the root name, the type, the payload size, no flags, the length of the options
_OPTION_HEAD = struct.Struct(">HH")  # code, length
_SCOPE_AT = 3
"""The position of the scope in the data of a client subnet option."""

ResolverAddress = tuple[str, int]


class Question(NamedTuple):
    """A host to look up. With a `line`, the query has the `subnet` of a client on that line."""

    host: Host
    line: str = ""
    subnet: str = ""


class HostResponse(NamedTuple):
    """What a resolver has answered; see `Lookup`. `ttl` is what remains of the TTL in the resolver's cache."""

    ips: tuple[str, ...] = ()
    ttl: int = NEGATIVE_TTL
    exists: bool = True
    canonical_name: str = ""
    ignores_subnet: bool = False
    """The query had a client subnet, and the response has no scope for it."""
    lacks_subnet: bool = False
    """The response does not even repeat the subnet."""


Resolve = Callable[[Question], Awaitable[HostResponse]]


class LookupFailed(TrunklineError):
    """No resolver has given a usable response."""


class _NoResponse(LookupFailed):
    """The query or its response may have been lost, so another attempt may succeed."""


class _SubnetRefused(LookupFailed):
    """The resolver refuses the client subnet (RFC 7871 section 7.1.1), or has answered for another (section 7.3)."""


class HostResolver:
    """Asks the given resolvers in turn. If none are given, asks the resolvers in /etc/resolv.conf."""

    def __init__(self, resolvers: Sequence[ResolverAddress] = ()) -> None:
        self._resolvers = tuple(resolvers)
        self._last_working: ResolverAddress | None = None

    async def resolve(self, question: Question) -> HostResponse:
        """Looks up a host. Raises LookupFailed if no resolver gives a usable response."""
        response = await self._ask_in_turn(question)
        if question.host.type == "AAAA" and not response.exists and not question.subnet:
            # Some load balancers say NXDOMAIN for each type that a name lacks (RFC 4074 section 4.2).
            ipv4 = await self._ask_in_turn(Question(Host(question.host.name, "A")))
            return response._replace(exists=bool(ipv4.ips))
        return response

    async def _ask_in_turn(self, question: Question) -> HostResponse:
        """Asks each resolver until one responds. With few resolvers, lost queries are repeated, up to ATTEMPTS."""
        all_resolvers = self._resolvers or system_resolvers()
        resolvers = sorted(all_resolvers, key=lambda resolver: resolver != self._last_working)  # the last working first
        errors: dict[ResolverAddress, LookupFailed] = {}
        for resolver in islice(cycle(resolvers), max(ATTEMPTS, len(resolvers))):
            has_sent_error = resolver in errors and not isinstance(errors[resolver], _NoResponse)
            if has_sent_error:
                continue
            try:
                response = await _ask(resolver, question)
            except LookupFailed as error:
                errors[resolver] = error
            else:
                self._last_working = resolver
                return response
        # A failure of the resolver that works without subnets counts. That of a spare resolver does not.
        if isinstance(errors[resolvers[0]], _SubnetRefused):
            return HostResponse(ignores_subnet=True, lacks_subnet=True)
        resolver = min(errors)  # the same one in each lookup, so that the reason does not alternate
        raise LookupFailed(Reason("at_resolver", resolver=join_host_port(*resolver), cause=reason_of(errors[resolver])))


def system_resolvers() -> Sequence[ResolverAddress]:
    """The resolvers that /etc/resolv.conf has now; at least one."""
    try:
        return _read_resolvers(RESOLV_CONF, RESOLV_CONF.stat().st_mtime_ns) or [LOCAL_RESOLVER]
    except OSError:
        return [LOCAL_RESOLVER]


@lru_cache(1)
def _read_resolvers(path: Path, modified: int) -> Sequence[ResolverAddress]:
    """Reads the resolvers in the file, and skips invalid lines, as the C library does.

    `modified`, the file's modification time, serves only as a cache key.
    """
    text = path.read_text(encoding="ascii", errors="replace")
    addresses = re.findall(r"^[ \t]*nameserver[ \t]+([^\s#;]+)", text, re.MULTILINE)
    return [(address, DNS_PORT) for address in addresses if is_address(address.partition("%")[0])]


async def _ask(resolver: ResolverAddress, question: Question) -> HostResponse:
    address, port = resolver
    # The operator has named this address, so it is never denied. Clouds have their resolvers at link-local addresses.
    target = Target(address, port, chosen=address)
    query_id = secrets.token_bytes(2)
    query = write_query(question, query_id)
    try:
        reply = await exchange(query, target, ATTEMPT_TIMEOUT)
        if reply.payload is None or not reply.payload.startswith(query_id):
            raise _NoResponse(Reason("no_answer", seconds=ATTEMPT_TIMEOUT))
        wire = reply.payload
        flags = int.from_bytes(wire[2:4])
        if flags & _TRUNCATED:
            response = await dns.asyncquery.tcp(dns.message.from_wire(query), address, ATTEMPT_TIMEOUT, port)
            wire = response.to_wire(max_size=MAX_MESSAGE_BYTES)
        return read_response(wire, question)
    except CannotProbe as error:
        raise LookupFailed(reason_of(error)) from None
    except OSError as error:
        raise LookupFailed(text(error.strerror or str(error))) from None
    except (dns.exception.DNSException, EOFError) as error:
        raise _NoResponse(Reason("invalid_dns_response", cause=text(str(error)))) from None


def write_query(question: Question, query_id: bytes = b"\0\0") -> bytes:
    """The query in wire format. With dnspython, building it would take as long as the rest of a lookup."""
    name, type_, class_ = _wire_question(question.host)
    options = b""
    if question.subnet:
        subnet = _wire_subnet(question.subnet)
        options = _OPTION_HEAD.pack(dns.edns.OptionType.ECS, len(subnet)) + subnet
    opt = _OPT_HEAD.pack(RdataType.OPT, UDP_PAYLOAD_SIZE, len(options)) + options
    return query_id + _QUERY_HEADER + name + struct.pack(">HH", type_, class_) + opt


@lru_cache(1024)
def _wire_subnet(subnet: str) -> bytes:
    """The data of the option: the family (two bytes), the prefix length, the scope 0, and the address."""
    return dns.edns.ECSOption.from_text(subnet).to_wire() or b""


def read_response(wire: bytes, question: Question) -> HostResponse:
    """Reads a resolver's response. Raises LookupFailed if it reports an error, and dnspython's errors if it is
    invalid."""
    response = split_message(wire)
    opt = next((record for record in response.additional if record.type == RdataType.OPT), None)
    rcode = _rcode_of(response.flags, opt.ttl if opt else 0)
    if rcode not in (Rcode.NOERROR, Rcode.NXDOMAIN):
        refuses_subnet = question.subnet and rcode in (Rcode.FORMERR, Rcode.REFUSED)
        error = _SubnetRefused if refuses_subnet else LookupFailed
        raise error(Reason("resolver_error", rcode=dns.rcode.to_text(rcode)))
    asked = _wire_question(question.host)
    is_response_to_query = response.flags & _QR_AND_OPCODE == dns.flags.QR
    if not is_response_to_query or response.questions != [asked]:
        raise _NoResponse(Reason("invalid_dns_response", cause=Reason("response_to_other_question")))

    last_name, cnames = _follow_cnames(wire, response, asked.name)
    canonical_name = _name_as_text(last_name) if cnames else ""
    scope = _scope_for(question.subnet, opt.data) if question.subnet and opt else None
    ignores_subnet = bool(question.subnet) and not scope
    lacks_subnet = bool(question.subnet) and scope is None
    records = [record for record in response.answer if record.name == last_name and record.has_type(asked.type)]
    if records:
        if rcode == Rcode.NXDOMAIN:
            raise dns.message.AnswerForNXDOMAIN
        ips = sorted({_ip_of(record) for record in records})
        ttl = min(_valid_ttl(record.ttl) for record in (*cnames, *records))
        return HostResponse(
            ips=tuple(ips[:MAX_IPS]),
            ttl=ttl,
            canonical_name=canonical_name,
            ignores_subnet=ignores_subnet,
            lacks_subnet=lacks_subnet,
        )

    is_recursive = response.flags & dns.flags.RA
    is_authoritative = response.flags & dns.flags.AA
    is_final = is_recursive or (is_authoritative and not cnames)
    if not is_final:  # a referral, or a CNAME that was not followed
        raise LookupFailed(Reason("resolver_without_recursion"))
    return HostResponse(
        ips=(),
        ttl=_negative_ttl(response, cnames),
        exists=rcode != Rcode.NXDOMAIN,
        canonical_name=canonical_name,
        ignores_subnet=ignores_subnet,
        lacks_subnet=lacks_subnet,
    )


@lru_cache(65_536)
def _wire_question(host: Host) -> WireQuestion:
    return WireQuestion(text_to_wire(host.name), RdataType[host.type], RdataClass.IN)


@lru_cache(16_384)
def _name_as_text(wire: bytes) -> str:
    name, _ = dns.name.from_wire(wire, 0)
    return to_text(name)


def _follow_cnames(wire: bytes, response: WireMessage, name: bytes) -> tuple[bytes, list[WireRecord]]:
    """Follows the CNAME chain that begins at `name`. Returns the name at its end, and the records of the chain."""
    cname_at = {record.name: record for record in response.answer if record.has_type(RdataType.CNAME)}
    chain: list[WireRecord] = []
    while record := cname_at.get(name):
        if len(chain) == dns.message.MAX_CHAIN:
            raise dns.message.ChainTooLong
        chain.append(record)
        name, _ = read_name(wire, record.offset)
    return name, chain


def _ip_of(record: WireRecord) -> str:
    try:
        return socket.inet_ntop(socket.AF_INET if record.type == RdataType.A else socket.AF_INET6, record.data)
    except ValueError:  # the data has the wrong length
        raise dns.exception.FormError from None


def _valid_ttl(ttl: int) -> int:
    """A TTL with the highest bit set counts as 0 (RFC 2181 section 8)."""
    return 0 if ttl >> 31 else ttl


def _negative_ttl(response: WireMessage, cnames: Sequence[WireRecord]) -> int:
    """How long a response without IP addresses is valid (RFC 2308 section 5)."""
    ttls = [NEGATIVE_TTL, *(record.ttl for record in cnames)]
    for record in response.authority:
        if record.has_type(RdataType.SOA):
            minimum = int.from_bytes(record.data[-4:])  # MINIMUM is the last field of a SOA record
            ttls += [record.ttl, minimum]
    return min(map(_valid_ttl, ttls))


def _scope_for(subnet: str, options: bytes) -> int | None:
    """The scope of the client subnet among the EDNS options of a response; None if they have no client subnet.

    The scope 0 means that all clients get this response; PowerDNS Recursor then repeats the subnet of whoever asked
    first. Raises LookupFailed if the response is only for another subnet.
    """
    while options:
        code = int.from_bytes(options[:2])
        end = 4 + int.from_bytes(options[2:4])
        if code == dns.edns.OptionType.ECS:
            data = options[4:end]
            is_same_subnet = data[:_SCOPE_AT] + b"\0" + data[_SCOPE_AT + 1 :] == _wire_subnet(subnet)
            is_for_all = data[_SCOPE_AT : _SCOPE_AT + 1] == b"\0"
            if not (is_same_subnet or is_for_all):
                raise _SubnetRefused(Reason("invalid_dns_response", cause=Reason("response_to_other_question")))
            return data[_SCOPE_AT]
        options = options[end:]
    return None
