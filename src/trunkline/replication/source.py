"""What a node follows while it does not make the writes alone: the primary, or etcd. And what they send each other, as
JSON."""

from __future__ import annotations

import hashlib
from dataclasses import dataclass
from typing import Protocol

from pydantic import TypeAdapter

from trunkline.reasons.reason import Reason
from trunkline.store.contract import Contents, Edit, IdempotencyKey, Recheck, Revision, UsedToken, Write
from trunkline.store.json_object import encode, quoted


@dataclass(frozen=True, slots=True)
class Copy:
    """All objects at one revision. `last` is the write of that revision; None if the store is empty. `tokens` are the
    last client tokens that were used."""

    contents: Contents
    last: Write | None
    tokens: tuple[UsedToken, ...] = ()


@dataclass(frozen=True, slots=True)
class Writes:
    """The next writes after a revision. `forgotten` is True if the history no longer has them all. `tokens` are the
    client tokens that were used since that revision, also by writes without effect."""

    writes: tuple[Write, ...]
    forgotten: bool = False
    tokens: tuple[UsedToken, ...] = ()


@dataclass(frozen=True, slots=True)
class WriteRequest:
    """The arguments of Store.write.

    With `rechecked`, the node that makes the write checks it against later documents than those of revision `expected`.
    One of an earlier release refuses it then, and the sender works it out again.
    """

    edits: tuple[Edit, ...]
    by: str
    why: str
    at: float
    expected: Revision | None
    token: IdempotencyKey | None
    rechecked: bool = False


class Source(Protocol):
    """The documents that several nodes share, as one of them reaches them. The methods raise Conflict, and another
    TrunklineError if the source cannot be used. `name` is for logs."""

    name: str

    async def copy(self) -> Copy:
        """All documents at a recent revision."""
        ...

    async def writes(self, after: Revision, digest: str) -> Writes:
        """The next writes after a revision; waits for some time if there are none yet.

        `digest` identifies the write of that revision in the copy. Raises Conflict if the source has another write of
        that revision: the copy is then not a copy of this source.
        """
        ...

    async def earlier_writes(self, before: Revision) -> tuple[Write, ...]:
        """Some of the writes before that revision, newest first; none if the source knows no earlier ones."""
        ...

    async def revision(self) -> Revision:
        """The revision of the last write."""
        ...

    async def write(self, request: WriteRequest, recheck: Recheck | None) -> Revision:
        """See Store.write."""
        ...

    async def written_with(self, token: IdempotencyKey) -> Write | None:
        """See Store.written_with."""
        ...

    async def refusal(self) -> Reason | None:
        """Why it takes no writes, though it can be followed; None if it does."""
        ...

    async def close(self) -> None:
        """Closes all connections."""
        ...


COPY = TypeAdapter(Copy)
WRITES = TypeAdapter(Writes)
REQUEST = TypeAdapter(WriteRequest)
WRITE = TypeAdapter(Write)
WRITTEN: TypeAdapter[Write | None] = TypeAdapter(Write | None)


def digest_of(written: Write) -> str:
    """Identifies a write. Stores with different histories, as after restoring a backup, have different digests for the
    same revision."""
    changes = ",".join(  # as `encode` would write them, without parsing the documents: a zone may have many megabytes
        f"[{quoted(one.kind)},{quoted(one.key)},{'null' if one.after is None else encode(one.after)}]"
        for one in written.changes
    )
    account = f'"at":{float(written.at)!r},"by":{quoted(written.by)}'
    text = f'{{{account},"changes":[{changes}],"revision":{written.revision}}}'
    return hashlib.sha256(text.encode()).hexdigest()
