"""The last mile: whether the names that users type lead to the access domains, at another DNS provider."""

from collections import defaultdict

from trunkline.documents.access_domain import AccessDomain
from trunkline.documents.config import Config
from trunkline.documents.monitors.host import host_for
from trunkline.documents.monitors.http import WebMonitor
from trunkline.impact.gaps.installation import Alias, Finding, Findings, Installation, Unknown
from trunkline.reasons.reason import Reason
from trunkline.scenarios.way_in import alias_of, cname_record, is_whole_domain, name_in_zone


def find_aliases(config: Config) -> list[Alias]:
    """The names outside the hosted zones that should lead to enabled access domains, in order of name.

    They are its `public_names`, or else the hosts that its checks ask for. Without either, www.gtm.example.com suggests
    www.example.com.
    """
    targets: dict[str, set[str]] = defaultdict(set)
    known: set[str | None] = set()
    for domain in config.access_domains.values():
        zone = config.zone_of(domain.name)
        if not (domain.enabled and zone):
            continue
        if names := [*sibling.public_names for sibling in config.domains_named(domain.name)]:
            known.update(map(host_for, names))
        else:
            hosts = {host for host in _checked_hosts(domain, config) if _may_be_alias(host, domain, zone.name, config)}
            known |= hosts
            guesses = (alias_of(domain.name, zone.name, host) for host in hosts or {""})
            names = [name for name in guesses if name and name not in config.domains_of_public_name]
        for alias in map(host_for, names):
            if alias and "." in alias and not config.zone_of(alias) and not is_whole_domain(alias):
                targets[alias].add(domain.name)
    return [Alias(name, tuple(sorted(targets[name])), name not in known) for name in sorted(targets)]


def _may_be_alias(host: str, domain: AccessDomain, zone: str, config: Config) -> bool:
    """Whether the host is neither the domain's own name, nor that of another domain which shares its servers."""
    name = name_in_zone(host, zone)
    is_of_other = name != domain.name and f"{name}/{domain.type}" in config.access_domains
    return not is_of_other and host not in config.domains_of_public_name and host != host_for(domain.name)


def _checked_hosts(domain: AccessDomain, config: Config) -> set[str]:
    addresses = {member.address for pool in domain.settings.pool_names for member in config.pools[pool].addresses}
    names = {reference.monitor for address in addresses for reference in config.addresses[address].monitors}
    monitors = (config.monitors[name] for name in names)
    return {monitor.host.partition(":")[0] for monitor in monitors if isinstance(monitor, WebMonitor) and monitor.host}


def name_not_steered(installation: Installation) -> Findings:
    """Names that users type, and that lead the users of some line elsewhere.

    The names whose CNAME record was found, though not for each line, come last: only the first unknowns are listed.
    """
    if installation.aliases is None:
        yield Unknown(Reason("unchecked_aliases"))
        return
    found = []
    for alias, trace in installation.aliases.items():
        if trace is None:
            yield Unknown(Reason("unchecked_alias_not_queried", name=alias.name), alias.name)
        elif trace.detours:
            summary = Reason("gap_name_not_steered", name=alias.name, target=alias.targets[0], causes=trace.detours)
            remedy = Reason("close_name_not_steered", record=cname_record(alias.name, alias.targets[0]))
            yield Finding(alias.name, summary, remedy)
        elif trace.obstacle:
            unknown = Unknown(Reason("unchecked_alias", name=alias.name, cause=trace.obstacle), alias.name)
            if trace.obstacle.code == "provider_ignores_subnets":
                found.append(unknown)
            else:
                yield unknown
    yield from found
