"""Finds the servers in doubt: those that may be about to go down. No verdict depends on it; see `snapshot.short_ttl`.

Any location is enough, also one that does not decide for a client. The first of five sees a death soonest, and a wrong
doubt costs only a few queries.
"""

from collections.abc import Collection, Mapping

from trunkline.health.observation import Report, Task
from trunkline.results.checks import TaskState


def is_in_doubt(reports: Collection[Report], now: float) -> bool:
    """Whether the last reports of all locations put a task in doubt.

    A doubt outlasts a passed check only if half of the locations agree, or one bad link would keep all TTLs short.
    """
    if any(report.steadiness.last_failed and _counts(report, now) for report in reports):
        return True
    votes = [report.steadiness.has_failed_repeatedly for report in reports if _counts(report, now)]
    return any(votes) and 2 * sum(votes) >= len(votes)


def _counts(report: Report, now: float) -> bool:
    """A location that has long found the server down is outvoted, or the server is in no answer."""
    is_long_down = report.state is TaskState.ALERT and report.steadiness.is_dead_now
    return report.expires > now and not (report.unable or is_long_down)


class Doubts:
    """The tasks in doubt. Reports only mark their tasks, so that a failover does not wait until they are judged."""

    def __init__(self) -> None:
        self.by_address: dict[str, set[Task]] = {}
        self.unjudged: set[Task] = set()
        """The tasks on which a doubt may have begun or ended."""

    def note(self, report: Report, now: float) -> None:
        """Called for each new report."""
        steadiness = report.steadiness
        if report.task in self.by_address.get(report.task.address, ()):
            is_news = not steadiness.last_failed
        else:
            is_news = steadiness.failed > 0 and is_in_doubt((report,), now)
        if is_news:
            self.unjudged.add(report.task)

    def review(self) -> None:
        """Marks all tasks in doubt. No report announces that a location is silent, or that a task is removed."""
        self.unjudged.update(*self.by_address.values())

    def judge(self, reports: Mapping[Task, Mapping[str, Report]], now: float, limit: int) -> set[str]:
        """Judges at most `limit` marked tasks. Returns the addresses on which a doubt has begun or ended."""
        changed = set()
        for _ in range(min(limit, len(self.unjudged))):
            task = self.unjudged.pop()
            tasks = self.by_address.setdefault(task.address, set())
            if is_in_doubt(reports.get(task, {}).values(), now) != (task in tasks):
                tasks ^= {task}
                changed.add(task.address)
            if not tasks:
                del self.by_address[task.address]
        return changed
