"""The current problems of this node, for its status, `/readyz`, alerts and the list of all problems."""

import time
from collections.abc import Callable, Collection, Mapping
from dataclasses import dataclass, field, replace
from math import inf

from trunkline.reasons.reason import Reason
from trunkline.results.problem_types import ProblemType
from trunkline.runtime.logs import log

PRIMARY_GONE = frozenset({"node_silent", "node_unreachable", "node_without_authority"})
"""The reason codes with which a replica reports that it cannot reach the primary. Such problems cause no alert of their
own, because one node already sends an alert that the primary is gone."""

Objects = Mapping[str, Collection[str]]
"""The keys of the objects that a problem is about, by kind. Their teams are alerted too."""


@dataclass(frozen=True, slots=True)
class NodeProblem:
    """A part of the node that does not work. `since` is when the problem began, in seconds since the epoch.

    `reason` says what is broken, why, and what still works.
    """

    type: ProblemType
    reason: Reason
    since: float
    is_resumed: bool = False
    """Whether an earlier process has found the problem, and has sent its alert."""
    zone: str = ""
    """The zone, if each zone has its own problem of this type."""
    objects: Objects = field(default_factory=dict, compare=False)
    failing: Collection[str] = field(default=(), compare=False)
    """The addresses whose incident the problem belongs to."""

    @property
    def code(self) -> str:
        """Identifies the problem, such as "store" or "delegation_broken:example.com"."""
        return _code(self.type, self.zone)

    @property
    def message(self) -> str:
        """The reason as a sentence."""
        return str(self.reason)


@dataclass(frozen=True, slots=True)
class Finding:
    """A problem as a loop finds it. For `subjects`, see `Problems.note_about`."""

    type: ProblemType
    reason: Reason
    subjects: Collection[str] = ()
    resumed_since: float | None = None
    """When the problem began, if an earlier process has found it and has sent its alert."""
    zone: str = ""
    """The zone, if each zone has its own problem of this type."""
    objects: Objects = field(default_factory=dict, compare=False)
    failing: Collection[str] = field(default=(), compare=False)
    """The addresses whose incident the problem belongs to."""
    began: float = field(default=inf, compare=False)
    """The time of its first sign, if that was before it was found."""


class Problems:
    """The current problems, one for each code. Use it only in the event loop's thread.

    `changed` is called with True when a problem begins, spreads or changes its type, and with False when it ends.
    `updated` is called when only the reason of a problem has changed.
    """

    def __init__(
        self,
        changed: Callable[[NodeProblem, bool], None] = lambda problem, exists: None,
        updated: Callable[[], None] = lambda: None,
    ) -> None:
        self._changed = changed
        self._updated = updated
        self._known: dict[str, NodeProblem] = {}
        self._subjects: dict[str, set[str]] = {}
        self._codes_by_source: dict[str, set[str]] = {}

    @property
    def present(self) -> tuple[NodeProblem, ...]:
        """All current problems, the oldest first."""
        return tuple(self._known.values())

    def report(self, problem_type: ProblemType, reason: Reason, *, zone: str = "", log_update: bool = True) -> None:
        """Adds a problem, or updates its reason. An update is logged unless `log_update` is False."""
        code = _code(problem_type, zone)
        existing = self._known.get(code)
        if existing and existing.reason == reason and existing.type is problem_type:
            return
        problem = NodeProblem(problem_type, reason, existing.since if existing else time.time(), zone=zone)
        self._known[code] = problem
        is_new = existing is None or existing.type is not problem_type
        if is_new or log_update:
            _log_problem(problem_type, str(reason))
        if is_new:
            self._changed(problem, True)
        else:
            self._updated()

    def note(self, problem_type: ProblemType, reason: Reason | None) -> None:
        """Reports a problem. If `reason` is None, ends the problem instead."""
        if reason:
            self.report(problem_type, reason)
        else:
            self.clear(problem_type)

    def note_about(self, problem_type: ProblemType, subjects: Collection[str], reason: Reason, zone: str = "") -> None:
        """Reports a problem of some `subjects`, such as addresses or locations. Without subjects, ends the problem.

        Each time the problem spreads to a new subject, it is logged and causes an alert again. Otherwise a problem that
        operators tolerate for one subject would hide the same problem for others.
        """
        code = _code(problem_type, zone)
        if not subjects:
            self._end(code)
            return
        known_subjects = self._subjects.setdefault(code, set())
        has_same_type = code in self._known and self._known[code].type is problem_type
        has_spread = has_same_type and bool(known_subjects) and not known_subjects.issuperset(subjects)
        known_subjects.update(subjects)
        self.report(problem_type, reason, zone=zone, log_update=has_spread)
        if has_spread:
            self._changed(self._known[code], True)

    def replace(self, source: str, findings: Collection[Finding]) -> None:
        """Reports these findings of a source, and ends the problems that the source reported before but not now."""
        codes = {_code(finding.type, finding.zone) for finding in findings}
        for code in self._codes_by_source.get(source, set()) - codes:
            self._end(code)
        self._codes_by_source[source] = codes
        for finding in findings:
            code = _code(finding.type, finding.zone)
            if finding.resumed_since is not None and code not in self._known:
                self._resume(finding, finding.resumed_since)
            elif finding.subjects:
                self.note_about(finding.type, finding.subjects, finding.reason, finding.zone)
            else:
                self.report(finding.type, finding.reason, zone=finding.zone)
            known = self._known[code]
            since = min(known.since, finding.began)
            if (known.since, known.objects, known.failing) != (since, finding.objects, finding.failing):
                self._known[code] = replace(known, since=since, objects=finding.objects, failing=finding.failing)

    def _resume(self, finding: Finding, since: float) -> None:
        problem = NodeProblem(finding.type, finding.reason, since, is_resumed=True, zone=finding.zone)
        self._known[problem.code] = problem
        self._subjects[problem.code] = set(finding.subjects)
        _log_problem(finding.type, f"as before the start: {problem.message}")
        self._changed(problem, True)

    def clear(self, problem_type: ProblemType) -> None:
        """Removes the problem with the code of this type, if it exists."""
        self._end(problem_type.code)

    def _end(self, code: str) -> None:
        self._subjects.pop(code, None)
        if problem := self._known.pop(code, None):
            log.info(f"over: {problem.message}")
            self._changed(problem, False)


def _log_problem(problem_type: ProblemType, message: str) -> None:
    write = log.error if problem_type.is_critical else log.warning
    write(message)


def _code(problem_type: ProblemType, zone: str) -> str:
    return f"{problem_type.code}:{zone}" if zone else problem_type.code
