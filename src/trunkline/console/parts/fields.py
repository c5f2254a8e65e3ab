"""Inputs of a form that show errors of the node."""

from __future__ import annotations

from collections.abc import Awaitable, Callable, Mapping
from contextlib import suppress
from typing import Protocol, TypeVar

from nicegui import ui
from pydantic import BaseModel

from trunkline.client import Json
from trunkline.console.i18n import Translator
from trunkline.console.parts.markup import MarkupElement, html_tag
from trunkline.errors import DocumentError, TrunklineError


class ShowsError(Protocol):
    """An input with a message about its content."""

    error: str | None


T = TypeVar("T")
V = TypeVar("V", bound=ShowsError)


class Fields:
    """Inputs by their path in the document ("networks", "dns.nsid"). Errors of other fields are shown above the
    form."""

    def __init__(self, t: Translator) -> None:
        self._t = t
        self._fields: dict[str, ShowsError] = {}
        self._other_errors = MarkupElement("div", classes="refused").props("role=alert")
        self.submit: Callable[[], Awaitable[None]] | None = None
        """What the button of the form does; for fields in which Enter does the same."""

    def text(self, field: str, label: str, *, value: str = "", hint: str = "") -> ui.input:
        """An input for one line of text."""
        drawn = ui.input(label, value=value).props("autocomplete=off").classes("wide")
        return self.add(field, drawn, hint)

    def lines(self, field: str, label: str, *, value: str = "", hint: str = "") -> ui.textarea:
        """An input for several lines of text."""
        return self.add(field, ui.textarea(label, value=value).props("autogrow").classes("wide mono"), hint)

    def add(self, field: str, drawn: V, hint: str = "") -> V:
        """Adds any input that can show an error, with a hint below it."""
        self._fields[field] = drawn
        if hint and isinstance(drawn, ui.element):
            drawn.props["hint"] = hint
        return drawn

    async def attempt(self, work: Awaitable[T]) -> T | None:
        """The result of `work`. If it fails, shows the error and returns None."""
        try:
            result = await work
        except TrunklineError as error:
            self.show_error(error)
            return None
        self.clear_errors()
        return result

    def show_error(self, error: TrunklineError) -> None:
        """Shows each problem at its field; inputs are kept."""
        self.clear_errors()
        problems = error.problems if isinstance(error, DocumentError) else ()
        other_errors = [] if problems else [self._t.refusal_with_advice(error)]
        for problem in problems:
            text = self._t.problem(problem)
            if (drawn := self._nearest(problem.field)) is None:
                other_errors.append(self._t.located_problem(problem))
            else:
                drawn.error = f"{drawn.error}; {text}" if drawn.error else text
        self._other_errors.show(*(html_tag("p", {}, sentence) for sentence in other_errors))

    def clear_errors(self) -> None:
        """Removes all errors."""
        for drawn in self._fields.values():
            drawn.error = None
        self._other_errors.show()

    def _nearest(self, field: str) -> ShowsError | None:
        """The input of the field, or of the one that contains it: "networks.2" belongs to "networks"."""
        while field and field not in self._fields:
            field = field.rpartition(".")[0]
        return self._fields.get(field)


def read_number(text: str) -> int | float | str:
    """The number in an input. Other text stays text, so that the node reports the error at the right field."""
    for kind in (int, float):
        with suppress(ValueError):
            return kind(text.strip())
    return text.strip()


def read_lines(text: str) -> list[str]:
    """The lines of an input, without empty ones."""
    return [line.strip() for line in text.splitlines() if line.strip()]


def input_text(value: Json) -> str:
    """A value in an input: a list with one item per line, a mapping with one `name: value` per line."""
    if isinstance(value, Mapping):
        return "\n".join(f"{name}: {one}" for name, one in value.items())
    if isinstance(value, list | tuple):
        return "\n".join(map(str, value))
    return "" if value is None else f"{value:.10g}" if isinstance(value, float) else str(value)


class Schema(BaseModel, frozen=True):
    """What forms use of a JSON schema."""

    type: str = ""
    description: str = ""
    default: Json = None
    enum: tuple[Json, ...] = ()
    items: Schema | None = None
    properties: Mapping[str, Schema] = {}

    @classmethod
    def of(cls, schema: Json) -> Schema:
        """Without references, and without unions with null."""
        return cls.model_validate(_resolved(schema, schema.get("$defs", {})))

    def read(self, text: str) -> Json:
        """The value for the text of an input: the opposite of `input_text`."""
        if self.type == "array":
            return read_lines(text)
        if self.type == "object":
            pairs = (line.partition(":") for line in read_lines(text))
            return {name.strip(): value.strip() for name, _, value in pairs}
        return text.strip() if self.type == "string" else read_number(text)


def _resolved(schema: Json, parts: Mapping[str, Json]) -> Json:
    match schema:
        case {"$ref": reference, **own}:
            return _resolved(parts[reference.rpartition("/")[2]] | own, parts)
        case {"anyOf": choices, **own}:
            return _resolved(next(one for one in choices if one != {"type": "null"}) | own, parts)
        case {"properties": fields}:
            return schema | {"properties": {name: _resolved(one, parts) for name, one in fields.items()}}
    return schema
