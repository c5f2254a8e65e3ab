"""Finds records that lead back to themselves, or point to names in the zone that do not exist or have no address."""

import ipaddress
from collections.abc import Callable, Iterator, Mapping, Sequence
from enum import Enum
from typing import NamedTuple

import dns.name
import dns.rdata
from dns.rdatatype import RdataType

from trunkline.documents.field_problem import FieldProblem, FieldProblems
from trunkline.documents.values.dns_name import host_in_url, to_text
from trunkline.documents.zones.alias import ALIAS
from trunkline.documents.zones.hosts import SERVICE_TYPES
from trunkline.documents.zones.plain import is_in_zone
from trunkline.documents.zones.records import Contents, ParsedRecordSet
from trunkline.reasons.reason import Reason

_TARGET_GETTERS: Mapping[RdataType, Callable[[dns.rdata.Rdata], dns.name.Name]] = {
    RdataType.NS: lambda rdata: rdata.target,  # type: ignore[attr-defined]
    RdataType.CNAME: lambda rdata: rdata.target,  # type: ignore[attr-defined]
    ALIAS: lambda rdata: rdata.target,  # type: ignore[attr-defined]
    RdataType.PTR: lambda rdata: rdata.target,  # type: ignore[attr-defined]
    RdataType.MX: lambda rdata: rdata.exchange,  # type: ignore[attr-defined]
    RdataType.SRV: lambda rdata: rdata.target,  # type: ignore[attr-defined]
    RdataType.SVCB: lambda rdata: rdata.target,  # type: ignore[attr-defined]
    RdataType.HTTPS: lambda rdata: rdata.target,  # type: ignore[attr-defined]
}
"""Types whose data contain the name of a host."""

_TYPES_WITH_TARGETS = frozenset(_TARGET_GETTERS)

_GLUE_TYPES = (RdataType.A, RdataType.AAAA)
"""The types that can be glue. An ALIAS record also gives a name addresses, but cannot serve as glue."""


class Target(Enum):
    """What a zone answers for a name."""

    ADDRESS = "an address"
    ELSEWHERE = "not in this zone"
    OTHER = "other records"
    CNAME = "a CNAME"
    MISSING = "nothing"


class Doubt(NamedTuple):
    """A problem that an access domain for one of the `names` would solve."""

    problem: FieldProblem
    names: Sequence[str] = ()


class Targets:
    """Looks up names in a zone, including wildcards and delegations."""

    def __init__(self, contents: Contents) -> None:
        self._contents = contents

    def find(self, name: dns.name.Name) -> Target:
        """The result of a query for the address of `name`."""
        contents = self._contents
        if not is_in_zone(name, contents.origin) or contents.delegation_above(name):
            return Target.ELSEWHERE
        if self._is_below_dname(name):
            return Target.CNAME
        types = contents.sets.get(name) or self._wildcard(name)
        if not types:
            return Target.MISSING
        if RdataType.CNAME in types:
            return Target.CNAME
        return Target.ADDRESS if any(type_ in types for type_ in (*_GLUE_TYPES, ALIAS)) else Target.OTHER

    def records(self, name: dns.name.Name) -> Mapping[RdataType, ParsedRecordSet]:
        """The record sets that answer for `name`, which may be those of a wildcard. Empty if another zone or a DNAME
        record answers for it."""
        contents = self._contents
        if not is_in_zone(name, contents.origin) or contents.delegation_above(name) or self._is_below_dname(name):
            return {}
        return contents.sets.get(name) or self._wildcard(name)

    def _is_below_dname(self, name: dns.name.Name) -> bool:
        dnames = self._contents.dnames
        return bool(dnames) and any(ancestor in dnames for ancestor in self._ancestors(name))

    def _ancestors(self, name: dns.name.Name) -> Iterator[dns.name.Name]:
        while name != self._contents.origin:
            name = name.parent()
            yield name

    def _wildcard(self, name: dns.name.Name) -> Mapping[RdataType, ParsedRecordSet]:
        """The records of the wildcard that matches a name without records (RFC 4592)."""
        if name in self._contents.existing:
            return {}
        closest = next(ancestor for ancestor in self._ancestors(name) if ancestor in self._contents.existing)
        return self._contents.sets.get(dns.name.Name((b"*", *closest.labels)), {})


def nameserver_problems(contents: Contents, is_steered: Callable[[str], bool] = lambda name: False) -> FieldProblems:
    """Warns about name servers of the zone that have no address. Resolvers such as BIND then answer SERVFAIL for the
    whole zone.

    `is_steered` returns whether an access domain answers for a name.
    """
    name_servers = contents.sets.get(contents.origin, {}).get(RdataType.NS)
    if name_servers is None:
        return
    targets = Targets(contents)
    for number, rdata in enumerate(name_servers.rdatas):
        name = rdata.target  # type: ignore[attr-defined]
        field = f"{name_servers.field}.data.{number}"
        match targets.find(name):
            case Target.CNAME:
                yield FieldProblem(field, Reason("nameserver_is_cname", name=to_text(name)))
            case Target.MISSING | Target.OTHER if not is_steered(to_text(name)):
                remedy = _remedy(name, contents.origin)
                yield FieldProblem(field, Reason("nameserver_without_address", name=to_text(name), remedy=remedy))


def missing_targets(contents: Contents) -> Iterator[Doubt]:
    """Records that point to a name in the zone which does not exist, or which is probably a mistake."""
    targets = Targets(contents)
    for owner, types in contents.sets.items():
        if _has_zone_name_twice(owner, contents.origin):
            field = next(iter(types.values())).field
            remedy = _remedy(owner, contents.origin)
            yield Doubt(FieldProblem(field, Reason("zone_name_twice", name=to_text(owner), remedy=remedy)))
        for type_, number, name in _targets_of(types):
            field = f"{types[type_].field}.data.{number}"
            address = _address_in_name(name, contents.origin)
            is_apex_ns = type_ == RdataType.NS and owner == contents.origin
            if is_apex_ns and (not address or name.is_subdomain(owner)):
                continue  # `nameserver_problems` checks the name servers of the zone
            is_malformed = b"://" in name.labels[0] or _has_zone_name_twice(name, contents.origin)
            if address and name not in contents.sets:
                yield Doubt(FieldProblem(field, _address_as_target(type_, owner, address)))
            elif is_malformed or targets.find(name) is Target.MISSING:
                reason = Reason("target_missing", type=type_.name, owner=to_text(owner), target=to_text(name))
                problem = FieldProblem(field, reason.with_remedy(_remedy(name, contents.origin)))
                yield Doubt(problem, () if is_malformed else (to_text(name),))


def cname_loops(contents: Contents) -> Iterator[Doubt]:
    """Warns about CNAME records of the zone that lead back to themselves. Each loop is reported once."""
    targets = Targets(contents)
    seen: set[dns.name.Name] = set()
    cnames = [(name, types[RdataType.CNAME]) for name, types in contents.sets.items() if RdataType.CNAME in types]
    for name, first in cnames:
        if RdataType.CNAME not in targets.records(first.rdatas[0].target):  # type: ignore[attr-defined]
            continue  # as most chains have only one step
        path: list[dns.name.Name] = []
        cname = targets.records(name).get(RdataType.CNAME)
        while cname and name not in seen:
            seen.add(name)
            path.append(name)
            name = cname.rdatas[0].target  # type: ignore[attr-defined]
            cname = targets.records(name).get(RdataType.CNAME)
        if name not in path:
            continue
        loop = [to_text(member) for member in path[path.index(name) :]]
        field = f"{targets.records(name)[RdataType.CNAME].field}.data.0"
        yield Doubt(FieldProblem(field, Reason("cname_loop", name=loop[0], through=tuple(loop[1:]) or None)), loop)


def missing_glue(contents: Contents, is_hosted: Callable[[str], bool]) -> FieldProblems:
    """Warns about name servers below their own delegation that have no glue in this zone: resolvers cannot find them.

    `is_hosted` returns whether the nodes answer for the delegated zone themselves, so that they need no glue.
    """
    for owner, types in contents.sets.items():
        if RdataType.NS not in types or owner == contents.origin or is_hosted(to_text(owner)):
            continue
        for number, rdata in enumerate(types[RdataType.NS].rdatas):
            name = rdata.target  # type: ignore[attr-defined]
            if name.is_subdomain(owner) and not any(contents.has(name, type_) for type_ in _GLUE_TYPES):
                remedy = Reason("add_record", name=name.relativize(contents.origin).to_text())
                reason = Reason("glue_missing", name=to_text(name), cut=to_text(owner), remedy=remedy)
                yield FieldProblem(f"{types[RdataType.NS].field}.data.{number}", reason)


def aliases_by_target(contents: Contents) -> Mapping[str, list[str]]:
    """The hosts to which records send clients, each with the names that have a CNAME record for it."""
    aliases: dict[str, list[str]] = {}
    for owner, types in contents.sets.items():
        for type_, _, target in _targets_of(types):
            if type_ == RdataType.CNAME:
                aliases.setdefault(to_text(target), []).append(to_text(owner))
            elif type_ in SERVICE_TYPES and target == dns.name.root:  # RFC 9460 section 2.5.2
                aliases.setdefault(to_text(owner), [])
            elif type_ != RdataType.PTR:
                aliases.setdefault(to_text(target), [])
    return aliases


def _address_as_target(type_: RdataType, owner: dns.name.Name, address: str) -> Reason:
    remedy = Reason("write_a_record" if type_ in (RdataType.CNAME, ALIAS) else "write_host_name")
    return Reason("target_is_address", type=type_.name, owner=to_text(owner), address=address, remedy=remedy)


def _targets_of(types: Mapping[RdataType, ParsedRecordSet]) -> Sequence[tuple[RdataType, int, dns.name.Name]]:
    """Type, index and target of each record."""
    if _TYPES_WITH_TARGETS.isdisjoint(types):
        return ()
    getters = [(type_, target_of) for type_, target_of in _TARGET_GETTERS.items() if type_ in types]
    return [(type_, *each) for type_, target_of in getters for each in enumerate(map(target_of, types[type_].rdatas))]


def _has_zone_name_twice(name: dns.name.Name, origin: dns.name.Name) -> bool:
    """Whether the name of the zone occurs twice, as in www.example.com.example.com, when a final dot is missing."""
    first = len(name.labels) - 2 * len(origin.labels) + 1
    if first < 0 or name.labels[first].lower() != origin.labels[0].lower():
        return False
    twice = (*origin.labels[:-1], *origin.labels)  # the last label is the empty root label
    return name != origin and name.is_subdomain(dns.name.Name(twice))


def _address_in_name(name: dns.name.Name, origin: dns.name.Name) -> str:
    """The IPv4 address, if a name is really an address, with or without a final dot; otherwise an empty string."""
    octets = name.labels[:4]
    suffix = name.labels[4:]
    if suffix not in (dns.name.root.labels, origin.labels) or not octets[-1].isdigit():
        return ""
    try:
        return str(ipaddress.IPv4Address(b".".join(octets).decode()))
    except ValueError:
        return ""


def _remedy(name: dns.name.Name, origin: dns.name.Name) -> Reason:
    """Suggests a final dot for names that look absolute, and otherwise an address record."""
    if _address_in_name(name, origin):
        return Reason("write_host_name")
    relative = name.relativize(origin).to_text(omit_final_dot=True)
    if host := host_in_url(relative):
        return Reason("write_final_dot", name=host)
    if _has_zone_name_twice(name, origin):
        return Reason("write_final_dot", name=relative)
    return Reason("write_final_dot_or_add_record" if "." in relative else "add_record", name=relative)
