"""What child processes may use. At the limits of a container, the kernel kills or pauses the node with them."""

import os
import resource
from collections.abc import Iterator
from contextlib import suppress
from pathlib import Path

MAX_MEMORY = 2 << 30
"""The highest limit for the address space of a job, in bytes."""

NODE_RESERVE = 96 << 20
"""Bytes that stay free for the node, which may grow during the job."""


def job_memory_limit(root: Path = Path("/")) -> int:
    """The limit for the address space of this process: its present size, and what its control groups have left."""
    try:
        pages, *_ = (root / "proc/self/statm").read_text().split()
    except OSError:
        return MAX_MEMORY
    own_size = int(pages) * resource.getpagesize()
    return min(MAX_MEMORY, own_size + _spare_in_groups(root))


def spare_memory(root: Path = Path("/")) -> int:
    """The bytes that both the machine and the control groups of this process have left."""
    spare = _spare_in_groups(root)
    with suppress(OSError, ValueError):
        words = (root / "proc/meminfo").read_text().split()
        available = int(words[words.index("MemAvailable:") + 1]) << 10
        spare = min(spare, available - NODE_RESERVE)
    return max(0, spare)


def _spare_in_groups(root: Path) -> int:
    """The bytes that the control groups of this process have left for children, at most MAX_MEMORY."""
    free = MAX_MEMORY + NODE_RESERVE
    for folder in _groups(root, "memory"):
        with suppress(OSError, ValueError):  # a container sees only some groups, and a limit may be "max"
            free = min(free, _free_in(folder, "memory.max", ("anon", "shmem")))
        with suppress(OSError, ValueError):
            free = min(free, _free_in(folder, "memory.limit_in_bytes", ("total_rss", "total_shmem")))
    return max(0, free - NODE_RESERVE)


def spare_cores(root: Path = Path("/")) -> int:
    """How many busy children are of use. They leave one core of a quota, because its end pauses DNS answers too."""
    cores = len(os.sched_getaffinity(0))
    spare = cores if cores > 1 else 0
    for folder in _groups(root, "cpu"):
        for files in ["cpu.max"], ["cpu.cfs_quota_us", "cpu.cfs_period_us"]:
            with suppress(OSError, ValueError):
                quota, period = (int(word) for name in files for word in (folder / name).read_text().split())
                if quota > 0:
                    spare = min(spare, quota // period - 1)
    return max(0, spare)


def _groups(root: Path, controller: str) -> Iterator[Path]:
    """The folder of each control group above this process, in version 1 or 2."""
    with suppress(OSError):
        for line in (root / "proc/self/cgroup").read_text().splitlines():
            _, controllers, path = line.split(":", 2)
            own_group = Path(path.lstrip("/"))
            if not controllers or controller in controllers.split(","):
                yield from (root / "sys/fs/cgroup" / controllers / group for group in (own_group, *own_group.parents))


def _free_in(folder: Path, limit_file: str, used_fields: tuple[str, ...]) -> int:
    """Cached files count as free, because the kernel drops them before it kills a process."""
    limit = int((folder / limit_file).read_text())
    sizes = dict(line.split() for line in (folder / "memory.stat").read_text().splitlines())
    return limit - sum(int(sizes.get(field, 0)) for field in used_fields)
