"""The entries of nodes in the shared documents."""

import asyncio
import time

import pytest

from tests.support.in_process_node import NodeHarness, NodeWithoutLoops
from trunkline.replication.members import Members
from trunkline.replication.membership import join_with_replica
from trunkline.results.nodes import Member, NodeRole

pytestmark = pytest.mark.anyio


async def test_the_primary_stays_the_first_node_if_two_replicas_join_at_once(tmp_path):
    harness = NodeHarness(tmp_path, place="ns1", node_type=NodeWithoutLoops)
    replicas = [Member(name, NodeRole.REPLICA, "", 1, 1, time.time(), reachable=True) for name in ("ns2", "ns3")]
    async with harness.running():
        await harness.first_checks()
        members = Members(harness.node)
        await asyncio.gather(*(join_with_replica(members, replica) for replica in replicas))
        entries = harness.node.stored.nodes
    assert sorted(entries, key=lambda name: entries[name].joined) == ["ns1", "ns2", "ns3"]
