"""Simultaneous changes on one node: no lost update and no mixture of two states."""

from __future__ import annotations

import asyncio
from pathlib import Path
from typing import Any

import pytest

from tests.support import given
from tests.support.in_process_node import NodeHarness, healthy
from trunkline.control.documents import plan as planning
from trunkline.control.documents.apply import put
from trunkline.control.documents.plan import plan
from trunkline.control.tokens import create_token
from trunkline.errors import DocumentError
from trunkline.results.documents import ChangeKind, DocumentChange
from trunkline.store.contract import Edit

pytestmark = pytest.mark.anyio


async def test_plan_excludes_changes_written_by_others_meanwhile(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    candidate_of = planning.candidate_of

    async def slowly(*args: Any, **options: Any) -> Any:
        candidate = await candidate_of(*args, **options)
        await harness.put(given.zone("example.net"))
        return candidate

    monkeypatch.setattr(planning, "candidate_of", slowly)
    async with healthy(NodeHarness(tmp_path)) as harness:
        revision = harness.node.config.revision
        found = await plan(harness.node, [given.zone("example.org")])
    assert found.revision == revision
    assert found.documents == (DocumentChange("zone", "example.org", ChangeKind.CREATED),)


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
        assert {"spare", "other"} <= harness.node.config.addresses.keys()

        await harness.put(given.address("gone", "192.0.2.8"))
        elsewhere.append(Edit("address", "gone", None))
        with pytest.raises(DocumentError, match="there is no address gone"):
            await put(harness.node, given.pool("Gone", ["gone"]), by=given.ANN, why="")


async def test_simultaneous_token_and_document_writes_both_succeed(tmp_path: Path) -> None:
    async with healthy(NodeHarness(tmp_path)) as harness:
        tokens = [create_token(harness.node, f"token{number}", expires=None, by="a test") for number in range(10)]
        zones = [put(harness.node, given.zone(f"example{number}.net"), by=given.ANN, why="") for number in range(10)]
        await asyncio.gather(*(one for pair in zip(tokens, zones, strict=True) for one in pair))
        assert (len(harness.node.config.tokens), len(harness.node.config.zones)) == (10, 11)
