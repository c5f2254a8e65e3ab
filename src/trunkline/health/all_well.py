"""A short cut for nearly all reports: every location finds the task up, so there is nothing to count.

It is no part of the rule. A test compares it with the vote.
"""

from collections.abc import Container, Mapping

from trunkline.health.observation import Report
from trunkline.health.verdict import Verdict
from trunkline.results.checks import TaskState


def verdict_if_all_well(reports: Mapping[str, Report], locations: Container[str], now: float) -> Verdict | None:
    """The verdict on the last report of each location; None if it takes a vote."""
    for location, report in reports.items():
        is_counted = location in locations and report.expires > now and not report.unable
        is_steady = not (report.steadiness.calm_since or report.steadiness.fails_often)
        if not (is_counted and is_steady and report.state is TaskState.OK) or report.is_standby:
            return None
    return Verdict(TaskState.OK, reports[min(reports)].reason) if reports else None
