"""Short cuts for the notations that most records of a large zone have: names without escapes, and IPv4 addresses.

The results are those of dnspython. Its parsers read a character at a time, and its constructors guard each assignment,
so these functions fill the slots of its objects themselves (decision 20).
"""

import re

import dns.name
import dns.rdata
from dns.rdataclass import IN
from dns.rdatatype import RdataType
from dns.rdtypes.IN.A import A

MAX_NAME_BYTES = 255
"""In wire format (RFC 1035 section 2.3.4)."""

_BYTE = r"(?:25[0-5]|2[0-4][0-9]|1[0-9][0-9]|[1-9]?[0-9])"
_IPV4 = re.compile(rf"{_BYTE}(?:\.{_BYTE}){{3}}")
_NAME = re.compile(r"[\w-]{1,63}(?:\.[\w-]{1,63})*\.?", re.ASCII)
_fill = object.__setattr__


def read_address(type_: RdataType, text: str) -> A | None:
    """The data of an A record; None for another type, and if the text needs the parser."""
    if type_ != RdataType.A or not _IPV4.fullmatch(text):
        return None
    rdata = object.__new__(A)
    _fill(rdata, "rdclass", IN)
    _fill(rdata, "rdtype", type_)
    _fill(rdata, "rdcomment", None)
    _fill(rdata, "address", text)
    return rdata


def wire_data(rdata: dns.rdata.Rdata) -> bytes:
    """Like `rdata.to_wire()`."""
    if type(rdata) is A:
        return bytes(map(int, rdata.address.split(".")))
    return rdata.to_wire() or b""


def read_name(text: str, origin: dns.name.Name) -> dns.name.Name | None:
    """The absolute name; None if the text needs the parser."""
    if not _NAME.fullmatch(text):
        return None
    labels = tuple(text.encode().split(b"."))
    if labels[-1]:
        labels += origin.labels
    if sum(map(len, labels)) + len(labels) > MAX_NAME_BYTES:
        return None
    name = object.__new__(dns.name.Name)
    _fill(name, "labels", labels)
    return name


def name_text(name: dns.name.Name) -> str:
    """Like `name.to_text()`."""
    text = b".".join(name.labels).decode("latin-1")
    has_dot_in_label = text.count(".") >= len(name.labels)
    return text if _NAME.fullmatch(text) and not has_dot_in_label else name.to_text()


def is_in_zone(name: dns.name.Name, zone: dns.name.Name) -> bool:
    """Like `name.is_subdomain(zone)`."""
    return name.labels[-len(zone.labels) :] == zone.labels or name.is_subdomain(zone)
