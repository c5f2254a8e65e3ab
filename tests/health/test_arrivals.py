"""When a node takes the failure of a location that it had not heard for long. The simulation has the other rules."""

import pytest

from trunkline.health.arrivals import Arrivals
from trunkline.health.counting import Deadlines
from trunkline.health.observation import Report, Task
from trunkline.health.steadiness import Steadiness
from trunkline.reasons.reason import text
from trunkline.results.checks import TaskState

DEADLINES = Deadlines(validity=17, interval=5, report_gap=8.5, timeout=2, lag=18.5)


def report(checked, state=TaskState.OK, results=0b101):
    return Report(
        Task("a", "web", 80),
        "far",
        state,
        text(""),
        since=checked,
        expires=checked + DEADLINES.validity,
        checked=checked,
        sequence=checked,
        steadiness=Steadiness(results),
    )


@pytest.mark.parametrize(
    ("failed_checks", "is_taken"),
    [
        pytest.param([], False, id="the down is the first report"),
        pytest.param([100, 105], True, id="the location was heard while it counted"),
        pytest.param([103, 109], True, id="contact counts from the first report"),
        pytest.param([109], False, id="the last check began before the return"),
        pytest.param([90], False, id="contact was lost again"),
    ],
)
def test_failed_checks_begin_no_up_but_show_that_a_location_is_back(failed_checks, is_taken):
    arrivals = Arrivals("ns1")
    known = {"far": report(10, results=0b10)}
    for time in failed_checks:
        assert arrivals.merged(report(time), known, DEADLINES, time) is None
    down = report(110, TaskState.ALERT)
    assert arrivals.merged(down, known, DEADLINES, 110) == ({"far": down} if is_taken else None)
