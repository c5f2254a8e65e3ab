"""Makes the engine sample queries, as it does for the query log, while a part of the node needs samples."""

import asyncio
import time
from collections.abc import Callable, Iterator, Sequence
from typing import Protocol

from trunkline.documents.config import Config
from trunkline.documents.values.dns_name import with_parents
from trunkline.engine import Engine, Sample
from trunkline.node.loops.loop import WATCH_CPU_SHARE, Loop, Now, Outcome
from trunkline.node.traffic.query_rates import name_text, type_text

MAX_SAMPLES_PER_SECOND = 200
"""Above this many queries per second, only a part of the queries is sampled."""

MAX_EXAMINED_SAMPLES = 1000
"""The maximum number of samples that are examined from one read. A query log can have many more."""

SAMPLE_DELAY = 3.0
"""Seconds within which a sample is read from the engine."""


class SampleReader(Protocol):
    """A part of the node that looks at single queries."""

    @property
    def needs_samples(self) -> bool:
        """Whether it wants samples now."""

    def examine(self, samples: Sequence[Sample], now: float) -> None:
        """Takes new samples. `now` is a time of the monotonic clock."""


class QuerySampling(Loop):
    """Adapts the sampling to the traffic. `config` returns the documents that the node answers from."""

    name = "query_sampling"
    interval = 1.0
    max_cpu_share = WATCH_CPU_SHARE

    def __init__(self, engine: Engine, config: Callable[[], Config], readers: Sequence[SampleReader]) -> None:
        super().__init__()
        self._engine = engine
        self._config = config
        self._readers = readers
        self._queries = 0
        self._counted_at = time.monotonic()
        self._samples_until = 0.0
        """Until this monotonic time, the engine may have samples that only this loop has asked for."""

    def examine(self, samples: Sequence[Sample]) -> bool:
        """Passes the samples on to the readers. Returns whether they belong in the query log."""
        now = time.monotonic()
        for reader in self._readers:
            if reader.needs_samples:
                reader.examine(samples[:MAX_EXAMINED_SAMPLES], now)
        return now >= self._samples_until or bool(self._config().settings.dns.query_log)

    async def step(self, now: Now) -> Outcome:
        """Starts, adapts or ends the sampling."""
        queries = sum(self._engine.counters().queries.values())
        rate = (queries - self._queries) / max(now.monotonic - self._counted_at, 0.1)
        self._queries = queries
        self._counted_at = now.monotonic
        one_in = _sampling_for(rate) if any(reader.needs_samples for reader in self._readers) else 0
        if one_in or self._engine.default_sampling:
            self._samples_until = float("inf") if one_in else now.monotonic + SAMPLE_DELAY
        if one_in != self._engine.default_sampling:
            await asyncio.to_thread(self._engine.sample_by_default, one_in)
        return Outcome()


def possible_keys(question: tuple[bytes, int], *, with_wildcards: bool) -> Iterator[str]:
    """The keys of the access domains that could answer a question, the best match first."""
    wire, type_number = question
    name = name_text(wire)
    _, *parents = with_parents(name)
    wildcards = [f"*.{parent}" for parent in parents] if with_wildcards else []
    return (f"{owner}/{type_}" for owner in (name, *wildcards) for type_ in (type_text(type_number), "CNAME"))


def _sampling_for(rate: float) -> int:
    """The N for sampling one in N queries at this rate. It is a power of four, so that it seldom changes."""
    one_in = 1
    while rate / one_in > MAX_SAMPLES_PER_SECOND:
        one_in *= 4
    return one_in
