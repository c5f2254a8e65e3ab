"""DNSSEC records in zone documents: those that are not served, and the DS records that connect a signed zone with its
keys to the parent zone."""

from __future__ import annotations

from collections.abc import Iterator

import dns.rdata
from dns.rdatatype import RdataType

from trunkline.documents.config import Config
from trunkline.documents.dns_name import parse_name, to_text, to_wire
from trunkline.documents.field_problem import FieldProblem, FieldProblems
from trunkline.documents.zones.keys import ZoneKeys, ds_text
from trunkline.documents.zones.records import DNSSEC_TYPES, Contents
from trunkline.documents.zones.zone import Zone
from trunkline.reasons.reason import Reason

_PARENT_SIGNALS = (RdataType.CDS, RdataType.CDNSKEY)


def dnssec_problems(contents: Contents, *, signed: bool) -> FieldProblems:
    """One problem for all DNSSEC records. In a zone that is not `signed` here, validating resolvers answer SERVFAIL if
    signatures are missing; in one that is signed, they are replaced."""
    found = dict(_found(contents))
    if found:
        types = tuple(type_.name for type_ in (*DNSSEC_TYPES, RdataType.DS) if type_ in found)
        reason = Reason("dnssec_records_replaced" if signed else "dnssec_records", types=types)
        yield FieldProblem(min(found.values(), key=_number), reason)


def replaced_types(contents: Contents) -> frozenset[int]:
    """The types in the document that a signed zone is served without, because the node makes these records itself. DS
    is one only at the apex."""
    return frozenset(int(type_) for type_, _ in _found(contents))


def asks_for_removal(contents: Contents) -> bool:
    """Whether the document has CDS or CDNSKEY records that ask the parent to delete the DS record."""
    return any(_is_removal(contents, type_) for type_ in _PARENT_SIGNALS)


def _found(contents: Contents) -> Iterator[tuple[RdataType, str]]:
    """These types in a document, each with the last of its fields."""
    for types in () if contents.types.isdisjoint(DNSSEC_TYPES) else contents.sets.values():
        yield from (
            (type_, types[type_].field) for type_ in DNSSEC_TYPES if type_ in types and not _is_removal(contents, type_)
        )
    if own := contents.sets.get(contents.origin, {}).get(RdataType.DS):  # it belongs into the parent zone
        yield RdataType.DS, own.field


def _is_removal(contents: Contents, type_: RdataType) -> bool:
    """CDS and CDNSKEY with algorithm 0 ask the parent to delete the DS record (RFC 8078 section 4), as intended."""
    apex = contents.sets.get(contents.origin, {})
    return type_ in _PARENT_SIGNALS and type_ in apex and all(one.algorithm == 0 for one in apex[type_].rdatas)  # type: ignore[attr-defined]


def _number(field: str) -> int:
    """The position in the document; those from dynamic updates have none."""
    position = field.rpartition(".")[2]
    return int(position) if position.isdigit() else 0


def signing_problems(zone: Zone, parent: Zone | None, config: Config) -> FieldProblems:
    """Problems of a zone with DS records; `parent` is its parent zone, if that is hosted here too."""
    keys = config.zone_keys.get(zone.name)
    if keys and not zone.dnssec:
        yield FieldProblem("dnssec", Reason("signing_ended", name=zone.name))
    yield from _of_delegations(zone)
    if parent and parent.dnssec:
        yield from _in_parent(zone, parent, keys)


def fits(keys: ZoneKeys, record: dns.rdata.Rdata) -> bool:
    """Whether a DS record is that of one of these keys."""
    origin = to_wire(parse_name(keys.name))
    data = record.to_wire() or b""
    return any(key.ds(origin, record.digest_type) == data for key in keys.keys)  # type: ignore[attr-defined]


def _of_delegations(zone: Zone) -> FieldProblems:
    """DS records that have no effect."""
    contents = zone.contents
    found = [
        (name, types) for name, types in contents.sets.items() if RdataType.DS in types and name != contents.origin
    ]
    for name, types in found:
        if RdataType.NS not in types:
            yield FieldProblem(types[RdataType.DS].field, Reason("ds_without_ns", name=to_text(name)))
    if found and not zone.dnssec:
        yield FieldProblem(found[0][1][RdataType.DS].field, Reason("ds_in_unsigned_zone", zone=zone.name))


def _in_parent(zone: Zone, parent: Zone, keys: ZoneKeys | None) -> FieldProblems:
    """Whether the signed parent zone has the DS record of this zone, and no others."""
    found = parent.contents.sets.get(parse_name(zone.name), {}).get(RdataType.DS)
    if found and not zone.dnssec:
        yield FieldProblem("dnssec", Reason("parent_zone_with_ds", name=zone.name, parent=parent.name))
    if not zone.dnssec or keys is None or any(fits(keys, one) for one in (found.rdatas if found else ())):
        return
    if found or keys.announced:
        ds = ds_text((keys.announced or keys.newest).ds(to_wire(parse_name(zone.name))) or b"")
        code = "parent_zone_with_other_ds" if found else "parent_zone_without_ds"
        yield FieldProblem("dnssec", Reason(code, name=zone.name, parent=parent.name, ds=ds))
