"""The history in a SQLite store: add, search and prune writes, and read past revisions.

Everything runs in the store's thread.
"""

import sqlite3
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import replace
from itertools import groupby, islice
from operator import attrgetter
from typing import NamedTuple

from trunkline.store.contract import Contents, Revision, StoredChange, StoredDocument, Write
from trunkline.store.edits import TextChange, require_known_revision, stored_change
from trunkline.store.json_object import JsonObject, encode
from trunkline.store.sqlite.diffs import StoredDiffs
from trunkline.store.sqlite.documents import Documents, Key
from trunkline.store.sqlite.tables import Conditions, all_of, insert, without_unset
from trunkline.store.text_diff import EarlierObject, TextDiff, diff_between

MAX_WRITES_PER_READ = 100
"""The most writes that a watch reads at once."""

_CHANGED_SINCE = """
SELECT kind, key, before, diff IS NOT NULL, coalesce(
    (SELECT max(revision) FROM changes WHERE key = undone.key AND kind = undone.kind AND revision <= :revision), :floor
)
FROM (
    SELECT kind, key, before, diff, min(revision) FROM changes WHERE revision > :revision GROUP BY key, kind
) AS undone
WHERE before IS NOT NULL OR diff IS NOT NULL
"""
"""The query for the documents that existed at `:revision` and have changed since.

Its columns are:
1. and 2. the kind and the key
3. the text before the first change after `:revision`
4. whether that change is stored as a diff, in which case the text is NULL
5. the revision of the last change up to `:revision`, or `:floor` if that change was pruned

In the subquery, SQLite takes `before` and `diff` from the row that has `min(revision)`.
"""

_PRUNING_RANGE = """
SELECT coalesce(min(revision), 0), coalesce((SELECT min(revision) - 1 FROM writes WHERE at >= ?), max(revision), 0)
FROM writes
"""
"""The query for two revisions: the first write in the history, and the last write before a given time."""


class WriteInfo(NamedTuple):
    """The time, author and reason of a write."""

    at: float
    by: str
    reason: str


class _ChangeRow(NamedTuple):
    """A row of the table `changes`, joined with the row of its write in the table `writes`."""

    revision: Revision
    at: float
    by: str
    reason: str
    kind: str
    key: str
    before: str | None
    after: str | None
    is_diff: bool


def last_revision(connection: sqlite3.Connection) -> Revision:
    """The revision of the last write; 0 if there is none. Works in a store of any format."""
    (revision,) = connection.execute("SELECT coalesce(max(revision), 0) FROM writes").fetchone()
    return int(revision)


class History:
    """Reads and writes the tables `writes` and `changes`. Methods that write must be called inside a transaction."""

    def __init__(self, connection: sqlite3.Connection, documents: Documents) -> None:
        self._connection = connection
        self._documents = documents
        self._diffs = StoredDiffs(connection, documents)

    def first_revision(self) -> Revision:
        """See Store.first_revision."""
        (revision,) = self._connection.execute("SELECT coalesce(min(revision), 1) FROM writes").fetchone()
        return int(revision)

    def read_at(self, revision: Revision) -> Contents:
        """See Store.read_at."""
        first = self.first_revision()
        require_known_revision(revision, first, last_revision(self._connection))
        documents = list(self._documents.unchanged_since(revision))
        rows = self._connection.execute(_CHANGED_SINCE, {"revision": revision, "floor": first - 1})
        for kind, key, text, is_diff, last_change_revision in rows:
            if is_diff:
                text = self.text_at(kind, key, revision)
            documents.append(StoredDocument(kind, key, JsonObject(text, (kind, key)), last_change_revision))
        documents.sort(key=attrgetter("kind", "key"))
        return Contents(revision, tuple(documents))

    def text_at(self, kind: str, key: str, revision: Revision) -> str | None:
        """The JSON text of a document at a revision that the history reaches; None if it did not exist."""
        later_changes = self._diffs.changes_from(kind, key, revision + 1)
        if not later_changes:
            return self._documents.text_of(kind, key)
        body = later_changes[min(later_changes)].before
        return None if body is None else encode(body)

    def search(
        self, write_filter: Conditions, change_filter: Conditions, limit: int, max_changes: int | None
    ) -> tuple[Write, ...]:
        """The last matching writes, newest first, each with up to `max_changes` of its matching changes."""
        change_filter = without_unset(change_filter)
        conditions = change_filter | without_unset(write_filter)
        tables = "changes JOIN writes USING (revision)" if change_filter else "writes"
        matching = f"{tables} WHERE {all_of(conditions)}"
        revisions_query = f"SELECT DISTINCT revision FROM {matching} ORDER BY revision DESC LIMIT ?"
        values = [*conditions.values(), max(limit, 0)]
        if change_filter or max_changes is None:
            writes = self._read_writes(revisions_query, values, change_filter, max_changes)
        else:  # read only the first changes of each write; the others can be counted without reading them
            writes = self._read_writes(revisions_query, values, change_filter={"place < ?": max_changes})
            writes = [replace(write, left_out=self._count_changes(write) - len(write.changes)) for write in writes]
        return tuple(reversed(writes))

    def writes_after(self, revision: Revision) -> Sequence[Write]:
        """The next few writes after that revision, oldest first."""
        revisions_query = "SELECT revision FROM writes WHERE revision > ? ORDER BY revision LIMIT ?"
        return self._read_writes(revisions_query, [revision, MAX_WRITES_PER_READ], change_filter={})

    def write_at(self, revision: Revision) -> Write | None:
        """The write that made this revision; None if the history lacks it."""
        writes = self._read_writes(revisions_query="?", values=[revision], change_filter={})
        return writes[0] if writes else None

    def append(
        self, revision: Revision, info: WriteInfo, changes: Sequence[TextChange], diffs: Mapping[Key, TextDiff]
    ) -> Write:
        """Adds a write and returns it. For a document in `diffs`, the diff is stored instead of the old and the new
        text."""
        insert(self._connection, "writes", [(revision, *info)])
        rows = (
            self._row(revision, index, change, diffs.get(change.document), is_newest=True)
            for index, change in enumerate(changes)
        )
        insert(self._connection, "changes", rows)
        stored = [_stored_change(change, diffs.get(change.document), revision) for change in changes]
        return Write(revision, *info, tuple(stored))

    def prepend(self, writes: Sequence[Write]) -> None:
        """Adds older writes, ordered newest first. They are ignored if they do not directly precede the history."""
        if writes and writes[0].revision == self.first_revision() - 1:
            self._insert_copies(writes)

    def replace_all(self, last: Write) -> None:
        """Replaces the whole history with one write."""
        self._connection.execute("DELETE FROM changes")
        self._connection.execute("DELETE FROM writes")
        self._insert_copies([last])

    def prune(self, before: float, max_changes: int) -> bool:
        """One step of Store.prune_history: deletes about `max_changes` changes, and at least one write.

        Returns whether more writes are to be deleted.
        """
        first, first_to_keep = self._connection.execute(_PRUNING_RANGE, (before,)).fetchone()
        delete_below = first_to_keep
        query = "SELECT revision FROM changes ORDER BY revision LIMIT 1 OFFSET ?"
        if row := self._connection.execute(query, (max_changes,)).fetchone():
            (end_of_batch,) = row
            end_of_step = max(end_of_batch, first + 1)  # at least one write, however many changes it has
            delete_below = min(first_to_keep, end_of_step)
        self._connection.execute("DELETE FROM changes WHERE revision < ?", (delete_below,))
        self._connection.execute("DELETE FROM writes WHERE revision < ?", (delete_below,))
        return bool(delete_below < first_to_keep)

    def _insert_copies(self, writes: Sequence[Write]) -> None:
        """Adds writes that were made in another store."""
        insert(self._connection, "writes", ((write.revision, write.at, write.by, write.why) for write in writes))
        rows = (
            self._copied_row(write.revision, index, change)
            for write in writes
            for index, change in enumerate(write.changes)
        )
        insert(self._connection, "changes", rows)

    def _count_changes(self, write: Write) -> int:
        query = "SELECT max(place) FROM changes WHERE revision = ?"
        (last_index,) = self._connection.execute(query, (write.revision,)).fetchone()
        return int(last_index) + 1

    def _read_writes(
        self, revisions_query: str, values: Iterable[object], change_filter: Conditions, max_changes: int | None = None
    ) -> list[Write]:
        """The writes whose revisions the SQL query `revisions_query` selects with these `values`, oldest first.

        Each write has only the changes that match `change_filter`. Changes beyond `max_changes` are only counted.
        """
        query = f"""
        SELECT revision, at, by, why, kind, key, before, CASE WHEN diff IS NULL THEN after END, diff IS NOT NULL
        FROM writes JOIN changes USING (revision)
        WHERE revision IN ({revisions_query}) AND {all_of(change_filter)} ORDER BY revision, place"""
        rows = map(_ChangeRow._make, self._connection.execute(query, [*values, *change_filter.values()]))
        computed_changes: dict[Key, Mapping[Revision, StoredChange]] = {}

        def change_in(row: _ChangeRow) -> StoredChange:
            if not row.is_diff:
                return stored_change(TextChange(row.kind, row.key, row.before, row.after), row.revision)
            document = (row.kind, row.key)
            if row.revision not in computed_changes.get(document, ()):
                computed_changes[document] = self._diffs.changes_from(row.kind, row.key, row.revision)
            return computed_changes[document][row.revision]

        writes = []
        for (revision, at, by, reason), rows_of_write in groupby(rows, attrgetter("revision", "at", "by", "reason")):
            changes = tuple(map(change_in, islice(rows_of_write, max_changes)))
            left_out = sum(1 for _ in rows_of_write)  # noqa: B031  # the rows that islice did not consume
            writes.append(Write(revision, at, by, reason, changes, left_out))
        return writes

    def _row(
        self, revision: Revision, index: int, change: TextChange, diff: TextDiff | None, *, is_newest: bool
    ) -> Sequence[object]:
        """The row for the table `changes`. `diff` is that of a large document."""
        return revision, index, change.kind, change.key, *self._diffs.columns(change, diff, is_newest=is_newest)

    def _copied_row(self, revision: Revision, index: int, copied: StoredChange) -> Sequence[object]:
        before = None if copied.before is None else encode(copied.before)
        after = None if copied.after is None else encode(copied.after)
        change = TextChange(copied.kind, copied.key, before, after)
        return self._row(revision, index, change, diff_between(before, after), is_newest=False)


def _stored_change(change: TextChange, diff: TextDiff | None, revision: Revision) -> StoredChange:
    """Converts a change to a StoredChange. With a `diff`, its old text is computed on demand, which saves memory."""
    stored = stored_change(change, revision)
    if diff is None or change.after is None:
        return stored
    before = EarlierObject(later_text=change.after, diffs=[diff], count=1, source=change.document)
    return replace(stored, before=before)
