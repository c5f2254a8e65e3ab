"""Stores the active members of sequences and the last available addresses, after each publication that changes them."""

from __future__ import annotations

from collections.abc import Collection

from trunkline.documents.config import Config
from trunkline.node.loops.loop import DerivedChange, Loop, Now, Outcome, Trigger
from trunkline.node.publisher import Publisher
from trunkline.reasons.reason import Reason
from trunkline.runtime.threads import in_background
from trunkline.steering.memory import documents_to_store

REASON = Reason("change_active_members")


class ActiveMembers(Loop):
    """Stores active members and last available addresses, for the access domains recompiled since the last write."""

    name = "active_members"
    triggers = frozenset({Trigger.PUBLICATION})

    def __init__(self, publisher: Publisher) -> None:
        super().__init__()
        self._publisher = publisher
        self._recompiled: set[str] = set()
        """The access domains that were recompiled since the last step began."""
        self._unwritten: set[str] = set()
        """The access domains that earlier steps examined, but whose changes have not been written yet."""
        self._tidied: Config | None = None
        """The last configuration that was searched for obsolete active members and last available addresses."""

    def note_recompiled(self, keys: Collection[str]) -> None:
        """Called with the access domains that a publication recompiled."""
        self._recompiled.update(keys)

    async def step(self, now: Now) -> Outcome:
        """Finds the active members and last available addresses that the published answers have changed."""
        published = self._publisher.published
        config = published.compiled.config
        if not config.documents:
            return Outcome()
        keys = self._unwritten | self._recompiled
        self._unwritten = keys
        self._recompiled = set()
        tidy = config is not self._tidied
        put, deleted = await in_background(
            documents_to_store, config, published.availability, keys, tidy=tidy, held=published.compiled.held
        )

        def finish() -> None:
            self._unwritten = set()
            self._tidied = config

        change = DerivedChange(config, REASON, put, deleted, is_urgent=True, waits_for_rollout=True)
        return Outcome(change, on_written=finish)
