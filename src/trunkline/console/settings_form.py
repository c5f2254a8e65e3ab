"""The "Nodes" section of the Settings page: a form that is generated from the schema of the settings."""

from __future__ import annotations

import re
from collections.abc import Callable, Mapping
from itertools import groupby

from nicegui import ui

from trunkline.client import Fetched, Json
from trunkline.console.console_state import stored_document
from trunkline.console.forms.document import review_and_save
from trunkline.console.labels.setting_labels import EVENTS, GROUPS, LABELS, OPTIONS
from trunkline.console.page import PageContext
from trunkline.console.parts.fields import Fields, Schema, input_text, read_lines
from trunkline.console.parts.formatting import field_label
from trunkline.console.parts.widgets import Text, panel
from trunkline.console.unsaved_input import leave_page
from trunkline.documents.contact_group import ContactGroup
from trunkline.documents.secrets import SECRET_FIELDS
from trunkline.documents.settings import Settings
from trunkline.errors import NotFound, TrunklineError

OMITTED_FIELDS = ("name", "remark", "rate_limit")
"""Fields that are not in the form. `rate_limit` is left out because the field `floods` has the same values."""

GROUP_RULE = re.compile(r"(?P<group>.*\S)\s*=\s*(?P<role>viewer|operator|admin)(?:\s*[,，]\s*(?P<team>.+))?")


async def draw_server_options(ctx: PageContext) -> None:
    """Draws the form. Every user can read the settings; only admins can change them."""
    try:
        fetched = await ctx.call(ctx.client.get, "settings", "global")
    except NotFound:
        fetched = Fetched(body={}, revision=0)  # the settings were never saved, so all of them have their defaults
    except TrunklineError as error:
        Text("p", ctx.t.refusal(error), "refused")
        return
    t = ctx.t
    may_write = ctx.may_change(Settings.kind)
    Text("p", t("These settings apply to all nodes. Empty fields have their default."), "quiet")
    if not may_write:
        Text("p", t("Only admins can change them."), "quiet")
    form = _Form(ctx, fetched.body, may_write=may_write)
    if not may_write:
        return

    async def apply() -> None:
        remark = stored_document(Settings, fetched.body).remark
        body = body_of(form.values(), remark)
        if await form.fields.attempt(review_and_save(ctx, "settings", body, fetched.revision)):
            leave_page()

    with ui.element("div").classes("actions"):
        ui.button(t("Discard changes"), on_click=lambda: leave_page()).props("flat")
        ui.button(t("Preview"), on_click=apply).props("unelevated")


class _Form:
    """An input for each field, and a panel for each section of the document."""

    def __init__(self, ctx: PageContext, body: Json, *, may_write: bool) -> None:
        self._ctx = ctx
        self._t = ctx.t
        self.fields = Fields(ctx.t)
        self._readers: dict[str, Callable[[], Json]] = {}
        """Path of a field → function that returns the value of its input."""
        schemas = setting_fields()
        ordered_paths = sorted(schemas, key=_position)
        for panel_key, paths in groupby(ordered_paths, key=_panel_key):
            with panel(self._t(GROUPS.get(panel_key, panel_key))), ui.element("div").classes("settings-form"):
                for path in paths:
                    schema = schemas[path]
                    value = value_at(body, path, schema.default)
                    self._draw(path, schema, value).set_enabled(may_write)

    def values(self) -> dict[str, Json]:
        """Path → value of all fields."""
        return {path: reader() for path, reader in self._readers.items()}

    def _draw(self, path: str, schema: Schema, value: Json) -> ui.select | ui.input:
        """Draws the input for a field. A field without a label is shown by its name."""
        t = self._t
        default = input_text(schema.default)
        _, _, field_name = path.rpartition(".")
        label = t(LABELS[path]) if path in LABELS else field_label(t, field_name)
        hint = t(schema.description)
        if schema.type in ("integer", "number") and default:
            hint = t("{hint}; default: {value}", hint=hint, value=default)
        choices = self._choices(path, schema, value)
        if choices is not None:
            select = ui.select(choices, label=label, value=value, multiple=schema.type == "array").classes("wide")
            self._readers[path] = lambda: select.value
            return self.fields.add(path, select, hint)
        if path == "sign_in.groups":
            rules_input = self.fields.lines(path, label, value=group_rules_text(value), hint=hint).props("stack-label")
            rules_input.props["placeholder"] = "dns-admins = admin\nshop-developers = operator, shop"
            self._readers[path] = lambda: read_group_rules(rules_input.value or "")
            return rules_input
        draw = self.fields.lines if schema.type == "array" or field_name == "ca_certificate" else self.fields.text
        # If the value is the default, the input stays empty and its placeholder shows the default. A list is always
        # filled in, because an empty input would mean an empty list.
        text = input_text(value) if value != schema.default or schema.type == "array" else ""
        text_input = draw(path, label, value=text, hint=hint)
        text_input.props("stack-label")
        text_input.props["placeholder"] = default
        if field_name in SECRET_FIELDS:
            text_input.props("type=password autocomplete=new-password")
        self._readers[path] = lambda: parse_value(schema, text_input.value or "")
        return text_input

    def _choices(self, path: str, schema: Schema, value: Json) -> dict[Json, str] | None:
        """The choices of a select, as value → label; None if the field has a text input."""
        if schema.type == "boolean":
            return {True: self._t("On"), False: self._t("Off")}
        if schema.enum:
            return {
                None: self._t("Default"),
                **{choice: self._t(OPTIONS.get(choice, str(choice))) for choice in schema.enum},
            }
        if path == "alert_events":
            return {event: self._t(label) for event, label in EVENTS.items()}
        if path == "alert_groups":
            return {name: name for name in (*self._ctx.state.of_kind(ContactGroup), *value)}
        return None


def group_rules_text(rules: Json) -> str:
    """The rules for the groups of users, each as a line such as `shop-developers = operator, shop`."""
    lines = []
    for rule in rules:
        team = f", {rule['team']}" if rule.get("team") else ""
        lines.append(f"{rule['group']} = {rule['role']}{team}")
    return "\n".join(lines)


def read_group_rules(text: str) -> Json:
    """The opposite of `group_rules_text`. A group's name may contain `=` and commas, as LDAP names do."""
    rules = []
    for line in read_lines(text):
        match = GROUP_RULE.fullmatch(line)
        group, _, role = line.rpartition("=")  # without a match, the node reports what is wrong
        rules.append(match.groupdict() if match else {"group": group.strip(), "role": role.strip()})
    return rules


def _position(path: str) -> int:
    """The sort key of a field. The form lists fields in the order of LABELS, and fields without a label last."""
    return list(LABELS).index(path) if path in LABELS else len(LABELS)


def _panel_key(path: str) -> str:
    """The key in GROUPS of the panel that shows a field.

    If GROUPS lists the field's full path, that path is the key. Otherwise the key is the field's section: "dns" for
    "dns.nsid", and "" for a top-level field.
    """
    return path if path in GROUPS else path.rpartition(".")[0]


def setting_fields() -> dict[str, Schema]:
    """All fields by their dotted paths, in the order of the document."""
    fields: dict[str, Schema] = {}
    for name, schema in Schema.of(Settings.model_json_schema()).properties.items():
        if name in OMITTED_FIELDS:
            continue
        if schema.properties:
            fields |= {f"{name}.{inner_name}": inner for inner_name, inner in schema.properties.items()}
        else:
            fields[name] = schema
    return fields


def value_at(body: Json, path: str, default: Json) -> Json:
    """The value of a field in the document, or its default."""
    for step in path.split("."):
        body = (body or {}).get(step)
    return default if body is None else body


def body_of(values: Mapping[str, Json], remark: str) -> dict[str, Json]:
    """The body of the settings with these values (path → value), without the values that equal their default.

    The form has no input for the remark, so the caller passes the stored one.
    """
    body: dict[str, Json] = {"name": "global", "remark": remark}
    for path, schema in setting_fields().items():
        if values[path] != schema.default:
            group, _, name = path.rpartition(".")
            section = body.setdefault(group, {}) if group else body
            section[name] = values[path]
    return body


def parse_value(schema: Schema, text: str) -> Json:
    """The value of an input. An empty input means the default, except that an empty list stays empty."""
    if not text.strip() and schema.type != "array":
        return schema.default
    return schema.read(text)
