"""What a new IP address of a flattened host takes over from the former ones."""

import pytest

from tests.support import given
from trunkline.health.health_state import ExpectedTask, HealthState
from trunkline.health.observation import Report, Task
from trunkline.health.succession import Known, Succession, Trouble
from trunkline.reasons.reason import text
from trunkline.results.checks import TaskState

FIRST, SECOND, NEW = (Task("cdn", "web", 80, f"192.0.2.{number}") for number in (1, 2, 3))
WELL = Trouble()
DOWN = Trouble(down_at=2, failures=2)


@pytest.mark.parametrize(("failures", "is_down"), [(0, False), (1, False), (2, True)])
def test_a_line_that_is_down_does_not_return_with_a_line_that_is_about_to_be(failures, is_down):
    former = [Known(FIRST, ["mobile"], DOWN), Known(SECOND, ["default"], Trouble(failures=failures))]
    predecessors = Succession(lambda trouble: trouble).follow(former, {NEW: ["mobile", "default"]}, 0)
    assert (predecessors[NEW].state == DOWN) is is_down


@pytest.mark.parametrize(("wider", "expected"), [(WELL, DOWN), (DOWN, WELL)])
def test_a_line_without_ip_addresses_remembers_only_a_failure_of_its_own(wider, expected):
    succession = Succession(lambda trouble: trouble)
    succession.follow([Known(FIRST, ["mobile"], DOWN), Known(SECOND, ["default"], wider)], {SECOND: ["default"]}, 0)
    predecessors = succession.follow([Known(SECOND, ["default"], WELL)], {SECOND: ["default"], NEW: ["mobile"]}, 60)
    assert predecessors[NEW].state == expected


@pytest.mark.parametrize("step", [-28_800, 28_800])
@pytest.mark.parametrize("task", [FIRST, NEW])
def test_remembered_failures_follow_the_clock(task, step):
    now = 100_000
    expected = ExpectedTask(given.voting("here"), lines=("default",))
    health = HealthState()
    health.expect({FIRST: expected}, now)
    health.add_reports([Report(FIRST, "here", TaskState.ALERT, text("refused"), now, now + 9, checked=now)], now)
    health.expect({}, now)
    health.follow_clock(step)
    health.expect({task: expected}, now + step)
    assert health.reports[task]["here"].checked == now + step
