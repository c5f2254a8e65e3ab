"""Sends the requests of a change's trial, within its bounds. `impact/trial` says which they are, and judges them.

The bounds limit what is begun. A trial that can stop a write then hears each request out, except that of a drain.
"""

import asyncio
from collections import defaultdict
from collections.abc import AsyncIterator, Awaitable, Callable, Iterable, Sequence
from contextlib import asynccontextmanager, suppress
from functools import cache, partial
from http import HTTPStatus

from trunkline.checks.name_request import fetch_page
from trunkline.control.change import ConfigChange
from trunkline.control.roles import Principal
from trunkline.control.writes.safe_checks import only_connecting, whole_check
from trunkline.documents.monitors.http import REDIRECTS
from trunkline.documents.role import Role
from trunkline.errors import CannotProbe
from trunkline.health.assignment import runs_at
from trunkline.health.web.response import Grade, Response
from trunkline.health.web.symptoms import Symptom
from trunkline.impact.changes.forecast import Transition
from trunkline.impact.trial.comparison import Comparison, Page, Watched
from trunkline.impact.trial.findings import Findings
from trunkline.impact.trial.responses import Request, Result
from trunkline.node.node import Node
from trunkline.reasons.reason import Reason, reason_of
from trunkline.runtime.memory import Latest

MAX_REQUESTS = 128
"""The most distinct requests of one trial, besides those for comparison. One that fails is sent a second time.
That is enough for twenty new names on three servers with IPv4 and IPv6."""

MAX_SECONDS = 6.0
"""For how long a trial begins requests. After a write it ends then, which suffices for the default timeout of 5 s."""

URGENT_SECONDS = 2.0
"""How long the trial of a drain may take, or that of another override after its write."""

SLOW_SECONDS = 0.5
"""After this time without a response, the second attempt and the comparison begin, beside the first attempt."""

PAGES_AT_ONCE = 8
"""For how many names an endpoint is asked at the same time."""

RATE_LIMIT_PAUSE = 1.1
"""Seconds before a request is repeated after a 503, which is also what the rate limit of nginx responds."""

NO_RESPONSE_YET = Reason("trial_no_response_yet")


class Trial:
    """The trial of one change. It keeps its results, so a write that is derived again sends nothing again."""

    def __init__(self, node: Node, change: ConfigChange, principal: Principal, *, can_stop: bool = True) -> None:
        self._node = node
        # The results of the watch can be minutes old. That is enough only for a warning after the write.
        self._watched: Watched | None = None if can_stop else node.watches.shared_names.last_result
        self._is_urgent = change.is_urgent
        self._is_patient = can_stop
        self._seconds_used = 0.0
        self._deadline = 0.0
        self._requests_left = MAX_REQUESTS
        self._may_connect = principal.role is not Role.VIEWER
        self._results: dict[Request, Result] = {}
        self._comparisons = Latest[list[Comparison]]()
        self._sent: dict[Request, asyncio.Task[None]] = {}
        self._only_connected: dict[Request, Reason] = {}
        self._pauses: defaultdict[str, asyncio.Lock] = defaultdict(asyncio.Lock)
        # This reads what is known of all servers of a name, and each of them may respond with the same symptom.
        self._is_fault = cache(node.watches.shared_names.is_fault)

    @property
    def has_begun(self) -> bool:
        """Whether it has any request."""
        return bool(self._results)

    async def run(self, transitions: Sequence[Transition]) -> Findings:
        """Asks the servers, and judges their responses. Only the time of waiting for them counts against the bound.

        A second call sends only the requests that the first did not need, within what is left of the bounds.
        """
        comparisons = await asyncio.to_thread(self._compare, transitions)
        if self._is_urgent and any(map(_begins_drain, transitions)):
            self._is_patient = False
        try:
            checks = [request for comparison in comparisons for request in comparison.new_checks()]
            async with self._bounded(is_charged=not self._is_patient):  # a slow check must not displace the pages
                await asyncio.gather(*filter(None, map(self._start, checks)))
            pages = await asyncio.to_thread(_find_pages, comparisons)
            async with self._bounded():
                await self._ask_for_pages(page for page in pages if page.move.loss)
                await self._ask_for_pages(page for page in pages if not page.move.loss)
        finally:
            for sending in self._sent.values():
                sending.cancel()
        if not self._is_patient:
            self._trust_watch_of_slow_pages()
        return await asyncio.to_thread(self._findings_of, comparisons)

    def _trust_watch_of_slow_pages(self) -> None:
        """A healthy page may take longer than a drain waits. Then the node's own last request for it counts."""
        for request in self._sent:
            if request.page and self._results[request] is NO_RESPONSE_YET:
                seen = self._node.watches.shared_names.last_result(request.page)
                if seen and not seen.faults:
                    self._results[request] = seen

    def judge(self, transitions: Sequence[Transition], *, may_ask: bool) -> Findings | None:
        """Finds harm by the responses that it has, and asks nothing. Call it in a thread.

        With `may_ask`, the result is None if `run` would send requests that may show harm.
        """
        comparisons = [comparison for comparison in self._compare(transitions) if comparison.may_find_harm()]
        checks = [request for comparison in comparisons for request in comparison.new_checks()]
        pages = [page.request for page in _find_pages(comparisons) if page.move.loss]
        has_room = self._requests_left and self._seconds_used < self._seconds_allowed
        if may_ask and has_room and any(request not in self._results for request in (*checks, *pages)):
            return None
        return self._findings_of(comparisons)

    @property
    def _seconds_allowed(self) -> float:
        return URGENT_SECONDS if self._is_urgent and not self._is_patient else MAX_SECONDS

    def page_responses(self) -> dict[tuple[str, str], Response]:
        """What the servers have responded for home pages, by name and endpoint."""
        responses = ((request, result) for request, result in self._results.items() if isinstance(result, Response))
        return {(request.page.name, request.endpoint): result for request, result in responses if request.page}

    def _compare(self, transitions: Sequence[Transition]) -> list[Comparison]:
        """A write is judged before and after its requests, usually with the same transitions."""
        return self._comparisons.of(
            (transitions,), lambda: [Comparison(step, self._watched, self._results) for step in transitions]
        )

    def _findings_of(self, comparisons: Sequence[Comparison]) -> Findings:
        findings = Findings(self._node.place)
        for comparison in comparisons:
            comparison.add_findings(findings)
        for request, cause in self._only_connected.items():
            findings.add_result(request, cause)
        return findings

    @asynccontextmanager
    async def _bounded(self, *, is_charged: bool = True) -> AsyncIterator[None]:
        """Sets the deadline for beginning requests. It also ends the block, unless the trial is patient."""
        loop = asyncio.get_running_loop()
        began = loop.time()
        self._deadline = began + self._seconds_allowed - (self._seconds_used if is_charged else 0)
        with suppress(TimeoutError):
            async with asyncio.timeout_at(None if self._is_patient else self._deadline):
                yield
        if is_charged:
            self._seconds_used += loop.time() - began

    def _has_time(self) -> bool:
        return asyncio.get_running_loop().time() < self._deadline

    async def _ask_for_pages(self, pages: Iterable[Page]) -> None:
        by_endpoint: dict[str, list[Page]] = {}
        for page in pages:
            by_endpoint.setdefault(page.request.endpoint, []).append(page)

        async def ask_in_turn(remaining: Iterable[Page]) -> None:
            for page in remaining:
                await self._ask_for_page(page)

        queues = list(map(iter, by_endpoint.values()))[:MAX_REQUESTS]
        await asyncio.gather(*(ask_in_turn(queue) for queue in queues for _ in range(PAGES_AT_ONCE)))

    async def _ask_for_page(self, page: Page) -> None:
        """The present servers are asked only if the page has a fault, or is slow."""
        if sending := self._start(page.request):
            await asyncio.wait([sending], timeout=SLOW_SECONDS)
        while self._is_open(page):
            started = (self._start(request, is_comparison=True) for request in (page.request, *page.at_origins))
            pending = list(filter(None, started))
            if not pending:
                return
            await asyncio.wait(pending, return_when=asyncio.FIRST_COMPLETED)

    def _is_open(self, page: Page) -> bool:
        """Whether a further response may change the judgement of this page."""
        if self._pending(page.request):
            return True
        response = self._results.get(page.request)
        if not (isinstance(response, Response) and response.faults):
            return False
        presents = map(self._results.get, page.at_origins)
        return not any(isinstance(present, Response) and response.takes_page_from(present) for present in presents)

    def _pending(self, request: Request) -> asyncio.Task[None] | None:
        sending = self._sent.get(request)
        if sending is None or not sending.done():
            return sending
        if not sending.cancelled():
            sending.result()  # an internal error must not pass for silence
        return None

    def _start(self, request: Request, *, is_comparison: bool = False) -> asyncio.Task[None] | None:
        """Sends the request, unless an equal one was sent. None if there is nothing to wait for."""
        if request in self._sent:
            return self._pending(request)
        if not self._may_connect:
            self._results[request] = Reason("trial_by_viewer")
        elif not runs_at(request.monitor, self._node.place):
            self._results[request] = Reason("trial_other_locations", monitor=request.monitor.name)
        elif request.obstacle:
            self._results[request] = request.obstacle
        elif is_comparison or (self._requests_left and self._has_time()):
            self._requests_left -= not is_comparison
            self._results[request] = NO_RESPONSE_YET
            self._sent[request] = asyncio.create_task(self._send(request))
        return self._sent.get(request)

    async def _send(self, request: Request) -> None:
        async def attempt() -> Response:
            """A response counts as soon as it arrives, in case the trial ends before the next."""
            response = await self._attempt(request)
            self._results[request] = (
                Reason("trial_maybe_limited") if self._may_be_limit(request, response) else response
            )
            return response

        try:
            response = await _better_of_two(attempt)
            if self._may_be_limit(request, response):
                pause = self._pauses[request.endpoint]
                is_queued = pause.locked()
                async with pause:
                    if is_queued and not self._has_time():
                        return
                    await asyncio.sleep(RATE_LIMIT_PAUSE)
                    response = await self._attempt(request)
            self._results[request] = response
        except CannotProbe as error:
            self._results[request] = reason_of(error)

    def _may_be_limit(self, request: Request, response: Response) -> bool:
        """Whether this is a 503, and other requests of this trial may have used up the endpoint's rate limit."""
        is_unavailable = response.status == HTTPStatus.SERVICE_UNAVAILABLE
        return is_unavailable and sum(other.endpoint == request.endpoint for other in self._sent) > 1

    async def _attempt(self, request: Request) -> Response:
        """Raises CannotProbe if the response says nothing about the server."""
        monitor = request.monitor
        if request.page:
            response = await fetch_page(self._node.prober, request.page, monitor, request.endpoint)
            is_fault = partial(self._is_fault, request.page.name)
            if Symptom.UNTRUSTED in response.symptoms and is_fault(Symptom.UNTRUSTED):
                response = response._replace(has_lost_trust=True)
            if response.grade and is_fault(Symptom.CLIENT_ERROR):
                return response._replace(grade=Grade.FAILS)  # a 404 serves its users no better than a 502
            return response
        whole = whole_check(request)
        sent = whole or only_connecting(monitor)
        observation = await self._node.prober.check(sent, request.endpoint, request.task.port, request.task.ip)
        response = Response.of_check(sent, observation.reason, passes=observation.ok)
        if observation.ok and not whole:
            self._only_connected[request] = Reason("trial_credentials", monitor=monitor.name)
            if not response.faults:
                raise CannotProbe(self._only_connected[request])
        if response.faults and response.status == HTTPStatus.TOO_MANY_REQUESTS:
            raise CannotProbe(Reason("http_rate_limited"))
        if response.status in REDIRECTS and sent != monitor:
            raise CannotProbe(Reason("trial_redirected"))
        return response._replace(outlook=None if observation.ok else observation.outlook_if_usual)


def _find_pages(comparisons: Sequence[Comparison]) -> list[Page]:
    return [page for comparison in comparisons for page in comparison.find_pages()]


def _begins_drain(transition: Transition) -> bool:
    """Whether it takes a server out, which may be an emergency."""
    before, after = (
        {name for name, override in side.state.config.overrides.items() if override.state == "drain"}
        for side in (transition.before, transition.after)
    )
    return not after <= before


async def _better_of_two(attempt: Callable[[], Awaitable[Response]]) -> Response:
    """The first response that is no failure, or else the second failure. The second attempt begins when the first has
    failed, or is slow."""
    first = asyncio.ensure_future(attempt())
    attempts = [first]
    try:
        await asyncio.wait(attempts, timeout=SLOW_SECONDS)
        if not first.done() or first.result().fails:
            attempts.append(asyncio.ensure_future(attempt()))
        for ending in asyncio.as_completed(attempts):
            response = await ending
            if not response.fails:
                break
        return response
    finally:
        for running in attempts:
            running.cancel()
        await asyncio.gather(*attempts, return_exceptions=True)
