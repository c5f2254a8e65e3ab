"""Reports servers that pass their checks with a certificate that has expired, expires soon, or is refused by browsers.

Such a server stays in answers, because the others may have the same certificate.
"""

from __future__ import annotations

from collections.abc import Callable, Collection, Iterable, Mapping

from trunkline.documents.access_domain import AccessDomain
from trunkline.documents.config import Config
from trunkline.documents.monitors.http import HttpsMonitor, WebMonitor
from trunkline.documents.pool import Address
from trunkline.health.certificate_flaws import PROBLEM_TYPES, flaws_in, is_about_chain, urgency
from trunkline.health.health_state import HealthState
from trunkline.health.observation import Report, Task
from trunkline.health.unexpected_status import has_just_failed, named_servers, reports_of_up
from trunkline.node.loops.loop import WATCH_CPU_SHARE, Loop, Now, Outcome
from trunkline.node.name_problems import NameProblem, problem_reason
from trunkline.node.problems import Finding
from trunkline.reasons.reason import Reason
from trunkline.results.problem_types import (
    SERVER_CERTIFICATE_REFUSED,
    ProblemType,
)
from trunkline.runtime.threads import off_loop

Flaws = dict[tuple[Task, bool], Reason]
"""For each task, the worst refusal of its certificate (True) and the worst expiry (False)."""


class ServerCertificateWatch(Loop):
    """The warning, the expiry and a refusal are three problems, so that each has its own alert."""

    name = "server_certificates"
    interval = 5.0
    max_cpu_share = WATCH_CPU_SHARE

    def __init__(
        self,
        health: HealthState,
        config: Callable[[], Config],
        of_shared_names: Callable[[], Mapping[ProblemType, NameProblem]] = dict,
    ) -> None:
        super().__init__()
        self._of_shared_names = of_shared_names
        self._health = health
        self._config = config
        self._flaws: Flaws = {}
        self._trusted: set[tuple[Task, str]] = set()
        """The tasks whose chain a location trusted at their last passed check, each with that location. A server
        stays in it while it is down, because its users then get the untrusted one."""

    async def step(self, now: Now) -> Outcome:
        """Reads the latest reports. One failed check does not end a problem, which would cause a second alert."""
        config = self._config()
        tasks = set(self._health.reports)
        flaws = await off_loop(lambda: self._find_flaws(tasks, config, now.wall), len(tasks))
        for task, is_refusal in self._flaws.keys() - flaws.keys():
            if has_just_failed(task, self._health, now.wall):
                flaws[task, is_refusal] = self._flaws[task, is_refusal]
        self._flaws = flaws
        by_type: dict[ProblemType, dict[Reason, set[str]]] = {}
        for (task, _), flaw in flaws.items():
            by_type.setdefault(PROBLEM_TYPES[flaw.code], {}).setdefault(flaw, set()).add(task.address)
        of_names = self._of_shared_names()
        findings = [
            _finding(problem_type, by_type.get(problem_type, {}), of_names.get(problem_type, NameProblem()))
            for problem_type in dict.fromkeys(PROBLEM_TYPES.values())
            if problem_type in by_type or problem_type in of_names
        ]
        return Outcome(findings=findings)

    def _find_flaws(self, tasks: Collection[Task], config: Config, now: float) -> Flaws:
        """A wrong name always counts. An untrusted chain counts only if the same location trusts another server of the
        monitor: otherwise users may trust a private authority that the location does not know."""
        web_tasks = (task for task in tasks if isinstance(config.monitors.get(task.monitor), WebMonitor))
        reports = [report for task in web_tasks for report in reports_of_up(task, self._health, now)]
        self._trusted = {(task, location) for task, location in self._trusted if task in tasks}
        self._note_trust(reports, config)
        trusting = {(task.monitor, location) for task, location in self._trusted}
        flaws: Flaws = {}
        for report in reports:
            address = config.addresses.get(report.task.address)
            for flaw in flaws_in(report.reason) if address and address.enabled else ():
                is_refusal = PROBLEM_TYPES[flaw.code] is SERVER_CERTIFICATE_REFUSED
                if not is_about_chain(flaw) or (report.task.monitor, report.place) in trusting:
                    key = report.task, is_refusal
                    flaws[key] = min(flaw, flaws.get(key, flaw), key=urgency)
        return flaws

    def _note_trust(self, reports: Iterable[Report], config: Config) -> None:
        for report in reports:
            is_https = isinstance(config.monitors[report.task.monitor], HttpsMonitor)  # others may have seen no TLS
            if not is_https or "browsers_refuse" in report.reason.codes:
                self._trusted.discard((report.task, report.place))
            elif "http_ok" in report.reason.codes:
                self._trusted.add((report.task, report.place))


def _finding(problem_type: ProblemType, addresses_by_flaw: Mapping[Reason, set[str]], names: NameProblem) -> Finding:
    causes = [
        Reason("certificate_of_servers", servers=named_servers(addresses_by_flaw[flaw]), cause=flaw)
        for flaw in sorted(addresses_by_flaw, key=urgency)
    ]
    addresses = set[str]().union(*addresses_by_flaw.values())
    reason = problem_reason(problem_type, [*causes, *names.causes], "" if addresses else names.first_name)
    resumed_since = None if addresses else names.resumed_since
    objects = {Address.kind: addresses, AccessDomain.kind: names.domains}
    return Finding(problem_type, reason, addresses | names.subjects, resumed_since, objects=objects)
