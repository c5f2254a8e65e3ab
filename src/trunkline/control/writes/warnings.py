"""Warnings about a change: settings that are valid but unusual, in the changed objects and what depends on them."""

from collections.abc import Collection, Iterable, Iterator, Mapping, Sequence

from trunkline.control.other_ways import OtherWays
from trunkline.control.writes.site_pools import warn_of_servers_with_one_version
from trunkline.control.writes.weak_failover import warn_of_weak_failover
from trunkline.documents.access_domain import AccessDomain
from trunkline.documents.config import Config, Key
from trunkline.documents.host import Host
from trunkline.documents.kind_names import OPERATIONS
from trunkline.documents.line import CustomLine
from trunkline.documents.pool import Address, Override, Pool
from trunkline.documents.validation.warn import warn
from trunkline.documents.zones.zone import Zone
from trunkline.errors import Problem
from trunkline.health.health_state import ReportsByTask
from trunkline.health.host_status import why_unresolved
from trunkline.health.resolution import Resolutions
from trunkline.impact.gaps.locations import find_agents_without_ipv6
from trunkline.lines.custom_lines import unknown_asns
from trunkline.lines.table import LineTable
from trunkline.lines.unmatched import warn_of_unmatched
from trunkline.reasons.reason import Reason
from trunkline.results.documents import DocumentChange
from trunkline.steering.memory import lists_with_other_servers, untied_pools
from trunkline.steering.site_warnings import warn_of_sites


def find_warnings(config: Config, table: LineTable, changes: Collection[DocumentChange]) -> tuple[Problem, ...]:
    """The warnings about these changes. `config` is the configuration after the changes. Call this in a thread."""
    warnings = find_warnings_of_objects(config, table, changes)
    return tuple(map(_without_blame, warnings))


def _without_blame(warning: Problem) -> Problem:
    """Missing states are no mistake of the name at which they were found."""
    return Problem("", "", warning.reason) if warning.reason.code == "table_without_states" else warning


def find_warnings_of_objects(
    config: Config, table: LineTable, changes: Collection[DocumentChange]
) -> tuple[Problem, ...]:
    """Like `find_warnings`, but each warning has the object at which it was found."""
    if not changes:
        return ()
    changed_keys = [(change.kind, change.key) for change in changes]
    return (
        *warn(config, changed_keys),
        *warn_of_weak_failover(config, changes),
        *warn_of_unmatched(config, table.unmatched, changed_keys),
        *warn_of_sites(config, table.unmatched, changed_keys),
        *_warn_of_unknown_asns(config, table, changed_keys),
        *warn_of_servers_with_one_version(config, changed_keys),
        *_warn_of_untied_lists(config, changed_keys),
    )


def _warn_of_untied_lists(config: Config, changed_keys: Iterable[Key]) -> Iterator[Problem]:
    steering = [key for key in changed_keys if key[0] not in OPERATIONS]
    keys = sorted(config.dependent_names(steering).get(AccessDomain.kind, ()))
    domains = (config.access_domains[key] for key in keys if key in config.access_domains)
    distinct = {domain.settings: domain for domain in domains}.values()
    pairs = {
        tuple(sorted((pool.name, twin.name))) for domain in distinct for pool, twin in untied_pools(domain, config)
    }
    for name, other in sorted(pairs):
        yield Problem(f"{Pool.kind} {name}", "team", Reason("pools_not_tied", other=other))
    unequal = (pair for domain in distinct for pair in lists_with_other_servers(domain, config))
    for kind, name, other in sorted({(one.kind, *sorted((one.key, twin.key))) for one, twin in unequal}):
        yield Problem(f"{kind} {name}", "", Reason("lists_not_tied", other=other))


def warn_of_ipv6(
    config: Config, reports: ReportsByTask, changes: Iterable[DocumentChange], now: float
) -> Iterator[Problem]:
    """Warns if a change concerns IPv6, which some agents cannot check. Only their reports so far can show that."""
    typed_kinds = Address.kind, Pool.kind, AccessDomain.kind
    documents = (config.documents.get((change.kind, change.key)) for change in changes if change.kind in typed_kinds)
    if any(getattr(document, "type", None) in ("IPv6", "AAAA") for document in documents):
        for agent in find_agents_without_ipv6(reports, config, now):
            yield Problem(
                "", "", Reason("gap_agent_without_ipv6", name=agent).with_remedy(Reason("close_agent_without_ipv6"))
            )


def _warn_of_unknown_asns(config: Config, table: LineTable, changed_keys: Iterable[Key]) -> Iterator[Problem]:
    """Warns of AS numbers in custom lines that match no client. The built-in line table knows few AS numbers."""
    for kind, name in changed_keys:
        line = config.lines.get(name) if kind == CustomLine.kind else None
        if line is None or not line.asns:
            continue
        if unknown := unknown_asns(table.layers, line):
            yield Problem(f"{kind} {name}", "asns", Reason("asns_unknown", asns=tuple(f"AS{asn}" for asn in unknown)))


def warn_of_unresolved_hosts(
    config: Config, resolutions: Resolutions, changes: Iterable[DocumentChange]
) -> Iterator[Problem]:
    """Checks the hosts in changed addresses and zones, and warns of each host that has no IP addresses.

    `resolutions` must include the new hosts.
    """
    for change in changes:
        source = f"{change.kind} {change.key}"
        if change.kind == Address.kind and change.key in config.flattened:
            hosts = config.hosts_of(config.flattened[change.key])
            if cause := why_unresolved(hosts, resolutions):
                yield Problem(source, "endpoint", Reason("address_unresolved", cause=cause))
        elif change.kind == Zone.kind and change.key in config.zones:
            hosts_by_field: dict[str, list[Host]] = {}
            for alias in config.zones[change.key].aliases.values():
                hosts_by_field.setdefault(alias.field, []).append(alias.host)
            for field, alias_hosts in hosts_by_field.items():
                if cause := why_unresolved(alias_hosts, resolutions):
                    yield Problem(source, field, Reason("alias_unresolved", cause=cause))


def warn_of_internal_ips(
    config: Config, internal_ips: Mapping[Host, Sequence[str]], changes: Iterable[DocumentChange]
) -> Iterator[Problem]:
    """Warns of the hosts in changed addresses and zones that have `internal_ips`; see `HostLookups.internal_ips`."""
    for change in changes if internal_ips else ():
        fields: list[tuple[str, Host]] = []
        if change.kind == Address.kind and change.key in config.flattened:
            fields = [("endpoint", host) for host in config.hosts_of(config.flattened[change.key])]
        elif change.kind == Zone.kind and change.key in config.zones:
            fields = [(alias.field, alias.host) for alias in config.zones[change.key].aliases.values()]
        for field, host in fields:
            if host in internal_ips:
                cause = Reason("host_internal", host=host.name, ip=min(internal_ips[host]))
                reason = Reason("hosts_internal", causes=(cause,), more=None)
                yield Problem(f"{change.kind} {change.key}", field, reason)


def warn_of_other_ways(
    config: Config, resolutions: Resolutions, changes: Iterable[DocumentChange]
) -> Iterator[Problem]:
    """Warns of the names that keep giving users the server of a new drain."""
    names = [change.key for change in changes if change.kind == Override.kind and change.key in config.overrides]
    drained = [name for name in names if config.overrides[name].state == "drain" and name in config.addresses]
    if not drained:
        return
    for name, gap in OtherWays(config, resolutions).gaps_of_all(drained):
        yield Problem(f"{Override.kind} {name}", "", gap.reason)
