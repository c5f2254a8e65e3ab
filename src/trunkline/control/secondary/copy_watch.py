"""Compares the serials that secondary servers answer with those of the nodes, and reports servers that keep an older
copy of a zone: they may have confirmed a NOTIFY, but transferred nothing.

One node of a cluster does so.
"""

from __future__ import annotations

import asyncio
import time
from collections.abc import Callable, Iterator, Sequence
from dataclasses import dataclass

import dns.exception
import dns.message
import dns.rcode
from dns.rdatatype import RdataType

from trunkline.control.secondary.exchange import Primary, TransferFailed, serial_at
from trunkline.control.secondary.follow import summarize
from trunkline.control.secondary.sources import Sources
from trunkline.documents.config import Config
from trunkline.documents.dns_name import text_to_wire
from trunkline.documents.node_documents import KeptSerial
from trunkline.documents.zones.serial import SERIALS, copied_revisions, is_newer, published_serial
from trunkline.errors import CannotProbe, NotReady, TrunklineError
from trunkline.node.node import Node
from trunkline.probes.transports import exchange
from trunkline.reasons.reason import Reason
from trunkline.runtime.destinations import DEFAULT, Destinations
from trunkline.runtime.logs import log
from trunkline.runtime.supervise import note_internal_error
from trunkline.snapshot.compile import Compiled
from trunkline.snapshot.zone import serial_in
from trunkline.store.document_codec import edit_of

INTERVAL = 30.0
"""Seconds between the comparisons."""

LATE_AFTER = 180.0
"""Seconds that a secondary server has for a transfer. Most take one or two."""

TIMEOUT = 2.0
"""Seconds that a query waits for the response."""

AT_ONCE = 50
"""Servers that are queried at the same time."""

PROBLEM = "zone_copies"

Copy = tuple[str, str]
"""A zone and a secondary server, as in the zone's document."""


@dataclass(slots=True)
class _Awaited:
    """The serial that a server should have had after some time. `problem` is what was found last."""

    serial: int
    since: float
    problem: Reason | None = None


class CopyWatch:
    """Does so while `is_responsible` is true. `clock` is monotonic."""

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
        self._sources = Sources(node.known_addresses, destinations)
        self._confirmed: dict[Copy, int] = {}
        self._awaited: dict[Copy, _Awaited] = {}
        self._exceeded: set[Copy] = set()

    async def run(self) -> None:
        """Until cancelled."""
        while True:
            await self.compare()
            await asyncio.sleep(INTERVAL)

    async def compare(self) -> None:
        """Queries the servers that are due, and reports what is wrong."""
        present: dict[Copy, int] = {}
        if self._is_responsible():
            try:
                present = dict(_copies(self._node.published.compiled))
            except NotReady:
                return
        self._confirmed = {copy: serial for copy, serial in self._confirmed.items() if copy in present}
        self._awaited = {
            copy: self._awaited.get(copy) or _Awaited(serial, self._clock())
            for copy, serial in present.items()
            if self._confirmed.get(copy) != serial
        }
        due: dict[str, list[str]] = {}
        for (zone, server), one in self._awaited.items():
            if one.since + LATE_AFTER <= self._clock():
                due.setdefault(server, []).append(zone)
        slots = asyncio.Semaphore(AT_ONCE)
        async with asyncio.TaskGroup() as group:
            for server, zones in due.items():
                group.create_task(self._compare_at(server, zones, slots))
        self._node.problems.note(PROBLEM, summarize([one.problem for one in self._awaited.values() if one.problem]))

    async def _compare_at(self, server: str, zones: Sequence[str], slots: asyncio.Semaphore) -> None:
        """All zones of a server, until it does not respond. The zone's status shows that: it confirms no NOTIFY."""
        async with slots:
            try:
                for zone in zones:
                    if (response := await self._query(server, zone)) is None:
                        return
                    await self._compare(zone, server, response)
            except Exception as error:
                note_internal_error(f"the comparison of serials with {server}", error)

    async def _compare(self, zone: str, server: str, response: dns.message.Message) -> None:
        awaited = self._awaited[zone, server]
        records = self._node.published.compiled.snapshot.zones.get(text_to_wire(zone))
        if records is None:  # deleted meanwhile
            return
        answered = serial_in(records)
        found = {rrset.rdtype: rrset for rrset in response.answer}
        if RdataType.SOA not in found:
            rcode = dns.rcode.to_text(response.rcode())
            awaited.problem = Reason("copy_missing", zone=zone, server=server, rcode=rcode)
            return
        serial = int(found[RdataType.SOA][0].serial)
        if serial == answered or RdataType.RRSIG in found:  # a server that signs its copy has serials of its own
            self._confirmed[zone, server] = answered
            del self._awaited[zone, server]
            return
        newest = await asyncio.to_thread(_newest_serial, self._node.config, zone)
        if is_newer(serial, newest):
            if await self._exceed(zone, server, serial):
                awaited.serial = newest = (serial + 1) % SERIALS
            code = "copy_ahead" if is_newer(serial, newest) else "copy_behind"  # until it has transferred the zone
            awaited.problem = Reason(code, zone=zone, server=server, serial=serial, present=newest)
        elif is_newer(awaited.serial, serial):
            awaited.problem = Reason("copy_behind", zone=zone, server=server, serial=serial, present=answered)
        else:  # it has followed, and the zone has changed again
            self._awaited[zone, server] = _Awaited(answered, self._clock())

    async def _exceed(self, name: str, server: str, serial: int) -> bool:
        """Gives the zone a higher serial than a server has, which may have it from another primary or from before the
        documents were restored. Does so once: if it gets ahead again, it has other sources too."""
        if (name, server) in self._exceeded:
            return False
        primary = Primary(next(self._sources.targets(server)), None)
        try:
            if await serial_at(primary, name) != serial:  # UDP can be forged
                return False
            async with self._node.writing:
                config = self._node.config
                key = (KeptSerial.kind, name)
                if not is_newer(serial, await asyncio.to_thread(_newest_serial, config, name)):
                    return False  # another server had a higher one
                kept = KeptSerial(name=name, serial=serial, after=config.revision + config.serial_skip.skipped)
                await self._node.write([edit_of(kept, config.revisions.get(key, 0))], f"{server} has serial {serial}")
        except (TransferFailed, TrunklineError) as error:
            log.info(f"zone {name} does not get a higher serial than at {server}: {error}")
            return False
        self._exceeded.add((name, server))
        return True

    async def _query(self, server: str, zone: str) -> dns.message.Message | None:
        """The response to a query for the SOA record; None if there is none."""
        query = dns.message.make_query(zone, RdataType.SOA, flags=0, want_dnssec=True)
        for target in self._sources.targets(server):
            try:
                reply = await exchange(query.to_wire(), target, TIMEOUT)
                response = dns.message.from_wire(reply.payload or b"", ignore_trailing=True)
            except (OSError, CannotProbe, dns.exception.DNSException):
                continue
            if query.is_response(response):
                return response
        return None


def _copies(compiled: Compiled) -> Iterator[tuple[Copy, int]]:
    """The serials that this node answers, for each secondary server."""
    for zone in compiled.config.zones.values():
        if zone.secondaries and (records := compiled.snapshot.zones.get(text_to_wire(zone.name))):
            for server in zone.secondaries:
                yield (zone.name, server), serial_in(records)


def _newest_serial(config: Config, name: str) -> int:
    """That of the newest documents, which other nodes may answer already."""
    zone = config.zones.get(name)
    return published_serial(config, zone, copied_revisions(config).get(name, 0)) if zone else 0
