"""Renames a document, and updates all references to it."""

from __future__ import annotations

from collections.abc import Iterator, Mapping
from typing import Any

from trunkline.documents.access_domain import AccessDomain
from trunkline.documents.config import Config, Key
from trunkline.documents.contact_group import ContactGroup
from trunkline.documents.document import Document
from trunkline.documents.kinds import KINDS
from trunkline.documents.line import CustomLine
from trunkline.documents.maintenance import Maintenance
from trunkline.documents.monitors.monitor import Location, Monitor
from trunkline.documents.node_documents import ActiveMember, FoundLines, LastGood, Ranking, list_name
from trunkline.documents.pool import Address, Override, Pool
from trunkline.documents.reading.read import read_document
from trunkline.documents.settings import Settings
from trunkline.documents.silence import Silence
from trunkline.documents.token import Token

_REFERRERS: Mapping[str, Mapping[str, str]] = {
    Address.kind: {
        Pool.kind: "addresses.address",
        LastGood.kind: "addresses",
        Override.kind: "name",
        Maintenance.kind: "name",
        Silence.kind: "name",
    },
    Pool.kind: {AccessDomain.kind: "pools.pool"},
    Monitor.kind: {Address.kind: "monitors.monitor"},
    Location.kind: {Monitor.kind: "places", Token.kind: "place", FoundLines.kind: "name"},
    CustomLine.kind: {Pool.kind: "addresses.lines", AccessDomain.kind: "pools.lines", Location.kind: "lines"},
    ContactGroup.kind: {AccessDomain.kind: "alert_groups", Settings.kind: "alert_groups"},
}
"""For each kind that can be renamed: the kinds that refer to it, and the path of the field that holds the name."""

RENAMABLE = tuple(_REFERRERS)
"""Kinds that can be renamed. Zones and access domains cannot, because resolvers query their names."""

RENAMED_ALONG = frozenset(model.kind for model in (ActiveMember, FoundLines, LastGood, Ranking, Token))
"""Kinds that configuration files do not contain, but that a rename changes too, because they hold names."""


def renamed(config: Config, key: Key, new: str) -> tuple[Document, Mapping[Key, Document]]:
    """Gives the document with `key` the name `new`. Returns the renamed document, and every document that the rename
    changes, by the key that it had before.

    Raises DocumentError for a name that is not valid for the kind.
    """
    kind, old = key
    fields = {**config.documents[key].model_dump(mode="json"), "name": new}
    document = read_document(KINDS[kind], fields, lambda path: f"{kind} {new}")
    changed = {key: document}
    changed.update(_updated_referrers(config, kind, old, document.key))
    return document, changed


def _updated_referrers(config: Config, kind: str, old: str, new: str) -> Iterator[tuple[Key, Document]]:
    paths = _REFERRERS[kind]
    for key, document in config.documents.items():
        updated = document
        if document.kind in paths:
            updated = _replaced(document, paths[document.kind], old, new)
        elif isinstance(document, ActiveMember | Ranking):
            updated = _renamed_in_list_state(document, kind, old, new)
        if updated is not document:
            yield key, updated


def _replaced(value: Any, path: str, old: str, new: str) -> Any:
    """The value with `old` replaced with `new` at the dotted `path`. The path continues in each member of a list."""
    if isinstance(value, tuple):
        return tuple([_replaced(member, path, old, new) for member in value])
    if not path:
        return new if value == old else value
    field, _, remaining_path = path.partition(".")
    old_value = getattr(value, field)
    new_value = _replaced(old_value, remaining_path, old, new)
    return value if new_value == old_value else value.model_copy(update={field: new_value})


def _renamed_in_list_state(state: Document, kind: str, old: str, new: str) -> Document:
    """An ActiveMember or a Ranking after a rename. It changes if a member or the owner of its list is renamed."""
    owner_kind = {Address.kind: Pool.kind, Pool.kind: AccessDomain.kind}.get(kind)
    if owner_kind and state.name.startswith(f"{owner_kind} "):
        paths = ["orders.members", "orders.active"] if isinstance(state, Ranking) else ["member"]
        for path in paths:
            state = _replaced(state, path, old, new)
    elif kind == Pool.kind and state.name == list_name(kind, old):
        return state.model_copy(update={"name": list_name(kind, new)})
    return state
