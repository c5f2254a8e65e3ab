"""Drafts: changed documents that are not written yet. Also helpers that reorder the members of a document."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from contextlib import suppress
from dataclasses import dataclass, field, replace
from operator import attrgetter
from typing import TypeVar

from trunkline.client import Json
from trunkline.console.console_state import ConsoleState, DocumentId, stored_document
from trunkline.documents.access_domain import AccessDomain
from trunkline.documents.document import Document
from trunkline.documents.kinds import KINDS
from trunkline.documents.pool import Address, Pool
from trunkline.documents.reading.read import read_document

T = TypeVar("T")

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

    def values_on(self, current: Document | None) -> dict[str, Json]:
        """The content of `current`, another version of the document, with this change's fields applied on top."""
        fields = self.fields
        base = values_of(current or self.after)
        unchanged = {name: value for name, value in base.items() if name not in fields}
        changed = {name: value for name, value in values_of(self.after).items() if name in fields}
        return unchanged | changed


@dataclass(frozen=True, slots=True)
class Draft:
    """Documents that are written in one transaction, by kind and key."""

    changes: Mapping[DocumentId, DocumentEdit] = field(default_factory=dict)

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

    def without(self, *ids: DocumentId) -> Draft:
        """This draft without the changes of these documents."""
        return Draft({id: change for id, change in self.changes.items() if id not in ids})

    def applied_to(self, state: ConsoleState) -> ConsoleState:
        """The state with the documents of the draft; the status rows stay as they are."""
        drafted = {id: change.after for id, change in self.changes.items()}
        return replace(state, documents={**state.documents, **drafted})

    def conflicts(self, state: ConsoleState) -> dict[DocumentId, tuple[str, ...]]:
        """The documents of the draft that other users have changed since they were drafted.

        Each has the fields that the other users changed, or an empty tuple if they deleted the document.
        """
        conflicts: dict[DocumentId, tuple[str, ...]] = {}
        for id, change in self.changes.items():
            current = state.documents.get(id)
            if current != change.before:
                conflicts[id] = DocumentEdit(change.before, current).fields if current else ()
        return conflicts

    def rebased_on(self, state: ConsoleState) -> Draft:
        """A draft with these changes on the node's current documents. Raises DocumentError if a document is invalid
        in combination with the changes of other users."""
        draft = Draft()
        for id, change in self.changes.items():
            values = change.values_on(state.documents.get(id))
            draft = draft.with_document(state, parse_document(change.after.kind, values))
        return draft

    def without_applied(self, state: ConsoleState) -> Draft:
        """This draft without the documents that the node already has in this form."""
        return Draft({id: change for id, change in self.changes.items() if state.documents.get(id) != change.after})

    def without_changes_of(self, other: Draft) -> Draft:
        """This draft without the changes that the other draft has in the same form."""
        return Draft({id: change for id, change in self.changes.items() if other.changes.get(id) != change})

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


def move_onto(order: Sequence[T], name: T, onto: T) -> list[T]:
    """Moves `name` to the position of `onto`."""
    if name not in order or onto not in order:
        return list(order)
    new_order = [other for other in order if other != name]
    new_order.insert(order.index(onto), name)
    return new_order


def move_by(order: Sequence[T], name: T, steps: int) -> list[T]:
    """Moves `name` by `steps` positions, but not beyond the ends."""
    index = min(max(order.index(name) + steps, 0), len(order) - 1)
    return move_onto(order, name, order[index])
