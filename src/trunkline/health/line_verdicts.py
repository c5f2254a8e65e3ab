"""The verdict of the locations on each line, including lines whose locations have stopped reporting.

A fault between carriers often cuts the path to the node too, so silence does not mean that a server has recovered. If
the locations on a line found a server down and then stop reporting, the line keeps that verdict for some time. If they
found it up, the line loses its verdict, and its clients get the verdict of their next line.
"""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass, replace

from trunkline.health.by_line import ByLine
from trunkline.health.observation import Report
from trunkline.health.tally import Verdict, counts, is_down, reason_of_verdict
from trunkline.lines.catalogue import chain
from trunkline.reasons.reason import Reason
from trunkline.results.checks import TaskState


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
