"""Keeps the record of failing pages up to date, and shows it as problems."""

import asyncio
from collections.abc import Callable, Iterable, Mapping, Sequence, Set
from dataclasses import replace
from math import inf
from weakref import ref

from trunkline.documents.access_domain import AccessDomain
from trunkline.documents.config import Key
from trunkline.documents.pool import Address
from trunkline.health.web.fault_ends import FaultEnds
from trunkline.health.web.name_faults import FAULT_TYPES, OF_FAILED_CHECK
from trunkline.impact.problems.avoided_pages import stored_failures_of
from trunkline.impact.problems.lost_pages import FailingPage, LostPages, find_lost_pages
from trunkline.impact.typed_names import typed_names
from trunkline.node.alerting.reporter import PROBLEM_DELAY
from trunkline.node.loops.loop import Loop, Now, Outcome, Trigger
from trunkline.node.pages.name_faults_file import SavedFault
from trunkline.node.pages.record import PageRecord
from trunkline.node.pages.wording import critical_finding, failover_findings, finding_of, silenced_findings
from trunkline.node.problems import Finding, NodeProblem
from trunkline.reasons.reason import Reason
from trunkline.results.problem_types import SERVER_CERTIFICATE_EXPIRES, ProblemType
from trunkline.runtime.threads import off_loop
from trunkline.snapshot.state import EngineState


class PageReport(Loop):
    """It takes a step after each reading of the checks. `on_change` is called with the objects whose status shows a
    fault that has begun, changed or ended."""

    name = "page_report"
    triggers = frozenset({Trigger.PUBLICATION})

    def __init__(self, record: PageRecord, on_change: Callable[[Set[Key]], None] = lambda keys: None) -> None:
        super().__init__()
        self.lost = LostPages(is_known=False)
        """It is replaced as a whole, so any thread may read it."""
        self.stepped = asyncio.Event()
        """Wakes the loop that sends the alerts."""
        self._record = record
        self._faults = record.faults
        self._ends = FaultEnds(record.faults)
        self._on_change = on_change
        self._rows: Set[SavedFault] = frozenset()
        self._worded_from: tuple[object, ...] = ()
        self._findings: dict[ProblemType, Finding] = {}
        """By the type of their faults."""
        self._failovers: list[Finding] = []
        self._last_warnings: dict[str, Finding] = {}
        """By code. They are kept while their problem is critical, and after its end."""
        self._since: dict[str, float] = {}
        self._silence_ends: dict[str, float] = {}

    async def step(self, now: Now) -> Outcome:
        """Finds where pages fail and what users get, and saves what has changed."""
        await self._record.follow(now)
        state = self._record.published()
        if state.config.documents and state.config is self._record.config:
            stored = await off_loop(lambda: stored_failures_of(state), len(state.config.left_addresses))
            self._faults.note_stored(stored)
            self._faults.settle(now.monotonic)
            self._ends.settle(now.monotonic)
            lost = find_lost_pages(self._faults, state, self.lost, now.monotonic, now.wall)
            ends = {name: min(at, now.monotonic) for name, at in self._silence_ends.items()}
            self._silence_ends = {
                name: at for name, at in ends.items() if self._may_be_over(lost.by_name.get(name, ()), at)
            }
            self._silence_ends |= dict.fromkeys(state.config.silenced_names, inf)
            self._update(state, replace(lost, silenced=frozenset(self._silence_ends)))
        if not self.lost.is_known:  # the saved faults have not been resumed yet
            return Outcome()
        findings = [self._resumed(problem_type, finding) for problem_type, finding in self._findings.items()]
        keys = map(_since_key, findings)
        self._since = {key: self._since.get(key) or self._record.saved_since.pop(key, now.wall) for key in keys}
        self._record.saved_since.clear()
        alerted = {key: since for key, since in self._since.items() if now.wall >= since + PROBLEM_DELAY}
        await self._record.save(self._rows, alerted)
        self.stepped.set()
        return Outcome(findings=[*findings, *self._failovers])

    def _may_be_over(self, pages: Sequence[FailingPage], since: float) -> bool:
        """Whether only requests from before this time show that these pages fail."""
        faults = self._faults
        visits = (visit for page in pages for visit in faults.visits_of_name.get(page.name, ()) if visit.domain)
        has_failed = any(faults.known_at[visit] > since and not faults.is_serving(visit) for visit in visits)
        return bool(pages) and not (has_failed or any(page.is_of_check and page in self.lost.pages for page in pages))

    def as_ended(self, problem: NodeProblem) -> NodeProblem:
        """Any problem of the node, as the alert about its end should tell it. For a fault of a page, only the warning
        has had an alert of its own."""
        if not problem.type.has_alert and (warning := self._last_warnings.get(problem.code)):
            problem = replace(problem, type=warning.type, reason=warning.reason)
        if problem.type is SERVER_CERTIFICATE_EXPIRES and self._faults.has_expired:
            return replace(problem, reason=Reason("closed_by_expiry", cause=problem.reason.without_remedy()))
        is_silenced = any(
            problem_type.code == problem.code and fault.alert
            for (_, problem_type), fault in self._faults.faults.items()
        )
        if self._ends.was_repaired.get(problem.code, True) and not (self.lost.silenced and is_silenced):
            return problem
        return replace(problem, reason=Reason("closed_unrepaired", cause=problem.reason.without_remedy()))

    def _update(self, state: EngineState, lost: LostPages) -> None:
        """Words the faults if they may read differently now. Thousands may be tolerated for good."""
        faults = self._faults
        rows = {SavedFault.of(key[0], fault) for key, fault in (faults.ending | faults.faults).items() if fault.alert}
        changed = {(Address.kind, row.visit.task.address) for row in rows ^ self._rows}
        self._rows = rows
        if lost != self.lost:
            changed |= _objects_of([*lost.pages, *self.lost.pages, *{*lost.all} ^ {*self.lost.all}])
            self.lost = lost
        sizes = len(faults.faults), len(faults.ending), len(faults.results), len(faults.obstacles)
        outdated_count = sum(map(faults.is_outdated, faults.unused_at)) if rows else 0
        inputs = ref(state), sizes, outdated_count
        if changed:
            self._on_change(changed)
        elif inputs == self._worded_from:
            return
        self._worded_from = inputs
        self._findings = {}
        alerted = lost.without_silenced()
        names = faults.visits_of_name.keys() | {visit.name for visit, _ in faults.ending}
        names -= {typed for name in lost.silenced for typed in (name, *typed_names(name, state.config))}
        for problem_type in FAULT_TYPES:
            warning = finding_of(
                problem_type, faults, state.config, None if problem_type is SERVER_CERTIFICATE_EXPIRES else names
            )
            if critical := critical_finding(problem_type, warning, alerted, faults, state.config):
                self._findings[problem_type] = critical
                if warning:
                    self._last_warnings.setdefault(problem_type.code, warning)
            elif warning and warning.subjects != {OF_FAILED_CHECK}:
                self._findings[problem_type] = warning
                self._last_warnings[problem_type.code] = warning
        self._failovers = [*failover_findings(alerted, state), *silenced_findings(lost, state.config)]

    def _resumed(self, problem_type: ProblemType, finding: Finding) -> Finding:
        """A problem that an earlier process has reported causes no second alert, unless it has spread."""
        is_known = all((problem_type, alert) in self._record.resumed_alerts for alert in finding.subjects)
        since: Mapping[str, float] = self._record.saved_since
        return replace(finding, resumed_since=since.get(_since_key(finding)) if is_known else None)


def _since_key(finding: Finding) -> str:
    return f"{finding.type.code}:critical" if finding.type.is_critical else finding.type.code


def _objects_of(pages: Iterable[FailingPage]) -> set[Key]:
    return {key for page in pages for key in ((Address.kind, page.address), (AccessDomain.kind, page.key))}
