"""What the person on call gets: at most three messages for a cause, soon, and each of them true when it is sent."""

import asyncio
from collections import Counter
from dataclasses import replace
from functools import partial
from unittest.mock import patch

import pytest

from tests.simulation import configuration, members
from tests.simulation.configuration import NAME
from tests.simulation.installation import Installation, beside, on
from tests.simulation.play import play
from tests.simulation.story import (
    Story,
    carrier_loses,
    loses_power,
    loses_uplink,
    refuses_some,
    site_loses_power,
    stops,
)
from tests.simulation.written_stories import AGENTS, GOING_LIVE, MOBILE, SERVERS, TELECOM, TWO_NODES, UNICOM
from trunkline.documents.access_domain import AccessDomain
from trunkline.documents.settings import AlertSettings, Settings
from trunkline.replication.cluster_watch import ClusterWatch

NAMES = 100
PROMISE = 10
"""Seconds from the first changed answer to the first message."""


def documents_of(installation, addresses, **settings):
    """With many names, and the default of `flapping_seconds`."""
    for document in configuration.documents_of(installation, addresses):
        if isinstance(document, Settings):
            document = document.model_copy(update={"alerts": AlertSettings(), **settings})
        if isinstance(document, AccessDomain):
            fields = document.model_dump(exclude_defaults=True)
            copies = (fields | {"name": f"www{number}.example.com"} for number in range(1, NAMES))
            yield from map(AccessDomain.model_validate, copies)
        yield document


async def run_node(*arguments):
    """With the watch that finds other nodes unreachable, and takes over their alerts."""
    process = asyncio.get_running_loop()
    async with asyncio.TaskGroup() as group:
        group.create_task(members.run_node(*arguments))
        await asyncio.sleep(1)
        await ClusterWatch(process.node, process.members)._check_nodes()


def messages_of(installation, *faults, seconds, seed=0, log=None, **settings):
    """Plays a story, and checks what holds for all of them."""
    story = Story(installation, faults, seconds, seed)
    documents = partial(documents_of, **settings)
    with patch("tests.simulation.play.documents_of", documents), patch("tests.simulation.play.run_node", run_node):
        record = play(story, log)
    assert record.errors == []
    states = {(message.node, one["id"]): one["state"] for message in record.messages for one in message.alerts}
    assert set(states.values()) == {"resolved"}, "programs learn of each end"
    first_fault = min(fault.spans[0][0] for fault in faults)
    changes = [
        answers.since for history in record.answers.values() for answers in history if answers.since > first_fault
    ]
    if changes:
        assert record.messages[0].at <= min(changes) + PROMISE
    return record.messages


def types_of(messages):
    return [message.type for message in messages]


def servers_in(message, state="failing"):
    return {one["key"] for one in message.alerts if one["kind"] == "address" and one["state"] == state}


@pytest.mark.slow
def test_all_servers_die_together():
    begin, end = messages_of(GOING_LIVE, *(stops(server).at(10, 20) for server in SERVERS), seconds=70)
    assert begin.title.startswith(f"{NAME} and 99 more names are down for all users (failure of server-")
    assert end.title.startswith(f"{NAME} and 99 more names are back after ")
    assert servers_in(begin) == servers_in(end, "resolved") == set(SERVERS)


@pytest.mark.slow
def test_users_are_not_said_to_be_moved_to_a_server_whose_checks_are_undecided():
    """One server refuses connections, which is decided at once. The others are silent, and each check takes 5 s."""
    faults = stops(MOBILE).at(25, 40), loses_power(TELECOM).at(31, 34), loses_power(UNICOM).at(31, 34)
    installation = Installation((on("", "ns1"),), within=90, evaluation_count=9)
    begin, worse, _ = messages_of(installation, *faults, seconds=110)
    assert "have lost their server" in begin.title
    assert f"The last check of {TELECOM} has failed too, so the users who were moved there may" in begin.body
    assert "are down for all users" in worse.title


@pytest.mark.slow
def test_a_carrier_reaches_no_server():
    messages = messages_of(GOING_LIVE, carrier_loses("mobile", *SERVERS).at(10, 45), seconds=110)
    assert "are down for users on China Mobile" in messages[0].title
    assert len(messages) <= 3
    assert messages[-1].type == "success"


@pytest.mark.slow
@pytest.mark.parametrize(
    ("server", "expected"),
    [
        (TELECOM, [("ns2", "failure"), ("ns1", "success"), ("ns2", "success")]),
        (UNICOM, [("ns1", "failure"), ("ns1", "success")]),
    ],
    ids=["with the node that sends", "with the other node"],
)
def test_a_site_is_lost(server, expected):
    """A sender that returns while the locations still find the server down tells of its recovery too."""
    messages = messages_of(GOING_LIVE, site_loses_power(server).at(10, 90), seconds=160)
    assert servers_in(messages[0]) == {server}
    assert "cannot be reached" in messages[0].body
    assert [(message.node, message.type) for message in messages] == expected


@pytest.mark.slow
def test_the_brake_is_part_of_the_failure_that_it_holds():
    brake = Settings.model_validate({"brake": {"per_cent": 1}}).brake
    begin, end = messages_of(Installation(TWO_NODES), stops(MOBILE).at(10, 30), seconds=90, brake=brake)
    assert "node/all/brake" in {one["id"] for one in begin.alerts} & {one["id"] for one in end.alerts}
    assert servers_in(begin) == servers_in(end, "resolved") == {MOBILE}


@pytest.mark.slow
def test_two_unrelated_failures_stay_two():
    faults = stops(MOBILE).at(10, 40), stops(UNICOM).at(30, 30)
    messages = messages_of(Installation(TWO_NODES), *faults, seconds=100)
    assert messages[1].title == f"{NAME} and 99 more names: users on China Unicom are moved ({UNICOM} is down: refused)"
    assert [servers_in(message) for message in messages] == [{MOBILE}, {UNICOM}, set(), set()]
    assert [servers_in(message, "resolved") for message in messages[2:]] == [{MOBILE}, {UNICOM}]
    assert len({message.alerts[0]["incident"] for message in messages}) == 2


def test_a_server_that_flaps_is_three_messages():
    installation = Installation((on("", "ns1"),))
    messages = messages_of(installation, stops(MOBILE).at(10, 20).repeated(4, pause=20), seconds=500)
    assert len(messages) <= 3


@pytest.mark.slow
def test_a_flapping_server_that_stays_down_gets_a_message():
    faults = stops(MOBILE).at(10, 20).repeated(2, pause=40), loses_power(MOBILE).at(130, 100)
    messages = messages_of(Installation((on("", "ns1"),)), *faults, seconds=600)
    (message,) = (message for message in messages if 130 < message.at < 230)
    assert message.at < 130 + 75
    assert "It had also failed shortly before, and now stays down" in message.body


@pytest.mark.slow
def test_a_hold_does_not_prolong_the_alert_about_two_short_outages():
    installation = Installation((on("", "ns1"),), carriers=("mobile", "telecom"), avoid_unsteady=True)
    faults = (stops(server).at(20, 15).repeated(2, pause=38) for server in installation.servers)
    *_, end = messages_of(installation, *faults, seconds=440)
    assert end.type == "success"


@pytest.mark.slow
def test_a_half_dead_server_is_three_messages():
    """It stays out for longer than `flapping_seconds`."""
    installation = Installation((on("", "ns1"),), avoid_unsteady=True)
    messages = messages_of(installation, refuses_some(MOBILE, 0.5).at(10, 300), seconds=800)
    assert len(messages) <= 3


@pytest.mark.slow
def test_a_half_dead_server_that_locations_find_down_in_turn_is_three_messages():
    installation = replace(GOING_LIVE, avoid_unsteady=True)
    assert len(messages_of(installation, refuses_some(MOBILE, 0.5).at(10, 60), seconds=530, seed=1)) <= 3


@pytest.mark.slow
@pytest.mark.parametrize("seed", range(3))
def test_the_first_message_about_a_half_dead_server_blames_no_carrier(seed):
    installation = replace(GOING_LIVE, avoid_unsteady=True)
    story = Story(installation, (refuses_some(MOBILE, 0.5).at(10, 60),), 70, seed)
    assert f"{MOBILE} is down for" not in play(story).messages[0].title


def test_a_silent_agent_is_one_calm_message_and_its_end():
    installation = Installation((beside("telecom", "ns1"),), AGENTS[:1], by_line=True, within=90)
    assert types_of(messages_of(installation, stops("mobile").at(15, 120), seconds=460)) == ["warning", "success"]


@pytest.mark.slow
def test_an_uplink_that_comes_and_goes_ten_times():
    installation = Installation(TWO_NODES, within=90)
    messages = messages_of(installation, loses_uplink("ns1").at(15, 25).repeated(10, pause=15), seconds=740)
    assert Counter(message.node for message in messages) == {"ns1": 2, "ns2": 2}
