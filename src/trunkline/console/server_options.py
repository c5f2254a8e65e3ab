"""The section Nodes of the page Settings: a form with a field for each in the schema of the document."""

from __future__ import annotations

from collections.abc import Callable, Mapping
from itertools import groupby

from nicegui import ui

from trunkline.client import Fetched, Json
from trunkline.console.console_state import stored_document
from trunkline.console.forms.document import review_and_save
from trunkline.console.labels.setting_labels import EVENTS, GROUPS, LABELS, OPTIONS
from trunkline.console.page import PageContext
from trunkline.console.parts.fields import Fields, Schema, input_text
from trunkline.console.parts.formatting import field_label
from trunkline.console.parts.widgets import Text, panel
from trunkline.console.unsaved_input import leave_page
from trunkline.documents.contact_group import ContactGroup
from trunkline.documents.settings import Settings
from trunkline.errors import NotFound, TrunklineError

APART = ("name", "remark", "rate_limit")
"""Fields that are not in the form. `floods` has the same values as `rate_limit`."""


async def draw_server_options(ctx: PageContext) -> None:
    """Everyone can read the settings; only admins can change them."""
    try:
        found = await ctx.call(ctx.client.get, "settings", "global")
    except NotFound:
        found = Fetched({}, 0)
    except TrunklineError as error:
        Text("p", ctx.t.refusal(error), "refused")
        return
    t = ctx.t
    may = ctx.may_change(Settings.kind)
    Text("p", t("These settings apply to all nodes. Empty fields have their default."), "quiet")
    if not may:
        Text("p", t("Only admins can change them."), "quiet")
    form = _Form(ctx, found.body, may=may)
    if not may:
        return

    async def apply() -> None:
        body = body_of(form.values(), stored_document(Settings, found.body).remark)
        if await form.fields.attempt(review_and_save(ctx, "settings", body, found.revision)):
            leave_page()

    with ui.element("div").classes("actions"):
        ui.button(t("Discard changes"), on_click=lambda: leave_page()).props("flat")
        ui.button(t("Preview"), on_click=apply).props("unelevated")


class _Form:
    """An input for each field, and a panel for each section of the document."""

    def __init__(self, ctx: PageContext, body: Json, *, may: bool) -> None:
        self._ctx = ctx
        self._t = ctx.t
        self.fields = Fields(ctx.t)
        self._readers: dict[str, Callable[[], Json]] = {}
        schemas = setting_fields()
        for group, paths in groupby(sorted(schemas, key=_position), key=_panel):
            with panel(self._t(GROUPS.get(group, group))), ui.element("div").classes("settings-form"):
                for path in paths:
                    self._draw(path, schemas[path], value_at(body, path, schemas[path].default)).set_enabled(may)

    def values(self) -> dict[str, Json]:
        """Path → value of all fields."""
        return {path: reader() for path, reader in self._readers.items()}

    def _draw(self, path: str, schema: Schema, value: Json) -> ui.select | ui.input:
        """A new field without a label is called by its name, so that the page works all the same."""
        t = self._t
        default = input_text(schema.default)
        label = t(LABELS[path]) if path in LABELS else field_label(t, path.rpartition(".")[2])
        hint = t(schema.description)
        if schema.type in ("integer", "number") and default:
            hint = t("{hint}; default: {value}", hint=hint, value=default)
        if (choices := self._choices(path, schema, value)) is not None:
            drawn = ui.select(choices, label=label, value=value, multiple=schema.type == "array").classes("wide")
            self._readers[path] = lambda: drawn.value
            return self.fields.add(path, drawn, hint)
        draw = self.fields.lines if schema.type == "array" else self.fields.text
        typed = draw(path, label, value=input_text(value) if value != schema.default else "", hint=hint)
        typed.props("stack-label").props["placeholder"] = default
        self._readers[path] = lambda: parse_value(schema, typed.value or "")
        return typed

    def _choices(self, path: str, schema: Schema, value: Json) -> dict[Json, str] | None:
        """Value → label; None if the value is typed."""
        if schema.type == "boolean":
            return {True: self._t("On"), False: self._t("Off")}
        if schema.enum:
            return {None: self._t("Default"), **{one: self._t(OPTIONS.get(one, str(one))) for one in schema.enum}}
        if path == "alert_events":
            return {event: self._t(label) for event, label in EVENTS.items()}
        if path == "alert_groups":
            return {name: name for name in (*self._ctx.state.of_kind(ContactGroup), *value)}
        return None


def _position(path: str) -> int:
    """The form has the order of LABELS; fields without a label come last."""
    return [*LABELS].index(path) if path in LABELS else len(LABELS)


def _panel(path: str) -> str:
    """The key of its panel in GROUPS: usually the section of the document, which is empty for top-level fields."""
    return path if path in GROUPS else path.rpartition(".")[0]


def setting_fields() -> dict[str, Schema]:
    """All fields by their dotted paths, in the order of the document."""
    found: dict[str, Schema] = {}
    for name, schema in Schema.of(Settings.model_json_schema()).properties.items():
        if name not in APART:
            found |= {f"{name}.{inner}": one for inner, one in schema.properties.items()} or {name: schema}
    return found


def value_at(body: Json, path: str, default: Json) -> Json:
    """The value of a field in the document, or its default."""
    for step in path.split("."):
        body = (body or {}).get(step)
    return default if body is None else body


def body_of(values: Mapping[str, Json], remark: str) -> dict[str, Json]:
    """The document with these values (path → value), and with the remark, which is not in the form."""
    body: dict[str, Json] = {"name": "global", "remark": remark}
    for path, schema in setting_fields().items():
        if values[path] != schema.default:
            group, _, name = path.rpartition(".")
            (body.setdefault(group, {}) if group else body)[name] = values[path]
    return body


def parse_value(schema: Schema, text: str) -> Json:
    """The value of an input; empty means the default."""
    return schema.read(text) if text.strip() or schema.type == "array" else schema.default
