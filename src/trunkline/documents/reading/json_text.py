"""Parses strict JSON (RFC 8259): no duplicate keys, no NaN or Infinity."""

from __future__ import annotations

import json
import re
from collections import Counter
from typing import Any, NoReturn

_ESCAPED_SURROGATE = re.compile(r"\\u[dD][89a-fA-F]")
"""Two in a row may be a valid character."""


def has_escaped_surrogate(text: str) -> bool:
    """Whether the parsed strings may contain a surrogate without its pair, which `DECODER` does not refuse."""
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
