"""The problems that nodes tell each other in their status."""

from collections.abc import Sequence
from dataclasses import replace

from trunkline.node.status.problem_list import ProblemSources, own_problems
from trunkline.reasons.reason import Reason
from trunkline.results import problem_kinds as kinds
from trunkline.results.nodes import Member, MemberProblem
from trunkline.results.problems import ListedProblem

MAX_PROBLEMS = 50
"""The most problems in one status. Each zone can have its own, and a status is sent several times a second."""


class MemberProblems:
    """Describes the problems of this node, and keeps those of the others. Times are monotonic."""

    def __init__(self) -> None:
        self._described: tuple[object, tuple[MemberProblem, ...]] = None, ()
        self._heard: dict[str, tuple[float, tuple[MemberProblem, ...]]] = {}

    def describe(self, sources: ProblemSources) -> tuple[MemberProblem, ...]:
        """The worst problems of this node. The result is reused while they stay the same."""
        inputs = sources.not_ready, sources.node_problems, sources.overloads
        earlier_inputs, problems = self._described
        if inputs != earlier_inputs:
            problems = _worst(sorted(own_problems(sources), key=lambda pair: kinds.rank(pair[0])))
            self._described = inputs, problems
        return problems

    def note(self, member: Member, at: float) -> None:
        """Keeps the problems in a status. That of an unreachable node has none, and replaces nothing."""
        earlier_time, _ = self._heard.get(member.name, (at, ()))
        if member.problems is not None and at >= earlier_time:
            self._heard[member.name] = at, member.problems

    def of(self, name: str, not_before: float) -> tuple[MemberProblem, ...] | None:
        """The problems of another node; None if it has not told them since that time."""
        at, problems = self._heard.get(name, (not_before, None))
        return problems if at >= not_before else None


def _worst(ranked: Sequence[tuple[ListedProblem, bool]]) -> tuple[MemberProblem, ...]:
    """The first problems, and one that stands for all others."""
    problems = [_member_problem(row, shared=shared) for row, shared in ranked[:MAX_PROBLEMS]]
    if left_out := ranked[MAX_PROBLEMS:]:
        worst, _ = left_out[0]
        summary = Reason("more_node_problems", count=len(left_out))
        row = replace(worst, id="more", summary=str(summary), summary_reason=summary, because="", reason=None)
        problems.append(_member_problem(row, shared=True))  # so that a node which lists its own problems omits the row
    return tuple(problems)


def _member_problem(row: ListedProblem, *, shared: bool) -> MemberProblem:
    return MemberProblem(
        id=row.id,
        kind=row.kind,
        severity=row.severity,
        summary=row.summary,
        summary_reason=row.summary_reason.as_json(),
        because=row.because,
        reason=row.reason.as_json() if row.reason else None,
        since=row.since,
        shared=shared,
    )
