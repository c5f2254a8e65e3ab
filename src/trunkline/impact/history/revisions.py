"""Remembers the recent changes of the configuration, to find the one that may have caused a failure."""

from collections import deque
from typing import NamedTuple

from trunkline.documents.config import Config, Key
from trunkline.health.counting import DELIVERY_TIME
from trunkline.impact.history.failures import last_revision
from trunkline.results.incidents import Bounds

MAX_REVISIONS = 100
"""The number of recent changes of the configuration that a failure is compared with."""


class _Change(NamedTuple):
    """At this time, the node began to answer from the revisions `first` to `last`."""

    at: float
    first: int
    last: int


class Revisions:
    """The revisions from which this process has answered."""

    def __init__(self) -> None:
        self._changes: deque[_Change] = deque(maxlen=MAX_REVISIONS)

    def note(self, before: Config, config: Config, at: float) -> None:
        """Notes that the node answers from this `config` now."""
        if before.revision != config.revision:
            self._changes.append(_Change(at, before.revision + 1, config.revision))

    def clear(self) -> None:
        """Forgets all, because their times no longer fit the clock."""
        self._changes.clear()

    def before(self, cause: Key, began: Bounds, config: Config, *, is_checked: bool) -> int:
        """The revision that may have caused a failure; 0 if there is none. What checks find, only a change of the
        address or its monitors can have caused, and none that came after the first failed check."""
        revision = last_revision(cause, config) if is_checked else config.revision
        for change in reversed(self._changes):
            if change.at < began.low:
                break
            if change.first <= revision <= change.last:
                return revision if change.at <= began.high + DELIVERY_TIME else 0
        return 0
