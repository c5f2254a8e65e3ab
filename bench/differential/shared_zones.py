"""Zones for both servers: zone files for Knot, and for the engine the same records, some of them as access domains.

These access domains give all clients the same answer, the one in the zone file, so both servers should answer alike.
Their names have other records in the engine's zone, which must not be returned.
"""

import random
from array import array
from dataclasses import dataclass, replace

import dns.name
import dns.rdatatype
import dns.zone

from differential.packets import Records
from differential.random_zones import ORIGINS, zone_text
from trunkline.lines.ranges import ClientClasses, Ranges
from trunkline.snapshot.snapshot import Answer, Draw, Group, Plan, RecordSet, SnapshotChange, Steered, ZoneRecords

CLIENT_CLASSES = ClientClasses(
    2,
    Ranges(32, array("I", [0, 0x0A000000, 0x7F000001, 0x80000000]), array("H", [0, 1, 0, 1])),
    Ranges(128, array("Q", [0, 0, 0x20010DB8 << 32, 0]), array("H", [1, 0])),
)
"""Two classes of clients, which get the same answers."""
STEERED_TYPES = (dns.rdatatype.A, dns.rdatatype.AAAA, dns.rdatatype.CNAME)
MAX_STEERED = 50
"""An access domain returns only a part of larger sets, so these stay ordinary records."""


@dataclass(frozen=True)
class SharedZones:
    """The zone files by origin, the change that gives them to the engine, and all record sets of the zones."""

    texts: dict[str, str]
    change: SnapshotChange
    known_records: frozenset[Records]


def make_zones(rng: random.Random, names: int) -> SharedZones:
    """New random zones with that many names in each."""
    texts = {origin: zone_text(origin, rng, names) for origin in ORIGINS}
    zones = {origin: zone_of(origin, text) for origin, text in texts.items()}
    known_records: set[Records] = set()
    for zone in zones.values():
        for name, sets in zone.names.items():
            known_records.update(Records(name, rrset.type, 1, rrset.ttl, frozenset(rrset.rdatas)) for rrset in sets)
    engine_zones = {}
    steered = {}
    for zone in zones.values():
        engine_zones[zone.origin], entries = steer(zone, rng)
        steered.update({entry.key: entry for entry in entries})
    return SharedZones(texts, SnapshotChange(CLIENT_CLASSES, engine_zones, steered=steered), frozenset(known_records))


def zone_of(origin: str, text: str) -> ZoneRecords:
    """A zone file in the form that the engine takes."""
    names: dict[bytes, list[RecordSet]] = {}
    zone = dns.zone.from_text(text, origin, relativize=False, check_origin=False)
    for name, rdataset in zone.iterate_rdatasets():
        rrset = RecordSet(int(rdataset.rdtype), rdataset.ttl, tuple(rdata.to_wire() or b"" for rdata in rdataset))
        names.setdefault(name.to_wire() or b"", []).append(rrset)
    return ZoneRecords(text_to_wire(origin), {name: tuple(sets) for name, sets in names.items()})


def steer(zone: ZoneRecords, rng: random.Random) -> tuple[ZoneRecords, list[Steered]]:
    """Turns about half of the zone's aliases and address sets into access domains.

    Names of a child zone are left out: the child zone answers for them. So are addresses at or below a delegation: they
    are glue.
    """
    cuts = [name for name, sets in zone.names.items() if name != zone.origin and has(sets, dns.rdatatype.NS)]
    names = dict(zone.names)
    steered = []
    for name, sets in zone.names.items():
        if nearest(name) != zone.origin or any(is_within(name, cut) for cut in cuts):
            continue
        for rrset in sets:
            if rrset.type in STEERED_TYPES and len(rrset.rdatas) <= MAX_STEERED and rng.random() < 0.5:
                rest = tuple(other for other in names[name] if other.type != rrset.type)
                names[name] = rest + rng.choice(((), (hidden(rrset),)))
                answer = Answer(Draw.ALL, (Group(rng.choice((Draw.ROTATE, Draw.ALL)), rrset.rdatas),))
                steered.append(Steered(name, rrset.type, rrset.ttl, Plan((0, 0)), (answer,)))
    return replace(zone, names=names), steered


def hidden(rrset: RecordSet) -> RecordSet:
    """A record that the access domain must hide: for an alias any other type, otherwise another record of its type."""
    if rrset.type == dns.rdatatype.CNAME:
        return RecordSet(dns.rdatatype.TXT, 60, (b"\x06hidden",))
    return RecordSet(rrset.type, 60, (b"\0" * len(rrset.rdatas[0]),))


def has(sets: tuple[RecordSet, ...], type_: int) -> bool:
    return any(rrset.type == type_ for rrset in sets)


def text_to_wire(name: str) -> bytes:
    """A name in wire format."""
    return dns.name.from_text(name).to_wire() or b""


WIRE_ORIGINS = sorted((text_to_wire(origin) for origin in ORIGINS), key=len, reverse=True)


def is_within(name: bytes, ancestor: bytes) -> bool:
    """Whether a name in lower case is the ancestor or below it."""
    at = 0
    while len(name) - at > len(ancestor):
        at += 1 + name[at]
    return name[at:] == ancestor


def nearest(name: bytes) -> bytes:
    """The longest origin that contains the name; empty if there is none."""
    return next((origin for origin in WIRE_ORIGINS if is_within(name, origin)), b"")
