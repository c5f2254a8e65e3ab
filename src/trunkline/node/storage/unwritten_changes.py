"""The changes that are in effect although the store does not have them yet, such as overrides during an outage.

Nodes pass some of them on to each other, so two rules decide which change of a document counts:

- Of two unwritten changes, the later one counts.
- A write to the store that the change's author did not know takes precedence over the change.

With manual_failback, the active member with the greater `progress` counts instead, so that no reunion moves users back.

Tokens have stricter rules, which need neither clocks nor revisions. Both may differ between nodes after a promotion.

- A sign-in gives way to every other change of its token, written or not. So it replaces and restores no token.
- A revocation is about one secret. It lasts as long as the store has that secret under the token's name.
"""

import hashlib
import math
import secrets
from collections.abc import Iterable, Mapping
from dataclasses import dataclass, replace
from typing import NamedTuple

from trunkline.documents.config import Config, Key
from trunkline.documents.document import Document
from trunkline.documents.maintenance import Maintenance
from trunkline.documents.node_documents import ActiveMember, LeftAddresses
from trunkline.documents.pool import Override
from trunkline.documents.token import Token
from trunkline.runtime.logs import log
from trunkline.store.contract import Revision

SYSTEM_USER = "trunkline"
"""The author of changes that the node itself writes, as shown in the history."""

FAILOVER_KINDS = (ActiveMember.kind, LeftAddresses.kind)
"""The kinds in which nodes store a failover. The later change counts, and it outlasts a restart."""

SHARED_KINDS = frozenset({Override.kind, Maintenance.kind, Token.kind, *FAILOVER_KINDS})
"""The kinds whose unwritten changes are passed on to other nodes. Maintenance is among them, so that a node does not
start an occurrence again that has been started and ended elsewhere."""

MAX_SUPERSEDED_CHANGES = 10
"""While the store cannot be written, at most this many earlier changes of each document are remembered."""

MAX_ENDED_CHANGES = 10_000
"""The number of ended changes that are remembered, so that they are not taken from another node again."""


def nonce_of_write(revision: Revision, key: Key) -> str:
    """The nonce under which all nodes pass on the same stored change."""
    _, name = key
    return f"{revision} {name}"


def lead_of(document: Document | None, other: Document | None) -> int:
    """1 if an active member with manual_failback has come further than the other, -1 if it is behind, and else 0."""
    if not (isinstance(document, ActiveMember) and isinstance(other, ActiveMember)):
        return 0
    ours = document.progress
    theirs = other.progress
    return (ours > theirs) - (ours < theirs) if ours and theirs else 0


def _is_same_move(document: Document | None, other: Document | None) -> bool:
    """Whether both make one member active. Each node notes its own time for a failover."""
    return isinstance(document, ActiveMember) and isinstance(other, ActiveMember) and document.member == other.member


class Stamp(NamedTuple):
    """Identifies a change, and orders the changes of one document."""

    at: float
    nonce: str


@dataclass(frozen=True, slots=True)
class UnwrittenChange:
    """A change that is in effect but not yet in the store.

    `document` is None for a deletion. `base` is the revision of the store that its author knew. `superseded` has
    earlier unwritten versions of the document, the newest first. One of them may still reach the store, from another
    node or through a request that timed out. For a revocation, it has the revoked token.
    """

    key: Key
    document: Document | None
    base: Revision
    stamp: Stamp
    by: str
    why: str
    superseded: tuple[Document | None, ...] = ()

    @property
    def is_shared(self) -> bool:
        """Whether the change is passed on to other nodes."""
        kind, _ = self.key
        return kind in SHARED_KINDS

    @property
    def is_failover(self) -> bool:
        """Whether it is about the active member of a list, or the addresses that a name has left."""
        kind, _ = self.key
        return kind in FAILOVER_KINDS

    @property
    def is_lasting(self) -> bool:
        """Whether the change is saved, so that it outlasts a restart."""
        return self.is_revocation or self.is_failover

    @property
    def stored_elsewhere(self) -> StoredVersion | None:
        """The stored version, if this is a write of the store that another node has passed on."""
        revision = self.base + 1
        return (
            StoredVersion(self.document, revision) if self.stamp.nonce == nonce_of_write(revision, self.key) else None
        )

    @property
    def token(self) -> Token | None:
        """The token that it issues or revokes; None if it is about another kind."""
        version = self.document or next(filter(None, self.superseded), None)
        return version if isinstance(version, Token) else None

    @property
    def is_revocation(self) -> bool:
        """Whether it deletes a token."""
        return self.document is None and self.token is not None

    def superseding(self, earlier: UnwrittenChange) -> UnwrittenChange:
        """This change, with the versions of an earlier change among those that it supersedes."""
        versions = list(self.superseded)
        for version in (earlier.document, *earlier.superseded):
            if version not in versions:
                versions.append(version)
        return replace(self, superseded=tuple(versions[:MAX_SUPERSEDED_CHANGES]))

    def is_later_than(self, other: UnwrittenChange) -> bool:
        """Whether it counts in place of another change of its document."""
        lead = lead_of(self.document, other.document)
        return lead > 0 if lead else self.stamp > other.stamp

    def is_outdated_by(self, stored: StoredVersion) -> bool:
        """Whether others have written the document since. The expiry of an earlier override does not count."""
        if self.is_revocation:
            revoked_hashes = {version.hash for version in self.superseded if isinstance(version, Token)}
            return isinstance(stored.document, Token) and stored.document.hash not in revoked_hashes
        if lead := lead_of(stored.document, self.document):
            return lead > 0
        if stored.revision <= self.base or stored.document in (self.document, *self.superseded):
            return False
        can_expire = self.is_shared and not (self.token or self.is_failover)
        is_expiry = can_expire and stored.document is None and stored.by == SYSTEM_USER
        return not is_expiry

    def is_written_as(self, stored: StoredVersion) -> bool:
        """Whether that version is the result of this change."""
        return stored.revision > self.base and stored.document == self.document


class StoredVersion(NamedTuple):
    """A document as the store has it, and the write that made it so. `by` is empty if the author is not known."""

    document: Document | None
    revision: Revision
    by: str = ""

    @classmethod
    def in_config(cls, config: Config, key: Key) -> StoredVersion:
        """The version in a config that has no unwritten change of that document."""
        return cls(config.documents.get(key), config.revisions.get(key, 0))


class UnwrittenChanges:
    """Keeps the last change of each document, until it is stored or others have written that document.

    Call `applied_to` after the methods that add or end changes.
    """

    def __init__(self) -> None:
        self.by_key: dict[Key, UnwrittenChange] = {}
        self.stored: dict[Key, StoredVersion] = {}
        """What the store has in the place of each change, and of the changes that have just ended."""
        self._ended: dict[Stamp, None] = {}

    @property
    def shared(self) -> list[UnwrittenChange]:
        """The changes that are passed on to other nodes."""
        return [change for change in self.by_key.values() if change.is_shared]

    @property
    def revocations(self) -> list[UnwrittenChange]:
        """The changes that delete tokens."""
        return [change for change in self.by_key.values() if change.is_revocation]

    @property
    def lasting(self) -> list[UnwrittenChange]:
        """The changes that outlast a restart."""
        return [change for change in self.by_key.values() if change.is_lasting]

    @property
    def has_just_ended(self) -> bool:
        """Whether changes have ended since the last call of `applied_to`."""
        return len(self.stored) > len(self.by_key)

    @property
    def digest(self) -> str:
        """A text that is equal at nodes that have the same shared changes."""
        nonces = sorted(change.stamp.nonce for change in self.shared)
        return hashlib.sha256(" ".join(nonces).encode()).hexdigest()[:16]

    def add(self, documents: Mapping[Key, Document | None], config: Config, *, by: str, why: str, at: float) -> None:
        """Notes changes that are made at this node, at the time `at`. None stands for a deletion.

        A change is later than the one that it replaces, whatever the clocks say.
        """
        for key, document in documents.items():
            replaced = config.documents.get(key)
            kind, _ = key
            if kind == Token.kind and document == replaced:
                continue  # a write that timed out has arrived after all
            earlier = self.by_key.get(key)
            just_after_earlier = math.nextafter(earlier.stamp.at, math.inf) if earlier else 0.0
            is_sign_in = isinstance(document, Token)
            stamp = Stamp(max(0.0 if is_sign_in else at, just_after_earlier), secrets.token_hex(8))
            base = 0 if is_sign_in else max(config.revision, earlier.base if earlier else 0)
            superseded = (replaced,) if isinstance(replaced, Token) else ()
            change = UnwrittenChange(key, document, base, stamp, by, why, superseded)
            self._keep(change.superseding(earlier) if earlier else change, config)

    def merge(self, changes: Iterable[UnwrittenChange], config: Config) -> bool:
        """Takes those changes of another node that count. Returns whether there were any."""
        has_taken = False
        for change in changes:
            present = self.by_key.get(change.key)
            if change.stamp in self._ended or (present and present.stamp == change.stamp):
                continue
            written = change.stored_elsewhere if change.is_failover else None
            if present and written and present.is_outdated_by(written):  # as the nodes with the store decide
                self.end(present)
                present = None
            if present and present.is_later_than(change):
                self.by_key[present.key] = present.superseding(change)
                self._remember_end(change)
                continue
            merged = change.superseding(present) if present else change
            stored = self.stored.get(change.key) or StoredVersion.in_config(config, change.key)
            if merged.is_outdated_by(stored) or (merged.is_written_as(stored) and not present):
                self._remember_end(change)
                continue
            self._keep(merged, config)
            has_taken = True
        return has_taken

    def note_stored(self, key: Key, stored: StoredVersion) -> None:
        """Notes a write to the store. It ends the change of that document, if it is the change or outdates it."""
        change = self.by_key.get(key)
        if change is None:
            return
        self.stored[key] = stored
        if change.is_outdated_by(stored):
            kind, name = key
            if not _is_same_move(change.document, stored.document):
                log.warning(f"dropped a change of {kind} {name} made without the store: others have changed it since")
            self.end(change)
        elif change.is_written_as(stored):
            self.end(change)

    def note_all_stored(self, config: Config) -> None:
        """Like `note_stored`, for all documents of a store that has been read again.

        A missing document does not end a shared change that puts it: only the history shows whether it has expired.
        """
        for key, change in list(self.by_key.items()):
            if key in config.documents:
                self.note_stored(key, StoredVersion.in_config(config, key))
            elif change.is_shared and change.document:
                self.stored[key] = StoredVersion.in_config(config, key)
            elif self.stored[key].document:
                self.note_stored(key, StoredVersion(None, config.revision))

    def end(self, change: UnwrittenChange) -> None:
        """Lets the stored document count again, unless a later change has replaced this one."""
        present = self.by_key.get(change.key)
        if present and present.stamp == change.stamp:
            del self.by_key[change.key]
            self._remember_end(change)

    def applied_to(self, config: Config) -> Config:
        """The documents of `config` with these changes, and with the stored documents where changes have ended."""
        wanted = {key: change.document for key, change in self.by_key.items()}
        differing = {key: document for key, document in wanted.items() if config.documents.get(key) != document}
        revisions = {}
        for key in self.stored.keys() - self.by_key.keys():
            document, revision, _ = self.stored.pop(key)
            if config.documents.get(key) != document or (document and config.revisions[key] != revision):
                differing[key] = document
                revisions[key] = revision
        put = [document for document in differing.values() if document]
        deleted = [key for key, document in differing.items() if document is None]
        return config.changed(put, deleted, config.revision, revisions) if differing else config

    def _keep(self, change: UnwrittenChange, config: Config) -> None:
        if earlier := self.by_key.get(change.key):
            self._remember_end(earlier)
        self.stored.setdefault(change.key, StoredVersion.in_config(config, change.key))
        self.by_key[change.key] = change

    def _remember_end(self, change: UnwrittenChange) -> None:
        if change.is_shared:
            self._ended[change.stamp] = None
        if len(self._ended) > MAX_ENDED_CHANGES:
            del self._ended[next(iter(self._ended))]
