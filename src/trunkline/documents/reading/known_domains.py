"""Validates the fields of access domains once for all that differ only in the name.

These access domains then also share their values in memory.
"""

from __future__ import annotations

from typing import Any

from pydantic_core import to_json

from trunkline.documents.access_domain import AccessDomain
from trunkline.documents.dns_name import is_normalized
from trunkline.documents.reading.value_errors import coerced_booleans

MAX_KNOWN = 4096
"""The most access domains in the cache."""

MAX_JSON_SIZE = 4096
"""Bytes of a cached access domain. Larger ones are rare, and would take much memory."""

_known: dict[bytes, AccessDomain] = {}
"""Valid access domains, by the JSON of their data without the name."""


def domain_in_data(data: Any) -> AccessDomain | None:
    """The access domain in parsed YAML or JSON. None if it needs the full reader, for example to report problems."""
    name = data.get("name") if isinstance(data, dict) else None
    if not isinstance(name, str) or not is_normalized(name):
        return None
    try:
        key = to_json({**data, "name": None})
        if known := _known.get(key):
            return known.named(name)
        if len(key) > MAX_JSON_SIZE:
            return None
        domain = AccessDomain.model_validate(data).compact()
    except ValueError:  # Pydantic's errors too
        return None
    if coerced_booleans(domain, data, str):
        return None
    _ = domain.settings  # cached now, so that the copies have it too
    if len(_known) >= MAX_KNOWN:
        _known.clear()
    _known[key] = domain
    return domain
