"""An internal error in the description of one problem costs only that description, and is reported."""

from dataclasses import replace

import pytest

from tests.support import given
from tests.support.checked_reasons import unchecked_reason
from tests.support.in_process_node import DOWN, UP, NodeHarness, two_names
from tests.support.waiting import wait_until
from trunkline.api.errors import AccessLog
from trunkline.api.metrics import Metrics
from trunkline.console.i18n import Translator
from trunkline.console.problem_panel import _heading
from trunkline.control.problems import ProblemReader
from trunkline.node.loops.loop import Trigger
from trunkline.node.problems import Finding
from trunkline.node.status.problem_list import own_problems
from trunkline.reasons.reason import text
from trunkline.replication.members import Members
from trunkline.results.problem_types import WORKERS_LOST

pytestmark = pytest.mark.anyio

STEPS = {
    "an outage": ("impact.problems.server_problems._Rows.of_outage", {"outage"}),
    "a drain": ("impact.problems.server_problems._Rows.of_problems", {"drain"}),
    "the row of an incident": ("impact.problems.server_problems._Rows.joined", set()),
    "what the checks prove": ("node.status.problem_list.proofs_of", set()),
    "the headline": ("node.status.problem_list.headline", set()),
    "a grid": ("impact.problems.grid.GridMaker.grid", set()),
}
"""A function, and the kinds of the problems that have no description without it."""


def broken(*arguments):
    raise KeyError("planted")


def reported(node):
    node.loops.wake(Trigger.PUBLICATION)
    return "".join(problem.message for problem in node.problems.present if problem.code == "reporting_fails")


def undescribed_kinds(problems):
    return {problem.kind for problem in problems if problem.summary_reason.code == "problem_undescribed"}


@pytest.mark.parametrize(("function", "undescribed"), STEPS.values(), ids=STEPS)
async def test_status_home_and_metrics_keep_all_problems(tmp_path, monkeypatch, capsys, function, undescribed):
    monkeypatch.setattr(f"trunkline.{function}", broken)
    harness = NodeHarness(tmp_path)
    node = harness.node
    harness.prober.set_result("192.0.2.1", UP)
    harness.prober.set_result("192.0.2.2", DOWN)
    await harness.put(*two_names(), given.address("spare", "192.0.2.3"), given.override("spare", "drain"))
    async with harness.running():
        await harness.first_checks()
        listed = await ProblemReader().problems(node, 10, grids=10)
        assert (listed.kinds["outage"], listed.kinds["drain"]) == (1, 1)
        assert undescribed_kinds(listed.problems) == undescribed
        assert all(_heading(Translator(), problem) for problem in listed.problems)
        metrics = Metrics(node, Members(node), AccessLog()).text().decode()
        assert 'trunkline_problems{kind="outage",severity="critical"} 1' in metrics
        await wait_until(lambda: "the part problem_list has an internal error: KeyError" in reported(node))
        assert capsys.readouterr().out.count("internal error in problem_list;") == 1

        monkeypatch.undo()
        monkeypatch.setattr("trunkline.runtime.observers.CALM_TIME", 0.0)
        assert not undescribed_kinds((await ProblemReader().problems(node, 10, grids=10)).problems)
        await wait_until(lambda: not reported(node))


async def test_a_problem_of_the_node_keeps_its_kind_also_for_other_nodes(tmp_path):
    harness = NodeHarness(tmp_path)
    node = harness.node
    await harness.put(given.zone("example.com"))
    async with harness.running():
        await harness.first_checks()
        node.problems.replace("a test", [Finding(WORKERS_LOST, text("lost"))])
        (problem,) = node.problems.present
        sources = replace(node.problem_sources, node_problems=[replace(problem, reason=unchecked_reason("cause_is"))])
        assert undescribed_kinds(node.problem_lister.list(sources).problems) == {WORKERS_LOST.kind.name}
        assert undescribed_kinds(row for row, _ in own_problems(sources)) == {WORKERS_LOST.kind.name}
        await wait_until(lambda: "the part problem_list has an internal error" in reported(node))
