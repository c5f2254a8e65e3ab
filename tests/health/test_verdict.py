"""One verdict from the reports of several locations."""

from dataclasses import replace

import pytest
from hypothesis import given
from hypothesis import strategies as st

from tests.support.given import voting
from trunkline.health.observation import Report, Task
from trunkline.health.verdict import UNKNOWN, Verdict
from trunkline.reasons.reason import text
from trunkline.results.checks import TaskState

EVERYWHERE = frozenset(f"location {number}" for number in range(20))
STATES = {"o": TaskState.OK, "a": TaskState.ALERT, "-": TaskState.NO_DATA}
NOW = 100.0


def judge(reports, failure_rate, now, locations):
    return voting(*locations, failure_rate=failure_rate).verdict(reports, now)


def reports(fresh: str, expired: str = "") -> list[Report]:
    """One report for each letter: o ok, a alert, - no data."""
    letters = [(letter, NOW + 8) for letter in fresh] + [(letter, NOW - 1) for letter in expired]
    return [
        Report(Task("a", "web", 80), f"location {number}", STATES[letter], text(f"{letter}{number}"), 0.0, expires)
        for number, (letter, expires) in enumerate(letters)
    ]


@pytest.mark.parametrize(
    ("rate", "fresh", "state"),
    [
        (50, "o", "o"),
        (50, "a", "a"),
        (50, "ao", "a"),  # equal is enough (Q10)
        (50, "aoo", "o"),
        (20, "aoooo", "a"),
        (20, "aooooo", "o"),
        (80, "aaaao", "a"),
        (80, "aaao", "o"),
        (100, "aaa", "a"),
        (100, "aao", "o"),
        (1, "ooo", "o"),
        (0, "ooo", "o"),  # one must fail all the same (Q10)
        (0, "aoo", "a"),
        (50, "a--", "a"),  # locations without a result do not count
        (50, "o--", "o"),
    ],
)
def test_a_task_is_abnormal_when_the_failure_rate_is_reached(rate: int, fresh: str, state: str) -> None:
    verdict = judge(reports(fresh), rate, NOW, EVERYWHERE)
    assert (verdict.state, verdict.stale) == (STATES[state], False)


MIN_FAILING = {0: (1, 1, 1, 1, 1), 20: (1, 1, 1, 1, 1), 50: (1, 1, 2, 2, 3), 80: (1, 2, 3, 4, 4), 100: (1, 2, 3, 4, 5)}
"""For each failure rate, how many of one to five locations must find a task abnormal."""


@pytest.mark.parametrize(
    ("rate", "locations", "failing"),
    [(rate, count, failing) for rate in MIN_FAILING for count in range(1, 6) for failing in range(count + 1)],
)
def test_the_failure_rate_applies_to_one_to_five_locations(rate: int, locations: int, failing: int) -> None:
    verdict = judge(reports("a" * failing + "o" * (locations - failing)), rate, NOW, EVERYWHERE)
    assert (verdict.state is TaskState.ALERT) == (failing >= MIN_FAILING[rate][locations - 1])


@pytest.mark.parametrize(
    ("fresh", "detail"),
    [("a", "a0"), ("ooo", "o0"), ("oaa", "a1 (fails at 2 of 3 locations)"), ("aooo", "a0 (fails at 1 of 4 locations)")],
)
def test_the_detail_is_of_an_agreeing_location_with_the_number_of_failures(fresh: str, detail: str) -> None:
    assert judge(reports(fresh), 50, NOW, EVERYWHERE).detail == detail


def test_only_locations_that_run_the_task_count() -> None:
    location_reports = reports("oaa")
    assert judge(location_reports, 50, NOW, {"location 0"}) == Verdict(TaskState.OK, text("o0"))
    assert judge(location_reports, 50, NOW, {"location 0", "location 2"}).state is TaskState.ALERT


def test_without_reports_of_current_locations_those_of_former_ones_count_as_stale() -> None:
    assert judge(reports("a"), 50, NOW, {"location 7"}) == Verdict(TaskState.ALERT, text("a0"), stale=True)
    assert judge(reports("a", "o"), 50, NOW, {"location 1"}) == Verdict(TaskState.OK, text("o1"), stale=True)


@pytest.mark.parametrize("found", [[], reports("--"), reports("-", "--")])
def test_without_results_the_verdict_is_unknown(found: list[Report]) -> None:
    assert judge(found, 50, NOW, EVERYWHERE) == UNKNOWN


def test_expired_reports_do_not_count_beside_current_ones() -> None:
    assert judge(reports("o", "aaa"), 50, NOW, EVERYWHERE).state is TaskState.OK


def test_when_all_reports_expired_the_last_ones_count_as_stale() -> None:
    verdict = judge(reports("", "aao"), 50, NOW, EVERYWHERE)
    assert (verdict.state, verdict.detail, verdict.stale) == (TaskState.ALERT, "a0 (fails at 2 of 3 locations)", True)


@given(st.text("oa-", max_size=6), st.text("oa-", max_size=6), st.integers(1, 100), st.randoms())
def test_the_order_of_reports_does_not_matter(fresh: str, expired: str, rate: int, chance: object) -> None:
    location_reports = reports(fresh, expired)
    shuffled = list(location_reports)
    chance.shuffle(shuffled)  # type: ignore[attr-defined]
    assert judge(shuffled, rate, NOW, EVERYWHERE) == judge(location_reports, rate, NOW, EVERYWHERE)


@given(st.text("oa", min_size=1, max_size=12), st.integers(1, 100))
def test_one_more_failing_location_never_makes_a_task_ok(fresh: str, rate: int) -> None:
    if judge(reports(fresh), rate, NOW, EVERYWHERE).state is TaskState.ALERT:
        assert judge(reports(f"{fresh}a"), rate, NOW, EVERYWHERE).state is TaskState.ALERT


def test_a_location_that_cannot_check_gives_its_reason_but_no_verdict() -> None:
    reason = text("cannot check: no socket")
    report = Report(Task("a", "ping", None), "here", TaskState.NO_DATA, reason, 0.0, 9.0, unable=True)
    assert judge([report], 50, 1.0, {"here"}) == Verdict(TaskState.NO_DATA, reason)


@pytest.mark.parametrize(
    ("up_since", "down_since", "lost", "state"),
    [
        pytest.param(10, 20, "", "o", id="one has begun to fail"),
        pytest.param(20, 10, "", "a", id="one has recovered"),
        pytest.param(10, 20, "a", "a", id="a third that found it down was lost since"),
        pytest.param(20, 10, "o", "o", id="a third that found it up was lost since"),
        pytest.param(10, 99, "a", "o", id="the third was lost before"),
    ],
)
def test_a_tie_that_is_kept_has_the_state_from_before_the_last_event(up_since, down_since, lost, state) -> None:
    up, down, *third = reports("oa", lost)
    found = [replace(up, since=up_since), replace(down, since=down_since), *third]
    assert voting(*EVERYWHERE, tie="keep").verdict(found, NOW).state is STATES[state]
    assert voting(*EVERYWHERE, tie="down").verdict(found, NOW).state is TaskState.ALERT


def test_reports_that_have_stopped_counting_never_count_again() -> None:
    (down,) = reports("a")
    long_lost = [replace(report, expires=10.0) for report in reports("-oo")[1:]]
    verdict = judge([down, *long_lost], 50, NOW + 3600, EVERYWHERE)
    assert (verdict.state, verdict.stale) == (TaskState.ALERT, True)
