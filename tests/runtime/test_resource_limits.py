"""Child processes get the memory and cores that their control groups have left."""

from pathlib import Path

import pytest

from trunkline.runtime.resource_limits import job_memory_limit, spare_cores, spare_memory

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
    write_groups(tmp_path, group, files)
    assert job_memory_limit(tmp_path) == mib << 20
    (tmp_path / "proc/meminfo").write_text("MemFree: 1 kB\nMemAvailable: 1048576 kB\n")
    assert spare_memory(tmp_path) == min(mib, 928) << 20


@pytest.mark.parametrize(
    ("cores", "group", "files", "spare"),
    [
        (1, "0::/", {}, 0),
        (4, "0::/", {"cpu.max": "max 100"}, 4),
        (8, "0::/a/b", {"a/cpu.max": "150 100"}, 0),
        (8, "1:cpu,cpuacct:/", {"cpu,cpuacct/cpu.cfs_quota_us": "300", "cpu,cpuacct/cpu.cfs_period_us": "100"}, 2),
        (2, "1:cpu:/", {"cpu/cpu.cfs_quota_us": "-1", "cpu/cpu.cfs_period_us": "100"}, 2),
    ],
)
def test_children_leave_a_core_of_the_quota(cores, group, files, spare, tmp_path, monkeypatch) -> None:
    monkeypatch.setattr("os.sched_getaffinity", lambda _: range(cores))
    write_groups(tmp_path, group, files)
    assert spare_cores(tmp_path) == spare


def write_groups(root: Path, group: str, files: dict[str, object]) -> None:
    contents = {f"sys/fs/cgroup/{name}": content for name, content in files.items()}
    for name, content in (contents | {"proc/self/cgroup": group, "proc/self/statm": "0 0"}).items():
        (root / name).parent.mkdir(parents=True, exist_ok=True)
        (root / name).write_text(str(content))
