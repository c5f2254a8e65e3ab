"""Replicas that lost their primary know each other, so that one of them sends the alerts of all."""

import asyncio
from contextlib import AsyncExitStack
from pathlib import Path
from typing import Any

import pytest

from tests.replication.in_process_cluster import Cluster, Member
from tests.support.waiting import wait_until
from trunkline.documents.node_documents import ClusterNode
from trunkline.replication import members
from trunkline.replication.replica_set import ReplicaSet
from trunkline.results.nodes import Member as Status
from trunkline.results.nodes import NodeRole

pytestmark = pytest.mark.anyio


class Direct:
    """The API of another node in this process."""

    def __init__(self, url: str, nodes: dict[str, Member]) -> None:
        self.url = self.name = url
        self._other = nodes[url]

    async def note(self, status: Status) -> tuple[Status, ...]:
        self._other.members.note(status)
        return (self._other.members.this(),)

    async def reports(self, name: str, *, anew: bool) -> tuple[Any, ...]:
        await asyncio.sleep(0.01)
        return ()

    async def demand_news(self, known: object) -> None:
        """No name spills over, so there is never any."""
        await asyncio.Event().wait()

    send_demand = demand_news


@pytest.mark.slow
async def test_one_of_two_replicas_sends_the_alerts_when_the_primary_is_gone(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    cluster = Cluster(tmp_path)
    async with cluster.running() as nodes, AsyncExitStack() as stack:
        first, second, third = nodes
        by_url = {f"http://{node.node.place}": node for node in nodes}
        for url, member in by_url.items():
            member.members.role = NodeRole.PRIMARY if member is first else NodeRole.REPLICA
            member.members.url = url
        await wait_until(lambda: {member.role for member in second.members.others()} == {"primary", "replica"})
        for member in nodes:
            member.is_silent = True  # from now on only what they send directly counts
        documents = [ClusterNode(name=node.node.place, url=url, joined=1.0) for url, node in by_url.items()]
        await cluster.write(*documents)
        for member in (second, third):
            arguments: Any = (tmp_path, lambda: "secret", lambda url: Direct(url, by_url))
            replicas = ReplicaSet(member.node, member.members, "http://ns1", member.members.url, *arguments)
            running = asyncio.create_task(replicas._exchange_with_replicas())
            stack.callback(running.cancel)
        monkeypatch.setattr(members, "SILENT_AFTER", 7.0)  # longer than two messages take
        await wait_until(
            lambda: not any(member.reachable for member in second.members.others() if member.name == "ns1")
        )
        for member in (second, third):
            assert {problem.name for problem in member.members.present() if problem.reachable} == {"ns2", "ns3"}
            assert member.members.is_alerting() == (member is second)
