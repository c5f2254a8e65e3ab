"""How much memory a job may use. At the limit of a container, the kernel may kill the node together with the job."""

from __future__ import annotations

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
        free = min(_free_in_groups(root), default=MAX_MEMORY + NODE_RESERVE)
    except OSError:
        return MAX_MEMORY
    own_size = int(pages) * resource.getpagesize()
    return min(MAX_MEMORY, own_size + max(0, free - NODE_RESERVE))


def _free_in_groups(root: Path) -> Iterator[int]:
    """The free bytes of each control group above this process that has a limit, in version 1 or 2."""
    for line in (root / "proc/self/cgroup").read_text().splitlines():
        _, controllers, path = line.split(":", 2)
        own_group = Path(path.lstrip("/"))
        for group in (own_group, *own_group.parents):
            folder = root / "sys/fs/cgroup" / controllers / group
            with suppress(OSError, ValueError):  # a container sees only some groups, and a limit may be "max"
                if not controllers:
                    yield _free_in(folder, "memory.max", ("anon", "shmem"))
                elif controllers == "memory":
                    yield _free_in(folder, "memory.limit_in_bytes", ("total_rss", "total_shmem"))


def _free_in(folder: Path, limit_file: str, used_fields: tuple[str, ...]) -> int:
    """Cached files count as free, because the kernel drops them before it kills a process."""
    limit = int((folder / limit_file).read_text())
    sizes = dict(line.split() for line in (folder / "memory.stat").read_text().splitlines())
    return limit - sum(int(sizes.get(field, 0)) for field in used_fields)
