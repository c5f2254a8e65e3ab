"""What counts as a secret, and what is shown in its place."""

import re
from collections.abc import Callable, Mapping
from dataclasses import dataclass
from typing import Any

HIDDEN = "(hidden)"
"""What is shown instead of a secret."""

CREDENTIAL_WORDS = re.compile("auth|cookie|token|secret|pass|key|session|credential|signature", re.IGNORECASE)
"""Matches words that suggest credentials. It is searched for in what requests send, and in the names of responses'
headers."""

PLAIN_HEADERS = (
    "Accept",
    "Accept-Encoding",
    "Accept-Language",
    "Cache-Control",
    "Content-Type",
    "Range",
    "User-Agent",
    "X-Forwarded-Proto",
)
"""The only request headers whose values are no secrets. A server may take a header of any name as proof of identity."""

HIDDEN_QUERY = f"?{HIDDEN}"
"""The end of a path whose query is secret. The rest stays, so that the path is still valid."""


@dataclass(frozen=True, slots=True)
class Secrecy:
    """Annotates a text field of a monitor with who may get its value. Each such field needs one."""

    redact: Callable[[Any], Any] = lambda value: value
    """Puts placeholders for the secrets in a value, which has any type if another release has stored it."""
    is_withheld: Callable[[Any], bool] = bool
    """Whether a new endpoint, which may be mistyped, must not get a value."""
    is_quoted: bool = False
    """Whether the message about an invalid value may show it."""


def is_secret_header(name: str) -> bool:
    """Whether the value of a request header is a secret."""
    return name.title() not in PLAIN_HEADERS


def _redact_text(value: Any) -> Any:
    return HIDDEN if isinstance(value, str) and CREDENTIAL_WORDS.search(value) else value


def _redact_headers(value: Any) -> Any:
    if not isinstance(value, Mapping):
        return value
    return {header: HIDDEN if text and is_secret_header(header) else text for header, text in value.items()}


def _redact_query(value: Any) -> Any:
    if not isinstance(value, str):
        return value
    path, _, query = value.partition("?")
    return path + HIDDEN_QUERY if query else value


SECRET = Secrecy(lambda value: HIDDEN if value else value)
SECRET_BY_WORDS = Secrecy(_redact_text)
SECRET_BY_HEADER = Secrecy(_redact_headers)
SECRET_BY_QUERY = Secrecy(_redact_query, is_withheld=lambda path: "?" in path, is_quoted=True)
NAMES_SECRET = Secrecy()
"""The value says where a secret is kept. An invalid one may be the secret itself."""
WITHHELD = Secrecy(is_quoted=True)
"""No secret, but it may change something at a server."""
HARMLESS = Secrecy(is_withheld=lambda value: False, is_quoted=True)
