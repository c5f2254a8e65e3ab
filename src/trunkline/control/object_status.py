"""The current status of single monitors, addresses, pools and access domains.

A status describes the configuration that the node answers from. So most functions raise NotReady until the node has
begun to answer.
"""

from __future__ import annotations

import time
from collections import Counter
from collections.abc import Callable, Iterator, Mapping, Set
from dataclasses import replace

from trunkline.control.resolved_hosts import hosts_of_address
from trunkline.documents.access_domain import AccessDomain
from trunkline.documents.capacity import states_utilisation
from trunkline.documents.config import Config, Key
from trunkline.documents.failover_time import domain_failover
from trunkline.documents.monitors.monitor import Monitor
from trunkline.documents.pool import Address, Pool
from trunkline.health.address_status import checked_endpoints, tasks_of
from trunkline.health.observation import Report, Task
from trunkline.health.status import Health, Status
from trunkline.health.tally import CANNOT_CHECK, UNKNOWN
from trunkline.health.utilisation import figure_of
from trunkline.node.engine_state import EngineState
from trunkline.node.node import Node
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
from trunkline.steering.candidates import active_member

MAX_NAMED_REFERRERS = 3
"""The most referrers that a status lists by name."""

_PLACEHOLDER_REASON = Reason("not_checked")
"""The reason in the results of `monitor_statuses`. Users never see it: those results only serve to sort and filter."""


def monitor(node: Node, name: str) -> MonitorStatus:
    """A monitor with the results of its checks."""
    config = node.published.compiled.config
    document = config.monitors[name]
    states = _count_states(node, config, name)
    return MonitorStatus(
        name=name,
        protocol=document.protocol,
        port=getattr(document, "port", None),
        interval=document.interval,
        health=str(_health(states)),
        checks=states.total(),
        succeeding=states[TaskState.OK],
        failing=states[TaskState.ALERT],
        referrers=direct_referrers(config, "monitor", name),
        team=document.team,
    )


def address(node: Node, name: str) -> AddressStatus:
    """An address with each of its health checks."""
    published = node.published
    config = published.compiled.config
    status = published.dead_ends.addresses.get(name) or published.availability.addresses[name]
    document = config.addresses[name]
    held_reason = _held_reason(node, name)
    reason = several([status.reason, held_reason]) if held_reason else status.reason
    endpoints = checked_endpoints(document, config, published.availability.resolutions)
    tasks = tuple(_task(node, task, _other_endpoint(task, endpoint, document)) for task, endpoint in endpoints.items())
    flaps = node.flapping.get(name)
    return AddressStatus(
        name=name,
        endpoint=document.endpoint,
        enabled=document.enabled,
        health=str(status.health),
        available=status.available,
        because=str(reason),
        reason=reason,
        tasks=tasks,
        held=held_reason is not None,
        override=override(published, name),
        referrers=direct_referrers(config, "address", name),
        lines=_lines(status),
        unchecked=any(task.stale or task.reason.code in CANNOT_CHECK for task in tasks),
        hosts=tuple(hosts_of_address(node, document)),
        flapping=flaps.reason if flaps else None,
        overload=next((load.warning for load in node.overload.present if load.name == name), None),
        states_load=states_utilisation(document, config),
        utilisation=node.stated_loads.utilisation.get(name),
        ignored_load=node.stated_loads.ignored.get(name),
        team=document.team,
    )


def _other_endpoint(task: Task, endpoint: str, address: Address) -> str | None:
    """The endpoint that a task connects to; None if that is the address's own endpoint."""
    if task.ip:
        return task.ip
    return None if endpoint == address.endpoint else endpoint


def pool(node: Node, name: str) -> PoolStatus:
    """A pool and its status."""
    published = node.published
    config = published.compiled.config
    status = published.dead_ends.pools.get(name) or published.availability.pools[name]
    document = config.pools[name]
    return PoolStatus(
        name=name,
        type=document.type,
        enabled=document.enabled,
        policy=document.policy,
        sticky=document.sticky,
        health=str(status.health),
        available=status.available,
        because=status.because,
        reason=status.reason,
        addresses=tuple(ref.address for ref in document.addresses),
        on_duty=active_member(document, config),
        referrers=direct_referrers(config, "pool", name),
        team=document.team,
        lines=_lines(status),
    )


def domain_dependencies(node: Node, key: str) -> tuple[object, ...] | None:
    """The Python objects from which an access domain's status is computed; None if they are unknown. A cached status
    stays valid as long as these are the same objects.

    `choices` covers the domain's pools, their addresses, their health and the line table, because any change of these
    creates new choices. Monitors decide how long a failover takes. `dead_end` says whether a CNAME leads nowhere.
    """
    compiled = node.published.compiled
    choices = compiled.choices.get(key)
    config = compiled.config
    dead_end = node.published.dead_ends.access_domains.get(key)
    return None if choices is None else (choices, config.access_domains[key], config.monitors, config.teams, dead_end)


def access_domain(node: Node, key: str) -> DomainStatus:
    """An access domain with its answers for each line."""
    published = node.published
    config = published.compiled.config
    domain = config.access_domains[key]
    status = published.domain_statuses[key]
    answers: dict[LineStatus, None] = {}  # several views can give the same row
    for view, choice in published.compiled.choices.get(key, {}).items():
        line = view[0] if view else "any"
        reason = choice.reason
        row = LineStatus(line, choice.answers, choice.rule, choice.rule_name, str(reason), reason, choice.spill_shares)
        answers[row] = None
    return DomainStatus(
        name=domain.name,
        type=domain.type,
        enabled=domain.enabled,
        policy=domain.policy,
        sticky=domain.sticky,
        ttl=domain.ttl,
        health=str(status.health),
        available=status.available,
        because=status.because,
        reason=status.reason,
        pools=tuple(ref.pool for ref in domain.pools),
        answers=tuple(sorted(answers, key=lambda row: row.line)),
        on_duty=active_member(domain, config),
        failover=domain_failover(domain, config),
        team=config.team_of(domain),
    )


def changed_statuses(node: Node, changed_keys: Set[Key], max_rows: int) -> ChangedStatuses | None:
    """The statuses of the changed objects that still exist, sorted by key; None if there are more than `max_rows`.

    Addresses with overrides are always included: whether access domains still answer with them depends on other
    addresses.
    """
    config = node.published.compiled.config
    overridden = {(Address.kind, name) for name in config.overrides}
    keys = sorted((changed_keys | overridden) & config.documents.keys())
    if len(keys) > max_rows:
        return None
    return ChangedStatuses(
        addresses=tuple(address(node, name) for kind, name in keys if kind == Address.kind),
        pools=tuple(pool(node, name) for kind, name in keys if kind == Pool.kind),
        access_domains=tuple(access_domain(node, name) for kind, name in keys if kind == AccessDomain.kind),
    )


STATUSES: Mapping[str, tuple[type, Callable[[Node, str], object]]] = {
    Monitor.kind: (MonitorStatus, monitor),
    Address.kind: (AddressStatus, address),
    Pool.kind: (PoolStatus, pool),
    AccessDomain.kind: (DomainStatus, access_domain),
}
"""For each kind: the type of its status, and the function that returns the status of one object."""


def monitor_statuses(node: Node) -> Mapping[str, Status]:
    """The health of every monitor. Thread-safe."""
    config = node.published.compiled.config
    status_by_health = {
        health: Status(health, available=health is not Health.EXCEPTIONAL, reason=_PLACEHOLDER_REASON)
        for health in Health
    }
    return {name: status_by_health[_health(_count_states(node, config, name))] for name in config.monitors}


def direct_referrers(config: Config, kind: str, key: str) -> DirectReferrers:
    """The objects that refer directly to a monitor, an address or a pool."""
    names = tuple(name for _, name in config.referrers(kind, key))
    return DirectReferrers(len(names), names[:MAX_NAMED_REFERRERS])


def override(published: EngineState, name: str) -> OverrideStatus | None:
    """The override of that address, or None.

    A drained address can be shut down when the largest TTL of the access domains that use it has passed.
    """
    config = published.compiled.config
    document = config.overrides.get(name)
    if document is None:
        return None
    status = OverrideStatus(document.state, document.reason, document.by, document.since, document.expires)
    if document.state == "up":
        return status
    domain_keys = sorted(key for kind, key in config.dependents([("address", name)]) if kind == "access_domain")
    still_answered = tuple(key for key in domain_keys if name in _answered_with(published, key))
    if still_answered or document.state != "drain":
        return replace(status, still_answered=still_answered)
    longest_ttl = max((config.access_domains[key].ttl for key in domain_keys), default=0)
    return replace(status, drained_at=document.since + longest_ttl)


def _answered_with(published: EngineState, key: str) -> Iterator[str]:
    """The names of the addresses that this access domain answers with, for any of its clients."""
    for choice in published.compiled.choices.get(key, {}).values():
        yield from (address.name for pool in choice.pools for address in pool.addresses)


def _lines(status: Status) -> tuple[LineHealth, ...]:
    return tuple(
        LineHealth(line, str(line_status.health), line_status.available, line_status.because, line_status.reason)
        for line, line_status in status.lines
    )


def _held_reason(node: Node, name: str) -> Reason | None:
    """If the brake holds an address at its earlier status: what the address's checks find now. Otherwise None."""
    held = node.publisher.held
    checked_status = node.publisher.current.addresses.get(name)
    if held is None or checked_status is None or name not in held.statuses:
        return None
    return Reason(
        "held_failing" if checked_status.health is Health.EXCEPTIONAL else "held_passing", cause=checked_status.reason
    )


def _task(node: Node, task: Task, endpoint: str | None) -> TaskStatus:
    now = time.time()
    verdict = node.health.verdict_at(task, now)
    document = node.published.compiled.config.monitors.get(task.monitor)
    reports = tuple(_report(report, document, counts, now) for report, counts in node.health.reports_on(task, now))
    since = max((report.since for report in reports if report.since), default=None)
    return TaskStatus(
        monitor=task.monitor,
        port=task.port,
        state=str(verdict.state),
        detail=verdict.detail,
        reason=verdict.reason,
        since=since,
        stale=verdict.stale,
        places=reports,
        endpoint=endpoint,
    )


def _report(report: Report, document: Monitor | None, counts: bool, now: float) -> LocationReport:
    figure = figure_of(report, document, now) if counts and document else None
    utilisation = None if isinstance(figure, Reason) else figure
    since = report.since or None
    return LocationReport(report.place, str(report.state), report.detail, report.reason, since, counts, utilisation)


def _count_states(node: Node, config: Config, monitor_name: str) -> Counter[TaskState]:
    """How many checks of a monitor are in each state."""
    verdicts = node.health.verdicts
    resolutions = node.published.availability.resolutions
    return Counter(
        verdicts.get(task, UNKNOWN).state
        for name in config.addresses_of_monitor.get(monitor_name, ())
        for task in tasks_of(config.addresses[name], config, resolutions)
        if task.monitor == monitor_name
    )


def _health(states: Mapping[TaskState, int]) -> Health:
    if states[TaskState.ALERT]:
        return Health.OK_ALERT if states[TaskState.OK] else Health.EXCEPTIONAL
    return Health.OK if states[TaskState.OK] else Health.OK_NO_MONITOR
