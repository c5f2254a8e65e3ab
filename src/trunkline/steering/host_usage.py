"""Finds the hosts that have to be resolved, and the lines that each is needed for."""

from collections import defaultdict
from collections.abc import Mapping
from dataclasses import dataclass, field

from trunkline.documents.access_domain import SharedSettings
from trunkline.documents.config import Config
from trunkline.documents.host import Host
from trunkline.lines.catalogue import DEFAULT
from trunkline.lines.lookup_subnets import RESOLVED_LINES
from trunkline.steering.choose import named_lines
from trunkline.steering.client_groups import location_lines


@dataclass(slots=True)
class HostUsage:
    """What depends on a host."""

    lines: set[str] = field(default_factory=set)
    """The lines that need their own result, without `default`."""
    addresses: set[str] = field(default_factory=set)
    """The names of the flattened addresses with this host."""
    names: set[str] = field(default_factory=set)
    """The DNS names that may be answered with its IP addresses."""
    has_alias: bool = False
    """Whether an ALIAS record is among these names."""
    copied_zones: set[str] = field(default_factory=set)
    """The zones that contain any of these names and have secondary servers."""


def host_usage(config: Config) -> Mapping[Host, HostUsage]:
    """The hosts of all flattened addresses and ALIAS records."""
    usages: defaultdict[Host, HostUsage] = defaultdict(HostUsage)
    lines_by_settings: dict[SharedSettings, frozenset[str]] = {}
    for address in config.flattened.values():
        for host in config.hosts_of(address):
            usages[host].addresses.add(address.name)
        for pool in config.pools_of_address.get(address.name, ()):
            usage = usages[config.host_in(pool, address)]
            for key in config.domains_of_pool.get(pool, ()):
                domain = config.access_domains[key]
                if domain.settings not in lines_by_settings:
                    lines_by_settings[domain.settings] = named_lines(domain, config) - {DEFAULT}
                usage.lines |= lines_by_settings[domain.settings]
                if domain.enabled and address.enabled:
                    _add_name(usage, domain.name, config)
    for key, alias in config.aliases.items():
        name, _, _ = key.rpartition("/")
        usages[alias.host].has_alias = True
        _add_name(usages[alias.host], name, config)
    if usages:
        common_lines = RESOLVED_LINES.union(line for line, _ in location_lines(config))
        for usage in usages.values():
            usage.lines |= common_lines
    return dict(usages)


def _add_name(usage: HostUsage, name: str, config: Config) -> None:
    usage.names.add(name)
    zone = config.zone_of(name)
    if zone and zone.secondaries:
        usage.copied_zones.add(zone.name)
