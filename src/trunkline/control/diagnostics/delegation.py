"""Checks the delegation of a zone: the NS records of the parent zone, those of the zone, and each name server.

Clients reach an access domain only if the delegation leads to trunkline's name servers.
"""

from __future__ import annotations

import asyncio
from collections.abc import Sequence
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
from trunkline.documents.zones.move_rules import listed_nameservers
from trunkline.documents.zones.zone import Zone
from trunkline.node.node import Node
from trunkline.reasons.reason import Reason, several
from trunkline.results.diagnostics import Delegation, NameServer


async def check_delegation(node: Node, name: str, lookup: parent_zone.Lookup) -> Delegation:
    """Queries the servers of the parent zone, and then each name server of the zone. Raises NotFound if the zone is not
    hosted by this node."""
    zone = parent_zone.hosted_zone(node.config, name)
    keys = parent_zone.keys_in_use(node.config, zone)
    parent_ns, parent_problems = await _delegation_of_parent(zone, keys, lookup)
    zone_ns = tuple(listed_nameservers(zone))
    server_names = sorted({*parent_ns, *zone_ns})
    servers = await asyncio.gather(*(_check_server(zone, server, lookup) for server in server_names))
    problems = [*parent_problems, *_differences(parent_ns, zone_ns)]
    problems += [
        Reason("nameserver", name=server.name, cause=server.reason) for server in servers if not server.in_order
    ]
    reason = several(problems) if problems else Reason("delegation_complete", names=zone_ns)
    return Delegation(
        zone.name,
        in_order=not problems,
        because=str(reason),
        reason=reason,
        parent=tuple(sorted(parent_ns)),
        own=zone_ns,
        servers=tuple(servers),
    )


async def delegated_elsewhere(zone: Zone, lookup: parent_zone.Lookup) -> tuple[str, ...]:
    """The name servers that the parent delegates to, if none of them is in the zone's own NS records. Otherwise the
    result is empty."""
    delegated, _ = await _delegation_of_parent(zone, keys=None, lookup=lookup)
    return tuple(sorted(delegated)) if delegated.isdisjoint(listed_nameservers(zone)) else ()


async def _delegation_of_parent(
    zone: Zone, keys: ZoneKeys | None, lookup: parent_zone.Lookup
) -> tuple[frozenset[str], tuple[Reason, ...]]:
    """The name servers that the parent zone delegates to, and the problems found. The first server of the parent that
    gives a usable response decides."""
    origin = dns.name.from_text(zone.name)
    try:
        parent_addresses = await lookup.parent_servers(origin)
    except (dns.exception.DNSException, OSError) as error:
        return frozenset(), (parent_zone.parent_not_found(error),)
    for address in parent_addresses:
        try:
            response = await lookup.query(address, origin, RdataType.NS)
        except (dns.exception.DNSException, OSError):
            continue
        if delegated := nameservers_in(response, origin):
            return delegated, await _ds_problems(zone, keys, address, lookup)
        if response.rcode() in (dns.rcode.NXDOMAIN, dns.rcode.NOERROR):
            return frozenset(), (Reason("parent_without_ns", name=zone.name),)
    return frozenset(), (Reason("parent_silent"),)


async def _ds_problems(
    zone: Zone, keys: ZoneKeys | None, address: str, lookup: parent_zone.Lookup
) -> tuple[Reason, ...]:
    """A problem if a DS record makes validating resolvers reject the zone's answers."""
    ds_records = await parent_zone.query_ds(zone.name, address, lookup)
    if ds_records is None:
        return ()
    accepted, reason = parent_zone.judge([ds_records], keys)
    if zone.move:  # replacing the DS records would break the zone at the other provider
        reason = reason.with_remedy(Reason("move_next_step", name=zone.name))
    return () if accepted else (reason,)


def nameservers_in(response: dns.message.Message, origin: dns.name.Name) -> frozenset[str]:
    """The name servers of the zone `origin` in a response. They are in the authority section of a referral, or in the
    answer section if the server hosts both the parent and the zone."""
    nameservers: set[str] = set()
    for rrset in (*response.answer, *response.authority):
        if rrset.name == origin and rrset.rdtype is RdataType.NS:
            nameservers.update(to_text(rdata.target) for rdata in rrset)
    return frozenset(nameservers)


def _differences(delegated: frozenset[str], listed: Sequence[str]) -> list[Reason]:
    """How the NS records that the parent has `delegated` to differ from those `listed` in the zone itself."""
    if not delegated or delegated == frozenset(listed):
        return []
    differences = {"parent_omits": set(listed) - delegated, "parent_adds": delegated - set(listed)}
    return [Reason(code, names=tuple(sorted(names))) for code, names in differences.items() if names]


async def _check_server(zone: Zone, server: str, lookup: parent_zone.Lookup) -> NameServer:
    """Queries each address of a name server. The first address that does not answer correctly decides the result."""
    addresses = await addresses_of_server(zone, server, lookup)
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
        soa_set = response.answer[0]
        serial = soa_set[0].serial
    is_in_order = reason.code == "nameserver_answers"
    return NameServer(server, addresses, is_in_order, str(reason), reason, serial)


async def addresses_of_server(zone: Zone, server: str, lookup: parent_zone.Lookup) -> tuple[str, ...]:
    """The addresses of a name server. Addresses in the zone itself are preferred: resolvers get them as glue."""
    name = dns.name.from_text(server)
    record_sets = zone.contents.sets.get(name, {})
    addresses = []
    for type_ in (RdataType.A, RdataType.AAAA):
        if type_ in record_sets:
            addresses += [rdata.to_text() for rdata in record_sets[type_].rdatas]
    if not addresses:
        addresses = await lookup.addresses(name)
    return tuple(str(ip_address(address)) for address in addresses)
