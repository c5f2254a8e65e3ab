"""Keys and values of a write log in etcd. A value that is too large for one request is stored in parts.

Among them are writes that nodes far from etcd's leader offer to the others:

    requests/T    a write with the client token T. Whoever makes it deletes this, and adds tokens/T

Between a request for the last write and the next one, a node that is nearer makes several writes. So the slow node
leaves its write in etcd, and the node that was faster finds it there with its own next write, and makes it.
"""

from __future__ import annotations

import json
from collections.abc import Iterable, Iterator
from contextlib import suppress
from dataclasses import dataclass, replace
from typing import Any
from uuid import uuid4

from pydantic import ValidationError

from trunkline.errors import TrunklineError
from trunkline.replication.etcd_client import EtcdClient
from trunkline.replication.etcd_transaction import Item, Range, Transaction
from trunkline.replication.source import REQUEST, WriteRequest
from trunkline.store.contract import IdempotencyKey

PART = 1_000_000
"""Maximum bytes of a value. etcd accepts requests of up to 1.5 MB."""

LARGE = b"#"
"""The first byte of a value that is stored in parts; their id and number follow."""


MAX_OFFERED = 100_000
"""Larger requests are stored in parts: with a write they would exceed the limit of etcd."""

FEW = 10
"""Edits of a request that is small."""

AT_ONCE = 10
"""Requests that a node makes for others after a write of its own."""

LASTS = 180
"""Seconds after which a request is deleted whose node has failed."""


class EtcdValues:
    """The values under a key prefix."""

    def __init__(self, etcd: EtcdClient, prefix: str) -> None:
        self._etcd = etcd
        self._prefix = prefix

    def key(self, name: str) -> str:
        """The whole key."""
        return f"{self._prefix}/{name}"

    def range(self, first: str, end: str = "", limit: int = 0) -> Range:
        """See Range."""
        return Range(self.key(first), self.key(end) if end else "", limit)

    async def get(self, name: str) -> Item:
        """What is stored under a key."""
        return await self._etcd.get(self.key(name))

    async def delete(self, name: str) -> None:
        """Deletes a key."""
        await self._etcd.delete(self.range(name))

    async def stored(self, value: bytes, most: int = PART) -> bytes:
        """What to store under a key: the value itself or, if it has more bytes, where its parts are."""
        return value if len(value) <= most else LARGE + encoded_json(await self.put_parts(value))

    async def whole(self, stored: bytes) -> bytes:
        """The value."""
        return await self.parts(**json.loads(stored[1:])) if stored.startswith(LARGE) else stored

    async def discard(self, stored: bytes) -> None:
        """Deletes the parts, if there are any."""
        if id := id_of_parts(stored):
            await self.delete_parts(id)

    async def put_parts(self, value: bytes) -> dict[str, Any]:
        """Stores a large value; returns the id and the number of parts."""
        id = uuid4().hex
        parts = list(_cut(value))
        for number, part in enumerate(parts):
            await self._etcd.put(self.key(f"parts/{id}/{number:08d}"), part)
        return {"id": id, "count": len(parts)}

    async def all_parts(self) -> frozenset[str]:
        """The ids of all values that are stored so."""
        names = replace(self.range("parts/", "parts0"), names_only=True)
        return frozenset(one.key.split("/")[-2] for one in (await self._etcd.read(names))[0][0])

    async def parts(self, id: str, count: int) -> bytes:
        """The value that was stored so."""
        return b"".join([(await self.get(f"parts/{id}/{number:08d}")).value for number in range(count)])

    async def delete_parts(self, id: str) -> None:
        """Deletes a value that was stored so."""
        await self._etcd.delete(self.range(f"parts/{id}/", f"parts/{id}0"))


def id_of_parts(stored: bytes) -> str:
    """Empty if the value is not stored in parts."""
    return str(json.loads(stored[1:])["id"]) if stored.startswith(LARGE) else ""


def encoded_json(value: Any) -> bytes:
    """A small value."""
    return json.dumps(value).encode()


def _cut(value: bytes) -> Iterator[bytes]:
    yield from (value[start : start + PART] for start in range(0, len(value), PART))


@dataclass(frozen=True, slots=True)
class Offer:
    """A request as it is stored, and its client token."""

    token: IdempotencyKey
    value: bytes


class EtcdOffers:
    """The offers under a key prefix."""

    def __init__(self, etcd: EtcdClient, values: EtcdValues) -> None:
        self._etcd = etcd
        self._values = values
        self._lease = 0
        self.range = values.range("requests/", "requests0", AT_ONCE)

    async def renew_lease(self) -> None:
        """To be called more often than LASTS. Nothing is offered without a lease."""
        self._lease = 0
        with suppress(TrunklineError):
            self._lease = await self._etcd.lease(LASTS)

    def key(self, token: IdempotencyKey) -> str:
        """Where a request is stored."""
        return self._values.key(f"requests/{token.value}")

    async def of(self, request: WriteRequest, *, is_late: bool) -> Offer | None:
        """The offer of a request, which is stored if the request itself fails. A large one is only sent if `is_late`:
        other nodes were faster before."""
        if request.token is None or not (is_late or len(request.edits) <= FEW):
            return None
        value = REQUEST.dump_json(request)
        if len(value) > MAX_OFFERED and not is_late:
            return None
        return Offer(request.token, await self._values.stored(value, MAX_OFFERED))

    def placing(self, offer: Offer) -> Transaction | None:
        """Stores the offer, unless it was made already: an old copy of this transaction may arrive late."""
        if not self._lease:
            return None
        key = self.key(offer.token)
        unused = {self._values.key(f"tokens/{offer.token.value}"): 0}
        return Transaction(unused, {key: offer.value}, key, {key: self._lease})

    async def withdraw(self, offer: Offer) -> None:
        """Deletes an offer."""
        await self._values.delete(f"requests/{offer.token.value}")

    async def discard(self, offer: Offer) -> None:
        """Deletes the parts of a large offer, when it is withdrawn or its write was made."""
        with suppress(TrunklineError):
            await self._values.discard(offer.value)

    async def requests(self, items: Iterable[Item]) -> list[WriteRequest]:
        """Those in the keys that were found, without those of a release that this one cannot read."""
        found = []
        for one in items:
            with suppress(ValidationError):
                found.append(REQUEST.validate_json(await self._values.whole(one.value)))
        return found
