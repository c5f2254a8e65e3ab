"""Simultaneous changes on one node: no lost update and no mixture of two states."""

import asyncio
from pathlib import Path
from typing import Any

import pytest

from tests.support import given
from tests.support.changes import create_token, put, request
from tests.support.in_process_node import NodeHarness, healthy
from tests.support.waiting import wait_until
from trunkline.control.change import ConfigChange, Draft
from trunkline.control.writes import plan as planning
from trunkline.control.writes import submit
from trunkline.errors import Conflict, DocumentError
from trunkline.node.storage import write_lock
from trunkline.replication.history import write_for_other
from trunkline.replication.source import WriteRequest
from trunkline.results.documents import ChangeKind, DocumentChange
from trunkline.store.contract import Edit

pytestmark = pytest.mark.anyio


async def test_plan_excludes_changes_written_by_others_meanwhile(tmp_path: Path) -> None:
    loop = asyncio.get_running_loop()

    def derive_slowly(_):
        asyncio.run_coroutine_threadsafe(harness.put(given.zone("example.net")), loop).result()
        return Draft(put=[given.zone("example.org")])

    async with healthy(NodeHarness(tmp_path)) as harness:
        revision = harness.node.stored.revision
        plan = await planning.plan(harness.node, ConfigChange(derive_slowly), given.ANN)
        assert "example.net" in harness.node.stored.zones
    assert plan.revision == revision
    assert plan.documents == (DocumentChange("zone", "example.org", ChangeKind.CREATED),)


async def test_write_is_checked_against_what_others_have_written_before(tmp_path: Path) -> None:
    async with healthy(NodeHarness(tmp_path)) as harness:
        await harness.put(given.address("spare", "192.0.2.9"))
        await harness.store.write([Edit("address", "spare", None)], by="somebody else", why="", at=0.0)
        with pytest.raises(DocumentError, match="there is no address spare"):
            await put(harness.node, given.pool("Spare", ["spare"]), by=given.ANN, why="")
        await harness.put(given.zone("example.net"))


async def test_change_that_another_node_precedes_is_checked_anew_and_made(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    async with healthy(NodeHarness(tmp_path)) as harness:
        await harness.put(given.address("spare", "192.0.2.9"))
        write = harness.store.write
        elsewhere = [Edit("address", "other", {"name": "other", "endpoint": "192.0.2.7"})]

        async def write_second(*edits: Any, **account: Any) -> int:
            if elsewhere:
                await write([elsewhere.pop()], by="another node", why="", at=0.0)
            return await write(*edits, **account)

        monkeypatch.setattr(harness.store, "write", write_second)
        await put(harness.node, given.pool("Spare", ["spare"]), by=given.ANN, why="")
        assert {"spare", "other"} <= harness.node.stored.addresses.keys()

        await harness.put(given.address("gone", "192.0.2.8"))
        elsewhere.append(Edit("address", "gone", None))
        with pytest.raises(DocumentError, match="there is no address gone"):
            await put(harness.node, given.pool("Gone", ["gone"]), by=given.ANN, why="")


async def test_simultaneous_token_and_document_writes_both_succeed(tmp_path: Path) -> None:
    async with healthy(NodeHarness(tmp_path)) as harness:
        tokens = [create_token(harness.node, f"token{number}", expires=None) for number in range(10)]
        zones = [put(harness.node, given.zone(f"example{number}.net"), by=given.ANN, why="") for number in range(10)]
        await asyncio.gather(*(one for pair in zip(tokens, zones, strict=True) for one in pair))
        assert (len(harness.node.stored.tokens), len(harness.node.stored.zones)) == (10, 11)


@pytest.mark.parametrize(("retry_timeout", "is_written"), [(3600, True), (-1, False)])
async def test_change_is_derived_again_after_each_conflict_until_its_deadline(
    tmp_path, monkeypatch, retry_timeout, is_written
):
    monkeypatch.setattr(submit, "RETRY_TIMEOUT", retry_timeout)
    loop = asyncio.get_running_loop()
    competing_hosts = list(range(100, 130))

    def derive(present):
        if competing_hosts:
            competing = Edit("address", "left", {"name": "left", "endpoint": f"192.0.2.{competing_hosts.pop()}"})
            write = harness.store.write([competing], by="another node", why="", at=0.0)
            asyncio.run_coroutine_threadsafe(write, loop).result()
        return Draft(put=[present.addresses["left"].model_copy(update={"remark": "ours"})])

    async with healthy(NodeHarness(tmp_path)) as harness:
        if is_written:
            await request(harness.node, ConfigChange(derive))
            assert harness.node.stored.addresses["left"] == given.address("left", "192.0.2.100", remark="ours")
        else:
            with pytest.raises(Conflict, match=r"others keep changing .*address left"):
                await request(harness.node, ConfigChange(derive))
            assert len(competing_hosts) == 28


async def test_contested_change_lets_other_changes_pass_between_its_attempts(tmp_path):
    loop = asyncio.get_running_loop()
    competing_hosts = list(range(100, 130))

    def derive(present):
        if competing_hosts and "unrelated" not in present.addresses:
            competing = Edit("address", "left", {"name": "left", "endpoint": f"192.0.2.{competing_hosts.pop()}"})
            write = harness.store.write([competing], by="another node", why="", at=0.0)
            asyncio.run_coroutine_threadsafe(write, loop).result()
        return Draft(put=[present.addresses["left"].model_copy(update={"remark": "ours"})])

    async with healthy(NodeHarness(tmp_path)) as harness:
        contested, unrelated = await asyncio.gather(
            request(harness.node, ConfigChange(derive)), put(harness.node, given.address("unrelated"))
        )
    assert unrelated.revision < contested.revision
    assert len(competing_hosts) == 28


async def test_write_of_a_replica_does_not_wait_for_all_clients_of_the_primary(tmp_path):
    async with healthy(NodeHarness(tmp_path)) as harness:
        node = harness.node
        first_revision = node.stored.revision
        edit = Edit("address", "remote", {"name": "remote", "endpoint": "192.0.2.7"})
        async with node.storage.writing:
            own = [asyncio.create_task(put(node, given.address(f"own{number}"))) for number in range(5)]
            await wait_until(lambda: node.storage.writing._waiters)
            forwarded = asyncio.create_task(write_for_other(node, WriteRequest((edit,), "ann", "", 0.0, None, None)))
        await asyncio.gather(*own)
        assert await forwarded == first_revision + 2


@pytest.mark.parametrize("is_repeated", [True, False])
async def test_replica_that_was_overtaken_keeps_its_turn_for_one_attempt(tmp_path, monkeypatch, is_repeated):
    monkeypatch.setattr(write_lock, "KEPT_TURN", 3600 if is_repeated else 0)

    def forward(expected):
        edit = Edit("address", "remote", {"name": "remote", "endpoint": "192.0.2.7"})
        return write_for_other(node, WriteRequest((edit,), "ann", "", 0.0, expected, None))

    async with healthy(NodeHarness(tmp_path)) as harness:
        node = harness.node
        first_revision = node.stored.revision
        async with node.storage.writing:
            own = [asyncio.create_task(put(node, given.address(f"own{number}"))) for number in range(5)]
            await wait_until(lambda: node.storage.writing._waiters)
            overtaken = asyncio.create_task(forward(first_revision))
        with pytest.raises(Conflict):
            await overtaken
        if is_repeated:
            assert await forward(first_revision + 1) == first_revision + 2
        assert len(await asyncio.gather(*own)) == 5


async def test_replica_keeps_its_turn_against_one_client_that_writes_again_and_again(tmp_path, monkeypatch):
    monkeypatch.setattr(write_lock, "KEPT_TURN", 3600)
    edit = Edit("address", "remote", {"name": "remote", "endpoint": "192.0.2.7"})
    async with healthy(NodeHarness(tmp_path)) as harness:
        node = harness.node
        first_revision = node.stored.revision
        await put(node, given.address("first"))
        with pytest.raises(Conflict):
            await write_for_other(node, WriteRequest((edit,), "ann", "", 0.0, first_revision, None))
        next_write = asyncio.create_task(put(node, given.address("second")))
        await wait_until(lambda: next_write.done() or node.storage.writing._queue_of_clients.locked())
        repeated = WriteRequest((edit,), "ann", "", 0.0, first_revision + 1, None)
        assert await write_for_other(node, repeated) == first_revision + 2
        await next_write
