"""The grade unsteady, from the checks of one location to the answers. `tests/simulation` has whole stories."""

from dataclasses import replace

import pytest

from tests.support import given
from trunkline.checks.agent_protocol import CheckReport, previous_tallies
from trunkline.health.observation import Observation, Report, Task
from trunkline.health.status import Rank
from trunkline.health.steadiness import Grade
from trunkline.health.tally import Rules, Tally
from trunkline.node.answers.saved_state import SavedState, rows_of, state_of
from trunkline.reasons.reason import Reason, text

TASK = Task("a", "web", 80)
RULES = Rules(3)
HALF_DEAD = "+" + "-+" * 7


def after(checks, rules=RULES):
    """One check a second: + passes, - fails, and ? says nothing."""
    tally = Tally()
    for at, check in enumerate(checks, 1000):
        if check == "?":
            tally = tally.interrupted(text("cut off"))
        else:
            tally = tally.add(Observation(check == "+", text(check)), rules, at)
    return tally


def report_of(checks, place="here", **options):
    tally = after(checks, **options)
    return Report(TASK, place, tally.state, tally.reason, tally.since, 9999, checked=1200, steadiness=tally.steadiness)


@pytest.mark.parametrize(
    ("checks", "state", "grade"),
    [
        ("+" + "-" * 500, "alert", "steady"),
        ("+" + "-" * 500 + "+", "ok", "steady"),
        ("+" + ("-" + "+" * 11) * 50, "ok", "steady"),
        ("+-+-+-+", "ok", "shaky"),
        (HALF_DEAD, "ok", "unsteady"),
        ("+" + "-++" * 8, "ok", "unsteady"),
        ("+-----" + "+" * 9 + "-----+", "ok", "unsteady"),
        ("+-----" + "+" * 10 + "-----+", "ok", "shaky"),
        ("+" + ("-----" + "+" * 12) * 3, "ok", "unsteady"),
        ("+" + "--?+" * 20, "ok", "steady"),
        ("+-+-+-+?+", "ok", "shaky"),
        (HALF_DEAD + "?+", "ok", "unsteady"),
        (HALF_DEAD + "--", "ok", "unsteady"),
        (HALF_DEAD + "---", "alert", "unsteady"),
        (HALF_DEAD + "+" * 118, "ok", "unsteady"),
        (HALF_DEAD + "+" * 119, "ok", "shaky"),
        (HALF_DEAD + "+" * 120, "ok", "steady"),
        (HALF_DEAD + "+" * 10 + "-" + "+" * 119, "ok", "unsteady"),
        (HALF_DEAD + "+" * 50 + "-" + "+" * 68, "ok", "shaky"),
    ],
)
def test_the_grade_follows_from_the_checks(checks, state, grade):
    tally = after(checks)
    assert (tally.state, tally.steadiness.grade) == (state, grade)


@pytest.mark.parametrize(
    ("checks", "needs_more_checks"),
    [
        ("+-+", True),
        ("+--" + "+" * 15, True),
        ("+--" + "+" * 16, False),
        ("+---+", False),
        ("+---" + "+" * 12 + "---+", True),
        ("+-+-+" + "-" * 8, False),
        ("+---+-+", True),
        (HALF_DEAD, False),
    ],
)
def test_checks_are_quicker_only_after_a_short_failure(checks, needs_more_checks):
    assert after(checks).steadiness.needs_more_checks is needs_more_checks


def test_without_the_field_failures_are_measured_but_change_nothing():
    report = report_of(HALF_DEAD)
    assert (report.steadiness.failed, report.steadiness.checks) == (7, 15)
    verdict = given.voting("here").verdict([report], 1200)
    assert (verdict.rank, verdict.rank_as_replacement) == (Rank.UP, Rank.UP)


def test_the_share_is_that_of_the_last_forty_checks():
    assert after("-" * 30 + "+" * 30).steadiness.failed_share == 0.25
    assert Tally().steadiness.failed_share is None


def verdict_of(*locations, **options):
    reports = [report_of(checks, str(number), **options) for number, checks in enumerate(locations)]
    return given.voting(*(report.place for report in reports), avoids_unsteady=True).verdict(reports, 1200)


@pytest.mark.parametrize(
    ("locations", "rank"),
    [
        ([HALF_DEAD], Rank.FAILING_OFTEN),
        ([HALF_DEAD + "+" * 7], Rank.PASSING),
        (["+---+---+"], Rank.PASSING),
        ([HALF_DEAD + "---"], Rank.FAILING_IN_A_ROW),
        ([HALF_DEAD + "-" * 8], Rank.DOWN),
        ([HALF_DEAD, "+", "+"], Rank.UP),
        ([HALF_DEAD, HALF_DEAD, "+"], Rank.FAILING_OFTEN),
        ([HALF_DEAD, "+-+-+-", "+"], Rank.FAILING_OFTEN),
        ([HALF_DEAD, "+-+-+-" + "+" * 20, "+"], Rank.PASSING),
        (["+-+-+-", "+-+-+-", "+"], Rank.UP),
        ([HALF_DEAD, "---", "---"], Rank.DOWN),
    ],
)
def test_locations_vote_on_the_rank(locations, rank):
    verdict = verdict_of(*locations)
    assert (verdict.rank, verdict.unsteady) == (rank, Rank.UP < rank < Rank.DOWN)


@pytest.mark.parametrize("rules", [Rules(3, recovery_count=3), Rules(3, fail_back_delay=30)])
def test_a_server_that_waits_for_its_recovery_is_passing(rules):
    assert verdict_of("+---+", rules=rules).rank is Rank.PASSING
    assert verdict_of("+---+-", rules=rules).rank is Rank.DOWN


@pytest.mark.parametrize(("checks", "rank"), [("+---+", Rank.PASSING), ("+---", Rank.DOWN)])
def test_a_rate_limit_does_not_change_the_rank(checks, rank):
    limited = Reason("cannot_check", cause=Reason("http_rate_limited"))
    report = replace(report_of(checks, rules=Rules(3, recovery_count=3)), reason=limited, unable=True)
    assert given.voting("here").verdict([report], 1200).rank is rank


@pytest.mark.parametrize(
    ("checks", "rank"),
    [
        ("+-+-+", Rank.UP),
        ("+---" + "+" * 59, Rank.FAILING_OFTEN),
        ("+---" + "+" * 60, Rank.PASSING),
        ("+---" + "+" * 239, Rank.PASSING),
        ("+---" + "+" * 240, Rank.UP),
    ],
)
def test_a_server_that_is_up_again_is_no_better_than_a_held_one_at_first(checks, rank):
    report = replace(report_of(checks), checked=after(checks).checked)
    assert given.voting("here", avoids_unsteady=True).verdict([report], 1200).rank_as_replacement is rank


def by_line(*reports):
    lines = tuple((line, frozenset([line])) for line in ("mobile", "telecom"))
    return given.voting("mobile", "telecom", lines=lines, avoids_unsteady=True, stale_seconds=3600).verdict(
        reports, 1200
    )


def test_each_line_has_its_own_rank():
    verdict = by_line(report_of("---", "mobile"), report_of(HALF_DEAD, "telecom"))
    assert [verdict.on([line]).rank for line in ("mobile", "telecom")] == [Rank.DOWN, Rank.FAILING_OFTEN]


def test_a_silent_line_does_not_vouch_for_a_server_that_has_died_since():
    silent = replace(report_of(HALF_DEAD + "+" * 10, "telecom"), checked=1100, expires=1117)
    assert by_line(replace(report_of("---", "mobile"), expires=1217), silent).on(["telecom"]).rank is Rank.DOWN


def test_a_clock_that_was_set_back_does_not_prolong_the_hold():
    tally = after(HALF_DEAD).shifted(3600)
    for at in range(1020, 1141):
        tally = tally.add(Observation(True, text("+")), RULES, at)
    assert not tally.steadiness.fails_often


def test_it_outlasts_messages_and_restarts():
    report = report_of(HALF_DEAD)
    assert report.steadiness.grade is Grade.UNSTEADY
    message = CheckReport.of(report, "192.0.2.1", 1200).model_dump(mode="json")
    assert CheckReport.model_validate(message).report("here", 1200, 20).steadiness == report.steadiness
    (tally,) = previous_tallies({"reports": [message]}, 1200).values()
    assert tally.steadiness == report.steadiness
    restored = state_of(rows_of(SavedState(1, {(TASK, "192.0.2.1"): tally}, (report,))))
    assert [one.steadiness for one in (*restored.tallies.values(), *restored.reports)] == [report.steadiness] * 2
