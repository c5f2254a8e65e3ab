"""Creates the keys of signed zones, announces new keys to the parent, and deletes keys that are no longer needed.

Also reports zones whose move from one provider to another takes too long.
"""

import asyncio
from collections.abc import Collection, Mapping, Sequence
from typing import NamedTuple

lazy from cryptography.hazmat.primitives.asymmetric import ec

from trunkline.documents.config import Config
from trunkline.documents.zones.keys import SigningKey, ZoneKeys
from trunkline.documents.zones.signing_schedule import MAX_MOVE_DAYS, schedule
from trunkline.documents.zones.zone import Zone
from trunkline.node.loops.loop import DerivedChange, Now, Outcome, StoreLoop, Trigger
from trunkline.node.problems import Finding
from trunkline.node.storage.store_session import StoreSession
from trunkline.reasons.reason import Reason
from trunkline.results.problem_types import MOVE_OVERDUE
from trunkline.runtime.logs import log
from trunkline.runtime.threads import off_loop

MIN_DELAY = 1.0
"""Minimum seconds until the next scheduled step."""


MAX_NAMED_ZONES = 3
"""The maximum number of zones that a problem lists by name."""


class _Settled(NamedTuple):
    """A cached result of the key schedule. It is valid until the time `until`, if `zones` and `keys` stay unchanged.

    `until` is in seconds since the epoch, or None if no work will become due.
    """

    zones: Mapping[str, Zone]
    keys: Mapping[str, ZoneKeys]
    until: float | None
    findings: Sequence[Finding]

    def holds(self, config: Config, now: float) -> bool:
        """Whether there is still nothing to do."""
        is_due = self.until is not None and self.until <= now
        return not is_due and self.zones is config.zones and self.keys is config.zone_keys

    def due_in(self, now: float) -> float | None:
        """Seconds until something is due."""
        return None if self.until is None else max(self.until - now, MIN_DELAY)


class SigningKeys(StoreLoop):
    """The loop that maintains signing keys. It computes the schedule only after a change of zones or keys, and when
    work is due."""

    name = "signing_keys"
    triggers = frozenset({Trigger.DOCUMENTS})

    def __init__(self, documents: StoreSession) -> None:
        super().__init__(documents)
        self._settled: _Settled | None = None

    async def step(self, now: Now) -> Outcome:
        """Finds the keys to create, change and delete."""
        config = self._documents.config
        if self._settled and self._settled.holds(config, now.wall):
            return Outcome(findings=self._settled.findings, due_in=self._settled.due_in(now.wall))

        object_count = len(config.zones)
        if config.zone_keys:
            object_count += len(config.access_domains)
        work = await off_loop(lambda: schedule(config, now.wall), object_count)
        for name, reason in work.failures.items():
            log.error(f"the keys of zone {name} stay as they are: {reason}")
        first_keys = await asyncio.to_thread(_first_keys, work.without_keys, now.wall) if work.without_keys else []
        deleted = [(ZoneKeys.kind, name) for name in work.deleted]
        change = DerivedChange(config, Reason("change_zone_keys"), [*first_keys, *work.put], deleted)
        settled = _Settled(config.zones, config.zone_keys, work.next, _overdue_moves(work.overdue))

        def settle() -> None:
            self._settled = settled

        return Outcome(change, on_written=settle, findings=settled.findings, due_in=settled.due_in(now.wall))


def new_key(now: float, others: Collection[SigningKey] = ()) -> SigningKey:
    """A random key whose tag differs from the tags of the other keys."""
    used_tags = {key.tag for key in others}
    while True:
        numbers = ec.generate_private_key(ec.SECP256R1()).private_numbers()
        public = f"{numbers.public_numbers.x:064x}{numbers.public_numbers.y:064x}"
        key = SigningKey(private=f"{numbers.private_value:064x}", public=public, made=now)
        if key.tag not in used_tags:
            return key


def _overdue_moves(zones: Sequence[str]) -> list[Finding]:
    if not zones:
        return []
    listed_zones = tuple(zones[:MAX_NAMED_ZONES])
    unlisted_count = len(zones) - len(listed_zones)
    reason = Reason("move_overdue", names=listed_zones, more=unlisted_count or None, days=MAX_MOVE_DAYS, name=zones[0])
    return [Finding(MOVE_OVERDUE, reason, zones, objects={Zone.kind: zones})]


def _first_keys(zones: Collection[str], now: float) -> list[ZoneKeys]:
    return [ZoneKeys(name=name, keys=(new_key(now),), since=now) for name in zones]
