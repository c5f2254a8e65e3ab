"""The grade unsteady, from the checks of one location to the answers. `tests/simulation` has whole stories."""

import pytest

from tests.support import given
from trunkline.checks.agent_protocol import CheckReport, previous_tallies
from trunkline.health.observation import Observation, Report, Task
from trunkline.health.steadiness import UNMEASURED, Comparison, Grade
from trunkline.health.tally import Rules, Tally
from trunkline.node.disk.saved_state import SavedState, rows_of, state_of
from trunkline.reasons.reason import text
from trunkline.results.checks import TaskState

TASK = Task("a", "web", 80)
AVOIDING = Rules(3, avoids_unsteady=True)
HALF_DEAD = "+" + "-+" * 7


def after(checks, rules=AVOIDING, *, has_better=True):
    """One check a second: + passes, - fails, and ? says nothing."""
    tally = Tally()
    for at, check in enumerate(checks, 1000):
        if check == "?":
            tally = tally.interrupted(text("cut off"))
        else:
            tally = tally.add(Observation(check == "+", text(check)), rules, at, has_better=has_better)
    return tally


def report_of(checks, place="here", **options):
    tally = after(checks, **options)
    return Report(TASK, place, tally.state, tally.reason, tally.since, 9999, checked=1200, steadiness=tally.steadiness)


@pytest.mark.parametrize(
    ("checks", "state", "grade"),
    [
        ("+" + "-" * 500, "alert", "steady"),
        ("+" + "-" * 500 + "+", "ok", "steady"),
        ("+" + ("-" + "+" * 9) * 50, "ok", "steady"),
        ("+-+-+", "ok", "shaky"),
        (HALF_DEAD, "ok", "unsteady"),
        ("+" + "-++" * 8, "ok", "unsteady"),
        ("+---" + "+" * 100 + "---+", "ok", "unsteady"),
        ("+---" + "+" * 130 + "---+", "ok", "steady"),
        ("+" + "--?+" * 20, "ok", "steady"),
        ("+-+-+?+", "ok", "shaky"),
        (HALF_DEAD + "?+", "ok", "unsteady"),
        (HALF_DEAD + "-" * 15, "ok", "unsteady"),
        (HALF_DEAD + "-" * 16, "alert", "unsteady"),
        (HALF_DEAD + "+" * 119, "ok", "unsteady"),
        (HALF_DEAD + "+" * 120, "ok", "steady"),
        (HALF_DEAD + "+" * 10 + "-" + "+" * 109, "ok", "steady"),
    ],
)
def test_the_grade_follows_from_the_checks(checks, state, grade):
    tally = after(checks)
    assert (tally.state, tally.steadiness.grade) == (state, grade)


@pytest.mark.parametrize(
    ("checks", "state", "grade"),
    [
        ("+---", "alert", "steady"),
        ("+-+---", "alert", "shaky"),
        ("+-+-+---", "ok", "shaky"),
        (HALF_DEAD, "ok", "alike"),
        ("+-+-+" + "-" * 16, "alert", "shaky"),
    ],
)
def test_among_equally_bad_servers_only_a_clean_death_is_quick(checks, state, grade):
    tally = after(checks, has_better=False)
    assert (tally.state, tally.steadiness.grade) == (state, grade)


@pytest.mark.parametrize("has_better", [True, False])
def test_without_the_field_failures_are_measured_but_change_nothing(has_better):
    tally = after(HALF_DEAD + "---", Rules(3), has_better=has_better)
    assert (tally.state, tally.steadiness.failed, tally.steadiness.checks) == (TaskState.ALERT, 10, 18)
    assert given.voting("here").verdict([report_of(HALF_DEAD, rules=Rules(3))], 1200).state is TaskState.OK


def test_the_share_is_that_of_the_last_forty_checks():
    assert after("-" * 30 + "+" * 30).steadiness.failed_share == 0.25
    assert Tally().steadiness.failed_share is None


@pytest.mark.parametrize(
    ("others", "has_better", "lacks_proof"),
    [
        ([], True, True),
        (["+-"], True, True),
        (["+-+-"], False, True),
        (["+-+-", "+" * 22], False, True),
        (["+-+-", "+" * 24], True, False),
        (["+-+-", "+" * 12, "+" * 12], True, False),
        (["+-+-", "+" * 24, "+-"], False, True),
    ],
)
def test_a_server_is_compared_with_the_others(others, has_better, lacks_proof):
    comparison = Comparison()
    histories = [("long ago", "+-+-", 1), ("a", "+" * 30 + "-+-", 10)]
    for server, checks, at in histories + [(str(number), checks, 11) for number, checks in enumerate(others)]:
        for count in range(len(checks)):
            comparison.note(server, after(checks[:count]).steadiness, after(checks[: count + 1]).steadiness, at)
    assert comparison.has_better("a", since=5, has_passed=False) == has_better
    assert comparison.awaits(UNMEASURED, since=5) == lacks_proof


@pytest.mark.parametrize(("later", "goes_too"), [("", False), ("+", False), ("-", True), ("-+", True)])
def test_a_server_that_passes_goes_with_another_only_if_that_has_failed_since_the_proof(later, goes_too):
    comparison = Comparison()
    for server, checks, known in [("bad", HALF_DEAD, 0), ("good", "+" * 24, 0), ("bad", HALF_DEAD + later, 15)]:
        for count in range(known, len(checks)):
            before, now = (after(checks[:end], has_better=False).steadiness for end in (count, count + 1))
            comparison.note(server, before, now, 10)
    has_better = comparison.has_better("other", since=5, has_passed=True)
    tally = after(HALF_DEAD, has_better=False).add(Observation(True, text("+")), AVOIDING, 1015, has_better=has_better)
    assert tally.steadiness.grade == ("unsteady" if goes_too else "alike")


@pytest.mark.parametrize(
    ("locations", "verdict"),
    [
        ([HALF_DEAD], "unsteady"),
        ([HALF_DEAD, "+", "+"], "up"),
        ([HALF_DEAD, HALF_DEAD, "+"], "unsteady"),
        ([HALF_DEAD, "---", "+"], "unsteady"),
        ([HALF_DEAD, "+-+-+-", "+"], "unsteady"),
        (["+-+-+-", "+-+-+-", "+"], "up"),
        ([HALF_DEAD, "---", "---"], "down"),
    ],
)
def test_locations_vote_on_it(locations, verdict):
    reports = [report_of(checks, str(number)) for number, checks in enumerate(locations)]
    voting = given.voting(*(report.place for report in reports), avoids_unsteady=True)
    result = voting.verdict(reports, 1200)
    assert {("ok", False): "up", ("alert", True): "unsteady", ("alert", False): "down"}[
        result.state, result.unsteady
    ] == verdict


def test_a_server_that_is_dead_for_one_line_and_unsteady_for_the_other_is_a_last_resort():
    lines = tuple((line, frozenset([line])) for line in ("mobile", "telecom"))
    voting = given.voting("mobile", "telecom", lines=lines, avoids_unsteady=True)
    assert voting.verdict([report_of("---", "mobile"), report_of(HALF_DEAD, "telecom")], 1200).unsteady


def test_a_clock_that_was_set_back_does_not_prolong_the_hold():
    tally = after(HALF_DEAD).shifted(3600)
    for at in range(1020, 1141):
        tally = tally.add(Observation(True, text("+")), AVOIDING, at)
    assert tally.steadiness.grade is Grade.STEADY


def test_it_outlasts_messages_and_restarts():
    report = report_of(HALF_DEAD)
    assert report.steadiness.grade is Grade.UNSTEADY
    message = CheckReport.of(report, "192.0.2.1", 1200).model_dump(mode="json")
    assert CheckReport.model_validate(message).report("here", 1200, 20).steadiness == report.steadiness
    (tally,) = previous_tallies({"reports": [message]}, 1200).values()
    assert tally.steadiness == report.steadiness
    restored = state_of(rows_of(SavedState(1, {(TASK, "192.0.2.1"): tally}, (report,))))
    assert [one.steadiness for one in (*restored.tallies.values(), *restored.reports)] == [report.steadiness] * 2
