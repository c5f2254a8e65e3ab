"""Checks that secondary servers have the current serial of each zone, and reports servers that keep an older copy.

A confirmed NOTIFY is no proof, because the transfer that follows it may fail.
"""

import asyncio
from collections.abc import Callable, Iterable, Iterator, Sequence
from dataclasses import dataclass
from itertools import islice
from typing import NamedTuple

import dns.exception
import dns.message
import dns.rcode
from dns.rdatatype import RdataType

from trunkline.checks.target import Target
from trunkline.checks.transports import exchange
from trunkline.control.dns_client import DnsClient
from trunkline.control.transfers.exchange import Primary, TransferFailed, serial_at
from trunkline.control.transfers.follow import MAX_NAMED_ZONES, summarize
from trunkline.documents.config import Config
from trunkline.documents.node_documents import KeptSerial
from trunkline.documents.values.dns_name import text_to_wire
from trunkline.documents.zones.serial import SERIALS, copied_revisions, is_newer, published_serial
from trunkline.documents.zones.zone import Zone
from trunkline.errors import CannotProbe, NotReady
from trunkline.node.loops.loop import DerivedChange, Loop, Now, Outcome
from trunkline.node.monitoring.host_lookups import HostLookups
from trunkline.node.problems import Finding
from trunkline.node.storage.store_session import StoreSession
from trunkline.reasons.reason import Reason, several
from trunkline.results.problem_types import COPIES_OUTDATED
from trunkline.runtime.logs import log
from trunkline.runtime.supervise import note_internal_error
from trunkline.snapshot.compile import Compiled
from trunkline.snapshot.state import EngineState
from trunkline.snapshot.zone import serial_in

LATE_AFTER = 180.0
"""Seconds that a secondary server may take to transfer a changed zone. Most need only one or two seconds."""

RESPONSE_TIMEOUT = 2.0
"""Seconds that a query waits for the response."""

MAX_SERVERS_AT_ONCE = 50
"""The most servers that are queried at the same time."""


class Copy(NamedTuple):
    """A zone at a secondary server. `server` is written as in `secondaries` of the zone's document."""

    zone: str
    server: str


@dataclass(slots=True)
class _Awaited:
    """A serial that a server has not confirmed yet. It is due LATE_AFTER seconds after the monotonic time `since`."""

    serial: int
    since: float
    problem: Reason | None = None
    """The problem that the last comparison found, if any."""
    was_ahead: bool = False
    """Whether an earlier comparison found a higher serial at the server, and planned to increase the zone's serial."""


class CopyWatch(Loop):
    """Some time after a zone has changed, queries each of its secondary servers until that server has the new serial.

    A server may have a higher serial than the nodes: it got the zone from another primary, or the nodes were restored
    from a backup. The server would then never transfer the zone, so the zone gets a serial above the server's. This is
    done only once: if the server gets ahead again, it must be getting the zone from elsewhere too.
    """

    name = "zone_copies"
    interval = 30.0
    timeout = 3600.0
    on_one_node = True

    def __init__(
        self, documents: StoreSession, published: Callable[[], EngineState], hosts: HostLookups, dns_client: DnsClient
    ) -> None:
        super().__init__()
        self._documents = documents
        self._published = published
        self._hosts = hosts
        self._sources = dns_client.new_sources()
        self._confirmed: dict[Copy, int] = {}
        """This node's serial at the time when each copy was last found to be up to date."""
        self._awaited: dict[Copy, _Awaited] = {}
        self._exceeded: set[Copy] = set()
        """The copies for which the zone's serial has already been increased once."""
        self._to_exceed: dict[Copy, int] = {}
        """The serials of the copies that the current step has found to be ahead of the nodes."""

    async def step(self, now: Now) -> Outcome:
        """Queries the servers that are due, and reports what is wrong."""
        try:
            serials = dict(_copies(self._published().compiled))
        except NotReady:
            return Outcome()
        self._confirmed = {copy: serial for copy, serial in self._confirmed.items() if copy in serials}
        self._awaited = {
            copy: self._awaited.get(copy) or _Awaited(serial, now.monotonic)
            for copy, serial in serials.items()
            if self._confirmed.get(copy) != serial
        }
        self._to_exceed = {}

        zones_by_server: dict[str, list[str]] = {}
        for copy, awaited in self._awaited.items():
            if awaited.since + LATE_AFTER <= now.monotonic:
                zones_by_server.setdefault(copy.server, []).append(copy.zone)
        slots = asyncio.Semaphore(MAX_SERVERS_AT_ONCE)
        async with asyncio.TaskGroup() as group:
            for server, zones in zones_by_server.items():
                group.create_task(self._compare_at(server, zones, slots, now))

        reason = summarize([awaited.problem for awaited in self._awaited.values() if awaited.problem])
        zone_names = {copy.zone for copy, awaited in self._awaited.items() if awaited.problem}
        findings = [Finding(COPIES_OUTDATED, reason, objects={Zone.kind: zone_names})] if reason else []
        return Outcome(await self._higher_serials(), on_written=self._note_exceeded, findings=findings)

    def stand_by(self) -> None:
        """Forgets the serials, because another node compares them now."""
        self._confirmed = {}
        self._awaited = {}

    async def _compare_at(self, server: str, zones: Sequence[str], slots: asyncio.Semaphore, now: Now) -> None:
        """Compares the serials of these zones at one server, and stops if the server does not respond. A silent server
        is not reported here: it confirms no NOTIFY either, so the status of the zone already shows it."""
        async with slots:
            try:
                for zone in zones:
                    response = await query_soa(self._sources.targets(server), zone)
                    if response is None:
                        return
                    await self._compare(Copy(zone, server), response, now)
            except Exception as error:
                note_internal_error(f"the comparison of serials with {server}", error)

    async def _compare(self, copy: Copy, response: dns.message.Message, now: Now) -> None:
        zone, server = copy
        awaited = self._awaited[copy]
        records = self._published().compiled.snapshot.zones.get(text_to_wire(zone))
        if records is None:  # deleted meanwhile
            return
        own_serial = serial_in(records)
        rrsets = {rrset.rdtype: rrset for rrset in response.answer}
        if RdataType.SOA not in rrsets:
            rcode = dns.rcode.to_text(response.rcode())
            awaited.problem = Reason("copy_missing", zone=zone, server=server, rcode=rcode)
            return
        serial = int(rrsets[RdataType.SOA][0].serial)
        if serial == own_serial or RdataType.RRSIG in rrsets:  # a server that signs its copy has serials of its own
            self._confirmed[copy] = own_serial
            del self._awaited[copy]
            return
        newest_serial = await asyncio.to_thread(_newest_serial, self._documents.config, zone, self._offset(zone))
        if is_newer(serial, newest_serial):
            awaited.problem = await self._note_ahead(copy, serial, newest_serial)
        elif is_newer(awaited.serial, serial):
            awaited.problem = Reason("copy_behind", zone=zone, server=server, serial=serial, present=own_serial)
        else:  # the server has the awaited serial, but the zone has changed again since
            self._awaited[copy] = _Awaited(own_serial, now.monotonic)

    async def _note_ahead(self, copy: Copy, serial: int, newest_serial: int) -> Reason:
        """Handles a server whose `serial` is ahead of the nodes. Plans to give the zone a higher serial, unless that
        was done before. Returns the problem to report."""
        zone, server = copy
        awaited = self._awaited[copy]
        if copy not in self._exceeded and await self._has_serial_over_tcp(copy, serial):
            self._to_exceed[copy] = serial
            if not awaited.was_ahead:  # otherwise an earlier attempt to write the higher serial has failed
                awaited.was_ahead = True
                return Reason("copy_behind", zone=zone, server=server, serial=serial, present=_next_serial(serial))
        return Reason("copy_ahead", zone=zone, server=server, serial=serial, present=newest_serial)

    async def _has_serial_over_tcp(self, copy: Copy, serial: int) -> bool:
        """Whether the server returns the same serial over TCP. This is checked because a UDP response can be forged."""
        primary = Primary(next(self._sources.targets(copy.server)), key=None)
        try:
            return await serial_at(primary, copy.zone) == serial
        except TransferFailed as error:
            log.info(f"zone {copy.zone} does not get a higher serial than at {copy.server}: {error}")
            return False

    async def _higher_serials(self) -> DerivedChange:
        """The change that gives each zone a higher serial than the servers that are ahead."""
        config = self._documents.config
        revision = config.revision + config.serial_skip.skipped
        kept_serials: dict[str, KeptSerial] = {}
        reasons = {}
        for (zone, server), serial in self._to_exceed.items():
            if zone in kept_serials:  # another server of this zone is ahead too
                highest_serial = kept_serials[zone].serial
            else:
                highest_serial = await asyncio.to_thread(_newest_serial, config, zone)
            serial_without_offset = (serial - self._offset(zone)) % SERIALS
            if is_newer(serial_without_offset, highest_serial):
                kept_serials[zone] = KeptSerial(name=zone, serial=serial_without_offset, after=revision)
                reasons[zone] = Reason("change_serial_ahead", server=server, serial=serial)
        reason = several(list(islice(reasons.values(), MAX_NAMED_ZONES)))
        return DerivedChange(config, reason, list(kept_serials.values()))

    def _offset(self, zone: str) -> int:
        """What flattening adds to the serial of a zone."""
        return self._hosts.resolutions.serial_offsets.get(zone, 0)

    def _note_exceeded(self) -> None:
        for copy, serial in self._to_exceed.items():
            self._exceeded.add(copy)
            self._awaited[copy].serial = _next_serial(serial)


async def query_soa(targets: Iterable[Target], zone: str) -> dns.message.Message | None:
    """Queries a server for the SOA record of a zone. Returns None if no valid response arrives."""
    query = dns.message.make_query(zone, RdataType.SOA, flags=0, want_dnssec=True)
    for target in targets:
        try:
            reply = await exchange(query.to_wire(), target, RESPONSE_TIMEOUT)
            response = dns.message.from_wire(reply.payload or b"", ignore_trailing=True)
        except OSError, CannotProbe, dns.exception.DNSException:
            continue
        if query.is_response(response):
            return response
    return None


def _copies(compiled: Compiled) -> Iterator[tuple[Copy, int]]:
    """Each pair of a zone and one of its secondary servers, with the serial that this node answers for the zone."""
    for zone in compiled.config.zones.values():
        if zone.secondaries and (records := compiled.snapshot.zones.get(text_to_wire(zone.name))):
            for server in zone.secondaries:
                yield Copy(zone.name, server), serial_in(records)


def _next_serial(serial: int) -> int:
    return (serial + 1) % SERIALS


def _newest_serial(config: Config, name: str, offset: int = 0) -> int:
    """The serial of a zone in the newest documents. Other nodes may already answer with this serial."""
    zone = config.zones.get(name)
    return published_serial(config, zone, copied_revisions(config).get(name, 0), offset) if zone else 0
