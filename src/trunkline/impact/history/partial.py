"""When a failure began that only some checks find, and how many of them it fails."""

import math
from collections.abc import Iterable, Sequence
from typing import NamedTuple

from trunkline.documents.config import Config
from trunkline.documents.failover_time import JITTER
from trunkline.health.observation import Report
from trunkline.health.steadiness import MIN_SHARE, OUTAGE_ROW, as_percent, failed_share, missed_checks
from trunkline.results.checks import TaskState

RECENT_CHECKS = 6


class PartialFailure(NamedTuple):
    """`first_failed` is infinite if the scattered failures may be lost packets, followed by a clean failure."""

    earliest: float
    first_failed: float
    failed_percent: int
    is_widespread: bool
    """Whether most locations have found failed checks."""
    failing_locations: int
    locations: int


def partial_failure(reports: Sequence[Report], config: Config) -> PartialFailure | None:
    """What the reports on an address show; None unless a location has found failures between passed checks."""
    troubled = [report for report in reports if report.steadiness.first_failed]
    if not any(report.steadiness.is_partial for report in troubled):
        return None
    share = failed_share([report.steadiness for report in troubled])
    if share < MIN_SHARE and not any(report.steadiness.fails_often for report in troubled):
        return None
    first = min(troubled, key=lambda report: report.steadiness.first_failed)
    monitor = config.monitors[first.task.monitor]
    unnoticed = math.ceil(missed_checks(share) / len(troubled)) * (1 + JITTER) * monitor.interval + monitor.timeout
    first_failed = first.steadiness.first_failed
    certain = (report.steadiness.first_failed for report in troubled if _is_certain(report))
    is_widespread = 2 * len(troubled) > len(reports)
    failing = len({report.place for report in troubled})
    locations = len({report.place for report in reports})
    certain_since = min(certain, default=math.inf)
    return PartialFailure(first_failed - unnoticed, certain_since, as_percent(share), is_widespread, failing, locations)


def fails_where_up(reports: Iterable[Report]) -> bool:
    """Whether the locations that still find an address up have lately seen it fail and pass in turn. A single failed
    check may be a lost packet."""
    passing = (report for report in reports if report.state is TaskState.OK)
    recent = [_results_of(report)[-RECENT_CHECKS:] for report in passing]
    return any("10" in results for results in recent) and sum(results.count("1") for results in recent) > 1


def _results_of(report: Report) -> str:
    return f"{report.steadiness.results:b}"[1:]


def _is_certain(report: Report) -> bool:
    steadiness = report.steadiness
    return steadiness.fails_often and (steadiness.short_rows >= OUTAGE_ROW or report.state is not TaskState.ALERT)
