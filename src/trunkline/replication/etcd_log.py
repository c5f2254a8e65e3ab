"""The write log of all documents in etcd, with these keys:

    head            {"revision", "digest"} of the last write
    writes/N        the write of revision N
    tokens/T        the write that was made with the client token T; deleted after some hours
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
from typing import Any

from trunkline.errors import Conflict, Unreachable
from trunkline.reasons.reason import Reason, reason_of
from trunkline.replication.etcd_client import NO_SPACE, EtcdClient, EtcdRefusal, EtcdWatch
from trunkline.replication.etcd_compaction import Compaction
from trunkline.replication.etcd_transaction import Item, Range, Result, Transaction
from trunkline.replication.etcd_values import PART, EtcdOffers, EtcdValues, Offer, encoded_json, id_of_parts
from trunkline.replication.source import COPY, WRITE, Copy, Writes, digest_of
from trunkline.store.contract import Contents, IdempotencyKey, Revision, UsedToken, Write

WAIT = 25.0
"""Seconds to wait for the next write."""

AT_ONCE = 100
"""Writes that are read together at most."""

MAX_READ = 2_000_000
"""Bytes that are read together at most, so that a slow connection transfers them within the time limit."""

FEW_AT_ONCE = 10
"""The same where any of them may be large."""

KEPT = 1000
"""Writes that are kept before a checkpoint, so that a node that was offline briefly need not copy all documents."""

TOKENS_LAST = 4 * 3600
"""Seconds for which a client can repeat a write. Client tokens are deleted earlier than the history, to save space."""

LEASE_LASTS = 3600.0
"""Seconds for which new tokens share one lease."""

MAX_BYTES = 200_000_000
"""Above this size of etcd's database, all writes in the checkpoint are deleted. etcd's default limit is 2 GB."""

LOST_AFTER = 3600.0
"""Seconds that a node has to store a large value whose parts it has stored."""

ANSWER_TIMEOUT = 2.0
"""Seconds to find out whether a write was made, after its request failed."""


@dataclass(frozen=True, slots=True)
class Head:
    """The last write. `changed` is the etcd revision at which the key `head` was last changed."""

    revision: Revision
    digest: str
    changed: int = 0


@dataclass(frozen=True, slots=True)
class Appended:
    """What became of a write. `head` is the last write now, if it was made; `use` is set if another node has made it.

    `others` are the next writes that were made before it, and `offers` the requests that other nodes have left.
    """

    head: Head | None
    use: UsedToken | None = None
    others: Sequence[Write] = ()
    offers: Sequence[Item] = ()


@dataclass(frozen=True, slots=True)
class Checkpoint:
    """The revision of all documents that are stored together, and where their parts are."""

    revision: Revision = 0
    id: str = ""
    count: int = 0


class EtcdLog:
    """The log under a key prefix: a Source that also accepts writes."""

    def __init__(self, etcd: EtcdClient, prefix: str) -> None:
        self.name = f"etcd at {', '.join(etcd.urls)}"
        self._etcd = etcd
        self._values = EtcdValues(etcd, prefix)
        self._watch = EtcdWatch(etcd, self._values.key("head"))
        self.offers = EtcdOffers(etcd, self._values)
        self.compaction = Compaction(etcd, self._values.key("head"))
        self._lease = 0
        self._lease_ends = 0.0
        self._refused = False
        self._step = 4
        self._last = b""
        self._bytes_read = 0
        self._parts = frozenset[str]()
        self._parts_read = 0.0
        self.seen = Head(0, "")
        """The last write, as far as this node knows."""

    async def close(self) -> None:
        """Closes all connections."""
        await self._watch.close()
        await self._etcd.close()

    async def head(self) -> Head:
        """The current last write."""
        return (await self._head())[0]

    async def revision(self) -> Revision:
        """See Source.revision."""
        return (await self.head()).revision

    async def require_write(self, revision: Revision, digest: str) -> None:
        """Raises Conflict if the log ends before that write, or with another write of that revision."""
        head = await self.head()
        if head.revision < revision:
            raise Conflict(Reason("etcd_is_older", revision=revision, found=head.revision))
        if head.revision == revision:
            _refuse_other(revision, digest, head.digest)

    async def copy(self) -> Copy:
        """See Source.copy. These are the documents of the last checkpoint."""
        found = _checkpoint_in(await self._values.get("checkpoint"))
        if not found.count:
            return Copy(Contents(0, ()), None)
        return COPY.validate_json(await self._values.parts(found.id, found.count))

    async def writes(self, after: Revision, digest: str) -> Writes:
        """See Source.writes."""
        head = self.seen
        found: list[Item] = []
        if (head.revision, head.digest) != (after, digest):
            head, found = await self._read_after(after)
        if head.revision == after:
            _refuse_other(after, digest, head.digest)
            await self._watch.wait(head.changed + 1, WAIT)
            if self.seen != head:  # this node has made the write itself, or is about to copy it
                return Writes(())
            head, found = await self._read_after(after)
        if head.revision < after:
            raise Conflict(Reason("etcd_is_older", revision=after, found=head.revision))
        if head.revision == after:
            return Writes(())
        if after and found and _revision_of(found[0]) == after:
            last = found.pop(0)
            if last.value != self._last:  # it may be large
                _refuse_other(after, digest, *map(digest_of, await self._written([last])))
        if not found or _revision_of(found[0]) != after + 1:
            return Writes((), forgotten=True)
        writes = await self._written(found)
        if await self._is_copy_shorter(after, writes):
            return Writes((), forgotten=True)
        self._last = found[len(writes) - 1].value
        return Writes(tuple(writes))

    async def append(
        self, written: Write, token: IdempotencyKey | None, head: Head, offer: Offer | None = None
    ) -> Appended:
        """Adds the write that follows `head`, if that is still the last one and the client token was not used. The
        token of a write without changes is stored too.

        Otherwise the `offer` is left to the other nodes. Raises Unreachable if the request failed and the write cannot
        be found.
        """
        if not (written.changes or token):
            current = await self.head()
            return Appended(current if current.revision == head.revision else None)
        name = f"writes/{written.revision:016d}"
        uses = _use(token, written)
        put = {"head": encoded_json({"revision": written.revision, "digest": head.digest}), **uses}
        if written.changes:
            put["head"] = encoded_json({"revision": written.revision, "digest": digest_of(written)})
            put[name] = await self._values.stored(WRITE.dump_json(written))
        known = offer.token if offer else token
        result = await self._put_if(
            head,
            put,
            name if written.changes else next(iter(uses)),
            delete=[self.offers.key(token)] if token else [],
            then=[self.offers.range],
            otherwise=[
                self._values.range("head"),
                self._values.range(f"writes/{head.revision + 1:016d}", "writes0", self._step),
                *([self._values.range(f"tokens/{known.value}")] if known else []),
            ],
            instead=self.offers.placing(offer) if offer else None,
        )
        if result.made:
            self.seen = Head(**json.loads(put["head"]), changed=result.made)
            return Appended(self.seen, offers=[one for found in result.found for one in found])
        await self._values.discard(put.get(name, b""))
        newest, others, used = (*result.found, (), (), ())[:3]
        self.seen = _head_in(newest)  # read again for the next attempt if it was not found
        # Without space etcd does not say that the token was used: the write would be attempted for ever.
        use = _use_in(used, known) if result.found or not known else await self.use_of(known)
        return Appended(None, use, await self._written(others))

    async def use_of(self, token: IdempotencyKey) -> UsedToken | None:
        """The write that was made with that token. Raises Conflict if the token belongs to another request."""
        item = await self._values.get(f"tokens/{token.value}")
        return _use_in([item] if item.changed else [], token)

    async def begin_with(self, copy: Copy) -> None:
        """Fills an empty log with all documents of a store; Conflict if it is not empty."""
        if copy.last is None:
            raise Conflict("there is nothing to move: the store is empty")
        value = encoded_json({"revision": copy.contents.revision, **await self._values.put_parts(COPY.dump_json(copy))})
        head = encoded_json({"revision": copy.last.revision, "digest": digest_of(copy.last)})
        if not (await self._put_if(Head(0, ""), {"checkpoint": value, "head": head}, "checkpoint")).made:
            raise Conflict("another node began to write to this prefix meanwhile")

    async def refusal(self) -> Reason | None:
        """Why etcd takes no writes, though it answers; None if it does."""
        alarms: Sequence[str] = ()
        with suppress(Unreachable):  # following reports that
            alarms = await self._etcd.alarms()
        if alarms:
            return Reason("etcd_full" if "NOSPACE" in alarms else "etcd_alarm", alarms=tuple(alarms))
        if self._refused:
            try:
                await self._etcd.put(self._values.key("trial"), b"")
            except Unreachable as error:
                is_full = isinstance(error, EtcdRefusal) and error.code == NO_SPACE  # a user may not see alarms
                return Reason("etcd_full", alarms=("NOSPACE",)) if is_full else reason_of(error)
            self._refused = False
        return None

    async def is_large(self) -> bool:
        """Whether etcd's database needs a checkpoint soon."""
        return await self._etcd.used_bytes() > MAX_BYTES

    async def save_checkpoint(self, copy: Copy) -> None:
        """Stores all documents, and deletes older writes that are no longer needed."""
        former = await self._values.get("checkpoint")
        parts = await self._values.put_parts(COPY.dump_json(copy))
        revision = copy.contents.revision
        value = encoded_json({"revision": revision, **parts})
        if not (await self._make(Transaction({former.key: former.changed}, {former.key: value}, former.key))).made:
            await self._values.delete_parts(parts["id"])  # another node did it
            return
        if former.changed:
            await self._values.delete_parts(_checkpoint_in(former).id)
        await self._delete_writes(revision if await self.is_large() else revision - KEPT)
        _, at = await self._head()
        await self.compaction.compact(at, earlier=former.changed or 1)

    async def delete_lost_parts(self) -> None:
        """Deletes the parts of large values whose node failed before it stored where they are."""
        if time.monotonic() < self._parts_read + LOST_AFTER:
            return
        present = await self._values.all_parts()
        old = (self._parts & present) - {_checkpoint_in(await self._values.get("checkpoint")).id}
        for first, end in (("writes/", "writes0"), ("requests/", "requests0")):
            keys = self._values.range(first, end, FEW_AT_ONCE)
            while old and (found := (await self._etcd.read(keys))[0][0]):
                old -= {id_of_parts(one.value) for one in found}
                keys = replace(keys, first=found[-1].key + "\0")
        for id in old:
            await self._values.delete_parts(id)
        self._parts = present
        self._parts_read = time.monotonic()

    async def checkpoint(self) -> Revision:
        """The revision of the last checkpoint; 0 if there is none."""
        return _checkpoint_in(await self._values.get("checkpoint")).revision

    async def _head(self) -> tuple[Head, int]:
        (found,), at = await self._etcd.read(self._values.range("head"))
        self.seen = _head_in(found)
        return self.seen, at

    async def _read_after(self, revision: Revision) -> tuple[Head, list[Item]]:
        """The last write, then that revision and the next ones. It reads fewer at once if they are large, because each
        request must end before its time limit."""
        writes = self._values.range(f"writes/{max(revision, 1):016d}", "writes0", self._step)
        self._step = max(self._step // 4, 2)  # if this request takes too long
        (head, found), _ = await self._etcd.read(self._values.range("head"), writes)
        self.seen = _head_in(head)
        size = sum(len(one.value) for one in found) // max(len(found), 1)
        self._step = min(max(MAX_READ // max(size, 1), 2), 2 * writes.limit, AT_ONCE)
        return self.seen, [*found]

    async def _written(self, items: Iterable[Item]) -> list[Write]:
        """The first of these writes, of at most MAX_READ bytes unless a single one has more."""
        found: list[Write] = []
        size = 0
        for one in items:
            value = await self._values.whole(one.value)
            size += len(value)
            if found and size > MAX_READ:
                break
            found.append(WRITE.validate_json(value))
            self._bytes_read = size
        return found

    async def _is_copy_shorter(self, after: Revision, writes: Sequence[Write]) -> bool:
        """Whether the last checkpoint has fewer bytes than all writes up to it, judging by the next ones."""
        if self._bytes_read < MAX_READ // 2:
            return False  # a few small writes are copied soon
        found = _checkpoint_in(await self._values.get("checkpoint"))
        return found.count * PART < (found.revision - after) * self._bytes_read / len(writes)

    async def _put_if(self, head: Head, put: Mapping[str, bytes], proof: str, **more: Any) -> Result:
        """Writes all keys if `head` has not changed, and no other node has used the client token."""
        key = self._values.key
        tokens = [key(name) for name in put if name.startswith("tokens/")]
        leases = dict.fromkeys(tokens, await self._current_lease()) if tokens else {}
        values = {key(name): value for name, value in put.items()}
        unchanged = {key("head"): head.changed, **dict.fromkeys(tokens, 0)}
        try:
            return await self._make(Transaction(unchanged, values, key(proof), leases, **more))
        except Unreachable:
            self._lease_ends = 0.0  # the lease may be unknown, if etcd was set up again
            raise

    async def _make(self, transaction: Transaction) -> Result:
        """Makes a transaction. If etcd does not acknowledge it, this reads back whether it was made. Raises Unreachable
        if nobody can say."""
        try:
            return await self._etcd.transact(transaction)
        except Unreachable as failure:
            self._refused = True
            with suppress(Unreachable, TimeoutError):
                async with asyncio.timeout(ANSWER_TIMEOUT):
                    if (made := await self._read_back(transaction)) is not None:
                        return Result(made, [])
            raise failure

    async def _read_back(self, transaction: Transaction) -> int | None:
        """As `_make`, after a request without response; None if etcd refused it. A member may still have it, so this
        first changes a key that it expects to be unchanged: what is not made by then never will be."""
        is_late = False
        for key, changed in transaction.unchanged.items():
            present = await self._etcd.get(key)
            is_late |= present.changed != changed
            if changed and present.changed == changed:
                with suppress(Unreachable):  # etcd may have no space
                    await self._etcd.transact(Transaction({key: changed}, {key: present.value}, key))
        made = await self._etcd.get(transaction.proof)
        if made.value == transaction.put[transaction.proof]:
            return made.changed
        return 0 if is_late else None

    async def _current_lease(self) -> int:
        if time.monotonic() > self._lease_ends:
            self._lease = await self._etcd.lease(TOKENS_LAST)
            self._lease_ends = time.monotonic() + LEASE_LASTS
        return self._lease

    async def _delete_writes(self, before: Revision) -> None:
        """Deletes the writes before that revision, with their parts. In several steps, because deleting thousands would
        exceed the time limit of a request."""
        old = self._values.range("writes/", f"writes/{max(before, 0):016d}", AT_ONCE)
        while found := (await self._etcd.read(old))[0][0]:
            for one in found:
                await self._values.discard(one.value)
            await self._etcd.delete(Range(old.first, found[-1].key + "\0"))


def _revision_of(item: Item) -> Revision:
    return int(item.key.rpartition("/")[2])


def _head_in(items: Sequence[Item]) -> Head:
    return Head(**json.loads(items[0].value), changed=items[0].changed) if items else Head(0, "")


def _refuse_other(revision: Revision, here: str, there: str) -> None:
    if revision and here != there:
        raise Conflict(
            f"revision {revision} differs between etcd and this node, which has a configuration of its own. To take "
            "over the one in etcd, stop this node, remove everything in its state folder but `token`, and start it "
            "again"
        )


def _checkpoint_in(item: Item) -> Checkpoint:
    return Checkpoint(**json.loads(item.value)) if item.changed else Checkpoint()


def _use(token: IdempotencyKey | None, written: Write) -> dict[str, bytes]:
    if token is None:
        return {}
    account = {"at": written.at, "by": written.by, "why": written.why}
    use = {"digest": token.digest, "revision": written.revision, "made": bool(written.changes), **account}
    return {f"tokens/{token.value}": encoded_json(use)}


def _use_in(items: Iterable[Item], token: IdempotencyKey | None) -> UsedToken | None:
    """The use of a token, if there is one. Raises Conflict if the token belongs to another request."""
    for one in items:
        found = UsedToken(token.value if token else "", **json.loads(one.value))
        if token:
            token.refuse_other(found.digest, found.revision)
        return found
    return None
