"""Follows the primary servers of all secondary zones, and writes their records to the documents.

One node of a cluster does so, and the others get the records with the documents. Each new serial is one write in the
history. If a zone cannot be transferred or is invalid, its last records stay, and a problem of the node says why.
"""

from __future__ import annotations

import asyncio
import time
from collections import defaultdict
from collections.abc import Callable, Mapping, Sequence
from contextlib import suppress
from dataclasses import dataclass
from functools import partial

from dns.rdatatype import RdataType

from trunkline.control.secondary.exchange import TransferFailed
from trunkline.control.secondary.fetch import PrimaryServers, not_transferred, source_of, write_records
from trunkline.documents.zones.zone import Zone
from trunkline.errors import Conflict, TrunklineError
from trunkline.node.node import Node
from trunkline.node.problems import Problems
from trunkline.reasons.reason import Reason, reason_of
from trunkline.runtime.destinations import DEFAULT, Destinations
from trunkline.runtime.logs import log
from trunkline.runtime.supervise import note_internal_error

INTERVAL = 1.0
"""Seconds between checks whether a zone is due."""

SHORTEST_INTERVAL = 0.2
"""The same after a NOTIFY. Forged ones can cause no more than this."""

SHORTEST, LONGEST = 5, 50
"""Seconds between two comparisons, whatever the SOA record says: a change arrives within a minute."""

AT_ONCE = 8
"""Zones with the same primary servers that are compared or transferred at the same time. Other zones do not wait for a
server that does not respond."""

PROBLEM = "zone_transfer"

MAX_REPORTED = 5
"""Zones whose problem is named; of the others the number is."""


@dataclass(slots=True)
class _Followed:
    """A zone and when it is due. `whole`: its present records are not those of a transfer, so all are requested.
    `is_notified`: a primary server sent NOTIFY since the last comparison began."""

    zone: Zone
    due: float
    whole: bool = False
    is_running: bool = False
    is_notified: bool = False
    problem: Reason | None = None


class SecondaryZones:
    """Does so at the one node of several for which `is_responsible` is true. `clock` is monotonic."""

    def __init__(
        self,
        node: Node,
        is_responsible: Callable[[], bool] = lambda: True,
        destinations: Destinations = DEFAULT,
        clock: Callable[[], float] = time.monotonic,
    ) -> None:
        self._node = node
        self._is_responsible = is_responsible
        self._clock = clock
        self._primaries = PrimaryServers(node, destinations)
        self._zones: Mapping[str, Zone] | None = None
        self._followed: dict[str, _Followed] = {}
        self._slots = defaultdict[Sequence[str], asyncio.Semaphore](partial(asyncio.Semaphore, AT_ONCE))
        self._notified = asyncio.Event()

    async def run(self) -> None:
        """Until cancelled."""
        self._zones, self._followed = None, {}  # after an internal error
        async with asyncio.TaskGroup() as group:
            while True:
                for one in self._take_due():
                    group.create_task(self._refresh(one))
                await asyncio.sleep(SHORTEST_INTERVAL)
                with suppress(TimeoutError):
                    async with asyncio.timeout(INTERVAL - SHORTEST_INTERVAL):
                        await self._notified.wait()
                self._notified.clear()

    def notify(self, zone: str) -> None:
        """Compares the zone at once: a primary server says that it has changed. If that happens during a comparison or
        transfer, another one follows."""
        if one := self._followed.get(zone):
            one.is_notified = True
            if not one.is_running:
                one.due = self._clock()
                self._notified.set()

    async def refresh(self) -> None:
        """Compares the zones that are due with their primary servers, and returns when this is done."""
        await asyncio.gather(*map(self._refresh, self._take_due()))

    def _take_due(self) -> Sequence[_Followed]:
        if not (self._node.documents.has_documents and self._is_responsible()):
            self._zones = None
            self._followed = {}
            self._node.problems.clear(PROBLEM)
            return ()
        if (zones := self._node.config.zones) is not self._zones:
            self._note(zones)
        due = [one for one in self._followed.values() if one.due <= self._clock() and not one.is_running]
        for one in due:
            one.is_running = True
        return due

    def _note(self, zones: Mapping[str, Zone]) -> None:
        """Takes over changed documents. What an operator changed is compared at once, and transferred as a whole."""
        is_start = self._zones is None
        before = self._followed
        self._zones = zones
        self._followed = {}
        for name, zone in zones.items():
            if not zone.primaries:
                continue
            known = before.get(name)
            if known is None or source_of(known.zone) != source_of(zone):
                known = _Followed(zone, self._clock(), whole=not is_start)
            elif not (known.is_running or known.zone.records is zone.records or known.zone.records == zone.records):
                known.whole = True
                known.due = self._clock()
            known.zone = zone
            self._followed[name] = known
        self._report()

    async def _refresh(self, one: _Followed) -> None:
        async with self._slots[one.zone.primaries]:
            one.is_notified = False
            wait = 0
            try:
                await self._update(one)
                one.problem = None
            except TransferFailed as failure:
                one.problem = reason_of(failure)
            except Conflict as conflict:
                log.info(f"zone {one.zone.name} not written: {conflict}")
            except TrunklineError as error:  # the store cannot be written, which it reports itself
                log.warning(f"zone {one.zone.name} not written: {error}")
            except Exception as error:
                cause = note_internal_error(f"the transfer of zone {one.zone.name}", error)
                one.problem = not_transferred(one.zone, [cause])
                wait = LONGEST
        one.due = self._clock()
        if not one.is_notified:
            one.due += wait or next_check(one.zone, failed=one.problem is not None)
        one.is_running = False
        self._report()

    async def _update(self, one: _Followed) -> None:
        """Transfers the zone from the first primary server that has it, if that has a newer serial."""
        server, records = await self._primaries.records(one.zone, None if one.whole else one.zone.soa_serial)
        if records is not None:
            one.zone = await write_records(self._node, one.zone, records, server)
            one.whole = False

    def _report(self) -> None:
        report(self._node.problems, PROBLEM, [one.problem for one in self._followed.values() if one.problem])


def next_check(zone: Zone, *, failed: bool) -> int:
    """Seconds until the next comparison: the refresh interval of the SOA record, or after a failure the retry interval,
    within the limits."""
    soa = zone.contents.sets.get(zone.contents.origin, {}).get(RdataType.SOA)
    if soa is None:
        return SHORTEST
    rdata = soa.rdatas[0]
    wanted = rdata.retry if failed else rdata.refresh  # type: ignore[attr-defined]
    return min(max(wanted, SHORTEST), LONGEST)


def report(problems: Problems, code: str, found: Sequence[Reason]) -> None:
    """Replaces what was reported with this code before."""
    if not found:
        problems.clear(code)
    elif len(found) == 1:
        problems.report(code, found[0])
    else:
        more = max(len(found) - MAX_REPORTED, 0) or None
        problems.report(code, Reason("zones_not_transferred", causes=tuple(found[:MAX_REPORTED]), more=more))
