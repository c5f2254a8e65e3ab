"""The interface of all stores: read all documents, write with conditions, watch, history and logs.

A document is a JSON object that is identified by its kind and key, such as the address `telecom-1`. The whole store has
one revision, which each write that changes something increases by one; an empty store is at revision 0. A document has
the revision of its last change. Logs do not change the revision. tests/store/test_contract.py checks these rules for
every store.
"""

from __future__ import annotations

import hashlib
import re
from collections.abc import AsyncIterator, Awaitable, Callable, Mapping, Sequence
from dataclasses import dataclass
from typing import Annotated, Any, Protocol, Self

from trunkline.errors import Conflict, DocumentError, Problem
from trunkline.reasons.reason import Reason
from trunkline.store.json_object import AsDictionary

_PRINTABLE = re.compile(r"[\x20-\x7e]{1,64}")

Revision = int
"""0 is the empty store; a document at revision 0 does not exist."""

Body = Annotated[Mapping[str, Any], AsDictionary()]
"""A JSON object. What a store returns is a copy, so changing it does not change the store."""


@dataclass(frozen=True, slots=True)
class StoredDocument:
    """An object in the store; `revision` is that of its last change."""

    kind: str
    key: str
    body: Body
    revision: Revision


@dataclass(frozen=True, slots=True)
class Edit:
    """The change of one document in a write: its new body, or None to delete it.

    `expected` is the revision that the document must be at: 0 if it must not exist, None for any.
    """

    kind: str
    key: str
    body: Body | None
    expected: Revision | None = None


@dataclass(frozen=True, slots=True)
class Contents:
    """All objects at one revision, ordered by kind and key."""

    revision: Revision
    documents: tuple[StoredDocument, ...]


@dataclass(frozen=True, slots=True)
class StoredChange:
    """The change of one object by a write: `before` is None if it was created, `after` if it was deleted."""

    kind: str
    key: str
    before: Body | None
    after: Body | None


@dataclass(frozen=True, slots=True)
class Write:
    """One write: its revision, time (seconds since the epoch), author, reason and changes, in the order of its edits.

    `why` is the reason. `left_out` is the number of changes that are missing because fewer were requested.
    """

    revision: Revision
    at: float
    by: str
    why: str
    changes: tuple[StoredChange, ...]
    left_out: int = 0


@dataclass(frozen=True, slots=True)
class IdempotencyKey:
    """A client's key for a write, so that a repeated request is executed once.

    `value` is 1 to 64 printable ASCII characters; `digest` identifies the content of the request.
    `former_digest` is the digest that the same request had before its sender was renamed.

    Raises DocumentError for an invalid `value`.
    """

    value: str
    digest: str
    former_digest: str = ""

    def __post_init__(self) -> None:
        if not _PRINTABLE.fullmatch(self.value):
            reason = Reason("client_token_invalid", given=repr(self.value[:80]))
            raise DocumentError([Problem("client token", "", reason)])

    @classmethod
    def of(cls, value: str, request: bytes) -> Self:
        """The key for a request, which is given as all bytes that decide what it would write."""
        return cls(value, hashlib.sha256(request).hexdigest())

    def refuse_other(self, digest: str, revision: int) -> None:
        """Raises Conflict if the key's earlier use, with that digest and at that revision, was for another request."""
        if digest not in (self.digest, self.former_digest):
            raise Conflict(
                f"the client token {self.value} was used for another request already, answered at revision {revision}: "
                "use a new token for a new request"
            )


@dataclass(frozen=True, slots=True)
class UsedToken:
    """An idempotency key that was used, with the revision, time, author and reason of its write.

    `made` is whether the write made a new revision.
    """

    value: str
    digest: str
    revision: int
    made: bool
    at: float
    by: str
    why: str


STATUS = "standing"
"""The log of status changes of addresses and pools."""

SWITCH = "switch"
"""The log of changed answers, with an entry for each access domain and line."""

ALERT = "alert"
"""The log of alerts."""

DELIVERY = "delivery"
"""The log of attempts to deliver alerts."""

TABLE = "table"
"""The log of changes to the line table."""

MOMENT = "moment"
"""The log with one entry for all changed answers of the same time."""

LIMITED_LOGS = (SWITCH, MOMENT, ALERT, DELIVERY, STATUS)
"""Logs whose total size is limited, because they grow even if no operator changes anything."""


@dataclass(frozen=True, slots=True)
class LogEntry:
    """A log entry about one subject, such as address telecom-1, at one time (seconds since the epoch).

    The store assigns `number`, which increases over all logs and is never reused.
    """

    log: str
    at: float
    kind: str
    key: str
    body: Body
    number: int = 0


Recheck = Callable[[Revision], Awaitable[Revision]]
"""Checks the edits of a write against the documents at the given revision or later. Returns the revision that it
checked, or raises Conflict if the edits do not fit."""


class Store(Protocol):
    """Stores documents and logs. Every method raises StoreUnreadable if the storage fails or the store is closed."""

    async def read(self, *kinds: str) -> Contents:
        """All documents at the current revision; with `kinds` only those kinds."""
        ...

    async def read_at(self, revision: Revision) -> Contents:
        """All documents at that revision; 0 is the empty store.

        Raises NotFound for a future revision, or if the history does not go back that far. If the last change of a
        document was pruned from the history, its revision is the last pruned one.
        """
        ...

    async def revision(self) -> Revision:
        """The revision of the last write, without reading any documents."""
        ...

    async def catch_up(self) -> Revision:
        """The revision of the last write at any node that shares these documents, once this store has that write.

        Raises StoreNotWritable if that revision cannot be determined.
        """
        ...

    async def first_revision(self) -> Revision:
        """The first revision in the history, which is complete from there on; 1 as long as nothing was pruned."""
        ...

    async def write(
        self,
        edits: Sequence[Edit],
        *,
        by: str,
        why: str,
        at: float,
        expected: Revision | None = None,
        idempotency_key: IdempotencyKey | None = None,
        recheck: Recheck | None = None,
    ) -> Revision:
        """Makes all edits or none. Returns the revision of the store once the write is durable.

        With an `idempotency_key`, a client can repeat a write whose response was lost: the repetition changes
        nothing and returns the revision of the first write, without checking expected revisions. Raises Conflict if the
        key belongs to another request. A failed write does not use up its key.

        Edits without an effect make no revision. Raises Conflict if the store is not at `expected`, or if a document is
        not at the revision that its edit expects. Raises ValueError for two edits of the same document.

        A store that other nodes write to may be past `expected`; it accepts the edits if `recheck` finds that they fit.

        A cancelled caller does not know whether the write was made, but it was made completely or not at all.
        """
        ...

    async def written_with(self, idempotency_key: IdempotencyKey) -> Write | None:
        """The write with this idempotency key; None if there is none. A write that had no effect has no changes.

        Raises Conflict if the key belongs to another request. Keys are pruned with the history.
        """
        ...

    def watch(self, after: Revision) -> AsyncIterator[Write]:
        """All writes after that revision in order, each exactly once, then future ones as they are made.

        Raises StoreUnreadable if the next write was pruned; the caller must then read all documents again. The
        iterator ends when the store is closed.
        """
        ...

    async def history(
        self,
        *,
        kind: str | None = None,
        key: str | None = None,
        limit: int = 100,
        before: Revision | None = None,
        since: float | None = None,
        until: float | None = None,
        by: str | None = None,
        changes: int | None = None,
        contains: str | None = None,
    ) -> tuple[Write, ...]:
        """The last `limit` writes, newest first; with `before` only those older than that revision.

        `since` and `until` are inclusive times; `by` is the author. `kind`, `key` and `contains` select documents: only
        writes that changed them are returned, and only with these changes. `contains` is searched in the key, ignoring
        the case of ASCII letters. `changes` limits the number of changes in each write.
        """
        ...

    async def prune_history(self, before: float) -> None:
        """Deletes writes and idempotency keys from before that time; documents stay.

        The last write from before that time stays too, so that the state at any later time is still known.
        """
        ...

    async def record(self, entries: Sequence[LogEntry]) -> tuple[int, ...]:
        """Adds all entries to their logs, or none. Returns their numbers, in order, once they are durable."""
        ...

    async def read_log(
        self,
        log: str,
        *,
        kind: str | None = None,
        key: str | None = None,
        since: float | None = None,
        until: float | None = None,
        contains: str | None = None,
        limit: int = 100,
        before: int | None = None,
    ) -> tuple[LogEntry, ...]:
        """The last `limit` entries of a log, newest first; with `before` only those with a lower number.

        `since` and `until` are inclusive times; `contains` is searched, ignoring case, in the key and all texts of the
        body.
        """
        ...

    async def last_per_subject(self, log: str, *, until: float | None = None) -> tuple[LogEntry, ...]:
        """The last entry of each subject up to that time, ordered by kind and key."""
        ...

    async def prune(self, log: str, before: float) -> None:
        """Deletes entries from before that time.

        In the log STATUS, each subject keeps its last entry, so that `last_per_subject` remains correct from then on.
        """
        ...

    async def limit_logs(self, max_bytes: int) -> None:
        """Deletes the oldest entries of the logs in LIMITED_LOGS until all logs together take about `max_bytes`.

        In the log STATUS, each subject keeps its last entry.
        """
        ...

    async def check(self) -> None:
        """Returns if the store works. Otherwise raises StoreUnreadable, or StoreNotWritable if only writing fails."""
        ...

    def cause_of_delay(self) -> Reason:
        """What a write that takes long is waiting for at this moment."""
        ...

    async def close(self) -> None:
        """Ends all watches and closes the storage; may be called twice."""
        ...
