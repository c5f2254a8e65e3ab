"""The change that undoes one write of the history, and keeps the later writes."""

import time
from collections.abc import Iterable, Sequence
from functools import partial
from typing import NamedTuple

from trunkline.control.change import ConfigChange, Draft
from trunkline.control.operations.rollback import config_at
from trunkline.control.operations.undo_of_copies import Restored, changes_of_copies
from trunkline.control.teams.former_owners import FormerOwners
from trunkline.control.writes.authors import as_restorable
from trunkline.control.writes.prepare import key_of
from trunkline.control.writes.submit import wait_for_unknown_revision
from trunkline.documents.config import Config, Key
from trunkline.documents.document import Document
from trunkline.documents.drains.overlapping_drains import drains_of, with_only
from trunkline.documents.editing.merge import merge
from trunkline.documents.editing.rename import RENAMABLE, RENAMED_ALONG
from trunkline.documents.kind_names import OPERATIONS, SECTION_OF
from trunkline.documents.maintenance import Maintenance
from trunkline.documents.pool import Address, Override, Pool
from trunkline.documents.settings import DEFAULT_SETTINGS, Settings
from trunkline.documents.silence import Silence
from trunkline.documents.team import NameOwners, TeamObject
from trunkline.documents.token import Token
from trunkline.documents.zones.secondary_zone import with_stored_records
from trunkline.errors import DocumentError, NotFound, Problem
from trunkline.node.node import Node
from trunkline.reasons.reason import Reason
from trunkline.store.contract import Revision, StoredChange, Write
from trunkline.store.document_codec import document_of


class _Versions(NamedTuple):
    """One object before the write, after the write, and now. None means that the object does not exist at that time."""

    before: Document | None
    after: Document | None
    now: Document | None


async def undo(node: Node, revision: Revision) -> ConfigChange:
    """Reverts the changes of that write. Raises NotFound if it is not in the history.

    The undo keeps later changes to other fields, members and record sets. It is refused with DocumentError if
    later writes changed the same fields, if later writes need what this write created, or if nothing is left to undo.
    """
    await wait_for_unknown_revision(node, revision)
    writes = await node.store.history(before=revision + 1, limit=1)
    if not writes or writes[0].revision != revision:
        raise NotFound(Reason("not_in_history", revision=revision))
    owners = await FormerOwners.read(node.store, node.stored)
    is_about_servers = any(change.kind in (Address.kind, Pool.kind, *OPERATIONS) for change in writes[0].changes)
    former = await config_at(node.storage.documents, revision) if is_about_servers else None
    derive = partial(_derive, writes[0], owners.at(revision - 1), former)
    return ConfigChange(derive, reason=str(Reason("change_undone", revision=revision)), covers_all=True)


def _derive(write: Write, former_owners: NameOwners, former: Config | None, present: Config) -> Draft:
    configured_objects = _restore_configured_objects(write, present)
    internal_objects = _restore_renamed_internal_objects(write, present)
    copies = changes_of_copies(configured_objects, former, present) if former else {}
    # A restored override has no start time yet, and gets one like any that is sent.
    for key in [key for key, copy in copies.items() if isinstance(copy, Override) and not copy.since]:
        configured_objects[key] = copies.pop(key)
    put = _differing((document for key, document in configured_objects.items() if key not in copies), present)
    carried_over = _differing(internal_objects.values(), present)
    carried_over += (copy for key, copy in copies.items() if copy and copy != present.documents.get(key))
    restored = configured_objects | internal_objects | copies
    _require_addresses(put, restored, present)
    deleted = [key for key, document in restored.items() if document is None and key in present.documents]
    if not (put or carried_over or deleted):
        raise DocumentError([Problem("", "", Reason("nothing_to_undo", revision=write.revision))])
    return Draft(put=put, deleted=deleted, carried_over=carried_over, refusal=_refusal, former_owners=former_owners)


def _require_addresses(put: Iterable[Document], restored: Restored, present: Config) -> None:
    """Validation would advise ending an order that does not exist any more."""
    for order in (document for document in put if document.kind in OPERATIONS):
        is_of_name = isinstance(order, Silence) and order.of_name
        if not is_of_name and order.name not in present.addresses and (Address.kind, order.name) not in restored:
            raise DocumentError([Problem(f"{Address.kind} {order.name}", "", Reason("deleted_later"))])


def _differing(documents: Iterable[Document | None], present: Config) -> list[Document]:
    """The documents that differ from their stored versions, apart from the start time. None is skipped."""
    differing = []
    for document in with_stored_records(filter(None, documents), present):
        stored = present.documents.get(key_of(document))
        if as_restorable(document) != as_restorable(stored):
            differing.append(document)
    return differing


def _refusal(problems: Sequence[Problem]) -> DocumentError:
    return DocumentError(
        [Problem(problem.place, problem.field, Reason("undo_breaks", cause=problem.reason)) for problem in problems]
    )


def _versions(change: StoredChange, present: Config) -> _Versions:
    before = None if change.before is None else document_of(change.kind, change.key, change.before, present)
    after = None if change.after is None else document_of(change.kind, change.key, change.after, present)
    return _Versions(before, after, present.documents.get((change.kind, change.key)))


def _restore_renamed_internal_objects(write: Write, present: Config) -> Restored:
    """Restores the tokens and other internal objects that the write renamed, unless they have changed since."""
    restored: Restored = {}
    if not any(change.kind in RENAMABLE for change in write.changes):
        return restored
    for change in write.changes:
        if change.kind not in RENAMED_ALONG:
            continue
        versions = _versions(change, present)
        if versions.now == versions.after and not _grants_or_revokes(versions):
            restored[change.kind, change.key] = versions.before
    return restored


def _grants_or_revokes(versions: _Versions) -> bool:
    """Whether the write created, replaced or revoked a token. An undo must not let a removed member in again."""
    hash_before, hash_after = (version.hash if isinstance(version, Token) else None for version in versions[:2])
    return hash_before != hash_after


def _restore_configured_objects(write: Write, present: Config) -> Restored:
    """Restores the objects of the configuration that the write changed.

    Raises DocumentError, which lists all objects in which later writes have changed the same fields.
    """
    restored: Restored = {}
    problems: list[Problem] = []
    created = {change.key for change in write.changes if change.kind == Address.kind and change.before is None}
    created &= {change.key for change in write.changes if change.kind in OPERATIONS}
    # What a new address has taken over from its server may have changed since, and still ends with the address. The
    # operations of a renamed address return to its old name instead.
    if not any(change.kind == Address.kind and change.after is None for change in write.changes):
        restored = {(kind, name): None for kind in OPERATIONS for name in created & present.of_kind(kind).keys()}
    for change in write.changes:
        if change.kind not in SECTION_OF or (change.kind, change.key) in restored:
            continue
        try:
            restored[change.kind, change.key] = _restore(change, write.at, present)
        except DocumentError as error:
            problems += error.problems
    if problems:
        raise DocumentError(problems)
    return restored


def _restore(change: StoredChange, written_at: float, present: Config) -> Document | None:
    """The object after the undo, None if it is deleted. Raises DocumentError.

    A restored override gets a new start time. Nodes measure the override's duration and the expiry of caches from then.
    """
    versions = _versions(change, present)
    before, after, now = map(as_restorable, versions)
    # Maintenance that has already become a drain is not restored, because it would start again at once.
    has_started = isinstance(before, Maintenance) and before.upcoming.starts <= written_at
    # A deleted address is restored without its override or silence if the override or silence has expired meanwhile.
    expires = before.expires if isinstance(before, Override | Silence) else None
    has_expired = expires is not None and expires <= time.time()
    if now == before or has_started or (has_expired and change.key not in present.addresses):
        return now
    if now == after:
        return _to_write_again(versions.before)
    if isinstance(now, Override) and any(_has_tags(version) for version in (before, after, now)):
        return _merge_drains(versions, now, present)
    merged = _merge((change.kind, change.key), _Versions(before, after, now), present)
    if isinstance(merged, Address) and isinstance(now, Address) and now.stays_disabled and merged.enabled:
        # The address and its server are both disabled, and the undo takes back only one of the two orders.
        return merged.model_copy(update={"enabled": False})
    return merged


def _to_write_again(version: Document | None) -> Document | None:
    """The version without its start time. An order keeps its author, who may still rely on it."""
    return version.model_copy(update={"since": 0}) if isinstance(version, Override | Silence) else version


def _has_tags(version: Document | None) -> bool:
    return isinstance(version, Override) and any(drain.tag for drain in version.drains)


def _merge_drains(versions: _Versions, override: Override, present: Config) -> Override | None:
    """Reverts only the drains that the write changed. Raises DocumentError if a later write has changed them too."""
    before, after = (drains_of(version, time.time()) for version in versions[:2])
    now = drains_of(present.overrides[override.name], time.time())
    ended = after.keys() - before.keys()
    returning = {id: drain for id, drain in before.items() if id not in after and id not in now}
    later_tags = {id.tag for id in now if id not in before and id not in after}
    replaced_tags = {id.tag for id in ended if id in now}
    unsettled = {id.tag for id in (*returning, *ended)} - replaced_tags
    has_ended_since = any(id.tag in unsettled for id in ended) and bool(returning)
    if unsettled & later_tags or has_ended_since or (returning and override.state == "up"):
        reason = Reason("changed_later", revision=present.revisions.get(key_of(override)))
        raise DocumentError([Problem(f"{override.kind} {override.name}", "", reason)])
    if override.state == "up":
        return override
    return with_only(override, [drain for id, drain in (now | returning).items() if id not in ended])


def _merge(key: Key, versions: _Versions, present: Config) -> Document:
    """Reverts only the fields that the write changed, in an object that has changed again since.

    Raises DocumentError if a later write has changed the same fields, or has deleted the object.
    """
    kind, name = key
    source = f"{kind} {name}"
    changed_later = Reason("changed_later", revision=present.revisions.get(key))
    before, after, now = versions
    if kind == Settings.kind:
        before = before or DEFAULT_SETTINGS
        after = after or DEFAULT_SETTINGS
    if now is None:
        raise DocumentError([Problem(source, "", Reason("deleted_later"))])
    # A team must not get back the secrets that an object had while it was shared or belonged to another team.
    is_handed_over = isinstance(after, TeamObject) and isinstance(now, TeamObject) and after.team != now.team
    if before is None or after is None or is_handed_over:
        raise DocumentError([Problem(source, "", changed_later)])
    merged = merge(after, before, now)
    if merged.mine is None or not merged.is_clean:
        raise DocumentError([Problem(source, conflict.field, changed_later) for conflict in merged.conflicts])
    return merged.mine
