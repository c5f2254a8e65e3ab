"""Records queries and health checks of the last 24 hours for charts, and keeps them in a file across restarts.

Everything here runs in threads of its own, so that it delays neither health checks nor the publication of answers.
"""

from __future__ import annotations

import asyncio
import time
from collections.abc import Callable, Iterator, Mapping
from operator import sub
from pathlib import Path
from threading import Lock

from trunkline.engine import Engine
from trunkline.health.recent import CheckCounts, Recent
from trunkline.node.journal import write_whole
from trunkline.node.query_rates import EVERY, QueryMeter, name_text, type_text
from trunkline.node.series import MOST, STEP, SeriesTable, Sums
from trunkline.results.answers import DomainQueries, Traffic
from trunkline.results.series import SeriesKind
from trunkline.runtime.logs import log

SERIES = "series.bin"
"""The name of the file, next to the saved snapshot."""

SAMPLE_EVERY = 60.0
"""Seconds between two samples of the counters."""

MAX_NAMES = 1000
"""Access domains that are counted by name."""


class SeriesRecorder:
    """Adds what the counters gained since the last sample to `table`. Writes the file only while `may_write()`."""

    def __init__(self, engine: Engine, recent: Recent, path: Path, may_write: Callable[[], bool]) -> None:
        self.table, self.meter = SeriesTable(), QueryMeter(engine)
        self._engine, self._recent, self._path, self._may_write = engine, recent, path, may_write
        self._one_at_a_time = Lock()
        self._last: tuple[Traffic, Mapping[str, CheckCounts]] | None = None

    async def run(self) -> None:
        """Loads the file, then samples until cancelled."""
        if self._last is None:
            await asyncio.to_thread(self.load)
        while True:
            if await asyncio.to_thread(self.sample):
                await self.save()
            await asyncio.sleep(SAMPLE_EVERY)

    async def run_meter(self) -> None:
        """Samples the queries by access domain and line until cancelled."""
        while True:
            await asyncio.sleep(EVERY)
            await asyncio.to_thread(self.meter.sample)

    def load(self) -> None:
        """Reads the file of the last process. Without a usable one the series start anew."""
        try:
            self.table.load(self._path.read_bytes())
        except FileNotFoundError:
            pass
        except (OSError, ValueError) as error:
            log.warning(f"the charts start anew, because {self._path} cannot be used: {error}")

    def sample(self, now: float | None = None) -> bool:
        """Reads the counters. Returns True if a new step began."""
        at = time.time() if now is None else now
        counted, checked = traffic(self._engine, at), self._recent.counts()
        last, self._last = self._last, (counted, checked)
        if last is None or not 0 < at - last[0].at < 2 * STEP:  # the process or the clock was stopped, or set
            return self.table.add(at, {})
        return self.table.add(at, query_sums(last[0], counted) | check_sums(last[1], checked))

    async def save(self, *, always: bool = False) -> None:
        """Writes the file. With `always`, even if another process is about to take over the folder."""
        if self._last and (always or self._may_write()):
            await asyncio.to_thread(self._write)

    def _write(self) -> None:
        try:
            with self._one_at_a_time:
                write_whole(self._path, self.table.encode())
        except OSError as error:
            log.warning(f"the numbers for charts cannot be saved in {self._path}: {error.strerror}")


def query_sums(before: Traffic, after: Traffic) -> dict[SeriesKind, Sums]:
    """The queries between two samples, and the seconds between them."""
    passed = after.at - before.at
    lines = {line: (max(count - before.lines.get(line, 0), 0), passed) for line, count in after.lines.items()}
    counts = {(one.name, one.type): one.queries for one in before.access_domains}
    domains = {}
    for one in after.access_domains:
        # A name that was not among the busiest has an unknown count before, unless all names were among them.
        known = counts.get((one.name, one.type), None if before.others else 0)
        if known is not None:
            domains[f"{one.name}/{one.type}"] = (max(one.queries - known, 0), passed)
    return {SeriesKind.LINE_QUERIES: lines, SeriesKind.ACCESS_DOMAIN_QUERIES: domains}


def check_sums(before: Mapping[str, CheckCounts], after: Mapping[str, CheckCounts]) -> dict[SeriesKind, Sums]:
    """The checks between two samples."""
    gained = dict(_gained(before, after))
    return {
        SeriesKind.ADDRESS_LATENCY: {name: (one.latency, one.answered) for name, one in gained.items()},
        SeriesKind.ADDRESS_UPTIME: {name: (one.up, one.checks) for name, one in gained.items()},
    }


def _gained(before: Mapping[str, CheckCounts], after: Mapping[str, CheckCounts]) -> Iterator[tuple[str, CheckCounts]]:
    """The difference for each address. The counts are smaller than before if a monitor was removed from it."""
    for name in sorted(after)[:MOST]:
        gained = CheckCounts(*map(sub, after[name], before.get(name, CheckCounts())))
        if gained.checks and min(gained) >= 0:
            yield name, gained


def traffic(engine: Engine, now: float) -> Traffic:
    """The queries since the process started, in total, by access domain and by line: the sums over all threads."""
    named, others = engine.top_names(MAX_NAMES)
    found = tuple(DomainQueries(name_text(one.name), type_text(one.type), one.times) for one in named)
    queries = sum(engine.counters().queries.values())
    return Traffic(now, queries, found, others, engine.queries_by_line())
