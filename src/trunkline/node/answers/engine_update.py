"""What an update of the engine has changed. `Publisher` passes it to the other parts of the node."""

from collections.abc import Collection
from dataclasses import dataclass

from trunkline.documents.config import Config, Key
from trunkline.health.availability import Availability
from trunkline.results.answers import AnswerChange
from trunkline.snapshot.state import EngineState


@dataclass(frozen=True, slots=True)
class EngineUpdate:
    """What changed when the engine was updated, for logs, alerts and watchers."""

    at: float
    """The time of the update, in seconds since the epoch."""
    config: Config
    current: Availability
    """The availability as it would be without the brake."""
    held: Collection[str]
    """The failing addresses that the brake keeps in answers."""
    changes: tuple[AnswerChange, ...]
    """The changed answers, at most `step.MAX_CHANGES` of them."""
    keys: Collection[str]
    """The keys of the access domains that were recompiled."""
    reevaluated: Collection[Key]
    """The addresses and pools whose status was determined again or removed. All others have kept theirs."""
    left_out: int = 0
    """The number of changed answers that are not in `changes`."""
    state: EngineState | None = None
    """What the engine answers with after the update."""
