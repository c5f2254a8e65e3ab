"""Locations whose checks say nothing about the servers."""

import pytest

from tests.support.given import config, voting
from trunkline.health.blind_spots import MIN_UNREACHED, find_blind_spots
from trunkline.health.health_state import ExpectedTask
from trunkline.health.observation import Report, Task
from trunkline.reasons.reason import text
from trunkline.results.checks import TaskState


@pytest.mark.parametrize(
    ("state", "cut_off"), [(TaskState.ALERT, ["far"]), (TaskState.NO_DATA, []), (TaskState.OK, [])]
)
def test_a_location_is_cut_off_only_if_its_checks_fail(state: TaskState, cut_off: list[str]) -> None:
    states = {"near": TaskState.OK, "far": state}
    tasks = [Task(f"server-{number}", "web", 80) for number in range(MIN_UNREACHED)]
    reports = {
        task: {location: Report(task, location, states[location], text(""), since=0, expires=9) for location in states}
        for task in tasks
    }
    expected = dict.fromkeys(tasks, ExpectedTask(voting(*states)))
    assert list(find_blind_spots(expected, reports, config(), now=1).cut_off) == cut_off
