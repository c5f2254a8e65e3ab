"""What nodes say about users is true, also with two faults. `make simulation PAIRS=1` plays all stories."""

from copy import copy
from dataclasses import replace
from functools import cache

import pytest

from tests.simulation.fault_pairs import FURTHER_STORIES, Fault, catalogue, judge, story_of
from tests.simulation.name_stage import play_names
from tests.simulation.processes import FIRST_DAY
from tests.simulation.promises import broken_promises
from tests.simulation.watched_stage import WatchedStage
from trunkline.reasons.reason import Reason

pytestmark = pytest.mark.slow

SINGLE_FAULTS = [name for name, faults in catalogue().items() if len(faults) == 1]
PAIRS = [
    "403@all:30-165 silence@mobile:70-245",
    "403@mobile:30-165 shop-502@all:70-245",
    "shop-502@all:30-165 www-503@all:70-245",
    "www-503@all:30-165 shop-502@all:70-245",
    "drain@mobile:30-165 shop-502@all:70-245",
    "shop-502@mobile:30-245 shop-502@all:70-165",
    "mistyped-path@all:30-245 502@mobile:70-165",
    "www-502@mobile:30-245 silence@mobile:70-165",
    "silence@mobile:30-165 silence@telecom:70-245",
]


def play(*faults, **details):
    return play_names(story_of(faults, **details), stage_class=WatchedStage)


played_once = cache(play)


def test_the_catalogue_has_each_fault_and_each_ordered_pair():
    assert (len(SINGLE_FAULTS), len(catalogue())) == (10, 262)


@pytest.mark.parametrize(
    "name",
    [
        *PAIRS,
        *FURTHER_STORIES,
        1,
        14,
        15,
        16,
        239,
        53,
        181,
        204,
        313,
        332,
        28,
        32,
        37,
        38,
        52,
        62,
        64,
        77,
        86,
        91,
        96,
        252,
        264,
        266,
        409,
        448,
        489,
    ],
)
@pytest.mark.sampled_cases
def test_a_story_keeps_all_promises(name):
    assert judge(name) == []


@pytest.mark.parametrize("name", SINGLE_FAULTS)
def test_a_single_fault_is_one_message_and_one_recovery(name):
    (fault,) = catalogue()[name]
    stage = play(fault)
    assert broken_promises(stage) == []
    first_type = "failure" if fault.where == "all" else "warning"
    assert [message.type for message in stage.messages] == ([] if fault.kind == "drain" else [first_type, "success"])


def test_a_firewall_that_refuses_the_checks_proves_nothing():
    stage = play(Fault("403", "all", 30, 165))
    begin, _ = stage.messages
    assert begin.title.endswith("the check fails on all servers, but users may be unaffected (HTTP 403)")
    for line in stage.availabilities[0].lines:
        assert (line.seconds.high, line.unknown_seconds > 135) == (0, True)


def test_an_error_of_the_checked_page_is_charged_only_to_its_name():
    stage = play(Fault("www-503", "all", 30, 165))
    checked, shared = (stage.availabilities[number].lines[0] for number in range(2))
    assert (checked.seconds.low > 100, shared.seconds.high) == (True, 0)


def test_a_server_without_power_keeps_its_figure():
    stage = play(Fault("silence", "mobile", 30, 165))
    (incident,) = stage.looks[-1].incidents
    assert incident.summary.endswith("and 2 more names: users on mobile and other lines had no service for up to 27 s")
    assert all(availability.lines[0].unknown_seconds == 0 for availability in stage.availabilities.values())


def test_a_partial_recovery_is_a_warning_that_tells_only_of_its_own_server():
    stage = play(Fault("silence", "mobile", 30, 165), Fault("silence", "telecom", 70, 245))
    *_, partial, end = stage.messages
    assert (partial.type, end.type) == ("warning", "success")
    assert "mobile-1 is up again" in f"{partial.title} {partial.body}"
    assert "Another alert about these names is still open" in partial.body
    assert "telecom-1 down" not in f"{partial.title} {partial.body}"


def rewrite(stage, change):
    stage.told = {channel: list(map(change, messages)) for channel, messages in stage.told.items()}


def without_messages(stage):
    stage.told = {channel: [] for channel in stage.told}


def with_only_successes(stage):
    rewrite(stage, lambda message: message._replace(type="success"))


def with_only_warnings(stage):
    rewrite(stage, lambda message: message._replace(type="warning"))


def without_ends(stage):
    stage.told = {channel: messages[:1] for channel, messages in stage.told.items()}


def with_early_ends(stage):
    rewrite(stage, lambda message: message._replace(alerts=[one | {"state": "resolved"} for one in message.alerts]))


def with_each_incident_thrice(stage):
    stage.looks[-1] = stage.looks[-1]._replace(incidents=3 * stage.looks[-1].incidents)


def without_causes(stage):
    incidents = [replace(incident, causes=()) for incident in stage.looks[-1].incidents]
    stage.looks[-1] = stage.looks[-1]._replace(incidents=incidents)


def without_durations(stage):
    rewrite(stage, lambda message: message._replace(sentences=[]))


def with_useless_commands(stage):
    rewrite(stage, lambda message: message._replace(body="`trunkline undrain mobile-1`"))


def with_doubts(stage):
    doubt = Reason("check_fails_everywhere", name="app0.example.com")
    rewrite(stage, lambda message: message._replace(sentences=[doubt]))


def without_failures(stage):
    stage.story = replace(stage.story, failures=(), faults=(), writes={165: []})


def without_moves(stage):
    stage.answers = {key: history[:1] for key, history in stage.answers.items()}


def with_periods(change):
    def falsify(stage):
        stage.availabilities = {
            number: replace(availability, lines=tuple(map(change, availability.lines)))
            for number, availability in stage.availabilities.items()
        }

    return falsify


def with_another_past(stage):
    def shortened(timeline):
        return replace(timeline, periods=timeline.periods[1:])

    last = stage.looks[-1]
    incidents = [replace(incident, timelines=tuple(map(shortened, incident.timelines))) for incident in last.incidents]
    stage.looks[-1] = last._replace(incidents=incidents)


def without_beginnings(stage):
    stage.told = {channel: messages[-1:] for channel, messages in stage.told.items()}


def with_failure_in_recovery(stage):
    sentence = Reason("address_fails", address="mobile-1")
    rewrite(stage, lambda message: message._replace(sentences=[*message.sentences, sentence]))


TWO_FAULTS = Fault("silence", "mobile", 30, 165), Fault("shop-502", "all", 70, 245)
OUTAGE = (Fault("www-503", "all", 30, 165),)


@pytest.mark.parametrize(
    ("faults", "falsify", "expected"),
    [
        (TWO_FAULTS, without_messages, {"P1", "P4"}),
        (TWO_FAULTS, without_failures, {"P2", "P5"}),
        (TWO_FAULTS, with_only_successes, {"P3"}),
        (TWO_FAULTS, without_moves, {"P5", "P6"}),
        (OUTAGE, without_ends, {"P7", "P8"}),
        (OUTAGE, with_only_warnings, {"P8"}),
        (OUTAGE, with_early_ends, {"P9"}),
        (OUTAGE, with_each_incident_thrice, {"P10"}),
        (OUTAGE, without_causes, {"P10"}),
        (OUTAGE, without_durations, {"P11"}),
        (OUTAGE, with_useless_commands, {"P11"}),
        (OUTAGE, with_doubts, {"P12"}),
        (OUTAGE, with_periods(lambda line: replace(line, interrupted=(), unknown=())), {"P14"}),
        (OUTAGE, with_periods(lambda line: replace(line, seconds=replace(line.seconds, low=0))), {"P15"}),
        (OUTAGE, with_another_past, {"P16"}),
        (OUTAGE, with_failure_in_recovery, {"P17"}),
        (OUTAGE, without_beginnings, {"P18"}),
    ],
)
def test_the_judge_finds_each_broken_promise(faults, falsify, expected):
    stage = copy(played_once(*faults))
    stage.looks = list(stage.looks)
    assert expected.isdisjoint(promise for promise, _ in broken_promises(stage))
    falsify(stage)
    assert {promise for promise, _ in broken_promises(stage)} >= expected


def test_a_name_that_returns_to_a_repaired_server_for_a_drain_has_no_outage():
    """After a relapse, the failure stays stored for two minutes."""
    relapse = Fault("shop-502", "mobile", 30, 70), Fault("shop-502", "mobile", 100, 140)
    stage = play(*relapse, Fault("drain", "telecom", 170, 230), Fault("drain", "unicom", 171, 231))
    assert broken_promises(stage) == []
    assert all(incident.began.high < 140 + FIRST_DAY for incident in stage.looks[-1].incidents)


def test_users_do_not_count_as_hurt_by_a_server_while_it_was_drained():
    stage = play(Fault("drain", "mobile", 30, 165), Fault("shop-502", "all", 120, 245))
    assert max(line.seconds.high for line in stage.availabilities[1].lines) < 245 - 120 + 60


def test_a_scattered_failure_blames_no_earlier_edit():
    story = story_of([Fault("shop-third", "mobile", 60, 200)])
    edit = {10: [lambda config: config.monitors["web"].model_copy(update={"timeout": 3})]}
    (incident,) = play_names(replace(story, writes=edit, seconds=200)).incidents
    assert (incident.began.low < FIRST_DAY + 10, incident.revision) == (True, None)


def test_scattered_failures_of_a_check_for_another_name_may_have_hurt_users():
    story = story_of([Fault("third", "unicom", 30, 200)], unused={0: "unicom"})
    (incident,) = play_names(replace(story, seconds=90)).incidents
    assert "may_have_failed" in incident.summary_reason.codes
