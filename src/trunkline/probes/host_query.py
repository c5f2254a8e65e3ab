"""Asks a recursive resolver for the IP addresses of a host, optionally with a client subnet (RFC 7871).

The system's getaddrinfo() is of no use here: it can send no subnet, and returns no TTL.
"""

from __future__ import annotations

import secrets
from collections.abc import Sequence
from functools import lru_cache
from ipaddress import ip_network
from itertools import cycle, islice
from pathlib import Path
from typing import NamedTuple

import dns.asyncquery
import dns.edns
import dns.exception
import dns.flags
import dns.message
import dns.rcode
import dns.resolver
from dns.rcode import Rcode

from trunkline.documents.dns_name import to_text
from trunkline.documents.host import Host
from trunkline.documents.ip_text import join_host_port
from trunkline.errors import CannotProbe, TrunklineError
from trunkline.health.lookup import MAX_IPS
from trunkline.probes.target import Target
from trunkline.probes.transports import exchange
from trunkline.reasons.reason import Reason, reason_of, text

ATTEMPTS = 3

ATTEMPT_TIMEOUT = 1.5
"""Seconds that each attempt waits for a response."""

UDP_PAYLOAD_SIZE = 1232

NEGATIVE_TTL = 60
"""The longest TTL that a response without IP addresses counts for, so that a new record is soon found."""

DNS_PORT = 53

RESOLV_CONF = Path("/etc/resolv.conf")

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


class LookupFailed(TrunklineError):
    """No resolver has given a usable response."""


class _NoResponse(LookupFailed):
    """The query or its response may have been lost, so another attempt may succeed."""


class HostResolver:
    """Asks these resolvers in turn; without any, those in /etc/resolv.conf."""

    def __init__(self, resolvers: Sequence[ResolverAddress] = ()) -> None:
        self._resolvers = tuple(resolvers)
        self._last_working: ResolverAddress | None = None

    async def resolve(self, question: Question) -> HostResponse:
        """Raises LookupFailed after ATTEMPTS attempts, or when every resolver has responded with an error."""
        resolvers = sorted(self._resolvers or system_resolvers(), key=lambda resolver: resolver != self._last_working)
        errors: dict[ResolverAddress, LookupFailed] = {}
        for resolver in islice(cycle(resolvers), ATTEMPTS):
            if resolver in errors and not isinstance(errors[resolver], _NoResponse):
                continue
            try:
                response = await _ask(resolver, question)
            except LookupFailed as error:
                errors[resolver] = error
            else:
                self._last_working = resolver
                return response
        if not errors:
            raise LookupFailed(Reason("no_resolver"))
        resolver = min(errors)  # the same one in each lookup, so that the reason does not alternate
        raise LookupFailed(Reason("at_resolver", resolver=join_host_port(*resolver), cause=reason_of(errors[resolver])))


def system_resolvers() -> Sequence[ResolverAddress]:
    """The resolvers that /etc/resolv.conf has now."""
    try:
        return _read_resolvers(RESOLV_CONF, RESOLV_CONF.stat().st_mtime_ns)
    except (OSError, ValueError, dns.exception.DNSException):
        return ()


@lru_cache(1)
def _read_resolvers(path: Path, modified: int) -> Sequence[ResolverAddress]:
    """`modified` makes the cache depend on the file's time."""
    return [(str(address), DNS_PORT) for address in dns.resolver.Resolver(str(path)).nameservers]


async def _ask(resolver: ResolverAddress, question: Question) -> HostResponse:
    address, port = resolver
    # The operator has named this address, so it is never denied. Clouds have their resolvers at link-local addresses.
    target = Target(address, port, chosen=address)
    query_id = secrets.token_bytes(2)
    query = query_id + _query_without_id(question)
    try:
        reply = await exchange(query, target, ATTEMPT_TIMEOUT)
        if reply.payload is None or not reply.payload.startswith(query_id):
            raise _NoResponse(Reason("no_answer", seconds=ATTEMPT_TIMEOUT))
        try:
            response = dns.message.from_wire(reply.payload, raise_on_truncation=True)
        except dns.message.Truncated:
            response = await dns.asyncquery.tcp(dns.message.from_wire(query), address, ATTEMPT_TIMEOUT, port)
        return _read_response(response, question)
    except CannotProbe as error:
        raise LookupFailed(reason_of(error)) from None
    except OSError as error:
        raise LookupFailed(text(error.strerror or str(error))) from None
    except (dns.exception.DNSException, EOFError) as error:
        raise _NoResponse(Reason("invalid_dns_response", cause=text(str(error)))) from None


@lru_cache(65_536)
def _query_without_id(question: Question) -> bytes:
    """The query in wire format. It is cached, because building it takes as long as the rest of a lookup."""
    options = []
    if question.subnet:
        subnet = ip_network(question.subnet)
        options.append(dns.edns.ECSOption(str(subnet.network_address), subnet.prefixlen))
    name, type_ = question.host
    query = dns.message.make_query(name, type_, use_edns=0, payload=UDP_PAYLOAD_SIZE, options=[*options])
    return query.to_wire()[2:]


def _read_response(response: dns.message.Message, question: Question) -> HostResponse:
    """Raises LookupFailed for an error, and dnspython's errors for an invalid response."""
    rcode = response.rcode()
    if question.subnet and rcode in (Rcode.FORMERR, Rcode.REFUSED):  # as RFC 7871 section 7.1.1 allows
        return HostResponse(ignores_subnet=True)
    if rcode not in (Rcode.NOERROR, Rcode.NXDOMAIN):
        raise LookupFailed(Reason("resolver_error", rcode=dns.rcode.to_text(rcode)))
    if not isinstance(response, dns.message.QueryMessage) or not _is_about(response, question.host):
        raise _NoResponse(Reason("invalid_dns_response", cause=Reason("response_to_other_question")))
    chain = response.resolve_chaining()
    canonical_name = to_text(chain.canonical_name.canonicalize()) if chain.cnames else ""
    ignores_subnet = bool(question.subnet) and not _depends_on_subnet(response)
    if chain.answer is not None:
        ips = sorted(rdata.address for rdata in chain.answer)
        return HostResponse(tuple(ips[:MAX_IPS]), chain.minimum_ttl, True, canonical_name, ignores_subnet)
    is_final = response.flags & dns.flags.RA or (response.flags & dns.flags.AA and not chain.cnames)
    if not is_final:  # a referral, or a CNAME that was not followed
        raise LookupFailed(Reason("resolver_without_recursion"))
    ttl = min(chain.minimum_ttl, NEGATIVE_TTL)
    return HostResponse((), ttl, rcode != Rcode.NXDOMAIN, canonical_name, ignores_subnet)


def _is_about(response: dns.message.Message, host: Host) -> bool:
    questions = [(to_text(rrset.name.canonicalize()), rrset.rdtype.name) for rrset in response.question]
    return questions == [host]


def _depends_on_subnet(response: dns.message.Message) -> bool:
    """Whether the response has a client subnet with a scope. The scope 0 means that all clients get this response."""
    return any(isinstance(option, dns.edns.ECSOption) and option.scopelen > 0 for option in response.options)
