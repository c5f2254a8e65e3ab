"""The keys that a moving zone publishes for the other provider, and the errors and warnings about its `move`."""

from collections.abc import Collection

from dns.rdatatype import RdataType

from trunkline.documents.field_problem import FieldProblem, FieldProblems
from trunkline.documents.values.dns_name import to_text, to_wire
from trunkline.documents.zones.keys import ALGORITHM, ZoneKeys
from trunkline.documents.zones.move import MAX_KEYS
from trunkline.documents.zones.public_key import PublicKey
from trunkline.documents.zones.zone import Zone
from trunkline.reasons.reason import Reason

MAX_UDP_RESPONSE = 1232
"""Bytes; resolvers need TCP for a larger response."""

_MESSAGE_OVERHEAD = 12 + 4 + 11
"""Bytes of the header, the question without its name, and the OPT record."""

_RECORD_OVERHEAD = 12
"""Bytes of a record with a compressed name, without its data."""

_OWN_KEY_LENGTH = 4 + 64
"""Bytes of the data of trunkline's DNSKEY record: the fixed fields, and an ECDSA P-256 key."""
_OWN_SIGNATURE_LENGTH = 18 + 64
"""Bytes of the data of trunkline's RRSIG record, without the signer's name: the fixed fields, and the signature."""


def other_keys(zone: Zone, keys: ZoneKeys | None) -> tuple[PublicKey, ...]:
    """The other provider's keys, which are published beside the zone's own `keys`. Empty unless the zone is moving.

    They come from `move.keys`, and from DNSKEY records at the apex, which an imported or transferred signed zone has.
    """
    if zone.move is None:
        return ()
    record_set = zone.contents.sets.get(zone.contents.origin, {}).get(RdataType.DNSKEY)
    keys_in_records = [PublicKey(rdata.to_wire() or b"") for rdata in record_set.rdatas] if record_set else []
    own_keys = {key.public_key for key in keys.keys} if keys else set()
    all_keys = dict.fromkeys([*zone.move.public_keys, *keys_in_records])  # without duplicates
    return tuple(key for key in all_keys if key not in own_keys)


def listed_nameservers(zone: Zone) -> list[str]:
    """The name servers in the zone's own NS records, sorted."""
    record_set = zone.contents.sets.get(zone.contents.origin, {}).get(RdataType.NS)
    return sorted(to_text(rdata.target) for rdata in record_set.rdatas) if record_set else []  # type: ignore[attr-defined]


def move_problems(zone: Zone) -> FieldProblems:
    """Why the zone cannot move as configured."""
    if zone.move and not zone.dnssec:
        yield FieldProblem("move", Reason("move_unsigned"))
    if len(other_keys(zone, keys=None)) > MAX_KEYS:
        yield FieldProblem("move.keys", Reason("too_many_keys", limit=MAX_KEYS))


def move_warnings(zone: Zone, keys: ZoneKeys | None) -> FieldProblems:
    """Warnings about a move that is under way, or that was removed from the zone before it finished. In the second
    case, `keys` still has the progress of the move."""
    if zone.move is None:
        if keys and keys.move and not keys.move.finished:
            yield FieldProblem("move", Reason("move_abandoned", name=zone.name))
        return
    yield FieldProblem("move", Reason("move_under_way", name=zone.name))
    published = other_keys(zone, keys)
    if reason := other_algorithms(published):
        yield FieldProblem("move.keys", reason)
    size = dnskey_response_size(zone, published, own_key_count=len(keys.keys) if keys else 1)
    if size > MAX_UDP_RESPONSE:
        yield FieldProblem("move.keys", Reason("dnskey_response_large", size=size, limit=MAX_UDP_RESPONSE))
    if reason := old_nameservers(zone):
        yield FieldProblem("move.nameservers", reason)


def other_algorithms(keys: Collection[PublicKey]) -> Reason | None:
    """A warning if these keys have algorithms that trunkline does not sign with (RFC 4035 section 2.2)."""
    algorithms = sorted({key.algorithm for key in keys} - {ALGORITHM})
    return Reason("move_other_algorithm", algorithms=tuple(map(str, algorithms))) if algorithms else None


def old_nameservers(zone: Zone) -> Reason | None:
    """A warning if a zone that moves to trunkline still has NS records for the other provider's name servers, as an
    imported zone file does."""
    if zone.move is None or zone.move.direction == "out":
        return None
    names = tuple(name for name in listed_nameservers(zone) if name in zone.move.nameservers)
    return Reason("move_old_nameservers", names=names) if names else None


def dnskey_response_size(zone: Zone, published: Collection[PublicKey], own_key_count: int) -> int:
    """The size in bytes of the signed response to a DNSKEY query, without EDNS options. `published` are the other
    provider's keys."""
    name_length = len(to_wire(zone.contents.origin))
    bytes_per_own_key = 2 * _RECORD_OVERHEAD + _OWN_KEY_LENGTH + _OWN_SIGNATURE_LENGTH + name_length
    bytes_of_other_keys = sum(_RECORD_OVERHEAD + len(key.data) for key in published)
    return _MESSAGE_OVERHEAD + name_length + own_key_count * bytes_per_own_key + bytes_of_other_keys
