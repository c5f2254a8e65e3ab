"""Finds the problems that a change of documents causes, also beside writes that other nodes have made since it was
checked.

It conflicts with these only if they changed a document that it was worked out from, or if both together are invalid, as
when one deletes a pool and the other refers to it.
"""

from __future__ import annotations

import asyncio
from collections.abc import Iterable, Sequence
from dataclasses import replace

from trunkline.documents.access_domain import AccessDomain
from trunkline.documents.check import check, refused_names
from trunkline.documents.config import Config, Key
from trunkline.documents.document import Document
from trunkline.documents.kinds import KINDS
from trunkline.documents.line import CustomLine
from trunkline.documents.maintenance import Maintenance
from trunkline.documents.monitors.monitor import Location
from trunkline.documents.pool import Address, Override, Pool
from trunkline.documents.reading.long_texts import texts_too_long
from trunkline.documents.settings import Settings
from trunkline.documents.zones.secondary_zone import can_affect_others
from trunkline.documents.zones.zone import Zone
from trunkline.errors import Conflict, Problem
from trunkline.lines.catalogue import published_codes
from trunkline.node.node import Node
from trunkline.runtime.threads import MAX_OBJECTS_IN_LOOP, off_loop
from trunkline.store.contract import Edit, Revision, StoredChange
from trunkline.store.document_codec import document_of
from trunkline.store.edits import require_document_revision

WHOLE = frozenset(
    one.kind for one in (Address, Pool, AccessDomain, CustomLine, Location, Override, Maintenance, Settings)
)
"""Kinds whose documents are written as they were sent. Others keep parts of the stored document, such as secrets."""


async def new_problems(
    before: Config, candidate: Config, changed: Iterable[Key] | None, put: Iterable[Document]
) -> list[Problem]:
    """As `find_new_problems`, in a thread."""
    return await asyncio.to_thread(find_new_problems, before, candidate, changed, put)


def find_new_problems(
    before: Config, candidate: Config, changed: Iterable[Key] | None, put: Iterable[Document]
) -> list[Problem]:
    """The problems that a change causes: those of new or changed documents, and those that were not there before.

    `changed` are the documents that can have caused them; None: all.

    A store from an older version may contain what is invalid today. That must not block other changes, or restoring an
    export. Texts that are too long are reported alone, because the other checks could be slow with them, and invalid
    names too, because every reference to them would be reported as well.
    """
    put = list(put)
    for refused in (texts_too_long, refused_names):
        if problems := refused(put, before.documents):
            return problems
    found = check(candidate, published_codes(), changed)
    changes = (one for one in put if before.documents.get((one.kind, one.key)) != one)
    written = {f"{one.kind} {one.key}" for one in changes} if found else set()
    if all(one.place in written for one in found):
        return found  # without checking all documents as they were before
    old = check(before, published_codes(), None)
    return [one for one in found if one.place in written or one not in old]


def with_stored_revisions(edits: Sequence[Edit], before: Config) -> Sequence[Edit]:
    """The edits, which fail if others have changed a document that they were worked out from. `before` has these."""
    return [_with_stored_revision(one, before) for one in edits]


def _with_stored_revision(edit: Edit, before: Config) -> Edit:
    if edit.expected is not None or edit.kind in WHOLE:
        return edit
    return replace(edit, expected=before.revisions.get((edit.kind, edit.key), 0))


async def check_again(node: Node, edits: Sequence[Edit], revision: Revision) -> Revision:
    """Checks edits against the newest documents, which are at that revision or a later one. Returns their revision.

    Raises Conflict if the edits do not fit them.
    """
    await node.wait_for_revision(revision, published=False)
    present = node.config
    await off_loop(lambda: _refuse_misfits(edits, present), work_for(edits))
    return present.revision


def work_for(changed: Sequence[Edit | Document | StoredChange]) -> int:
    """The number of documents, for `off_loop`. A zone may be large, so it counts as many."""
    return MAX_OBJECTS_IN_LOOP + 1 if any(one.kind == Zone.kind for one in changed) else len(changed)


def _refuse_misfits(edits: Sequence[Edit], present: Config) -> None:
    for one in edits:
        require_document_revision(one, present.revisions.get((one.kind, one.key), 0))
    known = [one for one in edits if one.kind in KINDS]
    put = [document_of(one.kind, one.key, one.body, present) for one in known if one.body is not None]
    if not any(one.body is None for one in known) and not any(_can_affect_others(one, present) for one in put):
        return
    keys = [(one.kind, one.key) for one in known]
    candidate = present.changed(put, [(one.kind, one.key) for one in known if one.body is None], present.revision)
    if problems := find_new_problems(present, candidate, keys, put):
        raise Conflict(f"this does not fit what others have written meanwhile: {problems[0]}")


def _can_affect_others(document: object, present: Config) -> bool:
    """Records from dynamic updates rarely do, and there may be many updates."""
    return not isinstance(document, Zone) or can_affect_others(present.zones.get(document.name), document)
