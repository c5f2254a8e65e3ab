"""A disk that fills up is a problem before it is full."""

from pathlib import Path
from types import SimpleNamespace

import pytest

from tests.support.in_process_node import NodeHarness, healthy
from tests.support.waiting import wait_until
from trunkline.node.loops.disk_space import MEGABYTE, DiskSpace, DiskWatch
from trunkline.node.loops.loop import Now

pytestmark = pytest.mark.anyio


@pytest.mark.parametrize(
    ("total", "store", "free", "expected"),
    [
        pytest.param(500_000, 10, [1001, 999, 1100, 1201, 1100], [0, 1, 1, 0, 0], id="a large disk"),
        pytest.param(2000, 10, [201, 199], [0, 1], id="a small disk"),
        pytest.param(500_000, 3000, [6001, 5999], [0, 1], id="a large store"),
    ],
)
async def test_too_little_space_is_a_problem_until_there_is_clearly_enough(
    total: int, store: int, free: list[int], expected: list[int]
) -> None:
    readings = (DiskSpace(total * MEGABYTE, megabytes * MEGABYTE, store * MEGABYTE) for megabytes in free)
    watch = DiskWatch(Path("/state"), lambda folder: next(readings))
    assert [len((await watch.step(Now(0.0, 0.0))).findings) for _ in free] == expected


@pytest.mark.timers
async def test_a_node_measures_its_folder_and_reports_the_problem(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr("shutil.disk_usage", lambda folder: SimpleNamespace(total=10**11, free=5 * MEGABYTE))
    (tmp_path / "store.sqlite").write_bytes(bytes(MEGABYTE))
    async with healthy(NodeHarness(tmp_path)) as harness:
        (problem,) = await wait_until(lambda: harness.node.problems.present)
        assert problem.code == "disk_filling"
        assert "only 5 MB free, and the store takes 1 MB" in problem.message
