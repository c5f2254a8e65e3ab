"""Words HTTP checks that pass with a 3xx or 4xx status that their monitor does not ask for, or with an expired copy.

Such a check reaches a redirect, the wrong virtual host, a missing page or a cache, so it stays up while the site fails.
"""

from collections.abc import Iterable, Mapping, Sequence
from http import HTTPStatus
from typing import NamedTuple

from trunkline.documents.config import Config
from trunkline.documents.monitors.http import GATE_STATUSES, REDIRECTS, REFUSALS, WebMonitor
from trunkline.documents.servers import Title
from trunkline.health.observation import Task
from trunkline.health.web.name_faults import NameFaults
from trunkline.health.web.symptoms import Symptom
from trunkline.reasons.reason import Reason
from trunkline.results.problem_types import UNEXPECTED_STATUS

MAX_NAMED = 5
"""The maximum number of monitors in a warning, and of addresses for each of them."""


class UnexpectedStatus(NamedTuple):
    """A status with which a monitor passes."""

    monitor: str
    status: int
    locations: tuple[str, ...] = ()
    """The locations that get the status; empty if all passing checks get it."""
    can_follow: bool = False
    """Whether the status is a redirect within the host, and the monitor follows none."""
    is_expired_copy: bool = False
    """Whether the status itself is expected, but comes from a cache in which it has expired."""
    has_worked: bool = False
    """Whether the same check has got a 2xx, from any server of the site."""
    is_stale: bool = False
    """Whether no location finds the server up now, so that the status is the last known one."""

    @property
    def is_failure(self) -> bool:
        """Whether the site has failed. Otherwise the check may just miss it."""
        return self.has_worked and self.status >= HTTPStatus.BAD_REQUEST and self.status not in GATE_STATUSES


StatusesByTask = Mapping[Task, Sequence[UnexpectedStatus]]


def find_unexpected(tasks: Iterable[Task], faults: NameFaults, config: Config) -> StatusesByTask:
    """What the record has for these tasks. Locations with the same response share a row."""
    found: dict[Task, list[UnexpectedStatus]] = {}
    for task in tasks:
        monitor = config.monitors.get(task.monitor)
        if not isinstance(monitor, WebMonitor):
            continue
        visits = faults.visits_of_task.get(task, ())
        passing = {visit.location for visit in visits if visit in faults.results and visit not in faults.obstacles}
        is_stale = all(visit in faults.obstacles for visit in visits)
        leaves_host = any(faults.results[visit].leaves_host for visit in visits if visit in faults.results)
        has_worked = False
        locations_of: dict[tuple[int, bool], list[str]] = {}
        for visit in sorted(visits):
            if fault := faults.faults.get((visit, UNEXPECTED_STATUS)):
                has_worked |= fault.has_worked
                response = fault.status, fault.symptom is Symptom.EXPIRED_COPY
                locations_of.setdefault(response, []).append(visit.location)
        for (status, is_copy), locations in locations_of.items():
            named = () if passing.issubset(locations) else tuple(locations)
            can_follow = status in REDIRECTS and not (monitor.follow_redirects or leaves_host)
            row = UnexpectedStatus(monitor.name, status, named, can_follow, is_copy, has_worked, is_stale)
            found.setdefault(task, []).append(row)
    return found


def warning_of(statuses_by_task: StatusesByTask, config: Config) -> Reason | None:
    """The warning about the result of `find_unexpected`, with its remedy; None if there is nothing to warn of."""
    addresses_by_status: dict[UnexpectedStatus, set[str]] = {}
    for task, statuses in statuses_by_task.items():
        for status in statuses:
            addresses_by_status.setdefault(status, set()).add(task.address)
    if not addresses_by_status:
        return None
    statuses = sorted(addresses_by_status, key=lambda status: (not status.is_failure, not status.has_worked, status))
    causes = tuple(_cause(status, addresses_by_status[status], config) for status in statuses[:MAX_NAMED])
    first = statuses[0]
    more = len(statuses[MAX_NAMED:]) or None
    if first.is_failure:
        return Reason("failed_site_passes", causes=causes, more=more)
    warning = Reason("unexpected_status", causes=causes, more=more, status=first.status)
    if first.is_expired_copy:
        return warning.with_remedy(Reason("bypass_cache"))
    if first.can_follow:
        return warning.with_remedy(Reason("follow_redirect", name=first.monitor, status=first.status))
    remedy = remedy_for_obstacle(first)
    if first.has_worked and first.status in GATE_STATUSES:
        remedy = Reason("unless_users_refused", advice=remedy, name=first.monitor)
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


def named_servers(titles: Iterable[Title]) -> Reason:
    """The first of these names, and how many more there are."""
    names = sorted(titles, key=str)
    return Reason("first_names", names=tuple(names[:MAX_NAMED]), more=len(names[MAX_NAMED:]) or None)


def _cause(unexpected: UnexpectedStatus, addresses: Iterable[str], config: Config) -> Reason:
    if unexpected.is_stale:
        return Reason("last_known_status", cause=_cause(unexpected._replace(is_stale=False), addresses, config))
    checked = set(config.addresses_of_monitor.get(unexpected.monitor, ()))
    servers = named_servers(config.servers.titles(addresses, among=checked))
    locations = unexpected.locations or None
    if unexpected.is_expired_copy:
        return Reason("passes_with_copy", monitor=unexpected.monitor, servers=servers, places=locations)
    status = unexpected.status
    if unexpected.is_failure:
        return failure_of(unexpected, servers)
    code = "check_turned_away" if unexpected.has_worked and not unexpected.can_follow else "passes_with_status"
    return Reason(code, monitor=unexpected.monitor, status=status, servers=servers, places=locations)


def failure_of(unexpected: UnexpectedStatus, servers: Reason | str) -> Reason:
    """Says that the site has failed on these servers."""
    status = unexpected.status
    locations = unexpected.locations or None
    return Reason(
        "site_fails_with_status", monitor=unexpected.monitor, status=status, servers=servers, places=locations
    )
