"""The current status of single monitors, addresses, pools and access domains.

It describes the documents that answers are based on, so most functions raise NotReady before there are any.
"""

from __future__ import annotations

import time
from collections import Counter
from collections.abc import Callable, Iterator, Mapping, Set

from trunkline.documents.access_domain import AccessDomain
from trunkline.documents.config import Config, Key
from trunkline.documents.failover_time import domain_failover
from trunkline.documents.monitors.monitor import Monitor
from trunkline.documents.pool import Address, Pool
from trunkline.health.availability import Health, Status, tasks_of
from trunkline.health.observation import Task
from trunkline.health.tally import CANNOT_CHECK, UNKNOWN
from trunkline.node.node import Node
from trunkline.node.publisher import EngineState
from trunkline.reasons.reason import Reason, several
from trunkline.results.checks import TaskState
from trunkline.results.status import (
    AddressStatus,
    ChangedStatuses,
    DirectReferrers,
    DomainStatus,
    LineHealth,
    LineStatus,
    LocationReport,
    MonitorStatus,
    OverrideStatus,
    PoolStatus,
    TaskStatus,
)
from trunkline.steering.choose import active_member

REFERRERS = 3
"""Direct references that a status names."""

_REASON = Reason("not_checked")
"""Monitors are sorted and filtered by their health alone."""


def monitor(node: Node, name: str) -> MonitorStatus:
    """A monitor with the results of its checks."""
    config = node.published.compiled.config
    one = config.monitors[name]
    results = _results(node, config, name)
    return MonitorStatus(
        name=name,
        protocol=one.protocol,
        port=getattr(one, "port", None),
        interval=one.interval,
        health=str(_health(results)),
        checks=results.total(),
        succeeding=results[TaskState.OK],
        failing=results[TaskState.ALERT],
        referrers=direct_referrers(config, "monitor", name),
    )


def address(node: Node, name: str) -> AddressStatus:
    """An address with each of its health checks."""
    published = node.published
    config = published.compiled.config
    status = published.dead_ends.addresses.get(name) or published.availability.addresses[name]
    one = config.addresses[name]
    held = _held(node, name)
    reason = several([status.reason, held]) if held else status.reason
    tasks = tuple(_task(node, task) for task in tasks_of(one, config))
    return AddressStatus(
        name=name,
        endpoint=one.endpoint,
        enabled=one.enabled,
        health=str(status.health),
        available=status.available,
        because=str(reason),
        reason=reason,
        tasks=tasks,
        held=held is not None,
        override=override(published, name),
        referrers=direct_referrers(config, "address", name),
        lines=_lines(status),
        unchecked=any(task.stale or task.reason.code in CANNOT_CHECK for task in tasks),
    )


def pool(node: Node, name: str) -> PoolStatus:
    """A pool and its status."""
    published = node.published
    config = published.compiled.config
    status = published.dead_ends.pools.get(name) or published.availability.pools[name]
    one = config.pools[name]
    return PoolStatus(
        name=name,
        type=one.type,
        enabled=one.enabled,
        policy=one.policy,
        health=str(status.health),
        available=status.available,
        because=status.because,
        reason=status.reason,
        addresses=tuple(ref.address for ref in one.addresses),
        on_duty=active_member(one, config),
        referrers=direct_referrers(config, "pool", name),
        lines=_lines(status),
    )


def domain_dependencies(node: Node, key: str) -> tuple[object, ...] | None:
    """Objects that the status of an access domain depends on: while they are identical, so is the status. None if
    unknown.

    Any change of its pools, their addresses and health or the line table creates new choices. Monitors decide how long
    a failover takes, and zones whether a CNAME record leads somewhere.
    """
    compiled = node.published.compiled
    choices = compiled.choices.get(key)
    config = compiled.config
    dead_end = node.published.dead_ends.access_domains.get(key)
    return None if choices is None else (choices, config.access_domains[key], config.monitors, dead_end)


def access_domain(node: Node, key: str) -> DomainStatus:
    """An access domain with its answers for each line."""
    published = node.published
    config = published.compiled.config
    domain = config.access_domains[key]
    status = published.domain_statuses[key]
    answers = dict.fromkeys(
        LineStatus(
            view[0] if view else "any", choice.answers, choice.rule, choice.rule_name, str(choice.reason), choice.reason
        )
        for view, choice in published.compiled.choices.get(key, {}).items()
    )
    return DomainStatus(
        name=domain.name,
        type=domain.type,
        enabled=domain.enabled,
        policy=domain.policy,
        ttl=domain.ttl,
        health=str(status.health),
        available=status.available,
        because=status.because,
        reason=status.reason,
        pools=tuple(ref.pool for ref in domain.pools),
        answers=tuple(sorted(answers, key=lambda row: row.line)),
        on_duty=active_member(domain, config),
        failover=domain_failover(domain, config),
    )


def changed_statuses(node: Node, among: Set[Key], most: int) -> ChangedStatuses | None:
    """The status of these documents, as far as they exist, in order of key; None if there are more than `most`.

    Addresses with overrides are always included: whether access domains still answer with them depends on other
    addresses.
    """
    config = node.published.compiled.config
    overridden = {(Address.kind, name) for name in config.overrides}
    there = sorted((among | overridden) & config.documents.keys())
    if len(there) > most:
        return None
    return ChangedStatuses(
        addresses=tuple(address(node, key) for kind, key in there if kind == Address.kind),
        pools=tuple(pool(node, key) for kind, key in there if kind == Pool.kind),
        access_domains=tuple(access_domain(node, key) for kind, key in there if kind == AccessDomain.kind),
    )


STATUSES: Mapping[str, tuple[type, Callable[[Node, str], object]]] = {
    Monitor.kind: (MonitorStatus, monitor),
    Address.kind: (AddressStatus, address),
    Pool.kind: (PoolStatus, pool),
    AccessDomain.kind: (DomainStatus, access_domain),
}
"""Kind → type of its status, and the function that returns it."""


def monitor_statuses(node: Node) -> Mapping[str, Status]:
    """The health of every monitor. Thread-safe."""
    config = node.published.compiled.config
    by_health = {one: Status(one, True, _REASON) for one in Health}
    by_health[Health.EXCEPTIONAL] = Status(Health.EXCEPTIONAL, False, _REASON)
    return {name: by_health[_health(_results(node, config, name))] for name in config.monitors}


def direct_referrers(config: Config, kind: str, key: str) -> DirectReferrers:
    """The documents that refer directly to a monitor, an address or a pool."""
    found = tuple(name for _, name in config.referrers(kind, key))
    return DirectReferrers(len(found), found[:REFERRERS])


def override(published: EngineState, name: str) -> OverrideStatus | None:
    """The override of that address, or None.

    A drained address can be shut down when the largest TTL of the access domains that use it has passed.
    """
    config = published.compiled.config
    found = config.overrides.get(name)
    if found is None:
        return None
    fields = (found.state, found.reason, found.by, found.since, found.expires)
    if found.state == "up":
        return OverrideStatus(*fields)
    keys = sorted(key for kind, key in config.dependents([("address", name)]) if kind == "access_domain")
    still = tuple(key for key in keys if name in _answered_with(published, key))
    longest = max((config.access_domains[key].ttl for key in keys), default=0)
    gone = found.since + longest if found.state == "drain" and not still else None
    return OverrideStatus(*fields, still_answered=still, drained_at=gone)


def _answered_with(published: EngineState, key: str) -> Iterator[str]:
    """The names of the addresses that some clients of that access domain get."""
    for choice in published.compiled.choices.get(key, {}).values():
        yield from (address.name for pool in choice.pools for address in pool.addresses)


def _lines(status: Status) -> tuple[LineHealth, ...]:
    return tuple(
        LineHealth(line, str(one.health), one.available, one.because, one.reason) for line, one in status.lines
    )


def _held(node: Node, name: str) -> Reason | None:
    """What the checks of an address find now, if the brake keeps its earlier status in answers; otherwise None."""
    held = node.publisher.held
    judged = node.publisher.current.addresses.get(name)
    if held is None or judged is None or name not in held.statuses:
        return None
    return Reason("held_failing" if judged.health is Health.EXCEPTIONAL else "held_passing", cause=judged.reason)


def _task(node: Node, task: Task) -> TaskStatus:
    now = time.time()
    verdict = node.health.verdict_at(task, now)
    reports = tuple(
        LocationReport(report.place, str(report.state), report.detail, report.reason, report.since or None, counts)
        for report, counts in node.health.reports_on(task, now)
    )
    since = max((one.since for one in reports if one.since), default=None)
    return TaskStatus(
        task.monitor, task.port, str(verdict.state), verdict.detail, verdict.reason, since, verdict.stale, reports
    )


def _results(node: Node, config: Config, name: str) -> Counter[TaskState]:
    verdicts = node.health.verdicts
    one = config.monitors[name]
    return Counter(
        verdicts.get(Task(address, name, one.port_for(ref.port)), UNKNOWN).state
        for address in config.addresses_of_monitor.get(name, ())
        for ref in config.addresses[address].monitors
        if ref.monitor == name
    )


def _health(results: Mapping[TaskState, int]) -> Health:
    if results[TaskState.ALERT]:
        return Health.OK_ALERT if results[TaskState.OK] else Health.EXCEPTIONAL
    return Health.OK if results[TaskState.OK] else Health.OK_NO_MONITOR
