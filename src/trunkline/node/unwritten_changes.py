"""The changes that a node has made while its store could not be written, such as overrides."""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from dataclasses import dataclass, replace

from trunkline.documents.config import Config, Key
from trunkline.documents.document import Document
from trunkline.runtime.logs import log
from trunkline.store.contract import Contents, Edit, Revision, StoredDocument
from trunkline.store.document_codec import edit_of

MAX_SUPERSEDED_CHANGES = 10
"""While the store cannot be written, at most this many earlier changes of each document are remembered."""


@dataclass(frozen=True, slots=True)
class UnwrittenChange:
    """A change that is in effect on this node but not yet in the store.

    `document` is None for a deletion. `replaces` is the revision at which the replaced document was written.
    `superseded` has this node's earlier unwritten versions of the document. One of them may still reach the store, for
    example through a request that timed out.
    """

    document: Document | None
    replaces: Revision
    superseded: tuple[Document | None, ...] = ()

    def edit(self, key: Key) -> Edit:
        """The edit for the store. The store refuses it if the document was written after the revision `replaces`."""
        return edit_of(self.document, self.replaces) if self.document else Edit(*key, None, self.replaces)

    def may_have_written(self, stored: StoredDocument | None) -> bool:
        """Whether the stored document is the result of this change, or of a superseded change."""
        stored_body = stored.body if stored else None
        bodies = [edit_of(document).body if document else None for document in (self.document, *self.superseded)]
        return stored_body in bodies


class UnwrittenChanges:
    """Keeps the last change of each document, until it is stored or others have written that document."""

    def __init__(self) -> None:
        self.by_key: dict[Key, UnwrittenChange] = {}

    def add(self, put: Iterable[Document], deleted: Iterable[Key], revisions: Mapping[Key, Revision]) -> None:
        """Notes new changes. `revisions` has the revision at which each present document was written."""
        changes: dict[Key, Document | None] = {(document.kind, document.key): document for document in put}
        changes.update(dict.fromkeys(deleted))
        for key, document in changes.items():
            if earlier := self.by_key.get(key):
                superseded = (earlier.document, *earlier.superseded)[:MAX_SUPERSEDED_CHANGES]
                self.by_key[key] = UnwrittenChange(document, earlier.replaces, superseded)
            else:
                self.by_key[key] = UnwrittenChange(document, revisions.get(key, 0))

    def applied_to(self, config: Config) -> Config:
        """The documents of `config` with these changes."""
        put = [change.document for change in self.by_key.values() if change.document]
        deleted = [key for key, change in self.by_key.items() if change.document is None]
        return config.changed(put, deleted, config.revision) if put or deleted else config

    def drop_written(self, written: Mapping[Key, UnwrittenChange], contents: Contents) -> None:
        """Drops the changes that are stored now. A change made during the write stays, and is written next."""
        revisions = {(document.kind, document.key): document.revision for document in contents.documents}
        for key in written.keys() & self.by_key.keys():
            change = self.by_key[key]
            if change is written[key]:
                del self.by_key[key]
            else:
                self.by_key[key] = replace(change, replaces=revisions.get(key, 0))

    def drop_outdated(self, contents: Contents) -> None:
        """Drops changes to documents that others have written since: what is in the store takes precedence."""
        if not self.by_key:
            return
        stored = {(document.kind, document.key): document for document in contents.documents}
        current: dict[Key, UnwrittenChange] = {}
        for key, change in self.by_key.items():
            present = stored.get(key)
            revision = present.revision if present else 0
            if revision == change.replaces or change.may_have_written(present):
                current[key] = replace(change, replaces=revision)
            else:
                kind, name = key
                log.warning(f"dropped a change of {kind} {name} made without the store: others have changed it since")
        self.by_key = current
