"""Public outages of others: one test each that the same cannot happen here."""

from pathlib import Path

import pytest

from tests.replication.in_process_cluster import Cluster, domain, first
from tests.support import given
from tests.support.in_process_node import DOWN, UP, NodeHarness, two_names, web
from tests.support.waiting import wait_until

SERVERS = ("192.0.2.1", "192.0.2.2", "192.0.2.3")

pytestmark = pytest.mark.anyio


async def test_aws_2025_delayed_worker_replaces_nothing_newer_and_clean_up_empties_no_name(tmp_path: Path) -> None:
    harness = NodeHarness(tmp_path)
    (first, two, three) = SERVERS
    domain = given.domain("www.example.com", ["P1", "P2", "P3"], policy="sequence", sequence_mode="non_preemptive")
    pools = [given.pool(f"P{number}", [f"a{number}"]) for number in (1, 2, 3)]
    for server in SERVERS:
        harness.prober.set_result(server, UP)
    await harness.put(web(), given.zone(), *given.addresses("a1", "a2", "a3", monitors=["web"]), *pools, domain)

    def active() -> list[str]:
        return [member.member for member in harness.node.stored.active_members.values()]

    async with harness.running():
        await wait_until(lambda: active() == ["P1"])
        async with harness.node.storage.writing:  # what the node decides now is written late
            harness.prober.set_result(first, DOWN)
            await wait_until(lambda: harness.query("www.example.com") == {two})
            await wait_until(lambda: harness.node.storage.writing._waiters)
            await harness.put(given.active_member(domain, "P3"))
        async with harness.node.storage.writing:  # behind the late write
            assert active() == ["P3"]
        assert harness.query("www.example.com") == {three}

        for server in SERVERS:
            harness.prober.set_result(server, DOWN)
        await wait_until(lambda: not any(pool.available for pool in harness.node.published.availability.pools.values()))
        assert harness.query("www.example.com")
        await harness.delete(given.active_member(domain, "P3"))
        assert harness.query("www.example.com")


async def test_cloudflare_2025_snapshot_that_one_node_cannot_load_never_reaches_the_others(tmp_path: Path) -> None:
    cluster = Cluster(tmp_path)
    async with cluster.running(*two_names(), first("ns3")) as nodes:
        ns1, _, ns3 = nodes
        ns3.refuse(b"large")
        large = domain("large.example.com", "Left")
        moved = domain("two.example.com", "Left")
        revision = await cluster.write(large, moved)
        await wait_until(lambda: "exceeds a limit" in ns1.members.this().because)
        for node in nodes:
            assert not node.node.answers.revisions.answers_by(revision)
            assert node.query("two.example.com") == {"192.0.2.2"}
        assert not ns1.query("large.example.com")

        corrected = await cluster.write(gone=[large])
        await wait_until(lambda: all(node.node.answers.revisions.answers_by(corrected) for node in nodes))
        assert {*map(frozenset, (node.query("two.example.com") for node in nodes))} == {frozenset({"192.0.2.1"})}
