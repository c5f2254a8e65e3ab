"""The servers that a zone is transferred from or to, and keys that sign messages between servers."""

import base64
import binascii
import re
from typing import Annotated, Literal

from pydantic import AfterValidator, Field

from trunkline.documents.document import Part
from trunkline.documents.reading.secrecy import HIDDEN
from trunkline.documents.reading.text_length import SHORT_TEXT
from trunkline.documents.values.dns_name import DomainName
from trunkline.documents.values.endpoint import normalize_endpoint
from trunkline.documents.values.ip_text import join_host_port, read_address
from trunkline.reasons.reason import Reason

DNS_PORT = 53

_WITH_PORT = re.compile(r"(\[[^\]]*\]|[^:]*):([^:]*)")


def read_primary(text: str) -> tuple[str, int]:
    """IP address and port of a server, such as 192.0.2.1, 192.0.2.1:5353 or [2001:db8::1]:5353. Raises ValueError."""
    with_port = _WITH_PORT.fullmatch(text.strip())
    host, port = with_port.groups() if with_port else (text, str(DNS_PORT))
    address = normalize_endpoint(str(read_address(host)))
    if not (port.isascii() and port.isdigit() and 0 < int(port) < 65_536):
        raise ValueError(Reason("invalid_port", given=text))
    return address, int(port)


def _normalize_server(text: str) -> str:
    address, port = read_primary(text)
    return address if port == DNS_PORT else join_host_port(address, port)


def _check_secret(text: str) -> str:
    if text == HIDDEN:
        return text
    try:
        is_key = bool(base64.b64decode(text, validate=True))
    except binascii.Error, ValueError:
        is_key = False
    if not is_key:
        raise ValueError(Reason("not_base64"))
    return text


ServerAddress = Annotated[str, AfterValidator(_normalize_server)]
"""An IP address with an optional port."""


class TsigKey(Part):
    """A key that this node shares with another server or tool (RFC 8945)."""

    name: DomainName = Field(description="its name, the same at both ends")
    algorithm: Literal["hmac-sha256", "hmac-sha384", "hmac-sha512", "hmac-sha224", "hmac-sha1", "hmac-md5"] = Field(
        "hmac-sha256", description="its algorithm, the same at both ends"
    )
    secret: Annotated[str, SHORT_TEXT, AfterValidator(_check_secret)] = Field(
        description="the secret in Base64; at most 500 characters, hidden from viewers"
    )
