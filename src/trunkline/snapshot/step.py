"""What `advance` takes, and what it returns."""

from collections.abc import Collection
from dataclasses import dataclass, field
from functools import cached_property

from trunkline.documents.config import Config, Key
from trunkline.health.address_status import Verdicts
from trunkline.health.demand import Demand
from trunkline.health.resolution import Resolutions
from trunkline.lines.table import LineTable
from trunkline.snapshot.changes import FirstChanges, first_answer_changes
from trunkline.snapshot.state import EngineState

MAX_CHANGES = 10_000
"""The maximum number of changed answers that a step lists. The others are only counted."""


@dataclass(frozen=True, kw_only=True)
class Inputs:
    """What is new since the last state. An input that is left out stays as it is."""

    config: Config | None = None
    resolutions: Resolutions | None = None
    demand: Demand | None = None
    table: LineTable | None = None
    verdicts: Verdicts = field(default_factory=dict)
    """Needed for the addresses that `changed`, `awaiting_brake`, `config` or `resolutions` affect."""
    changed: Collection[str] = ()
    """The addresses with new verdicts."""
    awaiting_brake: Collection[str] = ()
    """Addresses with new verdicts that the brake has not judged yet. Each keeps its status until it is `changed`."""


@dataclass
class Step:
    """The way from one state to the next."""

    before: EngineState
    state: EngineState
    keys: Collection[str]
    """The access domains that were compiled again or removed. All others have the same answers as before."""
    reevaluated: Collection[Key]
    """The addresses and pools whose status was determined again or removed. All others have kept theirs."""
    is_whole: bool = False
    """Whether everything was compiled anew, so that the snapshot replaces the whole content of the engine."""

    @cached_property
    def changes(self) -> FirstChanges:
        """The changed answers. They are determined at the first use, so that a failover need not wait for them."""
        old = self.before.compiled.choices
        new = self.state.compiled.choices
        keys = [key for key in self.keys if old.get(key) is not new.get(key)]
        return first_answer_changes(self.before.compilation, self.state.compilation, keys, MAX_CHANGES)
