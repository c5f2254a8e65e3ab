"""Endpoints: IPv4 addresses, IPv6 addresses or domain names of servers, in normalized form."""

import re
from ipaddress import IPv4Address, ip_address
from typing import Annotated, Literal

from pydantic import AfterValidator

from trunkline.documents.values.dns_name import host_in_url, normalize_name
from trunkline.documents.values.ip_text import embedded_address, unmap_ipv4, without_brackets
from trunkline.reasons.reason import Reason

EndpointType = Literal["IPv4", "IPv6", "domain"]

RECORD_TYPE_OF = {"IPv4": "A", "IPv6": "AAAA", "domain": "CNAME"}
"""The type of the record that answers with an endpoint, by the type of the endpoint."""

BROADCAST = IPv4Address("255.255.255.255")

_HOST = re.compile(r"[a-z0-9_-]+(\.[a-z0-9_-]+)+")
"""Host names (RFC 1123 section 2.1). Underscores are allowed too, because real host names have them."""

_OCTET = r"(?:25[0-5]|2[0-4][0-9]|1[0-9][0-9]|[1-9]?[0-9])"
_UNICAST_IPV4 = re.compile(rf"(?:22[0-3]|2[01][0-9]|1[0-9][0-9]|[1-9][0-9]?)(?:\.{_OCTET}){{3}}")
"""1.0.0.0 to 223.255.255.255 in normalized form. This is a fast path: `ipaddress` takes ten times as long."""

_LOOKS_LIKE_URL = re.compile(r"://|:\d+$|/$")
_IPV4_CIDR_PREFIX = re.compile(r"^[0-9.]+/")


def normalize_endpoint(text: str) -> str:
    """The normalized form; raises ValueError with the reason if no server can have this address or name."""
    if _UNICAST_IPV4.fullmatch(text):
        return text
    try:
        parsed = unmap_ipv4(ip_address(without_brackets(text)))
    except ValueError:
        return _normalize_host(text)
    if "%" in text or parsed.is_unspecified or parsed.is_multicast or parsed == BROADCAST:
        raise ValueError(Reason("not_one_host", given=text))
    return str(parsed)


def is_one_host(ip: str) -> bool:
    """Whether a server can have this IP address. Resolvers that block a name often answer 0.0.0.0 or ::."""
    try:
        return normalize_endpoint(ip) == ip
    except ValueError:
        return False


def endpoint_type(endpoint: str) -> EndpointType:
    """The type of a normalized endpoint. The last label of a domain name is never all digits."""
    if ":" in endpoint:
        return "IPv6"
    last_label = endpoint.rpartition(".")[2]
    return "IPv4" if last_label.isdecimal() else "domain"


def _normalize_host(text: str) -> str:
    """A normalized host name. It needs two labels or more, and the last must not be a number (RFC 3696 section 2):
    192.0.2.01 is a mistyped address.

    The check needs the normalized form, because escapes and characters of other scripts can hide digits.
    """
    name = normalize_name(text)
    if name.startswith("*."):
        raise ValueError(Reason("wildcard_endpoint", given=text))
    if not _HOST.fullmatch(name) or name.rpartition(".")[2].isdecimal():
        if suggestion := _suggestion(text, name):
            raise ValueError(Reason("endpoint_misspelt", given=repr(text), name=suggestion))
        raise ValueError(Reason("not_an_endpoint", given=repr(text)))
    return name


def _suggestion(text: str, name: str) -> str:
    """The endpoint that the user probably meant: the address or host inside a URL or before a port. An endpoint has no
    port, because ports are set in monitors. Returns an empty string if there is nothing to suggest."""
    if address := embedded_address(text):
        return "" if _IPV4_CIDR_PREFIX.search(text) else str(address)
    host = host_in_url(name) if _LOOKS_LIKE_URL.search(name) else ""
    return host if _HOST.fullmatch(host) else ""


Endpoint = Annotated[str, AfterValidator(normalize_endpoint)]
