"""Gaps on the way from resolvers to the nodes: too few name servers, wrong NS records, and the delegation."""

from collections.abc import Iterator, Sequence
from ipaddress import ip_address
from typing import Any, NamedTuple
from urllib.parse import urlsplit

from dns.rdatatype import RdataType

from trunkline.documents.values.dns_name import parse_name
from trunkline.documents.values.endpoint import endpoint_type
from trunkline.documents.values.ip_text import is_internal
from trunkline.documents.zones.move_rules import listed_nameservers
from trunkline.documents.zones.zone import RecordSet, Zone
from trunkline.health.delegation import BROKEN, Observation
from trunkline.impact.gaps.installation import Finding, Findings, Installation, Unknown, command_of, free_name
from trunkline.reasons.reason import UNNAMED, Reason, several
from trunkline.reasons.shell import shell_arguments
from trunkline.results.doctor import FieldChange, NeededMember
from trunkline.results.nodes import Member

MAX_RECORDS_IN_COMMAND = 12
"""`trunkline set` replaces all records of a zone, so a remedy prints that command only for a zone as small as this."""

WILDCARDS = ("0.0.0.0", "::")
DNS_PORT = 53
UNKNOWN_ADDRESS = "ADDRESS"


class _Machine(NamedTuple):
    """A machine that the NS records of a zone lead to. `addresses` is empty if they are unknown."""

    name: str
    addresses: tuple[str, ...]


def one_name_server(installation: Installation) -> Findings:
    """A single node or site, unless other name servers have each of its zones too."""
    zones = installation.config.zones.values()
    has_other_servers = bool(zones) and all(zone.secondaries or zone.primaries for zone in zones)
    site_count = len(installation.nodes) - len(installation.nodes_at_same_site)
    if site_count < 2 and not has_other_servers:
        node = NeededMember("node", free_name("ns", installation.locations))
        summary = Reason("gap_one_site") if installation.nodes_at_same_site else Reason("gap_one_name_server")
        yield Finding("", summary, Reason("close_one_name_server"), [node])


def no_ipv4_name_server(installation: Installation) -> Findings:
    """Zones whose name servers are all known to have only IPv6 addresses (RFC 3901)."""
    for zone in _zones(installation):
        machines = list(_machines(zone, installation))
        versions = [set(map(endpoint_type, machine.addresses)) for machine in machines]
        if versions and all(of_machine == {"IPv6"} for of_machine in versions):
            summary = Reason("gap_no_ipv4_name_server", zone=zone.name)
            command = f"trunkline show zone {shell_arguments(zone.name)}"
            yield Finding(zone.name, summary, Reason("close_no_ipv4_name_server"), [command])


def ns_records_differ(installation: Installation) -> Findings:
    """Nodes that no NS record leads to, and NS records that lead to no node."""
    for zone in _zones(installation):
        if finding := _compare_with_nodes(zone, installation):
            yield finding


def _compare_with_nodes(zone: Zone, installation: Installation) -> Finding | Unknown | None:
    machines = list(_machines(zone, installation))
    sites = [node for node in installation.nodes if node.name not in installation.nodes_at_same_site]
    nodes = [node for node in sites if not any(_is_at(node, machine) for machine in machines)]
    strangers = [machine for machine in machines if not any(_is_at(node, machine) for node in installation.nodes)]
    observation = installation.delegations.get(zone.name)
    assumed = _pair_by_number(nodes, strangers, has_faults=bool(observation and observation.faults))
    if zone.secondaries or zone.primaries or zone.move:  # other name servers are expected
        strangers = []
    if zone.secondaries and len(nodes) == len(sites):  # a hidden primary
        return None
    if nodes or strangers:
        return _difference(zone, nodes, strangers, assumed, machines)
    if assumed:
        return Unknown(Reason("unchecked_ns_addresses", zone=zone.name, nodes=_named(assumed)), zone.name)
    return None


def _zones(installation: Installation) -> list[Zone]:
    zones = installation.config.zones
    return [zones[name] for name in sorted(zones) if not zones[name].awaits_transfer]


def _machines(zone: Zone, installation: Installation) -> Iterator[_Machine]:
    """Each IPv4 address of a name server counts as one machine, whatever the number of its names."""
    seen: set[tuple[str, ...]] = set()
    for name in listed_nameservers(zone):
        addresses = _addresses_of(name, zone, installation)
        v4_addresses = [address for address in addresses if endpoint_type(address) == "IPv4"]
        groups = [(address,) for address in v4_addresses] if len(v4_addresses) > 1 else [addresses]
        for group in groups:
            if not group or group not in seen:
                seen.add(group)
                yield _Machine(name, group)


def _addresses_of(server: str, zone: Zone, installation: Installation) -> tuple[str, ...]:
    """The addresses of a name server in a hosted zone, or else those that the check of the delegation has found."""
    if hosting_zone := installation.config.zone_of(server):
        record_sets = hosting_zone.contents.sets.get(parse_name(server), {})
        types = [type_ for type_ in (RdataType.A, RdataType.AAAA) if type_ in record_sets]
        if types:
            return tuple(str(ip_address(rdata.to_text())) for type_ in types for rdata in record_sets[type_].rdatas)
    observation = installation.delegations.get(zone.name)
    return observation.addresses.get(server, ()) if observation else ()


def _hosts_of(node: Member) -> list[str]:
    """Where a node is known to be: its stated addresses, or else those at which it answers and its URL's host."""
    if node.public_addresses:
        return list(node.public_addresses)
    hosts = [listener.host for listener in node.dns if listener.host not in WILDCARDS]
    url_host = urlsplit(node.url).hostname
    has_wildcard = len(hosts) < len(node.dns)
    is_useful = url_host and (has_wildcard or not _is_loopback(url_host))
    return [*hosts, url_host] if url_host and is_useful else hosts


def _is_loopback(host: str) -> bool:
    return host == "localhost" or (endpoint_type(host) != "domain" and ip_address(host).is_loopback)


def _is_at(node: Member, machine: _Machine) -> bool:
    return any(host == machine.name or host in machine.addresses for host in _hosts_of(node))


def _may_be_at(node: Member, machine: _Machine) -> bool:
    """Whether the node may be that machine, although none of its known addresses says so."""
    if node.public_addresses:
        return not machine.addresses
    listeners = [listener.host for listener in node.dns]
    if not (listeners and machine.addresses) or any(host in WILDCARDS for host in listeners):
        return True
    return all(map(is_internal, listeners)) and not any(map(is_internal, machine.addresses))


def _has_public_url(node: Member) -> bool:
    host = urlsplit(node.url).hostname
    return host is not None and endpoint_type(host) == "IPv4" and not is_internal(host)


def _pair_by_number(nodes: list[Member], machines: list[_Machine], *, has_faults: bool) -> tuple[str, ...]:
    """Removes each node, with a machine that it may be, from the lists. Returns the names of the removed nodes.

    A node may have another public address than that in its URL. But if the delegation `has_faults`, it is likelier that
    the zone still has the address of a machine that the node has replaced.
    """
    names = []
    for node in tuple(nodes):
        if has_faults and _has_public_url(node):
            continue
        if machine := next((machine for machine in machines if _may_be_at(node, machine)), None):
            nodes.remove(node)
            machines.remove(machine)
            names.append(node.name)
    return tuple(names)


def _difference(
    zone: Zone,
    nodes: Sequence[Member],
    strangers: Sequence[_Machine],
    assumed: Sequence[str],
    machines: Sequence[_Machine],
) -> Finding:
    causes = [Reason("node_in_no_ns_record", name=node.name) for node in nodes]
    for machine in strangers:
        causes.append(Reason("ns_record_without_node", name=machine.name, addresses=machine.addresses or None))
    if assumed:  # which of them are meant is only a guess, so no command may delete or add a record
        node_count = len(machines) - len(strangers) + len(nodes)
        causes = [Reason("ns_numbers_differ", nodes=node_count, servers=len(machines))]
    summary = Reason("gap_ns_records_differ", zone=zone.name, cause=several(causes))
    if assumed:
        remedy = Reason("close_ns_numbers_differ", step=Reason("close_ns_records_differ"))
        return Finding(zone.name, summary, remedy, ["trunkline show nodes"])
    if zone.primaries or len(zone.records) > MAX_RECORDS_IN_COMMAND:
        return Finding(zone.name, summary, Reason("close_ns_records_differ"), ["trunkline show nodes"])
    records = _corrected_records(zone, nodes, strangers, machines)
    change = FieldChange(Zone.kind, zone.name, {"records": records})
    lacks_address = any(_address_to_publish(node, machines) == UNKNOWN_ADDRESS for node in nodes)
    step = command_of(change) if lacks_address else change
    return Finding(zone.name, summary, Reason("close_ns_records_differ"), [step])


def _corrected_records(
    zone: Zone, nodes: Sequence[Member], strangers: Sequence[_Machine], machines: Sequence[_Machine]
) -> list[dict[str, Any]]:
    """The zone's records without the strangers, and with a new name server for each of the nodes."""
    kept_names = {machine.name for machine in machines if machine not in strangers}
    dead_addresses = {*machine.addresses for machine in strangers}
    servers = listed_nameservers(zone)
    records = []
    ns_record: dict[str, Any] = {}
    for record_set in zone.records:
        record = record_set.without_defaults()
        owner = _owner_of(record_set, zone)
        if owner == zone.name and record_set.type.upper() == "NS":
            ns_record = record
            continue
        if owner in servers and record_set.type.upper() in ("A", "AAAA"):
            record["data"] = [address for address in record_set.data if address not in dead_addresses]
        if record["data"]:
            records.append(record)
    targets = [f"{name}." for name in sorted(kept_names)]
    labels = {record.get("name", "@").partition(".")[0] for record in records}
    for node in nodes:
        label = free_name("ns", labels) if "ns1" in labels else "ns1"
        labels.add(label)
        address = _address_to_publish(node, machines)
        records.append({"name": label, "type": "AAAA" if ":" in address else "A", "data": [address]})
        targets.append(f"{label}.{zone.name}.")
    return [ns_record | {"type": "NS", "data": targets}, *records]


def public_address(node: Member) -> str:
    """The IP address at which resolvers probably reach the node, IPv4 if it has one; empty if none is known."""
    addresses = [host for host in _hosts_of(node) if endpoint_type(host) != "domain" and not is_internal(host)]
    return min(addresses, key=lambda address: ":" in address, default="")


def _address_to_publish(node: Member, machines: Sequence[_Machine]) -> str:
    """An IP address of the node, or a placeholder. An internal one suits only a zone whose name servers have such."""
    is_internal_zone = any(is_internal(address) for machine in machines for address in machine.addresses)
    addresses = (host for host in _hosts_of(node) if endpoint_type(host) != "domain")
    return next((address for address in addresses if is_internal_zone or not is_internal(address)), UNKNOWN_ADDRESS)


def _owner_of(record_set: RecordSet, zone: Zone) -> str:
    name = record_set.name.lower()
    if name == "@":
        return zone.name
    return name.removesuffix(".") if name.endswith(".") else f"{name}.{zone.name}"


def no_delegation(installation: Installation) -> Findings:
    """Zones that resolvers cannot resolve at the nodes."""
    for zone in _zones(installation):
        observation = installation.delegations.get(zone.name)
        if observation is None:
            yield Unknown(Reason("unchecked_delegation_not_queried", zone=zone.name), zone.name)
            continue
        if observation.parts:  # to delegate the whole zone would end all names that the provider has
            continue
        if _is_broken(observation):
            yield _delegation_finding(zone, observation, installation)
        elif observation.obstacle:
            yield Unknown(Reason("unchecked_delegation", zone=zone.name, cause=observation.obstacle), zone.name)
        elif not observation.faults and "nameserver_skipped" in observation.reason.codes:
            yield Unknown(Reason("located", where=zone.name, cause=observation.reason), zone.name)


def partial_delegation(installation: Installation) -> Findings:
    """Zones of which only some names are delegated to the nodes."""
    for zone in _zones(installation):
        observation = installation.delegations.get(zone.name)
        if observation and observation.parts:
            summary = Reason("partly_delegated", zone=zone.name, names=observation.parts)
            remedy = Reason("host_delegated_names", zone=zone.name, names=observation.parts)
            yield Finding(zone.name, summary, remedy, [f"trunkline show zone {shell_arguments(zone.name)}"])


def faulty_delegation(installation: Installation) -> Findings:
    """Zones whose delegation works, but has a fault."""
    for zone in _zones(installation):
        observation = installation.delegations.get(zone.name)
        if observation and observation.has_nameservers and observation.faults and not _is_broken(observation):
            yield _delegation_finding(zone, observation, installation)


def _is_broken(observation: Observation) -> bool:
    return any(fault.code == BROKEN for fault in observation.faults)


def _listens_on_other_ports(node: Member) -> bool:
    is_direct = bool(node.dns) and not node.public_addresses
    return is_direct and all(listener.port != DNS_PORT for listener in node.dns)


def _delegation_finding(zone: Zone, observation: Observation, installation: Installation) -> Finding:
    """The remedy is at the parent, so it has the records for the parent, and its command only tests them."""
    records = []
    for server in listed_nameservers(zone):
        records.append(f"{zone.name}. NS {server}.")
        if parse_name(server).is_subdomain(zone.contents.origin):
            addresses = _addresses_of(server, zone, installation)
            records += [f"{server}. {'AAAA' if ':' in address else 'A'} {address}" for address in addresses]
    summary = Reason("located", where=zone.name, cause=several([fault.reason for fault in observation.faults]))
    remedy = Reason("close_delegation", records=tuple(records))
    if isinstance(_compare_with_nodes(zone, installation), Finding):  # the parent must not copy wrong records
        remedy = Reason("close_delegation_after_zone")
    if names := tuple(node.name for node in installation.nodes if _listens_on_other_ports(node)):
        remedy = Reason("close_delegation_port", step=remedy, nodes=_named(names))
    return Finding(zone.name, summary, remedy, [f"trunkline zone check {shell_arguments(zone.name)}"])


def _named(nodes: tuple[str, ...]) -> tuple[str, ...] | None:
    return None if nodes == (UNNAMED,) else nodes
