"""Repeats the check of each move, so that its waits begin and its faults are reported without a command.

Every node checks by itself, so each has a recent result. Only one node stores the progress, because nodes that see
different records would restart each other's waits.
"""

import asyncio
from collections.abc import Callable, Mapping
from dataclasses import dataclass

from trunkline.control.delegation.moves.check import CheckedMove, check_move
from trunkline.control.delegation.watch import CHECK_TIMEOUT, MAX_ZONES_AT_ONCE
from trunkline.control.dns_client import DnsClient
from trunkline.documents.config import Config
from trunkline.documents.zones.keys import ZoneKeys
from trunkline.documents.zones.zone import Zone
from trunkline.node.loops.loop import DerivedChange, Now, Outcome, StoreLoop, Trigger
from trunkline.node.problems import Finding
from trunkline.node.storage.store_session import StoreSession
from trunkline.reasons.reason import Reason
from trunkline.results.problem_types import MOVE_BROKEN, MOVE_FAULTY

INTERVAL = 120.0
"""Seconds between two checks of a move."""

FIRST_DELAY = 5.0
"""Seconds from a change of a move to its check. The nodes publish its keys meanwhile."""

MAX_UNCHECKED = 3600.0
"""Seconds for which the checks of a move may fail before that is a problem."""


@dataclass
class _Watched:
    """A moving zone. Times are monotonic."""

    zone: Zone
    due: float
    last_success: float
    """When a check last had a result, or else when the watch began."""
    finding: Finding | None = None


class MoveWatch(StoreLoop):
    """Checks the zones with `move`. `is_responsible` tells whether this node stores the progress."""

    name = "moves"
    triggers = frozenset({Trigger.DOCUMENTS})

    def __init__(self, documents: StoreSession, dns_client: DnsClient, is_responsible: Callable[[], bool]) -> None:
        super().__init__(documents)
        self._dns_client = dns_client
        self._is_responsible = is_responsible
        self._all_zones: Mapping[str, Zone] = {}
        self._watched: dict[str, _Watched] = {}

    async def step(self, now: Now) -> Outcome:
        """Checks the moves that are due."""
        config = self._documents.config
        self._follow_zones(config.zones, now.monotonic)
        due = [watched for watched in self._watched.values() if watched.due <= now.monotonic]
        due.sort(key=lambda watched: watched.due)
        new_keys = await asyncio.gather(*(self._check(watched, config, now) for watched in due[:MAX_ZONES_AT_ONCE]))
        put = [keys for keys in new_keys if keys and self._has_same_move(keys.name, config)]
        is_stored = bool(put) and self._is_responsible()
        change = DerivedChange(config, Reason("change_move_progress"), put) if is_stored else None
        findings = [watched.finding for watched in self._watched.values() if watched.finding]
        delays = [max(watched.due - now.monotonic, 0.0) for watched in self._watched.values()]
        return Outcome(change, findings=findings, due_in=min(delays, default=None))

    def _follow_zones(self, zones: Mapping[str, Zone], now: float) -> None:
        if zones is self._all_zones:
            return
        self._all_zones = zones
        moving = {name: zone for name, zone in zones.items() if zone.move}
        self._watched = {name: watched for name, watched in self._watched.items() if name in moving}
        for name, zone in moving.items():
            watched = self._watched.setdefault(name, _Watched(zone, now + FIRST_DELAY, now))
            if (zone.move, zone.parent_server) != (watched.zone.move, watched.zone.parent_server):
                watched.due = now + FIRST_DELAY
            watched.zone = zone

    def _has_same_move(self, name: str, checked: Config) -> bool:
        """Whether the move is still the one that was checked. A check takes time."""
        zone = self._documents.config.zones.get(name)
        return zone is not None and zone.move == checked.zones[name].move

    async def _check(self, watched: _Watched, config: Config, now: Now) -> ZoneKeys | None:
        """Notes what is wrong with a move. Returns the zone's keys with the progress, if that is new."""
        zone = watched.zone
        watched.due = now.monotonic + INTERVAL
        try:
            async with asyncio.timeout(CHECK_TIMEOUT):
                checked = await check_move(config, zone, self._dns_client.for_zone(zone), stores=True)
        except TimeoutError:
            _note_failure(watched, Reason("no_answer", seconds=CHECK_TIMEOUT), now.monotonic)
            return None
        if checked.situation is None:
            _note_failure(watched, checked.result.reason, now.monotonic)
            return None
        watched.last_success = now.monotonic
        watched.finding = _finding(checked, now.wall)
        return checked.situation.keys.model_copy(update={"move": checked.progress}) if checked.change else None


def _note_failure(watched: _Watched, cause: Reason | None, now: float) -> None:
    """A fault stays a problem until a check shows that it has ended."""
    has_fault = watched.finding is not None and watched.finding.reason.code != "move_unchecked"
    if not has_fault and now - watched.last_success >= MAX_UNCHECKED:
        name = watched.zone.name
        watched.finding = Finding(MOVE_FAULTY, Reason("move_unchecked", name=name, cause=cause), zone=name)


def _finding(checked: CheckedMove, now: float) -> Finding | None:
    """What harms users now, or will once the NS records change. A step that is still to be done is no problem."""
    result, _, situation, progress = checked
    assert situation
    assert progress
    name = situation.zone.name
    if not result.in_order:
        return Finding(MOVE_BROKEN, Reason("move_broken", name=name, cause=result.reason), zone=name)
    needs_keys = situation.ds_records and not progress.is_drained(now)
    if needs_keys and situation.published_keys and situation.unpublished_keys:
        tags = tuple(str(key.tag) for key in situation.unpublished_keys)
        return Finding(MOVE_FAULTY, Reason("move_new_key", name=name, tags=tags), zone=name)
    return None
