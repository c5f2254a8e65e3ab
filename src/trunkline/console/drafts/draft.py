"""Drafts, which are changed documents that are not written yet, and the order of the members of a document."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from contextlib import suppress
from dataclasses import dataclass, field, replace
from functools import partial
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
"""Kind → field with the references, and name of the reference's field, which is also the kind of the members."""

USER_KINDS = {member: kind for kind, (_, member) in REFERENCES.items()}
"""Kind → kind of the documents that refer to it."""


@dataclass(frozen=True, slots=True)
class Change:
    """A document before the change (None for a new one) and after it."""

    before: Document | None
    after: Document

    @property
    def fields(self) -> tuple[str, ...]:
        """Names of the changed top-level fields."""
        return changed_fields(values_of(self.before), values_of(self.after))

    def values_on(self, now: Document | None) -> dict[str, Json]:
        """The content based on another version: the fields changed here win, all others keep their value there."""
        after = values_of(self.after)
        fields = self.fields
        others = {name: value for name, value in values_of(now or self.after).items() if name not in fields}
        return others | {name: value for name, value in after.items() if name in fields}


@dataclass(frozen=True, slots=True)
class Draft:
    """Documents that are written in one transaction, by kind and key."""

    changes: Mapping[DocumentId, Change] = field(default_factory=dict)

    def __or__(self, other: Draft) -> Draft:
        return Draft({**self.changes, **other.changes})

    def document(self, state: ConsoleState, id: DocumentId) -> Document | None:
        """The document in the draft, else the node's; None if neither has it."""
        return self.changes[id].after if id in self.changes else state.documents.get(id)

    def original(self, state: ConsoleState, id: DocumentId) -> Document | None:
        """The version that a new change starts from: the one before the draft, else the node's."""
        return self.changes[id].before if id in self.changes else state.documents.get(id)

    def with_document(self, state: ConsoleState, document: Document) -> Draft:
        """With a changed document. If it equals the original, it is not part of the draft."""
        return self.with_change(Change(self.original(state, (document.kind, document.key)), document))

    def with_change(self, change: Change) -> Draft:
        """The same for a change whose original was read earlier."""
        id = change.after.kind, change.after.key
        return self | Draft({id: change}) if change.fields else self.without(id)

    def without(self, *ids: DocumentId) -> Draft:
        """Without changes of these documents."""
        return Draft({id: change for id, change in self.changes.items() if id not in ids})

    def applied_to(self, state: ConsoleState) -> ConsoleState:
        """The state with the documents of the draft; the status rows stay as they are."""
        return replace(state, documents={**state.documents, **{id: one.after for id, one in self.changes.items()}})

    def conflicts(self, state: ConsoleState) -> dict[DocumentId, tuple[str, ...]]:
        """Documents of the draft that others changed since, with the fields; no fields if they deleted the document."""
        return {
            id: Change(change.before, now).fields if now else ()
            for id, change in self.changes.items()
            if (now := state.documents.get(id)) != change.before
        }

    def rebased_on(self, state: ConsoleState) -> Draft:
        """The draft based on the node's current documents. Raises DocumentError if the changes exclude each other."""
        draft = Draft()
        for id, change in self.changes.items():
            draft = draft.with_document(state, parse_document(id[0], change.values_on(state.documents.get(id))))
        return draft

    def without_applied(self, state: ConsoleState) -> Draft:
        """Without documents that the node already has in this form."""
        return Draft({id: change for id, change in self.changes.items() if state.documents.get(id) != change.after})

    def to_json(self) -> Json | None:
        """JSON for `from_json`; None for an empty draft."""
        return [[*id, values_of(one.before) or None, values_of(one.after)] for id, one in self.changes.items()] or None

    @classmethod
    def from_json(cls, saved: Json | None) -> Draft:
        """The draft that `to_json` returned, without documents that are not valid: their page must still open."""
        draft = cls()
        for kind, _, before, after in saved or ():
            with suppress(ValueError):
                read = partial(stored_document, KINDS[kind])
                draft = draft.with_change(Change(before and read(before), read(after)))
        return draft

    def used(self) -> list[DocumentId]:
        """The changed documents, and those that they refer to."""
        return [used for id, change in self.changes.items() for used in (id, *members(change.after))]

    def documents(self) -> list[Document]:
        """The documents to write."""
        return [change.after for change in self.changes.values()]


def parse_document(kind: str, values: Mapping[str, Json]) -> Document:
    """Checks the content of a document. Raises DocumentError, with places such as "pool Mobile"."""
    return read_document(KINDS[kind], values, lambda path: f"{kind} {values.get('name', '')}")


def values_of(document: Document | None) -> dict[str, Json]:
    """The content of a document as JSON, by field; empty for None."""
    return document.model_dump(mode="json") if document else {}


def changed_fields(before: Mapping[str, Json], after: Mapping[str, Json]) -> tuple[str, ...]:
    """Names of the fields that differ, sorted."""
    return tuple(sorted(one for one in before.keys() | after.keys() if before.get(one) != after.get(one)))


def members(document: Document | None) -> list[DocumentId]:
    """The documents that it refers to, in order."""
    match document:
        case AccessDomain():
            return [("pool", one.pool) for one in sorted(document.pools, key=attrgetter("serial"))]
        case Pool():
            return [("address", one.address) for one in sorted(document.addresses, key=attrgetter("serial"))]
        case Address():
            return [("monitor", one.monitor) for one in document.monitors]
    return []


def with_members(document: Document, wanted: Sequence[DocumentId]) -> Document:
    """An access domain or a pool with exactly these members in this order, with serials from 1."""
    (field, kind) = REFERENCES[document.kind]
    values = values_of(document)
    found = {one[kind]: one for one in values[field]}
    shares = [found.get(name, {kind: name}) for _, name in dict.fromkeys(wanted)]
    values[field] = [share | {"serial": serial} for serial, share in enumerate(shares, start=1)]
    return parse_document(document.kind, values)


def move_onto(order: Sequence[T], name: T, onto: T) -> list[T]:
    """Moves `name` to the position of `onto`."""
    if name not in order or onto not in order:
        return [*order]
    rest = [one for one in order if one != name]
    rest.insert(order.index(onto), name)
    return rest


def move_by(order: Sequence[T], name: T, by: int) -> list[T]:
    """Moves `name` by so many positions, but not beyond the ends."""
    index = min(max(order.index(name) + by, 0), len(order) - 1)
    return move_onto(order, name, order[index])
