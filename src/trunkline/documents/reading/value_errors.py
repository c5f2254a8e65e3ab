"""Reasons for invalid values. Their texts replace those of pydantic, which refer to Python types."""

from __future__ import annotations

import re
import reprlib
from collections.abc import Callable, Mapping
from difflib import get_close_matches
from typing import Any

from trunkline.documents.document import REASONS_OF_PATTERNS, Part
from trunkline.documents.reading.secret_values import hidden, is_secret, shown_value, without_credentials
from trunkline.documents.reading.text_length import Path
from trunkline.errors import Problem
from trunkline.reasons.english_problems import PROBLEMS
from trunkline.reasons.reason import Reason, names_in, reason_of

_SAME = {
    "missing_argument": "missing",
    "unexpected_keyword_argument": "extra_forbidden",
    "enum": "literal_error",
    **dict.fromkeys(("int_parsing", "int_from_float"), "int_type"),
    "float_parsing": "float_type",
    "bool_parsing": "bool_type",
    "string_sub_type": "string_type",
    **dict.fromkeys(("tuple_type", "set_type", "frozen_set_type"), "list_type"),
    "mapping_type": "dict_type",
    **dict.fromkeys(("model_attributes_type", "dataclass_type"), "model_type"),
}
"""Maps types of pydantic's errors to the type that means the same to the author of a document."""

_NOT_PRINTABLE = re.compile(r"[^\x20-\x7e]")


def value_error(error: Any) -> Reason:
    """The reason for one of the `errors()` of a ValidationError. The error's type becomes the code, and its context the
    parameters. The sentence is meant to follow the field's name, and shows no secrets."""
    reason = _reason_of(error)
    return hidden(reason) if is_secret(error["loc"]) else reason


def _reason_of(error: Any) -> Reason:
    value = error["input"]
    limits = error.get("ctx", {})
    raised = limits.get("error")
    if isinstance(raised, Exception):
        return _shortened(reason_of(raised))
    code = _SAME.get(error["type"], error["type"])
    if value is None and code not in ("missing", "extra_forbidden"):
        return Reason("no_value")
    code = REASONS_OF_PATTERNS.get(limits.get("pattern"), code)
    if code not in PROBLEMS:
        message = re.sub("^Input ", "", error["msg"])
        error_text = message[:1].lower() + message[1:]
        return _shortened(Reason("invalid_value", error=error_text, given=short_repr(value)))
    count = len(value) if hasattr(value, "__len__") else limits.get("actual_length")
    known = {"given": short_repr(value), "count": count}
    known |= {name: _whole(limit) for name, limit in limits.items()}
    if unprintable := _NOT_PRINTABLE.search(str(value)):
        known |= {"character": f"U+{ord(unprintable[0]):04X}", "position": unprintable.start() + 1}
    reason = Reason(code, **{name: known[name] for name in known if name in names_in(PROBLEMS[code])})
    return _with_guess(reason, str(value), limits["expected"]) if code == "literal_error" else reason


def _with_guess(reason: Reason, value: str, expected: str) -> Reason:
    close = get_close_matches(value[:64], re.findall("'(.*?)'", expected), n=1)
    return reason.with_remedy(Reason("did_you_mean", name=close[0])) if close else reason


def _whole(limit: Any) -> Any:
    return int(limit) if isinstance(limit, float) and limit.is_integer() else limit


def short_repr(data: Any) -> str:
    """A short form of any value for a message, without secrets."""
    return "nothing" if data is None else shown_value(data, reprlib.repr(data))


def _shortened(reason: Reason) -> Reason:
    """Removes the middle of long values."""
    return Reason(reason.code, **{name: _short(value) for name, value in reason.parameters})


def _short(value: Any) -> Any:
    if isinstance(value, Reason):
        return _shortened(value)
    if not isinstance(value, str):
        return value
    value = without_credentials(value)
    return value if len(value) <= 1000 else f"{value[:500]}...{value[-400:]}"


def coerced_booleans(
    part: Part, data: Mapping[str, Any], locate: Callable[[Path], str], path: Path = ()
) -> tuple[Problem, ...]:
    """A warning for each value in `data` that became a boolean when the part was read from it, such as `on`."""
    warnings: tuple[Problem, ...] = ()
    values = part.__dict__
    for name, written in data.items():
        value = values.get(name)
        if type(value) is bool and type(written) is not bool:
            field = (*path, name)
            reason = Reason("read_as_boolean", given=reprlib.repr(written), value=str(value).lower())
            warnings += (Problem(locate(field), ".".join(map(str, field)), reason),)
        elif isinstance(written, dict) and isinstance(value, Part):
            warnings += coerced_booleans(value, written, locate, (*path, name))
    return warnings
