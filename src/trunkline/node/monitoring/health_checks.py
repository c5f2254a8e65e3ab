"""Runs the health checks of this location, and collects the reports and verdicts of all locations."""

import asyncio
import time
from collections.abc import Callable, Collection, Iterable, Iterator, Mapping
from functools import partial
from math import inf
from typing import NamedTuple

from trunkline.checks.prober import Prober
from trunkline.checks.scheduler import MAX_CONCURRENT_CHECKS, CheckScheduler, OwnLimit, Tallies
from trunkline.documents.config import Config, count_changes
from trunkline.health.address_status import checked_endpoints, endpoint_of, tasks_of
from trunkline.health.assignment import Assignment, addresses_with_changed_checks, assignments_of, expected_of
from trunkline.health.health_state import ExpectedTask, HealthState
from trunkline.health.lookup import HostNews
from trunkline.health.observation import Report, Task
from trunkline.health.receipt import Receipt
from trunkline.health.recent import Recent, is_taken_out
from trunkline.health.resolution import NOTHING_RESOLVED, Resolutions
from trunkline.health.settling import BACKLOG, settles_at
from trunkline.health.steadiness import OUTAGE_ROW
from trunkline.health.takeover import Takeovers
from trunkline.health.verdict import UNKNOWN, Verdict
from trunkline.results.checks import TaskState
from trunkline.runtime.clock_steps import ClockSteps
from trunkline.runtime.observers import Observers
from trunkline.runtime.threads import off_loop

REVIEW_GAP = 0.05
"""The shortest time in seconds between two reviews of verdicts. A lost location makes thousands of them due."""


News = Report | HostNews | Receipt
"""What nodes pass on to each other: reports of health checks, and results of host lookups."""


class _ChangedTasks(NamedTuple):
    """A change of the health tasks."""

    former: Mapping[Task, ExpectedTask] | None
    """The tasks that are replaced. None means that all tasks are replaced."""
    expected: Mapping[Task, ExpectedTask]
    """The new tasks on which reports are expected, from any location."""
    assignments: Mapping[Task, Assignment]
    """The new tasks that this location runs."""


class _Basis(NamedTuple):
    """The documents and resolutions that the health tasks are derived from."""

    config: Config
    resolutions: Resolutions


def _compare(before: _Basis | None, after: _Basis, location: str) -> _ChangedTasks:
    """The tasks of the addresses that differ between `before` and `after`; all tasks if `before` is None."""
    address_names = None
    former = None
    if before:
        address_names = set(addresses_with_changed_checks(before.config, after.config))
        address_names.update(_addresses_with_changed_ips(before, after))
        former = expected_of(before.config, location, address_names, before.resolutions)
    expected = expected_of(after.config, location, address_names, after.resolutions)
    assignments = assignments_of(after.config, location, address_names, after.resolutions)
    return _ChangedTasks(former, expected, assignments)


def _addresses_with_changed_ips(before: _Basis, after: _Basis) -> list[str]:
    """The names of the monitored addresses whose hosts may have other IP addresses in `after` than in `before`."""
    hosts = after.resolutions.changed_since(before.resolutions)
    return [name for name in after.config.addresses_with(hosts) if after.config.addresses[name].monitors]


class _GuardedRecent(Recent):
    """A report counts even if it cannot be noted for the charts."""

    def __init__(self, observers: Observers) -> None:
        super().__init__()
        self._observers = observers

    def note(self, report: Report) -> None:
        try:  # `guard` would take as long as the note itself
            super().note(report)
        except Exception as error:
            self._observers.note_error("recent_checks", error)
        else:
            self._observers.note_success("recent_checks")


class HealthChecks:
    """Runs the checks of one `location`, and calls `on_report` whenever reports were added."""

    def __init__(
        self,
        prober: Prober,
        location: str,
        on_report: Callable[[], None],
        max_concurrent_checks: int = MAX_CONCURRENT_CHECKS,
        on_clock_jump: Callable[[float], None] = lambda step: None,
        observers: Observers | None = None,
        is_own_limit: OwnLimit = lambda address, now: False,
    ) -> None:
        self._observers = observers or Observers()
        self.health = HealthState(location)
        self.health.recent = _GuardedRecent(self._observers)
        self.changed: set[str] = set()
        """The names of the addresses whose verdicts have changed since the last publication."""
        self._settling: dict[str, float] = {}
        """Those of them that wait for further locations, and until when."""
        self._settled: dict[Task, Verdict] = {}
        """The verdicts that were published since this node is behind."""
        self.scheduler = CheckScheduler(
            prober, location, self._take_own, at_once=max_concurrent_checks, is_own_limit=is_own_limit
        )
        self.listeners: list[Callable[[Collection[News], str, float], None]] = []
        """The functions that receive the reports and lookup results that this node passes on; see `pass_on`."""
        self._on_report = on_report
        self.location = location
        self._clock_steps = ClockSteps()
        self._loaded_tallies: Tallies = {}
        self._loaded_reports: tuple[Report, ...] = ()
        self._assigned: _Basis | None = None
        self._review_timer: asyncio.TimerHandle | None = None
        self._review_at = inf
        self._on_clock_jump = on_clock_jump
        """A function that is called with the seconds by which the clock has jumped."""

    def load(self, tallies: Tallies, reports: tuple[Report, ...]) -> None:
        """Loads the saved state of an earlier process: its checks, and the reports of other locations."""
        self._loaded_tallies = tallies
        self._loaded_reports = reports

    def forget_failures(self, addresses: Collection[str]) -> set[str]:
        """Drops the loaded state of those `addresses` that some location had found down, and returns their names. Call
        it before `begin`."""
        tallies = self._loaded_tallies
        reports = self._loaded_reports
        failed = {task.address for (task, _), tally in tallies.items() if tally.state is TaskState.ALERT}
        failed.update(report.task.address for report in reports if report.state is TaskState.ALERT)
        forgotten = failed.intersection(addresses)
        self._loaded_tallies = {key: tally for key, tally in tallies.items() if key[0].address not in forgotten}
        self._loaded_reports = tuple(report for report in reports if report.task.address not in forgotten)
        return forgotten

    def begin(self, config: Config, resolutions: Resolutions = NOTHING_RESOLVED) -> None:
        """Starts the checks. The loaded verdicts count until each task has been checked."""
        self.scheduler.load(self._loaded_tallies)
        self._loaded_tallies = {}
        self.assign(config, resolutions)
        self.health.restore([*self.scheduler.last_reports(), *self._loaded_reports], self.now())
        self._loaded_reports = ()
        self._plan_review()

    @property
    def resolutions(self) -> Resolutions:
        """The resolutions whose IP addresses are being checked."""
        return self._assigned.resolutions if self._assigned else NOTHING_RESOLVED

    def assign(self, config: Config, resolutions: Resolutions = NOTHING_RESOLVED) -> None:
        """Makes the checks match these documents and resolutions, and removes the reports on former tasks."""
        basis = _Basis(config, resolutions)
        if not self._is_assigned(basis):
            self._use(basis, _compare(self._assigned, basis, self.location))

    async def assign_async(self, config: Config, resolutions: Resolutions = NOTHING_RESOLVED) -> None:
        """Makes the checks match these documents and resolutions. Only one call may run at a time.

        If many documents have changed, they are compared in a thread.
        """
        before = self._assigned
        after = _Basis(config, resolutions)
        if before is None or before.config is config:
            self.assign(config, resolutions)
        else:
            change_count = count_changes(before.config, config)
            tasks = await off_loop(partial(_compare, before, after, self.location), change_count)
            self._use(after, tasks)

    def use_resolutions(self, resolutions: Resolutions) -> None:
        """Makes the checks match new resolutions, while the documents stay the same."""
        if self._assigned:
            self.assign(self._assigned.config, resolutions)

    def _is_assigned(self, basis: _Basis) -> bool:
        assigned = self._assigned
        return assigned is not None and assigned.config is basis.config and assigned.resolutions is basis.resolutions

    def _use(self, basis: _Basis, tasks: _ChangedTasks) -> None:
        is_edit = self._assigned is not None and self._assigned.config is not basis.config
        self._assigned = basis
        self.health.recent.config = basis.config
        self.scheduler.evidence.takeovers_of = Takeovers(basis.config).of
        self._settling.clear()
        self._settled.clear()
        _, changed = self.health.expect(tasks.expected, self.now(), tasks.former)
        self.changed |= changed
        self.scheduler.assign(self._down_first(tasks.assignments), tasks.former)
        former_requests = {expected.request for expected in (tasks.former or {}).values()}
        for task, assignment in tasks.assignments.items() if is_edit and former_requests else ():
            if tasks.expected[task].request not in former_requests:  # the former check may have been wrong
                self.scheduler.excuse_failures(task, assignment.endpoint)

    def take(self, reports: Iterable[Report], *, pass_on: bool = True) -> None:
        """Adds reports of any location."""
        reports = tuple(reports)
        now = self.now()
        if pass_on:
            self.pass_on(reports, delay=self.health.relay_delay(reports, now))
        self.changed |= self.health.add_reports(reports, now)
        for report in reports if self._settling else ():
            self._settling.pop(report.task.address, None)
        self._plan_review()
        self._on_report()

    def pass_on(self, news: Collection[News], sender: str = "", delay: float = 0.0) -> None:
        """Gives news to all `listeners`. `sender` is the node that has relayed them, and so does not need them.
        They may wait `delay` seconds for other news."""
        for listener in self.listeners:
            with self._observers.guard("relay"):
                listener(news, sender, delay)

    def now(self) -> float:
        """The time in seconds since the epoch. If the clock has jumped, the times in all reports are shifted first."""
        if step := self._clock_steps.take():
            self.health.follow_clock(step)
            self._settling.clear()
            self._on_clock_jump(step)
        return time.time()

    @property
    def is_settling(self) -> bool:
        return bool(self._settling)

    @property
    def has_news(self) -> bool:
        """Whether some of the `changed` addresses may have to be published now."""
        return len(self.changed) > len(self._settling)

    def pop_changed_addresses(self, *, may_settle: bool) -> set[str]:
        """Takes the addresses to publish from `changed`: all, unless this node is behind. See `health.settling`."""
        if may_settle and self._assigned and len(self.changed) >= BACKLOG:
            now = self.now()
            for name in self.changed.difference(self._settling):
                self._let_settle(name, self._assigned, now)
        else:
            self._settling.clear()
            self._settled.clear()
        due = self.changed.difference(self._settling)
        self.changed -= due
        return due

    def _let_settle(self, name: str, basis: _Basis, now: float) -> None:
        """Adds an address to those that wait, if all its tasks allow that."""
        address = basis.config.addresses.get(name)
        tasks = tasks_of(address, basis.config, basis.resolutions) if address else ()
        verdicts = {task: self.health.verdicts.get(task, UNKNOWN) for task in tasks}
        times = []
        for task, verdict in verdicts.items():
            reports = [report for report in self.health.reports.get(task, {}).values() if report.expires > now]
            monitor = basis.config.monitors[task.monitor]
            published = self._settled.get(task, UNKNOWN)
            times.append(settles_at(verdict, published, reports, monitor, self.health.last_contact))
        until = min(times, default=now)
        if until > now:
            self._settling[name] = until
            self._plan_review(until)
        else:
            self._settled |= verdicts

    def counted_reports(self, address: str, config: Config) -> Iterator[Report]:
        """The reports on an address that count now. May be called from another thread.

        For a flattened address they are about the IP addresses that are being checked. Those of a newer lookup have
        no reports until they are assigned.
        """
        now = time.time()
        for task in tasks_of(config.addresses[address], config, self.resolutions):
            yield from (report for report, is_counted in self.health.reports_on(task, now) if is_counted)

    def state_of(self, names: Collection[str]) -> tuple[Tallies, tuple[Report, ...]]:
        """For the addresses with these names: the tallies of this node's checks, and the reports of other locations."""
        config = self._assigned.config if self._assigned else Config()
        addresses = [config.addresses[name] for name in names if name in config.addresses]
        endpoints: dict[Task, str] = {}
        for address in addresses:
            endpoints |= checked_endpoints(address, config, self.resolutions)
        tallies = {}
        for task, endpoint in endpoints.items():
            if tally := self.scheduler.tally_of(task, endpoint):
                tallies[task, endpoint] = tally
        return tallies, self.health.reports_of_others(self.location, endpoints)

    async def _take_own(self, report: Report) -> None:
        self.take([report])
        config = self.health.recent.config
        if is_taken_out(report.task.address, config) and (endpoint := endpoint_of(report.task, config)):
            self.scheduler.excuse_failures(
                report.task, endpoint, at_least=OUTAGE_ROW
            )  # a restart, and no half-dead release

    def _plan_review(self, latest: float = inf) -> None:
        """Sets a timer for the moment at which a lost location stops counting: no report announces that."""
        review_at = min(self.health.review_at, latest)
        if review_at >= self._review_at:
            return
        if self._review_timer:
            self._review_timer.cancel()
        self._review_at = review_at
        delay = max(self._review_at - time.time(), REVIEW_GAP)
        self._review_timer = asyncio.get_running_loop().call_later(delay, self._review)

    def _review(self) -> None:
        self._review_at = inf
        now = self.now()
        rejudged = self.health.review(now)
        self.changed |= rejudged
        overdue = sorted((until, name) for name, until in self._settling.items() if until <= now)
        # Only some in each turn: on an overloaded node, the awaited reports have arrived, and must be read first.
        released = overdue[: max(BACKLOG, len(overdue) // 4)]
        for name in rejudged.union(name for _, name in released):
            self._settling.pop(name, None)
        self._plan_review(min(self._settling.values(), default=inf))
        self._on_report()

    def _down_first(self, assignments: Mapping[Task, Assignment]) -> Mapping[Task, Assignment]:
        """Orders the assignments so that servers that were down are checked first: they may have recovered."""

        def is_up(task: Task) -> bool:
            tally = self.scheduler.tally_of(task, assignments[task].endpoint)
            return tally is None or tally.state is not TaskState.ALERT

        return {task: assignments[task] for task in sorted(assignments, key=is_up)}
