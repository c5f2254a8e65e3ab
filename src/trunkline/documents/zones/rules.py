"""Checks that an access domain fits its zone, and that CNAME and ALIAS targets form no loops."""

from collections.abc import Iterator, Mapping, Sequence
from functools import partial

from dns.rdatatype import RdataType

from trunkline.documents.access_domain import AccessDomain, SteeringSettings
from trunkline.documents.config import Config
from trunkline.documents.field_problem import FieldProblem, FieldProblems
from trunkline.documents.validation.cycles import Cycles
from trunkline.documents.values.dns_name import parse_name, to_text
from trunkline.documents.values.endpoint import endpoint_type
from trunkline.documents.zones.zone import Zone
from trunkline.reasons.reason import Reason

Targets = Sequence[tuple[str, str]]
"""Domain names that an access domain may answer with, each with the field that it comes from."""

CnameCycles = Mapping[str, Cycles]
"""The loops of CNAME records, for queries of type A and of type AAAA."""

_CONFLICTING_TYPES: Mapping[str, tuple[str, ...]] = {"A": ("CNAME",), "AAAA": ("CNAME",), "CNAME": ("A", "AAAA")}
"""For each type of access domain, the types that other access domains with the same name may not have."""


def cname_cycles(config: Config) -> CnameCycles:
    """The CNAME loops of a config. Share the result among all access domains, so that each chain is followed once."""
    return {type_: Cycles(partial(_next_names, config, type_)) for type_ in ("A", "AAAA")}


def check_zone_rules(domain: AccessDomain, config: Config, targets: Targets, cycles: CnameCycles) -> FieldProblems:
    """The zone must be hosted and authoritative for the name, and must allow the answer at that name. `targets` is the
    result of `cname_targets`."""
    yield from _check_cname_conflict(domain, config)
    zone = config.zone_of(domain.name)
    if zone is None:
        if parent := domain.name.partition(".")[2]:
            remedy = Reason("add_zone", name=parent)
        else:
            remedy = Reason("write_full_name", name=f"{domain.name}.{min(config.zones, default='example.com')}")
        yield FieldProblem("name", Reason("no_zone", name=domain.name, remedy=remedy))
        return
    yield from _check_authority(zone, domain)
    if domain.ttl < zone.min_ttl:
        yield FieldProblem("ttl", Reason("ttl_too_low", ttl=domain.ttl, limit=zone.min_ttl, zone=zone.name))
    if domain.name == zone.name:
        yield from _check_cname_at_apex(domain, targets)
    if targets:
        yield from _check_loops(domain, targets, cycles)
    if config.flattened:
        yield from _check_loops(domain, list(flattened_targets(domain, config)), cycles)


def alias_loops(zone: Zone, cycles: CnameCycles) -> FieldProblems:
    """Refuses ALIAS records that lead back to their own name. Such a name would resolve to its own previous answer."""
    problem_by_name = {}
    for key, alias in zone.aliases.items():
        name, _, _ = key.rpartition("/")
        target = alias.host.name
        if target == name or cycles[alias.host.type].leads_back(target, name):
            problem_by_name[name] = FieldProblem(
                f"{alias.field}.data", Reason("alias_leads_back", name=name, target=target)
            )
    yield from problem_by_name.values()


def flattened_targets(domain: SteeringSettings, config: Config) -> Iterator[tuple[str, str]]:
    """The domain names whose IP addresses an access domain may answer with, each with the field that it comes from."""
    for index, ref in enumerate(domain.pools):
        pool = config.pools.get(ref.pool)
        if pool is None:
            continue
        for member in pool.addresses:
            if address := config.flattened.get(member.address):
                yield address.endpoint, f"pools.{index}.pool"


def cname_targets(domain: SteeringSettings, config: Config) -> Iterator[tuple[str, str]]:
    """The domain names that an access domain may answer with, each with the field that it comes from."""
    for index, ref in enumerate(domain.pools):
        pool = config.pools.get(ref.pool)
        if pool is None or pool.type != "domain":
            continue
        for member in pool.addresses:
            address = config.addresses.get(member.address)
            if address and address.type == "domain":
                yield address.endpoint, f"pools.{index}.pool"
    for record in domain.all_down_records:
        if endpoint_type(record) == "domain":
            yield record, "all_down_records"


def _check_cname_conflict(domain: AccessDomain, config: Config) -> FieldProblems:
    """A CNAME allows no other records (RFC 1034 section 3.6.2), so the name can have no access domain for A or AAAA."""
    for type_ in _CONFLICTING_TYPES[domain.type]:
        if f"{domain.name}/{type_}" in config.access_domains:
            yield FieldProblem("type", Reason("cname_with_access_domain", name=domain.name, type=type_))


def _check_authority(zone: Zone, domain: AccessDomain) -> FieldProblems:
    if zone.contents.has_none_at(domain.name):  # fast path
        return
    name = parse_name(domain.name)
    if cut := zone.contents.delegation_above(name):
        yield FieldProblem("name", Reason("name_delegated", name=domain.name, cut=to_text(cut), zone=zone.name))
    if domain.type != "CNAME" and zone.contents.has(name, RdataType.CNAME):
        yield FieldProblem("name", Reason("name_is_cname", name=domain.name, zone=zone.name, type=domain.type))


def _check_cname_at_apex(domain: AccessDomain, targets: Targets) -> FieldProblems:
    """The apex has SOA and NS records, so it can have no CNAME (RFC 1034 section 3.6.2), whatever type is queried."""
    if domain.type == "CNAME":
        yield FieldProblem("type", Reason("cname_at_apex", name=domain.name))
        return
    unique_fields = dict.fromkeys(field for _, field in targets)
    for field in unique_fields:
        yield FieldProblem(field, Reason("domain_at_apex", name=domain.name))


def _check_loops(domain: AccessDomain, targets: Targets, cycles: CnameCycles) -> FieldProblems:
    """A CNAME must not lead back to the access domain. Loops through wildcards are not found here; the engine limits
    them."""
    types = ("A", "AAAA") if domain.type == "CNAME" else (domain.type,)
    for target, field in targets:
        if target == domain.name:
            yield FieldProblem(field, Reason("points_to_itself", target=target))
        elif any(cycles[type_].leads_back(target, domain.name) for type_ in types):
            yield FieldProblem(field, Reason("leads_back", target=target, name=domain.name))


def _next_names(config: Config, type_: str, name: str) -> Iterator[str]:
    """The names that `name` points to directly for queries of this type: through a CNAME record, an ALIAS record, or
    an access domain with domain names as addresses."""
    if alias := config.aliases.get(f"{name}/{type_}"):
        yield alias.host.name
    for key in (f"{name}/CNAME", f"{name}/{type_}"):
        domain = config.access_domains.get(key)
        if domain is None:
            continue
        yield from (target for target, _ in cname_targets(domain, config))
        if config.flattened:
            yield from (target for target, _ in flattened_targets(domain, config))
    zone = config.zone_of(name)
    types = zone.contents.sets.get(parse_name(name), {}) if zone else {}
    if cname := types.get(RdataType.CNAME):
        yield from (to_text(rdata.target) for rdata in cname.rdatas)  # type: ignore[attr-defined]
