"""The queries of the last minute by access domain and line, from the counters of the engine."""

from __future__ import annotations

import time
from collections import deque
from collections.abc import Iterable, Sequence
from functools import cache, lru_cache
from operator import add, sub
from threading import Lock
from typing import NamedTuple

import dns.name
import dns.rdatatype

from trunkline.engine import Engine
from trunkline.health.demand import Lines
from trunkline.impact.counted import NO_QUERIES, Counted
from trunkline.snapshot.snapshot import SteeredKey

WINDOW = 60.0
"""Seconds over which rates are averaged."""

SAMPLE_INTERVAL = 10.0
"""Seconds between two samples. Old queries leave the window in steps of this length."""

MAX_SAMPLE_AGE = 2.0
"""A reader reuses the last sample if it is less than this many seconds old."""

MIN_COUNTED_SECONDS = 10.0
"""Rates are relied on only after queries have been counted for this many seconds: the first few queries say little."""

MAX_NAMES = 10_000
"""The maximum number of "followed" access domains, whose queries are counted by line. These are the access domains that
have had the most queries since the process started."""


class _Counters(NamedTuple):
    """What the engine has counted for one access domain."""

    key: str
    total: int
    lines: Lines
    queries: Sequence[int]


class QueryMeter:
    """Counts queries by reading the engine's counters, but only for access domains that have new queries.

    Thread-safe. With many access domains, its methods block.
    """

    def __init__(self, engine: Engine) -> None:
        self._engine = engine
        self._lock = Lock()
        self._sampled_at = time.monotonic()
        self._counters: dict[SteeredKey, _Counters] = {}
        self._total = 0
        self._unfollowed = 0
        """The queries for access domains that are not followed, since the process started."""
        self._steps: deque[Counted] = deque()
        self._sum: Counted | None = None
        self._untaken = NO_QUERIES
        self._had_no_names = False

    def note_names(self) -> None:
        """Called when the engine has access domains. This method never blocks.

        If the last sample found no access domains, the time since that sample is not counted. Counting it would make
        the first rates too low.
        """
        if self._had_no_names:
            self._had_no_names = False
            self._sampled_at = max(self._sampled_at, time.monotonic())

    def read(self) -> Counted:
        """The queries of the last minute, or since the start."""
        with self._lock:
            now = time.monotonic()
            if now - self._sampled_at >= MAX_SAMPLE_AGE:
                self._sample(now)
            if self._sum is None:
                self._sum = _add_up(self._steps)
            return self._sum

    def take(self) -> Counted:
        """The queries since the last call."""
        with self._lock:
            self._sample(time.monotonic())
            taken = self._untaken
            self._untaken = NO_QUERIES
            return taken

    def sample(self, now: float | None = None) -> None:
        """Reads the counters. `now` is a time of the monotonic clock."""
        with self._lock:
            self._sample(time.monotonic() if now is None else now)

    def _sample(self, now: float) -> None:
        now = max(now, self._sampled_at)
        newest = self._new_queries(now - self._sampled_at)
        self._sampled_at = now
        self._sum = None
        self._untaken = _add_up([self._untaken, newest])
        steps = self._steps
        if steps and steps[-1].seconds < SAMPLE_INTERVAL:
            newest = _add_up([steps.pop(), newest])
        steps.append(newest)
        while sum(step.seconds for step in steps) - steps[0].seconds >= WINDOW:
            steps.popleft()

    def _new_queries(self, seconds: float) -> Counted:
        """The queries since the last sample, which was taken `seconds` ago."""
        followed, unfollowed = self._engine.top_names(MAX_NAMES)
        counters: dict[SteeredKey, _Counters] = {}
        counts: dict[tuple[str, Lines], Sequence[int]] = {}
        for wire, type_, times in followed:
            if not times:
                continue
            before = self._counters.get((wire, type_))
            if before and before.total == times:
                counters[wire, type_] = before
            elif by_line := self._engine.queries_by_line_of(wire, type_):
                key = before.key if before else f"{name_text(wire)}/{type_text(type_)}"
                after = _Counters(key, times, _shared(tuple(by_line)), tuple(by_line.values()))
                counters[wire, type_] = after
                # If some names were not followed, the counters of a newly followed name may include old queries. So
                # they are skipped in this sample.
                if before or not self._unfollowed:
                    counts[key, after.lines] = _difference(before, after)
        total = unfollowed + sum(name.times for name in followed)
        left_out = 0
        if unfollowed:
            attributed = sum(sum(queries) for queries in counts.values())
            left_out = max(total - self._total - attributed, 0)
        self._had_no_names = not followed
        self._counters = counters
        self._total = total
        self._unfollowed = unfollowed
        return Counted(seconds if followed else 0.0, counts, left_out)  # the node's start-up time does not count


def _difference(before: _Counters | None, after: _Counters) -> Sequence[int]:
    """The new queries on each line.

    The engine restarts the counters of a name from zero if its lines change, or if it was disabled between the two
    samples. In that case all queries in `after` are new.
    """
    if before is None or before.lines != after.lines:
        return after.queries
    gained = tuple(map(sub, after.queries, before.queries))
    return gained if min(gained) >= 0 else after.queries


def _add_up(steps: Iterable[Counted]) -> Counted:
    seconds = 0.0
    counts: dict[tuple[str, Lines], Sequence[float]] = {}
    left_out = 0.0
    for step in steps:
        seconds += step.seconds
        left_out += step.left_out
        for key, queries in step.counts.items():
            counts[key] = tuple(map(add, counts[key], queries)) if key in counts else queries
    return Counted(seconds, counts, left_out)


@lru_cache(1000)
def _shared(lines: Lines) -> Lines:
    """Returns the same object for equal tuples, because thousands of names have the same lines."""
    return lines


@lru_cache(2000)
def name_text(wire: bytes) -> str:
    """A name as text. It is cached, because the console asks for nearly the same names every few seconds."""
    name, _ = dns.name.from_wire(wire, 0)
    return name.to_text(omit_final_dot=True)


@cache
def type_text(number: int) -> str:
    """The name of a record type."""
    return dns.rdatatype.to_text(dns.rdatatype.RdataType.make(number))
