"""Texts above their length limit are refused in every write, except those that the store already contains."""

from pathlib import Path

import pytest

from tests.support import given
from tests.support.changes import apply, put, rollback
from tests.support.in_process_node import NodeHarness, healthy
from trunkline.cli.commands.check import check_paths
from trunkline.errors import DocumentError

pytestmark = pytest.mark.anyio

LONG_TEXT = "r" * 10_001
OLD = given.address("old", "192.0.2.9").model_copy(update={"remark": LONG_TEXT})
"""Written to the store as an older version would have."""


async def test_existing_long_text_does_not_block_writes(tmp_path: Path) -> None:
    async with healthy(NodeHarness(tmp_path)) as harness:
        await harness.put(OLD)
        before = harness.node.stored.revision
        done = await put(harness.node, OLD.model_copy(update={"endpoint": "192.0.2.8"}), by=given.ANN, why="")
        assert [document.fields for document in done.documents] == [("endpoint",)]
        await put(harness.node, OLD.model_copy(update={"remark": ""}), by=given.ANN, why="")
        with pytest.raises(DocumentError, match="address old: remark: has 10,001 characters, and the limit is"):
            await apply(harness.node, [OLD], by=given.ANN, why="")
        await rollback(harness.node, before, by=given.ANN, why="")
        assert harness.node.stored.addresses["old"].remark == LONG_TEXT


def test_files_are_checked_for_long_texts(tmp_path: Path) -> None:
    file = tmp_path / "gtm.yaml"
    file.write_text(f"addresses:\n  - name: a\n    endpoint: 192.0.2.1\n    remark: {LONG_TEXT}\n")
    with pytest.raises(DocumentError, match=r"gtm\.yaml:4: address a: remark: has 10,001 characters, and the limit is"):
        check_paths([file], None, known_lines=(), warn_of_lines=lambda config: (), as_json=False)
