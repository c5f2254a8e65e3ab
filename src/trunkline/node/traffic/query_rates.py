"""The queries of the last minute by access domain and line, and their answers, from the counters of the engine."""

import time
from collections import deque
from collections.abc import Iterable, Mapping, Sequence
from functools import cache, lru_cache
from operator import add
from threading import Lock
from typing import NamedTuple

import dns.name
import dns.rdatatype

from trunkline.engine import Engine, NameCounts
from trunkline.health.demand import Counts, Lines
from trunkline.health.resolution import Resolutions
from trunkline.impact.load.counted import NO_QUERIES, Counted
from trunkline.node.traffic.answer_counts import START, AnswerCounts, Mark
from trunkline.snapshot.state import EngineState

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

MAX_RESOLUTIONS = 100
"""The most versions of the resolutions that are kept between two samples, to find the hosts behind counted records."""


class _Step(NamedTuple):
    """A part of the window."""

    begin: Mark
    queries: Counted


class QueryMeter:
    """Counts queries and answers by taking the engine's new counts. `published` is what the engine answers from.

    Thread-safe. With many access domains, its methods block.
    """

    def __init__(self, engine: Engine, published: EngineState) -> None:
        self._engine = engine
        self.published = published
        self._lock = Lock()
        self._sampled_at = time.monotonic()
        self._end = START
        self._steps: deque[_Step] = deque()
        self._answers = AnswerCounts()
        self._former_resolutions: deque[Resolutions] = deque(maxlen=MAX_RESOLUTIONS)
        self._has_new_answers = False
        self._sum: Counted | None = None
        self._untaken = NO_QUERIES
        self._had_no_names = False

    def note_published(self, published: EngineState) -> None:
        """Called when the engine has got new answers. This method never blocks.

        If the last sample found no access domains, the time since that sample is not counted. Counting it would make
        the first rates too low.
        """
        if published.compiled.resolutions is not self.published.compiled.resolutions:
            self._former_resolutions.append(self.published.compiled.resolutions)
        self.published = published
        self._has_new_answers = True
        if self._had_no_names and published.compiled.choices:
            self._had_no_names = False
            self._sampled_at = max(self._sampled_at, time.monotonic())

    def read(self) -> Counted:
        """The queries of the last minute, or since the start."""
        with self._lock:
            now = time.monotonic()
            if now - self._sampled_at >= MAX_SAMPLE_AGE or self._is_sample_outdated():
                self._sample(now)
            if self._sum is None:
                self._sum = self._add_up_window()
            return self._sum

    def take(self) -> Counted:
        """The queries since the last call."""
        with self._lock:
            self._sample(time.monotonic())
            taken = self._untaken
            self._untaken = NO_QUERIES
            return taken._replace(answers=self._answers.take(taken.seconds, self._sampled_at))

    def sample(self, now: float | None = None) -> None:
        """Reads the counters. `now` is a time of the monotonic clock."""
        with self._lock:
            self._sample(time.monotonic() if now is None else now)

    def _is_sample_outdated(self) -> bool:
        """Whether the last sample would pass off answers from before a change as current."""
        if not self._has_new_answers:
            return False
        self._has_new_answers = False
        return self._answers.has_changed(self.published)

    def _sample(self, now: float) -> None:
        new_counts, left_out = self._engine.take_counts(MAX_NAMES)
        resolutions = [self._former_resolutions.popleft() for _ in range(len(self._former_resolutions))]
        published = self.published
        resolutions.append(published.compiled.resolutions)
        now = max(now, self._sampled_at)
        self._had_no_names = not (new_counts or published.compiled.snapshot.steered)
        seconds = 0.0 if self._had_no_names else now - self._sampled_at  # the node's start-up time does not count
        begin = self._end
        self._end = Mark(begin.samples + 1, begin.seconds + seconds)
        self._sampled_at = now
        self._sum = None
        by_key: dict[str, list[NameCounts]] = {}
        for counts in new_counts:
            by_key.setdefault(_key_of(counts.name, counts.type), []).append(counts)
        newest = Counted(seconds, _queries_by_lines(by_key), left_out)
        self._untaken = _add_up([self._untaken, newest])
        self._extend_window(_Step(begin, newest))
        self._answers.add(by_key, published, resolutions, step=self._steps[-1].begin, begin=begin, end=self._end)

    def _extend_window(self, newest: _Step) -> None:
        steps = self._steps
        if steps and steps[-1].queries.seconds < SAMPLE_INTERVAL:
            last = steps.pop()
            newest = _Step(last.begin, _add_up([last.queries, newest.queries]))
        steps.append(newest)
        while sum(step.queries.seconds for step in steps) - steps[0].queries.seconds >= WINDOW:
            steps.popleft()
            self._answers.forget_before(steps[0].begin)

    def _add_up_window(self) -> Counted:
        marks = [step.begin for step in self._steps] or [START]
        end = self._end
        recent = max((mark for mark in marks if end.seconds - mark.seconds >= SAMPLE_INTERVAL), default=marks[0])
        answers = self._answers.read(self.published, window=marks[0], recent=recent, end=end, now=self._sampled_at)
        return _add_up(step.queries for step in self._steps)._replace(answers=answers)


def _queries_by_lines(by_key: Mapping[str, Sequence[NameCounts]]) -> Counts:
    queries: dict[tuple[str, Lines], Sequence[int]] = {}
    for key, versions in by_key.items():
        for version in versions:
            if any(version.queries):
                name = key, _shared(version.lines)
                known = queries.get(name)
                queries[name] = tuple(map(add, known, version.queries, strict=False) if known else version.queries)
    return queries


def _add_up(steps: Iterable[Counted]) -> Counted:
    seconds = 0.0
    counts: dict[tuple[str, Lines], Sequence[float]] = {}
    left_out = 0.0
    for step in steps:
        seconds += step.seconds
        left_out += step.left_out
        for key, queries in step.counts.items():
            counts[key] = tuple(map(add, counts[key], queries, strict=False)) if key in counts else queries
    return Counted(seconds, counts, left_out)


@lru_cache(1000)
def _shared(lines: Lines) -> Lines:
    """Returns the same object for equal tuples, because thousands of names have the same lines."""
    return lines


@lru_cache(2 * MAX_NAMES)
def _key_of(wire: bytes, type_: int) -> str:
    """The key of the access domain with this name and type."""
    return f"{name_text(wire)}/{type_text(type_)}"


@lru_cache(2000)
def name_text(wire: bytes) -> str:
    """A name as text. It is cached, because the console asks for nearly the same names every few seconds."""
    name, _ = dns.name.from_wire(wire, 0)
    return name.to_text(omit_final_dot=True)


@cache
def type_text(number: int) -> str:
    """The name of a record type."""
    return dns.rdatatype.to_text(dns.rdatatype.RdataType.make(number))
