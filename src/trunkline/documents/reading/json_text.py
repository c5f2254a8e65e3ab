"""Parses strict JSON (RFC 8259): no duplicate keys, no NaN or Infinity."""

import json
import re
from collections import Counter
from typing import Any, NoReturn

from trunkline.documents.reading.decode import SURROGATE

_ESCAPED_SURROGATE = re.compile(r"\\u[dD][89a-fA-F]")
"""Matches the escape of a surrogate. Two such escapes in a row may be a valid character."""


def has_escaped_surrogate(text: str) -> bool:
    """Whether a JSON text escapes a surrogate. It may be an unpaired surrogate, which `DECODER` would accept."""
    return _ESCAPED_SURROGATE.search(text) is not None


def _unique_keys(pairs: list[tuple[str, Any]]) -> dict[str, Any]:
    members = dict(pairs)
    if len(members) < len(pairs):
        counts = Counter(name for name, _ in pairs)
        duplicate = next(name for name, count in counts.items() if count > 1)
        printable = duplicate.encode(errors="backslashreplace").decode()
        raise ValueError(f"{printable} occurs twice in one object: keep one")
    return members


def _refuse_constant(constant: str) -> NoReturn:
    raise ValueError(f"{constant} is not JSON")


DECODER = json.JSONDecoder(object_pairs_hook=_unique_keys, parse_constant=_refuse_constant)


def read_json(text: str) -> Any:
    """The data of a valid JSON text; None for any other text.

    The YAML reader could read JSON too, but takes twenty times as long.
    """
    has_invalid_bytes = not text.isascii() and SURROGATE.search(text)
    if has_invalid_bytes or has_escaped_surrogate(text):
        return None
    try:
        return DECODER.decode(text)
    except ValueError, RecursionError:
        return None
