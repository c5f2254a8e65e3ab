"""Remembers unexpected statuses until a response ends them, and tells a failed site from a check that misses it.

A 4xx is a failure if the same check has got a 2xx from that server, or from another server of the same name.
"""

from __future__ import annotations

from collections.abc import Callable, Collection, Mapping, Sequence
from functools import cache, partial
from math import inf

from trunkline.documents.config import Config
from trunkline.documents.monitors.http import WebMonitor
from trunkline.documents.monitors.monitor import Monitor
from trunkline.health.address_status import reference_of
from trunkline.health.health_state import HealthState
from trunkline.health.observation import Report, Task
from trunkline.health.web.response import Response
from trunkline.health.web.unexpected_status import UnexpectedStatus, find_unexpected, reports_of_up

StatusesByTask = Mapping[Task, Sequence[UnexpectedStatus]]

_SUCCESSES = range(200, 300)
_CLIENT_ERRORS = range(400, 500)

_Check = tuple[str, int | None, str]
"""A monitor, a port and a location."""


class StatusFaults:
    """`present` is replaced as a whole, so other threads may read it."""

    def __init__(self) -> None:
        self.present: StatusesByTask = {}
        self._monitors: Mapping[str, Monitor] = {}
        self._comparable_from: dict[str, float] = {}
        """For each changed monitor, the time after which results are from its new request."""
        self._worked: dict[_Check, set[str]] = {}
        """The addresses from which each check has got a 2xx since its monitor was last changed."""

    def update(self, tasks: Collection[Task], health: HealthState, config: Config, now: float) -> None:
        """Reads the latest reports on these tasks."""
        self._follow(config, now)
        web_tasks = [task for task in tasks if isinstance(config.monitors.get(task.monitor), WebMonitor)]
        reports = {task: reports_of_up(task, health, now) for task in web_tasks}
        for task in web_tasks:
            for check in self._checks_with(_SUCCESSES, reports[task]):
                self._worked.setdefault(check, set()).add(task.address)
        working_pools = cache(partial(self._pools_beside_working, config))
        present = {}
        for task, statuses in find_unexpected(web_tasks, health, config, now).items():
            has_failed = self._has_failed(task, reports[task], config, working_pools)
            present[task] = _as_failures(statuses) if has_failed else statuses
        for task in self.present.keys() - present.keys():
            is_checked = _is_configured(task, config) and (not task.ip or task in reports)
            if is_checked and (lasting := self._lasting(task, reports.get(task, ()), config)):
                present[task] = lasting
        self.present = present

    def seen_now(self, tasks: Collection[Task], health: HealthState, config: Config, now: float) -> StatusesByTask:
        """What the latest reports on these tasks show, without waiting for `update`."""
        unexpected = find_unexpected(tasks, health, config, now)
        return {task: _as_failures(found) if self._is_failure(task) else found for task, found in unexpected.items()}

    def _follow(self, config: Config, now: float) -> None:
        """Forgets what changed monitors have found, except failures: editing a check repairs no site."""
        if config.monitors is self._monitors:
            return
        changed = {name for name, monitor in self._monitors.items() if config.monitors.get(name) != monitor}
        self._monitors = config.monitors
        self._worked = {check: names for check, names in self._worked.items() if check[0] not in changed}
        for name in changed:
            self._comparable_from.pop(name, None)
            if monitor := config.monitors.get(name):
                self._comparable_from[name] = now + monitor.timeout
        kept = (task for task in self.present if task.monitor not in changed or self._is_failure(task))
        self.present = {task: self.present[task] for task in kept}

    def _checks_with(self, statuses: range, reports: Sequence[Report]) -> list[_Check]:
        checks = []
        for report in reports:
            task = report.task
            is_comparable = report.checked > self._comparable_from.get(task.monitor, -inf)
            response = Response.of_pass(self._monitors[task.monitor], report.reason)
            if is_comparable and response and response.status in statuses:
                checks.append((task.monitor, task.port, report.place))
        return checks

    def _is_failure(self, task: Task) -> bool:
        return any(found.is_failure for found in self.present.get(task, ()))

    def _has_failed(
        self, task: Task, reports: Sequence[Report], config: Config, working_pools: Callable[[_Check], set[str]]
    ) -> bool:
        pools = config.pools_of_address.get(task.address, ())
        return self._is_failure(task) or any(
            task.address in self._worked.get(check, ()) or not working_pools(check).isdisjoint(pools)
            for check in self._checks_with(_CLIENT_ERRORS, reports)
        )

    def _pools_beside_working(self, config: Config, check: _Check) -> set[str]:
        """All pools of the names for which the check has worked. One monitor may also check unrelated sites."""
        pools = {pool for address in self._worked.get(check, ()) for pool in config.pools_of_address.get(address, ())}
        keys = {key for pool in pools for key in config.domains_of_pool.get(pool, ())}
        return pools.union(*(config.access_domains[key].settings.pool_names for key in keys))

    def _lasting(self, task: Task, reports: Sequence[Report], config: Config) -> list[UnexpectedStatus]:
        """What remains of the statuses that no check shows now. `reports` are those that find the task up.

        A good response ends them. So does a stricter monitor, once it has taken the server out.
        """
        monitor = config.monitors[task.monitor]
        assert isinstance(monitor, WebMonitor)
        earlier = self.present[task]
        if not reports:
            unnoticed = (found for found in earlier if found.is_expired_copy or monitor.passes_unasked(found.status))
            return [found._replace(is_stale=True) for found in unnoticed]
        return [] if all(Response.of_pass(monitor, report.reason) for report in reports) else list(earlier)


def _as_failures(statuses: Sequence[UnexpectedStatus]) -> list[UnexpectedStatus]:
    return [found._replace(is_failure=found.status in _CLIENT_ERRORS) for found in statuses]


def _is_configured(task: Task, config: Config) -> bool:
    is_web = isinstance(config.monitors.get(task.monitor), WebMonitor)
    return is_web and reference_of(task, config) is not None and config.addresses[task.address].enabled
