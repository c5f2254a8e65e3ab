"""Keeps the faults of web sites across changes of the configuration and across restarts."""

from __future__ import annotations

import asyncio
from collections.abc import Callable, Set
from dataclasses import replace
from functools import partial
from pathlib import Path
from weakref import ref

from trunkline.documents.config import Config, Key
from trunkline.documents.pool import Address
from trunkline.health.resolution import NOTHING_RESOLVED
from trunkline.health.web.name_faults import FAULT_TYPES, NameFault, NameFaults
from trunkline.health.web.shared_names import acceptance_times
from trunkline.health.web.visits import find_visits
from trunkline.node.disk.name_faults_file import SavedFault, SavedFaults, read_name_faults, write_name_faults
from trunkline.node.events.reporter import PROBLEM_DELAY
from trunkline.node.loops.loop import Now
from trunkline.node.name_problems import finding_of
from trunkline.node.problems import Finding, NodeProblem
from trunkline.reasons.reason import Reason
from trunkline.results.problem_types import UNEXPECTED_STATUS, ProblemType
from trunkline.runtime.threads import off_loop
from trunkline.snapshot.state import EngineState


class NameRecord:
    """SharedNameWatch and PassedCheckWatch both add their results to `faults`, whose visits are of `config`.

    `on_change` is called with the objects whose status shows a fault that has begun, changed or ended.
    """

    def __init__(
        self,
        location: str,
        published: Callable[[], EngineState],
        file: Path,
        may_save: Callable[[], bool],
        on_change: Callable[[Set[Key]], None] = lambda keys: None,
    ) -> None:
        self.faults = NameFaults(self._is_in_service)
        self.config = Config()
        self.location = location
        self._published = published
        self._file = file
        self._may_save = may_save
        self._resolutions = NOTHING_RESOLVED
        self._saved = SavedFaults(set(), {}, {})
        self._since: dict[str, float] = {}
        self._resumed_alerts: set[tuple[ProblemType, str]] = set()
        self._following = asyncio.Lock()
        self._on_change = on_change
        self._rows: Set[SavedFault] = frozenset()
        self._worded_from: tuple[object, ...] = ()
        self._worded: dict[ProblemType, Finding | None] = {}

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
        for visit, symptom, cause, alert, has_worked in saved.faults:
            has_worked |= not self.faults.baselines.was_always_so(visit, symptom)
            fault = NameFault(symptom, cause, alert=alert, alerted_at=now, has_worked=has_worked)
            self.faults.faults[visit, symptom.problem_type] = fault
            self._resumed_alerts.add((symptom.problem_type, alert))

    async def findings(self, now: Now) -> list[Finding]:
        """The problems that the faults are. Saves what has changed."""
        self.faults.settle(now.monotonic)
        self._word()
        findings = []
        for problem_type, finding in self._worded.items():
            code = problem_type.code
            if finding:
                is_known = all((problem_type, alert) in self._resumed_alerts for alert in finding.subjects)
                findings.append(replace(finding, resumed_since=self._since.get(code) if is_known else None))
                self._since.setdefault(code, now.wall)
            else:
                self._since.pop(code, None)
        await self._save(now.wall)
        return findings

    def _word(self) -> None:
        """Words the faults if they may read differently now. Thousands may be tolerated for good."""
        faults = self.faults
        rows = {SavedFault.of(key[0], fault) for key, fault in (faults.ending | faults.faults).items() if fault.alert}
        if changed := rows ^ self._rows:
            self._on_change({(Address.kind, row.visit.task.address) for row in changed})
        self._rows = rows
        sizes = map(len, (faults.faults, faults.ending, faults.results, faults.obstacles))
        inputs = ref(self._published()), *sizes
        if changed or inputs != self._worded_from:
            self._worded_from = inputs
            self._worded = {type_: finding_of(type_, faults, self.config) for type_ in FAULT_TYPES}

    def as_ended(self, problem: NodeProblem) -> NodeProblem:
        """Any problem of the node, as the alert about its end should tell it."""
        if problem.type is UNEXPECTED_STATUS or self.faults.was_repaired.get(problem.code, True):
            return problem
        return replace(problem, reason=Reason("closed_unrepaired", cause=problem.reason))

    async def _save(self, now: float) -> None:
        alerted = {code: since for code, since in self._since.items() if now >= since + PROBLEM_DELAY}
        saved = SavedFaults(self._rows, dict(self.faults.baselines.seen_without), alerted)
        if saved != self._saved and self._may_save():
            self._saved = saved
            await asyncio.to_thread(write_name_faults, self._file, saved)

    def _is_in_service(self, address: str) -> bool:
        """False for an address that is down, drained or disabled."""
        status = self._published().current.addresses.get(address)
        return status is not None and status.anywhere.available
