"""Keeps the reports on every health task, and derives the verdicts from them.

A task is a monitor on an address, and may be run from several locations. Each location reports its results, and the
verdict combines them.
"""

from __future__ import annotations

from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass, replace
from math import inf

from trunkline.health.line_verdicts import LineRules
from trunkline.health.observation import Report, Task, predecessors
from trunkline.health.recent import Recent
from trunkline.health.tally import UNKNOWN, Verdict, counts, judge
from trunkline.reasons.reason import Reason
from trunkline.results.checks import TaskState

CHECK_TIME_TOLERANCE = 0.5
"""Seconds. Reports contain the age of a check, not its time, so the time of the same check may differ this much."""

ReportsByTask = Mapping[Task, Mapping[str, Report]]
"""For each task, the reports by location."""


@dataclass(frozen=True, slots=True)
class ExpectedTask:
    """A task that should be run.

    failure_rate  the percentage of locations that must find the address down
    places        the locations that run the task
    here          whether this location is one of them
    request       the request and its endpoint; tasks with equal ones have the same results
    keeps_tie     whether the verdict stays as it was if the rate is 50 and exactly half of the locations find it down
    by_line       how the locations on each line judge it; None if all locations decide for all clients
    """

    failure_rate: int
    places: frozenset[str]
    here: bool = True
    request: object = None
    keeps_tie: bool = False
    by_line: LineRules | None = None

    def verdict(self, reports: Sequence[Report], before: Verdict, now: float) -> Verdict:
        """The verdict that follows from these reports."""
        tied = before if self.keeps_tie else _DOWN
        verdict = judge(reports, self.failure_rate, now, self.places, tied.state)
        return self.by_line.with_lines(verdict, reports, tied, now) if self.by_line else verdict


_DOWN = Verdict(TaskState.ALERT)


class HealthState:
    """The latest reports by task and location, and the verdict on each task.

    `pending` are the tasks of this location that have not been run yet. `last_contact` is when each location last
    reported, in seconds since the epoch. `recent` are the results of the last checks.
    """

    def __init__(self) -> None:
        self.verdicts: dict[Task, Verdict] = {}
        self.reports: dict[Task, dict[str, Report]] = {}
        self.pending: set[Task] = set()
        self.last_contact: dict[str, float] = {}
        self.recent = Recent()
        self._expected: dict[Task, ExpectedTask] = {}

    @property
    def expected(self) -> Mapping[Task, ExpectedTask]:
        """A copy of the tasks that should be run."""
        return self._expected.copy()

    def expect(
        self, expected: Mapping[Task, ExpectedTask], now: float, in_place_of: Iterable[Task] | None = None
    ) -> tuple[set[Task], set[str]]:
        """Sets the tasks that should be run. They replace the tasks `in_place_of`, or all if that is None.

        Returns the removed tasks, and the addresses whose verdict changed because a task has other locations or another
        failure rate.
        """
        new = {task: one.request for task, one in expected.items() if task not in self._expected}
        replaced = tuple(self._expected) if in_place_of is None else in_place_of
        former = {task: self._expected[task] for task in replaced}
        gone = former.keys() - expected.keys()
        taken_over = predecessors(new, ((task, one.request) for task, one in self._expected.items()), gone)
        for task in gone:
            del self._expected[task]
        self._expected.update(expected)
        here = {task for task, one in expected.items() if one.here}
        self.pending -= former.keys() - here
        self.pending |= here - former.keys()
        for task, was in taken_over.items():
            if was in self.reports:
                self.verdicts[task] = self.verdicts[was]
                self.reports[task] = {place: replace(one, task=task) for place, one in self.reports[was].items()}
        self.recent.forget(gone)
        for task in gone:
            self.verdicts.pop(task, None)
            self.reports.pop(task, None)
        changed = [task for task, one in expected.items() if task in self.reports and former.get(task) != one]
        return gone, {task.address for task in changed if self._judge(task, now)}

    def expect_first_results(self) -> None:
        """Makes every task that this location runs pending. Its current verdict counts until it has a new result."""
        self.pending = {task for task, one in self._expected.items() if one.here}

    def add_reports(self, reports: Iterable[Report], now: float) -> set[str]:
        """Adds reports at `now`, in seconds since the epoch. Returns the addresses whose status may have changed:
        because of a new verdict, or because a location can no longer check them, or can again.

        Reports on tasks that the location does not run are ignored, and those on an earlier check than the one known:
        nodes pass on reports of other locations, and a node that was suspended has only old ones.
        """
        return {report.task.address for report in reports if self._add(report, now)}

    def follow_clock(self, step: float) -> None:
        """The clock was set by so many seconds. Reports end at the same moment as before, or one of a location that is
        silent could count for days, and later ones would seem to be earlier."""
        for places in self.reports.values():
            for place, one in places.items():
                places[place] = replace(one, expires=one.expires + step, checked=one.checked and one.checked + step)

    def predict(self, expected: Mapping[Task, ExpectedTask], now: float) -> Mapping[Task, Verdict]:
        """The verdicts on these tasks if they replaced the current ones; may be called from another thread."""
        known = dict(self.verdicts)
        for task, one in expected.items():
            if task in known and one != self._expected.get(task):
                known[task] = one.verdict(tuple(self.reports.get(task, {}).values()), known[task], now)
        return known | {task: known[was] for task, was in self._predecessors(expected).items() if was in known}

    def unconfirmed(self, expected: Mapping[Task, ExpectedTask]) -> frozenset[Task]:
        """Those of these tasks that would be down only because the present ones are, which send another request or have
        another endpoint; may be called from another thread."""
        known = dict(self.verdicts)
        before = dict(self._expected)
        origin = {**{task: task for task in expected if task in before}, **self._predecessors(expected)}
        return frozenset(
            task
            for task, was in origin.items()
            if known.get(was, UNKNOWN).state is TaskState.ALERT and before[was].request != expected[task].request
        )

    def _predecessors(self, expected: Mapping[Task, ExpectedTask]) -> Mapping[Task, Task]:
        before = dict(self._expected)
        new = {task: one.request for task, one in expected.items() if task not in before}
        requests = ((task, one.request) for task, one in before.items())
        return predecessors(new, requests, before.keys() - expected.keys())

    def reports_of_others(self, here: str, tasks: Iterable[Task] | None = None) -> tuple[Report, ...]:
        """The latest reports of all locations but this one, on these tasks or on all; may be called from another
        thread."""
        found = self.reports.values() if tasks is None else (self.reports.get(task, {}) for task in tasks)
        copied = [tuple(places.values()) for places in tuple(found)]
        return tuple(report for reports in copied for report in reports if report.place != here)

    def verdict_at(self, task: Task, now: float) -> Verdict:
        """The verdict at a time. It can differ from that in `verdicts` because reports have expired since."""
        reports = self.reports.get(task)
        expected = self._expected.get(task)
        if not (reports and expected):
            return UNKNOWN
        return expected.verdict(tuple(reports.values()), self.verdicts.get(task, UNKNOWN), now)

    def verdict_by_line(self, task: Task, rules: LineRules, now: float, assumed: ReportsByTask) -> Verdict:
        """The verdict if the task were judged by line, by its `assumed` reports if it has any. May be called from
        another thread."""
        expected = self._expected.get(task)
        reports = tuple((assumed.get(task) or self.reports.get(task, {})).values())
        before = self.verdicts.get(task, UNKNOWN)
        return replace(expected, by_line=rules).verdict(reports, before, now) if expected else UNKNOWN

    def times(self, task: Task, now: float) -> Mapping[str, float]:
        """The seconds that checks take at each location whose report counts: infinite if they fail or get no response.
        May be called from another thread."""
        reports = (one for one, counted in self.reports_on(task, now) if counted)
        return {one.place: self.recent.time(task, one.place) if one.state is TaskState.OK else inf for one in reports}

    def reports_on(self, task: Task, now: float) -> tuple[tuple[Report, bool], ...]:
        """The latest report of each location on that task, ordered by location, and whether it still counts."""
        expected = self._expected.get(task)
        reports = self.reports.get(task, {})
        places = expected.places if expected else frozenset[str]()
        return tuple((one, counts(one, now, places)) for _, one in sorted(reports.copy().items()))

    def reporting_locations(self, now: float) -> set[str]:
        """The locations that have reported recently on a task that they run, even if only that they cannot check."""
        found = ((self._expected[task].places, one) for task, by in self.reports.items() for one in by.values())
        return {one.place for places, one in found if one.place in places and one.expires > now}

    def _add(self, report: Report, now: float) -> bool:
        task = report.task
        if sent := now if report.expires > now else report.checked:  # an expired one is from the disk or another node
            self.last_contact[report.place] = max(sent, min(self.last_contact.get(report.place, sent), now))
        if task not in self._expected or report.place not in self._expected[task].places:
            return False
        places = self.reports.setdefault(task, {})
        if _is_outdated(report, places.get(report.place), now):
            return False
        if report.unable or report.state is not TaskState.NO_DATA:
            self.pending.discard(task)
        former = places.get(report.place)
        if not report.unable:
            self.recent.note(report)
        elif former and former.state is not TaskState.NO_DATA:
            # Its state is that of the last check. If that time is unknown, it must not advance with each report.
            report = replace(report, checked=former.checked or min(former.expires, now))
        if former and _is_undecided(report) and former.state is not TaskState.NO_DATA:
            return False
        places[report.place] = report
        newly_unable = report.unable and not (former and former.unable and former.detail == report.detail)
        able_again = former is not None and former.unable and not report.unable
        return self._judge(task, now) or newly_unable or able_again

    def _judge(self, task: Task, now: float) -> bool:
        before = self.verdicts.get(task, UNKNOWN)
        self.verdicts[task] = after = self.verdict_at(task, now)
        return _outline(after) != _outline(before)


def _outline(verdict: Verdict) -> tuple[object, ...]:
    """What must be published if it changes: the state, the kind of a failure, whether a minority of the locations
    sees one, and the same for each line."""
    kind = _kind_of(verdict.reason) if verdict.state is TaskState.ALERT else verdict.reason.code == "failing_at"
    return verdict.state, kind, *((line, _outline(one)) for line, one in verdict.lines)


def _kind_of(reason: Reason) -> tuple[object, ...]:
    """The codes of a reason and its causes, with the status of an HTTP or gRPC response, but without numbers that may
    differ in every check."""
    parameters = dict(reason.parameters)
    cause = parameters.get("cause")
    return (reason.code, parameters.get("status"), *(_kind_of(cause) if isinstance(cause, Reason) else ()))


def _is_undecided(report: Report) -> bool:
    """Whether the location has seen failures, but too few to decide. What it decided earlier, about another endpoint or
    before a restart, counts until it decides again."""
    return report.state is TaskState.NO_DATA and not report.unable


def _is_outdated(report: Report, known: Report | None, now: float) -> bool:
    """Whether the known report of the location is on a later check, unless only the new one counts."""
    if known is None or known.expires <= now < report.expires:
        return False
    return 0 < report.checked < known.checked - CHECK_TIME_TOLERANCE
