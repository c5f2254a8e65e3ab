"""The written stories, a few random ones, and the proof that each exception of the rule is needed."""

from collections import Counter
from dataclasses import replace

import pytest

from tests.simulation.drawing import draw_story
from tests.simulation.exceptions import EXCEPTIONS, edited
from tests.simulation.floor import HELD, Floor
from tests.simulation.judge import Violation, judge, play_and_judge, summed_up
from tests.simulation.knowledge import Knowledge
from tests.simulation.old_evidence import EXAMPLES, SWEEPS, WITH_AGENT
from tests.simulation.play import Record, play
from tests.simulation.regret import lost_seconds
from tests.simulation.story import Story, loses_uplink, path_breaks, refuses_some, stops
from tests.simulation.written_stories import MOBILE, ONE_NODE, STORIES, TWO_NODES

WRITTEN = STORIES | EXAMPLES

MIN_HELD_SHARE = 0.85
"""The share of the lasting deaths that must be held to the floor. Otherwise the random stories excuse too much."""


def faults_of(written):
    """What is wrong with the product in a written story, as sentences."""
    story = written.story
    record = play(story)
    faults = list(map(str, judge(story, record)))
    for carrier, server, begins, ends in written.users_get:
        for node, history in record.answers.items():
            for answers, until in zip(history, [*(later.since for later in history[1:]), story.seconds], strict=True):
                first, last = max(begins, answers.since), min(ends, until)
                is_running = any(
                    world.runs(node) and world.begins < last and first < world.ends for world in story.worlds
                )
                given = answers.servers[f"users-{carrier}-beijing"]
                if first < last and is_running and given != {server}:
                    faults.append(f"{first:.1f} s: {node} gives {carrier} {sorted(given)} in place of {server}")
    return faults


@pytest.mark.slow_cases
@pytest.mark.parametrize("title", WRITTEN)
def test_a_written_story_ends_well(title):
    assert faults_of(WRITTEN[title]) == [], str(WRITTEN[title].story)


@pytest.mark.slow_cases
@pytest.mark.parametrize("seed", [238, 413, 470, 515, 591, 814, 1579, 1626, 1899, 3182073, 3182085, 53000635, 53001228])
@pytest.mark.sampled_cases
def test_a_random_story_breaks_no_property(seed):
    story = draw_story(seed)
    assert list(map(str, judge(story, play(story)))) == [], f"`make simulation SEED={seed}` shows the logs\n{story}"


@pytest.mark.slow
@pytest.mark.long_form
@pytest.mark.parametrize("title", SWEEPS)
def test_a_story_ends_well_whatever_its_timing(title):
    sweep = SWEEPS[title]
    assert [(time, fault) for time in sweep.times for fault in faults_of(sweep.story_with(time))] == []


@pytest.mark.slow
@pytest.mark.long_form
@pytest.mark.parametrize("seed", [820072, 960288, 960335, 960576, 960665, 960733, 960752, 960928, 980973])
def test_a_random_story_with_old_evidence_breaks_no_property(seed):
    assert list(map(str, play_and_judge(draw_story(seed)).violations)) == []


@pytest.mark.slow
@pytest.mark.long_form
@pytest.mark.parametrize("seed", [53000073, 53000275, 53000822, 53001905])
def test_a_random_story_with_a_late_pass_or_overlapping_failures_breaks_no_property(seed):
    story = draw_story(seed)
    assert list(map(str, judge(story, play(story)))) == []


@pytest.mark.slow
def test_a_node_that_starts_as_a_cut_heals_moves_a_line_for_one_interval_at_most():
    faults = stops("ns1").at(10, 91), path_breaks("mobile", MOBILE, "ns1", "ns2").at(10, 91)
    story = Story(replace(WITH_AGENT, nodes=TWO_NODES), faults, 130)
    for violation in judge(story, play(story)):
        assert violation.property == 2
        assert violation.seconds <= Knowledge(story).between_checks


@pytest.mark.slow
def test_random_stories_hold_most_deaths_to_the_floor():
    deaths = Counter()
    for story in map(draw_story, range(1, 1001)):
        deaths += Floor(story, Record(), Knowledge(story)).deaths()
    assert deaths[HELD] / deaths.total() >= MIN_HELD_SHARE, deaths


def test_each_second_of_harm_counts_once():
    violations = [Violation(at, 1, "", seconds) for at, seconds in [(30, 1), (10, 5), (11, 1), (13, 4)]]
    assert summed_up(violations) == Violation(10, 1, "", 8)


def test_users_who_reach_no_node_count_for_no_regret():
    half_dead = refuses_some(MOBILE, 0.5).at(10, 20)
    connected = Story(ONE_NODE, (half_dead,), 30)
    cut_off = Story(ONE_NODE, (half_dead, loses_uplink("ns1").at(10, 20)), 30)
    assert lost_seconds(connected, play(connected))
    assert not lost_seconds(cut_off, play(cut_off))


@pytest.mark.slow
def test_a_story_is_the_same_each_time():
    story = replace(STORIES["a carrier loses a server, with loss between carriers"].story, seconds=65)
    assert play(story) == play(story)


@pytest.mark.slow_cases
@pytest.mark.parametrize("exception", EXCEPTIONS)
def test_a_story_fails_without_this_exception(exception):
    edit, title = EXCEPTIONS[exception]
    with edited(*edit):
        faults = faults_of(WRITTEN[title])
    assert faults
    assert not any("property 0" in fault for fault in faults)
