"""Records queries and health checks for charts, and keeps them in files across restarts.

Everything here runs in threads of its own, so that it delays neither health checks nor the publication of answers.
"""

from __future__ import annotations

import asyncio
import time
from collections import Counter
from collections.abc import Callable, Iterable, Iterator, Mapping
from heapq import nlargest
from operator import itemgetter, sub
from pathlib import Path
from threading import Lock

from trunkline.documents.line_names import lines_in
from trunkline.engine import Engine
from trunkline.health.recent import CheckCounts, Recent
from trunkline.node.journal import write_whole
from trunkline.node.publisher import EngineState
from trunkline.node.query_rates import EVERY, QueryMeter, name_text, type_text
from trunkline.node.series import MOST, STEP, SeriesTable, Sums
from trunkline.results.answers import DomainQueries, Traffic
from trunkline.results.series import DEFAULT_RANGE, RANGES, SeriesKind
from trunkline.runtime.logs import log
from trunkline.snapshot.traffic import Counts, divide

SERIES = "series.bin"
"""The name of the file with the last 24 hours, next to the saved snapshot. Others are named like series-7d.bin."""

SAMPLE_AT = 58.0
"""The second of each minute at which the counters are sampled: a sample then covers the step that it is added to."""

MAX_NAMES = 1000
"""Access domains that are counted by name."""


class SeriesRecorder:
    """Adds what the counters gained since the last sample to `tables`, one for each range. Writes their files only
    while `may_write()`."""

    def __init__(
        self,
        engine: Engine,
        published: Callable[[], EngineState],
        recent: Recent,
        path: Path,
        may_write: Callable[[], bool],
    ) -> None:
        self.tables = {name: SeriesTable(*steps) for name, steps in RANGES.items()}
        self.meter = QueryMeter(engine)
        self._paths = {name: path.with_stem(f"{path.stem}-{name}") for name in RANGES} | {DEFAULT_RANGE: path}
        self._engine = engine
        self._published = published
        self._recent = recent
        self._may_write = may_write
        self._one_at_a_time = Lock()
        self._last: tuple[Traffic, Mapping[str, CheckCounts]] | None = None

    async def run(self) -> None:
        """Loads the files, then samples until cancelled. A range is saved when its step ends, but at most every five
        minutes."""
        if self._last is None:
            await asyncio.to_thread(self.load)
        while True:
            if DEFAULT_RANGE in (begun := await asyncio.to_thread(self.sample)):
                await self.save(begun)
            await asyncio.sleep(1 + (SAMPLE_AT - 1 - time.time()) % 60)

    async def run_meter(self) -> None:
        """Samples the queries by access domain and line until cancelled."""
        while True:
            await asyncio.sleep(EVERY)
            await asyncio.to_thread(self.meter.sample)

    def load(self) -> None:
        """Reads the files of the last process. What the long ranges lack is taken from the last 24 hours."""
        for name, table in self.tables.items():
            try:
                table.load(self._paths[name].read_bytes())
            except FileNotFoundError:
                pass
            except (OSError, ValueError) as error:
                log.warning(f"the charts start anew, because {self._paths[name]} cannot be used: {error}")
            if RANGES[name][0] > STEP:
                table.fill_from(self.tables[DEFAULT_RANGE])

    def sample(self, now: float | None = None) -> list[str]:
        """Reads the counters. Returns the ranges in which a new step began."""
        at = time.time() if now is None else now
        by_line = self.meter.take()
        counted = traffic(self._engine, at)
        checked = self._recent.counts()
        last = self._last
        self._last = (counted, checked)
        sums: dict[SeriesKind, Sums] = {}
        passed = 0.0
        if last and 0 < at - last[0].at < 2 * STEP:  # else the process or the clock was stopped, or set
            passed = at - last[0].at
            sums = query_sums(last[0], counted) | check_sums(last[1], checked)
            sums |= divided_sums(by_line.counts, self._published(), passed)
        return [name for name, table in self.tables.items() if table.add(at, sums, passed)]

    async def save(self, ranges: Iterable[str] = RANGES, *, always: bool = False) -> None:
        """Writes the files. With `always`, even if another process is about to take over the folder."""
        if self._last and (always or self._may_write()):
            await asyncio.to_thread(self._write, ranges)

    def _write(self, ranges: Iterable[str]) -> None:
        with self._one_at_a_time:
            for name in ranges:
                try:
                    write_whole(self._paths[name], self.tables[name].encode())
                except OSError as error:
                    log.warning(f"the numbers for charts cannot be saved in {self._paths[name]}: {error.strerror}")
                    return


def divided_sums(counts: Counts, published: EngineState, seconds: float) -> dict[SeriesKind, Sums]:
    """The queries by line of each access domain, and where the present answers send them; the largest of each kind."""
    lines = Counter[str]()
    for (key, codes), queries in counts.items():
        for code, count in zip(codes, queries, strict=True):
            if count:
                lines[f"{key}/{lines_in(code)[0]}"] += count
    divided = divide(counts, published.compiled, published.compiler.table)
    found: dict[SeriesKind, Mapping[str, float]] = {
        SeriesKind.ACCESS_DOMAIN_LINE_QUERIES: lines,
        SeriesKind.ADDRESS_QUERIES: divided.addresses,
        SeriesKind.POOL_QUERIES: divided.pools,
    }
    return {
        kind: {key: (count, seconds) for key, count in nlargest(MOST, queries.items(), itemgetter(1))}
        for kind, queries in found.items()
    }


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
