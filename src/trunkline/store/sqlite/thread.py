"""The thread that runs all SQL of a store, one operation after the other, so that SQL never blocks the event loop."""

import asyncio
import math
import sqlite3
import time
from collections.abc import Callable, Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import contextmanager
from io import TextIOWrapper
from pathlib import Path

from trunkline.errors import EntryUnreadable, StoreNotWritable, StoreUnreadable
from trunkline.reasons.reason import Reason
from trunkline.runtime.shielded import shielded
from trunkline.store.sqlite.damage import DamageSearch
from trunkline.store.sqlite.errors import transaction, translate_errors
from trunkline.store.sqlite.file import FileIdentity
from trunkline.store.sqlite.history import last_revision
from trunkline.store.sqlite.tables import FORMAT

STALLED_AFTER = 0.3
"""An operation that takes longer than this many seconds is assumed to wait for the disk or for another program."""


class StoreThread:
    """Runs operations on an open store file, and remembers the last failure. Owns the connection and the lock.

    `on_rollback` is called in the thread when a transaction has failed.
    """

    def __init__(
        self, path: Path, connection: sqlite3.Connection, lock: TextIOWrapper, on_rollback: Callable[[], None]
    ) -> None:
        self._path = path
        self._connection = connection
        self._lock = lock
        self._on_rollback = on_rollback
        self._identity = FileIdentity(path)
        self._damage_search = DamageSearch(path)
        self._executor = ThreadPoolExecutor(1, thread_name_prefix="store")
        self._failure: StoreUnreadable | None = None
        self._is_closed = False
        self._busy_since = math.inf
        """When the current operation began, in monotonic time; infinite while the thread is idle."""

    @property
    def is_stalled(self) -> bool:
        """Whether the current operation has been running for longer than STALLED_AFTER."""
        return time.monotonic() - self._busy_since > STALLED_AFTER

    async def run[T](self, operation: Callable[[], T]) -> T:
        """Runs an operation in the thread, after all operations that were requested earlier. Raises StoreUnreadable."""
        if self._is_closed:
            raise StoreUnreadable(Reason("store_file_closed", path=str(self._path)))
        try:
            return await asyncio.get_running_loop().run_in_executor(self._executor, self._execute, operation)
        except EntryUnreadable:
            raise  # only the caller that read the entry gets the error; the store remains usable
        except StoreUnreadable as failure:
            self._failure = failure
            raise

    async def run_transaction[T](self, operation: Callable[[], T]) -> T:
        """Runs an operation as a transaction, which is durable when this returns."""

        def in_transaction() -> T:
            with self.transaction():
                return operation()

        return await self.run(in_transaction)

    @contextmanager
    def transaction(self) -> Iterator[None]:
        """Commits everything in the block, or nothing, and then checks that the file still exists.

        Use it only inside an operation that is passed to `run`.
        """
        try:
            with transaction(self._connection):
                yield
        except BaseException:
            self._on_rollback()
            raise
        self._identity.check_after_write()
        if isinstance(self._failure, StoreNotWritable):
            self._failure = None

    async def check(self) -> None:
        """See Store.check. If the last write failed, this tries a small write to see whether writing works again."""
        if isinstance(self._failure, StoreNotWritable):
            await self.run_transaction(lambda: self._connection.execute(f"PRAGMA user_version = {FORMAT}"))
            return
        if self._failure:
            raise self._failure
        await self.run(lambda: last_revision(self._connection))
        try:
            self._damage_search.poll()
        except StoreUnreadable as failure:
            self._failure = failure
            raise

    async def close(self) -> None:
        """Closes the file after all requested operations, even if the caller is cancelled."""
        self._is_closed = True
        closed = self._executor.submit(self._close_file)
        self._executor.shutdown(wait=False)
        await shielded(asyncio.wrap_future(closed))

    def _execute[T](self, operation: Callable[[], T]) -> T:
        self._busy_since = time.monotonic()
        try:
            with translate_errors(self._path):
                self._identity.check()
                return operation()
        finally:
            self._busy_since = math.inf

    def _close_file(self) -> None:
        with self._lock, translate_errors(self._path):
            self._connection.close()
