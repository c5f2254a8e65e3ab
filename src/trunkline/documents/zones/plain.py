"""Short cuts for the notations that most records of a large zone have: names and texts without escapes, and addresses.

The results are those of dnspython. Its parsers read a character at a time, and its constructors guard each assignment,
so these functions fill the slots of its objects themselves (decision 20).
"""

import re
from collections.abc import Callable, Mapping
from typing import Any, NamedTuple

import dns.name
import dns.rdata
from dns.rdataclass import IN
from dns.rdatatype import RdataType
from dns.rdtypes.ANY.CNAME import CNAME
from dns.rdtypes.ANY.NS import NS
from dns.rdtypes.ANY.PTR import PTR
from dns.rdtypes.ANY.TXT import TXT
from dns.rdtypes.IN.A import A
from dns.rdtypes.IN.AAAA import AAAA

MAX_NAME_BYTES = 255
"""In wire format (RFC 1035 section 2.3.4)."""

_BYTE = r"(?:25[0-5]|2[0-4][0-9]|1[0-9][0-9]|[1-9]?[0-9])"
_IPV4 = re.compile(rf"{_BYTE}(?:\.{_BYTE}){{3}}")
_GROUP = "[1-9a-f][0-9a-f]{0,3}"
_GROUPS = f"{_GROUP}(?::(?:0:)?{_GROUP})*"
_IPV6 = re.compile(f"{_GROUPS}(?:::(?:{_GROUPS})?)?")
"""With the right number of groups, this is the canonical form (RFC 5952): no zero is beside a zero or ::."""
_NAME = re.compile(r"[\w-]{1,63}(?:\.[\w-]{1,63})*\.?", re.ASCII)
_STRING = re.compile(r'"[ !#-\[\]-~]{0,255}"')
"""One string of a TXT record, without anything that needs an escape."""
_IPV6_GROUPS = 8
_fill = object.__setattr__


def read_name(text: str, origin: dns.name.Name) -> dns.name.Name | None:
    """The absolute name; None if the text needs the parser."""
    if not _NAME.fullmatch(text):
        return None
    labels = tuple(text.encode().split(b"."))
    if labels[-1]:
        labels += origin.labels
    elif labels[-len(origin.labels) :] == origin.labels:
        labels = labels[: -len(origin.labels)] + origin.labels  # all names of a zone share these objects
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


def _read_ipv6(text: str, origin: dns.name.Name) -> str | None:
    colons = text.count(":")
    is_complete = colons < _IPV6_GROUPS - 1 if "::" in text else colons == _IPV6_GROUPS - 1
    return text if is_complete and _IPV6.fullmatch(text) else None


def _ipv6_wire(address: str) -> bytes | None:
    if not _IPV6.fullmatch(address):
        return None
    zeros = ":" * (_IPV6_GROUPS + 1 - address.count(":"))
    return bytes.fromhex("".join([group.zfill(4) for group in address.replace("::", zeros).split(":")]))


def _with_lengths(strings: tuple[bytes, ...]) -> bytes:
    return b"".join([len(string).to_bytes() + string for string in strings])


def _strings_text(strings: tuple[bytes, ...]) -> str | None:
    text = f'"{strings[0].decode("latin-1")}"'
    return text if len(strings) == 1 and _STRING.fullmatch(text) else None


class _Form(NamedTuple):
    """The conversions of the one attribute that has the data of a record. Each returns None if it needs dnspython."""

    model: type[dns.rdata.Rdata]
    attribute: str
    read: Callable[[str, dns.name.Name], object]
    text: Callable[[Any], str | None]
    wire: Callable[[Any], bytes | None]


def _form_of_names(model: type[dns.rdata.Rdata]) -> _Form:
    return _Form(model, "target", read_name, name_text, lambda name: _with_lengths(name.labels))


_FORMS: Mapping[RdataType, _Form] = {
    RdataType.A: _Form(
        A,
        "address",
        read=lambda text, origin: text if _IPV4.fullmatch(text) else None,
        text=str,
        wire=lambda address: bytes(map(int, address.split("."))),
    ),
    RdataType.AAAA: _Form(AAAA, "address", _read_ipv6, str, _ipv6_wire),
    RdataType.CNAME: _form_of_names(CNAME),
    RdataType.NS: _form_of_names(NS),
    RdataType.PTR: _form_of_names(PTR),
    RdataType.TXT: _Form(
        TXT,
        "strings",
        read=lambda text, origin: (text[1:-1].encode(),) if _STRING.fullmatch(text) else None,
        text=_strings_text,
        wire=_with_lengths,
    ),
}


def read_data(type_: RdataType, text: str, origin: dns.name.Name) -> dns.rdata.Rdata | None:
    """The data of a record; None if its type or the text needs the parser."""
    form = _FORMS.get(type_)
    if form is None or (value := form.read(text, origin)) is None:
        return None
    rdata = object.__new__(form.model)
    _fill(rdata, "rdclass", IN)
    _fill(rdata, "rdtype", type_)
    _fill(rdata, "rdcomment", None)
    _fill(rdata, form.attribute, value)
    return rdata


def address_wire(type_: RdataType, text: str) -> bytes | None:
    """The data of an A or AAAA record in wire format; None for another type, and if the text needs the parser."""
    form = _FORMS.get(type_)
    return form.wire(text) if form and form.attribute == "address" and form.read(text, dns.name.root) else None


def text_data(rdata: dns.rdata.Rdata) -> str:
    """Like `rdata.to_text()`."""
    form = _FORMS.get(rdata.rdtype)
    text = form.text(getattr(rdata, form.attribute)) if form and type(rdata) is form.model else None
    return text or rdata.to_text()


def wire_data(rdata: dns.rdata.Rdata) -> bytes:
    """Like `rdata.to_wire()`."""
    form = _FORMS.get(rdata.rdtype)
    wire = form.wire(getattr(rdata, form.attribute)) if form and type(rdata) is form.model else None
    return wire or rdata.to_wire() or b""
