"""`make outages` finds each way to break a promise, and no row passes without a failure that users notice."""

from types import SimpleNamespace

import pytest

from tests.outages.judge import judge, judge_alert
from tests.outages.messages import alert_problems, blame_problems, count_problems

SERVERS = {"m": ("mobile",), "t": ("telecom",), "u": ("unicom",), "a": ("mobile", "telecom", "unicom")}
MOVES = {"moves": {"mobile": "telecom"}}
HALF_DEAD = {**MOVES, "is_half_dead": True, "is_promised": False}


def outcome_of(letters, *, delay=0.0, **fields):
    """A user on Mobile, with a promise of 3 s. Each letter is the answer in one second; a capital one has failed."""
    usual = {"moves": {}, "is_planned": False, "is_hopeless": False, "is_half_dead": False, "is_promised": True}
    usual |= {"ends_on_ipv6": None, "ends_at_home": False, "is_refused": False, "fails_everywhere": False}
    step = SimpleNamespace(**usual | {"served_after": 0, "back_after": 0, "counts_moves": False} | fields)
    requests = [
        SimpleNamespace(
            start=second, delay=delay, lookup_seconds=0, servers=SERVERS[letter.lower()], is_served=letter.islower()
        )
        for second, letter in enumerate(letters)
    ]
    requests[-1].is_ipv6 = False
    return judge(step, {}, [("mobile", requests)], start=0, promise=3)


@pytest.mark.parametrize(
    ("letters", "step", "problems"),
    [
        ("MMMMtt", MOVES, []),
        ("MMMMMt", MOVES, ["mobile is without service for too long"]),
        ("MttMMt", MOVES, ["mobile is without service for too long"]),
        ("mmtttt", MOVES, ["no user noticed the failure"]),
        ("MMmmmm", MOVES, ["mobile does not get the server of telecom"]),
        ("MMuutt", MOVES, ["mobile moves needlessly"]),
        ("mmtttt", {**MOVES, "is_planned": True}, []),
        ("mMtttt", {**MOVES, "is_planned": True}, ["requests from mobile fail"]),
        ("mmmmmm", {}, []),
        ("MMMMMM", {"is_refused": True}, []),
        ("MMMMMm", {"is_refused": True}, ["mobile accepts a bad certificate"]),
        ("mMMMMM", {"fails_everywhere": True}, []),
        ("mMTMMM", {"fails_everywhere": True}, ["mobile does not keep its own server"]),
        ("mmmmmm", {"fails_everywhere": True}, ["mobile does not notice the failure"]),
        ("mMtmmm", {"moves": None, "counts_moves": True, "is_planned": True}, ["requests from mobile fail"]),
        ("mMtmmm", {"moves": None, "counts_moves": True, "served_after": 4}, []),
        ("mmtaaa", {"moves": None, "ends_at_home": True}, ["mobile does not end on its own server"]),
        ("mmammm", {}, ["mobile moves needlessly"]),
        ("mMmmmm", {}, ["requests from mobile fail"]),
        ("MTAAAA", {"moves": None, "is_hopeless": True}, []),
        ("MMMMMM", {"moves": None, "is_hopeless": True}, ["mobile does not get all three dead servers"]),
        ("MMtTTu", {"moves": None, "served_after": 4}, []),
        ("MMtTTU", {"moves": None, "served_after": 4}, ["mobile is without service for too long"]),
        ("mmmmmm", {"moves": None, "served_after": 4}, ["no user noticed the failure"]),
        ("MMttmm", {**MOVES, "back_after": 3}, []),
        ("MMmmtm", {**MOVES, "back_after": 3}, ["mobile is not back after 3 s"]),
        ("MMmmmm", {"moves": None, "ends_on_ipv6": False}, []),
        ("mmmmmm", {"moves": None, "ends_on_ipv6": False}, ["no user noticed the failure"]),
        ("MMtttt", {**MOVES, "ends_on_ipv6": True}, ["mobile does not end on IPv6"]),
        pytest.param("Mm" * 60 + "t" * 60, HALF_DEAD, [], id="left in time"),
        pytest.param(
            "Mm" * 20 + "t" * 90 + "M" + "t" * 49, HALF_DEAD, ["too many requests fail after 120 s"], id="back"
        ),
    ],
)
def test_the_problems_of_a_step_follow_from_the_requests(letters, step, problems):
    assert outcome_of(letters, **step).problems == problems


def test_the_time_without_service_ends_with_the_start_of_the_last_failed_request():
    assert outcome_of("MtMttt", **MOVES).seconds == [2]


def test_a_step_that_only_prepares_the_next_has_no_time_without_service():
    assert outcome_of("MMMMMM", moves=None, is_promised=False).seconds == []


def test_failed_requests_are_counted_in_all_and_after_two_minutes():
    outcome = outcome_of("Mm" * 61 + "t" * 58, **HALF_DEAD)
    assert (sum(outcome.failed), len(outcome.failed)) == (61, 180)
    assert (sum(outcome.failed_late), len(outcome.failed_late)) == (1, 60)


@pytest.mark.parametrize(
    ("letters", "delay", "is_too_slow"), [("MMMMMt", 1, True), ("MMMMMt", 0, False), ("Mt", 1, False)]
)
def test_the_machine_is_blamed_only_for_problems_with_late_requests(letters, delay, is_too_slow):
    assert outcome_of(letters, delay=delay, **MOVES).is_too_slow == is_too_slow


@pytest.mark.parametrize(
    ("alert_id", "is_refused"),
    [("address/www mobile", False), ("address/www telecom", True), ("node/all/checks_often_fail", True)],
)
def test_no_alert_may_be_about_a_healthy_server(alert_id, is_refused):
    assert bool(blame_problems([{"alerts": [{"id": alert_id}]}], "mobile")) == is_refused


@pytest.mark.parametrize(
    ("further_titles", "is_half_dead", "is_refused"),
    [
        ([], False, False),
        (["mobile is down"], True, False),
        (["mobile is down"], False, True),
        (["mobile is flapping"], True, True),
        (["mobile is down"] * 2, True, True),
    ],
)
def test_only_the_death_of_a_half_dead_server_allows_a_fourth_message(further_titles, is_half_dead, is_refused):
    titles = ["mobile fails many of its checks"] * 3 + further_titles
    messages = [{"title": title, "alerts": []} for title in titles]
    assert bool(count_problems(messages, 1, 2, is_half_dead=is_half_dead)) == is_refused


def test_requests_that_go_to_another_carrier_are_counted():
    outcome = outcome_of("mtam", moves=None, counts_moves=True)
    assert (outcome.moved, outcome.problems) == ([False, True, True, False], [])


@pytest.mark.parametrize(
    ("name", "severity", "state", "arrived", "alerted"),
    [
        ("shop", "critical", "failing", 160, [60]),
        ("shop", "critical", "failing", 161, []),
        ("shop", "critical", "failing", 99, []),
        ("shop", "critical", "resolved", 120, []),
        ("shop", "warning", "failing", 120, []),
        ("www", "critical", "failing", 120, []),
    ],
)
def test_a_critical_alert_about_the_name_must_arrive_within_a_minute(name, severity, state, arrived, alerted):
    message = {"title": f"{name} fails", "arrived": arrived, "alerts": [{"severity": severity, "state": state}]}
    outcome = judge_alert("shop", [message], start=100)
    assert outcome.alerted == alerted
    assert bool(outcome.problems) != bool(alerted)


@pytest.mark.parametrize(
    ("end", "may_be_unproven", "is_accepted"),
    [
        ("users had no service for up to 30 s", False, True),
        ("mobile-1 is up again after 40 s\nit is unknown whether users were affected", True, True),
        ("mobile-1 is up again after 40 s\nit is unknown whether users were affected", False, False),
        ("mobile-1 is up again\nit is unknown whether users were affected", True, False),
    ],
)
def test_the_effect_may_be_unknown_only_where_checks_and_users_may_differ(end, may_be_unproven, is_accepted):
    messages = [{"title": title, "message": "", "alerts": [{"incident": "1"}]} for title in ("users of www", end)]
    assert (not alert_problems(messages, ["www"], may_be_unproven=may_be_unproven)) == is_accepted
