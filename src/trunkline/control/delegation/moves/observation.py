"""Queries the name servers that take part in a move: the parent zone's, the other provider's, and trunkline's nodes."""

import asyncio
import warnings
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass

import dns.exception
import dns.flags
import dns.message
import dns.name
import dns.rcode
import dns.rdata
import dns.rrset
from dns.rdataclass import IN
from dns.rdatatype import RdataType
lazy from dns import dnssec

from trunkline.control.delegation.check import addresses_of_server, nameservers_in
from trunkline.control.delegation.parent_zone import parent_not_found, query_ds
from trunkline.control.dns_client import Lookup
from trunkline.documents.values.dns_name import parse_name
from trunkline.documents.values.endpoint import endpoint_type
from trunkline.documents.zones.move import MAX_KEYS, Move
from trunkline.documents.zones.move_rules import listed_nameservers
from trunkline.documents.zones.public_key import PublicKey
from trunkline.documents.zones.zone import Zone
from trunkline.reasons.reason import Reason

_APEX_TYPES = (RdataType.DNSKEY, RdataType.SOA, RdataType.NS, RdataType.CDS, RdataType.CDNSKEY)


@dataclass(frozen=True)
class ParentServer:
    """The records that one server of the parent zone has for the moving zone."""

    ds: frozenset[bytes]
    """The data of the DS records, in wire format."""
    ds_ttl: int
    nameservers: frozenset[str]
    ns_ttl: int
    of_provider: frozenset[str]
    """The `nameservers` that belong to the other provider."""


@dataclass(frozen=True)
class ZoneServer:
    """The records at the zone's apex, as one IP address of a name server returns them."""

    name: str
    keys: frozenset[PublicKey]
    entry_keys: frozenset[PublicKey]
    """The keys that have validly signed the DNSKEY set. The parent needs the DS record of one of these keys."""
    signing_keys: frozenset[PublicKey]
    """The keys that have validly signed the SOA record, and so presumably sign all other records."""
    dnskey_ttl: int
    ns_ttl: int
    soa_ttl: int
    cds: frozenset[bytes] = frozenset()
    cdnskeys: frozenset[PublicKey] = frozenset()


@dataclass(frozen=True)
class Servers:
    """The name servers of one provider."""

    answering: Sequence[ZoneServer] = ()
    """One entry for each IP address that has answered."""
    silent: Mapping[str, Reason] = frozendict()
    """The name servers that have not answered at any of their addresses, each with the reason."""


@dataclass(frozen=True)
class Observation:
    """The answers of all servers in one check."""

    parents: Sequence[ParentServer]
    """The servers of the parent zone that have answered; never empty."""
    provider: Servers
    """The other provider's name servers."""
    nodes: Servers
    """trunkline's name servers. They are queried only if the zone moves to trunkline."""


async def observe(zone: Zone, move: Move, lookup: Lookup) -> Observation | Reason:
    """Queries all servers. Returns a reason instead if no server of the parent zone is found or answers."""
    try:
        parent_addresses = await lookup.parent_servers(parse_name(zone.name))
    except (dns.exception.DNSException, OSError) as error:
        return parent_not_found(error)
    own_names = node_names(zone, move) if move.direction == "in" else []
    responses, provider, nodes = await asyncio.gather(
        asyncio.gather(*(_query_parent(zone, move, address, lookup) for address in parent_addresses)),
        _query_servers(zone, move.nameservers, lookup),
        _query_servers(zone, own_names, lookup),
    )
    parents = [parent for parent in responses if parent]
    return Observation(parents, provider, nodes) if parents else Reason("parent_silent")


def node_names(zone: Zone, move: Move) -> list[str]:
    """The name servers in the zone's NS records that are not the other provider's."""
    return [name for name in listed_nameservers(zone) if name not in move.nameservers]


async def _query_parent(zone: Zone, move: Move, address: str, lookup: Lookup) -> ParentServer | None:
    """Queries a server of the parent zone for the NS and DS records. None if it does not answer or returns an error."""
    origin = parse_name(zone.name)
    try:
        referral = await lookup.query(address, origin, RdataType.NS)
    except dns.exception.DNSException, OSError:
        return None
    ds_set = await query_ds(zone.name, address, lookup)
    if ds_set is None or referral.rcode() not in (dns.rcode.NOERROR, dns.rcode.NXDOMAIN):
        return None
    nameservers = nameservers_in(referral, origin)
    of_provider = [name for name in nameservers if await _is_of_provider(name, referral, move, lookup)]
    ns_ttls = [rrset.ttl for rrset in (*referral.answer, *referral.authority) if rrset.rdtype is RdataType.NS]
    return ParentServer(
        ds=_data_of(ds_set),
        ds_ttl=ds_set.ttl,
        nameservers=nameservers,
        ns_ttl=max(ns_ttls, default=0),
        of_provider=frozenset(of_provider),
    )


async def _is_of_provider(name: str, referral: dns.message.Message, move: Move, lookup: Lookup) -> bool:
    """Whether a name server in a referral is the other provider's, by its name or by its addresses."""
    if name in move.nameservers:
        return True
    if all(endpoint_type(server) == "domain" for server in move.nameservers):
        return False  # the move lists no IP addresses to compare with
    host = parse_name(name)
    address_types = (RdataType.A, RdataType.AAAA)
    glue_sets = [rrset for rrset in referral.additional if rrset.name == host and rrset.rdtype in address_types]
    glue = [rdata.to_text() for rrset in glue_sets for rdata in rrset]
    addresses = glue or await lookup.addresses(host)
    return any(address in move.nameservers for address in addresses)


async def _query_servers(zone: Zone, names: Sequence[str], lookup: Lookup) -> Servers:
    """Queries each address of these name servers. A server counts as silent only if none of its addresses answers,
    because this node may lack IPv6."""
    results_by_name = await asyncio.gather(*(_query_server(zone, name, lookup) for name in names))
    answering: list[ZoneServer] = []
    silent = {}
    for name, results in zip(names, results_by_name, strict=True):
        reasons = [result for result in results if isinstance(result, Reason)]
        answering += [result for result in results if isinstance(result, ZoneServer)]
        if len(reasons) == len(results):
            silent[name] = reasons[0] if reasons else Reason("nameserver_unresolved")
    return Servers(answering, silent)


async def _query_server(zone: Zone, name: str, lookup: Lookup) -> Sequence[ZoneServer | Reason]:
    addresses = await addresses_of_server(zone, name, lookup) if endpoint_type(name) == "domain" else (name,)
    return await asyncio.gather(*(_query_apex(zone, name, address, lookup) for address in addresses))


async def _query_apex(zone: Zone, name: str, address: str, lookup: Lookup) -> ZoneServer | Reason:
    origin = parse_name(zone.name)
    answers: dict[RdataType, _Answer] = {}
    for type_ in _APEX_TYPES:
        try:
            response = await lookup.query(address, origin, type_, signed=True)
        except (dns.exception.DNSException, OSError, EOFError) as error:
            return Reason("nameserver_silent", address=address, error=str(error))
        if not response.flags & dns.flags.AA:
            return Reason("nameserver_not_authoritative", address=address, rcode=dns.rcode.to_text(response.rcode()))
        answers[type_] = _Answer.of(response, origin, type_)
    return await asyncio.to_thread(_zone_server, name, answers)


@dataclass(frozen=True)
class _Answer:
    """A record set with its signatures. Both may be empty."""

    records: dns.rrset.RRset
    signatures: dns.rrset.RRset

    @classmethod
    def of(cls, response: dns.message.Message, origin: dns.name.Name, type_: RdataType) -> _Answer:
        records = response.find_rrset(response.answer, origin, IN, type_, create=True)
        signatures = response.find_rrset(response.answer, origin, IN, RdataType.RRSIG, type_, create=True)
        return cls(records, signatures)


def _zone_server(name: str, answers: Mapping[RdataType, _Answer]) -> ZoneServer:
    dnskeys = answers[RdataType.DNSKEY]
    soa = answers[RdataType.SOA]
    return ZoneServer(
        name,
        keys=_keys_in(dnskeys.records),
        entry_keys=_signers(dnskeys, dnskeys.records),
        signing_keys=_signers(soa, dnskeys.records),
        dnskey_ttl=dnskeys.records.ttl,
        ns_ttl=answers[RdataType.NS].records.ttl,
        soa_ttl=soa.records.ttl,
        cds=_data_of(answers[RdataType.CDS].records),
        cdnskeys=_keys_in(answers[RdataType.CDNSKEY].records),
    )


def _signers(answer: _Answer, dnskeys: dns.rrset.RRset) -> frozenset[PublicKey]:
    """The keys among `dnskeys` that have validly signed the answer. Only a limited number of keys and signatures is
    tried, so that a server cannot cause unbounded work."""
    warnings.filterwarnings("ignore", "DSA is deprecated")  # the import would print it in the log
    signers = []
    signatures = dns.rrset.RRset(dnskeys.name, IN, RdataType.RRSIG, answer.records.rdtype)
    for signature in list(answer.signatures)[:MAX_KEYS]:
        signatures.add(signature)
    for dnskey in list(dnskeys)[: 2 * MAX_KEYS]:
        trusted = dns.rrset.from_rdata(dnskeys.name, dnskeys.ttl, dnskey)
        try:
            dnssec.validate(answer.records, signatures, {dnskeys.name: trusted})
        except dns.exception.DNSException:
            continue
        signers.append(dnskey)
    return _keys_in(signers)


def _keys_in(rdatas: Iterable[dns.rdata.Rdata]) -> frozenset[PublicKey]:
    return frozenset(map(PublicKey, _data_of(rdatas)))


def _data_of(rdatas: Iterable[dns.rdata.Rdata]) -> frozenset[bytes]:
    return frozenset(rdata.to_wire() or b"" for rdata in rdatas)
