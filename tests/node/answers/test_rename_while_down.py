"""Renaming on a running node: an address that was down stays down, in the plan and in the answers."""

from pathlib import Path

import pytest

from tests.support.changes import plan_rename, rename
from tests.support.given import ANN
from tests.support.in_process_node import DOWN, NodeHarness, healthy
from tests.support.waiting import wait_until

pytestmark = pytest.mark.anyio


@pytest.mark.slow_cases
@pytest.mark.parametrize(("kind", "name"), [("address", "left"), ("monitor", "web"), ("pool", "Left")])
async def test_rename_changes_no_answer(tmp_path: Path, kind: str, name: str) -> None:
    async with healthy(NodeHarness(tmp_path)) as harness:
        harness.prober.set_result("192.0.2.1", DOWN)
        await wait_until(lambda: harness.query("one.example.com") == {"192.0.2.2"})
        harness.prober.hang("192.0.2.1")
        planned = await plan_rename(harness.node, (kind, name), "other")
        assert planned.documents
        assert planned.answers == ()
        done = await rename(harness.node, (kind, name), "other", by=ANN)
        assert done.published
        assert harness.query("one.example.com") == {"192.0.2.2"}
