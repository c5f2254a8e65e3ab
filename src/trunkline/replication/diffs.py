"""Sends a small change of a large object as a diff of its JSON text: a zone may have 200,000 record sets.

The receiver applies the diff to its own text, and compares a digest of the result with the sender's digest. If they
differ, it gets the whole object instead. The functions take some milliseconds for each megabyte, so call them in a
thread.
"""

import hashlib
from collections.abc import Container, Iterable, Mapping
from dataclasses import replace

from trunkline.documents.config import Key
from trunkline.errors import EntryUnreadable, TrunklineError
from trunkline.reasons.reason import Reason
from trunkline.replication.source import (
    DiffChange,
    DiffEdit,
    DiffRequest,
    DiffWrite,
    SentWrite,
    WriteRequest,
    digest_of,
)
from trunkline.store.contract import Body, Edit, StoredChange, Write
from trunkline.store.json_object import JsonObject, encode
from trunkline.store.sqlite.store import SqliteStore
from trunkline.store.text_diff import Replacement, apply_diff, diff_between, diff_of
from trunkline.store.text_parts import is_large

Texts = Mapping[Key, str]
"""The JSON texts of objects, by kind and key."""


class DiffMismatch(TrunklineError):
    """A diff was made from another version of the object than the receiver has."""


def with_diffs(write: Write) -> SentWrite:
    """Replaces each small change of a large object with a diff. A write without such changes is returned as it is."""
    changes = tuple(map(_change_as_diff, write.changes))
    if not any(isinstance(change, DiffChange) for change in changes):
        return write
    return DiffWrite(write.revision, write.at, write.by, write.why, changes, digest_of(write))


def _change_as_diff(change: StoredChange) -> StoredChange | DiffChange:
    diff = diff_of(change) or diff_between(_text_of(change.before), _text_of(change.after))
    return DiffChange(change.kind, change.key, diff) if diff else change


def apply_diffs(write: DiffWrite, texts_before: Texts) -> Write:
    """Turns a write with diffs into a write with whole objects, by applying the diffs to `texts_before`: the texts of
    the objects before the write. Raises DiffMismatch."""
    changes = []
    for change in write.changes:
        if isinstance(change, DiffChange):
            before = texts_before.get((change.kind, change.key), "{}")
            after = _patched(before, change.diff)
            changes.append(StoredChange(change.kind, change.key, JsonObject(before), after))
        else:
            changes.append(change)
    return _verified(write, changes)


def undo_diffs(write: DiffWrite, later_texts: Texts) -> Write:
    """Turns a write with diffs into a write with whole objects, by undoing the diffs on `later_texts`: the texts of the
    objects after the write. Raises DiffMismatch."""
    changes = []
    for change in write.changes:
        if isinstance(change, DiffChange):
            after = later_texts.get((change.kind, change.key), "{}")
            inverse = [Replacement(step.at, before=step.after, after=step.before) for step in reversed(change.diff)]
            before = _patched(after, inverse)
            changes.append(StoredChange(change.kind, change.key, before, JsonObject(after)))
        else:
            changes.append(change)
    return _verified(write, changes)


def texts_after(write: SentWrite, texts_before: Texts, keys: Container[Key]) -> Texts:
    """The texts of the objects with these `keys` after a write, computed from their texts before. Raises
    DiffMismatch."""
    texts = dict(texts_before)
    for change in write.changes:
        key = (change.kind, change.key)
        if key not in keys:
            continue
        if isinstance(change, DiffChange):
            texts[key] = _patched(texts.get(key, "{}"), change.diff).text
        elif change.after is not None:
            texts[key] = encode(change.after)
    return texts


def _verified(sent: DiffWrite, changes: Iterable[StoredChange]) -> Write:
    write = Write(sent.revision, sent.at, sent.by, sent.why, tuple(changes))
    if digest_of(write) != sent.digest:
        raise DiffMismatch(Reason("diff_wrong_digest"))
    return write


def request_with_diffs(request: WriteRequest, texts: Texts) -> DiffRequest | None:
    """Replaces each small edit of a large object with a diff from its stored text in `texts`. Returns None if the
    request has no such edit."""
    edits: list[Edit | DiffEdit] = []
    for edit in request.edits:
        text = _text_of(edit.body)
        diff = diff_between(texts.get((edit.kind, edit.key)), text)
        if text and diff:
            edits.append(DiffEdit(edit.kind, edit.key, diff, _text_digest(text), edit.expected))
        else:
            edits.append(edit)
    if not any(isinstance(edit, DiffEdit) for edit in edits):
        return None
    return DiffRequest(replace(request, edits=()), tuple(edits))


def whole_request(sent: DiffRequest, texts: Texts) -> WriteRequest:
    """Applies the diffs of a request to the stored `texts`, which gives a request with whole objects. Raises
    DiffMismatch."""
    edits = []
    for edit in sent.edits_with_diffs:
        if isinstance(edit, DiffEdit):
            body = _patched(texts.get((edit.kind, edit.key), "{}"), edit.diff)
            if _text_digest(body.text) != edit.digest:
                raise DiffMismatch(Reason("diff_wrong_digest"))
            edits.append(Edit(edit.kind, edit.key, body, edit.expected))
        else:
            edits.append(edit)
    return replace(sent.request, edits=tuple(edits))


def diffed_keys(entries: Iterable[StoredChange | DiffChange | Edit | DiffEdit]) -> list[Key]:
    """The kinds and keys of the objects that are sent as diffs."""
    return [(entry.kind, entry.key) for entry in entries if isinstance(entry, DiffChange | DiffEdit)]


def large_keys(edits: Iterable[Edit]) -> list[Key]:
    """The kinds and keys of the objects that are large after these edits."""
    return [(edit.kind, edit.key) for edit in edits if is_large(_text_of(edit.body))]


async def stored_texts(store: SqliteStore, keys: Iterable[Key]) -> Texts:
    """The present texts of these objects. Objects that do not exist are left out."""
    texts = {}
    for kind, key in keys:
        text = await store.text_of(kind, key)
        if text is not None:
            texts[kind, key] = text
    return texts


def _patched(text: str, diff: Iterable[Replacement]) -> JsonObject:
    try:
        return JsonObject(apply_diff(text, diff))
    except EntryUnreadable:
        raise DiffMismatch(Reason("diff_does_not_fit")) from None


def _text_of(body: Body | None) -> str | None:
    return None if body is None else encode(body)


def _text_digest(text: str) -> str:
    return hashlib.sha256(text.encode()).hexdigest()
