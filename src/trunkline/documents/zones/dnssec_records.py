"""Checks the DNSSEC records in zone documents: signatures and keys, which are not served, and the DS records that
connect a signed zone to its parent."""

from collections.abc import Iterator, Sequence

import dns.rdata
from dns.rdatatype import RdataType

from trunkline.documents.config import Config
from trunkline.documents.field_problem import FieldProblem, FieldProblems
from trunkline.documents.values.dns_name import parse_name, to_text, to_wire
from trunkline.documents.zones.keys import ZoneKeys
from trunkline.documents.zones.public_key import ds_text
from trunkline.documents.zones.records import DNSSEC_TYPES, Contents
from trunkline.documents.zones.zone import Zone
from trunkline.reasons.reason import Reason

_PARENT_SIGNALS = (RdataType.CDS, RdataType.CDNSKEY)
"""The types with which a zone asks its parent to change the DS records (RFC 7344)."""


def dnssec_problems(contents: Contents, *, signed: bool, moving: bool = False) -> FieldProblems:
    """A single problem that covers all DNSSEC records in the document, such as those of an imported signed zone.

    If the zone is not `signed` by the node, validating resolvers answer SERVFAIL because signatures are missing. If it
    is, the node replaces these records with its own, except for the DNSKEY records of a zone that is `moving`.
    """
    field_by_type = dict(_dnssec_fields(contents))
    if moving:
        field_by_type.pop(RdataType.DNSKEY, None)
    if field_by_type:
        types = tuple(type_.name for type_ in (*DNSSEC_TYPES, RdataType.DS) if type_ in field_by_type)
        reason = Reason("dnssec_records_replaced" if signed else "dnssec_records", types=types)
        if RdataType.DNSKEY in field_by_type:
            reason = reason.with_remedy(Reason("move_or_delete_keys"))
        first_field = min(field_by_type.values(), key=_position)
        yield FieldProblem(first_field, reason)


def replaced_types(contents: Contents) -> frozenset[int]:
    """The record types in the document that are dropped when the zone is signed, because the node creates such records
    itself. DS is included only if the apex has a DS record."""
    return frozenset(int(type_) for type_, _ in _dnssec_fields(contents))


def asks_for_removal(contents: Contents) -> bool:
    """Whether the document has CDS or CDNSKEY records that ask the parent to delete the DS record."""
    return any(_is_removal(contents, type_) for type_ in _PARENT_SIGNALS)


def _dnssec_fields(contents: Contents) -> Iterator[tuple[RdataType, str]]:
    """Type and field of each record set that signing would replace."""
    if not contents.types.isdisjoint(DNSSEC_TYPES):
        for types in contents.sets.values():
            for type_ in DNSSEC_TYPES:
                if type_ in types and not _is_removal(contents, type_):
                    yield type_, types[type_].field
    if apex_ds := contents.sets.get(contents.origin, {}).get(RdataType.DS):  # it belongs in the parent zone
        yield RdataType.DS, apex_ds.field


def _is_removal(contents: Contents, type_: RdataType) -> bool:
    """Whether the apex has CDS or CDNSKEY records with algorithm 0. They are intentional: they ask the parent to delete
    the DS record (RFC 8078 section 4)."""
    apex = contents.sets.get(contents.origin, {})
    if type_ not in _PARENT_SIGNALS or type_ not in apex:
        return False
    return all(rdata.algorithm == 0 for rdata in apex[type_].rdatas)  # type: ignore[attr-defined]


def _position(field: str) -> int:
    """The position of a record set in the document; 0 for sets from dynamic updates."""
    position = field.rpartition(".")[2]
    return int(position) if position.isdigit() else 0


def signing_problems(zone: Zone, parent: Zone | None, config: Config) -> FieldProblems:
    """Problems with the signing and the DS records of a zone. `parent` is its parent zone, if that is hosted too."""
    keys = config.zone_keys.get(zone.name)
    if keys and not zone.dnssec and not (parent and parent.dnssec and hosted_ds(zone.name, config)):
        yield FieldProblem("dnssec", Reason("signing_ended", name=zone.name))
    yield from _delegation_problems(zone)
    if parent and parent.dnssec and not zone.move:  # during a move, the other provider needs its DS record
        yield from _parent_ds_problems(zone, parent, keys)


def hosted_ds(name: str, config: Config) -> Sequence[dns.rdata.Rdata] | None:
    """The DS records of a zone in its hosted parent; none if that is unsigned. None if the parent is not hosted."""
    parent = config.zone_of(name.partition(".")[2])
    if parent is None or parent.awaits_transfer:
        return None
    origin = parse_name(name)
    if parent.contents.delegation_above(origin) not in (origin, None):  # a zone at other servers lies in between
        return None
    ds_set = parent.contents.sets.get(origin, {}).get(RdataType.DS)
    return ds_set.rdatas if ds_set and (parent.dnssec or parent.primaries) else ()


def fits(keys: ZoneKeys, record: dns.rdata.Rdata) -> bool:
    """Whether a DS record belongs to one of these keys."""
    origin = to_wire(parse_name(keys.name))
    data = record.to_wire() or b""
    return any(key.ds(origin, record.digest_type) == data for key in keys.keys)  # type: ignore[attr-defined]


def _delegation_problems(zone: Zone) -> FieldProblems:
    """Warns about DS records that have no effect: those without NS records, and those in an unsigned zone."""
    contents = zone.contents
    ds_fields = []
    for name, types in contents.sets.items():
        if RdataType.DS in types and name != contents.origin:
            field = types[RdataType.DS].field
            ds_fields.append(field)
            if RdataType.NS not in types:
                yield FieldProblem(field, Reason("ds_without_ns", name=to_text(name)))
    if ds_fields and not zone.dnssec:
        yield FieldProblem(ds_fields[0], Reason("ds_in_unsigned_zone", zone=zone.name))


def _parent_ds_problems(zone: Zone, parent: Zone, keys: ZoneKeys | None) -> FieldProblems:
    """Warns if the signed parent zone lacks the DS record of this zone, or has only DS records that match no key."""
    ds_set = parent.contents.sets.get(parse_name(zone.name), {}).get(RdataType.DS)
    ds_records = ds_set.rdatas if ds_set else ()
    if ds_records and not zone.dnssec:
        yield FieldProblem("dnssec", Reason("parent_zone_with_ds", name=zone.name, parent=parent.name))
    if not zone.dnssec or keys is None or any(fits(keys, record) for record in ds_records):
        return
    if ds_records or keys.announced:
        key = keys.announced or keys.newest
        origin = to_wire(parse_name(zone.name))
        ds = ds_text(key.ds(origin) or b"")
        code = "parent_zone_with_other_ds" if ds_records else "parent_zone_without_ds"
        yield FieldProblem("dnssec", Reason(code, name=zone.name, parent=parent.name, ds=ds))
