"""Keeps secrets out of messages about invalid values, even if a secret has the wrong type or is in the wrong field."""

import re
import reprlib
from collections.abc import Sequence
from typing import Any

from trunkline.documents.reading.secrecy import HIDDEN
from trunkline.reasons.reason import Reason
lazy from trunkline.documents.monitors.monitor import GUARDED_FIELDS

_FIELDS_CONTAINING_SECRETS = frozenset({"channels", "updates", "contact_groups", "sign_in"})
"""Fields that have secret fields inside. The value of such a field is never shown as a whole, but an inner field that
is not secret may be shown."""

_PLAIN_NAME = re.compile(r"[\w.-]{0,40}|.{0,8}")
"""Matches what looks like the name of a field or header, even if misspelt. Any other text in the place of a name may be
a whole header with its secret value."""

_URL = re.compile(r"([A-Za-z][A-Za-z0-9+.-]*)://([^\s'\"]*)")
_PUBLIC_URL = re.compile(r"[^/@?#]*/?")
_LOGIN = re.compile(r"\A(['\"]?)[^\s/:@]*:[^\s/@]*@")
_QUERY = re.compile(r"\A([^?]*\?)[^'\"]*=[^'\"]*")
"""_LOGIN and _QUERY match the login and the query of a URL. They need no scheme, because users also write these parts
in fields that are meant for only the host or the path."""

_LINES_BEFORE = 20
"""The number of lines that `is_near_secret` searches regardless of their indentation."""

_QUOTING_PARAMETERS = ("word", "found", "given", "tag", "name")
"""The parameters of syntax errors that quote the text."""


def _secret_fields() -> set[str]:
    """The fields whose values are never shown. This includes everything that is nested in them."""
    of_monitors = {name for name, mark in GUARDED_FIELDS.items() if not mark.is_quoted}
    return of_monitors | {"url", "url_env", "secret", "tsig", "key", "token", "password", "client_secret"}


def _near_secret() -> re.Pattern[str]:
    fields = "|".join(sorted(_secret_fields() | _FIELDS_CONTAINING_SECRETS))
    return re.compile(rf"\b({fields})\b|auth|cookie|token|secret|passw|api.?key|credential|://", re.IGNORECASE)


def is_secret(path: Sequence[str | int]) -> bool:
    """Whether the value at this path is a secret, or may contain one."""
    names = [step for step in path if isinstance(step, str)]
    if not names:
        return False
    # Pydantic ends the path with "[key]" if the error is in a key, such as the name of a header. A key is not secret,
    # unless a whole header with its value was written there.
    if names[-1] == "[key]":
        return _PLAIN_NAME.fullmatch(names[-2]) is None
    is_in_secret_field = any(name in _secret_fields() for name in names)
    return is_in_secret_field or names[-1] in _FIELDS_CONTAINING_SECRETS


def shown_path(path: Sequence[str | int]) -> str:
    """The path for a message, without secrets that were written in place of a name."""
    steps = []
    is_inside_secret = False
    for step in map(str, path):
        if _PLAIN_NAME.fullmatch(step):
            steps.append(step)
        elif is_inside_secret:
            steps.append(HIDDEN)
        else:
            steps.append(f"{_first_word(step)[:40]}…")
        if step in _secret_fields() or step in _FIELDS_CONTAINING_SECRETS:
            is_inside_secret = True
    return ".".join(steps)


def _first_word(text: str) -> str:
    words = text.split()
    return words[0] if words else ""


def shown_value(data: Any, text: str) -> str:
    """What a message may show of `data`. Normally that is `text`, the short form of the data. If the data contain
    secrets, the result leaves the secrets out."""
    if isinstance(data, str):
        public = without_credentials(data)
        return text if public == data else reprlib.repr(public)
    is_simple = data is None or isinstance(data, int | float)
    return text if is_simple or not _near_secret().search(repr(data)) else HIDDEN


def without_credentials(text: str) -> str:
    """The text without the parts of its URLs that may be secret.

    An http or https URL that has only a host is kept. Of any other URL only the scheme is shown. If the text is a part
    of a URL without the scheme, its user name, password and query are hidden.
    """
    if "://" in text:
        text = _URL.sub(_without_secret, text)
    text = _LOGIN.sub(rf"\1{HIDDEN}@", text)
    return _QUERY.sub(rf"\1{HIDDEN}", text)


def hidden(reason: Reason) -> Reason:
    """The reason with the offending value, its parameter `given`, replaced with HIDDEN. Nested reasons are included."""
    parameters = {name: hidden(value) if isinstance(value, Reason) else value for name, value in reason.parameters}
    if "given" in parameters:
        parameters["given"] = HIDDEN
    return Reason(reason.code, **parameters)


def without_text(reason: Reason) -> Reason:
    """The reason for a syntax error, without the parts of the text that it quotes."""
    return Reason(
        reason.code, **{name: "…" if name in _QUOTING_PARAMETERS else value for name, value in reason.parameters}
    )


def is_near_secret(text: str, line: int) -> bool:
    """Whether this line of a text, counted from 1, may have a secret.

    That is assumed if a word that suggests a secret, such as "token", is in the line itself, in the lines just before
    it, or in a less indented line that encloses it.
    """
    lines = text.split("\n")[:line]
    indent = len(lines[-1]) - len(lines[-1].lstrip()) if lines else 0
    near_secret = _near_secret()
    for distance, content in enumerate(reversed(lines)):
        content_indent = len(content) - len(content.lstrip())
        is_close = distance < _LINES_BEFORE
        is_enclosing = content_indent < indent
        if (is_close or is_enclosing) and near_secret.search(content):
            return True
        if content.strip():
            indent = min(indent, content_indent)
    return False


def _without_secret(url: re.Match[str]) -> str:
    scheme, after_scheme = url.groups()
    is_public = scheme.lower() in ("http", "https") and _PUBLIC_URL.fullmatch(after_scheme)
    return url[0] if is_public else f"{scheme}://{HIDDEN}"
