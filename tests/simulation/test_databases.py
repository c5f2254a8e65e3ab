"""The name of a database moves only for a reason, and pages only if a person must act."""

import pytest

from tests.simulation.active_members import MANUAL, PRIMARY, STANDBY
from tests.simulation.databases import (
    SERVERS,
    Judge,
    complaints_about,
    cuts,
    demotes,
    installation_of,
    is_page,
    play_databases,
    promotes,
)
from tests.simulation.story import Story, loses_power, stops
from tests.support.marks import runs

DOWN = "www.example.com is down for all users"
TWO_WRITERS = "two databases accept writes"

STORIES = {
    "a switchover": ([demotes(PRIMARY).at(50, 200), promotes(STANDBY).at(70, 200)], True, []),
    "a switchover that promotes first": ([promotes(STANDBY).at(50, 200), stops(PRIMARY).at(60, 200)], True, []),
    "a short restart": ([stops(PRIMARY).at(50, 15)], False, []),
    "a long restart": ([stops(PRIMARY).at(50, 120)], False, [DOWN]),
    "a cut before both": ([cuts(*SERVERS).at(50, 60)], False, [DOWN]),
    "a dead standby": ([loses_power(STANDBY).at(50, 200)], False, []),
    "no promotion after a demotion": ([demotes(PRIMARY).at(50, 200)], False, [DOWN]),
    "a late promotion": ([loses_power(PRIMARY).at(50, 200), promotes(STANDBY).at(130, 200)], True, [DOWN]),
    "the former primary returns": ([stops(PRIMARY).at(50, 60), promotes(STANDBY).at(55, 200)], True, [TWO_WRITERS]),
}
"""The faults, whether the name moves, and how the titles of the pages begin."""


@pytest.mark.slow_cases
@pytest.mark.parametrize("locations", [(1, 0), (2, 1)], ids=["one node", "two nodes and an agent"])
@pytest.mark.parametrize("mode", [MANUAL, "non_preemptive"])
@pytest.mark.parametrize("title", STORIES)
def test_a_written_story(title, mode, locations):
    faults, moves, pages = STORIES[title]
    story = Story(installation_of(*locations), tuple(faults), seconds=220.0, seed=len(title))
    record = play_databases(story, mode=mode)
    assert record.errors == []
    assert [after for _, _, after in Judge(story, record).moves("ns1")] == ([{STANDBY}] if moves else [])
    assert [message.title.partition(" (")[0] for message in record.messages if is_page(message)] == pages


@pytest.mark.parametrize("seed", [0, 1], ids=["addresses", "pools"])
def test_a_healthy_standby_causes_no_message(seed):
    record = play_databases(Story(installation_of(), (), seconds=60.0, seed=seed))
    assert record.messages == []
    assert [display.problems for display in record.displays.values()] == [set()]


def test_a_preemptive_list_follows_each_promotion_without_a_page():
    faults = demotes(PRIMARY).at(50, 60), promotes(STANDBY).at(60, 45)
    story = Story(installation_of(), faults, seconds=160.0)
    record = play_databases(story, mode="preemptive")
    assert [after for _, _, after in Judge(story, record).moves("ns1")] == [{STANDBY}, {PRIMARY}]
    assert record.messages == []


@pytest.mark.slow_cases
@pytest.mark.parametrize("seconds", [40, 12, 20, 27, 33])
def test_a_cut_before_both_servers_moves_no_name_whose_check_only_connects(seconds):
    for begins in range(50, 60, 2):
        story = Story(installation_of(), (cuts(*SERVERS).at(begins, seconds),), seconds=130.0, seed=begins)
        assert Judge(story, play_databases(story, asks_for_writes=False)).moves("ns1") == []


@pytest.mark.slow_cases
@pytest.mark.parametrize("seed", range(1, runs(60)))
def test_a_random_story_breaks_nothing(seed):
    assert complaints_about(seed) == [], f"`make simulation DATABASES=1 SEED={seed}` shows the logs"


@pytest.mark.slow
@pytest.mark.parametrize("mistake", ["evidence", "role"])
def test_the_judge_finds_a_planted_mistake(mistake):
    assert any(complaints_about(seed, mistake) for seed in range(1, 40))
