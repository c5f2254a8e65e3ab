"""Keeps the loops of nodes from acting because time has passed, unless a test has the marker `timers`.

Otherwise the speed of the machine would decide whether old history is already deleted, or a problem already reported.

Without that marker, a starting node also does not wait for other locations: they report only after the start.
"""

from dataclasses import replace

from trunkline.node import node
from trunkline.node.answers import publish_loop
from trunkline.node.loops.loop import Loop, Now, Outcome
from trunkline.node.loops.runner import LoopRunner

FIRST_REPORT_TIMEOUT = publish_loop.FIRST_REPORT_TIMEOUT


class RunnerWithoutTimers(LoopRunner):
    """Loops take a step only after an event, such as a write. Those that have only an interval take none."""

    async def _repeat(self, loop: Loop) -> None:
        if loop.interval is not None and not loop.triggers:
            await loop.due.wait()
        await super()._repeat(loop)

    async def _outcome_of(self, loop: Loop, now: Now) -> Outcome:
        """Only what is due at once stays due."""
        outcome = await super()._outcome_of(loop, now)
        is_due_later = outcome.due_in is not None and outcome.due_in > 0
        return replace(outcome, due_in=None) if is_due_later else outcome

    async def _timed_step(self, loop: Loop) -> float | None:
        """A loop with triggers keeps its delay, so that it repeats a write that has met a conflict."""
        delay = await super()._timed_step(loop)
        return delay if loop.triggers else None


def use_timers(is_wanted: bool) -> None:
    """Decides for the nodes that are made from now on, in this process and as a `ForkedProcess`."""
    node.LoopRunner = LoopRunner if is_wanted else RunnerWithoutTimers
    publish_loop.FIRST_REPORT_TIMEOUT = FIRST_REPORT_TIMEOUT if is_wanted else 0.0


def uses_timers() -> bool:
    """Whether a node that is made now has timers."""
    return node.LoopRunner is LoopRunner
