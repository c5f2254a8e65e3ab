"""Reports the observers that fail, because alerts or records may be missing."""

from trunkline.node.loops.loop import Loop, Now, Outcome, Trigger
from trunkline.node.problems import Finding
from trunkline.reasons.reason import Reason
from trunkline.results.problem_types import REPORTING_FAILS
from trunkline.runtime.observers import Observers


class ObserverWatch(Loop):
    """Observers do not report their own errors: some run in threads, and some are told of problems."""

    name = "observers"
    triggers = frozenset({Trigger.PUBLICATION})
    interval = 5.0

    def __init__(self, observers: Observers) -> None:
        super().__init__()
        self._observers = observers

    async def step(self, now: Now) -> Outcome:
        """Makes one problem of all that fail."""
        failing = self._observers.failing(now.monotonic)
        if not failing:
            return Outcome()
        first, *others = failing
        reason = Reason(REPORTING_FAILS.code, name=first, cause=failing[first], names=tuple(others) or None)
        return Outcome(findings=[Finding(REPORTING_FAILS, reason, subjects=failing.keys())])
