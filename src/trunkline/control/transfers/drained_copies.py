"""Finds out when the secondary servers have copied a drain. Until then they still send users to its server."""

import asyncio
from collections.abc import Iterable

from dns.rdatatype import RdataType

from trunkline.control.dns_client import DnsClient
from trunkline.control.other_ways import other_ways
from trunkline.control.transfers.copy_watch import MAX_SERVERS_AT_ONCE, query_soa
from trunkline.documents.values.dns_name import text_to_wire
from trunkline.documents.zones.serial import is_newer
from trunkline.node.loops.loop import Loop, Now, Outcome, Trigger
from trunkline.node.node import Node
from trunkline.snapshot.compile import Compiled
from trunkline.snapshot.zone import serial_in

MIN_PAUSE = 0.25
MAX_PAUSE = 30.0
"""Seconds between two queries. Within these limits, the pause is a quarter of the age of the newest drain."""


class DrainedCopies(Loop):
    """Fills `Node.copied_drains`. It sends queries only while a drain is missing in a copy."""

    name = "drained_copies"
    triggers = frozenset({Trigger.PUBLICATION})
    timeout = 3600.0

    def __init__(self, node: Node, dns_client: DnsClient) -> None:
        super().__init__()
        self._node = node
        self._sources = dns_client.new_sources()
        self._slots = asyncio.Semaphore(MAX_SERVERS_AT_ONCE)
        self._last_missed: dict[tuple[str, float], float] = {}

    async def step(self, now: Now) -> Outcome:
        """Compares the serials of the zones with drains that are not known to be copied."""
        if not self._node.ready:
            return Outcome()
        compiled = self._node.published.compiled
        config = compiled.config
        drains = [(name, override.since) for name, override in config.overrides.items() if override.state == "drain"]
        copied = {drain: self._node.copied_drains[drain] for drain in drains if drain in self._node.copied_drains}
        awaited = [drain for drain in drains if drain not in copied]
        missed = {}
        if awaited and any(zone.secondaries for zone in config.zones.values()):
            zones = await asyncio.to_thread(_zones_of, awaited, compiled)
            late = await self._late_zones({*names for names in zones.values()}, compiled)
            missed = {drain: now.wall for drain in awaited if not late.isdisjoint(zones[drain])}
            copied |= {drain: self._last_missed.get(drain, 0.0) for drain in awaited if drain not in missed}
        self._node.note_copied_drains(copied)
        self._last_missed = missed
        pauses = (min(max((now.wall - since) / 4, MIN_PAUSE), MAX_PAUSE) for _, since in missed)
        return Outcome(due_in=min(pauses, default=None))

    async def _late_zones(self, zones: Iterable[str], compiled: Compiled) -> set[str]:
        copies = [(zone, server) for zone in zones for server in compiled.config.zones[zone].secondaries]
        results = await asyncio.gather(*(self._is_current(zone, server, compiled) for zone, server in copies))
        return {zone for (zone, _), is_current in zip(copies, results, strict=True) if not is_current}

    async def _is_current(self, zone: str, server: str, compiled: Compiled) -> bool:
        """A server that signs its copy has serials of its own, and so counts as current."""
        records = compiled.snapshot.zones.get(text_to_wire(zone))
        async with self._slots:
            response = await query_soa(self._sources.targets(server), zone)
        rrsets = {rrset.rdtype: rrset for rrset in response.answer} if response else {}
        if records is None or RdataType.SOA not in rrsets:
            return False
        return RdataType.RRSIG in rrsets or not is_newer(serial_in(records), rrsets[RdataType.SOA][0].serial)


def _zones_of(drains: Iterable[tuple[str, float]], compiled: Compiled) -> dict[tuple[str, float], tuple[str, ...]]:
    ways = other_ways(compiled.config, compiled.resolutions)
    return {(address, since): ways.copied_zones(address) for address, since in drains}
