"""The present documents in a SQLite store, and what a write changes. Everything runs in the store's thread."""

from __future__ import annotations

import sqlite3
from collections.abc import Iterable, Sequence
from dataclasses import replace
from pathlib import Path

from trunkline.store.contract import Edit, Revision, StoredChange, StoredDocument
from trunkline.store.edits import Difference, StoredText, changed, differences
from trunkline.store.json_object import JsonObject
from trunkline.store.large_texts import EarlierObject, LargeText, Replaced, entries_of, if_short, is_large, without_room
from trunkline.store.sqlite_tables import delete_documents, find_documents, insert

Key = tuple[str, str]

MAX_KNOWN = 4
"""Large documents whose texts are kept after a write, for the next one."""

_OR_UPDATE = "ON CONFLICT (kind, key) DO UPDATE SET body = excluded.body, revision = excluded.revision"
"""Unlike REPLACE, this writes only the pages that differ."""


class Documents:
    """Reads and writes the tables `documents` and `changes`."""

    def __init__(self, connection: sqlite3.Connection, path: Path) -> None:
        self._connection = connection
        self._path = path
        self._known: dict[Key, tuple[LargeText, Revision]] = {}

    def forget(self) -> None:
        """Called when a transaction has failed, or others have written."""
        self._known.clear()

    def read(self, kinds: Sequence[str]) -> tuple[StoredDocument, ...]:
        """All documents, or only those of some kinds."""
        only = f"WHERE kind IN ({', '.join('?' * len(kinds))})" if kinds else ""
        rows = self._connection.execute(
            f"SELECT kind, key, body, revision FROM documents {only} ORDER BY kind, key", kinds
        )
        return tuple(
            StoredDocument(kind, key, JsonObject(without_room(body), (kind, key, "in", self._path)), revision)
            for kind, key, body, revision in rows
        )

    def changes_by(self, edits: Sequence[Edit]) -> Sequence[Difference]:
        """What these edits change; Conflict if they do not fit the documents."""
        small = dict[Key, StoredText]()
        unknown = ((one.kind, one.key) for one in edits if (one.kind, one.key) not in self._known)
        for kind, key, text, revision in find_documents(self._connection, unknown):
            if is_large(text):
                self._known[kind, key] = LargeText(text), revision
            else:
                small[kind, key] = StoredText(text, revision)

        def stored(kind: str, key: str) -> StoredText | None:
            large, revision = self._known.get((kind, key), (None, 0))
            return StoredText(str(large), revision) if large else small.get((kind, key))

        return differences(edits, stored)

    def apply(self, found: Sequence[Difference], revision: Revision) -> tuple[StoredChange, ...]:
        """Writes these changes; inside a transaction."""
        replaced = {one.document: self._replaced_by(one, revision) for one in found if is_large(one.after)}
        entries = (
            (revision, place, one.kind, one.key, *entries_of(one.before, one.after, replaced.get(one.document)))
            for place, one in enumerate(found)
        )
        written = ((one.kind, one.key, self._stored(one), revision) for one in found if one.after is not None)
        insert(self._connection, "INSERT INTO changes", entries)
        insert(self._connection, "INSERT INTO documents", written, _OR_UPDATE)
        delete_documents(self._connection, (one.document for one in found if one.after is None))
        self._forget_most([one.document for one in found if one.document not in replaced])
        return tuple([_changed(one, replaced.get(one.document), revision) for one in found])

    def _replaced_by(self, change: Difference, revision: Revision) -> Sequence[Replaced] | None:
        """What a change of a large document replaces, which is known with the new text then."""
        known, _ = self._known.pop(change.document, (LargeText(), 0))
        self._known[change.document] = known, revision
        assert change.after
        return if_short(known.change(change.after), change.after)

    def _stored(self, written: Difference) -> str | None:
        return self._known[written.document][0].stored if is_large(written.after) else written.after

    def _forget_most(self, small: Iterable[Key]) -> None:
        """Forgets documents that are not large any more, and all but the last large ones."""
        for key in small:
            self._known.pop(key, None)
        while len(self._known) > MAX_KNOWN:
            del self._known[next(iter(self._known))]


def _changed(change: Difference, replaced: Sequence[Replaced] | None, revision: Revision) -> StoredChange:
    found = changed(change, revision)
    if replaced is None or change.after is None:
        return found
    return replace(found, before=EarlierObject(change.after, [replaced], 1, (change.kind, change.key)))
