"""Lists of HTTP status codes and ranges, such as `[200, 204, 300-399]`."""

import re
from collections.abc import Iterable
from typing import Annotated, Any

from pydantic import BeforeValidator

from trunkline.reasons.reason import Reason

_CODE_OR_RANGE = re.compile(r"([1-5][0-9]{2})(?: *- *([1-5][0-9]{2}))?")
_CLASS = re.compile(r"([1-5])xx", re.IGNORECASE)


def normalize_entry(value: Any) -> int | str:
    """Normalizes one entry of the list: a single code becomes a number, and `2xx` becomes `200-299`."""
    text = str(value).strip() if isinstance(value, int | str) else ""
    if whole_class := _CLASS.fullmatch(text):
        return f"{whole_class[1]}00-{whole_class[1]}99"
    codes = _CODE_OR_RANGE.fullmatch(text)
    if not codes:
        raise ValueError(Reason("invalid_status_code", given=repr(value)))
    first, last = codes.groups()
    if last and first > last:
        raise ValueError(Reason("invalid_status_code", given=repr(value)))
    return f"{first}-{last}" if last else int(first)


StatusCodes = tuple[Annotated[int | str, BeforeValidator(normalize_entry)], ...]


def is_listed(status: int, entries: Iterable[int | str]) -> bool:
    """Whether the status is one of these codes, or in one of these ranges."""
    for entry in entries:
        first, _, last = str(entry).partition("-")
        if int(first) <= status <= int(last or first):
            return True
    return False
