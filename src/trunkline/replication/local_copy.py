"""Keeps the local store as a copy of a source: tracks its last write, and adds the next writes."""

import asyncio
from collections import deque
from collections.abc import Awaitable, Callable, Sequence
from dataclasses import replace
from functools import partial
from typing import NamedTuple

from trunkline.control.writes.new_problems import work_for
from trunkline.documents.config import Key
from trunkline.errors import Conflict, StoreNotWritable
from trunkline.reasons.reason import Reason, reason_of
from trunkline.replication.diffs import DiffMismatch, Texts, apply_diffs, diffed_keys, stored_texts, undo_diffs
from trunkline.replication.source import Copy, DiffWrite, SentWrite, Source, Writes, digest_of
from trunkline.runtime.logs import log
from trunkline.runtime.threads import off_loop
from trunkline.store.contract import Revision, UsedToken, Write
from trunkline.store.json_object import JsonObject, encode
from trunkline.store.sqlite.store import KnownWrites, SqliteStore
from trunkline.store.watch import Notifier

COPY_TIMEOUT = 10.0
"""Seconds that a write waits to appear in the copy, after the source has stored it."""

DISK_NOT_WRITABLE_CODE = "own_disk_not_writable"
"""The code of the reason why the copy cannot be saved."""


class _UnsavedWrite(NamedTuple):
    """A write that is not on disk yet, and the idempotency keys that were used up to this write."""

    writes: KnownWrites
    """A list of just this write. The store's watches can fetch the write only while this list is referenced."""
    used_keys: Sequence[UsedToken]

    @property
    def write(self) -> Write:
        """The only write in `writes`."""
        return self.writes[0]


class LocalCopy:
    """Adds the writes of a source to the `local` store."""

    def __init__(self, local: SqliteStore) -> None:
        self._local = local
        self.revision: Revision = 0
        """The revision of the last write in the copy."""
        self.digest = ""
        """The digest of the last write in the copy."""
        self.disk_failure: Reason | None = None
        """Why some writes are only in memory."""
        self.lacks_history = asyncio.Event()
        """Set while the source may have older writes than the local history: after a start, and after all documents
        were replaced. It is cleared when the history is complete."""
        self.save_own_objects: Callable[[Copy], Awaitable[None]] | None = None
        """Called before all documents are replaced, to save those that the source may never have had."""
        self._progress = Notifier()
        self._copying = asyncio.Lock()
        self._unsaved: deque[_UnsavedWrite] = deque()
        """The writes that were copied while the disk is full, with their idempotency keys. The node uses them from
        memory. Otherwise it would keep answering with servers that operators have removed meanwhile."""
        self._last_idempotency_keys: Sequence[UsedToken] = ()
        """The idempotency keys of the last batch. An idle source sends the same keys again and again."""

    @property
    def is_closed(self) -> bool:
        """Whether `close` was called."""
        return self._progress.closed

    def close(self) -> None:
        """Wakes the callers that wait for a revision."""
        self._progress.close()

    async def read_position(self) -> None:
        """Refreshes `revision` and `digest` from the local store. This is needed after this node was the primary,
        because the primary writes to that store directly."""
        if self._unsaved:
            return
        if history := await self._local.history(limit=1):
            newest = history[0]
            self._advance_to(newest.revision, digest_of(newest))

    async def wait_for(self, revision: Revision) -> None:
        """Waits until the copy has a revision, for at most COPY_TIMEOUT."""
        try:
            async with asyncio.timeout(COPY_TIMEOUT):
                while self.revision < revision:
                    await self._progress.next_event().wait()
        except TimeoutError:
            log.warning(f"revision {revision} is written, but has not reached this node after {COPY_TIMEOUT:g} s")

    async def take_writes(self, source: Source) -> None:
        """Copies the writes that another node has and this node lacks. Raises Conflict if the other node lacks writes
        of this node."""
        newest = await source.revision()
        while self.revision < newest:
            former_revision = self.revision
            await self.copy_next(source)
            if self.revision <= former_revision:
                raise Conflict(Reason("source_lacks_writes", revision=former_revision))

    async def copy_next(self, source: Source) -> None:
        """Copies the next writes; waits for some time if there are none yet."""
        after = self.revision
        try:
            await self._add_batch(source, after, await source.writes(after, self.digest))
        except DiffMismatch as mismatch:
            after = self.revision
            log.info(f"copying the whole objects of revision {after + 1} from {source.name}: {mismatch}")
            await self._add_batch(source, after, await source.whole_writes(after, self.digest))

    async def _add_batch(self, source: Source, after: Revision, batch: Writes) -> None:
        """Adds a batch of writes. `after` is the revision that the copy had when the batch was requested."""
        if batch.forgotten:  # the source no longer has all the writes since `after`
            await self._copy_all(source, after)
        pending_keys = deque(sorted(batch.tokens, key=lambda used: used.revision))
        for write in batch.writes:
            used_keys = []
            while pending_keys and pending_keys[0].revision <= write.revision:
                used_keys.append(pending_keys.popleft())
            await self.add(write, used_keys)
        if pending_keys and batch.tokens != self._last_idempotency_keys:
            await self._local.add_used_keys(tuple(pending_keys))
        self._last_idempotency_keys = batch.tokens

    async def _copy_all(self, source: Source, after: Revision) -> None:
        """Copies all documents, because the source no longer has the writes after a revision."""
        source_copy = await source.copy()
        if source_copy.last is None or source_copy.last.revision <= after:  # the source is no newer than the local copy
            raise Conflict(Reason("source_lacks_writes", revision=after))
        log.info(f"{source.name} has no history back to revision {after}: copying the whole configuration")
        await self.replace(source_copy)

    async def add(self, sent: SentWrite, used_keys: Sequence[UsedToken] = ()) -> None:
        """Adds a write, unless the copy has it already. `used_keys` are the idempotency keys that were used up to this
        write. Raises DiffMismatch."""
        async with self._copying:
            if sent.revision <= self.revision:
                return
            if isinstance(sent, DiffWrite):
                texts_before = await self._texts(diffed_keys(sent.changes))
                write = await asyncio.to_thread(apply_diffs, sent, texts_before)
                digest = sent.digest
            else:
                object_count = work_for(sent.changes)
                write = await off_loop(partial(_encode_documents, sent), object_count)
                digest = await off_loop(partial(digest_of, write), object_count)
            unsaved = _UnsavedWrite(KnownWrites([write]), used_keys)
            self._unsaved.append(unsaved)
            try:
                await self._save()
            except StoreNotWritable as failure:
                self.disk_failure = Reason(DISK_NOT_WRITABLE_CODE, error=reason_of(failure))
                self._local.show(unsaved.writes)  # passes the write to the watches, so the node uses it from memory
            except BaseException:
                self._unsaved.pop()
                raise
            self._advance_to(write.revision, digest)

    async def _texts(self, keys: Sequence[Key]) -> Texts:
        """The texts of some objects in the copy, including the changes that are only in memory."""
        texts = dict(await stored_texts(self._local, keys))
        for unsaved in self._unsaved:
            for change in unsaved.write.changes:
                if change.after is not None:
                    texts[change.kind, change.key] = encode(change.after)
        return texts

    async def save(self) -> None:
        """Saves the writes that are only in memory. Raises StoreNotWritable if the disk is still full."""
        if self._unsaved:
            async with self._copying:
                await self._save()

    async def _save(self) -> None:
        while self._unsaved:
            unsaved = self._unsaved[0]
            saved_revision = await self._local.catch_up()
            if unsaved.write.revision > saved_revision:  # a cancelled task may have saved it already
                await self._local.copy_write(unsaved.write, unsaved.used_keys)
            self._unsaved.popleft()
        self.disk_failure = None

    async def replace(self, copy: Copy, *, is_saved: bool = False) -> None:
        """Replaces all documents. `is_saved` says that the caller has saved the writes that only this node has."""
        async with self._copying:
            if copy.last:
                if self.save_own_objects and not is_saved:
                    await self.save_own_objects(copy)
                await self._local.replace(copy.contents, copy.last, copy.tokens)
                self._unsaved.clear()
                self.disk_failure = None
                self._advance_to(copy.last.revision, digest_of(copy.last))
        self.lacks_history.set()

    async def extend_history(self, source: Source) -> None:
        """Copies some of the writes that precede the local history. Clears `lacks_history` if the source has none."""
        try:
            await self._prepend_writes(source, diffs=True)
        except DiffMismatch:
            await self._prepend_writes(source, diffs=False)

    async def _prepend_writes(self, source: Source, *, diffs: bool) -> None:
        first_revision = await self._local.first_revision()
        earlier_writes = await source.earlier_writes(first_revision, diffs=diffs)
        if not earlier_writes or earlier_writes[0].revision != first_revision - 1:
            self.lacks_history.clear()
            return
        whole_writes = [write for write in earlier_writes if isinstance(write, Write)]
        if len(whole_writes) == len(earlier_writes):
            await self._local.prepend_history(whole_writes)
            return
        # Go back in time write by write, undoing each diff, so that only one write with whole objects is in memory.
        keys = {key for sent in earlier_writes for key in diffed_keys(sent.changes)}
        texts = {key: await self._local.text_at(*key, first_revision - 1) or "{}" for key in keys}
        for sent in earlier_writes:
            if isinstance(sent, DiffWrite):
                write = await asyncio.to_thread(undo_diffs, sent, texts)
            else:
                write = sent
            await self._local.prepend_history([write])
            for change in write.changes:
                if change.before is not None:
                    texts[change.kind, change.key] = encode(change.before)

    def _advance_to(self, revision: Revision, digest: str) -> None:
        self.revision = revision
        self.digest = digest
        self._progress.notify()


def _encode_documents(write: Write) -> Write:
    """Encodes the new documents of a write as JSON texts once, because both the store and the digest need the texts."""
    changes = []
    for change in write.changes:
        after = None if change.after is None else JsonObject(encode(change.after))
        changes.append(replace(change, after=after))
    return replace(write, changes=tuple(changes))
