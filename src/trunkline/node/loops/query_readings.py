"""Takes readings of this node's query counts. The readings are sent to the other nodes."""

import asyncio
import secrets
import time

from trunkline.node.loops.loop import WATCH_CPU_SHARE, Loop, Now, Outcome
from trunkline.node.traffic.query_rates import MAX_SAMPLE_AGE, MIN_COUNTED_SECONDS
from trunkline.node.traffic.query_sum import MAX_READING_INTERVAL, QuerySum, Reading, within_limit

COUNTERS_PER_SECOND = 20_000
"""The most counters that a node sends to another node per second. So large readings are taken less often."""


class QueryReadings(Loop):
    """Takes a reading every two to ten seconds, depending on its size. A node that runs alone takes none."""

    name = "query_readings"
    interval: float = MAX_SAMPLE_AGE

    def __init__(self, queries: QuerySum) -> None:
        super().__init__()
        self._queries = queries
        self._started = queries.clock()

    async def step(self, now: Now) -> Outcome:
        """Adds a new reading to those that the other nodes fetch."""
        if not self._queries.other_nodes:
            return Outcome()
        reading = await asyncio.to_thread(self._read)
        self.interval = reading.interval
        # In the first seconds, the last reading of the former process is more exact, so it is not replaced.
        is_starting = reading.taken_at - self._started < MIN_COUNTED_SECONDS
        if reading.counted.seconds >= MIN_COUNTED_SECONDS or not is_starting:
            self._queries.take([reading])
        return Outcome()

    def _read(self) -> Reading:
        cpu_before = time.thread_time()
        counted = self._queries.meter.read()
        pause_for_cpu = (time.thread_time() - cpu_before) / WATCH_CPU_SHARE
        pause_for_size = sum(map(len, counted.counts.values())) / COUNTERS_PER_SECOND
        interval = min(max(MAX_SAMPLE_AGE, pause_for_cpu, pause_for_size), MAX_READING_INTERVAL)
        reading = Reading(self._queries.name, secrets.randbits(48), self._queries.clock(), interval, counted)
        return within_limit(reading)
