"""Reports disabled access domains that are still queried, and for which the zone has no records.

The engine counts queries only for enabled access domains. So while any access domain is disabled, this loop makes the
engine sample queries, as it does for the query log. The loop then looks for empty responses among the samples.
"""

from __future__ import annotations

import asyncio
import time
from collections.abc import Callable, Mapping, Sequence

import dns.rcode

from trunkline.documents.access_domain import AccessDomain
from trunkline.documents.config import Config
from trunkline.documents.dns_name import with_parents
from trunkline.engine import Engine, Sample
from trunkline.impact.outages import names_of
from trunkline.node.loops.loop import WATCH_CPU_SHARE, Loop, Now, Outcome
from trunkline.node.problems import Finding
from trunkline.node.traffic.query_rates import name_text, type_text
from trunkline.reasons.reason import Reason
from trunkline.results.problem_types import DISABLED_NAMES

MAX_SAMPLES_PER_SECOND = 200
"""Above this many queries per second, only a part of the queries is sampled."""

MAX_EXAMINED_SAMPLES = 1000
"""The maximum number of samples that are examined from one read. A query log can have many more."""

CLEAR_DELAY = 300.0
"""A name is no longer reported after this many seconds without an empty response. By default, resolvers cache an empty
response for this long."""

SAMPLE_DELAY = 3.0
"""Seconds within which a sample is read from the engine."""


class DisabledNameWatch(Loop):
    """Watches the responses for disabled access domains. `config` returns the documents that the node answers from."""

    name = "disabled_names"
    interval = 1.0
    max_cpu_share = WATCH_CPU_SHARE

    def __init__(self, engine: Engine, config: Callable[[], Config]) -> None:
        super().__init__()
        self._engine = engine
        self._config = config
        self._domains: Mapping[str, AccessDomain] = {}
        self._disabled: Mapping[str, int] = {}
        """By key: the revision in which each disabled access domain was first seen disabled."""
        self._unanswered_at: dict[str, float] = {}
        """By key: the monotonic time of the last empty response."""
        self._queries = 0
        self._counted_at = time.monotonic()
        self._samples_until = 0.0
        """Until this monotonic time, the engine may have samples that only this loop has asked for."""

    def examine(self, samples: Sequence[Sample]) -> bool:
        """Notes the responses for disabled names. Returns whether the samples belong in the query log."""
        now = time.monotonic()
        examined = samples[:MAX_EXAMINED_SAMPLES] if self._disabled else ()
        for sample in examined:
            key = self._disabled_key(sample)
            if key and sample.answers:
                self._unanswered_at.pop(key, None)
            elif key and _is_negative(sample):
                self._unanswered_at[key] = now
        return now >= self._samples_until or bool(self._config().settings.dns.query_log)

    async def step(self, now: Now) -> Outcome:
        """Adapts the sampling to the traffic, and reports the names that got empty responses."""
        config = self._config()
        if config.access_domains is not self._domains:
            self._disabled = await asyncio.to_thread(self._find_disabled, config)
            self._domains = config.access_domains
        await self._adapt_sampling(now.monotonic)
        self._unanswered_at = {
            key: at
            for key, at in self._unanswered_at.items()
            if key in self._disabled and now.monotonic - at < CLEAR_DELAY
        }
        if not self._unanswered_at:
            return Outcome()
        names = names_of(self._unanswered_at)
        reason = Reason("disabled_names", name=min(names), more=len(names) - 1 or None)
        # Names that were disabled together cause one alert, although their queries arrive one by one.
        revisions = {str(self._disabled[key]) for key in self._unanswered_at}
        objects = {AccessDomain.kind: set(self._unanswered_at)}
        return Outcome(findings=[Finding(DISABLED_NAMES, reason, revisions, objects=objects)])

    def _find_disabled(self, config: Config) -> dict[str, int]:
        keys = [key for key, domain in config.access_domains.items() if not domain.enabled]
        return {key: self._disabled.get(key, config.revision) for key in keys}

    async def _adapt_sampling(self, now: float) -> None:
        queries = sum(self._engine.counters().queries.values())
        rate = (queries - self._queries) / max(now - self._counted_at, 0.1)
        self._queries = queries
        self._counted_at = now
        one_in = _sampling_for(rate) if self._disabled else 0
        if one_in or self._engine.default_sampling:
            self._samples_until = float("inf") if one_in else now + SAMPLE_DELAY
        if one_in != self._engine.default_sampling:
            await asyncio.to_thread(self._engine.sample_by_default, one_in)

    def _disabled_key(self, sample: Sample) -> str | None:
        """The key of the disabled access domain that would have answered this query, by exact name or as a wildcard."""
        if sample.question is None or sample.steered:
            return None
        wire, type_number = sample.question
        name = name_text(wire)
        types = type_text(type_number), "CNAME"
        _, *parents = with_parents(name)
        may_match_wildcard = sample.code == dns.rcode.NXDOMAIN or bool(sample.answers)
        wildcards = [f"*.{parent}" for parent in parents] if may_match_wildcard else []
        keys = (f"{owner}/{type_}" for owner in (name, *wildcards) for type_ in types)
        return next((key for key in keys if key in self._disabled), None)


def _is_negative(sample: Sample) -> bool:
    """Whether a response without answers says that there are no records. False if a rate limit dropped the response."""
    return sample.code == dns.rcode.NXDOMAIN or (sample.code == dns.rcode.NOERROR and sample.size > 0)


def _sampling_for(rate: float) -> int:
    """The N for sampling one in N queries at this rate. It is a power of four, so that it seldom changes."""
    one_in = 1
    while rate / one_in > MAX_SAMPLES_PER_SECOND:
        one_in *= 4
    return one_in
