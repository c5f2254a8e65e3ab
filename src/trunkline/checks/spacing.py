"""Keeps checks apart that would burden a server together: the first ones, and the extra ones after a failure."""

from collections import defaultdict
from collections.abc import Mapping, Sequence

from trunkline.documents.monitors.http import WebMonitor
from trunkline.documents.monitors.monitor import Monitor
from trunkline.health.assignment import Assignment
from trunkline.health.observation import Task

FIRST_CHECKS_GAP = 0.25
"""Seconds between the first checks of one server. An uplink of 3 Mbit/s sends a large page in that time."""

MAX_FIRST_DELAY = 5.0
"""Seconds within which all first checks begin, because a node without saved answers waits for them."""

MIN_QUICK_PAUSE = 1.0
"""Seconds from a check to the next at least, while a server needs more checks, and gets twice as many."""

COUNTED_CHECKS = 6
"""The rate of checks is counted over so many: three intervals at twice the usual rate."""

ARRIVAL_MARGIN = 0.25
"""Seconds by which two requests may arrive closer together than their checks began."""


def first_delays(assignments: Mapping[Task, Assignment]) -> dict[Task, float]:
    """The seconds until the first check of each new task that fetches a page; always less than its interval.

    If the checks of many names on one server began together, they would fill its uplink and time out.
    """
    by_server: dict[tuple[str, int | None], list[Task]] = defaultdict(list)
    for task, assignment in assignments.items():
        if isinstance(assignment.monitor, WebMonitor):
            by_server[task.ip or assignment.endpoint, task.port].append(task)
    delays = {}
    for tasks in by_server.values():
        for position, task in enumerate(tasks):
            span = min(assignments[task].monitor.interval, MAX_FIRST_DELAY)
            delays[task] = position * min(FIRST_CHECKS_GAP, span / len(tasks))
    return delays


def next_quick_check(monitor: Monitor, starts: Sequence[float], strikes: float) -> float:
    """When the next of the further checks begins. `starts` has the times at which the last checks began, oldest first.

    It is checked at twice the usual rate. The retry of one lost check counts towards that, or the checks would trip a
    rate limit, and fail for that. With more `strikes` the server may be half dead, and its users must not wait.
    """
    after_pause = starts[-1] + max(MIN_QUICK_PAUSE, monitor.interval / 2)
    if strikes > 1 or len(starts) < COUNTED_CHECKS:
        return after_pause
    within_rate = starts[-COUNTED_CHECKS] + COUNTED_CHECKS * monitor.interval / 2 + ARRIVAL_MARGIN
    return max(after_pause, within_rate)
