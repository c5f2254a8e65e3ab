"""No change waits for ever for an earlier one."""

from pathlib import Path

import pytest

from tests.support import given
from tests.support.changes import put
from tests.support.in_process_node import NodeHarness, healthy
from trunkline.errors import WriteTimeout
from trunkline.node.storage.write_lock import WriteLock

pytestmark = pytest.mark.anyio


async def test_write_behind_one_that_hangs_fails_and_is_a_problem_until_that_one_ends(tmp_path: Path) -> None:
    async with healthy(NodeHarness(tmp_path)) as harness:
        node = harness.node
        usual_lock = node.storage.writing
        node.storage.writing = WriteLock(node.problems, timeout=0.01)
        async with node.storage.writing:
            with pytest.raises(WriteTimeout, match="an earlier change has kept other writes waiting"):
                await put(node, given.address("new"), by=given.ANN, why="")
            assert [problem.code for problem in node.problems.present] == ["writes_blocked"]
        assert not node.problems.present
        node.storage.writing = usual_lock
        assert (await put(node, given.address("new"), by=given.ANN, why="")).documents
