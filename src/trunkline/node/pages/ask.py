"""Asks servers for the names that share the checks of another name. `store` moves users by the results.

Each node asks for itself, so that it can explain a fault, and knows it when another node is lost. The node that sends
alerts asks at the full rate, and the others divide the same rate among them.
"""

import asyncio
from collections import Counter, defaultdict
from collections.abc import Callable, Mapping, Set
from functools import cache, partial
from math import inf

from trunkline.checks.name_request import NameReply, ask_for_name
from trunkline.checks.prober import Prober
from trunkline.checks.scheduler import LIMITED_SECONDS
from trunkline.errors import CannotProbe
from trunkline.health.assignment import monitor_of, runs_at
from trunkline.health.demand import Counts
from trunkline.health.health_state import HealthState
from trunkline.health.observation import Report, Task
from trunkline.health.outlook import is_response
from trunkline.health.web.certificates import Certificates
from trunkline.health.web.name_faults import CONFIRM_SECONDS
from trunkline.health.web.response import Grade, Response, as_reason
from trunkline.health.web.shared_names import MANY_NAMES, ROUND_SECONDS, NameCheck
from trunkline.health.web.symptoms import Symptom
from trunkline.health.web.visits import Visit
from trunkline.impact.problems.avoided_pages import avoided_pages_of
from trunkline.node.cluster import Cluster
from trunkline.node.loops.loop import WATCH_CPU_SHARE, Loop, Now, Outcome
from trunkline.node.pages.count import Repeat
from trunkline.node.pages.queue import PageQueue
from trunkline.node.pages.record import PageRecord
from trunkline.node.pages.wording import address_warning
from trunkline.reasons.check_results import UNSUITABLE_LOCATION
from trunkline.reasons.reason import Reason, reason_of
from trunkline.results.checks import TaskState
from trunkline.results.problem_types import SHARED_NAME_FAILS, ProblemType

STEP_SECONDS = 0.5
"""Seconds between two steps while there are shared names."""

MAX_STARTS = 10
"""The most checks that one step starts, so that very many servers do not delay health checks."""


RANK_SECONDS = 20.0
"""How often the busiest names are found anew."""

Round = tuple[str, bool]
"""The name of a server, and whether the round has its busiest names."""


class PageRequests(Loop):
    """Adds its results to the record, whose faults PageReport reports. `queries` are those of the last minute."""

    name = "shared_names"
    interval = 5.0
    max_cpu_share: float | None = WATCH_CPU_SHARE

    def __init__(
        self,
        prober: Prober,
        health: HealthState,
        record: PageRecord,
        cluster: Callable[[], Cluster],
        queries: Callable[[], Counts] = dict,
    ) -> None:
        super().__init__()
        self.running: dict[Visit, asyncio.Task[NameReply]] = {}
        self._prober = prober
        self._health = health
        self._record = record
        self._faults = record.faults
        self.counts = record.counts
        self._cluster = cluster
        self._queries = queries
        self._ranked_at = -inf
        self._asked_at: dict[Visit, float] = {}
        self._queued: tuple[Mapping[Visit, str], Set[str]] = {}, frozenset()
        self._visit_of: Mapping[NameCheck, Visit] = {}
        self._queues: dict[Round, PageQueue] = {}
        self._queue_of: Mapping[Visit, PageQueue] = {}
        self._certificates: defaultdict[tuple[str, int | None], Certificates] = defaultdict(Certificates)
        self._needs_get: dict[Visit, bool] = {}
        self._passed_at: dict[Visit, float] = {}
        """The time of the server's last sign of life when each visit had its last result."""

    async def step(self, now: Now) -> Outcome:
        """Takes the responses that have arrived, and sends the requests that are due. It waits for no server."""
        await self._record.follow(now)
        if len(self.counts.visits_of_domain) > MANY_NAMES and now.monotonic >= self._ranked_at + RANK_SECONDS:
            self._ranked_at = now.monotonic
            self.counts.rank(await asyncio.to_thread(self._queries))
        is_sender = not self._faults.server_of or self._cluster().is_responsible()
        self._update_queues(is_sender=is_sender)
        sign_of_life = partial(self._sign_of_life, cache(partial(self._last_check, now.wall)))
        slowdown = 1 if is_sender else max(1, len(self._record.config.nodes) - 1)
        for visit in [visit for visit, request in self.running.items() if request.done()]:
            self._finish(visit, sign_of_life(visit), slowdown, now.monotonic)
        self._start_due(sign_of_life, slowdown, now.monotonic)
        for problem_type in {key[1] for key, fault in self._faults.faults.items() if not fault.alert}:
            # Only the start of a problem causes an alert. So other nodes wait for the sender, which may be lost.
            delay = 0.0 if is_sender or self._is_listed(problem_type) else ROUND_SECONDS
            self._faults.report(problem_type, now.monotonic, delay)
        return Outcome(due_in=STEP_SECONDS if self._queues else None)

    def gives_way(self, address: str, now: float) -> bool:
        """Asks a server less often, because a check has got a 429. Returns whether these requests may be the cause."""
        server = self._record.config.servers.of(address).name
        queues = [self._queues[key] for key in ((server, False), (server, True)) if key in self._queues]
        for queue in queues:
            queue.give_way(now)
        return any(now < queue.asked_at + LIMITED_SECONDS for queue in queues)

    def warning(self, address: str, domain: str) -> Reason | None:
        """The reported faults that an address has for the access domain with this key."""
        pages = avoided_pages_of(self._record.published())
        left = (page.reason for page in pages if (page.key, page.address) == (domain, address))
        return next(left, None) or address_warning(address, domain, self._faults, self._record.config)

    def last_result(self, check: NameCheck) -> Response | None:
        """The last response to a check; None if there is none. May be called from another thread."""
        visit = self._visit_of.get(check)
        return self._faults.results.get(visit) if visit else None

    def is_fault(self, name: str, symptom: Symptom) -> bool:
        """Whether this name has worked without the symptom, unlike an API with its 404 or a private CA."""
        visits = self._faults.visits_of_name.get(name, ())
        return any(self._faults.baselines.is_fault(visit, symptom) for visit in visits)

    def _update_queues(self, *, is_sender: bool) -> None:
        server_of = self._faults.server_of
        counts = self.counts
        is_changed = server_of is not self._queued[0] or counts.config is not self._record.config
        if is_changed or counts.decides != is_sender or counts.busy != self._queued[1]:
            counts.expect(self._record.config, decides=is_sender)
            self.max_cpu_share = None if counts.of_visit else WATCH_CPU_SHARE  # a failover must not pause
            self._queued = server_of, counts.busy
            self._visit_of = {visit.check: visit for visit in server_of if visit.domain}
            self._needs_get = {visit: needs for visit, needs in self._needs_get.items() if visit in server_of}
            self._passed_at = {visit: at for visit, at in self._passed_at.items() if visit in server_of}
            for certificates in self._certificates.values():
                certificates.keep_only(server_of)
            self._divide_into_rounds()
        for visit in self._faults.take_repeats():
            self._queue_of[visit].hasten(visit)

    def _divide_into_rounds(self) -> None:
        server_of = {visit: server for visit, server in self._faults.server_of.items() if visit.domain}
        name_counts = Counter(server for server, _ in {(server, visit.name) for visit, server in server_of.items()})
        visits: defaultdict[Round, list[Visit]] = defaultdict(list)
        for visit, server in server_of.items():
            is_busy = visit.domain in self.counts.busy and visit in self.counts.of_visit
            visits[server, is_busy and name_counts[server] > MANY_NAMES].append(visit)
        self._queues = {key: self._queues.get(key) or PageQueue() for key in visits}
        self._queue_of = {visit: self._queues[key] for key, of_round in visits.items() for visit in of_round}
        for key, queue in self._queues.items():
            queue.expect(visits[key], quick=self.counts.of_visit)

    def _last_check(self, now: float, task: Task) -> Report | None:
        """The report that shows the server at work: this node's, if it runs the monitor. None if there is none.

        For a server that is down, any response will do.
        """
        monitor = self._record.config.monitors.get(task.monitor)
        if monitor is None:
            return None
        reports = [report for report, counts in self._health.reports_on(task, now) if counts]
        if runs_at(monitor, self._record.location):
            reports = [report for report in reports if report.place == self._record.location]
        up = (report for report in reports if report.state is TaskState.OK)
        passed = next((report for report in up if Response.of_pass(monitor, report.reason)), None)
        if passed or self._faults.is_in_service(task.address):
            return passed
        down = (report for report in reports if report.state is TaskState.ALERT)
        return next((report for report in down if is_response(report.reason)), None)

    def _sign_of_life(self, last_check: Callable[[Task], Report | None], visit: Visit) -> Report | None:
        """The last check, if the server may be asked. One that is down is asked only while it is a candidate."""
        check = last_check(visit.task)
        return check if check and (check.state is TaskState.OK or self.counts.is_candidate(visit)) else None

    def _start_due(self, sign_of_life: Callable[[Visit], Report | None], slowdown: int, now: float) -> None:
        faults = self._faults
        faulty = {visit for (visit, _), fault in faults.faults.items() if fault.alert}

        def can_ask(visit: Visit) -> bool:
            """A drained server is asked only to see a repair."""
            if visit in self.running:
                return False
            is_candidate = self.counts.is_candidate(visit)
            if (is_candidate or visit in faulty or self.counts.is_left(visit)) and sign_of_life(visit):
                return True
            self.counts.interrupt(visit)
            if not is_candidate:
                faults.note_unused(visit, now)
            if self._is_up_only_elsewhere(visit.task):
                faults.note_obstacle(visit, Reason("no_passed_check"))
            return False

        limit = len(self.running) + MAX_STARTS
        for queue in sorted(self._queues.values(), key=lambda queue: queue.free_at):
            if len(self.running) < limit and (visit := queue.take(now, slowdown, can_ask)):
                monitor = monitor_of(visit.task, self._record.config)
                needs_get = self._needs_get.get(visit, False)
                has_failed = self.counts.has_just_failed(visit)
                request = ask_for_name(
                    self._prober, visit.check, monitor, visit.endpoint, needs_get=needs_get, has_failed=has_failed
                )
                self._asked_at[visit] = now
                self.running[visit] = asyncio.create_task(request)

    def _is_up_only_elsewhere(self, task: Task) -> bool:
        """Whether this node cannot check a server that is in answers, as without IPv6, or finds it down."""
        own = self._health.reports.get(task, {}).get(self._record.location)
        return bool(own and (own.unable or own.state is TaskState.ALERT)) and self._faults.is_in_service(task.address)

    def _finish(self, visit: Visit, check: Report | None, slowdown: int, now: float) -> None:
        faults = self._faults
        asked_at = self._asked_at.pop(visit)
        try:
            result, cost, needs_get = self.running.pop(visit).result()
        except CannotProbe as error:
            faults.note_obstacle(visit, reason_of(error))
            self.counts.interrupt(visit)
            if reason_of(error).code in UNSUITABLE_LOCATION:
                faults.give_up(visit, now)
            return
        if visit not in faults.server_of:
            return
        self._needs_get[visit] = needs_get
        self._queue_of[visit].charge(cost, slowdown)
        if check is None:
            return
        if result.failure and check.place != self._record.location:
            faults.note_obstacle(visit, result.failure)  # the cause may be this node's route to the server
            return
        faults.baselines.note_status(visit, result.status)
        if result.grade is Grade.CLIENT_ERROR and self.counts.stored_cause(visit) == as_reason(result.status or 0):
            faults.baselines.learn(visit, [Symptom.CLIENT_ERROR])  # another process has seen the page work there
        repeats = [*self._share(visit, result, asked_at, check, now), *self.counts.add(visit, result, asked_at, check)]
        for repeat in (repeat for repeat in repeats if repeat.visit not in self.running):
            self._queue_of[repeat.visit].repeat(repeat.visit, repeat.at, is_urgent=repeat.is_urgent)
        if self._may_be_of_server(visit, result, check):
            return
        self._passed_at[visit] = check.checked
        if faults.record(visit, result, now) and not faults.has_left(visit):
            for peer in (peer for peer in faults.peers(visit) if peer.domain):
                self._queue_of[peer].confirm(peer, now + CONFIRM_SECONDS)

    def _share(self, visit: Visit, result: Response, asked_at: float, check: Report, now: float) -> list[Repeat]:
        """While a certificate is refused, each response counts for all names with the same one, also on the other
        servers. So they leave together, and return together."""
        certificates = self._certificates[visit.endpoint, visit.task.port]
        witness = certificates.note(visit, result)
        is_refused = any(self._faults.baselines.is_fault(visit, symptom) for symptom in result.refusals)
        if not (is_refused or self.counts.follows_certificate(visit)):
            return []
        for other, response in certificates.alike(visit):
            if is_refused or self.counts.follows_certificate(other):
                self.counts.add(other, response, asked_at, check)
                self._faults.record(other, response, now)
        return [Repeat(witness, asked_at, is_urgent=True)] if witness else []

    def _may_be_of_server(self, visit: Visit, result: Response, check: Report) -> bool:
        """A suspected failure is confirmed only if the monitor has passed in between."""
        fault = self._faults.faults.get((visit, SHARED_NAME_FAILS))
        return bool(result.grade and fault and not fault.alert) and check.checked == self._passed_at.get(visit)

    def _is_listed(self, problem_type: ProblemType) -> bool:
        """Whether some node has a problem of this type."""
        listed = (problem.id for node in self._cluster().problem_reports() for problem in node.problems or ())
        return any(id.endswith(f":{problem_type.code}") for id in listed)
