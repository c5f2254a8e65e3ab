"""Sends NOTIFY (RFC 1996) to the secondary servers of a zone when its serial changes, so that they transfer it.

Every node sends NOTIFY, because a secondary server may know only some of the nodes as its primary servers.
"""

import asyncio
from collections import defaultdict
from collections.abc import Callable, Iterable, Mapping
from contextlib import suppress
from dataclasses import dataclass
from functools import partial
from itertools import chain, repeat
from typing import NamedTuple

import dns.flags
import dns.message
import dns.name
import dns.rcode
import dns.rdata
import dns.rdataclass
import dns.rrset
from dns.opcode import Opcode
from dns.rcode import Rcode
from dns.rdatatype import RdataType

from trunkline.checks.target import Target
from trunkline.checks.transports import exchange
from trunkline.control.dns_client import DnsClient
from trunkline.control.dns_requests.message import HEADER, rcode_of
from trunkline.control.dns_requests.tsig import key_of
from trunkline.control.transfers.exchange import reason_of_failure
from trunkline.documents.values.dns_name import text_to_wire
from trunkline.documents.zones.primaries import TsigKey
from trunkline.documents.zones.zone import Zone
from trunkline.errors import CannotProbe, NotReady
from trunkline.node.change_feed import ChangeFeed
from trunkline.reasons.reason import Reason
from trunkline.runtime.logs import log
from trunkline.runtime.supervise import note_internal_error
from trunkline.snapshot.compile import Compiled
from trunkline.snapshot.snapshot import RecordSet, ZoneRecords
from trunkline.snapshot.state import EngineState

DELAYS = (1.0, 2.0, 4.0, 8.0, 16.0, 32.0)
"""Seconds between the first attempts."""

LAST_DELAY = 60.0
"""Seconds between further attempts, until the server confirms the serial."""

RESPONSE_TIMEOUT = 1.0
"""Seconds that an attempt waits for the response."""

MAX_ATTEMPTS_PER_SERVER = 100
"""The most simultaneous attempts for one server. The limit is per server, so that a silent server does not delay
others."""

ATTEMPTS_UNTIL_LOGGED = 5
"""After this many attempts without success, a warning is logged."""


@dataclass(slots=True)
class _Announced:
    """The NOTIFY of one zone to one server. `sending` is the task that repeats the message, and `failure` says why the
    server has not confirmed it yet."""

    soa: RecordSet
    key: TsigKey | None
    sending: asyncio.Task[None] | None = None
    failure: Reason | None = None


class _Result(NamedTuple):
    """The result of an attempt. `failure` says why the server may not know the new serial."""

    has_responded: bool
    failure: Reason | None = None


class Announcements:
    """Sends the NOTIFY messages of one node. `published` raises NotReady before the first publication.
    `delays` returns the seconds between the attempts."""

    def __init__(
        self,
        published: Callable[[], EngineState],
        change_feed: ChangeFeed,
        dns_client: DnsClient,
        delays: Callable[[], Iterable[float]] = lambda: chain(DELAYS, repeat(LAST_DELAY)),
    ) -> None:
        self._published = published
        self._change_feed = change_feed
        self._delays = delays
        self._sources = dns_client.new_sources()
        self._announced: dict[tuple[str, str], _Announced] = {}
        """The last NOTIFY, by the name of the zone and the secondary server."""
        self._slots: defaultdict[str, asyncio.Semaphore] = defaultdict(
            partial(asyncio.Semaphore, MAX_ATTEMPTS_PER_SERVER)
        )

    def failures(self, zone: Zone) -> Mapping[str, Reason]:
        """The secondary servers of a zone that have not confirmed its current serial, and why."""
        failures = {}
        for server in zone.secondaries:
            announced = self._announced.get((zone.name, server))
            if announced and announced.failure:
                failures[server] = announced.failure
        return failures

    async def run(self) -> None:
        """Runs until cancelled. At the start all servers are notified, because their serials are not known."""
        self._announced = {}
        last_compiled: Compiled | None = None
        async with asyncio.TaskGroup() as group:
            while True:
                changes = self._change_feed.count
                with suppress(NotReady):
                    compiled = self._published().compiled
                    if last_compiled is None or compiled.snapshot.zones is not last_compiled.snapshot.zones:
                        self._follow(compiled, group)
                        last_compiled = compiled
                await self._change_feed.wait_for_change(changes, LAST_DELAY)

    def _follow(self, compiled: Compiled, group: asyncio.TaskGroup) -> None:
        """Notifies the secondary servers of each zone whose SOA record has changed, and cancels outdated
        notifications."""
        former_announcements = self._announced
        self._announced = {}
        for zone in compiled.config.zones.values():
            records = compiled.snapshot.zones.get(text_to_wire(zone.name)) if zone.secondaries else None
            try:
                if records:
                    self._follow_zone(zone, records, former_announcements, group)
            except Exception as error:
                note_internal_error(f"NOTIFY for zone {zone.name}", error)
        for obsolete in former_announcements.values():
            if obsolete.sending:
                obsolete.sending.cancel()

    def _follow_zone(
        self,
        zone: Zone,
        records: ZoneRecords,
        former_announcements: dict[tuple[str, str], _Announced],
        group: asyncio.TaskGroup,
    ) -> None:
        """Notifies the secondary servers of a zone.

        An earlier announcement with the same SOA record and key stays in use. It is removed from
        `former_announcements`, because the caller cancels all that remain there.
        """
        soa = next(record_set for record_set in records.names[records.origin] if record_set.type == RdataType.SOA)
        for server in zone.secondaries:
            announced = former_announcements.get((zone.name, server))
            if announced and (announced.soa, announced.key) == (soa, zone.tsig):
                del former_announcements[zone.name, server]
            else:
                announced = _Announced(soa, zone.tsig, failure=announced.failure if announced else None)
                announced.sending = group.create_task(self._notify(zone.name, server, announced))
            self._announced[zone.name, server] = announced

    async def _notify(self, zone: str, server: str, announced: _Announced) -> None:
        """Repeats NOTIFY until the server has confirmed the serial, even if the server refuses the message.

        Otherwise a server whose operator has fixed the refusal would keep its old records until it compares serials
        itself, which takes hours.
        """
        for attempt, delay in enumerate(self._delays(), start=1):
            try:
                async with self._slots[server]:
                    has_responded, failure = await self._send(_message(zone, announced), server)
            except Exception as error:
                has_responded = False
                failure = note_internal_error(f"NOTIFY for zone {zone} to {server}", error)
            former_failure = announced.failure
            announced.failure = failure
            if not failure:
                if former_failure:
                    log.info(f"zone {zone}: {server} has confirmed the new serial")
                return
            if attempt == ATTEMPTS_UNTIL_LOGGED or (has_responded and failure != former_failure):
                log.warning(str(Reason("secondary_not_notified", zone=zone, server=server, cause=failure)))
            await asyncio.sleep(delay)

    async def _send(self, message: bytes, server: str) -> _Result:
        """Sends the message from each source address in turn, until the server accepts it."""
        results = []
        for target in self._sources.targets(server):
            result = await _send_to(target, message)
            if result.failure is None:
                self._sources.accepted(target)
                return result
            results.append(result)
        # The server counts as refusing only if it has responded to every source address. Otherwise the message from the
        # address that it accepts may just have been lost.
        has_responded = all(result.has_responded for result in results)
        return _Result(has_responded, results[0].failure)


async def _send_to(target: Target, message: bytes) -> _Result:
    try:
        reply = await exchange(message, target, RESPONSE_TIMEOUT)
    except (OSError, CannotProbe) as error:
        return _Result(has_responded=False, failure=reason_of_failure(error))
    response = reply.payload
    if response is None or len(response) < HEADER or response[:2] != message[:2]:  # the first two bytes are the ID
        return _Result(has_responded=response is not None, failure=Reason("no_answer", seconds=int(RESPONSE_TIMEOUT)))
    rcode = Rcode(rcode_of(response))
    if rcode != Rcode.NOERROR:
        return _Result(has_responded=True, failure=Reason("notify_refused", rcode=dns.rcode.to_text(rcode)))
    return _Result(has_responded=True)


def _message(zone: str, announced: _Announced) -> bytes:
    """A NOTIFY message. It contains the new SOA record, so that a server that is up to date can skip its SOA query."""
    name = dns.name.from_text(zone)
    (soa,) = announced.soa.rdatas
    message = dns.message.make_query(name, RdataType.SOA, flags=dns.flags.AA)
    message.set_opcode(Opcode.NOTIFY)
    rdata = dns.rdata.from_wire(dns.rdataclass.IN, RdataType.SOA, soa, 0, len(soa))
    message.answer.append(dns.rrset.from_rdata(name, announced.soa.ttl, rdata))
    if announced.key:
        message.use_tsig(key_of(announced.key))
    return message.to_wire()
