"""Documents that equal nodes share through etcd: each of them can write."""

from __future__ import annotations

import asyncio
import itertools
import os
import random
import re
import time
from collections import deque
from collections.abc import Iterable
from contextlib import AsyncExitStack, suppress
from dataclasses import dataclass, replace
from pathlib import Path
from typing import Self
from uuid import uuid4

from trunkline.documents.node_documents import KeptSerial, SerialSkip
from trunkline.documents.zones.zone import Zone
from trunkline.errors import Conflict, StoreNotWritable, StoreUnreadable, TrunklineError
from trunkline.node.state_file import is_backup
from trunkline.node.store_session import SYSTEM_USER
from trunkline.reasons.reason import Reason, reason_of
from trunkline.replication.etcd_client import EtcdClient
from trunkline.replication.etcd_log import EtcdLog, Head
from trunkline.replication.etcd_transaction import Item
from trunkline.replication.history import copy_of
from trunkline.replication.replicated_store import ReplicatedStore
from trunkline.replication.source import Copy, WriteRequest
from trunkline.runtime.logs import log
from trunkline.runtime.supervise import restart_on_error
from trunkline.store.contract import IdempotencyKey, Recheck, Revision, Write
from trunkline.store.document_codec import config_of, edit_of
from trunkline.store.edits import require_store_revision
from trunkline.store.sqlite import SqliteStore

CHECKPOINT_AFTER = 5000
"""Writes after which all documents are saved in etcd again, so that older writes can be deleted there."""

CHECKPOINT_INTERVAL = 60.0
"""Average seconds between checks whether a checkpoint is needed. The time is random, so that nodes do not coincide."""

LOOK_EVERY = 5.0
"""Seconds between questions whether etcd takes writes."""

JOIN_TIMEOUT = 2.0
"""Seconds that a starting node waits for the latest writes before it continues with its copy."""


PASSWORD = "TRUNKLINE_ETCD_PASSWORD"
"""The environment variable with the password of the user in the URL."""

PREFIX = "trunkline"

_URL = re.compile(
    r"(?P<scheme>etcds?)://(?:(?P<user>[^@/:]+)@)?(?P<hosts>[^@/,]+:\d{1,5}(?:,[^@/,]+:\d{1,5})*)(?:/(?P<prefix>[^?#]*))?"
)


class EtcdSource:
    """A Source: the log in etcd, as the node of a `store` follows it and writes to it."""

    def __init__(self, shared: EtcdLog, store: ReplicatedStore) -> None:
        self.name = shared.name
        self.shared = shared
        self._store = store
        self.copy = shared.copy
        self.writes = shared.writes
        self.revision = shared.revision
        self._writing = asyncio.Lock()
        self._offered = asyncio.Queue[Item | None]()
        self._taken = deque[str](maxlen=1000)
        """The keys of the last requests that other nodes have left: each is found after several writes."""
        self._limiting: asyncio.Task[None] | None = None
        self._next_look = 0.0
        self._refusal: Reason | None = None

    async def start(self) -> None:
        """Begins to follow etcd."""
        self._store.follow(self)
        await self._store.start()
        self._limiting = asyncio.create_task(restart_on_error(self._keep_log_small, "checkpoints in etcd"))
        with suppress(StoreNotWritable, TimeoutError):  # the copy is enough to start with
            async with asyncio.timeout(JOIN_TIMEOUT):
                await self._store.catch_up()

    async def close(self) -> None:
        """See Source.close."""
        self._offered.put_nowait(None)
        if self._limiting:
            self._limiting.cancel()
            await asyncio.wait({self._limiting})
        await self.shared.close()

    async def earlier_writes(self, before: Revision) -> tuple[Write, ...]:
        """See Source.earlier_writes. They are deleted when they are in a checkpoint."""
        return ()

    async def written_with(self, token: IdempotencyKey) -> Write | None:
        """See Source.written_with."""
        use = await self.shared.use_of(token)
        if use is None:
            return None
        if use.made:
            await self._store.wait_until_copied(use.revision)
            for found in await self._store.history(limit=1, before=use.revision + 1):
                return found
        return Write(use.revision, use.at, use.by, use.why, ())

    async def refusal(self) -> Reason | None:
        """See Source.refusal. etcd may answer and take no writes, such as when it has no space."""
        if time.monotonic() >= self._next_look:
            self._next_look = time.monotonic() + LOOK_EVERY
            with suppress(TrunklineError):  # following reports it
                self._refusal = await self.shared.refusal()
                if not self._refusal:
                    self._store.accept_again()
        return self._refusal

    async def _keep_log_small(self) -> None:
        while True:
            await self.shared.offers.renew_lease()
            await asyncio.sleep(CHECKPOINT_INTERVAL * random.uniform(0.5, 1.5))
            try:
                await self.limit_log()
                await self.shared.delete_lost_parts()
            except TrunklineError as error:
                log.info(f"no checkpoint in {self.name} for now: {error}")

    async def limit_log(self) -> None:
        """Saves a checkpoint if there were many or large writes since the last one."""
        compaction = self.shared.compaction
        await compaction.repeat()
        new = self._store.copied - await self.shared.checkpoint()
        frees_space = new > 0 and not compaction.is_pending  # without compaction each checkpoint only takes more
        if new >= CHECKPOINT_AFTER or (frees_space and await self.shared.is_large()):
            await self.shared.save_checkpoint(await copy_of(self._store))

    async def next_offer(self) -> WriteRequest:
        """Waits for a write that a node offers to the others, because they are always faster. Make it with its client
        token. Raises StoreUnreadable when the store is closed."""
        while True:
            item = await self._offered.get()
            if item is None:
                self._offered.put_nowait(None)
                raise StoreUnreadable(Reason("store_closed"))
            for request in await self.shared.offers.requests([item]):
                return request

    async def write(self, request: WriteRequest, recheck: Recheck | None) -> Revision:
        """See Source.write."""
        async with self._writing, AsyncExitStack() as end:
            self._store.refuse_if_failing()  # the write before may have found that out
            return await self._append(request, recheck, end)

    async def _append(self, request: WriteRequest, recheck: Recheck | None, end: AsyncExitStack) -> Revision:
        """Appends a write to the log. While other nodes are faster it is checked again and repeated, and offered to
        them until the `end`."""
        token = request.token
        expected = request.expected
        offer = None
        known = request.token or IdempotencyKey.of(str(uuid4()), b"")
        offered = replace(request, token=known) if recheck or expected is None else None
        for attempt in itertools.count():
            head = await self._current_head()
            try:
                if recheck and expected != head.revision:
                    expected = await recheck(head.revision)
                    newest = await self._current_head()
                    # If others wrote during the check, the outdated head makes this attempt an offer to them: a check
                    # may always take longer than they need for the next write.
                    head = newest if newest.revision == expected else head
                else:
                    require_store_revision(expected, head.revision)
                changes = await self._store.local.changes_by(request.edits)
            except Conflict:
                if offer:
                    await self.shared.offers.withdraw(offer)
                if (offer or token) and (use := await self.shared.use_of(known)):
                    return use.revision
                raise
            if offered and not offer:
                offer = await self.shared.offers.of(offered, is_late=attempt > 0)
                if offer:
                    end.push_async_callback(self.shared.offers.discard, offer)
            written = Write(head.revision + bool(changes), request.at, request.by, request.why, changes)
            done = await self.shared.append(written, token, head, offer)
            for one in (*done.others, *([written] if done.head and changes else [])):
                await self._store.add(one)
            if done.head:
                self._take_offers(done.offers)
                return done.head.revision
            if done.use:
                return done.use.revision
            token = known if offer else token
        raise AssertionError

    def _take_offers(self, items: Iterable[Item]) -> None:
        for one in items:
            if one.key not in self._taken:
                self._taken.append(one.key)
                self._offered.put_nowait(one)

    async def _current_head(self) -> Head:
        """The head of the log, when the copy has all writes up to it. The next write is based on the copy.

        Raises StoreNotWritable if etcd lacks writes of the copy, or the copy does not get those of etcd.
        """
        head = self.shared.seen
        while (head.revision, head.digest) != (self._store.copied, self._store.digest):
            if head.revision <= self._store.copied:
                try:
                    await self.shared.require_write(self._store.copied, self._store.digest)
                except Conflict as lost:  # not a conflict of this write, which would be worked out again
                    refusal = Reason("source_not_writable", name=self.name, error=reason_of(lost))
                    raise StoreNotWritable(refusal) from None
            head = self.shared.seen
            await self._store.wait_until_copied(head.revision)
            if self._store.copied < head.revision:
                raise StoreNotWritable(f"this node has not received revision {head.revision} yet: repeat the write")
            head = self.shared.seen
        return head


@dataclass(frozen=True, slots=True)
class EtcdUrl:
    """Where the documents are: etcd://user@host1:2379,host2:2379/prefix, or etcds:// with TLS.

    `hosts` are members of the cluster; keys begin with `prefix`.
    """

    hosts: tuple[str, ...]
    tls: bool
    user: str
    prefix: str

    @classmethod
    def parse(cls, text: str) -> Self:
        """Raises ValueError if this is not such a URL."""
        found = _URL.fullmatch(text)
        if not found:
            example = "etcd://10.0.0.1:2379,10.0.0.2:2379/trunkline"  # the text itself may contain a password
            password = f"; set the password in {PASSWORD}, not in the URL" if "@" in text or "?" in text else ""
            raise ValueError(f"this is no URL of etcd such as {example}{password}")
        prefix = (found["prefix"] or "").strip("/") or PREFIX
        return cls(tuple(found["hosts"].split(",")), found["scheme"] == "etcds", found["user"] or "", prefix)

    def log(self) -> EtcdLog:
        """The write log at this URL."""
        scheme = "https" if self.tls else "http"
        urls = [f"{scheme}://{host}" for host in self.hosts]
        return EtcdLog(EtcdClient(urls, self.user, os.environ.get(PASSWORD, "")), f"/{self.prefix}")


def move_store(path: Path, url: EtcdUrl, *, dry_run: bool) -> Copy:
    """Copies all documents from the store file of a stopped node into an empty etcd, where their revisions continue.

    Returns the documents. Raises Conflict if etcd already has some.
    """
    return asyncio.run(_move(path, url, dry_run=dry_run))


async def _move(path: Path, url: EtcdUrl, *, dry_run: bool) -> Copy:
    is_restored = await asyncio.to_thread(is_backup, path)
    store = await asyncio.to_thread(SqliteStore.open, path, create=False, read_only=dry_run)
    log = url.log()
    try:
        if revision := (await log.head()).revision:
            remedy = "choose another prefix, or start the node with this --store and an empty state folder"
            raise Conflict(
                f"{log.name} holds a configuration under {url.prefix} already, at revision {revision}: {remedy}"
            )
        if is_restored and not dry_run:
            await _skip_serials(store)
        copy = await copy_of(store)
        if not dry_run:
            await log.begin_with(copy)
        return copy
    finally:
        await log.close()
        await store.close()


async def _skip_serials(store: SqliteStore) -> None:
    """Other name servers may have the next serials of zones with what was written after the backup."""
    config = config_of(await store.read(Zone.kind, KeptSerial.kind, SerialSkip.kind))
    if config.documents:
        edits = [edit_of(config.serial_skip.raised())]
        await store.write(edits, by=SYSTEM_USER, why="restored from a backup", at=time.time())
