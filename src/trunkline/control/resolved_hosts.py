"""Describes what flattened hosts resolve to, for the status of addresses and for `explain`."""

from collections.abc import Iterator, Sequence

from trunkline.documents.host import Host
from trunkline.documents.pool import Address
from trunkline.health.availability import Availability
from trunkline.health.resolution import HostResult, Resolution
from trunkline.health.status import Status
from trunkline.lines.catalogue import DEFAULT, ancestors, chain
from trunkline.node.monitoring.host_lookups import HostLookups
from trunkline.node.node import Node
from trunkline.reasons.reason import Reason, several
from trunkline.results.hosts import ResolvedHost


def hosts_of_address(node: Node, address: Address) -> Iterator[ResolvedHost]:
    """Yields what a flattened address resolves to, for each record type and line. Other addresses yield nothing."""
    if not address.flatten:
        return
    published = node.published
    for host in published.compiled.config.hosts_of(address):
        resolution = published.availability.resolutions.of(host)
        lines = [line for line, _ in resolution.results] or [DEFAULT]
        for line in lines:
            narrower_lines = _widest((*resolution.same_for, *resolution.empty_for)) if line == DEFAULT else ()
            yield _described(
                published.availability, node.monitoring.hosts, host, address.name, chain(line), narrower_lines
            )


def host_for_client(
    availability: Availability, lookups: HostLookups, host: Host, address: str, client_lines: Sequence[str]
) -> ResolvedHost:
    """The result for a client on these lines. `address` is the name of the flattened address; empty for an ALIAS."""
    resolution = availability.resolutions.of(host)
    result_line = resolution.line_for(client_lines)
    narrower_lines = client_lines[: client_lines.index(result_line)]  # the most specific lines come first
    return _described(availability, lookups, host, address, client_lines, narrower_lines)


def _widest(lines: Sequence[str]) -> list[str]:
    """These lines without those that are part of another."""
    return [line for line in lines if set(ancestors(line)).isdisjoint(lines)]


def _described(
    availability: Availability,
    lookups: HostLookups,
    host: Host,
    address: str,
    client_lines: Sequence[str],
    narrower_lines: Sequence[str],
) -> ResolvedHost:
    """What the host resolves to for a client on these lines.

    The reason also says why those of the `narrower_lines` that were looked up have no result of their own.
    """
    resolution = availability.resolutions.of(host)
    line = resolution.line_for(client_lines)
    result = resolution.on(client_lines)
    if result is None:
        reason = _why_unresolved(host, resolution)
        return ResolvedHost(host.name, host.type, line, str(reason), reason, stale=resolution.failure is not None)
    ips = result.ips if result.exists else ()
    left_out = _down_among(ips, availability.addresses.get(address), client_lines)
    resolved_at = _time_of(lookups, host, line, result)
    reason = Reason(
        "host_resolved",
        host=host.name,
        type=host.type,
        line=line,
        result=_outcome(host, result),
        source=_source(result),
        at=resolved_at,
        left_out=left_out or None,
        denied=result.denied or None,
        cause=result.failure,
    )
    if ips:  # otherwise the other lines have no more than this one
        reason = several([reason, *_why_without_result(host, resolution, narrower_lines)])
    return ResolvedHost(
        host.name,
        host.type,
        line,
        str(reason),
        reason,
        ips=ips,
        left_out=left_out,
        ttl=result.ttl,
        location=result.location,
        by_subnet=result.by_subnet,
        resolved=resolved_at,
        stale=result.failure is not None,
        subnet=result.subnet,
    )


def _source(result: HostResult) -> Reason:
    if result.by_subnet:
        return Reason("resolved_by_subnet", location=result.location, subnet=result.subnet or None)
    return Reason("resolved_at_location", location=result.location)


def _why_without_result(host: Host, resolution: Resolution, lines: Sequence[str]) -> Iterator[Reason]:
    if same_for := tuple(line for line in lines if line in resolution.same_for):
        yield Reason("host_same_for_lines", lines=same_for, host=host.name)
    if empty_for := tuple(line for line in lines if line in resolution.empty_for):
        yield Reason("host_empty_for_lines", lines=empty_for, host=host.name)


def _why_unresolved(host: Host, resolution: Resolution) -> Reason:
    if resolution.failure:
        return Reason("host_never_resolved", host=host.name, cause=resolution.failure)
    return Reason("host_pending", host=host.name)


def _outcome(host: Host, result: HostResult) -> Reason:
    if not result.exists:
        return Reason("host_missing", host=host.name)
    return Reason("host_ips", ips=result.ips) if result.ips else Reason("host_no_record")


def _down_among(ips: Sequence[str], status: Status | None, client_lines: Sequence[str]) -> tuple[str, ...]:
    down_ips = status.down_ips if status else ()
    return tuple(ip for ip, ip_status in down_ips if ip in ips and not ip_status.on(client_lines).available)


def _time_of(lookups: HostLookups, host: Host, line: str, result: HostResult) -> float | None:
    """When the lookup behind a result last succeeded.

    The time is not stored in the result, so that a result changes only when its IP addresses do.
    """
    subnet_line = line if result.by_subnet else ""
    for lookup in lookups.lookups_of(host):
        if (lookup.location, lookup.line) == (result.location, subnet_line):
            return lookup.resolved
    return None
