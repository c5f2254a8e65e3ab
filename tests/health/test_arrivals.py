"""When a node takes the report of a location that it had not heard for long. The simulation has the other rules."""

from dataclasses import replace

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


@pytest.mark.parametrize(
    ("up_since", "checked", "now", "is_taken"),
    [
        pytest.param(1, 1005, 1012, True, id="the up still counts"),
        pytest.param(1, 1005, 1020, False, id="a pass from before the failure"),
        pytest.param(1, 1020, 1020, True, id="a pass from after the failure"),
        pytest.param(23, 1027, 1027, False, id="an earlier pass was stuck"),
        pytest.param(23, 1037, 1037, True, id="a later pass was stuck"),
        pytest.param(1027, 1027, 1027, True, id="a new up is no delay"),
        pytest.param(131, 1135, 1135, True, id="a very long delay is not believed"),
    ],
)
def test_a_pass_from_before_the_failure_at_another_location_begins_no_up(up_since, checked, now, is_taken):
    known = {
        "far": replace(report(1000, results=0b10), since=1),
        "ns1": replace(report(now, TaskState.ALERT), place="ns1", since=1010),
    }
    passed = replace(report(checked, results=0b100), since=up_since)
    assert Arrivals("ns1").merged(passed, known, DEADLINES, now) == (known | {"far": passed} if is_taken else None)


@pytest.mark.parametrize(
    ("last_check", "checked", "is_taken"),
    [
        pytest.param(980, 1008, False, id="the down is from before a restart"),
        pytest.param(980, 1011, True, id="the pass follows the failure"),
        pytest.param(1005, 1009.9, True, id="nodes in contact must agree, whichever report they get first"),
    ],
)
def test_a_pass_from_before_a_failure_does_not_replace_the_down_of_a_lost_location(last_check, checked, is_taken):
    known = {
        "far": replace(report(last_check, TaskState.ALERT), since=970),
        "ns1": replace(report(1010, TaskState.ALERT), place="ns1", since=1010),
    }
    passed = replace(report(checked, results=0b110), since=checked)
    assert Arrivals("ns1").merged(passed, known, DEADLINES, 1011) == (known | {"far": passed} if is_taken else None)
