"""Lists of HTTP status codes and ranges, such as `[200, 204, 300-399]`."""

from __future__ import annotations

import re
from collections.abc import Iterable
from typing import Annotated, Any

from pydantic import BeforeValidator

from trunkline.reasons.reason import Reason

_CODE_OR_RANGE = re.compile(r"([1-5][0-9]{2})(?: *- *([1-5][0-9]{2}))?")
_CLASS = re.compile(r"([1-5])xx", re.IGNORECASE)


def _normal_entry(value: Any) -> int | str:
    """A single code becomes a number, and `2xx` becomes `200-299`."""
    written = str(value).strip() if isinstance(value, int | str) else ""
    if whole_class := _CLASS.fullmatch(written):
        return f"{whole_class[1]}00-{whole_class[1]}99"
    codes = _CODE_OR_RANGE.fullmatch(written)
    if not codes or codes[1] > (codes[2] or codes[1]):
        raise ValueError(Reason("invalid_status_code", given=repr(value)))
    return f"{codes[1]}-{codes[2]}" if codes[2] else int(codes[1])


StatusCodes = tuple[Annotated[int | str, BeforeValidator(_normal_entry)], ...]


def is_listed(status: int, entries: Iterable[int | str]) -> bool:
    """Whether the status is one of these codes, or in one of these ranges."""
    for entry in entries:
        first, _, last = str(entry).partition("-")
        if int(first) <= status <= int(last or first):
            return True
    return False
