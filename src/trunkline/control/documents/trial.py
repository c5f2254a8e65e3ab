"""Sends the requests of a change's trial, within its bounds. `impact/trial` says which they are, and judges them.

An endpoint may be mistyped, so it gets no credentials, and no request that changes something.
"""

from __future__ import annotations

import asyncio
from collections import defaultdict
from collections.abc import Awaitable, Callable, Mapping, Sequence
from contextlib import suppress
from dataclasses import replace
from http import HTTPStatus

from trunkline.checks.name_request import ask_for_name
from trunkline.control.documents.change import ConfigChange
from trunkline.control.price import is_plain_request
from trunkline.control.roles import Principal
from trunkline.documents.host import Host
from trunkline.documents.monitors.dns import DnsMonitor
from trunkline.documents.monitors.grpc import GrpcMonitor
from trunkline.documents.monitors.http import REDIRECTS, WebMonitor
from trunkline.documents.monitors.monitor import Monitor
from trunkline.documents.monitors.ping import PingMonitor
from trunkline.documents.monitors.requests import UdpRequest
from trunkline.documents.monitors.tcp import TcpMonitor
from trunkline.documents.role import Role
from trunkline.errors import CannotProbe
from trunkline.health.assignment import runs_at
from trunkline.health.resolution import Resolution
from trunkline.health.web.response import Grade, Response
from trunkline.impact.changes.forecast import Transition
from trunkline.impact.present import Present
from trunkline.impact.trial.comparison import Comparison, Page, Watched
from trunkline.impact.trial.findings import Findings
from trunkline.impact.trial.responses import Request, Result
from trunkline.node.node import Node
from trunkline.reasons.reason import Reason, reason_of

MAX_REQUESTS = 64
"""The most distinct requests of one trial. One that fails is sent a second time."""

MAX_SECONDS = 6.0
"""How long a trial may take. That is enough for two overlapping checks with the default timeout of 5 s."""

URGENT_SECONDS = 2.0
"""How long the trial of a drain or another override may take."""

SECOND_CHECK_DELAY = 0.5
"""Seconds after which the second check of a silent server begins, beside the first."""

PAGES_AT_ONCE = 8
"""For how many names an endpoint is asked at the same time."""

RATE_LIMIT_PAUSE = 1.1
"""Seconds before a request is repeated after a 503, which is also what the rate limit of nginx responds."""


class Trial:
    """The trial of one change. It keeps its results, so a write that is derived again sends nothing again."""

    def __init__(self, node: Node, change: ConfigChange, principal: Principal, *, can_stop: bool = True) -> None:
        self._node = node
        # The results of the watch can be minutes old. That is enough only for a warning after the write.
        self._watched: Watched = (lambda check: None) if can_stop else node.watches.shared_names.last_result
        self._seconds = min(URGENT_SECONDS, MAX_SECONDS) if change.is_urgent else MAX_SECONDS
        self._may_connect = principal.role is not Role.VIEWER
        self._new_hosts: Mapping[Host, Resolution] = {}
        """The flattened hosts that the change adds, as they were tried: the next lookup may give other addresses."""
        self._results: dict[Request, Result] = {}
        self._sent: dict[Request, asyncio.Task[None]] = {}
        self._pauses: defaultdict[str, asyncio.Lock] = defaultdict(asyncio.Lock)

    def with_tried_hosts(self, present: Present) -> Present:
        """`present` with the first lookup of each new host."""
        self._new_hosts = {**present.new_hosts, **self._new_hosts}
        return replace(present, new_hosts=self._new_hosts)

    async def run(self, transitions: Sequence[Transition]) -> Findings:
        """Asks the servers, and judges their responses. Only the time of waiting for them counts against the bound.

        A second call sends only the requests that the first did not need, within what is left of the bounds.
        """
        comparisons = await asyncio.to_thread(self._compare, transitions)
        try:
            checks = [request for comparison in comparisons for request in comparison.new_checks()]
            await self._wait_for([sending for sending in map(self._start, checks) if sending])
            pages_by_endpoint = await asyncio.to_thread(_pages_by_endpoint, comparisons)
            await self._wait_for([self._ask_for_pages(pages) for pages in pages_by_endpoint])
        finally:
            for sending in self._sent.values():
                sending.cancel()
        return await asyncio.to_thread(self._findings_of, comparisons)

    def judge(self, transitions: Sequence[Transition]) -> Findings:
        """Judges by the responses that it has, and asks nothing. Call it in a thread."""
        comparisons = self._compare(transitions)
        for comparison in comparisons:
            comparison.find_pages()
        return self._findings_of(comparisons)

    def _compare(self, transitions: Sequence[Transition]) -> list[Comparison]:
        return [Comparison(step, self._watched, self._results) for step in transitions]

    def _findings_of(self, comparisons: Sequence[Comparison]) -> Findings:
        findings = Findings(self._node.place)
        for comparison in comparisons:
            comparison.add_findings(findings)
        return findings

    async def _wait_for(self, work: Sequence[Awaitable[None]]) -> None:
        loop = asyncio.get_running_loop()
        deadline = loop.time() + self._seconds
        with suppress(TimeoutError):
            async with asyncio.timeout_at(deadline):
                await asyncio.gather(*work)
        self._seconds = deadline - loop.time()

    async def _ask_for_pages(self, pages: Sequence[Page]) -> None:
        """Asks one endpoint. The present servers are asked only for a name that has a fault there."""
        remaining = iter(pages)

        async def ask_in_turn() -> None:
            for page in remaining:
                response = await self._response_to(page.request)
                for request in page.at_origins if response and response.faults else ():
                    present = await self._response_to(request)
                    if response and present and response.takes_page_from(present):
                        break

        await asyncio.gather(*(ask_in_turn() for _ in pages[:PAGES_AT_ONCE]))

    async def _response_to(self, request: Request) -> Response | None:
        if sending := self._start(request):
            await sending
        result = self._results.get(request)
        return result if isinstance(result, Response) else None

    def _start(self, request: Request) -> asyncio.Task[None] | None:
        """Sends the request, unless an equal one was sent. None if there is nothing to wait for."""
        if sending := self._sent.get(request):
            return None if sending.done() else sending
        if not self._may_connect:
            self._results[request] = Reason("trial_by_viewer")
        elif not runs_at(request.monitor, self._node.place):
            self._results[request] = Reason("trial_other_locations", monitor=request.monitor.name)
        elif len(self._sent) < MAX_REQUESTS and self._seconds > 0:
            self._results[request] = Reason("trial_no_response_yet")
            self._sent[request] = asyncio.create_task(self._send(request))
        return self._sent.get(request)

    async def _send(self, request: Request) -> None:
        delay = None if request.page else SECOND_CHECK_DELAY
        try:
            response = await _better_of_two(lambda: self._attempt(request), delay)
            if response.status == HTTPStatus.SERVICE_UNAVAILABLE and self._has_other_requests(request.endpoint):
                async with self._pauses[request.endpoint]:
                    await asyncio.sleep(RATE_LIMIT_PAUSE)
                    response = await self._attempt(request)
            self._results[request] = response
        except CannotProbe as error:
            self._results[request] = reason_of(error)

    def _has_other_requests(self, endpoint: str) -> bool:
        """Whether the endpoint has got other requests of this trial, which may have used up its rate limit."""
        return sum(request.endpoint == endpoint for request in self._sent) > 1

    async def _attempt(self, request: Request) -> Response:
        """Raises CannotProbe if the response says nothing about the server."""
        monitor = request.monitor
        if request.page:
            reply = await ask_for_name(self._node.prober, request.page, monitor, request.endpoint)
            if reply.response.grade and self._node.watches.shared_names.has_had_home_page(request.page.name):
                return reply.response._replace(grade=Grade.FAILS)  # a 404 serves its users no better than a 502
            return reply.response
        whole = _without_credentials(monitor)
        sent = whole or _only_connecting(monitor)
        observation = await self._node.prober.check(sent, request.endpoint, request.task.port, request.task.ip)
        response = Response.of_check(monitor, observation.reason, passes=observation.ok)
        if observation.ok and not whole:
            raise CannotProbe(Reason("trial_credentials", monitor=monitor.name))
        if response.faults and response.status == HTTPStatus.TOO_MANY_REQUESTS:
            raise CannotProbe(Reason("http_rate_limited"))
        if response.status in REDIRECTS and sent != monitor:
            raise CannotProbe(Reason("trial_redirected"))
        return response


def _pages_by_endpoint(comparisons: Sequence[Comparison]) -> list[list[Page]]:
    by_endpoint: dict[str, list[Page]] = {}
    for page in (page for comparison in comparisons for page in comparison.find_pages()):
        by_endpoint.setdefault(page.request.endpoint, []).append(page)
    return list(by_endpoint.values())[:MAX_REQUESTS]


async def _better_of_two(attempt: Callable[[], Awaitable[Response]], delay: float | None) -> Response:
    """The first response that is no failure, or else the second failure. The second attempt begins when the first has
    failed, or after `delay` seconds."""
    first = asyncio.ensure_future(attempt())
    attempts = [first]
    try:
        await asyncio.wait(attempts, timeout=delay)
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


def _without_credentials(monitor: Monitor) -> Monitor | None:
    """The whole check, if it is known to send no credentials and to change nothing. It stays at its endpoint."""
    match monitor:
        case WebMonitor() if is_plain_request(monitor):
            return monitor.model_copy(update={"same_host_only": True}) if monitor.follow_redirects else monitor
        case TcpMonitor(send="", quit="", client_key=None) | GrpcMonitor(client_key=None):
            return monitor
        case PingMonitor() | DnsMonitor():
            return monitor
    return None


def _only_connecting(monitor: Monitor) -> Monitor:
    """Raises CannotProbe for UDP, which has no connections."""
    if isinstance(monitor.request(0), UdpRequest):
        raise CannotProbe(Reason("trial_credentials", monitor=monitor.name))
    return TcpMonitor(name=monitor.name, protocol="tcp", timeout=monitor.timeout, ip_version=monitor.ip_version)
