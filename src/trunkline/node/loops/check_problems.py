"""Reports problems of this machine that prevent health checks, such as a network that is down."""

from collections import defaultdict
from collections.abc import Callable, Collection, Mapping

from trunkline.checks.local_cause import LocalCause
from trunkline.checks.resolver import resolver
from trunkline.checks.scheduler import CheckScheduler
from trunkline.health.observation import Task
from trunkline.node.loops.loop import Loop, Now, Outcome
from trunkline.node.problems import Finding
from trunkline.reasons.reason import Reason
from trunkline.results.problem_types import NETWORK_DOWN, NO_DESCRIPTORS, NO_FREE_PORT, NO_MEMORY, RESOLVER_DOWN

REPORT_DELAY = 2.0
"""Seconds for which a cause must exist before it is reported as a problem."""

CLEAR_DELAY = 10.0
"""Seconds for which a cause must be absent before its problem ends, so that an intermittent cause is one problem."""

CAUSES = {
    LocalCause.NETWORK: Reason("network_down"),
    LocalCause.PORTS: Reason("no_free_port"),
    LocalCause.DESCRIPTORS: Reason("no_descriptors"),
    LocalCause.MEMORY: Reason("no_memory"),
}
"""The causes that prevent all checks."""

PROBLEM_TYPES = {
    LocalCause.RESOLVER: RESOLVER_DOWN,
    LocalCause.NETWORK: NETWORK_DOWN,
    LocalCause.PORTS: NO_FREE_PORT,
    LocalCause.DESCRIPTORS: NO_DESCRIPTORS,
    LocalCause.MEMORY: NO_MEMORY,
}
"""The problem that each cause is reported as."""

_RESOURCE_SHORTAGES = {LocalCause.PORTS, LocalCause.DESCRIPTORS, LocalCause.MEMORY}
"""Shortages that also prevent name resolution. While one lasts, the state of the resolver is unknown."""


class CheckProblems(Loop):
    """Reports why `scheduler` cannot run checks. `unanswered` returns the names that the resolver did not answer."""

    name = "check_problems"
    interval = 1.0

    def __init__(
        self,
        scheduler: CheckScheduler,
        unanswered: Callable[[], Collection[str]] = lambda: resolver().unanswered.names,
    ) -> None:
        super().__init__()
        self._scheduler = scheduler
        self._unanswered = unanswered
        self._first_seen: dict[LocalCause, float] = {}
        self._last_seen: dict[LocalCause, float] = {}
        self._findings: dict[LocalCause, Finding] = {}

    async def step(self, now: Now) -> Outcome:
        """Reports each cause that has lasted for REPORT_DELAY, until it has been absent for CLEAR_DELAY."""
        counts = self._affected()
        for cause, count in counts.items():
            self._last_seen[cause] = now.monotonic
            first_seen = self._first_seen.setdefault(cause, now.monotonic)
            if now.monotonic - first_seen >= REPORT_DELAY:
                self._findings[cause] = Finding(PROBLEM_TYPES[cause], _reason(cause, count), subjects={cause})
        for cause in self._first_seen.keys() - counts.keys():
            absent_for = now.monotonic - self._last_seen[cause]
            if cause not in self._findings or absent_for >= CLEAR_DELAY:
                del self._first_seen[cause]
                self._findings.pop(cause, None)
        return Outcome(findings=list(self._findings.values()))

    def has_fault(self) -> bool:
        """Whether a cause exists that this loop reports, or is about to report."""
        return bool(self._first_seen or self._affected())

    def _affected(self) -> Mapping[LocalCause, int]:
        unable = self._scheduler.unable
        unanswered = self._unanswered()
        return affected(unable, self._scheduler.endpoints, unanswered) if unable or unanswered else {}


def _reason(cause: LocalCause, count: int) -> Reason:
    """The reason for the problem, which affects `count` addresses: what is broken, the remedy, and what still works."""
    if cause is LocalCause.RESOLVER:
        return Reason("resolver_down", count=count)
    return Reason("no_checks", cause=CAUSES[cause], count=count)


def affected(
    unable: Mapping[Task, str], endpoints: Mapping[Task, str], unanswered: Collection[str]
) -> dict[LocalCause, int]:
    """How many addresses each cause affects.

    `unable` has the cause for each task whose last check could not be made. `endpoints` has the endpoint of every task.
    `unanswered` has the names for which the resolver gave no answer.
    """
    addresses: defaultdict[str, set[str]] = defaultdict(set)
    for task, cause in unable.items():
        addresses[cause].add(task.address)
    without_network = [task for task, cause in unable.items() if cause in (LocalCause.NETWORK, LocalCause.NO_ROUTE)]
    # A missing route counts as a network failure only if another task finds the network down, or all tasks fail.
    if addresses[LocalCause.NETWORK] or len(without_network) == len(endpoints):
        addresses[LocalCause.NETWORK] = {task.address for task in without_network}
    if unanswered and not any(addresses[cause] for cause in _RESOURCE_SHORTAGES):
        unresolved = (task for task, endpoint in endpoints.items() if endpoint in unanswered)
        addresses[LocalCause.RESOLVER] = {task.address for task in unresolved}
    return {cause: len(addresses[cause]) for cause in (LocalCause.RESOLVER, *CAUSES) if addresses[cause]}
