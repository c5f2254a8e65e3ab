"""Keeps the faults of shared names and certificates across changes of the configuration and across restarts."""

from __future__ import annotations

import asyncio
from collections.abc import Callable, Iterable
from dataclasses import replace
from functools import partial
from pathlib import Path

from trunkline.documents.config import Config
from trunkline.health.resolution import NOTHING_RESOLVED
from trunkline.health.web.name_faults import NameFault, NameFaults
from trunkline.health.web.shared_names import acceptance_times
from trunkline.health.web.visits import find_visits
from trunkline.node.disk.name_faults_file import SavedFault, SavedFaults, read_name_faults, write_name_faults
from trunkline.node.events.reporter import PROBLEM_DELAY
from trunkline.node.loops.loop import Now
from trunkline.node.name_problems import finding_of
from trunkline.node.problems import Finding, NodeProblem
from trunkline.reasons.reason import Reason
from trunkline.results.problem_types import ProblemType
from trunkline.runtime.threads import off_loop
from trunkline.snapshot.state import EngineState


class NameRecord:
    """SharedNameWatch and PassedCheckWatch both add their results to `faults`, whose visits are of `config`."""

    def __init__(
        self, location: str, published: Callable[[], EngineState], file: Path, may_save: Callable[[], bool]
    ) -> None:
        self.faults = NameFaults(self._is_in_service)
        self.config = Config()
        self.location = location
        self._published = published
        self._file = file
        self._may_save = may_save
        self._resolutions = NOTHING_RESOLVED
        self._saved = SavedFaults([], {}, {})
        self._since: dict[str, float] = {}
        self._resumed_alerts: set[tuple[ProblemType, str]] = set()
        self._following = asyncio.Lock()
        self._saving = asyncio.Lock()

    async def follow(self, now: Now) -> None:
        """Derives the visits from a new configuration. With the first one, resumes the saved faults."""
        async with self._following:
            published = self._published()
            config = published.compiled.config
            resolutions = published.current.resolutions
            if (config is self.config and resolutions is self._resolutions) or not config.documents:
                return
            visits = await off_loop(partial(find_visits, config, self.location, resolutions), len(config.documents))
            is_first = not self.config.documents
            if is_first:
                self._resume(await asyncio.to_thread(read_name_faults, self._file, visits), now.monotonic)
            self.config = config
            self._resolutions = resolutions
            if is_first or visits != self.faults.server_of:
                self.faults.expect(visits, now.monotonic)
            self.faults.accept(acceptance_times(config), now.monotonic)

    def _resume(self, saved: SavedFaults, now: float) -> None:
        self._saved = saved
        self._since = dict(saved.since)
        self.faults.baselines.seen_without = dict(saved.seen_without)
        for visit, symptom, cause, alert in saved.faults:
            self.faults.faults[visit, symptom.problem_type] = NameFault(symptom, cause, alert=alert, alerted_at=now)
            self._resumed_alerts.add((symptom.problem_type, alert))

    async def findings(self, problem_types: Iterable[ProblemType], now: Now) -> list[Finding]:
        """The problems of these types. Saves what has changed."""
        self.faults.settle(now.monotonic)
        findings = []
        for problem_type in problem_types:
            code = problem_type.code
            if finding := finding_of(problem_type, self.faults, self.config):
                is_known = all((problem_type, alert) in self._resumed_alerts for alert in finding.subjects)
                findings.append(replace(finding, resumed_since=self._since.get(code) if is_known else None))
                self._since.setdefault(code, now.wall)
            else:
                self._since.pop(code, None)
        await self._save(now.wall)
        return findings

    def as_ended(self, problem: NodeProblem, *, may_be_repaired: bool = True) -> NodeProblem:
        """Any problem of the node, as the alert about its end should tell it."""
        if may_be_repaired and self.faults.was_repaired.get(problem.type, True):
            return problem
        return replace(problem, reason=Reason("closed_unrepaired", cause=problem.reason))

    async def _save(self, now: float) -> None:
        async with self._saving:
            faults = (self.faults.ending | self.faults.faults).items()
            rows = [SavedFault(key[0], fault.symptom, fault.cause, fault.alert) for key, fault in faults if fault.alert]
            alerted = {code: since for code, since in self._since.items() if now >= since + PROBLEM_DELAY}
            saved = SavedFaults(rows, dict(self.faults.baselines.seen_without), alerted)
            if saved != self._saved and self._may_save():
                self._saved = saved
                await asyncio.to_thread(write_name_faults, self._file, saved)

    def _is_in_service(self, address: str) -> bool:
        """False for an address that is down, drained or disabled."""
        status = self._published().current.addresses.get(address)
        return status is not None and status.anywhere.available
