"""When a failure began that only some checks find, and how many of them it fails."""

from __future__ import annotations

import math
from collections.abc import Iterable, Sequence
from typing import NamedTuple

from trunkline.documents.config import Config
from trunkline.documents.failover_time import JITTER
from trunkline.health.observation import Report
from trunkline.health.steadiness import OUTAGE_ROW, PASSES_PER_STRIKE, Grade
from trunkline.results.checks import TaskState

MIN_SHARE = 0.2
MAX_SHARE = 0.5
"""The range of the share that the earliest beginning is computed from. The first few checks overstate it."""

MISS_CHANCE = 0.01
"""How likely it may be that a partial failure began before its earliest beginning, and passed all checks until then."""

RECENT_CHECKS = 6

_CALM = "0" * PASSES_PER_STRIKE


class PartialFailure(NamedTuple):
    """`first_failed` is infinite if the scattered failures may be lost packets, followed by a clean failure."""

    earliest: float
    first_failed: float
    failed_percent: int
    is_widespread: bool
    """Whether most locations have found failed checks."""
    failing_locations: int
    locations: int


class _Trouble(NamedTuple):
    """`results` has a 1 for each failed check, and a 0 for each passed one, from the first failure on."""

    report: Report
    results: str

    @property
    def short_rows(self) -> int:
        """The number of runs of failures that were over at once."""
        return sum(0 < len(row) < OUTAGE_ROW for row in self.results.split("0")[:-1])

    @property
    def is_partial(self) -> bool:
        steadiness = self.report.steadiness
        return steadiness.grade is not Grade.STEADY and self.short_rows >= (1 if steadiness.fails_often else 2)

    @property
    def is_certain(self) -> bool:
        is_down = self.report.state is TaskState.ALERT
        return self.report.steadiness.fails_often and (self.short_rows >= OUTAGE_ROW or not is_down)


def partial_failure(reports: Sequence[Report], config: Config) -> PartialFailure | None:
    """What the reports on an address show; None unless a location has found failures between passed checks."""
    troubles = [_trouble_in(report) for report in reports if report.steadiness.first_failed]
    if not any(trouble.is_partial for trouble in troubles):
        return None
    results = "".join(trouble.results[1:] for trouble in troubles)  # each begins with a failure, whatever the share
    share = results.count("1") / len(results)
    if share < MIN_SHARE and not any(trouble.report.steadiness.fails_often for trouble in troubles):
        return None
    first = min(troubles, key=lambda trouble: trouble.report.steadiness.first_failed).report
    monitor = config.monitors[first.task.monitor]
    missed_checks = math.log(MISS_CHANCE) / math.log(1 - min(max(share, MIN_SHARE), MAX_SHARE))
    unnoticed = math.ceil(missed_checks / len(troubles)) * (1 + JITTER) * monitor.interval + monitor.timeout
    first_failed = first.steadiness.first_failed
    certain = (trouble.report.steadiness.first_failed for trouble in troubles if trouble.is_certain)
    percent = min(99, max(1, round(100 * share)))
    is_widespread = 2 * len(troubles) > len(reports)
    failing = len({trouble.report.place for trouble in troubles})
    locations = len({report.place for report in reports})
    certain_since = min(certain, default=math.inf)
    return PartialFailure(first_failed - unnoticed, certain_since, percent, is_widespread, failing, locations)


def fails_where_up(reports: Iterable[Report]) -> bool:
    """Whether the locations that still find an address up have lately seen it fail and pass in turn. A single failed
    check may be a lost packet."""
    passing = (report for report in reports if report.state is TaskState.OK)
    recent = [_results_of(report)[-RECENT_CHECKS:] for report in passing]
    return any("10" in results for results in recent) and sum(results.count("1") for results in recent) > 1


def _results_of(report: Report) -> str:
    return f"{report.steadiness.results:b}"[1:]


def _trouble_in(report: Report) -> _Trouble:
    return _Trouble(report, _results_of(report).rpartition(_CALM)[2].lstrip("0"))
