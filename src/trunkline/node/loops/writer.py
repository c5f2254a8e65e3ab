"""Writes the changes that loops derive."""

import asyncio
from collections.abc import Awaitable, Callable, Sequence
from dataclasses import dataclass, replace

from trunkline.documents.config import Config, Key
from trunkline.errors import Conflict, StoreUnreadable
from trunkline.node.loops.loop import DerivedChange
from trunkline.node.storage.staged_documents import StagedDocuments
from trunkline.node.storage.store_session import StoreSession
from trunkline.runtime.audit import AUDIT_LOG, Entry
from trunkline.runtime.logs import log
from trunkline.store.contract import Edit
from trunkline.store.document_codec import edit_of

URGENT_WRITE_TIMEOUT = 5.0
"""Seconds that an urgent change waits for the store and other writers. Then it takes effect without being stored."""


@dataclass(frozen=True, slots=True)
class DerivedWriter:
    """Writes for all loops. The node itself makes these documents, so they are neither validated nor authorised."""

    documents: StoreSession
    staged: StagedDocuments
    lock: asyncio.Lock
    write_edits: Callable[[Sequence[Edit], str, str], Awaitable[int]]
    """Writes edits with a reason and an author, and returns when the node's documents include them."""

    async def write(self, change: DerivedChange) -> bool:
        """Writes a change.

        If another writer has modified one of the change's documents since `change.base`, changes nothing and returns
        False.
        """
        if change.waits_for_rollout:
            change = self._without_delayed(change)
        if not (change.put or change.deleted):
            return True
        why = str(change.reason)
        revision = None
        timeout = URGENT_WRITE_TIMEOUT if change.is_urgent else None
        try:
            if change.is_urgent:
                self.documents.require_written(_keys_of(change))
            async with asyncio.timeout(timeout), self.lock:
                revision = await self.write_edits(_conditional_edits(change), why, change.author)
        except Conflict as conflict:
            log.info(f"not written ({why}): {conflict}")
            return False
        except StoreUnreadable, TimeoutError:
            if not change.is_urgent:
                raise
            if _is_outdated(change, self.documents.config):
                return False
            await self.documents.change_without_store(change.put, change.deleted, by=change.author, why=why)
        entry = Entry("change", user=change.author, why=why, revision=revision)
        entry.name_objects(_keys_of(change))
        AUDIT_LOG.write(entry)
        return True

    def _without_delayed(self, change: DerivedChange) -> DerivedChange:
        """The part of a change that does not have to wait for a staged rollout."""
        put = {(document.kind, document.key): document for document in change.put}
        delayed = self.staged.delayed([*put, *change.deleted])
        return replace(
            change,
            put=[document for key, document in put.items() if key not in delayed],
            deleted=[key for key in change.deleted if key not in delayed],
        )


def _keys_of(change: DerivedChange) -> list[Key]:
    return [*((document.kind, document.key) for document in change.put), *change.deleted]


def _is_outdated(change: DerivedChange, present: Config) -> bool:
    """Whether one of its documents has changed since it was derived, such as an override that has been renewed."""
    return any(present.documents.get(key) != change.base.documents.get(key) for key in _keys_of(change))


def _conditional_edits(change: DerivedChange) -> list[Edit]:
    """Edits that the store refuses if their documents have been written since the change was derived."""
    revisions = change.base.revisions
    writes = [edit_of(document, revisions.get((document.kind, document.key), 0)) for document in change.put]
    deletions = [Edit(*key, None, revisions.get(key)) for key in change.deleted]
    return writes + deletions
