"""Converts between documents and their JSON in a store."""

from collections.abc import Iterable, Mapping
from functools import lru_cache
from typing import Any

from pydantic import ValidationError

from trunkline.documents.access_domain import AccessDomain, SharedSettings
from trunkline.documents.config import Config, Key
from trunkline.documents.document import Document, Part
from trunkline.documents.former_defaults import former_defaults
from trunkline.documents.kinds import KINDS
from trunkline.documents.reading.known_domains import domain_in_data
from trunkline.documents.settings import Settings
from trunkline.documents.zones.zone import Zone
from trunkline.errors import StoreUnreadable
from trunkline.reasons.reason import Reason
from trunkline.store.contract import Body, Contents, Edit, StoredChange, Write
from trunkline.store.json_object import JsonObject, encode
from trunkline.store.zone_text import zone_of, zone_text

Parsed = Mapping[Key, tuple[Body, Document]]
"""By kind and key: a JSON body, and the document that it stands for. Such a body need not be parsed again."""

UNSTORED_LIMITS = {
    "pools_per_access_domain": 50,
    "addresses_per_pool": 50,
    "monitors_per_address": 10,
    "ports_per_address": 5,
    "references_per_monitor": 50,
    "references_per_address": 10,
}
"""The value of each limit that is missing from the stored settings.

Stored settings may lack a limit with this value even if an operator has chosen it. So these limits are always written.
"""


def edit_of(document: Document, expected: int | None = None) -> Edit:
    """The edit that writes a document."""
    return Edit(document.kind, document.key, JsonObject(_text_of(document)), expected)


def _text_of(document: Document) -> str:
    if type(document) is Zone:
        return zone_text(document)
    if type(document) is AccessDomain and not (document.remark or document.public_names or document.page):
        return encode({**_body_of_settings(document.settings), "name": document.name})
    return encode(stored_body_of(document))


@lru_cache(4096)
def _body_of_settings(settings: SharedSettings) -> Body:
    return _stored_fields(settings)


def _stored_fields(part: Part) -> dict[str, Any]:
    """The fields whose values differ from what their absence means."""
    body = part.for_any_release()
    for name, absent in former_defaults(type(part)).items():
        if body[name] == absent:
            del body[name]
    return body


def body_of(document: Document) -> Body:
    """A document as a JSON object."""
    return document.without_defaults()


def stored_body_of(document: Document) -> Body:
    """A document as the JSON object to store. `document_of` is the inverse."""
    body = _stored_fields(document)
    if type(document) is Settings:
        body["limits"] = body.get("limits", {}) | {name: getattr(document.limits, name) for name in UNSTORED_LIMITS}
    return body


def config_of(contents: Contents, known: Config | None = None) -> Config:
    """All documents of a store. Raises StoreUnreadable, naming a document that this version cannot read.

    Documents that are unchanged since the `known` config are reused instead of being parsed again.
    """
    previous = known or Config()
    documents: dict[Key, Document] = {}
    revisions: dict[Key, int] = {}
    for stored in contents.documents:
        if stored.kind not in KINDS:
            continue
        key = (stored.kind, stored.key)
        if previous.revisions.get(key) == stored.revision:
            documents[key] = previous.documents[key]
        else:
            documents[key] = document_of(stored.kind, stored.key, stored.body, previous)
        revisions[key] = stored.revision
    return Config(contents.revision, documents, revisions)


def config_after(
    config: Config, written: Write, known: Parsed = frozendict(), candidate: Config | None = None
) -> Config:
    """The config after one more write. The documents in `known` are reused instead of being parsed again.

    `candidate` is the config that the write was meant to produce. If it matches the write, it is returned with the new
    revision, so that no equal config has to be built.
    """
    changes = [change for change in written.changes if change.kind in KINDS]
    keys = [(change.kind, change.key) for change in changes]
    if candidate and candidate.is_after(config, keys) and _are_all_known(changes, known):
        return candidate.written(written.revision)
    put: list[Document] = []
    deleted: list[Key] = []
    for change in changes:
        if change.after is None:
            deleted.append((change.kind, change.key))
        else:
            document = _known_document(change, known) or document_of(change.kind, change.key, change.after, config)
            put.append(document)
    return config.changed(put, deleted, written.revision)


def _are_all_known(changes: Iterable[StoredChange], known: Parsed) -> bool:
    """Whether `known` has every document that the changes create or replace."""
    return all(change.after is None or _known_document(change, known) for change in changes)


def _known_document(change: StoredChange, known: Parsed) -> Document | None:
    """The document that a change writes, taken from `known`; None if `known` lacks it or has another body for it."""
    body, document = known.get((change.kind, change.key), (None, None))
    return document if body == change.after else None


def document_of(kind: str, key: str, body: Body, before: Config | None = None) -> Document:
    """The document with that key and JSON. Raises StoreUnreadable.

    `before` is the previous config. A large zone reuses the unchanged record sets of its version in that config.
    """
    try:
        earlier_zone = before.zones.get(key) if before and kind == Zone.kind else None
        if earlier_zone and earlier_zone.is_large:
            return zone_of(body, earlier_zone)
        data = KINDS[kind].with_former_defaults(body.parse() if isinstance(body, JsonObject) else body)
        if kind == Settings.kind and isinstance(data.get("limits", {}), dict):
            data = {**data, "limits": UNSTORED_LIMITS | data.get("limits", {})}
        domain = domain_in_data(data) if kind == AccessDomain.kind else None
        return domain or KINDS[kind].model_validate(data).compact()
    except ValidationError as error:
        raise StoreUnreadable(Reason("stored_object_unreadable", kind=kind, name=key, error=str(error))) from None
