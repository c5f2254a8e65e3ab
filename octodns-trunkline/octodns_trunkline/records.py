"""Converts plain records between the notations of trunkline and octoDNS.

trunkline stores records as they were typed, with names that may be relative. For octoDNS, names in data are absolute,
also those that lack the final dot.
"""

import re
from typing import Any

import dns.exception
import dns.name
import dns.rdata
import dns.rdatatype
from octodns.record import Record
from octodns.record.rr import Rrset

from octodns_trunkline.node import Body

DEFAULT_TTL = 600
"""Seconds; the default TTL of zones in trunkline."""

TEXT_TYPES = ("SPF", "TXT")
TYPES_WITH_NAMES = ("ALIAS", "CNAME", "DNAME", "HTTPS", "MX", "NAPTR", "NS", "PTR", "SRV", "SVCB")

_STRING = re.compile(r'"((?:[^"\\]|\\.)*)"|((?:[^"\\]|\\.)+)', re.DOTALL)
"""Matches a quoted string, or a stretch of unquoted text."""
_ESCAPE = re.compile(rb"\\([0-9]{3}|.)", re.DOTALL)


def key_of(record_set: Body, zone_name: str) -> tuple[str, str]:
    """The full name in lower case and without the final dot, and the type as octoDNS calls it."""
    name = dns.name.from_text(record_set.get("name") or "@", dns.name.from_text(zone_name))
    type = str(record_set["type"]).upper()
    if type in ("ALIAS", "ANAME"):
        type = "ALIAS"
    elif type.startswith("TYPE"):
        type = dns.rdatatype.to_text(dns.rdatatype.from_text(type))
    return name.to_text(omit_final_dot=True).lower(), type


def read_record(zone: Any, stored_zone: Body, record_set: Body) -> Body:
    """The data from which octoDNS makes the record of a stored record set."""
    name, type = key_of(record_set, stored_zone["name"])
    ttl = record_set.get("ttl")
    if ttl is None:
        ttl = stored_zone.get("ttl", DEFAULT_TTL)
    texts = [_normalized(type, text, dns.name.from_text(zone.name)) for text in record_set["data"]]
    if type in TEXT_TYPES:
        return {"type": type, "ttl": ttl, "values": [text.replace(";", "\\;") for text in texts]}
    data: Body = Record.registered_types()[type].data_from_rrset(Rrset(f"{name}.", type, ttl, texts))
    return data


def record_set_of(record: Any) -> Body:
    """A record of octoDNS as trunkline stores it."""
    texts = [str(text) for text in record.to_rrset().rdatas]
    if record._type in TYPES_WITH_NAMES:
        texts = [_normalized(record._type, text, dns.name.root) for text in texts]
    # A relative name that ends with the zone's name would be refused as a forgotten final dot.
    is_ambiguous = f".{record.name}.".endswith(f".{record.zone.name}")
    name = record.fqdn if is_ambiguous else record.name or "@"
    return {"name": name, "type": record._type, "ttl": record.ttl, "data": texts}


def have_same_answers(record: Any, other: Any) -> bool:
    """Whether two plain records differ only in their notation, such as in a final dot."""
    return record.ttl == other.ttl and _normalized_values(record) == _normalized_values(other)


def _normalized_values(record: Any) -> set[str]:
    return {_normalized(record._type, str(text), dns.name.root) for text in record.to_rrset().rdatas}


def _normalized(type: str, text: str, origin: dns.name.Name) -> str:
    """Data in its usual notation, with absolute names; for TXT the bare text. Invalid data is left for the node to
    explain."""
    if type in TEXT_TYPES and not text.startswith("\\#"):
        return _joined_strings(text)
    try:
        rdata = dns.rdata.from_text("IN", "CNAME" if type == "ALIAS" else type, text, origin, relativize=False)
    except dns.exception.DNSException, ValueError:
        return text
    return _joined_strings(rdata.to_text()) if type in TEXT_TYPES else rdata.to_text(chunksize=0)


def _joined_strings(text: str) -> str:
    """The text of a TXT record. As in trunkline, unquoted text is one string, with its spaces and semicolons."""
    strings = []
    for quoted, unquoted in _STRING.findall(text):
        is_grouping = unquoted.strip() in ("(", ")") and '"' in text
        if not is_grouping:
            strings.append(quoted or unquoted.strip())
    return _ESCAPE.sub(_unescaped, "".join(strings).encode()).decode(errors="replace")


def _unescaped(escape: re.Match[bytes]) -> bytes:
    code = escape[1]
    return code if len(code) == 1 else bytes([int(code) % 256])
