"""Written stories of a non-preemptive list, and a few of the random ones."""

from itertools import pairwise

import pytest

from tests.simulation.active_members import MANUAL, PRIMARY, STANDBY, TWO_SITES, Judge, complaints_about, play_with_list
from tests.simulation.story import Story, loses_power, loses_uplink, stops


def judged(story, mode="non_preemptive"):
    judge = Judge(story, play_with_list(story, mode=mode), mode)
    assert list(judge.complaints()) == [], str(story)
    return judge


def servers_of(judge, node):
    """The servers with which a node has answered, in order."""
    answers = [min(answers.servers["users-abroad"]) for answers in judge.record.answers[node]]
    return [server for earlier, server in pairwise([None, *answers]) if server != earlier]


def has_split_alert(judge):
    return any("different active members" in alert.title for alert in judge.record.alerts)


@pytest.mark.parametrize("seed", [0, 1], ids=["addresses", "pools"])
def test_the_standby_stays_while_its_checks_fail_too(seed):
    faults = stops(PRIMARY).at(20, 200), stops(STANDBY).at(100, 30)
    judge = judged(Story(TWO_SITES, faults, 280, seed))
    assert servers_of(judge, "ns1") == servers_of(judge, "ns2") == [PRIMARY, STANDBY]
    assert not has_split_alert(judge)


@pytest.mark.slow_cases
@pytest.mark.parametrize("restart", [stops, loses_power])
def test_a_failover_outlasts_a_restart_and_reaches_the_node_that_returns(restart):
    faults = loses_power(PRIMARY).at(20, 60), loses_power("ns1").at(20, 180), restart("ns2").at(140, 5)
    judge = judged(Story(TWO_SITES, faults, 280))
    assert servers_of(judge, "ns1") == servers_of(judge, "ns2") == [PRIMARY, STANDBY]
    assert judge.answer("ns1", 203) == {STANDBY}
    assert not has_split_alert(judge)


@pytest.mark.slow_cases
@pytest.mark.parametrize("seed", [0, 1], ids=["addresses", "pools"])
def test_a_returning_node_does_not_leave_the_active_member_for_a_failure_that_it_has_saved(seed):
    faults = stops(STANDBY).at(20, 50), stops("ns1").at(50, 130), stops(PRIMARY).at(90, 30)
    judge = judged(Story(TWO_SITES, faults, 240, seed))
    assert servers_of(judge, "ns1") == servers_of(judge, "ns2") == [PRIMARY, STANDBY]
    assert judge.answer("ns1", 181) == {STANDBY}
    assert all(
        answers.servers["users-abroad"] == {STANDBY} for answers in judge.record.answers["ns1"] if answers.since > 180
    )


def test_nodes_that_chose_differently_while_apart_agree_and_send_an_alert():
    faults = stops("ns1").at(20, 100), stops(PRIMARY).at(30, 50), stops("ns2").at(100, 80)
    judge = judged(Story(TWO_SITES, faults, 260))
    assert (judge.answer("ns1", 170), judge.answer("ns1", 200)) == ({PRIMARY}, {STANDBY})
    assert has_split_alert(judge)
    assert any("different active members" in sent.title and sent.type == "failure" for sent in judge.record.messages)


@pytest.mark.slow
def test_sites_that_lose_each_other_agree_afterwards_and_send_an_alert():
    judge = judged(Story(TWO_SITES, (loses_uplink("ns1").at(20, 100),), 200))
    assert (judge.answer("ns1", 110), judge.answer("ns2", 110)) == ({PRIMARY}, {STANDBY})
    assert has_split_alert(judge)


@pytest.mark.parametrize("seed", [2, 3], ids=["addresses", "pools"])
def test_with_manual_failback_a_restart_of_the_standby_is_an_outage_and_no_return(seed):
    faults = stops(PRIMARY).at(20, 50), stops(STANDBY).at(130, 60)
    judge = judged(Story(TWO_SITES, faults, 260, seed), MANUAL)
    assert servers_of(judge, "ns1") == servers_of(judge, "ns2") == [PRIMARY, STANDBY]
    assert any(f"is on its standby {STANDBY}" in alert.title for alert in judge.record.alerts)
    critical = [sent.title for sent in judge.record.messages if sent.type == "failure"]
    outage = f"www.example.com is down for all users ({STANDBY} is down: refused)"
    assert [title for title in critical if "is on its standby" not in title] == [outage]
    assert f"is on its standby {STANDBY}" in critical[0]


@pytest.mark.slow_cases
@pytest.mark.parametrize("seed", [2, 3])
def test_with_manual_failback_no_random_story_moves_the_name_back(seed):
    assert complaints_about(seed, mode=MANUAL) == []
