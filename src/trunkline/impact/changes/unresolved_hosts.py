"""Finds the hosts without IP addresses that a change puts to use, as after a typing error.

A host that had this use before does not count: its failure must not stand in the way of other changes.
"""

from collections import defaultdict
from collections.abc import Container, Iterator, Mapping, Sequence
from typing import NamedTuple

from trunkline.documents.config import Config
from trunkline.documents.host import Host
from trunkline.health.host_status import why_unresolved
from trunkline.health.resolution import Resolutions
from trunkline.reasons.reason import Reason


class HostUse(NamedTuple):
    """A host name from which queries may be answered."""

    host: str
    alias: str = ""
    """The name that has the ALIAS record; empty for flattened addresses."""


def may_change_hosts(before: Config, after: Config) -> bool:
    """Whether two configurations may differ in their hosts, or in the use of these."""
    has_same_steering = before.pools is after.pools and before.access_domains is after.access_domains
    return not (has_same_steering and before.addresses is after.addresses and before.zones is after.zones)


def hosts_by_name(config: Config) -> Mapping[str, Sequence[Host]]:
    """The hosts of all flattened addresses and ALIAS records. Each name has one for A, for AAAA, or both."""
    hosts = {host for address in config.flattened.values() for host in config.hosts_of(address)}
    hosts.update(alias.host for alias in config.aliases.values())
    by_name = defaultdict(list)
    for host in sorted(hosts):
        by_name[host.name].append(host)
    return by_name


def unresolved_hosts(config: Config, resolutions: Resolutions, *, with_pending: bool = False) -> dict[str, Reason]:
    """Why each host name without IP addresses has none. `with_pending` includes those that are not looked up yet."""
    causes = {}
    for name, hosts in hosts_by_name(config).items():
        if cause := why_unresolved(hosts, resolutions):
            causes[name] = cause
        elif with_pending and hosts[0] not in resolutions.hosts:
            causes[name] = Reason("host_pending", host=name)
    return causes


def new_uses(before: Config, after: Config, host_names: Container[str]) -> list[tuple[HostUse, str]]:
    """The uses of these hosts that only `after` has, each with the key of a name and type that depends on it."""
    former_uses = {use for use, _ in _uses(before, host_names)}
    return [(use, key) for use, key in _uses(after, host_names) if use not in former_uses]


def _uses(config: Config, host_names: Container[str]) -> Iterator[tuple[HostUse, str]]:
    def is_steered(key: str) -> bool:
        return key in config.access_domains and config.access_domains[key].enabled

    for key, alias in config.aliases.items():
        if alias.host.name in host_names and not is_steered(key):
            name, _, _ = key.rpartition("/")
            yield HostUse(alias.host.name, name), key
    for address in config.flattened.values():
        if address.endpoint in host_names and address.enabled:
            pools = config.pools_of_address.get(address.name, ())
            keys = (key for pool in pools for key in config.domains_of_pool.get(pool, ()))
            yield from ((HostUse(address.endpoint), key) for key in keys if is_steered(key))
