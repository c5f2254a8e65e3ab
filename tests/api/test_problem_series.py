"""The series of problems are few, however many problems there are."""

from dataclasses import replace

from tests.support import given
from trunkline.api.problem_series import MAX_OF_KIND, Labels, problem_series
from trunkline.node.status.problem_list import ProblemSources
from trunkline.reasons.reason import text
from trunkline.results.problem_kinds import DRAIN, OUTAGE


def test_further_problems_of_a_kind_share_one_series() -> None:
    config = given.tutorial_config()
    sources = ProblemSources(given.state(config), config, None, (), (), {})
    rows = [
        replace(kind.problem(str(number), text("down"), examples=[f"n{number}.example.com/A"]), name_count=1)
        for kind in (OUTAGE, DRAIN)
        for number in range(1000)
    ]
    named = {Labels("outage", "critical", name=f"n{number}.example.com"): 1 for number in range(MAX_OF_KIND)}
    assert problem_series(rows, sources) == named | {Labels("outage", "critical"): 1000 - MAX_OF_KIND}
