"""The bytes that a monitor sends or expects, written as text or in hexadecimal, and how results quote them."""

from __future__ import annotations

import re
from typing import Annotated

from pydantic import AfterValidator, StringConstraints

from trunkline.documents.reading.secret_values import HIDDEN, is_secret_payload
from trunkline.reasons.reason import Reason

MAX_QUOTED_LENGTH = 80
"""Characters of a setting, or bytes of a reply, that a result quotes."""

_MASKED_BYTES = 4096
"""Bytes at the beginning of a reply in which secrets are hidden. The rest is never quoted."""

_WORD = re.compile(rb"[0-9A-Za-z\x80-\xff]+")

_COMPARED_LENGTH = 8
"""Words with this many equal bytes at their beginning count as equal, because servers shorten what they repeat."""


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


def quoted(text: str) -> str:
    """The beginning of a setting, in quotes. If it has characters that cannot be printed, they become escapes."""
    shown = text[:MAX_QUOTED_LENGTH]
    ellipsis = "…" if shown != text else ""
    return f"'{shown}'{ellipsis}" if shown.isprintable() else f"{shown!r}{ellipsis}"


def quoted_reply(reply: bytes, sent: str) -> str:
    """The beginning of a server's reply, in quotes, with escapes for all bytes that are not printable ASCII.

    Servers repeat requests in their error messages. So if the payload `sent` is a secret, its words are hidden.
    """
    if is_secret_payload(sent):
        reply = _without_words(reply[:_MASKED_BYTES], sent.encode())
    ellipsis = "…" if len(reply) > MAX_QUOTED_LENGTH else ""
    return repr(reply[:MAX_QUOTED_LENGTH]).removeprefix("b") + ellipsis


def _without_words(reply: bytes, secret: bytes) -> bytes:
    """The reply with a placeholder for each run of letters and digits that the secret has too."""
    beginnings = {word[:_COMPARED_LENGTH] for word in _WORD.findall(secret)}
    return _WORD.sub(lambda word: HIDDEN.encode() if word[0][:_COMPARED_LENGTH] in beginnings else word[0], reply)
