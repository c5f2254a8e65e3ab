"""The write log of all documents in etcd, with these keys:

    head            {"revision", "digest"} of the last write
    writes/N        the write of revision N; with diffs if all nodes can read diffs
    tokens/T        the outcome of the request with the idempotency key T; deleted after some hours
    checkpoint      {"revision", "id", "count"} of a copy of all documents, which is stored in parts
    parts/ID/I      part I of the large value ID: a checkpoint or a large write

A transaction adds a write and updates `head`, on condition that `head` has not changed since the writer read it. So if
several nodes write at the same time, only one succeeds.
"""

import asyncio
import json
import time
from collections.abc import Iterable, Mapping, Sequence
from contextlib import suppress
from dataclasses import dataclass, replace

from trunkline.documents.config import Key
from trunkline.errors import Conflict, Unreachable
from trunkline.reasons.reason import Reason, reason_of
from trunkline.replication.diffs import Texts, apply_diffs, diffed_keys, texts_after
from trunkline.replication.etcd.checkpoints import EtcdCheckpoints
from trunkline.replication.etcd.client import NO_SPACE, EtcdClient, EtcdRefusal, EtcdWatch
from trunkline.replication.etcd.offers import EtcdOffers, Offer
from trunkline.replication.etcd.transaction import Item, Result, Transaction
from trunkline.replication.etcd.values import PART_BYTES, EtcdValues, encoded_json, write_key
from trunkline.replication.source import WRITE, Copy, DiffWrite, SentWrite, Writes, digest_of
from trunkline.store.contract import IdempotencyKey, Revision, UsedToken
from trunkline.store.json_object import encode

WATCH_TIMEOUT = 25.0
"""Seconds to wait for the next write."""

MAX_BATCH_SIZE = 100
"""The most writes that one request reads."""

MAX_READ_BYTES = 2_000_000
"""The most bytes that are read together, so that a slow connection transfers them within the time limit."""

KEY_LIFETIME = 4 * 3600
"""Seconds for which etcd keeps an idempotency key, and so for which a client can safely repeat a write. To save space,
this is shorter than the history lasts."""

LEASE_SHARED_FOR = 3600.0
"""Seconds for which new idempotency keys share one lease."""


@dataclass(frozen=True, slots=True)
class Head:
    """The last write. `changed` is the etcd revision at which the key `head` was last changed."""

    revision: Revision
    digest: str
    changed: int = 0

    def is_at(self, revision: Revision, digest: str) -> bool:
        """Whether the last write has this revision and digest."""
        return self.revision == revision and self.digest == digest


@dataclass(frozen=True, slots=True)
class Appended:
    """The outcome of an attempt to append a write."""

    head: Head | None
    """The new last write; None if the write was not appended."""
    use: UsedToken | None = None
    """The stored use of the idempotency key, if another node has made this write already."""
    others: Sequence[SentWrite] = ()
    """If other nodes were faster: the first few writes that they appended."""
    offers: Sequence[Item] = ()
    """If the write was appended: the requests that other nodes have offered; see `offers.py`."""


class EtcdLog:
    """Reads and appends to the write log under one key prefix of etcd."""

    def __init__(self, etcd: EtcdClient, prefix: str) -> None:
        self.name = f"etcd {', '.join(etcd.urls)}"
        self._etcd = etcd
        self._values = EtcdValues(etcd, prefix)
        self._watch = EtcdWatch(etcd, self._values.key("head"))
        self.offers = EtcdOffers(etcd, self._values)
        self.checkpoints = EtcdCheckpoints(etcd, self._values)
        self.seen = Head(0, "")
        """The last write, as far as this node knows."""
        self._lease = 0
        self._lease_shared_until = 0.0
        self._batch_size = 4
        """How many writes the next request reads. `_read_from` adapts it to the size of the writes."""
        self._batch_bytes = 0
        """The total size of the writes that were parsed last."""
        self._last_value = b""
        """The stored value of the last write that `writes` returned."""

    async def close(self) -> None:
        """Closes all connections."""
        await self._watch.close()
        await self._etcd.close()

    async def head(self) -> Head:
        """Reads which write is the last."""
        self.seen = _head_in(await self._etcd.items(self._values.range("head")))
        return self.seen

    async def revision(self) -> Revision:
        """See Source.revision."""
        return (await self.head()).revision

    async def require_write(self, revision: Revision, digest: str) -> None:
        """Raises Conflict if the log ends before `revision`, or if it ends at `revision` with a different write."""
        head = await self.head()
        if head.revision < revision:
            raise Conflict(Reason("etcd_is_older", revision=revision, found=head.revision))
        if head.revision == revision:
            _require_same_write(revision, digest, head.digest)

    async def copy(self) -> Copy:
        """See Source.copy. It returns the documents of the last checkpoint."""
        return await self.checkpoints.read()

    async def writes(self, after: Revision, digest: str) -> Writes:
        """See Source.writes."""
        head = self.seen
        items: list[Item] = []
        if not head.is_at(after, digest):
            head, items = await self._read_from(after)
        if head.revision == after:
            _require_same_write(after, digest, head.digest)
            await self._watch.wait(head.changed + 1, WATCH_TIMEOUT)
            if self.seen != head:  # this node appended during the wait, and `EtcdSource` updates the copy itself
                return Writes(())
            head, items = await self._read_from(after)
        if head.revision < after:
            raise Conflict(Reason("etcd_is_older", revision=after, found=head.revision))
        if head.revision == after:
            return Writes(())
        # Unless etcd has deleted it, the first item is the write of revision `after`. It must be the same as the last
        # write of the local copy.
        if after and items and _revision_of(items[0]) == after:
            last_copied = items.pop(0)
            if last_copied.value != self._last_value:  # parsing a large write again would be slow
                (write,) = await self._parse_writes([last_copied])
                _require_same_write(after, digest, digest_of(write))
        if not items or _revision_of(items[0]) != after + 1:
            return Writes((), forgotten=True)
        writes = await self._parse_writes(items)
        if await self._is_checkpoint_smaller(after, writes):
            return Writes((), forgotten=True)
        self._last_value = items[len(writes) - 1].value
        return Writes(tuple(writes))

    async def whole_writes(self, after: Revision, digest: str) -> Writes:
        """See Source.whole_writes. etcd stores only the diffs, so the whole objects are rebuilt from the last
        checkpoint and the writes since then."""
        batch = await self.writes(after, digest)
        if not batch.writes:
            return batch
        write = batch.writes[0]
        if isinstance(write, DiffWrite):
            texts = await self._texts_at(after, diffed_keys(write.changes))
            if texts is None:
                return Writes((), forgotten=True)
            write = await asyncio.to_thread(apply_diffs, write, texts)
        return Writes((write,))

    async def _texts_at(self, revision: Revision, keys: Sequence[Key]) -> Texts | None:
        """The texts of some objects at a revision; None if the last checkpoint is newer."""
        contents = (await self.checkpoints.read()).contents
        if contents.revision > revision:
            return None
        bodies = {(document.kind, document.key): document.body for document in contents.documents}
        texts: Texts = {key: encode(bodies[key]) for key in keys if key in bodies}
        for number in range(contents.revision + 1, revision + 1):
            item = await self._values.get(write_key(number))
            if not item.changed:
                return None  # a newer checkpoint has replaced the write meanwhile
            (write,) = await self._parse_writes([item])
            texts = await asyncio.to_thread(texts_after, write, texts, keys)
        return texts

    async def append(
        self, write: SentWrite, key: IdempotencyKey | None, head: Head, offer: Offer | None = None
    ) -> Appended:
        """Appends a write, on condition that `head` is still the last write and the idempotency key is unused. If the
        condition fails, the `offer` is stored instead, so that a faster node makes the write.

        The idempotency key is stored even if the write has no changes. Raises Unreachable if the request failed and
        etcd shows no sign that the write was made.
        """
        if not write.changes and not key:  # there is nothing to store, so only the condition is checked
            current_head = await self.head()
            return Appended(head=current_head if current_head.revision == head.revision else None)
        digest = digest_of(write) if write.changes else head.digest
        entries = {"head": encoded_json({"revision": write.revision, "digest": digest})}
        if key:
            entries[_use_name(key)] = _use_record(key, write)
        stored_write = b""
        if write.changes:
            stored_write = await self._values.stored(WRITE.dump_json(write))
            entries[write_key(write.revision)] = stored_write
        proof = _use_name(key) if key and not write.changes else write_key(write.revision)  # see Transaction
        checked_key = offer.key if offer else key
        reads_on_failure = [
            self._values.range("head"),
            self._values.range(write_key(head.revision + 1), "writes0", self._batch_size),
        ]
        if checked_key:
            reads_on_failure.append(self._values.range(_use_name(checked_key)))
        transaction = replace(
            await self._transaction(head, entries, proof),
            delete=[self.offers.etcd_key(key)] if key else [],
            then=[self.offers.range],
            otherwise=reads_on_failure,
            instead=self.offers.placing(offer) if offer else None,
        )
        result = await self._commit(transaction)
        if result.committed_at:
            self.seen = Head(write.revision, digest, result.committed_at)
            offers = result.items(0)  # the only range in `then`
            return Appended(self.seen, offers=offers)
        await self._values.discard(stored_write)
        return await self._not_appended(result, checked_key)

    async def _not_appended(self, result: Result, key: IdempotencyKey | None) -> Appended:
        """The outcome of a transaction whose condition failed. `result` has the reads of `reads_on_failure` in
        `append`."""
        head_items = result.items(0)
        next_writes = result.items(1)
        key_items = result.items(2)
        self.seen = _head_in(head_items)  # if the head was not read, the next attempt reads it
        if key is None:
            use = None
        elif result.ranges:
            use = _use_in(key_items, key)
        else:
            # A full etcd returns no reads. Without this extra request, a write that was made would be repeated forever.
            use = await self.use_of(key)
        return Appended(head=None, use=use, others=await self._parse_writes(next_writes))

    async def use_of(self, key: IdempotencyKey) -> UsedToken | None:
        """The write that was made with an idempotency key. Raises Conflict if the key belongs to another request."""
        item = await self._values.get(_use_name(key))
        return _use_in([item], key) if item.changed else None

    async def begin_with(self, copy: Copy) -> None:
        """Fills an empty log with all documents of a store. Raises Conflict if the log is not empty."""
        if copy.last is None:
            raise Conflict(Reason("nothing_to_move"))
        _, checkpoint = await self.checkpoints.store_parts(copy)
        head = encoded_json({"revision": copy.last.revision, "digest": digest_of(copy.last)})
        entries = {"checkpoint": checkpoint, "head": head}
        transaction = await self._transaction(Head(revision=0, digest=""), entries, proof="checkpoint")
        result = await self._commit(transaction)
        if not result.committed_at:
            raise Conflict(Reason("etcd_prefix_taken"))

    async def refusal(self) -> Reason | None:
        """Why etcd accepts no writes although it responds; None if it accepts them."""
        alarms: Sequence[str] = ()
        with suppress(Unreachable):  # the loop that follows etcd reports this
            alarms = await self._etcd.alarms()
        if alarms:
            return Reason("etcd_full" if "NOSPACE" in alarms else "etcd_alarm", alarms=tuple(alarms))
        if self._values.has_failed_commit:
            try:
                await self._etcd.put(self._values.key("trial"), b"")  # tests whether etcd takes writes again
            except Unreachable as error:
                # This user may not be allowed to see alarms, so the error code counts too.
                is_full = isinstance(error, EtcdRefusal) and error.code == NO_SPACE
                return Reason("etcd_full", alarms=("NOSPACE",)) if is_full else reason_of(error)
            self._values.has_failed_commit = False
        return None

    async def _read_from(self, revision: Revision) -> tuple[Head, list[Item]]:
        """Reads the head, and the writes from a revision on. Large writes are read in smaller batches, because each
        request must end before its time limit."""
        batch_size = self._batch_size
        self._batch_size = max(batch_size // 4, 2)  # if this request times out, the next one uses this smaller size
        write_range = self._values.range(write_key(max(revision, 1)), "writes0", batch_size)
        (head_items, write_items), _ = await self._etcd.read(self._values.range("head"), write_range)
        self.seen = _head_in(head_items)
        average_bytes = sum(len(item.value) for item in write_items) // max(len(write_items), 1)
        # A batch has at least two writes, because the first is the one that the copy has already.
        writes_that_fit = max(MAX_READ_BYTES // max(average_bytes, 1), 2)
        self._batch_size = min(writes_that_fit, 2 * batch_size, MAX_BATCH_SIZE)
        return self.seen, list(write_items)

    async def _parse_writes(self, items: Iterable[Item]) -> list[SentWrite]:
        """Parses the first items, up to MAX_READ_BYTES in all. The first item is parsed whatever its size."""
        writes: list[SentWrite] = []
        size = 0
        for item in items:
            value = await self._values.whole(item.value)
            size += len(value)
            if writes and size > MAX_READ_BYTES:
                break
            writes.append(WRITE.validate_json(value))
            self._batch_bytes = size
        return writes

    async def _is_checkpoint_smaller(self, after: Revision, next_writes: Sequence[SentWrite]) -> bool:
        """Whether copying the last checkpoint takes fewer bytes than copying all writes between `after` and that
        checkpoint. The size of those writes is estimated from `next_writes`."""
        if self._batch_bytes < MAX_READ_BYTES // 2:
            return False  # the writes are few or small, so copying them does not take long
        checkpoint = await self.checkpoints.last()
        bytes_per_write = self._batch_bytes / len(next_writes)
        checkpoint_bytes = checkpoint.count * PART_BYTES
        writes_to_checkpoint = checkpoint.revision - after
        return checkpoint_bytes < writes_to_checkpoint * bytes_per_write

    async def _transaction(self, head: Head, entries: Mapping[str, bytes], proof: str) -> Transaction:
        """The transaction that stores the entries if `head` has not changed, and their idempotency key is unused."""
        etcd_key = self._values.key
        unchanged = {etcd_key("head"): head.changed}
        leases = {}
        for name in entries:
            if name.startswith("tokens/"):
                unchanged[etcd_key(name)] = 0  # revision 0 means that the key must not exist
                leases[etcd_key(name)] = await self._current_lease()
        values = {etcd_key(name): value for name, value in entries.items()}
        return Transaction(unchanged, values, etcd_key(proof), leases)

    async def _commit(self, transaction: Transaction) -> Result:
        try:
            return await self._values.commit(transaction)
        except Unreachable:
            self._lease_shared_until = 0.0  # get a new lease next time: a reinstalled etcd does not know this one
            raise

    async def _current_lease(self) -> int:
        if time.monotonic() > self._lease_shared_until:
            self._lease = await self._etcd.lease(KEY_LIFETIME)
            self._lease_shared_until = time.monotonic() + LEASE_SHARED_FOR
        return self._lease


def _revision_of(item: Item) -> Revision:
    _, _, number = item.key.rpartition("/")
    return int(number)


def _head_in(items: Sequence[Item]) -> Head:
    if not items:
        return Head(revision=0, digest="")
    (item,) = items
    return Head(**json.loads(item.value), changed=item.changed)


def _require_same_write(revision: Revision, local_digest: str, etcd_digest: str) -> None:
    if revision and local_digest != etcd_digest:
        raise Conflict(Reason("etcd_has_other_writes", revision=revision))


def _use_name(key: IdempotencyKey) -> str:
    """The name under which the use of an idempotency key is stored."""
    return f"tokens/{key.value}"


def _use_record(key: IdempotencyKey, write: SentWrite) -> bytes:
    outcome = {"digest": key.digest, "revision": write.revision, "made": bool(write.changes)}
    return encoded_json({**outcome, "at": write.at, "by": write.by, "why": write.why})


def _use_in(items: Sequence[Item], key: IdempotencyKey) -> UsedToken | None:
    """The use of an idempotency key, if there is one. Raises Conflict if the key belongs to another request."""
    if not items:
        return None
    use = UsedToken(key.value, **json.loads(items[0].value))
    key.refuse_other(use.digest, use.revision)
    return use
