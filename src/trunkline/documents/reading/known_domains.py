"""Reads access domains by their text. Where only the name differs, everything else is parsed and validated once.

Files, requests and stores with very many access domains consist mostly of these.
"""

from __future__ import annotations

import json
import re
from collections.abc import Callable
from typing import Any

from trunkline.documents.access_domain import AccessDomain
from trunkline.documents.dns_name import MAX_NAME_LENGTH
from trunkline.documents.reading.long_texts import values_too_long
from trunkline.documents.reading.value_errors import coerced_booleans

MAX_KNOWN = 4096
"""So many different texts are remembered."""

MAX_SIZE = 4096
"""Characters of a text. Larger ones are rare, and would take much memory."""

_FIELD = re.compile(r"""name["']?\s*:\s*["']?""")
_NAME = re.compile(r"(?:[a-z0-9_][a-z0-9_-]{0,62}\.)+[a-z][a-z0-9-]{0,61}[a-z]")
"""Normalized names that YAML reads as text without quotation marks."""

_known: dict[tuple[object, str, str], AccessDomain | None] = {}
"""The first access domain with this text before and after its name; None if it is invalid or needs a warning."""


def around_name(text: str) -> tuple[str, str, str]:
    """The text before the name, the name, and the text after it, in an access domain as JSON or YAML.

    The name is empty if replacing it could change something else, because the text has several such fields or escapes.
    """
    fields = [*_FIELD.finditer(text)] if len(text) <= MAX_SIZE and "\\" not in text else []
    name = _NAME.match(text, fields[0].end()) if len(fields) == 1 else None
    if name is None or len(name[0]) > MAX_NAME_LENGTH:
        return text, "", ""
    return text[: name.start()], name[0], text[name.end() :]


def domain_in_text(text: str, parse: Callable[[str], Any]) -> AccessDomain | None:
    """The access domain in a valid JSON text; None for everything else, which has to be read with all its messages.

    `parse` returns the data, or raises ValueError.
    """
    before, name, after = around_name(text)
    if not name:
        return None
    around = parse, before, after
    try:
        first = _known[around]  # one step: another thread may clear it
    except KeyError:
        if len(_known) >= MAX_KNOWN:
            _known.clear()
        first = _known[around] = _read(text, name, parse)
    return first.named(name) if first else None


def domain_in_data(data: Any) -> AccessDomain | None:
    """The same for parsed data: texts with other white space or comments have the same."""
    try:
        return domain_in_text(_ENCODER.encode(data), json.loads)
    except (TypeError, ValueError, RecursionError):
        return None


_ENCODER = json.JSONEncoder(ensure_ascii=False)


def _read(text: str, name: str, parse: Callable[[str], Any]) -> AccessDomain | None:
    try:
        data = parse(text)
        found = _validated(data) if parse is json.loads else domain_in_data(data)
    except ValueError:  # also that of Pydantic
        return None
    return found if found and found.name == name else None


def _validated(data: Any) -> AccessDomain | None:
    if data.__class__ is not dict or values_too_long(AccessDomain, data):
        return None
    found = AccessDomain.model_validate(data).compact()
    _ = found.settings  # the others have the same object
    return None if coerced_booleans(found, data, str) else found
