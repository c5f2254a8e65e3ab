"""Combines the lookups of all locations into the IP addresses of a host for each line.

For each line, a lookup made by a location on that line is preferred, then a lookup with a client subnet of the line. If
several lookups are equally good, the location whose name sorts first decides. The result depends only on the lookups,
so it is the same on all nodes.

A line whose lookups find no IP address has no result, and its clients get that of a wider line.
"""

from collections.abc import Collection, Mapping, Sequence
from dataclasses import dataclass, field, replace
from typing import NamedTuple

from trunkline.documents.host import Host
from trunkline.health.by_line import ByLine
from trunkline.health.lookup import Lookup
from trunkline.lines.catalogue import DEFAULT
from trunkline.reasons.reason import Reason

MAX_DELAY = 10.0
"""Seconds by which the next lookup of a location may be overdue. After that, the location's last result is obsolete,
provided that another lookup has resolved the host since."""

MAX_PERIOD = 300
"""The longest time between two lookups, in seconds, however long the TTL is."""


class HostResult(NamedTuple):
    """The result for the clients on a line. The fields are those of the `Lookup` that it comes from."""

    ips: tuple[str, ...]
    ttl: int
    exists: bool = True
    location: str = ""
    by_subnet: bool = False
    denied: tuple[str, ...] = ()
    failure: Reason | None = None
    former_ips: tuple[str, ...] = ()
    subnet: str = ""


@dataclass(frozen=True, slots=True)
class Resolution:
    """The results for one host."""

    results: ByLine[HostResult] = ()
    """By line, with `default` last. Empty if the host has never been resolved."""
    failure: Reason | None = None
    """Why there are no results; None while the first lookup is running."""
    same_for: tuple[str, ...] = ()
    """The lines that have no result of their own, because the response did not depend on their client subnet."""
    empty_for: tuple[str, ...] = ()
    """The lines that have no result of their own, because their lookups have found no IP address."""
    _result_by_line: Mapping[str, HostResult] = field(init=False, repr=False, compare=False)

    def __post_init__(self) -> None:
        object.__setattr__(self, "_result_by_line", dict(self.results))

    def line_for(self, client_lines: Sequence[str]) -> str:
        """The most specific of the client's lines that has a result."""
        return next((line for line in client_lines if line in self._result_by_line), DEFAULT)

    def on(self, client_lines: Sequence[str]) -> HostResult | None:
        """The result for a client on these lines, the most specific first."""
        return self._result_by_line.get(self.line_for(client_lines))

    @property
    def ips(self) -> tuple[str, ...]:
        """The IP addresses of all lines, each once, beginning with those of `default`."""
        existing = [result for _, result in reversed(self.results) if result.exists]
        return tuple(dict.fromkeys(ip for result in existing for ip in result.ips))


PENDING = Resolution()


@dataclass(frozen=True, slots=True)
class Resolutions:
    """The resolutions of all flattened hosts. Together with the documents and health, they determine the answers."""

    hosts: Mapping[Host, Resolution] = frozendict()
    serial_offsets: Mapping[str, int] = frozendict()
    """The offset of each zone's serial, by the name of the zone; see `SerialOffset`."""

    def of(self, host: Host) -> Resolution:
        """The resolution of a host; PENDING if it has none yet."""
        return self.hosts.get(host, PENDING)

    def with_further(self, hosts: Mapping[Host, Resolution]) -> Resolutions:
        """These resolutions, and those of the `hosts` that have none yet."""
        return replace(self, hosts={**hosts, **self.hosts}) if hosts else self

    def only_default(self, hosts: Collection[Host]) -> Resolutions:
        """The resolutions of these hosts, with only the result for the line `default`."""
        return Resolutions({host: replace(self.of(host), results=self.of(host).results[-1:]) for host in hosts})

    def changed_since(self, before: Resolutions) -> set[Host]:
        """The hosts whose resolution has been replaced since `before`."""
        if self.hosts is before.hosts:
            return set()
        return {host for host in self.hosts.keys() | before.hosts.keys() if self.of(host) is not before.of(host)}


NOTHING_RESOLVED = Resolutions()


def resolution_of(
    lookups: Collection[Lookup],
    lines: Collection[str],
    lines_of_agents: Mapping[str, Collection[str]],
    lines_of_nodes: Mapping[str, Collection[str]],
) -> Resolution:
    """The resolution of a host for `default` and these `lines`. `lines_of_agents` and `lines_of_nodes` give the lines
    that each location is on."""
    lines_of_locations = {**lines_of_agents, **lines_of_nodes}
    # In order of preference: lookups without a client subnet come first.
    ordered = sorted(lookups, key=lambda lookup: (bool(lookup.line), lookup.location, lookup.line))
    with_result = [lookup for lookup in ordered if lookup.has_result]
    if not with_result:
        return Resolution(failure=next((lookup.failure for lookup in ordered if lookup.failure), None))
    newest = max(lookup.resolved for lookup in with_result)

    by_line: dict[str, list[Lookup]] = {line: [] for line in sorted(lines)}
    for lookup in ordered:
        # A lookup with a subnet is for that subnet's line. A lookup without one is for all lines of its location.
        lookup_lines = (lookup.line,) if lookup.line else lines_of_locations.get(lookup.location, ())
        for line in lookup_lines:
            if line in by_line:
                by_line[line].append(lookup)
    results = []
    same_for = []
    empty_for = []
    for line, candidates in by_line.items():
        if best := _best_for_line(candidates, newest):
            results.append((line, _result_of(best)))
        elif any(lookup.has_result and not lookup.has_ips for lookup in candidates):
            empty_for.append(line)
        elif any(lookup.ignores_subnet for lookup in candidates):
            same_for.append(line)

    nodes_first = sorted(with_result, key=lambda lookup: (bool(lookup.line), lookup.location not in lines_of_nodes))
    default = next(lookup for lookup in nodes_first if not _is_obsolete(lookup, newest))
    return Resolution((*results, (DEFAULT, _result_of(default))), same_for=tuple(same_for), empty_for=tuple(empty_for))


def lines_without_location(lines: Collection[str], resolution: Resolution, lookups: Collection[Lookup]) -> list[str]:
    """The lines on which no location has a current result, so that the nodes have to query with their subnets."""
    newest = max((lookup.resolved for lookup in lookups if lookup.has_result), default=0.0)
    current_locations = {
        lookup.location for lookup in lookups if not (lookup.line or lookup.failure or _is_obsolete(lookup, newest))
    }
    served_lines = {
        line for line, result in resolution.results if not result.by_subnet and result.location in current_locations
    }
    return sorted(line for line in lines if line not in served_lines)


def _best_for_line(candidates: Sequence[Lookup], newest: float) -> Lookup | None:
    """The first of the candidates that has IP addresses and is not obsolete. `newest` is the time of the newest result
    for any line.

    If all results are obsolete, as when lookups are late, each stays in use until a later lookup with a subnet has been
    tried. If that lookup gives no result, None is returned, and the clients get the result of a wider line.
    """
    with_result = [lookup for lookup in candidates if lookup.has_result and lookup.has_ips]
    for lookup in with_result:
        if not _is_obsolete(lookup, newest):
            return lookup
    last_tried = max((lookup.attempted for lookup in candidates if lookup.line), default=0.0)
    return next((lookup for lookup in with_result if not _is_obsolete(lookup, last_tried)), None)


def _is_obsolete(lookup: Lookup, newest: float) -> bool:
    """Whether this lookup was already overdue for renewal at the time `newest`, when the newest result for the host
    arrived. If the host's name servers fail, no newer result arrives anywhere, so no result becomes obsolete."""
    return _obsolete_from(lookup) < newest


def _obsolete_from(lookup: Lookup) -> float:
    return lookup.resolved + min(lookup.ttl, MAX_PERIOD) + MAX_DELAY


def _result_of(lookup: Lookup) -> HostResult:
    return HostResult(
        ips=lookup.ips,
        ttl=lookup.ttl,
        exists=lookup.exists,
        location=lookup.location,
        by_subnet=bool(lookup.line),
        denied=lookup.denied,
        failure=lookup.failure,
        former_ips=lookup.former_ips,
        subnet=lookup.subnet,
    )
