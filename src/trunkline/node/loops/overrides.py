"""Ends overrides and silences when they expire, and starts planned maintenance."""

import math
from collections.abc import Collection, Mapping
from typing import ClassVar, NamedTuple

from trunkline.documents.config import Config
from trunkline.documents.drains.overlapping_drains import with_room_for
from trunkline.documents.maintenance import Maintenance
from trunkline.documents.pool import Override
from trunkline.documents.silence import Silence
from trunkline.node.loops.loop import DerivedChange, Loop, Now, Outcome, Trigger
from trunkline.node.storage.store_session import StoreSession
from trunkline.reasons.reason import Reason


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

    An override is identified by its start time, which stays the same if the address is renamed or an expiry is added.
    """

    name = "override_ends"
    kind: ClassVar[str] = Override.kind
    reason = Reason("change_override_expired")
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
        expired = [(self.kind, name) for name, seconds in remaining.items() if seconds <= 0]
        change = DerivedChange(config, self.reason, deleted=expired, is_urgent=True)
        return Outcome(change, due_in=_until_next(remaining))

    def remaining(self, config: Config, now: Now) -> Mapping[str, float]:
        """Seconds until each override with an expiry time ends. Call it after every change of documents."""
        overrides = self._expiring(config)
        arrival = _Arrival(now.monotonic, is_new=self._has_seen_documents)
        self._arrivals = {override.since: self._arrivals.get(override.since, arrival) for override in overrides}
        if config.revision:
            self._has_seen_documents = True
        return {
            override.name: self._seconds_left(override.since, override.expires, now)
            for override in overrides
            if override.expires is not None
        }

    def _expiring(self, config: Config) -> Collection[Override | Silence]:
        return config.overrides.values()

    def _seconds_left(self, since: float, expires: float, now: Now) -> float:
        arrival = self._arrivals[since]
        by_duration = math.inf
        if since:  # 0 means that the start is unknown, and so is the duration
            elapsed = now.monotonic - arrival.at
            by_duration = expires - since - elapsed
            if arrival.is_new:
                return by_duration
        if now.earliest is None:
            return by_duration
        # The override was written some time before this process saw it. Only the wall clocks show how long before.
        return min(by_duration, expires - now.earliest)


class SilenceEnds(OverrideEnds):
    """Deletes each silence when it expires, by the same rules as an override."""

    name = "silence_ends"
    kind = Silence.kind
    reason = Reason("change_silence_expired")

    def _expiring(self, config: Config) -> Collection[Override | Silence]:
        return config.silences.values()


class MaintenanceStarts(Loop):
    """Turns each occurrence of planned maintenance into an override that drains the address.

    The override is written when all nodes have reached the start time, so the clock that is furthest behind decides.

    The same write moves a series to its next occurrence, or deletes maintenance that does not repeat. So an occurrence
    starts only once, whichever node is first, and stays ended if an operator ends it.
    """

    name = "maintenance"
    triggers = frozenset({Trigger.DOCUMENTS})

    def __init__(self, documents: StoreSession) -> None:
        super().__init__()
        self._documents = documents

    async def step(self, now: Now) -> Outcome:
        """Finds the maintenance that starts now, and the time until the next start."""
        config = self._documents.config
        clock = now.earliest or now.wall
        remaining = {name: planned.upcoming.starts - clock for name, planned in config.maintenance.items()}
        starting = [config.maintenance[name] for name, seconds in remaining.items() if seconds <= 0]
        drains = filter(None, (planned.drain(None, clock) for planned in starting))
        stored = with_room_for([*drains], config, clock)
        written: list[Override | Maintenance] = []
        deleted = []
        is_readable = config.is_readable(Override.kind, "last_resort")
        for planned in starting:
            has_address = planned.name in config.addresses
            if has_address and (drain := planned.drain(stored.get(planned.name), clock, with_last_resort=is_readable)):
                written.append(drain)
            if has_address and (rest_of_series := planned.after(clock)):
                written.append(rest_of_series)
            else:
                deleted.append((Maintenance.kind, planned.name))
        change = DerivedChange(config, Reason("change_maintenance_starts"), written, deleted, is_urgent=True)
        return Outcome(change, due_in=_until_next(remaining))


def _until_next(remaining: Mapping[str, float]) -> float | None:
    """The smallest of the `remaining` seconds that is still positive; None if there is none."""
    return min((seconds for seconds in remaining.values() if seconds > 0), default=None)
