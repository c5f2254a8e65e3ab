"""Checks the delegation of a zone: the NS, glue and DS records at its parent, and each name server.

Clients reach an access domain only if the delegation leads to trunkline's name servers.
"""

from __future__ import annotations

import asyncio
import errno
from collections.abc import Sequence
from dataclasses import dataclass
from ipaddress import ip_address

import dns.exception
import dns.flags
import dns.message
import dns.name
import dns.rcode
import dns.rdataset
from dns.rdatatype import RdataType

from trunkline.control.delegation import parent_zone
from trunkline.control.dns_client import Lookup
from trunkline.documents.config import Config
from trunkline.documents.dns_name import to_text
from trunkline.documents.zones.keys import ZoneKeys
from trunkline.documents.zones.move_rules import listed_nameservers
from trunkline.documents.zones.zone import Zone
from trunkline.health.delegation import BROKEN, DS_FAULTS, FAULTY, Fault, Observation
from trunkline.reasons.reason import Reason, several
from trunkline.results.diagnostics import Delegation, NameServer

ADDRESS_TYPES = (RdataType.A, RdataType.AAAA)

CANNOT_SEND = (errno.ENETUNREACH, errno.EADDRNOTAVAIL, errno.EAFNOSUPPORT, errno.EACCES)
"""Errors that are not the server's fault, such as on a machine without IPv6."""

SERVER_FAILS = ("nameserver_silent", "nameserver_not_authoritative")
"""The reason codes which mean that a name server was queried but did not answer for the zone."""


@dataclass(frozen=True, slots=True)
class _AtParent:
    """What the parent zone has for a zone. `obstacle` says why some or all of it is unknown."""

    nameservers: frozenset[str] = frozenset()
    problems: Sequence[Reason] = ()
    obstacle: Reason | None = None


async def check_delegation(config: Config, zone: Zone, lookup: Lookup) -> Delegation:
    """Queries the servers of the parent zone, and then each name server of the zone."""
    at_parent, servers = await _query_all(config, zone, lookup)
    observation = _judge(zone, at_parent, servers)
    return Delegation(
        zone.name,
        in_order=observation.in_order,
        because=str(observation.reason),
        reason=observation.reason,
        parent=tuple(sorted(at_parent.nameservers)),
        own=tuple(listed_nameservers(zone)),
        servers=tuple(servers),
    )


async def observe_delegation(config: Config, zone: Zone, lookup: Lookup) -> Observation:
    """Checks a delegation like `check_delegation`, and returns each fault with its severity."""
    at_parent, servers = await _query_all(config, zone, lookup)
    return _judge(zone, at_parent, servers)


async def delegated_elsewhere(zone: Zone, lookup: Lookup) -> tuple[str, ...]:
    """If the parent delegates only to name servers that are not in the zone's own NS records, returns those name
    servers. Otherwise the result is empty."""
    at_parent = await _query_parent(zone, keys=None, lookup=lookup)
    delegated = at_parent.nameservers
    return tuple(sorted(delegated)) if delegated.isdisjoint(listed_nameservers(zone)) else ()


async def _query_all(config: Config, zone: Zone, lookup: Lookup) -> tuple[_AtParent, Sequence[NameServer]]:
    at_parent = await _query_parent(zone, parent_zone.keys_in_use(config, zone), lookup)
    server_names = sorted({*at_parent.nameservers, *listed_nameservers(zone)})
    servers = await asyncio.gather(*(_check_server(zone, server, lookup) for server in server_names))
    return at_parent, servers


def _judge(zone: Zone, at_parent: _AtParent, servers: Sequence[NameServer]) -> Observation:
    """Lists the faults, and decides which of them keep resolvers from resolving the zone."""
    zone_ns = tuple(listed_nameservers(zone))
    problems = [*at_parent.problems, *_differences(at_parent.nameservers, zone_ns)]
    problems += [
        Reason("nameserver", name=server.name, cause=server.reason) for server in servers if not server.in_order
    ]
    all_reasons = [at_parent.obstacle, *problems] if at_parent.obstacle else problems
    reason = several(all_reasons) if all_reasons else _without_faults(zone_ns, servers)

    own_servers = set(zone_ns).difference(zone.move.nameservers if zone.move else ())
    is_served_here = bool(own_servers & at_parent.nameservers)  # otherwise the DS records are for other keys
    breaking_codes = ("parent_without_ns", *DS_FAULTS) if is_served_here else ("parent_without_ns",)
    faults = [Fault(BROKEN if problem.code in breaking_codes else FAULTY, problem) for problem in problems]
    delegated_servers = [server for server in servers if server.name in at_parent.nameservers]
    if delegated_servers and all(map(_fails_at_all_addresses, delegated_servers)):
        faults.append(Fault(BROKEN, Reason("no_nameserver_answers")))
    has_nameservers = bool(at_parent.nameservers) or at_parent.obstacle is None
    return Observation(reason, faults, at_parent.obstacle, has_nameservers)


def _fails_at_all_addresses(server: NameServer) -> bool:
    return server.reason.code in SERVER_FAILS and server.serial is None


def _without_faults(zone_ns: tuple[str, ...], servers: Sequence[NameServer]) -> Reason:
    """The result of a check that has found no fault. It names the servers that could not be queried."""
    skipped = [server for server in servers if server.reason.code == "nameserver_skipped"]
    if not skipped:
        return Reason("delegation_complete", names=zone_ns)
    notes = [Reason("nameserver", name=server.name, cause=server.reason) for server in skipped]
    return several([Reason("parent_delegates", names=zone_ns), *notes])


async def _query_parent(zone: Zone, keys: ZoneKeys | None, lookup: Lookup) -> _AtParent:
    """Queries the servers of the parent zone. The first usable response determines the result."""
    origin = dns.name.from_text(zone.name)
    try:
        parent_addresses = await lookup.parent_servers(origin)
    except (dns.exception.DNSException, OSError) as error:
        return _AtParent(obstacle=parent_zone.parent_not_found(error))
    for address in parent_addresses:
        try:
            response = await lookup.query(address, origin, RdataType.NS)
        except (dns.exception.DNSException, OSError):
            continue
        if delegated := nameservers_in(response, origin):
            glue_problems = _glue_problems(zone, delegated, response)
            ds_records = await parent_zone.query_ds(zone.name, address, lookup)
            if ds_records is None:
                return _AtParent(delegated, glue_problems, Reason("parent_ds_unknown", address=address))
            return _AtParent(delegated, [*_ds_problems(zone, keys, ds_records), *glue_problems])
        is_authoritative = response.flags & dns.flags.AA  # a lame server refers to other servers
        if is_authoritative and response.rcode() in (dns.rcode.NXDOMAIN, dns.rcode.NOERROR):
            return _AtParent(problems=[Reason("parent_without_ns", name=zone.name)])
    return _AtParent(obstacle=Reason("parent_silent"))


def _ds_problems(zone: Zone, keys: ZoneKeys | None, ds_records: dns.rdataset.Rdataset) -> list[Reason]:
    """A problem if a DS record makes validating resolvers reject the zone's answers."""
    accepted, reason = parent_zone.judge([ds_records], keys)
    if zone.move:  # replacing the DS records would break the zone at the other provider
        reason = reason.with_remedy(Reason("move_next_step", name=zone.name))
    return [] if accepted else [reason]


def _glue_problems(zone: Zone, delegated: frozenset[str], response: dns.message.Message) -> list[Reason]:
    """Checks the glue of each name server that is inside the zone. It is a problem if the glue is missing, or if the
    glue has an address that the zone does not have.

    Glue that lacks some of the addresses does no harm, because resolvers get them from the zone.
    """
    if response.answer:  # not a referral: this server hosts the zone too
        return []
    problems = []
    for server in sorted(delegated):
        name = dns.name.from_text(server)
        if not name.is_subdomain(zone.contents.origin):
            continue
        rrsets = [rrset for rrset in response.additional if rrset.name == name and rrset.rdtype in ADDRESS_TYPES]
        glue = {str(ip_address(rdata.address)) for rrset in rrsets for rdata in rrset}
        in_zone = _addresses_in_zone(zone, name)
        if not glue:
            problems.append(Reason("parent_without_glue", name=server))
        elif in_zone and not glue.issubset(in_zone):
            problems.append(
                Reason("parent_with_other_glue", name=server, addresses=tuple(sorted(glue)), in_zone=in_zone)
            )
    return problems


def nameservers_in(response: dns.message.Message, origin: dns.name.Name) -> frozenset[str]:
    """The name servers of the zone `origin` in a response. They are in the authority section of a referral, or in the
    answer section if the server hosts both the parent and the zone."""
    nameservers: set[str] = set()
    for rrset in (*response.answer, *response.authority):
        if rrset.name == origin and rrset.rdtype is RdataType.NS:
            nameservers.update(to_text(rdata.target) for rdata in rrset)
    return frozenset(nameservers)


def _differences(delegated: frozenset[str], listed: Sequence[str]) -> list[Reason]:
    """How the name servers at the parent (`delegated`) differ from those in the zone's own NS records (`listed`)."""
    if not delegated or delegated == frozenset(listed):
        return []
    differences = {"parent_omits": set(listed) - delegated, "parent_adds": delegated - set(listed)}
    return [Reason(code, names=tuple(sorted(names))) for code, names in differences.items() if names]


async def _check_server(zone: Zone, server: str, lookup: Lookup) -> NameServer:
    """Queries each address of a name server. The first address that does not answer correctly decides the reason.
    The serial is None if no address answers."""
    addresses = await addresses_of_server(zone, server, lookup)
    failure = None if addresses else Reason("nameserver_unresolved")
    serial = None
    skipped: tuple[str, ...] = ()
    for address in addresses:
        try:
            response = await lookup.query(address, dns.name.from_text(zone.name), RdataType.SOA)
        except (dns.exception.DNSException, OSError) as error:
            if isinstance(error, OSError) and error.errno in CANNOT_SEND:
                skipped += (address,)
                continue
            failure = failure or Reason("nameserver_silent", address=address, error=parent_zone.error_text(error))
            continue
        soa_set = next((rrset for rrset in response.answer if rrset.rdtype is RdataType.SOA), None)
        if not response.flags & dns.flags.AA or not soa_set:
            rcode = dns.rcode.to_text(response.rcode())
            failure = failure or Reason("nameserver_not_authoritative", address=address, rcode=rcode)
            continue
        serial = soa_set[0].serial
    reason = failure or Reason("nameserver_answers")
    if skipped and not failure:
        reason = Reason("nameserver_skipped" if serial is None else "nameserver_partly_skipped", addresses=skipped)
    return NameServer(server, addresses, failure is None, str(reason), reason, serial)


async def addresses_of_server(zone: Zone, server: str, lookup: Lookup) -> tuple[str, ...]:
    """The addresses of a name server. Addresses in the zone itself are preferred: resolvers get them as glue."""
    name = dns.name.from_text(server)
    if in_zone := _addresses_in_zone(zone, name):
        return in_zone
    return tuple(str(ip_address(text)) for text in await lookup.addresses(name))


def _addresses_in_zone(zone: Zone, name: dns.name.Name) -> tuple[str, ...]:
    record_sets = zone.contents.sets.get(name, {})
    rdatas = [rdata for type_ in ADDRESS_TYPES if type_ in record_sets for rdata in record_sets[type_].rdatas]
    return tuple(str(ip_address(rdata.to_text())) for rdata in rdatas)
