"""Works out what a write changes, and checks its conditions."""

from collections.abc import Callable, Sequence
from typing import NamedTuple

from trunkline.errors import Conflict, NotFound
from trunkline.reasons.reason import Reason
from trunkline.store.contract import Edit, Revision, StoredChange
from trunkline.store.json_object import JsonObject, encode


class StoredText(NamedTuple):
    """A document's JSON text, and the revision of its last change."""

    text: str
    revision: Revision


class TextChange(NamedTuple):
    """A StoredChange with JSON texts instead of objects."""

    kind: str
    key: str
    before: str | None
    after: str | None

    @property
    def document(self) -> tuple[str, str]:
        """The kind and the key of the document."""
        return self.kind, self.key


def text_changes(edits: Sequence[Edit], stored_text: Callable[[str, str], StoredText | None]) -> tuple[TextChange, ...]:
    """The changes that these edits make, in their order; edits without an effect are left out.

    Raises Conflict if a document is not at the revision that its edit expects, ValueError for two edits of the same
    document.
    """
    require_distinct(edits)
    changes = []
    for edit in edits:
        stored = stored_text(edit.kind, edit.key)
        require_document_revision(edit, stored.revision if stored else 0)
        before = stored.text if stored else None
        after = None if edit.body is None else encode(edit.body)
        if before != after:
            changes.append(TextChange(edit.kind, edit.key, before, after))
    return tuple(changes)


def require_distinct(edits: Sequence[Edit]) -> None:
    """Raises ValueError for two edits of the same document: it would be unclear which to apply."""
    if len({(edit.kind, edit.key) for edit in edits}) < len(edits):
        raise ValueError("two edits in one write name the same object")


def require_document_revision(edit: Edit, current_revision: Revision) -> None:
    """Raises Conflict if the document is not at the revision that the edit expects; 0 means that it does not exist."""
    if edit.expected is None or edit.expected == current_revision:
        return
    document = Reason("document", kind=edit.kind, name=edit.key)
    if edit.expected == 0:
        raise Conflict(Reason("document_exists", document=document, revision=current_revision))
    if current_revision == 0:
        raise Conflict(Reason("document_deleted", document=document, expected=edit.expected))
    raise Conflict(Reason("document_changed", document=document, revision=current_revision, expected=edit.expected))


def require_store_revision(expected: Revision | None, current_revision: Revision) -> None:
    """Raises Conflict if the store is not at the revision that the write expects."""
    if expected is not None and expected != current_revision:
        raise Conflict(Reason("store_changed", revision=current_revision, expected=expected))


def require_known_revision(revision: Revision, first: Revision, last: Revision) -> None:
    """Raises NotFound unless the documents at that revision can be rebuilt from the history.

    Rebuilding needs all writes after the revision. The history has the writes from revision `first` to `last`.
    """
    if revision > last:
        raise NotFound(Reason("revision_not_yet", revision=revision, last=last))
    if revision < 0:
        raise NotFound(Reason("revision_negative", revision=revision))
    if revision < first - 1:
        raise NotFound(Reason("revision_forgotten", revision=revision, first=first))


def stored_change(change: TextChange, revision: Revision) -> StoredChange:
    """Converts a TextChange to a StoredChange. `revision` is used only in the error for a text that cannot be read."""
    source = (change.kind, change.key, "in the history at revision", revision)
    before = None if change.before is None else JsonObject(change.before, source)
    after = None if change.after is None else JsonObject(change.after, source)
    return StoredChange(change.kind, change.key, before, after)
