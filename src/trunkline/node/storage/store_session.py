"""Opens the store, follows its documents, and reopens it after a failure. Releases it to a process that takes over.

Without a store the node uses the last documents that it knows. These are in memory or, at the start, in the file next
to the snapshot.
"""

import asyncio
import time
from collections.abc import AsyncIterator, Awaitable, Callable, Iterable, Mapping, Sequence
from contextlib import asynccontextmanager, suppress
from functools import partial
from typing import Protocol

from trunkline.checks.time_limit import TimeLimit
from trunkline.documents.config import Config, Key
from trunkline.documents.document import Document
from trunkline.errors import Conflict, StoreInUse, StoreNotWritable, StoreReplaced, StoreUnreadable
from trunkline.node.cluster import Cluster
from trunkline.node.problems import Problems
from trunkline.node.storage.documents_file import DocumentsFile
from trunkline.node.storage.late_writes import is_orphan, next_write, read_last_writes
from trunkline.node.storage.overruled_members import OverruledMembers
from trunkline.node.storage.unwritten_changes import (
    FAILOVER_KINDS,
    StoredVersion,
    UnwrittenChange,
    UnwrittenChanges,
    lead_of,
)
from trunkline.node.storage.unwritten_changes import SYSTEM_USER as SYSTEM_USER
from trunkline.node.storage.unwritten_file import UnwrittenFile
from trunkline.reasons.reason import Reason, reason_of
from trunkline.results.problem_types import STORE_FAILS
from trunkline.runtime.logs import log
from trunkline.runtime.supervise import restart_on_error
from trunkline.runtime.threads import MAX_OBJECTS_IN_LOOP, off_loop
from trunkline.store.contract import Contents, Edit, IdempotencyKey, Recheck, Revision, Store, Write
from trunkline.store.document_codec import Parsed, config_after, config_of
from trunkline.store.watch import Notifier

StoreTask = Callable[[Store], Awaitable[None]]

RETRY_DELAY = 5.0
"""Seconds between attempts to open a store that cannot be used."""

OPEN_TIMEOUT = 5.0
"""Seconds that a starting node waits for the store before it begins with the saved documents. These may be older
than the store's, so pauses of the process do not count."""

CHECK_INTERVAL = 1.0
"""Seconds between checks that the store works."""

SILENCE_TIMEOUT = 15.0
"""Seconds without a reply after which the store is reported as a problem. A very large write takes a few seconds."""

CONFLICT_DELAY = 0.1
"""Seconds to wait after a conflict, before the unwritten changes are compared with the store again."""

HANDOVER = Reason("handing_over")


class HandoverRequested(StoreUnreadable):
    """Closes the store because another process takes it over. This is not a failure."""


class Follower(Protocol):
    """The interface through which the session notifies the rest of the node. `StoreFollower` implements it."""

    tasks: Sequence[StoreTask]
    """The tasks that run while the store is open. If one raises StoreUnreadable, the store is reopened."""

    @property
    def needs_store(self) -> bool:
        """Whether the node must not start without a store."""
        ...

    def can_answer_without_documents(self) -> bool:
        """Whether the node can answer queries although no documents are known."""
        ...

    async def store_opened(self, store: Store) -> None:
        """Called when the store is open, before its documents are read."""
        ...

    async def documents_changed(self) -> None:
        """Called when `StoreSession.config` has changed."""
        ...

    async def before_close(self) -> None:
        """Called before the store is closed, for any reason."""
        ...


class StoreSession:
    """Keeps `config` up to date with the documents in the store.

    `follower` and `cluster` are functions, because what they return needs the session and so is made later.
    """

    def __init__(
        self,
        open_store: Callable[[], Awaitable[Store]],
        saved: DocumentsFile,
        unwritten_file: UnwrittenFile,
        problems: Problems,
        follower: Callable[[], Follower],
        cluster: Callable[[], Cluster],
    ) -> None:
        self.config = Config()
        """The newest documents, with the changes that were made without the store."""
        self.unwritten = UnwrittenChanges()
        """The changes in `config` that the store lacks. Only this class changes them."""
        self.overruled = OverruledMembers()
        """The active members that have been replaced."""
        self.has_documents = False
        """Whether documents have been read, from the store or from their saved copy."""
        self.written = 0.0
        """The time of the last write, in seconds since the epoch; 0 if it is not known."""
        self.is_used_elsewhere = False
        """Whether another process uses the state folder."""
        self._open_store = open_store
        self._saved = saved
        self._unwritten_file = unwritten_file
        self._problems = problems
        self._follower = follower
        self._cluster = cluster
        self._store: Store | None = None
        self._failure = StoreUnreadable(Reason("store_not_open"))
        self._store_lock = asyncio.Lock()
        self._handover = asyncio.Event()
        self._parsed: Parsed = {}
        self._candidate: Config | None = None
        self._has_new_changes = asyncio.Event()
        self._followed = Notifier()

    @property
    def store(self) -> Store:
        """The open store; raises StoreUnreadable if there is none, or its documents have not been read yet."""
        if self._store is None:
            raise StoreUnreadable(reason_of(self._failure))
        return self._store

    @property
    def has_unwritten_changes(self) -> bool:
        """Whether changes are in effect on this node that are not yet in the store."""
        return bool(self.unwritten.by_key)

    @property
    def handover(self) -> Reason | None:
        """The reason to show while another process takes over the store."""
        return HANDOVER if self._store is None and isinstance(self._failure, HandoverRequested) else None

    @property
    def has_failed(self) -> bool:
        """Whether the store cannot be used, so that the documents may be outdated."""
        return self._store is None and not isinstance(self._failure, HandoverRequested)

    def cause_of_delay(self) -> Reason:
        """The reason why a write is taking long: what it is waiting for."""
        return self._store.cause_of_delay() if self._store else reason_of(self._failure)

    async def run(self) -> None:
        """Runs until cancelled. Raises StoreUnreadable if the store fails and there are no other documents to use."""
        this_task = asyncio.current_task()
        assert this_task
        while True:
            # A TaskGroup drops a cancellation that coincides with a failure, and may miscount those of its own task.
            # So it gets another task, and the count of this one shows whether it was cancelled.
            await asyncio.create_task(self._run_until_failure(this_task))
            if this_task.cancelling():
                raise asyncio.CancelledError
            if self._follower().needs_store:
                raise self._failure
            await self._run_without_store()
            await asyncio.sleep(RETRY_DELAY)

    async def write(
        self,
        edits: Sequence[Edit],
        candidate: Config,
        *,
        by: str,
        why: str,
        idempotency_key: IdempotencyKey | None,
        recheck: Recheck | None = None,
    ) -> Revision:
        """See Store.write. `candidate` has the documents as they will be after the edits, so that they need not be
        parsed again. The write succeeds only if the store is still at `candidate.revision`."""
        self._parsed = await off_loop(lambda: _parsed(edits, candidate.documents), len(edits))
        self._candidate = candidate
        revision = 0
        try:
            revision = await self.store.write(
                edits,
                by=by,
                why=why,
                at=time.time(),
                expected=candidate.revision,
                idempotency_key=idempotency_key,
                recheck=recheck,
            )
        finally:
            if revision <= self.config.revision:  # nothing was written, or it is in `config` already
                self._parsed = {}
                self._candidate = None
        return revision

    async def write_unchecked(self, edits: Sequence[Edit], reason: str, by: str = SYSTEM_USER) -> Revision:
        """Writes documents that the node has made itself, and that need no validation against the others."""
        return await self.store.write(edits, by=by, why=reason, at=time.time())

    def require_written(self, keys: Iterable[Key]) -> None:
        """Raises StoreNotWritable if one of these documents has a shared change that is unwritten. The next change must
        then take the same way: written directly, it would be overtaken by the earlier one."""
        if not {change.key for change in self.unwritten.shared}.isdisjoint(keys):
            raise StoreNotWritable(Reason("earlier_change_unwritten"))

    async def change_without_store(
        self, put: Iterable[Document], deleted: Iterable[Key], *, by: str = SYSTEM_USER, why: str = ""
    ) -> None:
        """Changes documents while the store cannot be written.

        The changes take effect on this node at once, and are written to the store when it works again. What the node
        itself derives, such as an expiry, replaces only the change that it knows, and never an operator's other change.
        """
        documents: dict[Key, Document | None] = {(document.kind, document.key): document for document in put}
        documents.update(dict.fromkeys(deleted))
        has_failover = any(kind in FAILOVER_KINDS for kind, _ in documents)  # the later failover counts
        at = 0.0 if by == SYSTEM_USER and not has_failover else time.time()
        self.unwritten.add(documents, self.config, by=by, why=why, at=at)
        self._has_new_changes.set()
        await self._apply_unwritten()

    async def meet_others(self) -> None:
        """Exchanges the unwritten changes with all nodes that respond in time."""
        await self._cluster().meet_others()

    async def take_unwritten(self, changes: Iterable[UnwrittenChange]) -> None:
        """Like `change_without_store`, for the changes that another node has passed on."""
        earlier_changes = dict(self.unwritten.by_key)
        if self.has_documents and self.unwritten.merge(changes, self.config):
            self.overruled.note_merged(self.config, earlier_changes, self.unwritten.by_key)
            self._has_new_changes.set()
            await self._apply_unwritten()

    async def _apply_unwritten(self) -> None:
        self.config = self.unwritten.applied_to(self.config)
        await self._follower().documents_changed()
        await self._save_unwritten()

    async def _save_unwritten(self) -> None:
        if not self.is_used_elsewhere:
            await self._unwritten_file.keep(self.unwritten.lasting)

    @asynccontextmanager
    async def released(self) -> AsyncIterator[None]:
        """Closes the store until the context ends, so that another process can open it. The snapshot is saved first.

        The node continues to answer. Hold `Storage.writing` so that writes wait and are not refused.
        """
        self._handover.set()
        try:
            async with self._store_lock:
                self.is_used_elsewhere = True
                yield
        finally:
            self._handover.clear()

    async def _run_until_failure(self, caller: asyncio.Task[object]) -> None:
        """Uses the store until it fails, or `caller` is cancelled.

        At a handover, no other task runs before this one has noted the cause and waits for the store again.
        """
        while True:
            self._failure = await self._run_with_store()
            if caller.cancelling() or not isinstance(self._failure, HandoverRequested):
                return

    async def _run_with_store(self) -> StoreUnreadable:
        """Waits until no other process uses the store, then opens and follows it until a failure, which is returned."""
        failure = StoreUnreadable(Reason("store_closed"))
        try:
            async with self._store_lock, self._opened() as store:
                await self._follow(store)
        except* StoreUnreadable as failures:
            failure = _first(failures)
        except* Exception as failures:  # the node must keep answering queries
            log.error("internal error in the store", exc_info=failures)
            failure = StoreUnreadable(Reason("internal_error", error=repr(_first(failures))))
        return failure

    @asynccontextmanager
    async def _opened(self) -> AsyncIterator[Store]:
        opening = asyncio.ensure_future(self._open_store())
        with suppress(TimeoutError):
            async with TimeLimit(OPEN_TIMEOUT):
                await asyncio.wait({opening})
        if not (opening.done() or self._follower().needs_store):
            self._failure = StoreUnreadable(Reason("store_not_opened"))
            with suppress(StoreUnreadable):  # raised if no documents are saved; then just keep waiting for the store
                await self._run_without_store()
        store = await opening
        try:
            yield store
        finally:
            self._store = None
            self.is_used_elsewhere = self._handover.is_set()
            try:
                await self._follower().before_close()
            finally:
                await store.close()

    async def _follow(self, store: Store) -> None:
        """Reads the documents, and runs all tasks until one of them raises an exception."""
        self.is_used_elsewhere = False
        await self._follower().store_opened(store)
        writes = await self._read_and_watch(store)
        self._store = store
        async with asyncio.TaskGroup() as group:
            group.create_task(self._follow_documents(store, writes))
            group.create_task(self._wait_for_handover())
            group.create_task(self._watch_store(store))
            for task in (self._write_backlog, self._saved.follow, *self._follower().tasks):
                group.create_task(restart_on_error(partial(task, store), task.__qualname__))

    async def _read_and_watch(self, store: Store) -> AsyncIterator[Write]:
        """Replaces `config` with the documents of the store, and returns the writes that follow them."""
        contents = await store.read()
        writes = store.watch(contents.revision)  # first, because the store may be replaced while they are parsed
        await self._adopt(contents)
        return writes

    async def _follow_documents(self, store: Store, writes: AsyncIterator[Write]) -> None:
        while True:
            with suppress(StoreReplaced):
                async for write in writes:
                    await self._take_write(write)
                    self._parsed = {}
                    self._candidate = None
                    self.written = write.at
                    del write  # frees a write that may be large, instead of keeping it until the next one arrives
                    await self._follower().documents_changed()
                return
            writes = await self._read_and_watch(store)

    async def _take_write(self, write: Write) -> None:
        """Updates `config` with a write. The unwritten changes that outlast the write stay in effect."""
        before = None
        while before is not self.config:  # an unwritten change has arrived meanwhile
            before = self.config
            config = await self._config_after(write)
        if self.unwritten.by_key:
            for change in write.changes:
                key = change.kind, change.key
                self.unwritten.note_stored(key, StoredVersion(config.documents.get(key), write.revision, write.by))
        config = self.unwritten.applied_to(config)
        self.overruled.note_write(write, self.config, config)
        self.config = config
        self._followed.notify()

    async def _config_after(self, write: Write) -> Config:
        """The documents after a write.

        If many documents changed or some must be parsed, uses a thread, so that health checks are not delayed.
        """
        compute = partial(config_after, self.config, write, self._parsed, self._candidate)
        is_small = len(write.changes) <= MAX_OBJECTS_IN_LOOP
        if is_small and all((change.kind, change.key) in self._parsed for change in write.changes):
            return compute()
        return await asyncio.to_thread(compute)

    async def _write_backlog(self, store: Store) -> None:
        """Writes the changes that were made without the store."""
        while True:
            self._has_new_changes.clear()
            await self._save_unwritten()
            if not self.unwritten.by_key:
                await self._has_new_changes.wait()
                continue
            try:
                await self._write_next_changes(store)
            except Conflict:  # the write of another node may arrive during the delay
                await asyncio.sleep(CONFLICT_DELAY)

    async def _write_next_changes(self, store: Store) -> None:
        await self._wait_for_revision(await store.catch_up())
        if any(change.is_failover for change in self.unwritten.lasting):
            await self.meet_others()  # a late write does not show them since when the member is in use
        checked = await self._end_outdated_changes(store)
        write = None if checked is None else next_write(self.unwritten, checked, self.config)
        if write is None:
            return
        before = self.config.revision
        revision = await store.write(write.edits, by=write.by, why=write.why, at=time.time(), expected=write.expected)
        if revision > before:
            write.audit(revision)
        await self._wait_for_revision(revision)
        await self._end_changes(write.completed)

    async def _end_outdated_changes(self, store: Store) -> Sequence[UnwrittenChange] | None:
        """Compares the shared changes with the history, and returns them. None if the store has changed meanwhile."""
        revision = self.config.revision
        changes = self.unwritten.shared
        last_writes = await read_last_writes(store, changes, revision)
        if self.config.revision != revision:
            return None
        for key, version in last_writes.items():
            self.unwritten.note_stored(key, version)
        await self._end_changes([change for change in changes if is_orphan(change, self.config)])
        return changes if self.config.revision == revision else None

    async def _end_changes(self, changes: Iterable[UnwrittenChange]) -> None:
        for change in changes:
            self.unwritten.end(change)
        if self.unwritten.has_just_ended:
            await self._apply_unwritten()

    async def _wait_for_revision(self, revision: Revision) -> None:
        while self.config.revision < revision:
            await self._followed.next_event().wait()

    async def _wait_for_handover(self) -> None:
        await self._handover.wait()
        raise HandoverRequested(HANDOVER)

    async def _watch_store(self, store: Store) -> None:
        silent = Reason("without_store", cause=Reason("store_silent"))
        while True:
            timer = asyncio.get_running_loop().call_later(SILENCE_TIMEOUT, self._problems.report, STORE_FAILS, silent)
            try:
                await store.check()
            except StoreNotWritable as failure:
                self._report("store_not_writable", failure)
            else:
                self._problems.clear(STORE_FAILS)
            finally:
                timer.cancel()
            await asyncio.sleep(CHECK_INTERVAL)

    async def _run_without_store(self) -> None:
        """Uses the documents in memory, or the saved documents if these are newer.

        The saved documents are newer if another process has the store and has written to it.

        Raises the failure of the store if there are no documents and the node cannot answer without them.
        """
        self.is_used_elsewhere = isinstance(self._failure, StoreInUse)
        if self.has_documents and not self.is_used_elsewhere:
            await asyncio.to_thread(self._saved.complete, self.config)
        contents = await asyncio.to_thread(self._saved.read)
        if contents and (contents.revision > self.config.revision or not self.has_documents):
            try:
                await self._adopt(contents)
            except StoreUnreadable as failure:
                log.warning(f"the saved configuration cannot be used: {failure}")
        if not (self.has_documents or self._follower().can_answer_without_documents()):
            raise self._failure
        self._report("store_unusable", self._failure)

    def _report(self, code: str, error: Exception) -> None:
        self._problems.report(STORE_FAILS, Reason("without_store", cause=Reason(code, error=reason_of(error))))

    async def _adopt(self, contents: Contents) -> None:
        """Replaces `config`, and applies the changes that are not yet in the store."""
        config = await asyncio.to_thread(config_reusing, contents, self.config)
        saved_changes = await self._unwritten_file.read()
        self.unwritten.note_all_stored(config)
        if self.unwritten.merge(saved_changes, config):
            self._has_new_changes.set()
        self._keep_failovers(config)
        self.config = self.unwritten.applied_to(config)
        self._followed.notify()
        self.has_documents = True
        self.written = 0.0
        await self._follower().documents_changed()

    def _keep_failovers(self, config: Config) -> None:
        """A promoted or restored store may lack a failover. With manual_failback, this node writes it again."""
        lost: dict[Key, Document | None] = {
            (known.kind, name): known
            for name, known in self.config.active_members.items()
            if lead_of(known, config.active_members.get(name)) > 0 and (known.kind, name) not in self.unwritten.by_key
        }
        if lost:
            self.unwritten.add(lost, config, by=SYSTEM_USER, why=str(Reason("change_active_members")), at=time.time())
            self._has_new_changes.set()


def _parsed(edits: Iterable[Edit], documents: Mapping[Key, Document]) -> Parsed:
    """The bodies that these edits write, each with its parsed document."""
    return {
        (edit.kind, edit.key): (edit.body, documents[edit.kind, edit.key]) for edit in edits if edit.body is not None
    }


def config_reusing(contents: Contents, known: Config) -> Config:
    """The documents of a store. Unchanged documents reuse the objects in `known`, so they are not published again."""
    config = config_of(contents)
    if (config.revision, config.documents, config.revisions) == (known.revision, known.documents, known.revisions):
        return known
    if not known.documents:
        return config.indexed()
    documents = dict(config.documents)
    for key, document in config.documents.items():
        if known.documents.get(key) == document:
            documents[key] = known.documents[key]
    return Config(config.revision, documents, config.revisions).indexed()


def _first[T: Exception](failures: BaseExceptionGroup[T]) -> T:
    """The first exception of a group, which can be in a nested group."""
    failure = failures.exceptions[0]
    return _first(failure) if isinstance(failure, BaseExceptionGroup) else failure
