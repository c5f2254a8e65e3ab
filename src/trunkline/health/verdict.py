"""The verdict of the locations on each line, including lines whose locations have stopped reporting.

A fault between carriers often cuts the path to the node too, so silence does not mean that a server has recovered. If
the locations on a line found a server down and then stop reporting, the line keeps that verdict for some time. If they
found it up, the line loses its verdict, and its clients get the verdict of their next line.
"""

from __future__ import annotations

from collections.abc import Container, Sequence
from dataclasses import dataclass, replace

from trunkline.health.by_line import ByLine, for_client
from trunkline.health.observation import Report
from trunkline.health.tally import NOT_CHECKED, counts
from trunkline.lines.catalogue import chain
from trunkline.reasons.reason import Reason
from trunkline.results.checks import TaskState

HALF_IN_PER_CENT = 50
"""The only failure rate at which a tie is possible: exactly half of the locations find a task down."""


@dataclass(frozen=True, slots=True)
class Verdict:
    """Whether a task is up or down, and why. The verdict is `stale` if all reports on the task have expired.

    `lines` has the verdict of the locations on each line. It is empty if all lines agree with `state`.
    """

    state: TaskState
    reason: Reason = NOT_CHECKED
    stale: bool = False
    lines: ByLine[Verdict] = ()

    def on(self, lines: Sequence[str]) -> Verdict:
        """The verdict for a client on these lines, the most specific first."""
        return for_client(self.lines, lines, self) if self.lines else self

    @property
    def detail(self) -> str:
        """The reason as a sentence."""
        return str(self.reason)


UNKNOWN = Verdict(TaskState.NO_DATA)


def judge(
    reports: Sequence[Report],
    failure_rate: int,
    now: float,
    locations: Container[str],
    tied: TaskState = TaskState.ALERT,
) -> Verdict:
    """The verdict on one task, which the `locations` run.

    The task is down if at least one location, and at least `failure_rate` per cent of the locations, find it down.
    `tied` is the verdict if the rate is 50 and exactly half of the locations find it down.

    A report counts only if it has not expired and its location can check. If no report counts, the verdict is stale.
    A stale verdict follows from the last reports of the `locations`. If these have no results, it follows from the
    reports of locations that ran the task before.
    """
    with_result = [report for report in reports if report.state is not TaskState.NO_DATA]
    from_locations = [report for report in with_result if report.place in locations]
    fresh = [report for report in from_locations if counts(report, now, locations)]
    counted = fresh or from_locations or with_result
    stale = not fresh
    if not counted:
        unable = [report for report in reports if report.unable]
        return Verdict(TaskState.NO_DATA, unable[0].reason) if unable else UNKNOWN
    failed = [report for report in counted if report.state is TaskState.ALERT]
    alert = is_down(len(failed), len(counted), failure_rate, tied)
    return Verdict(TaskState.ALERT if alert else TaskState.OK, reason_of_verdict(counted, failed), stale)


def is_down(failed: int, counted: int, failure_rate: int, tied: TaskState) -> bool:
    """Whether enough of the locations that count find a task down; see `judge`."""
    if failure_rate == HALF_IN_PER_CENT and failed * 2 == counted:
        return tied is TaskState.ALERT
    return failed > 0 and failed * 100 >= failure_rate * counted


def reason_of_verdict(counted: Sequence[Report], failed: Sequence[Report]) -> Reason:
    """The reason for a verdict, taken from the location whose name sorts first. A failure is preferred to a success.

    If there are several locations and some see a failure, the reason also says how many see a failure.
    """
    first = min(failed or counted, key=lambda report: report.place)
    if len(counted) == 1 or not failed:
        return first.reason
    return Reason("failing_at", cause=first.reason, failing=len(failed), count=len(counted))


@dataclass(frozen=True, slots=True)
class LineRules:
    """How the tasks of one monitor are judged by line.

    lines          the locations on each line that run the monitor
    failure_rate   the percentage of a line's locations that must find the address down
    validity       seconds for which a report counts
    stale_seconds  seconds for which a silent line keeps its verdict, counted from its last check
    """

    lines: ByLine[frozenset[str]]
    failure_rate: int
    validity: float
    stale_seconds: float

    def with_lines(self, overall: Verdict, reports: Sequence[Report], tied: Verdict, now: float) -> Verdict:
        """Adds the verdicts of the lines to the `overall` verdict, unless they all have the overall state.

        If exactly half of a line's locations find the task down, the line gets the state that it has in `tied`.
        """
        results = [report for report in reports if report.state is not TaskState.NO_DATA]
        if len({report.state for report in results}) < 2:
            return overall
        verdicts: list[tuple[str, Verdict]] = []
        for line, locations in self.lines:
            on_line = [report for report in results if report.place in locations]
            current_reports = [report for report in on_line if counts(report, now, locations)]
            tie = tied.on(chain(line)).state
            last_verdict = self._last_verdict(on_line, tie, now) if len(current_reports) < len(on_line) else None
            if last_verdict and (last_verdict.state is TaskState.ALERT or overall.stale):
                verdicts.append((line, last_verdict if current_reports else self._as_stale(last_verdict, on_line)))
            elif current_reports:
                verdicts.append((line, self._verdict(current_reports, tie)))
        if all(verdict.state is overall.state for _, verdict in verdicts):
            return overall
        return replace(overall, lines=tuple(verdicts))

    def _last_verdict(self, reports: Sequence[Report], tie: TaskState, now: float) -> Verdict | None:
        """The verdict at the last check of the line; None if that is too long ago.

        When several locations fall silent together, their reports expire one after the other. The report that expires
        last must not decide alone, so every report that was valid at the time of the last check counts.
        """
        last_check = max(map(self._check_time, reports))
        if now - last_check >= self.stale_seconds:
            return None
        valid_then = [report for report in reports if self._check_time(report) + self.validity > last_check]
        return self._verdict(valid_then, tie)

    def _as_stale(self, verdict: Verdict, reports: Sequence[Report]) -> Verdict:
        reason = Reason("stale_verdict", cause=verdict.reason, at=max(map(self._check_time, reports)))
        return Verdict(verdict.state, reason, stale=True)

    def _check_time(self, report: Report) -> float:
        return report.checked or report.expires - self.validity

    def _verdict(self, reports: Sequence[Report], tie: TaskState) -> Verdict:
        failed = [report for report in reports if report.state is TaskState.ALERT]
        if not is_down(len(failed), len(reports), self.failure_rate, tie):
            return Verdict(TaskState.OK, reason_of_verdict(reports, failed))
        first = min(failed, key=lambda report: report.place)
        reason = Reason("at_locations", failing=len(failed), count=len(reports), cause=first.reason)
        return Verdict(TaskState.ALERT, reason)
