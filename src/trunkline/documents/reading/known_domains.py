"""A cache of validated access domains. If many differ only in their names, only the first has to be validated.

Such access domains then also share their values in memory.
"""

from typing import Any

from pydantic_core import to_json

from trunkline.documents.access_domain import MAX_PUBLIC_NAMES, AccessDomain
from trunkline.documents.reading.value_errors import coerced_booleans
from trunkline.documents.values.dns_name import is_normalized

MAX_KNOWN = 4096
"""The most access domains in the cache."""

MAX_JSON_SIZE = 4096
"""The most bytes of JSON in a cached access domain. Larger access domains are rare, and would take much memory."""

_known: dict[bytes, AccessDomain] = {}
"""Valid access domains, by the JSON of their data without the names."""


def domain_in_data(data: Any) -> AccessDomain | None:
    """The access domain in parsed YAML or JSON; None if the caller must read it in the usual way.

    The result is None if there are errors or warnings to report, a name is not normalized, or the data are large.
    """
    name = data.get("name") if isinstance(data, dict) else None
    if not isinstance(name, str) or not is_normalized(name):
        return None
    public_names = data.get("public_names", ())
    if public_names != () and not _are_normalized(public_names):
        return None
    try:
        key = to_json({**data, "name": None, "public_names": "public_names" in data})
        if cached_domain := _known.get(key):
            return cached_domain.named(name, tuple(public_names))
        if len(key) > MAX_JSON_SIZE:
            return None
        domain = AccessDomain.model_validate(data).compact()
    except ValueError:  # Pydantic's errors too
        return None
    if coerced_booleans(domain, data, locate=str):  # only the existence of warnings matters, not their location
        return None
    _ = domain.settings  # computes this cached property now, so that the copies with other names share it
    if len(_known) >= MAX_KNOWN:
        _known.clear()
    _known[key] = domain
    return domain


def _are_normalized(names: Any) -> bool:
    if not isinstance(names, list) or len(names) > MAX_PUBLIC_NAMES:
        return False
    return all(isinstance(name, str) and is_normalized(name) for name in names)
