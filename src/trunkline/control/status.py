"""The current status of the node and its zones, and the number of objects by status.

It describes the configuration that answers are based on, so most functions raise NotReady before there are answers.
"""

from collections import Counter
from collections.abc import Callable, Iterable, Mapping
from functools import cache

from trunkline.control.object_status import monitor_statuses
from trunkline.documents.access_domain import AccessDomain
from trunkline.documents.config import Config
from trunkline.documents.kind_names import SECTION_OF
from trunkline.documents.pool import Address, Pool
from trunkline.documents.values.ip_text import join_host_port
from trunkline.errors import NotReady
from trunkline.health.address_status import tasks_of
from trunkline.health.assignment import runs_at
from trunkline.health.status import Health, Status
from trunkline.impact.analyses import dead_ends_of, domain_statuses_of
from trunkline.impact.name_counts import is_ipv6
from trunkline.node.node import Node
from trunkline.reasons.reason import Reason
from trunkline.results.status import (
    BrakeStatus,
    NodeStatus,
    ProblemStatus,
    StatusCount,
    Summary,
    UnconfirmedSerial,
    XdpStatus,
    ZoneStatus,
)
from trunkline.snapshot.braking import hold_of

_UNHEALTHY_WORST_FIRST = Health.EXCEPTIONAL, Health.OK_ALERT


def node_status(node: Node) -> NodeStatus:
    """Whether the node is ready, and what it answers from."""
    held = hold_of(node.published)
    xdp_interfaces = [state for state in node.engine.xdp_states() if state.queues]
    return NodeStatus(
        ready=node.ready,
        because=node.because,
        reason=node.reason,
        stale=node.stale,
        revision=node.answering.revision,
        line_table=node.line_tables.current.table.version,
        documents=_count_objects(node),
        dns=tuple(join_host_port(host, port) for host, port in node.network.dns),
        held=str(held.reason) if held else "",
        held_reason=held.reason if held else None,
        problems=problems(node),
        dns_xdp=tuple(XdpStatus(state.interface, state.mode, state.queues) for state in xdp_interfaces),
        dns_proxy=tuple(join_host_port(host, port) for host, port in node.network.dns_proxy),
        dns_proxy_from=node.network.trusted_proxies,
    )


def problems(node: Node) -> tuple[ProblemStatus, ...]:
    """What does not work now, the oldest problem first."""
    return tuple(
        ProblemStatus(problem.code, problem.message, problem.reason, problem.since) for problem in node.problems.present
    )


def brake_status(node: Node) -> BrakeStatus:
    """What the brake holds, and its settings."""
    held = hold_of(node.published)
    brake = node.stored.settings.brake
    if held is None:
        return BrakeStatus(
            held=False, since=None, because="", reason=None, addresses=(), per_cent=brake.per_cent, window=brake.window
        )
    return BrakeStatus(
        held=True,
        since=held.since,
        because=str(held.reason),
        reason=held.reason,
        addresses=tuple(sorted(held.statuses)),
        per_cent=brake.per_cent,
        window=brake.window,
    )


def summary(node: Node) -> Summary:
    """Counts the objects in the newest configuration, and the statuses in the configuration that the node answers
    from."""
    config = node.stored
    locations = {node.place, *config.locations}
    location_counts = {
        name: len([location for location in locations if runs_at(monitor, location)])
        for name, monitor in config.monitors.items()
    }
    tasks = [
        task
        for address in config.addresses.values()
        for task in tasks_of(address, config, node.monitoring.hosts.resolutions)
    ]
    probe_tasks = sum(location_counts[task.monitor] for task in tasks)
    counts = status_counts(node)
    names = _name_count(node) if counts else None
    return Summary(config.revision, _count_objects(node), len(tasks), probe_tasks, counts, names)


def _name_count(node: Node) -> StatusCount:
    """The count of access domains, without the less telling one of each name that has A and AAAA."""
    published = node.published
    domains = published.compiled.config.access_domains
    by_key = node.lost_pages.domain_statuses(published)
    counts = list(by_key.counted())
    for ipv6_key in filter(is_ipv6, domains):
        ipv4_key = ipv6_key.removesuffix("AAAA") + "A"
        if ipv4_key in domains:
            omitted = max(by_key[ipv4_key], by_key[ipv6_key], key=lambda status: (status.is_disabled, status.available))
            counts.append((omitted, -1))
    return _status_count(counts)


def statuses(node: Node, kind: str) -> Mapping[str, Status]:
    """The status of every "monitor", "address", "pool" or "access_domain", by key. Thread-safe."""
    published = node.published
    match kind:
        case "address":
            checked = {**published.availability.addresses, **dead_ends_of(published).addresses}
            lost = node.lost_pages
            degraded = checked.keys() & lost.by_address.keys()
            return checked | {name: lost.address_status(name, checked[name]) for name in degraded}
        case "pool":
            return {**published.availability.pools, **dead_ends_of(published).pools}
        case "monitor":
            return monitor_statuses(node.published, node.monitoring.health.verdicts)
    return node.lost_pages.domain_statuses(published)


def by_severity(status_by_key: Mapping[str, Status]) -> list[str]:
    """The keys sorted by health: down first, then degraded, then all others. Keys of equal rank keep their order."""

    def rank(key: str) -> int:
        status = status_by_key[key]
        if status.is_disabled or status.health not in _UNHEALTHY_WORST_FIRST:
            return len(_UNHEALTHY_WORST_FIRST)
        return _UNHEALTHY_WORST_FIRST.index(status.health)

    return sorted(status_by_key, key=rank)


def status_counts(node: Node) -> dict[str, StatusCount]:
    """How many addresses, pools and access domains are enabled and available, by section; empty before there are
    answers. Thread-safe."""
    try:
        published = node.published
    except NotReady:
        return {}
    addresses = published.availability.addresses
    pools = published.availability.pools
    return {
        SECTION_OF[Address.kind]: _status_count((status, 1) for status in addresses.values()),
        SECTION_OF[Pool.kind]: _status_count((status, 1) for status in pools.values()),
        SECTION_OF[AccessDomain.kind]: _status_count(domain_statuses_of(published).counted()),
    }


def _status_count(object_counts: Iterable[tuple[Status, int]]) -> StatusCount:
    """Adds up statuses, each given with the number of objects that have it."""
    total = enabled = available = 0
    for status, count in object_counts:
        total += count
        if status.is_disabled:
            continue
        enabled += count
        if status.available:
            available += count
    return StatusCount(total, enabled, available)


def _count_objects(node: Node) -> dict[str, int]:
    return {section: node.stored.count(kind) for kind, section in SECTION_OF.items()}


def zone_status(
    config: Config, name: str, access_domains: Mapping[str, int], failures: Mapping[str, Reason]
) -> ZoneStatus:
    """The status of one zone. `access_domains` is the result of `domains_by_zone`. `failures` has the secondary servers
    that could not be notified, and why."""
    zone = config.zones[name]
    unconfirmed = tuple(UnconfirmedSerial(server, str(reason), reason) for server, reason in failures.items())
    domain_count = access_domains.get(name, 0)
    return ZoneStatus(name, zone.remark, len(zone.records), domain_count, unconfirmed, team=config.team_of(zone))


def domains_by_zone(config: Config) -> Mapping[str, int]:
    """The number of access domains in each zone, by the zone's name."""
    zone_name_of = zone_finder(config)
    return Counter(zone_name_of(domain.name) for domain in config.access_domains.values())


def zone_finder(config: Config) -> Callable[[str], str]:
    """Returns a function that finds the name of the zone for a domain name, or "" if there is no such zone.

    Most names share a few parents, so the function looks up the zone only once for each parent.
    """
    zones = config.zones

    @cache
    def look_up(name: str) -> str:
        zone = config.zone_of(name)
        return zone.name if zone else ""

    def zone_name_of(name: str) -> str:
        if name in zones or "\\" in name:  # with an escape, the first dot may not end a label
            return look_up(name)
        _, _, parent = name.partition(".")
        return look_up(parent)

    return zone_name_of
