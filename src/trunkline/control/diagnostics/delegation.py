"""Checks the delegation of a zone: the NS records of the parent zone, those of the zone, and each name server.

Clients reach an access domain only if the delegation leads to our name servers.
"""

from __future__ import annotations

import asyncio
from collections.abc import Iterable, Sequence
from ipaddress import ip_address

import dns.exception
import dns.flags
import dns.message
import dns.name
import dns.rcode
from dns.rdatatype import RdataType

from trunkline.control.diagnostics import parent_zone
from trunkline.documents.dns_name import to_text
from trunkline.documents.zones.keys import ZoneKeys
from trunkline.documents.zones.zone import Zone
from trunkline.node.node import Node
from trunkline.reasons.reason import Reason, several
from trunkline.results.diagnostics import Delegation, NameServer


async def check_delegation(node: Node, name: str, lookup: parent_zone.Lookup) -> Delegation:
    """Queries the servers of the parent zone, and then each name server of the zone. Raises NotFound if the zone is not
    hosted by this node."""
    zone = parent_zone.hosted_zone(node.config, name)
    delegated, parent_problems = await _delegation_of_parent(zone, parent_zone.keys_in_use(node.config, zone), lookup)
    own = tuple(sorted(_own_servers(zone)))
    servers = await asyncio.gather(*(_check_server(zone, server, lookup) for server in sorted({*delegated, *own})))
    problems = [
        *parent_problems,
        *_differences(delegated, own),
        *(Reason("nameserver", name=one.name, cause=one.reason) for one in servers if not one.in_order),
    ]
    reason = several(problems) if problems else Reason("delegation_complete", names=own)
    return Delegation(zone.name, not problems, str(reason), reason, tuple(sorted(delegated)), own, tuple(servers))


async def _delegation_of_parent(
    zone: Zone, keys: ZoneKeys | None, lookup: parent_zone.Lookup
) -> tuple[frozenset[str], tuple[Reason, ...]]:
    """The name servers that the parent zone delegates to, and the problems found."""
    origin = dns.name.from_text(zone.name)
    try:
        parents = await lookup.parent_servers(origin)
    except (dns.exception.DNSException, OSError) as error:
        return frozenset(), (parent_zone.parent_not_found(error),)
    for address in parents:
        try:
            response = await lookup.query(address, origin, RdataType.NS)
        except (dns.exception.DNSException, OSError):
            continue
        if delegated := _servers_in(response, origin):
            return delegated, await _ds_problems(zone, keys, address, lookup)
        if response.rcode() in (dns.rcode.NXDOMAIN, dns.rcode.NOERROR):
            return frozenset(), (Reason("parent_without_ns", name=zone.name),)
    return frozenset(), (Reason("parent_silent"),)


async def _ds_problems(
    zone: Zone, keys: ZoneKeys | None, address: str, lookup: parent_zone.Lookup
) -> tuple[Reason, ...]:
    """A problem if resolvers that validate do not accept the zone's answers, because of a DS record."""
    found = await parent_zone.query_ds(zone.name, address, lookup)
    if found is None:
        return ()
    accepted, reason = parent_zone.judge([found], keys)
    return () if accepted else (reason,)


def _servers_in(response: dns.message.Message, origin: dns.name.Name) -> frozenset[str]:
    """The NS targets: in the authority section of a referral, or in the answer section if the server has both zones."""
    sections = [*response.answer, *response.authority]
    return frozenset(
        to_text(rdata.target)
        for rrset in sections
        if rrset.name == origin and rrset.rdtype is RdataType.NS
        for rdata in rrset
    )


def _own_servers(zone: Zone) -> Iterable[str]:
    found = zone.contents.sets.get(zone.contents.origin, {}).get(RdataType.NS)
    return [to_text(dns.name.from_text(rdata.to_text())) for rdata in found.rdatas] if found else []


def _differences(delegated: frozenset[str], own: Sequence[str]) -> list[Reason]:
    if not delegated or delegated == frozenset(own):
        return []
    differences = {"parent_omits": set(own) - delegated, "parent_adds": delegated - set(own)}
    return [Reason(code, names=tuple(sorted(names))) for code, names in differences.items() if names]


async def _check_server(zone: Zone, server: str, lookup: parent_zone.Lookup) -> NameServer:
    """The first address that does not answer correctly decides."""
    addresses = await _addresses_of(zone, server, lookup)
    reason = Reason("nameserver_answers" if addresses else "nameserver_unresolved")
    serial = None
    for address in addresses:
        try:
            response = await lookup.query(address, dns.name.from_text(zone.name), RdataType.SOA)
        except (dns.exception.DNSException, OSError) as error:
            reason = Reason("nameserver_silent", address=address, error=str(error))
            break
        if not response.flags & dns.flags.AA or not response.answer:
            reason = Reason("nameserver_not_authoritative", address=address, rcode=dns.rcode.to_text(response.rcode()))
            break
        serial = response.answer[0][0].serial
    return NameServer(server, addresses, reason.code == "nameserver_answers", str(reason), reason, serial)


async def _addresses_of(zone: Zone, server: str, lookup: parent_zone.Lookup) -> tuple[str, ...]:
    """The addresses in the zone itself come first, because resolvers get them as glue."""
    name = dns.name.from_text(server)
    own = zone.contents.sets.get(name, {})
    found = [rdata.to_text() for kind in (RdataType.A, RdataType.AAAA) if kind in own for rdata in own[kind].rdatas]
    return tuple(str(ip_address(one)) for one in found or await lookup.addresses(name))
