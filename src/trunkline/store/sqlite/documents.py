"""The current documents in a SQLite store. All functions run in the store's thread."""

import sqlite3
from collections.abc import Iterable, Mapping, Sequence
from pathlib import Path

from trunkline.store.contract import Edit, Revision, StoredDocument
from trunkline.store.edits import StoredText, TextChange, text_changes
from trunkline.store.json_object import JsonObject, encode
from trunkline.store.sqlite.parts import NO_PARTS, StoredParts, read_parts, write_parts
from trunkline.store.sqlite.tables import delete_documents, find_documents, insert
from trunkline.store.text_diff import TextDiff, diff_of_ranges
from trunkline.store.text_parts import changed_ranges, cut, is_large, parts_after

Key = tuple[str, str]
"""The kind and the key of a document."""

MAX_CACHED_DOCUMENTS = 4
"""The number of large documents whose parts stay in memory for the next write."""

_UPDATE_ON_CONFLICT = """ON CONFLICT (kind, key)
DO UPDATE SET body = excluded.body, revision = excluded.revision, parts = excluded.parts"""
"""Makes an INSERT update an existing row. Unlike INSERT OR REPLACE, it writes only the pages that differ."""


class Documents:
    """Reads and writes the tables `documents` and `document_parts`."""

    def __init__(self, connection: sqlite3.Connection, path: Path) -> None:
        self._connection = connection
        self._path = path
        self._cache: dict[Key, StoredParts] = {}

    def clear_cache(self) -> None:
        """Empties the cache. Call this when a transaction has failed, because the cache may contain its changes."""
        self._cache.clear()

    def read(self, kinds: Sequence[str] = ()) -> tuple[StoredDocument, ...]:
        """All documents, or only those of some kinds, ordered by kind and key."""
        where = f"WHERE kind IN ({', '.join('?' * len(kinds))})" if kinds else ""
        return self._select(where, kinds)

    def unchanged_since(self, revision: Revision) -> tuple[StoredDocument, ...]:
        """The documents that were last changed at that revision or earlier."""
        return self._select("WHERE revision <= ?", [revision])

    def text_of(self, kind: str, key: str) -> str | None:
        """The JSON text of a document; None if it does not exist."""
        stored = self._stored_texts([(kind, key)]).get((kind, key))
        return stored.text if stored else None

    def changes_by(self, edits: Sequence[Edit]) -> Sequence[TextChange]:
        """What these edits would change. Raises Conflict if a document is not at the revision that its edit expects."""
        stored = self._stored_texts([(edit.kind, edit.key) for edit in edits])
        return text_changes(edits, lambda kind, key: stored.get((kind, key)))

    def apply(self, changes: Sequence[TextChange], revision: Revision) -> Mapping[Key, TextDiff]:
        """Writes the changes. Must be called inside a transaction.

        Returns a TextDiff for each large document of which only a small part has changed.
        """
        diffs: dict[Key, TextDiff] = {}
        rows = []
        for change in changes:
            body = change.after
            id_list = None
            if is_large(change.after):
                parts, diff = self._write_large(change.document, change.after)
                body = None
                id_list = parts.id_list
                if diff:
                    diffs[change.document] = diff
            elif is_large(change.before):  # the document is small or deleted now, so its parts are removed
                write_parts(self._connection, texts=(), old=self._take_parts(change.document))
            if change.after is not None:
                rows.append((change.kind, change.key, body, revision, id_list))
        insert(self._connection, "documents", rows, _UPDATE_ON_CONFLICT)
        delete_documents(self._connection, (change.document for change in changes if change.after is None))
        return diffs

    def replace_all(self, documents: Iterable[StoredDocument]) -> None:
        """Replaces all documents. Must be called inside a transaction."""
        self.clear_cache()
        self._connection.execute("DELETE FROM documents")
        self._connection.execute("DELETE FROM document_parts")
        insert(self._connection, "documents", [self._new_row(document) for document in documents])

    def _new_row(self, document: StoredDocument) -> Sequence[object]:
        """The row for the table `documents`. Writes the parts of a large document."""
        text = encode(document.body)
        if not is_large(text):
            return document.kind, document.key, text, document.revision, None
        parts = write_parts(self._connection, cut(text))
        return document.kind, document.key, None, document.revision, parts.id_list

    def _select(self, where: str, values: Sequence[object]) -> tuple[StoredDocument, ...]:
        documents = []
        rows = self._connection.execute(f"SELECT * FROM documents {where} ORDER BY kind, key", values)
        for kind, key, text, revision, id_list in rows:
            if id_list is not None:
                text = "".join(self._read_parts((kind, key), id_list).texts)
            body = JsonObject(text, (kind, key, "in", self._path))
            documents.append(StoredDocument(kind, key, body, revision))
        return tuple(documents)

    def _stored_texts(self, keys: Sequence[Key]) -> Mapping[Key, StoredText]:
        """The stored texts of these documents, omitting those that do not exist. Also caches large documents."""
        texts: dict[Key, StoredText] = {}
        for kind, key, text, revision, id_list in find_documents(self._connection, keys):
            if id_list is not None:
                parts = self._read_parts((kind, key), id_list)
                self._add_to_cache((kind, key), parts)
                text = "".join(parts.texts)
            texts[kind, key] = StoredText(text, revision)
        return texts

    def _write_large(self, key: Key, text: str) -> tuple[StoredParts, TextDiff | None]:
        """Writes the changed parts of a large document. Returns all parts of the document, and the difference from
        its old text. The difference is None if much has changed."""
        old = self._take_parts(key)
        ranges = list(changed_ranges(old.texts, text))
        parts = write_parts(self._connection, parts_after(old.texts, ranges), old)
        self._add_to_cache(key, parts)
        return parts, diff_of_ranges(old.texts, ranges, text)

    def _take_parts(self, key: Key) -> StoredParts:
        """Returns the current parts of a document, and removes them from the cache.

        A small or missing document has no parts.
        """
        row = self._connection.execute("SELECT parts FROM documents WHERE kind = ? AND key = ?", key).fetchone()
        (id_list,) = row or (None,)
        parts = NO_PARTS if id_list is None else self._read_parts(key, id_list)
        self._cache.pop(key, None)
        return parts

    def _read_parts(self, key: Key, id_list: str) -> StoredParts:
        if key in self._cache:
            return self._cache[key]
        return read_parts(self._connection, id_list, (*key, "in", self._path))

    def _add_to_cache(self, key: Key, parts: StoredParts) -> None:
        self._cache[key] = parts
        if len(self._cache) > MAX_CACHED_DOCUMENTS:
            oldest = next(iter(self._cache))
            del self._cache[oldest]
