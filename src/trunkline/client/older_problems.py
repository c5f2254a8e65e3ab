"""Builds a simple list of problems for a node of an older release, which has no route for such a list."""

from __future__ import annotations

from collections import Counter

from trunkline.reasons.reason import Reason
from trunkline.results import problem_kinds as kinds
from trunkline.results.answers import Incident, Incidents
from trunkline.results.problem_kinds import Kind
from trunkline.results.problem_types import CERTIFICATE_EXPIRES, TYPES
from trunkline.results.problems import ListedProblem, ProblemList
from trunkline.results.status import NodeStatus, ProblemStatus


def problems_of_older_node(status: NodeStatus, incidents: Incidents) -> ProblemList:
    """One row for each incident and each node problem, without a headline."""
    problems = [*map(_row, incidents.incidents)]
    for problem in status.problems:
        kind = _kind_of_node_problem(problem)
        problems.append(kind.problem(problem.code, problem.reason, since=problem.since))
    if status.held_reason:
        problems.append(kinds.NODE.problem("brake", Reason("brake_holds", cause=status.held_reason)))
    if not status.ready:
        problems.append(kinds.ANSWERING.problem("not_ready", Reason("not_answering", cause=status.reason)))
    problems.sort(key=kinds.rank)
    count = len(problems) + incidents.count - len(incidents.incidents)
    return ProblemList(count, tuple(problems), Counter(problem.kind for problem in problems))


def _kind_of_node_problem(problem: ProblemStatus) -> Kind:
    """The kind for the code that the node has sent. Unknown codes have the kind `node`."""
    if problem.reason.code == "certificate_ends":  # two types have the code "certificate"
        return CERTIFICATE_EXPIRES.kind
    code = problem.code.partition(":")[0]
    return next((problem_type.kind for problem_type in TYPES if problem_type.code == code), kinds.NODE)


def _row(incident: Incident) -> ListedProblem:
    summary = Reason("incident", name=incident.name, cause=incident.reason, effect=incident.effect_reason)
    return _kind_of(incident).problem(
        incident.name,
        summary,
        since=incident.since,
        addresses=[incident.name] if incident.kind == "address" else [],
        overridden="set_by_hand" in incident.reason.codes,
        access_domains=incident.access_domains,
        examples=incident.examples,
    )


def _kind_of(incident: Incident) -> Kind:
    if incident.unavailable:
        return kinds.OUTAGE
    if incident.state in ("drain", "forced_down"):
        return kinds.DRAIN
    if not incident.access_domains:
        return kinds.SPARE
    return kinds.FAILING_SERVER if incident.state in ("degraded", "held") else kinds.FAILOVER
