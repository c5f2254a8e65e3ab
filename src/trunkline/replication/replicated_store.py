"""The store of a node: a local one, and the source that it follows while it does not make all writes itself.

makes all writes ◄── promotions, see roles.py ──► follows the source ◄──► refuses writes while the source fails
                                                     │          ▲
                                                     ▼          │
                                                 copies all documents, if there are none yet, if the source has
                                                 forgotten the next write, or if the nodes answer differently
"""

from __future__ import annotations

import asyncio
import time
from collections import deque
from collections.abc import AsyncIterator, Awaitable, Callable, Sequence
from contextlib import AbstractAsyncContextManager, asynccontextmanager
from dataclasses import replace
from functools import partial
from typing import TYPE_CHECKING, ParamSpec, TypeVar

from trunkline import errors
from trunkline.control.documents.new_problems import work_for
from trunkline.reasons.reason import Reason, reason_of
from trunkline.replication.source import Copy, Source, WriteRequest, digest_of
from trunkline.runtime.deadline import deadline
from trunkline.runtime.logs import log
from trunkline.runtime.threads import MAX_OBJECTS_IN_LOOP, off_loop
from trunkline.store.contract import Edit, IdempotencyKey, Recheck, Revision, UsedToken, Write
from trunkline.store.edits import require_distinct
from trunkline.store.json_object import JsonObject, encode
from trunkline.store.sqlite import KnownWrites, SqliteStore
from trunkline.store.watch import Notifier

if TYPE_CHECKING:
    from trunkline.replication.roles import NodeRoles


P = ParamSpec("P")
T = TypeVar("T")

RETRY_DELAY = 1.0
"""Seconds between attempts while the source cannot be followed."""

COPY_TIMEOUT = 10.0
"""Seconds that a write waits until it is in the copy. The source has already stored it then."""

WRITE_TIMEOUT = 40.0
"""Seconds after which a request to the store fails, whatever it waits for. Clients give up after 60."""

LARGE_WRITE_TIMEOUT = 300.0
"""Seconds for a write of many objects or of a zone, which may be very large."""

OWN_DISK = "own_disk_not_writable"

OF_ONE_REQUEST = (errors.BadRequest, errors.DocumentError)
"""Errors after which the source may accept other requests."""

NOT_AVAILABLE_YET = (errors.Unreachable, errors.NotReady, errors.StoreUnreadable)
"""The errors of a source that is starting or restarting."""


class ReplicatedStore:
    """Implements Store. All reads are those of the `local` store, whose file has the same format in every mode: a node
    that is started without a source continues with the documents in it.

    While there is a `source`, all writes go there, and `local` is a copy of its documents, without logs: the node can
    start and answer while the source is not available. `roles` is None if all nodes are equal.
    """

    def __init__(self, local: SqliteStore) -> None:
        self.local = local
        self.source: Source | None = None
        self.roles: NodeRoles | None = None
        self.read = local.read
        self.read_at = local.read_at
        self.history = local.history
        self.watch = local.watch
        self.revision = local.revision
        self.first_revision = local.first_revision
        self.record = local.record
        self.read_log = local.read_log
        self.last_per_subject = local.last_per_subject
        self.prune = local.prune
        self.limit_logs = local.limit_logs
        self.prune_history = local.prune_history
        self.tokens_between = local.tokens_between
        self.newest_tokens = local.newest_tokens
        self.writable = asyncio.Event()
        """Writes wait while it is not set, such as during a promotion."""
        self.writable.set()
        self.refusal: Reason | None = None
        """Why this node accepts no writes, whatever the source says."""
        self.copied: Revision = 0
        """The revision of the last write in the copy."""
        self.digest = ""
        """The digest of that write."""
        self._progress = Notifier()
        self._copying = asyncio.Lock()
        self._following = set[asyncio.Task[None]]()
        self._failure: Reason | None = None
        """Why the source cannot be followed now."""
        self._open_requests = 0
        """How many calls for writes are waiting for the source."""
        self._is_away = False
        """Whether the source cannot be reached."""
        self._refused: Reason | None = None
        self._refused_until = 0.0
        """The last error of the source, and until when it is raised again without a new request: a write needs
        several."""
        self._unsaved = deque[tuple[KnownWrites, Sequence[UsedToken]]]()
        """What was copied while the disk is full, with its client tokens. The node uses it from memory, or it would go
        on answering with servers that are taken out meanwhile."""
        self._disk_failure: Reason | None = None
        self._last_tokens: Sequence[UsedToken] = ()
        self._lacks_history = asyncio.Event()
        """Set after all documents were copied, and at a start, until the history is complete."""

    async def write(
        self,
        edits: Sequence[Edit],
        *,
        by: str,
        why: str,
        at: float,
        expected: Revision | None = None,
        token: IdempotencyKey | None = None,
        recheck: Recheck | None = None,
    ) -> Revision:
        """See Store.write. Raises StoreNotWritable while the source accepts no writes."""
        is_large = work_for(edits) > MAX_OBJECTS_IN_LOOP
        async with self._deadline(LARGE_WRITE_TIMEOUT if is_large else WRITE_TIMEOUT):
            await self.writable.wait()
            source = self._writes_to()
            if source is None:
                return await self.local.write(edits, by=by, why=why, at=at, expected=expected, token=token)
            require_distinct(edits)
            for edit in edits:
                encode(edit.body or {})
            request = WriteRequest(tuple(edits), by, why, at, expected, token, rechecked=recheck is not None)
            revision = await self._request(source.write, request, recheck)
        await self.wait_until_copied(revision)
        return revision

    async def written_with(self, token: IdempotencyKey) -> Write | None:
        """See Store.written_with."""
        source = self._writes_to()
        async with self._deadline(WRITE_TIMEOUT):
            return await (self._request(source.written_with, token) if source else self.local.written_with(token))

    async def catch_up(self) -> Revision:
        """See Store.catch_up."""
        source = self._writes_to()
        async with self._deadline(WRITE_TIMEOUT):
            if source is None:
                return await self.local.catch_up()
            revision = await self._request(source.revision)
        await self.wait_until_copied(revision)
        return revision

    async def check(self) -> None:
        """See Store.check. Also raises StoreNotWritable while the source cannot be followed, or takes no writes."""
        source = self._writes_to()
        await self.local.check()
        if source is None:
            return
        if self._unsaved:
            await self.save()
        if self._failure:
            not_followed = Reason("source_not_followed", name=source.name, error=self._failure)
            raise errors.StoreNotWritable(self._failure if self._failure.code == OWN_DISK else not_followed)
        if refusal := await source.refusal():
            raise self._not_writable(refusal)

    def cause_of_delay(self) -> Reason:
        """See Store.cause_of_delay."""
        if failure := self._known_failure():
            return reason_of(self._not_writable(failure))
        if not self.writable.is_set():
            return Reason("primary_undecided")
        if self._open_requests and not self.local.is_stalled:
            return Reason("source_silent", name=self._source_name)
        return self.local.cause_of_delay()

    async def close(self) -> None:
        """See Store.close."""
        if self.roles:
            await self.roles.close()
        await self._stop()
        self._progress.close()
        await self.local.close()
        if self.source:
            await self.source.close()

    def _writes_to(self) -> Source | None:
        """None: to the local store. Raises StoreNotWritable if this node may not write."""
        if self.refusal:
            raise errors.StoreNotWritable(self.refusal)
        if self._progress.closed:
            raise errors.StoreUnreadable(Reason("store_closed"))
        return self.source

    def _deadline(self, seconds: float) -> AbstractAsyncContextManager[None]:
        def timed_out() -> errors.WriteTimeout:
            return errors.WriteTimeout(Reason("write_timeout", seconds=round(seconds), cause=self.cause_of_delay()))

        return deadline(seconds, timed_out)

    async def _request(self, call: Callable[P, Awaitable[T]], *sent: P.args, **options: P.kwargs) -> T:
        """Calls a method of the source. Raises Conflict, or StoreNotWritable for all other errors."""
        self.refuse_if_failing()
        self._open_requests += 1
        try:
            return await call(*sent, **options)
        except (
            errors.Conflict,
            errors.StoreNotWritable,
        ):  # a source raises the second one only for errors of this node
            raise
        except errors.TrunklineError as error:
            self._is_away = self._is_away or isinstance(error, errors.Unreachable)
            if not isinstance(error, OF_ONE_REQUEST):
                self._refused = reason_of(error)
                self._refused_until = time.monotonic() + RETRY_DELAY
            raise self._not_writable(reason_of(error)) from error
        finally:
            self._open_requests -= 1

    def refuse_if_failing(self) -> None:
        """Raises StoreNotWritable at once while the source is known to fail, so that overrides take effect without
        delay."""
        if failure := self._known_failure():
            raise self._not_writable(failure)

    def _known_failure(self) -> Reason | None:
        recent = self._refused if time.monotonic() < self._refused_until else None
        return self._failure or self._disk_failure or recent

    def accept_again(self) -> None:
        """The source takes writes again."""
        self._refused_until = 0.0

    def _not_writable(self, error: Reason) -> errors.StoreNotWritable:
        if error.code == OWN_DISK:
            return errors.StoreNotWritable(error)
        remedy = Reason("start_or_promote") if self._is_away and self.roles else None
        return errors.StoreNotWritable(
            Reason("source_not_writable", name=self._source_name, error=error, remedy=remedy)
        )

    @property
    def _source_name(self) -> str:
        return self.source.name if self.source else ""

    # Following the source

    def follow(self, source: Source | None) -> None:
        """Uses another source from now on. Without one this node makes the writes."""
        self.source = source
        self._failure = None
        self._refused_until = 0.0

    async def start(self) -> None:
        """Starts copying new writes, if there is a source. If the store is empty, first waits until all documents have
        been copied."""
        if self.source is None:
            return
        await self._find_copied()
        if not self.copied:
            await self._copy_first()
        self._lacks_history.set()
        self._following = {asyncio.create_task(self._follow()), asyncio.create_task(self._complete_history())}

    async def _stop(self) -> None:
        following = self._following
        self._following = set()
        for one in following:
            one.cancel()
        if following:
            await asyncio.wait(following)

    @asynccontextmanager
    async def not_following(self) -> AsyncIterator[None]:
        """Copies nothing for the time of the context, in which `take_writes` and `follow` can be called."""
        await self._stop()
        try:
            await self._find_copied()
            yield
        finally:
            await self.start()

    async def take_writes(self, source: Source) -> None:
        """Copies the writes that another node has and this one lacks. Raises Conflict if it has not all writes of this
        one."""
        revision = await source.revision()
        while self.copied < revision:
            before = self.copied
            await self.copy_next(source)
            if self.copied <= before:
                raise errors.Conflict(Reason("source_lacks_writes", revision=before))

    async def wait_until_copied(self, revision: Revision) -> None:
        """Waits until the copy has that revision, for at most COPY_TIMEOUT."""
        try:
            async with asyncio.timeout(COPY_TIMEOUT):
                while self.copied < revision:
                    await self._progress.next_event().wait()
        except TimeoutError:
            log.warning(f"revision {revision} is written, but has not reached this node after {COPY_TIMEOUT:g} s")

    async def _copy_first(self) -> None:
        """Copies all documents, and waits for a source that is not available yet. Raises StoreUnreadable for other
        errors."""
        is_logged = False
        while True:
            try:
                return await self.copy_again()
            except NOT_AVAILABLE_YET as error:
                if not is_logged:
                    log.warning(f"waiting for {self._source_name}, to copy its configuration: {error}")
                is_logged = True
                await asyncio.sleep(RETRY_DELAY)
            except errors.TrunklineError as error:
                raise errors.StoreUnreadable(
                    Reason("source_not_copied", name=self._source_name, error=reason_of(error))
                ) from error

    async def _follow(self) -> None:
        """Copies each new write, until this node makes the writes."""
        while self.source:
            failure = None
            try:
                if self._is_away:  # the next write may take long, and those made here are accepted again before
                    await self.source.revision()
                    self._note_failure(None)
                self._is_away = False
                await (self.roles.copy_next() if self.roles else self.copy_next(self.source))
            except errors.StoreNotWritable as error:
                failure = Reason(OWN_DISK, error=reason_of(error))
            except errors.TrunklineError as error:
                self._is_away = isinstance(error, errors.Unreachable)
                failure = reason_of(error)
            except Exception as error:
                log.exception(f"internal error while following {self._source_name}")
                failure = Reason("internal_error", error=repr(error))
            self._note_failure(failure)
            if failure:
                await asyncio.sleep(RETRY_DELAY)

    def _note_failure(self, failure: Reason | None) -> None:
        """Sets why the source cannot be followed, and logs when this begins and ends."""
        name = self._source_name
        if failure and not self._failure:
            log.warning(f"{name} cannot be followed: {failure}; answering from the configuration copied last")
        if self._failure and not failure:
            log.info(f"following {name} again")
        self._failure = failure

    async def _complete_history(self) -> None:
        """Copies what the primary knows of the time before this copy: if this node replaces it, rollbacks reach as far
        back as before. After a planned switch it gets the rest from the former one."""
        source = self.source
        while source:
            await self._lacks_history.wait()
            source = self.source or source
            try:
                first = await self.first_revision()
                earlier = await source.earlier_writes(first)
                if earlier and earlier[0].revision == first - 1:
                    await self.local.prepend_history(earlier)
                else:
                    self._lacks_history.clear()
            except errors.TrunklineError:
                await asyncio.sleep(RETRY_DELAY)

    async def copy_next(self, source: Source) -> None:
        """Copies the next writes; waits for some time if there are none yet."""
        after = self.copied
        found = await source.writes(after, self.digest)
        if found.forgotten:
            copy = await source.copy()
            if copy.last is None or copy.last.revision <= after:  # the same writes would be missing again
                raise errors.Conflict(Reason("source_lacks_writes", revision=after))
            log.info(f"{source.name} has no history back to revision {after}: copying the whole configuration")
            await self.replace(copy)
        tokens = deque(sorted(found.tokens, key=lambda one: one.revision))
        for write in found.writes:
            used = [tokens.popleft() for _ in range(sum(one.revision <= write.revision for one in tokens))]
            await self.add(write, used)
        if tokens and found.tokens != self._last_tokens:
            await self.local.keep_tokens(tuple(tokens))
        self._last_tokens = found.tokens

    async def add(self, write: Write, tokens: Sequence[UsedToken] = ()) -> None:
        """Adds a write to the copy, unless it is already there, with the client tokens that were used until then."""
        async with self._copying:
            if write.revision <= self.copied:
                return
            write = await off_loop(partial(_encoded, write), work_for(write.changes))
            self._unsaved.append((KnownWrites([write]), tokens))
            try:
                await self._save()
            except errors.StoreNotWritable as failure:
                self._disk_failure = Reason(OWN_DISK, error=reason_of(failure))
                self.local.show(self._unsaved[-1][0])
            except BaseException:
                self._unsaved.pop()
                raise
            self._note_copied(write)

    async def save(self) -> None:
        """Writes to the file what is not there yet. Raises StoreNotWritable if the disk is still full."""
        async with self._copying:
            await self._save()

    async def _save(self) -> None:
        while self._unsaved:
            (write,), tokens = self._unsaved[0]
            if write.revision > await self.local.catch_up():  # else whoever had begun to save it was cancelled
                await self.local.copy_write(write, tokens)
            self._unsaved.popleft()
        self._disk_failure = None

    async def copy_again(self) -> None:
        """Copies all documents again, if this node does not make the writes. Raises the errors of the source."""
        if self.source:
            await self.replace(await self.source.copy())

    async def replace(self, copy: Copy) -> None:
        """Replaces all documents."""
        async with self._copying:
            if copy.last:
                await self.local.replace(copy.contents, copy.last, copy.tokens)
                self._unsaved.clear()
                self._disk_failure = None
                self._note_copied(copy.last)
        self._lacks_history.set()

    async def _find_copied(self) -> None:
        """This node may have made writes itself."""
        if not self._unsaved:
            for newest in await self.history(limit=1):
                self._note_copied(newest)

    def _note_copied(self, write: Write) -> None:
        self.copied = write.revision
        self.digest = digest_of(write)
        self._progress.notify()


def _encoded(write: Write) -> Write:
    """The same with the texts of its documents, which both the store and the digest need."""
    changes = (one if one.after is None else replace(one, after=JsonObject(encode(one.after))) for one in write.changes)
    return replace(write, changes=tuple(changes))
