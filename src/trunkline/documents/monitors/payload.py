"""The bytes that a monitor sends or expects, written as text or in hexadecimal."""

from __future__ import annotations

from typing import Annotated

from pydantic import AfterValidator, StringConstraints

from trunkline.reasons.reason import Reason


def _payload(value: str) -> str:
    if value.startswith(HEX):
        try:
            bytes.fromhex(value.removeprefix(HEX))
        except ValueError:
            raise ValueError(Reason("not_hexadecimal", given=repr(value))) from None
    return value


HEX = "hex:"

Payload = Annotated[str, StringConstraints(strip_whitespace=False), AfterValidator(_payload)]
"""Text, including line ends, or `hex:` with pairs of digits."""


def payload_bytes(payload: str) -> bytes:
    """The bytes of a Payload; text is encoded in UTF-8."""
    return bytes.fromhex(payload.removeprefix(HEX)) if payload.startswith(HEX) else payload.encode()
