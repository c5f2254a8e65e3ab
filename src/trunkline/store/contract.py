"""The interface of all stores: read all documents, write with conditions, watch, history and logs.

A document is a JSON object that is identified by its kind and key, such as the address `telecom-1`. The whole store has
one revision number. It is 0 in an empty store, and increases by one with each write that changes something. The
revision of a document is the revision of the write that last changed it. Log entries do not change the revision.
tests/store/test_contract.py checks these rules for every store.
"""

import hashlib
import re
from collections.abc import AsyncIterator, Awaitable, Callable, Mapping, Sequence
from dataclasses import dataclass, replace
from typing import Annotated, Any, Protocol, Self

from trunkline.errors import Conflict, DocumentError, Problem
from trunkline.reasons.reason import Reason
from trunkline.store.json_object import AsDictionary

_VALID_IDEMPOTENCY_KEY = re.compile(r"[\x20-\x7e]{1,64}")

Revision = int
"""The number of a version of the store. An empty store is at revision 0, and so is a document that does not exist."""

Body = Annotated[Mapping[str, Any], AsDictionary()]
"""The content of a document or log entry, as a JSON object. A store returns copies, which the caller may change."""


@dataclass(frozen=True, slots=True)
class StoredDocument:
    """An object in the store. `revision` is the revision of the write that last changed the object."""

    kind: str
    key: str
    body: Body
    revision: Revision


@dataclass(frozen=True, slots=True)
class Edit:
    """The request to create, replace or delete one document, as a part of a write."""

    kind: str
    key: str
    body: Body | None
    """The new body, or None to delete the document."""
    expected: Revision | None = None
    """The revision that the document must be at. 0 means that it must not exist; None accepts any revision."""


@dataclass(frozen=True, slots=True)
class Contents:
    """All objects at one revision, ordered by kind and key."""

    revision: Revision
    documents: tuple[StoredDocument, ...]


@dataclass(frozen=True, slots=True)
class StoredChange:
    """How a write changed one object.

    `before` is None if the write created the object. `after` is None if the write deleted the object.
    """

    kind: str
    key: str
    before: Body | None
    after: Body | None


@dataclass(frozen=True, slots=True)
class Write:
    """One write in the history of the store.

    `at` is its time in seconds since the epoch, `by` its author, and `why` the reason that the author gave. `changes`
    are in the order of the edits that made them. `left_out` is the number of changes that are missing because only the
    first few were requested.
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

    Raises DocumentError for an invalid `value`.
    """

    value: str
    """The key that the client chose: 1 to 64 printable ASCII characters."""
    digest: str
    """A hash of the content of the request."""
    former_digest: str = ""
    """The digest that the same request had before its sender was renamed."""

    def __post_init__(self) -> None:
        if not _VALID_IDEMPOTENCY_KEY.fullmatch(self.value):
            reason = Reason("client_token_invalid", given=repr(self.value[:80]))
            raise DocumentError([Problem("client token", "", reason)])

    @classmethod
    def of(cls, value: str, request: bytes) -> Self:
        """The key with the digest of a request. `request` must contain everything that decides what is written."""
        return cls(value, hashlib.sha256(request).hexdigest())

    def of_caller(self, caller: str) -> Self:
        """The key in a form that no other caller has. It begins like this key, so that messages can show it."""
        suffix = hashlib.sha256(f"{caller}\n{self.value}".encode()).hexdigest()[:23]
        return replace(self, value=f"{self.value[:40]}#{suffix}")

    def refuse_other(self, digest: str, revision: int) -> None:
        """Raises Conflict if this key was first used for another request.

        `digest` and `revision` are those that were stored when the key was first used.
        """
        if digest not in (self.digest, self.former_digest):
            raise Conflict(Reason("client_token_reused", given=self.value, revision=revision))


@dataclass(frozen=True, slots=True)
class UsedToken:
    """An idempotency key that was used, with the revision, time, author and reason of its write.

    `made` is whether the write changed something, and therefore made a new revision.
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
"""The log that has one combined entry for all answers that changed at the same time."""

INCIDENT = "incident"
"""The log of what failures meant for users."""

LIMITED_LOGS = (SWITCH, MOMENT, INCIDENT, ALERT, DELIVERY, STATUS)
"""Logs whose total size is limited, because they grow even if no operator changes anything."""


@dataclass(frozen=True, slots=True)
class LogEntry:
    """A log entry about one subject at one time (seconds since the epoch).

    The subject is identified by `kind` and `key`, such as the address `telecom-1`. The store assigns `number` from one
    increasing sequence for all logs, and never reuses a number.
    """

    log: str
    at: float
    kind: str
    key: str
    body: Body
    number: int = 0


@dataclass(frozen=True, slots=True)
class Recheck:
    """How to accept the edits of a write although other nodes have written first."""

    run: Callable[[Revision], Awaitable[Revision]]
    """Validates the edits again, against the documents at the given revision or a later one. Returns the revision that
    it validated them against, or raises Conflict if they are no longer valid."""
    is_judged: bool = False
    """Whether the harm of the edits was judged, so that only harmless writes may come first."""


class Store(Protocol):
    """Stores documents and logs. Every method raises StoreUnreadable if the storage fails or the store is closed."""

    async def read(self, *kinds: str) -> Contents:
        """All documents at the current revision. If `kinds` are given, only the documents of these kinds."""
        ...

    async def read_at(self, revision: Revision) -> Contents:
        """All documents at that revision; 0 is the empty store.

        Raises NotFound for a future revision, or if the history does not go back that far. If the last change of a
        document was pruned from the history, its revision is unknown. The document's `revision` is then set to the
        newest pruned revision.
        """
        ...

    async def revision(self) -> Revision:
        """The revision of the last write, without reading any documents."""
        ...

    async def catch_up(self) -> Revision:
        """Waits until this store has the last write of all nodes that share its documents. Returns that revision.

        Raises StoreNotWritable if that revision cannot be determined.
        """
        ...

    async def first_revision(self) -> Revision:
        """The oldest revision in the history; 1 until something is pruned. The history has no gaps after it."""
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

        If other nodes write to the same store, its revision may already be higher than `expected`. Such a store calls
        `recheck`, and accepts the edits if they are still valid.

        A cancelled caller does not know whether the write was made, but it was made completely or not at all.
        """
        ...

    async def written_with(self, idempotency_key: IdempotencyKey) -> Write | None:
        """The write that was made with this idempotency key; None if the key is unused.

        If that write had no effect, it is returned with an empty `changes`.

        Raises Conflict if the key belongs to another request. Keys are pruned with the history.
        """
        ...

    def watch(self, after: Revision) -> AsyncIterator[Write]:
        """Yields all writes after that revision, in order and each exactly once. Then yields new writes as they happen.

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
        after: Revision | None = None,
        since: float | None = None,
        until: float | None = None,
        by: str | None = None,
        by_ending: str | None = None,
        not_by: str | None = None,
        not_kind: str | None = None,
        changes: int | None = None,
        contains: str | None = None,
    ) -> tuple[Write, ...]:
        """The last `limit` writes, newest first. `before` and `after` are exclusive limits of the revision.

        `since` and `until` are inclusive times; `by` is the author. `kind`, `key` and `contains` select documents: only
        writes that changed such a document are returned, and their changes of other documents are omitted. `contains`
        matches any part of the key, ignoring the case of ASCII letters. `changes` is the maximum number of changes that
        are returned for each write. `by_ending` is the end of the author's name. The writes of the author `not_by`
        are left out, and so are the changes of documents of the kind `not_kind`.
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
        """The last `limit` entries of a log, newest first. With `before`, only entries below that number are returned.

        `since` and `until` are inclusive times. `contains` matches any part of the key or of a string in the body,
        ignoring case.
        """
        ...

    async def last_per_subject(self, log: str, *, until: float | None = None) -> tuple[LogEntry, ...]:
        """The last entry of each subject up to that time, ordered by kind and key."""
        ...

    async def prune(self, log: str, before: float) -> None:
        """Deletes entries from before that time. One that was written after a younger entry stays as long as that one,
        because its time is from a wrong clock.

        In the log STATUS, each subject keeps its last entry from before that time, so that `last_per_subject` remains
        correct for all later times.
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
        """Why a slow write has not finished yet: what the store is waiting for at this moment."""
        ...

    async def close(self) -> None:
        """Ends all watches and closes the storage; may be called twice."""
        ...
