"""The records of a zone at a name server, and what differs between two."""

import dns.exception
import dns.message
import dns.name
import dns.query
import dns.rdata
import dns.tsig
from dns.rdatatype import RdataType

from tests.support.secondary_programs import Key

TIMEOUT = 30.0

Records = frozenset[tuple[dns.name.Name, int, dns.rdata.Rdata]]
"""Each with its TTL."""


def serial_at(server: tuple[str, int], zone: str) -> int | None:
    """None if the server does not answer for the zone."""
    try:
        response = dns.query.udp(dns.message.make_query(zone, "SOA"), server[0], 1.0, server[1])
    except OSError, dns.exception.DNSException:
        return None
    return next((rrset[0].serial for rrset in response.answer if rrset.rdtype == RdataType.SOA), None)


def records_at(server: tuple[str, int], zone: str, key: Key | None = None, source: str | None = None) -> Records:
    """All records, transferred as a whole to this address. Raises OSError or DNSException."""
    signing = {}
    if key:
        signing_key = dns.tsig.Key(key["name"], key["secret"], key["algorithm"])
        signing = {
            "keyring": {signing_key.name: signing_key},
            "keyname": signing_key.name,
            "keyalgorithm": signing_key.algorithm,
        }
    messages = dns.query.xfr(
        server[0], zone, port=server[1], relativize=False, lifetime=TIMEOUT, source=source, **signing
    )
    return frozenset(
        (rrset.name, rrset.ttl, rdata) for message in messages for rrset in message.answer for rdata in rrset
    )


def serial_of(records: Records) -> int:
    """The serial in the SOA record."""
    return next(rdata.serial for _, _, rdata in records if rdata.rdtype == RdataType.SOA)


def is_newer(serial: int, than: int) -> bool:
    """Secondary servers transfer a zone only then (RFC 1982 section 3.2)."""
    return 0 < (serial - than) % 2**32 < 2**31


def difference(expected: Records, records: Records) -> str:
    """The first records that are missing and that are too many."""
    parts = {"lacks": expected - records, "has too many": records - expected}
    return "; ".join(f"{label} {len(part)}: {_text(part)}" for label, part in parts.items() if part)


def _text(records: Records) -> str:
    texts = sorted(f"{name} {ttl} {rdata.rdtype.name} {rdata.to_text()[:80]}" for name, ttl, rdata in records)
    return ", ".join(texts[:3])
