"""Follows the primary servers of all secondary zones, and writes their records to the documents.

Only one node of a cluster does so, and the others get the records with the documents. That node regularly *compares*
each zone: it checks whether a primary server has a newer serial. Each new serial is one write in the history. If a zone
cannot be transferred or is invalid, it keeps its last records, and the node reports a problem.
"""

import asyncio
import time
from collections import defaultdict
from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass
from functools import partial

from dns.rdatatype import RdataType

from trunkline.control.dns_client import DnsClient
from trunkline.control.transfers.exchange import TransferFailed
from trunkline.control.transfers.fetch import PrimaryServers, not_transferred, source_of, write_records
from trunkline.documents.zones.zone import Zone
from trunkline.errors import Conflict, TrunklineError
from trunkline.node.node import Node
from trunkline.node.problems import Finding
from trunkline.reasons.reason import Reason, reason_of
from trunkline.results.problem_types import TRANSFER_FAILS
from trunkline.runtime.logs import log
from trunkline.runtime.supervise import note_internal_error
from trunkline.runtime.threads import is_set_within

CHECK_INTERVAL = 1.0
"""Seconds between checks whether a zone is due."""

MIN_CHECK_INTERVAL = 0.2
"""The least seconds between two checks whether a zone is due, even after a NOTIFY. This limits the work that forged
NOTIFY messages can cause."""

MIN_REFRESH = 5
"""Minimum seconds between two comparisons of a zone, whatever its SOA record says."""

MAX_REFRESH = 50
"""Maximum seconds between two comparisons of a zone, so that a change arrives within a minute."""

MAX_ZONES_PER_PRIMARY = 8
"""The most zones with the same primary servers that are compared or transferred at the same time. The limit is per set
of servers, so that a silent server does not delay the zones of other servers."""


MAX_NAMED_ZONES = 5
"""The most zones that a problem names. Further zones are only counted."""


@dataclass(slots=True)
class _Followed:
    """The state of one secondary zone."""

    zone: Zone
    due: float
    """The monotonic time of the next comparison."""
    whole: bool = False
    """Whether to request the whole zone, because the stored records did not come from these primary servers."""
    is_running: bool = False
    is_notified: bool = False
    """Whether a primary server has sent NOTIFY since the last comparison began."""
    problem: Reason | None = None


class SecondaryZones:
    """Follows the secondary zones while `is_responsible` returns True, which it does on only one node of a cluster.
    `clock` must be monotonic."""

    def __init__(
        self,
        node: Node,
        dns_client: DnsClient,
        is_responsible: Callable[[], bool] = lambda: True,
        clock: Callable[[], float] = time.monotonic,
    ) -> None:
        self._node = node
        self._is_responsible = is_responsible
        self._clock = clock
        self._primaries = PrimaryServers(dns_client)
        self._zones: Mapping[str, Zone] | None = None
        self._followed: dict[str, _Followed] = {}
        self._slots: defaultdict[Sequence[str], asyncio.Semaphore] = defaultdict(
            partial(asyncio.Semaphore, MAX_ZONES_PER_PRIMARY)
        )
        self._notified = asyncio.Event()

    async def run(self) -> None:
        """Runs until cancelled. After an internal error it is called again, and begins anew."""
        self._zones = None
        self._followed = {}
        async with asyncio.TaskGroup() as group:
            while True:
                for followed in self._take_due():
                    group.create_task(self._refresh(followed))
                await asyncio.sleep(MIN_CHECK_INTERVAL)
                await is_set_within(self._notified, CHECK_INTERVAL - MIN_CHECK_INTERVAL)
                self._notified.clear()

    def notify(self, zone: str) -> None:
        """Compares the zone at once, because a primary server says that it has changed. If a comparison or transfer is
        running, another comparison follows it."""
        if followed := self._followed.get(zone):
            followed.is_notified = True
            if not followed.is_running:
                followed.due = self._clock()
                self._notified.set()

    async def refresh(self) -> None:
        """Compares the zones that are due with their primary servers, and returns when this is done."""
        await asyncio.gather(*map(self._refresh, self._take_due()))

    def _take_due(self) -> Sequence[_Followed]:
        """The zones that are due for a comparison. They are marked as running."""
        if not (self._node.storage.documents.has_documents and self._is_responsible()):
            self._zones = None
            self._followed = {}
            self._node.problems.clear(TRANSFER_FAILS)
            return ()
        zones = self._node.stored.zones
        if zones is not self._zones:
            self._note(zones)
        due_zones = [
            followed
            for followed in self._followed.values()
            if followed.due <= self._clock() and not followed.is_running
        ]
        for followed in due_zones:
            followed.is_running = True
        return due_zones

    def _note(self, zones: Mapping[str, Zone]) -> None:
        """Updates the followed zones after the documents have changed. If an operator has changed the source or the
        records of a zone, the whole zone is transferred at once."""
        is_start = self._zones is None
        formerly_followed = self._followed
        self._zones = zones
        self._followed = {}
        for name, zone in zones.items():
            if not zone.primaries:
                continue
            followed = formerly_followed.get(name)
            if followed is None or source_of(followed.zone) != source_of(zone):
                followed = _Followed(zone, self._clock(), whole=not is_start)
            elif not followed.is_running and not _has_same_records(followed.zone, zone):
                followed.whole = True
                followed.due = self._clock()
            followed.zone = zone
            self._followed[name] = followed
        self._report()

    async def _refresh(self, followed: _Followed) -> None:
        async with self._slots[followed.zone.primaries]:
            followed.is_notified = False
            forced_delay = 0
            try:
                await self._update(followed)
                followed.problem = None
            except TransferFailed as failure:
                followed.problem = reason_of(failure)
            except Conflict as conflict:
                log.info(f"zone {followed.zone.name} not written: {conflict}")
            except TrunklineError as error:  # the store cannot be written; the node reports that problem separately
                log.warning(f"zone {followed.zone.name} not written: {error}")
            except Exception as error:
                cause = note_internal_error(f"the transfer of zone {followed.zone.name}", error)
                followed.problem = not_transferred(followed.zone, [cause])
                forced_delay = MAX_REFRESH
        followed.due = self._clock()
        if not followed.is_notified:
            followed.due += forced_delay or next_check(followed.zone, failed=followed.problem is not None)
        followed.is_running = False
        self._report()

    async def _update(self, followed: _Followed) -> None:
        """Finds the first primary server that has the zone. If its serial is newer, transfers and stores the zone."""
        known_serial = None if followed.whole else followed.zone.soa_serial
        server, records = await self._primaries.records(followed.zone, known_serial)
        if records is not None:
            followed.zone = await write_records(self._node, followed.zone, records, server)
            followed.whole = False

    def _report(self) -> None:
        failing = {name: followed.problem for name, followed in self._followed.items() if followed.problem}
        reason = summarize([*failing.values()])
        findings = [Finding(TRANSFER_FAILS, reason, objects={Zone.kind: failing.keys()})] if reason else []
        self._node.problems.replace(TRANSFER_FAILS.code, findings)


def _has_same_records(first: Zone, second: Zone) -> bool:
    return first.records is second.records or first.records == second.records


def next_check(zone: Zone, *, failed: bool) -> int:
    """Seconds until the next comparison: the SOA record's refresh interval, or its retry interval after a failure. The
    result is between MIN_REFRESH and MAX_REFRESH."""
    soa = zone.contents.sets.get(zone.contents.origin, {}).get(RdataType.SOA)
    if soa is None:
        return MIN_REFRESH
    rdata = soa.rdatas[0]
    soa_interval = rdata.retry if failed else rdata.refresh  # type: ignore[attr-defined]
    return min(max(soa_interval, MIN_REFRESH), MAX_REFRESH)


def summarize(reasons: Sequence[Reason]) -> Reason | None:
    """One reason for the problems of several zones; None if there are none."""
    if not reasons:
        return None
    if len(reasons) == 1:
        return reasons[0]
    unnamed_reasons = reasons[MAX_NAMED_ZONES:]
    return Reason("zones_not_transferred", causes=tuple(reasons[:MAX_NAMED_ZONES]), more=len(unnamed_reasons) or None)
