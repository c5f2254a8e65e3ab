"""Finds the ways in which users still get a server although its address is drained."""

import time
from collections import defaultdict, deque
from collections.abc import Iterable, Iterator, Mapping, Sequence
from functools import cached_property
from typing import NamedTuple

from trunkline.documents.access_domain import AccessDomain
from trunkline.documents.config import Config
from trunkline.documents.drains.overlapping_drains import drains_of
from trunkline.documents.pool import Address
from trunkline.documents.servers import Server
from trunkline.documents.sites import Site
from trunkline.documents.zones.zone import Zone
from trunkline.health.resolution import Resolutions
from trunkline.reasons.reason import Reason
from trunkline.reasons.shell import shell_arguments
from trunkline.results.status import DrainGap, GapKind

MAX_NAMED_RECORDS = 5
"""The most records or addresses that a gap lists by name."""

_OTHER_VERSION = {"IPv4": ("IPv6", "AAAA"), "IPv6": ("IPv4", "A")}
"""For each IP version: the other, and its record type."""


class _Rest(NamedTuple):
    """The addresses in use that still lead to a server, and the names of their servers."""

    addresses: tuple[str, ...]
    servers: Sequence[str]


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
        self._rests: dict[Server, _Rest] = {}
        self._records_to: dict[frozenset[str], list[str]] = {}

    def is_for(self, config: Config, resolutions: Resolutions) -> bool:
        """Whether it was made from these objects."""
        return self._config is config and self._resolutions is resolutions

    def gaps(self, name: str) -> tuple[DrainGap, ...]:
        """What the drain of this address leaves in the answers."""
        return *self._gap_of_server(name, MAX_NAMED_RECORDS), *self._own_gaps(name)

    def gaps_of_all(self, names: Iterable[str]) -> Iterator[tuple[str, DrainGap]]:
        """The gaps of several drained addresses. The rest of a server is named once, but completely."""
        for first, *others in self._config.servers.grouped(names).values():
            yield from ((first, gap) for gap in self._gap_of_server(first, None))
            yield from ((name, gap) for name in (first, *others) for gap in self._own_gaps(name))

    def sharing(self, server: Server) -> set[str]:
        """The addresses that lead to a server."""
        targets = {target for address in server.addresses for target in self._targets(address)}
        return {name for target in targets for name in self._addresses[target]}

    def _rest_of(self, server: Server) -> _Rest:
        if server not in self._rests:
            in_use = tuple(sorted(filter(self._is_in_use, self.sharing(server))))
            self._rests[server] = _Rest(in_use, self._config.servers.names(in_use))
        return self._rests[server]

    def _gap_of_server(self, name: str, max_named: int | None) -> Iterator[DrainGap]:
        servers = self._config.servers
        server = servers.of(name)
        rest = self._rest_of(server)
        if not rest.addresses:
            return
        named = rest.addresses[:max_named]
        more = len(rest.addresses) - len(named) or None
        arguments = rest.servers if server.is_named or more else named
        command = f"trunkline drain --reason '…' {shell_arguments(*arguments)}"
        if server.is_named:
            reason = Reason("drain_same_server", server=server.name, names=named, more=more, command=command)
            yield DrainGap.of(GapKind.UNCERTAIN, servers.retitled(reason))
        else:
            endpoint = self._config.addresses[name].endpoint
            reason = Reason("drain_same_endpoint", endpoint=endpoint, names=named, more=more, command=command)
            yield DrainGap.of(GapKind.UNCERTAIN, reason)

    def _own_gaps(self, name: str) -> tuple[DrainGap, ...]:
        if name not in self._gaps:
            self._gaps[name] = tuple(self._find_gaps(name))
        return *self._gaps[name], *self._gaps_of_site(name)

    def _find_gaps(self, name: str) -> Iterator[DrainGap]:
        address = self._config.addresses[name]
        if untouched := self._of_other_version(address):
            named = tuple(untouched[:MAX_NAMED_RECORDS])
            more = len(untouched) - len(named) or None
            version = self._config.addresses[named[0]].type
            yield DrainGap.of(GapKind.RECORDS, Reason("drain_one_version", version=version, names=named, more=more))
        if records := self._records_of(frozenset(self._targets(address))):
            named = tuple(records[:MAX_NAMED_RECORDS])
            more = len(records) - len(named) or None
            reason = Reason("drain_static_records", endpoint=address.endpoint, names=named, more=more)
            yield DrainGap.of(GapKind.RECORDS, reason)

    def _records_of(self, targets: frozenset[str]) -> list[str]:
        if targets not in self._records_to:
            self._records_to[targets] = [name for name, data in self._records if not targets.isdisjoint(data)]
        return self._records_to[targets]

    @cached_property
    def _records(self) -> list[tuple[str, set[str]]]:
        """The records that lead to any address. Zones can be large, so they are searched once for all addresses."""
        return list(records_with(self._config.zones.values(), set(self._addresses)))

    def _gaps_of_site(self, name: str) -> Iterator[DrainGap]:
        """The drain of a site leaves out the machines that may be elsewhere, but they may as well be at the site."""
        config = self._config
        override = config.overrides.get(name)
        if override is None or not (override.for_site or override.tag or override.others):
            return
        is_of_site = any(drain.is_of_site for drain in drains_of(override, time.time()).values())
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
        if record_type not in self._record_types or version in config.servers.of(address.name).sizes:
            return []
        twins = (config.access_domains.get(f"{domain.name}/{record_type}") for domain in self._domains_of(address.name))
        pools = {ref.pool for twin in twins if twin and twin.enabled for ref in twin.pools}
        members = (config.addresses[ref.address] for pool in pools for ref in config.pools[pool].addresses)
        names = sorted({member.name for member in members if member.enabled and member.type == version})
        names = [name for name in names if address.type not in config.servers.of(name).sizes]
        return [] if any(map(self._is_taken_out, names)) else names

    @cached_property
    def _record_types(self) -> set[str]:
        return {domain.type for domain in self._config.access_domains.values()}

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
        domains = (self._config.access_domains[key] for key in self._config.domains_of_address(name))
        return [domain for domain in domains if domain.enabled]

    @cached_property
    def _has_copies(self) -> bool:
        return any(zone.secondaries for zone in self._config.zones.values())

    def copied_zones(self, name: str) -> tuple[str, ...]:
        """The zones with secondary servers in which the address is used."""
        if not (self._has_copies and self._config.addresses[name].enabled):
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
