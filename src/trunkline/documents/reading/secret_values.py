"""Keeps secrets out of messages about invalid values, also if they are of the wrong type or in the wrong place."""

from __future__ import annotations

import re
import reprlib
from collections.abc import Sequence
from typing import Any

from trunkline.reasons.reason import Reason

HIDDEN = "(hidden)"
"""What is shown instead of a secret."""


_SECRETS = frozenset(
    {"url", "url_env", "secret", "headers", "header_env", "request_body", "tsig", "key", "token", "password"}
)
"""Fields whose values are never shown, with everything in them."""

_WITH_SECRETS = frozenset({"channels", "updates", "contact_groups"})
"""Fields that contain secret fields. Their value as a whole is hidden, but their other inner fields are shown."""

_PLAIN_NAME = re.compile(r"[\w.-]{0,40}|.{0,8}")
"""Matches names of fields and headers, also misspelt ones. Any other text may be a whole header with its value."""

_URL = re.compile(r"([A-Za-z][A-Za-z0-9+.-]*)://([^\s'\"]*)")
_PUBLIC_URL = re.compile(r"[^/@?#]*/?")
_LOGIN = re.compile(r"\A(['\"]?)[^\s/:@]*:[^\s/@]*@")
_QUERY = re.compile(r"\A([^?]*\?)[^'\"]*=[^'\"]*")
"""The login and the query of a URL. They may also have been written in a field for only the host or the path."""

_NAMES = "|".join(sorted(_SECRETS | _WITH_SECRETS))
_NEAR_SECRET = re.compile(rf"\b({_NAMES})\b|auth|cookie|token|secret|passw|api.?key|credential|://", re.IGNORECASE)
_LINES_BEFORE = 20

_CITED = ("word", "found", "given", "tag", "name")
"""Parameters of syntax errors that are parts of the text."""


def is_secret(path: Sequence[str | int]) -> bool:
    """Whether the value at this path is a secret, or may contain one."""
    names = [step for step in path if isinstance(step, str)]
    if not names:
        return False
    if names[-1] == "[key]":  # the name of a header, which is not secret unless the whole header was written in it
        return _PLAIN_NAME.fullmatch(names[-2]) is None
    return not _SECRETS.isdisjoint(names) or names[-1] in _WITH_SECRETS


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
        if step in _SECRETS or step in _WITH_SECRETS:
            is_inside_secret = True
    return ".".join(steps)


def _first_word(text: str) -> str:
    words = text.split()
    return words[0] if words else ""


def shown_value(data: Any, text: str) -> str:
    """Returns `text`, which is a short form of `data`. If the data contain secrets, returns a form without them."""
    if isinstance(data, str):
        public = without_credentials(data)
        return text if public == data else reprlib.repr(public)
    is_simple = data is None or isinstance(data, int | float)
    return text if is_simple or not _NEAR_SECRET.search(repr(data)) else HIDDEN


def without_credentials(text: str) -> str:
    """The text without the parts of its URLs that may be secret.

    An http or https URL that has only a host stays. Of any other URL only the scheme is shown. From a text that is just
    a part of a URL, user name, password and query are removed.
    """
    if "://" in text:
        text = _URL.sub(_without_secret, text)
    text = _LOGIN.sub(rf"\1{HIDDEN}@", text)
    return _QUERY.sub(rf"\1{HIDDEN}", text)


def hidden(reason: Reason) -> Reason:
    """The reason without the value that it is about."""
    parameters = {name: hidden(value) if isinstance(value, Reason) else value for name, value in reason.parameters}
    if "given" in parameters:
        parameters["given"] = HIDDEN
    return Reason(reason.code, **parameters)


def without_text(reason: Reason) -> Reason:
    """The reason for a syntax error without the words that it cites."""
    return Reason(reason.code, **{name: "…" if name in _CITED else value for name, value in reason.parameters})


def is_near_secret(text: str, line: int) -> bool:
    """Whether this line of a text, counted from 1, may have a secret. It may if a name that suggests one is in the line
    itself, in the lines just before it, or in a less indented line that encloses it."""
    lines = text.split("\n")[:line]
    indent = len(lines[-1]) - len(lines[-1].lstrip()) if lines else 0
    for distance, content in enumerate(reversed(lines)):
        depth = len(content) - len(content.lstrip())
        if (distance < _LINES_BEFORE or depth < indent) and _NEAR_SECRET.search(content):
            return True
        indent = min(indent, depth) if content.strip() else indent
    return False


def _without_secret(url: re.Match[str]) -> str:
    is_public = url[1].lower() in ("http", "https") and _PUBLIC_URL.fullmatch(url[2])
    return url[0] if is_public else f"{url[1]}://{HIDDEN}"
