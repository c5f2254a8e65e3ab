"""The section Nodes: a form for the settings of all nodes, with a field for each in the schema of the document."""

from __future__ import annotations

from collections.abc import Callable, Iterator, Mapping
from dataclasses import dataclass
from itertools import groupby
from typing import Any

from nicegui import ui

from trunkline.client import Fetched, Json
from trunkline.console.i18n import Translator
from trunkline.console.page_context import PageContext
from trunkline.console.parts.document_form import review_and_save
from trunkline.console.parts.fields import Fields
from trunkline.console.parts.formatting import field_label
from trunkline.console.parts.widgets import Text, panel
from trunkline.console.unsaved_input import forget_input
from trunkline.documents.contact_group import ContactGroup
from trunkline.documents.document import Part
from trunkline.documents.settings import Settings
from trunkline.errors import NotFound, TrunklineError

APART = ("name", "remark", "rate_limit")
"""Fields that are not in the form. `floods` has the same values as `rate_limit`."""

Field = ui.select | ui.input | ui.textarea


async def draw_server_options(ctx: PageContext) -> None:
    """Everyone can read the settings; only admins can change them."""
    try:
        found = await ctx.call(ctx.client.get, "settings", "global")
    except NotFound:
        found = Fetched({}, 0)
    except TrunklineError as error:
        Text("p", ctx.t.refusal(error), "refused")
        return
    t, may = ctx.t, ctx.has_role("admin")
    Text("p", t("These settings apply to all nodes. Empty fields have their default."), "quiet")
    if not may:
        Text("p", t("Only admins can change them."), "quiet")
    form = _Form(ctx, found.body, may=may)
    if not may:
        return

    async def apply() -> None:
        body = body_of(form.values(), found.body)
        if await form.fields.attempt(review_and_save(ctx, "settings", body, found.revision)):
            reload()

    def reload() -> None:
        forget_input()
        ui.navigate.reload()

    with ui.element("div").classes("actions"):
        ui.button(t("Discard changes"), on_click=reload).props("flat no-caps")
        ui.button(t("Preview"), on_click=apply).props("no-caps unelevated")


class _Form:
    """An input for each field, and a panel for each section of the document."""

    def __init__(self, ctx: PageContext, body: Json, *, may: bool) -> None:
        self._ctx, self._t = ctx, ctx.t
        self.fields = Fields(ctx.t)
        self._readers: dict[str, Callable[[], Json]] = {}
        for group, found in groupby(sorted(setting_fields(), key=_position), key=_panel):
            with panel(self._t(GROUPS.get(group, group))), ui.element("div").classes("settings-form"):
                for field in found:
                    self._draw(field, value_at(body, field)).set_enabled(may)

    def values(self) -> dict[str, Json]:
        """Path → value of all fields."""
        return {path: reader() for path, reader in self._readers.items()}

    def _draw(self, field: SettingField, value: Json) -> Field:
        label, hint = _label(self._t, field), self._hint(field)
        if field.path in CHOICES or field.choices or field.kind == "boolean":
            drawn = ui.select(self._choices(field, value), label=label, value=value, multiple=field.kind == "array")
            drawn.classes("wide")
            self._readers[field.path] = lambda: drawn.value
            return self.fields.add(field.path, drawn, hint)
        typed = (self.fields.lines if field.kind == "array" else self.fields.text)(
            field.path, label, value=format_value(value) if value != field.default else "", hint=hint
        )
        typed.props["placeholder"] = format_value(field.default)
        typed.props("stack-label")
        self._readers[field.path] = lambda: parse_value(field, typed.value or "")
        return typed

    def _choices(self, field: SettingField, value: Json) -> dict[Any, str]:
        if field.kind == "boolean":
            return {True: self._t("On"), False: self._t("Off")}
        if field.choices:
            return {None: self._t("Default"), **{one: self._t(OPTIONS.get(one, one)) for one in field.choices}}
        if field.path == "alert_events":
            return {event: self._t(label) for event, label in EVENTS.items()}
        names = self._ctx.state.of_kind(ContactGroup)
        return {name: name for name in (*names, *value)}

    def _hint(self, field: SettingField) -> str:
        hint = self._t(field.hint)
        if field.kind in ("integer", "number") and field.default is not None:
            return self._t("{hint}; default: {value}", hint=hint, value=format_value(field.default))
        return hint


def _label(t: Translator, field: SettingField) -> str:
    """A new field without a label is called by its name, so that the page works all the same."""
    return t(LABELS[field.path]) if field.path in LABELS else field_label(t, field.path.rpartition(".")[2])


def _position(field: SettingField) -> int:
    """The form has the order of LABELS; fields without a label come last."""
    return [*LABELS].index(field.path) if field.path in LABELS else len(LABELS)


def _panel(field: SettingField) -> str:
    """The key of its panel in GROUPS."""
    return field.path if field.path in GROUPS else field.group


@dataclass(frozen=True, slots=True)
class SettingField:
    """`path` is dotted, `kind` is the type in JSON Schema, `hint` the schema's description. `choices` are the allowed
    texts, empty if any is allowed."""

    path: str
    kind: str
    hint: str
    default: Json
    choices: tuple[str, ...] = ()

    @property
    def group(self) -> str:
        """The section of the document; empty for top-level fields."""
        return self.path.rpartition(".")[0]


def setting_fields() -> tuple[SettingField, ...]:
    """All fields, in the order of the document."""
    return tuple(_fields_of(Settings, ""))


def _fields_of(model: type[Part], prefix: str) -> Iterator[SettingField]:
    schemas = model.model_json_schema()["properties"]
    for name, field in model.model_fields.items():
        if not prefix and name in APART:
            continue
        if isinstance(field.annotation, type) and issubclass(field.annotation, Part):
            yield from _fields_of(field.annotation, f"{prefix}{name}.")
        else:
            schema = schemas[name]
            kinds = [one for one in schema.get("anyOf", [schema]) if one["type"] != "null"]
            hint, default = schema["description"], schema.get("default")
            yield SettingField(f"{prefix}{name}", kinds[0]["type"], hint, default, tuple(kinds[0].get("enum", ())))


def value_at(body: Json, field: SettingField) -> Json:
    """The value of a field in the document, or its default."""
    for step in field.path.split("."):
        body = (body or {}).get(step)
    return field.default if body is None else body


def body_of(values: Mapping[str, Json], before: Json) -> dict[str, Json]:
    """The document with these values (path → value); fields that are not in the form keep their value."""
    body: dict[str, Json] = {"name": "global"}
    if before.get("remark"):
        body["remark"] = before["remark"]
    for field in setting_fields():
        value = values.get(field.path, field.default)
        if value != field.default:
            *groups, name = field.path.split(".")
            inner = body
            for group in groups:
                inner = inner.setdefault(group, {})
            inner[name] = value
    return body


def parse_value(field: SettingField, text: str) -> Json:
    """The value of an input; empty means the default. Text that is not a number stays text, and the node reports the
    error."""
    text = text.strip()
    if field.kind == "array":
        return [line.strip() for line in text.splitlines() if line.strip()]
    if not text:
        return field.default
    if field.kind in ("integer", "number"):
        try:
            return int(text) if field.kind == "integer" or text.isdecimal() else float(text)
        except ValueError:
            return text
    return text


def format_value(value: Json) -> str:
    """The text of a value in an input."""
    if isinstance(value, list):
        return "\n".join(map(str, value))
    if isinstance(value, float) and value.is_integer():
        return str(int(value))
    return "" if value is None else str(value)


CHOICES = ("alert_groups", "alert_events")
"""List fields with a fixed set of choices."""

EVENTS = {
    "addr_alert": "Address down",
    "addr_resume": "Address up again",
    "addr_pool_unavailable": "Pool unavailable",
    "addr_pool_available": "Pool available again",
    "node_problem": "Node problem",
    "node_recovered": "Node problem solved",
}

OPTIONS = {"down": "It counts as down", "keep": "It keeps its last status"}
"""Choice → label."""

GROUPS = {
    "limits": "Reference limits",
    "brake": "Brake",
    "tie": "Health checks",
    "rollout": "Staged rollout",
    "retention": "Retention of history and logs",
    "floods": "Rate limits",
    "dns": "DNS server",
    "": "Alerts",
}

LABELS = {
    "limits.pools_per_access_domain": "Pools per access domain",
    "limits.addresses_per_pool": "Addresses per pool",
    "limits.monitors_per_address": "Monitors per address",
    "limits.ports_per_address": "Checked ports per address",
    "limits.references_per_monitor": "Addresses per monitor",
    "limits.references_per_pool": "Access domains per pool",
    "limits.references_per_address": "Pools per address",
    "brake.per_cent": "Largest share of answers that may change (%)",
    "brake.window": "Time window (seconds)",
    "tie": "If half of the locations find a server down",
    "rollout.first": "Nodes that apply changes first, one per line",
    "rollout.wait": "Alert after (seconds)",
    "retention.history_days": "Change history (days)",
    "retention.alert_days": "Alert log (days)",
    "retention.switch_days": "Answer log (days)",
    "retention.node_days": "Nodes that cannot be reached (days)",
    "retention.log_megabytes": "All logs (MB)",
    "floods.alike_per_second": "Identical responses per second and network",
    "floods.responses_per_second": "All responses per second and network",
    "floods.slip": "Truncated responses over the limit: one in",
    "floods.connections": "TCP connections",
    "floods.connections_per_network": "TCP connections per network",
    "floods.query_seconds": "TCP query timeout (seconds)",
    "floods.exempt": "Exempt resolvers, one prefix per line",
    "dns.version": "Version shown to clients",
    "dns.hostname": "Show the node's name by hostname.bind",
    "dns.nsid": "Show the node's name by NSID",
    "dns.cookies": "DNS cookies",
    "dns.extended_errors": "Extended DNS errors",
    "dns.tcp_idle": "TCP idle timeout (seconds)",
    "dns.query_log": "Query log: one query in",
    "alert_groups": "Contact groups",
    "alert_events": "Alert events",
}
