"""How long a report may wait for others, so that they travel in one message.

A message costs a node far more than a report in it, and nearly all reports only say that a server is still well.
"""

from trunkline.health.counting import DELIVERY_TIME, Deadlines
from trunkline.health.observation import Report
from trunkline.health.report_order import sequence_gap
from trunkline.results.checks import TaskState

MAX_DELAY = 1.0
"""Seconds for which an agent or a node holds a report at most, so that others can join it."""

MANY_TASKS = 300
"""From this number of health tasks on, a large failure keeps a node busy with reports."""

MANY_TROUBLED_REPORTS = 5
"""So many reports of failed or late checks in one message are the sign of a large failure."""

PAUSE_IN_LARGE_FAILURE = 0.25


def pause_after_message(usual: float, task_count: int, troubled_reports: int) -> float:
    """The least seconds until the next message. In a large failure, some report is always urgent."""
    is_large_failure = task_count >= MANY_TASKS and troubled_reports >= MANY_TROUBLED_REPORTS
    return PAUSE_IN_LARGE_FAILURE if is_large_failure else usual


def allowed_delay(report: Report, previous: Report | None, deadlines: Deadlines, now: float) -> float:
    """The seconds for which a report may wait. `previous` is the last report of the same location and task.

    Only a pass after a pass waits. All that hold it on its way share one deadline: it must arrive before its location
    seems lost. They use only time that a slow check might have needed, and leave half of the timeout for a bad path.
    """
    if previous is None or not _repeats_pass(report, previous):
        return 0.0
    reserve = deadlines.timeout / 2
    latest = deadlines.overdue_at(previous) - DELIVERY_TIME - reserve
    return max(0.0, min(MAX_DELAY, latest - now))


def _repeats_pass(report: Report, previous: Report) -> bool:
    is_same_process = sequence_gap(report, previous) is not None
    if not (is_same_process and _is_plain_pass(report) and _is_plain_pass(previous)):
        return False
    has_same_codes = report.reason == previous.reason or report.reason.codes == previous.reason.codes
    return has_same_codes and report.load == previous.load


def _is_plain_pass(report: Report) -> bool:
    """The state alone does not tell, because it is still "ok" after the first failed checks."""
    steadiness = report.steadiness
    has_passed = report.state is TaskState.OK and steadiness.checks > 0 and not steadiness.has_failed_lately
    return has_passed and not (report.unable or steadiness.strikes or steadiness.calm_since)
