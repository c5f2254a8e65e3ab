"""The record type ALIAS: queries for its name get the IP addresses of another host name, which the nodes resolve.

Unlike a CNAME, an ALIAS record is allowed at the apex and beside other records. It is never sent to a client itself.
"""

from collections.abc import Sequence
from functools import lru_cache

import dns.immutable
import dns.name
import dns.rdata
import dns.rdatatype
from dns.rdatatype import RdataType
from dns.rdtypes.nsbase import UncompressedNS

from trunkline.documents.field_problem import FieldProblem, FieldProblems
from trunkline.documents.values.dns_name import to_text
from trunkline.documents.values.endpoint import endpoint_type, normalize_endpoint
from trunkline.documents.values.ip_text import is_address
from trunkline.reasons.reason import Reason

ALIAS_NUMBER = 65401
"""A number for private use (RFC 6895). PowerDNS sends its ALIAS records with this number in zone transfers."""


@dns.immutable.immutable
class AliasData(UncompressedNS):
    """The data of an ALIAS record: the host name in `target`."""


# Register the name before the second `make`: dnspython names a type when it creates the type's object, and caches it.
dns.rdatatype.register_type(RdataType.make(ALIAS_NUMBER), "ALIAS")
ALIAS = RdataType.make(ALIAS_NUMBER)
dns.rdata.register_type(AliasData, ALIAS, "ALIAS")


@lru_cache(256)
def type_from_text(text: str) -> RdataType:
    """The record type with this name. ANAME is what some providers call ALIAS. Raises dnspython's errors."""
    return ALIAS if text.upper() == "ANAME" else dns.rdatatype.from_text(text)


def alias_problems(
    zone: dns.name.Name, name: dns.name.Name, rdatas: Sequence[dns.rdata.Rdata], field: str
) -> FieldProblems:
    """Problems of the ALIAS records at a name: there may be only one, and its target must be a host name."""
    if len(rdatas) > 1:
        yield FieldProblem(field, Reason("several_aliases", name=to_text(name), count=len(rdatas)))
    target: dns.name.Name = rdatas[0].target  # type: ignore[attr-defined]
    # Without a final dot, the name of the zone is appended even to an IP address or a URL.
    written = target.relativize(zone).to_text(omit_final_dot=True)
    if is_address(written) or not _is_host_name(to_text(target)):
        yield FieldProblem(field, Reason("alias_to_no_host", target=written))


def _is_host_name(text: str) -> bool:
    try:
        return endpoint_type(normalize_endpoint(text)) == "domain"
    except ValueError:
        return False
