"""Keeps small changes as diffs in the table `changes`, and computes the whole texts from them.

Diffs are undone on a later whole text. After a run of diffs the history keeps such a text, compressed, so that reading
an old change costs no more than reading a recent one. Everything runs in the store's thread.
"""

import sqlite3
import zlib
from collections.abc import Mapping
from itertools import takewhile

from trunkline.errors import EntryUnreadable
from trunkline.reasons.reason import Reason
from trunkline.store.contract import Revision, StoredChange
from trunkline.store.edits import TextChange, stored_change
from trunkline.store.json_object import JsonObject, Source, describe
from trunkline.store.sqlite.documents import Documents, Key
from trunkline.store.text_diff import EarlierObject, TextDiff, decode_diff, encode_diff, short_diff_between
from trunkline.store.text_parts import is_large

MIN_DIFFED_LENGTH = 500
"""A shorter text is always kept whole. That takes little space too, and one write may have very many such texts."""

MIN_RUN = 100
"""The number of diffs between two whole texts, unless the text is long."""

CHARACTERS_PER_DIFF = 2000
"""A long text is kept whole after one diff for each so many of its characters."""


class StoredDiffs:
    """Decides how a change is stored, and reads the changes that are stored as diffs."""

    def __init__(self, connection: sqlite3.Connection, documents: Documents) -> None:
        self._connection = connection
        self._documents = documents
        self._runs: dict[tuple[Key, bool], int] = {}
        """How many diffs without a whole text a document has at the newest end of its history (True), or at the oldest.
        A wrong number only moves the next whole text."""

    def columns(
        self, change: TextChange, diff: TextDiff | None, *, is_newest: bool
    ) -> tuple[str | None, str | bytes | None, str | None]:
        """The values of `before`, `after` and `diff` for a change that is added at one end of the history."""
        if change.before is None or change.after is None:
            return change.before, change.after, None
        if len(change.after) >= MIN_DIFFED_LENGTH and not (is_large(change.before) and is_large(change.after)):
            diff = short_diff_between(change.before, change.after)
        if diff is None:
            return change.before, change.after, None
        end = change.document, is_newest
        run = self._runs[end] if end in self._runs else self._count_run(change.document, is_newest=is_newest)
        if run < max(MIN_RUN, len(change.after) // CHARACTERS_PER_DIFF):
            self._runs[end] = run + 1
            return None, None, encode_diff(diff)
        self._runs[end] = 0
        return None, zlib.compress(change.after.encode(), level=1), encode_diff(diff)

    def _count_run(self, document: Key, *, is_newest: bool) -> int:
        query = f"""SELECT after IS NULL AND diff IS NOT NULL FROM changes WHERE kind = ? AND key = ?
        ORDER BY revision {"DESC" if is_newest else "ASC"}"""
        are_only_diffs = (is_only_diff for (is_only_diff,) in self._connection.execute(query, document))
        return sum(takewhile(bool, are_only_diffs))

    def changes_from(self, kind: str, key: str, first: Revision) -> Mapping[Revision, StoredChange]:
        """The changes of a document from revision `first` on, up to the next one that has a whole text."""
        source = (kind, key, "in the history")
        query = """SELECT revision, before, after, diff FROM changes WHERE key = ? AND kind = ? AND revision >= ?
        ORDER BY revision"""
        diffs: dict[Revision, TextDiff] = {}
        for revision, before, after, diff in self._connection.execute(query, (key, kind, first)):
            if diff is None:
                whole_change = stored_change(TextChange(kind, key, before, after), revision)
                return {**_undone(kind, key, before, diffs, source), revision: whole_change}
            diffs[revision] = decode_diff(diff, source)
            if after is not None:
                return _undone(kind, key, _decompressed(after, source), diffs, source)
        return _undone(kind, key, self._documents.text_of(kind, key), diffs, source) if diffs else {}


def _undone(
    kind: str, key: str, last_text: str | None, diffs: Mapping[Revision, TextDiff], source: Source
) -> dict[Revision, StoredChange]:
    """The changes of these diffs, which lead to `last_text`. Large texts are computed only when they are read."""
    text = last_text or "{}"
    pending: list[TextDiff] = []  # newest first; undoing them on `text` gives the earlier versions
    after = JsonObject(text, source)
    changes = {}
    for revision, diff in reversed(list(diffs.items())):
        pending.append(diff)
        before: JsonObject = EarlierObject(later_text=text, diffs=pending, count=len(pending), source=source)
        if not is_large(text):
            text = before.text
            pending = []
            before = JsonObject(text, source)
        changes[revision] = StoredChange(kind, key, before, after)
        after = before
    return changes


def _decompressed(compressed: bytes, source: Source) -> str:
    try:
        return zlib.decompress(compressed).decode()
    except (zlib.error, TypeError, ValueError) as error:
        raise EntryUnreadable(Reason("stored_change_unreadable", source=describe(source), error=str(error))) from error
