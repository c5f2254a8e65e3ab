"""For how long a node that is behind lets a verdict wait for further locations."""

from dataclasses import replace
from math import inf

import pytest

from trunkline.documents.monitors.monitor import Monitor
from trunkline.health.observation import Report, Task
from trunkline.health.settling import settles_at
from trunkline.health.steadiness import UNMEASURED, Grade, Steadiness
from trunkline.health.verdict import UNKNOWN, Verdict
from trunkline.reasons.reason import text
from trunkline.results.checks import TaskState

TIMING = {"interval": 5, "timeout": 2, "evaluation_count": 3, "retry_interval": 1}
MONITOR = Monitor.model_validate({"name": "web", "protocol": "http", **TIMING})
DOWN = Verdict(TaskState.ALERT)
DOWN_FOR_ONE_LINE = Verdict(TaskState.OK, lines=(("cn_mobile", DOWN),))


def report(state, checked, steadiness, since=0):
    return Report(Task("a", "web", 80), "", state, text(""), since, inf, checked=checked, steadiness=steadiness)


def down(first_failed):
    return report(TaskState.ALERT, 106, Steadiness(0b10111, first_failed=first_failed))


def counting(first_failed):
    return report(TaskState.OK, 106, Steadiness(0b101, first_failed=first_failed))


def passed(at):
    return report(TaskState.OK, at, Steadiness(0b10))


CASES = {
    "the others still count": ([down(100), counting(101), counting(104)], 110.25),
    "another has not checked since": ([down(100), passed(99)], 106.25),
    "all have finished": ([down(100), down(100)], -inf),
    "only some paths are broken": ([down(100), counting(101), passed(102)], -inf),
    "a second failure follows": ([down(100), counting(106)], -inf),
    "the server is back": ([passed(100), passed(101)], -inf),
    "a location was down all along": ([down(20), counting(104)], -inf),
    "an agent does not state its checks": ([down(100), report(TaskState.OK, 104, UNMEASURED)], -inf),
}


@pytest.mark.parametrize("case", CASES)
def test_a_verdict_waits_only_for_one_common_failure(case):
    reports, until = CASES[case]
    assert settles_at(DOWN_FOR_ONE_LINE, UNKNOWN, reports, MONITOR, {}) == until


@pytest.mark.parametrize(("heard", "until"), [(107, 110.25), (110, 111), (112, 111.5)])
def test_a_location_that_is_still_heard_gets_a_second_to_deliver_its_last_report(heard, until):
    assert settles_at(DOWN_FOR_ONE_LINE, UNKNOWN, [down(100), counting(104)], MONITOR, {"": heard}) == until


def test_a_location_that_cannot_check_gets_no_further_second():
    reports = [down(100), replace(counting(104), unable=True)]
    assert settles_at(DOWN_FOR_ONE_LINE, UNKNOWN, reports, MONITOR, {"": 112}) == 110.25


def back(at, grade=Grade.STEADY):
    return report(TaskState.OK, at, Steadiness(0b11110, grade=grade), since=at)


def still_down(checked, since=150):
    return report(TaskState.ALERT, checked, Steadiness(0b1111, first_failed=since - 6), since)


RETURNS = {
    "the others have not checked since": ([back(200), still_down(197), still_down(199)], 204.5),
    "a check began before the return, and ended after it": ([back(200), still_down(201)], 205.5),
    "the first return counts": ([back(200), back(203), still_down(202.5)], -inf),
    "a later check has failed": ([back(200), still_down(203)], -inf),
    "the other location is lost": ([back(200), still_down(190)], 195.5),
    "only one path was broken": ([passed(200), still_down(199)], -inf),
    "the failure is new": ([back(200), still_down(199), still_down(201, since=201)], -inf),
    "the server is half dead": ([back(200, Grade.UNSTEADY), still_down(199)], -inf),
}


@pytest.mark.parametrize("case", RETURNS)
def test_a_return_waits_only_for_the_next_check_of_each_location(case):
    reports, until = RETURNS[case]
    assert settles_at(DOWN_FOR_ONE_LINE, UNKNOWN, reports, MONITOR, {}) == until


@pytest.mark.parametrize(
    ("published", "until"),
    [(UNKNOWN, -inf), (DOWN_FOR_ONE_LINE, -inf), (replace(DOWN, responding=UNKNOWN), -inf), (DOWN, 114)],
)
def test_a_task_that_is_down_for_all_waits_only_if_nothing_but_its_reason_is_new(published, until):
    verdict = replace(DOWN, reason=text("at more locations"))
    assert settles_at(verdict, published, [down(100), down(100), counting(104)], MONITOR, {}) == until
