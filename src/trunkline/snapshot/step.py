"""What `advance` takes, and what it returns."""

from __future__ import annotations

from collections.abc import Collection
from dataclasses import dataclass, field

from trunkline.documents.config import Key
from trunkline.snapshot.changes import FirstChanges, first_answer_changes
from trunkline.snapshot.state import EngineState

MAX_CHANGES = 10_000
"""The maximum number of changed answers that a step lists. The others are only counted."""


@dataclass
class Step:
    """The way from one state to the next."""

    before: EngineState
    state: EngineState
    keys: Collection[str]
    """The access domains that were compiled again or removed. All others have the same answers as before."""
    reevaluated: Collection[Key]
    """The addresses and pools whose status was determined again. All others have the same status as before."""
    is_whole: bool = False
    """Whether everything was compiled anew, so that the snapshot replaces the whole content of the engine."""
    _changes: FirstChanges | None = field(default=None, repr=False)

    @property
    def changes(self) -> FirstChanges:
        """The changed answers. They are determined at the first use, so that a failover need not wait for them."""
        # Not a cached_property: in Python 3.11 all instances share its lock, so a preview could delay the publisher.
        if self._changes is None:
            old = self.before.compiled.choices
            new = self.state.compiled.choices
            keys = [key for key in self.keys if old.get(key) is not new.get(key)]
            self._changes = first_answer_changes(self.before.compilation, self.state.compilation, keys, MAX_CHANGES)
        return self._changes
