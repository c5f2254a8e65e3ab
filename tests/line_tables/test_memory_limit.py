"""A job gets the memory that its control groups have left."""

from pathlib import Path

import pytest

from trunkline.runtime.resource_limits import job_memory_limit

GIB = 1 << 30
USED = f"anon {200 << 20}\nfile {GIB}\n"
VERSION_1 = {"memory/memory.limit_in_bytes": GIB, "memory/memory.stat": f"total_rss {200 << 20}"}


@pytest.mark.parametrize(
    ("group", "files", "mib"),
    [
        ("0::/", {"memory.max": GIB, "memory.stat": USED}, 728),
        ("0::/a/b", {"a/b/memory.max": "max", "a/memory.max": GIB, "a/memory.stat": USED}, 728),
        ("4:memory:/docker/1\n0::/", VERSION_1, 728),
        ("0::/", {"memory.max": GIB // 4, "memory.stat": USED}, 0),
        ("0::/", {"memory.max": 8 * GIB, "memory.stat": USED}, 2048),
        ("0::/", {}, 2048),
    ],
    ids=["pod", "limit of a parent", "version 1", "full", "large", "no limit"],
)
def test_the_limit_leaves_room_for_the_node(group: str, files: dict[str, object], mib: int, tmp_path: Path) -> None:
    contents = {f"sys/fs/cgroup/{name}": content for name, content in files.items()}
    for name, content in (contents | {"proc/self/cgroup": group, "proc/self/statm": "0 0"}).items():
        (tmp_path / name).parent.mkdir(parents=True, exist_ok=True)
        (tmp_path / name).write_text(str(content))
    assert job_memory_limit(tmp_path) == mib << 20
