"""Custom lines: clients in given networks or autonomous systems. They take precedence over built-in lines."""

import re
import reprlib
from contextlib import suppress
from ipaddress import ip_network
from typing import Annotated, Any, ClassVar, Self

from pydantic import AfterValidator, BeforeValidator, Field, model_validator

from trunkline.documents.document import Document, LineCode
from trunkline.documents.reading.text_length import SHORT_TEXT
from trunkline.documents.values.ip_text import IPNetwork, read_network
from trunkline.reasons.reason import Reason

MAX_ASN = (1 << 32) - 1
_ASN_TEXT = re.compile("[Aa][Ss][0-9]{1,10}")


def _parse_asn(value: Any) -> Any:
    """Converts AS64500 to 64500. Values that are not text are validated as numbers later."""
    if not isinstance(value, str):
        return value
    if not _ASN_TEXT.fullmatch(value):
        raise ValueError(Reason("not_an_asn", given=reprlib.repr(value)))
    return int(value[len("AS") :])


_Number = Annotated[int, Field(strict=True, ge=1, le=MAX_ASN)]
_NumberOrText = _Number | Annotated[str, Field(pattern=f"^{_ASN_TEXT.pattern}$")]

Asn = Annotated[_Number, BeforeValidator(_parse_asn, json_schema_input_type=_NumberOrText)]
"""AS number (RFC 6793), as 64500 or AS64500."""


def parse_prefix(text: str) -> IPNetwork:
    """Parses a CIDR prefix. Raises ValueError with a reason. If host bits are set, the reason suggests the correct
    prefix."""
    with suppress(ValueError):
        return read_network(text)
    try:
        cause = Reason("host_bits_set", network=str(ip_network(text, strict=False)))
    except ValueError:
        cause = Reason("not_a_network", given=repr(text.strip()))
    raise ValueError(Reason("not_a_prefix", given=repr(text), cause=cause))


def normalize_prefixes(texts: tuple[str, ...]) -> tuple[str, ...]:
    """Validates a field with CIDR prefixes."""
    return tuple(str(parse_prefix(text)) for text in texts)


class CustomLine(Document):
    """A line defined by the operator; its name is its code."""

    kind: ClassVar[str] = "line"

    name: LineCode = Field(description="the line's code, as pools refer to it")
    title: Annotated[str, SHORT_TEXT] = Field(
        "", description="the name that is shown in place of the code; at most 500 characters"
    )
    networks: Annotated[tuple[str, ...], AfterValidator(normalize_prefixes)] = Field(
        (), description="CIDR prefixes, IPv4 and IPv6; they take precedence over AS numbers"
    )
    asns: tuple[Asn, ...] = Field(
        (), description="AS numbers, as 64500 or AS64500: all their networks in the line table"
    )

    @model_validator(mode="after")
    def _is_not_empty(self) -> Self:
        if not (self.networks or self.asns):
            raise ValueError(Reason("line_empty"))
        return self
