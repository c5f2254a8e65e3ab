"""Inputs that show the node's errors beside them, conversions between their texts and values, and form dialogs."""

import asyncio
import json
from collections.abc import Awaitable, Callable, Mapping, Sequence
from contextlib import suppress
from typing import Protocol

from nicegui import events, ui
from pydantic import BaseModel

from trunkline.client import Json
from trunkline.console.console_state import STATUS_TYPES
from trunkline.console.i18n import Translator
from trunkline.console.page import PageContext
from trunkline.console.parts.markup import MarkupElement, html_tag
from trunkline.console.parts.refresh import RefreshTask
from trunkline.console.parts.widgets import dialog_buttons, dialog_result, titled_dialog
from trunkline.documents.values.words import items_of
from trunkline.errors import DocumentError, Problem, TrunklineError
from trunkline.reasons.reason import Reason

MAX_OFFERED_NAMES = 50
"""How many names a select offers at a time. The node does the search, because the browser cannot hold all names."""


class ShowsError(Protocol):
    """An input that can show an error message."""

    error: str | None


class Fields:
    """The inputs of a form, by the paths of their fields in the document ("networks", "dns.nsid").

    An error of a field is shown at its input. Errors of fields without an input are shown above the form.
    """

    def __init__(self, t: Translator) -> None:
        self._t = t
        self._fields: dict[str, ShowsError] = {}
        self._other_errors = MarkupElement("div", classes="refused").props("role=alert")
        self.submit: Callable[[], Awaitable[None]] | None = None
        """The handler of the form's submit button. Inputs in which Enter submits the form use it too."""

    def text(self, field: str, label: str, *, value: str = "", hint: str = "") -> ui.input:
        """An input for one line of text."""
        control = ui.input(label, value=value).props("autocomplete=off").classes("wide")
        return self.add(field, control, hint)

    def lines(self, field: str, label: str, *, value: str = "", hint: str = "") -> ui.textarea:
        """An input for several lines of text."""
        return self.add(field, ui.textarea(label, value=value).props("autogrow").classes("wide mono"), hint)

    def add[V: ShowsError](self, field: str, control: V, hint: str = "") -> V:
        """Adds any input that can show an error, with a hint below it."""
        self._fields[field] = control
        if hint and isinstance(control, ui.element):
            control.props["hint"] = hint
        return control

    async def attempt[T](self, work: Awaitable[T]) -> T | None:
        """The result of `work`. If it fails, shows the error and returns None."""
        try:
            result = await work
        except TrunklineError as error:
            self.show_error(error)
            return None
        self.clear_errors()
        return result

    def show_error(self, error: TrunklineError) -> None:
        """Shows each problem of the error at its input. What the user has typed stays."""
        self.clear_errors()
        problems = error.problems if isinstance(error, DocumentError) else ()
        other_errors = [] if problems else [self._t.refusal_with_advice(error)]
        for problem in problems:
            text = self._t.problem(problem)
            control = self._nearest_input(problem.field)
            if control is None:
                other_errors.append(self._t.located_problem(problem))
            else:
                control.error = f"{control.error}; {text}" if control.error else text
        self._other_errors.show(*(html_tag("p", {}, sentence) for sentence in other_errors))

    def has_error(self, *fields: str) -> bool:
        """Whether one of these inputs shows an error."""
        return any(self._fields[field].error for field in fields if field in self._fields)

    def clear_errors(self) -> None:
        """Removes all errors."""
        for control in self._fields.values():
            control.error = None
        self._other_errors.show()

    def _nearest_input(self, field: str) -> ShowsError | None:
        """The input of the field, or else of the nearest field that contains it: "networks" for "networks.2".
        None if that input is hidden, because the user would not see its error."""
        while field and field not in self._fields:
            field = field.rpartition(".")[0]
        control = self._fields.get(field)
        if isinstance(control, ui.element) and not all(part.visible for part in control.ancestors(include_self=True)):
            return None
        return control


def field_error(field: str, message: str) -> DocumentError:
    """An error that `Fields` shows at the input of `field`. `message` is already translated."""
    return DocumentError([Problem(place="", field=field, reason=Reason("text", text=message))])


def read_number(text: str) -> int | float | str:
    """The number in an input. Other text stays text, so that the node reports the error at the right field."""
    for number_type in (int, float):
        with suppress(ValueError):
            return number_type(text.strip())
    return text.strip()


def read_lines(text: str) -> list[str]:
    """The lines of an input, without empty ones."""
    return [line.strip() for line in text.splitlines() if line.strip()]


def input_text(value: Json) -> str:
    """The text that an input shows for a value. A list has one item per line, a mapping one `name: value` per line."""
    if isinstance(value, Mapping):
        return "\n".join(f"{name}: {entry}" for name, entry in value.items())
    if isinstance(value, list | tuple):
        return "\n".join(map(str, value))
    if isinstance(value, float):
        return f"{value:.10g}"
    return "" if value is None else str(value)


class Schema(BaseModel, frozen=True):
    """The parts of a JSON schema that forms use."""

    type: str = ""
    description: str = ""
    default: Json = None
    enum: tuple[Json, ...] = ()
    items: Schema | None = None
    properties: Mapping[str, Schema] = {}

    @classmethod
    def of(cls, schema: Json) -> Schema:
        """The schema with its references resolved, and without null in unions."""
        return cls.model_validate(_resolved(schema, schema.get("$defs", {})))

    def read(self, text: str) -> Json:
        """The value for the text of an input: the opposite of `input_text`."""
        if self.type == "array":
            return items_of(text)
        if self.type == "object":
            pairs = (line.partition(":") for line in read_lines(text))
            return {name.strip(): value.strip() for name, _, value in pairs}
        return text.strip() if self.type == "string" else read_number(text)


def _resolved(schema: Json, definitions: Mapping[str, Json]) -> Json:
    match schema:
        case {"$ref": reference, **other_keys}:
            _, _, definition_name = reference.rpartition("/")  # the reference is "#/$defs/NAME"
            return _resolved(definitions[definition_name] | other_keys, definitions)
        case {"anyOf": choices, **other_keys}:
            not_null = next(choice for choice in choices if choice != {"type": "null"})
            return _resolved(not_null | other_keys, definitions)
        case {"properties": fields}:
            return schema | {"properties": {name: _resolved(field, definitions) for name, field in fields.items()}}
    return schema


async def fill_in[T](
    ctx: PageContext,
    title: str,
    action: str,
    draw: Callable[[Fields], Callable[[], Awaitable[T | None]]],
    classes: str = "",
) -> T | None:
    """Opens a form, and returns its result, or None if the user cancelled.

    `draw` draws the inputs and returns the handler of the button labelled `action`. A handler result other than None
    closes the form. Errors are shown at their fields.
    """
    with titled_dialog(title, f"filled-in {classes}") as dialog:
        fields = Fields(ctx.t)
        submit_lock = asyncio.Lock()

        async def submit() -> None:
            if not submit_lock.locked():  # a second click is ignored while the handler runs
                async with submit_lock:
                    result = await fields.attempt(handler())
                    if result is not None:
                        dialog.submit(result)

        fields.submit = submit
        handler = draw(fields)
        dialog_buttons(dialog, ctx.t("Cancel"), action, submit)
    result: T | None = await dialog_result(dialog)
    return result


def search_select(ctx: PageContext, select: ui.select, kind: str) -> None:
    """Makes `select` offer those documents of `kind` that have the typed text in their name.

    The selected names are always the first options, so that their positions do not change.
    """

    async def update(typed: str) -> None:
        page = await ctx.statuses(STATUS_TYPES[kind], MAX_OFFERED_NAMES, order="key", contains=typed.strip())
        values = select.value if isinstance(select.value, list) else [select.value]
        selected = [value for value in values if value]
        matches = [row.name for row in page.rows]
        options = {name: ctx.t.name(kind, name) for name in (*selected, *matches)}
        if list(options) != list(select.options):
            select.set_options(options)
        if typed.strip():
            _show_only(select, [options[name] for name in matches])

    select.on("popup-show", follow_typing(select, "input-value", update).request)


def _show_only(select: ui.select, names: Sequence[str]) -> None:
    """Hides all options except `names`. When new options arrive, NiceGUI shows all of them, whatever was typed."""
    is_match = f"(option) => {json.dumps(names)}.includes(option.label)"
    script = f"if (select) select.filteredOptions = select.options.filter({is_match});"
    select.client.run_javascript(f"Vue.nextTick(() => {{ const select = getElement({select.id}); {script} }})")


def follow_typing(
    field: ui.element, event: str, update: Callable[[str], Awaitable[None]], js_handler: str = "(text) => emit(text)"
) -> RefreshTask:
    """Calls `update` with the typed text whenever `field` emits `event`. Returns the task that makes these calls.

    Calls never overlap: if the user types while a call runs, one more call follows with the newest text.
    """
    typed = ""

    def on_typed(arguments: events.GenericEventArguments) -> None:
        nonlocal typed
        typed = str(arguments.args or "")
        refresh.request()

    refresh = RefreshTask(lambda: update(typed))
    field.on(event, on_typed, js_handler=js_handler)
    return refresh


def suggest(text_input: ui.input, find: Callable[[str], Awaitable[Sequence[str]]]) -> ui.input:
    """Makes the browser suggest the results of `find` while the user types in the input. Returns the input."""
    options = MarkupElement("datalist").props(f"id={text_input.html_id}-datalist")  # the id that the input refers to

    async def update(typed: str) -> None:
        suggestions = await find(typed.strip())
        options.show(*(html_tag("option", {"value": suggestion}) for suggestion in suggestions))

    refresh = follow_typing(text_input, "update:value", update)
    return text_input.props("autocomplete=off").on("focus", refresh.request, [])
