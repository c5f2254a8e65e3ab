"""An agent runs health checks from another location: one node assigns them, and all nodes get the results.

    a node ──► assignments ──► scheduler ──► an outbox for each node ──► reports ──► all nodes

The agent keeps checking while no node can be reached, and afterwards sends all its reports again.
"""

from __future__ import annotations

import asyncio
import signal
import time
from collections import deque
from collections.abc import Iterable, Mapping, Sequence, Set
from contextlib import ExitStack, suppress
from dataclasses import dataclass, field, replace
from itertools import islice
from typing import Any

import uvloop

from trunkline.client import Client, Json, plain_http_warning
from trunkline.documents.host import Host
from trunkline.errors import NotFound, NotReady, StoreUnreadable, TrunklineError, Unreachable
from trunkline.health.lookup import Lookup
from trunkline.health.observation import Report, Task
from trunkline.probes.agent_protocol import (
    MAX_REPORTS,
    CheckReport,
    LookupReport,
    decode_assignments,
    decode_hosts,
    previous_tallies,
)
from trunkline.probes.assignment import Assignment
from trunkline.probes.host_query import HostResolver, Question, ResolverAddress
from trunkline.probes.local_cause import raise_descriptor_limit
from trunkline.probes.lookup_scheduler import LookupScheduler, Resolve, resolve_nothing
from trunkline.probes.prober import NetworkProber, Prober
from trunkline.probes.scheduler import MAX_CONCURRENT_CHECKS, CheckScheduler
from trunkline.results.checks import TaskState
from trunkline.runtime.destinations import Destinations
from trunkline.runtime.logs import log, set_up_logs
from trunkline.runtime.threads import in_daemon_thread

LONG_POLL_TIMEOUT = 25.0
"""Maximum seconds for which the node delays its response while it waits for the assignments to change."""

REQUEST_TIMEOUT = 5.0
"""Seconds that the node may take for any other request."""

REPORT_INTERVAL = 0.1
"""Seconds between two messages with reports. All reports that arise in between are sent together."""

MIN_ASSIGNMENT_GAP = 0.5
"""Minimum seconds between two requests for assignments, if the agent looks up host names. The IP addresses of the hosts
may change all the time, and each change would otherwise cause a request at once."""

RETRY_DELAY = 1.0
"""Seconds between attempts while the node cannot be reached."""


def run_agent(
    location: str,
    urls: Sequence[str],
    token: str | None,
    prober_options: tuple[Sequence[tuple[str, int | None]], Destinations],
    checks_at_once: int,
    *,
    resolvers: Sequence[ResolverAddress],
    log_format: str,
    insecure: bool,
) -> None:
    """Runs an agent until SIGTERM or SIGINT. Raises the node's error if the node does not know the location or
    rejects the token.

    `urls` belong to nodes that share their documents. `prober_options` are the arguments of NetworkProber. With
    `insecure`, there is no warning if the token is sent over plain HTTP.
    """
    set_up_logs(log_format)
    if token and not insecure and (warning := plain_http_warning(urls)):
        log.warning(warning)
    raise_descriptor_limit()
    resolve = HostResolver(resolvers).resolve
    uvloop.run(_run(location, urls, token, NetworkProber(*prober_options), checks_at_once, resolve))


async def _run(
    location: str, urls: Sequence[str], token: str | None, prober: Prober, checks_at_once: int, resolve: Resolve
) -> None:
    with ExitStack() as stack:

        def connect(url: str, timeout: float) -> Client:
            return stack.enter_context(Client(url, token, timeout=timeout))

        links = []
        for url in urls:
            reading = connect(url, LONG_POLL_TIMEOUT + REQUEST_TIMEOUT)
            sending = connect(url, REQUEST_TIMEOUT)
            links.append(NodeLink(location, reading, sending))
        running = asyncio.create_task(Agent(location, links, prober, checks_at_once, resolve).run())
        for number in (signal.SIGTERM, signal.SIGINT):
            asyncio.get_running_loop().add_signal_handler(number, running.cancel)
        with suppress(asyncio.CancelledError):
            await running
    log.info("stopped")


class Agent:
    """The loops of one location. One node assigns the checks; if it is unreachable, the next node takes over."""

    def __init__(
        self,
        location: str,
        nodes: Sequence[NodeLink],
        prober: Prober,
        checks_at_once: int = MAX_CONCURRENT_CHECKS,
        resolve: Resolve = resolve_nothing,
    ) -> None:
        self._location = location
        self._nodes = deque(nodes)
        self._scheduler = CheckScheduler(prober, location, self._put, at_once=checks_at_once)
        self._lookups = LookupScheduler(resolve, location, self._put_lookup)
        self._etag = ""  # identifies the assignments in use

    async def run(self) -> None:
        """Runs until cancelled, and waits while no node can be reached.

        Raises NotFound, Unauthorized and the like if a node refuses the first request.
        """
        response = await self._first_assignments()
        async with self._scheduler.running(), asyncio.TaskGroup() as group:
            self._adopt(response)
            for node in self._nodes:
                group.create_task(node.send_reports())
            group.create_task(self._lookups.run())
            group.create_task(self._follow_assignments())

    async def _put(self, report: Report) -> None:
        for node in self._nodes:
            node.outbox.put(report)

    def _put_lookup(self, lookup: Lookup) -> None:
        for node in self._nodes:
            node.outbox.put_lookup(lookup)

    async def _first_assignments(self) -> tuple[Json, str]:
        while True:
            node = self._nodes[0]
            try:
                response = await in_daemon_thread(node.reading.assignments, self._location)
            except (Unreachable, NotReady, StoreUnreadable) as error:
                node.note_unreachable(error, "retrying")
                await self._try_next()
            else:
                assert response is not None, "the first request has no ETag"
                node.note_reachable()
                return response

    async def _follow_assignments(self) -> None:
        """Requests the assignments in a loop. The node responds when they change."""
        while True:
            node = self._nodes[0]
            try:
                response = await in_daemon_thread(
                    node.reading.assignments, self._location, known=self._etag, wait=LONG_POLL_TIMEOUT
                )
            except NotFound as error:
                self._pause(error)
                await self._try_next()
            except TrunklineError as error:
                node.note_unreachable(error)
                await self._try_next()
            else:
                node.note_reachable()
                if response:
                    self._adopt(response)
                if response and self._lookups.hosts:
                    await asyncio.sleep(MIN_ASSIGNMENT_GAP)

    async def _try_next(self) -> None:
        self._nodes.rotate(-1)
        await asyncio.sleep(RETRY_DELAY)

    def _adopt(self, response: tuple[Json, str]) -> None:
        body, self._etag = response
        for node in self._nodes:
            node.outbox.with_reasons = bool(body.get("reasons"))  # older nodes refuse reports with this field
        assignments, warnings = decode_assignments(body)
        # The node sends the last reports of this location. They fill in the tallies that this agent lacks, for example
        # after a restart. The agent's own tallies take precedence.
        self._scheduler.load({**previous_tallies(body, time.time()), **self._scheduler.tallies})
        for warning in warnings:
            log.warning(warning)
        hosts = decode_hosts(body)
        is_only_ip_change = bool(hosts) and _without_ips(assignments) == _without_ips(self._scheduler.endpoints)
        if not is_only_ip_change or hosts != self._lookups.hosts:  # IP addresses change too often to log each change
            lookups = f", {len(hosts)} lookups of host names" if hosts else ""
            log.info(f"checking from {self._location}: {len(assignments)} health checks{lookups}")
        self._assign(assignments, hosts)

    def _assign(self, assignments: Mapping[Task, Assignment], hosts: Set[Host]) -> None:
        for node in self._nodes:
            node.outbox.keep(assignments, hosts)
        self._scheduler.assign(assignments)
        for host in {*hosts, *self._lookups.hosts}:
            self._lookups.assign(host, [Question(host)] if host in hosts else [])

    def _pause(self, error: NotFound) -> None:
        """Stops all checks, because the location was removed from the documents."""
        if self._etag:
            log.warning(f"{error}; nothing is checked until it is back")
        self._etag = ""
        self._assign({}, frozenset())


def _without_ips(tasks: Iterable[Task]) -> set[Task]:
    return {replace(task, ip="") for task in tasks}


class Outbox:
    """The latest report on each assigned task, and the latest lookup of each assigned host, for one node.

    `due` is set while there are unsent reports. `with_reasons` says that the node accepts reasons in reports.
    """

    def __init__(self) -> None:
        self.due = asyncio.Event()
        self.with_reasons = False
        self._assignments: Mapping[Task, Assignment] = {}
        self._latest: dict[Task, Report] = {}
        self._unsent: set[Task] = set()
        self._lookups: dict[Host, Lookup] = {}
        self._unsent_hosts: set[Host] = set()

    def keep(self, assignments: Mapping[Task, Assignment], hosts: Set[Host] = frozenset()) -> None:
        """Keeps only the reports on these assignments and hosts, and drops a report if its endpoint has changed."""
        self._lookups = {host: lookup for host, lookup in self._lookups.items() if host in hosts}
        self._unsent_hosts &= hosts
        former = self._assignments
        self._assignments = assignments
        continued_tasks = former.keys() & assignments
        unchanged_tasks = {task for task in continued_tasks if former[task].endpoint == assignments[task].endpoint}
        self._latest = {task: report for task, report in self._latest.items() if task in unchanged_tasks}
        self._unsent &= self._latest.keys()

    def put(self, report: Report) -> None:
        """Replaces the previous report on the task.

        A task without a result is not reported, so that the node keeps what the agent reported before a restart.
        """
        has_result = report.unable or report.state is not TaskState.NO_DATA
        if report.task in self._assignments and has_result:
            self._latest[report.task] = report
            self._unsent.add(report.task)
            self.due.set()

    def put_lookup(self, lookup: Lookup) -> None:
        """Replaces the previous lookup of the host."""
        self._lookups[lookup.host] = lookup.after(self._lookups.get(lookup.host))
        self._unsent_hosts.add(lookup.host)
        self.due.set()

    def take_lookups(self, now: float) -> tuple[list[Host], list[dict[str, Any]]]:
        """Takes as many unsent hosts as fit into one message. Returns these hosts, and their lookups."""
        hosts = list(islice(self._unsent_hosts, MAX_REPORTS))
        self._unsent_hosts.difference_update(hosts)
        return hosts, [LookupReport.of(self._lookups[host], now).model_dump() for host in hosts]

    def take(self, now: float) -> tuple[list[Task], list[dict[str, Any]]]:
        """Takes as many unsent tasks as fit into one message. Returns these tasks and their reports.

        Reports that have expired at `now` are left out.
        """
        tasks = list(islice(self._unsent, MAX_REPORTS))
        self._unsent.difference_update(tasks)
        if not (self._unsent or self._unsent_hosts):
            self.due.clear()
        bodies = []
        for task in tasks:
            report = self._latest[task]
            if report.expires > now:
                endpoint = self._assignments[task].endpoint
                bodies.append(CheckReport.of(report, endpoint, now, with_reason=self.with_reasons).model_dump())
        return tasks, bodies

    def put_back(self, tasks: Iterable[Task], hosts: Iterable[Host] = ()) -> None:
        """Marks these tasks and hosts as unsent again, because the node did not receive their reports."""
        self._unsent.update(task for task in tasks if task in self._latest)
        self._unsent_hosts.update(host for host in hosts if host in self._lookups)
        if self._unsent or self._unsent_hosts:
            self.due.set()

    def put_all_back(self) -> None:
        """Marks all tasks as unsent, because a node that restarted may have lost their reports."""
        self.put_back(list(self._latest), list(self._lookups))


@dataclass(eq=False)
class NodeLink:
    """The connection to one node: `reading` waits for assignments, `sending` delivers reports."""

    location: str
    reading: Client
    sending: Client
    outbox: Outbox = field(default_factory=Outbox)
    _last_error: str = ""

    async def send_reports(self) -> None:
        """Sends the reports that are due, many in one message, until cancelled."""
        while True:
            await self.outbox.due.wait()
            hosts, lookups = self.outbox.take_lookups(time.time())
            tasks, reports = self.outbox.take(time.time())
            try:
                await in_daemon_thread(self.sending.report, self.location, reports, lookups)
            except TrunklineError as error:
                self.outbox.put_back(tasks, hosts)
                self.note_unreachable(error)
                await asyncio.sleep(RETRY_DELAY)
            else:
                self.note_reachable()
                await asyncio.sleep(REPORT_INTERVAL)

    def note_unreachable(self, error: TrunklineError, meanwhile: str = "checks continue") -> None:
        """Logs an error, unless the previous request failed too."""
        if not self._last_error:
            log.warning(f"the node cannot be reached: {error}; {meanwhile}")
        self._last_error = str(error)

    def note_reachable(self) -> None:
        """Called after a successful request. If it follows an error, all reports are sent again."""
        if self._last_error:
            self._last_error = ""
            log.info("the node can be reached again")
            self.outbox.put_all_back()
