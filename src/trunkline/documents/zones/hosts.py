"""Indexes the records of a zone that send clients to a host, such as MX and HTTPS records, by that host's name."""

from collections.abc import Iterator, Mapping, Sequence
from typing import Any, NamedTuple

import dns.name
from dns.rdata import Rdata
from dns.rdatatype import RdataType
from dns.rdtypes.svcbbase import ParamKey

from trunkline.documents.values.dns_name import to_text
from trunkline.documents.zones.records import NamedSets

NO_ALIAS_TYPES = frozenset({RdataType.MX, RdataType.NS, RdataType.SRV})
"""The hosts of these records must not be aliases (RFC 2181 section 10.3, RFC 2782)."""

SERVICE_TYPES = frozenset({RdataType.SVCB, RdataType.HTTPS})

MAX_CHAIN = 16
"""The maximum number of CNAME records that are followed from the target of an SVCB or HTTPS record."""


class HostRecord(NamedTuple):
    """A record that points to a host."""

    owner: dns.name.Name
    type: RdataType
    field: str
    """The path of the record in the zone's document."""
    hints: tuple[str, ...] = ()
    """The address hints that the record has: `ipv4hint`, `ipv6hint`, or both."""


HostRecords = Mapping[str, Sequence[HostRecord]]
"""Normalized name of a host → the records that point to it."""


def hosts_without_alias(sets: NamedSets) -> HostRecords:
    """The records whose host must not be an alias (MX, NS and SRV), by host. Records with the host "." are skipped,
    because they say that there is no service."""
    hosts: dict[dns.name.Name, list[HostRecord]] = {}
    for owner, type_, field, rdata in _records(sets, NO_ALIAS_TYPES):
        host = rdata.exchange if type_ == RdataType.MX else rdata.target
        hosts.setdefault(host, []).append(HostRecord(owner, type_, field))
    return {to_text(host): records for host, records in hosts.items() if host != dns.name.root}


def hosts_with_hints(sets: NamedSets) -> HostRecords:
    """The SVCB and HTTPS records with address hints (RFC 9460 section 7.3), by their `service_host`."""
    hosts: dict[str, list[HostRecord]] = {}
    for owner, type_, field, rdata in _records(sets, SERVICE_TYPES):
        hints = tuple(key.name.lower() for key in (ParamKey.IPV4HINT, ParamKey.IPV6HINT) if key in rdata.params)
        if hints:
            host = service_host(owner, rdata, sets)
            hosts.setdefault(to_text(host), []).append(HostRecord(owner, type_, field, hints))
    return hosts


def service_host(owner: dns.name.Name, rdata: Rdata, sets: NamedSets) -> dns.name.Name:
    """The name whose addresses clients connect to. CNAME records of this zone are followed. The target "." stands for
    the owner (RFC 9460 section 2.5.2)."""
    target: dns.name.Name = rdata.target  # type: ignore[attr-defined]
    host = owner if target == dns.name.root else target
    for _ in range(MAX_CHAIN):
        alias = sets.get(host, {}).get(RdataType.CNAME)
        if alias is None:
            break
        host = alias.rdatas[0].target  # type: ignore[attr-defined]
    return host


def _records(
    sets: NamedSets, wanted_types: frozenset[RdataType]
) -> Iterator[tuple[dns.name.Name, RdataType, str, Any]]:
    """Owner, type, field and data of each record of these types."""
    for owner, types in sets.items():
        for type_, record_set in types.items():
            if type_ in wanted_types:
                for number, rdata in enumerate(record_set.rdatas):
                    yield owner, type_, f"{record_set.field}.data.{number}", rdata
