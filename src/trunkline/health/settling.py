"""Lets a node that is behind publish a dead server once, instead of once for each location that finds it down."""

from __future__ import annotations

from collections.abc import Collection
from dataclasses import replace
from math import inf

from trunkline.documents.failover_time import JITTER, monitor_detection_time
from trunkline.documents.monitors.monitor import Monitor
from trunkline.health.observation import Report
from trunkline.health.status import Rank
from trunkline.health.verdict import Verdict
from trunkline.results.checks import TaskState

BACKLOG = 32
"""A node is behind if so many addresses wait for one publication."""

PUBLICATION_TIME = 0.25
"""The seconds of the promised time that are left for the publication."""


def settles_at(verdict: Verdict, published: Verdict, reports: Collection[Report], monitor: Monitor) -> float:
    """Until when the verdict on these reports may wait for its publication.

    It is due once the task is down for all lines. Further locations then change only the count in its reason, which
    can wait until the failover is over.
    """
    if verdict.lines or verdict.rank is not Rank.DOWN:
        return _counted_at(reports, monitor)
    if replace(verdict, reason=published.reason) != published:
        return -inf
    return min(_first_failures(reports), default=-inf) + monitor_detection_time(monitor)


def _counted_at(reports: Collection[Report], monitor: Monitor) -> float:
    """Until when a verdict may wait for the locations that still count their failed checks.

    It waits only if one failure explains all reports: no check has passed since the first failed one, and all began to
    fail within one interval. That failure is later than the last passed check, from which the promised time counts.
    """
    first_failures = _first_failures(reports)
    if not first_failures or not any(report.state is TaskState.OK for report in reports):
        return -inf
    began = min(first_failures)
    has_passed_since = any(report.checked > began and not report.steadiness.last_failed for report in reports)
    longest_interval = (1 + JITTER) * monitor.interval
    if has_passed_since or max(first_failures) > began + longest_interval:
        return -inf
    last_pass = max(first_failures) - monitor.timeout - longest_interval
    return last_pass + monitor_detection_time(monitor) - PUBLICATION_TIME


def _first_failures(reports: Collection[Report]) -> list[float]:
    return [report.steadiness.first_failed for report in reports if report.steadiness.last_failed]
