"""Lets a node that is behind publish a failure or a return once, instead of once for each location that sees it."""

from collections.abc import Collection, Mapping
from dataclasses import replace
from math import inf

from trunkline.documents.failover_time import JITTER, monitor_detection_time
from trunkline.documents.monitors.monitor import Monitor
from trunkline.health.counting import DELIVERY_TIME
from trunkline.health.observation import Report
from trunkline.health.status import Rank
from trunkline.health.verdict import Verdict
from trunkline.results.checks import TaskState

BACKLOG = 32
"""A node is behind if so many addresses wait for one publication."""

PUBLICATION_TIME = 0.25
"""The seconds of the promised time that are left for the publication."""


def settles_at(
    verdict: Verdict,
    published: Verdict,
    reports: Collection[Report],
    monitor: Monitor,
    last_contact: Mapping[str, float],
) -> float:
    """Until when the verdict on these reports may wait for its publication. `last_contact` is by location.

    It is due once the task is down for all lines, or back for all. After a failure, further locations change only the
    count in its reason, which can wait until the failover is over.
    """
    if verdict.lines:
        return max(_counted_at(reports, monitor, last_contact), _returned_at(reports, monitor))
    if verdict.rank is not Rank.DOWN:
        return _counted_at(reports, monitor, last_contact)
    if replace(verdict, reason=published.reason) != published:
        return -inf
    return min(_first_failures(reports), default=-inf) + monitor_detection_time(monitor)


def _counted_at(reports: Collection[Report], monitor: Monitor, last_contact: Mapping[str, float]) -> float:
    """Until when a verdict may wait for the locations that still count their failed checks.

    It waits only if one failure explains all reports: no check has passed since the first failed one, and all began to
    fail within one interval. That failure is later than the last passed check, from which the promised time counts.

    The last report is due just before that time. While its location is heard, the report is on its way, and gets the
    time to arrive: a node that gave up on it would publish the address twice, and so fall further behind.
    """
    first_failures = _first_failures(reports)
    awaited = [report for report in reports if report.state is TaskState.OK]
    if not (first_failures and awaited):
        return -inf
    began = min(first_failures)
    has_passed_since = any(report.checked > began and not report.steadiness.last_failed for report in reports)
    longest_interval = (1 + JITTER) * monitor.interval
    if has_passed_since or max(first_failures) > began + longest_interval:
        return -inf
    last_pass = max(first_failures) - monitor.timeout - longest_interval
    promised = last_pass + monitor_detection_time(monitor)
    heard = min(-inf if report.unable else last_contact.get(report.place, -inf) for report in awaited)
    return max(promised - PUBLICATION_TIME, min(promised, heard) + DELIVERY_TIME)


def _returned_at(reports: Collection[Report], monitor: Monitor) -> float:
    """Until when a verdict may wait for the locations that have begun no check since another found the server back.

    Their next check is due within an interval of the repair, so the last line returns no later than without the wait.
    """
    returned = min((report.since for report in reports if report.state is TaskState.OK), default=-inf)
    failures = [report for report in reports if report.state is TaskState.ALERT]
    awaited = [report.checked for report in failures if report.checked - monitor.timeout < returned]
    has_new_failure = any(report.since >= returned for report in failures)
    if not awaited or has_new_failure or any(report.steadiness.fails_often for report in reports):
        return -inf
    return min(returned, max(awaited)) + (1 + JITTER) * monitor.interval


def _first_failures(reports: Collection[Report]) -> list[float]:
    return [report.steadiness.first_failed for report in reports if report.steadiness.last_failed]
