"""Reports checked servers whose certificate has expired, expires soon, or is refused by browsers."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Mapping

from trunkline.documents.config import Config
from trunkline.documents.monitors.http import HttpsMonitor, WebMonitor
from trunkline.documents.pool import Address
from trunkline.health.certificates import find_expiring, has_expired, warning_of_expiry
from trunkline.health.health_state import HealthState
from trunkline.health.observation import Task
from trunkline.health.unexpected_status import MAX_NAMED, has_just_failed, named_servers, reports_of_up
from trunkline.node.loops.loop import WATCH_CPU_SHARE, Loop, Now, Outcome
from trunkline.node.problems import Finding
from trunkline.reasons.reason import Reason, reasons_among
from trunkline.results.problem_types import (
    SERVER_CERTIFICATE_EXPIRED,
    SERVER_CERTIFICATE_EXPIRES,
    SERVER_CERTIFICATE_REFUSED,
)
from trunkline.runtime.threads import off_loop


class ServerCertificateWatch(Loop):
    """The warning, the expiry and a refusal are three problems, so that each has its own alert."""

    name = "server_certificates"
    interval = 5.0
    max_cpu_share = WATCH_CPU_SHARE

    def __init__(self, health: HealthState, config: Callable[[], Config]) -> None:
        super().__init__()
        self._health = health
        self._config = config
        self._reported: Mapping[Task, Reason] = {}
        self._refused: Mapping[Task, Reason] = {}

    async def step(self, now: Now) -> Outcome:
        """Reads the latest reports. One failed check does not end a problem, which would cause a second alert."""
        health = self._health
        config = self._config()
        tasks = tuple(health.reports)
        expiring = await off_loop(lambda: find_expiring(tasks, health, config, now.wall), len(tasks))
        refused = await off_loop(lambda: _find_refused(tasks, health, config, now.wall), len(tasks))
        self._reported = self._with_unknown(expiring, self._reported, now.wall)
        self._refused = self._with_unknown(refused, self._refused, now.wall)
        findings = [_finding_of_refusals(self._refused)] if self._refused else []
        for problem, is_over in ((SERVER_CERTIFICATE_EXPIRED, True), (SERVER_CERTIFICATE_EXPIRES, False)):
            expiries = {task: expiry for task, expiry in self._reported.items() if has_expired(expiry) == is_over}
            if addresses := {task.address for task in expiries}:
                findings.append(
                    Finding(problem, warning_of_expiry(expiries), addresses, objects={Address.kind: addresses})
                )
        return Outcome(findings=findings)

    def _with_unknown(
        self, present: dict[Task, Reason], former: Mapping[Task, Reason], now: float
    ) -> Mapping[Task, Reason]:
        ended = former.keys() - present.keys()
        return present | {task: former[task] for task in ended if has_just_failed(task, self._health, now)}


def _find_refused(tasks: Iterable[Task], health: HealthState, config: Config, now: float) -> dict[Task, Reason]:
    """A wrong name always counts. An untrusted chain counts only if the same location trusts another server of the
    monitor: otherwise users may trust a private authority that the location does not know."""
    refusals: dict[tuple[Task, str], Reason] = {}
    trusting: set[tuple[str, str]] = set()
    for task in tasks:
        address = config.addresses.get(task.address)
        monitor = config.monitors.get(task.monitor)
        if not (isinstance(monitor, WebMonitor) and address and address.enabled):
            continue
        for report in reports_of_up(task, health, now):
            parts = reasons_among(value for _, value in report.reason.parameters)
            if refusal := next((part for part in parts if part.code == "browsers_refuse"), None):
                refusals[task, report.place] = refusal
            elif isinstance(monitor, HttpsMonitor) and "http_ok" in report.reason.codes:  # others may have seen no TLS
                trusting.add((task.monitor, report.place))
    return {
        task: refusal
        for (task, location), refusal in refusals.items()
        if "certificate_of_other_name" in refusal.codes or (task.monitor, location) in trusting
    }


def _finding_of_refusals(refusal_by_task: Mapping[Task, Reason]) -> Finding:
    addresses_by_refusal: dict[Reason, set[str]] = {}
    for task, refusal in refusal_by_task.items():
        addresses_by_refusal.setdefault(refusal, set()).add(task.address)
    refusals = sorted(addresses_by_refusal, key=str)
    causes = tuple(
        Reason("certificate_of_servers", servers=named_servers(addresses_by_refusal[refusal]), cause=refusal)
        for refusal in refusals[:MAX_NAMED]
    )
    reason = Reason("refused_certificates", causes=causes, more=len(refusals[MAX_NAMED:]) or None)
    addresses = {task.address for task in refusal_by_task}
    return Finding(SERVER_CERTIFICATE_REFUSED, reason, addresses, objects={Address.kind: addresses})
