"""Reads statuses and certificates from the checks that pass, and reports all faults of web sites.

Such a server stays in answers, because the others may have the same fault.
"""

from __future__ import annotations

import asyncio
from collections.abc import Mapping, Sequence
from functools import partial
from math import inf
from typing import NamedTuple

from trunkline.documents.config import Config
from trunkline.documents.monitors.http import WebMonitor
from trunkline.documents.monitors.monitor import Monitor
from trunkline.health.health_state import HealthState
from trunkline.health.observation import Report, Task
from trunkline.health.web.response import Response
from trunkline.health.web.visits import Visit, reports_of_up
from trunkline.node.loops.loop import WATCH_CPU_SHARE, Loop, Now, Outcome, watch_slowdown
from trunkline.node.name_record import NameRecord
from trunkline.reasons.reason import Reason
from trunkline.results.problem_types import UNEXPECTED_STATUS
from trunkline.runtime.threads import MAX_OBJECTS_IN_LOOP, off_loop

AGENT_DELAY = 2.0
"""Seconds after a change for which another location may still send the former request."""

_NO_REPORT = Reason("no_passed_check")


class _LastRead(NamedTuple):
    """The last passed check at a location. If the visit has another request since `changed_at`, reports up to that
    time may be about the former one."""

    visit: Visit
    monitor: Monitor | None = None
    report: Report | None = None
    response: Response | None = None
    changed_at: float = -inf


class _Reading(NamedTuple):
    """`results` has the responses that are news, each with the age of the check before it. `silent` has the
    visits whose location does not find the server up, each with the responses at those that do."""

    results: dict[Visit, tuple[Response, float]]
    silent: dict[Visit, list[Response | None]]


class PassedCheckWatch(Loop):
    """It also reports what SharedNameWatch has added to the record."""

    name = "passed_checks"
    interval = 1.0
    max_cpu_share = WATCH_CPU_SHARE

    def __init__(self, health: HealthState, record: NameRecord) -> None:
        super().__init__()
        self._health = health
        self._record = record
        self._faults = record.faults
        self._last_read: dict[tuple[str, ...], _LastRead] = {}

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
        return Outcome(findings=await self._record.findings(now))

    def _note_silence(self, visit: Visit, elsewhere: Sequence[Response | None], now: float) -> None:
        """A lost location keeps no fault that others find repaired. And a status that a stricter monitor has made a
        failure is no longer unexpected."""
        faults = self._faults
        faults.obstacles[visit] = _NO_REPORT
        if any(response and not response.flaws for response in elsewhere):
            faults.give_up(visit, now)
        elif fault := faults.faults.get((visit, UNEXPECTED_STATUS)):
            monitor = self._record.config.monitors[visit.task.monitor]
            would_pass = isinstance(monitor, WebMonitor) and monitor.accepts(fault.status)
            if any(elsewhere) or not would_pass:
                faults.end(visit, UNEXPECTED_STATUS, now)

    def _read(self, visits_of_task: Mapping[Task, Sequence[Visit]], config: Config, now: float) -> _Reading:
        """It may run in a thread."""
        faults = self._faults
        reading = _Reading({}, {})
        former_reads = self._last_read
        self._last_read = {}
        for task, visits in visits_of_task.items():
            monitor = config.monitors[task.monitor]
            reports = {report.place: report for report in reports_of_up(task, self._health, now)}
            is_checked = bool(self._health.reports.get(task))
            for visit in visits:
                key = task.address, task.monitor, task.ip, visit.location
                last = self._aimed_at(visit, former_reads.get(key), now)
                report = reports.get(visit.location)
                if report and (response := _response_in(report, monitor, last)):
                    if visit in faults.obstacles or faults.results.get(visit) != response:
                        age = now - last.report.checked + (last.report.latency or 0.0) if last.report else inf
                        reading.results[visit] = response, age
                    last = _LastRead(visit, monitor, report, response)
                elif is_checked and not report and (visit not in faults.obstacles or faults.has_fault(visit)):
                    reading.silent[visit] = [Response.of_pass(monitor, other.reason) for other in reports.values()]
                self._last_read[key] = last
        return reading

    def _aimed_at(self, visit: Visit, last: _LastRead | None, now: float) -> _LastRead:
        if last is None:
            return _LastRead(visit)
        if last.visit is visit or (last.visit.request, last.visit.page) == (visit.request, visit.page):
            return last
        delay = 0.0 if visit.location == self._record.location else AGENT_DELAY
        return _LastRead(visit, response=last.response, changed_at=now + delay)


def _response_in(report: Report, monitor: Monitor, last: _LastRead) -> Response | None:
    """None if the check has failed, or may have been for the former request. A new symptom shows that it was not."""
    if report is last.report and monitor is last.monitor:
        return last.response
    response = Response.of_pass(monitor, report.reason)
    if response is None or report.checked > last.changed_at:
        return response
    former_symptoms = last.response.symptoms if last.response else {}
    return response if response.symptoms.items() - former_symptoms.items() else None
