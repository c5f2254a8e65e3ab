"""Host names for the Host header and the TLS handshake, in normalized form."""

import re
from ipaddress import ip_address
from typing import Annotated
from urllib.parse import urlsplit

from pydantic import AfterValidator

from trunkline.documents.field_problem import FieldProblem, FieldProblems
from trunkline.documents.values.dns_name import MAX_LABEL_LENGTH, MAX_NAME_LENGTH, host_in_url, normalize_name
from trunkline.documents.values.ip_text import is_address, unmap_ipv4
from trunkline.reasons.reason import Reason

_NAME = re.compile(r"[a-z0-9_-]+(\.[a-z0-9_-]+)*")
"""Host names (RFC 1123 section 2.1). Underscores are allowed too, because real host names have them."""


def _normalize_host(value: str) -> str:
    """Normalizes a host with an optional port. Raises ValueError for text that cannot be the host of a URL.

    Other invalid host names are returned unchanged, because stored documents may contain them and must stay readable.
    `host_problems` reports such names in new and changed documents.
    """
    is_bare_ipv6 = ":" in value and is_address(value)
    name, port = _split(f"[{value}]" if is_bare_ipv6 else value)
    normalized = normal_host_name(name)
    if not normalized.isascii():
        raise ValueError(Reason("not_a_host", given=repr(value), cause=_why_invalid(normalized)))
    return f"[{normalized}]{port}" if ":" in normalized else f"{normalized}{port}"


Host = Annotated[str, AfterValidator(_normalize_host)]
"""A host as in a URL (RFC 3986 section 3.2.2), optionally with a port; an IPv6 address in brackets."""


def normal_host_name(name: str) -> str:
    """The name in lower case, without the final dot, and with A-labels. An IPv4-mapped address becomes IPv4. Other
    addresses and invalid names are returned unchanged."""
    try:
        normalized = str(unmap_ipv4(ip_address(name))) if is_address(name) else normalize_name(name)
    except ValueError:
        return name
    return normalized if _NAME.fullmatch(normalized) else name


def host_for(domain_name: str) -> str | None:
    """The host that checks ask for on behalf of the users of an access domain; None if its name cannot be a host.

    For a wildcard, it is a name that the wildcard covers, and that is unlikely to have a site of its own.
    """
    name = normal_host_name(domain_name.replace("*", "any", 1))
    return None if _why_invalid(name) else name


def port_suffix(host: str | None) -> str:
    """The end of a Host header that names a port, such as `:8080`; empty without one."""
    _, colon, port = (host or "").rpartition("]")[2].partition(":")
    return colon + port


def server_name(value: str) -> str:
    """A host name or IP address for the TLS handshake, normalized. Raises ValueError if it is neither."""
    name = normal_host_name(value)
    if cause := _why_invalid(name):
        raise ValueError(Reason("not_a_server_name", given=repr(value), cause=cause))
    return name


def host_problems(host: str | None) -> FieldProblems:
    """Yields a problem if the host name is invalid."""
    if not host:
        return
    name, _ = _split(host)
    if cause := _why_invalid(name):
        yield FieldProblem("host", Reason("invalid_host", given=host, cause=cause))


def _split(value: str) -> tuple[str, str]:
    """Splits `host:8080` into `host` and `:8080`. Without a port, the second part is empty. Raises ValueError."""
    try:
        split = urlsplit(f"//{value}")
        is_plain = value.isprintable() and " " not in value and split.netloc == value and split.username is None
        if is_plain and split.hostname and split.port != 0:
            port = "" if split.port is None else f":{split.port}"
            return split.hostname, port
    except ValueError:  # invalid brackets, or a port above 65535
        pass
    host = host_in_url(value) if "://" in value else ""
    cause = Reason("write", name=host) if host else Reason("name_or_address")
    raise ValueError(Reason("not_a_host", given=repr(value), cause=cause))


def _why_invalid(name: str) -> Reason | None:
    """Why a text is not a valid host name or IP address; None if it is valid."""
    labels = name.removesuffix(".").split(".")
    if is_address(name):
        return None
    if "*" in name:
        return Reason("wildcard_not_allowed")
    if "" in labels:
        return Reason("label_empty")
    if bad_character := re.search(r"[^\w.-]", name):
        return Reason("character_not_allowed", given=bad_character[0])
    if labels[-1].isdecimal():
        return Reason("ends_in_number")
    if max(map(len, labels)) > MAX_LABEL_LENGTH or len(name) > MAX_NAME_LENGTH:
        return Reason("host_too_long", limit=MAX_NAME_LENGTH, label_limit=MAX_LABEL_LENGTH)
    return None if name.isascii() else Reason("no_ascii_form")
