"""Reports that the disk of the state folder is nearly full, while the store can still be written."""

import shutil
from collections.abc import Callable
from contextlib import suppress
from pathlib import Path
from typing import NamedTuple

from trunkline.node.loops.loop import Loop, Now, Outcome
from trunkline.node.problems import Finding
from trunkline.reasons.reason import Reason
from trunkline.results.problem_types import DISK_FILLING
from trunkline.runtime.threads import in_daemon_thread
from trunkline.store.migration import FREE_SPACE_FACTOR

MEGABYTE = 1_000_000

MIN_FREE_BYTES = 1000 * MEGABYTE
SMALL_DISK_SHARE = 0.1
"""On a small disk, this share of its size replaces MIN_FREE_BYTES."""

END_FACTOR = 1.2
"""The problem ends at this multiple of the needed space, so that it does not come and go with each file."""


class DiskSpace(NamedTuple):
    """The bytes of a file system: all of them, those that the node can still use, and those of the store's file."""

    total: int
    free: int
    store: int

    @property
    def needed(self) -> float:
        """The bytes that should be free. A backup or an upgrade copies the store."""
        return max(min(MIN_FREE_BYTES, SMALL_DISK_SHARE * self.total), FREE_SPACE_FACTOR * self.store)


def read_disk_space(folder: Path) -> DiskSpace:
    """Measures the file system of a state folder. Blocks, and raises OSError."""
    usage = shutil.disk_usage(folder)
    store = folder / "store.sqlite"
    return DiskSpace(usage.total, usage.free, store.stat().st_size if store.exists() else 0)


class DiskWatch(Loop):
    """Compares the free space with what the node needs."""

    name = "disk_space"
    interval = 10.0

    def __init__(self, folder: Path, read: Callable[[Path], DiskSpace] = read_disk_space) -> None:
        super().__init__()
        self._folder = folder
        self._read = read
        self._is_low = False
        self.space: DiskSpace | None = None
        """The last reading."""

    async def step(self, now: Now) -> Outcome:
        """Reads the free space."""
        with suppress(OSError):  # a disk that fails is a problem of the store
            self.space = await in_daemon_thread(self._read, self._folder)
        space = self.space
        if space is None:
            return Outcome()
        enough = space.needed * END_FACTOR
        self._is_low = space.free < (enough if self._is_low else space.needed)
        if not self._is_low:
            return Outcome()
        reason = Reason(
            DISK_FILLING.code,
            folder=str(self._folder),
            free=space.free // MEGABYTE,
            store=round(space.store / MEGABYTE),
            enough=round(enough / MEGABYTE),
        )
        return Outcome(findings=[Finding(DISK_FILLING, reason)])
