"""Renames a document, and updates all references to it."""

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
    new_names = {(kind, old): new}
    for key, document in config.documents.items():
        updated = _with_new_names_of(kind, document, new_names)
        if updated is not document:
            yield key, updated


def with_new_names(document: Document, new_names: Mapping[Key, str]) -> Document:
    """The document with other names in its references. `new_names` has them by the keys that they replace."""
    for kind in RENAMABLE:
        document = _with_new_names_of(kind, document, new_names)
    return document


def _with_new_names_of(kind: str, document: Document, new_names: Mapping[Key, str]) -> Document:
    if path := _REFERRERS[kind].get(document.kind):
        document = _replaced(document, path, kind, new_names)
    elif isinstance(document, ActiveMember | Ranking):
        document = _renamed_in_list_state(document, kind, new_names)
    return document


def _replaced(value: Any, path: str, kind: str, new_names: Mapping[Key, str]) -> Any:
    """The value with new names of this kind at the dotted `path`. The path continues in each member of a list."""
    if isinstance(value, tuple):
        return tuple([_replaced(member, path, kind, new_names) for member in value])
    if not path:
        return new_names.get((kind, value), value)
    field, _, remaining_path = path.partition(".")
    old_value = getattr(value, field)
    new_value = _replaced(old_value, remaining_path, kind, new_names)
    return value if new_value == old_value else value.model_copy(update={field: new_value})


def _renamed_in_list_state(state: Document, kind: str, new_names: Mapping[Key, str]) -> Document:
    """An ActiveMember or a Ranking after a rename. It changes if a member or the owner of its list is renamed."""
    owner_kind, _, owner = state.name.partition(" ")
    if owner_kind == {Address.kind: Pool.kind, Pool.kind: AccessDomain.kind}.get(kind):
        paths = ["orders.members", "orders.active"] if isinstance(state, Ranking) else ["member"]
        for path in paths:
            state = _replaced(state, path, kind, new_names)
    elif owner_kind == kind and (kind, owner) in new_names:
        return state.model_copy(update={"name": list_name(kind, new_names[kind, owner])})
    return state
