"""Reads statuses and certificates from the checks that pass.

They move no users, because the other servers may have the same fault.
"""

import asyncio
from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass
from functools import partial
from math import inf
from typing import NamedTuple

from trunkline.documents.config import Config
from trunkline.documents.monitors.http import WebMonitor
from trunkline.documents.monitors.monitor import Monitor
from trunkline.health.health_state import HealthState
from trunkline.health.observation import Report, Task
from trunkline.health.web.response import Response, differs_only_in_time
from trunkline.health.web.visits import Visit, reports_of_up
from trunkline.node.loops.loop import WATCH_CPU_SHARE, Loop, Now, Outcome, watch_slowdown
from trunkline.node.pages.record import PageRecord
from trunkline.reasons.reason import Reason
from trunkline.results.problem_types import UNEXPECTED_STATUS
from trunkline.runtime.threads import MAX_OBJECTS_IN_LOOP, off_loop

AGENT_DELAY = 2.0
"""Seconds after a change for which another location may still send the former request."""

_NO_REPORT = Reason("no_passed_check")


@dataclass(slots=True)
class _Check:
    """The last passed check of a visit. Reports up to `changed_at` may be about a former request."""

    visit: Visit
    report: Report | None = None
    response: Response | None = None
    changed_at: float = -inf
    is_recorded: bool = False

    def response_in(self, report: Report, monitor: Monitor) -> Response | None:
        """None if the check has failed, or may have been the former one. A new symptom shows that it was not."""
        response = Response.of_pass(monitor, report.reason)
        if response is None or report.checked > self.changed_at:
            return response
        former_symptoms = self.response.symptoms if self.response else {}
        return response if response.symptoms.items() - former_symptoms.items() else None

    def age(self, now: float) -> float:
        """The seconds since it began."""
        return now - self.report.checked + (self.report.latency or 0.0) if self.report else inf


class _Reading(NamedTuple):
    """`results` has the responses that are news, each with the age of the check before it. `silent` has the
    visits whose location does not find the server up, each with the responses at those that do."""

    results: dict[Visit, tuple[Response, float]]
    silent: dict[Visit, list[Response | None]]


class PassedCheckWatch(Loop):
    """Calls `on_read` after each step."""

    name = "passed_checks"
    interval = 1.0
    max_cpu_share = WATCH_CPU_SHARE

    def __init__(self, health: HealthState, record: PageRecord, on_read: Callable[[], None] = lambda: None) -> None:
        super().__init__()
        self._on_read = on_read
        self._health = health
        self._record = record
        self._faults = record.faults
        self._checks: dict[Task, list[_Check]] = {}
        self._visits_of_task: Mapping[Task, Sequence[Visit]] = {}
        self._config = record.config

    async def step(self, now: Now) -> Outcome:
        """Reads the latest reports."""
        await self._record.follow(now)
        faults = self._faults
        self.slowdown = watch_slowdown(len(self._health.reports))
        read = partial(self._read, faults.visits_of_task, self._record.config, now.wall)
        reading = await off_loop(read, len(faults.server_of))
        for count, (visit, (result, age)) in enumerate(reading.results.items(), start=1):
            if count % MAX_OBJECTS_IN_LOOP == 0:
                await asyncio.sleep(0)  # lets health checks run
            if visit in faults.server_of:
                faults.record(visit, result, now.monotonic, unchanged_at=now.monotonic - age)
        for visit in reading.silent.keys() & faults.server_of.keys():
            self._note_silence(visit, reading.silent[visit], now.monotonic)
        self._on_read()
        return Outcome()

    def _note_silence(self, visit: Visit, elsewhere: Sequence[Response | None], now: float) -> None:
        """A lost location keeps no fault that others find repaired. And a status that a stricter monitor has made a
        failure is no longer unexpected."""
        faults = self._faults
        faults.note_obstacle(visit, _NO_REPORT)
        report = self._health.reports.get(visit.task, {}).get(visit.location)
        if report and not elsewhere and "certificate_expired" in report.reason.codes:
            faults.note_expiry(visit)
        if any(response and not response.flaws for response in elsewhere):
            faults.give_up(visit, now)
        elif fault := faults.faults.get((visit, UNEXPECTED_STATUS)):
            monitor = self._record.config.monitors[visit.task.monitor]
            would_pass = isinstance(monitor, WebMonitor) and monitor.accepts(fault.status)
            if any(elsewhere) or not would_pass:
                faults.end(visit, UNEXPECTED_STATUS, now)

    def _read(self, visits_of_task: Mapping[Task, Sequence[Visit]], config: Config, now: float) -> _Reading:
        """It may run in a thread."""
        if visits_of_task is not self._visits_of_task or config is not self._config:
            self._visits_of_task = visits_of_task
            self._config = config
            self._renew_checks(now)
        reading = _Reading({}, {})
        for task, checks in self._checks.items():
            reports = {report.place: report for report in reports_of_up(task, self._health, now)}
            for check in checks:
                report = reports.get(check.visit.location)
                if report is None:
                    self._read_silence(check, reports, reading)
                elif check.is_recorded and check.report and differs_only_in_time(report.reason, check.report.reason):
                    check.report = report
                else:
                    self._read_pass(check, report, reading, now)
        return reading

    def _read_pass(self, check: _Check, report: Report, reading: _Reading, now: float) -> None:
        visit = check.visit
        if response := check.response_in(report, self._config.monitors[visit.task.monitor]):
            if visit in self._faults.obstacles or self._faults.results.get(visit) != response:
                reading.results[visit] = response, check.age(now)
            check.report = report
            check.response = response
            check.changed_at = -inf
            check.is_recorded = True

    def _read_silence(self, check: _Check, reports: Mapping[str, Report], reading: _Reading) -> None:
        visit = check.visit
        check.is_recorded = False
        is_news = visit not in self._faults.obstacles or self._faults.has_fault(visit)
        if is_news and self._health.reports.get(visit.task):
            monitor = self._config.monitors[visit.task.monitor]
            reading.silent[visit] = [Response.of_pass(monitor, report.reason) for report in reports.values()]

    def _renew_checks(self, now: float) -> None:
        """After a change, each report is read once more: its monitor may now expect another status."""
        former = {_key_of(check.visit): check for checks in self._checks.values() for check in checks}

        def renewed(visit: Visit) -> _Check:
            last = former.get(_key_of(visit)) or _Check(visit)
            if (last.visit.request, last.visit.page) == (visit.request, visit.page):
                return _Check(visit, last.report, last.response, last.changed_at)
            delay = 0.0 if visit.location == self._record.location else AGENT_DELAY
            return _Check(visit, response=last.response, changed_at=now + delay)

        self._checks = {task: list(map(renewed, visits)) for task, visits in self._visits_of_task.items()}


def _key_of(visit: Visit) -> tuple[str, ...]:
    """Visits with this key in common take over each other's reports."""
    return visit.task.address, visit.task.monitor, visit.task.ip, visit.location
