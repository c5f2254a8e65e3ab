"""Converts a zone document into records. Adds a SOA record if it has none, and the DNSSEC records of its keys."""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from dataclasses import replace

import dns.name
import dns.rdata
import dns.rdataclass
from dns.rdatatype import RdataType

from trunkline.documents.copy_on_write import with_changes
from trunkline.documents.dns_name import to_wire
from trunkline.documents.zones.dnssec_records import asks_for_removal, replaced_types
from trunkline.documents.zones.keys import SigningKey, ZoneKeys
from trunkline.documents.zones.records import Contents, ParsedRecordSet
from trunkline.documents.zones.signing_schedule import dnskey_ttl
from trunkline.documents.zones.zone import Zone, changed_names
from trunkline.snapshot.snapshot import RecordSet, ZoneKey, ZoneRecords

REFRESH, RETRY, EXPIRE, NEGATIVE_TTL = 7200, 900, 1_209_600, 300
"""The default SOA in seconds: the first three are from RIPE-203, the last from RFC 2308 section 5."""

SERIAL = slice(-20, -16)
"""The serial in the data of a SOA record: the first of five numbers at its end."""


def compile_zone(
    zone: Zone, serial: int, keys: ZoneKeys | None = None, known: tuple[Zone, ZoneRecords] | None = None
) -> ZoneRecords:
    """The records of a valid zone, with this serial. Without `keys` the zone is not signed.

    `known` is the same zone before a change, with the same keys: only other names are compiled then."""
    contents = zone.contents
    origin = to_wire(zone.contents.origin)
    changed = contents.sets
    present: Mapping[bytes, tuple[RecordSet, ...]] = {}
    if known and not (replaced_types(contents) or replaced_types(known[0].contents)):  # else the records are others
        changed = {name: contents.sets.get(name, {}) for name in changed_names(known[0], zone)}
        present = known[1].names
    found = {to_wire(name): _record_sets(types) for name, types in changed.items()}
    found[origin] = _with_soa(_record_sets(contents.sets.get(contents.origin, {})), _soa_of(zone, serial))
    put = {name: sets for name, sets in found.items() if sets}
    names = with_changes(present, put, found.keys() - put.keys())
    if keys is None:
        return ZoneRecords(origin, names)
    return ZoneRecords(origin, _signed(names, zone, keys), tuple(_zone_key(key) for key in keys.keys))


def _record_sets(types: Mapping[RdataType, ParsedRecordSet]) -> tuple[RecordSet, ...]:
    return tuple(_record_set(type_, found) for type_, found in sorted(types.items()))


def with_serial(records: ZoneRecords, serial: int) -> ZoneRecords:
    """The same records after a change of documents that only the serial depends on."""
    own = records.names[records.origin]
    (soa,) = (one for one in own if one.type == RdataType.SOA)
    changed = {records.origin: _with_soa(own, _numbered(soa, serial))}
    return replace(records, names=with_changes(records.names, changed))


def serial_in(records: ZoneRecords) -> int:
    """The serial of a compiled zone."""
    (soa,) = (one for one in records.names[records.origin] if one.type == RdataType.SOA)
    return int.from_bytes(soa.rdatas[0][SERIAL])


def _soa_of(zone: Zone, serial: int) -> RecordSet:
    contents = zone.contents
    own = contents.sets.get(contents.origin, {}).get(RdataType.SOA)
    found = _record_set(RdataType.SOA, own) if own else _default_soa(contents, zone.ttl)
    return _numbered(found, serial)


def _numbered(soa: RecordSet, serial: int) -> RecordSet:
    (data,) = soa.rdatas
    return replace(soa, rdatas=(data[: SERIAL.start] + serial.to_bytes(4) + data[SERIAL.stop :],))


def _with_soa(sets: Iterable[RecordSet], soa: RecordSet) -> tuple[RecordSet, ...]:
    """The record sets of the origin in their order, a new SOA record last."""
    found = {one.type: one for one in sets} | {soa.type: soa}
    return tuple(found.values())


def _signed(
    names: Mapping[bytes, tuple[RecordSet, ...]], zone: Zone, keys: ZoneKeys
) -> Mapping[bytes, tuple[RecordSet, ...]]:
    """The records of a signed zone: with those of its keys, and without those that only the engine can make."""
    origin = to_wire(zone.contents.origin)
    ttl = dnskey_ttl(zone)
    if replaced := replaced_types(zone.contents):
        below = replaced - {RdataType.DS}  # at a delegation it belongs here
        kept = {
            name: tuple(one for one in sets if one.type not in (replaced if name == origin else below))
            for name, sets in names.items()
        }
        names = {name: sets for name, sets in kept.items() if sets}
    own = [RecordSet(int(RdataType.DNSKEY), ttl, tuple(key.dnskey for key in keys.keys))]
    if (announced := keys.announced) and not asks_for_removal(zone.contents):
        ds = announced.ds(origin) or b""
        own += [RecordSet(int(RdataType.CDS), ttl, (ds,)), RecordSet(int(RdataType.CDNSKEY), ttl, (announced.dnskey,))]
    return with_changes(names, {origin: (*names[origin], *own)})


def _zone_key(key: SigningKey) -> ZoneKey:
    return ZoneKey(key.tag, bytes.fromhex(key.private), bytes.fromhex(key.public))


def _record_set(type_: RdataType, found: ParsedRecordSet) -> RecordSet:
    return RecordSet(int(type_), found.ttl, tuple(rdata.to_wire() or b"" for rdata in found.rdatas))


def _default_soa(contents: Contents, ttl: int) -> RecordSet:
    first_server = contents.sets[contents.origin][RdataType.NS].rdatas[0].to_text()
    timers = f"0 {REFRESH} {RETRY} {EXPIRE} {NEGATIVE_TTL}"
    text = f"{first_server} {_hostmaster(contents.origin).to_text()} {timers}"
    soa = dns.rdata.from_text(dns.rdataclass.IN, RdataType.SOA, text)
    return RecordSet(int(RdataType.SOA), ttl, (soa.to_wire() or b"",))


def _hostmaster(origin: dns.name.Name) -> dns.name.Name:
    try:
        return dns.name.from_text("hostmaster", origin)
    except dns.name.NameTooLong:
        return origin
