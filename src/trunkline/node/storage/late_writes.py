"""Decides how unwritten changes get into the store once it works again.

Every node that has a shared change tries to write it, because the node of its author may be gone. Each write expects
the revision at which the history was read, so only one of them succeeds.
"""

from collections.abc import Sequence
from dataclasses import dataclass

from trunkline.documents.config import Config, Key
from trunkline.documents.pool import Override
from trunkline.documents.sign_in import SIGN_IN_AUTHOR
from trunkline.documents.token import Token
from trunkline.node.storage.unwritten_changes import StoredVersion, UnwrittenChange, UnwrittenChanges
from trunkline.reasons.reason import Reason
from trunkline.runtime.audit import AUDIT_LOG, Entry
from trunkline.store.contract import Edit, Revision, Store
from trunkline.store.document_codec import document_of, edit_of


@dataclass(frozen=True, slots=True)
class LateWrite:
    """One write to the store. The `completed` changes are stored when it has succeeded."""

    edits: Sequence[Edit]
    by: str
    why: str
    expected: Revision | None
    completed: Sequence[UnwrittenChange] = ()

    def audit(self, revision: Revision) -> None:
        """Adds the write to the audit log. The line of the original request has no revision."""
        entry = Entry("change", user=self.by, why=self.why, revision=revision)
        entry.name_objects([(edit.kind, edit.key) for edit in self.edits])
        AUDIT_LOG.write(entry)


async def read_last_writes(store: Store, changes: Sequence[UnwrittenChange], at: Revision) -> dict[Key, StoredVersion]:
    """The last version up to the revision `at` of each document that was written after its change was made.

    Only the history shows that a document was created and deleted again while a change of it was on its way.
    """
    versions = {}
    for change in changes:
        kind, name = change.key
        for write in await store.history(kind=kind, key=name, limit=1, before=at + 1):
            body = write.changes[0].after
            document = None if body is None else document_of(kind, name, body)
            if write.revision > change.base:
                versions[change.key] = StoredVersion(document, write.revision, write.by)
    return versions


def is_orphan(change: UnwrittenChange, config: Config) -> bool:
    """Whether a shared change is about an address that has been deleted or renamed since."""
    _, address = change.key
    is_of_address = not (change.token or change.is_failover)
    return change.document is not None and is_of_address and address not in config.addresses


def next_write(unwritten: UnwrittenChanges, checked: Sequence[UnwrittenChange], config: Config) -> LateWrite | None:
    """The write of the earliest change, together with the changes that have the same author and reason.

    `checked` are the shared changes whose history has been read. The result is None if there is nothing to write.
    """
    stamps = {change.stamp for change in checked}
    changes = [change for change in unwritten.by_key.values() if change.stamp in stamps or not change.is_shared]
    if not changes:
        return None
    changes.sort(key=lambda change: change.stamp)
    never_stored = (_never_stored(change, unwritten, config) for change in changes)
    if ended := [override for override in never_stored if override]:
        # A node that was away may still have such an override, and learns only from the history that it has ended.
        by = ended[0].by
        why = ended[0].reason
        edits = [edit_of(override) for override in ended if (override.by, override.reason) == (by, why)]
        return LateWrite(edits, by, why, config.revision)
    expired_copies = (_expired_copy(change, unwritten) for change in changes)
    if expired := [token for token in expired_copies if token]:
        return LateWrite([*map(edit_of, expired)], SIGN_IN_AUTHOR, str(Reason("change_signed_in")), config.revision)
    first = changes[0]
    group = [change for change in changes if (change.by, change.why) == (first.by, first.why)]
    edits = [_edit(change, unwritten.stored[change.key]) for change in group]
    expected = config.revision if any(change.is_shared for change in group) else None
    return LateWrite(edits, first.by, first.why or str(Reason("change_written_late")), expected, group)


def _never_stored(change: UnwrittenChange, unwritten: UnwrittenChanges, config: Config) -> Override | None:
    """The override that this change ends, if the store has never had it."""
    _, address = change.key
    if change.document or unwritten.stored[change.key].document or address not in config.addresses:
        return None
    return next((version for version in change.superseded if isinstance(version, Override)), None)


def _expired_copy(change: UnwrittenChange, unwritten: UnwrittenChanges) -> Token | None:
    """For the revocation of a sign-in that the store has never had: its token, expired.

    Like an ended override, it must appear in the history. But it must not be valid in the store even for a moment.
    """
    token = change.token
    if not (change.is_revocation and token and token.user) or unwritten.stored[change.key].document:
        return None
    return token.model_copy(update={"expires": 0.0})


def _edit(change: UnwrittenChange, stored: StoredVersion) -> Edit:
    expected = stored.revision if stored.document else 0
    return edit_of(change.document, expected) if change.document else Edit(*change.key, None, expected)
