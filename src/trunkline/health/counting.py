"""Step 2 of docs/health.md: which reports count.

Reports age by each other's times, not by the clock. So when all locations fall silent, those that counted last still
do, and the last verdict stands. A report that had stopped counting before then never counts again.
"""

from collections.abc import Collection, Container, Mapping, Sequence
from dataclasses import dataclass, replace
from math import inf
from typing import Self

from trunkline.documents.failover_time import JITTER, detection_time, lasts, monitor_detection_time
from trunkline.documents.monitors.monitor import Monitor
from trunkline.health.observation import Report
from trunkline.health.tally import RECOVERING
from trunkline.results.checks import TaskState

DELIVERY_TIME = 1.0
"""Seconds that a report may need to reach every node."""


@dataclass(frozen=True, slots=True)
class Deadlines:
    """How quickly the locations report on the tasks of one monitor, in seconds."""

    validity: float
    """How long a report counts."""
    interval: float
    report_gap: float
    """The longest time between two reports of a location that is in contact."""
    timeout: float
    """How long a check lasts at most."""
    lag: float
    """How much later than another a location may find a server down."""

    @classmethod
    def of(cls, monitor: Monitor) -> Self:
        """The deadlines of a monitor. The gap between reports is never above the time promised for a detection."""
        check_gap = (1 + JITTER) * monitor.interval + monitor.timeout
        report_gap = min(check_gap + DELIVERY_TIME, monitor_detection_time(monitor))
        without_retries = detection_time(monitor.interval, monitor.timeout, monitor.evaluation_count)
        lag = max(without_retries, monitor_detection_time(monitor))
        return cls(lasts(monitor), monitor.interval, report_gap, monitor.timeout, lag)

    def checked_at(self, report: Report) -> float:
        """The time of the last check that had a result. A report need not state it."""
        return report.checked or (0.0 if report.unable else report.expires - self.validity)

    def overdue_at(self, report: Report) -> float:
        """When the report on the next check is overdue."""
        return report.checked + self.report_gap if report.checked else report.expires

    def lost_at(self, report: Report) -> float:
        """When the location counts as lost. If the report has got another lifetime, so has its location."""
        return max(self.overdue_at(report), self.valid_until(report) - self.validity + self.report_gap)

    def seen_by_all_at(self, failure: Report) -> float:
        """When each location has had the time to find this failure. A server that waits for its recovery is down all
        along, so only the last failed checks in a row count."""
        failed_checks = failure.steadiness.failed_in_a_row if failure.steadiness.checks else inf
        began = max(failure.since, self.checked_at(failure) - failed_checks * self.interval)
        return min(self.checked_at(failure), began + self.lag)

    def valid_until(self, report: Report) -> float:
        """When the result in a report expires. A location that cannot check does not renew its last result."""
        return report.checked + self.validity if report.unable else report.expires


def counting_reports(
    reports: Collection[Report], locations: Container[str], deadlines: Deadlines, now: float
) -> list[Report]:
    """The reports on one task that count at `now`: those that had not expired at the newest check of any location.

    There is at least one, unless no location has had a result.
    """
    results = [report for report in reports if report.state is not TaskState.NO_DATA]
    results = [report for report in results if report.place in locations] or results  # until new locations report
    if len(results) < 2:
        return results
    newest_check = max(min(now, deadlines.checked_at(report), deadlines.valid_until(report)) for report in results)
    return [report for report in results if deadlines.valid_until(report) >= newest_check]


def with_lost_ups_expired(reports: Mapping[str, Report], deadlines: Deadlines, now: float) -> Mapping[str, Report]:
    """The reports on one task, in which the "up" of a lost location has expired early if it cannot have seen a failure
    that another location finds now.

    Sites fail whole, with their node or agent. Example: ns1 finds a server down, and ns2 was lost with it. The last
    "up" of ns2 expires as soon as its next report is overdue, so that it does not outvote ns1.
    """
    failures = [report for report in reports.values() if report.state is TaskState.ALERT]
    failures = [failure for failure in failures if now < deadlines.overdue_at(failure)]
    if not failures:
        return reports
    unseen_before = max(map(deadlines.seen_by_all_at, failures))
    expired = {}
    for location, report in reports.items():
        is_lost_up = _passes(report) and deadlines.lost_at(report) <= now
        if is_lost_up and (0 < report.checked < unseen_before or report.steadiness.last_failed):
            without_result = replace(report, state=TaskState.NO_DATA)  # it is still heard to say that it cannot check
            expired[location] = without_result if report.unable else replace(report, expires=report.checked)
    return {**reports, **expired}


def next_review(reports: Sequence[Report], deadlines: Deadlines, now: float) -> float:
    """When the verdict on a task may turn to down without a new report, because an "up" becomes overdue."""
    if not any(report.state is TaskState.ALERT for report in reports):
        return inf
    times = (deadlines.lost_at(report) for report in reports if _passes(report))
    return min((time for time in times if time > now), default=inf)


def _passes(report: Report) -> bool:
    """A server that waits for its recovery may have users too."""
    return report.state is TaskState.OK or (report.reason.code in RECOVERING and not report.unable)
