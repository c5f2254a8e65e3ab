"""The write log of all documents in etcd, with these keys:

    head            {"revision", "digest"} of the last write
    writes/N        the write of revision N; with diffs if all nodes read them
    tokens/T        the write that was made with the idempotency key T; deleted after some hours
    checkpoint      {"revision", "id", "count"} of a copy of all documents, which is stored in parts
    parts/ID/I      part I of the large value ID: a checkpoint or a large write

A transaction adds a write and updates `head`, on condition that `head` has not changed since the writer read it. So if
several nodes write at the same time, only one succeeds.
"""

from __future__ import annotations

import asyncio
import json
import time
from collections.abc import Iterable, Mapping, Sequence
from contextlib import suppress
from dataclasses import dataclass, replace

from trunkline.documents.config import Key
from trunkline.errors import Conflict, Unreachable
from trunkline.reasons.reason import Reason, reason_of
from trunkline.replication.diffs import Texts, applied, diffed_keys, texts_after
from trunkline.replication.etcd_checkpoints import EtcdCheckpoints
from trunkline.replication.etcd_client import NO_SPACE, EtcdClient, EtcdRefusal, EtcdWatch
from trunkline.replication.etcd_offers import EtcdOffers, Offer
from trunkline.replication.etcd_transaction import Item, Result, Transaction
from trunkline.replication.etcd_values import PART_BYTES, EtcdValues, encoded_json, write_key
from trunkline.replication.source import WRITE, Copy, DiffWrite, SentWrite, Writes, digest_of
from trunkline.store.contract import IdempotencyKey, Revision, UsedToken
from trunkline.store.json_object import encode

WATCH_TIMEOUT = 25.0
"""Seconds to wait for the next write."""

MAX_BATCH_SIZE = 100
"""Writes that one request reads."""

MAX_READ_BYTES = 2_000_000
"""The most bytes that are read together, so that a slow connection transfers them within the time limit."""

KEY_LIFETIME = 4 * 3600
"""Seconds for which a client can repeat a write. To save space, idempotency keys do not last as long as the history."""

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
    """The outcome of an attempt to append a write.

    head     the new last write; None if the write was not appended
    use      set if another node has made the write already
    others   the first of the writes that other nodes appended earlier
    offers   the requests that other nodes have left
    """

    head: Head | None
    use: UsedToken | None = None
    others: Sequence[SentWrite] = ()
    offers: Sequence[Item] = ()


class EtcdLog:
    """The log under a key prefix."""

    def __init__(self, etcd: EtcdClient, prefix: str) -> None:
        self.name = f"etcd at {', '.join(etcd.urls)}"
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
        self._batch_bytes = 0
        """The size of the writes that were read last."""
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
            if self.seen != head:  # this node has made the write itself, or is about to copy it
                return Writes(())
            head, items = await self._read_from(after)
        if head.revision < after:
            raise Conflict(Reason("etcd_is_older", revision=after, found=head.revision))
        if head.revision == after:
            return Writes(())
        # The items begin with the last write of the copy, unless it was deleted. That write must be the same in both.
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
        """See Source.whole_writes. The log has only the diffs, so this applies them to the last checkpoint."""
        batch = await self.writes(after, digest)
        if not batch.writes:
            return batch
        write = batch.writes[0]
        if isinstance(write, DiffWrite):
            texts = await self._texts_at(after, diffed_keys(write.changes))
            if texts is None:
                return Writes((), forgotten=True)
            write = await asyncio.to_thread(applied, write, texts)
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
        """Adds the write that follows `head`, if `head` is still the last write and the idempotency key is unused.
        Otherwise it leaves the `offer` to the other nodes.

        The idempotency key is stored even if the write has no changes. Raises Unreachable if the request failed and the
        write cannot be found.
        """
        if not (write.changes or key):
            current = await self.head()
            return Appended(current if current.revision == head.revision else None)
        digest = digest_of(write) if write.changes else head.digest
        entries = {"head": encoded_json({"revision": write.revision, "digest": digest})}
        if key:
            entries[_use_name(key)] = _use_record(key, write)
        stored_write = b""
        if write.changes:
            stored_write = await self._values.stored(WRITE.dump_json(write))
            entries[write_key(write.revision)] = stored_write
        proof = _use_name(key) if key and not write.changes else write_key(write.revision)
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
            return Appended(self.seen, offers=result.items(0))
        await self._values.discard(stored_write)
        return await self._not_appended(result, checked_key)

    async def _not_appended(self, result: Result, key: IdempotencyKey | None) -> Appended:
        """The outcome of a failed transaction. Its reads are: 0 the head, 1 the next writes, 2 the idempotency key."""
        self.seen = _head_in(result.items(0))  # if the head was not read, the next attempt reads it
        if key is None:
            use = None
        elif result.ranges:
            use = _use_in(result.items(2), key)
        else:  # a full etcd returns no reads; without this request, a write that was made would be attempted forever
            use = await self.use_of(key)
        return Appended(None, use, await self._parse_writes(result.items(1)))

    async def use_of(self, key: IdempotencyKey) -> UsedToken | None:
        """The write that was made with an idempotency key. Raises Conflict if the key belongs to another request."""
        item = await self._values.get(_use_name(key))
        return _use_in([item], key) if item.changed else None

    async def begin_with(self, copy: Copy) -> None:
        """Fills an empty log with all documents of a store. Raises Conflict if the log is not empty."""
        if copy.last is None:
            raise Conflict("there is nothing to move: the store is empty")
        _, checkpoint = await self.checkpoints.store_parts(copy)
        head = encoded_json({"revision": copy.last.revision, "digest": digest_of(copy.last)})
        transaction = await self._transaction(Head(0, ""), {"checkpoint": checkpoint, "head": head}, "checkpoint")
        result = await self._commit(transaction)
        if not result.committed_at:
            raise Conflict("another node began to write to this prefix meanwhile")

    async def refusal(self) -> Reason | None:
        """Why etcd accepts no writes although it responds; None if it accepts them."""
        alarms: Sequence[str] = ()
        with suppress(Unreachable):  # the loop that follows etcd reports this
            alarms = await self._etcd.alarms()
        if alarms:
            return Reason("etcd_full" if "NOSPACE" in alarms else "etcd_alarm", alarms=tuple(alarms))
        if self._values.has_failed_commit:
            try:
                await self._etcd.put(self._values.key("trial"), b"")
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
        writes = self._values.range(write_key(max(revision, 1)), "writes0", batch_size)
        (head_items, write_items), _ = await self._etcd.read(self._values.range("head"), writes)
        self.seen = _head_in(head_items)
        average_bytes = sum(len(item.value) for item in write_items) // max(len(write_items), 1)
        fitting = max(MAX_READ_BYTES // max(average_bytes, 1), 2)
        self._batch_size = min(fitting, 2 * batch_size, MAX_BATCH_SIZE)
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
        """Whether copying the last checkpoint takes fewer bytes than copying all writes up to it. Their size is
        estimated from the next writes."""
        if self._batch_bytes < MAX_READ_BYTES // 2:
            return False  # a few small writes are copied soon
        checkpoint = await self.checkpoints.last()
        bytes_per_write = self._batch_bytes / len(next_writes)
        return checkpoint.count * PART_BYTES < (checkpoint.revision - after) * bytes_per_write

    async def _transaction(self, head: Head, entries: Mapping[str, bytes], proof: str) -> Transaction:
        """The transaction that stores the entries if `head` has not changed, and their idempotency key is unused."""
        etcd_key = self._values.key
        unchanged = {etcd_key("head"): head.changed}
        leases = {}
        for name in entries:
            if name.startswith("tokens/"):
                unchanged[etcd_key(name)] = 0
                leases[etcd_key(name)] = await self._current_lease()
        values = {etcd_key(name): value for name, value in entries.items()}
        return Transaction(unchanged, values, etcd_key(proof), leases)

    async def _commit(self, transaction: Transaction) -> Result:
        try:
            return await self._values.commit(transaction)
        except Unreachable:
            self._lease_shared_until = 0.0  # the lease may be unknown, if etcd was set up again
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
    return Head(**json.loads(items[0].value), changed=items[0].changed) if items else Head(0, "")


def _require_same_write(revision: Revision, local_digest: str, etcd_digest: str) -> None:
    if revision and local_digest != etcd_digest:
        raise Conflict(
            f"revision {revision} differs between etcd and this node, which has a configuration of its own. To take "
            "over the one in etcd, stop this node, remove everything in its state folder but `token`, and start it "
            "again"
        )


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
