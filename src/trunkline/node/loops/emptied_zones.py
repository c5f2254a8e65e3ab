"""Reports zones that have lost most of the names that a primary server or dynamic updates gave them.

No operator previews these changes. Tools may delete in several steps, so the losses of some minutes are added up. The
finding is stored, so that it outlasts a restart and is the same at all nodes. An operator who intends the loss says
so in the zone's remark.
"""

from collections.abc import Iterator, Mapping
from typing import NamedTuple

from trunkline.documents.config import Config
from trunkline.documents.node_documents import EmptiedZone
from trunkline.documents.zones.zone import RecordSet, Zone
from trunkline.node.loops.loop import DerivedChange, Now, Outcome, StoreLoop, Trigger
from trunkline.node.problems import Finding
from trunkline.node.storage.store_session import StoreSession
from trunkline.reasons.reason import Reason
from trunkline.results.problem_types import ZONE_EMPTIED
from trunkline.runtime.threads import in_background

WINDOW = 600.0
"""Seconds after a first loss during which further losses are added to it."""

MIN_TRANSFERRED_LOSS = 2
MIN_DYNAMIC_LOSS = 5
"""Fewer names than this are an ordinary deletion, such as that of one application."""

UNCOUNTED_TYPES = ("SOA", "NS", "TXT")
"""An empty zone still has SOA and NS records, and tools add and delete TXT records all the time."""


class _Count(NamedTuple):
    """The number of `names` in the `records` of a zone. `peak` is the number before the losses that began at the
    monotonic time `falls_since`."""

    source: object
    records: tuple[RecordSet, ...]
    names: int
    peak: int
    falls_since: float


class EmptiedZones(StoreLoop):
    """Counts the names of secondary zones, and the names that dynamic updates have added to other zones."""

    name = "emptied_zones"
    triggers = frozenset({Trigger.DOCUMENTS})

    def __init__(self, documents: StoreSession) -> None:
        super().__init__(documents)
        self._zones: Mapping[str, Zone] = {}
        self._counts: dict[str, _Count] = {}

    async def step(self, now: Now) -> Outcome:
        """Stores the new losses, reports the stored ones, and deletes those that are repaired or explained."""
        config = self._documents.config
        if config.zones is not self._zones:
            self._counts = await in_background(self._count_all, config.zones, now.monotonic)
            self._zones = config.zones
        put = [loss for loss in self._losses(config, now) if loss.name not in config.emptied_zones]
        deleted = []
        findings = []
        for name, loss in config.emptied_zones.items():
            count = self._counts.get(name)
            if count is None or 2 * count.names >= loss.names or config.zones[name].remark != loss.remark:
                deleted.append((loss.kind, name))
            else:
                findings.append(_finding(config.zones[name], loss.names, count.names))
        change = DerivedChange(config, Reason("change_emptied_zones"), put, deleted)
        return Outcome(change, findings=findings)

    def _count_all(self, zones: Mapping[str, Zone], now: float) -> dict[str, _Count]:
        watched = (zone for zone in zones.values() if zone.primaries or zone.updates)
        return {zone.name: _count(zone, self._counts.get(zone.name), now) for zone in watched}

    def _losses(self, config: Config, now: Now) -> Iterator[EmptiedZone]:
        for name, count in self._counts.items():
            minimum = MIN_TRANSFERRED_LOSS if config.zones[name].primaries else MIN_DYNAMIC_LOSS
            is_large = 2 * count.names < count.peak and count.peak - count.names >= minimum
            if is_large and now.monotonic - count.falls_since <= WINDOW:
                yield EmptiedZone(name=name, names=count.peak, remark=config.zones[name].remark)


def _count(zone: Zone, earlier: _Count | None, now: float) -> _Count:
    """Counting begins anew if an operator has changed where the records come from, or the remark."""
    source = zone.primaries, zone.updates, zone.remark
    records = zone.records if zone.primaries else zone.dynamic_records
    if earlier and earlier.records is records and earlier.source == source:
        return earlier
    names = len({record_set.name for record_set in records if record_set.type.upper() not in UNCOUNTED_TYPES})
    if earlier is None or earlier.source != source:
        return _Count(source, records, names, names, now)
    if earlier.names < earlier.peak and now - earlier.falls_since <= WINDOW:
        return _Count(source, records, names, max(names, earlier.peak), earlier.falls_since)
    return _Count(source, records, names, max(names, earlier.names), now)


def _finding(zone: Zone, before: int, left: int) -> Finding:
    code = "zone_emptied_by_transfer" if zone.primaries else "zone_emptied_by_update"
    reason = Reason(code, zone=zone.name, before=before, left=left)
    return Finding(ZONE_EMPTIED, reason, zone=zone.name, objects={Zone.kind: {zone.name}})
