"""Queries the engine as a given client would, without a socket, and reads its response."""

import time
from dataclasses import dataclass, field, replace
from ipaddress import ip_address

import dns.edns
import dns.message
import dns.name
import dns.rcode
import dns.rdatatype

from trunkline.control.lookup import read_parameter
from trunkline.documents.values.dns_name import host_in_url, normalize_name
from trunkline.documents.zones.record_data import data_text
from trunkline.engine import Engine
from trunkline.reasons.reason import Reason

UDP_PAYLOAD_SIZE = 1232
"""UDP payload size in bytes, as recommended by the DNS flag day 2020."""


@dataclass(frozen=True, slots=True)
class DnsAnswer:
    """The content of a DNS response."""

    rcode: str
    answer: tuple[str, ...]
    """One text for each record."""
    ttl: int | None
    """The lowest TTL of the records."""
    scope: int | None
    """The scope prefix length of the EDNS client subnet."""
    names: tuple[str, ...]
    """The queried name, followed by the targets of CNAME records."""
    seconds: float = field(default=0.0, compare=False)
    """How long the query to the engine took."""


def query_engine(engine: Engine, name: str, type_: str, client: str) -> DnsAnswer:
    """The engine's answer to that client."""
    started = time.perf_counter()
    reply = engine.answer(client_query(name, type_, client).to_wire(), client, tcp=True)
    answer = read_response(name, dns.message.from_wire(reply or b""))
    return replace(answer, seconds=time.perf_counter() - started)


def client_query(name: str, type_: str, client: str) -> dns.message.Message:
    """A query for `name` with the client's full address in the client subnet option (RFC 7871)."""
    subnet = dns.edns.ECSOption(client, 32 if ip_address(client).version == 4 else 128)
    return dns.message.make_query(
        dns.name.from_text(name), type_, use_edns=0, payload=UDP_PAYLOAD_SIZE, options=[subnet]
    )


def normalize_query(name: str, type_: str) -> tuple[str, str]:
    """The name and type in normal form. Raises DocumentError, which names the invalid parameter."""
    return read_parameter("name", _query_name, name), read_parameter("type", _query_type, type_)


def _query_name(text: str) -> str:
    """The name in normal form; the root is allowed."""
    if any(letter.isspace() for letter in text):
        raise ValueError(Reason("not_a_domain_name", given=repr(text), cause=Reason("contains_space")))
    name = normalize_name(text)
    if name != "." and (host := host_in_url(name)):
        raise ValueError(Reason("not_a_domain_name", given=repr(text), cause=Reason("write", name=host)))
    return name


def _query_type(text: str) -> str:
    try:
        return dns.rdatatype.from_text(text).name
    except dns.rdatatype.UnknownRdatatype:
        raise ValueError(Reason("no_record_type", given=repr(text))) from None


def read_response(name: str, response: dns.message.Message) -> DnsAnswer:
    """The content of the response to a query for `name`."""
    cname_sets = [rrset for rrset in response.answer if rrset.rdtype is dns.rdatatype.CNAME]
    other_sets = [rrset for rrset in response.answer if rrset not in cname_sets]
    answer = tuple(data_text(rdata) for rrset in other_sets for rdata in rrset)
    scopes = [option.scopelen for option in response.options if isinstance(option, dns.edns.ECSOption)]
    targets = [normalize_name(rrset[0].target.to_text()) for rrset in cname_sets]
    return DnsAnswer(
        rcode=dns.rcode.to_text(response.rcode()),
        answer=answer or tuple(f"CNAME {rrset[0].target}" for rrset in cname_sets),
        ttl=min((rrset.ttl for rrset in response.answer), default=None),
        scope=scopes[0] if scopes else None,
        names=(name, *targets),
    )
