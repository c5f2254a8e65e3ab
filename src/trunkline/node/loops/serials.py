"""Corrects the serials of zones where they would otherwise decrease.

That can happen after a write that lacks its kept serials. It can also happen when writes are lost, because another
node was promoted without them or the store was restored from a backup. And an override that ends takes its revision
with it.
"""

from dataclasses import replace
from functools import partial

from trunkline.documents.config import Config
from trunkline.documents.zones.serial import corrections, noted_ends_of_overrides
from trunkline.node.loops.loop import DerivedChange, Now, Outcome, StoreLoop, Trigger
from trunkline.node.storage.store_session import StoreSession
from trunkline.reasons.reason import Reason
from trunkline.runtime.threads import off_loop


class SerialCorrections(StoreLoop):
    """Compares the newest documents with the last documents whose serials were right."""

    name = "serials"
    triggers = frozenset({Trigger.DOCUMENTS})

    def __init__(self, documents: StoreSession, *, lacks_writes: bool = False) -> None:
        super().__init__(documents)
        self.lacks_writes = lacks_writes
        """Whether the store was restored from a backup, and so lacks its last writes."""
        self._last_correct: Config | None = None

    def note_documents(self, config: Config) -> None:
        """Remembers the first documents of this process, and ignores later calls. These documents may come from the
        saved copy, before the store is open."""
        if self._last_correct is not None:
            return
        has_serials = bool(config.zones or config.kept_serials)
        if self.lacks_writes and has_serials:
            config = replace(config, revision=config.revision + 1)  # stands for the lost writes
        self._last_correct = config

    async def step(self, now: Now) -> Outcome:
        """Finds the next correction. Writing it triggers another step, until no correction is left."""
        before = self._last_correct or Config()
        after = self._documents.config
        zone_count = 0 if after.zones is before.zones else len(after.zones)
        put, deleted = await off_loop(partial(corrections, before, after), zone_count)
        reason = Reason("change_serials")
        if put or deleted:
            return Outcome(DerivedChange(after, reason, put, deleted))
        notes = await off_loop(partial(noted_ends_of_overrides, before, after), len(before.overrides))
        return Outcome(DerivedChange(after, reason, notes), on_written=partial(self._note_correct, after))

    def _note_correct(self, config: Config) -> None:
        self._last_correct = config
