"""The simplest changes: writing objects as the caller sends them, and deleting an object or dynamic records."""

import asyncio
import time
from collections.abc import Iterable, Sequence
from dataclasses import replace

import dns.name

from trunkline.control.change import ConfigChange, Draft
from trunkline.control.invitations import keys_of_member
from trunkline.control.lookup import keys_to_change, references
from trunkline.control.operations.past_operations import without_past_operations
from trunkline.control.operations.prune import pruned
from trunkline.control.roles import name_documents
from trunkline.control.teams.assignment import as_stored, with_teams
from trunkline.control.teams.scope import Scope
from trunkline.documents.access_domain import AccessDomain
from trunkline.documents.config import Config, Key
from trunkline.documents.contact_group import ContactGroup
from trunkline.documents.document import Document
from trunkline.documents.editing.unused import left_unused
from trunkline.documents.monitors.monitor import Location
from trunkline.documents.pool import Override
from trunkline.documents.role import MemberRole
from trunkline.documents.secrets import with_stored_secrets
from trunkline.documents.values.dns_name import normalize_name, parse_name
from trunkline.documents.zones.secondary_zone import unused_records, with_records, with_stored_records
from trunkline.documents.zones.zone import RecordSet, Zone
from trunkline.errors import NotFound, Problem, StillReferenced
from trunkline.reasons.reason import Reason, reason_of
from trunkline.store.document_codec import edit_of


def apply(
    documents: Sequence[Document],
    *,
    prune: bool = False,
    warnings: Sequence[Problem] = (),
    teams: Sequence[str] = (),
    only_teams: Sequence[str] = (),
    may_be_old: bool = False,
) -> ConfigChange:
    """Creates or replaces these objects. `prune` deletes all other objects that a configuration file can declare.

    `warnings` are about the text that the objects were parsed from. `teams` are the caller's teams: new objects are
    assigned to the caller's team, and `prune` deletes only objects of these teams. With `only_teams`, the objects stand
    only for the part of those teams; see `Scope`. If the objects `may_be_old`, as those of a file, past operations
    among them are left out. Call `parse_large_zones` first.
    """

    def derive(present: Config) -> Draft:
        scope = Scope.of(only_teams, present) if only_teams else None
        new_teams = () if "" in only_teams else only_teams or teams
        sent = with_teams(documents, present, new_teams)
        complete = [scope.completed(document) for document in sent] if scope else sent
        skipped: Sequence[Problem] = ()
        if may_be_old:
            complete, skipped = without_past_operations(complete, present, time.time())
        draft = replace(draft_of(complete, present, (*warnings, *skipped)), as_sent=sent, has_whole_zones=scope is None)
        return pruned(draft, present, teams, scope) if prune else draft

    has_only_overrides = {document.kind for document in documents} == {Override.kind}
    has_tags = any(type(document) is Override and document.tag for document in documents)
    is_urgent = has_only_overrides and not prune
    return ConfigChange(derive, overwrites=not has_tags, covers_all=prune, is_urgent=is_urgent, size=len(documents))


def delete(kind: str, name: str, *, with_unused: bool = False) -> ConfigChange:
    """Deletes one object, or all access domains of a name. `with_unused` also deletes what only they used. A
    contact group also leaves the list of those that receive all alerts.

    It is refused with NotFound, or with StillReferenced while other objects refer to it.
    """

    def derive(present: Config) -> Draft:
        deleted = keys_to_change(present, kind, name)
        require_document(present, deleted[0])
        if with_unused:
            deleted += left_unused(present, deleted=deleted)
        if kind == Location.kind:
            deleted += keys_of_member(present, name, MemberRole.AGENT)

        def refusal(problems: Sequence[Problem]) -> StillReferenced:
            return still_referenced(present, deleted[0], _keys_with_problems(problems))

        carried_over = []
        groups = present.settings.alert_groups or ()
        if kind == ContactGroup.kind and name in groups:
            others = tuple(group for group in groups if group != name)
            carried_over.append(present.settings.model_copy(update={"alert_groups": others}))
        return Draft(deleted=deleted, carried_over=carried_over, refusal=refusal)

    return ConfigChange(
        derive, overwrites=not with_unused and kind != ContactGroup.kind, is_urgent=kind == Override.kind
    )


def delete_dynamic_records(name: str, record_type: str | None = None) -> ConfigChange:
    """Deletes the records that dynamic updates have added at a name, for example records that a tool left behind.
    `record_type` limits this to one type. The change is refused with NotFound if there are no such records."""
    try:
        name = normalize_name(name)
    except ValueError as error:
        raise NotFound(reason_of(error)) from None
    owner = parse_name(name)

    def is_deleted(record_set: RecordSet, origin: dns.name.Name) -> bool:
        has_type = not record_type or record_type.upper() == record_set.type.upper()
        return has_type and dns.name.from_text(record_set.name, origin) == owner

    def derive(present: Config) -> Draft:
        zone = present.zone_of(name)
        if zone is None:
            raise NotFound(Reason("no_dynamic_records", name=name, type=record_type, zone=None))
        origin = parse_name(zone.name)
        remaining = [record_set for record_set in zone.dynamic_records if not is_deleted(record_set, origin)]
        if len(remaining) == len(zone.dynamic_records):
            raise NotFound(Reason("no_dynamic_records", name=name, type=record_type, zone=zone.name))
        return Draft(put=[with_records(zone, remaining, "dynamic_records")])

    return ConfigChange(derive, is_undoable=False)


def draft_of(documents: Sequence[Document], present: Config, warnings: Sequence[Problem] = ()) -> Draft:
    """A draft that writes the objects.

    Placeholders are replaced with the stored secrets. Zones keep the stored records that came from transfers and from
    dynamic updates. Raises DocumentError for a placeholder that has no stored secret.
    """
    completed = (_with_stored_enabled(document, present) for document in _with_all_down(documents, present))
    with_secrets = with_stored_secrets(map(as_stored, completed), present)
    all_warnings = (*warnings, *unused_records(with_secrets, present))
    return Draft(put=with_stored_records(with_secrets, present), warnings=all_warnings, as_sent=documents)


def _with_all_down(documents: Sequence[Document], present: Config) -> Sequence[Document]:
    """AAAA beside A gets an empty answer by default, which makes clients use IPv4 while only IPv6 is down."""
    domains = [document for document in documents if type(document) is AccessDomain]
    open_names = {domain.name for domain in domains if domain.leaves_all_down_open}
    if not open_names:
        return documents
    with_ipv4 = {name for name in open_names if f"{name}/A" in present.access_domains}
    with_ipv4.update(domain.name for domain in domains if domain.type == "A")

    def completed(document: Document) -> Document:
        if type(document) is AccessDomain and document.leaves_all_down_open and document.name in with_ipv4:
            return document.model_copy(update={"all_down": "empty"})
        return document

    return [*map(completed, documents)]


def _with_stored_enabled(document: Document, present: Config) -> Document:
    """A file that does not mention `enabled` must not switch off a name that has gone live since."""
    if type(document) is AccessDomain and document.leaves_enabled_open:
        stored = present.access_domains.get(document.key)
        if stored and stored.enabled:
            return document.model_copy(update={"enabled": True})
    return document


async def parse_large_zones(documents: Sequence[Document], present: Config) -> Sequence[Document]:
    """Returns the objects with the records of large zones parsed, and encoded for the store.

    This takes many seconds. If it were done in `derive`, all other changes would have to wait.
    """
    if not any(type(document) is Zone and document.is_large for document in documents):
        return documents

    def parsed(document: Document) -> Document:
        if not isinstance(document, Zone):
            return document
        zone = document.with_known_records(present.zones.get(document.name))
        _ = zone.contents, edit_of(zone)  # computes both now; the zone caches them for later
        return zone

    return await asyncio.to_thread(lambda: [parsed(document) for document in documents])


def require_document(config: Config, key: Key) -> Document:
    """The object with that key; raises NotFound."""
    document = config.documents.get(key)
    if document is None:
        kind, name = key
        raise NotFound(Reason("not_found", kind=kind, name=name))
    return document


def still_referenced(config: Config, key: Key, referrers: Sequence[Key]) -> StillReferenced:
    """The error for an object that is still needed. It lists the direct `referrers`, and the indirect referrers too."""
    kind, name = key
    dependents = references(config, kind, name).referrers
    indirect = [(dependent.kind, dependent.key) for dependent in dependents if dependent.through]
    reason = Reason(
        "still_needed",
        document=Reason("document", kind=kind, name=name),
        others=name_documents(referrers),
        indirect=name_documents(indirect) or None,
    )
    return StillReferenced(reason)


def _keys_with_problems(problems: Iterable[Problem]) -> list[Key]:
    keys: dict[Key, None] = {}
    for problem in problems:
        kind, _, name = problem.place.partition(" ")  # such as "pool mobile"
        keys[kind, name] = None
    return list(keys)
