"""A simple store in memory, to compare others with."""

import time
from collections.abc import AsyncIterator, Iterator, Mapping, Sequence
from dataclasses import dataclass, replace
from itertools import count, islice, takewhile

from trunkline.errors import StoreUnreadable
from trunkline.reasons.reason import Reason
from trunkline.store.contract import (
    LIMITED_LOGS,
    STATUS,
    Contents,
    Edit,
    IdempotencyKey,
    LogEntry,
    Recheck,
    Revision,
    StoredDocument,
    Write,
)
from trunkline.store.edits import (
    StoredText,
    TextChange,
    require_known_revision,
    require_store_revision,
    stored_change,
    text_changes,
)
from trunkline.store.json_object import JsonObject, decode, encode
from trunkline.store.log_search import fold, search_text
from trunkline.store.watch import Notifier, follow


@dataclass(frozen=True, slots=True)
class _Write:
    """A Write with JSON texts instead of objects."""

    revision: Revision
    at: float
    by: str
    why: str
    differences: tuple[TextChange, ...]

    def written(self, kind: str | None = None, key: str | None = None) -> Write:
        wanted = (d for d in self.differences if kind in (None, d.kind) and key in (None, d.key))
        changes = tuple(stored_change(difference, self.revision) for difference in wanted)
        return Write(self.revision, self.at, self.by, self.why, changes)


class MemoryStore:
    """Implements Store."""

    def __init__(self) -> None:
        self._documents: dict[tuple[str, str], StoredText] = {}
        self._writes: list[_Write] = []  # without a gap
        self._used: dict[str, tuple[str, _Write]] = {}  # key → digest of the request, and what it did
        self._log = MemoryLog()
        self._notifier = Notifier()

    @property
    def _first(self) -> Revision:
        return self._writes[0].revision if self._writes else 1

    @property
    def _last(self) -> Revision:
        return self._writes[-1].revision if self._writes else 0

    async def read(self, *kinds: str) -> Contents:
        """See Store.read."""
        self._refuse_if_closed()
        wanted = {key: stored for key, stored in self._documents.items() if not kinds or key[0] in kinds}
        return Contents(self._last, tuple(_stored(wanted)))

    async def read_at(self, revision: Revision) -> Contents:
        """See Store.read_at."""
        self._refuse_if_closed()
        require_known_revision(revision, self._first, self._last)
        earlier = takewhile(lambda write: write.revision <= revision, self._writes)
        touched = {d.document: write.revision for write in earlier for d in write.differences}
        documents = dict(self._documents)
        for write in reversed(self._after(revision)):
            for d in write.differences:
                documents.pop(d.document, None)
                if d.before is not None:
                    documents[d.document] = StoredText(d.before, touched.get(d.document, self._first - 1))
        return Contents(revision, tuple(_stored(documents)))

    async def revision(self) -> Revision:
        """See Store.revision."""
        self._refuse_if_closed()
        return self._last

    async def catch_up(self) -> Revision:
        """See Store.catch_up."""
        return await self.revision()

    async def first_revision(self) -> Revision:
        """See Store.first_revision."""
        self._refuse_if_closed()
        return self._first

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
        """See Store.write."""
        if idempotency_key and (first := await self.written_with(idempotency_key)):
            return first.revision
        self._refuse_if_closed()
        require_store_revision(expected, self._last)
        found = text_changes(edits, lambda kind, key: self._documents.get((kind, key)))
        write = _Write(self._last + bool(found), at, by, why, found)
        if idempotency_key:
            self._used[idempotency_key.value] = (idempotency_key.digest, write)
        if found:
            self._make(write)
            self._notifier.notify()
        return self._last

    def _make(self, write: _Write) -> None:
        for d in write.differences:
            if d.after is None:
                del self._documents[d.document]
            else:
                self._documents[d.document] = StoredText(d.after, write.revision)
        self._writes.append(write)

    async def written_with(self, idempotency_key: IdempotencyKey) -> Write | None:
        """See Store.written_with."""
        self._refuse_if_closed()
        if idempotency_key.value not in self._used:
            return None
        digest, write = self._used[idempotency_key.value]
        idempotency_key.refuse_other(digest, write.revision)
        return write.written()

    def watch(self, after: Revision) -> AsyncIterator[Write]:
        """See Store.watch."""
        return follow(self._notifier, after, self._written_after)

    async def _written_after(self, revision: Revision) -> Sequence[Write]:
        return [write.written() for write in self._after(revision)[:100]]

    def _after(self, revision: Revision) -> Sequence[_Write]:
        return self._writes[max(revision - self._first + 1, 0) :]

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
        """See Store.history."""
        self._refuse_if_closed()
        wanted = (
            write.written(kind, key)
            for write in reversed(self._writes)
            if (before is None or write.revision < before)
            and (after is None or after < write.revision)
            and (since is None or since <= write.at)
            and (until is None or write.at <= until)
            and by in (None, write.by)
            and write.by.endswith(by_ending or "")
            and write.by != not_by
        )
        wanted = (replace(one, changes=tuple(c for c in one.changes if c.kind != not_kind)) for one in wanted)
        if contains is not None:
            text = contains.lower()
            wanted = (replace(one, changes=tuple(c for c in one.changes if text in c.key.lower())) for one in wanted)
        found = (_with_first(written, changes) for written in wanted if written.changes)
        return tuple(islice(found, max(limit, 0)))

    async def prune_history(self, before: float) -> None:
        """See Store.prune_history."""
        self._refuse_if_closed()
        newer = next((index for index, write in enumerate(self._writes) if write.at >= before), len(self._writes))
        del self._writes[: max(newer - 1, 0)]
        self._used = {value: use for value, use in self._used.items() if use[1].at >= before}

    async def record(self, entries: Sequence[LogEntry]) -> tuple[int, ...]:
        """See Store.record."""
        self._refuse_if_closed()
        return self._log.record(entries)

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
        """See Store.read_log."""
        self._refuse_if_closed()
        return self._log.read_log(log, kind, key, since, until, contains, limit, before)

    async def last_per_subject(self, log: str, *, until: float | None = None) -> tuple[LogEntry, ...]:
        """See Store.last_per_subject."""
        self._refuse_if_closed()
        return self._log.last_per_subject(log, until)

    async def prune(self, log: str, before: float) -> None:
        """See Store.prune."""
        self._refuse_if_closed()
        self._log.prune(log, before)

    async def limit_logs(self, max_bytes: int) -> None:
        """See Store.limit_logs."""
        self._refuse_if_closed()
        self._log.limit(max_bytes)

    def cause_of_delay(self) -> Reason:
        return Reason("store_busy")

    async def check(self) -> None:
        """See Store.check."""
        self._refuse_if_closed()

    async def close(self) -> None:
        """See Store.close."""
        self._notifier.close()

    def _refuse_if_closed(self) -> None:
        if self._notifier.closed:
            raise StoreUnreadable("the store is closed")


def _stored(documents: Mapping[tuple[str, str], StoredText]) -> Iterator[StoredDocument]:
    for (kind, key), stored in sorted(documents.items(), key=lambda item: item[0]):
        yield StoredDocument(kind, key, JsonObject(stored.text, (kind, key)), stored.revision)


@dataclass(frozen=True, slots=True)
class _Kept:
    """A LogEntry with JSON text instead of an object, and its search text; the number is the key."""

    log: str
    at: float
    kind: str
    key: str
    text: str
    words: str

    @property
    def subject(self) -> tuple[str, str]:
        return self.kind, self.key


class MemoryLog:
    """The methods of Store for logs."""

    def __init__(self) -> None:
        self._numbers = count(1)
        self._kept: dict[int, _Kept] = {}

    def record(self, entries: Sequence[LogEntry]) -> tuple[int, ...]:
        """See Store.record."""
        new = [_Kept(one.log, one.at, one.kind, one.key, encode(one.body), search_text(one)) for one in entries]
        numbered = {next(self._numbers): one for one in new}
        self._kept.update(numbered)
        return tuple(numbered)

    def read_log(
        self,
        log: str,
        kind: str | None,
        key: str | None,
        since: float | None,
        until: float | None,
        contains: str | None,
        limit: int,
        before: int | None,
    ) -> tuple[LogEntry, ...]:
        """See Store.read_log."""
        sought = fold(contains or "")

        def wanted() -> Iterator[int]:
            for number in reversed(self._kept):
                one = self._kept[number]
                named = one.log == log and kind in (None, one.kind) and key in (None, one.key) and sought in one.words
                timely = (since is None or since <= one.at) and (until is None or one.at <= until)
                if named and timely and (before is None or number < before):
                    yield number

        return tuple(map(self._entry, islice(wanted(), max(limit, 0))))

    def last_per_subject(self, log: str, until: float | None) -> tuple[LogEntry, ...]:
        """See Store.last_per_subject."""
        last = self._last(log, [n for n, one in self._kept.items() if until is None or one.at <= until])
        return tuple(self._entry(number) for _, number in sorted(last.items()))

    def prune(self, log: str, before: float) -> None:
        """See Store.prune."""
        entries = (item for item in self._kept.items() if item[1].log == log)
        oldest = takewhile(lambda item: not before <= item[1].at <= time.time(), entries)
        self._drop(log, [number for number, one in oldest if one.at < before])

    def limit(self, most: int) -> None:
        """See Store.limit_logs."""
        size = 0
        old = {log: list[int]() for log in LIMITED_LOGS}
        for number, one in reversed(self._kept.items()):
            size += len(one.text) + len(one.words)
            if size > most and one.log in old:
                old[one.log].append(number)
        for log, numbers in old.items():
            self._drop(log, numbers[::-1])

    def _drop(self, log: str, old: Sequence[int]) -> None:
        stays = self._last(log, old).values() if log == STATUS else ()
        for number in set(old).difference(stays):
            del self._kept[number]

    def _last(self, log: str, numbers: Sequence[int]) -> dict[tuple[str, str], int]:
        """The last of these entries for each subject."""
        return {self._kept[number].subject: number for number in numbers if self._kept[number].log == log}

    def _entry(self, number: int) -> LogEntry:
        one = self._kept[number]
        return LogEntry(one.log, one.at, one.kind, one.key, decode(one.text, f"entry {number}"), number)


def _with_first(write: Write, changes: int | None) -> Write:
    first = write.changes[:changes]
    return replace(write, changes=first, left_out=write.left_out + len(write.changes) - len(first))
