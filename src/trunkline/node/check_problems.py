"""Reports problems of this machine that prevent health checks, such as a network that is down."""

from __future__ import annotations

import asyncio
from collections import defaultdict
from collections.abc import Callable, Collection, Mapping
from time import monotonic

from trunkline.health.observation import Task
from trunkline.node.problems import Problems
from trunkline.probes.local_cause import LocalCause
from trunkline.probes.resolver import resolver
from trunkline.probes.scheduler import CheckScheduler
from trunkline.reasons.reason import Reason

GAP = 1.0
"""Seconds between two updates."""

BEGINS = 2.0
"""Seconds for which a cause must exist before it is reported as a problem."""

ENDS = 10.0
"""Seconds for which a cause must be absent before the problem ends, so that an intermittent one is a single problem."""

CAUSES = {
    LocalCause.NETWORK: Reason("network_down"),
    LocalCause.PORTS: Reason("no_free_port"),
    LocalCause.DESCRIPTORS: Reason("no_descriptors"),
    LocalCause.MEMORY: Reason("no_memory"),
}
"""The causes that prevent all checks."""

_LACKING = {LocalCause.PORTS, LocalCause.DESCRIPTORS, LocalCause.MEMORY}
"""Resources that are also needed to resolve names. Without them the state of the resolver is unknown."""


class CheckProblems:
    """Reports to `problems` why checks of `scheduler` are not possible."""

    def __init__(
        self,
        problems: Problems,
        scheduler: CheckScheduler,
        unanswered: Callable[[], Collection[str]] = lambda: resolver().unanswered.names,
    ) -> None:
        self._problems = problems
        self._scheduler = scheduler
        self._unanswered = unanswered
        self._since: dict[LocalCause, float] = {}
        self._last: dict[LocalCause, float] = {}

    async def watch(self) -> None:
        """Runs until cancelled."""
        while True:
            self.update(monotonic())
            await asyncio.sleep(GAP)

    def update(self, now: float) -> None:
        """Reports causes that have lasted, and clears those that have ended. `now` is a monotonic time."""
        found = self._affected()
        for cause in (LocalCause.RESOLVER, *CAUSES):
            if count := found.get(cause, 0):
                self._last[cause] = now
                if now - self._since.setdefault(cause, now) >= BEGINS:
                    self._problems.report(cause, _reason(cause, count), log_update=False)
            elif cause in self._since and now - self._last[cause] >= (ENDS if self._is_reported(cause) else 0):
                del self._since[cause]
                self._problems.clear(cause)

    def has_fault(self) -> bool:
        """Whether a cause exists that is reported here, or is about to be."""
        return bool(self._since or self._affected())

    def _affected(self) -> Mapping[LocalCause, int]:
        unable = self._scheduler.unable
        unanswered = self._unanswered()
        return affected(unable, self._scheduler.endpoints, unanswered) if unable or unanswered else {}

    def _is_reported(self, cause: LocalCause) -> bool:
        return any(one.code == cause for one in self._problems.present)


def _reason(cause: LocalCause, count: int) -> Reason:
    """What is broken, what to do about it, and what still works."""
    if cause is LocalCause.RESOLVER:
        return Reason("resolver_down", count=count)
    return Reason("no_checks", cause=CAUSES[cause], count=count)


def affected(
    unable: Mapping[Task, str], endpoints: Mapping[Task, str], unanswered: Collection[str]
) -> dict[LocalCause, int]:
    """How many addresses each cause affects.

    `unable` has the cause for each task whose last check could not be made, `endpoints` what all tasks check, and
    `unanswered` the names for which the resolver gave no answer.
    """
    found = defaultdict[str, set[str]](set)
    for task, cause in unable.items():
        found[cause].add(task.address)
    without_network = [task for task, cause in unable.items() if cause in (LocalCause.NETWORK, LocalCause.NO_ROUTE)]
    if found[LocalCause.NETWORK] or len(without_network) == len(endpoints):
        found[LocalCause.NETWORK] = {task.address for task in without_network}
    if unanswered and not any(found[cause] for cause in _LACKING):
        found[LocalCause.RESOLVER] = {task.address for task, endpoint in endpoints.items() if endpoint in unanswered}
    return {cause: len(found[cause]) for cause in (LocalCause.RESOLVER, *CAUSES) if found[cause]}
