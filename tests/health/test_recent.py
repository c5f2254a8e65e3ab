"""The last checks: in order, bounded, each once."""

import pytest
from hypothesis import given
from hypothesis import strategies as st

from tests.support.given import address, config, override
from trunkline.health.observation import Report, Task
from trunkline.health.recent import MAX_RECENT_CHECKS, Recent
from trunkline.reasons.reason import text
from trunkline.results.checks import Check, TaskState

TASK = Task("server-1", "web", 80)


def checked(at: float, latency: float | None = 0.25, state: TaskState = TaskState.OK, location: str = "here") -> Report:
    return Report(TASK, location, state, text(""), 0.0, at + 60, checked=at, latency=latency)


@given(st.integers(0, 3 * MAX_RECENT_CHECKS), st.integers(1, MAX_RECENT_CHECKS))
def test_the_last_checks_are_kept_in_order_up_to_the_limit(count: int, last: int) -> None:
    recent = Recent()
    for second in range(1, count + 1):
        recent.note(checked(float(second)))
    checks = recent.of(TASK, last).get("here", ())
    assert [check.at for check in checks] == [float(second) for second in range(1, count + 1)][-last:]


def test_each_location_has_its_own_checks() -> None:
    recent = Recent()
    recent.note(checked(10.0, 0.5))
    recent.note(checked(10.0, None, TaskState.ALERT, "beijing"))
    assert recent.of(TASK, MAX_RECENT_CHECKS) == {
        "beijing": (Check(10.0, None, TaskState.ALERT),),
        "here": (Check(10.0, 0.5, TaskState.OK),),
    }


def test_repeated_reports_and_reports_without_a_check_are_ignored() -> None:
    recent = Recent()
    for at in (10.0, 10.001, 0.0):
        recent.note(checked(at))
    assert [check.at for check in recent.of(TASK, MAX_RECENT_CHECKS)["here"]] == [10.0]


def test_counts_include_all_checks_of_an_address() -> None:
    recent = Recent()
    for second in range(1, 2 * MAX_RECENT_CHECKS + 1):
        recent.note(checked(float(second)))
    recent.note(checked(10.0, None, TaskState.ALERT, "beijing"))
    assert recent.counts() == {
        "server-1": (
            1000 * (2 * MAX_RECENT_CHECKS + 1),
            1000 * 2 * MAX_RECENT_CHECKS,
            2 * MAX_RECENT_CHECKS,
            0.25 * 2 * MAX_RECENT_CHECKS,
        )
    }


def test_quick_checks_count_for_less_time_and_a_pause_for_five_minutes() -> None:
    recent = Recent()
    for at in (100, 160, 220):
        recent.note(checked(at))
    for at in range(221, 231):
        recent.note(checked(at, None, TaskState.ALERT))
    recent.note(checked(9000))
    counts = recent.counts()["server-1"]
    assert (counts.checked, counts.up) == (431_000, 421_000)


def test_checks_of_removed_tasks_are_removed() -> None:
    recent = Recent()
    recent.note(checked(10.0))
    recent.forget([TASK])
    assert recent.of(TASK, MAX_RECENT_CHECKS) == {}


@pytest.mark.parametrize(
    "documents", [[address("server-1"), override("server-1", "drain")], [address("server-1", enabled=False)]]
)
def test_a_restart_while_drained_or_disabled_does_not_lower_the_uptime(documents):
    recent = Recent()
    recent.note(checked(10.0))
    recent.config = config(*documents)
    recent.note(checked(20.0, None, TaskState.ALERT))
    recent.config = config(address("server-1"))
    recent.note(checked(30.0))
    assert recent.counts()["server-1"][:2] == (11_000, 11_000)
