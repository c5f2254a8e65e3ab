"""Looks up hosts again and again, each when its TTL has run out in the resolver's cache.

A host has up to two jobs: the lookup without a subnet, and a round of lookups with the subnets of its lines. Each kind
has its own queue and rate limit, so that many rounds never delay the result that all lines fall back on.
"""

import asyncio
import time
from collections.abc import Callable, Collection, Iterator
from dataclasses import dataclass, field
from typing import NamedTuple

from trunkline.checks.agent_protocol import sequence_numbers
from trunkline.checks.host_query import HostResponse, LookupFailed, Question, Resolve
from trunkline.checks.lookup_queue import LookupQueue
from trunkline.checks.subnet_round import EXPIRY_MARGIN, Round, SubnetEffect, ask_by_subnet, attempt
from trunkline.documents.host import Host
from trunkline.health.lookup import Lookup
from trunkline.health.resolution import MAX_PERIOD
from trunkline.reasons.reason import Reason

MIN_PERIOD = 5
"""If the TTL of a host is lower than this many seconds, the host is looked up at this interval instead."""

RETRY_DELAY = 5.0
"""Seconds until a failed lookup is repeated."""

MAX_RETRY_SLOWDOWN = 8
"""The delay after a round with failures doubles each time, up to this many times RETRY_DELAY."""

MAX_ALIKE_SLOWDOWN = 10
"""If subnets make no difference for a host, they are sent only once in this many of its periods."""

MAX_NEW_LOOKUPS = 64
"""The maximum number of lookups without a subnet that wait for a response at the same time."""

MAX_NEW_ROUNDS = 6
"""The maximum number of rounds that wait for responses at the same time."""

REMEMBERED_TTLS = 3
"""A resolver returns only what remains of a TTL. So the highest TTL in this many lookups is taken as the whole TTL."""

TTL_TOLERANCE = 10
"""Seconds by which a remaining TTL may differ from the expected one, because lookups wait and resolvers round."""


async def resolve_nothing(question: Question) -> HostResponse:
    """For a process that has no resolver."""
    raise LookupFailed(Reason("no_resolver"))


class _Ttls(NamedTuple):
    """The TTLs of the last responses to a question."""

    recent: tuple[int, ...] = ()
    remaining: int = 0
    """The TTL in the last response."""
    are_negative: bool = False

    def after(self, response: HostResponse) -> _Ttls:
        """These TTLs and that of the response. The TTL of a negative response says nothing about that of addresses."""
        is_negative = not response.ips
        if is_negative != self.are_negative:
            return _Ttls((response.ttl,), response.ttl, is_negative)
        if _is_counted_down(self.remaining, response.ttl):
            return self._replace(remaining=response.ttl)
        return _Ttls((*self.recent, response.ttl)[-REMEMBERED_TTLS:], response.ttl, is_negative)


@dataclass(slots=True, eq=False)
class _Job:
    """Questions about one host that are asked together. A job that is no longer assigned has none."""

    host: Host
    questions: tuple[Question, ...]
    queue: LookupQueue[_Job]
    timer: asyncio.TimerHandle | None = None
    """None while the job is due or running."""
    ttls: dict[Question, _Ttls] = field(default_factory=dict)
    has_ips: bool = True
    """Whether the last lookup without a subnet has found IP addresses."""
    effect: SubnetEffect | None = None
    """What the last round has found."""
    alike_slowdown: int = MAX_ALIKE_SLOWDOWN
    retry_slowdown: int = 1
    is_outdated: bool = False
    """Whether the host may have changed since the job began to run, so that it has to be repeated at once."""

    def run_in(self, seconds: float) -> None:
        self.timer = asyncio.get_running_loop().call_later(0 if self.is_outdated else seconds, self.run_now)

    def run_now(self) -> None:
        """Makes the job due. A running job may have got its responses already, so it runs again when it has ended."""
        self.is_outdated = True
        if self.timer:
            self.timer.cancel()
            self.timer = None
            self.queue.put(self)


class LookupScheduler:
    """Runs the lookups of one location, and calls `report` for each."""

    def __init__(self, resolve: Resolve, location: str, report: Callable[[Lookup], None]) -> None:
        self._resolve = resolve
        self._location = location
        self._report = report
        self._sequence_numbers = sequence_numbers()
        self._plain_jobs: dict[Host, _Job] = {}
        self._round_jobs: dict[Host, _Job] = {}
        self._plain_queue = LookupQueue[_Job](self._run_plain, _size_of, MAX_NEW_LOOKUPS)
        self._round_queue = LookupQueue[_Job](self._run_round, _size_of, MAX_NEW_ROUNDS)
        self._untried: set[_Job] = set()

    @property
    def hosts(self) -> Collection[Host]:
        """The hosts that have questions."""
        return self._plain_jobs.keys()

    @property
    def has_untried(self) -> bool:
        """Whether the first lookup of a question has not ended yet."""
        return bool(self._untried)

    @property
    def delay(self) -> float:
        """Seconds by which lookups are late, because more are due than the limits allow."""
        return max(self._plain_queue.delay, self._round_queue.delay)

    def hosts_with(self, effect: SubnetEffect) -> Iterator[Host]:
        """The hosts on which client subnets had this effect in the last round."""
        return (host for host, job in self._round_jobs.items() if job.effect is effect)

    def assign(self, host: Host, questions: Collection[Question]) -> None:
        """Replaces the questions about a host. New ones are looked up at once, and the others keep their timers."""
        plain = tuple([question for question in questions if not question.subnet])
        by_subnet = tuple([question for question in questions if question.subnet])
        self._assign(host, plain, self._plain_jobs, self._plain_queue)
        self._assign(host, by_subnet, self._round_jobs, self._round_queue)

    def look_up_now(self, host: Host) -> None:
        """Repeats the lookups of a host without waiting for its TTL."""
        for jobs in (self._plain_jobs, self._round_jobs):
            if host in jobs:
                jobs[host].run_now()

    async def run(self) -> None:
        """Runs until cancelled."""
        async with asyncio.TaskGroup() as group:
            group.create_task(self._plain_queue.run())
            group.create_task(self._round_queue.run())

    def _assign(
        self, host: Host, questions: tuple[Question, ...], jobs: dict[Host, _Job], queue: LookupQueue[_Job]
    ) -> None:
        former = jobs.get(host)
        if former and questions and set(questions).issubset(former.questions):
            former.questions = questions
            return
        if former:
            del jobs[host]
            former.questions = ()
            self._untried.discard(former)
            if former.timer:
                former.timer.cancel()
        if questions:
            job = _Job(host, questions, queue)
            if former:
                job.ttls = former.ttls
                job.effect = former.effect
            jobs[host] = job
            self._untried.add(job)
            queue.put(job, is_repeat=False)

    async def _run_plain(self, job: _Job) -> None:
        job.is_outdated = False
        question = Question(job.host)
        response = await attempt(self._resolve, question)
        if not job.questions:
            return
        lookup = self._lookup_of(job, question, response)
        is_back = bool(lookup.ips) and not job.has_ips
        if is_back and job.host in self._round_jobs:
            self._round_jobs[job.host].run_now()
        job.has_ips = bool(lookup.ips)
        job.run_in(RETRY_DELAY if isinstance(response, Reason) else period_after(response, job.ttls[question].recent))
        self._untried.discard(job)
        self._report(lookup)

    async def _run_round(self, job: _Job) -> None:
        if not job.questions:
            return
        job.is_outdated = False
        outcome = await ask_by_subnet(self._resolve, job.questions, job.effect)
        if not job.questions:
            return
        lookups = [self._lookup_of(job, question, response) for question, response in outcome.responses.items()]
        job.run_in(_next_round_in(job, outcome))
        for lookup in lookups:
            if lookup is lookups[-1]:  # the reports before it must not look like the end of the first lookups
                self._untried.discard(job)
            self._report(lookup)

    def _lookup_of(self, job: _Job, question: Question, response: HostResponse | Reason) -> Lookup:
        """Also notes the TTL of the response in the job."""
        host, line, subnet = question
        now = time.time()
        sequence = next(self._sequence_numbers)
        if isinstance(response, Reason):
            return Lookup(host, self._location, line, failure=response, attempted=now, sequence=sequence)
        ttls = job.ttls[question] = job.ttls.get(question, _Ttls()).after(response)
        return Lookup(
            host,
            self._location,
            line,
            ips=response.ips,
            ttl=max(1, *ttls.recent),
            exists=response.exists,
            canonical_name=response.canonical_name,
            ignores_subnet=response.ignores_subnet,
            resolved=now,
            attempted=now,
            sequence=sequence,
            subnet=subnet,
        )


def _size_of(job: _Job) -> int:
    """The number of queries of a job. A round begins with one without a subnet."""
    subnets = {question.subnet for question in job.questions}
    return len({"", *subnets}) if subnets else 0


def _next_round_in(job: _Job, outcome: Round) -> float:
    """Notes the outcome of a round in its job, and returns the seconds until the next round."""
    periods = [
        period_after(response, job.ttls[question].recent)
        for question, response in outcome.responses.items()
        if isinstance(response, HostResponse)
    ]
    if outcome.effect is None:
        if not outcome.responses:  # they were not steady, so the next round has to prove its responses
            job.effect = None
    else:
        job.effect = outcome.effect
        # A host that has just stopped answering by line may soon do so again, so its rounds slow down gradually.
        job.alike_slowdown = 1 if job.effect.is_by_line else min(2 * job.alike_slowdown, MAX_ALIKE_SLOWDOWN)
    period = min(min(periods, default=MAX_PERIOD) * job.alike_slowdown, MAX_PERIOD)
    if periods and len(periods) == len(outcome.responses):
        job.retry_slowdown = 1
        return period
    retry_delay = RETRY_DELAY * job.retry_slowdown
    job.retry_slowdown = min(2 * job.retry_slowdown, MAX_RETRY_SLOWDOWN)
    return min(period, retry_delay)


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
