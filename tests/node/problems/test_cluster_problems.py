"""The list of problems covers all nodes, and has one row for each cause."""

from dataclasses import replace
from typing import Any

import pytest

from trunkline.node.cluster import NodeReport
from trunkline.node.problems import NodeProblem
from trunkline.node.status.cluster_problems import with_other_nodes
from trunkline.node.status.problem_list import ProblemSources, own_problems
from trunkline.reasons.reason import Reason, text
from trunkline.replication.member_problems import MAX_PROBLEMS, MemberProblems
from trunkline.replication.remote_node import MEMBER
from trunkline.results import problem_types as types
from trunkline.results.nodes import Member, NodeRole
from trunkline.results.problems import ProblemList

DISK = NodeProblem(types.STORE_FAILS, text("disk full"), 1.0)
LOCKED = NodeProblem(types.STORE_FAILS, text("locked"), 1.0)
CERTIFICATE = NodeProblem(types.CERTIFICATE_EXPIRES, text("two days left"), 1.0)
SIGN_IN = NodeProblem(types.SIGN_IN, text("provider down"), 1.0)
NO_PRIMARY = NodeProblem(types.STORE_FAILS, Reason("without_store", cause=Reason("node_silent", url="http://ns3")), 1.0)
PRIMARY_GONE = NodeProblem(types.UNREACHABLE, Reason("primary_unreachable", nodes=("ns3",)), 2.0)

MEMBER_NS2 = Member("ns2", NodeRole.REPLICA, "1", 1, 1, heard=1.0, reachable=True)


def sources(*problems: NodeProblem) -> ProblemSources:
    unused: Any = None
    return ProblemSources(unused, unused, None, problems, (), {})


def report(name: str, *problems: NodeProblem) -> NodeReport:
    """The problems of a node, after their way through JSON."""
    status = replace(MEMBER_NS2, problems=MemberProblems().describe(sources(*problems)))
    return NodeReport(name, MEMBER.validate_json(MEMBER.dump_json(status)).problems)


def list_at_ns1(own: list[NodeProblem], *others: NodeReport) -> ProblemList:
    rows = tuple(row for row, _ in own_problems(sources(*own)))
    listed = with_other_nodes(ProblemList(len(rows), rows), report("ns1", *own), others)
    assert len({row.id for row in listed.problems}) == listed.count
    return listed


@pytest.mark.parametrize(
    ("ns1", "ns2", "ns3", "summaries"),
    [
        ([], [], [], []),
        ([CERTIFICATE], [DISK], [], ["at ns2: disk full", "at ns1: two days left"]),
        ([DISK], [DISK], [LOCKED], ["at ns1, ns2: disk full", "at ns3: locked"]),
        ([SIGN_IN], [SIGN_IN], [replace(SIGN_IN, reason=text("other words"))], ["provider down"]),
        ([], [SIGN_IN], [replace(SIGN_IN, reason=text("other words"))], ["at ns2, ns3: provider down"]),
    ],
)
def test_each_problem_has_one_row_with_its_nodes(
    ns1: list[NodeProblem], ns2: list[NodeProblem], ns3: list[NodeProblem], summaries: list[str]
) -> None:
    listed = list_at_ns1(ns1, report("ns2", *ns2), report("ns3", *ns3))
    assert ([row.summary for row in listed.problems], listed.unknown) == (summaries, "")


@pytest.mark.parametrize("ns2", [report("ns2", NO_PRIMARY, PRIMARY_GONE), NodeReport("ns2", None)])
def test_a_lost_primary_is_one_row(ns2: NodeReport) -> None:
    listed = list_at_ns1([NO_PRIMARY], ns2, NodeReport("ns3", None, reachable=False, is_primary=True))
    (row,) = listed.problems
    assert "node ns3 cannot be reached" in row.summary
    assert "writes are refused" in row.because
    assert listed.unknown.endswith("ns3 are unknown, because no status arrives")


def test_a_problem_of_a_newer_release_keeps_its_text_and_severity() -> None:
    (known,) = report("ns2", DISK).problems or ()
    newer = replace(known, kind="new_kind", summary_reason={"code": "new_code"})
    (row,) = list_at_ns1([], NodeReport("ns2", (newer,))).problems
    assert (row.kind, row.severity, row.summary) == ("node", "critical", "at ns2: disk full")


def test_a_status_has_the_worst_problems_and_counts_the_others() -> None:
    zones = [NodeProblem(types.DELEGATION_FAULTY, text("glue"), 1.0, zone=f"z{n}") for n in range(MAX_PROBLEMS + 6)]
    rows = list_at_ns1([], report("ns2", *zones, DISK)).problems
    assert (len(rows), rows[0].summary) == (MAX_PROBLEMS + 1, "at ns2: disk full")
    assert rows[-1].summary.startswith("at ns2: 7 more problems")


def test_problems_survive_a_relay_that_drops_them_until_they_are_old() -> None:
    known = MemberProblems()
    problems = report("ns2", DISK).problems
    known.note(replace(MEMBER_NS2, problems=problems), at=10.0)
    known.note(MEMBER_NS2, at=11.0)
    known.note(replace(MEMBER_NS2, problems=()), at=9.0)
    assert (known.of("ns2", not_before=5.0), known.of("ns2", not_before=12.0)) == (problems, None)
