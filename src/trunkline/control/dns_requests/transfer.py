"""Sends zones to other name servers: whole (AXFR, RFC 5936), or the changes since a serial (IXFR, RFC 1995).

Over UDP there is only IXFR. If the response does not fit, it has only the SOA record, and the client retries over TCP.
The versions of a zone that were transferred recently are kept as *copies*, so that a server which has one of them gets
only the changes next time.
"""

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
from trunkline.documents.values.dns_name import text_to_wire, to_wire
from trunkline.documents.zones.dynamic_updates import UpdatePermission, may_change, parts_of_names
from trunkline.documents.zones.primaries import read_primary
from trunkline.documents.zones.serial import is_newer
from trunkline.documents.zones.zone import Zone
from trunkline.errors import NotReady
from trunkline.node.node import Node
from trunkline.runtime.shielded import shielded
from trunkline.snapshot.snapshot import ZoneRecords
from trunkline.snapshot.zone import SERIAL
from trunkline.snapshot.zone_copy import ZoneCopy, copy_zone

MESSAGE_SIZE = 32_000
"""The maximum bytes of records in one message. The question and a signature are added to this."""

MIN_PAYLOAD = 512
"""Bytes of a response over UDP that every client accepts."""

MAX_PAYLOAD = 1232
"""Maximum bytes of a response over UDP, even if the client accepts more."""

_OPT = b"\0" + int(RdataType.OPT).to_bytes(2) + MAX_PAYLOAD.to_bytes(2) + bytes(6)
"""An OPT record without options, for clients that use EDNS (RFC 6891 section 6.1.1)."""

MAX_COPIES = 4
"""The maximum number of copies that are kept of one zone."""

RECORDS_AT_ONCE = 1000
"""How many records `_set_of` adds in one step. Other threads can run only between the steps."""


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
    """Yields the messages of the response to an AXFR or IXFR request. `client` is the IP address of the sender."""
    name = zone_of(message) or ""
    try:
        zone = node.published.config.zones[name]
    except NotReady, KeyError:  # the zone is not published yet
        yield keys.sign(message, error_response(message, Rcode.SERVFAIL))
        return
    try:
        signature = verify(message, keys.known)
    except NotAccepted as refused:
        yield refused.response
        return
    # A key for dynamic updates may transfer the records that it may change. A permission without names and types covers
    # all records.
    permissions = [permission for permission in zone.updates if signature and permission.key == signature.key]
    may_change_all = any(not permission.names and not permission.types for permission in permissions)
    may_see_all = may_change_all or may_transfer(zone, client, signature)
    is_allowed = may_see_all or bool(permissions)
    copy = await copies.present(name) if is_allowed else None
    if copy is None:
        failure = error_response(message, Rcode.SERVFAIL if is_allowed else Rcode.REFUSED)
        yield signature.sign(failure) if signature else failure
        return
    if not may_see_all:
        copy = await asyncio.to_thread(_restricted, copy, zone, permissions)
    query = dns.message.from_wire(message, keyring=False)
    request = _Request(message, question_of(message), has_edns=query.edns >= 0, signature=signature)
    records = await _records(copies, name, copy, _serial_in(query))
    if transport == "udp" and not request.fits(records, query.payload):
        records = [copy.soa]
    for response in _messages(request, records):
        yield response
        await asyncio.sleep(0)  # a large zone must not delay health checks


def may_transfer(zone: Zone, client: str, signature: Signature | None) -> bool:
    """Whether the client is a secondary server of the zone. If the zone has a key, the request must be signed with it.
    Otherwise the client's address must be listed."""
    if zone.tsig:
        return bool(signature and zone.secondaries and signature.key == zone.tsig)
    return any(address == client for address, _ in map(read_primary, zone.secondaries))


def _restricted(copy: ZoneCopy, zone: Zone, permissions: Sequence[UpdatePermission]) -> ZoneCopy:
    """The copy with only the records that a key with these permissions may change. Tools such as ExternalDNS find their
    records through a transfer."""
    origin = zone.contents.origin
    # The name of each record ends with a pointer to the question. So a name can be parsed only if a header and a
    # question are put in front of it.
    prefix = bytes(HEADER) + to_wire(origin)
    parts = parts_of_names(permissions, origin)
    is_permitted: dict[bytes, bool] = {}  # a cache, by name and type

    def is_changeable(record: bytes) -> bool:
        if not any(part in record for part in parts):  # a quick test that rules out most records without parsing
            return False
        name_end = after_name(record, 0)
        name_and_type = record[: name_end + 2]
        if name_and_type not in is_permitted:
            name, _ = dns.name.from_wire(prefix + record[:name_end], len(prefix))
            type_ = RdataType.make(int.from_bytes(record[name_end : name_end + 2]))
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
    """The records of the response. `serial` is the serial that an IXFR client has, or None for AXFR. A client that is
    up to date gets only the SOA record."""
    if serial is not None:
        if not is_newer(copy.serial, serial):
            return [copy.soa]
        if changes := await copies.changes(name, serial, copy):
            return changes
        if not copy.records:
            # The whole zone would be just two SOA records, which is not a valid IXFR response. So send a change from
            # the client's serial to the current one that removes and adds nothing.
            old_soa = copy.soa[: SERIAL.start] + serial.to_bytes(4) + copy.soa[SERIAL.stop :]
            return copy.soa, old_soa, copy.soa, copy.soa
    return copy.soa, *copy.records, copy.soa


def _messages(request: _Request, records: Iterable[bytes]) -> Iterable[bytes]:
    """Splits the records into messages. Each message repeats the question, because the names of records point to it."""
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
    additional_count = 1 if with_edns else 0
    # The four counts are those of the question, answer, authority and additional sections.
    header = struct.pack("!HHHHHH", message_id, flags, 1, len(records), 0, additional_count)
    message = b"".join((header, request.question, *records, _OPT if with_edns else b""))
    return request.signature.sign(message) if request.signature else message


@dataclass(frozen=True, slots=True)
class _CachedCopy:
    """A copy of a zone, with what is needed to reuse it."""

    served: ZoneRecords
    """The zone in the snapshot that the copy was made from."""
    copy: ZoneCopy
    changes: dict[int, asyncio.Task[Sequence[bytes]]] = field(default_factory=dict)
    """The tasks that compute the IXFR records from an earlier copy to this one, by the serial of the earlier copy."""


class Copies:
    """The recent copies of a node's zones. The newest copy has the records and the serial that the node answers."""

    def __init__(self, node: Node) -> None:
        self._node = node
        self._cache: dict[str, tuple[_CachedCopy, ...]] = {}
        """The copies by zone, the newest first."""
        self._making: defaultdict[str, asyncio.Lock] = defaultdict(asyncio.Lock)

    async def present(self, name: str) -> ZoneCopy | None:
        """A copy of the zone as the node answers it now. None for a secondary zone that has never been transferred."""
        async with self._making[name]:
            compiled = self._node.published.compiled
            config = compiled.config
            served = compiled.snapshot.zones.get(text_to_wire(name))
            self._cache = {zone: copies for zone, copies in self._cache.items() if zone in config.zones}
            if served is None:
                return None
            recent_copies = self._cache.get(name, ())
            if recent_copies and recent_copies[0].served is served:
                return recent_copies[0].copy
            copy = await asyncio.to_thread(copy_zone, config.zones[name], served, config, compiled.resolutions)
            if config.zones[name].secondaries:
                self._cache[name] = (_CachedCopy(served, copy), *recent_copies)[:MAX_COPIES]
            return copy

    async def changes(self, name: str, serial: int, copy: ZoneCopy) -> Sequence[bytes]:
        """The records of an IXFR response that lead from `serial` to `copy`. Empty if no kept copy has that serial, or
        if sending the whole zone is shorter.

        Also empty for a zone with flattened addresses on several nodes. For a moment after a change, two nodes may have
        different addresses for the same serial, and it is unknown which addresses the secondary server has.
        """
        if name in self._node.monitoring.hosts.resolutions.serial_offsets and len(self._node.stored.nodes) > 1:
            return ()
        recent_copies = self._cache.get(name, ())
        old_copy = next((cached.copy for cached in recent_copies if cached.copy.serial == serial), None)
        new_entry = next((cached for cached in recent_copies if cached.copy is copy), None)
        if not (old_copy and new_entry):
            return ()
        if serial not in new_entry.changes:
            new_entry.changes[serial] = asyncio.create_task(asyncio.to_thread(_changes, old_copy, copy))
        return await shielded(new_entry.changes[serial])


def _changes(before: ZoneCopy, after: ZoneCopy) -> Sequence[bytes]:
    """The records of an IXFR response: the removed records after the old SOA record, then the added records after the
    new one (RFC 1995 section 4). Empty if sending the whole zone is shorter."""
    old_records = _set_of(before.records)
    new_records = _set_of(after.records)
    removed = [record for record in before.records if record not in new_records]
    added = [record for record in after.records if record not in old_records]
    if len(removed) + len(added) > len(after.records):
        return ()
    return (after.soa, before.soa, *removed, after.soa, *added, after.soa)


def _set_of(records: Sequence[bytes]) -> set[bytes]:
    """The records as a set. It is built in steps, between which other threads can run."""
    result: set[bytes] = set()
    for start in range(0, len(records), RECORDS_AT_ONCE):
        result.update(records[start : start + RECORDS_AT_ONCE])
    return result
