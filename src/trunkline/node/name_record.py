"""Keeps the faults of web sites across changes of the configuration and across restarts."""

from __future__ import annotations

import asyncio
from collections.abc import Callable, Iterable, Set
from dataclasses import replace
from functools import partial
from pathlib import Path
from weakref import ref

from trunkline.documents.access_domain import AccessDomain
from trunkline.documents.config import Config, Key
from trunkline.documents.pool import Address
from trunkline.health.resolution import NOTHING_RESOLVED
from trunkline.health.web.name_faults import FAULT_TYPES, NameFault, NameFaults
from trunkline.health.web.shared_names import acceptance_times
from trunkline.health.web.visits import find_visits
from trunkline.impact.problems.left_pages import LeftPage
from trunkline.impact.problems.lost_pages import (
    NO_LOST_PAGES,
    LostPage,
    LostPages,
    find_lost_pages,
    may_be_lost_still,
    subject_of,
)
from trunkline.node.disk.name_faults_file import SavedFault, SavedFaults, read_name_faults, write_name_faults
from trunkline.node.events.reporter import PROBLEM_DELAY
from trunkline.node.loops.loop import Now
from trunkline.node.name_problems import as_critical, finding_of
from trunkline.node.problems import Finding, NodeProblem
from trunkline.reasons.reason import Reason
from trunkline.results.problem_types import UNEXPECTED_STATUS, WITHOUT_PAGE, ProblemType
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
        self.lost = NO_LOST_PAGES
        """It is replaced as a whole, so any thread may read it."""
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
        self._warnings: dict[ProblemType, Finding] = {}
        self._critical: dict[ProblemType, Finding] = {}
        self._last_lost: dict[ProblemType, list[LostPage]] = {}
        self._hurt_teams: dict[ProblemType, set[str | None]] = {}
        """The teams that own the names or addresses of the last lost pages of each type."""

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
            self._resumed_alerts |= {(symptom.problem_type, subject) for subject in (alert, subject_of(visit, alert))}

    async def findings(self, now: Now) -> list[Finding]:
        """The problems that the faults are. Saves what has changed."""
        self.faults.settle(now.monotonic)
        published = self._published()
        if published.config is self.config:
            self._word(published, find_lost_pages(self.faults, published, now.monotonic, now.wall), now.monotonic)
        if not self._worded_from:  # the saved faults have not been resumed yet
            return []
        findings = []
        since = {}
        for problem_type, finding in (self._warnings | self._critical).items():
            key = f"{problem_type.code}:critical" if finding.type.is_critical else problem_type.code
            is_known = all((problem_type, alert) in self._resumed_alerts for alert in finding.subjects)
            findings.append(replace(finding, resumed_since=self._since.get(key) if is_known else None))
            since[key] = self._since.get(key, now.wall)
        self._since = since
        await self._save(now.wall)
        return findings

    def _word(self, published: EngineState, lost: LostPages, now: float) -> None:
        """Words the faults if they may read differently now. Thousands may be tolerated for good."""
        faults = self.faults
        rows = {SavedFault.of(key[0], fault) for key, fault in (faults.ending | faults.faults).items() if fault.alert}
        changed = {(Address.kind, row.visit.task.address) for row in rows ^ self._rows}
        self._rows = rows
        if lost != self.lost:
            changed |= _objects_of([*lost.pages, *self.lost.pages, *{*lost.left} ^ {*self.lost.left}])
            self.lost = lost
        sizes = len(faults.faults), len(faults.ending), len(faults.results), len(faults.obstacles)
        left = self._critical.keys() - {page.problem_type for page in lost.pages}
        doubted = {type_ for type_ in left if may_be_lost_still(self._last_lost[type_], faults, published, now)}
        inputs = ref(published), doubted, *sizes
        if changed:
            self._on_change(changed)
        elif inputs == self._worded_from:
            return
        self._worded_from = inputs
        warnings = {type_: finding_of(type_, faults, self.config) for type_ in FAULT_TYPES}
        self._warnings = {type_: finding for type_, finding in warnings.items() if finding}
        critical = {type_: self._critical_finding(type_, is_doubted=type_ in doubted) for type_ in self._warnings}
        self._critical = {type_: finding for type_, finding in critical.items() if finding}

    def _critical_finding(self, problem_type: ProblemType, *, is_doubted: bool) -> Finding | None:
        """It stays critical while the other servers are asked, because the fault may have moved to them."""
        warning = self._warnings[problem_type]
        if pages := [page for page in self.lost.pages if page.problem_type is problem_type]:
            self._last_lost[problem_type] = pages
            owned = (self.config.documents[key] for key in _objects_of(pages))
            self._hurt_teams[problem_type] = set(map(self.config.team_of, owned))
            return as_critical(warning, pages, self.faults, self.config)
        former = self._critical.get(problem_type)
        of_type = ((visit, fault) for (visit, type_), fault in self.faults.ending.items() if type_ is problem_type)
        ending = {subject_of(visit, fault.alert) for visit, fault in of_type}
        if former is None or (ending.isdisjoint(former.subjects) and not is_doubted):
            return None
        names = dict(former.reason.parameters)["names"]
        return replace(former, reason=Reason("page_being_confirmed", names=names, cause=warning.reason))

    def for_team(self, problem: NodeProblem, team: str) -> NodeProblem:
        """Any problem of the node, as it concerns a team. The lost page of another team is only a warning."""
        for problem_type, warning in self._warnings.items():
            if problem.type is WITHOUT_PAGE.get(problem_type) and team not in self._hurt_teams[problem_type]:
                return replace(problem, type=warning.type, reason=warning.reason)
        return problem

    def as_ended(self, problem: NodeProblem) -> NodeProblem:
        """Any problem of the node, as the alert about its end should tell it."""
        faults = self.faults.faults
        lasting = {type_.code for (_, type_), fault in faults.items() if fault.takes_page}
        # A deleted check has shown no repair, if the name's other checks get an unexpected status too.
        visits = (page.visit for page in self._last_lost.get(UNEXPECTED_STATUS, ()))
        unwatched = {visit.name for visit in visits if visit not in self.faults.server_of}
        lasting |= {type_.code for visit, type_ in faults if type_ is UNEXPECTED_STATUS and visit.name in unwatched}
        is_only_left = problem.type.is_critical and problem.code in lasting
        if self.faults.was_repaired.get(problem.code, True) and not is_only_left:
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


def _objects_of(pages: Iterable[LostPage | LeftPage]) -> set[Key]:
    return {key for page in pages for key in ((Address.kind, page.address), (AccessDomain.kind, page.key))}
