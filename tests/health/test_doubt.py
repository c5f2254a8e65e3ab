"""When a server is in doubt."""

from dataclasses import replace

import pytest

from trunkline.health.doubt import Doubts, is_in_doubt
from trunkline.health.observation import Report, Task
from trunkline.health.steadiness import Steadiness
from trunkline.reasons.reason import text
from trunkline.results.checks import TaskState

TASK = Task("server", "web", 80)
NOW = 100.0
EXPIRES = 120.0


def report(checks, **fields):
    """`checks` has a 1 for each failed check and a 0 for each passed one, the newest last."""
    state = TaskState.ALERT if checks.endswith("111") else TaskState.OK
    steadiness = Steadiness(int(f"1{checks}", 2))
    return replace(Report(TASK, "here", state, text(""), 0.0, EXPIRES, steadiness=steadiness), **fields)


@pytest.mark.parametrize(
    ("locations", "expected"),
    [
        ("", False),
        ("000 000 000", False),
        ("001 000 000 000 000", True),
        ("010 010 010", False),
        ("1010 0000 0000", False),
        ("1010 0000", True),
        ("1010 0110 0000", True),
        ("11000000", True),
        ("110000000", False),
        ("01111111 000 000", True),
        ("11111111 000 000", False),
        ("11111111", False),
        ("11111111 001", True),
        ("11111110 11111110 000", True),
    ],
)
def test_the_checks_that_put_a_server_in_doubt(locations, expected):
    assert is_in_doubt([report(checks) for checks in locations.split()], NOW) is expected


@pytest.mark.parametrize(
    ("failures", "expected"),
    [
        (report("011", expires=NOW), False),
        (report("011", unable=True), False),
        (report("11111111", state=TaskState.OK), True),
    ],
    ids=["expired", "cannot check", "not down yet"],
)
def test_the_reports_that_count(failures, expected):
    assert is_in_doubt([failures], NOW) is expected


@pytest.mark.parametrize(
    ("later", "now"),
    [({TASK: {"here": report("001")}}, EXPIRES), ({}, NOW), ({TASK: {"here": report("11111111")}}, NOW)],
    ids=["the location is silent", "the task is removed", "the server is long down"],
)
def test_a_review_ends_the_doubts_that_no_passed_check_ends(later, now):
    doubts = Doubts()
    doubts.note(report("001"), NOW)
    assert doubts.judge({TASK: {"here": report("001")}}, NOW, limit=1) == {"server"}
    assert doubts.by_address == {"server": {TASK}}
    doubts.review()
    assert doubts.judge(later, now, limit=1) == {"server"}
    assert not doubts.by_address


@pytest.mark.parametrize("checks", ["000", "010", "11111111"])
def test_calm_and_dead_servers_cause_no_work(checks):
    doubts = Doubts()
    doubts.note(report(checks), NOW)
    assert not doubts.unjudged
