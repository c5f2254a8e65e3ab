"""Each node needs a name and a URL of its own. A mistake in one of them is reported, and harms no other node."""

import asyncio
from collections.abc import AsyncIterator
from contextlib import asynccontextmanager
from dataclasses import replace
from pathlib import Path
from typing import Any, cast

import pytest
from structlog.testing import capture_logs

from tests.replication.in_process_cluster import Cluster, Member
from tests.support.given import ANN
from tests.support.ports import free_port
from tests.support.waiting import wait_until
from trunkline.documents.node_documents import ClusterNode
from trunkline.documents.token import Token
from trunkline.errors import Conflict, Unauthorized
from trunkline.replication import members, membership, mesh, same_name
from trunkline.replication.cluster_watch import ClusterWatch
from trunkline.replication.exchange import Exchange
from trunkline.replication.members import Members
from trunkline.replication.mesh import Mesh
from trunkline.replication.replica_set import ReplicaSet
from trunkline.replication.same_name import RunningProcesses, can_connect
from trunkline.results.nodes import NodeRole

FIRST = "https://ns1.example.com:8443"
SECOND = "https://ns4.example.com:8443"


@pytest.fixture(autouse=True)
def impatient(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(mesh, "RETRY_DELAY", 0.01)
    monkeypatch.setattr(membership, "STOP_INTERVAL", 0.01)


@asynccontextmanager
async def registered(folder: Path) -> AsyncIterator[tuple[Cluster, Member]]:
    """The nodes ns1 to ns3, and ns1, which adds itself to the documents with the URL FIRST."""
    cluster = Cluster(folder)
    async with cluster.running() as (member, *_):
        exchange = asyncio.create_task(Mesh(member.node, member.members, FIRST, "secret").run())
        try:
            await wait_until(lambda: member.node.stored.nodes["ns1"].url == FIRST)
            yield cluster, member
        finally:
            exchange.cancel()
            await asyncio.wait({exchange})


@pytest.mark.anyio
async def test_node_gets_its_url_back_when_another_one_with_its_name_has_gone(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    """While both run, they do not replace each other's URL."""
    monkeypatch.setattr(mesh, "RemoteNode", lambda url, secret, authority: Namesake())
    async with registered(tmp_path) as (cluster, member):
        node = member.node
        await cluster.write(ClusterNode(name="ns1", url=SECOND, joined=1.0))
        await wait_until(lambda: any(SECOND in problem.message for problem in node.problems.present))
        assert node.stored.nodes["ns1"].url == SECOND
        monkeypatch.setattr(mesh, "RemoteNode", lambda url, secret, authority: Renamed())
        await wait_until(lambda: node.stored.nodes["ns1"].url == FIRST and not node.problems.present)


@pytest.mark.anyio
async def test_node_that_was_removed_while_it_ran_joins_again_with_its_token(tmp_path: Path) -> None:
    async with registered(tmp_path) as (cluster, member):
        config = member.node.stored
        await cluster.write(gone=[config.nodes["ns1"]])
        await wait_until(lambda: member.node.stored is not config)
        await wait_until(lambda: {"ns1", "local-ns1"} <= {*member.node.stored.nodes, *member.node.stored.tokens})


@pytest.mark.anyio
async def test_replica_that_was_removed_while_it_was_away_gets_its_token_back(tmp_path: Path) -> None:
    cluster = Cluster(tmp_path)
    async with cluster.running() as (member, *_):
        member.members.role = NodeRole.REPLICA
        replicas = ReplicaSet(
            member.node, member.members, SECOND, FIRST, tmp_path, lambda: "secret", lambda url: cast("Any", Namesake())
        )
        running = asyncio.create_task(replicas.run())
        await wait_until(lambda: "local-ns1" in member.node.stored.tokens)
        running.cancel()
        await asyncio.wait({running})


@pytest.mark.anyio
@pytest.mark.parametrize("name", ["ns1", "ns3"])
async def test_node_that_runs_is_not_removed(tmp_path: Path, monkeypatch: pytest.MonkeyPatch, name: str) -> None:
    """A running node would join again within seconds. This also holds for a primary that has taken over from this
    node, and so no longer fetches reports here."""
    monkeypatch.setattr(members, "MAX_FETCH_INTERVAL", 0.0)
    async with Cluster(tmp_path).running() as (member, *_):
        member.members.queue_for(name)
        member.members.role = NodeRole.REPLICA
        with pytest.raises(Conflict, match=f"{name} still runs.*: stop it first"):
            await membership.remove(member.members, name, ANN)
        assert name in member.node.stored.nodes


@pytest.mark.anyio
@pytest.mark.parametrize("sign", ["it is silent", "it fetches no reports", "its machine refuses connections"])
async def test_stopped_node_is_removed_with_its_token(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch, sign: str
) -> None:
    """Whoever finds the disk of a lost machine must not be an admin."""
    cluster = Cluster(tmp_path)
    async with cluster.running(Token(name="local-ns3", hash="0" * 64, created=1.0)) as (member, _, last):
        last.is_silent = True
        if sign == "it is silent":
            monkeypatch.setattr(members, "SILENT_AFTER", 0.0)
        elif sign == "it fetches no reports":
            monkeypatch.setattr(members, "MAX_FETCH_INTERVAL", 0.0)
            member.members.queue_for("ns3")
        else:
            urls = {name: f"http://127.0.0.1:{free_port()}" for name in ("ns1", "ns3")}
            await cluster.write(*(ClusterNode(name=name, url=url, joined=1.0) for name, url in urls.items()))
            await wait_until(lambda: member.node.stored.nodes["ns3"].url)
        await membership.remove(member.members, "ns3", ANN)
        assert not {"ns3", "local-ns3"} & {*member.node.stored.nodes, *member.node.stored.tokens}


@pytest.mark.anyio
async def test_node_and_its_clone_are_reported(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(same_name, "MIN_OVERLAP", 0.0)
    cluster = Cluster(tmp_path)
    async with cluster.running() as (first, second, _):
        watching = asyncio.create_task(ClusterWatch(first.node, first.members).run())
        await wait_until(lambda: {member.name for member in first.members.others() if member.heard} == {"ns2", "ns3"})
        assert not first.members.names_used_twice()
        first.members.note(Members(second.node).this())
        await wait_until(lambda: any("the name ns2," in problem.message for problem in first.node.problems.present))
        watching.cancel()
        await asyncio.wait({watching})


@pytest.mark.anyio
async def test_second_primary_is_reported_until_a_promotion_decides(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    """Such as a clone of the primary that was started with another name."""
    monkeypatch.setattr(same_name, "MIN_OVERLAP", 0.0)
    cluster = Cluster(tmp_path)
    async with cluster.running() as (first, *_):
        watching = asyncio.create_task(ClusterWatch(first.node, first.members).run())
        first_member, other = (
            replace(Members(first.node).this(), name=name, role=NodeRole.PRIMARY) for name in ("ns8", "ns9")
        )
        for primary in (first_member, other, first_member):
            first.members.note(primary)
        await wait_until(lambda: any("ns8 and ns9 each" in problem.message for problem in first.node.problems.present))
        first.members.primary = "ns2"
        await wait_until(lambda: not first.node.problems.present)
        watching.cancel()
        await asyncio.wait({watching})


@pytest.mark.anyio
async def test_two_replicas_of_the_same_name_do_not_replace_each_others_url(tmp_path: Path) -> None:
    """Each message of them was a write."""
    async with Cluster(tmp_path).running() as (first, *_):
        first_member, other = (replace(Members(first.node).this(), name="ns4", url=url) for url in (FIRST, SECOND))
        for replica in (first_member, other, first_member, other):
            await membership.join_with_replica(first.members, replica)
        assert first.node.stored.nodes["ns4"].url == SECOND
        assert [write.by for write in await first.store.history(kind=ClusterNode.kind, key="ns4")] == ["ns1"] * 2


class OtherCluster:
    """A node that shares no documents with this one."""

    name = SECOND

    async def note(self, member: object) -> None:
        raise Unauthorized("unknown token")

    async def reports(self, name: str, *, anew: bool) -> None:
        raise Unauthorized("unknown token")

    async def report(self, reports: object) -> None:
        raise Unauthorized("unknown token")

    async def demand_news(self, known: object) -> None:
        raise Unauthorized("unknown token")

    async def send_demand(self, news: object) -> None:
        raise Unauthorized("unknown token")


class Namesake(OtherCluster):
    """A primary that has the name of its replica."""

    url = FIRST

    async def note(self, member: object) -> None:
        raise Conflict("both nodes are named ns1")


class Renamed(Namesake):
    """A node that was restarted with another name."""

    async def note(self, member: object) -> None:
        return


@pytest.mark.anyio
async def test_replica_with_the_name_of_its_primary_has_a_problem(tmp_path: Path) -> None:
    cluster = Cluster(tmp_path)
    async with cluster.running() as (member, *_):
        member.members.role = NodeRole.REPLICA
        exchange = Exchange(member.node, member.members, cast("Any", Namesake()))
        running = asyncio.create_task(exchange.run())
        await wait_until(
            lambda: any(f"ns1 runs at {FIRST}" in problem.message for problem in member.node.problems.present)
        )
        running.cancel()
        await asyncio.wait({running})


@pytest.mark.parametrize(
    ("messages", "now", "expected"),
    [
        ([("a", 0.0), ("a", 50.0)], 50.0, ()),
        ([("a", 0.0), ("a", 50.0), ("b", 49.0), ("b", 60.0)], 60.0, ()),
        ([("a", 0.0), ("b", 1.0), ("a", 20.0), ("b", 21.0)], 21.0, ("ns2",)),
        ([("a", 0.0), ("b", 1.0), ("a", 20.0), ("b", 99.0)], 99.0, ()),
        ([("", 0.0), ("b", 1.0), ("", 20.0), ("b", 21.0)], 21.0, ()),
    ],
    ids=["one process", "a restart", "two processes", "one of them has ended", "another release"],
)
def test_only_processes_at_the_same_time_have_a_name_twice(
    messages: list[tuple[str, float]], now: float, expected: tuple[str, ...]
) -> None:
    processes = RunningProcesses()
    for process, at in messages:
        processes.note("ns2", process, at)
    assert processes.used_twice(now) == expected


@pytest.mark.parametrize(
    ("here", "there", "expected"),
    [
        (FIRST, SECOND, True),
        (FIRST, "", False),
        (FIRST, "http://127.0.0.1:8300", False),
        ("http://127.0.0.1:8300", FIRST, True),
        ("http://127.0.0.1:8300", "http://127.0.0.1:8301", True),
        ("http://127.0.0.1:8300", "http://127.0.0.1:8300", False),
    ],
)
def test_loopback_address_of_another_machine_is_not_called(here: str, there: str, expected: bool) -> None:
    assert can_connect(here, there) is expected


@pytest.mark.anyio
async def test_equal_node_with_other_documents_is_named_as_such(tmp_path: Path) -> None:
    """A new token, which the error of that node suggests, would not help."""
    cluster = Cluster(tmp_path)
    async with cluster.running() as (member, *_):
        member.members.role = NodeRole.EQUAL
        with capture_logs() as logs:
            exchange = Exchange(member.node, member.members, cast("Any", OtherCluster()), sends=False)
            running = asyncio.create_task(exchange.run())
            await wait_until(lambda: any("start both with the same --store" in entry["event"] for entry in logs))
            running.cancel()
            await asyncio.wait({running})


@pytest.mark.parametrize(
    ("url", "new_url", "expected"),
    [
        ("https://192.0.2.1:8443", "https://192.0.2.2:8443", True),
        ("http://10.0.0.1:8300", "http://10.0.0.2:8300", True),
        ("https://192.0.2.1:8443", "http://192.0.2.2:8300", False),
        ("https://192.0.2.1:8443", "https://127.0.0.1:8443", False),
        ("https://192.0.2.1:8443", "", False),
    ],
)
def test_no_node_moves_to_loopback_or_away_from_tls(url: str, new_url: str, expected: bool) -> None:
    assert same_name.may_replace(url, new_url) == expected


@pytest.mark.anyio
async def test_replica_that_responds_but_does_not_connect_is_not_called_unreachable(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    async with Cluster(tmp_path).running() as (first, second, third):
        await membership.join(first.members, {"ns2": SECOND})
        first.members.role = NodeRole.PRIMARY
        second.is_silent = third.is_silent = True
        monkeypatch.setattr("trunkline.replication.members.SILENT_AFTER", 0.0)
        monkeypatch.setattr("trunkline.replication.members.MAX_FETCH_INTERVAL", 3600.0)
        first.members.note_connection(SECOND, works=True)
        watching = asyncio.create_task(ClusterWatch(first.node, first.members).run())
        await wait_until(lambda: len(first.node.problems.present) > 1)
        messages = {problem.type.code: problem.message for problem in first.node.problems.present}
        assert messages["own_url_fails"].startswith("node ns2 runs, but does not connect to this node")
        assert messages["node_unreachable"].startswith("node ns3 cannot be reached")
        watching.cancel()
        await asyncio.wait({watching})
