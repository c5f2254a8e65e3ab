"""The time since the last message of a node does not depend on the clocks of other machines."""

import asyncio
import time
from dataclasses import replace
from pathlib import Path

import pytest

from tests.support.in_process_node import NodeHarness, NodeWithoutLoops, healthy
from trunkline.documents.node_documents import ClusterNode
from trunkline.replication.cluster_watch import nodes_behind
from trunkline.replication.members import SILENT_AFTER, Members
from trunkline.results.nodes import Member, NodeRole, RolloutState

DAY = 86_400.0
NODES = [ClusterNode(name=name, joined=1.0) for name in ("ns1", "ns2", "ns3")]


def members_with(folder: Path) -> Members:
    """The members as seen by ns1, which shares its documents with ns2 and ns3."""
    harness = NodeHarness(folder, place="ns1", node_type=NodeWithoutLoops)

    async def read_documents() -> None:
        await harness.put(*NODES)
        async with harness.running():
            await harness.first_checks()

    asyncio.run(read_documents())
    return Members(harness.node)


@pytest.fixture
def members(tmp_path: Path) -> Members:
    return members_with(tmp_path)


def member(name: str, last_contact: float) -> Member:
    return Member(name, NodeRole.EQUAL, "", 1, 1, last_contact, reachable=True)


@pytest.mark.parametrize("ahead", [-DAY, 0.0, DAY])
def test_node_whose_clock_is_wrong_does_not_change_who_is_reachable(members: Members, ahead: float) -> None:
    remote_time = time.time() + ahead
    members.note(member("ns2", remote_time), [member("ns3", remote_time - SILENT_AFTER - 1)])
    assert {member.name: member.reachable for member in members.others()} == {"ns2": True, "ns3": False}


def test_clocks_that_differ_are_known_as_soon_as_nodes_exchange_their_status(members: Members) -> None:
    assert members.earliest_clock() is None
    members.note(member("ns2", time.time() + 600))
    assert members.wrong_clocks() == {"ns2": pytest.approx(600, abs=5)}
    assert members.earliest_clock() == pytest.approx(time.time(), abs=5)
    members.note(member("ns3", time.time() - 600))
    assert members.earliest_clock() == pytest.approx(time.time() - 600, abs=5)
    members.note(member("ns2", time.time()))
    members.note(member("ns3", time.time()))
    assert not members.wrong_clocks()


def test_time_of_the_last_alert_does_not_depend_on_the_clock_of_its_sender(members: Members) -> None:
    now = time.time()
    members.note(replace(member("ns2", now + DAY), alerted=now + DAY - 30))
    members.note(replace(member("ns3", now), alerted=now - 60))
    assert members.last_alert() == pytest.approx(now - 30, abs=5)


def test_older_information_does_not_replace_newer(members: Members) -> None:
    now = time.time()
    members.note(member("ns3", now))
    members.note(member("ns2", now), [replace(member("ns3", now - 3), revision=7)])
    assert {member.name: member.revision for member in members.others()}["ns3"] == 1


def test_nobody_counts_as_silent_because_this_process_was_paused(
    members: Members, monkeypatch: pytest.MonkeyPatch
) -> None:
    now = time.monotonic()
    monkeypatch.setattr(time, "monotonic", lambda: now)
    members.note(member("ns3", time.time()))
    now += DAY
    assert not members.silent_since(time.time())
    for _ in range(int(SILENT_AFTER) + 1):
        now += 1
        members.others()
    assert "ns3" in members.silent_since(time.time())


@pytest.mark.parametrize(
    ("primary_silent_for", "replica_silent_for", "rollout", "behind"),
    [
        (1, 1, RolloutState.CURRENT, {"ns2"}),
        (9, 1, RolloutState.CURRENT, set()),  # the primary may be dead, but still counts as reachable
        (1, 9, RolloutState.CURRENT, set()),
        (1, 1, RolloutState.WAITING, set()),
    ],
)
def test_replica_is_only_blamed_for_a_revision_that_it_can_get(primary_silent_for, replica_silent_for, rollout, behind):
    now = time.time()
    member = Member("ns3", NodeRole.REPLICA, "", 9, 9, now, reachable=True)
    primary = replace(member, name="ns1", role=NodeRole.PRIMARY, heard=now - primary_silent_for)
    replica = replace(member, name="ns2", revision=5, published=5, heard=now - replica_silent_for, rollout=rollout)
    assert nodes_behind(member, [primary, replica]) == behind


@pytest.mark.anyio
async def test_status_is_sent_again_once_when_new_answers_have_their_digest(tmp_path: Path) -> None:
    """Otherwise the other nodes could not compare answers while these change more often than the heartbeat."""
    async with healthy(NodeHarness(tmp_path)) as harness:
        members = Members(harness.node)
        sent_digests: list[str] = []
        harness.node.send_status = lambda: sent_digests.append(members._digest)  # type: ignore[method-assign]
        for _ in range(2):
            await members.update_digest()
        assert sent_digests == [members.this().digest] != [""]
