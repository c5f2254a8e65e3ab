"""Saves the revocations and active members that the store lacks, so that a restart neither makes a revoked token valid
again nor undoes a failover."""

import asyncio
from collections.abc import Sequence
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

from trunkline.node.storage.sent_changes import SENT_CHANGES, as_sent, read_changes
from trunkline.node.storage.unwritten_changes import Stamp, UnwrittenChange
from trunkline.runtime.disk import write_whole
from trunkline.runtime.logs import log

UNWRITTEN = "revocations.json"
"""The name of the file in the state folder. It exists only while there are such changes."""

SAVE_TIMEOUT = 5.0
"""Seconds that a change waits for a disk that hangs. It is already in effect then."""


class UnwrittenFile:
    """Keeps the file equal to a node's lasting unwritten changes. Use it only in the event loop's thread."""

    def __init__(self, path: Path) -> None:
        self._path = path
        self._saved: set[Stamp] = set()
        self._thread = ThreadPoolExecutor(1, thread_name_prefix="unwritten")
        self._saving: asyncio.Future[None] | None = None
        self._wait_until = 0.0
        """The loop's time after which nobody waits for the latest save."""

    async def read(self) -> Sequence[UnwrittenChange]:
        """The saved changes."""
        changes = await asyncio.to_thread(read_unwritten, self._path)
        self._saved = {change.stamp for change in changes}
        return changes

    async def keep(self, changes: Sequence[UnwrittenChange]) -> None:
        """Returns when the file has exactly these changes, also if another task has begun to save them."""
        loop = asyncio.get_running_loop()
        stamps = {change.stamp for change in changes}
        if stamps != self._saved:
            self._saved = stamps
            self._saving = loop.run_in_executor(self._thread, save_unwritten, self._path, changes)
            self._wait_until = loop.time() + SAVE_TIMEOUT
        if self._saving and not self._saving.done():
            await asyncio.wait({self._saving}, timeout=max(self._wait_until - loop.time(), 0.0))


def read_unwritten(path: Path) -> Sequence[UnwrittenChange]:
    """The changes in the file; none if it is missing or damaged. Blocks."""
    try:
        changes = read_changes(SENT_CHANGES.validate_json(path.read_bytes()))
    except FileNotFoundError:
        return ()
    except (OSError, ValueError) as error:
        log.error(f"{path} cannot be read, so revocations and failovers that the store lacks may be undone: {error}")
        return ()
    return [change for change in changes if change.is_lasting]


def save_unwritten(path: Path, changes: Sequence[UnwrittenChange]) -> None:
    """Replaces the file. Blocks."""
    try:
        if changes:
            write_whole(path, SENT_CHANGES.dump_json(tuple(map(as_sent, changes))))
        else:
            path.unlink(missing_ok=True)
    except OSError as error:
        log.error(f"{path} cannot be saved, so a restart may undo revocations and failovers: {error.strerror}")
