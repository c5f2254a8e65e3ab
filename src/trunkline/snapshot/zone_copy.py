"""The copy of a zone for other name servers, which know neither lines nor health.

For an access domain it has the answer of clients on the line `default` while all addresses are up. So it depends on
documents only, and the same serial always means the same records.
"""

from __future__ import annotations

import struct
from collections.abc import Iterable, Iterator
from dataclasses import dataclass
from typing import TypeVar

from dns.rdatatype import RdataType

from trunkline.documents.access_domain import AccessDomain, SharedSettings
from trunkline.documents.config import Config
from trunkline.documents.dns_name import text_to_wire
from trunkline.documents.endpoint import endpoint_type
from trunkline.documents.node_documents import ActiveMember, LastGood, Ranking
from trunkline.documents.pool import Override
from trunkline.documents.zones.zone import Zone
from trunkline.health.availability import Availability, address_status, pool_status
from trunkline.lines.catalogue import DEFAULT
from trunkline.snapshot.compile import endpoint_to_wire
from trunkline.snapshot.snapshot import RecordSet, ZoneRecords
from trunkline.snapshot.zone import SERIAL
from trunkline.steering.choice import Choice, ChosenAddress, ChosenPool, Draw
from trunkline.steering.choose import choose, configured_lines

QUESTION_AT = 12
"""The offset of the zone's name in every message of a transfer. Names in the zone end with a pointer to it."""

MADE_BY_SIGNING = frozenset({RdataType.DNSKEY, RdataType.CDS, RdataType.CDNSKEY})
"""Types that make no sense at the top of an unsigned zone."""

_NOT_COPIED = (Override.kind, ActiveMember.kind, Ranking.kind, LastGood.kind)
"""Documents that describe the current state."""


Weighted = TypeVar("Weighted", ChosenPool, ChosenAddress)


@dataclass(frozen=True, slots=True)
class ZoneCopy:
    """All records of a zone as in a message whose question is the zone's name. The SOA record is not in `records`."""

    soa: bytes
    records: tuple[bytes, ...]
    serial: int


def copy_zone(zone: Zone, served: ZoneRecords, config: Config) -> ZoneCopy:
    """The copy of a zone. `served` has the records that the engine answers with."""
    names = {name: {one.type: one for one in sets} for name, sets in served.names.items()}
    for name, found in _of_access_domains(zone, config):
        is_alias = found.type == RdataType.CNAME
        if not (is_alias and name == served.origin):  # the name of a zone can have no CNAME
            names[name] = {found.type: found} if is_alias else {**names.get(name, {}), found.type: found}
    soa = names[served.origin].pop(int(RdataType.SOA))
    if served.keys:
        for type_ in MADE_BY_SIGNING:
            names[served.origin].pop(int(type_), None)
    records = (
        record for name, types in names.items() for one in types.values() for record in _written(name, one, served)
    )
    (first,) = _written(served.origin, soa, served)
    return ZoneCopy(first, tuple(records), int.from_bytes(soa.rdatas[0][SERIAL]))


def _written(name: bytes, found: RecordSet, zone: ZoneRecords) -> Iterator[bytes]:
    owner = name[: len(name) - len(zone.origin)] + (0xC000 | QUESTION_AT).to_bytes(2)
    for rdata in found.rdatas:
        yield owner + struct.pack("!HHIH", found.type, 1, found.ttl, len(rdata)) + rdata


def _of_access_domains(zone: Zone, config: Config) -> Iterator[tuple[bytes, RecordSet]]:
    """The record sets of all access domains in the zone. A CNAME comes last, because it replaces all others of its
    name, and that for type A after that for AAAA."""
    found = [
        one
        for one in config.access_domains.values()
        if one.enabled and (one.name == zone.name or one.name.endswith(f".{zone.name}"))
    ]
    here = sorted((one for one in found if config.zone_of(one.name) is zone), key=lambda one: one.key, reverse=True)
    plain = _without_state(config)
    availability = _all_up(here, plain)
    known = dict[SharedSettings, RecordSet | None]()
    sets: list[tuple[bytes, RecordSet]] = []
    for domain in here:
        if domain.settings not in known:
            lines = (DEFAULT,) if DEFAULT in configured_lines(domain, plain) else ()
            choice = choose(domain, lines, plain, availability)
            known[domain.settings] = _record_set(domain, choice) if choice else None
        if records := known[domain.settings]:
            sets.append((text_to_wire(domain.name), records))
    yield from sorted(sets, key=lambda one: one[1].type == RdataType.CNAME)


def _without_state(config: Config) -> Config:
    """The documents without those that describe the current state, such as overrides."""
    state = [(kind, key) for kind in _NOT_COPIED for key in config.sorted_keys(kind)]
    return config.changed([], state, config.revision) if state else config


def _all_up(domains: Iterable[AccessDomain], config: Config) -> Availability:
    """The status of their pools and addresses without any health check."""
    pools = {ref.pool: config.pools[ref.pool] for one in domains for ref in one.pools}
    names = {ref.address for pool in pools.values() for ref in pool.addresses}
    addresses = {name: address_status(config.addresses[name], config, {}) for name in names}
    return Availability(addresses, {name: pool_status(pool, config, addresses) for name, pool in pools.items()})


def _record_set(domain: AccessDomain, choice: Choice) -> RecordSet | None:
    """All records that a query may get. Of several domain names only the first or heaviest: a name has one CNAME."""
    if choice.draw is Draw.FAIL:
        return None
    pool = _heaviest(choice.pools) if choice.draw is Draw.WEIGHT else choice.pools[0]
    if endpoint_type(pool.addresses[0].endpoint) == "domain":
        one = _heaviest(pool.addresses) if pool.draw is Draw.WEIGHT else pool.addresses[0]
        return RecordSet(int(RdataType.CNAME), domain.ttl, (endpoint_to_wire(one.endpoint),))
    endpoints = [one for one in choice.endpoints if endpoint_type(one) != "domain"]
    return RecordSet(int(RdataType[domain.type]), domain.ttl, tuple(map(endpoint_to_wire, endpoints)))


def _heaviest(members: Iterable[Weighted]) -> Weighted:
    return max(members, key=lambda one: one.weight)
