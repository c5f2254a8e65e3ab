"""Stories of a non-preemptive list whose nodes have lost their store, so that only they can keep the active member.

Answers leave the active member only when it is down and another is up, and nodes in contact have the same one.
"""

import os
import random
from itertools import combinations, pairwise
from unittest.mock import patch

import pytest

from tests.simulation import configuration
from tests.simulation.installation import Installation, beside, on, server_of
from tests.simulation.members import HealthNode
from tests.simulation.play import play
from tests.simulation.story import Story, loses_power, loses_uplink, site_loses_power, stops
from tests.support import given
from tests.support.in_process_node import FragileStore
from trunkline.documents.node_documents import ActiveMember
from trunkline.errors import StoreNotWritable
from trunkline.node.loops.active_members import ActiveMembers, SplitMembers
from trunkline.node.node import Node

PRIMARY, STANDBY = server_of("mobile"), server_of("telecom")
NODES = beside("mobile", "ns1", references="working"), beside("telecom", "ns2", references="working")
TWO_SITES = Installation(NODES, carriers=("mobile", "telecom"))
THREE_SITES = Installation((*NODES, on("unicom", "ns3", references="working")))

SETTLING = 45.0
"""Seconds in which the checks see a change, and the nodes connect again."""

SPLIT = "active_members_differed"


class LostStore(FragileStore):
    """Has only what the operator has written."""

    async def write(self, *edits, by, **account):
        if by != "the operator":
            await self.catch_up()
        return await super().write(*edits, by=by, **account)

    async def catch_up(self):
        raise StoreNotWritable("the primary is down")


def list_of_addresses(installation):
    yield given.pool("all", installation.servers, policy="sequence", sequence_mode="non_preemptive")
    yield given.domain(configuration.NAME, ["all"])
    yield ActiveMember(name="pool all", member=PRIMARY)


def list_of_pools(installation):
    yield from (given.pool(server, [server]) for server in installation.servers)
    yield given.domain(configuration.NAME, installation.servers, policy="sequence", sequence_mode="non_preemptive")
    yield ActiveMember(name=f"access_domain {configuration.NAME}/A", member=PRIMARY)


def play_with_list(story):
    health_loops = HealthNode._all_loops

    def all_loops(node):
        return [
            *health_loops(node),
            *(loop for loop in Node._all_loops(node) if isinstance(loop, ActiveMembers | SplitMembers)),
        ]

    with (
        patch.object(configuration, "_steering", list_of_pools if story.seed % 2 else list_of_addresses),
        patch.object(HealthNode, "_all_loops", all_loops),
        patch("tests.simulation.play.FragileStore", LostStore),
    ):
        return play(story)


def draw(seed):
    chance = random.Random(seed)
    installation = chance.choice([TWO_SITES, THREE_SITES])
    machines = [*installation.servers, *(node.name for node in installation.nodes)]
    faults = []
    for _ in range(chance.randint(2, 6)):
        fault = chance.choice([stops, stops, loses_power, site_loses_power, loses_uplink])(chance.choice(machines))
        faults.append(fault.at(chance.uniform(20, 400), chance.choice([5, 30, 60, 120])))
    return Story(installation, tuple(faults), seed=seed)


class Judge:
    """Knows the truth, and the answers of the nodes."""

    def __init__(self, story, record):
        self.story = story
        self.record = record
        self.nodes = [node.name for node in story.installation.nodes]

    def answer(self, node, at):
        return [answers.servers["users-abroad"] for answers in self.record.answers[node] if answers.since <= at][-1]

    def recent_worlds(self, at, seconds=SETTLING):
        return [world for world in self.story.worlds if world.begins <= at and world.ends > at - seconds]

    def are_in_contact(self, first, second, at, seconds=SETTLING):
        worlds = self.recent_worlds(at, seconds)
        return all(world.runs(first) and world.runs(second) and world.connects(first, second) for world in worlds)

    def is_failover(self, left, entered, at):
        """Whether some node has recently been unable to reach the one server, and some has reached the other."""
        views = [(world, node) for world in self.recent_worlds(at) for node in self.nodes if world.runs(node)]
        has_failed = any(not world.serves(left, node) for world, node in views)
        return has_failed and any(world.serves(entered, node) for world, node in views)

    def is_reunion(self, node, entered, at):
        """Whether the node takes the member of a node from which it was apart."""
        apart = [other for other in self.nodes if other != node and not self.are_in_contact(node, other, at)]
        return any(self.answer(other, at) == {entered} for other in apart)

    def complaints(self):
        yield from self.record.errors
        for node in self.nodes:
            for before, after in pairwise(self.record.answers[node]):
                (left,), (entered,) = before.servers["users-abroad"], after.servers["users-abroad"]
                at = after.since
                if left != entered and not (self.is_failover(left, entered, at) or self.is_reunion(node, entered, at)):
                    yield f"{at:.1f} s: {node} leaves {left} for {entered}"
        for world in self.story.worlds:
            if world.ends - world.begins < SETTLING:
                continue
            for first, second in combinations(self.nodes, 2):
                differ = self.answer(first, world.ends) != self.answer(second, world.ends)
                if differ and self.are_in_contact(first, second, world.ends):
                    yield f"{world.ends:.1f} s: {first} and {second} have different active members"
        has_split = any(SPLIT in display.problems for display in self.record.displays.values())
        has_two_answers = len({self.answer(node, at) for node in self.nodes for at in self.times()}) > 1
        if has_split and not has_two_answers:
            yield "a problem says that nodes differed, but all had only one answer"

    def times(self):
        return [answers.since for history in self.record.answers.values() for answers in history if answers.since > 15]


def judged(story):
    judge = Judge(story, play_with_list(story))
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


@pytest.mark.parametrize("restart", [stops, loses_power])
def test_a_failover_outlasts_a_restart_and_reaches_the_node_that_returns(restart):
    faults = loses_power(PRIMARY).at(20, 60), loses_power("ns1").at(20, 180), restart("ns2").at(140, 5)
    judge = judged(Story(TWO_SITES, faults, 280))
    assert servers_of(judge, "ns1") == servers_of(judge, "ns2") == [PRIMARY, STANDBY]
    assert judge.answer("ns1", 203) == {STANDBY}
    assert not has_split_alert(judge)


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


def test_sites_that_lose_each_other_agree_afterwards_and_send_an_alert():
    judge = judged(Story(TWO_SITES, (loses_uplink("ns1").at(20, 100),), 200))
    assert (judge.answer("ns1", 110), judge.answer("ns2", 110)) == ({PRIMARY}, {STANDBY})
    assert has_split_alert(judge)


@pytest.mark.slow
@pytest.mark.parametrize("seed", range(int(os.environ.get("STORIES", "2"))))
def test_random_stories_keep_the_active_member(seed):
    judged(draw(seed))
