"""Finds the ways in which users still get a server although its address is drained."""

from __future__ import annotations

import time
from collections import defaultdict, deque
from collections.abc import Iterable, Iterator, Mapping, Sequence
from functools import cached_property

from trunkline.documents.access_domain import AccessDomain
from trunkline.documents.config import Config
from trunkline.documents.drains.overlapping_drains import drains_of
from trunkline.documents.pool import Address
from trunkline.documents.sites import Site
from trunkline.documents.zones.zone import Zone
from trunkline.health.resolution import Resolutions
from trunkline.reasons.reason import Reason
from trunkline.reasons.shell import shell_arguments
from trunkline.results.status import DrainGap, GapKind

MAX_NAMED_RECORDS = 5
"""The most records that a gap lists by name."""

_OTHER_VERSION = {"IPv4": ("IPv6", "AAAA"), "IPv6": ("IPv4", "A")}
"""For each IP version: the other, and its record type."""


class OtherWays:
    """The addresses and records of one configuration, by what they lead to."""

    def __init__(self, config: Config, resolutions: Resolutions) -> None:
        self._config = config
        self._resolutions = resolutions
        self._addresses: Mapping[str, list[str]] = defaultdict(list)
        for address in config.addresses.values():
            for target in self._targets(address):
                self._addresses[target].append(address.name)
        self._gaps: dict[str, tuple[DrainGap, ...]] = {}
        self._left_out: dict[Site, list[str]] = {}

    def is_for(self, config: Config, resolutions: Resolutions) -> bool:
        """Whether it was made from these objects."""
        return self._config is config and self._resolutions is resolutions

    def gaps(self, name: str) -> tuple[DrainGap, ...]:
        """What a drain of this address leaves in the answers."""
        if name not in self._gaps:
            self._gaps[name] = tuple(self._find_gaps(name))
        return *self._gaps[name], *self._gaps_of_site(name)

    def sharing(self, name: str) -> set[str]:
        """The other addresses that lead to the server of this one."""
        addresses = self._config.servers.of(name).addresses
        targets = {target for address in addresses for target in self._targets(address)}
        return {other for target in targets for other in self._addresses[target]} - {name}

    def _find_gaps(self, name: str) -> Iterator[DrainGap]:
        address = self._config.addresses[name]
        targets = self._targets(address)
        servers = self._config.servers
        server = servers.of(name)
        if in_use := tuple(sorted(filter(self._is_in_use, self.sharing(name)))):
            arguments = servers.names(in_use) if server.is_named else in_use
            command = f"trunkline drain --reason '…' {shell_arguments(*arguments)}"
            reason = Reason("drain_same_endpoint", endpoint=address.endpoint, names=in_use, command=command)
            if server.is_named:
                reason = servers.retitled(
                    Reason("drain_same_server", server=server.name, names=in_use, command=command)
                )
            yield DrainGap.of(GapKind.UNCERTAIN, reason)
        if untouched := self._of_other_version(address):
            named = tuple(untouched[:MAX_NAMED_RECORDS])
            more = len(untouched) - len(named) or None
            version = self._config.addresses[named[0]].type
            yield DrainGap.of(GapKind.RECORDS, Reason("drain_one_version", version=version, names=named, more=more))
        if zones := self._copied_zones(name):
            yield DrainGap.of(GapKind.UNCERTAIN, Reason("drain_not_in_copies", zones=zones, name=name))
        if records := [name for name, data in self._records if not targets.isdisjoint(data)]:
            named = tuple(records[:MAX_NAMED_RECORDS])
            more = len(records) - len(named) or None
            reason = Reason("drain_static_records", endpoint=address.endpoint, names=named, more=more)
            yield DrainGap.of(GapKind.RECORDS, reason)

    @cached_property
    def _records(self) -> list[tuple[str, set[str]]]:
        """The records that lead to any address. Zones can be large, so they are searched once for all addresses."""
        return list(records_with(self._config.zones.values(), set(self._addresses)))

    def _gaps_of_site(self, name: str) -> Iterator[DrainGap]:
        """The drain of a site leaves out the machines that may be elsewhere, but they may as well be at the site."""
        config = self._config
        is_of_site = any(drain.is_of_site for drain in drains_of(config.overrides.get(name), time.time()).values())
        site = config.sites.site_of.get(config.servers.of(name)) if is_of_site else None
        if site is None:
            return
        if site not in self._left_out:
            shared = config.sites.shared[site]
            self._left_out[site] = [server.name for server in shared if any(map(self._is_in_use, server.types))]
        if servers := self._left_out[site]:
            named = tuple(servers[:MAX_NAMED_RECORDS])
            more = len(servers) - len(named) or None
            yield DrainGap.of(GapKind.UNCERTAIN, Reason("drain_left_out", site=site.name, names=named, more=more))

    def _of_other_version(self, address: Address) -> list[str]:
        """The addresses with which the same names answer for the other IP version, and which may be the same machine
        because no label pairs them. Empty if one of them is taken out too: the operator has then thought of it."""
        config = self._config
        if address.type not in _OTHER_VERSION:
            return []
        version, record_type = _OTHER_VERSION[address.type]
        if version in config.servers.of(address.name).types.values():
            return []
        twins = (config.access_domains.get(f"{domain.name}/{record_type}") for domain in self._domains_of(address.name))
        pools = {ref.pool for twin in twins if twin and twin.enabled for ref in twin.pools}
        members = (config.addresses[ref.address] for pool in pools for ref in config.pools[pool].addresses)
        names = sorted({member.name for member in members if member.enabled and member.type == version})
        names = [name for name in names if address.type not in config.servers.of(name).types.values()]
        return [] if any(map(self._is_taken_out, names)) else names

    def _targets(self, address: Address) -> set[str]:
        """The endpoint, and the IP addresses that it is flattened to."""
        hosts = self._config.hosts_of(address) if address.flatten else ()
        return {address.endpoint, *(ip for host in hosts for ip in self._resolutions.of(host).ips)}

    def _is_in_use(self, name: str) -> bool:
        """Whether the address is in answers, or is as soon as health changes."""
        return self._config.addresses[name].enabled and not self._is_taken_out(name) and bool(self._domains_of(name))

    def _is_taken_out(self, name: str) -> bool:
        override = self._config.overrides.get(name)
        return override is not None and override.state != "up"

    def _domains_of(self, name: str) -> Sequence[AccessDomain]:
        dependents = self._config.dependents([(Address.kind, name)])
        domains = (self._config.access_domains[key] for kind, key in dependents if kind == AccessDomain.kind)
        return [domain for domain in domains if domain.enabled]

    def _copied_zones(self, name: str) -> tuple[str, ...]:
        """The zones with secondary servers in which the address is used."""
        has_copies = any(zone.secondaries for zone in self._config.zones.values())
        if not (has_copies and self._config.addresses[name].enabled):
            return ()
        zones = (self._config.zone_of(domain.name) for domain in self._domains_of(name))
        return tuple(sorted({zone.name for zone in zones if zone and zone.secondaries}))


_last_made: deque[OtherWays] = deque(maxlen=1)


def other_ways(config: Config, resolutions: Resolutions) -> OtherWays:
    """The ways of a configuration. The last result is reused, because a list of statuses asks for each drain."""
    for ways in tuple(_last_made):
        if ways.is_for(config, resolutions):
            return ways
    ways = OtherWays(config, resolutions)
    _last_made.append(ways)
    return ways


def records_with(zones: Iterable[Zone], targets: set[str]) -> Iterator[tuple[str, set[str]]]:
    """The name of each record set that has some of the targets, and those targets."""
    texts = targets | {f"{target}." for target in targets}
    for zone in zones:
        for record_set in (*zone.records, *zone.dynamic_records):
            if not texts.isdisjoint(record_set.data) and record_set.type.upper() in ("A", "AAAA", "CNAME", "ALIAS"):
                is_absolute = record_set.name.endswith(".")
                name = record_set.name[:-1] if is_absolute else f"{record_set.name}.{zone.name}".removeprefix("@.")
                yield name, {text.removesuffix(".") for text in texts.intersection(record_set.data)}
