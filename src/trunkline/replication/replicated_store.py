"""The store of a node. Unless the node is the primary, its local store is a copy of a source: the primary or etcd.

makes all writes ◄── promotions, see roles.py ──► follows the source ◄──► refuses writes while the source fails
                                                     │          ▲
                                                     ▼          │
                                                 copies all documents, if there are none yet, if the source has
                                                 forgotten the next write, or if the nodes answer differently
"""

import asyncio
import time
from collections.abc import AsyncIterator, Awaitable, Callable, Sequence
from contextlib import AbstractAsyncContextManager, asynccontextmanager
from typing import Protocol

from trunkline import errors
from trunkline.control.writes.new_problems import work_for
from trunkline.reasons.reason import Reason, reason_of
from trunkline.replication.local_copy import DISK_NOT_WRITABLE_CODE, LocalCopy
from trunkline.replication.source import Source, WriteRequest
from trunkline.runtime.deadline import deadline
from trunkline.runtime.logs import log
from trunkline.runtime.threads import MAX_OBJECTS_IN_LOOP
from trunkline.runtime.trusted_authority import CERTIFICATE_REFUSALS
from trunkline.store.contract import Edit, IdempotencyKey, Recheck, Revision, Write
from trunkline.store.edits import require_distinct
from trunkline.store.json_object import encode
from trunkline.store.sqlite.store import SqliteStore

RETRY_DELAY = 1.0
"""Seconds between attempts while the source cannot be followed."""

WRITE_TIMEOUT = 40.0
"""Seconds after which a request to the store fails, whatever it waits for. Clients give up after 60."""

LARGE_WRITE_TIMEOUT = 300.0
"""Seconds for a write of many objects or of a zone, which may be very large."""

REQUEST_ERRORS = (errors.BadRequest, errors.DocumentError)
"""Errors that concern only one request, so the source may accept others."""

STARTUP_ERRORS = (errors.Unreachable, errors.NotReady, errors.StoreUnreadable)
"""The errors of a source that is starting or restarting."""


class Roles(Protocol):
    """Decides which node is the primary; `roles.NodeRoles` implements it."""

    async def copy_next(self) -> None:
        """Copies the next writes of the primary, which may make another node the primary."""
        ...

    async def close(self) -> None:
        """Ends all tasks."""
        ...


class ReplicatedStore:
    """Implements Store. All reads use the `local` store. Its file has the same format with and without a source, so a
    node that is restarted without a source continues with the documents in the file.

    While there is a `source`, all writes go to the source, and `local` is a copy of the source's documents. Logs are
    not copied. Because of the copy, the node can start and answer while the source is not available. `roles` is None if
    all nodes are equal.
    """

    def __init__(self, local: SqliteStore) -> None:
        self.local = local
        self.local_copy = LocalCopy(local)
        self.source: Source | None = None
        self.roles: Roles | None = None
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
        self.used_keys_between = local.used_keys_between
        self.newest_used_keys = local.newest_used_keys
        self.writable = asyncio.Event()
        """Writes wait until this event is set. It is cleared during a promotion, for example."""
        self.writable.set()
        self.refusal: Reason | None = None
        """Why this node accepts no writes, whatever the source says."""
        self._tasks: set[asyncio.Task[None]] = set()
        self._follow_failure: Reason | None = None
        """Why the source cannot be followed now."""
        self.source_lost_at: float | None = None
        """The monotonic time since which the source cannot be followed; None while it can."""
        self.is_source_running = False
        """Whether a source that cannot be reached is known to run."""
        self._open_requests = 0
        """How many calls of `_call_source` are waiting for a response."""
        self._is_source_unreachable = False
        self._last_error: Reason | None = None
        self._last_error_until = 0.0
        """Until this monotonic time, the source's last error is raised again without a new request. One write makes
        several requests, and each of them would otherwise wait for its own timeout."""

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
        """See Store.write. Raises StoreNotWritable while the source accepts no writes."""
        is_large = work_for(edits) > MAX_OBJECTS_IN_LOOP
        async with self._deadline(LARGE_WRITE_TIMEOUT if is_large else WRITE_TIMEOUT):
            await self.writable.wait()
            source = self._source_for_writes()
            if source is None:
                return await self.local.write(
                    edits, by=by, why=why, at=at, expected=expected, idempotency_key=idempotency_key
                )
            require_distinct(edits)
            for edit in edits:
                if edit.body is not None:  # not `if edit.body`, which would parse the whole text of a JsonObject
                    encode(edit.body)  # raises for a body that is not JSON, as the local store would
            judged = recheck is not None and recheck.is_judged
            rechecked = recheck is not None and not judged
            request = WriteRequest(tuple(edits), by, why, at, expected, idempotency_key, rechecked, judged)
            revision = await self._call_source(source.write, request, recheck)
        await self.local_copy.wait_for(revision)
        return revision

    async def written_with(self, idempotency_key: IdempotencyKey) -> Write | None:
        """See Store.written_with."""
        source = self._source_for_writes()
        async with self._deadline(WRITE_TIMEOUT):
            if source is None:
                return await self.local.written_with(idempotency_key)
            return await self._call_source(source.written_with, idempotency_key)

    async def catch_up(self) -> Revision:
        """See Store.catch_up."""
        source = self._source_for_writes()
        async with self._deadline(WRITE_TIMEOUT):
            if source is None:
                return await self.local.catch_up()
            revision = await self._call_source(source.revision)
        await self.local_copy.wait_for(revision)
        return revision

    async def check(self) -> None:
        """See Store.check. Also raises StoreNotWritable while the source cannot be followed, or takes no writes."""
        source = self._source_for_writes()
        await self.local.check()
        if source is None:
            return
        await self.local_copy.save()
        if failure := self._follow_failure:
            if failure.code != DISK_NOT_WRITABLE_CODE:
                failure = Reason("source_not_followed", name=source.name, error=failure)
            raise errors.StoreNotWritable(failure)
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
        self.local_copy.close()
        await self.local.close()
        if self.source:
            await self.source.close()

    def refuse_if_failing(self) -> None:
        """Raises StoreNotWritable at once while the source is known to fail, so that overrides take effect without
        delay."""
        if failure := self._known_failure():
            raise self._not_writable(failure)

    def accept_again(self) -> None:
        """Forgets the last error, because the source takes writes again."""
        self._last_error_until = 0.0

    def _source_for_writes(self) -> Source | None:
        """The source, or None if writes go to the local store. Raises StoreNotWritable if this node may not write."""
        if self.refusal:
            raise errors.StoreNotWritable(self.refusal)
        if self.local_copy.is_closed:
            raise errors.StoreUnreadable(Reason("store_closed"))
        return self.source

    def _deadline(self, seconds: float) -> AbstractAsyncContextManager[None]:
        def timed_out() -> errors.WriteTimeout:
            return errors.WriteTimeout(Reason("write_timeout", seconds=round(seconds), cause=self.cause_of_delay()))

        return deadline(seconds, timed_out)

    async def _call_source[**P, T](self, method: Callable[P, Awaitable[T]], *args: P.args, **kwargs: P.kwargs) -> T:
        """Calls a method of the source. Passes on a Conflict, and turns the other errors into StoreNotWritable."""
        self.refuse_if_failing()
        self._open_requests += 1
        try:
            return await method(*args, **kwargs)
        except errors.Conflict, errors.StoreNotWritable:
            raise  # StoreNotWritable from a source is about this node's copy, so the source is not marked as failing
        except errors.TrunklineError as error:
            if isinstance(error, errors.Unreachable):
                self._is_source_unreachable = True
            if not isinstance(error, REQUEST_ERRORS):
                self._last_error = reason_of(error)
                self._last_error_until = time.monotonic() + RETRY_DELAY
            raise self._not_writable(reason_of(error)) from error
        finally:
            self._open_requests -= 1

    def _known_failure(self) -> Reason | None:
        recent_error = self._last_error if time.monotonic() < self._last_error_until else None
        return self._follow_failure or self.local_copy.disk_failure or recent_error

    def _not_writable(self, error: Reason) -> errors.StoreNotWritable:
        if error.code == DISK_NOT_WRITABLE_CODE:
            return errors.StoreNotWritable(error)
        remedy = None
        if self._is_source_unreachable and self.roles:
            remedy = Reason("open_or_advertise") if self.is_source_running else Reason("start_or_promote")
        return errors.StoreNotWritable(
            Reason("source_not_writable", name=self._source_name, error=error, remedy=remedy)
        )

    @property
    def _source_name(self) -> str:
        return self.source.name if self.source else ""

    # Following the source

    def follow(self, source: Source | None) -> None:
        """Uses another source from now on. Without a source, this node makes the writes."""
        self.source = source
        self._follow_failure = None
        self.source_lost_at = None
        self._last_error_until = 0.0

    async def start(self) -> None:
        """Starts copying new writes, if there is a source. If the store is empty, first waits until all documents have
        been copied."""
        if self.source is None:
            return
        await self.local_copy.read_position()
        if not self.local_copy.revision:
            await self._make_first_copy()
        self.local_copy.lacks_history.set()
        self._tasks = {asyncio.create_task(self._follow()), asyncio.create_task(self._complete_history())}

    async def _stop(self) -> None:
        tasks = self._tasks
        self._tasks = set()
        for task in tasks:
            task.cancel()
        if tasks:
            await asyncio.wait(tasks)

    @asynccontextmanager
    async def not_following(self) -> AsyncIterator[None]:
        """Pauses the copying of writes inside the context, so that `follow` and `LocalCopy.take_writes` can be
        called."""
        await self._stop()
        try:
            await self.local_copy.read_position()
            yield
        finally:
            await self.start()

    async def copy_again(self) -> None:
        """If there is a source, copies all of its documents again. Errors of the source are passed on."""
        if self.source:
            await self.local_copy.replace(await self.source.copy())

    async def _make_first_copy(self) -> None:
        """Copies all documents, and waits for a source that is not available yet. Raises StoreUnreadable for other
        errors."""
        is_logged = False
        while True:
            try:
                return await self.copy_again()
            except errors.TrunklineError as error:
                cause = reason_of(error)
                if not isinstance(error, STARTUP_ERRORS) or cause.code in CERTIFICATE_REFUSALS:
                    reason = Reason("source_not_copied", name=self._source_name, error=cause)
                    raise errors.StoreUnreadable(reason) from error
                if not is_logged:
                    log.warning(f"waiting for {self._source_name}, to copy its configuration: {error}")
                is_logged = True
                await asyncio.sleep(RETRY_DELAY)

    async def _follow(self) -> None:
        """Copies each new write, until this node makes the writes."""
        while self.source:
            failure = None
            try:
                await self._follow_once(self.source)
            except errors.StoreNotWritable as error:
                failure = Reason(DISK_NOT_WRITABLE_CODE, error=reason_of(error))
            except errors.TrunklineError as error:
                self._is_source_unreachable = isinstance(error, errors.Unreachable)
                failure = reason_of(error)
            except Exception as error:
                log.exception(f"internal error while following {self._source_name}")
                failure = Reason("internal_error", error=repr(error))
            self._set_follow_failure(failure)
            if failure:
                await asyncio.sleep(RETRY_DELAY)

    async def _follow_once(self, source: Source) -> None:
        if self._is_source_unreachable:
            # This request returns at once, and so shows that the source is back. Waiting for a write may take long.
            await source.revision()
            self._set_follow_failure(None)
            self._is_source_unreachable = False
        if self.roles:
            await self.roles.copy_next()
        else:
            await self.local_copy.copy_next(source)

    def _set_follow_failure(self, failure: Reason | None) -> None:
        """Sets why the source cannot be followed, and logs when a failure begins and ends."""
        name = self._source_name
        if failure and not self._follow_failure:
            log.warning(f"{name} cannot be followed: {failure}; answering from the configuration copied last")
            self.source_lost_at = time.monotonic()
        if self._follow_failure and not failure:
            log.info(f"following {name} again")
            self.source_lost_at = None
        self._follow_failure = failure

    async def _complete_history(self) -> None:
        """Copies the writes that were made before this node's first copy. If this node becomes the primary, rollbacks
        can then go as far back as at the former primary."""
        source = self.source
        while source:
            await self.local_copy.lacks_history.wait()
            source = self.source or source  # a node that became the primary keeps copying from the former primary
            try:
                await self.local_copy.extend_history(source)
            except errors.TrunklineError:
                await asyncio.sleep(RETRY_DELAY)
