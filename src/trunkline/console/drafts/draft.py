"""Drafts: changed documents that are not written yet. Also helpers that reorder the members of a document."""

from collections.abc import Mapping, Sequence
from contextlib import suppress
from dataclasses import dataclass, replace
from operator import attrgetter

from trunkline.client import Json
from trunkline.console.console_state import ConsoleState, DocumentId, stored_document
from trunkline.documents.access_domain import AccessDomain
from trunkline.documents.document import Document
from trunkline.documents.editing.merge import Merge, merge
from trunkline.documents.field_change import FieldChange
from trunkline.documents.kinds import KINDS
from trunkline.documents.pool import Address, Pool
from trunkline.documents.reading.read import read_document
from trunkline.results.documents import Renaming

REFERENCES = {"access_domain": ("pools", "pool"), "pool": ("addresses", "address"), "address": ("monitors", "monitor")}
"""Kind → (the field that lists its references, the kind of its members).

In each reference, the field that holds the member's name is named after the member's kind, such as `pool`."""

USER_KINDS = {member: kind for kind, (_, member) in REFERENCES.items()}
"""Kind → kind of the documents that refer to it."""


@dataclass(frozen=True, slots=True)
class DocumentEdit:
    """A document before the change (None for a new one) and after it."""

    before: Document | None
    after: Document

    @property
    def fields(self) -> tuple[str, ...]:
        """Names of the changed top-level fields."""
        return changed_fields(values_of(self.before), values_of(self.after))

    def merged_with(self, current: Document | None) -> Merge:
        """This change together with those that have led to `current`, another version of the document."""
        return merge(self.before, self.after, current)


@dataclass(frozen=True, slots=True)
class Draft:
    """Documents that are written in one transaction, by kind and key."""

    changes: Mapping[DocumentId, DocumentEdit] = frozendict()

    def __or__(self, other: Draft) -> Draft:
        return Draft({**self.changes, **other.changes})

    def document(self, state: ConsoleState, id: DocumentId) -> Document | None:
        """The document as it is in the draft, or otherwise on the node; None if neither has it."""
        return self.changes[id].after if id in self.changes else state.documents.get(id)

    def original(self, state: ConsoleState, id: DocumentId) -> Document | None:
        """The version that a change of this document is based on: the original that the draft already has for it, or
        otherwise the node's current version."""
        return self.changes[id].before if id in self.changes else state.documents.get(id)

    def with_document(self, state: ConsoleState, document: Document) -> Draft:
        """This draft with a changed document. A document that equals its original is left out."""
        return self.with_change(DocumentEdit(self.original(state, DocumentId.of(document)), document))

    def with_change(self, change: DocumentEdit) -> Draft:
        """This draft with a change whose original was read earlier. If no field differs, the document is dropped."""
        id = DocumentId.of(change.after)
        if not change.fields:
            return self.without(id)
        return self | Draft({id: change})

    def with_merged_change(self, change: DocumentEdit, earlier: Draft) -> Draft:
        """Like `with_change`, for a change that was made on an `earlier` version of this draft. What has been drafted
        since stays, unless it is in the same field."""
        id = DocumentId.of(change.after)
        if id not in self.changes:
            return self.with_change(change)
        base = earlier.changes[id].after if id in earlier.changes else change.before
        merged = merge(base, change.after, self.changes[id].after).mine
        return self.with_change(replace(change, after=merged or change.after))

    def without(self, *ids: DocumentId) -> Draft:
        """This draft without the changes of these documents."""
        return Draft({id: change for id, change in self.changes.items() if id not in ids})

    def applied_to(self, state: ConsoleState) -> ConsoleState:
        """The state with the documents of the draft; the status rows stay as they are."""
        drafted = {id: change.after for id, change in self.changes.items()}
        return replace(state, documents={**state.documents, **drafted})

    @classmethod
    def of(cls, *changes: DocumentEdit) -> Draft:
        """A draft of these changes."""
        return cls({DocumentId.of(change.after): change for change in changes})

    def taken_names(self, state: ConsoleState) -> list[DocumentId]:
        """The new documents whose names the node has already."""
        return [id for id, change in self.changes.items() if change.before is None and id in state.documents]

    def conflicts(self, state: ConsoleState) -> dict[DocumentId, tuple[FieldChange, ...]]:
        """The fields to which others have given another value than the draft, by document. A document that they have
        deleted has no fields."""
        merges = {id: change.merged_with(state.documents.get(id)) for id, change in self.changes.items()}
        return {id: merged.conflicts for id, merged in merges.items() if not merged.is_clean}

    def rebased_on(self, state: ConsoleState, *, keeps_mine: bool = True) -> Draft:
        """These changes on the node's documents. `keeps_mine` decides the conflicts."""
        changes = []
        for id, change in self.changes.items():
            current = state.documents.get(id)
            merged = change.merged_with(current)
            if document := merged.mine if keeps_mine else merged.theirs:
                changes.append(DocumentEdit(current, document))
        return Draft.of(*changes)

    def following(self, state: ConsoleState) -> Draft:
        """This draft with the changes of others, and without what the node already has. A document with a conflict
        stays as it is."""
        conflicts = self.conflicts(state)
        draft = self
        for change in self.without(*conflicts).rebased_on(state).changes.values():
            draft = draft.with_change(change)
        return draft

    def after_renaming(self, renaming: Renaming) -> Draft:
        """This draft with the new name of an object that another user has renamed."""
        changes = []
        for change in self.changes.values():
            before = change.before and _renamed(change.before, renaming)
            is_new_object = before is None and DocumentId.of(change.after) == (renaming.kind, renaming.before)
            changes.append(change if is_new_object else DocumentEdit(before, _renamed(change.after, renaming)))
        return Draft.of(*changes)

    def uses_deleted(self, state: ConsoleState) -> bool:
        """Whether it refers to an object that the node no longer has."""
        return any(id not in state.documents and id not in self.changes for id in self.used())

    def without_changes_of(self, other: Draft) -> Draft:
        """This draft without the changes that the other draft contains."""
        contained = []
        for id in self.changes.keys() & other.changes.keys():
            result = other.changes[id].after
            if self.changes[id].merged_with(result) == Merge(result, result):
                contained.append(id)
        return self.without(*contained)

    def to_json(self) -> Json | None:
        """JSON for `from_json`; None for an empty draft."""
        saved = []
        for (kind, key), change in self.changes.items():
            saved.append([kind, key, values_of(change.before) or None, values_of(change.after)])
        return saved or None

    @classmethod
    def from_json(cls, saved: Json | None) -> Draft:
        """Reads the result of `to_json`. Invalid documents are skipped, so that their page still opens."""
        draft = cls()
        for kind, _, before, after in saved or ():
            with suppress(ValueError):
                original = stored_document(KINDS[kind], before) if before else None
                draft = draft.with_change(DocumentEdit(original, stored_document(KINDS[kind], after)))
        return draft

    def used(self) -> list[DocumentId]:
        """The changed documents, and the documents that they refer to."""
        ids = []
        for id, change in self.changes.items():
            ids += [id, *members(change.after)]
        return ids

    def documents(self) -> list[Document]:
        """The documents to write."""
        return [change.after for change in self.changes.values()]


def _renamed(document: Document, renaming: Renaming) -> Document:
    values = values_of(document)
    if DocumentId.of(document) == (renaming.kind, renaming.before):
        values["name"] = renaming.after
    field, kind = REFERENCES.get(document.kind, ("", ""))
    for reference in values[field] if kind == renaming.kind else ():
        if reference[kind] == renaming.before:
            reference[kind] = renaming.after
    return stored_document(KINDS[document.kind], values)


def parse_document(kind: str, values: Mapping[str, Json]) -> Document:
    """Checks the content of a document. Raises DocumentError, with sources such as "pool Mobile"."""
    return read_document(KINDS[kind], values, lambda path: f"{kind} {values.get('name', '')}")


def values_of(document: Document | None) -> dict[str, Json]:
    """The content of a document as JSON, by field; empty for None."""
    return document.model_dump(mode="json") if document else {}


def changed_fields(before: Mapping[str, Json], after: Mapping[str, Json]) -> tuple[str, ...]:
    """Names of the fields that differ, sorted."""
    return tuple(sorted(name for name in before.keys() | after.keys() if before.get(name) != after.get(name)))


def members(document: Document | None) -> list[DocumentId]:
    """The documents that a document refers to, in order."""
    match document:
        case AccessDomain():
            pools = sorted(document.pools, key=attrgetter("serial"))
            return [DocumentId("pool", reference.pool) for reference in pools]
        case Pool():
            addresses = sorted(document.addresses, key=attrgetter("serial"))
            return [DocumentId("address", reference.address) for reference in addresses]
        case Address():
            return [DocumentId("monitor", reference.monitor) for reference in document.monitors]
    return []


def with_members(document: Document, new_members: Sequence[DocumentId]) -> Document:
    """A copy of an access domain or pool with exactly these members, in this order and with serials from 1. Members
    that it already has keep their weights and lines."""
    field, kind = REFERENCES[document.kind]
    values = values_of(document)
    reference_by_name = {reference[kind]: reference for reference in values[field]}
    names = [name for _, name in dict.fromkeys(new_members)]  # without duplicates
    references = [reference_by_name.get(name, {kind: name}) for name in names]
    values[field] = [reference | {"serial": serial} for serial, reference in enumerate(references, start=1)]
    return parse_document(document.kind, values)


def move_onto[T](order: Sequence[T], name: T, onto: T) -> list[T]:
    """Moves `name` to the position of `onto`."""
    if name not in order or onto not in order:
        return list(order)
    new_order = [other for other in order if other != name]
    new_order.insert(order.index(onto), name)
    return new_order


def move_by[T](order: Sequence[T], name: T, steps: int) -> list[T]:
    """Moves `name` by `steps` positions, but not beyond the ends."""
    index = min(max(order.index(name) + steps, 0), len(order) - 1)
    return move_onto(order, name, order[index])
