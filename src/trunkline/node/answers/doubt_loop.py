"""The loop that gives the engine the short TTLs of servers in doubt.

It does not wake the publish loop, which saves and notifies at each turn. It works in small steps, and only while that
loop has nothing to do, so that failovers come first.
"""

import asyncio

from trunkline.node.answers.publish_loop import PublishLoop
from trunkline.node.answers.publisher import Publisher
from trunkline.node.monitoring.health_checks import HealthChecks
from trunkline.runtime.threads import is_set_within

TASKS_PER_STEP = 1000

STEP_PAUSE = 0.05
"""Seconds between two steps, in which the node reads reports."""

REVIEW_INTERVAL = 1.0
"""Seconds between two reviews of all doubts."""


class DoubtLoop:
    def __init__(self, publisher: Publisher, publishing: PublishLoop, checks: HealthChecks) -> None:
        self._publisher = publisher
        self._publishing = publishing
        self._checks = checks
        self._doubts = checks.health.doubts
        self._work = asyncio.Event()

    def report_received(self) -> None:
        if self._doubts.unjudged:
            self._work.set()

    async def run(self) -> None:
        """Runs until cancelled."""
        clock = asyncio.get_running_loop().time
        review_at = clock()
        while True:
            if not (self._doubts.unjudged or self._publisher.short_ttls.waiting):
                self._work.clear()
                await is_set_within(self._work, review_at - clock() if self._doubts.by_address else None)
            await self._publishing.idle.wait()
            if clock() >= review_at:
                self._doubts.review()
                review_at = clock() + REVIEW_INTERVAL
            if self._publishing.is_at_rest:
                changed = self._doubts.judge(self._checks.health.reports, self._checks.now(), TASKS_PER_STEP)
                self._publisher.short_ttls.follow(changed, self._doubts.by_address, self._publisher.compiled)
            await asyncio.sleep(STEP_PAUSE)
