"""Keys and values under a prefix in etcd. A value that is too large for one request is stored in parts."""

import asyncio
import json
from contextlib import suppress
from dataclasses import replace
from typing import Any
from uuid import uuid4

from trunkline.errors import Unreachable
from trunkline.replication.etcd.client import EtcdClient
from trunkline.replication.etcd.transaction import Item, Range, Result, Transaction
from trunkline.store.contract import Revision

PART_BYTES = 1_000_000
"""The maximum size of a value. etcd accepts requests of up to 1.5 MB."""

PARTS_MARKER = b"#"
"""The first byte of a reference to a value that is stored in parts. JSON with the id and count of the parts follows."""

READ_BACK_TIMEOUT = 2.0
"""Seconds to find out whether a transaction was committed, after its request failed."""


class EtcdValues:
    """The values under a key prefix. A `name` is a key without the prefix."""

    def __init__(self, etcd: EtcdClient, prefix: str) -> None:
        self._etcd = etcd
        self._prefix = prefix
        self.has_failed_commit = False
        """Set when etcd does not acknowledge a transaction. `EtcdLog.refusal` resets it when etcd takes writes
        again."""

    def key(self, name: str) -> str:
        """The key with its prefix."""
        return f"{self._prefix}/{name}"

    def range(self, first: str, end: str = "", limit: int = 0) -> Range:
        """The keys from the name `first` up to but not including `end`. For example, the range from `writes/` to
        `writes0` has all names that begin with `writes/`, because "0" follows "/" in ASCII."""
        return Range(self.key(first), self.key(end) if end else "", limit)

    async def get(self, name: str) -> Item:
        """Reads a key."""
        return await self._etcd.get(self.key(name))

    async def delete(self, name: str) -> None:
        """Deletes a key."""
        await self._etcd.delete(self.range(name))

    async def commit(self, transaction: Transaction) -> Result:
        """Sends a transaction. If etcd does not acknowledge it, this reads keys to find out whether it was committed.
        Raises Unreachable if etcd refused the transaction, or if the outcome cannot be found out."""
        try:
            return await self._etcd.transact(transaction)
        except Unreachable as failure:
            self.has_failed_commit = True
            with suppress(Unreachable, TimeoutError):
                async with asyncio.timeout(READ_BACK_TIMEOUT):
                    committed_at = await self._read_back(transaction)
                if committed_at is not None:
                    return Result(committed_at, ranges=[])
            raise failure

    async def _read_back(self, transaction: Transaction) -> int | None:
        """Finds out what became of a transaction without a response. Returns the etcd revision of its commit, 0 if
        another writer was faster, or None if etcd refused the transaction.

        The request may still be waiting at a member, and be committed later. To rule that out, this first rewrites a
        key that the transaction expects to be unchanged: if the transaction is not committed by then, it never will be.
        """
        is_overtaken = False
        for key, expected_revision in transaction.unchanged.items():
            item = await self._etcd.get(key)
            if item.changed != expected_revision:
                is_overtaken = True
            elif expected_revision:  # 0 means that the key does not exist
                rewrite = Transaction(unchanged={key: expected_revision}, put={key: item.value}, proof=key)
                with suppress(Unreachable):  # etcd may have no space
                    await self._etcd.transact(rewrite)
        proof = await self._etcd.get(transaction.proof)
        if proof.value == transaction.put[transaction.proof]:
            return proof.changed
        return 0 if is_overtaken else None

    async def stored(self, value: bytes, max_bytes: int = PART_BYTES) -> bytes:
        """The bytes to put under a key: the value itself if it is small. A large value is stored in parts, and the
        result refers to them."""
        if len(value) <= max_bytes:
            return value
        return PARTS_MARKER + encoded_json(await self.put_parts(value))

    async def whole(self, stored: bytes) -> bytes:
        """The original value for bytes that the method `stored` returned. If they refer to parts, the parts are
        read."""
        if stored.startswith(PARTS_MARKER):
            return await self.parts(**json.loads(stored.removeprefix(PARTS_MARKER)))
        return stored

    async def discard(self, stored: bytes) -> None:
        """Deletes the parts of a stored value, if it has any."""
        if parts_id := id_of_parts(stored):
            await self.delete_parts(parts_id)

    async def put_parts(self, value: bytes) -> dict[str, Any]:
        """Stores a large value; returns the `id` and the `count` of its parts."""
        parts_id = uuid4().hex
        starts = range(0, len(value), PART_BYTES)
        for number, start in enumerate(starts):
            await self._etcd.put(self.key(_part_name(parts_id, number)), value[start : start + PART_BYTES])
        return {"id": parts_id, "count": len(starts)}

    async def all_parts(self) -> frozenset[str]:
        """The ids of all values that are stored in parts."""
        items = await self._etcd.items(replace(self.range("parts/", "parts0"), names_only=True))
        return frozenset(item.key.split("/")[-2] for item in items)  # a key ends with parts/ID/NUMBER

    async def parts(self, id: str, count: int) -> bytes:
        """Reads a value that is stored in parts."""
        items = [await self.get(_part_name(id, number)) for number in range(count)]
        return b"".join(item.value for item in items)

    async def delete_parts(self, parts_id: str) -> None:
        """Deletes a value that is stored in parts."""
        await self._etcd.delete(self.range(f"parts/{parts_id}/", f"parts/{parts_id}0"))


def write_key(revision: Revision) -> str:
    """The name under which the write of a revision is stored."""
    return f"writes/{revision:016d}"


def id_of_parts(stored: bytes) -> str:
    """The id of the parts that a stored value refers to; empty if the value is not stored in parts."""
    if not stored.startswith(PARTS_MARKER):
        return ""
    return str(json.loads(stored.removeprefix(PARTS_MARKER))["id"])


def encoded_json(value: Any) -> bytes:
    """A small value as JSON."""
    return json.dumps(value).encode()


def _part_name(parts_id: str, number: int) -> str:
    return f"parts/{parts_id}/{number:08d}"
