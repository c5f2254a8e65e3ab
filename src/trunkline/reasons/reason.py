"""Reasons as data: a code with parameters. They are converted to a sentence only for display: a language has a template
for each code."""

from __future__ import annotations

import re
from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass, field
from datetime import UTC, datetime
from functools import cache
from string import Formatter
from typing import TYPE_CHECKING, Any, NamedTuple

from trunkline.reasons.english import TEMPLATES
from trunkline.reasons.shell import shell_arguments

if TYPE_CHECKING:
    from pydantic_core import CoreSchema

MAX_DEPTH = 32
"""Maximum nesting of reasons and lists that is read. Reasons of the node itself have up to about 20 levels."""

_OPTIONAL = re.compile(r"\[([^\]{]*\{.*?)\]", re.DOTALL)

_COMMAND = re.compile(r"`trunkline [^`]*`")

_ARGUMENT = re.compile(r"(?<!`trunkline )\{(\w+)\}")
"""A parameter in a command, unless it is the name of the command."""

REMEDY = " | "
"""In a template, what follows says how to correct a problem."""


@dataclass(frozen=True, slots=True, init=False)
class Reason:
    """Why something has a state. For example, the code `pool_down` has the parameters `pool` and `cause`.

    A parameter is text, a number, another reason, or a tuple of texts or reasons. Those that are None are left out.
    `str()` returns the sentence in English.
    """

    code: str
    parameters: tuple[tuple[str, Any], ...]

    def __init__(self, code: str, /, **parameters: Any) -> None:
        object.__setattr__(self, "code", code)
        given = tuple([(name, value) for name, value in parameters.items() if value is not None])
        object.__setattr__(self, "parameters", given)

    def __str__(self) -> str:
        return ENGLISH(self)

    @property
    def parts(self) -> tuple[str, str]:
        """What is so, and how to correct it, in English; the latter is empty if there is nothing to do."""
        return ENGLISH.parts(self)

    @property
    def codes(self) -> frozenset[str]:
        """Its code and those of the reasons in it."""
        found = (one for _, value in self.parameters for one in (value if isinstance(value, tuple) else (value,)))
        return frozenset({self.code}).union(*(one.codes for one in found if isinstance(one, Reason)))

    def with_remedy(self, remedy: Reason) -> Reason:
        """The same, with something else to do about it."""
        return Reason(self.code, **{**dict(self.parameters), "remedy": remedy})

    def as_json(self) -> dict[str, Any]:
        """Such as `{"code": "pool_down", "pool": "unicom", "cause": {"code": "no_answer", "seconds": 1}}`."""
        return {"code": self.code, **{name: _as_json(value) for name, value in self.parameters}}

    @classmethod
    def __get_pydantic_core_schema__(cls, source: Any, handler: Any) -> CoreSchema:
        """Makes pydantic use `as_json`."""
        from pydantic_core import core_schema  # a node answers DNS before it imports this

        writes = core_schema.plain_serializer_function_ser_schema(cls.as_json)
        return core_schema.is_instance_schema(cls, serialization=writes)

    @classmethod
    def __get_pydantic_json_schema__(cls, schema: CoreSchema, handler: Any) -> dict[str, Any]:
        """For OpenAPI."""
        code = {"type": "string", "description": "see docs/reference/reasons.md"}
        return {"type": "object", "properties": {"code": code}, "required": ["code"], "additionalProperties": True}


class Form(NamedTuple):
    """A template for a set of given parameters: two texts for str.format, and the style of some parameters.

    `arguments` are the parameters in commands. The texts name them `quoted_NAME` there.
    """

    message: str
    remedy: str
    styles: Mapping[str, str]
    arguments: tuple[str, ...]


@cache
def names_in(template: str) -> frozenset[str]:
    """The names of all parameters in a template."""
    return frozenset(name for _, name, _, _ in Formatter().parse(template) if name)


@cache
def required_names(template: str) -> frozenset[str]:
    """The names of the parameters that are not optional."""
    return names_in(_OPTIONAL.sub("", template))


def form_of(template: str, given: set[str]) -> Form:
    """Selects the parts of a template for the `given` parameters.

    `{name}` is a parameter, `{name:, }` a list with its separator, `{count:,}` a number with separators, and
    `{count:item|items}` a number with what it counts. A part in square brackets is left out if one of its parameters is
    missing, as in `forced {state}[ by {by}]`. In a command between backticks, parameters are quoted for the shell.
    """
    chosen = _OPTIONAL.sub(lambda found: found[1] if names_in(found[1]) <= given else "", template)
    arguments = tuple(name for command in _COMMAND.findall(chosen) for name in _ARGUMENT.findall(command))
    chosen = _COMMAND.sub(lambda command: _ARGUMENT.sub(r"{quoted_\1}", command[0]), chosen)
    parts = [*Formatter().parse(chosen)]
    text = "".join(_escaped(before) + (f"{{{name}}}" if name else "") for before, name, _, _ in parts)
    message, _, remedy = text.partition(REMEDY)
    return Form(message, remedy, {name: style for _, name, style, _ in parts if name and style}, arguments)


def _escaped(text: str) -> str:
    return text.replace("{", "{{").replace("}", "}}")


@dataclass(frozen=True)
class Language:
    """`templates` has a template for each code. `shown` has functions that format the values of some parameters."""

    templates: Mapping[str, str]
    shown: Mapping[str, Callable[[Any], str]] = field(default_factory=dict)
    _forms: dict[tuple[str, ...], Form] = field(default_factory=dict, init=False)

    def __call__(self, reason: Reason) -> str:
        """The sentence for a reason. Raises KeyError if the code is unknown or a parameter is missing."""
        message, remedy = self.parts(reason)
        return self.templates["with_remedy"].format(message=message, remedy=remedy) if remedy else message

    def parts(self, reason: Reason) -> tuple[str, str]:
        """The sentence without its remedy, and the remedy. A parameter `remedy` replaces that of the template."""
        given = dict(reason.parameters)
        key = (reason.code, *given)
        form = self._forms.get(key) or self._forms.setdefault(key, form_of(self.templates[reason.code], {*given}))
        for name in form.arguments:
            given[f"quoted_{name}"] = shell_arguments(str(given[name]))
        for name, value in given.items():
            if name in form.styles or name in self.shown or not isinstance(value, str | int):
                given[name] = self._written(name, value, form.styles.get(name, ""))
        remedy = given["remedy"] if "remedy" in given else form.remedy and form.remedy.format_map(given)
        return form.message.format_map(given), remedy

    def _written(self, name: str, value: Any, style: str) -> str:
        if isinstance(value, tuple):
            return (style or ", ").join([self._written(name, one, "") for one in value])
        if name in self.shown:
            return self.shown[name](value)
        if isinstance(value, str):
            return value
        if isinstance(value, int):
            one, _, many = style.partition("|")
            return f"{value} {one if value == 1 else many}" if many else f"{value:{style}}"
        return f"{value:.10g}" if isinstance(value, float) else self(value)


def _moment(at: float) -> str:
    return f"{datetime.fromtimestamp(at, UTC):%Y-%m-%d %H:%M:%S} UTC"


ENGLISH = Language(TEMPLATES, {"at": _moment})


Parameter = str | int | float | Reason | tuple[str | Reason, ...]
"""What a reason can have as a parameter."""


def text(sentence: str, remedy: str = "") -> Reason:
    """A reason that is only text, such as a message of another program or an earlier release."""
    return Reason("text", text=sentence, remedy=remedy or None)


def reason_of(error: BaseException) -> Reason:
    """The reason of an exception: its first argument, which can be a Reason or text."""
    found = error.args[0] if error.args else None
    return found if isinstance(found, Reason) else text(str(error))


def several(reasons: Sequence[Reason]) -> Reason:
    """Combines several reasons into one."""
    return reasons[0] if len(reasons) == 1 else Reason("several", reasons=tuple(reasons))


def steps(*reasons: Reason) -> Reason:
    """Combines the steps that led to a result, in order."""
    return reasons[0] if len(reasons) == 1 else Reason("steps", steps=reasons)


def read_reason(found: Any, sentence: str, remedy: str = "") -> Reason:
    """Decodes a reason from JSON. If it is missing or its code is unknown here, the reason is the text `sentence`."""
    try:
        return _from_json(found, MAX_DEPTH)
    except (AttributeError, KeyError, TypeError, ValueError):
        return text(sentence, remedy)


def _as_json(value: Any) -> Any:
    if isinstance(value, Reason):
        return value.as_json()
    return [_as_json(one) for one in value] if isinstance(value, tuple) else value


def _from_json(found: Any, depth: int) -> Reason:
    """Parameters that are not in the template are ignored."""
    template = TEMPLATES[found["code"]]
    if not depth or not required_names(template) <= found.keys():
        raise ValueError(found["code"])
    known = {*names_in(template), "remedy"} & found.keys()
    return Reason(found["code"], **{name: _value(value, depth) for name, value in found.items() if name in known})


def _value(value: Any, depth: int) -> Any:
    if isinstance(value, dict):
        return _from_json(value, depth - 1)
    if isinstance(value, list):
        return tuple([_value(one, depth - 1) for one in value])
    if isinstance(value, str | int | float):
        return value
    raise TypeError(value)
