"""Tests the comparison of answers with the real server state, which all faults depend on."""

import pytest

from tests.faults.testbed.judge import (
    AllClear,
    Answer,
    Figures,
    Interruption,
    Limits,
    LostTime,
    Period,
    all_down,
    judge,
    judge_status,
)

LIMITS = Limits(removal=3.0, outage=2.0)
B_UP = Period("b", True, 0.0)


def answers(*answered: tuple[float, str]) -> list[Answer]:
    """At each moment the servers that were in service, of a and b."""
    return [Answer(at, at + 0.01, frozenset(present), frozenset("ab") - frozenset(present)) for at, present in answered]


def judged(a: list[Period], *answered: tuple[float, str], stopped: tuple[float, float] | None = None) -> Figures:
    pauses = [Interruption(*stopped, stopped[1] - stopped[0])] if stopped else []
    return judge([*a, B_UP], answers(*answered), LIMITS, (), pauses)


FAILED_AT_10 = [Period("a", True, 0.0, 10.0), Period("a", False, 10.0)]
BACK_AT_10 = [Period("a", False, 0.0, 10.0), Period("a", True, 10.0)]


def test_failed_server_removed_in_time_is_correct() -> None:
    found = judged(FAILED_AT_10, (9, "ab"), (11, "ab"), (12.5, "ab"), (13.5, "b"))
    assert (found.wrong, found.slowest_removal, found.remarks) == (0, 2.5, [])


def test_each_answer_with_a_failed_server_after_the_limit_is_wrong() -> None:
    found = judged(FAILED_AT_10, (9, "ab"), (12, "ab"), (14, "ab"), (15, "ab"), (16, "b"))
    assert (found.wrong, found.slowest_removal) == (2, 5.0)


def test_failed_server_must_not_return_even_within_the_limit() -> None:
    found = judged(FAILED_AT_10, (9, "ab"), (11, "b"), (12, "ab"))
    assert (found.wrong, found.returned) == (1, 1)


def test_node_may_notice_late_that_a_server_was_back_for_a_moment() -> None:
    back_at_10 = [Period("a", False, 0.0, 10.0), Period("a", True, 10.0, 11.0), Period("a", False, 11.0)]
    assert judged(back_at_10, (9, "b"), (11.1, "b"), (11.5, "ab"), (13, "b")).wrong == 0
    assert judged(back_at_10, (9, "b"), (11.1, "b"), (11.5, "ab"), (13, "b"), (13.5, "ab")).returned == 1


def test_a_removal_at_the_moment_of_a_death_is_not_its_result() -> None:
    assert judged(FAILED_AT_10, (9.95, "ab"), (10.01, "b"), (10.3, "ab"), (12, "b")).returned == 0
    assert judged(FAILED_AT_10, (9.95, "ab"), (10.3, "b"), (10.5, "ab"), (12, "b")).returned == 1


@pytest.mark.parametrize(("back", "wrong"), [(11.9, 0), (12.5, 1)])
def test_recovered_server_must_return_within_one_check(back: float, wrong: int) -> None:
    found = judged(BACK_AT_10, (9, "b"), (11, "b"), (back, "b"), (13, "ab"))
    assert (found.wrong, found.longest_outage) == (wrong, pytest.approx(back - 10))


def test_removed_healthy_server_is_measured_from_the_first_answer_without_it() -> None:
    found = judged([Period("a", True, 0.0)], (1, "ab"), (5, "b"), (6, "b"), (7, "ab"), (20, "b"), (23, "b"))
    assert (found.wrong, found.longest_outage) == (1, pytest.approx(2.99))


def test_time_in_which_the_node_was_stopped_does_not_count() -> None:
    found = judged(FAILED_AT_10, (9, "ab"), (14.5, "ab"), (15, "b"), stopped=(11.0, 14.0))
    assert (found.wrong, found.slowest_removal) == (0, 1.5)


def test_pause_does_not_justify_removing_a_healthy_server() -> None:
    answered = ((9, "ab"), (10, "b"), (13, "b"), (14, "ab"))
    assert judged([Period("a", True, 0.0)], *answered, stopped=(10.5, 12.9)).wrong == 1
    assert judged(BACK_AT_10, (9, "b"), *answered[1:], stopped=(10.5, 12.9)).wrong == 0


def test_with_all_servers_down_every_answer_is_correct_until_a_recovery_is_detected() -> None:
    periods = [
        *FAILED_AT_10,
        Period("b", True, 0.0, 10.0),
        Period("b", False, 10.0, 20.0),
        Period("b", True, 20.0),
    ]
    found = answers((9, "ab"), (15, "ab"), (21, "ab"), (23, "b"))
    assert judge(periods, found, LIMITS).wrong == 0
    assert judge(periods, [*found, *answers((24, "ab"))], LIMITS).wrong == 1


def test_periods_without_any_server_are_found() -> None:
    periods = [Period("a", True, 0.0, 5.0), Period("b", True, 3.0, 8.0), Period("a", True, 9.0)]
    assert all_down(periods) == [(8.0, 9.0)]


def test_overlapping_interruptions_count_once() -> None:
    lost = LostTime([Interruption(1.0, 3.0, 2.0), Interruption(2.0, 4.0, 2.0), Interruption(6.0, 8.0, 1.0)])
    assert lost.between(0.0, 10.0) == pytest.approx(4.0)
    assert lost.between(2.0, 3.5) == pytest.approx(1.5)
    assert lost.between(7.0, 9.0) == pytest.approx(0.5)
    assert lost.between(4.0, 6.0) == 0.0


def test_run_without_answers_fails() -> None:
    assert judge([B_UP], [], LIMITS).remarks == ["no answer could be judged"]


@pytest.mark.parametrize(
    ("asked", "servers", "stopped", "remarks"),
    [(12.9, "a", 0, 0), (13.1, "a", 0, 1), (13.1, "a", 1, 0), (20, "", 0, 0), (20, "b", 0, 0)],
)
def test_a_status_without_problems_is_wrong_while_a_long_dead_server_is_answered(
    asked: float, servers: str, stopped: float, remarks: int
) -> None:
    looks = [AllClear(asked, frozenset(servers))] * 2
    assert len(judge_status([*FAILED_AT_10, B_UP], looks, 3.0, [Interruption(11, 12, stopped)])) == remarks
