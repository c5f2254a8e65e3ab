"""The source that a node copies its documents from and sends its writes to, and the JSON messages between the two. The
source is the primary, or etcd."""

import hashlib
from dataclasses import dataclass
from typing import Annotated, Protocol

from pydantic import Field, TypeAdapter

from trunkline.reasons.reason import Reason
from trunkline.store.contract import Contents, Edit, IdempotencyKey, Recheck, Revision, StoredChange, UsedToken, Write
from trunkline.store.json_object import encode, quoted
from trunkline.store.text_diff import TextDiff


@dataclass(frozen=True, slots=True)
class Copy:
    """All objects at one revision. `last` is the write of that revision; None if the store is empty. `tokens` are the
    last idempotency keys that were used."""

    contents: Contents
    last: Write | None
    tokens: tuple[UsedToken, ...] = ()


@dataclass(frozen=True, slots=True)
class DiffChange:
    """The change of a large object, as a diff of its JSON text."""

    kind: str
    key: str
    diff: TextDiff


@dataclass(frozen=True, slots=True)
class DiffWrite:
    """A write in which some changes are diffs. `digest` is the digest of the write with whole objects."""

    revision: Revision
    at: float
    by: str
    why: str
    changes: tuple[StoredChange | DiffChange, ...]
    digest: str


SentWrite = Annotated[Write | DiffWrite, Field(union_mode="left_to_right")]
"""A write as nodes exchange it."""


@dataclass(frozen=True, slots=True)
class Writes:
    """The next writes after a revision."""

    writes: tuple[SentWrite, ...]
    forgotten: bool = False
    """True if the source no longer has all the writes since that revision. The receiver then copies all documents."""
    tokens: tuple[UsedToken, ...] = ()
    """The idempotency keys that were used since that revision, including the keys of writes that changed nothing."""


@dataclass(frozen=True, slots=True)
class WriteRequest:
    """The arguments of Store.write.

    With `rechecked`, the receiving node checks the write against its own newest documents, which may be newer than
    revision `expected`. With `judged` it does the same, but only if all newer writes are harmless. The two are never
    set together, so that a node which ignores `judged` requires the revision `expected`.
    """

    edits: tuple[Edit, ...]
    by: str
    why: str
    at: float
    expected: Revision | None
    token: IdempotencyKey | None
    rechecked: bool = False
    judged: bool = False


@dataclass(frozen=True, slots=True)
class DiffEdit:
    """The edit of a large object, as a diff of its JSON text. `digest` is the SHA-256 of the new text."""

    kind: str
    key: str
    diff: TextDiff
    digest: str
    expected: Revision | None


@dataclass(frozen=True, slots=True)
class DiffRequest:
    """A WriteRequest in which some edits are diffs. `request` has no edits itself; all are in `edits_with_diffs`."""

    request: WriteRequest
    edits_with_diffs: tuple[Edit | DiffEdit, ...]


class Source(Protocol):
    """One node's access to the documents that several nodes share.

    The methods may raise Conflict. Any other TrunklineError means that the source cannot be used. `name` is for logs.
    """

    name: str

    async def copy(self) -> Copy:
        """All documents at a recent revision."""
        ...

    async def writes(self, after: Revision, digest: str) -> Writes:
        """The next writes after a revision; waits for some time if there are none yet.

        `digest` identifies the write of that revision in the caller's copy. Raises Conflict if the source has a
        different write of that revision, which means that the two histories have diverged.
        """
        ...

    async def whole_writes(self, after: Revision, digest: str) -> Writes:
        """The next writes after a revision, without diffs. Used if a diff does not fit the caller's copy."""
        ...

    async def earlier_writes(self, before: Revision, *, diffs: bool) -> tuple[SentWrite, ...]:
        """Some of the writes before a revision, newest first; none if the source knows no earlier writes."""
        ...

    async def revision(self) -> Revision:
        """The revision of the last write."""
        ...

    async def write(self, request: WriteRequest, recheck: Recheck | None) -> Revision:
        """See Store.write."""
        ...

    async def written_with(self, idempotency_key: IdempotencyKey) -> Write | None:
        """See Store.written_with."""
        ...

    async def refusal(self) -> Reason | None:
        """Why the source accepts no writes although it can be followed; None if it accepts them."""
        ...

    async def close(self) -> None:
        """Closes all connections."""
        ...


COPY = TypeAdapter(Copy)
WRITES = TypeAdapter(Writes)
REQUEST = TypeAdapter(WriteRequest)
SENT_REQUEST: TypeAdapter[WriteRequest | DiffRequest] = TypeAdapter(WriteRequest | DiffRequest)
WRITE: TypeAdapter[SentWrite] = TypeAdapter(SentWrite)
WRITTEN: TypeAdapter[Write | None] = TypeAdapter(Write | None)


def digest_of(write: SentWrite) -> str:
    """Identifies a write. Stores with different histories, as after restoring a backup, have different digests for the
    same revision.

    The digest is the SHA-256 of a JSON object as `encode` would write it. That text is hashed piece by piece, without
    parsing or joining the documents, because a zone may have many megabytes.
    """
    if isinstance(write, DiffWrite):
        return write.digest
    digest = hashlib.sha256(f'{{"at":{float(write.at)!r},"by":{quoted(write.by)},"changes":['.encode())
    separator = ""
    for change in write.changes:
        after = "null" if change.after is None else encode(change.after)
        digest.update(f"{separator}[{quoted(change.kind)},{quoted(change.key)},".encode())
        digest.update(after.encode())
        digest.update(b"]")
        separator = ","
    digest.update(f'],"revision":{write.revision}}}'.encode())
    return digest.hexdigest()
