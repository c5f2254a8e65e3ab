"""Finds the problems that a change causes, and checks a change again after other nodes have written.

After this node has validated a change, another node may write before this node does. That is a conflict in only three
cases: the other node changed an object that the change was derived from; both writes together are invalid, as when one
write deletes a pool and the other refers to that pool; or both may do harm, which was judged without the other.
"""

import asyncio
from collections.abc import Collection, Sequence

from trunkline.control.writes.harmless import is_harmless_write
from trunkline.documents.config import Config, Key
from trunkline.documents.document import Document
from trunkline.documents.kinds import KINDS
from trunkline.documents.reading.long_texts import texts_too_long
from trunkline.documents.validation.check import check, refused_names
from trunkline.documents.zones.secondary_zone import can_affect_others, zone_problems
from trunkline.documents.zones.zone import Zone
from trunkline.errors import Conflict, Problem
from trunkline.lines.catalogue import published_codes
from trunkline.node.node import Node
from trunkline.reasons.reason import Reason
from trunkline.runtime.threads import MAX_OBJECTS_IN_LOOP, off_loop
from trunkline.store.contract import Edit, Revision, Store, StoredChange
from trunkline.store.document_codec import document_of
from trunkline.store.edits import require_document_revision, require_store_revision

MAX_PASSING_WRITES = 200
MAX_PASSING_CHANGES = 20
"""After more writes, or a write of more objects, a change is judged again, even if they are all harmless."""


def find_new_problems(
    before: Config, after: Config, changed_keys: Collection[Key] | None, put: Sequence[Document]
) -> list[Problem]:
    """The problems that refuse a change: every problem of a changed object in `put`, and new problems of other objects.

    Only the objects in `changed_keys` and their dependents are checked; with None, all objects are. Old problems of
    other objects are ignored, because a store may contain objects that are invalid today. Such
    objects must not prevent other changes or the restoring of an export.
    """
    if zone := _self_contained_zone(before, after, changed_keys):
        return [problem.at(f"{zone.kind} {zone.key}") for problem in zone_problems(zone)]
    # Texts that are too long are reported alone, because they would make the other checks slow.
    if problems := texts_too_long(put, before.documents):
        return problems
    # Invalid names are reported alone, or every reference to such a name would be reported as well.
    if problems := refused_names(put, before.documents):
        return problems
    problems = check(after, published_codes(), changed_keys)
    if not problems:
        return []
    changed = [document for document in put if document != before.documents.get((document.kind, document.key))]
    changed_sources = {f"{document.kind} {document.key}" for document in changed}
    if all(problem.place in changed_sources for problem in problems):
        return problems  # this saves checking the old configuration
    old_problems = check(before, published_codes(), None)
    return [problem for problem in problems if problem.place in changed_sources or problem not in old_problems]


async def check_again(
    node: Node, edits: Sequence[Edit], revision: Revision, judged_at: Revision | None = None
) -> Revision:
    """Waits until this node has `revision`, and checks the edits against its newest configuration.

    Returns the revision of that configuration. Raises Conflict if the edits conflict with it. `judged_at` is the
    revision against which their harm was judged, if it was.
    """
    await node.answers.revisions.wait_for(revision, published=False)
    present = node.stored
    await off_loop(lambda: _require_fit(edits, present), work_for(edits))
    if judged_at is not None:
        await _require_harmless_writes(node.store, judged_at, present.revision)
    return present.revision


async def _require_harmless_writes(store: Store, after: Revision, last: Revision) -> None:
    """Raises Conflict unless the history shows that all writes between these revisions are harmless."""
    if last == after:
        return
    writes = await store.history(after=after, before=last + 1, limit=MAX_PASSING_WRITES, changes=MAX_PASSING_CHANGES)
    if len(writes) != last - after or not await asyncio.to_thread(all, map(is_harmless_write, writes)):
        require_store_revision(after, last)


def work_for(changed: Sequence[Edit | Document | StoredChange]) -> int:
    """The size of the work as a number of objects, for `off_loop`, which runs large work in a thread.

    A zone may be large, so any zone counts as enough objects for a thread.
    """
    has_zone = any(item.kind == Zone.kind for item in changed)
    return MAX_OBJECTS_IN_LOOP + 1 if has_zone else len(changed)


def _self_contained_zone(before: Config, after: Config, changed_keys: Collection[Key] | None) -> Zone | None:
    """The changed zone, if the change affects only its dynamic records and these cannot conflict with access domains.

    Such a zone is checked alone, because updates are frequent, and there may be many thousands of access domains.
    """
    if changed_keys is None or len(changed_keys) != 1:
        return None
    (key,) = changed_keys
    zone = after.documents.get(key)
    if isinstance(zone, Zone) and not can_affect_others(before.zones.get(zone.name), zone):
        return zone
    return None


def _require_fit(edits: Sequence[Edit], present: Config) -> None:
    """Raises Conflict if an edited object has changed since the edit was derived, or if the result is invalid."""
    for edit in edits:
        require_document_revision(edit, present.revisions.get((edit.kind, edit.key), 0))
    known_edits = [edit for edit in edits if edit.kind in KINDS]
    put = [document_of(edit.kind, edit.key, edit.body, present) for edit in known_edits if edit.body is not None]
    deleted = [(edit.kind, edit.key) for edit in known_edits if edit.body is None]
    if not deleted and not any(_can_affect_others(document, present) for document in put):
        return
    after = present.changed(put, deleted, present.revision)
    changed_keys = [(edit.kind, edit.key) for edit in known_edits]
    if problems := find_new_problems(present, after, changed_keys, put):
        raise Conflict(Reason("conflicts_with_newer_write", cause=problems[0].located_reason))


def _can_affect_others(document: Document, present: Config) -> bool:
    return not isinstance(document, Zone) or can_affect_others(present.zones.get(document.name), document)
