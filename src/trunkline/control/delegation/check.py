"""Checks the delegation of a zone: the NS, glue and DS records at its parent, and each name server.

Clients reach an access domain only if the delegation leads to trunkline's name servers.
"""

import asyncio
import errno
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, replace
from ipaddress import ip_address

import dns.exception
import dns.flags
import dns.message
import dns.name
import dns.rcode
import dns.rdataset
from dns.rdatatype import RdataType

from trunkline.control.delegation import parent_zone
from trunkline.control.delegation.parts import referrals_below
from trunkline.control.dns_client import Lookup
from trunkline.documents.config import Config
from trunkline.documents.values.dns_name import to_text
from trunkline.documents.values.ip_text import is_internal
from trunkline.documents.zones.keys import ZoneKeys
from trunkline.documents.zones.move_rules import listed_nameservers
from trunkline.documents.zones.zone import Zone
from trunkline.health.delegation import BROKEN, DS_FAULTS, FAULTY, Fault, Observation
from trunkline.reasons.reason import Reason, several
from trunkline.results.diagnostics import Delegation, NameServer
from trunkline.runtime.addresses import machine_addresses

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
    glue: Mapping[str, tuple[str, ...]] = frozendict()
    """The addresses in the parent's referral. A name server inside the zone is listed even if it has none."""
    leads_to_zone: bool = True
    """False if it is certain that these records lead to none of the zone's own working servers."""
    denied_by: str = ""
    """The address of the parent's server which has said that the zone is not delegated."""
    parts: tuple[str, ...] = ()
    """The names below the zone that are delegated to its servers, if the zone itself is not."""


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


async def observe_elsewhere(zone: Zone, lookup: Lookup) -> Observation | None:
    """Queries only the parent. Returns why it does not delegate the zone to its own name servers; None if it does."""
    at_parent = await _query_parent(zone, keys=None, lookup=lookup)
    own_servers = set(listed_nameservers(zone)).difference(zone.move.nameservers if zone.move else ())
    if own_servers & at_parent.nameservers:
        return None
    problems = () if at_parent.nameservers else at_parent.problems  # glue and DS records are for other servers
    return _judge(zone, replace(at_parent, problems=problems), servers=())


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
    if at_parent.nameservers and not zone.move:
        at_parent = replace(at_parent, leads_to_zone=await _leads_to_zone(zone, at_parent, servers, lookup))
    if not zone.move and (at_parent.denied_by or not at_parent.leads_to_zone):
        at_parent = replace(at_parent, parts=await _delegated_parts(config, zone, at_parent, servers, lookup))
    return at_parent, servers


async def _delegated_parts(
    config: Config, zone: Zone, at_parent: _AtParent, servers: Sequence[NameServer], lookup: Lookup
) -> tuple[str, ...]:
    """The names below the zone that those who answer for it delegate to its own name servers."""
    listed = listed_nameservers(zone)
    own_addresses = {*server.addresses for server in servers if server.name in listed}
    answering = (server for server in servers if server.name in at_parent.nameservers and server.serial is not None)
    providers = [at_parent.denied_by] if at_parent.denied_by else [*server.addresses for server in answering]
    addresses: dict[str, Sequence[str]] = {}
    parts = []
    for cut, referral in (await referrals_below(config, zone, providers, lookup)).items():
        delegated = nameservers_in(referral, dns.name.from_text(cut))
        glue = _glue_in(referral, zone, delegated)
        for server in delegated.difference(listed, addresses):  # the provider may call the nodes by other names
            addresses[server] = glue.get(server) or await lookup.addresses(dns.name.from_text(server))
        if any(server in listed or own_addresses.intersection(addresses[server]) for server in delegated):
            parts.append(cut)
    return tuple(sorted(parts))


async def _leads_to_zone(zone: Zone, at_parent: _AtParent, servers: Sequence[NameServer], lookup: Lookup) -> bool:
    """Whether a resolver that follows the parent's records may reach a server that the zone lists, and get an answer.

    A name server inside the zone is reached only by its glue (RFC 1034 section 4.2.1). A foreign server that answers,
    such as a registrar's parking server, does not count. What could not be queried counts as working.
    """
    listed = listed_nameservers(zone)
    own_addresses = {*server.addresses for server in servers if server.name in listed}
    for server in servers:
        if server.name not in at_parent.nameservers:
            continue
        addresses = at_parent.glue.get(server.name, server.addresses)
        if not addresses and server.name not in at_parent.glue:
            if server.name in listed and not await lookup.is_unknown(dns.name.from_text(server.name)):
                return True
            continue
        if server.name not in listed:
            addresses = tuple(address for address in addresses if address in own_addresses)
        is_checked = set(addresses) == set(server.addresses)
        reached = server if is_checked else await _query_server(zone, server.name, addresses, lookup)
        if addresses and (not _fails_at_all_addresses(reached)):
            return True
    return False


def _judge(zone: Zone, at_parent: _AtParent, servers: Sequence[NameServer]) -> Observation:
    """Lists the faults, and decides which of them keep resolvers from resolving the zone."""
    zone_ns = tuple(listed_nameservers(zone))
    problems = [*at_parent.problems, *_differences(at_parent.nameservers, zone_ns)]
    problems += [
        Reason("nameserver", name=server.name, cause=server.reason) for server in servers if not server.in_order
    ]
    all_reasons = [at_parent.obstacle, *problems] if at_parent.obstacle else problems
    reason = several(all_reasons) if all_reasons else _without_faults(zone_ns, servers)
    if at_parent.parts:
        reason = Reason("partly_delegated", zone=zone.name, names=at_parent.parts)
        reason = reason.with_remedy(Reason("host_delegated_names", zone=zone.name, names=at_parent.parts))

    own_servers = set(zone_ns).difference(zone.move.nameservers if zone.move else ())
    is_served_here = bool(own_servers & at_parent.nameservers)  # otherwise the DS records are for other keys
    breaking_codes = ("parent_without_ns", *DS_FAULTS) if is_served_here else ("parent_without_ns",)
    faults = [Fault(BROKEN if problem.code in breaking_codes else FAULTY, problem) for problem in problems]
    delegated_servers = [server for server in servers if server.name in at_parent.nameservers]
    if delegated_servers and all(map(_fails_at_all_addresses, delegated_servers)):
        faults.append(Fault(BROKEN, Reason("no_nameserver_answers")))
    elif not at_parent.leads_to_zone:
        faults.append(Fault(BROKEN, Reason("parent_leads_elsewhere")))
    has_nameservers = bool(at_parent.nameservers) or at_parent.obstacle is None
    addresses = {server.name: server.addresses for server in servers}
    return Observation(reason, faults, at_parent.obstacle, has_nameservers, addresses, at_parent.parts)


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
        except dns.exception.DNSException, OSError:
            continue
        if delegated := nameservers_in(response, origin):
            glue = _glue_in(response, zone, delegated)
            glue_problems = _glue_problems(zone, glue)
            ds_records = await parent_zone.query_ds(zone.name, address, lookup)
            if ds_records is None:
                return _AtParent(delegated, glue_problems, Reason("parent_ds_unknown", address=address), glue)
            return _AtParent(delegated, [*_ds_problems(zone, keys, ds_records), *glue_problems], glue=glue)
        is_authoritative = response.flags & dns.flags.AA  # a lame server refers to other servers
        if is_authoritative and response.rcode() in (dns.rcode.NXDOMAIN, dns.rcode.NOERROR):
            return _AtParent(problems=[Reason("parent_without_ns", name=zone.name)], denied_by=address)
    return _AtParent(obstacle=Reason("parent_silent"))


def _ds_problems(zone: Zone, keys: ZoneKeys | None, ds_records: dns.rdataset.Rdataset) -> list[Reason]:
    """A problem if a DS record makes validating resolvers reject the zone's answers."""
    accepted, reason = parent_zone.judge([ds_records], keys)
    if zone.move:  # replacing the DS records would break the zone at the other provider
        reason = reason.with_remedy(Reason("move_next_step", name=zone.name))
    return [] if accepted else [reason]


def _glue_in(response: dns.message.Message, zone: Zone, delegated: frozenset[str]) -> dict[str, tuple[str, ...]]:
    """The addresses of the name servers in a referral; see `_AtParent.glue`."""
    if response.answer:  # not a referral: this server hosts the zone too
        return {}
    glue = {}
    for server in sorted(delegated):
        name = dns.name.from_text(server)
        rrsets = [rrset for rrset in response.additional if rrset.name == name and rrset.rdtype in ADDRESS_TYPES]
        if rrsets or name.is_subdomain(zone.contents.origin):
            glue[server] = tuple(sorted({str(ip_address(rdata.address)) for rrset in rrsets for rdata in rrset}))
    return glue


def _glue_problems(zone: Zone, glue_by_server: Mapping[str, tuple[str, ...]]) -> list[Reason]:
    """Checks the glue of each name server that is inside the zone. It is a problem if the glue is missing, or if the
    glue has an address that the zone does not have.

    Glue that lacks some of the addresses does no harm, because resolvers get them from the zone.
    """
    problems = []
    for server, glue in glue_by_server.items():
        name = dns.name.from_text(server)
        if not name.is_subdomain(zone.contents.origin):
            continue
        in_zone = addresses_in_zone(zone, name)
        if not glue:
            problems.append(Reason("parent_without_glue", name=server))
        elif in_zone and not set(glue).issubset(in_zone):
            problems.append(Reason("parent_with_other_glue", name=server, addresses=glue, in_zone=in_zone))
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
    return await _query_server(zone, server, await addresses_of_server(zone, server, lookup), lookup)


async def _query_server(zone: Zone, server: str, addresses: tuple[str, ...], lookup: Lookup) -> NameServer:
    """Queries each address of a name server. The first address that does not answer correctly decides the reason.
    The serial is None if no address answers."""
    failure = None if addresses else Reason("nameserver_unresolved")
    serial = None
    skipped: tuple[str, ...] = ()
    for address in addresses:
        try:
            response = await lookup.query(address, dns.name.from_text(zone.name), RdataType.SOA)
        except (dns.exception.DNSException, OSError) as error:
            cannot_send = isinstance(error, OSError) and error.errno in CANNOT_SEND
            if cannot_send or _is_own_behind_nat(server, address, lookup):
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


def _is_own_behind_nat(server: str, address: str, lookup: Lookup) -> bool:
    """Whether this is the public address of this node, which many NAT gateways do not let the node itself reach. The
    other nodes check it."""
    if lookup.own_host not in (server, address) or is_internal(address):
        return False
    return ip_address(address) not in machine_addresses()


async def addresses_of_server(zone: Zone, server: str, lookup: Lookup) -> tuple[str, ...]:
    """The addresses of a name server. Addresses in the zone itself are preferred: resolvers get them as glue."""
    name = dns.name.from_text(server)
    if in_zone := addresses_in_zone(zone, name):
        return in_zone
    return tuple(str(ip_address(text)) for text in await lookup.addresses(name))


def addresses_in_zone(zone: Zone, name: dns.name.Name) -> tuple[str, ...]:
    """The IP addresses that the zone has for a name."""
    record_sets = zone.contents.sets.get(name, {})
    rdatas = [*record_sets[type_].rdatas for type_ in ADDRESS_TYPES if type_ in record_sets]
    return tuple(str(ip_address(rdata.to_text())) for rdata in rdatas)
