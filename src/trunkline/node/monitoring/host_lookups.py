"""Resolves the hosts of flattened addresses and ALIAS records, and collects the lookups of all locations.

    this node's lookups ──┐
    agents, other nodes ──┴──► the latest lookups ──► resolutions ──► PublishLoop

Lookups are sent between nodes, and saved, together with the reports of health checks. They create no revisions.
"""

import asyncio
import time
from collections.abc import Callable, Collection, Iterable, Iterator, Mapping
from dataclasses import replace
from functools import lru_cache, partial

from trunkline.checks.host_query import HostResponse, Question, Resolve
from trunkline.checks.lookup_scheduler import LookupScheduler
from trunkline.checks.subnet_round import attempt
from trunkline.documents.config import Config
from trunkline.documents.host import Host
from trunkline.documents.values.endpoint import is_one_host
from trunkline.health.by_line import lines_of_location
from trunkline.health.host_status import why_without_ips
from trunkline.health.lookup import HostNews, Lookup, SerialOffset
from trunkline.health.report_order import is_new_lookup, sequence_gap
from trunkline.health.resolution import (
    MAX_PERIOD,
    NOTHING_RESOLVED,
    Resolution,
    Resolutions,
    lines_without_location,
    resolution_of,
)
from trunkline.lines.catalogue import DEFAULT
from trunkline.lines.lookup_subnets import lookup_subnets
from trunkline.node.monitoring.internal_ips import unexpected_internal_ips
from trunkline.node.monitoring.own_hosts import OwnAnswer, ask_engine
from trunkline.reasons.reason import Reason
from trunkline.runtime.destinations import Destinations
from trunkline.snapshot.compile import Compiler
from trunkline.steering.host_usage import HostUsage, host_usage
from trunkline.steering.sticky import client_network

COMBINE_DELAY = 0.25
"""Seconds for which lookups are collected before they are combined, so that one publication covers many lookups."""

ATTEMPT_TIME_TOLERANCE = 0.5
"""Seconds. Messages contain the age of a lookup, not its time, so the time of the same lookup may differ this much."""

UNUSED_LIFETIME = 2 * MAX_PERIOD
"""Seconds for which this node keeps the lookups of a host that it does not use."""

MAX_JUDGED_IPS = 100_000
"""For this many IP addresses, the node remembers whether they are denied."""

OFFSET_EPOCH = 1_767_225_600
"""2026-01-01 in seconds since the epoch. The offset of a serial is the number of seconds from this time to the last
change. So a new offset is higher than the old one even if the saved offset was lost."""


class HostLookups:
    """The lookups for the node at `location`. Use it only in the event loop's thread.

    `changed` is called when `resolutions` or `has_pending` has changed. `pass_on` gets the news that other nodes need.
    """

    def __init__(
        self,
        resolve: Resolve,
        answer: OwnAnswer,
        location: str,
        destinations: Destinations,
        changed: Callable[[], None],
        pass_on: Callable[[Collection[HostNews]], None],
    ) -> None:
        self.resolutions = NOTHING_RESOLVED
        self.usage: Mapping[Host, HostUsage] = {}
        self.has_pending = False
        """Whether new hosts are still being looked up for the first time."""
        self.incomplete: set[Host] = set()
        """The hosts for which a lookup has failed, or has found that the name or its A record does not exist."""
        self.internal_ips: dict[Host, list[str]] = {}
        """The hosts that give public names IP addresses which the internet cannot reach, with these addresses."""
        self.scheduler = LookupScheduler(self.resolve, location, self._take_own)
        self._ask_resolver = resolve
        self._answer = answer
        self._location = location
        self._destinations = destinations
        self._is_denied = lru_cache(MAX_JUDGED_IPS)(partial(_is_denied, destinations))
        self._changed = changed
        self._pass_on = pass_on
        self._lookups: dict[Host, dict[tuple[str, str], Lookup]] = {}
        """The latest lookups of each host, by location and line."""
        self._serial_offsets: Mapping[str, int] = {}
        self._subnets: Mapping[str, str] = {}
        """A client subnet of each line that has one."""
        self._lines_of_agents: Mapping[str, Collection[str]] = {}
        self._lines_of_nodes: Mapping[str, Collection[str]] = {}
        self._followed: tuple[Config, Compiler] | None = None
        """The arguments of the last call of `follow`."""
        self._uncombined: set[Host] = set()
        """The hosts whose resolutions have to be computed again."""
        self._timer: asyncio.TimerHandle | None = None

    async def resolve(self, question: Question) -> HostResponse:
        """Looks up a host, in the engine if it is in an own zone. Raises LookupFailed."""
        if self._followed and self._followed[0].zone_of(question.host.name):
            own_lines = self._lines_of_nodes[self._location]
            own_subnet = next((self._subnets[line] for line in own_lines if line in self._subnets), "")
            if response := ask_engine(self._answer, question, own_subnet):
                return response
        return await self._ask_resolver(question)

    async def resolve_once(self, host: Host) -> Resolution:
        """What a host that is not in use resolves to at this node now. The result is neither kept nor passed on."""
        response = await attempt(self.resolve, Question(host))
        if isinstance(response, Reason):
            return Resolution(failure=response)
        now = time.time()
        lookup = Lookup(
            host,
            self._location,
            ips=response.ips,
            ttl=response.ttl,
            exists=response.exists,
            resolved=now,
            attempted=now,
        )
        return resolution_of([self._checked(lookup)], (), {}, {})

    def lookups_of(self, host: Host) -> Collection[Lookup]:
        """The latest lookups of a host."""
        return tuple(self._lookups.get(host, {}).values())

    def news(self) -> Iterator[HostNews]:
        """All lookups and offsets of serials, to save them or to send them to a node that has restarted. May be called
        from another thread."""
        for host in tuple(self._lookups):
            yield from self.lookups_of(host)
        yield from (SerialOffset(zone, offset) for zone, offset in self._serial_offsets.items())

    def load(self, saved: Iterable[HostNews]) -> None:
        """Continues with the `news` of an earlier process."""
        for news in saved:
            if isinstance(news, Lookup):
                self._lookups.setdefault(news.host, {})[news.location, news.line] = news
            else:
                self._raise_offset(news)

    async def follow(self, config: Config, compiler: Compiler) -> None:
        """Begins to resolve the hosts of these documents, with subnets from the compiler's line table.

        A host that is no longer used keeps its resolution until `forget_unused`, because the engine still needs it.
        """
        if self._followed and self._followed[0] is config and self._followed[1] is compiler:
            return
        usage: Mapping[Host, HostUsage] = {}
        subnets: Mapping[str, str] = {}
        if config.flattened or config.aliases:
            usage = await asyncio.to_thread(host_usage, config)
            subnets = await asyncio.to_thread(_subnets_of, usage, compiler)
        nodes = {self._location, *config.nodes}
        lines_of_nodes = {name: lines_of_location(name, config) for name in nodes}
        lines_of_agents = {name: lines_of_location(name, config) for name in config.locations - nodes}
        has_same_lines = lines_of_nodes == self._lines_of_nodes and lines_of_agents == self._lines_of_agents
        if has_same_lines and subnets == self._subnets:
            self._uncombined.update(host for host in usage if usage[host] != self.usage.get(host))
        else:
            self._uncombined.update(usage)
        for host in self.usage.keys() - usage.keys():
            self.scheduler.assign(host, ())
            self.incomplete.discard(host)
            self.internal_ips.pop(host, None)
        self._followed = config, compiler
        self.usage = usage
        self._subnets = subnets
        self._lines_of_nodes = lines_of_nodes
        self._lines_of_agents = lines_of_agents
        self._combine()
        is_all_resolved = usage.keys() <= self.resolutions.hosts.keys()
        self.has_pending = self.scheduler.has_untried and not is_all_resolved

    def look_up_own_hosts(self, config: Config) -> None:
        """Repeats the lookups of the hosts in own zones. Call it when these documents are published."""
        for host in self.usage:
            if config.zone_of(host.name):
                self.scheduler.look_up_now(host)

    def forget_unused(self) -> None:
        """Forgets hosts that the documents of the last `follow` do not use. Call it when these documents are published.

        Recent lookups are kept, because they may come from a node that already has a newer revision.
        """
        recent_since = time.time() - UNUSED_LIFETIME
        for host in self._lookups.keys() - self.usage.keys():
            if all(lookup.attempted < recent_since for lookup in self.lookups_of(host)):
                del self._lookups[host]
        if not self.resolutions.hosts.keys() <= self.usage.keys():
            used = {host: resolution for host, resolution in self.resolutions.hosts.items() if host in self.usage}
            self.resolutions = replace(self.resolutions, hosts=used)

    def is_new(self, news: HostNews) -> bool:
        """Whether a lookup or an offset that another node relays is later than what this node has."""
        if isinstance(news, SerialOffset):
            return news.offset > self._serial_offsets.get(news.zone, 0)
        return is_new_lookup(news, self._lookups.get(news.host, {}).get((news.location, news.line)))

    def take(self, news: Iterable[HostNews], *, pass_on: bool = True) -> list[HostNews]:
        """Adds lookups of any location, and offsets of other nodes. Returns those that were accepted."""
        accepted: list[HostNews] = []
        for item in news:
            if isinstance(item, SerialOffset):
                accepted += self._raise_offset(item)
            elif lookup := self._add(item):
                accepted.append(lookup)
        if pass_on and accepted:
            self._pass_on(accepted)
        if self.has_pending and not self.scheduler.has_untried:
            self.has_pending = False
            self._combine()
            self._changed()
        elif accepted and self._timer is None:
            self._timer = asyncio.get_running_loop().call_later(COMBINE_DELAY, self._combine)
        return accepted

    def _take_own(self, lookup: Lookup) -> None:
        self.take([lookup])

    def follow_clock(self, step: float) -> None:
        """Shifts the times in all lookups after the clock has jumped by `step` seconds."""
        for host, lookups in self._lookups.items():
            self._lookups[host] = {key: lookup.shifted(step) for key, lookup in lookups.items()}

    def _add(self, lookup: Lookup) -> Lookup | None:
        """Stores a lookup, and returns it as it is stored. Returns None if a later lookup is stored already."""
        lookups = self._lookups.setdefault(lookup.host, {})
        earlier = lookups.get((lookup.location, lookup.line))
        if earlier and _is_outdated(lookup, earlier):
            return None
        lookup = self._checked(lookup).after(earlier)
        lookups[lookup.location, lookup.line] = lookup
        self._uncombined.add(lookup.host)
        return lookup

    def _checked(self, lookup: Lookup) -> Lookup:
        """The lookup without denied IP addresses, or a failure if no IP address remains.

        A lookup also fails if the host's CNAME chain ends at a name that is itself answered with this host. The IP
        addresses in such a lookup would just be this node's own earlier answer.
        """
        usage = self.usage.get(lookup.host)
        if usage and lookup.canonical_name in usage.names:
            return lookup.as_failure(Reason("host_leads_back", name=lookup.canonical_name))
        denied = tuple([ip for ip in lookup.ips if self._is_denied(ip)])
        if not denied:
            return lookup
        if denied == lookup.ips:
            return lookup.as_failure(Reason("host_denied", ips=denied))
        return replace(lookup, ips=tuple([ip for ip in lookup.ips if ip not in denied]), denied=denied)

    def _combine(self) -> None:
        """Updates the resolutions of the hosts with new lookups, and the questions that this node asks about them."""
        if self._timer:
            self._timer.cancel()
            self._timer = None
        changed: dict[Host, Resolution] = {}
        for host in self._uncombined & self.usage.keys():
            lookups = [lookup for lookup in self.lookups_of(host) if self._is_location(lookup.location)]
            lines = self.usage[host].lines
            resolution = resolution_of(lookups, lines, self._lines_of_agents, self._lines_of_nodes)
            self._ask_about(host, lines_without_location(lines, resolution, lookups))
            if _is_incomplete(host, resolution, lookups):
                self.incomplete.add(host)
            else:
                self.incomplete.discard(host)
            if internal_ips := unexpected_internal_ips(resolution.ips, self.usage[host].names, self._destinations):
                self.internal_ips[host] = internal_ips
            else:
                self.internal_ips.pop(host, None)
            if lookups and resolution != self.resolutions.hosts.get(host):
                changed[host] = resolution
        self._uncombined.clear()
        self._raise_serials(changed)
        if changed or self._serial_offsets is not self.resolutions.serial_offsets:
            self.resolutions = Resolutions({**self.resolutions.hosts, **changed}, self._serial_offsets)
            self._changed()

    def _is_location(self, name: str) -> bool:
        return name in self._lines_of_nodes or name in self._lines_of_agents

    def _ask_about(self, host: Host, lines: Iterable[str]) -> None:
        by_subnet = [Question(host, line, self._subnets[line]) for line in lines if line in self._subnets]
        self.scheduler.assign(host, dict.fromkeys([Question(host), *by_subnet]))

    def _raise_serials(self, changed: Mapping[Host, Resolution]) -> None:
        """Gives a new serial to the zones whose transfers change with these resolutions."""
        zones: set[str] = set()
        for host, resolution in changed.items():
            if _transferred(resolution) != _transferred(self.resolutions.of(host)):
                zones |= self.usage[host].copied_zones
        now = int(time.time()) - OFFSET_EPOCH
        raised: list[HostNews] = []
        for zone in zones:
            offset = max(now, self._serial_offsets.get(zone, 0) + 1)
            raised += self._raise_offset(SerialOffset(zone, offset))
        if raised:
            self._pass_on(raised)

    def _raise_offset(self, news: SerialOffset) -> list[SerialOffset]:
        """Adopts an offset if it is higher than the zone's present offset. Returns `[news]` if so, else `[]`."""
        if news.offset <= self._serial_offsets.get(news.zone, 0):
            return []
        self._serial_offsets = {**self._serial_offsets, news.zone: news.offset}
        return [news]


def _is_denied(destinations: Destinations, ip: str) -> bool:
    return destinations.network_that_denies(ip) is not None or not is_one_host(ip)


def _is_outdated(lookup: Lookup, known: Lookup) -> bool:
    """Whether `lookup` repeats the `known` lookup, or is an earlier one."""
    if (gap := sequence_gap(lookup, known)) is not None:
        return gap <= 0
    return lookup.attempted < min(known.attempted, time.time()) - ATTEMPT_TIME_TOLERANCE


def _is_incomplete(host: Host, resolution: Resolution, lookups: Iterable[Lookup]) -> bool:
    has_failure = any(lookup.failure for lookup in lookups)
    return has_failure or any(why_without_ips(host, result) for _, result in resolution.results)


def _transferred(resolution: Resolution) -> tuple[object, ...]:
    """What zone transfers depend on: the IP addresses and their TTL, or else why there are none."""
    result = resolution.on((DEFAULT,))
    if result is None:
        return ("failed",) if resolution.failure else ("pending",)
    if not result.exists:
        return ("missing",)
    return (result.ips, result.ttl) if result.ips else ("empty",)


def _subnets_of(usage: Mapping[Host, HostUsage], compiler: Compiler) -> dict[str, str]:
    """A subnet for each line in use that has clients: the one that is chosen for it, or else one from the table."""
    lines = {*host.lines for host in usage.values()}
    chosen = lookup_subnets()
    clients = compiler.clients_on(lines)
    return {line: chosen.get(line) or str(client_network(client)) for line, client in clients.items()}
