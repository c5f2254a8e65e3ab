"""An agent runs health checks from another location than the nodes: a node assigns them, and all nodes get the results.

    a node ──► assignments ──► scheduler ──► an outbox for each node ──► reports ──► all nodes

It goes on checking while no node can be reached, and sends all its reports again when one can.
"""

from __future__ import annotations

import asyncio
import signal
import time
from collections import deque
from collections.abc import Iterable, Mapping, Sequence
from contextlib import ExitStack, suppress
from dataclasses import dataclass, field
from typing import Any

import uvloop

from trunkline.client import Client, Json, plain_http_warning
from trunkline.errors import NotFound, NotReady, StoreUnreadable, TrunklineError, Unreachable
from trunkline.health.observation import Report, Task
from trunkline.probes.agent_protocol import MAX_REPORTS, CheckReport, decode_assignments, previous_tallies
from trunkline.probes.assignment import Assignment
from trunkline.probes.local_cause import raise_descriptor_limit
from trunkline.probes.prober import NetworkProber, Prober
from trunkline.probes.scheduler import AT_ONCE, CheckScheduler
from trunkline.results.checks import TaskState
from trunkline.runtime.destinations import Destinations
from trunkline.runtime.logs import log, set_up_logs
from trunkline.runtime.threads import in_daemon_thread

WAIT = 25.0
"""Seconds for which the node may hold a request for assignments until they change."""

REQUEST_TIMEOUT = 5.0
"""Seconds that the node may take for any other request."""

GAP = 0.1
"""Seconds between two messages with reports: those of the time between are sent together."""

RETRY = 1.0
"""Seconds between attempts while the node cannot be reached."""


def run_agent(
    place: str,
    urls: Sequence[str],
    token: str | None,
    prober: tuple[Sequence[tuple[str, int | None]], Destinations],
    checks_at_once: int,
    *,
    log_format: str,
    insecure: bool,
) -> None:
    """Runs an agent until SIGTERM or SIGINT. Raises the node's error if it does not know the location or the token.

    `place` is the name of its location, `urls` are those of nodes that share their documents. `prober` has the
    arguments of NetworkProber. `insecure`: there is no warning if the token is sent over plain HTTP.
    """
    set_up_logs(log_format)
    if token and not insecure and (warning := plain_http_warning(urls)):
        log.warning(warning)
    raise_descriptor_limit()
    uvloop.run(_run(place, urls, token, NetworkProber(*prober), checks_at_once))


async def _run(place: str, urls: Sequence[str], token: str | None, prober: Prober, checks_at_once: int) -> None:
    with ExitStack() as stack:

        def connect(url: str, timeout: float) -> Client:
            return stack.enter_context(Client(url, token, timeout=timeout))

        links = [NodeLink(place, connect(url, WAIT + REQUEST_TIMEOUT), connect(url, REQUEST_TIMEOUT)) for url in urls]
        running = asyncio.create_task(Agent(place, links, prober, checks_at_once).run())
        for number in (signal.SIGTERM, signal.SIGINT):
            asyncio.get_running_loop().add_signal_handler(number, running.cancel)
        with suppress(asyncio.CancelledError):
            await running
    log.info("stopped")


class Agent:
    """The loops of one location. One node assigns the checks: the next one, if it cannot be reached."""

    def __init__(self, place: str, nodes: Sequence[NodeLink], prober: Prober, checks_at_once: int = AT_ONCE) -> None:
        self._place = place
        self._nodes = deque(nodes)
        self._scheduler = CheckScheduler(prober, place, self._put, at_once=checks_at_once)
        self._known = ""  # the ETag of the assignments in use

    async def run(self) -> None:
        """Runs until cancelled. Raises NotFound, Unauthorized and the like if a node refuses the first request. Waits
        while no node can be reached."""
        found = await self._first_assignments()
        async with self._scheduler.running(), asyncio.TaskGroup() as group:
            self._adopt(found)
            for node in self._nodes:
                group.create_task(node.send_reports())
            group.create_task(self._follow_assignments())

    async def _put(self, report: Report) -> None:
        for node in self._nodes:
            node.outbox.put(report)

    async def _first_assignments(self) -> tuple[Json, str]:
        while True:
            node = self._nodes[0]
            try:
                found = await in_daemon_thread(node.reading.assignments, self._place)
            except (Unreachable, NotReady, StoreUnreadable) as error:
                node.note_unreachable(error, "retrying")
                await self._try_next()
            else:
                assert found is not None, "the first request has no ETag"
                node.note_reachable()
                return found

    async def _follow_assignments(self) -> None:
        """Requests the assignments again and again; the node answers when they change."""
        while True:
            node = self._nodes[0]
            try:
                found = await in_daemon_thread(node.reading.assignments, self._place, known=self._known, wait=WAIT)
            except NotFound as error:
                self._pause(error)
                await self._try_next()
            except TrunklineError as error:
                node.note_unreachable(error)
                await self._try_next()
            else:
                node.note_reachable()
                if found:
                    self._adopt(found)

    async def _try_next(self) -> None:
        self._nodes.rotate(-1)
        await asyncio.sleep(RETRY)

    def _adopt(self, found: tuple[Json, str]) -> None:
        sent, self._known = found
        for node in self._nodes:
            node.outbox.with_reasons = bool(sent.get("reasons"))  # older nodes refuse reports with this field
        assignments, unknown = decode_assignments(sent)
        self._scheduler.load({**previous_tallies(sent, time.time()), **self._scheduler.tallies})
        for sentence in unknown:
            log.warning(sentence)
        self._assign(assignments)
        log.info(f"checking from {self._place}: {len(assignments)} health checks")

    def _assign(self, assignments: Mapping[Task, Assignment]) -> None:
        for node in self._nodes:
            node.outbox.keep(assignments)
        self._scheduler.assign(assignments)

    def _pause(self, error: NotFound) -> None:
        """The location was removed from the documents."""
        if self._known:
            log.warning(f"{error}; nothing is checked until it is back")
        self._known = ""
        self._assign({})


class Outbox:
    """The present report on each assigned task. `due` is set while the node has not received them all. `with_reasons`:
    the node knows that field."""

    def __init__(self) -> None:
        self.due = asyncio.Event()
        self.with_reasons = False
        self._assignments: Mapping[Task, Assignment] = {}
        self._present: dict[Task, Report] = {}
        self._unsent: set[Task] = set()

    def keep(self, assignments: Mapping[Task, Assignment]) -> None:
        """From now on holds only reports on these, and none on a previous endpoint."""
        former = self._assignments
        self._assignments = assignments
        same = {task for task in former.keys() & assignments if former[task].endpoint == assignments[task].endpoint}
        self._present = {task: report for task, report in self._present.items() if task in same}
        self._unsent &= self._present.keys()

    def put(self, report: Report) -> None:
        """Replaces the previous report. A task without a result is not reported: what the agent reported before a
        restart stands until there is one."""
        if report.task in self._assignments and (report.unable or report.state is not TaskState.NO_DATA):
            self._present[report.task] = report
            self._unsent.add(report.task)
            self.due.set()

    def take(self, now: float) -> tuple[list[Task], list[dict[str, Any]]]:
        """What is to be sent and has not expired at `now` (seconds since the epoch); no more than one message holds."""
        tasks = [task for task, _ in zip(self._unsent, range(MAX_REPORTS), strict=False)]
        self._unsent.difference_update(tasks)
        if not self._unsent:
            self.due.clear()
        current = [(task, self._present[task]) for task in tasks]
        reports = [
            CheckReport.of(one, self._assignments[task].endpoint, now, with_reason=self.with_reasons)
            for task, one in current
            if one.expires > now
        ]
        return tasks, [report.model_dump() for report in reports]

    def put_back(self, tasks: Iterable[Task]) -> None:
        """These were not received after all."""
        self._unsent.update(task for task in tasks if task in self._present)
        if self._unsent:
            self.due.set()

    def put_all_back(self) -> None:
        """A node that restarted may have lost what it had received."""
        self.put_back(list(self._present))


@dataclass(eq=False)
class NodeLink:
    """The connection to one node: `reading` waits for assignments, `sending` delivers reports."""

    place: str
    reading: Client
    sending: Client
    outbox: Outbox = field(default_factory=Outbox)
    _last_error: str = ""

    async def send_reports(self) -> None:
        """Sends the reports that are due, many in one message, until cancelled."""
        while True:
            await self.outbox.due.wait()
            tasks, reports = self.outbox.take(time.time())
            try:
                await in_daemon_thread(self.sending.report, self.place, reports)
            except TrunklineError as error:
                self.outbox.put_back(tasks)
                self.note_unreachable(error)
                await asyncio.sleep(RETRY)
            else:
                self.note_reachable()
                await asyncio.sleep(GAP)

    def note_unreachable(self, error: TrunklineError, meanwhile: str = "checks continue") -> None:
        """Logs the first of several errors."""
        if not self._last_error:
            log.warning(f"the node cannot be reached: {error}; {meanwhile}")
        self._last_error = str(error)

    def note_reachable(self) -> None:
        """After an error everything is sent again."""
        if self._last_error:
            self._last_error = ""
            log.info("the node can be reached again")
            self.outbox.put_all_back()
