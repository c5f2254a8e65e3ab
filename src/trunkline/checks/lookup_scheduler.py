"""Looks up hosts again and again, each when its TTL has run out in the resolver's cache."""

from __future__ import annotations

import asyncio
import time
from collections import deque
from collections.abc import Awaitable, Callable, Collection
from dataclasses import dataclass, field

from trunkline.checks.host_query import HostResponse, LookupFailed, Question
from trunkline.documents.field_problem import internal_error
from trunkline.documents.host import Host
from trunkline.health.lookup import Lookup
from trunkline.health.resolution import MAX_PERIOD
from trunkline.reasons.reason import Reason, reason_of
from trunkline.runtime.logs import log

MIN_PERIOD = 5
"""If the TTL of a host is lower than this many seconds, the host is looked up at this interval instead."""

EXPIRY_MARGIN = 1.0
"""A lookup is repeated this many seconds after the TTL has run out. Resolvers round the remaining TTL down, so they
still answer from their cache during its last second."""

RETRY_DELAY = 5.0
"""Seconds until a failed lookup is repeated."""

MAX_NEW_LOOKUPS = 64
"""The maximum number of lookups that wait for a response at the same time. Slow lookups (SLOW_LOOKUP) do not count."""

SLOW_LOOKUP = 0.5
"""Seconds after which a lookup is slow. Hosts whose name servers are dead must not delay the other hosts."""

REMEMBERED_TTLS = 3
"""A resolver returns only what remains of a TTL. So the highest TTL in this many lookups is taken as the whole TTL."""

TTL_TOLERANCE = 10
"""Seconds by which a remaining TTL may differ from the expected one, because lookups wait and resolvers round."""

Resolve = Callable[[Question], Awaitable[HostResponse]]


async def resolve_nothing(question: Question) -> HostResponse:
    """For a process that has no resolver."""
    raise LookupFailed(Reason("no_resolver"))


@dataclass(slots=True, eq=False)
class _Job:
    """An assigned question, with the timer of its next lookup and the `period` in seconds until then."""

    question: Question
    timer: asyncio.TimerHandle | None = None
    ttls: deque[int] = field(default_factory=lambda: deque(maxlen=REMEMBERED_TTLS))
    period: float = RETRY_DELAY
    remaining_ttl: int = 0
    """The TTL in the last response."""
    is_removed: bool = False


class LookupScheduler:
    """Runs the lookups of one location, and calls `report` after each."""

    def __init__(self, resolve: Resolve, location: str, report: Callable[[Lookup], None]) -> None:
        self._resolve = resolve
        self._location = location
        self._report = report
        self._jobs: dict[Host, dict[Question, _Job]] = {}
        self._due: asyncio.Queue[_Job] = asyncio.Queue()
        self._untried: set[_Job] = set()

    @property
    def hosts(self) -> Collection[Host]:
        """The hosts that have questions."""
        return self._jobs.keys()

    @property
    def has_untried(self) -> bool:
        """Whether the first lookup of a question has not ended yet."""
        return bool(self._untried)

    def assign(self, host: Host, questions: Collection[Question]) -> None:
        """Replaces the questions about a host. New ones are looked up at once, and the others keep their timers."""
        former = self._jobs.pop(host, {})
        for question in former.keys() - questions:
            self._remove(former[question])
        if questions:
            self._jobs[host] = {question: former.get(question) or self._add(question) for question in questions}

    async def run(self) -> None:
        """Runs until cancelled."""
        async with asyncio.TaskGroup() as group:
            for _ in range(MAX_NEW_LOOKUPS):
                group.create_task(self._start_lookups(group))

    def _add(self, question: Question) -> _Job:
        job = _Job(question)
        self._untried.add(job)
        self._due.put_nowait(job)
        return job

    def _remove(self, job: _Job) -> None:
        job.is_removed = True
        self._untried.discard(job)
        if job.timer:
            job.timer.cancel()

    async def _start_lookups(self, group: asyncio.TaskGroup) -> None:
        """Starts one lookup after the other, each when the previous one has ended or is slow."""
        while True:
            job = await self._due.get()
            if not job.is_removed:
                lookup = group.create_task(self._run_job(job))
                await asyncio.wait({lookup}, timeout=SLOW_LOOKUP)

    async def _run_job(self, job: _Job) -> None:
        lookup = await self._look_up(job)
        if job.is_removed:
            return
        job.timer = asyncio.get_running_loop().call_later(job.period, self._due.put_nowait, job)
        self._untried.discard(job)
        self._report(lookup)

    async def _look_up(self, job: _Job) -> Lookup:
        host, line, _ = job.question
        try:
            response = await self._resolve(job.question)
        except LookupFailed as error:
            failure = reason_of(error)
        except Exception as error:  # must not stop the other lookups
            log.exception(f"internal error in a lookup of {host}")
            failure = internal_error(error)
        else:
            return self._lookup_of(job, response)
        job.period = RETRY_DELAY
        return Lookup(host, self._location, line, failure=failure, attempted=time.time())

    def _lookup_of(self, job: _Job, response: HostResponse) -> Lookup:
        if not _is_counted_down(job.remaining_ttl, response.ttl):
            job.ttls.append(response.ttl)
        job.remaining_ttl = response.ttl
        job.period = period_after(response, job.ttls)
        whole_ttl = max(1, *job.ttls)
        now = time.time()
        return Lookup(
            job.question.host,
            self._location,
            job.question.line,
            ips=response.ips,
            ttl=whole_ttl,
            exists=response.exists,
            canonical_name=response.canonical_name,
            ignores_subnet=response.ignores_subnet,
            resolved=now,
            attempted=now,
        )


def _is_counted_down(earlier_ttl: int, ttl: int) -> bool:
    """Whether `ttl` is just `earlier_ttl` counted down by MAX_PERIOD.

    Both responses then come from the same entry in the resolver's cache, so `ttl` says nothing new about the whole TTL.
    """
    expected_ttl = earlier_ttl - MAX_PERIOD
    return expected_ttl > 0 and abs(expected_ttl - ttl) <= TTL_TOLERANCE


def period_after(response: HostResponse, recent_ttls: Collection[int]) -> float:
    """Seconds until the next lookup. `recent_ttls` are the TTLs of the last responses, including `response`."""
    has_low_ttl = len(recent_ttls) == REMEMBERED_TTLS and max(recent_ttls) < MIN_PERIOD
    if has_low_ttl:
        return MIN_PERIOD
    return min(response.ttl + EXPIRY_MARGIN, MAX_PERIOD)
