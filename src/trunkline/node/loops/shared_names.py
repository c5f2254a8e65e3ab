"""Asks servers for the names that share the checks of another name, and reports their faults. That moves no users.

Each node asks for itself, so that it can explain a fault, and knows it when another node is lost. The node that sends
alerts asks at the full rate, and the others divide the same rate among them.
"""

from __future__ import annotations

import asyncio
from collections.abc import Callable, Mapping
from functools import cache, partial
from pathlib import Path

from trunkline.checks.name_request import ask_for_name
from trunkline.checks.prober import Prober
from trunkline.documents.access_domain import AccessDomain
from trunkline.documents.config import Config
from trunkline.documents.monitors.requests import CheckCost
from trunkline.errors import CannotProbe
from trunkline.health.assignment import assignment_of, runs_at
from trunkline.health.certificate_flaws import flaws_in
from trunkline.health.health_state import HealthState
from trunkline.health.name_faults import CONFIRM_SECONDS, FaultKey, NameFaults, NameResult
from trunkline.health.observation import Report, Task
from trunkline.health.shared_names import ROUND_SECONDS, NameCheck, name_checks
from trunkline.health.unexpected_status import passed_status, reports_of_up
from trunkline.node.cluster import Cluster
from trunkline.node.disk.name_faults_file import SavedFaults, read_name_faults, write_name_faults
from trunkline.node.loops.loop import WATCH_CPU_SHARE, Loop, Now, Outcome
from trunkline.node.name_problems import NameProblem, describe_faults, problem_reason
from trunkline.node.name_queue import NameQueue
from trunkline.node.problems import Finding
from trunkline.reasons.reason import Reason, reason_of, several
from trunkline.results.problem_types import SHARED_NAME_FAILS, ProblemType
from trunkline.runtime.threads import off_loop
from trunkline.snapshot.state import EngineState

STEP_SECONDS = 0.5
"""Seconds between two steps while there are shared names."""

MAX_STARTS = 10
"""The most checks that one step starts, so that very many servers do not delay health checks."""


class SharedNameWatch(Loop):
    """Reports failures itself. ServerCertificateWatch reports the other `problems`, together with its own."""

    name = "shared_names"
    interval = 5.0
    max_cpu_share = WATCH_CPU_SHARE

    def __init__(
        self,
        prober: Prober,
        health: HealthState,
        location: str,
        published: Callable[[], EngineState],
        cluster: Callable[[], Cluster],
        file: Path,
        may_save: Callable[[], bool],
    ) -> None:
        super().__init__()
        self.problems: Mapping[ProblemType, NameProblem] = {}
        self.running: dict[NameCheck, asyncio.Task[tuple[NameResult, CheckCost]]] = {}
        self._prober = prober
        self._health = health
        self._location = location
        self._published = published
        self._cluster = cluster
        self._file = file
        self._may_save = may_save
        self._config = Config()
        self._faults = NameFaults()
        self._queues: dict[str, NameQueue] = {}
        self._passed_at: dict[NameCheck, float] = {}
        """The time of the monitor's last success when each check had its last result."""
        self._reported: Mapping[FaultKey, int | Reason] = {}
        self._since: Mapping[str, float] = {}

    async def step(self, now: Now) -> Outcome:
        """Takes the responses that have arrived, and sends the requests that are due. It waits for no server."""
        published = self._published()
        await self._follow(published.compiled.config, now)
        last_pass = cache(partial(self._last_pass, published, now.wall))
        is_sender = not self._queues or self._cluster().is_responsible()
        slowdown = 1 if is_sender else max(1, len(self._config.nodes) - 1)
        for check in [check for check, request in self.running.items() if request.done()]:
            self._finish(check, last_pass(check.task), slowdown, now.monotonic)
        self._start_due(lambda check: check not in self.running and bool(last_pass(check.task)), slowdown, now)
        is_in_service = cache(partial(_is_in_service, published))
        for check in [check for check, _ in self._faults.faults if not is_in_service(check.task.address)]:
            self._faults.forget(check)
        for problem_type in {key[1] for key, fault in self._faults.faults.items() if fault.alerted_at is None}:
            # Only the start of a problem causes an alert. So other nodes wait for the sender, which may be lost.
            delay = 0.0 if is_sender or self._is_listed(problem_type) else ROUND_SECONDS
            self._faults.report(problem_type, now.monotonic, delay)
        await self._update_problems(now.wall)
        return Outcome(findings=self._findings(), due_in=STEP_SECONDS if self._queues else None)

    def warning(self, address: str, domain: str) -> Reason | None:
        """The reported faults that an address has for the access domain with this key."""
        faults = {key: cause for key, cause in self._reported.items() if key[0].domain == domain}
        problems = self._describe({key: cause for key, cause in faults.items() if key[0].task.address == address})
        reasons = [problem_reason(type_, problem.causes, problem.first_name) for type_, problem in problems.items()]
        return several(reasons) if reasons else None

    def last_result(self, check: NameCheck) -> NameResult | None:
        """The last response to a check; None if there is none. May be called from another thread."""
        return self._faults.results.get(check)

    # Requests

    async def _follow(self, config: Config, now: Now) -> None:
        """Derives the checks from a new configuration. With the first one, resumes the saved faults."""
        if config is self._config or not config.documents:
            return
        checks = await off_loop(partial(name_checks, config), len(config.access_domains))
        is_first = not self._config.documents
        self._config = config
        self._faults.expect(checks, now.monotonic)
        self._passed_at = {check: at for check, at in self._passed_at.items() if check in self._faults.server_of}
        self._queues = {server: self._queues.get(server) or NameQueue() for server in checks}
        for server, queue in self._queues.items():
            queue.expect(checks[server])
        if is_first and checks:
            results, self._since = await asyncio.to_thread(read_name_faults, self._file)
            self._faults.restore(results, now.monotonic)

    def _last_pass(self, published: EngineState, now: float, task: Task) -> Report | None:
        """The report that shows the server at work: this node's, if it runs the monitor. None if there is none."""
        monitor = self._config.monitors.get(task.monitor)
        if monitor is None or not _is_in_service(published, task.address):
            return None
        reports = reports_of_up(task, self._health, now)
        if runs_at(monitor, self._location):
            reports = [report for report in reports if report.place == self._location]
        return next((report for report in reports if passed_status(report.reason)), None)

    def _start_due(self, can_ask: Callable[[NameCheck], bool], slowdown: int, now: Now) -> None:
        limit = len(self.running) + MAX_STARTS
        for queue in sorted(self._queues.values(), key=lambda queue: queue.free_at):
            if len(self.running) < limit and (check := queue.take(now.monotonic, slowdown, can_ask)):
                task = check.task
                # An endpoint that only other locations check may be private to their networks.
                target = assignment_of(task, self._config, self._location) or self._config.addresses[task.address]
                request = ask_for_name(self._prober, check, self._config.monitors[task.monitor], target.endpoint)
                self.running[check] = asyncio.create_task(request)

    def _finish(self, check: NameCheck, last_pass: Report | None, slowdown: int, now: float) -> None:
        faults = self._faults
        try:
            result, cost = self.running.pop(check).result()
        except CannotProbe as error:
            if reason_of(error).code in ("destination_denied", "no_route"):
                faults.forget(check)
            return
        if check not in faults.server_of:
            return
        self._queues[faults.server_of[check]].charge(cost, slowdown)
        if last_pass is None or not self._is_about_name(check, result, last_pass):
            return
        self._passed_at[check] = last_pass.checked
        known_flaws = flaws_in(last_pass.reason)  # one certificate often serves the monitor's host and all other names
        flaws = tuple(flaw for flaw in result.flaws if flaw not in known_flaws)
        if faults.record(check, result._replace(flaws=flaws, at=now), now):
            for peer in faults.checks_of_site[check.site]:
                self._queues[faults.server_of[peer]].confirm(peer, now + CONFIRM_SECONDS)

    def _is_about_name(self, check: NameCheck, result: NameResult, last_pass: Report) -> bool:
        """False for a failure that may be one of the whole server, or of this node's route to it."""
        if not result.grade:
            return True
        is_reachable = isinstance(result.failure, int) or last_pass.place == self._location
        return is_reachable and last_pass.checked != self._passed_at.get(check)

    # Problems

    def _is_listed(self, problem_type: ProblemType) -> bool:
        """Whether some node has a problem of this type."""
        listed = {problem.id for node in self._cluster().problem_reports() for problem in node.problems or ()}
        return f"{problem_type.kind.name}:{problem_type.code}" in listed

    async def _update_problems(self, now: float) -> None:
        faults = self._faults
        reported = {key: fault.cause for key, fault in faults.faults.items() if fault.alerted_at is not None}
        if reported == self._reported and (reported or not self._since):
            return
        problems = self._describe(reported)
        for problem_type, problem in problems.items():
            alerts = {str(faults.faults[key].alerted_at) for key in reported if key[1] is problem_type}
            earlier = self.problems.get(problem_type)
            resumed_since = earlier.resumed_since if earlier else self._since.get(problem_type.code)
            problems[problem_type] = problem._replace(subjects=alerts, resumed_since=resumed_since)
        self._reported = reported
        self.problems = problems
        self._since = {problem_type.code: self._since.get(problem_type.code, now) for problem_type in problems}
        if self._may_save():
            await asyncio.to_thread(write_name_faults, self._file, SavedFaults(self._evidence(), self._since))

    def _evidence(self) -> dict[NameCheck, NameResult]:
        """The results from which the reported faults follow, without those that are only suspected."""
        faults = self._faults
        reported = {check for check, _ in self._reported}
        suspected = {check for check, _ in faults.faults} - reported
        peers = {peer for check in reported for peer in faults.checks_of_site[check.site]}
        return {check: faults.results[check] for check in peers - suspected if check in faults.results}

    def _describe(self, faults: Mapping[FaultKey, int | Reason]) -> dict[ProblemType, NameProblem]:
        by_type: dict[ProblemType, dict[NameCheck, int | Reason]] = {}
        asked = set()
        for (check, problem_type), cause in faults.items():
            by_type.setdefault(problem_type, {})[check] = cause
            asked.update([peer.task.address for peer in self._faults.checks_of_site.get(check.site, ())])
        return {type_: describe_faults(type_, causes, asked, self._config) for type_, causes in by_type.items()}

    def _findings(self) -> list[Finding]:
        problem = self.problems.get(SHARED_NAME_FAILS)
        if problem is None:
            return []
        reason = problem_reason(SHARED_NAME_FAILS, problem.causes, problem.first_name)
        objects = {AccessDomain.kind: problem.domains}
        return [Finding(SHARED_NAME_FAILS, reason, problem.subjects, problem.resumed_since, objects=objects)]


def _is_in_service(published: EngineState, address: str) -> bool:
    """False for an address that is down, drained or disabled."""
    status = published.current.addresses.get(address)
    return status is not None and status.anywhere.available
