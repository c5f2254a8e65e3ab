"""The page Get started: choose a scenario, fill in a form, check the result, enable it, see the DNS answers."""

from __future__ import annotations

from collections.abc import Callable, Sequence
from dataclasses import dataclass, field
from functools import partial

from nicegui import ui

from trunkline.client import Json
from trunkline.console.console_state import ConsoleState, DocumentId, stored_documents
from trunkline.console.i18n import Translator
from trunkline.console.page import Page, PageContext
from trunkline.console.parts.data_table import Cell, Rows, draw_row, draw_table
from trunkline.console.parts.fields import Fields, Schema
from trunkline.console.parts.formatting import display_name, field_label, kind_name, object_path
from trunkline.console.parts.markup import MarkupElement, span
from trunkline.console.parts.refresh import DocumentUpdates
from trunkline.console.parts.state import UNKNOWN, chip, state_of
from trunkline.console.parts.widgets import Text
from trunkline.documents.access_domain import AccessDomain
from trunkline.documents.pool import Address
from trunkline.documents.words import plain_punctuation
from trunkline.errors import TrunklineError
from trunkline.results.documents import Preset
from trunkline.results.status import AddressStatus

TOP_PARAMETERS = ("name", "type", "zone")
"""Parameters at the top of the form, for every scenario."""

CHECK_PARAMETERS = ("protocol", "port", "path")
"""Parameters of the health check, which the form shows after the servers. All others are under "More options"."""

OTHER_LISTS = ("nameservers", "nameserver_addresses", "weights")
"""List parameters that do not contain server addresses."""

OMITTED_PARAMETERS = {"enable"}
"""Parameters that are not in the form. The user enables the access domain later, in the fourth step."""

SCROLL_AND_FOCUS = (
    "setTimeout(() => { const h = getHtmlElement(%d); h.scrollIntoView({block: 'start'}); h.focus() }, 60)"
)


async def build(ctx: PageContext) -> None:
    """Builds the page. Each step appears below the previous step, which stays visible."""
    if not ctx.may_change(AccessDomain.kind):
        Text("p", ctx.t("Your token is read-only. Log in with an operator token to set something up."))
        return
    steps = _Steps(ctx)
    await steps.choose_preset(await ctx.call(ctx.client.scenarios))


@dataclass
class _Steps:
    """The first three steps: choose a scenario, fill in its form, and check what will be created."""

    ctx: PageContext
    preset: str = ""
    fields: dict[str, Callable[[], Json]] = field(default_factory=dict)
    """Name of a parameter → function that returns the value of its input."""

    async def choose_preset(self, presets: Sequence[Preset]) -> None:
        t = self.ctx.t
        with _step(t("1. Choose a scenario"), is_first=True), ui.element("div").classes("presets").props("role=list"):
            for preset in presets:
                with ui.element("div").props("role=listitem"):
                    button = ui.element("button").classes("preset").props("type=button")
                    with button:
                        Text("strong", t(TITLES.get(preset.name, preset.name)))
                        Text("span", t(SUMMARIES.get(preset.name, preset.summary)), "quiet")
                    button.on("click", partial(self._choose, preset))
        self._later_steps = ui.element("div")

    def _choose(self, preset: Preset) -> None:
        t = self.ctx.t
        self.preset = preset.name
        self.fields = {}
        properties = Schema.of(preset.parameters).properties
        list_parameters = [name for name, schema in properties.items() if schema.type == "array"]
        server_parameters = [name for name in list_parameters if name not in OTHER_LISTS]
        main_parameters = (*TOP_PARAMETERS, *server_parameters, *CHECK_PARAMETERS)
        more_parameters = [name for name in properties if name not in {*main_parameters, *OMITTED_PARAMETERS}]
        self._later_steps.clear()
        with self._later_steps, _step(t("2. {preset}: domain name and servers", preset=t(TITLES.get(self.preset, "")))):
            self._inputs = Fields(t)
            with ui.element("div").classes("form"):
                for name in main_parameters:
                    if name in properties:
                        self.fields[name] = _draw_input(t, self._inputs, name, properties[name])
            self._more = ui.expansion(t("More options")).classes("wide")
            self._more_fields = more_parameters
            with self._more, ui.element("div").classes("form"):
                for name in more_parameters:
                    self.fields[name] = _draw_input(t, self._inputs, name, properties[name])
            with ui.element("div").classes("actions"):
                ui.button(t("Preview"), on_click=self._show_preview).props("unelevated")
            self._preview = ui.element("div")

    def _parameters(self) -> dict[str, Json]:
        values = {name: read() for name, read in self.fields.items()}
        return {name: value for name, value in values.items() if value not in (None, "", [])}

    async def _show_preview(self) -> None:
        t = self.ctx.t
        client = self.ctx.client
        parameters = self._parameters()
        self._inputs.clear_errors()
        self._preview.clear()
        try:
            result = await self.ctx.call(client.set_up, self.preset, parameters, dry_run=True)
        except TrunklineError as error:
            self._inputs.show_error(error)
            if self._inputs.has_error(*self._more_fields):
                self._more.open()
            return
        planned_state = ConsoleState(documents=stored_documents(result.documents))
        (domain,) = planned_state.of_kind(AccessDomain).values()
        with self._preview, _step(t("3. Check what will be created")):
            with ui.element("ul").classes("created-documents"):
                for (kind, key), document in planned_state.documents.items():
                    with ui.element("li"):
                        Text("span", kind_name(t, kind), "quiet")
                        Text("span", display_name(kind, key))
                        Text("span", document.shown_endpoint if isinstance(document, Address) else "", "mono")
            with ui.element("div").classes("actions"):
                ui.button(t("Create"), on_click=lambda: self._create(domain, parameters)).props("unelevated")

    async def _create(self, domain: AccessDomain, parameters: dict[str, Json]) -> None:
        """Creates what the preview shows. If the input has changed since, shows a new preview instead."""
        if parameters != self._parameters():
            await self._show_preview()
            return
        reason = self.ctx.t("created with Get started in the console")
        await self.ctx.call(self.ctx.client.set_up, self.preset, parameters, why=reason)
        self.ctx.feed.refresh_now()
        with self._preview.clear():
            await _Enabling(self.ctx, domain).draw()


class _Enabling:
    """The last two steps. The fourth shows the health of the new addresses and enables the access domain. The fifth
    shows its DNS answers."""

    def __init__(self, ctx: PageContext, domain: AccessDomain) -> None:
        self._ctx = ctx
        self._t = ctx.t
        self._domain = domain

    async def draw(self) -> None:
        t = self._t
        id = DocumentId("access_domain", self._domain.key)
        with _step(t("4. Enable it")):
            Text("p", t("Health checks are running. Enable the name when its servers are up."))
            rows = Rows[str, AddressStatus](ui.element("ul").classes("created-documents"), self._draw_address)
            with ui.element("div").classes("actions"):
                self._enable = ui.button(t("Enable {name}", name=self._domain.name), on_click=self._enable_and_probe)
                self._enable.props("unelevated")
            self._answers = ui.element("div")

        def show_addresses(state: ConsoleState) -> None:
            rows.show({row.name: row for row in state.addresses})

        await DocumentUpdates(self._ctx, lambda: [id], show_addresses).follow(self._ctx)

    def _draw_address(self, name: str) -> Callable[[AddressStatus], None]:
        element = MarkupElement("li")

        def show(row: AddressStatus) -> None:
            awaits_first_check = bool(row.tasks) and not any(task.state for task in row.tasks)
            state = UNKNOWN if awaits_first_check else state_of(row)
            element.show(chip(self._t, state), span(name), span(self._t.reason(row.reason), "quiet"))

        return show

    async def _enable_and_probe(self) -> None:
        client = self._ctx.client
        key = self._domain.key
        fetched = await self._ctx.call(client.get, "access_domain", key)
        reason = self._t("created with Get started in the console")
        await self._ctx.write(
            client.patch, "access_domain", key, {"enabled": True}, why=reason, expected=fetched.revision
        )
        self._enable.set_enabled(False)
        await self._probe()

    async def _probe(self) -> None:
        t = self._t
        rows = await self._ctx.call(self._ctx.client.probe, self._domain.name, self._domain.type)
        self._answers.clear()
        with self._answers, _step(t("5. Done: the DNS answer for each line")):
            with draw_table((t("Line"), t("Client"), t("Answer"), t("Reason"))):
                for row in rows:
                    answer = Cell(", ".join(row.answer), "answer")
                    reason = Cell(t.reason(row.reason), "quiet")
                    draw_row(t.line(row.line), Cell(row.asker, "mono"), answer, reason)
            with ui.element("p"):
                ui.link(t("Open {name}", name=self._domain.name), object_path("access_domain", self._domain.key))


def _step(title: str, *, is_first: bool = False) -> ui.element:
    """Draws a step. The page scrolls to each step but the first, and moves the keyboard focus to its title."""
    with ui.element("section").classes("panel step") as section:
        heading = Text("h2", title).props("tabindex=-1")
    if not is_first:
        ui.run_javascript(SCROLL_AND_FOCUS % heading.id)
    return section


def _title(t: Translator, name: str) -> str:
    return t(FIELDS[name]) if name in FIELDS else field_label(t, name)


def _draw_input(t: Translator, inputs: Fields, name: str, schema: Schema) -> Callable[[], Json]:
    """Draws the input for a parameter, and returns a function that reads it. An empty input stands for the default."""
    title = _title(t, name)
    default = schema.default
    control: ui.select | ui.input
    if schema.enum:
        control = ui.select(list(schema.enum), label=title, value=default)
    elif schema.items:
        if schema.items.items:  # a list of lists
            example = "; ".join(", ".join(map(str, group)) for group in default or ())
        else:
            example = ", ".join(map(str, default or ()))
        control = ui.input(title, placeholder=example)
    else:
        initial_text = "" if name == "name" or default is None else str(default)
        control = ui.input(title, value=initial_text, placeholder=str(default or ""))
    inputs.add(name, control.props("stack-label"), t(schema.description))
    return lambda: control.value if schema.enum else _parse_input(schema, control.value or "")


def _parse_input(schema: Schema, text: str) -> Json:
    """The value for the text of an input. For a list, `a, b` has two items; for a list of lists, `a, b; c` has two
    lists. An empty input of any other type gives None."""
    if schema.items is None:
        return schema.read(text) if text.strip() else None
    text = plain_punctuation(text)
    is_list_of_lists = schema.items.items is not None
    parts = text.split(";") if is_list_of_lists else text.replace(",", " ").replace(";", " ").split()
    return [_parse_input(schema.items, part) for part in parts if part.strip()]


TITLES = {
    "multi_isp": "Routing by carrier",
    "active_standby": "Active-standby failover",
    "active_active": "Active-active load balancing",
    "active_standby_multi_isp": "Active-standby failover for each carrier",
    "active_active_multi_isp": "Active-active load balancing for each carrier",
    "health_check_only": "Health checks and alerts only",
    "custom": "Empty access domain",
}

SUMMARIES = {
    "multi_isp": "Users get the address on their own carrier's network, or another one while that is down.",
    "active_standby": "All users get the primary data centre, or the standby while the primary is down.",
    "active_active": "Traffic is distributed by weight among the data centres that are up.",
    "active_standby_multi_isp": "Both data centres have addresses on each carrier. Each carrier fails over on its own.",
    "active_active_multi_isp": "On each carrier, traffic is distributed by weight among the data centres.",
    "health_check_only": "All addresses are returned in rotation. Failed checks send alerts and change no answers.",
    "custom": "Add your own pools to it later.",
}

FIELDS = {
    "name": "Domain name",
    "type": "Record type",
    "zone": "Zone",
    "mobile": "China Mobile addresses",
    "telecom": "China Telecom addresses",
    "unicom": "China Unicom addresses",
    "primary": "Primary addresses",
    "standby": "Standby addresses",
    "addresses": "Addresses",
    "centres": "Addresses (a ; between data centres)",
    "protocol": "Health check protocol",
    "port": "Health check port",
    "path": "Health check path",
}


PAGE = Page("/begin", "Get started", "rocket_launch", build)
