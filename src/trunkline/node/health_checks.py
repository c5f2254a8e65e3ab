"""Runs the health checks of this location, and collects the reports and verdicts of all locations."""

from __future__ import annotations

import time
from collections.abc import Callable, Collection, Iterable, Mapping
from dataclasses import replace
from typing import NamedTuple

from trunkline.documents.config import Config, count_changes
from trunkline.documents.failover_time import lasts
from trunkline.health.address_status import checked_endpoints
from trunkline.health.health_state import ExpectedTask, HealthState
from trunkline.health.observation import Report, Task
from trunkline.probes.assignment import Assignment, assignments_of, changed_checks, expected_of
from trunkline.probes.prober import Prober
from trunkline.probes.scheduler import MAX_CONCURRENT_CHECKS, CheckScheduler, Tallies
from trunkline.results.checks import TaskState
from trunkline.runtime.threads import off_loop

MIN_CLOCK_STEP = 0.5
"""A jump of the clock counts only if it is larger than this many seconds."""


class _ChangedTasks(NamedTuple):
    """New tasks. They replace the tasks in `former`, or all tasks if `former` is None."""

    former: Mapping[Task, ExpectedTask] | None
    expected: Mapping[Task, ExpectedTask]
    assignments: Mapping[Task, Assignment]


def _compare(before: Config | None, after: Config, location: str) -> _ChangedTasks:
    names = changed_checks(before, after) if before else None
    former = expected_of(before, location, names) if before else None
    return _ChangedTasks(former, expected_of(after, location, names), assignments_of(after, location, names))


class HealthChecks:
    """The checks of one `location`. `changed` are the addresses whose verdicts changed since the last publication.

    `reported` is called after each report. `listeners` receive all reports.
    """

    def __init__(
        self, prober: Prober, location: str, reported: Callable[[], None], at_once: int = MAX_CONCURRENT_CHECKS
    ) -> None:
        self.health = HealthState()
        self.changed: set[str] = set()
        self.scheduler = CheckScheduler(prober, location, self._take_own, at_once=at_once)
        self.listeners: list[Callable[[Collection[Report]], None]] = []
        self._reported = reported
        self.location = location
        self._clock_offset = time.time() - time.monotonic()
        self._loaded_reports: tuple[Report, ...] = ()
        self._assigned: Config | None = None

    def load(self, tallies: Tallies, reports: tuple[Report, ...]) -> None:
        """Loads the saved state of an earlier process: its checks, and the reports of other locations."""
        self.scheduler.load(tallies)
        self._loaded_reports = reports

    def begin(self, config: Config) -> None:
        """Starts the checks. The loaded verdicts count until each task has been checked."""
        self.assign(config)
        self.take(self.scheduler.last_reports())
        self.take(self._earlier_reports(config))
        self.health.expect_first_results()

    def assign(self, config: Config) -> None:
        """Updates the checks to these documents, and removes the reports on tasks that no longer exist."""
        if config is not self._assigned:
            self._use(config, _compare(self._assigned, config, self.location))

    async def follow(self, config: Config) -> None:
        """Does what `assign` does, but compares many documents in a thread. Only one caller may use it at a time."""
        before = self._assigned
        if before is None:
            self.assign(config)
        elif config is not before:
            compared = await off_loop(lambda: _compare(before, config, self.location), count_changes(before, config))
            self._use(config, compared)

    def _use(self, config: Config, tasks: _ChangedTasks) -> None:
        self._assigned = config
        _, changed = self.health.expect(tasks.expected, time.time(), tasks.former)
        self.changed |= changed
        self.scheduler.assign(self._down_first(tasks.assignments), tasks.former)

    def take(self, reports: Iterable[Report], *, pass_on: bool = True) -> None:
        """Adds reports of any location."""
        reports = tuple(reports)
        self.changed |= self.health.add_reports(reports, self.now())
        if pass_on:
            for listener in self.listeners:
                listener(reports)
        self._reported()

    def now(self) -> float:
        """The time in seconds since the epoch. If the clock was set, the times in the reports are adjusted first."""
        now = time.time()
        offset = now - time.monotonic()
        step = offset - self._clock_offset
        if abs(step) > MIN_CLOCK_STEP:
            self.health.follow_clock(step)
            self._clock_offset = offset
        return now

    def take_changed(self) -> set[str]:
        """Returns and clears `changed`."""
        changed = self.changed
        self.changed = set()
        return changed

    def state_of(self, names: Collection[str]) -> tuple[Tallies, tuple[Report, ...]]:
        """The state of this node's checks of these addresses, and the reports of other locations on them."""
        config = self._assigned or Config()
        addresses = [config.addresses[name] for name in names if name in config.addresses]
        endpoints: dict[Task, str] = {}
        for address in addresses:
            endpoints |= checked_endpoints(address, config)
        tallies = {}
        for task, endpoint in endpoints.items():
            if tally := self.scheduler.tally_of(task, endpoint):
                tallies[task, endpoint] = tally
        return tallies, self.health.reports_of_others(self.location, endpoints)

    async def _take_own(self, report: Report) -> None:
        self.take([report])

    def _down_first(self, assignments: Mapping[Task, Assignment]) -> Mapping[Task, Assignment]:
        """Orders the assignments so that servers that were down are checked first: they may have recovered."""

        def is_up(task: Task) -> bool:
            tally = self.scheduler.tally_of(task, assignments[task].endpoint)
            return tally is None or tally.state is not TaskState.ALERT

        return {task: assignments[task] for task in sorted(assignments, key=is_up)}

    def _earlier_reports(self, config: Config) -> list[Report]:
        """The loaded reports of other locations, with new expiry times.

        Without these reports, the first location to report after a start would decide alone. A report that had expired
        before the last check of its task stays expired: its location was silent.
        """
        loaded = self._loaded_reports
        self._loaded_reports = ()
        check_times = [(task, tally.checked) for (task, _), tally in self.scheduler.tallies.items()]
        check_times += [(report.task, report.checked) for report in loaded]
        last_check: dict[Task, float] = {}
        for task, checked in check_times:
            last_check[task] = max(checked, last_check.get(task, 0.0))
        now = time.time()
        reports = []
        for report in loaded:
            if monitor := config.monitors.get(report.task.monitor):
                was_silent = report.expires < last_check[report.task]
                expires = min(report.expires, now) if was_silent else now + lasts(monitor)
                reports.append(replace(report, expires=expires))
        return reports
