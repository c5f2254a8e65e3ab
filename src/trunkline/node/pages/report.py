"""Turns the faults of web sites into problems, and decides for whom and for how long these are critical."""

from __future__ import annotations

from collections.abc import Callable, Iterable, Set
from dataclasses import replace
from weakref import ref

from trunkline.documents.access_domain import AccessDomain
from trunkline.documents.config import Config, Key
from trunkline.documents.pool import Address
from trunkline.health.web.name_faults import FAULT_TYPES, NameFaults
from trunkline.impact.problems.avoided_pages import AvoidedPage
from trunkline.impact.problems.lost_pages import (
    NO_LOST_PAGES,
    LostPage,
    LostPages,
    may_be_lost_still,
    subject_of,
)
from trunkline.impact.problems.server_problems import first_names
from trunkline.node.disk.name_faults_file import SavedFault
from trunkline.node.pages.wording import as_critical, finding_of
from trunkline.node.problems import Finding, NodeProblem
from trunkline.reasons.reason import Reason
from trunkline.results.problem_types import SERVER_CERTIFICATE_EXPIRES, UNEXPECTED_STATUS, WITHOUT_PAGE, ProblemType
from trunkline.snapshot.state import EngineState


class ReportedFaults:
    """`rows` are the faults that have an alert, in the form in which they are saved."""

    def __init__(self, faults: NameFaults, on_change: Callable[[Set[Key]], None]) -> None:
        self._faults = faults
        self.lost = NO_LOST_PAGES
        """It is replaced as a whole, so any thread may read it."""
        self._on_change = on_change
        self.rows: Set[SavedFault] = frozenset()
        self._worded_from: tuple[object, ...] = ()
        self._warnings: dict[ProblemType, Finding] = {}
        self._critical: dict[ProblemType, Finding] = {}
        self._last_lost: dict[ProblemType, list[LostPage]] = {}
        self._hurt_names: dict[ProblemType, set[str]] = {}
        """All names of each critical problem, so that its end has the same leading name as its beginning."""
        self._hurt_teams: dict[ProblemType, set[str | None]] = {}
        """The teams that own the names or addresses of the last lost pages of each type."""

    @property
    def is_known(self) -> bool:
        """False until the first update."""
        return bool(self._worded_from)

    @property
    def findings(self) -> dict[ProblemType, Finding]:
        return self._warnings | self._critical

    def update(self, published: EngineState, lost: LostPages, now: float) -> None:
        """Words the faults if they may read differently now. Thousands may be tolerated for good."""
        faults = self._faults
        config = published.config
        rows = {SavedFault.of(key[0], fault) for key, fault in (faults.ending | faults.faults).items() if fault.alert}
        changed = {(Address.kind, row.visit.task.address) for row in rows ^ self.rows}
        self.rows = rows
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
        warnings = {type_: finding_of(type_, faults, config) for type_ in FAULT_TYPES}
        self._warnings = {type_: finding for type_, finding in warnings.items() if finding}
        critical = {
            type_: self._critical_finding(type_, config, is_doubted=type_ in doubted) for type_ in self._warnings
        }
        self._critical = {type_: finding for type_, finding in critical.items() if finding}

    def _critical_finding(self, problem_type: ProblemType, config: Config, *, is_doubted: bool) -> Finding | None:
        """It stays critical while the other servers are asked, because the fault may have moved to them."""
        warning = self._warnings[problem_type]
        if pages := [page for page in self.lost.pages if page.problem_type is problem_type]:
            self._last_lost[problem_type] = pages
            earlier = self._hurt_names[problem_type] if problem_type in self._critical else set()
            self._hurt_names[problem_type] = earlier.union(page.visit.name for page in pages)
            owned = (config.documents[key] for key in _objects_of(pages))
            self._hurt_teams[problem_type] = set(map(config.team_of, owned))
            return as_critical(warning, pages, self._faults, config)
        former = self._critical.get(problem_type)
        of_type = ((visit, fault) for (visit, type_), fault in self._faults.ending.items() if type_ is problem_type)
        ending = {subject_of(visit, fault.alert) for visit, fault in of_type}
        if former is None or (ending.isdisjoint(former.subjects) and not is_doubted):
            return None
        names = first_names(sorted(self._hurt_names[problem_type]))
        return replace(former, reason=Reason("page_being_confirmed", names=names, cause=warning.reason))

    def for_team(self, problem: NodeProblem, team: str) -> NodeProblem:
        """Any problem of the node, as it concerns a team. The lost page of another team is only a warning."""
        for problem_type, warning in self._warnings.items():
            if problem.type is WITHOUT_PAGE.get(problem_type) and team not in self._hurt_teams[problem_type]:
                return replace(problem, type=warning.type, reason=warning.reason)
        return problem

    def as_ended(self, problem: NodeProblem) -> NodeProblem:
        """Any problem of the node, as the alert about its end should tell it."""
        if problem.type is SERVER_CERTIFICATE_EXPIRES and self._faults.has_expired:
            return replace(problem, reason=Reason("closed_by_expiry", cause=problem.reason))
        faults = self._faults.faults
        lasting = {type_.code for (_, type_), fault in faults.items() if fault.takes_page}
        # A deleted check has shown no repair, if the name's other checks get an unexpected status too.
        visits = (page.visit for page in self._last_lost.get(UNEXPECTED_STATUS, ()))
        unwatched = {visit.name for visit in visits if visit not in self._faults.server_of}
        lasting |= {type_.code for visit, type_ in faults if type_ is UNEXPECTED_STATUS and visit.name in unwatched}
        is_only_left = problem.type.is_critical and problem.code in lasting
        if self._faults.was_repaired.get(problem.code, True) and not is_only_left:
            return problem
        return replace(problem, reason=Reason("closed_unrepaired", cause=problem.reason))


def _objects_of(pages: Iterable[LostPage | AvoidedPage]) -> set[Key]:
    return {key for page in pages for key in ((Address.kind, page.address), (AccessDomain.kind, page.key))}
