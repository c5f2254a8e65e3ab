"""A store in one SQLite file, for one node. Acknowledged writes survive a crash. Only one process may use the file."""

import asyncio
import sqlite3
import time
from collections.abc import AsyncIterator, Callable, Sequence
from functools import partial
from io import TextIOWrapper
from pathlib import Path
from typing import Self
from weakref import WeakValueDictionary

from trunkline.errors import StoreReplaced
from trunkline.reasons.reason import Reason
from trunkline.runtime.shielded import shielded
from trunkline.store.contract import (
    LIMITED_LOGS,
    Contents,
    Edit,
    IdempotencyKey,
    LogEntry,
    Recheck,
    Revision,
    StoredChange,
    UsedToken,
    Write,
)
from trunkline.store.edits import require_store_revision, stored_change
from trunkline.store.log_search import Expiry, LogQuery
from trunkline.store.sqlite import groups as sqlite_groups
from trunkline.store.sqlite import log as sqlite_log
from trunkline.store.sqlite.documents import Documents
from trunkline.store.sqlite.file import open_file
from trunkline.store.sqlite.free_pages import release_free_pages, used_bytes
from trunkline.store.sqlite.history import History, WriteInfo, last_revision
from trunkline.store.sqlite.idempotency import UsedKeys
from trunkline.store.sqlite.log import LogSize
from trunkline.store.sqlite.thread import StoreThread
from trunkline.store.watch import Notifier, follow

MAX_PRUNED_ROWS = 2000
"""The most rows that one pruning step deletes or measures, so that other operations need not wait for long."""

MAX_FREE_SHARE = 0.5
"""If pruning leaves more than this share of the file unused, the file is rewritten. Writes wait meanwhile."""


class KnownWrites(list[Write]):
    """A list of consecutive writes. It is a subclass because weak references cannot point to a plain list."""


class SqliteStore:
    """Implements Store in a file; `SqliteStore.open(path)` opens one."""

    def __init__(self, path: Path, connection: sqlite3.Connection, lock: TextIOWrapper) -> None:
        self.path = path
        self._connection = connection
        self._documents = Documents(connection, path)
        self._history = History(connection, self._documents)
        self._used_keys = UsedKeys(connection)
        self._thread = StoreThread(path, connection, lock, on_rollback=self._documents.clear_cache)
        self._notifier = Notifier()
        self._replacements = 0
        """The number of times that `replace` has replaced all documents."""
        self._writes_in_use = WeakValueDictionary[Revision, KnownWrites]()
        """For a revision, the writes that follow it. The watches share each list. It is freed when no watch uses it."""
        self._newest_write: KnownWrites | None = None
        """Keeps the last write in memory until the watches have fetched it."""
        self._requested_writes = 0
        """The number of writes requested so far. No other process writes to the file, so the two cached results below
        stay valid until this number changes."""
        self._cached_revision: tuple[int, Revision] = (-1, 0)
        """The value of `_requested_writes` when the revision was cached, and the cached revision."""
        self._cached_unused_key: tuple[int, IdempotencyKey | None] = (-1, None)
        """The value of `_requested_writes` when a key was found to be unused, and that key."""

    @classmethod
    def open(cls, path: Path | str, *, create: bool = True, read_only: bool = False) -> Self:
        """Opens the store in that file; see `open_file`. Raises StoreUnreadable with the cause and a remedy."""
        connection, lock = open_file(Path(path), create=create, read_only=read_only)
        return cls(Path(path), connection, lock)

    async def read(self, *kinds: str) -> Contents:
        """See Store.read."""
        return await self._run(lambda: Contents(last_revision(self._connection), self._documents.read(kinds)))

    async def read_at(self, revision: Revision) -> Contents:
        """See Store.read_at."""
        return await self._run(lambda: self._history.read_at(revision))

    async def text_of(self, kind: str, key: str) -> str | None:
        """The JSON text of one document, to which a TextDiff can be applied; None if the document does not exist."""
        return await self._run(lambda: self._documents.text_of(kind, key))

    async def text_at(self, kind: str, key: str, revision: Revision) -> str | None:
        """The JSON text of one document at a revision that the history reaches; None if it did not exist."""
        return await self._run(lambda: self._history.text_at(kind, key, revision))

    async def revision(self) -> Revision:
        """See Store.revision."""
        return await self._run(lambda: last_revision(self._connection))

    async def catch_up(self) -> Revision:
        """See Store.catch_up."""
        requested_writes = self._requested_writes
        requested_when_cached, revision = self._cached_revision
        if requested_when_cached != requested_writes:
            revision = await self.revision()
            self._cached_revision = (requested_writes, revision)
        return revision

    async def first_revision(self) -> Revision:
        """See Store.first_revision."""
        return await self._run(self._history.first_revision)

    async def write(
        self,
        edits: Sequence[Edit],
        *,
        by: str,
        why: str,
        at: float,
        expected: Revision | None = None,
        idempotency_key: IdempotencyKey | None = None,
        recheck: Recheck | None = None,
    ) -> Revision:
        """See Store.write."""
        return await self._request_write(edits, WriteInfo(at, by, why), expected, idempotency_key, copied_keys=())

    async def copy_write(self, write: Write, used_keys: Sequence[UsedToken]) -> None:
        """For a replica: repeats the next write of the source store, and adds the source's used idempotency keys."""
        edits = [Edit(change.kind, change.key, change.after) for change in write.changes]
        info = WriteInfo(write.at, write.by, write.why)
        await self._request_write(edits, info, expected=write.revision - 1, key=None, copied_keys=used_keys)

    async def _request_write(
        self,
        edits: Sequence[Edit],
        info: WriteInfo,
        expected: Revision | None,
        key: IdempotencyKey | None,
        copied_keys: Sequence[UsedToken],
    ) -> Revision:
        loop = asyncio.get_running_loop()
        self._requested_writes += 1
        requested_writes = self._requested_writes

        def write_in_thread() -> Revision:
            earlier_use = self._used_keys.find(key) if key else None
            if earlier_use:
                return earlier_use.revision
            revision = last_revision(self._connection)
            require_store_revision(expected, revision)
            write = self._commit(revision, edits, info, key, copied_keys)
            if write:
                self._newest_write = KnownWrites([write])
                self._writes_in_use[revision] = self._newest_write
                revision = write.revision
                # Notify from this thread, not after the await: the write is made even if the caller was cancelled.
                loop.call_soon_threadsafe(self._notifier.notify)
            self._cached_revision = (requested_writes, revision)
            return revision

        return await self._run(write_in_thread)

    def _commit(
        self,
        revision: Revision,
        edits: Sequence[Edit],
        info: WriteInfo,
        key: IdempotencyKey | None,
        copied_keys: Sequence[UsedToken],
    ) -> Write | None:
        """Applies the edits to the store, which is at `revision`. Returns the write, or None if nothing changed."""
        write = None
        with self._thread.transaction():
            changes = self._documents.changes_by(edits)
            if changes:
                revision += 1
                diffs = self._documents.apply(changes, revision)
                write = self._history.append(revision, info, changes, diffs)
            if key:
                has_changes = bool(changes)
                self._used_keys.add([UsedToken(key.value, key.digest, revision, has_changes, *info)])
            self._used_keys.add(copied_keys)
        return write

    def show(self, writes: KnownWrites) -> None:
        """Passes a write to the watches without storing it. This is used when the disk is full.

        The watches can fetch the write only as long as the caller keeps a reference to the list.
        """
        previous_revision = writes[0].revision - 1
        self._writes_in_use[previous_revision] = writes
        self._notifier.notify()

    async def changes_by(self, edits: Sequence[Edit]) -> tuple[StoredChange, ...]:
        """What a write of these edits would change now. Raises Conflict if an expected revision does not match."""

        def read_changes() -> tuple[StoredChange, ...]:
            return tuple(stored_change(change, revision=0) for change in self._documents.changes_by(edits))

        return await self._run(read_changes)

    async def replace(self, contents: Contents, last: Write, used_keys: Sequence[UsedToken] = ()) -> None:
        """Replaces all documents. The new history has only `last`, the write that led to these contents."""

        def replace_all() -> None:
            self._writes_in_use.clear()
            self._documents.replace_all(contents.documents)
            self._history.replace_all(last)
            self._used_keys.replace_all(used_keys)

        async def replace_and_notify() -> None:
            self._requested_writes += 1
            await self._thread.run_transaction(replace_all)
            self._replacements += 1
            self._notifier.notify()

        # The thread commits even if the caller is cancelled, and the watches must then learn of it too.
        await shielded(replace_and_notify())

    async def add_used_keys(self, used_keys: Sequence[UsedToken]) -> None:
        """For a replica: adds idempotency keys that were used in the source store."""
        await self._thread.run_transaction(lambda: self._used_keys.add(used_keys))

    async def used_keys_between(self, first: Revision, last: Revision, limit: int) -> tuple[UsedToken, ...]:
        """Up to `limit` idempotency keys that were used from revision `first` to `last`, to be sent to a replica."""
        return await self._run(lambda: self._used_keys.between(first, last, limit))

    async def newest_used_keys(self, limit: int) -> tuple[UsedToken, ...]:
        """The last `limit` idempotency keys that were used, to be sent to a new replica."""
        return await self._run(lambda: self._used_keys.newest(limit))

    async def prepend_history(self, writes: Sequence[Write]) -> None:
        """Extends the history backwards with older writes, which must be ordered newest first."""
        await self._thread.run_transaction(lambda: self._history.prepend(writes))

    def watch(self, after: Revision) -> AsyncIterator[Write]:
        """See Store.watch. Raises StoreReplaced after `replace`, because revision numbers may then be reused.

        Call it directly after reading the revision: it does not notice a replacement before the call.
        """
        replacements_at_start = self._replacements

        async def fetch(revision: Revision) -> Sequence[Write]:
            writes = self._cached_writes_after(revision)
            if writes is None:
                writes = await self._run(lambda: self._read_writes_after(revision))
            if self._replacements != replacements_at_start:
                raise StoreReplaced(Reason("store_replaced"))
            return writes

        return follow(self._notifier, after, fetch)

    def _cached_writes_after(self, revision: Revision) -> Sequence[Write] | None:
        """The next writes after that revision; None if they have to be read from the file."""
        if writes := self._writes_in_use.get(revision):
            return writes
        is_newest = self._cached_revision == (self._requested_writes, revision)
        if not is_newest:
            return None
        # The write is released later, because other watches were notified too, and may not have fetched it yet.
        asyncio.get_running_loop().call_soon(self._release_newest_write)
        return ()

    def _read_writes_after(self, revision: Revision) -> Sequence[Write]:
        """The next few writes after that revision. Runs in the store's thread."""
        writes = self._writes_in_use.get(revision)
        self._release_newest_write()
        if writes is None:
            writes = KnownWrites(self._history.writes_after(revision))
            if writes:
                self._writes_in_use[revision] = writes
        return writes

    def _release_newest_write(self) -> None:
        self._newest_write = None

    async def history(
        self,
        *,
        kind: str | None = None,
        key: str | None = None,
        limit: int = 100,
        before: Revision | None = None,
        after: Revision | None = None,
        since: float | None = None,
        until: float | None = None,
        by: str | None = None,
        by_ending: str | None = None,
        not_by: str | None = None,
        not_kind: str | None = None,
        changes: int | None = None,
        contains: str | None = None,
    ) -> tuple[Write, ...]:
        """See Store.history."""
        write_filter = {
            "revision < ?": before,
            "revision > ?": after,
            "at >= ?": since,
            "at <= ?": until,
            "by = ?": by,
            f"substr(by, -{len(by_ending or '')}) = ?": by_ending,
            "by != ?": not_by,
        }
        change_filter = {
            "kind = ?": kind,
            "kind != ?": not_kind,
            "key = ?": key,
            "instr(lower(key), lower(?))": contains,
        }
        return await self._run(lambda: self._history.search(write_filter, change_filter, limit, changes))

    async def written_with(self, idempotency_key: IdempotencyKey) -> Write | None:
        """See Store.written_with."""
        requested_writes = self._requested_writes
        if self._cached_unused_key == (requested_writes, idempotency_key):
            return None
        write = await self._run(lambda: self._write_with_key(idempotency_key))
        if write is None:
            self._cached_unused_key = (requested_writes, idempotency_key)
        return write

    def _write_with_key(self, key: IdempotencyKey) -> Write | None:
        use = self._used_keys.find(key)
        if use is None:
            return None
        # The write may be missing although it made a revision: a replica may lack a part of the history.
        write = self._history.write_at(use.revision) if use.made else None
        return write or Write(use.revision, use.at, use.by, use.why, changes=())

    async def prune_history(self, before: float) -> None:
        """See Store.prune_history."""

        def prune_some() -> bool:
            self._used_keys.prune(before)
            return self._history.prune(before, MAX_PRUNED_ROWS)

        has_more = True
        while has_more:
            has_more = await self._thread.run_transaction(prune_some)
        await self._run(lambda: release_free_pages(self._connection, self.path, MAX_FREE_SHARE))

    async def record(self, entries: Sequence[LogEntry]) -> tuple[int, ...]:
        """See Store.record."""
        return await self._thread.run_transaction(lambda: sqlite_log.record(self._connection, entries))

    async def read_log(
        self,
        log: str,
        *,
        kind: str | None = None,
        key: str | None = None,
        since: float | None = None,
        until: float | None = None,
        contains: str | None = None,
        limit: int = 100,
        before: int | None = None,
    ) -> tuple[LogEntry, ...]:
        """See Store.read_log."""
        query = LogQuery(log, kind, key, since, until, contains, before)
        return await self._run(lambda: sqlite_log.read_log(self._connection, query, limit))

    async def last_per_subject(self, log: str, *, until: float | None = None) -> tuple[LogEntry, ...]:
        """See Store.last_per_subject."""
        return await self._run(lambda: sqlite_log.last_per_subject(self._connection, log, until))

    async def prune(self, log: str, before: float) -> None:
        """See Store.prune."""
        first_kept = await self._run(lambda: sqlite_log.first_number(self._connection, log, before, time.time()))
        condition = "at < ?" if first_kept is None else f"at < ? AND number < {first_kept}"
        await self._prune_log(log, Expiry(condition, before))

    async def limit_logs(self, max_bytes: int) -> None:
        """See Store.limit_logs."""
        if await self._run(lambda: used_bytes(self._connection)) <= max_bytes:
            return
        size = LogSize(max_bytes)
        has_more = True
        while has_more:
            has_more = await self._run(lambda: size.count_next(self._connection, MAX_PRUNED_ROWS))
        if size.exceeds_limit:
            for log in LIMITED_LOGS:
                await self._prune_log(log, Expiry("number < ?", size.oldest_within_limit))

    async def _prune_log(self, log: str, expiry: Expiry) -> None:
        for prune in (sqlite_log.prune, sqlite_groups.prune):
            continue_after: int | None = 0
            while continue_after is not None:
                prune_some = partial(prune, self._connection, log, expiry, continue_after, MAX_PRUNED_ROWS)
                continue_after = await self._thread.run_transaction(prune_some)

    async def check(self) -> None:
        """See Store.check."""
        await self._thread.check()

    @property
    def is_stalled(self) -> bool:
        """Whether the file has kept an operation waiting for unusually long."""
        return self._thread.is_stalled

    def cause_of_delay(self) -> Reason:
        """See Store.cause_of_delay."""
        return Reason("store_silent" if self.is_stalled else "store_busy")

    async def close(self) -> None:
        """See Store.close."""
        if not self._notifier.closed:
            self._notifier.close()
            await self._thread.close()

    async def _run[T](self, operation: Callable[[], T]) -> T:
        return await self._thread.run(operation)
