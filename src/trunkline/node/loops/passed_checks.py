"""Reports servers that pass their checks with a certificate that has expired, expires soon, or is refused by browsers.

Such a server stays in answers, because the others may have the same certificate.
"""

from __future__ import annotations

import asyncio
from collections.abc import Iterable, Set
from functools import cache, partial
from math import inf
from typing import NamedTuple

from trunkline.documents.config import Config
from trunkline.health.health_state import HealthState
from trunkline.health.observation import Report, Task
from trunkline.health.web.name_faults import CERTIFICATE_TYPES
from trunkline.health.web.response import Response
from trunkline.health.web.unexpected_status import reports_of_up
from trunkline.health.web.visits import Visit
from trunkline.node.loops.loop import WATCH_CPU_SHARE, Loop, Now, Outcome, watch_slowdown
from trunkline.node.name_record import NameRecord
from trunkline.reasons.reason import Reason
from trunkline.runtime.threads import MAX_OBJECTS_IN_LOOP, off_loop

AGENT_DELAY = 2.0
"""Seconds after a change for which another location may still check the former machine."""

_NO_REPORT = Reason("no_passed_check")


class _Target(NamedTuple):
    """What a task asks for. Its reports up to `changed_at` may be about what it asked for before, and had `flaws`."""

    request: object
    changed_at: float = -inf
    flaws: tuple[Reason, ...] = ()


class _Reading(NamedTuple):
    """`silent` has the visits whose location does not find the server up, each with whether another sees no flaw."""

    results: dict[Visit, Response]
    silent: dict[Visit, bool]


class PassedCheckWatch(Loop):
    """The warning, the expiry and a refusal are three problems, so that each has its own alert. They include the
    certificates of shared names."""

    name = "server_certificates"
    interval = 5.0
    max_cpu_share = WATCH_CPU_SHARE

    def __init__(self, health: HealthState, record: NameRecord) -> None:
        super().__init__()
        self._health = health
        self._record = record
        self._targets: dict[tuple[str, ...], _Target] = {}
        self._accepted_at = record.faults.baselines.accepted_at

    async def step(self, now: Now) -> Outcome:
        """Reads the certificates from the latest reports."""
        await self._record.follow(now)
        faults = self._record.faults
        visits = faults.server_of
        open_names = {visit.name for visit, _ in (*faults.faults, *faults.ending)}
        if self._accepted_at != faults.baselines.accepted_at:
            self._accepted_at = faults.baselines.accepted_at
            open_names = set(faults.visits_of_name)
        self.slowdown = watch_slowdown(len(self._health.reports))
        reading = await off_loop(partial(self._read, visits, open_names, self._record.config, now.wall), len(visits))
        for count, (visit, result) in enumerate(reading.results.items(), start=1):
            if count % MAX_OBJECTS_IN_LOOP == 0:
                await asyncio.sleep(0)  # lets health checks run
            if visit in faults.server_of:
                faults.record(visit, result, now.monotonic)
        for visit, is_flawless_elsewhere in reading.silent.items():
            faults.obstacles[visit] = _NO_REPORT
            if is_flawless_elsewhere:
                faults.give_up(visit, now.monotonic)
        return Outcome(findings=await self._record.findings(CERTIFICATE_TYPES, now))

    def _read(self, visits: Iterable[Visit], open_names: Set[str], config: Config, now: float) -> _Reading:
        """Leaves out what is known already, except for the `open_names`. It may run in a thread."""
        faults = self._record.faults
        reports_on = cache(partial(self._reports_on, now))
        reading = _Reading({}, {})
        former_targets = self._targets
        self._targets = {}
        for visit in (visit for visit in visits if not visit.domain):
            key = visit.task.address, visit.task.monitor, visit.task.ip, visit.location
            target = former_targets.get(key) or _Target(visit.request)
            if target.request != visit.request:
                delay = 0.0 if visit.location == self._record.location else AGENT_DELAY
                target = _Target(visit.request, now + delay, target.flaws)
            monitor = config.monitors[visit.task.monitor]
            reports = reports_on(visit.task)
            report = reports.get(visit.location)
            if report and (result := Response.of_pass(monitor, report.reason)) and _is_about(target, report, result):
                target = _Target(visit.request, flaws=result.flaws)
                known = None if visit in faults.obstacles else faults.results.get(visit)
                if visit.name in open_names or known != result:
                    reading.results[visit] = result
            elif reports and not report and (visit.name in open_names or visit not in faults.obstacles):
                others = filter(None, (Response.of_pass(monitor, other.reason) for other in reports.values()))
                reading.silent[visit] = any(not other.flaws for other in others)
            self._targets[key] = target
        return reading

    def _reports_on(self, now: float, task: Task) -> dict[str, Report]:
        return {report.place: report for report in reports_of_up(task, self._health, now)}


def _is_about(target: _Target, report: Report, result: Response) -> bool:
    return report.checked > target.changed_at or any(flaw not in target.flaws for flaw in result.flaws)
