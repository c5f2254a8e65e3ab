"""Records queries and health checks for charts, and keeps them in files across restarts.

Everything here runs in threads of its own, so that it delays neither health checks nor the publication of answers.
"""

import asyncio
import time
from collections import defaultdict
from collections.abc import Callable, Iterable, Iterator, Mapping
from dataclasses import replace
from heapq import nlargest
from operator import itemgetter, sub
from pathlib import Path
from threading import Lock
from typing import NamedTuple

from trunkline.documents.line_names import lines_in
from trunkline.engine import Engine
from trunkline.health.recent import CheckCounts, Recent
from trunkline.impact.load.counted import Counted
from trunkline.impact.load.counted_loads import divide_as_counted
from trunkline.node.traffic.query_rates import SAMPLE_INTERVAL, name_text, type_text
from trunkline.node.traffic.query_sum import QuerySum
from trunkline.node.traffic.series import MAX_SERIES, STEP, SeriesTable, Sums
from trunkline.node.traffic.total_rate import TotalRate
from trunkline.results.answers import DomainQueries, Traffic
from trunkline.results.series import DEFAULT_RANGE, RANGES, SeriesKind
from trunkline.runtime.disk import write_whole
from trunkline.runtime.logs import log
from trunkline.snapshot.state import EngineState

SERIES = "series.bin"
"""The name of the file with the last 24 hours, next to the saved snapshot. The files of the other ranges have names
such as series-7d.bin."""

SAMPLE_SECOND = 58.0
"""The second of each minute at which the counters are sampled. It is just before the end of the minute, so that nearly
all queries of a sample belong to the step that it is added to."""

MAX_NAMES = 1000
"""The maximum number of access domains that are counted separately."""


class _Sample(NamedTuple):
    """The counters of queries, and of the checks of each address, at one time."""

    traffic: Traffic
    checks: Mapping[str, CheckCounts]


class SeriesRecorder:
    """Adds the increase of the counters since the last sample to `tables`, which has a table for each range.

    The files of the tables are written only while `may_write()` is true.
    """

    def __init__(
        self,
        engine: Engine,
        queries: QuerySum,
        published: Callable[[], EngineState],
        recent: Recent,
        path: Path,
        may_write: Callable[[], bool],
    ) -> None:
        self.tables = {name: SeriesTable(step, steps) for name, (step, steps) in RANGES.items()}
        self.meter = queries.meter
        self._queries = queries
        self._paths = {name: path.with_stem(f"{path.stem}-{name}") for name in RANGES}
        self._paths[DEFAULT_RANGE] = path
        self._engine = engine
        self._published = published
        self._recent = recent
        self._may_write = may_write
        self._write_lock = Lock()
        self._last_sample: _Sample | None = None
        self._total = TotalRate(time.monotonic(), _query_count(engine))

    async def run(self) -> None:
        """Loads the files, then samples until cancelled. A range is saved when its step ends, but at most every five
        minutes."""
        if self._last_sample is None:
            await asyncio.to_thread(self.load)
        while True:
            ranges_with_new_step = await asyncio.to_thread(self.sample)
            if DEFAULT_RANGE in ranges_with_new_step:
                await self.save(ranges_with_new_step)
            await asyncio.sleep(_seconds_until_next_sample(time.time()))

    async def run_meter(self) -> None:
        """Samples the queries by access domain and line until cancelled."""
        while True:
            await asyncio.sleep(SAMPLE_INTERVAL)
            self._total.add(time.monotonic(), _query_count(self._engine))
            await asyncio.to_thread(self.meter.sample)

    def present_traffic(self) -> Traffic:
        """The counters, and the rate of the last minute."""
        counted = traffic(self._engine, time.time())
        return replace(counted, queries_per_second=self._total.rate(time.monotonic(), counted.queries))

    def load(self) -> None:
        """Reads the files of the last process. Gaps in the longer ranges are filled from the range of 24 hours."""
        for name, table in self.tables.items():
            try:
                table.load(self._paths[name].read_bytes())
            except FileNotFoundError:
                pass
            except (OSError, ValueError) as error:
                log.warning(f"the charts start from scratch, because {self._paths[name]} cannot be used: {error}")
            step, _ = RANGES[name]
            if step > STEP:
                table.fill_from(self.tables[DEFAULT_RANGE])

    def sample(self, now: float | None = None) -> list[str]:
        """Reads the counters. Returns the ranges in which a new step began."""
        at = time.time() if now is None else now
        by_line = self.meter.take()
        current = _Sample(traffic(self._engine, at), self._recent.counts())
        previous = self._last_sample
        self._last_sample = current
        sums: dict[SeriesKind, Sums] = {}
        seconds = 0.0
        # An interval outside these limits means that the process was suspended or the clock was set.
        if previous and 0 < at - previous.traffic.at < 2 * STEP:
            seconds = at - previous.traffic.at
            sums |= query_sums(previous.traffic, current.traffic)
            sums |= check_sums(previous.checks, current.checks)
            sums |= divided_sums(by_line, self._published(), seconds)
            if self._queries.other_nodes:
                sums |= total_sums(self._queries.read_raw(), self._published(), seconds)
        ranges_with_new_step = []
        for name, table in self.tables.items():
            is_new_step = table.add(at, sums, seconds)
            if is_new_step:
                ranges_with_new_step.append(name)
        return ranges_with_new_step

    async def save(self, ranges: Iterable[str] = RANGES, *, always: bool = False) -> None:
        """Writes the files. With `always`, writes them even if another process is about to take over the folder."""
        if self._last_sample and (always or self._may_write()):
            await asyncio.to_thread(self._write, ranges)

    def _write(self, ranges: Iterable[str]) -> None:
        with self._write_lock:
            for name in ranges:
                try:
                    write_whole(self._paths[name], self.tables[name].encode())
                except OSError as error:
                    log.warning(f"the numbers for charts cannot be saved in {self._paths[name]}: {error.strerror}")
                    return


def _seconds_until_next_sample(now: float) -> float:
    """Seconds until the next SAMPLE_SECOND, but at least one, so that no minute is sampled twice."""
    earliest = now + 1
    return 1 + (SAMPLE_SECOND - earliest) % 60


def divided_sums(counted: Counted, published: EngineState, seconds: float) -> dict[SeriesKind, Sums]:
    """The queries of each access domain by line, and the answers with each address and pool.

    For each kind, only the MAX_SERIES keys with the most queries are returned.
    """
    lines = defaultdict[str, float](float)
    for (key, codes), queries in counted.counts.items():
        for code, count in zip(codes, queries, strict=True):
            if count:
                line, *_ = lines_in(code)
                lines[f"{key}/{line}"] += count
    divided = divide_as_counted(counted, published.compiled, published.compiler.table)
    queries_by_kind: dict[SeriesKind, Mapping[str, float]] = {
        SeriesKind.ACCESS_DOMAIN_LINE_QUERIES: lines,
        SeriesKind.ADDRESS_QUERIES: divided.addresses,
        SeriesKind.POOL_QUERIES: divided.pools,
    }
    return {
        kind: {key: (count, seconds) for key, count in _busiest(queries)} for kind, queries in queries_by_kind.items()
    }


def total_sums(counted: Counted, published: EngineState, seconds: float) -> dict[SeriesKind, Sums]:
    """The queries that each address and pool gets from all nodes in `seconds`. Empty if any node is missing."""
    if counted.missing:
        return {}
    divided = divide_as_counted(counted, published.compiled, published.compiler.table)
    queries_by_kind = {
        SeriesKind.ADDRESS_TOTAL_QUERIES: divided.addresses,
        SeriesKind.POOL_TOTAL_QUERIES: divided.pools,
    }
    return {
        kind: {key: (counted.rate(count) * seconds, seconds) for key, count in _busiest(queries)}
        for kind, queries in queries_by_kind.items()
    }


def _busiest(queries: Mapping[str, float]) -> Iterable[tuple[str, float]]:
    return nlargest(MAX_SERIES, queries.items(), key=itemgetter(1))


def query_sums(before: Traffic, after: Traffic) -> dict[SeriesKind, Sums]:
    """The queries between two samples, by line and by access domain, each with the seconds between the samples."""
    seconds = after.at - before.at
    lines = {}
    for line, count in after.lines.items():
        increase = count - before.lines.get(line, 0)
        lines[line] = (max(increase, 0), seconds)
    counts_before = {f"{domain.name}/{domain.type}": domain.queries for domain in before.access_domains}
    domains = {}
    for domain in after.access_domains:
        key = f"{domain.name}/{domain.type}"
        if key not in counts_before and before.others:
            continue  # `before` lists only the busiest names, so the earlier count of this name is unknown
        increase = domain.queries - counts_before.get(key, 0)
        domains[key] = (max(increase, 0), seconds)
    return {SeriesKind.LINE_QUERIES: lines, SeriesKind.ACCESS_DOMAIN_QUERIES: domains}


def check_sums(before: Mapping[str, CheckCounts], after: Mapping[str, CheckCounts]) -> dict[SeriesKind, Sums]:
    """The checks between two samples."""
    increases = dict(_increases(before, after))
    return {
        SeriesKind.ADDRESS_LATENCY: {name: (counts.latency, counts.answered) for name, counts in increases.items()},
        SeriesKind.ADDRESS_UPTIME: {name: (counts.up, counts.checked) for name, counts in increases.items()},
    }


def _increases(
    before: Mapping[str, CheckCounts], after: Mapping[str, CheckCounts]
) -> Iterator[tuple[str, CheckCounts]]:
    """The increase for each checked address, unless its counts fell because a monitor was removed."""
    for name in sorted(after)[:MAX_SERIES]:
        counts_before = before.get(name, CheckCounts())
        increase = CheckCounts(*map(sub, after[name], counts_before, strict=False))
        if increase.checked and min(increase) >= 0:
            yield name, increase


def traffic(engine: Engine, now: float) -> Traffic:
    """The queries since the process started, in total, by access domain and by line: the sums over all threads."""
    top_names, others = engine.top_names(MAX_NAMES)
    domains = tuple(DomainQueries(name_text(top.name), type_text(top.type), top.times) for top in top_names)
    return Traffic(now, _query_count(engine), domains, others, engine.queries_by_line())


def _query_count(engine: Engine) -> int:
    return sum(engine.counters().queries.values())
