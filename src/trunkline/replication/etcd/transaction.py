"""Transactions of etcd, as its JSON gateway takes them."""

from base64 import b64decode, b64encode
from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from typing import Any


@dataclass(frozen=True, slots=True)
class Item:
    """A key with its value. `changed` is the etcd revision of its last change, or 0 if it does not exist."""

    key: str
    value: bytes
    changed: int


@dataclass(frozen=True, slots=True)
class Range:
    """At most `limit` keys from `first` up to but not including `end`. Without `end`, the range is only the key
    `first`. With `names_only`, the keys are read without their values."""

    first: str
    end: str = ""
    limit: int = 0
    names_only: bool = False

    def body(self) -> Any:
        """The range as a part of a request."""
        body: dict[str, Any] = {"key": encoded(self.first)}
        if self.end:
            body["range_end"] = encoded(self.end)
        if self.limit:
            body["limit"] = self.limit
        if self.names_only:
            body["keys_only"] = True
        return body


@dataclass(frozen=True, slots=True)
class Result:
    """The result of a transaction."""

    committed_at: int
    """The etcd revision of the transaction's changes; 0 if it was not committed."""
    ranges: Sequence[Sequence[Item]]
    """The keys of each range that was read. Empty if the response was lost, and the outcome was found out
    afterwards."""

    def items(self, position: int) -> Sequence[Item]:
        """The keys of the range with this index in `ranges`; empty if that range was not read."""
        return self.ranges[position] if position < len(self.ranges) else ()


@dataclass(frozen=True, slots=True)
class Transaction:
    """A conditional write. The condition is that each key in `unchanged` was last changed at the given etcd revision.

    If the condition holds, it writes the keys in `put`, deletes the keys in `delete`, and reads the ranges in `then`.
    Otherwise it reads the ranges in `otherwise`, and runs the transaction `instead`.

    If a response is late, the request is sent again. The second request then fails because of the changes that the
    first has made, although the write succeeded. `proof` reveals this case. It is a key in `put` whose value no other
    transaction writes: if etcd has that value, this transaction was committed.

    Keys in `leases` are deleted when their lease expires.
    """

    unchanged: Mapping[str, int]
    put: Mapping[str, bytes]
    proof: str
    leases: Mapping[str, int] = frozendict()
    delete: Sequence[str] = ()
    then: Sequence[Range] = ()
    otherwise: Sequence[Range] = ()
    instead: Transaction | None = None

    def body(self) -> Any:
        """The transaction as a request."""
        compare = [
            {"key": encoded(key), "target": "MOD", "result": "EQUAL", "mod_revision": revision}
            for key, revision in self.unchanged.items()
        ]
        puts = [{"request_put": self._put(key, value)} for key, value in self.put.items()]
        deletions = [{"request_delete_range": {"key": encoded(key)}} for key in self.delete]
        failure = reads_of([Range(self.proof), *self.otherwise])
        if self.instead:
            failure.append({"request_txn": self.instead.body()})
        return {"compare": compare, "success": [*puts, *deletions, *reads_of(self.then)], "failure": failure}

    def result(self, response: Any) -> Result:
        """Interprets the response of etcd."""
        ranges = ranges_in(response)
        if response.get("succeeded"):
            return Result(int(response["header"]["revision"]), ranges)
        proof_items, *other_ranges = ranges
        for item in proof_items:
            if item.value == self.put[self.proof]:  # an earlier duplicate of this request was committed
                return Result(committed_at=item.changed, ranges=[])
        return Result(committed_at=0, ranges=other_ranges)

    def _put(self, key: str, value: bytes) -> Any:
        return {"key": encoded(key), "value": encoded(value), "lease": self.leases.get(key, 0)}


def reads_of(ranges: Sequence[Range]) -> list[Any]:
    """The operations of a transaction that read these ranges."""
    return [{"request_range": keys.body()} for keys in ranges]


def ranges_in(response: Any) -> list[Sequence[Item]]:
    """The keys of each range in the response to a transaction, in order."""
    ranges = [part["response_range"] for part in response["responses"] if "response_range" in part]
    return [[_item_of(pair) for pair in keys.get("kvs", ())] for keys in ranges]


def _item_of(pair: Any) -> Item:
    key = b64decode(pair["key"]).decode()
    value = b64decode(pair.get("value", ""))
    return Item(key, value, changed=int(pair["mod_revision"]))


def encoded(value: str | bytes) -> str:
    """A key or value in Base64, as requests need it."""
    return b64encode(value.encode() if isinstance(value, str) else value).decode()
