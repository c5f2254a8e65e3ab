"""Saves the published snapshot and the state that belongs to it, so that a restarted node answers at once."""

import asyncio
import threading
import time
from collections import deque
from collections.abc import Callable, Collection, Iterable
from concurrent.futures import ThreadPoolExecutor
from dataclasses import replace
from pathlib import Path

from trunkline.engine import Engine
from trunkline.errors import SnapshotUnreadable
from trunkline.node.answers.saved_state import (
    RELEASED,
    SavedState,
    answers_row,
    health_rows,
    read_released,
    rows_of,
    state_of,
)
from trunkline.node.problems import Problems
from trunkline.node.storage.documents_file import DOCUMENTS
from trunkline.node.storage.journal import Journal, Row, append
from trunkline.reasons.reason import Reason
from trunkline.results.problem_types import STATE_NOT_SAVED
from trunkline.runtime.disk import write_whole
from trunkline.runtime.logs import log
from trunkline.runtime.threads import in_background, is_set_within
from trunkline.snapshot.format import append_frame, encode, intact_length, whole
from trunkline.snapshot.snapshot import Snapshot, SnapshotChange, difference

MIN_DELAY = 2.0
"""Minimum seconds between two saves. After a changed verdict the pause may be shorter, if saving takes little time."""

MAX_DELAY = 600.0
"""Maximum seconds between two saves. The last uses of tokens change all the time but matter little, so they cause no
save of their own and are saved at this interval."""

MAX_SHARE = 0.2
"""Maximum share of the time that is spent on saving. Saving takes longer the more names there are."""

FAILOVER_TIME = 10.0
"""Seconds by which a change of health postpones the save of a large state. That change is recorded, and the save would
take a third of the CPU time from the verdicts that follow it in a large failure."""

RETRY_DELAY = 10.0
"""Seconds until the next attempt after an error."""

RECORD_TIMEOUT = 0.2
"""Maximum seconds that a failover or a write waits for its change to be saved, so that a hanging disk does not delay
it."""

USUAL_RECORD_TIME = 0.01
RECORD_TIME_PER_ADDRESS = 0.001

MAX_WAITING_RECORDS = 10
"""Maximum number of records that wait for a hanging disk, because each keeps a snapshot in memory."""


STATE = "state.jsonl"
"""The name of the journal with the state, next to the snapshot. The journal's last end marker says whether the snapshot
includes all changes of health that the journal has."""


MAX_CHANGES_SHARE = 0.5
"""The maximum size of all appended changes, as a share of the size of the snapshot. Above it, the file is rewritten."""

MAX_ADDED_NAMES = 1000
"""Maximum number of steered names, and of names of zones, in a change that `SnapshotFile.add` writes. A failover waits
for that write."""

FileMark = tuple[int, int, int]
"""Inode, size and modification time: they show whether another process has written to the file."""


class StateFile:
    """Saves the snapshot in one file, and the state in a journal next to it. `current` returns what to save.

    `saved_at` is when the loaded snapshot was written (seconds since the epoch); None if there is no usable snapshot.
    `is_current` is False if that snapshot lacks a change that the state has.

    Set `due` to save. Also set `urgent` if a verdict changed: an old snapshot might answer with a server that is down.
    """

    def __init__(
        self,
        path: Path,
        current: Callable[[], tuple[Snapshot, SavedState]],
        may_write: Callable[[], bool] = lambda: True,
        problems: Problems | None = None,
        is_large: Callable[[], bool] = lambda: False,
    ) -> None:
        self.saved_at: float | None = None
        self.state: SavedState | None = None
        self.is_current = True
        self.due = asyncio.Event()
        self.urgent = asyncio.Event()
        self.unrecorded = asyncio.Event()
        """Set if answers have changed in a way that only a save can keep. It ends the wait of FAILOVER_TIME."""
        self._file = SnapshotFile(path)
        self._journal = Journal(path.with_name(STATE))
        self._current = current
        self._may_write = may_write
        self._problems = problems or Problems()
        self._is_large = is_large
        self._has_new_records = False
        self._one_at_a_time = threading.Lock()
        self._recorder = ThreadPoolExecutor(1, thread_name_prefix="state")
        self._waiting: deque[asyncio.Future[bool]] = deque(maxlen=MAX_WAITING_RECORDS)
        self._save_seconds = 0.0

    def load(self, engine: Engine, *, is_loaded: bool = False) -> None:
        """Reads the saved state. Also loads the last snapshot into the engine, unless `is_loaded` is True.

        After an upgrade the snapshot may have another format. It is then ignored, but the state is still used.
        """
        path = self._file.path
        length = None
        try:
            if not is_loaded:
                encoded = path.read_bytes()
                engine.publish_bytes(encoded)
                length = intact_length(encoded)
            self.saved_at = path.stat().st_mtime
        except FileNotFoundError:
            return
        except (OSError, SnapshotUnreadable) as error:
            log.warning(f"the saved snapshot {path} cannot be used: {error}")
        self.state, self.is_current = load_state(self._journal)
        if self.state and length is not None and length < self.state.snapshot_length:
            self.is_current = False

    async def record(self, snapshot: Snapshot, state: SavedState, addresses: Collection[str] = ()) -> None:
        """Appends a change to both files. `state` has only the health checks of the `addresses` with new verdicts.

        It holds the event loop for as long as a healthy disk needs: in a large failure, the publication's next turn
        would come half a second later.
        """
        if len(self._waiting) == MAX_WAITING_RECORDS and not self._waiting[0].done():
            self.unrecorded.set()
            return
        recorded = threading.Event()

        def record() -> bool:
            try:
                return self._record(snapshot, state)
            finally:
                recorded.set()

        recording = asyncio.get_running_loop().run_in_executor(self._recorder, record)
        recording.add_done_callback(self._note_recorded)
        self._waiting.append(recording)
        self._has_new_records |= bool(addresses)
        usual_time = min(USUAL_RECORD_TIME + len(addresses) * RECORD_TIME_PER_ADDRESS, RECORD_TIMEOUT)
        if not recorded.wait(usual_time):
            await asyncio.wait({recording}, timeout=RECORD_TIMEOUT - usual_time)

    def _note_recorded(self, recording: asyncio.Future[bool]) -> None:
        if not recording.result():
            self.unrecorded.set()

    def _record(self, snapshot: Snapshot, state: SavedState) -> bool:
        """Returns whether both files have the change."""
        if not self._may_write():
            return False
        try:
            if self._journal.is_too_large:  # happens only while saving the whole state fails
                return False
            # The end marker says whether the snapshot file includes the change; see STATE.
            self._journal.append(health_rows(state.tallies, state.reports, state.held), end=False, sync=False)
            if self._file.lock.acquire(timeout=RECORD_TIMEOUT / 4):
                try:
                    is_in_snapshot = self._file.add(snapshot)
                    if is_in_snapshot:
                        row = answers_row(replace(state, snapshot_length=self._file.length))
                        self._journal.append([row], end=True, sync=False)
                    return is_in_snapshot
                finally:
                    self._file.lock.release()
        except OSError as error:
            log.error(f"a change of answers cannot be saved beside {self._file.path}: {error.strerror}")
        return False

    async def save_loop(self) -> None:
        """Saves whenever `due` is set, with a pause between two saves.

        There are two candidates for the pause: MIN_DELAY, and the pause that keeps the time spent on saving within
        MAX_SHARE. Normally the longer pause applies. If `urgent` is set, the shorter pause applies.
        """
        await self.due.wait()
        while True:
            if self._has_new_records and self._is_large():
                await is_set_within(self.unrecorded, FAILOVER_TIME)
            self.unrecorded.clear()
            self._has_new_records = False
            self.due.clear()
            self.urgent.clear()
            try:
                failure = await in_background(self._save)
            except asyncio.CancelledError:
                self.due.set()  # the thread may or may not have saved it
                raise
            if failure:
                self.due.set()
                self._problems.report(STATE_NOT_SAVED, failure)
                await asyncio.sleep(RETRY_DELAY)
                continue
            self._problems.clear(STATE_NOT_SAVED)
            cpu_pause = self._save_seconds / MAX_SHARE
            shorter, longer = sorted((MIN_DELAY, cpu_pause))
            await asyncio.sleep(shorter)
            await is_set_within(self.urgent, longer - shorter)
            await is_set_within(self.due, MAX_DELAY)

    async def flush(self, *, always: bool = False) -> None:
        """Saves now if `due` is set. With `always`, saves even if another process is about to take over the files."""
        if self.due.is_set():
            self.due.clear()
            await asyncio.to_thread(self._save, always=always)

    def _save(self, *, always: bool = False) -> Reason | None:
        """Saves the current state. Returns the reason if that fails, else None.

        When the process ends, an earlier call may still be running in its thread. The lock ensures that the newer state
        is written last.
        """
        began = time.monotonic()
        try:
            with self._one_at_a_time:
                if always or self._may_write():
                    save(self._file, self._journal, self._current)
        except OSError as error:
            return Reason("state_not_saved", path=str(self._file.path), error=str(error.strerror))
        self._save_seconds = time.monotonic() - began
        return None


def save(file: SnapshotFile, journal: Journal, current: Callable[[], tuple[Snapshot, SavedState]]) -> None:
    """Writes the snapshot first and then the state, so that the state is never newer than the snapshot.

    Changes can be recorded while the state is written, which takes long with many addresses.
    """
    with file.lock:
        journal.begin()
        snapshot, state = current()
        file.keep(snapshot)
        state = replace(state, snapshot_length=file.length)
    journal.write(rows_of(state), end=True)
    for name in RELEASED:
        journal.path.with_name(name).unlink(missing_ok=True)


def load_state(journal: Journal) -> tuple[SavedState | None, bool]:
    """The saved state, and whether the snapshot includes all of the state's changes of health.

    The state is None if there is none or it is invalid. What follows a damaged line is ignored.
    """
    rows: Iterable[Row]
    try:
        if journal.path.with_name(RELEASED[0]).exists():  # version 0.1.0 was the last to run in this folder
            rows, is_current = read_released(journal.path.parent)
        else:
            rows_by_key, last_line = journal.read()
            rows = rows_by_key.values()
            is_current = last_line is True
        return state_of(rows), is_current
    except FileNotFoundError:
        return None, True
    except Exception as error:  # a file that is damaged must not prevent a start
        log.warning(f"the state of the checks in {journal.path} cannot be used: {error!r}")
        return None, True


def is_backup(store: Path) -> bool:
    """Whether the store file comes from a backup: it exists, but no node has run in its folder yet."""
    return store.exists() and not any(store.with_name(name).exists() for name in (DOCUMENTS, STATE, *RELEASED))


class SnapshotFile:
    """The file of the snapshot.

    A change is appended only if no other process has written to the file since this object last wrote to it. Otherwise
    the whole file is rewritten.
    """

    def __init__(self, path: Path) -> None:
        self.path = path
        self.lock = threading.Lock()
        """Held from the choice of a snapshot until it is written, so that the file never returns to an older one."""
        self._snapshot: Snapshot | None = None
        """What the file contains; None if that is unknown."""
        self._last_mark: FileMark | None = None
        """The mark that the file had after this object last wrote to it."""
        self._whole_size = 0
        """The size of the file when it was last written whole."""

    @property
    def length(self) -> int:
        """The size of the file after this object last wrote to it."""
        _, size, _ = self._last_mark or (0, 0, 0)
        return size

    def add(self, snapshot: Snapshot) -> bool:
        """Appends the change that leads to a snapshot, without fsync.

        Returns False, and writes nothing, if the snapshot does not follow from that in the file by a small change. The
        next call of `keep` then writes the change.
        """
        if self._snapshot is None or not snapshot.follows(self._snapshot):
            return False
        change = self._change_to(snapshot, _is_small)
        if change is None:
            return False
        self._append(snapshot, change, sync=False)
        return True

    def keep(self, snapshot: Snapshot) -> None:
        """Writes a snapshot with fsync. If this raises OSError, the file still has the previous snapshot."""
        max_names = max(MAX_ADDED_NAMES, int(MAX_CHANGES_SHARE * len(snapshot.steered)))
        change = self._change_to(snapshot, lambda change: len(change.steered) <= max_names)
        if change is not None:
            self._append(snapshot, change, sync=True)
            return
        self._snapshot = None
        encoded = encode(whole(snapshot))
        write_whole(self.path, encoded)
        self._last_mark = self._mark()
        self._snapshot = snapshot
        self._whole_size = len(encoded)

    def _append(self, snapshot: Snapshot, change: bytes, *, sync: bool) -> None:
        self._snapshot = None  # unknown until the write has succeeded
        append(self.path, change, sync=sync)
        self._last_mark = self._mark()
        self._snapshot = snapshot

    def _change_to(self, snapshot: Snapshot, may_append: Callable[[SnapshotChange], bool]) -> bytes | None:
        """The encoded change from the snapshot in the file to `snapshot`; empty if the two are the same.

        Returns None if the whole snapshot has to be written, for example because `may_append` refuses the change,
        or because another process has written to the file.
        """
        saved = self._snapshot
        mark = self._mark()
        if saved is None or mark is None or mark != self._last_mark:
            return None
        if saved.client_classes is not snapshot.client_classes:
            return None
        if saved is snapshot:
            return b""
        change = difference(saved, snapshot)
        if not may_append(change):
            return None
        frame = append_frame(encode(change))
        _, size, _ = mark
        max_size = (1 + MAX_CHANGES_SHARE) * self._whole_size
        return frame if size + len(frame) <= max_size else None

    def _mark(self) -> FileMark | None:
        """The current mark of the file; None if it does not exist."""
        try:
            status = self.path.stat()
        except FileNotFoundError:
            return None
        return status.st_ino, status.st_size, status.st_mtime_ns


def _is_small(change: SnapshotChange) -> bool:
    in_whole_zones = sum(len(zone.names) for zone in change.zones.values())
    in_changed_zones = sum(map(len, change.changed_zones.values()))
    return max(len(change.steered), in_whole_zones + in_changed_zones) <= MAX_ADDED_NAMES
