"""The bytes that a monitor sends or expects, written as text or in hexadecimal, and how results quote them."""

import re
from typing import Annotated, Any

from pydantic import AfterValidator, StringConstraints

from trunkline.documents.reading.secrecy import CREDENTIAL_WORDS, HIDDEN, Secrecy
from trunkline.reasons.reason import Reason

MAX_QUOTED_LENGTH = 80
"""A check result quotes at most this many characters of a setting, or bytes of a reply."""

_MASKED_BYTES = 4096
"""How many bytes at the beginning of a reply are searched for secrets. The rest is never quoted."""

_WORD = re.compile(rb"[0-9A-Za-z\x80-\xff]+")

_COMPARED_LENGTH = 8
"""Two words count as equal if their first 8 bytes are equal, because servers may shorten the words that they repeat."""


def _check_payload(value: str) -> str:
    if value.startswith(HEX):
        try:
            bytes.fromhex(value.removeprefix(HEX))
        except ValueError:
            raise ValueError(Reason("not_hexadecimal", given=repr(value))) from None
    return value


HEX = "hex:"

NO_BYTES = HEX
"""An empty payload that a user has chosen. An empty text leaves the choice to the monitor."""

Payload = Annotated[str, StringConstraints(strip_whitespace=False), AfterValidator(_check_payload)]
"""Text, including line ends, or `hex:` with pairs of digits."""


def payload_bytes(payload: str) -> bytes:
    """The bytes of a Payload; text is encoded in UTF-8."""
    return bytes.fromhex(payload.removeprefix(HEX)) if payload.startswith(HEX) else payload.encode()


def is_secret_payload(payload: str) -> bool:
    """Whether what a monitor sends seems to contain credentials, as after AUTH, PASS or LOGIN."""
    try:
        text = payload_bytes(payload).decode("latin-1")
    except ValueError:  # a body from the history is not validated
        text = payload
    return CREDENTIAL_WORDS.search(text) is not None or "login" in text.lower()


def _redact_payload(value: Any) -> Any:
    return HIDDEN if isinstance(value, str) and is_secret_payload(value) else value


SECRET_BY_PAYLOAD = Secrecy(_redact_payload, is_withheld=lambda value: value not in ("", NO_BYTES), is_quoted=True)


def quoted(text: str, max_length: int = MAX_QUOTED_LENGTH) -> str:
    """The beginning of a setting, in quotes. If it has characters that cannot be printed, they become escapes."""
    shown = text[:max_length]
    ellipsis = "…" if shown != text else ""
    return f"'{shown}'{ellipsis}" if shown.isprintable() else f"{shown!r}{ellipsis}"


def quoted_reply(reply: bytes, sent: str) -> str:
    """The beginning of a server's reply, in quotes, with escapes for all bytes that are not printable ASCII.

    Servers repeat requests in their error messages. So if the payload that was `sent` is a secret, each word of that
    payload is hidden in the reply.
    """
    if is_secret_payload(sent):
        reply = _without_words(reply[:_MASKED_BYTES], payload_bytes(sent))
    ellipsis = "…" if len(reply) > MAX_QUOTED_LENGTH else ""
    return repr(reply[:MAX_QUOTED_LENGTH]).removeprefix("b") + ellipsis


def _without_words(reply: bytes, secret: bytes) -> bytes:
    """The reply with a placeholder for each word (a run of letters and digits) that also occurs in the secret."""
    secret_beginnings = {word[:_COMPARED_LENGTH] for word in _WORD.findall(secret)}

    def redact(match: re.Match[bytes]) -> bytes:
        word = match[0]
        return HIDDEN.encode() if word[:_COMPARED_LENGTH] in secret_beginnings else word

    return _WORD.sub(redact, reply)
