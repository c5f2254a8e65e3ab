"""Joins the problems of the other nodes with the list of this node, so that each cause has one row.

Only the problems of the nodes themselves travel: all nodes find the same problems of servers. Alerts and metrics do not
use the joined list, because each node sends and exports its own problems.
"""

from collections import Counter
from collections.abc import Iterable, Iterator, Sequence
from dataclasses import replace

from trunkline.node.cluster import NodeReport
from trunkline.node.problems import PRIMARY_GONE
from trunkline.reasons.reason import Reason, read_reason, several
from trunkline.results import problem_kinds as kinds
from trunkline.results.nodes import MemberProblem
from trunkline.results.problem_types import UNREACHABLE
from trunkline.results.problems import ListedProblem, ProblemList

_UNREACHABLE_ID = f"{UNREACHABLE.kind.name}:{UNREACHABLE.code}"


def with_other_nodes(listed: ProblemList, this_node: NodeReport, others: Sequence[NodeReport]) -> ProblemList:
    """The list of all nodes. `listed` is the list of this node, and `this_node` is what it tells the others."""
    if not others:
        return listed
    own_problems = this_node.problems or ()
    named_ids = {problem.id for problem in own_problems if not problem.shared}
    rows = [row for row in listed.problems if row.id not in named_ids]
    shared_ids = {problem.id for problem in own_problems if problem.shared}
    rows += _named_rows([this_node, *others], known_ids=shared_ids | {row.id for row in rows})
    unreachable = [report for report in others if not report.reachable]
    if unreachable and not any(row.id.partition("@")[0] == _UNREACHABLE_ID for row in rows):
        rows.append(_unreachable_row(unreachable))  # no node has reported it yet
    rows = _with_one_row_for_the_primary(rows)
    rows.sort(key=kinds.rank)
    unknown_nodes = tuple(report.name for report in others if report.problems is None)
    unknown = Reason("problems_of_silent_nodes", nodes=unknown_nodes) if unknown_nodes else None
    return replace(
        listed,
        count=len(rows),
        problems=tuple(rows),
        kinds=Counter(row.kind for row in rows),
        unknown_nodes=unknown_nodes,
        unknown=str(unknown or ""),
        unknown_reason=unknown,
    )


def _named_rows(reports: Iterable[NodeReport], known_ids: set[str]) -> Iterator[ListedProblem]:
    """The problems of nodes, with their names. Nodes have one row if their problem is shared, or has the same text.
    Shared problems with one of the `known_ids` have their rows already."""
    groups: dict[tuple[str, str], dict[str, MemberProblem]] = {}
    for report in reports:
        for problem in report.problems or ():
            if not (problem.shared and problem.id in known_ids):
                group = groups.setdefault((problem.id, "" if problem.shared else problem.summary), {})
                group[report.name] = problem
    used_ids = set(known_ids)
    for group in groups.values():
        names = tuple(sorted(group))
        problem = group[names[0]]
        row_id = f"{problem.id}@{names[0]}" if problem.id in used_ids else problem.id
        used_ids.add(row_id)
        summary = Reason("at_nodes", nodes=names, cause=read_reason(problem.summary_reason, problem.summary))
        details = read_reason(problem.reason, problem.because) if problem.because else None
        since = min(filter(None, (member.since for member in group.values())), default=None)
        row = _kind_of(problem).problem("", summary, details, since=since)
        yield replace(row, id=row_id, nodes=names)


def _kind_of(problem: MemberProblem) -> kinds.Kind:
    """The kind of a problem. One that only a newer release knows is replaced with a general kind."""
    return kinds.BY_NAME.get(problem.kind, kinds.NODE if problem.severity == "critical" else kinds.NOTICE)


def _unreachable_row(unreachable: Sequence[NodeReport]) -> ListedProblem:
    code = "primary_unreachable" if any(report.is_primary for report in unreachable) else "nodes_unreachable"
    names = tuple(report.name for report in unreachable)
    return UNREACHABLE.kind.problem(UNREACHABLE.code, Reason(code, nodes=names))


def _with_one_row_for_the_primary(rows: list[ListedProblem]) -> list[ListedProblem]:
    """While the primary is gone, what the replicas report about their stores becomes the details of its row."""
    cause = next((row for row in rows if "primary_unreachable" in row.summary_reason.codes), None)
    effects = [row for row in rows if row.summary_reason.codes & PRIMARY_GONE]
    if cause is None or not effects:
        return rows
    details = several([row.summary_reason for row in effects])
    since = min(filter(None, (row.since for row in (cause, *effects))), default=None)
    joined = replace(cause, because=str(details), reason=details, since=since)
    return [joined if row is cause else row for row in rows if row not in effects]
