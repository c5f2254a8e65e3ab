"""Finds HTTP checks that pass with a 3xx or 4xx status that their monitor does not ask for, or with an expired copy.

Such a check reaches a redirect, the wrong virtual host, a missing page or a cache, so it stays up while the site fails.
The status is read from the reports and compared with the present monitor, so agents of any release can provide it.
"""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from http import HTTPStatus
from typing import NamedTuple

from trunkline.documents.config import Config
from trunkline.documents.monitors.http import REDIRECTS, REFUSALS, WebMonitor
from trunkline.health.health_state import HealthState
from trunkline.health.observation import Report, Task
from trunkline.health.web.response import Response
from trunkline.reasons.reason import Reason
from trunkline.results.checks import TaskState

MAX_NAMED = 5
"""The maximum number of monitors in a warning, and of addresses for each of them."""


class UnexpectedStatus(NamedTuple):
    """A status with which a monitor passes."""

    monitor: str
    status: int
    locations: tuple[str, ...] = ()
    """The locations that get the status; empty if all passing checks get it."""
    can_follow: bool = False
    """Whether the status is a redirect, and the monitor follows none."""
    is_expired_copy: bool = False
    """Whether the status itself is expected, but comes from a cache in which it has expired."""
    is_failure: bool = False
    """Whether the same check has got a 2xx, so that the site has failed; see `status_faults`."""
    is_stale: bool = False
    """Whether no location finds the server up now, so that the status is the last known one."""


def find_unexpected(
    tasks: Iterable[Task], health: HealthState, config: Config, now: float
) -> dict[Task, list[UnexpectedStatus]]:
    """The tasks of enabled addresses whose last check has passed with an unexpected status at some location."""
    statuses_by_task = {}
    for task in tasks:
        monitor = config.monitors.get(task.monitor)
        address = config.addresses.get(task.address)
        if not (isinstance(monitor, WebMonitor) and address and address.enabled):
            continue
        if statuses := _unexpected_in(reports_of_up(task, health, now), monitor):
            statuses_by_task[task] = statuses
    return statuses_by_task


def warning_of(statuses_by_task: Mapping[Task, Iterable[UnexpectedStatus]]) -> Reason | None:
    """The warning about the result of `find_unexpected`, with its remedy; None if there is nothing to warn of."""
    addresses_by_status: dict[UnexpectedStatus, set[str]] = {}
    for task, statuses in statuses_by_task.items():
        for status in statuses:
            addresses_by_status.setdefault(status, set()).add(task.address)
    if not addresses_by_status:
        return None
    statuses = sorted(addresses_by_status, key=lambda status: (not status.is_failure, status))
    causes = tuple(_cause(status, addresses_by_status[status]) for status in statuses[:MAX_NAMED])
    first = statuses[0]
    more = len(statuses[MAX_NAMED:]) or None
    if first.is_failure:
        return Reason("failed_site_passes", causes=causes, more=more, name=first.monitor)
    warning = Reason("unexpected_status", causes=causes, more=more, status=first.status)
    if first.is_expired_copy:
        return warning.with_remedy(Reason("bypass_cache"))
    if first.can_follow:
        return warning.with_remedy(Reason("follow_redirect", name=first.monitor, status=first.status))
    remedy = remedy_for_obstacle(first)
    return warning.with_remedy(remedy) if remedy else warning


def remedy_for_obstacle(unexpected: UnexpectedStatus) -> Reason | None:
    """What to do if a login or a firewall may have responded in place of the application; otherwise None."""
    if unexpected.status in REFUSALS:
        return Reason("pass_firewall", status=unexpected.status)
    if unexpected.status == HTTPStatus.UNAUTHORIZED:
        return Reason("pass_login", status=unexpected.status)
    if unexpected.status in REDIRECTS and not unexpected.can_follow:
        return Reason("avoid_other_host", status=unexpected.status)
    return None


def named_servers(addresses: Iterable[str]) -> Reason:
    """The first of these names, and how many more there are."""
    names = sorted(addresses)
    return Reason("first_names", names=tuple(names[:MAX_NAMED]), more=len(names[MAX_NAMED:]) or None)


def _cause(unexpected: UnexpectedStatus, addresses: Iterable[str]) -> Reason:
    if unexpected.is_stale:
        return Reason("last_known_status", cause=_cause(unexpected._replace(is_stale=False), addresses))
    servers = named_servers(addresses)
    locations = unexpected.locations or None
    if unexpected.is_expired_copy:
        return Reason("passes_with_copy", monitor=unexpected.monitor, servers=servers, places=locations)
    status = unexpected.status
    if unexpected.is_failure:
        return failure_of(unexpected, servers)
    return Reason("passes_with_status", monitor=unexpected.monitor, status=status, servers=servers, places=locations)


def failure_of(unexpected: UnexpectedStatus, servers: Reason | str) -> Reason:
    """Says that the site has failed on these servers."""
    status = unexpected.status
    refusal = status if status in REFUSALS else None
    locations = unexpected.locations or None
    return Reason(
        "site_fails_with_status",
        monitor=unexpected.monitor,
        status=status,
        servers=servers,
        places=locations,
        refusal=refusal,
    )


def reports_of_up(task: Task, health: HealthState, now: float) -> list[Report]:
    """The reports that count and find the task up."""
    return [report for report, counts in health.reports_on(task, now) if counts and report.state is TaskState.OK]


def _unexpected_in(reports: Iterable[Report], monitor: WebMonitor) -> list[UnexpectedStatus]:
    locations_by_response: dict[tuple[int, bool], list[str]] = {}
    for report in reports:
        if (response := Response.of_pass(monitor, report.reason)) and response.status:
            locations_by_response.setdefault((response.status, response.is_expired_copy), []).append(report.place)
    unexpected = []
    for (status, is_expired_copy), locations in locations_by_response.items():
        named = tuple(locations) if len(locations_by_response) > 1 else ()
        if monitor.passes_unasked(status):
            unexpected.append(UnexpectedStatus(monitor.name, status, named, _can_follow(monitor, status)))
        elif is_expired_copy:
            unexpected.append(UnexpectedStatus(monitor.name, status, named, is_expired_copy=True))
    return unexpected


def _can_follow(monitor: WebMonitor, status: int) -> bool:
    return status in REDIRECTS and not monitor.follow_redirects
