"""Staged rollout: some nodes apply new documents first, the others follow when these answer correctly by them."""

import time
from contextlib import AsyncExitStack, ExitStack, suppress
from pathlib import Path
from typing import Any

import pytest

from tests.replication.in_process_cluster import Cluster, domain, first
from tests.support import given
from tests.support.in_process_node import DOWN, two_names
from tests.support.line_table_jobs import import_table, wait_for_end
from tests.support.waiting import wait_until
from trunkline.console.i18n import Translator
from trunkline.control.line_table.jobs import roll_back_table
from trunkline.documents.config import Config
from trunkline.errors import Conflict
from trunkline.line_tables.tables import LineTables
from trunkline.node.first_nodes import WaitingRevision
from trunkline.reasons.reason import Reason
from trunkline.replication import members
from trunkline.replication.rollout import choose_revision
from trunkline.results.nodes import Member, NodeRole, RolloutState
from trunkline.snapshot.snapshot import SnapshotChange

pytestmark = pytest.mark.anyio


def member(name: str, published: int, checked: int = 0, *, reachable: bool = True, because: str = "") -> Member:
    last_contact = time.time()
    return Member(name, NodeRole.EQUAL, "", 9, published, last_contact, reachable, "", checked=checked, because=because)


GONE: dict[str, Any] = {"reachable": False}


@pytest.mark.parametrize(
    ("skipped", "others", "expected"),
    [
        pytest.param((), [member("ns3", 6, 6)], 6, id="the first node answers correctly by the newest"),
        pytest.param((), [member("ns3", 6, 5)], 5, id="by the one before; the newest is not checked yet"),
        pytest.param((), [member("ns3", 7, 7)], 7, id="by a revision with overrides after the newest"),
        pytest.param((), [member("ns3", 6, 4)], "ns3 does not answer correctly from it", id="not checked"),
        pytest.param((), [member("ns3", 9, 9)], "ns3 does not", id="by one that is not known here yet"),
        pytest.param((), [member("ns3", 4, 4, because="too large")], "from it (too large)", id="an internal error"),
        pytest.param((), [member("ns3", 6, 6, **GONE)], "ns3 cannot be reached", id="gone since the write"),
        pytest.param((), [], "ns3 cannot be reached", id="never reachable"),
        pytest.param(("ns3",), [member("ns3", 4, **GONE)], 6, id="gone before the write"),
        pytest.param((), [member("ns3", 4), member("ns2", 6)], 6, id="another node followed already"),
        pytest.param((), [member("ns3", 4), member("ns2", 6, **GONE)], "ns3 does not", id="it is gone since"),
    ],
)
def test_node_follows_the_newest_revision_by_which_all_first_nodes_answer(
    skipped: tuple[str, ...], others: list[Member], expected: int | str
) -> None:
    waiting = [WaitingRevision(revision, Config(last), 0.0, frozenset(skipped)) for revision, last in ((5, 5), (6, 7))]
    chosen = choose_revision(waiting, ["ns3"], others)
    if isinstance(expected, int):
        assert isinstance(chosen, WaitingRevision)
        assert chosen.includes(expected)
    else:
        assert isinstance(chosen, Reason)
        assert expected in str(chosen)


def test_every_first_node_counts() -> None:
    waiting = [WaitingRevision(6, Config(6), 0.0, frozenset())]
    for checked, follows in ((6, True), (5, False)):
        others = [member("ns3", 6, 6), member("ns4", 6, checked)]
        assert isinstance(choose_revision(waiting, ["ns3", "ns4"], others), WaitingRevision) == follows


@pytest.mark.slow
async def test_failover_overrides_and_restarts_change_nothing_else_while_a_revision_is_held_back(
    tmp_path: Path,
) -> None:
    cluster = Cluster(tmp_path)
    async with cluster.running(*two_names(), first("ns3", wait=1.0)) as (ns1, ns2, ns3):
        ns3.refuse(b"large")
        large = domain("large.example.com", "Left")
        held = await cluster.write(large, domain("two.example.com", "Left"))
        await wait_until(lambda: ns1.members.this().rollout is RolloutState.HELD)
        assert "repair that node" in ns1.members.this().because
        assert not await ns1.node.answers.revisions.wait_for(held)

        override = await cluster.write(given.override("left", "down"))
        for node in (ns1, ns2):
            assert await node.node.answers.revisions.wait_for(override)
            assert node.query("one.example.com") == {"192.0.2.2"}
        ended = await cluster.write(gone=[given.override("left", "down")])
        assert await ns1.members.wait_for_revision(ended, within=60)

        for node in (ns1, ns2, ns3):
            node.prober.set_result("192.0.2.1", DOWN)
            await wait_until(lambda node=node: node.query("one.example.com") == {"192.0.2.2"})

        assert not any(member.node.answers.revisions.answers_by(held) for member in (ns1, ns2, ns3))

    restarted = cluster.new("ns1")
    newest = await cluster.store.revision()
    async with restarted.running():
        await restarted.first_checks()
        await restarted.put(given.override("right", "down"))
        assert restarted.query("two.example.com") == {"192.0.2.2"}
        assert "ns3" in restarted.node.because
        restarted.members.note(member("ns3", newest + 1, newest + 1))
        await wait_until(lambda: restarted.query("two.example.com") == {"192.0.2.1"})


async def test_first_node_that_was_gone_before_the_change_is_skipped(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    cluster = Cluster(tmp_path)
    async with cluster.running(*two_names(), first("ns3")) as (ns1, ns2, ns3):
        monkeypatch.setattr(members, "SILENT_AFTER", 1000.0)
        ns3.is_silent = True
        revision = await cluster.write(domain("two.example.com", "Left"))
        assert not await ns1.node.answers.revisions.wait_for(revision)
        monkeypatch.setattr(members, "SILENT_AFTER", 0.5)  # they notice only now
        await wait_until(
            lambda: ns1.node.answers.revisions.answers_by(revision) and ns2.node.answers.revisions.answers_by(revision)
        )


async def test_first_node_that_fails_with_the_change_holds_it_back(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    """The first node reports that it has the documents before it uses them."""
    cluster = Cluster(tmp_path)
    async with cluster.running(*two_names(), first("ns3")) as (ns1, ns2, ns3):
        publish = ns3.engine.publish

        def crash(change: SnapshotChange, *, whole: bool = False) -> None:
            ns3.is_silent = True
            publish(change, whole=whole)

        monkeypatch.setattr(ns3.engine, "publish", crash)
        monkeypatch.setattr("trunkline.replication.rollout.ANNOUNCE_TIMEOUT", 60.0)
        held = await cluster.write(domain("two.example.com", "Left"))
        await wait_until(lambda: ns3.is_silent)
        monkeypatch.setattr(members, "SILENT_AFTER", 0.5)
        await wait_until(lambda: "ns3 cannot be reached" in ns1.members.this().because)
        assert not any(node.node.answers.revisions.answers_by(held) for node in (ns1, ns2))
        corrected = await cluster.write(domain("two.example.com", "Left", "Right"))
        await wait_until(
            lambda: (
                ns1.node.answers.revisions.answers_by(corrected) and ns2.node.answers.revisions.answers_by(corrected)
            )
        )


async def test_new_node_answers_by_what_the_others_answer_by_and_by_nothing_that_is_held_back(tmp_path: Path) -> None:
    cluster = Cluster(tmp_path)
    async with cluster.running(*two_names(), first("ns3")) as nodes, AsyncExitStack() as stack:
        fourth, fifth = (cluster.new(name) for name in ("ns4", "ns5"))
        cluster.nodes = [*nodes, fourth, fifth]
        await stack.enter_async_context(fourth.taking_part())
        await wait_until(lambda: fourth.node.ready and fourth.query("two.example.com") == {"192.0.2.2"})

        nodes[2].refuse(b"large")
        large = domain("large.example.com", "Left")
        await cluster.write(large)
        await stack.enter_async_context(fifth.taking_part())
        await wait_until(lambda: "exceeds a limit" in fifth.node.because)
        assert not fifth.node.ready
        await cluster.write(gone=[large])
        await wait_until(lambda: fifth.node.ready and fifth.query("two.example.com") == {"192.0.2.2"})


@pytest.mark.slow
async def test_line_table_waits_for_the_first_node_and_can_be_discarded(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(members, "SILENT_AFTER", 1000.0)  # an import may take longer than the usual time
    cluster = Cluster(tmp_path)

    def lines() -> list[str]:
        return [node.node.table.find("8.8.8.8").lines[0] for node in cluster.nodes]

    def are_idle() -> bool:
        with ExitStack() as stack, suppress(Conflict):  # they are locked until the table in use is saved
            for node in cluster.nodes:
                stack.enter_context(node.line_tables.locked())
            return True
        return False

    async with cluster.running(*two_names(), first("ns3", wait=3600.0)) as (ns1, ns2, ns3):
        before = lines()[0]
        ns3.is_silent = True
        job = await import_table(ns1)
        assert (await wait_for_end(ns1, job)).result.waits
        await wait_until(lambda: "the new line table waits" in ns2.members.this().because)
        await wait_until(lambda: lines() == [before, before, "unicom"])
        assert LineTables(ns1.saved.with_name("lines"), given.carriers).waiting
        await wait_until(are_idle)
        with pytest.raises(Conflict, match="in a few seconds") as refused:
            await import_table(ns1)
        assert Translator("zh").refusal(refused.value) == "上次选用的线路表尚未在所有节点生效；请过几秒再试"

        ns3.is_silent = False
        await wait_until(lambda: lines() == ["unicom"] * 3 and are_idle())

        ns3.is_silent = True
        for _ in range(2):  # to the table before, and then not to it
            await roll_back_table(ns1.node, by="a test", why="")
        await wait_until(lambda: not any(node.line_tables.waiting for node in cluster.nodes))
        await wait_until(lambda: lines() == ["unicom"] * 3)
