"""Keeps the faults of web sites across changes of the configuration and across restarts."""

from __future__ import annotations

import asyncio
from collections.abc import Callable, Set
from dataclasses import replace
from functools import partial
from pathlib import Path

from trunkline.documents.config import Config, Key
from trunkline.health.resolution import NOTHING_RESOLVED
from trunkline.health.web.name_faults import NameFault, NameFaults
from trunkline.health.web.shared_names import acceptance_times
from trunkline.health.web.visits import find_visits
from trunkline.impact.problems.lost_pages import (
    find_lost_pages,
    subject_of,
)
from trunkline.node.disk.name_faults_file import SavedFaults, read_name_faults, write_name_faults
from trunkline.node.events.reporter import PROBLEM_DELAY
from trunkline.node.loops.loop import Now
from trunkline.node.pages.report import ReportedFaults
from trunkline.node.problems import Finding
from trunkline.results.problem_types import ProblemType
from trunkline.runtime.threads import off_loop
from trunkline.snapshot.state import EngineState


class PageRecord:
    """PageRequests and PassedCheckWatch both add their results to `faults`, whose visits are of `config`.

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
        self.reported = ReportedFaults(self.faults, on_change)
        self.config = Config()
        self.location = location
        self.published = published
        self._file = file
        self._may_save = may_save
        self._resolutions = NOTHING_RESOLVED
        self._saved = SavedFaults(set(), {}, {})
        self._since: dict[str, float] = {}
        self._resumed_alerts: set[tuple[ProblemType, str]] = set()
        self._following = asyncio.Lock()

    async def follow(self, now: Now) -> None:
        """Derives the visits from a new configuration. With the first one, resumes the saved faults."""
        async with self._following:
            published = self.published()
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
            self._resumed_alerts |= {(symptom.problem_type, subject) for subject in (alert, subject_of(visit, alert))}

    async def findings(self, now: Now) -> list[Finding]:
        """The problems that the faults are. Saves what has changed."""
        self.faults.settle(now.monotonic)
        published = self.published()
        if published.config is self.config:
            lost = find_lost_pages(self.faults, published, now.monotonic, now.wall)
            self.reported.update(published, lost, now.monotonic)
        if not self.reported.is_known:  # the saved faults have not been resumed yet
            return []
        findings = []
        since = {}
        for problem_type, finding in self.reported.findings.items():
            key = f"{problem_type.code}:critical" if finding.type.is_critical else problem_type.code
            is_known = all((problem_type, alert) in self._resumed_alerts for alert in finding.subjects)
            findings.append(replace(finding, resumed_since=self._since.get(key) if is_known else None))
            since[key] = self._since.get(key, now.wall)
        self._since = since
        await self._save(now.wall)
        return findings

    async def _save(self, now: float) -> None:
        alerted = {code: since for code, since in self._since.items() if now >= since + PROBLEM_DELAY}
        saved = SavedFaults(self.reported.rows, dict(self.faults.baselines.seen_without), alerted)
        if saved != self._saved and self._may_save():
            self._saved = saved
            await asyncio.to_thread(write_name_faults, self._file, saved)

    def _is_in_service(self, address: str) -> bool:
        """False for an address that is down, drained or disabled."""
        status = self.published().current.addresses.get(address)
        return status is not None and status.anywhere.available
