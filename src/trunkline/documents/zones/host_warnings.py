"""Warns if a record points to a host that is an alias, or if such a record lets clients bypass steering.

The record and the host can be in different zones. If the host is an access domain, the warning is reported for the
access domain and not for the zone, because a change of the access domain's pools can cause the warning.
"""

from collections.abc import Callable, Collection, Iterator, Sequence
from functools import cached_property

from dns.rdatatype import RdataType

from trunkline.documents.access_domain import ANSWERS_WITH, AccessDomain
from trunkline.documents.config import Config, Key
from trunkline.documents.field_problem import FieldProblem, FieldProblems
from trunkline.documents.values.dns_name import parse_name, to_text, with_parents
from trunkline.documents.zones.hosted_names import existing_name
from trunkline.documents.zones.hosts import HostRecord, HostRecords, service_host
from trunkline.documents.zones.targets import Target, Targets
from trunkline.documents.zones.zone import Zone
from trunkline.reasons.reason import Reason

_OTHER_FAMILY = {"A": "AAAA", "AAAA": "A"}
_TYPE_OF_HINT = {"ipv4hint": "A", "ipv6hint": "AAAA"}


class HostIndex:
    """The records that `select_records` returns for all zones, by host. The index is built at its first use, because
    most changes do not need it."""

    def __init__(self, config: Config, select_records: Callable[[Zone], HostRecords]) -> None:
        self._config = config
        self._select_records = select_records

    def records_for(self, domain: AccessDomain) -> Sequence[HostRecord]:
        """The records that point to a host for which this access domain answers."""
        index = self._by_wildcard if domain.name.startswith("*.") else self._by_host
        return index.get(domain.name, ())

    @cached_property
    def _by_host(self) -> HostRecords:
        index: dict[str, list[HostRecord]] = {}
        for zone in self._config.zones.values():
            for host, records in self._select_records(zone).items():
                index.setdefault(host, []).extend(records)
        return index

    @cached_property
    def _by_wildcard(self) -> HostRecords:
        index: dict[str, list[HostRecord]] = {}
        for host, records in self._by_host.items():
            index.setdefault(_answering_name(host, self._config), []).extend(records)
        return index


class HostWarnings:
    """Finds the warnings about access domains that records point to, for one config."""

    def __init__(self, config: Config) -> None:
        self._config = config
        self._without_alias = HostIndex(config, lambda zone: zone.hosts_without_alias)
        self._with_hints = HostIndex(config, lambda zone: zone.hosts_with_hints)

    def cname_target_warnings(self, domain: AccessDomain, field: str) -> FieldProblems:
        """Warns about MX, NS and SRV records that point to an access domain which can answer with a CNAME. `field` is
        the access domain's field that causes the CNAME."""
        records = self._without_alias.records_for(domain)
        for type_ in sorted({record.type for record in records}):
            owners = list(dict.fromkeys(record.owner for record in records if record.type == type_))
            other_owner_count = len(owners) - 1
            reason = Reason(
                "host_can_be_alias", type=type_.name, owner=to_text(owners[0]), more=other_owner_count or None
            )
            yield FieldProblem(field, reason)

    def svcb_hint_warnings(self, domain: AccessDomain) -> FieldProblems:
        """Warns about address hints in SVCB and HTTPS records that let clients bypass this access domain. If the name
        has access domains for both A and AAAA, each is warned only about the hints of its own type."""
        for record in self._with_hints.records_for(domain):
            owner = to_text(record.owner)
            if domain.type == "CNAME" and owner == domain.name:
                continue  # hidden by the CNAME
            for hint in record.hints:
                type_ = _TYPE_OF_HINT[hint]
                if type_ == domain.type or not _is_enabled(domain.name, type_, self._config):
                    yield FieldProblem(
                        "name", Reason("hint_not_steered", hint=hint, type=record.type.name, owner=owner)
                    )


def unsteered_type(domain: AccessDomain, config: Config) -> str | None:
    """The other type of addresses, if the name of an access domain has static records of it that are answered."""
    zone = config.zone_of(domain.name)
    other_type = _OTHER_FAMILY.get(domain.type)
    if not (zone and other_type) or zone.contents.has_none_at(domain.name):
        return None
    has_records = zone.contents.has(parse_name(domain.name), RdataType[other_type])
    return other_type if has_records and not _is_enabled(domain.name, other_type, config) else None


def unsteered_records(domain: AccessDomain, zone: Zone, config: Config) -> FieldProblems:
    """Warns about records at the name of an access domain that let clients bypass it: static records of the other
    address family, and HTTPS records that point to a host without an access domain."""
    if domain.type == "CNAME" or zone.contents.has_none_at(domain.name):
        return
    name = parse_name(domain.name)
    sets = zone.contents.sets.get(name, {})
    has_other_domain = _is_enabled(domain.name, _OTHER_FAMILY[domain.type], config)
    if other_type := unsteered_type(domain, config):
        yield FieldProblem("type", Reason("address_not_steered", type=other_type, name=domain.name))
    services = sets.get(RdataType.HTTPS)
    if services is None:
        return
    if domain.type == "AAAA" and has_other_domain:
        return  # the access domain for A gets the warning
    hosts = [to_text(service_host(name, rdata, zone.contents.sets)) for rdata in services.rdatas]
    for host in dict.fromkeys(hosts):  # without duplicates
        if not _is_steered(host, config):
            yield FieldProblem("name", Reason("service_not_steered", name=domain.name, host=host))


def static_aliases(zone: Zone, config: Config) -> FieldProblems:
    """MX, NS and SRV records whose host has a CNAME record, or is below a DNAME record, in any hosted zone."""
    for host, records in zone.hosts_without_alias.items():
        if not _is_static_alias(host, config):
            continue
        for record in records:
            is_own_server = record.type == RdataType.NS and record.owner == zone.contents.origin
            is_reported_elsewhere = is_own_server and config.zone_of(host) is zone  # by `nameserver_problems`
            if not is_reported_elsewhere:
                reason = Reason("host_is_alias", type=record.type.name, owner=to_text(record.owner), host=host)
                yield FieldProblem(record.field, reason)


def affected_through_hosts(changed_zones: Collection[str], config: Config) -> Iterator[Key]:
    """The documents whose host warnings may differ after a change of these zones: access domains that records of a
    changed zone point to, and other zones whose records point to an alias in a changed zone."""
    for zone in config.zones.values():
        if zone.name in changed_zones:
            for host in (*zone.hosts_without_alias, *zone.hosts_with_hints):
                keys = (f"{name}/{type_}" for name in _name_and_wildcards(host) for type_ in ANSWERS_WITH)
                yield from ((AccessDomain.kind, key) for key in keys if key in config.access_domains)
            continue
        for host in zone.hosts_without_alias:
            zone_of_host = config.zone_of(host)
            if zone_of_host and zone_of_host.name in changed_zones and _is_static_alias(host, config):
                yield Zone.kind, zone.name


def _is_static_alias(host: str, config: Config) -> bool:
    zone_of_host = config.zone_of(host)
    if zone_of_host is None or Targets(zone_of_host.contents).find(parse_name(host)) is not Target.CNAME:
        return False
    return not any(_is_enabled(host, type_, config) for type_ in ANSWERS_WITH)


def _name_and_wildcards(host: str) -> list[str]:
    return [host, *(f"*.{parent}" for parent in with_parents(host)[1:])]


def _answering_name(host: str, config: Config) -> str:
    """The name whose records answer for a host. That is the host itself if it exists or is outside the hosted zones,
    and otherwise the wildcard below its closest existing ancestor (RFC 4592)."""
    if config.zone_of(host) is None:
        return host
    closest = next((name for name in with_parents(host) if existing_name(name, config)), host)
    return host if closest == host else f"*.{closest}"


def _is_steered(host: str, config: Config) -> bool:
    name = _answering_name(host, config)
    return any(_is_enabled(name, type_, config) for type_ in ANSWERS_WITH)


def _is_enabled(name: str, type_: str, config: Config) -> bool:
    domain = config.access_domains.get(f"{name}/{type_}")
    return domain is not None and domain.enabled
