"""Sends zones to other name servers: whole (AXFR, RFC 5936), or the changes since a serial (IXFR, RFC 1995).

Over UDP there is only IXFR. If the response does not fit, it has only the SOA record, and the client comes over TCP.
The copies that other servers have transferred lately are kept, so that they get only the changes next time.
"""

from __future__ import annotations

import asyncio
from collections import defaultdict
from collections.abc import AsyncIterator, Iterable, Sequence
from dataclasses import dataclass, field, replace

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
"""Bytes of records in a message. It also has a question, and perhaps a signature."""

MIN_PAYLOAD, MAX_PAYLOAD = 512, 1232
"""Limits of a response over UDP. Within them, a client says how many bytes it accepts."""

_OPT = b"\0" + int(RdataType.OPT).to_bytes(2) + MAX_PAYLOAD.to_bytes(2) + bytes(6)
"""EDNS without options, for clients that use it (RFC 6891 section 6.1.1)."""

KEPT = 4
"""Copies of a zone that are kept, the newest first."""

STEP = 1000


@dataclass(frozen=True, slots=True)
class _Request:
    message: bytes
    question: bytes
    has_edns: bool
    signature: Signature | None

    def fits(self, records: Iterable[bytes], payload: int) -> bool:
        """Whether the response with these records is short enough for a client that accepts `payload` bytes."""
        others = HEADER + len(self.question) + (len(_OPT) if self.has_edns else 0)
        others += self.signature.size if self.signature else 0
        spare = min(max(payload, MIN_PAYLOAD), MAX_PAYLOAD) - others
        return all((spare := spare - len(one)) >= 0 for one in records)


async def respond(
    node: Node, message: bytes, client: str, transport: str, *, copies: Copies, keys: Keys
) -> AsyncIterator[bytes]:
    """The messages of the response to the client with that IP address. `copies` are those of this node."""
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
    permissions = [one for one in zone.updates if signature and one.key == signature.key]
    sees_all = may_transfer(zone, client, signature) or any(not (one.names or one.types) for one in permissions)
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
    for one in _messages(request, records):
        yield one
        await asyncio.sleep(0)  # a large zone must not delay health checks


def may_transfer(zone: Zone, client: str, signature: Signature | None) -> bool:
    """Whether this is a secondary server: by its key, or by its address if the zone has no key."""
    if zone.tsig:
        return bool(signature and zone.secondaries and signature.key == zone.tsig)
    return any(read_primary(one)[0] == client for one in zone.secondaries)


def _restricted(copy: ZoneCopy, zone: Zone, permissions: Sequence[UpdatePermission]) -> ZoneCopy:
    """The records that a tool with these permissions may change: ExternalDNS finds its own ones by a transfer."""
    origin = zone.contents.origin
    before = bytes(HEADER) + to_wire(origin)  # the names of records end with a pointer to it
    parts = parts_of_names(permissions, origin)
    known: dict[bytes, bool] = {}

    def is_changeable(record: bytes) -> bool:
        if not any(part in record for part in parts):
            return False
        end = after_name(record, 0)
        name_and_type = record[: end + 2]
        if name_and_type not in known:
            name, _ = dns.name.from_wire(before + record[:end], len(before))
            type_ = RdataType.make(int.from_bytes(record[end : end + 2]))
            known[name_and_type] = may_change(permissions, name, type_, origin)
        return known[name_and_type]

    return replace(copy, records=tuple(filter(is_changeable, copy.records)))


def _serial_in(query: dns.message.Message) -> int | None:
    """The serial of the client's records (RFC 1995 section 3); None if it wants all."""
    if query.question[0].rdtype != RdataType.IXFR:
        return None
    found = [one for one in query.authority if one.rdtype == RdataType.SOA]
    return int(found[0][0].serial) if found else None


async def _records(copies: Copies, name: str, copy: ZoneCopy, serial: int | None) -> Sequence[bytes]:
    """The answer section. Clients that have the present serial get only that."""
    if serial is not None:
        if not is_newer(copy.serial, serial):
            return [copy.soa]
        if changes := await copies.changes(name, serial, copy):
            return changes
        if not copy.records:  # two SOA records alone would be invalid, so this is a list of no changes
            before = copy.soa[: SERIAL.start] + serial.to_bytes(4) + copy.soa[SERIAL.stop :]
            return copy.soa, before, copy.soa, copy.soa
    return copy.soa, *copy.records, copy.soa


def _messages(request: _Request, records: Iterable[bytes]) -> Iterable[bytes]:
    """The response. Each message repeats the question, because the names of records point to it."""
    found: list[bytes] = []
    size = 0
    is_first = True
    for record in records:
        if found and size + len(record) > MESSAGE_SIZE:
            yield _message(request, found, with_edns=is_first and request.has_edns)
            found = []
            size = 0
            is_first = False
        found.append(record)
        size += len(record)
    yield _message(request, found, with_edns=is_first and request.has_edns)


def _message(request: _Request, records: Sequence[bytes], *, with_edns: bool) -> bytes:
    """Authoritative, and with the flag RD of the request."""
    flags = 0x8400 | int.from_bytes(request.message[2:4]) & 0x0100
    counts = (1, len(records), 0, int(with_edns))
    header = request.message[:2] + b"".join(one.to_bytes(2) for one in (flags, *counts))
    message = b"".join((header, request.question, *records, _OPT if with_edns else b""))
    return request.signature.sign(message) if request.signature else message


@dataclass(frozen=True, slots=True)
class _Kept:
    """A copy, the records of the engine that it was made from, and what has changed since others, by their serials."""

    served: ZoneRecords
    copy: ZoneCopy
    changes: dict[int, asyncio.Task[Sequence[bytes]]] = field(default_factory=dict)


class Copies:
    """The copies of one node. They have what it answers with now, and the same serial."""

    def __init__(self, node: Node) -> None:
        self._node = node
        self._known: dict[str, tuple[_Kept, ...]] = {}
        self._making = defaultdict[str, asyncio.Lock](asyncio.Lock)

    async def present(self, name: str) -> ZoneCopy | None:
        """The present copy; None if the zone has no records yet, because it was never transferred here."""
        async with self._making[name]:
            compiled = self._node.published.compiled
            config = compiled.config
            served = compiled.snapshot.zones.get(text_to_wire(name))
            self._known = {one: copies for one, copies in self._known.items() if one in config.zones}
            if served is None:
                return None
            known = self._known.get(name, ())
            if known and known[0].served is served:
                return known[0].copy
            copy = await asyncio.to_thread(copy_zone, config.zones[name], served, config)
            if config.zones[name].secondaries:
                self._known[name] = (_Kept(served, copy), *known[: KEPT - 1])
            return copy

    async def changes(self, name: str, serial: int, copy: ZoneCopy) -> Sequence[bytes]:
        """The answer section with what changed since that serial; empty if it is not known, or if sending everything is
        shorter."""
        known = self._known.get(name, ())
        before = next((one.copy for one in known if one.copy.serial == serial), None)
        after = next((one for one in known if one.copy is copy), None)
        if not (before and after):
            return ()
        if serial not in after.changes:
            after.changes[serial] = asyncio.create_task(asyncio.to_thread(_changes, before, copy))
        return await asyncio.shield(after.changes[serial])


def _changes(before: ZoneCopy, after: ZoneCopy) -> Sequence[bytes]:
    """Old records and then new ones, each after the SOA record that they belong to (RFC 1995 section 4)."""
    old = _set_of(before.records)
    new = _set_of(after.records)
    removed = [one for one in before.records if one not in new]
    added = [one for one in after.records if one not in old]
    if len(removed) + len(added) > len(after.records):
        return ()
    return (after.soa, before.soa, *removed, after.soa, *added, after.soa)


def _set_of(records: Sequence[bytes]) -> set[bytes]:
    """In steps, between which other threads run."""
    found = set[bytes]()
    for start in range(0, len(records), STEP):
        found.update(records[start : start + STEP])
    return found
