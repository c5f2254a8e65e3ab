"""The copy of a zone for other name servers, which know neither lines nor health.

For an access domain, the copy has the answer that a client on the line `default` gets when all checks succeed, without
drained servers. So the copy depends on documents only, and the same serial means the same records. The IP addresses of
flattened hosts are the exception, as they are not in the documents. When they change, an offset raises the serial.

A list with manual_failback has its active member in the copy, because the former primary must get no clients.
"""

import struct
from collections.abc import Iterable, Iterator
from dataclasses import dataclass

from dns.rdatatype import RdataType

from trunkline.documents.access_domain import AccessDomain
from trunkline.documents.config import Config
from trunkline.documents.node_documents import LastGood, LeftAddresses, Ranking
from trunkline.documents.silence import Silence
from trunkline.documents.values.dns_name import text_to_wire, with_parents
from trunkline.documents.values.endpoint import endpoint_type
from trunkline.documents.zones.hosted_names import existing_name
from trunkline.documents.zones.zone import Zone
from trunkline.health.address_status import address_status
from trunkline.health.availability import Availability, pool_status
from trunkline.health.resolution import NOTHING_RESOLVED, Resolutions
from trunkline.lines.catalogue import DEFAULT
from trunkline.snapshot.answers import endpoint_to_wire
from trunkline.snapshot.snapshot import RecordSet, ZoneRecords
from trunkline.snapshot.zone import ABOVE_CHALLENGE, SERIAL
from trunkline.steering.candidates import AnswerKey, answer_key
from trunkline.steering.choice import Choice, ChosenAddress, ChosenPool, Draw
from trunkline.steering.choose import choose, configured_lines
from trunkline.steering.flatten import alias_choice, flatten, flattened_addresses

QUESTION_OFFSET = 12
"""The offset of the zone's name in every message of a transfer. Names in the zone end with a pointer to it."""

_COMPRESSION_POINTER = 0xC000
"""The two bits that mark a pointer to a name (RFC 1035 section 4.1.4)."""

_POINTER_TO_ORIGIN = (_COMPRESSION_POINTER | QUESTION_OFFSET).to_bytes(2)

_CLASS_IN = 1

MAX_COPIED_ADDRESSES = 100
"""The most addresses of one access domain in a copy. By default, BIND refuses a whole zone with a larger record set."""

MADE_BY_SIGNING = frozenset({RdataType.DNSKEY, RdataType.CDS, RdataType.CDNSKEY})
"""Apex records that signing adds. The copy is unsigned, so it omits them."""

_NOT_COPIED = (Silence.kind, Ranking.kind, LastGood.kind, LeftAddresses.kind)
"""Documents that follow from health, or change no answer."""


@dataclass(frozen=True, slots=True)
class ZoneCopy:
    """All records of a zone in wire format. The SOA record is in `soa`, not in `records`.

    Owner names end in a compression pointer to the question of the message, which must be the zone's name.
    """

    soa: bytes
    records: tuple[bytes, ...]
    serial: int


def copy_zone(zone: Zone, served: ZoneRecords, config: Config, resolutions: Resolutions = NOTHING_RESOLVED) -> ZoneCopy:
    """The copy of a zone. `served` has the records that the engine answers with."""
    rrsets_by_name = {name: _by_type(sets) for name, sets in served.names.items() if sets != (ABOVE_CHALLENGE,)}
    for name, record_set in (
        *_alias_records(zone, config, resolutions),
        *_access_domain_records(zone, config, resolutions),
    ):
        if record_set.type != RdataType.CNAME:
            rrsets_by_name.setdefault(name, {})[record_set.type] = record_set
        elif name != served.origin:  # the apex can have no CNAME
            rrsets_by_name[name] = {record_set.type: record_set}
    for name, wildcard in _wildcards_to_repeat(zone, config):
        rrsets_by_name[name] = rrsets_by_name.get(wildcard, {})
    soa = rrsets_by_name[served.origin].pop(int(RdataType.SOA))
    if served.keys:
        for type_ in MADE_BY_SIGNING:
            rrsets_by_name[served.origin].pop(int(type_), None)
    records: list[bytes] = []
    for name, types in rrsets_by_name.items():
        for record_set in types.values():
            records += _wire_records(name, record_set, served)
    (soa_record,) = _wire_records(served.origin, soa, served)
    serial = int.from_bytes(soa.rdatas[0][SERIAL])
    return ZoneCopy(soa_record, tuple(records), serial)


def _wildcards_to_repeat(zone: Zone, config: Config) -> Iterator[tuple[bytes, bytes]]:
    """Other servers let a challenge stop wildcards. So each name above one gets the records of its wildcard, and a
    wildcard of its own. Yields each of these names with the wildcard whose records it needs."""
    for name in sorted(zone.above_challenges):
        closest = next((above for above in with_parents(name) if existing_name(above, config)), name)
        if closest != name:
            wildcard = text_to_wire(f"*.{closest}")
            yield from ((text_to_wire(owner), wildcard) for owner in (name, f"*.{name}"))


def _by_type(sets: Iterable[RecordSet]) -> dict[int, RecordSet]:
    return {record_set.type: record_set for record_set in sets}


def _wire_records(name: bytes, record_set: RecordSet, zone: ZoneRecords) -> Iterator[bytes]:
    relative_name = name[: len(name) - len(zone.origin)]
    owner = relative_name + _POINTER_TO_ORIGIN
    for rdata in record_set.rdatas:
        yield owner + struct.pack("!HHIH", record_set.type, _CLASS_IN, record_set.ttl, len(rdata)) + rdata


def _alias_records(zone: Zone, config: Config, resolutions: Resolutions) -> Iterator[tuple[bytes, RecordSet]]:
    """The A and AAAA records for the ALIAS records of the zone."""
    availability = Availability(resolutions=resolutions)
    for key, alias in zone.aliases.items():
        name, _, _ = key.rpartition("/")
        choice = flatten(alias_choice(alias), {"": alias.host}, (DEFAULT,), availability)
        if config.aliases.get(key) == alias and choice.pools:
            rdatas = tuple(map(endpoint_to_wire, choice.endpoints))
            yield text_to_wire(name), RecordSet(int(RdataType[alias.host.type]), choice.answered_ttl(alias.ttl), rdatas)


def _access_domain_records(zone: Zone, config: Config, resolutions: Resolutions) -> Iterator[tuple[bytes, RecordSet]]:
    """The record sets of all access domains in the zone. CNAME sets come last, because they replace all other records
    of their name. If both A and AAAA give a CNAME for a name, the CNAME for A comes last."""
    domains = [domain for domain in config.access_domains.values() if domain.enabled and _is_in(domain, zone, config)]
    domains.sort(key=lambda domain: domain.key, reverse=True)  # AAAA before A, so that the CNAME for A wins
    stateless = _without_state(config)
    availability = _all_up(domains, stateless, resolutions)
    by_settings: dict[AnswerKey, RecordSet | None] = {}
    cname_sets = []
    for domain in domains:
        settings = answer_key(domain, stateless)
        if settings not in by_settings:
            lines = (DEFAULT,) if DEFAULT in configured_lines(domain, stateless) else ()
            choice = choose(domain, lines, stateless, availability)
            if choice and (hosts := dict(flattened_addresses(domain, stateless))):
                choice = flatten(choice, hosts, (DEFAULT,), Availability(resolutions=resolutions))
            by_settings[settings] = _record_set(domain, choice) if choice else None
        record_set = by_settings[settings]
        if record_set and record_set.type == RdataType.CNAME:
            cname_sets.append((text_to_wire(domain.name), record_set))
        elif record_set:
            yield text_to_wire(domain.name), record_set
    yield from cname_sets


def _is_in(domain: AccessDomain, zone: Zone, config: Config) -> bool:
    return domain.name.endswith(zone.name) and config.zone_of(domain.name) is zone


def _without_state(config: Config) -> Config:
    """The documents without those that follow from health."""
    state_keys = [(kind, key) for kind in _NOT_COPIED for key in config.sorted_keys(kind)]
    state_keys += [(active.kind, active.name) for active in config.active_members.values() if not active.progress]
    if not state_keys:
        return config
    return config.changed([], state_keys, config.revision)  # puts nothing, and removes these keys


def _all_up(domains: Iterable[AccessDomain], config: Config, resolutions: Resolutions) -> Availability:
    """The status of the pools and addresses of these access domains, without any health check. A flattened address is
    down if its host has no IP addresses for the line `default`."""
    pools = {ref.pool: config.pools[ref.pool] for domain in domains for ref in domain.pools}
    names = {ref.address for pool in pools.values() for ref in pool.addresses}
    hosts = {host for name in names if name in config.flattened for host in config.hosts_of(config.flattened[name])}
    for_default = resolutions.only_default(hosts)
    addresses = {name: address_status(config.addresses[name], config, {}, for_default) for name in names}
    return Availability(addresses, {name: pool_status(pool, config, addresses) for name, pool in pools.items()})


def _record_set(domain: AccessDomain, choice: Choice) -> RecordSet | None:
    """All records that a query may get. If the addresses are domain names, the one CNAME points to the address with the
    highest weight, or to the first address if the policy has no weights."""
    if choice.draw is Draw.FAIL:
        return None
    if choice.draw is Draw.EMPTY:
        return RecordSet(int(RdataType[domain.type]), domain.ttl, ())  # it replaces the zone's records
    pool = _heaviest(choice.pools) if choice.draw.is_weighted else choice.pools[0]
    ttl = choice.answered_ttl(domain.ttl)
    if endpoint_type(pool.addresses[0].answered[0]) == "domain":
        address = _heaviest(pool.addresses) if pool.draw.is_weighted else pool.addresses[0]
        return RecordSet(int(RdataType.CNAME), ttl, (endpoint_to_wire(address.endpoint),))
    endpoints = [endpoint for endpoint in choice.endpoints if endpoint_type(endpoint) != "domain"]
    return RecordSet(int(RdataType[domain.type]), ttl, tuple(map(endpoint_to_wire, endpoints[:MAX_COPIED_ADDRESSES])))


def _heaviest[Weighted: (ChosenPool, ChosenAddress)](members: Iterable[Weighted]) -> Weighted:
    return max(members, key=lambda member: member.weight)
