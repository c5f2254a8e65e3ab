"""Converts a zone document into records. Adds a missing SOA record, and the DNSSEC records of the zone's keys."""

from collections.abc import Iterable, Mapping
from dataclasses import replace

import dns.name
import dns.rdata
import dns.rdataclass
from dns.rdatatype import RdataType

from trunkline.documents.containers.copy_on_write import with_changes
from trunkline.documents.values.dns_name import parse_name, text_to_wire, to_wire
from trunkline.documents.zones.alias import ALIAS
from trunkline.documents.zones.dnssec_records import asks_for_removal, replaced_types
from trunkline.documents.zones.keys import SigningKey, ZoneKeys
from trunkline.documents.zones.move_rules import other_keys
from trunkline.documents.zones.records import Contents, ParsedRecordSet
from trunkline.documents.zones.signing_schedule import dnskey_ttl
from trunkline.documents.zones.zone import Zone, changed_names
from trunkline.snapshot.snapshot import RecordSet, ZoneKey, ZoneRecords

# The timers of the default SOA record, in seconds.
REFRESH = 7200  # RIPE-203
RETRY = 900  # RIPE-203
EXPIRE = 1_209_600  # RIPE-203
NEGATIVE_TTL = 300  # RFC 2308 section 5

SERIAL = slice(-20, -16)
"""The bytes of the serial in the data of a SOA record. It is the first of five 32-bit numbers at the end."""

ABOVE_CHALLENGE = RecordSet(0, 0, (b"",))
"""Marks a name that wildcards ignore. No real record has its type (RFC 6895 section 3.1)."""


def compile_zone(
    zone: Zone, serial: int, keys: ZoneKeys | None = None, known: tuple[Zone, ZoneRecords] | None = None
) -> ZoneRecords:
    """The records of a valid zone, with this serial. Without `keys` the zone is not signed.

    `known` has the document and the records of the zone before a change. Only the names that have changed since then
    are compiled again, and the origin, which has the keys."""
    contents = zone.contents
    origin = to_wire(zone.contents.origin)
    changed = contents.sets
    kept_names: Mapping[bytes, tuple[RecordSet, ...]] = {}
    if known:
        old_zone, old_records = known
        if not replaced_types(contents) and not replaced_types(old_zone.contents):  # signing would remove records
            changed = {name: contents.sets.get(name, {}) for name in changed_names(old_zone, zone)}
            changed |= {name: contents.sets.get(name, {}) for name in map(parse_name, old_zone.above_challenges)}
            kept_names = old_records.names
    compiled = {to_wire(name): _record_sets(types) for name, types in changed.items()}
    compiled |= dict.fromkeys(map(text_to_wire, zone.above_challenges), (ABOVE_CHALLENGE,))
    compiled[origin] = _with_soa(_record_sets(contents.sets.get(contents.origin, {})), _soa_of(zone, serial))
    emptied = [name for name, sets in compiled.items() if not sets]
    for name in emptied:
        del compiled[name]
    names = with_changes(kept_names, compiled, emptied)
    if keys is None:
        return ZoneRecords(origin, names)
    return ZoneRecords(origin, _signed(names, zone, keys), tuple(_zone_key(key) for key in keys.keys))


def _record_sets(types: Mapping[RdataType, ParsedRecordSet]) -> tuple[RecordSet, ...]:
    """The record sets of a name. An ALIAS record is left out: the engine gets it as steered answers for A and AAAA."""
    return tuple([_record_set(type_, types[type_]) for type_ in sorted(types) if type_ != ALIAS])


def with_serial(records: ZoneRecords, serial: int) -> ZoneRecords:
    """A compiled zone with another serial."""
    apex_sets = records.names[records.origin]
    (soa,) = (record_set for record_set in apex_sets if record_set.type == RdataType.SOA)
    changed = {records.origin: _with_soa(apex_sets, _soa_with_serial(soa, serial))}
    return replace(records, names=with_changes(records.names, changed))


def serial_in(records: ZoneRecords) -> int:
    """The serial of a compiled zone."""
    (soa,) = (record_set for record_set in records.names[records.origin] if record_set.type == RdataType.SOA)
    return int.from_bytes(soa.rdatas[0][SERIAL])


def _soa_of(zone: Zone, serial: int) -> RecordSet:
    contents = zone.contents
    written = contents.sets.get(contents.origin, {}).get(RdataType.SOA)
    soa = _record_set(RdataType.SOA, written) if written else _default_soa(contents, zone.ttl)
    return _soa_with_serial(soa, serial)


def _soa_with_serial(soa: RecordSet, serial: int) -> RecordSet:
    """The SOA record with this serial."""
    (data,) = soa.rdatas
    return replace(soa, rdatas=(data[: SERIAL.start] + serial.to_bytes(4) + data[SERIAL.stop :],))


def _with_soa(sets: Iterable[RecordSet], soa: RecordSet) -> tuple[RecordSet, ...]:
    """The record sets of the origin with this SOA record. It replaces an existing SOA record, or is appended."""
    by_type = {record_set.type: record_set for record_set in sets}
    by_type[soa.type] = soa
    return tuple(by_type.values())


def _signed(
    names: Mapping[bytes, tuple[RecordSet, ...]], zone: Zone, keys: ZoneKeys
) -> Mapping[bytes, tuple[RecordSet, ...]]:
    """The records of a signed zone: with DNSKEY, CDS and CDNSKEY, and without the types that the engine creates.

    A zone that is moving between providers also gets the other provider's keys. It gets no CDS and CDNSKEY records,
    because a parent that reads them would delete the other provider's DS record."""
    origin = to_wire(zone.contents.origin)
    ttl = dnskey_ttl(zone)
    if replaced := replaced_types(zone.contents):
        remaining = {}
        for name, sets in names.items():
            removed_types = replaced if name == origin else replaced - {RdataType.DS}  # delegations keep their DS
            remaining[name] = tuple(record_set for record_set in sets if record_set.type not in removed_types)
        names = {name: sets for name, sets in remaining.items() if sets}
    public_keys = (*(key.public_key for key in keys.keys), *other_keys(zone, keys))
    key_sets = [RecordSet(int(RdataType.DNSKEY), ttl, tuple(key.data for key in public_keys))]
    announced = keys.announced
    if announced and not zone.move and not asks_for_removal(zone.contents):
        key_sets.append(RecordSet(int(RdataType.CDS), ttl, (announced.ds(origin) or b"",)))
        key_sets.append(RecordSet(int(RdataType.CDNSKEY), ttl, (announced.dnskey,)))
    return with_changes(names, {origin: (*names[origin], *key_sets)})


def _zone_key(key: SigningKey) -> ZoneKey:
    return ZoneKey(key.tag, bytes.fromhex(key.private), bytes.fromhex(key.public))


def _record_set(type_: RdataType, parsed: ParsedRecordSet) -> RecordSet:
    return RecordSet(int(type_), parsed.ttl, parsed.wires)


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
