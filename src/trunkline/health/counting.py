"""What the reports of a location are worth while contact with it is lost, and just after it is back.

Sites fail whole, with their node or agent. The last "up" of a lost location must not outvote those that see the
failure. A location that was cut off has seen failures that were its own, so it must repeat them before they count.
"""

from __future__ import annotations

from collections.abc import Container, Sequence
from dataclasses import dataclass, replace
from math import inf
from typing import Self

from trunkline.documents.failover_time import JITTER, detection_time, lasts, monitor_detection_time
from trunkline.documents.monitors.monitor import Monitor
from trunkline.health.observation import Report
from trunkline.health.tally import counts
from trunkline.results.checks import TaskState

DELIVERY_TIME = 1.0
"""Seconds that a report may need to reach every node."""


@dataclass(frozen=True, slots=True)
class Deadlines:
    """How quickly the locations report on the tasks of one monitor, in seconds."""

    validity: float
    """How long a report counts."""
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
        return cls(lasts(monitor), report_gap, monitor.timeout, max(without_retries, monitor_detection_time(monitor)))

    def sent_at(self, report: Report) -> float:
        """When the location last vouched for a report. After a restart of this node, that is the time of the start."""
        return max(report.expires - self.validity, report.checked)

    def overdue_at(self, report: Report) -> float:
        """When contact with the location counts as lost, unless it has reported again."""
        if not report.checked:  # from an early release
            return report.expires
        return min(self.sent_at(report) + self.report_gap, report.expires)

    def is_current(self, report: Report, now: float, locations: Container[str]) -> bool:
        """Whether a report counts, and its location is in contact."""
        return counts(report, now, locations) and now < self.overdue_at(report)


def without_lost_votes(
    reports: Sequence[Report], deadlines: Deadlines, now: float, locations: Container[str]
) -> Sequence[Report]:
    """The reports on one task, in which an "up" has expired if its location is lost and cannot have seen a failure that
    another location finds. The location with the failure must reach something, or it may be the lost one itself."""
    failures = [report for report in reports if report.state is TaskState.ALERT and not report.is_isolated]
    if not failures:
        return reports
    failures = [report for report in failures if deadlines.is_current(report, now, locations)]

    def is_outdated(report: Report) -> bool:
        if report.state is not TaskState.OK or not deadlines.overdue_at(report) <= now < report.expires:
            return False
        sent_at = deadlines.sent_at(report)
        newer_failures = (failure for failure in failures if sent_at < deadlines.sent_at(failure))
        return any(sent_at < failure.since + deadlines.lag for failure in newer_failures)

    return [replace(report, expires=now) if is_outdated(report) else report for report in reports]


def next_review(reports: Sequence[Report], deadlines: Deadlines, now: float) -> float:
    """When the verdict on a task may turn to down without a new report, because an "up" stops counting."""
    if not any(report.state is TaskState.ALERT for report in reports):
        return inf
    up_reports = [report for report in reports if report.state is TaskState.OK]
    times = [time for report in up_reports for time in (deadlines.overdue_at(report), report.expires)]
    return min((time for time in times if time > now), default=inf)
