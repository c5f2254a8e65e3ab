"""The active member of a sequence that does not preempt: stored, the same for all nodes, and kept after a restart."""

from pathlib import Path

import pytest

from tests.support import given
from tests.support.in_process_node import DOWN, UP, NodeHarness, web
from tests.support.memory_store import MemoryStore
from tests.support.waiting import wait_until
from trunkline.documents.document import Document
from trunkline.node.loops import writer
from trunkline.node.storage import store_session
from trunkline.runtime import supervise
from trunkline.store.document_codec import edit_of

pytestmark = pytest.mark.anyio

P1, P2, P3 = (f"192.0.2.{number}" for number in (1, 2, 3))


def three_pools(**fields: object) -> list[Document]:
    names = ("a1", "a2", "a3")
    pools = [given.pool(f"P{number}", [name]) for number, name in enumerate(names, 1)]
    sequence = {"policy": "sequence", "sequence_mode": "non_preemptive", **fields}
    domain = given.domain("one.example.com", ["P1", "P2", "P3"], **sequence)
    return [web(), given.zone("example.com"), *given.addresses(*names, monitors=["web"]), *pools, domain]


async def wait_for_answer(harness: NodeHarness, endpoint: str) -> None:
    await wait_until(lambda: harness.query("one.example.com") == {endpoint})


async def wait_for_active_pool(harness: NodeHarness, pool: str) -> None:
    await wait_until(lambda: [member.member for member in harness.node.stored.active_members.values()] == [pool])


async def stored_active_members(harness: NodeHarness) -> list[str]:
    contents = await harness.store.read("incumbent")
    return [document.body["member"] for document in contents.documents]


async def wait_until_all_up(harness: NodeHarness) -> None:
    for endpoint in (P1, P2, P3):
        harness.prober.set_result(endpoint, UP)


async def test_active_member_stays_when_earlier_members_recover(tmp_path: Path) -> None:
    harness = NodeHarness(tmp_path)
    await wait_until_all_up(harness)
    await harness.put(*three_pools())
    async with harness.running():
        await wait_for_answer(harness, P1)
        harness.prober.set_result(P1, DOWN)
        harness.prober.set_result(P2, DOWN)
        await wait_for_answer(harness, P3)
        await wait_for_active_pool(harness, "P3")
        await wait_until_all_up(harness)
        await wait_until(
            lambda: all(pool.available for pool in harness.node.answers.publisher.published.availability.pools.values())
        )
        assert harness.query("one.example.com") == {P3}
        harness.prober.set_result(P3, DOWN)
        await wait_for_answer(harness, P1)


@pytest.mark.slow_cases
@pytest.mark.parametrize(
    "failure",
    [{"broken": "the disk is gone"}, {"full": True}, {"hangs": True}],
    ids=["no store", "a full disk", "a disk that hangs"],
)
@pytest.mark.usefixtures("quick_store_checks")
async def test_active_member_chosen_during_a_store_failure_is_stored_afterwards(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch, failure: dict[str, object]
) -> None:
    monkeypatch.setattr(store_session, "SILENCE_TIMEOUT", 0.05)
    monkeypatch.setattr(writer, "URGENT_WRITE_TIMEOUT", 0.05)
    monkeypatch.setattr(supervise, "WRITE_RETRY_DELAY", 0.05)
    harness = NodeHarness(tmp_path)
    await wait_until_all_up(harness)
    await harness.put(*three_pools())
    async with harness.running():
        await wait_for_answer(harness, P1)
        await wait_for_active_pool(harness, "P1")
        vars(harness.store).update(failure)
        await wait_until(lambda: harness.node.problems.present)
        harness.prober.set_result(P1, DOWN)
        await wait_for_answer(harness, P2)
        await wait_for_active_pool(harness, "P2")
        await wait_until_all_up(harness)
        await wait_until(
            lambda: all(pool.available for pool in harness.node.answers.publisher.published.availability.pools.values())
        )
        assert harness.query("one.example.com") == {P2}
        vars(harness.store).update(dict.fromkeys(failure))
        await wait_until(lambda: [problem.code for problem in harness.node.problems.present] == ["on_standby"])
        await wait_until(lambda: stored_active_members(harness), lambda members: members == ["P2"])
        assert harness.query("one.example.com") == {P2}


async def test_manual_failback_does_not_wait_for_a_store_that_hangs(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(writer, "URGENT_WRITE_TIMEOUT", 3600)
    harness = NodeHarness(tmp_path)
    await wait_until_all_up(harness)
    await harness.put(*three_pools(sequence_mode="manual_failback"))
    async with harness.running():
        await wait_for_active_pool(harness, "P1")
        harness.store.hangs = True
        harness.prober.set_result(P1, DOWN)
        await wait_for_active_pool(harness, "P2")
        harness.store.hangs = False
        await wait_until(lambda: stored_active_members(harness), lambda members: members == ["P2"])


@pytest.mark.slow
@pytest.mark.usefixtures("quick_store_checks")
async def test_manual_failback_outlasts_a_store_that_has_lost_the_failover(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(store_session, "RETRY_DELAY", 0.05)
    harness = NodeHarness(tmp_path)
    await wait_until_all_up(harness)
    await harness.put(*three_pools(sequence_mode="manual_failback"))
    async with harness.running():
        await wait_for_active_pool(harness, "P1")
        (earlier,) = harness.node.stored.active_members.values()
        harness.prober.set_result(P1, DOWN)
        await wait_until(lambda: stored_active_members(harness), lambda members: members == ["P2"])
        await wait_until_all_up(harness)
        await wait_until(lambda: harness.node.published.availability.pools["P1"].available)
        harness.store.broken = "the disk is gone"
        await wait_until(lambda: harness.node.storage.documents.has_failed)
        await MemoryStore.write(harness.store, [edit_of(earlier)], by="a restore", why="", at=0.0)
        harness.store.broken = None
        await wait_until(lambda: stored_active_members(harness), lambda members: members == ["P2"])
        assert harness.query("one.example.com") == {P2}


async def test_active_member_is_kept_after_a_restart(tmp_path: Path) -> None:
    harness = NodeHarness(tmp_path)
    await wait_until_all_up(harness)
    await harness.put(*three_pools())
    async with harness.running():
        await wait_for_answer(harness, P1)
        harness.prober.set_result(P1, DOWN)
        await wait_for_answer(harness, P2)
        await wait_for_active_pool(harness, "P2")
    later = harness.restarted()
    await wait_until_all_up(later)
    async with later.running():
        await later.first_checks()
        await wait_until(lambda: later.node.answers.publisher.published.availability.pools["P1"].available)
        assert later.query("one.example.com") == {P2}


async def test_changing_the_mode_clears_the_active_member(tmp_path: Path) -> None:
    harness = NodeHarness(tmp_path)
    await wait_until_all_up(harness)
    harness.prober.set_result(P1, DOWN)
    await harness.put(*three_pools())
    async with harness.running():
        await wait_for_answer(harness, P2)
        await wait_for_active_pool(harness, "P2")
        await wait_until_all_up(harness)
        await harness.put(*three_pools(sequence_mode="preemptive"))
        await wait_for_answer(harness, P1)
        await wait_until(lambda: not harness.node.stored.active_members)


async def test_preempting_sequence_stores_no_active_member(tmp_path: Path) -> None:
    harness = NodeHarness(tmp_path)
    await wait_until_all_up(harness)
    await harness.put(*three_pools(sequence_mode="preemptive"))
    async with harness.running():
        await wait_for_answer(harness, P1)
        harness.prober.set_result(P1, DOWN)
        await wait_for_answer(harness, P2)
        assert await harness.store.revision() == 1


async def test_last_available_addresses_are_answered_when_all_are_down(tmp_path: Path) -> None:
    harness = NodeHarness(tmp_path)
    await wait_until_all_up(harness)
    await harness.put(*three_pools(sequence_mode="preemptive", all_down="last_good"))
    async with harness.running():
        await wait_for_answer(harness, P1)
        harness.prober.set_result(P1, DOWN)
        harness.prober.set_result(P3, DOWN)
        await wait_for_answer(harness, P2)
        await wait_until(
            lambda: [last_good.addresses for last_good in harness.node.stored.last_good.values()] == [("a2",)]
        )
        harness.prober.set_result(P2, DOWN)
        await wait_until(lambda: not harness.node.answers.publisher.published.availability.pools["P2"].available)
        assert harness.query("one.example.com") == {P2}
