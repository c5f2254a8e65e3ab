"""Runs every health task (a monitor on an address) at its interval, counts failures in a row, and reports after each
check."""

from __future__ import annotations

import asyncio
import random
import time
from collections.abc import AsyncIterator, Awaitable, Callable, Collection, Iterable, Iterator, Mapping
from contextlib import asynccontextmanager, contextmanager
from dataclasses import dataclass, replace
from functools import partial
from math import inf

from trunkline.checks.check_queue import CheckQueue, Tick, Turn, phase
from trunkline.checks.check_slots import CheckSlots, Lane, Pace
from trunkline.checks.prober import Prober
from trunkline.checks.searches import search_lateness
from trunkline.documents.failover_time import lasts
from trunkline.documents.monitors.monitor import Monitor
from trunkline.errors import CannotProbe
from trunkline.health.assignment import Assignment
from trunkline.health.observation import Report, Task, predecessors
from trunkline.health.tally import Rules, Tally
from trunkline.reasons.reason import Reason, reason_of
from trunkline.results.checks import TaskState
from trunkline.runtime.logs import log

MAX_CONCURRENT_CHECKS = 512
"""Maximum number of simultaneous checks. Each needs a socket, and a process has 1,024 file descriptors by default."""

OVERLOAD_DELAY = 1.0
"""A check that begins this many seconds late shows that the process is overloaded; see `rules_of`."""

FIRST_ROUND_GAP = 1.0
"""Seconds between the checks of a task that has no result yet, so that a node can start soon."""

TIMER_ROUNDING = 0.0005
"""Seconds that are added to each timer. uvloop rounds to milliseconds, so a timer may fire this much too early."""

SECONDS_PER_EXTRA_START = 0.0005
"""Each iteration of the event loop starts one check, plus one more for each period of this length that the iteration
took. This keeps checks on time while other threads compute, which makes an iteration take milliseconds."""

MAX_STARTED = 64
"""The maximum number of checks that are started in one iteration of the event loop."""

Tallies = Mapping[tuple[Task, str], Tally]
"""The state of the checks, by task and endpoint."""


@dataclass(slots=True, eq=False)
class _Check:
    """An assigned task, with its schedule."""

    task: Task
    assignment: Assignment
    rules: Rules
    tick: Tick
    """The time of the next check."""
    gap: float
    """The seconds from the next check to the check after it."""
    turn: Turn
    """The priority of the next check."""
    running: asyncio.Task[None] | None = None
    """The check that is running now, if any."""
    removed: bool = False
    load: str | None = None
    """The most recent load that the server has reported."""
    pace: Pace = Pace.UNKNOWN

    @property
    def lane(self) -> Lane:
        """The checks with which the next check shares its part of the slots."""
        return Lane(self.task.monitor, self.pace)


class CheckScheduler:
    """Runs the checks of one location, at most `at_once` at the same time.

    `report` is awaited with the new report after each check. `late` is called when a check begins, with its task and
    the seconds since it was due. `chance` returns a random number from 0 to 1 for the jitter.
    """

    def __init__(
        self,
        prober: Prober,
        location: str,
        report: Callable[[Report], Awaitable[None]],
        *,
        at_once: int = MAX_CONCURRENT_CHECKS,
        chance: Callable[[], float] = random.random,
        late: Callable[[Task, float], object] = lambda task, seconds: None,
    ) -> None:
        self.late = late
        self._prober = prober
        self._location = location
        self._report = report
        self._chance = chance
        self._slots: CheckSlots[_Check] = CheckSlots(at_once)
        self._assigned: dict[Task, _Check] = {}
        self._queue: CheckQueue[_Check] = CheckQueue()
        self._next_start: asyncio.Handle | None = None
        self._starts_at = inf
        self._planned_at = 0.0
        self._tallies: dict[tuple[Task, str], Tally] = {}  # by task and endpoint
        self._remembered: set[tuple[Task, str]] = set()
        """The keys of `_tallies` whose state is from an earlier process, or from before this process was suspended."""
        self._unable: dict[Task, str] = {}

    @property
    def tallies(self) -> Tallies:
        """The current state of all checks."""
        return dict(self._tallies)

    @property
    def endpoints(self) -> Mapping[Task, str]:
        """The endpoint of each assigned task."""
        return {task: check.assignment.endpoint for task, check in self._assigned.items()}

    @property
    def unable(self) -> Mapping[Task, str]:
        """The tasks whose last check was not possible, with the cause; see CannotProbe."""
        return self._unable

    @property
    def lateness(self) -> float:
        """For how many seconds the check that is most overdue has waited: for its start, or for a pattern search."""
        waits_since = min(self._slots.held_since, self._queue.next_repetition_due)
        return max(0.0, time.monotonic() - waits_since, search_lateness())

    def tally_of(self, task: Task, endpoint: str) -> Tally | None:
        """The current state of a task; None before its first check."""
        return self._tallies.get((task, endpoint))

    def load(self, tallies: Tallies) -> None:
        """Continues with the state of an earlier process."""
        confirmed = self._tallies.keys() - self._remembered
        self._tallies = dict(tallies)
        self._remembered = tallies.keys() - confirmed

    def last_reports(self) -> list[Report]:
        """Reports with the loaded state of the assigned tasks. They are already expired: each expires at the time of
        its task's last check."""
        now = time.time()
        reports = []
        for task, endpoint in self.endpoints.items():
            if tally := self.tally_of(task, endpoint):
                expires = min(tally.checked, now)
                reports.append(Report(task, self._location, tally.state, tally.reason, tally.since, expires))
        return reports

    @asynccontextmanager
    async def running(self) -> AsyncIterator[None]:
        """Runs checks while the context is open. The context raises any internal error of the scheduler."""
        async with asyncio.TaskGroup() as self._group:
            try:
                yield
            finally:
                self._remove(self._assigned)
                self._plan_start(inf)

    def assign(self, assignments: Mapping[Task, Assignment], in_place_of: Iterable[Task] | None = None) -> None:
        """Sets the tasks to run. They replace the tasks in `in_place_of`, or all tasks if that is None. Call this only
        inside the context `running`.

        Tasks that did not change are not restarted. If only the monitor of a task changed, its state is kept, so an
        address that was down stays down until a check succeeds.
        """
        replaced = self._assigned.keys() if in_place_of is None else self._assigned.keys() & set(in_place_of)
        for task, predecessor in self._predecessors(assignments, replaced).items():
            endpoint = assignments[task].endpoint
            if tally := self.tally_of(predecessor, endpoint):
                self._tallies[task, endpoint] = tally
        self._remove_changed(assignments, replaced)
        if in_place_of is None:  # remove loaded states of tasks that no longer exist
            needed = {(task, assignment.endpoint) for task, assignment in assignments.items()}
            self._tallies = {key: tally for key, tally in self._tallies.items() if key in needed}
        now = time.monotonic()  # one time for all tasks, so that each is checked once before any is checked again
        turn = Turn.REPEATS if in_place_of is None else Turn.NEW
        for task, assignment in assignments.items():
            if task not in self._assigned:
                self._add(task, assignment, now, turn)

    @contextmanager
    def without_new_tasks(self) -> Iterator[None]:
        """Postpones the first checks of newly added tasks until the context ends.

        Thousands of such checks would delay the publication of their documents.
        """
        self._queue.holds_new = True
        try:
            yield
        finally:
            self._queue.holds_new = False
            self._plan_next_start()

    def _predecessors(self, assignments: Mapping[Task, Assignment], replaced: Collection[Task]) -> dict[Task, Task]:
        """Maps new tasks to the existing tasks whose state they take over; see health.observation.predecessors."""
        new = {task: assignment.request(task) for task, assignment in assignments.items() if task not in self._assigned}
        existing = ((task, check.assignment.request(task)) for task, check in self._assigned.items())
        deleted = [task for task in replaced if task not in assignments]
        return predecessors(new, existing, deleted)

    def _remove_changed(self, assignments: Mapping[Task, Assignment], replaced: Collection[Task]) -> None:
        """Removes the replaced tasks that are changed or deleted. A task's state is kept only if its endpoint stays."""
        changed = [task for task in replaced if assignments.get(task) != self._assigned[task].assignment]
        for task in changed:
            endpoint = self._assigned[task].assignment.endpoint
            new_assignment = assignments.get(task)
            if new_assignment is None or new_assignment.endpoint != endpoint:
                self._tallies.pop((task, endpoint), None)
        self._remove(changed)

    def _add(self, task: Task, assignment: Assignment, now: float, turn: Turn) -> None:
        monitor = assignment.monitor
        gap = monitor.interval * phase(task, self._location)  # spreads the second checks of new tasks over the interval
        check = _Check(task, assignment, rules_of(monitor), Tick(now, now), gap, turn)
        self._assigned[task] = check
        self._enqueue(check, now)

    def _remove(self, tasks: Iterable[Task]) -> None:
        for task in tuple(tasks):
            check = self._assigned.pop(task)
            check.removed = True
            self._unable.pop(task, None)
            if check.running:
                check.running.cancel()

    def _enqueue(self, check: _Check, now: float) -> None:
        due = max(check.tick.begins, now)  # a check is not late while the previous one of its task still runs
        self._queue.put(check, due, check.turn)
        if due < self._starts_at and self._slots.free:
            self._plan_start(due)

    def _plan_next_start(self) -> None:
        if self._slots.can_resume:
            self._plan_start(time.monotonic())
        else:
            self._plan_start(self._queue.next_due if self._slots.free else inf)

    def _plan_start(self, at: float) -> None:
        if self._next_start:
            self._next_start.cancel()
        self._next_start = None
        self._starts_at = at
        self._planned_at = time.monotonic()
        if at < inf:
            loop = asyncio.get_running_loop()
            delay = at - self._planned_at
            if delay > 0:
                self._next_start = loop.call_later(delay + TIMER_ROUNDING, self._start)
            else:
                self._next_start = loop.call_soon(self._start)

    def _start(self) -> None:
        """Starts one check in each iteration of the event loop, and a few more if the iteration took long.

        If hundreds of checks started at once, each would wait for the others, and its server would seem to be slow.
        """
        now = time.monotonic()
        iteration_seconds = now - max(self._planned_at, self._starts_at)
        extra_starts = int(iteration_seconds / SECONDS_PER_EXTRA_START)
        for _ in range(min(self._slots.free, 1 + extra_starts, MAX_STARTED)):
            check = self._slots.resume() or self._queue.take(now)
            if check and not check.removed:
                self._begin_or_hold(check, now)
        self._plan_next_start()

    def _begin_or_hold(self, check: _Check, now: float) -> None:
        lane = check.lane
        if self._slots.has_room(lane):
            self._slots.occupy(lane)
            check.running = self._group.create_task(self._run(check))
            check.running.add_done_callback(partial(self._release, lane))  # also if it is cancelled before it runs
        else:
            self._slots.hold(check, lane, now)

    def _release(self, lane: Lane, _: asyncio.Task[None]) -> None:
        was_full = not self._slots.free
        self._slots.release(lane)
        if was_full or (self._starts_at > time.monotonic() and self._slots.can_resume):
            self._plan_next_start()

    async def _run(self, check: _Check) -> None:
        """Runs one check, reports its result and schedules the next one."""
        monitor = check.assignment.monitor
        began = time.monotonic()
        waited = began - check.tick.begins
        self.late(check.task, waited)
        rules = rules_of(monitor, waited) if waited > OVERLOAD_DELAY else check.rules
        report = await self._check(check, rules)
        check.pace = _pace_after(check, report, time.monotonic() - began)
        await self._report(report)
        check.running = None
        undecided = report.state is TaskState.NO_DATA and not report.unable
        step = min(check.gap, FIRST_ROUND_GAP) if undecided else check.gap
        now = time.monotonic()
        check.tick = check.tick.next(step, monitor.interval, now, self._chance())
        if monitor.retry_interval is not None and check.turn is Turn.CONFIRMS and not report.unable:
            failed_at = min(now, began + monitor.timeout)  # a later test of the references is part of the pause
            check.tick = check.tick.no_later_than(failed_at + monitor.retry_interval)
        check.gap = monitor.interval
        self._enqueue(check, now)

    async def _check(self, check: _Check, rules: Rules) -> Report:
        task = check.task
        monitor = check.assignment.monitor
        endpoint = check.assignment.endpoint
        tally = self._tallies.get((task, endpoint), Tally())
        unable = False
        checked = 0.0
        latency = None
        observation = None
        if tally.checked and time.time() - tally.checked > lasts(monitor):
            self._remembered.add((task, endpoint))
        try:
            observation = await self._prober.check(monitor, endpoint, task.port, task.ip)
            checked = time.time()
            latency = observation.latency
            tally = tally.add(observation, rules, checked)
            # After one failure the previous load is kept: a busy server may miss a check just when its load matters.
            if tally.failures != 1:
                check.load = observation.load
            self._unable.pop(task, None)
        except CannotProbe as error:
            self._unable[task] = error.cause
            tally = replace(tally, reason=Reason("cannot_check", cause=reason_of(error)))
            unable = True
        except Exception as error:  # must not stop the other checks
            log.exception(f"internal error in a check of {endpoint}")
            tally = replace(tally, reason=Reason("cannot_check_error", error=repr(error)))
            unable = True
        self._tallies[task, endpoint] = tally
        is_unconfirmed = tally.failures > 0 and tally.state is not TaskState.ALERT
        check.turn = Turn.CONFIRMS if is_unconfirmed else Turn.REPEATS
        if not is_unconfirmed:
            self._remembered.discard((task, endpoint))
        # An old state, which no check has confirmed yet, must not outvote what other locations see now.
        is_old = (task, endpoint) in self._remembered and not unable
        expires = 0.0 if is_old else time.time() + lasts(monitor)
        lateness = self.lateness
        return Report(
            task,
            self._location,
            tally.state,
            tally.reason,
            since=tally.since,
            expires=expires,
            unable=unable,
            checked=checked,
            is_isolated=observation is not None and observation.is_isolated,
            has_references=observation is not None and observation.has_references,
            latency=latency,
            load=check.load,
            late=lateness if lateness > OVERLOAD_DELAY else 0.0,
            retries=monitor.retry_interval is not None,
        )


def _pace_after(check: _Check, report: Report, seconds: float) -> Pace:
    """The pace of a task whose check took these seconds."""
    if seconds < check.assignment.monitor.timeout / 2:
        return Pace.USUAL
    if report.state is TaskState.ALERT:
        return Pace.HANGING_AND_DOWN
    return Pace.HANGING if check.turn is Turn.CONFIRMS else Pace.USUAL


def rules_of(monitor: Monitor, waited: float = 0.0) -> Rules:
    """The rules by which the tally of this monitor counts failures and successes.

    After a long gap between two checks, the count of successes starts again. The time that a check `waited` because
    this process is overloaded does not count towards that gap: otherwise no server could recover on a busy node.
    """
    max_gap = lasts(monitor) + waited
    return Rules(monitor.evaluation_count, monitor.recovery_count, monitor.fail_back_delay, max_gap)
