"""Checkpoints in etcd. A checkpoint is a copy of all documents, so the writes before it can be deleted.

`log.py` lists the keys in etcd.
"""

import json
import time
from dataclasses import dataclass, replace

from trunkline.replication.etcd.client import EtcdClient
from trunkline.replication.etcd.compaction import Compaction
from trunkline.replication.etcd.transaction import Item, Range, Transaction
from trunkline.replication.etcd.values import EtcdValues, encoded_json, id_of_parts, write_key
from trunkline.replication.source import COPY, Copy
from trunkline.store.contract import Contents, Revision

RETAINED_WRITES = 1000
"""Writes that are kept before a checkpoint, so that a node that was offline briefly need not copy all documents."""

MAX_DATABASE_BYTES = 200_000_000
"""Above this size of etcd's database, no writes are kept before a checkpoint. etcd's default limit is 2 GB."""

ORPHANED_AFTER = 3600.0
"""Seconds after which the parts of a large value count as orphaned if no key refers to them. A node stores the parts
first and that key afterwards, and may fail in between."""

MAX_DELETED_AT_ONCE = 100
"""The most writes that one request deletes. Deleting thousands would exceed the time limit of the request."""

MAX_SCANNED_AT_ONCE = 10
"""The most keys that one request reads in the search for orphaned parts. The limit is low, because each value may be
large."""


@dataclass(frozen=True, slots=True)
class Checkpoint:
    """What the key `checkpoint` holds: the revision of the documents, and the `id` and `count` of the parts that store
    them."""

    revision: Revision = 0
    id: str = ""
    count: int = 0


class EtcdCheckpoints:
    """Saves and reads the checkpoint under a key prefix, and deletes the writes that a checkpoint replaces."""

    def __init__(self, etcd: EtcdClient, values: EtcdValues) -> None:
        self._etcd = etcd
        self._values = values
        self.compaction = Compaction(etcd, values.key("head"))
        self._scanned_parts: frozenset[str] = frozenset()
        """The ids of the values whose parts existed at the last search for orphans."""
        self._scanned_at = 0.0

    async def last(self) -> Checkpoint:
        """The last checkpoint; its revision is 0 if there is none."""
        return _checkpoint_in(await self._values.get("checkpoint"))

    async def read(self) -> Copy:
        """The documents of the last checkpoint."""
        checkpoint = await self.last()
        if not checkpoint.count:
            return Copy(Contents(revision=0, documents=()), last=None)
        return COPY.validate_json(await self._values.parts(checkpoint.id, checkpoint.count))

    async def store_parts(self, copy: Copy) -> tuple[str, bytes]:
        """Stores the documents in parts. Returns the id of the parts, and the value for the key `checkpoint`."""
        parts = await self._values.put_parts(COPY.dump_json(copy))
        return parts["id"], encoded_json({"revision": copy.contents.revision, **parts})

    async def save(self, copy: Copy) -> None:
        """Stores all documents, and deletes older writes that are no longer needed."""
        former = await self._values.get("checkpoint")
        parts_id, value = await self.store_parts(copy)
        replacement = Transaction(unchanged={former.key: former.changed}, put={former.key: value}, proof=former.key)
        result = await self._values.commit(replacement)
        if not result.committed_at:  # another node has saved a checkpoint meanwhile
            await self._values.delete_parts(parts_id)
            return
        if former.changed:  # 0 if this is the first checkpoint
            await self._values.delete_parts(_checkpoint_in(former).id)
        retained_writes = 0 if await self.is_database_large() else RETAINED_WRITES
        await self._delete_writes(before=copy.contents.revision - retained_writes)
        _, etcd_revision = await self._etcd.read(self._values.range("head"))
        await self.compaction.compact(etcd_revision, earlier=former.changed or 1)  # etcd's revisions begin at 1

    async def is_database_large(self) -> bool:
        """Whether etcd's database is so large that a checkpoint should free space."""
        return await self._etcd.used_bytes() > MAX_DATABASE_BYTES

    async def delete_orphaned_parts(self) -> None:
        """Deletes the parts of large values that no key refers to, because their node failed before it stored the
        key."""
        if time.monotonic() < self._scanned_at + ORPHANED_AFTER:
            return
        existing_ids = await self._values.all_parts()
        checkpoint = await self.last()
        # Only parts that existed at the last search too can be orphans. The loop removes those that a write or an offer
        # refers to.
        orphans = (self._scanned_parts & existing_ids) - {checkpoint.id}
        for folder in ("writes", "requests"):
            keys = self._values.range(f"{folder}/", f"{folder}0", MAX_SCANNED_AT_ONCE)
            while orphans and (items := await self._etcd.items(keys)):
                orphans -= {id_of_parts(item.value) for item in items}
                keys = replace(keys, first=_key_after(items[-1]))
        for parts_id in orphans:
            await self._values.delete_parts(parts_id)
        self._scanned_parts = existing_ids
        self._scanned_at = time.monotonic()

    async def _delete_writes(self, before: Revision) -> None:
        """Deletes the writes before a revision, with their parts."""
        old_writes = self._values.range("writes/", write_key(max(before, 0)), MAX_DELETED_AT_ONCE)
        while items := await self._etcd.items(old_writes):
            for item in items:
                await self._values.discard(item.value)
            await self._etcd.delete(Range(old_writes.first, _key_after(items[-1])))


def _checkpoint_in(item: Item) -> Checkpoint:
    return Checkpoint(**json.loads(item.value)) if item.changed else Checkpoint()


def _key_after(item: Item) -> str:
    """The lowest key that is greater than the key of an item."""
    return item.key + "\0"
