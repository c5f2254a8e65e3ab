"""Keeps the reports on every health task, and derives the verdicts from them.

A task is a monitor on an address, and may be run from several locations. Each location reports its results, and the
verdict combines them.
"""

from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass, field, replace
from math import inf

from trunkline.health.all_well import verdict_if_all_well
from trunkline.health.arrivals import Arrivals
from trunkline.health.counting import next_review, with_lost_ups_expired
from trunkline.health.doubt import Doubts
from trunkline.health.observation import Report, Task, predecessors
from trunkline.health.recent import Recent
from trunkline.health.report_delay import allowed_delay
from trunkline.health.responding import verdict_with_responses
from trunkline.health.succession import Known, Succession, Trouble
from trunkline.health.verdict import UNKNOWN, Verdict
from trunkline.health.voting import Voting
from trunkline.reasons.reason import Reason
from trunkline.results.checks import TaskState

MAX_EARLY_TASKS = 10_000
"""The maximum number of tasks whose reports are kept although this node does not expect them yet."""

ReportsByTask = Mapping[Task, Mapping[str, Report]]
"""For each task, the reports by location."""


@dataclass(frozen=True, slots=True)
class ExpectedTask:
    """A task that should be run."""

    voting: Voting
    runs_here: bool = True
    """Whether this node's location is among those that run it."""
    request: object = None
    """What the check sends, and to which endpoint. Tasks with equal requests have the same results."""
    lines: tuple[str, ...] = field(default=(), compare=False)
    """For an IP address of a flattened host: the lines that get it."""


@dataclass(slots=True, eq=False)
class _Results:
    """What a task passes on to a task that takes its place."""

    task: Task
    reports: Mapping[str, Report]
    verdict: Verdict
    is_pending: bool

    def trouble(self) -> Trouble:
        down_at = sum(report.state is TaskState.ALERT for report in self.reports.values())
        unsteady_at = sum(report.steadiness.fails_often for report in self.reports.values())
        failures = sum(report.steadiness.last_failed for report in self.reports.values())
        return Trouble(down_at, unsteady_at, failures, is_open=not self.reports)


class HealthState:
    """The latest reports by task and location, and the verdict on each task.

    `pending` are the tasks of this location that have not been run yet. `last_contact` is when each location last
    reported, in seconds since the epoch. `recent` are the results of the last checks. `location` is that of this node.
    """

    def __init__(self, location: str = "") -> None:
        self.location = location
        self.arrivals = Arrivals(location)
        self.verdicts: dict[Task, Verdict] = {}
        self.reports: dict[Task, Mapping[str, Report]] = {}
        """The reports on a task are replaced as a whole, so that `copy` need not copy them."""
        self.pending: set[Task] = set()
        self.last_contact: dict[str, float] = {}
        self.recent = Recent()
        self.doubts = Doubts()
        self._of_others: set[Task] = set()
        self._lateness: dict[str, float] = {}
        self._expected: dict[Task, ExpectedTask] = {}
        self.review_at = inf
        """When `review` must be called next, in seconds since the epoch."""
        self._reviews: dict[Task, float] = {}
        self._succession = Succession(_Results.trouble)
        self._clock_jumps = 0.0
        """The sum of all jumps of the clock. Succession needs times without them."""
        self._early: dict[Task, dict[str, Report]] = {}
        """Reports on unknown IP addresses of hosts: another node may get the result of a lookup a moment earlier."""

    @property
    def expected(self) -> Mapping[Task, ExpectedTask]:
        """A copy of the tasks that should be run."""
        return self._expected.copy()

    def expect(
        self, expected: Mapping[Task, ExpectedTask], now: float, in_place_of: Iterable[Task] | None = None
    ) -> tuple[set[Task], set[str]]:
        """Sets the tasks that should be run. They replace the tasks in `in_place_of`, or all tasks if that is None.

        Returns the removed tasks, and the addresses whose verdict changed because the locations or the failure rate of
        a task changed.
        """
        replaced = self._expected.keys() if in_place_of is None else in_place_of
        former_tasks = {task: self._expected[task] for task in replaced}
        removed = former_tasks.keys() - expected.keys()
        of_ips = self._succession.follow(
            self._known_ips(former_tasks), _lines_of_ips(expected), now - self._clock_jumps
        )
        taken_over = {task: predecessor.state for task, predecessor in of_ips.items()}
        for task, predecessor in _predecessors(self._expected, expected, removed).items():
            if predecessor in self.reports:
                taken_over[task] = self._results_of(predecessor)
        for task in removed:
            del self._expected[task]
        self._expected.update(expected)

        local_tasks = {task for task, rules in expected.items() if rules.runs_here}
        self._of_others -= former_tasks.keys()
        self._of_others |= expected.keys() - local_tasks
        self.pending -= former_tasks.keys() - local_tasks
        self.pending |= local_tasks - former_tasks.keys()
        # Otherwise the first round would never end with a host that changes its IP addresses often.
        self.pending.difference_update(task for task, predecessor in of_ips.items() if not predecessor.state.is_pending)

        for task, results in taken_over.items():
            self._take_over(task, results)
        self.recent.forget(removed)
        for task in removed:
            self.verdicts.pop(task, None)
            self.reports.pop(task, None)
            self._reviews.pop(task, None)
            self.arrivals.forget(task)
        changed = [task for task, rules in expected.items() if task in taken_over or former_tasks.get(task) != rules]
        rejudged = {task.address for task in changed if task in self.reports and self._judge(task, now)}
        early = [report for task in self._early.keys() & expected.keys() for report in self._early.pop(task).values()]
        return removed, rejudged | self.add_reports([report for report in early if report.expires > now], now)

    def _known_ips(self, tasks: Mapping[Task, ExpectedTask]) -> list[Known[_Results]]:
        return [Known(task, lines, self._results_of(task)) for task, lines in _lines_of_ips(tasks).items()]

    def _results_of(self, task: Task) -> _Results:
        return _Results(task, self.reports.get(task, {}), self.verdicts.get(task, UNKNOWN), task in self.pending)

    def _take_over(self, task: Task, results: _Results) -> None:
        """An IP address that only gains a line keeps the checks that it has passed itself, as its locations do."""
        if results.reports:
            self.verdicts[task] = results.verdict
            inherited = {location: replace(report, task=task) for location, report in results.reports.items()}
            own_results = (own for own in self.reports.get(task, {}).values() if own.state is not TaskState.NO_DATA)
            passed = {own.place: own for own in own_results if not own.steadiness.last_failed}
            self.reports[task] = inherited | passed
        self.arrivals.pass_on(results.task, task)

    def restore(self, reports: Sequence[Report], now: float) -> None:
        """Continues with the reports of an earlier process. Their verdicts stand until there are new results."""
        self.arrivals.started_at = now
        step = min(0.0, now - max((report.checked for report in reports), default=now))  # the clock may have gone back
        for report in (report.shifted(step) for report in reports):
            self._note_contact(report.place, report.checked, now)
            if report.task in self._expected and report.place not in self.reports.get(report.task, {}):
                self.reports[report.task] = {**self.reports.get(report.task, {}), report.place: report}
                if report.latency is not None:
                    self.recent.note(report)
        for task in self.reports:
            self._judge(task, now)

    def add_reports(self, reports: Iterable[Report], now: float) -> set[str]:
        """Adds reports at `now`, in seconds since the epoch. Returns the addresses whose status may have changed.

        These addresses have a new verdict, or a location has lost or regained the ability to check them.

        A report is ignored if its location does not run the task, or if a later check is already known. Old reports
        arrive because nodes pass on the reports of other locations, even after a node was suspended.
        """
        return {report.task.address for report in reports if self._add(report, now)}

    def unreported(self) -> set[Task]:
        """The tasks that only other locations run, and that have had no report."""
        return {task for task in self._of_others if task not in self.reports}

    def take_lateness(self) -> dict[str, float]:
        """For each location that has reported since the last call: by how many seconds its checks were last late."""
        lateness = self._lateness
        self._lateness = {}
        return lateness

    def relay_delay(self, reports: Iterable[Report], now: float) -> float:
        """The seconds for which these reports may wait until other nodes get them. Call it before they are added."""
        delays = []
        for report in reports:
            expected = self._expected.get(report.task)
            previous = self.reports.get(report.task, {}).get(report.place)
            delays.append(allowed_delay(report, previous, expected.voting.deadlines, now) if expected else 0.0)
            if not delays[-1]:
                break
        return min(delays, default=0.0)

    def review(self, now: float) -> set[str]:
        """Judges the tasks again on which an "up" has stopped counting. Returns the addresses with a new verdict."""
        due_tasks = [task for task, due in self._reviews.items() if due <= now]
        changed = {task.address for task in due_tasks if self._judge(task, now)}
        self.review_at = min(self._reviews.values(), default=inf)
        return changed

    def follow_clock(self, step: float) -> None:
        """Shifts the times in all reports after the clock has jumped by `step` seconds.

        Otherwise the report of a silent location could count for days, and new reports would seem older than the
        stored reports.
        """
        for task, by_location in self.reports.items():
            self.reports[task] = _shifted(by_location, step)
        self._early = {task: _shifted(by_location, step) for task, by_location in self._early.items()}
        for results in set(self._succession.remembered()):
            results.reports = _shifted(results.reports, step)
        self._clock_jumps += step
        self._reviews = {task: due + step for task, due in self._reviews.items()}
        self.review_at += step
        self.arrivals.follow_clock(step)

    def copy(self) -> HealthState:
        """The tasks, reports and verdicts as they are now, for previews. The copy has no response times."""
        copy = HealthState()
        copy.verdicts = self.verdicts.copy()
        copy.reports = self.reports.copy()
        copy._expected = self._expected.copy()
        return copy

    def unconfirmed(self, expected: Mapping[Task, ExpectedTask]) -> frozenset[Task]:
        """The tasks in `expected` that would be down only because they take over a verdict.

        The verdict comes from a present task whose request or endpoint is different, so no check has confirmed it for
        the new task.
        """
        present = self._expected
        of_ips = Succession(_Results.trouble).follow(self._known_ips(present), _lines_of_ips(expected), now=0.0)
        origins = {task: predecessor.task for task, predecessor in of_ips.items()}
        origins |= {task: task for task in expected if task in present} | _predecessors(present, expected)
        unconfirmed = set()
        for task, origin in origins.items():
            is_down = self.verdicts.get(origin, UNKNOWN).state is TaskState.ALERT
            if is_down and present[origin].request != expected[task].request:
                unconfirmed.add(task)
        return frozenset(unconfirmed)

    def reports_of_others(self, own_location: str, tasks: Iterable[Task] | None = None) -> tuple[Report, ...]:
        """The latest reports of all locations except `own_location`, on the given tasks or on all tasks. May be called
        from another thread."""
        reports: list[Report] = []
        for task in tuple(self.reports) if tasks is None else tasks:
            reports += tuple(self.reports.get(task, {}).values())
        return tuple(report for report in reports if report.place != own_location)

    def verdict_at(self, task: Task, now: float) -> Verdict:
        """The verdict at `now`. It can differ from the entry in `verdicts` if reports have expired since."""
        reports = self.reports.get(task)
        expected = self._expected.get(task)
        if not (reports and expected):
            return UNKNOWN
        return verdict_with_responses(expected.voting, tuple(reports.values()), now)

    def times(self, task: Task, now: float) -> Mapping[str, float]:
        """The response time of the task in seconds, for each location whose report counts.

        The time is infinite if the checks fail or get no response. Where they often fail, the timeout is added for the
        share that does. May be called from another thread.
        """
        times = {}
        for report, is_counted in self.reports_on(task, now):
            is_inherited = report.state is TaskState.OK and not self.recent.has(task, report.place)
            if is_counted and not is_inherited:
                times[report.place] = self.recent.time(task, report.place) if report.state is TaskState.OK else inf
                if report.steadiness.fails_often and (expected := self._expected.get(task)):
                    times[report.place] += (report.steadiness.failed_share or 0.0) * expected.voting.deadlines.timeout
        return times

    def reports_on(self, task: Task, now: float) -> tuple[tuple[Report, bool], ...]:
        """The latest report of each location on that task, ordered by location, and whether it still counts."""
        expected = self._expected.get(task)
        reports = [report for _, report in sorted(self.reports.get(task, {}).items())]
        if not expected:
            return tuple((report, False) for report in reports)
        return tuple([(report, _is_current(report, expected.voting, now)) for report in reports])

    def failed_shares(self, now: float) -> dict[tuple[str, str], float]:
        """By address and location: the share of failed checks of the worst task, if it is above 0. May be called from
        another thread."""
        shares: dict[tuple[str, str], float] = {}
        for task, by_location in self.reports.copy().items():
            for location, report in by_location.items():
                if report.steadiness.failed and report.expires > now:
                    key = task.address, location
                    shares[key] = max(shares.get(key, 0.0), report.steadiness.failed_share or 0.0)
        return shares

    def reporting_locations(self, now: float) -> set[str]:
        """The locations with a current report on a task that they run. A report that they cannot check counts too."""
        reporting = set()
        for task, by_location in self.reports.items():
            for location, report in by_location.items():
                if location in self._expected[task].voting.places and report.expires > now:
                    reporting.add(location)
        return reporting

    def _add(self, report: Report, now: float) -> bool:
        """Adds one report. Returns whether the status of the address may have changed."""
        task = report.task
        self._note_contact(report.place, now if report.expires > now else report.checked, now)
        expected = self._expected.get(task)
        if task.ip and expected is None:
            self._keep_early(report)
        if expected is None or report.place not in expected.voting.places:
            return False
        known = self.reports.get(task, {})
        merged = self.arrivals.merged(report, known, expected.voting.deadlines, now)
        if merged is None:
            return False
        self.reports[task] = merged
        report = merged[report.place]
        self.doubts.note(report, now)
        if report.expires > now:
            self._lateness[report.place] = report.late
        if report.unable or report.state is not TaskState.NO_DATA:
            self.pending.discard(task)
        if not report.unable:
            self.recent.note(report)
        return self._judge(task, now) or _inability(report) != _inability(known.get(report.place))

    def _keep_early(self, report: Report) -> None:
        self._early[report.task] = {**self._early.pop(report.task, {}), report.place: report}
        if len(self._early) > MAX_EARLY_TASKS:
            del self._early[next(iter(self._early))]

    def _note_contact(self, location: str, contact: float, now: float) -> None:
        """Updates `last_contact`. An expired report comes from the disk or from another node, so the contact was at the
        time of its check, not now."""
        if contact:
            known_contact = min(self.last_contact.get(location, contact), now)
            self.last_contact[location] = max(contact, known_contact)

    def _judge(self, task: Task, now: float) -> bool:
        """Updates the verdict on a task. Returns whether the change must be published."""
        voting = self._expected[task].voting
        before = self.verdicts.get(task, UNKNOWN)
        self._reviews.pop(task, None)
        verdict = verdict_if_all_well(self.reports[task], voting.places, now) or self._hold_vote(task, voting, now)
        self.verdicts[task] = verdict
        return verdict != before and _outline(verdict) != _outline(before)

    def _hold_vote(self, task: Task, voting: Voting, now: float) -> Verdict:
        """Also plans the next review of the task."""
        self.reports[task] = with_lost_ups_expired(self.reports[task], voting.deadlines, now)
        reports = tuple(self.reports[task].values())
        due = next_review(reports, voting.deadlines, now)
        if due < inf:
            self._reviews[task] = due
            self.review_at = min(self.review_at, due)
        return verdict_with_responses(voting, reports, now)


def _is_current(report: Report, voting: Voting, now: float) -> bool:
    """Whether a report has a result that has not expired. Such a report always counts."""
    has_result = report.place in voting.places and report.state is not TaskState.NO_DATA
    return has_result and voting.deadlines.valid_until(report) > now


def _shifted(reports: Mapping[str, Report], step: float) -> dict[str, Report]:
    return {location: report.shifted(step) for location, report in reports.items()}


def _lines_of_ips(tasks: Mapping[Task, ExpectedTask]) -> dict[Task, tuple[str, ...]]:
    """The tasks that check an IP address of a host, each with the lines that get it."""
    return {task: rules.lines for task, rules in tasks.items() if task.ip}


def _predecessors(
    present: Mapping[Task, ExpectedTask], expected: Mapping[Task, ExpectedTask], removed: Iterable[Task] | None = None
) -> dict[Task, Task]:
    """Maps new tasks to the present tasks whose results they take over. `removed` defaults to the present tasks that
    are not expected."""
    if removed is None:
        removed = present.keys() - expected.keys()
    new_requests = {task: rules.request for task, rules in expected.items() if task not in present}
    present_requests = ((task, rules.request) for task, rules in present.items())
    return predecessors(new_requests, present_requests, removed)


def _outline(verdict: Verdict) -> tuple[object, ...]:
    """The parts of a verdict whose change must be published: the state, the kind of a failure, whether a minority of
    the locations sees a failure, for whom the server still responds, and the outline of each line's verdict."""
    if verdict.unsteady:
        kind: object = verdict.reason.code  # its failures are of many kinds
    elif verdict.state is TaskState.ALERT:
        kind = _kind_of(verdict.reason)
    else:
        kind = verdict.reason.code == "failing_at"  # a minority of the locations sees a failure
    of_lines = ((line, _outline(on_line)) for line, on_line in verdict.lines)
    responding = [vote and _outline(vote) for vote in (verdict.responding, *verdict.by_outlook)]
    return verdict.state, verdict.is_standby, verdict.rank, verdict.rank_as_replacement, kind, responding, *of_lines


def _kind_of(reason: Reason) -> tuple[object, ...]:
    """The codes of a reason and its causes, with the status of an HTTP or gRPC response and the number of failing
    locations, but without numbers that may differ in every check."""
    parameters = dict(reason.parameters)
    cause = parameters.get("cause")
    cause_kind = _kind_of(cause) if isinstance(cause, Reason) else ()
    status = parameters.get("status") or parameters.get("fails_with")
    return reason.code, status, parameters.get("failing"), *cause_kind


def _inability(report: Report | None) -> str:
    """Why a location cannot check; empty if it can."""
    return report.detail if report and report.unable else ""
