"""Reads this node's last backup, the end of its certificate and its load, for its status to other nodes."""

import asyncio
from contextlib import suppress
from math import isfinite
from pathlib import Path

from trunkline.checks.workers.pool import WorkerPool
from trunkline.node.backups.backup import LAST_BACKUP
from trunkline.results.nodes import Upkeep
from trunkline.runtime.loop_load import LoopLoad, thread_times
from trunkline.runtime.tls import validity

READ_INTERVAL = 2.0
"""Seconds between two readings."""

READ_TIMEOUT = 10.0
"""Seconds after which a request continues with the previous reading, because the disk hangs."""


class UpkeepReader:
    """Keeps the last reading, so that no status waits for the disk."""

    def __init__(self, state_folder: Path, workers: WorkerPool) -> None:
        self._workers = workers
        self._state_folder = state_folder
        self.certificate: Path | None = None
        """The certificate file that the operator renews, if the node has one."""
        self.last: Upkeep | None = None
        self._load = LoopLoad()

    async def run(self) -> None:
        """Runs until cancelled."""
        while True:
            self._load.note(thread_times())
            self.last = await asyncio.to_thread(self._read, self._load.usual)
            await asyncio.sleep(READ_INTERVAL)

    async def refresh(self) -> None:
        """Reads now."""
        with suppress(TimeoutError):
            self.last = await asyncio.wait_for(asyncio.to_thread(self._read, self._load.usual), READ_TIMEOUT)

    def _read(self, load: float) -> Upkeep:
        last_backup = 0.0
        with suppress(OSError):
            last_backup = (self._state_folder / LAST_BACKUP).stat().st_mtime
        start, end = validity(self.certificate) if self.certificate else (0.0, 0.0)
        return Upkeep(last_backup, start, end if isfinite(end) else 0.0, load, tuple(self._workers.loads))
