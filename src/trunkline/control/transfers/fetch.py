"""Gets the records of secondary zones from their primary servers, and writes them to the documents."""

import asyncio
from collections.abc import Iterable, Iterator

from dns.rdatatype import RdataType

from trunkline.control.change import ConfigChange, Draft
from trunkline.control.dns_client import DnsClient
from trunkline.control.roles import Principal
from trunkline.control.transfers.exchange import Primary, TransferFailed, serial_at, transfer
from trunkline.control.writes.submit import submit
from trunkline.documents.config import Config
from trunkline.documents.role import Role
from trunkline.documents.zones.secondary_zone import with_records
from trunkline.documents.zones.serial import is_newer
from trunkline.documents.zones.zone import RecordSet, Zone
from trunkline.errors import Conflict, DocumentError, NotFound, Problem
from trunkline.node.node import Node
from trunkline.reasons.reason import Reason, reason_of
from trunkline.results.documents import Retransferred

AUTHOR = Principal("zone transfer", Role.OPERATOR)
"""The author of these writes, as shown in the history."""


class PrimaryServers:
    """The primary servers of all zones, as one node reaches them."""

    def __init__(self, dns_client: DnsClient) -> None:
        self._sources = dns_client.new_sources()

    async def records(self, zone: Zone, known_serial: int | None) -> tuple[str, tuple[RecordSet, ...] | None]:
        """Tries the zone's primary servers in order. Returns the first that has the zone, and its records. The records
        are None if the server's serial is still `known_serial`.

        Raises TransferFailed if no server has the zone with that serial or a higher one.
        """
        failures: dict[tuple[str, Reason], Reason] = {}  # by server and cause, so that no such pair is listed twice
        for primary in self._primaries_of(zone):
            try:
                records = await _newer_records(primary, zone, known_serial)
            except TransferFailed as failure:
                cause = reason_of(failure)
                reason = Reason("primary_failed", server=str(primary), source=primary.target.source, cause=cause)
                failures.setdefault((str(primary), cause), reason)
                continue
            self._sources.accepted(primary.target)
            return str(primary), records
        raise TransferFailed(not_transferred(zone, failures.values()))

    def _primaries_of(self, zone: Zone) -> Iterator[Primary]:
        """Each primary server, once for each source address of this node that the server may accept queries from."""
        for server in zone.primaries:
            for target in self._sources.targets(server):
                yield Primary(target, zone.tsig)


async def retransfer(node: Node, name: str, dns_client: DnsClient, *, by: Principal, why: str) -> Retransferred:
    """Replaces all records of a zone with the records of its first primary server that responds, whatever their serial.

    Raises NotFound, and DocumentError if the zone has no primary servers, cannot be transferred or is invalid.
    """
    zone = node.stored.zones.get(name)
    if zone is None:
        raise NotFound(Reason("not_found", kind=Zone.kind, name=name))
    if not zone.primaries:
        raise _refusal(name, Reason("no_primaries"))
    try:
        server, records = await PrimaryServers(dns_client).records(zone, known_serial=None)
        updated_zone = await write_records(node, zone, records or (), server, by=by, why=why)
    except TransferFailed as failure:
        raise _refusal(name, reason_of(failure)) from None
    return Retransferred(
        zone=name,
        server=server,
        serial=updated_zone.soa_serial or 0,
        record_sets=len(updated_zone.records),
        serial_before=zone.soa_serial,
        changed=updated_zone is not zone,
        revision=node.stored.revision,
    )


def not_transferred(zone: Zone, causes: Iterable[Reason]) -> Reason:
    """The problem that a zone could not be transferred. The node keeps answering from the last records, if it has
    any."""
    code = "zone_not_transferred" if zone.records else "zone_never_transferred"
    return Reason(code, zone=zone.name, causes=tuple(causes))


async def write_records(
    node: Node, zone: Zone, records: tuple[RecordSet, ...], server: str, *, by: Principal = AUTHOR, why: str = ""
) -> Zone:
    """Stores the `records` that were transferred from `server`, unless `zone` has the same records. Returns the zone
    with the records. `by` and `why` appear in the history.

    Raises TransferFailed if the records conflict with other documents. Raises Conflict if the zone was deleted during
    the transfer, or its primary servers or key were changed.
    """
    updated_zone = await asyncio.to_thread(_changed, zone, records)
    if updated_zone is None:
        return zone
    serial = updated_zone.soa_serial
    if not updated_zone.dnssec and updated_zone.contents.has(updated_zone.contents.origin, RdataType.DNSKEY):
        raise TransferFailed(Reason("zone_signed_at_primary", zone=updated_zone.name, server=server))

    def derive(config: Config) -> Draft:
        stored_zone = config.zones.get(zone.name)
        if stored_zone is None or source_of(stored_zone) != source_of(zone):
            raise Conflict(Reason("zone_changed_meanwhile", zone=zone.name))
        return Draft(put=[updated_zone if stored_zone is zone else with_records(stored_zone, records)])

    description = str(Reason("change_zone_transferred", serial=serial, server=server))
    try:
        await submit(node, ConfigChange(derive, reason=f"{description}: {why}" if why else description), by)
    except DocumentError as error:
        cause = _describe(error.problems[0], updated_zone)
        raise TransferFailed(
            Reason("zone_transfer_unusable", zone=updated_zone.name, serial=serial, server=server, cause=cause)
        ) from None
    return node.stored.zones.get(updated_zone.name, updated_zone)


async def _newer_records(primary: Primary, zone: Zone, known_serial: int | None) -> tuple[RecordSet, ...] | None:
    """The zone's records at a primary server; None if its serial is still `known_serial`. Raises TransferFailed."""
    serial = await serial_at(primary, zone.name)
    if serial == known_serial:
        return None
    if known_serial is not None and not is_newer(serial, known_serial):
        raise TransferFailed(Reason("serial_went_back", serial=serial, present=known_serial))
    return await transfer(primary, zone, whole=known_serial is None)


def _changed(zone: Zone, records: tuple[RecordSet, ...]) -> Zone | None:
    """The zone with these records, parsed; None if the zone already has the same records. Call this in a thread."""
    if zone.records == records:
        return None
    updated = with_records(zone, records)
    _ = updated.contents  # parses the records in this thread
    return updated


def source_of(zone: Zone) -> object:
    """What determines where the records of a zone come from: its primary servers and its key. If either changes, the
    same serial may stand for other records."""
    return zone.primaries, zone.tsig


def _describe(problem: Problem, zone: Zone) -> Reason:
    """The reason of a validation problem, prefixed with the record set or document in which it was found."""
    kind, _, name = problem.place.partition(" ")
    source = Reason("document", kind=kind, name=name)
    field, *indexes = problem.field.split(".")
    if name == zone.name and field == "records" and indexes:  # the field is like "records.17.data"
        record = zone.records[int(indexes[0])]
        source = Reason("text", text=f"{record.name} {record.type}")
    return Reason("problem_of_record", place=source, problem=problem.reason)


def _refusal(zone: str, reason: Reason) -> DocumentError:
    return DocumentError([Problem(f"{Zone.kind} {zone}", "primaries", reason)])
