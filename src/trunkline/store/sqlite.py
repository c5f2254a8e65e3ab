"""A store in one SQLite file, for one node. Acknowledged writes survive a crash.

All SQL runs on one connection in one thread, one operation after the other; the event loop only waits. Only one process
may use the file.
"""

from __future__ import annotations

import asyncio
import math
import sqlite3
import time
from collections.abc import AsyncIterator, Callable, Iterator, Sequence
from concurrent.futures import ThreadPoolExecutor
from contextlib import closing, contextmanager, suppress
from functools import partial
from io import TextIOWrapper
from pathlib import Path
from typing import Self, TypeVar
from weakref import WeakValueDictionary

from trunkline.errors import EntryUnreadable, StoreNotWritable, StoreReplaced, StoreUnreadable
from trunkline.reasons.reason import Reason
from trunkline.store import contract, sqlite_groups, sqlite_history, sqlite_log
from trunkline.store.edits import changed, require_store_revision
from trunkline.store.large_texts import COMPLETE_LAST
from trunkline.store.sqlite_damage import DamageSearch
from trunkline.store.sqlite_documents import Documents
from trunkline.store.sqlite_file import Identity, open_file, transaction, translated
from trunkline.store.sqlite_groups import Expiry, LogQuery
from trunkline.store.sqlite_log import LogSize, used_bytes
from trunkline.store.sqlite_tables import VERSION
from trunkline.store.watch import Notifier, follow

_T = TypeVar("_T")

STALLED_AFTER = 0.3
"""Seconds after which one operation counts as waiting for the disk or for another program."""

SLICE = 2000
"""Rows that are deleted at once, so that other operations need not wait for long."""


class KnownWrites(list[contract.Write]):
    """A list that weak references can point to."""


class SqliteStore:
    """Implements Store in a file; `SqliteStore.open(path)` opens one."""

    def __init__(self, path: Path, connection: sqlite3.Connection, lock: TextIOWrapper) -> None:
        self.path = path
        self._connection = connection
        self._lock = lock
        self._identity = Identity(path)
        self._documents = Documents(connection, path)
        self._damage = DamageSearch(path)
        self._failure: StoreUnreadable | None = None
        self._thread = ThreadPoolExecutor(1, thread_name_prefix="store")
        self._notifier = Notifier()
        self._replaced = 0
        self._watched = WeakValueDictionary[contract.Revision, KnownWrites]()
        self._newest: KnownWrites | None = None
        self._requested = 0
        """Number of requested writes. What was found after the last one is still true, because no other process writes
        to the file."""
        self._last: tuple[int, contract.Revision] = -1, 0
        self._unused: tuple[int, contract.IdempotencyKey | None] = -1, None
        self._work_began = math.inf
        """When the thread began its present work, in monotonic time; infinite while it is idle."""

    @classmethod
    def open(cls, path: Path | str, *, create: bool = True) -> Self:
        """The store in that file, created if it is missing and `create` allows it. Raises StoreUnreadable with the
        cause and a remedy."""
        return cls(Path(path), *open_file(Path(path), create=create))

    async def read(self, *kinds: str) -> contract.Contents:
        """See Store.read."""
        return await self._run(lambda: self._read(kinds))

    def _read(self, kinds: Sequence[str]) -> contract.Contents:
        return contract.Contents(sqlite_history.last_revision(self._connection), self._documents.read(kinds))

    async def read_at(self, revision: contract.Revision) -> contract.Contents:
        """See Store.read_at."""
        return await self._run(lambda: sqlite_history.read_at(self._connection, revision))

    async def revision(self) -> contract.Revision:
        """See Store.revision."""
        return await self._run(lambda: sqlite_history.last_revision(self._connection))

    async def catch_up(self) -> contract.Revision:
        """See Store.catch_up."""
        requested, revision = self._last
        if requested != self._requested:
            requested = self._requested
            revision = await self.revision()
            self._last = requested, revision
        return revision

    async def first_revision(self) -> contract.Revision:
        """See Store.first_revision."""
        return await self._run(lambda: sqlite_history.first_revision(self._connection))

    async def write(
        self,
        edits: Sequence[contract.Edit],
        *,
        by: str,
        why: str,
        at: float,
        expected: contract.Revision | None = None,
        token: contract.IdempotencyKey | None = None,
        recheck: contract.Recheck | None = None,
    ) -> contract.Revision:
        """See Store.write."""
        return await self._request_write(edits, (at, by, why), expected, token, ())

    async def copy_write(self, write: contract.Write, tokens: Sequence[contract.UsedToken]) -> None:
        """Makes the next write of the store that this one copies, and keeps the client tokens used until then."""
        edits = [contract.Edit(one.kind, one.key, one.after) for one in write.changes]
        await self._request_write(edits, (write.at, write.by, write.why), write.revision - 1, None, tokens)

    async def _request_write(
        self,
        edits: Sequence[contract.Edit],
        account: tuple[float, str, str],
        expected: contract.Revision | None,
        token: contract.IdempotencyKey | None,
        copied: Sequence[contract.UsedToken],
    ) -> contract.Revision:
        loop = asyncio.get_running_loop()
        self._requested += 1
        number = self._requested

        def write() -> contract.Revision:
            if token and (used := sqlite_history.used(self._connection, token)):
                return used.revision
            before = sqlite_history.last_revision(self._connection)
            require_store_revision(expected, before)
            revision, changes = self._write(before, edits, account, token, copied)
            if changes:
                made = contract.Write(revision, *account, changes)
                self._newest = self._watched[before] = KnownWrites([made])
                # Here and not after the await: if the caller is cancelled meanwhile, the write is made all the same.
                loop.call_soon_threadsafe(self._notifier.notify)
            self._last = number, revision
            return revision

        return await self._run(write)

    def _write(
        self,
        before: contract.Revision,
        edits: Sequence[contract.Edit],
        account: tuple[float, str, str],
        token: contract.IdempotencyKey | None,
        copied: Sequence[contract.UsedToken],
    ) -> tuple[contract.Revision, tuple[contract.StoredChange, ...]]:
        changes: tuple[contract.StoredChange, ...] = ()
        with self._transaction():
            found = self._documents.changes_by(edits)
            revision = before + 1 if found else before
            if found:
                self._connection.execute("INSERT INTO writes VALUES (?, ?, ?, ?)", (revision, *account))
                changes = self._documents.apply(found, revision)
            if token:
                use = (token.value, token.digest, revision, bool(found), *account)
                self._connection.execute("INSERT INTO client_tokens VALUES (?, ?, ?, ?, ?, ?, ?)", use)
            sqlite_history.keep_tokens(self._connection, copied)
        return revision, changes

    def show(self, writes: KnownWrites) -> None:
        """Lets watches have the next write while the disk has no space for it, as long as that object exists."""
        self._watched[writes[0].revision - 1] = writes
        self._notifier.notify()

    async def changes_by(self, edits: Sequence[contract.Edit]) -> tuple[contract.StoredChange, ...]:
        """What a write of these edits would change now; Conflict as it would raise."""
        return await self._run(lambda: tuple(changed(one, 0) for one in self._documents.changes_by(edits)))

    async def replace(
        self, contents: contract.Contents, last: contract.Write, tokens: Sequence[contract.UsedToken] = ()
    ) -> None:
        """Replaces all documents, and the whole history by `last`, the write that led to the new ones."""

        def replace() -> None:
            self._watched.clear()
            self._documents.forget()
            sqlite_history.replace_all(self._connection, contents, last, tokens)

        self._requested += 1
        await self._run_transaction(replace)
        self._replaced += 1
        self._notifier.notify()

    async def keep_tokens(self, tokens: Sequence[contract.UsedToken]) -> None:
        """Adds tokens of the store that this one copies."""
        await self._run_transaction(lambda: sqlite_history.keep_tokens(self._connection, tokens))

    async def tokens_between(
        self, first: contract.Revision, last: contract.Revision, most: int
    ) -> tuple[contract.UsedToken, ...]:
        """The client tokens that were used at these revisions, for a copy of this store."""
        return await self._run(lambda: sqlite_history.tokens_between(self._connection, first, last, most))

    async def newest_tokens(self, most: int) -> tuple[contract.UsedToken, ...]:
        """The last client tokens that were used, for a new copy of this store."""
        return await self._run(lambda: sqlite_history.newest_tokens(self._connection, most))

    async def prepend_history(self, writes: Sequence[contract.Write]) -> None:
        """Adds earlier writes, newest first, to a history that lacks them."""
        await self._run_transaction(lambda: sqlite_history.prepend(self._connection, writes))

    def watch(self, after: contract.Revision) -> AsyncIterator[contract.Write]:
        """See Store.watch. Raises StoreReplaced after `replace`: revisions may then repeat with other content."""
        replaced = self._replaced

        async def written_after(revision: contract.Revision) -> Sequence[contract.Write]:
            found = self._known_after(revision)
            if found is None:
                found = await self._run(lambda: self._writes_after(revision))
            if self._replaced != replaced:
                raise StoreReplaced("the configuration was replaced with that of another node (read the store anew)")
            return found

        return follow(self._notifier, after, written_after)

    def _known_after(self, revision: contract.Revision) -> Sequence[contract.Write] | None:
        """As `_writes_after`, but without waiting for the thread; None if that is needed."""
        if found := self._watched.get(revision):
            return found
        if self._last != (self._requested, revision):
            return None
        # The watches keep it as long as they need it, but some that were notified may not have it yet.
        asyncio.get_running_loop().call_soon(setattr, self, "_newest", None)
        return ()

    def _writes_after(self, revision: contract.Revision) -> Sequence[contract.Write]:
        """The next few writes after that revision. Several watches need them at the same time, so they get the same
        objects, which are those of the write itself if it has just been made here."""
        found = self._watched.get(revision)
        self._newest = None  # the watches keep it as long as they need it
        if found is None:
            found = KnownWrites(sqlite_history.following(self._connection, revision))
            if found:
                self._watched[revision] = found
        return found

    async def history(
        self,
        *,
        kind: str | None = None,
        key: str | None = None,
        limit: int = 100,
        before: contract.Revision | None = None,
        since: float | None = None,
        until: float | None = None,
        by: str | None = None,
        changes: int | None = None,
        contains: str | None = None,
    ) -> tuple[contract.Write, ...]:
        """See Store.history."""
        of_writes = {"revision < ?": before, "at >= ?": since, "at <= ?": until, "by = ?": by}
        of_changes = {"kind = ?": kind, "key = ?": key, "instr(lower(key), lower(?))": contains}
        return await self._run(lambda: sqlite_history.newest(self._connection, of_writes, of_changes, limit, changes))

    async def written_with(self, token: contract.IdempotencyKey) -> contract.Write | None:
        """See Store.written_with."""
        requested = self._requested
        if self._unused == (requested, token):
            return None
        found = await self._run(lambda: sqlite_history.written_with(self._connection, token))
        if found is None:
            self._unused = requested, token
        return found

    async def prune_history(self, before: float) -> None:
        """See Store.prune_history."""
        while await self._run_transaction(lambda: sqlite_history.prune_history(self._connection, before, SLICE)):
            pass

    async def record(self, entries: Sequence[contract.LogEntry]) -> tuple[int, ...]:
        """See Store.record."""
        return await self._run_transaction(lambda: sqlite_log.record(self._connection, entries))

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
    ) -> tuple[contract.LogEntry, ...]:
        """See Store.read_log."""
        wanted = LogQuery(log, kind, key, since, until, contains, before)
        return await self._run(lambda: sqlite_log.read_log(self._connection, wanted, limit))

    async def last_per_subject(self, log: str, *, until: float | None = None) -> tuple[contract.LogEntry, ...]:
        """See Store.last_per_subject."""
        return await self._run(lambda: sqlite_log.last_per_subject(self._connection, log, until))

    async def prune(self, log: str, before: float) -> None:
        """See Store.prune."""
        await self._prune(log, Expiry("at < ?", before))

    async def limit_logs(self, most: int) -> None:
        """See Store.limit_logs."""
        if await self._run(lambda: used_bytes(self._connection)) <= most:
            return
        size = LogSize(most)
        while more := await self._run(lambda: size.add(self._connection, SLICE)):
            pass
        if more is False:
            for log in contract.LIMITED:
                await self._prune(log, Expiry("number < ?", size.oldest))

    async def _prune(self, log: str, old: Expiry) -> None:
        for prune in (sqlite_log.prune, sqlite_groups.prune):
            after: int | None = 0
            while after is not None:
                after = await self._run_transaction(partial(prune, self._connection, log, old, after, SLICE))

    async def check(self) -> None:
        """See Store.check. After a failed write it tries a small one."""
        if isinstance(self._failure, StoreNotWritable):
            await self._run_transaction(lambda: self._connection.execute(f"PRAGMA user_version = {VERSION}"))
        elif self._failure:
            raise self._failure
        else:
            await self.revision()
            self._poll_damage()

    @property
    def is_stalled(self) -> bool:
        """Whether the file has kept an operation waiting for unusually long."""
        return time.monotonic() - self._work_began > STALLED_AFTER

    def cause_of_delay(self) -> Reason:
        """See Store.cause_of_delay."""
        return Reason("store_silent" if self.is_stalled else "store_busy")

    def _poll_damage(self) -> None:
        try:
            self._damage.poll()
        except StoreUnreadable as failure:
            self._failure = failure
            raise

    async def close(self) -> None:
        """See Store.close."""
        if self._notifier.closed:
            return
        self._notifier.close()
        closing = self._thread.submit(self._close_file)
        self._thread.shutdown(wait=False)
        await asyncio.shield(asyncio.wrap_future(closing))

    def _close_file(self) -> None:
        with self._lock, translated(self.path), closing(self._connection), suppress(sqlite3.Error):  # as if it is full
            self._connection.execute(COMPLETE_LAST)

    async def _run_transaction(self, work: Callable[[], _T]) -> _T:
        """Runs a transaction; it is durable when this returns."""

        def keep() -> _T:
            with self._transaction():
                return work()

        return await self._run(keep)

    @contextmanager
    def _transaction(self) -> Iterator[None]:
        """Commits everything in the block, or nothing; then checks that the file still exists."""
        try:
            with transaction(self._connection):
                yield
        except BaseException:
            self._documents.forget()  # they may have the changes
            raise
        self._identity.check(written=True)
        if isinstance(self._failure, StoreNotWritable):
            self._failure = None

    async def _run(self, work: Callable[[], _T]) -> _T:
        """Runs work in the store's thread, after everything that was requested before."""
        self._refuse_if_closed()

        def translate() -> _T:
            self._work_began = time.monotonic()
            try:
                with translated(self.path):
                    self._identity.check()
                    return work()
            finally:
                self._work_began = math.inf

        try:
            return await asyncio.get_running_loop().run_in_executor(self._thread, translate)
        except EntryUnreadable:
            raise  # only its reader gets the error; the store remains usable
        except StoreUnreadable as failure:
            self._failure = failure
            raise

    def _refuse_if_closed(self) -> None:
        if self._notifier.closed:
            raise StoreUnreadable(f"the store {self.path} is closed")
