"""Notes where another node has used another active member than this node."""

import time
from collections import deque
from collections.abc import Mapping
from typing import NamedTuple

from trunkline.documents.config import Config, Key
from trunkline.documents.document import Document
from trunkline.documents.node_documents import ActiveMember
from trunkline.node.storage.unwritten_changes import UnwrittenChange
from trunkline.store.contract import Write

MAX_NOTED = 10_000


class Overruled(NamedTuple):
    """This node used the member `local` of the list `name`, and learned at the time `noticed` that the member `other`
    was chosen at the time `chosen`. That is by the clock of the node that chose, or 0 if it is unknown."""

    name: str
    local: str
    other: str
    chosen: float
    noticed: float


class OverruledMembers:
    """Collects the replacements of active members, also the ordinary ones, until a loop takes them from `noted`."""

    def __init__(self) -> None:
        self.noted: deque[Overruled] = deque(maxlen=MAX_NOTED)

    def note_write(self, write: Write, before: Config, after: Config) -> None:
        """Notes the active members that a write to the store has replaced."""
        if before.active_members is after.active_members:
            return
        for change in write.changes:
            local = before.active_members.get(change.key) if change.kind == ActiveMember.kind else None
            if local and (local.member in after.pools or local.member in after.addresses):  # it was not renamed
                self._note(local, after.active_members.get(change.key), write.at)

    def note_merged(
        self, config: Config, before: Mapping[Key, UnwrittenChange], after: Mapping[Key, UnwrittenChange]
    ) -> None:
        """Notes the unwritten changes that have arrived from another node. `config` does not have them yet."""
        for key, change in after.items():
            earlier = before.get(key)
            local = config.documents.get(key)
            if not isinstance(local, ActiveMember) or (earlier and earlier.stamp == change.stamp):
                continue
            self._note(local, change.document, change.stamp.at)
            previous = next(iter(change.superseded), None)
            if previous not in (earlier.superseded if earlier else ()):  # a choice that never reached this node
                self._note(local, previous, 0.0)

    def _note(self, local: ActiveMember, other: Document | None, chosen: float) -> None:
        if isinstance(other, ActiveMember) and other.member != local.member:
            self.noted.append(Overruled(local.name, local.member, other.member, chosen, time.time()))
