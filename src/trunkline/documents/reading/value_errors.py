"""Converts Pydantic's validation errors to reasons. Pydantic's own messages are avoided: they refer to Python types."""

import re
import reprlib
from collections.abc import Callable, Mapping
from difflib import get_close_matches
from typing import Any

from trunkline.documents.document import CODE_BY_PATTERN, Part
from trunkline.documents.reading.secret_values import hidden, is_secret, shown_value, without_credentials
from trunkline.documents.reading.text_length import Path
from trunkline.errors import Problem
from trunkline.reasons.reason import Reason, names_in, reason_of
from trunkline.reasons.texts.problems import TEXTS as PROBLEMS

_ERROR_TYPE_ALIASES = {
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
"""Maps some of Pydantic's error types to another type that means the same to the author of a document."""

_NOT_PRINTABLE = re.compile(r"[^\x20-\x7e]")


def value_error(error: Any) -> Reason:
    """The reason for one of the `errors()` of a ValidationError.

    The error's type becomes the code of the reason, and the error's context becomes its parameters. The reason's text
    is written to follow the field name, and contains no secrets.
    """
    reason = _reason_of(error)
    return hidden(reason) if is_secret(error["loc"]) else reason


def _reason_of(error: Any) -> Reason:
    value = error["input"]
    context = error.get("ctx", {})
    raised = context.get("error")
    if isinstance(raised, Exception):
        return _with_truncated_parameters(reason_of(raised))
    code = _ERROR_TYPE_ALIASES.get(error["type"], error["type"])
    if value is None and code not in ("missing", "extra_forbidden"):
        return Reason("no_value")
    code = CODE_BY_PATTERN.get(context.get("pattern"), code)
    if code not in PROBLEMS:
        message = re.sub("^Input ", "", error["msg"])
        error_text = message[:1].lower() + message[1:]
        return _with_truncated_parameters(Reason("invalid_value", error=error_text, given=short_repr(value)))
    count = len(value) if hasattr(value, "__len__") else context.get("actual_length")
    candidates = {"given": short_repr(value), "count": count}
    candidates |= {name: _int_if_integral(parameter) for name, parameter in context.items()}
    if unprintable := _NOT_PRINTABLE.search(str(value)):
        candidates |= {"character": f"U+{ord(unprintable[0]):04X}", "position": unprintable.start() + 1}
    names_in_message = names_in(PROBLEMS[code].en)
    parameters = {name: parameter for name, parameter in candidates.items() if name in names_in_message}
    reason = Reason(code, **parameters)
    return _with_guess(reason, str(value), context["expected"]) if code == "literal_error" else reason


def _with_guess(reason: Reason, value: str, expected: str) -> Reason:
    """Adds "did you mean …" if the value resembles one of the quoted words in Pydantic's text `expected`."""
    valid_words = re.findall("'(.*?)'", expected)
    similar_words = get_close_matches(value[:64], valid_words, n=1)
    return reason.with_remedy(Reason("did_you_mean", name=similar_words[0])) if similar_words else reason


def _int_if_integral(value: Any) -> Any:
    return int(value) if isinstance(value, float) and value.is_integer() else value


def short_repr(data: Any) -> str:
    """A short form of any value for a message, without secrets."""
    return "nothing" if data is None else shown_value(data, reprlib.repr(data))


def _with_truncated_parameters(reason: Reason) -> Reason:
    """The reason without credentials in its parameters, and without the middle of long parameters."""
    return Reason(reason.code, **{name: _redact_and_truncate(value) for name, value in reason.parameters})


def _redact_and_truncate(value: Any) -> Any:
    if isinstance(value, Reason):
        return _with_truncated_parameters(value)
    if not isinstance(value, str):
        return value
    value = without_credentials(value)
    return value if len(value) <= 1000 else f"{value[:500]}...{value[-400:]}"


def coerced_booleans(
    part: Part, data: Mapping[str, Any], locate: Callable[[Path], str], path: Path = ()
) -> tuple[Problem, ...]:
    """A warning for each value in `data`, such as `on`, that validation converted to a boolean field of `part`."""
    warnings: tuple[Problem, ...] = ()
    values = part.__dict__
    for name, written in data.items():
        value = values.get(name)
        if type(value) is bool and type(written) is not bool:
            field = (*path, name)
            reason = Reason("read_as_boolean", given=reprlib.repr(written), value=str(value).lower())
            dotted_path = ".".join(map(str, field))
            warning = Problem(locate(field), dotted_path, reason)
            warnings = (*warnings, warning)
        elif isinstance(written, dict) and isinstance(value, Part):
            warnings += coerced_booleans(value, written, locate, (*path, name))
    return warnings
