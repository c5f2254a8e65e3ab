"""A node that shares active members asks the others at its start, and is silent no longer than that."""

from pathlib import Path

import pytest

from tests.support import given
from tests.support.in_process_node import DOWN, UP, NodeHarness, web
from tests.support.waiting import wait_until
from trunkline.documents.node_documents import ActiveMember, ClusterNode

pytestmark = pytest.mark.anyio

NAME = "db.example.com"


@pytest.fixture
async def stopped(tmp_path: Path) -> NodeHarness:
    """Its active pool has a dead address, which the next start checks before it publishes."""
    harness = NodeHarness(tmp_path)
    for number, result in enumerate([UP, DOWN, UP], 1):
        harness.prober.set_result(f"192.0.2.{number}", result)
    await harness.put(
        web(),
        given.zone("example.com"),
        *given.addresses("first", "dead", "standby", monitors=["web"]),
        given.pool("Main", ["first", "dead"]),
        given.pool("Standby", ["standby"]),
        given.domain(NAME, ["Main", "Standby"], policy="sequence", sequence_mode="non_preemptive"),
        ActiveMember(name=f"access_domain {NAME}/A", member="Main"),
        *(ClusterNode(name=name, url="http://127.0.0.1:1", joined=1.0) for name in ("here", "other")),
    )
    async with harness.running():
        await harness.first_checks()
    return harness


async def test_the_snapshot_answers_during_the_first_check_if_the_others_know_no_failover(stopped: NodeHarness) -> None:
    async with stopped.restarted().running() as harness:
        await wait_until(lambda: harness.prober.checks)
        assert harness.engine.started
        assert harness.query(NAME) == {"192.0.2.1"}


async def test_the_snapshot_does_not_answer_after_a_failover_at_another_node(stopped: NodeHarness) -> None:
    harness = stopped.restarted()

    async def learn_of_failover() -> None:
        standby = ActiveMember(name=f"access_domain {NAME}/A", member="Standby")
        await harness.node.storage.documents.change_without_store([standby], [], by="trunkline", why="")

    harness.node.cluster.meet_others = learn_of_failover
    async with harness.running():
        await wait_until(lambda: harness.engine.started)
        assert harness.query(NAME) == {"192.0.2.3"}
