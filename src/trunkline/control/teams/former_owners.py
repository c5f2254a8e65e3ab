"""Who owned DNS names at earlier revisions, and so who may read or restore the keys that zones had then.

Other objects name their team in each version. A zone does not: it belongs to the team that lists its name.
"""

from bisect import bisect_right
from collections.abc import Collection

from trunkline.documents.config import Config
from trunkline.documents.team import NameOwners, Team
from trunkline.store.contract import Revision, Store, Write
from trunkline.store.document_codec import document_of

MAX_WRITES = 200
"""The most changes of teams that are read. Before the oldest of them, no name counts as any team's."""


class FormerOwners:
    """`writes` are the changes of teams up to the revision of `present`, the newest first."""

    def __init__(self, present: Config, writes: Collection[Write] = ()) -> None:
        teams = dict(present.teams)
        self._changed_at: list[Revision] = []
        self._teams = [tuple(teams.values())]
        """The teams before each revision of `_changed_at`, and last those of today."""
        self._owners: dict[int, NameOwners] = {}
        for write in writes:
            for change in write.changes:
                teams.pop(change.key, None)
                before = None if change.before is None else document_of(change.kind, change.key, change.before)
                if isinstance(before, Team):
                    teams[change.key] = before
            self._changed_at.insert(0, write.revision)
            self._teams.insert(0, tuple(teams.values()))
        if len(writes) >= MAX_WRITES:
            self._teams[0] = ()

    @classmethod
    async def read(cls, store: Store, present: Config) -> FormerOwners:
        """Reads the changes of teams from the history."""
        if not present.teams:
            return cls(present)
        return cls(present, await store.history(kind=Team.kind, limit=MAX_WRITES, before=present.revision + 1))

    def at(self, revision: Revision) -> NameOwners:
        """The owners after the write with this revision."""
        period = bisect_right(self._changed_at, revision)
        if period not in self._owners:
            self._owners[period] = NameOwners(self._teams[period])
        return self._owners[period]
