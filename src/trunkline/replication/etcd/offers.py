"""Writes that nodes far from etcd's leader offer to the other nodes:

    requests/T    a request with the idempotency key T. The node that makes the write deletes it, and adds tokens/T

While a distant node reads the last write and sends its own, a nearer node can make several writes, so the distant node
might never succeed. It therefore leaves its request in etcd as an *offer*. The nearer node finds the offer with its
next write, and makes the offered write too.
"""

from contextlib import suppress
from dataclasses import dataclass

from pydantic import ValidationError

from trunkline.errors import TrunklineError
from trunkline.replication.diffs import large_keys
from trunkline.replication.etcd.client import EtcdClient
from trunkline.replication.etcd.transaction import Item, Transaction
from trunkline.replication.etcd.values import EtcdValues
from trunkline.replication.source import REQUEST, WriteRequest
from trunkline.store.contract import IdempotencyKey

MAX_OFFER_BYTES = 100_000
"""Larger requests are stored in parts: together with a write they would exceed the limit of etcd."""

MAX_EARLY_EDITS = 10
"""A request with at most this many edits is offered at its first attempt. A larger request is offered only after an
attempt has failed."""

MAX_OFFERS_PER_WRITE = 10
"""The most requests that a node executes for others after a write of its own."""

OFFER_LIFETIME = 180
"""Seconds after which etcd deletes an offer, in case its node has failed."""


@dataclass(frozen=True, slots=True)
class Offer:
    """The idempotency key of a request, and the request as it is stored."""

    key: IdempotencyKey
    value: bytes


class EtcdOffers:
    """Stores, reads and deletes the offers under one key prefix of etcd."""

    def __init__(self, etcd: EtcdClient, values: EtcdValues) -> None:
        self._etcd = etcd
        self._values = values
        self._lease = 0
        self.range = values.range("requests/", "requests0", MAX_OFFERS_PER_WRITE)

    async def renew_lease(self) -> None:
        """Gets a new lease. Offers need a lease, so call this more often than OFFER_LIFETIME."""
        self._lease = 0
        with suppress(TrunklineError):
            self._lease = await self._etcd.lease(OFFER_LIFETIME)

    def etcd_key(self, key: IdempotencyKey) -> str:
        """The key in etcd under which a request is stored."""
        return self._values.key(f"requests/{key.value}")

    async def prepare(self, request: WriteRequest, *, is_late: bool) -> Offer | None:
        """Prepares the offer that is stored if the next attempt fails; None if the request is not offered.

        A large request is only offered if it `is_late`, which means that another node was faster in an earlier attempt.
        """
        is_large = len(request.edits) > MAX_EARLY_EDITS or bool(large_keys(request.edits))
        if request.token is None or (is_large and not is_late):
            return None
        value = REQUEST.dump_json(request)
        if len(value) > MAX_OFFER_BYTES and not is_late:
            return None
        return Offer(request.token, await self._values.stored(value, MAX_OFFER_BYTES))

    def placing(self, offer: Offer) -> Transaction | None:
        """The transaction that stores an offer; None if there is no lease.

        A duplicate of the transaction may reach etcd late. So it stores nothing if the offered write has been made.
        """
        if not self._lease:
            return None
        etcd_key = self.etcd_key(offer.key)
        key_is_unused = {self._values.key(f"tokens/{offer.key.value}"): 0}
        return Transaction(
            unchanged=key_is_unused, put={etcd_key: offer.value}, proof=etcd_key, leases={etcd_key: self._lease}
        )

    async def withdraw(self, offer: Offer) -> None:
        """Deletes an offer."""
        await self._values.delete(f"requests/{offer.key.value}")

    async def discard(self, offer: Offer) -> None:
        """Deletes the parts of a large offer, when it is withdrawn or its write was made."""
        with suppress(TrunklineError):
            await self._values.discard(offer.value)

    async def request_in(self, item: Item) -> WriteRequest | None:
        """The request that is offered in an item; None if this release cannot read it."""
        try:
            return REQUEST.validate_json(await self._values.whole(item.value))
        except ValidationError:
            return None
