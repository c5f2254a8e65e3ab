"""Converts between documents and their JSON in a store."""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from functools import lru_cache
from types import MappingProxyType

from pydantic import ValidationError

from trunkline.documents.access_domain import AccessDomain, SharedSettings
from trunkline.documents.config import Config, Key
from trunkline.documents.document import Document
from trunkline.documents.kinds import KINDS
from trunkline.documents.reading.known_domains import domain_in_data
from trunkline.documents.zones.zone import Zone
from trunkline.errors import StoreUnreadable
from trunkline.store.contract import Body, Contents, Edit, StoredChange, Write
from trunkline.store.json_object import JsonObject, encode, fields_of
from trunkline.store.zone_text import zone_of, zone_text

Parsed = Mapping[Key, tuple[Body, Document]]
"""JSON objects with the documents that they were parsed as, or written from."""


def edit_of(document: Document, expected: int | None = None) -> Edit:
    """The edit that writes a document, without fields that have their default."""
    return Edit(document.kind, document.key, JsonObject(_text_of(document)), expected)


def _text_of(document: Document) -> str:
    if isinstance(document, Zone):
        return zone_text(document)
    if isinstance(document, AccessDomain) and not document.remark:
        return encode({**_body_of_settings(document.settings), "name": document.name})
    return encode(body_of(document))


@lru_cache(4096)
def _body_of_settings(settings: SharedSettings) -> Body:
    return settings.without_defaults()


def body_of(document: Document) -> Body:
    """A document as a JSON object."""
    return document.without_defaults()


def config_of(contents: Contents, known: Config | None = None) -> Config:
    """All documents of a store; raises StoreUnreadable with the one that this version cannot read.

    Documents that are unchanged since the `known` config are taken from there.
    """
    known = known or Config()
    documents: dict[Key, Document] = {}
    revisions: dict[Key, int] = {}
    for one in contents.documents:
        if one.kind in KINDS:
            key = one.kind, one.key
            is_known = known.revisions.get(key) == one.revision
            documents[key] = known.documents[key] if is_known else document_of(*key, one.body, known)
            revisions[key] = one.revision
    return Config(contents.revision, documents, revisions)


def config_after(
    config: Config, written: Write, known: Parsed = MappingProxyType({}), candidate: Config | None = None
) -> Config:
    """The config after one more write. Documents that are `known` are not parsed again. The `candidate` is a config
    that the write may have been made from: then it has the result already."""
    changes = [change for change in written.changes if change.kind in KINDS]
    if candidate and candidate.is_after(config, [(one.kind, one.key) for one in changes]) and _has(known, changes):
        return candidate.written(written.revision)
    put = [_document_of(one.kind, one.key, one.after, known, config) for one in changes if one.after is not None]
    deleted: Iterable[tuple[str, str]] = [(one.kind, one.key) for one in changes if one.after is None]
    return config.changed(put, deleted, written.revision)


def _has(known: Parsed, changes: Iterable[StoredChange]) -> bool:
    """Whether the changes wrote these bodies, or deleted documents."""
    return all(one.after is None or known.get((one.kind, one.key), (None,))[0] == one.after for one in changes)


def _document_of(kind: str, key: str, body: Body, known: Parsed, before: Config) -> Document:
    former, document = known.get((kind, key), (None, None))
    return document if document and former == body else document_of(kind, key, body, before)


def document_of(kind: str, key: str, body: Body, before: Config | None = None) -> Document:
    """The document with that key and JSON; raises StoreUnreadable. A zone shares what it can with its version in
    `before`."""
    if kind == AccessDomain.kind and (known := domain_in_data(fields_of(body))):
        return known
    try:
        if kind == Zone.kind and before and (zone := before.zones.get(key)) and zone.is_large:
            return zone_of(body, zone)
        return KINDS[kind].model_validate(fields_of(body)).compact()
    except ValidationError as error:
        raise StoreUnreadable(f"the store holds a {kind} {key} that this version cannot read: {error}") from None
