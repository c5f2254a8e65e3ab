"""Ends overrides when they expire, and starts planned maintenance."""

from __future__ import annotations

import math
from collections.abc import Mapping
from typing import NamedTuple

from trunkline.documents.config import Config
from trunkline.documents.maintenance import Maintenance
from trunkline.documents.pool import Override
from trunkline.node.loops.loop import DerivedChange, Loop, Now, Outcome, Trigger
from trunkline.node.store_session import StoreSession


class _Arrival(NamedTuple):
    """When this process first saw an override."""

    at: float
    """The time on the monotonic clock."""
    is_new: bool
    """Whether the override had just been written. False if it was in the first documents that the process read."""


class OverrideEnds(Loop):
    """Deletes each override when it expires.

    The start and expiry times in an override come from another node's clock. That clock, or this node's, may be wrong.
    So the node uses only the duration between the two times, and counts it from the moment it first sees the override.

    An override is identified by its start, which stays the same when the address is renamed or an end is added.
    """

    name = "override_ends"
    triggers = frozenset({Trigger.DOCUMENTS})

    def __init__(self, documents: StoreSession) -> None:
        super().__init__()
        self._documents = documents
        self._arrivals: dict[float, _Arrival] = {}
        self._has_seen_documents = False

    async def step(self, now: Now) -> Outcome:
        """Finds the overrides that have expired, and when the next one will."""
        config = self._documents.config
        remaining = self.remaining(config, now)
        expired = [(Override.kind, name) for name, seconds in remaining.items() if seconds <= 0]
        change = DerivedChange(config, "the override expired", deleted=expired, is_urgent=True)
        return Outcome(change, due_in=_until_next(remaining))

    def remaining(self, config: Config, now: Now) -> Mapping[str, float]:
        """Seconds until each override with an expiry time ends. Call it after every change of documents."""
        overrides = config.overrides.values()
        arrival = _Arrival(now.monotonic, is_new=self._has_seen_documents)
        self._arrivals = {override.since: self._arrivals.get(override.since, arrival) for override in overrides}
        if config.revision:
            self._has_seen_documents = True
        return {
            override.name: self._seconds_left(override.since, override.expires, now)
            for override in overrides
            if override.expires is not None
        }

    def _seconds_left(self, since: float, expires: float, now: Now) -> float:
        arrival = self._arrivals[since]
        by_duration = math.inf
        if since:
            elapsed = now.monotonic - arrival.at
            by_duration = expires - since - elapsed
            if arrival.is_new:
                return by_duration
        if now.earliest is None:
            return by_duration
        # The override was written some time before this process saw it. Only the wall clocks show how long before.
        return min(by_duration, expires - now.earliest)


class MaintenanceStarts(Loop):
    """Replaces each planned maintenance with an override that drains the address. This happens when the start time has
    been reached on all nodes, that is, on the clock that is furthest behind."""

    name = "maintenance"
    triggers = frozenset({Trigger.DOCUMENTS})

    def __init__(self, documents: StoreSession) -> None:
        super().__init__()
        self._documents = documents

    async def step(self, now: Now) -> Outcome:
        """Finds the maintenance that starts now, and when the next one will."""
        config = self._documents.config
        clock = now.earliest or now.wall
        remaining = {name: planned.starts.timestamp() - clock for name, planned in config.maintenance.items()}
        starting = [name for name, seconds in remaining.items() if seconds <= 0]
        drains = []
        for name in starting:
            if name not in config.addresses:
                continue
            if drain := config.maintenance[name].drain(config.overrides.get(name), clock):
                drains.append(drain)
        deleted = [(Maintenance.kind, name) for name in starting]
        change = DerivedChange(config, "planned maintenance starts", drains, deleted, is_urgent=True)
        return Outcome(change, due_in=_until_next(remaining))


def _until_next(remaining: Mapping[str, float]) -> float | None:
    """The smallest of the `remaining` seconds that is still positive; None if there is none."""
    return min((seconds for seconds in remaining.values() if seconds > 0), default=None)
