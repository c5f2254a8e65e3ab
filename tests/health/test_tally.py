"""Consecutive failures make a task abnormal, consecutive successes make it ok."""

import pytest
from hypothesis import given
from hypothesis import strategies as st

from trunkline.health.observation import Observation
from trunkline.health.tally import Rules, Tally
from trunkline.reasons.reason import text
from trunkline.results.checks import TaskState

STATES = {"o": TaskState.OK, "a": TaskState.ALERT, "-": TaskState.NO_DATA}


def tallies(seen: str, rules: Rules) -> list[Tally]:
    """The tally after each of these checks, one a second: `+` succeeded, `x` failed, a space is no check."""
    found = [Tally()]
    for at, one in enumerate(seen, start=1):
        if one != " ":
            found.append(found[-1].add(Observation(one == "+", text(f"check {at}")), rules, float(at)))
    return found[1:]


def states(seen: str, rules: Rules) -> list[TaskState]:
    return [tally.state for tally in tallies(seen, rules)]


@pytest.mark.parametrize(
    ("failures", "successes", "seen", "found"),
    [
        (1, 1, "+x+xx+", "oaoaao"),
        (2, 1, "+x+xx+", "ooooao"),
        (2, 1, "xx", "-a"),
        (2, 1, "x+x", "-oo"),
        (3, 1, "xxxx+", "--aao"),
        (3, 1, "+xx+xxx", "ooooooa"),
        (1, 2, "x+x++", "aaaao"),
        (1, 3, "x+++x", "aaaoa"),
        (2, 2, "xx+x++x", "-aaaaoo"),
        (2, 3, "xx++x+++", "-aaaaaao"),
        (3, 2, "xxx++xx+", "--aaoooo"),
        (3, 3, "+xxx+++", "oooaaao"),
        (1, 3, "+", "o"),  # only what was down waits
        (2, 3, "x+", "-o"),
    ],
)
def test_the_state_follows_consecutive_checks(failures: int, successes: int, seen: str, found: str) -> None:
    assert states(seen, Rules(failures, successes)) == [STATES[letter] for letter in found]


@pytest.mark.parametrize(
    ("delay", "seen", "found"),
    [
        (1.0, "x++", "aao"),
        (3.0, "x++++", "aaaao"),
        (3.0, "x+++x++++", "aaaaaaaao"),
        (3.0, "+", "o"),
        (2.5, "x++++", "aaaao"),  # the first check after the delay counts
    ],
)
def test_the_fail_back_delay_is_the_time_without_failures_before_recovery(delay: float, seen: str, found: str) -> None:
    assert states(seen, Rules(1, fail_back_delay=delay)) == [STATES[letter] for letter in found]


def test_recovery_needs_both_the_count_and_the_delay() -> None:
    assert states("x++++", Rules(1, recovery_count=2, fail_back_delay=3.0))[-2:] == [TaskState.ALERT, TaskState.OK]
    assert states("x++++", Rules(1, recovery_count=4, fail_back_delay=1.0))[-2:] == [TaskState.ALERT, TaskState.OK]


def test_the_detail_has_the_missing_checks_or_seconds() -> None:
    found = [str(tally.reason) for tally in tallies("x+++++", Rules(1, recovery_count=3, fail_back_delay=3.5))]
    assert found == [
        "check 1",
        "responding again: 1 of 3 successful checks",
        "responding again: 2 of 3 successful checks",
        "responding again, counts as up in 2 s",
        "responding again, counts as up in 1 s",
        "check 6",
    ]


def test_a_state_has_its_start_and_the_latest_detail() -> None:
    found = [(tally.since, str(tally.reason)) for tally in tallies("+xxx++", Rules(2))]
    assert found == [(1, "check 1"), (1, "check 2"), (3, "check 3"), (3, "check 4"), (5, "check 5"), (5, "check 6")]


def test_time_without_checks_does_not_count_towards_recovery() -> None:
    rules = Rules(1, recovery_count=2, fail_back_delay=2.0, max_gap=3.0)
    assert states("x+  ++", rules)[-1] is TaskState.OK
    assert states("x+   ++", rules)[-1] is TaskState.ALERT


def test_recovery_starts_again_when_the_clock_is_set_back() -> None:
    rules = Rules(1, fail_back_delay=60.0)
    good = Observation(True, text("connected"))
    waiting = Tally(TaskState.ALERT, failures=1, since=1000.0).add(good, rules, 1000.0)
    set_back = waiting.add(good, rules, 500.0)
    assert str(set_back.reason) == "responding again, counts as up in 60 s"
    assert set_back.add(good, rules, 560.0).state is TaskState.OK


@given(st.text("+x", min_size=1, max_size=30), st.integers(1, 5))
def test_a_task_is_abnormal_from_the_configured_number_of_consecutive_failures(seen: str, count: int) -> None:
    *_, last = tallies(seen, Rules(count))
    failures = len(seen) - len(seen.rstrip("x"))
    assert last.failures == failures
    assert (last.state is TaskState.ALERT) == (failures >= count)


RULES = st.builds(Rules, st.integers(1, 4), st.integers(1, 4), st.floats(0, 30), st.floats(1, 5))
CHECKS = st.lists(st.tuples(st.booleans(), st.floats(-2, 10)), min_size=1, max_size=40)
"""Checks: whether each went well, and how many seconds after the one before; now and then a clock is set back."""


@given(RULES, CHECKS)
def test_no_task_recovers_sooner_than_its_rules_allow(rules: Rules, checks: list[tuple[bool, float]]) -> None:
    at = 100.0
    tally = Tally()
    good: list[float] = []
    for ok, gap in checks:
        passed = (at + gap) - at
        at = at + gap
        if not ok or not 0 <= passed <= rules.max_gap:
            good.clear()
        good.extend([at] if ok else [])
        before = tally
        tally = tally.add(Observation(ok, text("")), rules, at)
        if (before.state, tally.state) == (TaskState.ALERT, TaskState.OK):
            assert len(good) >= rules.recovery_count
            assert at - good[0] >= rules.fail_back_delay


@given(RULES.map(lambda rules: Rules(rules.evaluation_count, rules.recovery_count, rules.fail_back_delay)))
def test_every_task_recovers_after_enough_successes(rules: Rules) -> None:
    seen = "x" * rules.evaluation_count + "+" * 40
    assert states(seen, rules)[-1] is TaskState.OK
