"""The current status of the node and its zones, the number of objects by status, and incidents: what is wrong now, by
cause.

It describes the documents that answers are based on, so most functions raise NotReady before there are any.
"""

from __future__ import annotations

import asyncio
import time
from collections import Counter
from collections.abc import Callable, Collection, Iterable, Mapping
from dataclasses import replace
from functools import cache, partial

from trunkline.control.object_status import monitor_statuses
from trunkline.documents.access_domain import AccessDomain
from trunkline.documents.config import Config
from trunkline.documents.ip_text import join_host_port
from trunkline.documents.kinds import SECTION_OF
from trunkline.documents.pool import Address, Pool
from trunkline.errors import NotReady
from trunkline.health.availability import Availability, Health, Status, tasks_of
from trunkline.node.node import Node
from trunkline.node.publisher import EngineState
from trunkline.probes.assignment import runs_at
from trunkline.reasons.reason import Reason
from trunkline.results.answers import Incident, Incidents
from trunkline.results.checks import TaskState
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
from trunkline.runtime.memory import Latest
from trunkline.snapshot.incidents import find_incidents


def node_status(node: Node) -> NodeStatus:
    """Whether the node is ready, and what it answers from."""
    held = node.publisher.held
    return NodeStatus(
        ready=node.ready,
        because=node.because,
        reason=node.reason,
        stale=node.stale,
        revision=node.publisher.compiled.config.revision,
        line_table=node.line_tables.current.table.version,
        documents=_counts(node),
        dns=tuple(join_host_port(host, port) for host, port in node.dns),
        held=str(held.reason) if held else "",
        held_reason=held.reason if held else None,
        problems=problems(node),
        dns_xdp=tuple(XdpStatus(one.interface, one.mode, one.queues) for one in node.engine.xdp_states() if one.queues),
    )


def problems(node: Node) -> tuple[ProblemStatus, ...]:
    """What does not work now, the oldest problem first."""
    return tuple(ProblemStatus(one.code, one.message, one.reason, one.since) for one in node.problems.present)


def brake_status(node: Node) -> BrakeStatus:
    """What the brake holds, and its settings."""
    held = node.publisher.held
    brake = node.config.settings.brake
    if held is None:
        return BrakeStatus(False, None, "", None, (), brake.per_cent, brake.window)
    return BrakeStatus(
        True, held.since, str(held.reason), held.reason, tuple(sorted(held.statuses)), brake.per_cent, brake.window
    )


def summary(node: Node) -> Summary:
    """Counts of the newest documents, and of the status of those that the node answers with."""
    config = node.config
    everywhere = {node.place, *config.locations}
    runs = {name: sum(runs_at(one, place) for place in everywhere) for name, one in config.monitors.items()}
    tasks = [task for one in config.addresses.values() for task in tasks_of(one, config)]
    probe_tasks = sum(runs[task.monitor] for task in tasks)
    return Summary(config.revision, _counts(node), len(tasks), probe_tasks, status_counts(node))


def statuses(node: Node, kind: str) -> Mapping[str, Status]:
    """The status of every "monitor", "address", "pool" or "access_domain", by key. Thread-safe."""
    published = node.published
    match kind:
        case "address":
            return {**published.availability.addresses, **published.dead_ends.addresses}
        case "pool":
            return {**published.availability.pools, **published.dead_ends.pools}
        case "monitor":
            return monitor_statuses(node)
    return published.domain_statuses


def by_severity(found: Mapping[str, Status]) -> list[str]:
    """First those that are down, then those that are degraded, then the others; otherwise in the given order."""

    def rank(key: str) -> int:
        status = found[key]
        return _WORST.index(status.health) if status.health in _WORST and not status.is_disabled else len(_WORST)

    return sorted(found, key=rank)


_WORST = Health.EXCEPTIONAL, Health.OK_ALERT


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
        SECTION_OF[Address.kind]: _status_count((one, 1) for one in addresses.values()),
        SECTION_OF[Pool.kind]: _status_count((one, 1) for one in pools.values()),
        SECTION_OF[AccessDomain.kind]: _status_count(published.domain_statuses.counted()),
    }


def _status_count(found: Iterable[tuple[Status, int]]) -> StatusCount:
    """For statuses with the numbers of documents that have them."""
    total = enabled = available = 0
    for status, count in found:
        total += count
        if not status.is_disabled:
            enabled += count
            available += count if status.available else 0
    return StatusCount(total, enabled, available)


def _counts(node: Node) -> dict[str, int]:
    return {section: node.config.count(kind) for kind, section in SECTION_OF.items()}


def zone_status(
    config: Config, name: str, access_domains: Mapping[str, int], failures: Mapping[str, Reason]
) -> ZoneStatus:
    """One zone. `failures` has the secondary servers that could not be notified, and why."""
    zone = config.zones[name]
    unconfirmed = tuple(UnconfirmedSerial(server, str(reason), reason) for server, reason in failures.items())
    return ZoneStatus(name, zone.remark, len(zone.records), access_domains.get(name, 0), unconfirmed)


def domains_by_zone(config: Config) -> Mapping[str, int]:
    """Zone → number of its access domains."""
    return Counter(map(zone_finder(config), (domain.name for domain in config.access_domains.values())))


def zone_finder(config: Config) -> Callable[[str], str]:
    """A function from a name to that of its zone, or "". Most names share few parents, whose zone is looked up once."""
    zones = config.zones

    @cache
    def zone_name(name: str) -> str:
        zone = config.zone_of(name)
        return zone.name if zone else ""

    return lambda name: zone_name(name if name in zones or "\\" in name else name.partition(".")[2])


class IncidentReader:
    """Finds the incidents once for each published state, however many clients read them."""

    def __init__(self) -> None:
        self._lock = asyncio.Lock()
        self._found = Latest[tuple[Incident, ...]]()

    async def read(self, node: Node, most: int) -> Incidents:
        """The worst incidents, at most so many. Raises NotReady before the first publication."""
        async with self._lock:
            held = node.publisher.held
            basis = node.published, node.publisher.current, held.statuses if held else NONE_HELD
            found = await asyncio.to_thread(self._found.of, basis, partial(_find, *basis))
        return Incidents(len(found), tuple(replace(one, since=_since(node, one)) for one in found[:most]))


NONE_HELD: Collection[str] = frozenset()


def _find(published: EngineState, current: Availability, held: Collection[str]) -> tuple[Incident, ...]:
    statuses = {name: current.addresses[name] for name in held if name in current.addresses}
    return find_incidents(published.compiled, published.availability, statuses)


def _since(node: Node, incident: Incident) -> float | None:
    """When an operator took the address out, or when the last of its checks began to fail."""
    config = node.compiled_config
    address = config.addresses.get(incident.name) if incident.kind == "address" else None
    if address is None:
        return None
    if override := config.overrides.get(address.name):
        return override.since or None
    if incident.state == "forced_down":
        return None
    now = time.time()
    reports = (report for task in tasks_of(address, config) for report, _ in node.health.reports_on(task, now))
    return max((one.since for one in reports if one.state is TaskState.ALERT), default=None)
