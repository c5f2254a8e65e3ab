"""Reasons as data: a code with parameters.

A reason becomes a sentence only for display. Each language has a template for each code.
"""

import math
import re
from collections import Counter
from collections.abc import Callable, Iterable, Mapping, Sequence
from dataclasses import dataclass, field
from datetime import UTC
from functools import cache, lru_cache
from string import Formatter
from types import UnionType
from typing import Any, NamedTuple

lazy from pydantic_core import CoreSchema, core_schema

from trunkline.reasons.catalogue import CHINESE_TEMPLATES, TEMPLATES, without_marks
from trunkline.reasons.shell import shell_arguments
from trunkline.reasons.times import date_of

MAX_DEPTH = 32
"""The deepest nesting of reasons and lists that is decoded from JSON. Real reasons have up to about 20 levels."""

MAX_REPEATED_DEPTH = 4
"""The deepest nesting in a parameter that a template shows twice. Each such level doubles the sentence's length."""

MAX_RECENT = 64

_OPTIONAL = re.compile(r"\[([^\]{]*\{.*?)\]", re.DOTALL)
"""An optional part of a template: text in square brackets that contains a parameter."""

_COMMAND = re.compile(r"`trunkline [^`]*`")

_ARGUMENT = re.compile(r"(?<!`trunkline )\{(\w+)\}")
"""A parameter that is an argument of a command. In `trunkline {command} {name}`, this matches only `{name}`."""

_BRACKETS = re.compile(r" \((?P<english>[^()]*)\)(?P<continues> (?!\|))?|（(?P<chinese>[^（）]*)）")
"""A remark in round brackets, in a template."""

_SPACE_AFTER_COUNT = re.compile(r"(另外 [\d,]+ [个台项][一-鿿]{0,3}) (?=[一-鿿])")
"""Chinese templates have a space after a list of names. It is wrong if the list ends with a count."""

SHOWN = "shown_"
"""A parameter `shown_address` takes the place of `address` in the sentence. Programs and commands get `address`."""

UNNAMED = "here"
"""The location of a single node that was given no name. Sentences leave it out as an optional `place`."""

REMEDY = " | "
"""Separates the message in a template from the remedy, which says how to correct the problem."""


@dataclass(frozen=True, slots=True, init=False)
class Reason:
    """Why something has a state. For example, the code `pool_down` has the parameters `pool` and `cause`.

    A parameter is text, a number, another reason, or a tuple of texts or reasons. A parameter that is None is left out.
    `str()` returns the sentence in English.
    """

    code: str
    parameters: tuple[tuple[str, Any], ...]

    def __init__(self, code: str, /, **parameters: Any) -> None:
        object.__setattr__(self, "code", code)
        set_parameters = tuple([(name, value) for name, value in parameters.items() if value is not None])
        object.__setattr__(self, "parameters", set_parameters)

    def __str__(self) -> str:
        return ENGLISH(self)

    @property
    def parts(self) -> tuple[str, str]:
        """The message and the remedy, in English. The remedy is empty if there is nothing to do."""
        return ENGLISH.parts(self)

    @property
    def codes(self) -> frozenset[str]:
        """The code of this reason, and the codes of all reasons in it."""
        codes = {self.code}
        for _, value in self.parameters:
            if isinstance(value, (Reason, tuple)):
                codes.update(*(inner.codes for inner in reasons_among([value])))
        return frozenset(codes)

    def with_remedy(self, remedy: Reason) -> Reason:
        """A copy of this reason with another remedy."""
        parameters = dict(self.parameters) | {"remedy": remedy}
        return Reason(self.code, **parameters)

    def without_remedy(self) -> Reason:
        """A copy of this reason for a problem that is over."""
        return self.with_remedy(text(""))

    def as_json(self) -> dict[str, Any]:
        """The reason as JSON, such as `{"code": "pool_down", "pool": "unicom", "cause": {"code": "no_answer"}}`."""
        body: dict[str, Any] = {"code": self.code}
        for name, value in self.parameters:
            body[name] = value if type(value) is str else _as_json(value)
        return body

    @classmethod
    def __get_pydantic_core_schema__(cls, source: Any, handler: Any) -> CoreSchema:
        """Makes pydantic use `as_json`."""
        serializer = core_schema.plain_serializer_function_ser_schema(_shared_json)
        return core_schema.is_instance_schema(cls, serialization=serializer)

    @classmethod
    def __get_pydantic_json_schema__(cls, schema: CoreSchema, handler: Any) -> dict[str, Any]:
        """The schema for OpenAPI."""
        code = {"type": "string", "description": "see docs/reference/reasons.json"}
        return {"type": "object", "properties": {"code": code}, "required": ["code"], "additionalProperties": True}


_recent_json: dict[int, tuple[Reason, dict[str, Any]]] = {}
"""By the id() of a reason, which stays valid because the entry holds the reason."""


def _shared_json(reason: Reason) -> dict[str, Any]:
    """`as_json`, made once for the thousands of rows that can share a reason. The result must not be changed."""
    entry = _recent_json.get(id(reason))
    if entry is None:
        if len(_recent_json) >= MAX_RECENT:
            _recent_json.clear()
        entry = reason, reason.as_json()
        _recent_json[id(reason)] = entry
    return entry[1]


def reasons_among(values: Iterable[Any]) -> list[Reason]:
    """The reasons among the values of parameters, including the members of tuples."""
    reasons = []
    for value in values:
        members = value if isinstance(value, tuple) else (value,)
        reasons += [member for member in members if isinstance(member, Reason)]
    return reasons


class Form(NamedTuple):
    """A template, prepared for one set of parameters."""

    message: str
    """A text for `str.format`."""
    remedy: str
    """A text for `str.format`; empty if the template has no remedy."""
    styles: Mapping[str, str]
    """What follows the colon of each parameter in the template, such as `,` for `{count:,}`."""
    arguments: tuple[str, ...]
    """The parameters that are arguments of commands. In a command, the parameter NAME is written as `quoted_NAME`."""
    bracketed: frozenset[str]
    """The parameters that are inside round brackets."""
    replaced: tuple[str, ...]
    """The parameters that have a SHOWN one."""


@cache
def names_in(template: str) -> frozenset[str]:
    """The names of all parameters in a template."""
    return frozenset(name for _, name, _, _ in Formatter().parse(template) if name)


@cache
def required_names(template: str) -> frozenset[str]:
    """The names of the parameters that are not optional."""
    return names_in(_OPTIONAL.sub("", template))


@cache
def _repeated_names(code: str) -> frozenset[str]:
    """The parameters that are written more than once in any language. So are the arguments of commands."""
    repeated: set[str] = set()
    for template in TEMPLATES[code], CHINESE_TEMPLATES[code]:
        counts = Counter(name for _, name, _, _ in Formatter().parse(template) if name)
        repeated.update(name for name, count in counts.items() if count > 1)
        repeated.update(form_of(template, set(counts)).arguments)
    return frozenset(repeated)


def form_of(template: str, present: set[str], *, in_brackets: bool = False) -> Form:
    """Prepares a template for a reason that has the parameters named in `present`.

    Templates have this syntax:

    {name}                 a parameter
    {names:, }             a list, with the separator after the colon
    {count:,}              a number with thousands separators
    {count:item|items}     a number with the singular or plural of a noun
    forced[ by {by}]       the part in square brackets is left out if one of its parameters is missing
    `trunkline get {name}` in a command between backticks, parameters are quoted for the shell

    If the sentence will stand `in_brackets`, commas replace its own round brackets, so that brackets are never nested.
    """

    def keep_if_complete(optional: re.Match[str]) -> str:
        content = optional[1]
        return content if names_in(content) <= present else ""

    selected_text = _OPTIONAL.sub(keep_if_complete, template)
    remarks = (remark[0] for remark in _BRACKETS.finditer(selected_text))
    bracketed = names_in(selected_text if in_brackets else "".join(remarks))
    if in_brackets:
        selected_text = _BRACKETS.sub(_with_commas, selected_text)
    arguments = tuple(name for command in _COMMAND.findall(selected_text) for name in _ARGUMENT.findall(command))
    selected_text = _COMMAND.sub(lambda command: _ARGUMENT.sub(r"{quoted_\1}", command[0]), selected_text)
    without_styles = ""
    styles = {}
    for literal, name, style, _ in Formatter().parse(selected_text):
        without_styles += _escaped(literal)
        if name:
            without_styles += "{" + name + "}"
        if name and style:
            styles[name] = style
    message, _, remedy = without_styles.partition(REMEDY)
    replaced = tuple(name for name in present if SHOWN + name in present)
    return Form(message, remedy, styles, arguments, bracketed, replaced)


def _with_commas(remark: re.Match[str]) -> str:
    if remark["chinese"] is not None:
        return f"，{remark['chinese']}"
    return f", {remark['english']}, " if remark["continues"] else f", {remark['english']}"


def _escaped(text: str) -> str:
    """The text with its braces doubled, so that `str.format` prints them."""
    return text.replace("{", "{{").replace("}", "}}")


@dataclass(frozen=True)
class Language:
    """The texts of one language. Calling it turns a reason into a sentence."""

    templates: Mapping[str, str]
    """The template for each code."""
    shown: Mapping[str, Callable[[Any], str]] = frozendict()
    """Functions that format the values of certain parameters, by the name of the parameter."""
    quotation_marks: tuple[str, str] = ("`", "`")
    """What stands before and after a command."""
    _forms: dict[tuple[object, ...], Form] = field(default_factory=dict, init=False)
    """A cache. Each key is `in_brackets`, a code, and the names of the parameters."""

    def __call__(self, reason: Reason, *, in_brackets: bool = False) -> str:
        """The sentence for a reason. Raises KeyError if the code is unknown or a parameter is missing."""
        message, remedy = self.parts(reason, in_brackets=in_brackets)
        if not remedy:
            return message
        template = self.templates["then_remedy" if message.endswith((")", "）")) else "with_remedy"]
        if in_brackets:
            template = _BRACKETS.sub(_with_commas, template)
        return template.format(message=message, remedy=remedy)

    def parts(self, reason: Reason, *, in_brackets: bool = False) -> tuple[str, str]:
        """The sentence without its remedy, and the remedy. A parameter `remedy` replaces the template's remedy."""
        values = dict(reason.parameters)
        if values.get("place") == UNNAMED and "place" not in required_names(self.templates[reason.code]):
            del values["place"]
        form_key = (in_brackets, reason.code, *values)
        form = self._forms.get(form_key)
        if form is None:
            form = form_of(self.templates[reason.code], set(values), in_brackets=in_brackets)
            form = form._replace(message=self._requoted(form.message), remedy=self._requoted(form.remedy))
            self._forms[form_key] = form
        for name in form.arguments:
            values[f"quoted_{name}"] = shell_arguments(str(values[name]))
        for name in form.replaced:
            values[name] = values.pop(SHOWN + name)
        for name, value in values.items():
            # `format_map` handles plain texts and integers by itself, which is faster.
            if name in form.styles or name in self.shown or not isinstance(value, (str, int)):
                values[name] = self._format(name, value, form.styles.get(name, ""), name in form.bracketed)
        remedy = values["remedy"] if "remedy" in values else form.remedy.format_map(values)
        message = form.message.format_map(values)
        if not in_brackets and (") (" in message or "）（" in message):  # commas take the place of two remarks in a row
            message, _ = self.parts(reason, in_brackets=True)
        return message if message.isascii() else _SPACE_AFTER_COUNT.sub(r"\1", message), remedy

    def _requoted(self, text: str) -> str:
        before, after = self.quotation_marks
        return re.sub("`([^`]*)`", rf"{before}\1{after}", text)

    def _format(self, name: str, value: Any, style: str, in_brackets: bool) -> str:
        if isinstance(value, tuple):
            separator = style or ", "
            return separator.join([self._format(name, member, "", in_brackets) for member in value])
        is_summary = name == "lines" and isinstance(value, Reason)
        if name in self.shown and not is_summary:
            return self.shown[name](value)
        if isinstance(value, str):
            return value
        if isinstance(value, int):
            singular, _, plural = style.partition("|")
            if not plural:
                return f"{value:,}" if style == "," else str(value)
            return f"{value} {singular if value == 1 else plural}"
        if isinstance(value, float):
            return f"{value:.10g}"
        nested = self(value, in_brackets=in_brackets)
        return without_marks(nested) if in_brackets else nested  # no title ends within brackets


@lru_cache(MAX_RECENT)
def _utc_time(at: float) -> str:
    return f"{date_of(at, UTC):%Y-%m-%d %H:%M:%S} UTC"


JUDGEMENT: Mapping[str, str] = {
    "any_ok": "at least one",
    "p30_ok": "at least 30 %",
    "p50_ok": "at least 50 %",
    "p70_ok": "at least 70 %",
    "all_ok": "all",
}
"""Judgement → how many members must be up, in words."""


def _kind_word(kind: str) -> str:
    return "location" if kind == "place" else str(kind)


ENGLISH = Language(
    TEMPLATES,
    {
        "at": _utc_time,
        "judgement": lambda code: JUDGEMENT.get(code, code),
        "kind": _kind_word,
        "noun": _kind_word,
    },
)


Parameter = str | int | float | Reason | tuple[str | Reason, ...]
"""What a reason can have as a parameter."""

_WORDS = (
    "carrier",
    "judgement",
    "kind",
    "kinds",
    "line",
    "location",
    "noun",
    "places",
    "region",
    "site",
    "state",
    "why",
)

_TYPES: Mapping[str, type | UnionType] = {
    "at": int | float,
    "date": str,
    "days": int | float,
    "remedy": str | Reason,
}
"""The parameters that a language formats, or that code computes with, each with the type that it must have."""

_MEMBER_TYPES: Mapping[str, type | UnionType] = {
    **dict.fromkeys(_WORDS, str),
    "error": str | Reason,
    "state": str | Reason,
    "lines": str | Reason,
}
"""The parameters that a language formats one member at a time, each with the type of its value or its members."""


def text(sentence: str, remedy: str = "") -> Reason:
    """A reason that is only text, such as a message of another program or an earlier release."""
    return Reason("text", text=sentence, remedy=remedy or None)


def reason_of(error: BaseException) -> Reason:
    """The Reason that an exception was raised with. For any other exception, a reason with the exception's text."""
    argument = error.args[0] if error.args else None
    return argument if isinstance(argument, Reason) else text(str(error))


def several(reasons: Sequence[Reason]) -> Reason:
    """Combines several reasons into one."""
    return reasons[0] if len(reasons) == 1 else Reason("several", reasons=tuple(reasons))


def steps(*reasons: Reason) -> Reason:
    """Combines the steps that led to a result, in order."""
    return reasons[0] if len(reasons) == 1 else Reason("steps", steps=reasons)


def read_reason(body: Any, sentence: str, remedy: str = "") -> Reason:
    """Decodes a reason from JSON. If `body` is missing or malformed, or this release does not know its code, the result
    is a plain text reason with `sentence` and `remedy`. So the result can be shown in every language, and sent on."""
    try:
        return _from_json(body, MAX_DEPTH)
    except AttributeError, KeyError, OverflowError, TypeError, ValueError:
        return text(sentence, remedy)


def _as_json(value: Any) -> Any:
    if isinstance(value, Reason):
        return value.as_json()
    return [_as_json(member) for member in value] if isinstance(value, tuple) else value


def _from_json(body: Any, depth: int) -> Reason:
    """Decodes a reason, and ignores parameters that its template does not use. `depth` is how many more levels of
    nesting are allowed."""
    code = body["code"]
    template = TEMPLATES[code]
    if depth <= 0 or not required_names(template) <= body.keys():
        raise ValueError(code)
    known_names = {*names_in(template), "remedy"}
    parameters = {}
    for key, value in body.items():
        name = key.removeprefix(SHOWN)
        if name in known_names:
            allowed_depth = min(depth, MAX_REPEATED_DEPTH) if name in _repeated_names(code) else depth
            parameters[key] = _value_from_json(value, allowed_depth)
            _require_type(name, parameters[key])
    return Reason(code, **parameters)


def _require_type(name: str, value: Any) -> None:
    if name in _TYPES and not isinstance(value, _TYPES[name]):
        raise TypeError(name)
    if name in _MEMBER_TYPES:
        members = value if isinstance(value, tuple) else (value,)
        if not all(isinstance(member, _MEMBER_TYPES[name]) for member in members):
            raise TypeError(name)


def _value_from_json(value: Any, depth: int) -> Any:
    if isinstance(value, dict):
        return _from_json(value, depth - 1)
    if isinstance(value, list):
        if depth <= 0:
            raise ValueError("lists are nested too deeply")
        return tuple([_value_from_json(member, depth - 1) for member in value])
    if isinstance(value, str):
        value.encode()  # raises a ValueError for half of a surrogate pair, which JSON can have but UTF-8 cannot
    elif not math.isfinite(value):  # raises a TypeError for null
        raise ValueError(value)
    return value
