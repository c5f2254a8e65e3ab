"""Rollback to earlier documents on a running node."""

from dataclasses import replace
from pathlib import Path
from typing import Any

import pytest

from tests.support import given
from tests.support.changes import create_token, plan_rollback, put, rollback
from tests.support.in_process_node import DOWN, NodeHarness, healthy
from tests.support.waiting import wait_until
from trunkline.control.logs import history
from trunkline.control.operations.rollback import config_at
from trunkline.documents.node_documents import ActiveMember
from trunkline.errors import Conflict, DocumentError, NotFound
from trunkline.results.documents import ChangeKind, DocumentChange
from trunkline.store.contract import IdempotencyKey

pytestmark = pytest.mark.anyio

ACCOUNT: dict[str, Any] = {"by": given.ANN, "why": "it was better before"}


async def switch_to_right(harness: NodeHarness) -> int:
    """Serves `one` from the right pool; returns the revision before that."""
    before = harness.node.stored.revision
    changed = given.domain("one.example.com", ["Right"], policy="sequence")
    await put(harness.node, changed, by=given.ANN, why="moved")
    assert harness.query("one.example.com") == {"192.0.2.2"}
    return before


async def test_rollback_restores_the_answers(tmp_path: Path) -> None:
    async with healthy(NodeHarness(tmp_path)) as harness:
        before = await switch_to_right(harness)
        done = await rollback(harness.node, before, **ACCOUNT)
        assert harness.query("one.example.com") == {"192.0.2.1"}
        newest = (await history(harness.node.storage.documents, reader=given.ANN, limit=1))[0]
    changed = DocumentChange("access_domain", "one.example.com/A", ChangeKind.CHANGED, ("pools",))
    assert [replace(document, differences=()) for document in done.documents] == [changed]
    assert (done.revision, done.published) == (before + 2, True)
    assert (newest.revision, newest.by, newest.why) == (before + 2, "ann", "it was better before")


async def test_plan_shows_the_answers_that_depend_on_checks_of_a_restored_server(tmp_path: Path) -> None:
    async with healthy(NodeHarness(tmp_path)) as harness:
        before = harness.node.stored.revision
        harness.prober.set_result("192.0.2.8", DOWN)
        await harness.put(given.address("left", "192.0.2.8", monitors=["web"]))
        await wait_until(lambda: harness.query("one.example.com") == {"192.0.2.2"})
        planned = await plan_rollback(harness.node, before)
        (later,) = planned.answers_when_up
        assert (planned.answers, later.before, later.after) == ((), ("192.0.2.2",), ("192.0.2.1",))
        await rollback(harness.node, before, **ACCOUNT)
        await wait_until(lambda: harness.query("one.example.com") == {"192.0.2.1"})


async def test_rollback_deletes_created_and_restores_deleted_documents(tmp_path: Path) -> None:
    async with healthy(NodeHarness(tmp_path)) as harness:
        before = harness.node.stored.revision
        await harness.put(given.zone("example.net"), given.address("spare", "192.0.2.9"))
        await harness.delete(given.domain("two.example.com"))
        done = await rollback(harness.node, before, **ACCOUNT)
        assert harness.query("two.example.com") == {"192.0.2.2"}
    assert [(document.key, document.what) for document in done.documents] == [
        ("two.example.com/A", ChangeKind.CREATED),
        ("spare", ChangeKind.DELETED),
        ("example.net", ChangeKind.DELETED),
    ]


async def test_rollback_keeps_overrides_tokens_and_internal_documents(tmp_path: Path) -> None:
    one_stays = given.pool("Left", ["left"], policy="sequence", sequence_mode="non_preemptive")
    memory = ActiveMember(name="pool Left", member="left")
    async with healthy(NodeHarness(tmp_path)) as harness:
        await harness.put(one_stays)
        before = harness.node.stored.revision
        await wait_until(lambda: memory in harness.node.stored.documents.values())
        await harness.put(given.override("left", "up"), given.zone("example.net"))
        await create_token(harness.node, "ci", expires=None)
        await rollback(harness.node, before, **ACCOUNT)
        config = harness.node.stored
    assert ("example.net" in config.zones, "ci" in config.tokens, "left" in config.overrides) == (False, True, True)
    assert config.active_members == {"pool Left": memory}


async def test_rollback_without_differences_creates_no_revision(tmp_path: Path) -> None:
    async with healthy(NodeHarness(tmp_path)) as harness:
        now = harness.node.stored.revision
        done = await rollback(harness.node, now, **ACCOUNT)
    assert (done.revision, done.documents) == (now, ())


async def test_rollback_that_would_end_a_drain_by_a_former_name_is_refused_and_writes_nothing(tmp_path: Path) -> None:
    async with healthy(NodeHarness(tmp_path)) as harness:
        await harness.put(given.address("old", "192.0.2.9"))
        before = harness.node.stored.revision
        await harness.delete(given.address("old"))
        await harness.put(given.address("spare", "192.0.2.9"), given.override("spare", "down"))
        with pytest.raises(DocumentError, match=r"override spare.*trunkline rename address spare old"):
            await rollback(harness.node, before, **ACCOUNT)
        assert harness.node.stored.revision == await harness.store.revision() == before + 2


async def test_rollback_checked_against_an_older_revision_is_a_conflict(tmp_path: Path) -> None:
    async with healthy(NodeHarness(tmp_path)) as harness:
        before = await switch_to_right(harness)
        with pytest.raises(Conflict, match=f"at revision {before + 1}, not {before}"):
            await rollback(harness.node, before, expected=before, **ACCOUNT)
        assert (await rollback(harness.node, before, expected=before + 1, **ACCOUNT)).revision == before + 2


async def test_repeated_rollback_is_made_once_and_returns_the_same_result(tmp_path: Path) -> None:
    token = IdempotencyKey.of("one", b"rollback")
    async with healthy(NodeHarness(tmp_path)) as harness:
        before = await switch_to_right(harness)
        first = await rollback(harness.node, before, expected=before + 1, idempotency_key=token, **ACCOUNT)
        await switch_to_right(harness)
        again = await rollback(harness.node, before, expected=before + 1, idempotency_key=token, **ACCOUNT)
        assert (again.revision, again.documents) == (first.revision, first.documents)
        assert harness.query("one.example.com") == {"192.0.2.2"}


async def test_pruned_and_future_revisions_are_not_found(tmp_path: Path) -> None:
    async with healthy(NodeHarness(tmp_path)) as harness:
        await switch_to_right(harness)
        await harness.put(given.zone("example.net"))
        with pytest.raises(NotFound, match="no revision 9 yet"):
            await rollback(harness.node, 9, **ACCOUNT)
        await harness.store.prune_history(1e12)
        with pytest.raises(NotFound, match="revision 1 is no longer in the history, which begins with revision"):
            await rollback(harness.node, 1, **ACCOUNT)


async def test_unchanged_documents_stay_the_same_objects(tmp_path: Path) -> None:
    async with healthy(NodeHarness(tmp_path)) as harness:
        before = await switch_to_right(harness)
        past = await config_at(harness.node.storage.documents, before)
        now = harness.node.stored
    others = [key for key in now.documents if past.documents[key] is not now.documents[key]]
    assert others == [("access_domain", "one.example.com/A")]
