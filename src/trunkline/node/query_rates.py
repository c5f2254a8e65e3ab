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
from trunkline.snapshot.snapshot import SteeredKey
from trunkline.snapshot.traffic import Counts, Lines

WINDOW = 60.0
"""Seconds that rates are the mean of."""

EVERY = 10.0
"""Seconds between two samples, so that old queries leave the window in such steps."""

FRESH = 2.0
"""Seconds for which a sample is new enough for readers."""

MAX_NAMES = 10_000
"""Access domains that are followed: those with the most queries since the process started."""


class Counted(NamedTuple):
    """The queries within so many seconds. `left_out` are those for access domains that are not followed."""

    seconds: float
    counts: Counts
    left_out: int

    def rate(self, queries: float) -> float:
        """These queries per second."""
        return round(queries / self.seconds, 3) if self.seconds else 0.0


NO_QUERIES = Counted(0.0, {}, 0)


class _Counters(NamedTuple):
    """What the engine has counted for one access domain."""

    key: str
    total: int
    lines: Lines
    queries: Sequence[int]


class QueryMeter:
    """Only access domains with new queries are read. Thread-safe; with many of them its methods block."""

    def __init__(self, engine: Engine) -> None:
        self._engine = engine
        self._lock = Lock()
        self._at = time.monotonic()
        self._names: dict[SteeredKey, _Counters] = {}
        self._total = self._others = 0
        self._steps = deque[Counted]()
        self._sum: Counted | None = None
        self._untaken = NO_QUERIES

    def read(self) -> Counted:
        """The last minute, or the time since the start."""
        with self._lock:
            if (now := time.monotonic()) - self._at >= FRESH:
                self._sample(now)
            self._sum = self._sum or _added(self._steps)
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
        now = max(now, self._at)
        step = self._gained(now - self._at)
        steps = self._steps
        self._at = now
        self._sum = None
        self._untaken = _added([self._untaken, step])
        steps.append(_added([steps.pop(), step]) if steps and steps[-1].seconds < EVERY else step)
        while sum(one.seconds for one in steps) - steps[0].seconds >= WINDOW:
            steps.popleft()

    def _gained(self, seconds: float) -> Counted:
        named, others = self._engine.top_names(MAX_NAMES)
        names: dict[SteeredKey, _Counters] = {}
        counts: dict[tuple[str, Lines], Sequence[int]] = {}
        for wire, type_, times in named:
            if not times:
                continue
            known = self._names.get((wire, type_))
            if known and known.total == times:
                names[wire, type_] = known
            elif by_line := self._engine.queries_by_line_of(wire, type_):
                key = known.key if known else f"{name_text(wire)}/{type_text(type_)}"
                now = names[wire, type_] = _Counters(key, times, _shared((*by_line,)), (*by_line.values(),))
                if known or not self._others:  # else it is unknown what it had before
                    counts[key, now.lines] = _difference(known, now)
        total = others + sum(one.times for one in named)
        left_out = total - self._total - sum(map(sum, counts.values())) if others else 0
        self._names = names
        self._total = total
        self._others = others
        return Counted(seconds if named else 0.0, counts, max(left_out, 0))  # the time of a start does not count


def _difference(before: _Counters | None, now: _Counters) -> Sequence[int]:
    """The engine counts from zero again when the lines of a name change, or it was disabled."""
    if before is None or before.lines != now.lines:
        return now.queries
    gained = (*map(sub, now.queries, before.queries),)
    return gained if min(gained) >= 0 else now.queries


def _added(steps: Iterable[Counted]) -> Counted:
    seconds = 0.0
    counts: dict[tuple[str, Lines], Sequence[int]] = {}
    left_out = 0
    for step in steps:
        seconds = seconds + step.seconds
        left_out = left_out + step.left_out
        for key, queries in step.counts.items():
            counts[key] = (*map(add, counts[key], queries),) if key in counts else queries
    return Counted(seconds, counts, left_out)


@lru_cache(1000)
def _shared(lines: Lines) -> Lines:
    """One object for the equal lines of thousands of names."""
    return lines


@lru_cache(2000)
def name_text(wire: bytes) -> str:
    """Cached, because the console asks every few seconds, and the names are nearly always the same."""
    return dns.name.from_wire(wire, 0)[0].to_text(omit_final_dot=True)


@cache
def type_text(number: int) -> str:
    """The name of a record type."""
    return dns.rdatatype.to_text(dns.rdatatype.RdataType.make(number))
