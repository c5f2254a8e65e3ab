"""Zones in wire format, with a generated SOA if there is none."""

import dns.rdata
import dns.rdataclass
import dns.rdatatype

from tests.support.given import records, zone
from trunkline.documents.zones.keys import ZoneKeys
from trunkline.documents.zones.zone import Zone
from trunkline.snapshot.snapshot import RecordSet, ZoneKey, ZoneRecords
from trunkline.snapshot.zone import compile_zone, with_serial

ORIGIN = b"\7example\3com\0"
A = 1
NS = 2
SOA = 6
TXT = 16


def of_type(zone: Zone, wanted: int, name: bytes = ORIGIN, serial: int = 1) -> RecordSet:
    (soa,) = (record_set for record_set in compile_zone(zone, serial).names[name] if record_set.type == wanted)
    return soa


def soa_text(zone: Zone, serial: int) -> str:
    (wire,) = of_type(zone, SOA, compile_zone(zone, serial).origin, serial).rdatas
    return dns.rdata.from_wire(dns.rdataclass.IN, dns.rdatatype.SOA, wire, 0, len(wire)).to_text()


def test_records_have_their_name_in_lower_case_and_their_ttl() -> None:
    compiled = compile_zone(zone("example.com", records("WWW.Sub", "A", "192.0.2.1", "192.0.2.2", ttl=5)), 1)
    assert compiled.origin == ORIGIN
    assert compiled.names.keys() == {ORIGIN, b"\3www\3sub" + ORIGIN}
    assert compiled.names[b"\3www\3sub" + ORIGIN] == (RecordSet(A, 5, (b"\xc0\0\2\1", b"\xc0\0\2\2")),)


def test_a_record_set_without_a_ttl_has_that_of_the_zone() -> None:
    parsed_zone = zone("example.com", records("@", "TXT", '"x"'), ttl=77)
    assert of_type(parsed_zone, TXT) == RecordSet(TXT, 77, (b"\1x",))


def test_names_in_data_are_absolute() -> None:
    assert of_type(zone(), NS).rdatas == (b"\3ns1" + ORIGIN,)


def test_a_zone_without_a_soa_record_gets_one() -> None:
    assert soa_text(zone(), 42) == "ns1.example.com. hostmaster.example.com. 42 7200 900 1209600 300"


def test_of_a_soa_record_only_the_serial_changes() -> None:
    soa = "ns1.example.com. admin.example.com. {} 1 2 3 4"
    parsed_zone = zone("example.com", records("@", "SOA", soa.format(2026060100), ttl=9))
    assert (soa_text(parsed_zone, 2**32 - 1), of_type(parsed_zone, SOA).ttl) == (soa.format(2**32 - 1), 9)
    assert with_serial(compile_zone(parsed_zone, 41), 42) == compile_zone(parsed_zone, 42)


def test_a_zone_with_a_name_of_maximum_length_has_an_soa() -> None:
    """With hostmaster in front the name would be too long, and a valid zone must not prevent the others."""
    name = ".".join(["a" * 63] * 3 + ["b" * 57])
    assert soa_text(zone(name), 1).split()[1] == f"{name}."


def test_every_record_is_kept() -> None:
    sets = [records(f"host{number}", "A", f"10.0.{number // 250}.{number % 250 + 1}") for number in range(1_000)]
    compiled = compile_zone(zone("example.com", *sets), 1)
    assert sum(len(record_set.rdatas) for types in compiled.names.values() for record_set in types) == 1_000 + 2


PUBLIC = "ab" * 64
KEYS = ZoneKeys.model_validate(
    {"name": "example.com", "since": 0, "keys": [{"private": "01" * 32, "public": PUBLIC, "made": 0}]}
)
ANNOUNCED = KEYS.model_copy(update={"keys": (KEYS.newest.model_copy(update={"announced": True}),)})
DS = 43
RRSIG = 46
DNSKEY = 48
CDS = 59
CDNSKEY = 60


def types_at(zone: ZoneRecords, name: bytes = ORIGIN) -> set[int]:
    return {record_set.type for record_set in zone.names[name]}


def test_a_signed_zone_has_its_keys_and_their_records() -> None:
    compiled = compile_zone(zone(ttl=77), 1, KEYS)
    assert compiled.keys == (ZoneKey(KEYS.newest.tag, bytes.fromhex("01" * 32), bytes.fromhex(PUBLIC)),)
    assert types_at(compiled) == {NS, SOA, DNSKEY}
    assert RecordSet(DNSKEY, 77, (KEYS.newest.dnskey,)) in compiled.names[ORIGIN]


def test_the_parent_is_asked_for_the_ds_record_of_the_newest_announced_key() -> None:
    second = KEYS.newest.model_copy(update={"public": "cd" * 64})
    compiled = compile_zone(zone(), 1, ANNOUNCED.rolled(second))
    data = {record_set.type: record_set.rdatas for record_set in compiled.names[ORIGIN]}
    assert (len(data[DNSKEY]), data[CDNSKEY]) == (2, (ANNOUNCED.newest.dnskey,))
    assert data[CDS] == (ANNOUNCED.newest.ds(ORIGIN),)


def test_records_that_only_a_signing_server_can_make_are_left_out_of_a_signed_zone() -> None:
    signature = "A 13 3 60 20300101000000 20200101000000 1 example.com. AAAA"
    ds = f"1 13 2 {'0a' * 32}"
    parsed_zone = zone(
        "example.com",
        records("www", "A", "192.0.2.1"),
        records("www", "RRSIG", signature),
        records("only", "RRSIG", signature),
        records("sub", "NS", "ns.example.net."),
        records("sub", "DS", ds),
        records("@", "DS", ds),
    )
    unsigned = compile_zone(parsed_zone, 1)
    signed = compile_zone(parsed_zone, 1, KEYS)
    assert types_at(unsigned, b"\3www" + ORIGIN) == {A, RRSIG}
    assert types_at(signed, b"\3www" + ORIGIN) == {A}
    assert signed.names.keys() == unsigned.names.keys() - {b"\4only" + ORIGIN}
    assert types_at(signed, b"\3sub" + ORIGIN) == {NS, DS}
    assert types_at(signed) == {NS, SOA, DNSKEY}


def test_a_change_of_a_signed_zone_with_imported_signatures_equals_a_full_compilation() -> None:
    signature = records("only", "RRSIG", "A 13 3 60 20300101000000 20200101000000 1 example.com. AAAA")
    before = zone("example.com", signature)
    after = zone("example.com", signature, records("www", "A", "192.0.2.1"))
    known = before, compile_zone(before, 1, KEYS)
    assert compile_zone(after, 2, KEYS, known) == compile_zone(after, 2, KEYS)


def test_a_zone_that_asks_for_the_removal_of_its_ds_record_has_only_that_cds_record() -> None:
    compiled = compile_zone(zone("example.com", records("@", "CDS", "0 0 0 00")), 1, ANNOUNCED)
    assert [record_set.rdatas for record_set in compiled.names[ORIGIN] if record_set.type in (CDS, CDNSKEY)] == [
        (b"\0\0\0\0\0",)
    ]
