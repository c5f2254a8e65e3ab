"""Sends zones to other name servers: whole (AXFR, RFC 5936), or the changes since a serial (IXFR, RFC 1995).

Over UDP there is only IXFR. If the response does not fit, it has only the SOA record, and the client retries over TCP.
The copies that other servers have transferred recently are kept, so that they get only the changes next time.
"""

from __future__ import annotations

import asyncio
import struct
from collections import defaultdict
from collections.abc import AsyncIterator, Iterable, Sequence
from dataclasses import dataclass, field, replace

import dns.flags
import dns.message
import dns.name
from dns.rcode import Rcode
from dns.rdatatype import RdataType

from trunkline.control.dns_requests.message import HEADER, after_name, error_response, question_of, zone_of
from trunkline.control.dns_requests.tsig import Keys, NotAccepted, Signature, verify
from trunkline.documents.dns_name import text_to_wire, to_wire
from trunkline.documents.zones.dynamic_updates import UpdatePermission, may_change, parts_of_names
from trunkline.documents.zones.primaries import read_primary
from trunkline.documents.zones.serial import is_newer
from trunkline.documents.zones.zone import Zone
from trunkline.errors import NotReady
from trunkline.node.node import Node
from trunkline.snapshot.snapshot import ZoneRecords
from trunkline.snapshot.zone import SERIAL
from trunkline.snapshot.zone_copy import ZoneCopy, copy_zone

MESSAGE_SIZE = 32_000
"""Bytes of records in one message. The question and a signature come on top."""

MIN_PAYLOAD = 512
"""Bytes of a response over UDP that every client accepts."""

MAX_PAYLOAD = 1232
"""Maximum bytes of a response over UDP, even if the client accepts more."""

_OPT = b"\0" + int(RdataType.OPT).to_bytes(2) + MAX_PAYLOAD.to_bytes(2) + bytes(6)
"""An OPT record without options, for clients that use EDNS (RFC 6891 section 6.1.1)."""

MAX_COPIES = 4
"""Copies of a zone that are kept."""

RECORDS_AT_ONCE = 1000
"""Records that are added to a set before other threads may run."""


@dataclass(frozen=True, slots=True)
class _Request:
    message: bytes
    question: bytes
    has_edns: bool
    signature: Signature | None

    def fits(self, records: Iterable[bytes], payload: int) -> bool:
        """Whether the response with these records is short enough for a client that accepts `payload` bytes."""
        overhead = HEADER + len(self.question)
        if self.has_edns:
            overhead += len(_OPT)
        if self.signature:
            overhead += self.signature.size
        room = min(max(payload, MIN_PAYLOAD), MAX_PAYLOAD) - overhead
        for record in records:
            room -= len(record)
            if room < 0:
                return False
        return True


async def respond(
    node: Node, message: bytes, client: str, transport: str, *, copies: Copies, keys: Keys
) -> AsyncIterator[bytes]:
    """The messages of the response to the client with that IP address."""
    name = zone_of(message) or ""
    try:
        zone = node.compiled_config.zones[name]
    except (NotReady, KeyError):  # its documents are not published yet
        yield keys.sign(message, error_response(message, Rcode.SERVFAIL))
        return
    try:
        signature = verify(message, keys.known)
    except NotAccepted as refused:
        yield refused.response
        return
    permissions = [permission for permission in zone.updates if signature and permission.key == signature.key]
    may_change_all = any(not (permission.names or permission.types) for permission in permissions)
    sees_all = may_change_all or may_transfer(zone, client, signature)
    is_allowed = sees_all or bool(permissions)
    copy = await copies.present(name) if is_allowed else None
    if copy is None:
        failure = error_response(message, Rcode.SERVFAIL if is_allowed else Rcode.REFUSED)
        yield signature.sign(failure) if signature else failure
        return
    if not sees_all:
        copy = await asyncio.to_thread(_restricted, copy, zone, permissions)
    query = dns.message.from_wire(message, keyring=False)
    request = _Request(message, question_of(message), query.edns >= 0, signature)
    records = await _records(copies, name, copy, _serial_in(query))
    if transport == "udp" and not request.fits(records, query.payload):
        records = [copy.soa]
    for response in _messages(request, records):
        yield response
        await asyncio.sleep(0)  # a large zone must not delay health checks


def may_transfer(zone: Zone, client: str, signature: Signature | None) -> bool:
    """Whether the client is a secondary server. It is recognised by its key, or by its address if the zone has none."""
    if zone.tsig:
        return bool(signature and zone.secondaries and signature.key == zone.tsig)
    return any(address == client for address, _ in map(read_primary, zone.secondaries))


def _restricted(copy: ZoneCopy, zone: Zone, permissions: Sequence[UpdatePermission]) -> ZoneCopy:
    """The records that a tool with these permissions may change: ExternalDNS finds its records through a transfer."""
    origin = zone.contents.origin
    prefix = bytes(HEADER) + to_wire(origin)  # the names of records end with a pointer to the origin in the question
    parts = parts_of_names(permissions, origin)
    is_permitted: dict[bytes, bool] = {}

    def is_changeable(record: bytes) -> bool:
        if not any(part in record for part in parts):
            return False
        end = after_name(record, 0)
        name_and_type = record[: end + 2]
        if name_and_type not in is_permitted:
            name, _ = dns.name.from_wire(prefix + record[:end], len(prefix))
            type_ = RdataType.make(int.from_bytes(record[end : end + 2]))
            is_permitted[name_and_type] = may_change(permissions, name, type_, origin)
        return is_permitted[name_and_type]

    return replace(copy, records=tuple(filter(is_changeable, copy.records)))


def _serial_in(query: dns.message.Message) -> int | None:
    """The serial that an IXFR client has (RFC 1995 section 3); None if the client wants the whole zone."""
    if query.question[0].rdtype != RdataType.IXFR:
        return None
    soa_sets = [rrset for rrset in query.authority if rrset.rdtype == RdataType.SOA]
    if not soa_sets:
        return None
    soa, *_ = soa_sets[0]
    return int(soa.serial)


async def _records(copies: Copies, name: str, copy: ZoneCopy, serial: int | None) -> Sequence[bytes]:
    """The answer section. A client that has the current serial gets only the SOA record."""
    if serial is not None:
        if not is_newer(copy.serial, serial):
            return [copy.soa]
        if changes := await copies.changes(name, serial, copy):
            return changes
        if not copy.records:  # two SOA records alone would be invalid, so an empty list of changes is sent
            old_soa = copy.soa[: SERIAL.start] + serial.to_bytes(4) + copy.soa[SERIAL.stop :]
            return copy.soa, old_soa, copy.soa, copy.soa
    return copy.soa, *copy.records, copy.soa


def _messages(request: _Request, records: Iterable[bytes]) -> Iterable[bytes]:
    """The response. Each message repeats the question, because the names of records point to it."""
    batch: list[bytes] = []
    size = 0
    is_first = True
    for record in records:
        if batch and size + len(record) > MESSAGE_SIZE:
            yield _message(request, batch, with_edns=is_first and request.has_edns)
            batch = []
            size = 0
            is_first = False
        batch.append(record)
        size += len(record)
    yield _message(request, batch, with_edns=is_first and request.has_edns)


def _message(request: _Request, records: Sequence[bytes], *, with_edns: bool) -> bytes:
    """One message of the response. It is authoritative, and repeats the flag RD of the request."""
    message_id, request_flags = struct.unpack_from("!HH", request.message)
    flags = dns.flags.QR | dns.flags.AA | (request_flags & dns.flags.RD)
    header = struct.pack("!HHHHHH", message_id, flags, 1, len(records), 0, 1 if with_edns else 0)
    message = b"".join((header, request.question, *records, _OPT if with_edns else b""))
    return request.signature.sign(message) if request.signature else message


@dataclass(frozen=True, slots=True)
class _CachedCopy:
    """A copy of a zone, and the engine's records that it was made from. `changes` has the differences from earlier
    copies, by their serials."""

    served: ZoneRecords
    copy: ZoneCopy
    changes: dict[int, asyncio.Task[Sequence[bytes]]] = field(default_factory=dict)


class Copies:
    """The recent copies of a node's zones. The newest copy has the records and the serial that the node answers."""

    def __init__(self, node: Node) -> None:
        self._node = node
        self._cache: dict[str, tuple[_CachedCopy, ...]] = {}
        """The copies by zone, the newest first."""
        self._making: defaultdict[str, asyncio.Lock] = defaultdict(asyncio.Lock)

    async def present(self, name: str) -> ZoneCopy | None:
        """The current copy; None if the zone has no records yet, because this node has never received them."""
        async with self._making[name]:
            compiled = self._node.published.compiled
            config = compiled.config
            served = compiled.snapshot.zones.get(text_to_wire(name))
            self._cache = {zone: copies for zone, copies in self._cache.items() if zone in config.zones}
            if served is None:
                return None
            recent = self._cache.get(name, ())
            if recent and recent[0].served is served:
                return recent[0].copy
            copy = await asyncio.to_thread(copy_zone, config.zones[name], served, config)
            if config.zones[name].secondaries:
                self._cache[name] = (_CachedCopy(served, copy), *recent)[:MAX_COPIES]
            return copy

    async def changes(self, name: str, serial: int, copy: ZoneCopy) -> Sequence[bytes]:
        """The answer section with the changes since that serial. Empty if no copy has that serial, or if the whole zone
        is shorter."""
        recent = self._cache.get(name, ())
        before = next((cached.copy for cached in recent if cached.copy.serial == serial), None)
        after = next((cached for cached in recent if cached.copy is copy), None)
        if not (before and after):
            return ()
        if serial not in after.changes:
            after.changes[serial] = asyncio.create_task(asyncio.to_thread(_changes, before, copy))
        return await asyncio.shield(after.changes[serial])


def _changes(before: ZoneCopy, after: ZoneCopy) -> Sequence[bytes]:
    """Old records and then new ones, each after the SOA record that they belong to (RFC 1995 section 4)."""
    old = _set_of(before.records)
    new = _set_of(after.records)
    removed = [record for record in before.records if record not in new]
    added = [record for record in after.records if record not in old]
    if len(removed) + len(added) > len(after.records):
        return ()
    return (after.soa, before.soa, *removed, after.soa, *added, after.soa)


def _set_of(records: Sequence[bytes]) -> set[bytes]:
    """The records as a set. It is built in steps, between which other threads can run."""
    result: set[bytes] = set()
    for start in range(0, len(records), RECORDS_AT_ONCE):
        result.update(records[start : start + RECORDS_AT_ONCE])
    return result
