"""Reports checked servers whose certificate has expired or expires soon; see `health.certificates`."""

from __future__ import annotations

from collections.abc import Callable, Mapping

from trunkline.documents.config import Config
from trunkline.documents.pool import Address
from trunkline.health.certificates import find_expiring, has_expired, warning_of_expiry
from trunkline.health.health_state import HealthState
from trunkline.health.observation import Task
from trunkline.health.unexpected_status import has_just_failed
from trunkline.node.loops.loop import WATCH_CPU_SHARE, Loop, Now, Outcome
from trunkline.node.problems import Finding
from trunkline.reasons.reason import Reason
from trunkline.results.problem_types import SERVER_CERTIFICATE_EXPIRED, SERVER_CERTIFICATE_EXPIRES
from trunkline.runtime.threads import off_loop


class ServerCertificateWatch(Loop):
    """The warning and the expiry are two problems, so that each has its own alert."""

    name = "server_certificates"
    interval = 5.0
    max_cpu_share = WATCH_CPU_SHARE

    def __init__(self, health: HealthState, config: Callable[[], Config]) -> None:
        super().__init__()
        self._health = health
        self._config = config
        self._reported: Mapping[Task, Reason] = {}

    async def step(self, now: Now) -> Outcome:
        """Reads the latest reports. One failed check does not end a problem, which would cause a second alert."""
        health = self._health
        config = self._config()
        tasks = tuple(health.reports)
        expiring = await off_loop(lambda: find_expiring(tasks, health, config, now.wall), len(tasks))
        ended = self._reported.keys() - expiring.keys()
        unknown = [task for task in ended if has_just_failed(task, health, now.wall)]
        self._reported = expiring | {task: self._reported[task] for task in unknown}
        findings = []
        for problem, is_over in ((SERVER_CERTIFICATE_EXPIRED, True), (SERVER_CERTIFICATE_EXPIRES, False)):
            expiries = {task: expiry for task, expiry in self._reported.items() if has_expired(expiry) == is_over}
            if addresses := {task.address for task in expiries}:
                findings.append(
                    Finding(problem, warning_of_expiry(expiries), addresses, objects={Address.kind: addresses})
                )
        return Outcome(findings=findings)
